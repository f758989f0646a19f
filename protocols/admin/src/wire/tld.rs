//! TLDs, and the labels in them that are reserved or blocked.

use super::{ApiError, ContactType, DateTime, Operation, Receipt};
use registry::tld;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// Whether domains of a TLD have contacts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ContactModel {
    Minimum,
    Maximum,
    /// Each registrar chooses.
    Registrar,
}

/// Who can register a listed label: only the operator, nobody, or somebody with a token for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ReservationKind {
    Reserved,
    Blocked,
    Token,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CreateTld {
    pub name: String,
    pub model: ContactModel,
    /// Contact types that every domain needs besides the registrant.
    #[serde(default)]
    pub contacts_required: Vec<ContactType>,
    /// The suffix of its domains' ROIDs.
    pub roid_suffix: String,
    /// Create it although hosts lie below it, and open an import that adopts them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub adopt_hosts: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListTlds {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowTld {
    pub name: String,
}

/// A TLD and its policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TldView {
    pub name: String,
    pub model: ContactModel,
    pub contacts_required: Vec<ContactType>,
    pub roid_suffix: String,
    pub created: DateTime,
    /// How many labels are reserved.
    pub reserved: u64,
    /// How many labels are blocked.
    pub blocked: u64,
}

/// Reserves or blocks labels. A label that already is so gets the new note. Registered names stay registered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReserveLabels {
    pub name: String,
    pub kind: ReservationKind,
    /// At most [`ReserveLabels::LABELS_MAX`].
    pub labels: Vec<String>,
    #[serde(default)]
    pub note: String,
}

impl ReserveLabels {
    /// How many labels one request can have. Send longer lists in parts.
    pub const LABELS_MAX: usize = 1000;
}

/// Removes reservations or blocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReleaseLabels {
    pub name: String,
    pub kind: ReservationKind,
    /// At most [`ReserveLabels::LABELS_MAX`].
    pub labels: Vec<String>,
}

/// How many labels were changed, and which were rejected.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelsChanged {
    pub done: u64,
    /// The changed labels whose names are registered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub registered: Vec<String>,
    pub rejected: Vec<RejectedLabel>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RejectedLabel {
    pub label: String,
    pub failure: ApiError,
}

/// Lists the reserved, blocked and premium labels of a TLD in order, page by page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListLabels {
    pub name: String,
    /// The last label of the previous page.
    #[serde(default)]
    pub after: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelPage {
    pub marks: Vec<LabelView>,
    pub more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelView {
    pub label: String,
    /// `None`: the name is free, and only its price differs.
    pub kind: Option<ReservationKind>,
    pub since: DateTime,
    pub note: String,
    /// Its price class, unless it is `standard`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
}

impl Operation for CreateTld {
    const NAME: &'static str = "tld/create";
    type Reply = Receipt;
}

impl Operation for ListTlds {
    const NAME: &'static str = "tld/list";
    type Reply = Vec<TldView>;
}

impl Operation for ShowTld {
    const NAME: &'static str = "tld/show";
    type Reply = TldView;
}

impl Operation for ReserveLabels {
    const NAME: &'static str = "tld/mark";
    type Reply = LabelsChanged;
}

impl Operation for ReleaseLabels {
    const NAME: &'static str = "tld/unmark";
    type Reply = LabelsChanged;
}

impl Operation for ListLabels {
    const NAME: &'static str = "tld/marks";
    type Reply = LabelPage;
}

impl From<tld::DataModel> for ContactModel {
    fn from(model: tld::DataModel) -> ContactModel {
        match model {
            tld::DataModel::Minimum => ContactModel::Minimum,
            tld::DataModel::Maximum => ContactModel::Maximum,
            tld::DataModel::Registrar => ContactModel::Registrar,
        }
    }
}

impl From<ContactModel> for tld::DataModel {
    fn from(model: ContactModel) -> tld::DataModel {
        match model {
            ContactModel::Minimum => tld::DataModel::Minimum,
            ContactModel::Maximum => tld::DataModel::Maximum,
            ContactModel::Registrar => tld::DataModel::Registrar,
        }
    }
}

impl From<tld::ReservationType> for ReservationKind {
    fn from(kind: tld::ReservationType) -> ReservationKind {
        match kind {
            tld::ReservationType::Reserved => ReservationKind::Reserved,
            tld::ReservationType::Blocked => ReservationKind::Blocked,
            tld::ReservationType::Token => ReservationKind::Token,
        }
    }
}

impl From<ReservationKind> for tld::ReservationType {
    fn from(kind: ReservationKind) -> tld::ReservationType {
        match kind {
            ReservationKind::Reserved => tld::ReservationType::Reserved,
            ReservationKind::Blocked => tld::ReservationType::Blocked,
            ReservationKind::Token => tld::ReservationType::Token,
        }
    }
}

impl fmt::Display for ContactModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ContactModel::Minimum => "minimum",
            ContactModel::Maximum => "maximum",
            ContactModel::Registrar => "registrar",
        })
    }
}

impl FromStr for ContactModel {
    type Err = &'static str;

    fn from_str(s: &str) -> Result<ContactModel, Self::Err> {
        match s {
            "minimum" => Ok(ContactModel::Minimum),
            "maximum" => Ok(ContactModel::Maximum),
            "registrar" => Ok(ContactModel::Registrar),
            _ => Err("a data model is minimum (no contacts), maximum, or registrar (as each one does)"),
        }
    }
}

impl fmt::Display for ReservationKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ReservationKind::Reserved => "reserved",
            ReservationKind::Blocked => "blocked",
            ReservationKind::Token => "reserved for a token",
        })
    }
}
