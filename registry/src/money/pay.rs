//! Accounts of registrars, and their payments. Each payment is booked once, identified by its bank reference.

use super::{
    Buyer, Column, Currency, Entry, Kind, Money, Party, Warned, account::Accounts, account_in, advance,
    tab::entry, tab::post,
};
use crate::{
    event::EventKey,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    registrar::{self, Edit},
    rule::{Act, Rule},
    tables::{ACCOUNT, PAYMENT},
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
pub struct Pay {
    pub registrar: String,
    pub money: Money,
    /// The bank's reference.
    pub reference: String,
}

pub(super) fn invalid(field: &str, why: &str) -> Stop {
    Refusal::MoneyInvalid { field: field.into(), why: why.into() }.into()
}

pub(super) fn must_be_possible(units: i64) -> Result<(), Stop> {
    if (-Money::MAX..=Money::MAX).contains(&units) { Ok(()) } else { Err(invalid("amount", "too large")) }
}

/// The number of a registrar that the operator names.
pub(super) fn number(act: &Act<'_>, handle: &str) -> Result<u64, Stop> {
    act.by.must_operate()?;
    registrar::acting(act, act.by, Some(handle))
}

/// The number of a registrar with an account.
pub(super) fn owner(act: &Act<'_>, handle: &str, currency: Currency) -> Result<u64, Stop> {
    let id = number(act, handle)?;
    if act.has(&ACCOUNT, &Party::Registrar(id).key(currency))? {
        return Ok(id);
    }
    let object = format!("an account of {handle} in {currency}");
    Err(Refusal::NotFound { about: About::Object, object }.into())
}

impl Rule for AccountSet {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let id = number(act, &self.registrar)?;
        let limit = self.limit.unwrap_or_default();
        must_be_possible(limit)?;
        must_be_possible(self.warn.flatten().unwrap_or_default())?;
        if limit < 0 {
            return Err(invalid("limit", "0 or more"));
        }
        let mut accounts = Accounts::default();
        let account = accounts.of(act, Party::Registrar(id), self.currency)?;
        if !account.is_opened {
            must_renew_in(act, id, self.currency)?;
        }
        let account = accounts.of(act, Party::Registrar(id), self.currency)?;
        let was = (account.limit, account.warn);
        account.is_opened = true;
        account.limit = self.limit.unwrap_or(account.limit);
        account.warn = self.warn.unwrap_or(account.warn);
        if was != (account.limit, account.warn) {
            account.warned = Warned::Not;
        }
        accounts.write(act)?;
        Ok(Reply::Ok)
    }
}

impl Rule for Pay {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let registrar = owner(act, &self.registrar, self.money.currency)?;
        must_be_possible(self.money.units)?;
        let reference = self.reference.trim();
        if !(1..=REFERENCE_MAX).contains(&reference.chars().count()) || reference.contains(char::is_control) {
            return Err(invalid("reference", "one line of 1 to 140 characters"));
        }
        let key = (self.money.currency, reference.to_owned());
        if act.has(&PAYMENT, &key)? {
            return Err(Refusal::Exists { object: format!("the payment {reference}") }.into());
        }
        let place = EventKey { row: act.row, n: u16::try_from(act.events.len()).unwrap_or(u16::MAX) };
        act.insert(&PAYMENT, &key, &place)?;
        let mut accounts = Accounts::default();
        if self.money.units > 0 {
            accounts.of(act, Party::Registrar(registrar), key.0)?.warned = Warned::Not;
        }
        let paid = Entry { reference: reference.into(), ..entry(registrar, Kind::Payment, self.money) };
        post(act, &mut accounts, paid)?;
        advance::follow_payment(act, &mut accounts, registrar, self.money)?;
        accounts.write(act)?;
        Ok(Reply::Ok)
    }
}

/// Checks that a registrar's names can still be renewed if it opens an account in this currency, and pays from it then.
fn must_renew_in(act: &Act<'_>, registrar: u64, currency: Currency) -> Result<(), Stop> {
    let buyer = Buyer::default();
    for (name, zone) in tld::all(act)? {
        let policy = &zone.policy;
        let Some((was, _)) = account_in(act, policy, registrar)? else { continue };
        let place = |wanted: Currency| policy.currencies.iter().position(|known| *known == wanted);
        if !policy.needs_renewal_prices(act)? || place(currency).is_none_or(|new| Some(new) >= place(was)) {
            continue;
        }
        let market = policy.market(currency, &buyer, act.at);
        let mut classes = policy.price.iter().filter(|row| row.currency == was).map(|row| &*row.class);
        if let Some(class) = classes.find(|class| market.parts(class, Column::Renew, 1).is_none()) {
            let why =
                format!("it would pay in {currency} for .{name}, where the class {class} has no price in it");
            return Err(invalid("currency", &why));
        }
    }
    Ok(())
}
