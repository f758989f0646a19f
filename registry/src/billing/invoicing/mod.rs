//! Invoices, credit notes and VAT.

pub(crate) mod advance;
pub(crate) mod invoice;
pub(crate) mod invoice_lines;
pub(crate) mod missing_data;
pub(crate) mod month_end;
pub(crate) mod month_report;
pub(crate) mod seller;
pub(crate) mod vat_id;
