//! Opens a registrar's account, or changes its credit limit and warning threshold.

use super::{
    account::AccountChanges,
    currency_change::changes_by_opening,
    payment::{invalid, registrar_id, validate_amount},
};
use crate::{
    RegistrarId,
    billing::{AccountOwner, BalanceAlert, Currency},
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
    registrar::Edit,
};
use serde::{Deserialize, Serialize};

/// Opens an account, or changes its limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountSet {
    /// The clID.
    pub registrar: String,
    pub currency: Currency,
    /// How far below zero purchases may take the balance.
    pub limit: Option<i64>,
    /// The registrar is warned when no more than this is available.
    pub warn: Edit<i64>,
}

impl Rule for AccountSet {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let id = registrar_id(ctx, &self.registrar)?;
        let limit = self.limit.unwrap_or_default();
        validate_amount(limit)?;
        validate_amount(self.warn.flatten().unwrap_or_default())?;
        if limit < 0 {
            return Err(invalid("limit", "0 or more"));
        }
        let mut accounts = AccountChanges::default();
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(id), self.currency)?;
        if !account.is_opened {
            ensure_renewable_in(ctx, id, self.currency)?;
        }
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(id), self.currency)?;
        let was = (account.limit, account.warn);
        account.is_opened = true;
        account.is_closed = false;
        account.limit = self.limit.unwrap_or(account.limit);
        account.warn = self.warn.unwrap_or(account.warn);
        if was != (account.limit, account.warn) {
            account.warned = BalanceAlert::None;
        }
        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}

/// Checks that a registrar's names can still be renewed if it opens an account in this currency, and pays from it then.
fn ensure_renewable_in(
    ctx: &RuleContext<'_>,
    registrar: RegistrarId,
    currency: Currency,
) -> Result<(), RuleError> {
    for change in changes_by_opening(ctx, registrar, &[currency])? {
        // A later currency replaces only an account that nobody opened, and that must not keep a registrar from its first.
        if change.is_to_earlier_currency() {
            change.ensure_renewable(ctx)?;
        }
    }
    Ok(())
}
