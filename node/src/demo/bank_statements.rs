//! The registrars' payments, as they arrive on bank statements.

use super::{Seeder, setup::euros};
use crate::jobs::JobError;
use registry::{
    Actor, Command, Timestamp,
    billing::{self, BankBooking, BankImport, NewBankTransaction},
    crypto::sealed_values,
    types::time::{day_of, day_start},
};

/// The cents of a payment, its payer, and the payer's text.
pub type Payment = (i64, String, String);

pub async fn import(seeder: &Seeder<'_>, at: Timestamp, payments: Vec<Payment>) -> Result<(), JobError> {
    let mut transactions = Vec::new();
    for (number, (cents, name, text)) in (1..).zip(payments) {
        let reference = format!("TX{}{number:03}", at.date().replace('-', ""));
        let booking = BankBooking { day: day_start(day_of(at)), money: euros(cents), reference };
        let keys = seeder.keys().for_repository(&seeder.repository.name);
        let details = format!("{name}\n{text}");
        let details = sealed_values::seal(keys, &booking.sealed_key(), random::bytes(), details.as_bytes())?;
        let payer = billing::match_payment(&seeder.view(), booking.money.currency, &text)?;
        transactions.push(NewBankTransaction {
            booking,
            payer,
            details,
            is_duplicate: false,
            replaces: None,
            imbalance: None,
        });
    }
    if !transactions.is_empty() {
        seeder
            .execute(
                Command::BankImport(Box::new(BankImport { transactions, ..BankImport::default() })),
                Actor::System,
            )
            .await?;
    }
    Ok(())
}
