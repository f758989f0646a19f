//! Payments of registrars. Each payment is posted once, identified by its bank reference.

use super::{
    account::AccountChanges,
    charges_of_command::{entry, post},
};
use crate::{
    Feature, RegistrarId,
    billing::{
        AccountOwner, BalanceAlert, Currency, LedgerEntry, LedgerEntryKind, Money, invoicing::advance_invoice,
    },
    engine::{
        event::EventKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{ACCOUNT, PAYMENT, PAYMENT_ORDER},
    },
    registrar,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// The maximum length of a reference, in characters.
const REFERENCE_MAX: usize = 140;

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

pub(crate) fn validate_amount(units: i64) -> Result<(), RuleError> {
    if (-Money::MAX..=Money::MAX).contains(&units) { Ok(()) } else { Err(invalid("amount", "too large")) }
}

/// The id of a registrar that the operator names.
pub(super) fn registrar_id(ctx: &RuleContext<'_>, handle: &str) -> Result<RegistrarId, RuleError> {
    ctx.by.ensure_operator()?;
    registrar::acting_for(ctx, ctx.by, Some(handle))
}

/// The id of a registrar with an account.
pub(crate) fn account_owner(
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
        if Feature::PaymentIndex.is_on(ctx)? {
            add_to_order(ctx, position)?;
        }

        let mut accounts = AccountChanges::default();
        post_payment(ctx, &mut accounts, registrar, self.money, reference)?;
        advance_invoice::invoice_payment(ctx, &mut accounts, registrar, self.money)?;

        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}

/// Posts the entry of a payment, or of its reversal.
pub(crate) fn post_payment(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    registrar: RegistrarId,
    money: Money,
    reference: &str,
) -> Result<(), StorageError> {
    if money.units > 0 {
        accounts.get_mut(ctx, AccountOwner::Registrar(registrar), money.currency)?.warned =
            BalanceAlert::None;
    }
    let paid =
        LedgerEntry { reference: reference.into(), ..entry(registrar, LedgerEntryKind::Payment, money) };
    post(ctx, accounts, paid)
}

fn add_to_order(ctx: &mut RuleContext<'_>, payment: EventKey) -> Result<(), StorageError> {
    ctx.add(&PAYMENT_ORDER, &(payment.row.0, payment.row.1, payment.n))
}

/// Fills [`PAYMENT_ORDER`] when the cluster reaches feature level 3.
pub(crate) fn index_earlier_payments(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let all: Vec<_> = ctx.range(&PAYMENT, ..).map(|item| Ok(item?.1)).collect::<Result<_, StorageError>>()?;
    all.into_iter().try_for_each(|payment| add_to_order(ctx, payment))
}
