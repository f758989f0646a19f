//! Finds the request for approval that an author has sent before.

use super::RepeatCheck;
use crate::{
    Actor, Command, Outcome, Reply,
    auth::approval::{self, Approval, ApprovalGrant},
    crypto::seal::Sealed,
    engine::apply,
};
use storage::StorageError;

/// One author's pending requests that have the same reason.
pub struct WaitingRequests<'c> {
    check: RepeatCheck<'c>,
    requests: Vec<(u64, Approval)>,
}

impl<'c> WaitingRequests<'c> {
    /// # Errors
    /// The state can't be read.
    pub fn load(check: RepeatCheck<'c>) -> Result<WaitingRequests<'c>, StorageError> {
        let mut requests = approval::pending(check.view, check.at)?;
        requests.retain(|(_, request)| request.author == *check.by);
        Ok(WaitingRequests { check, requests })
    }

    /// The reply that an equal request has got, if that can still be approved.
    ///
    /// # Errors
    /// The state can't be read.
    pub fn find(&self, command: &Command) -> Result<Option<Reply>, StorageError> {
        let is_same_email = |user: &str, one: Option<&Sealed>, other: Option<&Sealed>| {
            self.check.is_same_email(user, one, other)
        };
        for (number, request) in &self.requests {
            let planned = request.planned.as_deref();
            if !planned.is_some_and(|planned| approval::is_same_command(command, planned, is_same_email)) {
                continue;
            }
            let grant = Command::ApprovalGrant(ApprovalGrant::new(*number));
            let (outcome, _) = apply::dry_run(self.check.view, &Actor::System, &grant, self.check.at)?;
            if matches!(outcome, Outcome::Done(_)) {
                return Ok(Some(Reply::ApprovalRequested { number: *number, until: request.until }));
            }
        }
        Ok(None)
    }
}
