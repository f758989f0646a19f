//! IDN tables in the state. A table is named by the digest of its file, and never changes.

use super::{AsciiVariants, IdnTable, TableError, VariantIndex};
use crate::{
    DomainName, Refusal, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::{IDN_SOURCE, IDN_TABLE},
    },
};
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{Memo, Read, Record, StorageError, codec};

/// The largest file of a table.
pub const SOURCE_BYTES_MAX: usize = 4 << 20;
/// The largest compiled table.
pub const TABLE_BYTES_MAX: usize = 2 << 20;
/// How many tables a repository keeps, earlier versions included.
const STORED_MAX: usize = 1000;
/// How many combinations of tables are kept in memory.
const CACHED_MAX: usize = 64;

type Digest = [u8; 32];

/// One version of a table, as a policy names it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnTableRef {
    /// `de.xml`: the language tag, and `.xml` or `.txt`.
    pub file: Box<str>,
    /// The SHA-256 of the file.
    pub digest: Digest,
}

impl IdnTableRef {
    pub fn new(file: &str, source: &str) -> IdnTableRef {
        IdnTableRef { file: file.into(), digest: digest_of(source) }
    }

    /// The table's identifier in EPP, RDAP and deposits.
    pub fn tag(&self) -> &str {
        self.file.rsplit_once('.').map_or(&*self.file, |(tag, _)| tag)
    }

    /// The first twelve digits of the digest.
    pub fn version(&self) -> String {
        HEXLOWER.encode(&self.digest[..6])
    }

    /// Whether the file is in the format of RFC 7940, and not a list of characters.
    pub fn is_xml(&self) -> bool {
        self.file.ends_with(".xml")
    }

    pub fn media_type(&self) -> &'static str {
        if self.is_xml() { "application/lgr+xml" } else { "text/plain; charset=utf-8" }
    }

    /// Where the RDAP server publishes the file.
    pub fn path(&self, tld: &DomainName) -> String {
        format!("/idn/{tld}/{}", self.file)
    }
}

fn digest_of(source: &str) -> Digest {
    let mut bytes = Digest::default();
    bytes.copy_from_slice(digest(&SHA256, source.as_bytes()).as_ref());
    bytes
}

/// A table's file as it was uploaded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnSource(pub String);

impl Record for IdnSource {}

/// Stores a table, so that a policy can name it. A table that is stored already stays as it was compiled then.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnTableAdd {
    pub file: String,
    pub source: IdnSource,
    pub table: IdnTable,
}

impl Rule for IdnTableAdd {
    fn object(&self) -> String {
        self.file.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let key = digest_of(&self.source.0);
        if ctx.has(&IDN_TABLE, &key)? {
            return Ok(Reply::Ok);
        }
        if self.source.0.len() > SOURCE_BYTES_MAX || codec::encode(&self.table).len() > TABLE_BYTES_MAX {
            return Err(invalid(format!("must name smaller tables: {} is too large", self.file)));
        }
        if ctx.row_keys(&IDN_TABLE, ..).count() >= STORED_MAX {
            return Err(invalid(format!(
                "must name stored tables: the limit of {STORED_MAX} versions is reached"
            )));
        }
        ctx.insert(&IDN_TABLE, &key, &self.table)?;
        ctx.insert(&IDN_SOURCE, &key, &self.source)?;
        Ok(Reply::Ok)
    }
}

fn invalid(reason: String) -> RuleError {
    Refusal::TldInvalid { field: "idn".into(), reason }.into()
}

pub fn is_stored(db: &impl Read, table: &IdnTableRef) -> Result<bool, StorageError> {
    db.has(&IDN_TABLE, &table.digest)
}

/// The file of a table, as it was uploaded.
pub fn source(db: &impl Read, table: &IdnTableRef) -> Result<Option<String>, StorageError> {
    Ok(db.get(&IDN_SOURCE, &table.digest)?.map(|source| source.0))
}

pub fn compiled(db: &impl Read, table: &IdnTableRef) -> Result<Option<IdnTable>, StorageError> {
    db.get(&IDN_TABLE, &table.digest)
}

/// The tables of a TLD, and their merged variant sets.
#[derive(Debug, Default)]
pub struct TableSet {
    pub tables: Vec<(IdnTableRef, IdnTable)>,
    pub variants: VariantIndex,
}

impl TableSet {
    /// # Errors
    /// Together they make two ASCII texts variants.
    pub fn new(tables: Vec<(IdnTableRef, IdnTable)>) -> Result<TableSet, AsciiVariants> {
        let variants = VariantIndex::merge(tables.iter().map(|(_, table)| table))?;
        Ok(TableSet { tables, variants })
    }

    /// Language tags are compared without case.
    pub fn by_tag(&self, tag: &str) -> Option<&(IdnTableRef, IdnTable)> {
        self.tables.iter().find(|(table, _)| table.tag().eq_ignore_ascii_case(tag))
    }

    /// The table that allows a U-label: the preferred one, or else the first.
    pub fn accepting(&self, label: &str, preferred: Option<&str>) -> Option<&IdnTableRef> {
        let mut all = preferred.and_then(|tag| self.by_tag(tag)).into_iter().chain(&self.tables);
        let accepts = |table: &IdnTable| table.idna.validate(label).is_ok() && table.validate(label).is_ok();
        all.find(|(_, table)| accepts(table)).map(|(table, _)| table)
    }

    /// Why none of the tables allows a label. A table that lists all of its characters gives the better reason.
    pub(super) fn first_error(&self, label: &str) -> Option<(&IdnTableRef, TableError)> {
        let errors =
            self.tables.iter().filter_map(|(name, table)| Some((name, table.validate(label).err()?)));
        errors.min_by_key(|(_, error)| matches!(error, TableError::NotListed(_)))
    }
}

/// Checks that a policy's tables are stored, and that they can be merged.
pub(super) fn ensure_usable(db: &impl Read, tables: &[IdnTableRef]) -> Result<(), RuleError> {
    load(db, tables)?.map(drop).map_err(RuleError::from)
}

fn load(db: &impl Read, names: &[IdnTableRef]) -> Result<Result<TableSet, Refusal>, StorageError> {
    let refusal = |reason| Refusal::TldInvalid { field: "idn".into(), reason };
    let mut tables = Vec::new();
    for name in names {
        match compiled(db, name)? {
            Some(table) => tables.push((name.clone(), table)),
            None => return Ok(Err(refusal(format!("must name uploaded tables: {} is not one", name.file)))),
        }
    }
    Ok(TableSet::new(tables).map_err(|error| refusal(format!("must keep ASCII names apart: {error}"))))
}

/// Loads the tables that a TLD has. They are kept in memory, since their digests determine their content.
///
/// # Errors
/// Tables that no policy could name are a defect.
pub fn table_set(db: &impl Read, tables: &[IdnTableRef]) -> Result<Arc<TableSet>, StorageError> {
    let cache = db.cached(IDN_TABLE.meta(), |_| Ok(Memo::new(CACHED_MAX)))?;
    let key: Vec<(Box<str>, Digest)> =
        tables.iter().map(|table| (table.file.clone(), table.digest)).collect();
    let broken_link = |error: Refusal| StorageError::Inconsistent {
        table: IDN_TABLE.meta().name,
        key: Vec::new(),
        reason: error.to_string(),
    };
    cache.get(key, || load(db, tables)?.map_err(broken_link))
}
