//! Compares the accounts with the ledger's entries and with what is reserved. The memory grows with the number of
//! accounts, not with that of entries.

use crate::{
    billing::{AccountKey, AccountOwner, LedgerAccount, LedgerEntry, Money},
    engine::{
        event::{Event, EventKey},
        tables::{ACCOUNT, APPLICATION, DOMAIN, JOURNAL},
    },
    registrar,
    types::time::Month,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError, Tx};

/// What an account should have.
#[derive(Default)]
struct Sums {
    balance: i64,
    held: i64,
    entries: u64,
    last: Option<EventKey>,
    /// The sum and the number of the entries that are invoiced for each month.
    months: BTreeMap<Month, (i64, u32)>,
}

#[derive(Default)]
struct Accounts(BTreeMap<AccountKey, Sums>);

/// The accounts that differ from their sums, and how.
pub(crate) fn compare(
    db: &Tx,
    proceed: &mut dyn FnMut() -> bool,
) -> Result<Vec<(String, String)>, StorageError> {
    let mut accounts = Accounts::default();
    for item in db.range(&JOURNAL, ..).take_while(|_| proceed()) {
        let (row, found) = item?;
        for (event, n) in found.events.iter().zip(0..=u16::MAX) {
            if let Event::LedgerEntry(entry) = event {
                accounts.post(EventKey { row, n }, entry);
            }
        }
    }

    for item in db.range(&DOMAIN, ..).take_while(|_| proceed()) {
        let (_, domain) = item?;
        if let Some((transfer, quote)) = domain.pending_transfer().zip(domain.transfer_quote.as_ref()) {
            accounts.hold(AccountOwner::Registrar(transfer.gaining), quote.money);
        }
        if let Some(quote) = domain.pending_create().and_then(|pending| pending.quote.as_ref()) {
            accounts.hold(AccountOwner::Registrar(domain.sponsor), quote.money);
        }
    }
    for item in db.range(&APPLICATION, ..).take_while(|_| proceed()) {
        let (_, application) = item?;
        if let Some(price) = application.price.filter(|_| !application.status.is_final()) {
            accounts.hold(AccountOwner::Registrar(application.domain.sponsor), price);
        }
    }

    let mut wrong = Vec::new();
    for item in db.range(&ACCOUNT, ..) {
        let (key, account) = item?;
        if let Some(problem) = accounts.0.remove(&key).unwrap_or_default().difference(key, &account) {
            wrong.push((describe(db, key)?, problem));
        }
    }
    for (key, _) in
        accounts.0.into_iter().filter(|(_, sums)| sums.entries > 0 || sums.balance != 0 || sums.held != 0)
    {
        wrong.push((describe(db, key)?, "it is missing, although it has entries or reservations".to_owned()));
    }
    Ok(wrong)
}

impl Accounts {
    fn post(&mut self, key: EventKey, entry: &LedgerEntry) {
        let Money { units, currency } = entry.money;
        let own = self.0.entry(AccountOwner::Registrar(entry.registrar).key(currency)).or_default();
        own.balance = own.balance.wrapping_add(units);
        own.entries += 1;
        own.last = Some(key);
        if entry.kind.is_invoiced() {
            let month = own.months.entry(entry.month).or_default();
            *month = (month.0.wrapping_add(units), month.1.wrapping_add(1));
        }

        let other = self.0.entry(entry.counterparty().key(currency)).or_default();
        other.balance = other.balance.wrapping_sub(units);
    }

    fn hold(&mut self, owner: AccountOwner, money: Money) {
        let sums = self.0.entry(owner.key(money.currency)).or_default();
        sums.held = sums.held.wrapping_add(money.units);
    }
}

impl Sums {
    fn difference(self, key: AccountKey, account: &LedgerAccount) -> Option<String> {
        let money = |units| Money { units, currency: key.2 };
        let open =
            self.months.into_iter().filter(|(month, _)| account.closed.is_none_or(|closed| *month > closed));
        let open: Vec<_> = open.map(|(month, (sum, entries))| (month, sum, entries)).collect();

        if account.balance != self.balance {
            Some(format!(
                "its balance is {}, but its entries make {}",
                money(account.balance),
                money(self.balance)
            ))
        } else if account.held != self.held {
            Some(format!("it reserves {}, but pending orders need {}", money(account.held), money(self.held)))
        } else if (account.entries, account.last) != (self.entries, self.last) {
            Some(format!("its {} entries are not the {} that the journal has", account.entries, self.entries))
        } else {
            (account.open != open)
                .then(|| "its months without an invoice differ from their entries".to_owned())
        }
    }
}

/// `alpha in EUR` for a registrar's account, otherwise its key.
fn describe(db: &Tx, key: AccountKey) -> Result<String, StorageError> {
    let id = crate::RegistrarId(key.1);
    let registrar = registrar::by_id(db, id)?.filter(|_| AccountOwner::Registrar(id).key(key.2) == key);
    Ok(registrar.map_or_else(|| format!("{key:?}"), |registrar| format!("{} in {}", registrar.handle, key.2)))
}
