//! Contacts: reading and changing them as the operator.

use super::{DateTime, Operation, Receipt};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Reads a contact. The journal keeps who read it, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RevealContact {
    pub handle: String,
    pub reason: String,
}

/// Sets and removes server statuses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateContact {
    pub handle: String,
    /// EPP words, such as `serverDeleteProhibited`.
    pub add: Vec<String>,
    pub remove: Vec<String>,
    pub reason: String,
}

/// Deletes a contact that no domain uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeleteContact {
    pub handle: String,
    pub reason: String,
}

/// A contact with everything that its registrar submitted.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactView {
    pub handle: String,
    pub roid: String,
    pub statuses: Vec<String>,
    pub sponsor: String,
    pub created: DateTime,
    pub creator: String,
    pub updated: Option<DateTime>,
    pub updater: Option<String>,
    pub postal: Vec<PostalInfoView>,
    pub voice: Option<String>,
    pub fax: Option<String>,
    pub email: String,
}

/// Prints no personal data.
impl fmt::Debug for ContactView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ContactView({})", self.handle)
    }
}

/// One of the two forms of a postal address.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostalInfoView {
    /// `int` (ASCII) or `loc`.
    pub kind: String,
    pub name: String,
    pub org: Option<String>,
    pub street: Vec<String>,
    pub city: String,
    pub state: Option<String>,
    pub postal_code: Option<String>,
    pub country: String,
}

impl Operation for RevealContact {
    const NAME: &'static str = "contact/show";
    type Reply = ContactView;
}

impl Operation for UpdateContact {
    const NAME: &'static str = "contact/update";
    type Reply = Receipt;
}

impl Operation for DeleteContact {
    const NAME: &'static str = "contact/delete";
    type Reply = Receipt;
}
