//! Invoices, credit notes and VAT.

pub(crate) mod advance_invoice;
pub(crate) mod corrected_invoice;
pub(crate) mod entries_to_invoice_lines;
pub(crate) mod exchange_rate;
pub(crate) mod invoice;
pub(crate) mod late_payments;
pub(crate) mod missing_invoice_data;
pub(crate) mod monthly_accounting_report;
pub(crate) mod monthly_invoice_run;
pub(crate) mod parties_of_payment;
pub(crate) mod seller_settings;
pub(crate) mod tax_rows;
pub(crate) mod vat_number_syntax;
