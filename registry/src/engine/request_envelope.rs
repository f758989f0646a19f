//! A request as nodes send it to each other and as the log stores it.

use crate::{
    auth::RequestCredential,
    engine::{actor::Actor, command::Command},
    types::{svtrid::SvTrid, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A request as the accepting node prepared it: complete, with secrets hashed and personal data sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub svtrid: SvTrid,
    /// The accepting node's wall clock when it made the command.
    pub issued: Timestamp,
    pub by: Actor,
    #[serde(serialize_with = "crate::engine::feature_level::serialize_with_level")]
    pub command: Command,
    /// `None` for the registry itself, and for the owner of a node.
    #[serde(with = "storage::Since::<8>")]
    pub credential: Option<RequestCredential>,
}

/// What the log stores: a request with the time that the leader assigned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StampedRequest {
    pub at: Timestamp,
    pub request: Request,
}

/// `domain_create example.test 1-…-7`: how logs show a command.
impl fmt::Display for StampedRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let request = &self.request;
        write!(f, "{} {} {}", request.command.name(), request.command.object(), request.svtrid)
    }
}
