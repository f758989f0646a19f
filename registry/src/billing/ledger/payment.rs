//! Accounts of registrars, and their payments. Each payment is posted once, identified by its bank reference.

use super::{
    account::AccountChanges,
    pending_charges::{entry, post},
};
use crate::{
    RegistrarId,
    billing::{
        AccountOwner, BalanceAlert, Buyer, Currency, LedgerEntry, LedgerEntryKind, Money, PricedCommand,
        account_in, invoicing::advance,
    },
    engine::{
        event::EventKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{ACCOUNT, PAYMENT},
    },
    registrar,
    registrar::Edit,
    tld,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// The maximum length of a reference, in characters.
const REFERENCE_MAX: usize = 140;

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

/// A payment received; a negative amount was paid back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordPayment {
    pub registrar: String,
    pub money: Money,
    /// The bank's reference.
    pub reference: String,
}

pub(crate) fn invalid(field: &str, reason: &str) -> RuleError {
    Refusal::MoneyInvalid { field: field.into(), reason: reason.into() }.into()
}

pub(super) fn validate_amount(units: i64) -> Result<(), RuleError> {
    if (-Money::MAX..=Money::MAX).contains(&units) { Ok(()) } else { Err(invalid("amount", "too large")) }
}

/// The id of a registrar that the operator names.
pub(super) fn registrar_id(ctx: &RuleContext<'_>, handle: &str) -> Result<RegistrarId, RuleError> {
    ctx.by.ensure_operator()?;
    registrar::acting_for(ctx, ctx.by, Some(handle))
}

/// The id of a registrar with an account.
pub(super) fn account_owner(
    ctx: &RuleContext<'_>,
    handle: &str,
    currency: Currency,
) -> Result<RegistrarId, RuleError> {
    let id = registrar_id(ctx, handle)?;
    if ctx.has(&ACCOUNT, &AccountOwner::Registrar(id).key(currency))? {
        return Ok(id);
    }
    let object = format!("an account of {handle} in {currency}");
    Err(Refusal::NotFound { about: CommandField::Object, object }.into())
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
        account.limit = self.limit.unwrap_or(account.limit);
        account.warn = self.warn.unwrap_or(account.warn);
        if was != (account.limit, account.warn) {
            account.warned = BalanceAlert::None;
        }
        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}

impl Rule for RecordPayment {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let registrar = account_owner(ctx, &self.registrar, self.money.currency)?;
        validate_amount(self.money.units)?;
        let reference = self.reference.trim();
        if !(1..=REFERENCE_MAX).contains(&reference.chars().count()) || reference.contains(char::is_control) {
            return Err(invalid("reference", "one line of 1 to 140 characters"));
        }
        let key = (self.money.currency, reference.to_owned());
        if ctx.has(&PAYMENT, &key)? {
            return Err(Refusal::Exists { object: format!("the payment {reference}") }.into());
        }
        let position = EventKey { row: ctx.row, n: u16::try_from(ctx.events.len()).unwrap_or(u16::MAX) };
        ctx.insert(&PAYMENT, &key, &position)?;
        let mut accounts = AccountChanges::default();
        if self.money.units > 0 {
            accounts.get_mut(ctx, AccountOwner::Registrar(registrar), key.0)?.warned = BalanceAlert::None;
        }
        let paid = LedgerEntry {
            reference: reference.into(),
            ..entry(registrar, LedgerEntryKind::Payment, self.money)
        };
        post(ctx, &mut accounts, paid)?;
        advance::invoice_payment(ctx, &mut accounts, registrar, self.money)?;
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
    let buyer = Buyer::default();
    for (name, tld) in tld::all(ctx)? {
        let policy = &tld.policy;
        let Some((was, _)) = account_in(ctx, policy, registrar)? else { continue };
        let position = |wanted: Currency| policy.currencies.iter().position(|known| *known == wanted);
        if !policy.needs_renewal_prices(ctx)?
            || position(currency).is_none_or(|new| Some(new) >= position(was))
        {
            continue;
        }
        let pricing = policy.pricing(currency, &buyer, ctx.at);
        let mut classes = policy.price.iter().filter(|row| row.currency == was).map(|row| &*row.class);
        if let Some(class) = classes.find(|class| pricing.parts(class, PricedCommand::Renew, 1).is_none()) {
            let reason =
                format!("it would pay in {currency} for .{name}, where the class {class} has no price in it");
            return Err(invalid("currency", &reason));
        }
    }
    Ok(())
}
