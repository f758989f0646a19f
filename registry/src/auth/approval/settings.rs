//! The parts of four-eyes approval that a registry can turn on and off.

use crate::{
    Feature, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::APPROVAL_SETTINGS,
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalSettings {
    /// Whatever lets staff act as a registrar needs approval. An auction's surplus counts towards the approval threshold.
    pub registrar_access: bool,
    /// Payments, bank statements and higher credit limits count towards the approval threshold.
    pub payments: bool,
    /// Only counts below feature level 10, which guards every domain.
    #[serde(with = "storage::Since::<9>")]
    pub delegations: bool,
}

impl Record for ApprovalSettings {}

pub fn settings(db: &impl Read) -> Result<ApprovalSettings, StorageError> {
    Ok(db.get(&APPROVAL_SETTINGS, &0)?.unwrap_or_default())
}

/// Whether domains without a registry lock are guarded too: a redirect by staff needs approval, and no registrar can rename
/// a host of another one's domain to a name that a stranger could register.
pub(crate) fn guards_all_delegations(db: &impl Read) -> Result<bool, StorageError> {
    Ok(Feature::RedirectsGuarded.is_on(db)? || settings(db)?.delegations)
}

/// Turns settings on or off; `None` leaves one as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalSettingsSet {
    pub registrar_access: Option<bool>,
    pub payments: Option<bool>,
    /// Only 0.9.0 offered it. Its log entries and its requests for approval have it.
    #[serde(with = "storage::Since::<9>")]
    pub delegations: Option<bool>,
}

impl ApprovalSettingsSet {
    pub fn applied_to(self, old: ApprovalSettings) -> ApprovalSettings {
        ApprovalSettings {
            registrar_access: self.registrar_access.unwrap_or(old.registrar_access),
            payments: self.payments.unwrap_or(old.payments),
            delegations: self.delegations.unwrap_or(old.delegations),
        }
    }

    fn write(self, ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
        let old = ctx.get(&APPROVAL_SETTINGS, &0)?;
        let new = self.applied_to(old.unwrap_or_default());
        ctx.set_row(&APPROVAL_SETTINGS, &0, old.as_ref(), Some(&new))
    }
}

impl Rule for ApprovalSettingsSet {
    /// The settings have no history, so the journal's row says what was set.
    fn object(&self) -> String {
        let word = |name: &str, is_on: bool| format!("{name}={}", if is_on { "on" } else { "off" });
        let access = self.registrar_access.map(|is_on| word("registrar_access", is_on));
        let payments = self.payments.map(|is_on| word("payments", is_on));
        let delegations = self.delegations.map(|is_on| word("delegations", is_on));
        access.into_iter().chain(payments).chain(delegations).collect::<Vec<_>>().join(" ")
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        self.write(ctx)?;
        Ok(Reply::Ok)
    }
}

/// Writes the settings of a new registry. An older one gets `registrar_access` with level 10.
pub(crate) fn set_defaults(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    if !Feature::RegistrarAccessApproval.is_on(ctx)? {
        return Ok(());
    }
    ApprovalSettingsSet { registrar_access: Some(true), ..ApprovalSettingsSet::default() }.write(ctx)
}
