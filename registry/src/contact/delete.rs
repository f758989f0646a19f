//! Deletes a contact (RFC 5733 section 3.2.2).

use super::{load_sponsored, notify_operation, write};
use crate::{
    domain::ensure_unlinked,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DOMAIN_CONTACT,
    },
    poll::message::{OperatorAction, TransferEndCause},
    types::transfer::TransferStatus,
    verification,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactDelete {
    pub handle: String,
}

impl Rule for ContactDelete {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, contact) = load_sponsored(ctx, &self.handle)?;
        if ctx.by.registrar().is_some() && contact.pending_transfer().is_some() {
            let name = contact.handle;
            let status = "pendingTransfer".into();
            return Err(Refusal::StatusProhibits { name, status }.into());
        }
        contact.statuses.ensure_delete_allowed(ctx.by, &contact.handle)?;
        ensure_unlinked(ctx, &DOMAIN_CONTACT, id, &contact.handle)?;
        contact.clone().end_transfer(ctx, TransferStatus::ServerCancelled, TransferEndCause::Delete)?;
        notify_operation(ctx, &contact, OperatorAction::Delete { gone: true });
        verification::remove_all(ctx, id, &contact)?;
        write(ctx, id, Some(&contact), None)?;
        Ok(Reply::Ok)
    }
}
