//! An object as it was at an instant.

use super::HistoryObjectKind;
use crate::{
    ApiError, Context, Query, Workflow,
    context::scan,
    operation::Prepared,
    privacy::{PersonalField, contact_fields},
    values::DateTime,
};
use registry::{
    Command, CommandField, ObjectKind, Refusal,
    audit::history::{self, PastState},
    auth::Tenant,
    contact,
    engine::record_with_history::FieldValue,
    privacy::data_subject::SubjectAccess,
    types::idn::pasted_name,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Shows the stored fields of a domain, host or contact as they were recorded at an instant. The object may be deleted
/// since. Personal data is not shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowAsOf {
    /// `domain`, `host` or `contact`.
    pub kind: HistoryObjectKind,
    /// The name or handle that it had then.
    pub name: String,
    /// The instant. Changes at this instant are included.
    pub as_of: DateTime,
}

impl Query for ShowAsOf {
    async fn run(self, context: &Context) -> Result<PastStateView, ApiError> {
        ensure_past(context, self.as_of)?;
        let name = match self.kind {
            HistoryObjectKind::Domain | HistoryObjectKind::Host => pasted_name(&self.name).into_owned(),
            HistoryObjectKind::Contact => self.name,
            _ => return Err(ApiError::bad_request("kind", "the kind must be domain, host or contact")),
        };
        let kind = ObjectKind::from(self.kind);
        let as_of = self.as_of;
        scan(context.view().await?, move |view| Ok(to_view(find(view, kind, &name, as_of)?, as_of))).await
    }
}

/// Reads a contact as it was at an instant, with its data of that time if that is kept. The journal keeps who read it,
/// and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevealContactAsOf {
    /// The contact's handle. The contact may be deleted since.
    pub handle: String,
    /// The instant. Changes at this instant are included.
    pub as_of: DateTime,
    /// The reason, kept in the journal. The registrar is not notified.
    pub reason: String,
}

impl Workflow for RevealContactAsOf {
    /// Shows the data only after the journal has recorded the access.
    async fn execute(self, context: &Context) -> Result<PastStateView, ApiError> {
        let RevealContactAsOf { handle, as_of, reason } = self;
        ensure_past(context, as_of)?;
        let own = context.clone();
        let found = scan(context.view().await?, move |view| {
            let services = own.services();
            let state = find(view, ObjectKind::Contact, &handle, as_of)?;
            let data = match state.personal_data(view)? {
                Some(sealed) => contact_fields(&contact::open(
                    &services.keys,
                    &services.repository,
                    &state.name,
                    &sealed,
                )?),
                None => Vec::new(),
            };
            Ok(PastStateView { data, ..to_view(state, as_of) })
        })
        .await?;

        // Unlike the command for a present contact, this one also takes a deleted one.
        let access = Command::SubjectAccess(SubjectAccess { handles: vec![found.name.clone()] });
        context.submit(Prepared::with_reason(access, reason)).await?;
        Ok(found)
    }
}

/// The stored fields of an object. They don't say what the zone had at that time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PastStateView {
    pub name: String,
    pub as_of: DateTime,
    pub created: DateTime,
    /// Its last change until then.
    pub changed: DateTime,
    /// The fields that had a value, named as in its history.
    pub fields: Vec<PastFieldView>,
    /// A contact's data. Absent if it was not requested or not kept, or is erased.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub data: Vec<PersonalField>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PastFieldView {
    pub field: String,
    pub value: String,
}

fn ensure_past(context: &Context, as_of: DateTime) -> Result<(), ApiError> {
    let now = context.services().backend.now();
    if now < as_of.0 {
        return Err(ApiError::bad_request("as_of", format!("{as_of} is in the future; it is now {now}")));
    }
    Ok(())
}

fn find(view: &View, kind: ObjectKind, name: &str, as_of: DateTime) -> Result<PastState, ApiError> {
    if let Some(state) = history::as_of(view, Tenant::Registry, kind, name, as_of.0)? {
        return Ok(state);
    }

    let limit = if kind == ObjectKind::Host && !registry::indexes::has_journal(view)? {
        let rows = history::RENAMES_SCANNED_MAX;
        format!(" (former names are searched in the last {rows} rows until the indexes are built)")
    } else {
        String::new()
    };
    let object = format!("{name} as of {as_of}{limit}");
    Err(Refusal::NotFound { about: CommandField::Object, object }.into())
}

fn to_view(state: PastState, as_of: DateTime) -> PastStateView {
    let with_value = |(field, value): (&str, Option<FieldValue>)| {
        Some(PastFieldView { field: field.to_owned(), value: value?.to_string() })
    };
    PastStateView {
        name: state.name,
        as_of,
        created: DateTime(state.created),
        changed: DateTime(state.changed),
        fields: state.fields.into_iter().filter_map(with_value).collect(),
        data: Vec::new(),
    }
}
