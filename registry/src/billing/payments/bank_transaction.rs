//! Transactions from bank statements. Each is imported once, however often statements overlap. One that names an invoice
//! or an account is posted at once. Staff assign or ignore the others.

use super::{
    bank_csv_format::{self, BankCsvFormats},
    open_invoices::apply_payment,
    payment_reference::{INVOICES_MAX, Payer},
    reversal::is_reversed,
};
use crate::{
    CommandKind, Timestamp,
    billing::{
        Currency, InvoiceNumber, Money, account, invoice,
        ledger::{
            entry::{PostedEntry, find_entry},
            payment::{account_owner, invalid, record, validate_amount},
        },
    },
    crypto::{
        seal::Sealed,
        sealed_values::{self, SealedKey},
    },
    engine::{
        event::EventKey,
        feature::Feature,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{BANK_REFERENCE, BANK_TRANSACTION, BANK_UNASSIGNED, PAYMENT_ORDER},
    },
    registrar,
    types::time::DAY_MS,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many new transactions one statement can have.
pub const BANK_TRANSACTIONS_MAX: usize = 2000;
/// The longest reference of a bank, in characters.
pub const BANK_REFERENCE_MAX: usize = 100;
/// Staff post a payment by hand within ten days of its booking day.
pub const BY_HAND_WINDOW_MS: i64 = 10 * DAY_MS;

/// The booking day in ms, the currency, and the bank's reference. Some banks use a reference again on another day.
pub type BankKey = (i64, Currency, String);

/// What identifies a transaction on a statement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankBooking {
    pub day: Timestamp,
    /// Negative for a payment that was returned.
    pub money: Money,
    pub reference: String,
}

impl BankBooking {
    pub fn key(&self) -> BankKey {
        (self.day.0, self.money.currency, self.reference.clone())
    }

    /// Where the payer's name and text are kept while the transaction is unassigned.
    pub fn sealed_key(&self) -> SealedKey {
        ("bank_transaction".into(), format!("{} {} {}", self.day.date(), self.money.currency, self.reference))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankTransaction {
    pub booking: BankBooking,
    pub state: BankState,
}

impl Record for BankTransaction {}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankState {
    Unassigned,
    /// Unassigned even if it matches, because it looks like a payment that is known already.
    PossibleDuplicate(Option<Payer>),
    Posted(Payer),
    /// Not a payment of a registrar.
    Ignored,
    /// Unassigned even if it matches, until staff accept its statement or import a corrected one.
    Unbalanced(Imbalance, Option<Payer>),
    /// Unassigned again, because staff have reversed its payment. The payer's name and text are gone.
    Reversed,
}

/// The balances of a statement disagree with its transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imbalance {
    /// A random number that the transactions of one file share.
    pub file: u64,
    /// By how much the closing balance exceeds the opening balance and the booked transactions.
    pub difference: Money,
}

impl BankState {
    pub fn is_unassigned(&self) -> bool {
        self.has_details() || *self == BankState::Reversed
    }

    /// Whether the payer's name and text are stored.
    pub(crate) fn has_details(&self) -> bool {
        matches!(self, BankState::Unassigned | BankState::PossibleDuplicate(_) | BankState::Unbalanced(..))
    }

    pub fn imbalance(&self) -> Option<Imbalance> {
        if let BankState::Unbalanced(imbalance, _) = self { Some(*imbalance) } else { None }
    }

    pub fn payer(&self) -> Option<&Payer> {
        match self {
            BankState::PossibleDuplicate(payer) | BankState::Unbalanced(_, payer) => payer.as_ref(),
            BankState::Posted(payer) => Some(payer),
            BankState::Unassigned | BankState::Ignored | BankState::Reversed => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewBankTransaction {
    pub booking: BankBooking,
    /// Whom its text names.
    pub payer: Option<Payer>,
    /// The payer's name and text. They may be personal data.
    pub details: Sealed,
    /// It looks like a transaction of another day, or of another file in the same archive.
    #[serde(with = "storage::Since::<4>")]
    pub is_duplicate: bool,
    /// The same payment while it was pending, or as a faulty file had it. The new transaction takes its number, unless staff have posted it.
    #[serde(with = "storage::Since::<4>")]
    pub replaces: Option<BankBooking>,
    #[serde(with = "storage::Since::<5>")]
    pub imbalance: Option<Imbalance>,
}

impl NewBankTransaction {
    /// `None` also if it was posted or replaced since the statement was reviewed.
    fn replaced(&self, db: &impl Read) -> Result<Option<(u64, BankTransaction)>, StorageError> {
        let Some(pending) = &self.replaces else { return Ok(None) };
        let Some(number) = db.get(&BANK_REFERENCE, &pending.key())? else { return Ok(None) };
        let found = bank_transaction(db, number)?.filter(|old| !matches!(old.state, BankState::Posted(_)));
        Ok(found.map(|old| (number, old)))
    }

    /// Whether it was imported before. One that corrects a transaction with its own key counts as new.
    fn is_imported(&self, db: &impl Read) -> Result<bool, StorageError> {
        let key = self.booking.key();
        let is_correction = self.replaces.as_ref().is_some_and(|old| old.key() == key)
            && Feature::CorrectedStatements.is_on(db)?
            && self.replaced(db)?.is_some();
        Ok(!is_correction && db.has(&BANK_REFERENCE, &key)?)
    }
}

/// Imports the transactions of a statement, all or none. Known ones are skipped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankImport {
    pub transactions: Vec<NewBankTransaction>,
    /// New choices to remember.
    #[serde(with = "storage::Since::<4>")]
    pub formats: BankCsvFormats,
}

impl BankImport {
    /// What becomes of each transaction. `None`: it was imported before.
    pub fn plan(&self, db: &impl Read) -> Result<Vec<Option<BankState>>, StorageError> {
        let Some(first_day) = self.transactions.iter().map(|new| new.booking.day).min() else {
            return Ok(Vec::new());
        };
        let by_hand = posted_by_hand(db, first_day)?;
        let state = |new: &NewBankTransaction| {
            if new.is_imported(db)? {
                return Ok(None);
            }

            let NewBankTransaction { booking, payer, .. } = new;
            let is_known = new.is_duplicate
                || new.replaces.is_some() && new.replaced(db)?.is_none()
                || is_posted_by_hand(&by_hand, booking, payer.as_ref())
                || self.resembles_imported(db, new)?;

            Ok(Some(match (payer, new.imbalance) {
                (Some(payer), _) if account(db, payer.registrar, booking.money.currency)?.is_none() => {
                    BankState::Unassigned
                }
                _ if is_known => BankState::PossibleDuplicate(payer.clone()),
                (_, Some(imbalance)) => BankState::Unbalanced(imbalance, payer.clone()),
                (Some(payer), None) if is_unexpected(db, booking, payer)? => BankState::Unassigned,
                (Some(payer), None) => BankState::Posted(payer.clone()),
                (None, None) => BankState::Unassigned,
            }))
        };

        self.transactions.iter().map(state).collect()
    }

    /// Whether another statement had the same amount on the same day, unless from another registrar. A bank's CSV and
    /// camt.053 files often name one transaction differently.
    fn resembles_imported(&self, db: &impl Read, new: &NewBankTransaction) -> Result<bool, StorageError> {
        let booking = &new.booking;
        let payer = new.payer.as_ref();
        let day = booking.day.0;
        let currency = booking.money.currency;
        for item in db.range(&BANK_REFERENCE, (day, currency, String::new())..) {
            let (key, number) = item?;
            if (key.0, key.1) != (day, currency) {
                break;
            }
            let Some(other) = bank_transaction(db, number)? else { continue };
            if other.booking.money == booking.money
                && other
                    .state
                    .payer()
                    .zip(payer)
                    .is_none_or(|(known, payer)| known.registrar == payer.registrar)
                && self.transactions.iter().all(|listed| {
                    listed.booking != other.booking && listed.replaces.as_ref() != Some(&other.booking)
                })
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

impl Rule for BankImport {
    fn object(&self) -> String {
        "bank statement".into()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.transactions.first(), self.transactions.last()].map(|new| new.map(|new| new.details.epoch))
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.transactions.len() > BANK_TRANSACTIONS_MAX {
            let reason =
                format!("at most {BANK_TRANSACTIONS_MAX} payments at a time; export a shorter period");
            return Err(invalid("statement", &reason));
        }

        bank_csv_format::remember(ctx, &self.formats)?;

        let mut last = ctx.range_rev(&BANK_TRANSACTION, ..).next().transpose()?.map_or(0, |(last, _)| last);
        for (new, state) in self.transactions.iter().zip(self.plan(ctx)?) {
            let booking = &new.booking;
            validate(new)?;
            if new.is_imported(ctx)? {
                ensure_same_amount(ctx, booking)?;
                continue;
            }
            let Some(state) = state else { continue };

            let number = if let Some((number, old)) = new.replaced(ctx)? {
                stop_waiting(ctx, number, &old)?;
                ctx.set_row(&BANK_REFERENCE, &old.booking.key(), Some(&number), None)?;
                ctx.set_row(&BANK_TRANSACTION, &number, Some(&old), None)?;
                number
            } else {
                last += 1;
                last
            };

            if let BankState::Posted(payer) = &state {
                post(ctx, number, booking, payer)?;
            } else {
                ctx.add(&BANK_UNASSIGNED, &number)?;
                sealed_values::set(ctx, &booking.sealed_key(), Some(&new.details))?;
            }
            ctx.insert(&BANK_REFERENCE, &booking.key(), &number)?;
            ctx.insert(&BANK_TRANSACTION, &number, &BankTransaction { booking: booking.clone(), state })?;
        }

        Ok(Reply::Ok)
    }
}

/// Whether the money would lie unused in a closed account.
pub(super) fn is_unexpected(
    db: &impl Read,
    booking: &BankBooking,
    payer: &Payer,
) -> Result<bool, StorageError> {
    let found = account(db, payer.registrar, booking.money.currency)?;
    Ok(booking.money.units > 0 && found.is_some_and(|it| !it.expects_payments()))
}

/// The payments that staff have posted since shortly before a statement's first day.
pub(super) fn posted_by_hand(db: &impl Read, first_day: Timestamp) -> Result<Vec<PostedEntry>, StorageError> {
    let mut found = Vec::new();
    for key in db.keys_rev(&PAYMENT_ORDER, ..) {
        let (index, step, n) = key?;
        match find_entry(db, EventKey { row: (index, step), n })? {
            Some(posted) if posted.at() < first_day.plus_ms(-BY_HAND_WINDOW_MS) => break,
            Some(posted)
                if posted.row.command_kind() == Some(CommandKind::RecordPayment)
                    && !is_reversed(db, posted.key)? =>
            {
                found.push(posted);
            }
            _ => {}
        }
    }
    Ok(found)
}

pub(super) fn is_posted_by_hand(
    by_hand: &[PostedEntry],
    booking: &BankBooking,
    payer: Option<&Payer>,
) -> bool {
    let is_near = |at: Timestamp| at.0.abs_diff(booking.day.0) <= BY_HAND_WINDOW_MS.unsigned_abs();
    by_hand.iter().any(|posted| {
        posted.entry.money == booking.money
            && (is_near(posted.at())
                || is_near(posted.booked())
                || *posted.entry.reference == booking.reference)
            && payer.is_none_or(|payer| payer.registrar == posted.entry.registrar)
    })
}

/// Takes a transaction off staff's list, and erases the payer's name and text.
pub(super) fn stop_waiting(
    ctx: &mut RuleContext<'_>,
    number: u64,
    old: &BankTransaction,
) -> Result<(), RuleError> {
    if old.state.is_unassigned() {
        ctx.remove_key(&BANK_UNASSIGNED, &number)?;
        sealed_values::set(ctx, &old.booking.sealed_key(), None)?;
    }
    Ok(())
}

fn validate(new: &NewBankTransaction) -> Result<(), RuleError> {
    let BankBooking { money, reference, .. } = &new.booking;
    validate_amount(money.units)?;
    if !(1..=BANK_REFERENCE_MAX).contains(&reference.chars().count()) || reference.contains(char::is_control)
    {
        return Err(invalid("reference", "one line of 1 to 100 characters"));
    }
    new.imbalance.map_or(Ok(()), |imbalance| validate_amount(imbalance.difference.units))
}

fn ensure_same_amount(db: &impl Read, booking: &BankBooking) -> Result<(), RuleError> {
    let BankBooking { day, money, reference } = booking;
    let Some(number) = db.get(&BANK_REFERENCE, &booking.key())? else { return Ok(()) };
    match bank_transaction(db, number)?.map(|known| known.booking.money).filter(|known| known != money) {
        Some(known) => {
            let reason = format!("{reference} of {} was imported as {known}, and is now {money}", day.date());
            Err(invalid("statement", &reason))
        }
        None => Ok(()),
    }
}

pub(super) fn post(
    ctx: &mut RuleContext<'_>,
    number: u64,
    booking: &BankBooking,
    payer: &Payer,
) -> Result<(), RuleError> {
    let money = booking.money;
    if payer.invoices.len() > INVOICES_MAX {
        return Err(invalid("invoice", &format!("a payment names at most {INVOICES_MAX} invoices")));
    }

    let mut invoices = Vec::new();
    for named in &payer.invoices {
        let found = invoice(ctx, *named)?
            .filter(|it| (it.registrar, it.currency) == (payer.registrar, money.currency));
        let missing = || {
            invalid("invoice", &format!("{named} is not an invoice of this registrar in {}", money.currency))
        };
        invoices.push(found.filter(|_| !named.is_credit).ok_or_else(missing)?);
    }

    let reference = booking.next_reference(ctx, number)?;
    let handle = registrar::handle_of(ctx, payer.registrar)?;
    record(ctx, &handle, &BankBooking { day: booking.day, money, reference }, None)?;
    Ok(apply_payment(ctx, &invoices, money.units)?)
}

/// Posts a transaction to a registrar's account, or ignores it. Either way the payer's name and text are erased.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAssign {
    pub transaction: u64,
    /// The clID. `None`: ignore the transaction.
    pub registrar: Option<String>,
    pub invoices: Vec<InvoiceNumber>,
}

impl Rule for BankAssign {
    fn object(&self) -> String {
        format!("bank transaction {}", self.transaction)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let number = self.transaction;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.object() };
        let old = bank_transaction(ctx, number)?.ok_or_else(missing)?;
        let state = match (&old.state, &self.registrar) {
            (BankState::Posted(_), _) => {
                return Err(invalid("transaction", &format!("{number} is posted already")));
            }
            (_, None) => BankState::Ignored,
            (_, Some(handle)) => {
                if Feature::AtomicCardPayments.is_on(ctx)? {
                    old.booking.ensure_assignable(ctx)?;
                }
                let registrar = account_owner(ctx, handle, old.booking.money.currency)?;
                let payer = Payer { registrar, invoices: self.invoices.clone() };
                post(ctx, number, &old.booking, &payer)?;
                BankState::Posted(payer)
            }
        };
        stop_waiting(ctx, number, &old)?;
        ctx.replace(&BANK_TRANSACTION, &number, &old, &BankTransaction { state, ..old.clone() })?;
        Ok(Reply::Ok)
    }
}

pub fn bank_transaction(db: &impl Read, number: u64) -> Result<Option<BankTransaction>, StorageError> {
    db.get(&BANK_TRANSACTION, &number)
}

/// The numbers of up to `max` transactions before a number, newest first.
pub fn bank_transactions(
    db: &impl Read,
    only_unassigned: bool,
    before: u64,
    max: usize,
) -> Result<Vec<u64>, StorageError> {
    match only_unassigned {
        true => db.keys_rev(&BANK_UNASSIGNED, ..before).take(max).collect(),
        false => db.range_rev(&BANK_TRANSACTION, ..before).take(max).map(|item| Ok(item?.0)).collect(),
    }
}

/// How many transactions wait for staff, up to 1000.
pub fn unassigned_count(db: &impl Read) -> Result<usize, StorageError> {
    Ok(bank_transactions(db, true, u64::MAX, 1000)?.len())
}
