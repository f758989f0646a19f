//! Recognizes a payment that comes again in another file. Formats name it differently, and can differ in its day.

use super::known_payment::payments_with_reference;
use finance::{PENDING_PREFIX, StatementLine};
use registry::{
    DAY_MS,
    billing::{self, BankBooking, BankKey, BankState, BankTransaction, Payer},
    engine::tables::BANK_REFERENCE,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError, View};

/// How far the value date, a notification and the booking day can be apart: a weekend with two holidays.
const DAYS_APART_MAX: i64 = 5;

/// The transactions of earlier imports, and of the earlier files of this one.
#[derive(Default)]
pub(super) struct KnownPayments {
    all: BTreeMap<BankKey, BankTransaction>,
    loaded: BTreeSet<BankKey>,
}

/// The smallest key of each day around a booking.
fn days_around(booking: &BankBooking) -> impl Iterator<Item = BankKey> {
    (-DAYS_APART_MAX..=DAYS_APART_MAX)
        .map(|days| (booking.day.0 + days * DAY_MS, booking.money.currency, String::new()))
}

fn end_of(day: &BankKey) -> BankKey {
    (day.0, day.1, char::MAX.to_string())
}

impl KnownPayments {
    /// What identifies a line. If its reference is that of another payment, it only numbers the rows of a file.
    pub fn identify(
        &mut self,
        view: &View,
        line: &StatementLine,
        payer: Option<&Payer>,
    ) -> Result<BankBooking, StorageError> {
        let booking = BankBooking { day: line.day, money: line.money, reference: line.reference.clone() };
        for day in days_around(&booking).filter(|day| self.loaded.insert(day.clone())) {
            for item in view.range(&BANK_REFERENCE, day.clone()..end_of(&day)) {
                let (key, number) = item?;
                self.all.extend(billing::bank_transaction(view, number)?.map(|known| (key, known)));
            }
        }

        if line.has_digest() {
            return Ok(booking);
        }
        let reference = format!("{} {}", String::from_iter(line.reference.chars().take(70)), line.digest());
        let with_digest = BankBooking { reference, ..booking.clone() };

        // The other payment may have been reversed since this one was imported.
        if self.get(&with_digest).is_some() {
            return Ok(with_digest);
        }
        let owner = self.get(&booking).and_then(|known| known.state.payer());
        if let Some((owner, payer)) = owner.zip(payer)
            && is_other_purpose(owner, payer)
            && !was_moved_from(view, &booking, payer)?
        {
            return Ok(with_digest);
        }
        Ok(booking)
    }

    pub fn get(&self, booking: &BankBooking) -> Option<&BankTransaction> {
        self.all.get(&booking.key())
    }

    pub fn add(&mut self, booking: BankBooking, payer: Option<Payer>) {
        let state = payer.map_or(BankState::Unassigned, BankState::Posted);
        self.all.entry(booking.key()).or_insert(BankTransaction { booking, state });
    }

    pub fn remove(&mut self, booking: &BankBooking) {
        self.all.remove(&booking.key());
    }

    /// The booking of a pending payment, or the pending form of a booked one.
    pub fn other_stage(&self, new: &BankBooking, listed: &BTreeSet<BankKey>) -> Option<&BankTransaction> {
        self.near(new, listed)
            .find(|known| is_booked_as(&known.booking, new) || is_booked_as(new, &known.booking))
    }

    /// The known transaction that a new one probably repeats.
    pub fn original(
        &self,
        view: &View,
        new: &BankBooking,
        payer: Option<&Payer>,
        listed: &BTreeSet<BankKey>,
    ) -> Result<Option<&BankBooking>, StorageError> {
        for known in self.near(new, listed) {
            if resembles(known, new, payer) {
                return Ok(Some(&known.booking));
            }
            // After a reversal, only the ledger knows whom the transaction's text named.
            if let Some(payer) = payer
                && known.booking.money == new.money
                && was_moved_from(view, &known.booking, payer)?
            {
                return Ok(Some(&known.booking));
            }
        }
        Ok(None)
    }

    /// What the new one's file has `listed` too is another payment.
    fn near(&self, new: &BankBooking, listed: &BTreeSet<BankKey>) -> impl Iterator<Item = &BankTransaction> {
        let near = days_around(new).flat_map(move |day| self.all.range(day.clone()..end_of(&day)));
        near.filter(move |(key, _)| !listed.contains(*key)).map(|(_, known)| known)
    }
}

/// Whether it was posted to the registrar that its text names, and then reversed.
fn was_moved_from(view: &View, booking: &BankBooking, named: &Payer) -> Result<bool, StorageError> {
    for key in payments_with_reference(view, booking.money.currency, &booking.reference)? {
        if billing::is_reversed(view, key)? {
            let entry = billing::load_entry(view, key)?.entry;
            if (entry.registrar, entry.money) == (named.registrar, booking.money) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

fn is_booked_as(pending: &BankBooking, booked: &BankBooking) -> bool {
    let Some(reference) = pending.reference.strip_prefix(PENDING_PREFIX) else { return false };
    // A digest begins with its day.
    let is_later = || {
        pending.day < booked.day
            && reference.replacen(&pending.day.date(), &booked.day.date(), 1) == booked.reference
    };
    pending.money == booked.money && (reference == booked.reference || is_later())
}

fn is_other_purpose(one: &Payer, other: &Payer) -> bool {
    let both_name_invoices = !one.invoices.is_empty() && !other.invoices.is_empty();
    one.registrar != other.registrar
        || both_name_invoices && !one.invoices.iter().any(|invoice| other.invoices.contains(invoice))
}

fn resembles(known: &BankTransaction, new: &BankBooking, payer: Option<&Payer>) -> bool {
    let old = &known.booking;
    let extends = |one: &BankBooking, other: &BankBooking, mark: char| {
        one.reference.strip_prefix(&other.reference).is_some_and(|rest| rest.starts_with(mark))
    };
    // One file has the parts of a batch, and the other its sum.
    if old.day == new.day && (extends(old, new, '/') || extends(new, old, '/')) {
        return true;
    }
    if is_booked_as(old, new) {
        return true;
    }
    if old.money != new.money {
        return false;
    }

    let Some((owner, payer)) = known.state.payer().zip(payer) else {
        return old.day == new.day || old.reference == new.reference;
    };
    if owner.registrar != payer.registrar {
        // Staff may have assigned it to another registrar than it names.
        return old.day == new.day && extends(new, old, ' ');
    }

    // Two references of one series are two payments, such as the top-ups of two days.
    let is_of_bank = |booking: &BankBooking| !booking.reference.starts_with(&booking.day.date());
    let is_one_series = is_of_bank(old)
        && is_of_bank(new)
        && old.reference != new.reference
        && old.reference.len() == new.reference.len()
        && old.reference.get(..1) == new.reference.get(..1);
    let is_same_purpose = match owner.invoices.is_empty() || payer.invoices.is_empty() {
        true => !is_one_series,
        false => !is_other_purpose(owner, payer),
    };
    old.day == new.day || is_same_purpose
}
