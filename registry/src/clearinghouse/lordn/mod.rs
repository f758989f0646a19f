//! Lists of registered domain names (LORDN, RFC 9361 section 6.3).
//!
//! The command that allocates a domain also queues its line, with everything that a file needs, because the domain may be
//! gone by then. [`LordnCreate`] fixes a file's bytes before the leader sends them. The Clearinghouse ignores a file whose
//! creation time it has seen, so a new leader just sends the same bytes. A line leaves the queue when a log accepts it.
//!
//! These rules may not know how a file is sent.

mod correct;
mod create_file;
mod record_step;
mod schedule;
mod zones;

pub use correct::{LineCorrection, LordnCorrect};
pub use create_file::{LINES_MAX, LordnCreate};
pub use record_step::{LordnRecord, LordnStep};
pub use schedule::is_due;
pub use zones::real_tld;

use crate::{
    DomainName, HOUR_MS, RegistrarId, Timestamp,
    engine::{
        rule::RuleContext,
        tables::{LORDN_FILE, LORDN_LINE, LORDN_TEXT},
    },
    registrar,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, Record, StorageError};
use words::words;

/// TLD, kind and ROID.
pub type LineKey = (DomainName, u8, String);
/// TLD, kind and creation time in ms.
pub type FileKey = (DomainName, u8, i64);

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum LordnKind {
        Sunrise = "sunrise",
        Claims = "claims",
    }
}

/// What allowed a registration. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LordnProof {
    SignedMark {
        smd_id: String,
    },
    Notice {
        id: String,
        accepted: Timestamp,
    },
    /// The label had been on the DNL for less than 24 hours.
    RecentDnlInsertion,
}

impl LordnProof {
    pub fn kind(&self) -> LordnKind {
        if matches!(self, LordnProof::SignedMark { .. }) { LordnKind::Sunrise } else { LordnKind::Claims }
    }

    /// The third column of a file.
    pub fn id(&self) -> &str {
        match self {
            LordnProof::SignedMark { smd_id: id } | LordnProof::Notice { id, .. } => id,
            LordnProof::RecentDnlInsertion => "recent-dnl-insertion",
        }
    }
}

/// One allocation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnLine {
    pub roid: String,
    pub domain: DomainName,
    pub registrar: RegistrarId,
    pub registered: Timestamp,
    /// When the application was made, if there was one.
    pub applied: Option<Timestamp>,
    pub proof: LordnProof,
}

impl LordnLine {
    /// RFC 9361 section 5.2.3.3.
    pub fn deadline(&self) -> Timestamp {
        self.registered.plus_ms(26 * HOUR_MS)
    }
}

/// A line that no log has accepted yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueuedLine {
    pub line: LordnLine,
    /// Whether it is in the file that awaits its log.
    pub is_in_file: bool,
    /// Staff's replacement for the registrar's IANA ID.
    pub corrected_iana_id: Option<u32>,
    /// The error that a log had for it.
    pub code: Option<u16>,
}

impl Record for QueuedLine {}

impl QueuedLine {
    /// It is read for each file, so correcting the registrar corrects all its lines.
    pub fn iana_id(&self, db: &impl Read) -> Result<Option<u32>, StorageError> {
        let own = registrar::by_id(db, self.line.registrar)?.and_then(|it| it.profile.iana_id);
        Ok(self.corrected_iana_id.or(own))
    }

    /// Whether files leave it out until staff act. One bad line makes the Clearinghouse reject the whole file.
    pub fn is_held(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(self.code.is_some() || self.iana_id(db)?.is_none())
    }
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LordnState {
    Created,
    Uploaded {
        transaction: String,
    },
    Accepted,
    Rejected,
    /// It kept failing, and staff put its lines into a new file.
    Replaced,
}

words! {
    /// A [`LordnState`] without its transaction.
    pub enum LordnStateKind {
        Created = "created",
        Uploaded = "uploaded",
        Accepted = "accepted",
        Rejected = "rejected",
        Replaced = "replaced",
    }
}

impl LordnState {
    pub fn kind(&self) -> LordnStateKind {
        match self {
            LordnState::Created => LordnStateKind::Created,
            LordnState::Uploaded { .. } => LordnStateKind::Uploaded,
            LordnState::Accepted => LordnStateKind::Accepted,
            LordnState::Rejected => LordnStateKind::Rejected,
            LordnState::Replaced => LordnStateKind::Replaced,
        }
    }

    pub fn is_open(&self) -> bool {
        matches!(self, LordnState::Created | LordnState::Uploaded { .. })
    }
}

/// The record of one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnFile {
    pub created: Timestamp,
    pub lines: u64,
    pub state: LordnState,
    /// The log's identifier, or why the upload was refused.
    pub receipt: Option<String>,
    /// The log's warnings and errors.
    pub codes: Vec<(DomainName, u16)>,
    /// Why the last try failed.
    pub error: Option<String>,
    /// If it repeats the lines of a rejected file: the creation time of the first file that had them.
    #[serde(with = "storage::Since::<5>")]
    pub repeats: Option<Timestamp>,
}

impl Record for LordnFile {}

impl LordnFile {
    /// When its lines were first sent.
    fn first_created(&self) -> Timestamp {
        self.repeats.unwrap_or(self.created)
    }
}

/// The lines and files of one kind in one zone. Only its newest file can be open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnQueue {
    pub tld: DomainName,
    pub kind: LordnKind,
}

impl LordnQueue {
    pub fn both(tld: &DomainName) -> [LordnQueue; 2] {
        LordnKind::ALL.map(|kind| LordnQueue { tld: tld.clone(), kind })
    }

    fn line_key(&self, roid: &str) -> LineKey {
        (self.tld.clone(), self.kind as u8, roid.to_owned())
    }

    fn file_key(&self, created: Timestamp) -> FileKey {
        (self.tld.clone(), self.kind as u8, created.0)
    }

    /// The oldest first.
    pub fn lines(&self, db: &impl Read) -> Result<Vec<QueuedLine>, StorageError> {
        let end = (self.tld.clone(), self.kind as u8 + 1, String::new());
        let rows = db.range(&LORDN_LINE, self.line_key("")..end).map(|row| row.map(|(_, line)| line));
        let mut lines: Vec<QueuedLine> = rows.collect::<Result<_, _>>()?;
        lines.sort_by_key(|it| it.line.registered);
        Ok(lines)
    }

    /// The newest first.
    pub fn files(&self, db: &impl Read, limit: usize) -> Result<Vec<LordnFile>, StorageError> {
        let keys = self.file_key(Timestamp(i64::MIN))..self.file_key(Timestamp(i64::MAX));
        db.range_rev(&LORDN_FILE, keys).take(limit).map(|row| row.map(|(_, file)| file)).collect()
    }

    pub fn newest_file(&self, db: &impl Read) -> Result<Option<LordnFile>, StorageError> {
        Ok(self.files(db, 1)?.pop())
    }

    /// A file as it is sent.
    pub fn text(&self, db: &impl Read, created: Timestamp) -> Result<Option<String>, StorageError> {
        db.get(&LORDN_TEXT, &self.file_key(created))
    }

    fn write_line(
        &self,
        ctx: &mut RuleContext<'_>,
        old: &QueuedLine,
        new: Option<&QueuedLine>,
    ) -> Result<(), StorageError> {
        ctx.set_row(&LORDN_LINE, &self.line_key(&old.line.roid), Some(old), new)
    }
}

/// The text is stored in the journal: never reword it.
impl fmt::Display for LordnQueue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} LORDN of {}", self.kind.as_str(), self.tld)
    }
}

/// Queues the line of a domain that has just been allocated.
pub(crate) fn report_allocation(
    ctx: &mut RuleContext<'_>,
    tld: &DomainName,
    line: &LordnLine,
) -> Result<(), StorageError> {
    let key = LordnQueue { tld: tld.clone(), kind: line.proof.kind() }.line_key(&line.roid);
    let old = ctx.get(&LORDN_LINE, &key)?;
    let new = QueuedLine { line: line.clone(), is_in_file: false, corrected_iana_id: None, code: None };
    ctx.set_row(&LORDN_LINE, &key, old.as_ref(), Some(&new))
}

/// The allocations in a TLD that the Clearinghouse has not accepted yet.
pub fn unreported(db: &impl Read, tld: &DomainName) -> Result<Vec<LordnLine>, StorageError> {
    let mut all = Vec::new();
    for queue in LordnQueue::both(tld) {
        all.extend(queue.lines(db)?.into_iter().map(|it| it.line));
    }
    Ok(all)
}

/// The first `max` lines of all TLDs that wait for staff.
pub fn held_lines(db: &impl Read, max: usize) -> Result<Vec<QueuedLine>, StorageError> {
    let mut held = Vec::new();
    for row in db.range(&LORDN_LINE, ..) {
        if held.len() == max {
            break;
        }
        let (_, queued) = row?;
        if !queued.is_in_file && queued.is_held(db)? {
            held.push(queued);
        }
    }
    Ok(held)
}
