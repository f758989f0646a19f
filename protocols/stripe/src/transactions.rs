//! Turns Stripe's objects into the amounts that belong in the ledger.

use crate::{
    amounts::from_stripe,
    objects::{Dispute, PaymentIntent, Refund},
};
use registry::{
    Command, Timestamp,
    audit::daily_usage_counts::{day_of, day_start},
    billing::{BankBooking, RecordPayment},
    engine::tables::{BANK_REFERENCE, JOURNAL, PAYMENT},
    sandbox,
    tld::repository_settings::Repository,
};
use storage::{Read, StorageError};

pub(crate) const REGISTRY_KEY: &str = "namingo_registry";
pub(crate) const REGISTRAR_KEY: &str = "namingo_registrar";

/// Which payments of a Stripe account belong to this registry.
pub struct Merchant {
    /// It has the time of the first journal row. A restore keeps that, but a registry that is set up again, with a new
    /// ledger, must not get the old one's payments.
    pub(crate) name: String,
    /// Test payments create credit only in a sandbox, and real ones never do.
    pub(crate) is_live: bool,
}

/// One movement of money. It is negative for a refund and for disputed funds.
#[derive(Clone, Debug)]
pub struct Transaction {
    /// The clID.
    pub registrar: String,
    pub booking: BankBooking,
    /// The payment that it reverses or returns, or its own booking.
    payment: BankBooking,
    /// For the failure of a refund: the refund.
    cancels: Option<BankBooking>,
}

fn booking(reference: String, created_s: i64, amount: i64, currency: &str) -> Option<BankBooking> {
    let day = day_start(day_of(Timestamp(created_s.checked_mul(1000)?)));
    Some(BankBooking { day, money: from_stripe(amount, currency)?, reference })
}

/// Whether it is posted, or staff have got it.
fn is_known(db: &impl Read, booking: &BankBooking) -> Result<bool, StorageError> {
    let posted = (booking.money.currency, booking.reference.clone());
    Ok(db.has(&PAYMENT, &posted)? || db.has(&BANK_REFERENCE, &booking.key())?)
}

impl Transaction {
    /// Whether it is still to be posted. A refund that failed before it was seen needs no entries.
    pub fn is_missing(&self, db: &impl Read) -> Result<bool, StorageError> {
        let is_due = self.cancels.as_ref().map_or(Ok(true), |refund| is_known(db, refund))?;
        Ok(is_due && !is_known(db, &self.booking)?)
    }

    /// Whether staff got the payment. They may have assigned it to another account, so they get its reversals too.
    pub fn needs_staff(&self, db: &impl Read) -> Result<bool, StorageError> {
        let has_staff = |booking: &BankBooking| db.has(&BANK_REFERENCE, &booking.key());
        Ok(has_staff(&self.payment)? || self.cancels.as_ref().map_or(Ok(false), has_staff)?)
    }

    pub fn command(&self) -> Command {
        let BankBooking { money, reference, .. } = self.booking.clone();
        Command::RecordPayment(RecordPayment { registrar: self.registrar.clone(), money, reference })
    }

    fn reversal(&self, booking: BankBooking) -> Transaction {
        Transaction { booking, ..self.clone() }
    }
}

impl Merchant {
    pub fn new(db: &impl Read, repository: &Repository) -> Result<Merchant, StorageError> {
        let created = db.range(&JOURNAL, ..).next().transpose()?.map_or(0, |(_, row)| row.at.0);
        let name = format!("{}-{}-{created}", repository.name, repository.roid_suffix);
        Ok(Merchant { name, is_live: !sandbox::is_sandbox(db)? })
    }

    /// The registrar of a top-up at this registry.
    pub(crate) fn registrar<'i>(&self, intent: &'i PaymentIntent) -> Option<&'i String> {
        let is_ours =
            intent.livemode == self.is_live && intent.metadata.get(REGISTRY_KEY) == Some(&self.name);
        intent.metadata.get(REGISTRAR_KEY).filter(|_| is_ours)
    }

    /// The gross amount of a top-up that has been paid.
    pub(crate) fn payment(&self, intent: &PaymentIntent) -> Option<Transaction> {
        let registrar = self.registrar(intent).filter(|_| intent.status == "succeeded")?.clone();
        let booking = booking(intent.id.clone(), intent.created, intent.amount_received, &intent.currency)?;
        Some(Transaction { registrar, payment: booking.clone(), booking, cancels: None })
    }

    /// The payment, which may be older than the refund's period, and then the refund or its failure.
    pub(crate) fn refund(&self, refund: &Refund) -> Option<Vec<Transaction>> {
        let payment = self.payment(refund.payment_intent.as_ref()?)?;
        let book = |reference, amount| booking(reference, refund.created, amount, &refund.currency);
        let debit = book(refund.id.clone(), refund.amount.checked_neg()?)?;

        let reversal = if matches!(refund.status.as_deref(), Some("failed" | "canceled")) {
            let credit = book(format!("{} failed", refund.id), refund.amount)?;
            Transaction { cancels: Some(debit), ..payment.reversal(credit) }
        } else {
            payment.reversal(debit)
        };
        Some(vec![payment, reversal])
    }

    /// The payment, and each withdrawal and return of the disputed funds.
    pub(crate) fn dispute(&self, dispute: &Dispute) -> Option<Vec<Transaction>> {
        let payment = self.payment(dispute.payment_intent.as_ref()?)?;
        let mut all = vec![payment.clone()];
        for moved in dispute.balance_transactions.iter().filter(|moved| moved.amount != 0) {
            // Stripe converts into the account's currency, but the ledger has the payment's.
            let is_converted = moved.currency != dispute.currency;
            let amount =
                if is_converted { dispute.amount.checked_mul(moved.amount.signum())? } else { moved.amount };
            let reference = format!("{} {}", dispute.id, moved.id);
            all.push(payment.reversal(booking(reference, moved.created, amount, &dispute.currency)?));
        }
        Some(all)
    }
}
