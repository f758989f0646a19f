//! Closes a registrar's account, which undoes its opening.

use super::{account::AccountChanges, currency_change::changes_by_closing, payment::account_owner};
use crate::{
    billing::{AccountOwner, BalanceAlert, Currency},
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    view::paged_lists,
};
use serde::{Deserialize, Serialize};

/// Closes an account, and removes its credit limit. It keeps its balance and its entries, and can be opened again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountClose {
    /// The clID.
    pub registrar: String,
    pub currency: Currency,
}

impl Rule for AccountClose {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let id = account_owner(ctx, &self.registrar, self.currency)?;
        let mut accounts = AccountChanges::default();
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(id), self.currency)?;
        if account.is_closed {
            return Err(Refusal::NothingToDo.into());
        }

        let all = paged_lists::accounts(ctx, id)?;
        if !all.iter().any(|(currency, other)| *currency != self.currency && other.is_opened) {
            return Err(Refusal::LastAccount { registrar: self.registrar.clone() }.into());
        }
        for change in changes_by_closing(ctx, id, self.currency)? {
            change.ensure_renewable(ctx)?;
        }

        account.is_opened = false;
        account.is_closed = true;
        // Otherwise opening it again would grant the old credit without approval.
        account.limit = 0;
        account.warn = None;
        account.warned = BalanceAlert::None;
        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}
