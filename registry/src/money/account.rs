//! Accounts. A positive balance is money that the registry owes or has earned. The balances of all accounts in a
//! currency add up to zero.

use super::{Currency, Money};
use crate::{
    event::{Event, EventKey},
    mail::{self, LetterKind},
    news::News,
    rule::Act,
    tables::ACCOUNT,
    time::Month,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, Record};

/// The owner of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Party {
    Registrar(u64),
    /// What a zone has earned.
    Zone(u64),
    Bank,
    Tax,
    /// The other side of manual entries.
    Corrections,
}

/// Kind of the party, its number, currency.
pub type AccountKey = (u8, u64, Currency);

impl Party {
    pub fn key(self, currency: Currency) -> AccountKey {
        match self {
            Party::Registrar(id) => (0, id, currency),
            Party::Zone(id) => (1, id, currency),
            Party::Bank => (2, 0, currency),
            Party::Tax => (3, 0, currency),
            Party::Corrections => (4, 0, currency),
        }
    }
}

/// For parties other than registrars, only the balance is used.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub balance: i64,
    /// Reserved for pending transfers.
    pub held: i64,
    /// How far below zero purchases may take the balance.
    pub limit: i64,
    /// The registrar is warned when no more than this is available.
    pub warn: Option<i64>,
    /// The warning that it got since the last payment.
    pub warned: Warned,
    /// The newest entry; each entry refers to the previous one.
    pub last: Option<EventKey>,
    pub entries: u64,
    /// For each month that is not invoiced yet: the sum and the number of its entries.
    pub open: Vec<(Month, i64, u32)>,
    /// The last month that was invoiced.
    pub closed: Option<Month>,
    /// Whether the operator opened it. Otherwise time or a gift did, since the registrar had none, and the registrar pays
    /// from another one as soon as it has one.
    pub is_opened: bool,
}

impl Record for Account {}

/// How urgent a warning is. The order is replicated: append only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Warned {
    #[default]
    Not,
    Low,
    Empty,
}

impl Account {
    /// How much purchases may cost.
    pub fn available(&self) -> i64 {
        self.balance + self.limit - self.held
    }

    /// The balance without the entries that wait for their invoice.
    pub(super) fn invoiced_balance(&self) -> i64 {
        self.balance - self.open.iter().map(|(_, sum, _)| sum).sum::<i64>()
    }

    fn warning(&self) -> Warned {
        match self.available() {
            ..=0 => Warned::Empty,
            left if self.warn.is_some_and(|warn| left <= warn) => Warned::Low,
            _ => Warned::Not,
        }
    }

    /// Adds to the month that the next invoice covers. An entry for a month that was already invoiced counts for the
    /// first open month.
    pub(super) fn add_to_month(&mut self, month: Month, units: i64) -> Month {
        let month = self.closed.map_or(month, |closed| month.max(closed.next()));
        match self.open.binary_search_by_key(&month, |(known, ..)| *known) {
            Ok(at) => {
                self.open[at].1 += units;
                self.open[at].2 += 1;
            }
            Err(at) => self.open.insert(at, (month, units, 1)),
        }
        month
    }
}

/// The account of a registrar.
///
/// # Errors
/// A storage fault.
pub fn account(db: &impl Read, registrar: u64, currency: Currency) -> Result<Option<Account>, Fault> {
    db.get(&ACCOUNT, &Party::Registrar(registrar).key(currency))
}

/// The accounts that one command changes. Each is read once and written once.
#[derive(Debug, Default)]
pub(super) struct Accounts(Vec<Touched>);

#[derive(Debug)]
struct Touched {
    party: Party,
    currency: Currency,
    old: Option<Account>,
    new: Account,
}

impl Accounts {
    fn position(&self, party: Party, currency: Currency) -> Option<usize> {
        self.0.iter().position(|known| (known.party, known.currency) == (party, currency))
    }

    /// Keeps an account that the command has just read, so that it is not read again.
    pub(super) fn keep(&mut self, party: Party, currency: Currency, stored: Account) {
        if self.position(party, currency).is_none() {
            self.0.push(Touched { party, currency, new: stored.clone(), old: Some(stored) });
        }
    }

    pub(super) fn of(
        &mut self,
        db: &impl Read,
        party: Party,
        currency: Currency,
    ) -> Result<&mut Account, Fault> {
        let at = match self.position(party, currency) {
            Some(at) => at,
            None => {
                let old = db.get(&ACCOUNT, &party.key(currency))?;
                self.0.push(Touched { party, currency, new: old.clone().unwrap_or_default(), old });
                self.0.len() - 1
            }
        };
        Ok(&mut self.0[at].new)
    }

    /// Writes the changes, and warns registrars that have little left. This includes the one that acts, since the reply
    /// doesn't tell it.
    pub(super) fn write(self, act: &mut Act<'_>) -> Result<(), Fault> {
        for Touched { party, currency, old, mut new } in self.0 {
            let is_news = old.as_ref().map_or(new.available() < 0, |old| {
                new.available() < old.available() || (new.limit, new.warn) != (old.limit, old.warn)
            });
            let warning = new.warning();
            if let Party::Registrar(to) = party
                && is_news
                && warning > new.warned
            {
                new.warned = warning;
                let money = |units| Money { units, currency };
                let news = News::BalanceLow {
                    available: money(new.available()),
                    limit: money(new.limit),
                    warn: money(new.warn.unwrap_or_default()),
                    is_empty: warning == Warned::Empty,
                };
                act.tell(Event::Notice { to, news });
                mail::to_registrar(act, to, LetterKind::Balance)?;
            }
            let key = party.key(currency);
            match old {
                Some(old) if old != new => act.replace(&ACCOUNT, &key, &old, &new)?,
                Some(_) => {}
                None => act.insert(&ACCOUNT, &key, &new)?,
            }
        }
        Ok(())
    }
}
