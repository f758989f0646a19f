//! The disclosure desk: requests for data that is not public, and the accounts of those who ask often.

use super::{Instant, Operation, Secret, Written};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Lists the requests that wait for an answer, the most urgent first; with `all` those that have one, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct DisclosureList {
    pub all: bool,
}

/// Shows a request. With a reason also who asks and why, and the data that was asked for; the journal keeps who read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DisclosureShow {
    pub number: u64,
    #[serde(default)]
    pub reason: Option<String>,
}

/// Gives some of the data, or refuses all of it. Where two people decide, this is the first half.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DisclosurePropose {
    pub number: u64,
    /// `name`, `address`, `email`, `phone`; empty: refuse.
    pub fields: Vec<String>,
    /// The requester reads it.
    pub reason: String,
}

/// Agrees with another person's proposal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DisclosureApprove {
    pub number: u64,
    /// [`RequestView::proposal`] of what this person has read.
    pub proposal: i64,
}

/// Opens an account for an authority, a team against attacks, or a provider of dispute resolution.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequesterOpen {
    pub name: String,
    /// `authority`, `csirt` or `dispute`.
    pub kind: String,
    pub organisation: String,
    /// Who answers for the account there.
    pub person: String,
    pub email: String,
    /// What the account shows with each request.
    pub token: Secret,
    /// How staff checked who that is.
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequesterToken {
    pub name: String,
    pub token: Secret,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequesterClose {
    pub name: String,
    pub reason: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequesterList {}

/// A request without personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestView {
    pub number: u64,
    pub name: String,
    /// `authority`, `csirt`, `dispute` or `anyone`.
    pub who: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    pub ground: String,
    pub fields: Vec<String>,
    pub urgent: bool,
    /// The holder should not learn of it yet.
    pub quiet: bool,
    /// `open`, `proposed`, `granted`, `refused`, `public` or `not_held`.
    pub state: String,
    pub received: Instant,
    pub due: Instant,
    /// What can be given, and how many people decide.
    pub allowed: Vec<String>,
    pub people: u8,
    /// Until when the holder can answer first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hears_until: Option<Instant>,
    /// What one person has decided; empty: to refuse.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposed: Option<Vec<String>>,
    /// Identifies that proposal, for its approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposal: Option<i64>,
    /// Who has decided so far.
    pub decided_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<Instant>,
    pub granted: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collected: Option<Instant>,
}

/// What staff read to decide.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestPapers {
    pub person: String,
    pub email: String,
    pub why: String,
    /// What the holder says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub objection: Option<String>,
    /// What the requester was told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The data that can be given, by field.
    pub data: Vec<(String, Vec<String>)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestPage {
    pub request: RequestView,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub papers: Option<RequestPapers>,
}

/// What became of a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestDecided {
    pub svtrid: String,
    /// `proposed`: a second person must approve it.
    pub state: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterView {
    pub name: String,
    pub kind: String,
    pub organisation: String,
    pub opened: Instant,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<Instant>,
}

/// Prints no personal data.
macro_rules! quiet {
    ($($type:ident)*) => { $(impl fmt::Debug for $type {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str(stringify!($type))
        }
    })* };
}

quiet!(DisclosurePropose RequesterOpen RequestPapers);

impl Operation for DisclosureList {
    const NAME: &'static str = "disclosure/list";
    type Reply = Vec<RequestView>;
}

impl Operation for DisclosureShow {
    const NAME: &'static str = "disclosure/show";
    type Reply = RequestPage;
}

impl Operation for DisclosurePropose {
    const NAME: &'static str = "disclosure/propose";
    type Reply = RequestDecided;
}

impl Operation for DisclosureApprove {
    const NAME: &'static str = "disclosure/approve";
    type Reply = RequestDecided;
}

impl Operation for RequesterOpen {
    const NAME: &'static str = "disclosure/account/open";
    type Reply = Written;
}

impl Operation for RequesterToken {
    const NAME: &'static str = "disclosure/account/token";
    type Reply = Written;
}

impl Operation for RequesterClose {
    const NAME: &'static str = "disclosure/account/close";
    type Reply = Written;
}

impl Operation for RequesterList {
    const NAME: &'static str = "disclosure/account/list";
    type Reply = Vec<RequesterView>;
}
