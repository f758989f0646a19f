//! Domains that never expire, such as the registry's own. At its expiry such a domain gets another year for free, so
//! EPP, RDAP and deposits show an ordinary date.

use crate::{
    DomainName,
    domain::{Domain, DomainStage, load_sponsored, write},
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::EXPIRY_EXEMPT,
    },
    poll::message::OperatorAction,
    tld,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many domains can be exempt.
pub const EXEMPTIONS_MAX: usize = 10_000;

/// Exempts a domain from expiry, or ends that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainExempt {
    pub name: String,
    pub is_exempt: bool,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ExemptionError {
    #[error("is already exempt from expiry")]
    AlreadyExempt,
    #[error("is not exempt from expiry")]
    NotExempt,
    #[error("is not active; renew, restore or approve it first")]
    NotActive,
    #[error("can't be exempt, because {EXEMPTIONS_MAX} domains already are; end another exemption first")]
    TooMany,
}

impl Rule for DomainExempt {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let (name, old) = load_sponsored(ctx, &self.name)?;
        let refuse = |error| Err(Refusal::ExemptionInvalid { name: name.to_string(), error }.into());

        match (is_exempt(ctx, &name)?, self.is_exempt) {
            (true, true) => return refuse(ExemptionError::AlreadyExempt),
            (false, false) => return refuse(ExemptionError::NotExempt),
            (false, true) if old.stage != DomainStage::Active => return refuse(ExemptionError::NotActive),
            (false, true) if exempt_names(ctx)?.len() >= EXEMPTIONS_MAX => {
                return refuse(ExemptionError::TooMany);
            }
            (false, true) => ctx.add(&EXPIRY_EXEMPT, &name)?,
            (true, false) => ctx.remove_key(&EXPIRY_EXEMPT, &name)?,
        }

        // The write puts the command into the domain's history, and lets an approval detect a concurrent change.
        let mut new = old.clone();
        new.touch(ctx);
        write(ctx, &name, Some(&old), Some(&mut new))?;
        let tld = tld::for_domain(ctx, &name)?;
        new.notify_operation(ctx, &name, &tld, OperatorAction::Update)?;
        Ok(Reply::Ok)
    }
}

/// Whether a domain is exempt from expiry.
pub fn is_exempt(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    db.contains(&EXPIRY_EXEMPT, name)
}

/// All domains that are exempt from expiry.
pub fn exempt_names(db: &impl Read) -> Result<Vec<DomainName>, StorageError> {
    db.keys(&EXPIRY_EXEMPT, ..).collect()
}

/// Ends an exemption with a purge or a transfer, so that nobody else gets the free renewals. A move by staff keeps it.
pub(crate) fn follow_domain(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    new: Option<&Domain>,
) -> Result<(), StorageError> {
    let is_transferred = |new: &Domain| {
        let was_requested = old.pending_transfer().is_some_and(|transfer| transfer.gaining == new.sponsor);
        new.sponsor != old.sponsor && (was_requested || !ctx.by.is_operator())
    };
    if new.is_none_or(is_transferred) && is_exempt(ctx, name)? {
        ctx.remove_key(&EXPIRY_EXEMPT, name)?;
    }
    Ok(())
}
