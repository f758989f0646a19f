//! What a command does, in a form that any language can show. A decided request keeps it in place of its command.

use crate::billing::Money;
use serde::{Deserialize, Serialize};

/// The largest title that a decision keeps, encoded.
pub(super) const TITLE_BYTES_MAX: usize = 4096;

/// It must have no personal data, because no erasure reaches it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandTitle {
    /// The id of the panel's text.
    pub text: String,
    /// Its variables. `name` is the command's object, unless it is here.
    pub values: Vec<(String, TitleValue)>,
    /// What follows the text, after a colon.
    pub details: Vec<String>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TitleValue {
    Text(String),
    /// A clID.
    Registrar(String),
    Role(String),
    Amount(Money),
    DomainCount(u64),
    /// `None` is the standard class.
    PriceClass(Option<String>),
}

impl CommandTitle {
    pub fn new(text: &str) -> CommandTitle {
        CommandTitle { text: text.into(), values: Vec::new(), details: Vec::new() }
    }

    #[must_use]
    pub fn with(mut self, variable: &str, value: TitleValue) -> CommandTitle {
        self.values.push((variable.into(), value));
        self
    }
}
