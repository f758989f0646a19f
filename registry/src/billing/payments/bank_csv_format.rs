//! What staff have said about a bank's files, so that they say it only once. No rule reads it.

use crate::{
    billing::ledger::payment::invalid,
    engine::{feature::Feature, refusal::RuleError, rule::RuleContext, tables::BANK_CSV_FORMAT},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError, codec};

/// How many formats are remembered.
const CSV_FORMATS_MAX: usize = 1000;
const CSV_FORMAT_BYTES_MAX: usize = 16 << 10;

/// By a digest of the file's header. An encoding has a row of its own, whose digest needs no decoding.
pub type BankCsvFormats = BTreeMap<[u8; 32], BankCsvFormat>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankCsvFormat {
    /// The position of a column, from 0, and its role, such as `amount`.
    pub columns: BTreeMap<u16, String>,
    /// A word of the bank, and its meaning, such as `booked`.
    pub values: BTreeMap<String, String>,
    /// `dmy`, `mdy` or `ymd`.
    pub date_order: Option<String>,
    /// A label such as `windows-1250`.
    #[serde(with = "storage::Since::<10>")]
    pub encoding: Option<String>,
}

impl Record for BankCsvFormat {}

pub fn bank_csv_formats(db: &impl Read) -> Result<BankCsvFormats, StorageError> {
    db.range(&BANK_CSV_FORMAT, ..).collect()
}

pub fn remembers_bank_encodings(db: &impl Read) -> Result<bool, StorageError> {
    Feature::BankEncodings.is_on(db)
}

/// An empty format removes the stored one.
pub(super) fn remember(ctx: &mut RuleContext<'_>, formats: &BankCsvFormats) -> Result<(), RuleError> {
    for (key, format) in formats {
        let old = ctx.get(&BANK_CSV_FORMAT, key)?;
        let new = Some(format).filter(|format| **format != BankCsvFormat::default());
        ctx.set_row(&BANK_CSV_FORMAT, key, old.as_ref(), new)?;
        if codec::encode(format).len() > CSV_FORMAT_BYTES_MAX
            || ctx.row_keys(&BANK_CSV_FORMAT, ..).count() > CSV_FORMATS_MAX
        {
            return Err(invalid("columns", "at most 1000 formats of 16 KiB each are remembered"));
        }
    }
    Ok(())
}
