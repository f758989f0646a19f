//! Imports objects from another registry, with their dates, states and identifiers.
//!
//! An import fills one or more TLDs. [`ImportBegin`] opens it, [`ImportBatch`] adds a few hundred objects at a time, and
//! [`ImportEnd`] closes it. The registry counts the finished batches, so an interrupted import can continue without
//! repeating any. Nothing is charged and nobody gets a poll message.
//!
//! While an import is open, nobody can register names in its TLDs, since a name that looks free may be among those
//! that are still to come. Their zones are not published either, until a move has compared them with its files.
//!
//! Objects are stored unchanged. The TLD's policy rejects an object only if the registry could not represent it.

mod adopt_external_hosts;
mod batch;
mod contact;
mod domain;
mod dry_run;
mod expired_stage;
mod host;
mod progress;
mod provenance;
mod record_export;
mod registrar;
mod reserved_name;
mod resolver;

pub use adopt_external_hosts::{UnadoptedHost, unadopted_hosts};
pub use batch::{BATCH_MAX, ImportBatch, ImportItem};
pub use contact::ImportedContact;
pub use domain::{ImportedDomain, ImportedRgpStatus};
pub use dry_run::{DryRunResult, dry_run};
pub use host::ImportedHost;
pub use progress::{ImportBlocker, ImportMark, ImportProgress, ImportStep, StepRecord, StepResult};
pub use provenance::{DomainOrigin, ImportedTransfer, Provenance};
pub use record_export::ExportBegin;
pub use registrar::ImportedRegistrar;
pub use reserved_name::{ImportedLabel, OMISSION_NOTE, is_omission};

use crate::{
    HostId,
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{IMPORT, TLD},
    },
    tld::{self, Tld, TldCreate},
    types::{domain_name::DomainName, time::Timestamp},
    zone,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many TLDs one import fills at most.
pub const TLDS_MAX: usize = 1000;

/// An import and its progress. Its number is its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    pub tlds: Vec<DomainName>,
    /// SHA-256 of its source files.
    pub source: [u8; 32],
    pub begun: Timestamp,
    pub ended: Option<Timestamp>,
    /// Objects with a lower id were here before it began.
    pub first_id: u64,
    /// How many batches were imported. The next batch has this number.
    pub batches: u32,
    pub counts: ImportCounts,
    /// The hosts that were below one of its TLDs before that TLD was created.
    #[serde(with = "storage::Since::<3>")]
    pub adopted: Vec<HostId>,
    /// `None`: the program that began it doesn't report its steps.
    #[serde(with = "storage::Since::<4>")]
    pub progress: Option<ImportProgress>,
}

impl Record for Import {}

/// How many objects were imported, by kind, and how many were refused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportCounts {
    pub registrars: u64,
    pub contacts: u64,
    pub hosts: u64,
    pub domains: u64,
    pub labels: u64,
    /// Domains whose name servers were added later.
    pub completed: u64,
    pub refused: u64,
}

/// Opens an import. No command can undo it, so it needs four-eyes approval. An import that is still open in one of its
/// TLDs ends, since its files were probably corrected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBegin {
    pub tlds: Vec<String>,
    /// [`Import::source`].
    pub source: [u8; 32],
    /// Creates one of the TLDs first, although hosts may lie below it. The import adopts them.
    #[serde(with = "storage::Since::<3>")]
    pub new_tld: Option<Box<TldCreate>>,
    /// Set if the steps will be reported with [`ImportMark`].
    #[serde(with = "storage::Since::<4>")]
    pub progress: Option<Box<ImportProgress>>,
}

/// Closes an import. Then names can be registered again, and the zones are published.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportEnd {
    pub import: u64,
}

impl Rule for ImportBegin {
    fn object(&self) -> String {
        self.tlds.join(" ")
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.tlds.is_empty() || self.tlds.len() > TLDS_MAX {
            return Err(state_refusal(format!("fills 1 to {TLDS_MAX} zones")).into());
        }

        let last = newest(ctx)?;
        let number = last.map_or(1, |(number, _)| number + 1);
        let mut tlds = Vec::new();
        let mut adopted = Vec::new();
        if let Some(new_tld) = &self.new_tld {
            adopted = new_tld.create_above_hosts(ctx)?;
        }

        for text in &self.tlds {
            if let Some(other) = load_tld(ctx, text)?.1.import.filter(|other| *other != number) {
                let names = Vec::from_iter(
                    self.tlds.iter().filter_map(|tld| CommandField::Object.parse_name(tld).ok()),
                );
                let is_move = self.progress.as_ref().is_some_and(|progress| progress.move_settings.is_some());
                by_number(ctx, other)?.ensure_replaceable(other, &names, is_move)?;
                adopted.extend(close(ctx, other)?);
            }

            // The TLD is loaded again, because closing the other import changes its row.
            let (name, old) = load_tld(ctx, text)?;
            tld::write(ctx, &name, Some(&old), &mut Tld { import: Some(number), ..old.clone() })?;
            tlds.push(name);
        }

        let (kept, others): (Vec<_>, Vec<_>) = unadopted_hosts(ctx, &adopted)?
            .into_iter()
            .partition(|host| host.domain.parent().is_some_and(|tld_name| tlds.contains(&tld_name)));
        others.iter().try_for_each(|host| host.adopt(ctx))?;

        let new = Import {
            tlds,
            source: self.source,
            begun: ctx.at,
            ended: None,
            first_id: ctx.header().next_id,
            batches: 0,
            counts: ImportCounts::default(),
            adopted: kept.iter().map(|host| host.id).collect(),
            progress: self.progress.as_deref().cloned(),
        };
        ctx.insert(&IMPORT, &number, &new)?;
        Ok(Reply::ImportBegun { number })
    }
}

impl Rule for ImportEnd {
    fn object(&self) -> String {
        format!("import {}", self.import)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        load_open(ctx, self.import)?.ensure_may_end(self.import)?;
        let adopted = close(ctx, self.import)?;
        unadopted_hosts(ctx, &adopted)?.iter().try_for_each(|host| host.adopt(ctx))?;
        Ok(Reply::Ok)
    }
}

/// Returns [`Import::adopted`].
fn close(ctx: &mut RuleContext<'_>, number: u64) -> Result<Vec<HostId>, RuleError> {
    let old = load_open(ctx, number)?;
    for name in &old.tlds {
        if let Some(tld) = ctx.get(&TLD, name)?.filter(|tld| tld.import == Some(number)) {
            tld::write(ctx, name, Some(&tld), &mut Tld { import: None, ..tld.clone() })?;
            zone::publish_next_at_once(ctx, name)?;
        }
    }
    let new = Import { ended: Some(ctx.at), ..old.clone() };
    ctx.replace(&IMPORT, &number, &old, &new)?;
    Ok(old.adopted)
}

/// An import by its number.
///
/// # Errors
/// There is none with this number.
pub fn by_number(db: &impl Read, number: u64) -> Result<Import, RuleError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("import {number}") };
    Ok(db.get(&IMPORT, &number)?.ok_or_else(missing)?)
}

/// All imports, newest first, at most `limit`.
pub fn all(db: &impl Read, limit: usize) -> Result<Vec<(u64, Import)>, StorageError> {
    db.range_rev(&IMPORT, ..).take(limit).collect()
}

fn newest(db: &impl Read) -> Result<Option<(u64, Import)>, StorageError> {
    db.range_rev(&IMPORT, ..).next().transpose()
}

fn load_open(db: &impl Read, number: u64) -> Result<Import, RuleError> {
    let import = by_number(db, number)?;
    match import.ended {
        Some(at) => Err(state_refusal(format!("{number} ended on {at}: begin a new one")).into()),
        None => Ok(import),
    }
}

fn load_tld(db: &impl Read, text: &str) -> Result<(DomainName, Tld), RuleError> {
    let name = CommandField::Object.parse_name(text)?;
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("zone {name}") };
    let tld = db.get(&TLD, &name)?.ok_or_else(missing)?;
    Ok((name, tld))
}

fn state_refusal(reason: String) -> Refusal {
    Refusal::ImportState { reason }
}
