//! Manual entries. Each needs a reason, and large ones need a second person. A refund never exceeds the charge.

use super::{
    Booked, Kind, Money, Seller,
    account::Accounts,
    books::key,
    entry::{charge_of, find},
    pay::{invalid, must_be_possible, owner},
    tab::{entry, give_back, post},
};
use crate::{
    actor::Actor,
    domain,
    event::EventKey,
    level,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tables::{GIVEN_BACK, SELLER},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Fault, Read};

/// Moves an amount between a registrar and the corrections account. Entries are never changed: another entry corrects a
/// mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Book {
    pub registrar: String,
    /// From the registrar's point of view: a positive amount raises its balance.
    pub money: Money,
    /// The charge that this entry partly refunds, or the manual entry that it takes back.
    pub of: Option<EventKey>,
}

/// Whether the amount is too large for one person to book alone.
///
/// # Errors
/// A storage fault.
pub(crate) fn is_above_alone(db: &impl Read, money: Money) -> Result<bool, Fault> {
    let seller: Option<Seller> = db.get(&SELLER, &0)?;
    let alone = seller.and_then(|seller| seller.alone.get(money.currency)).unwrap_or_default();
    Ok(money.units.abs() > alone)
}

impl Rule for Book {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let registrar = owner(act, &self.registrar, self.money.currency)?;
        if matches!(act.by, Actor::Operator { reason, .. } if reason.is_empty()) {
            return Err(Refusal::ReasonMissing.into());
        }
        must_be_possible(self.money.units)?;
        if self.money.units == 0 {
            return Err(invalid("amount", "an entry moves something"));
        }
        let mut booked = entry(registrar, Kind::Manual, self.money);
        match self.of.map(|of| self.named(act, registrar, of)).transpose()? {
            Some(Named::Charge(charge, found)) => {
                self.refund(act, charge, &found)?;
                booked.charge = Some(charge);
            }
            Some(Named::Mistake(mistake)) => {
                self.take_back(act, &mistake)?;
                (booked.charge, booked.reference) = (mistake.entry.charge, mistake.key.to_string().into());
            }
            None => {}
        }
        let mut accounts = Accounts::default();
        post(act, &mut accounts, booked)?;
        accounts.write(act)?;
        Ok(Reply::Ok)
    }
}

/// Manual entries that are booked together or not at all, such as the rebates of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BookAll {
    pub entries: Vec<Book>,
}

/// How many entries one command can have; this takes some hundredths of a second.
pub const BOOKED_MAX: usize = 1000;

impl BookAll {
    /// The sum of all amounts in each currency, without their signs.
    pub(crate) fn totals(&self) -> Vec<Money> {
        let mut totals = BTreeMap::<_, i64>::new();
        for Money { units, currency } in self.entries.iter().map(|book| book.money) {
            let total = totals.entry(currency).or_default();
            *total = total.saturating_add(units.saturating_abs());
        }
        totals.into_iter().map(|(currency, units)| Money { units, currency }).collect()
    }
}

impl Rule for BookAll {
    fn object(&self) -> String {
        format!("{} entries", self.entries.len())
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        if !(1..=BOOKED_MAX).contains(&self.entries.len()) {
            return Err(invalid("entries", "1 to 1000 at a time"));
        }
        if level::of(act)? >= 2 {
            self.totals().iter().try_for_each(|total| must_be_possible(total.units))?;
        }
        self.entries.iter().try_for_each(|book| book.apply(act).map(drop))?;
        Ok(Reply::Ok)
    }
}

/// What [`Book::of`] names.
enum Named {
    Charge(EventKey, Booked),
    /// A manual entry.
    Mistake(Booked),
}

impl Book {
    fn named(&self, act: &Act<'_>, registrar: u64, of: EventKey) -> Result<Named, Stop> {
        let is_own = |Booked { entry, .. }: &Booked| {
            (entry.registrar, entry.money.currency) == (registrar, self.money.currency)
        };
        let missing = || invalid("of", "no charge of this registrar in this currency");
        match find(act, of)?.filter(is_own) {
            // at level 1, only the event of a purchase can be named
            Some(_) if level::of(act)? < 2 => Err(missing()),
            Some(found) if found.entry.kind == Kind::Manual => Ok(Named::Mistake(found)),
            Some(found) => {
                let charge = found.entry.charge_at(of).filter(|_| found.entry.money.units <= 0);
                Ok(Named::Charge(charge.ok_or_else(missing)?, found))
            }
            None => Ok(Named::Charge(of, charge_of(act, of)?.filter(is_own).ok_or_else(missing)?)),
        }
    }

    /// Undoes a manual entry, once and as a whole. What it refunded of a charge can be refunded again.
    fn take_back(&self, act: &mut Act<'_>, mistake: &Booked) -> Result<(), Stop> {
        if mistake.entry.takes_back().is_some() {
            return Err(invalid("of", "this entry takes back another one; book that one again"));
        }
        if act.has(&GIVEN_BACK, &key(mistake.key))? {
            return Err(invalid("of", "this entry was taken back already"));
        }
        let opposite = Money { units: -mistake.entry.money.units, ..self.money };
        if self.money != opposite {
            return Err(invalid("amount", &format!("an entry is taken back as a whole, with {opposite}")));
        }
        let units = opposite.units.unsigned_abs();
        act.insert(&GIVEN_BACK, &key(mistake.key), &units)?;
        let Some(charge) = mistake.entry.charge else { return Ok(()) };
        let found = charge_of(act, charge)?.ok_or(Stop::Superseded)?;
        let back = act.get(&GIVEN_BACK, &key(charge))?.ok_or(Stop::Superseded)?;
        act.replace(&GIVEN_BACK, &key(charge), &back, &(back - units))?;
        domain::correct(act, &found.row.object, charge, opposite.units)
    }

    /// Records the refund, so that a later delete refunds only the rest.
    fn refund(&self, act: &mut Act<'_>, charge: EventKey, found: &Booked) -> Result<(), Stop> {
        let back = act.get(&GIVEN_BACK, &key(charge))?.unwrap_or_default();
        let left = -found.entry.money.units - i64::try_from(back).unwrap_or(i64::MAX);
        if self.money.units < 0 || self.money.units > left {
            let left = Money { units: left, ..self.money };
            return Err(Refusal::MoreThanPaid { left }.into());
        }
        give_back(act, charge, self.money.units)?;
        domain::correct(act, &found.row.object, charge, self.money.units)
    }
}
