//! Manual credits for invoices, such as a write-off. Their credit notes have the invoice's tax rates and exchange rate, and
//! so cancel the tax that was declared.

use crate::{
    Feature, RegistrarId,
    billing::{self, Currency, Invoice, InvoiceNumber, Money, payments::open_invoices},
    engine::{rule::RuleContext, tables::INVOICE_CREDITED},
    types::time::Month,
};
use storage::{Read, StorageError};

/// The part of a credit that is for one invoice.
pub(super) struct CreditShare {
    pub invoice: InvoiceNumber,
    /// Without tax.
    pub units: i64,
}

/// Divides a credit that names nothing among the invoices that it will pay: the unpaid ones, oldest first. The shares may
/// leave a rest.
pub(super) fn divide(
    db: &impl Read,
    registrar: RegistrarId,
    credit: Money,
) -> Result<Vec<CreditShare>, StorageError> {
    let mut shares = Vec::new();
    if credit.units <= 0 || !Feature::CreditsReduceUnpaidInvoices.is_on(db)? {
        return Ok(shares);
    }

    let mut rest = credit.units;
    for (invoice, open) in open_invoices::unpaid_of(db, registrar, credit.currency)?.into_iter().rev() {
        let unpaid = invoice.without_tax(open) - waiting(db, registrar, credit.currency, invoice.number)?;
        let units = rest.min(unpaid).min(creditable(db, &invoice)?);
        if units > 0 {
            shares.push(CreditShare { invoice: invoice.number, units });
            rest -= units;
        }
    }
    Ok(shares)
}

/// What credit notes, and the credits that wait for theirs, have left of an invoice, without tax.
pub(super) fn creditable(db: &impl Read, invoice: &Invoice) -> Result<i64, StorageError> {
    let mut left = invoice.sold() - waiting(db, invoice.registrar, invoice.currency, invoice.number)?;
    for note in billing::invoices(db, true, None) {
        let note = note?;
        if note.issued < invoice.issued {
            break;
        }
        if note.corrects == Some(invoice.number) {
            left -= note.sold();
        }
    }
    Ok(left)
}

/// The credits for an invoice whose month is not closed yet. Until then, they don't lower its open amount.
fn waiting(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
    number: InvoiceNumber,
) -> Result<i64, StorageError> {
    let mut sum = 0;
    for (month, ..) in billing::account(db, registrar, currency)?.unwrap_or_default().open {
        sum += db.get(&INVOICE_CREDITED, &(number.year, number.nth, month))?.map_or(0, u64::cast_signed);
    }
    Ok(sum)
}

/// Notes a credit of `month` for an invoice. A negative one takes that back.
pub(super) fn record(
    ctx: &mut RuleContext<'_>,
    number: InvoiceNumber,
    month: Month,
    units: i64,
) -> Result<(), StorageError> {
    let key = (number.year, number.nth, month);
    let old = ctx.get(&INVOICE_CREDITED, &key)?;
    let new = old.unwrap_or_default().saturating_add_signed(units);
    ctx.set_row(&INVOICE_CREDITED, &key, old.as_ref(), (new > 0).then_some(&new))
}
