//! Finds the payment in the ledger that staff are about to post a second time.

use registry::{
    Command, RegistrarId, Timestamp,
    billing::{self, BY_HAND_WINDOW_MS, BankBooking, Currency, LedgerEntryKind, Money},
    engine::{
        event::{Event, EventKey},
        tables::{JOURNAL, PAYMENT, PAYMENT_ORDER},
    },
    registrar,
};
use std::fmt::{self, Display, Formatter};
use storage::{Read, StorageError, View};

/// A payment in the ledger, with all that staff need to find it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownPayment {
    pub entry: EventKey,
    /// The clID.
    pub registrar: String,
    pub money: Money,
    pub reference: String,
    pub posted: Timestamp,
    pub transaction: Option<u64>,
    pub is_reversed: bool,
}

impl KnownPayment {
    pub(crate) fn load(view: &View, entry: EventKey) -> Result<KnownPayment, StorageError> {
        let found = billing::load_entry(view, entry)?;
        Ok(KnownPayment {
            entry,
            registrar: registrar::handle_of(view, found.entry.registrar)?,
            money: found.entry.money,
            reference: found.entry.reference.to_string(),
            posted: found.at(),
            transaction: billing::transaction_of(view, &found)?.map(|(number, _)| number),
            is_reversed: billing::is_reversed(view, entry)?,
        })
    }

    /// The payment that has this reference, in any of its spellings. If it was reversed and assigned again, the new one.
    pub fn by_reference(
        view: &View,
        currency: Currency,
        reference: &str,
    ) -> Result<Option<KnownPayment>, StorageError> {
        let reference = super::normalize_bank_reference::resolve(view, currency, reference)?;
        let Some(entry) = view.get(&PAYMENT, &(currency, reference.clone()))? else { return Ok(None) };
        let first = KnownPayment::load(view, entry)?;
        if first.is_reversed {
            for entry in payments_with_reference(view, currency, &reference)? {
                let other = KnownPayment::load(view, entry)?;
                if !other.is_reversed && other.money == first.money {
                    return Ok(Some(other));
                }
            }
        }
        Ok(Some(first))
    }

    /// The payment that a command probably repeats. It has the same amount, and is not reversed.
    pub(crate) fn repeated_by(view: &View, command: &Command) -> Result<Option<KnownPayment>, StorageError> {
        let (handle, new) = match command {
            Command::RecordPayment(it) => {
                let day = it.day.unwrap_or(registry::view::state_time(view));
                (&it.registrar, BankBooking { day, money: it.money, reference: it.reference.clone() })
            }
            Command::BankAssign(it) => {
                match (&it.registrar, billing::bank_transaction(view, it.transaction)?) {
                    (Some(handle), Some(transaction)) => (handle, transaction.booking),
                    _ => return Ok(None),
                }
            }
            _ => return Ok(None),
        };
        let Some((registrar, _)) = registrar::by_handle(view, handle)? else { return Ok(None) };

        let found = match with_similar_reference(view, &new)? {
            Some(entry) => Some(entry),
            None => recent_of_registrar(view, registrar, &new)?,
        };
        found.map(|entry| KnownPayment::load(view, entry)).transpose()
    }
}

/// `B7001` for `B7001-2`, of any registrar and age.
fn with_similar_reference(view: &View, new: &BankBooking) -> Result<Option<EventKey>, StorageError> {
    let reference = new.reference.as_str();
    let separators =
        reference.match_indices(|c: char| !c.is_alphanumeric()).take(billing::BANK_REFERENCE_MAX);
    for beginning in separators.map(|(end, _)| &reference[..end]).chain([reference]) {
        for entry in payments_with_reference(view, new.money.currency, beginning)? {
            if billing::load_entry(view, entry)?.entry.money == new.money
                && !billing::is_reversed(view, entry)?
            {
                return Ok(Some(entry));
            }
        }
    }
    Ok(None)
}

/// The payments with a bank's reference. All but the first have their transaction's number after it.
pub(super) fn payments_with_reference(
    view: &View,
    currency: Currency,
    reference: &str,
) -> Result<Vec<EventKey>, StorageError> {
    let mut all = Vec::from_iter(view.get(&PAYMENT, &(currency, reference.to_owned()))?);
    let numbered = |first: char| (currency, format!("{reference} (transaction {first}"));
    for row in view.range(&PAYMENT, numbered('0')..numbered(char::MAX)) {
        all.push(row?.1);
    }
    Ok(all)
}

/// The newest payment of a registrar with the same amount, from ten days before the new one's day on.
fn recent_of_registrar(
    view: &View,
    registrar: RegistrarId,
    new: &BankBooking,
) -> Result<Option<EventKey>, StorageError> {
    let mut last_row = None;
    for key in view.keys_rev(&PAYMENT_ORDER, ..) {
        // A statement's row has up to 2,000 payments, so each row is read only once.
        let (index, step, _) = key?;
        let row = (index, step);
        if last_row.replace(row) == Some(row) {
            continue;
        }
        let Some(found) = view.get(&JOURNAL, &row)? else { continue };
        if found.at < new.day.plus_ms(-BY_HAND_WINDOW_MS) {
            break;
        }

        for (event, n) in found.events.iter().zip(0..=u16::MAX) {
            if let Event::LedgerEntry(entry) = event
                && (entry.kind, entry.registrar, entry.money)
                    == (LedgerEntryKind::Payment, registrar, new.money)
                && !billing::is_reversed(view, EventKey { row, n })?
            {
                return Ok(Some(EventKey { row, n }));
            }
        }
    }
    Ok(None)
}

/// `B7001 is posted as 500.00 EUR from alpha (2027-04-05, entry 35.0.0, bank transaction 1)`
impl Display for KnownPayment {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let KnownPayment { entry, registrar, money, reference, posted, .. } = self;
        let verb = if self.is_reversed { "was reversed after it was" } else { "is" };
        write!(f, "{reference} {verb} posted as {money} from {registrar} ({}, entry {entry}", posted.date())?;
        if let Some(number) = self.transaction {
            write!(f, ", bank transaction {number}")?;
        }
        f.write_str(")")
    }
}
