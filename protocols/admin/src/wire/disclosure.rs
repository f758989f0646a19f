//! The disclosure queue: requests for data that is not public, and the accounts of frequent requesters.

use super::{DateTime, Operation, Receipt, Secret};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Lists the requests that wait for an answer, the most urgent first; with `all` those that have one, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ListDisclosures {
    pub all: bool,
}

/// Shows a request. With a reason also who asks and why, and the data that was asked for; the journal keeps who read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowDisclosure {
    pub number: u64,
    #[serde(default)]
    pub reason: Option<String>,
}

/// Gives some of the data, or refuses all of it. Where two users decide, this is the first half.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProposeDisclosure {
    pub number: u64,
    /// `name`, `address`, `email`, `phone`; empty: refuse.
    pub fields: Vec<String>,
    /// The requester reads it.
    pub reason: String,
}

/// Agrees with another user's proposal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApproveDisclosure {
    pub number: u64,
    /// [`DisclosureView::proposal`] of what this user has read.
    pub proposal: i64,
}

/// Opens an account for an authority, a CSIRT, or a provider of dispute resolution.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenRequesterAccount {
    pub name: String,
    /// `authority`, `csirt` or `dispute`.
    pub kind: String,
    pub organisation: String,
    /// Who is responsible for the account there.
    pub person: String,
    pub email: String,
    /// The bearer token that the account sends with each request.
    pub token: Secret,
    /// How staff checked who that is.
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetRequesterToken {
    pub name: String,
    pub token: Secret,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CloseRequesterAccount {
    pub name: String,
    pub reason: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListRequesterAccounts {}

/// A request without personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureView {
    pub number: u64,
    pub name: String,
    /// `authority`, `csirt`, `dispute` or `anyone`.
    pub who: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    pub ground: String,
    pub fields: Vec<String>,
    pub urgent: bool,
    /// The registrant should not learn of it yet.
    pub quiet: bool,
    /// `open`, `proposed`, `granted`, `refused`, `public` or `not_held`.
    pub state: String,
    pub received: DateTime,
    pub due: DateTime,
    /// What can be given, and how many users decide.
    pub allowed: Vec<String>,
    pub people: u8,
    /// The end of the registrant's objection period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hears_until: Option<DateTime>,
    /// What one user has decided; empty: to refuse.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposed: Option<Vec<String>>,
    /// Identifies that proposal, for its approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposal: Option<i64>,
    /// Who has decided so far.
    pub decided_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<DateTime>,
    pub granted: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collected: Option<DateTime>,
}

/// What staff read to decide.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureDocumentsView {
    pub person: String,
    pub email: String,
    pub why: String,
    /// The registrant's objection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub objection: Option<String>,
    /// What the requester was told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The data that can be given, by field.
    pub data: Vec<(String, Vec<String>)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureDetails {
    pub request: DisclosureView,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub papers: Option<DisclosureDocumentsView>,
}

/// What became of a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureDecided {
    pub svtrid: String,
    /// `proposed`: a second user must approve it.
    pub state: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterView {
    pub name: String,
    pub kind: String,
    pub organisation: String,
    pub opened: DateTime,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<DateTime>,
}

/// Prints no personal data.
macro_rules! quiet {
    ($($type:ident)*) => { $(impl fmt::Debug for $type {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str(stringify!($type))
        }
    })* };
}

quiet!(ProposeDisclosure OpenRequesterAccount DisclosureDocumentsView);

impl Operation for ListDisclosures {
    const NAME: &'static str = "disclosure/list";
    type Reply = Vec<DisclosureView>;
}

impl Operation for ShowDisclosure {
    const NAME: &'static str = "disclosure/show";
    type Reply = DisclosureDetails;
}

impl Operation for ProposeDisclosure {
    const NAME: &'static str = "disclosure/propose";
    type Reply = DisclosureDecided;
}

impl Operation for ApproveDisclosure {
    const NAME: &'static str = "disclosure/approve";
    type Reply = DisclosureDecided;
}

impl Operation for OpenRequesterAccount {
    const NAME: &'static str = "disclosure/account/open";
    type Reply = Receipt;
}

impl Operation for SetRequesterToken {
    const NAME: &'static str = "disclosure/account/token";
    type Reply = Receipt;
}

impl Operation for CloseRequesterAccount {
    const NAME: &'static str = "disclosure/account/close";
    type Reply = Receipt;
}

impl Operation for ListRequesterAccounts {
    const NAME: &'static str = "disclosure/account/list";
    type Reply = Vec<RequesterView>;
}
