//! Why a single object can't be read. The rest of its file still can.

use crate::{RecordKind, source_report::sanitize};
use std::fmt;

/// What is wrong with an object or one of its values. Where there is a remedy, the message names it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    /// Another error, after the name of its object.
    #[error("{name}: {inner}")]
    Object { name: String, inner: Box<RecordError> },
    /// Another error, after the name of its column or row.
    #[error("{context}: {inner}")]
    Context { context: String, inner: Box<RecordError> },
    #[error("{}", .0.message)]
    Row(#[from] spreadsheet::Error),
    #[error(
        "the row has {cells} cells, and the table {table} has {fields} fields: {}",
        width_remedy(*.cells > *.fields, *.separator)
    )]
    RowWidth { table: String, cells: usize, fields: usize, separator: char, row_text: Box<str> },

    #[error("the column {0} is empty")]
    EmptyColumn(String),
    #[error("the field {0} is missing or empty")]
    MissingField(String),
    #[error("the element {0} is missing or empty")]
    MissingElement(String),
    #[error("{element} without its attribute {attribute}")]
    MissingAttribute { element: &'static str, attribute: &'static str },
    #[error("{given} has a value, but {empty} is empty")]
    DependsOnEmptyColumn { given: String, empty: String },
    #[error("the element {0} is there twice: remove one")]
    RepeatedElement(String),

    #[error(transparent)]
    Time(#[from] spreadsheet::ParseTimeError),
    #[error("{label} {text:?} is not a number in the allowed range")]
    Number { label: String, text: String },
    #[error("{0:?} is not a number of years")]
    Years(String),
    #[error("the count of {}, {text:?}, is not a number", .kind.plural())]
    Count { kind: RecordKind, text: String },
    #[error("{text:?} is not of the form {form}")]
    Syntax { text: String, form: &'static str },
    #[error("the record is for {0:?}: move it to the row of that domain")]
    OtherOwner(String),
    #[error("{text:?} is none of {allowed}")]
    Keyword { text: String, allowed: &'static str },
    #[error("{text:?} is unknown: use {allowed}")]
    CoccaKeyword { text: String, allowed: &'static str },
    #[error("the status {0:?} is none of ok, active, readonly, suspended and terminated")]
    RegistrarStatus(String),
    #[error("the postal type {0:?} is neither int nor loc")]
    PostalType(String),
    #[error("nameState {0:?} is none of withheld, blocked and mirrored")]
    NameState(String),
    #[error("nameState mirrored: this registry has no names that copy the name servers of others")]
    MirroredName,

    #[error("a contact without identifier")]
    ContactWithoutId,
    #[error("the column {0} is empty, but the row has that contact's details: add an ID")]
    DetailsWithoutId(&'static str),
    #[error("the row has a registrant's handle and details: empty the column registrant, or those details")]
    HandleAndDetails,
    #[error("only one of the columns show and hide can have a value")]
    ShowAndHide,
    #[error("it has several rows in contactDisclose: keep one")]
    RepeatedDisclose,
    #[error("trnData has no {0}")]
    MissingTransferElement(&'static str),
    #[error("a transfer without {0}")]
    MissingTransferField(&'static str),
    #[error("{0:?} has no name before it")]
    AddressWithoutHost(String),
    #[error("a name server without a name, or with a ROID that no host or several have")]
    UnknownNameServer,
    #[error("no domain uses it or lies above it: remove the row")]
    UnusedHost,
    #[error("several registrars have the IANA ID {id}: add the field {field}")]
    AmbiguousIanaId { id: u32, field: String },
}

impl RecordError {
    /// The object's name as it is written, or the whole row if its cells can't be told apart.
    pub fn text_with_name(&self) -> Option<&str> {
        match self {
            RecordError::Object { name, inner } => match &**inner {
                RecordError::RowWidth { row_text, .. } => Some(&**row_text),
                _ => Some(name.as_str()),
            },
            RecordError::Row(error) => error.row_text.as_deref(),
            _ => None,
        }
    }

    pub(crate) fn context(self, context: impl fmt::Display) -> RecordError {
        RecordError::Context { context: context.to_string(), inner: Box::new(self) }
    }

    /// Puts the object's name before the error, if it has one.
    pub(crate) fn in_object(self, name: Option<&str>) -> RecordError {
        match name {
            Some(name) => RecordError::Object { name: sanitize(name), inner: Box::new(self) },
            None => self,
        }
    }
}

fn width_remedy(is_too_wide: bool, separator: char) -> String {
    match is_too_wide {
        true => format!("put quotes around a value that contains {separator:?}"),
        false => "add the missing cells, even if they are empty".to_owned(),
    }
}
