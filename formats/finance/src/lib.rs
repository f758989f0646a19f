//! The documents that money comes with: invoices as PDF and UBL, their QR codes, and bank statements.
//!
//! Everything here is a function of its input, and of the operator's texts and fonts. The rules about money are in `registry::billing`.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "the files of tests need no sync"))]

mod epc_qr;
mod pdf;
mod statement;
#[cfg(test)]
mod test_invoices;
mod ubl;

pub use epc_qr::epc_payload;
pub use pdf::{CATALOG, FontError, PdfError, invoice_pdf, load_fallback_fonts, missing_characters};
pub use registry::billing::format_rate;
pub use statement::{
    BankStatement, ColumnRole, DATE_ORDERS, Doubt, DoubtKind, PENDING_PREFIX, STATEMENT_BYTES_MAX,
    STATEMENT_FILES_MAX, StatementColumn, StatementError, StatementFiles, StatementLine, StatementOptions,
    StatementTable, VALUE_MEANINGS, iban_length, is_same_account, is_table, parse_day, parse_statement,
};
pub use ubl::invoice_xml;
