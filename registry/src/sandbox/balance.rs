//! Lets a registrar set its own balance.

use super::{SandboxError, parties};
use crate::{
    Actor, Reply, RuleError,
    billing::{
        AccountOwner, AccountSet, BalanceAlert, LedgerEntryKind, Money,
        ledger::{
            account::AccountChanges,
            charges_of_command::{entry, post},
            payment::validate_amount,
        },
    },
    engine::rule::{Rule, RuleContext},
    registrar, tld,
};
use serde::{Deserialize, Serialize};

/// Posts the difference as a manual entry. Opens the account if there is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxBalance {
    pub balance: Money,
}

impl Rule for SandboxBalance {
    fn object(&self) -> String {
        self.balance.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let caller = parties(ctx)?.caller;
        let Money { units, currency } = self.balance;
        validate_amount(units)?;
        if !tld::any_policy(ctx, |policy| policy.currencies.contains(&currency))? {
            return Err(SandboxError::Currency(currency).into());
        }

        let open =
            AccountSet { registrar: registrar::handle_of(ctx, caller)?, currency, limit: None, warn: None };
        ctx.on_behalf_of(&Actor::System, |ctx| open.apply(ctx))?;

        let mut accounts = AccountChanges::default();
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(caller), currency)?;
        // So the warning about a low balance can be provoked again and again.
        account.warned = BalanceAlert::None;
        let difference = Money { units: units - account.balance, currency };
        if difference.units != 0 {
            post(ctx, &mut accounts, entry(caller, LedgerEntryKind::Manual, difference))?;
        }
        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}
