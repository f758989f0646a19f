//! Searches a node's commands, from the latest arrival backwards.

use crate::{
    CommandPage, CommandRecord, Gap, GapCause, Position,
    index::{self, Block},
    partition::{Partition, if_exists},
};
use serde::{Deserialize, Serialize};
use std::{
    cmp::Reverse,
    fs::File,
    io,
    os::unix::fs::FileExt,
    path::Path,
    rc::Rc,
    time::{Duration, Instant},
};

/// After how many bytes a page ends.
pub(crate) const READ_MAX: u64 = 256 << 20;
/// It ends sooner on a slow disk, so that the node that waits for it gets an answer.
const READ_TIME_MAX: Duration = Duration::from_millis(1500);
/// How many records a page can have.
pub const ROWS_MAX: usize = 1000;

/// The search criteria. An empty field matches everything. It travels between nodes as JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CommandSearch {
    /// The number of a registrar; `None`: all of them.
    pub registrar: Option<u64>,
    /// Each word must be in the object, the command, the code or an identifier. `command:login` matches only the command.
    pub words: Vec<String>,
    /// Only this command. As a word, it would also match another one that a client gave this clTRID.
    pub svtrid: Option<String>,
    pub refused: bool,
    /// Only commands that arrived at this instant or later.
    pub since: Option<i64>,
    /// Only commands that arrived before this position.
    pub before: Option<Position>,
    pub rows: usize,
    /// Whether to include the frames.
    pub frames: bool,
}

impl CommandSearch {
    pub(crate) fn page_rows(&self) -> usize {
        self.rows.clamp(1, ROWS_MAX)
    }

    /// Whether a position comes after the cursor, in the order of the search.
    pub(crate) fn is_ahead(&self, position: &Position) -> bool {
        self.before.as_ref().is_none_or(|before| position < before)
    }

    /// Whether a match can be in the milliseconds from `first` to `last`.
    pub(crate) fn overlaps(&self, first: i64, last: i64) -> bool {
        self.since.is_none_or(|since| since <= last) && self.is_ahead(&Position::start_of(first))
    }

    fn needs_partition(&self, partition: Partition) -> bool {
        // Refused logins have small files of their own, so this search is quick however many commands there are.
        let is_for_refused_logins = self.refused && self.words == ["command:login"];
        match partition {
            Partition::RefusedLogins => true,
            _ if is_for_refused_logins => false,
            Partition::Commands => true,
            Partition::Overflow(registrar) => self.registrar.is_none_or(|wanted| wanted == registrar),
        }
    }

    fn needs_block(&self, block: &Block) -> bool {
        self.overlaps(block.first_arrival, block.last_answer)
            && self.registrar.is_none_or(|registrar| block.may_have(registrar))
            && (!self.refused || block.has_refusal)
    }

    /// What the line of a matching record must contain, in lower case. Words that JSON could escape are left out.
    fn required_texts(&self) -> Vec<String> {
        let is_plain =
            |word: &&str| word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte));
        let words =
            self.words.iter().chain(&self.svtrid).map(|word| word.strip_prefix("command:").unwrap_or(word));
        words.filter(is_plain).map(str::to_ascii_lowercase).collect()
    }

    pub(crate) fn matches(&self, record: &CommandRecord) -> bool {
        let has = |word: &String| {
            word.strip_prefix("command:") == Some(record.verb.as_str())
                // The object is stored as the client spelled it.
                || record.object.to_ascii_lowercase().contains(&word.to_ascii_lowercase())
                || record.verb.contains(word.as_str())
                || record.cltrid.eq_ignore_ascii_case(word)
                || record.svtrid == *word
                || record.address == *word
                || record.refusal == *word
                || record.code.to_string() == *word
        };
        let position = record.position();
        self.registrar.is_none_or(|id| record.registrar == id)
            && self.svtrid.as_ref().is_none_or(|svtrid| record.svtrid == *svtrid)
            && (!self.refused || record.is_refused())
            && self.since.is_none_or(|since| position.at >= since)
            && self.is_ahead(&position)
            && self.words.iter().all(has)
    }
}

/// Reads blocks, the one with the latest answer first, until the page is full or `read_max` bytes are read.
pub(crate) fn run(root: &Path, node: u64, search: &CommandSearch, read_max: u64) -> io::Result<CommandPage> {
    let started = Instant::now();
    let mut page = CommandPage::default();
    let mut blocks = candidates(root, node, search, &mut page)?;
    blocks.sort_by_key(|(_, block)| Reverse(block.last_answer));

    for (done, (file, block)) in blocks.iter().enumerate() {
        // No command arrives after its answer, so all unread ones are before this position.
        let reached = Position::start_of(block.last_answer.saturating_add(1));
        let is_full = page.next.as_ref().is_some_and(|next| reached <= *next);
        if is_full {
            break;
        }

        // A page must get past its cursor, or the next one would be the same.
        let has_advanced = done > 0 && search.is_ahead(&reached);
        if has_advanced && (page.bytes_read >= read_max || started.elapsed() >= READ_TIME_MAX) {
            page.next = Some(reached);
            page.cut(search.page_rows());
            break;
        }

        let Some(bytes) = if_exists(read_block(file, block))? else { continue };
        if !block.is_intact(&bytes) {
            page.add_gap(Gap::unbounded(node, GapCause::Damaged));
        }
        let records = matches_in(&bytes, search);
        page.merge(CommandPage { records, bytes_read: block.bytes(), ..CommandPage::default() }, search);
    }
    Ok(page)
}

/// The blocks that can have a match, each with its file. Notes in `page` what was read, and any damage.
fn candidates(
    root: &Path,
    node: u64,
    search: &CommandSearch,
    page: &mut CommandPage,
) -> io::Result<Vec<(Rc<Path>, Block)>> {
    let mut found = Vec::new();
    for partition in Partition::all(root)?.into_iter().filter(|it| search.needs_partition(*it)) {
        for file in partition.files(root)? {
            let Some(index) = if_exists(index::load(&file))? else { continue };
            page.bytes_read += index.stored_bytes + index.scanned_bytes;
            if index.blocks.iter().any(|block| block.has_damaged_line) {
                page.add_gap(Gap::unbounded(node, GapCause::Damaged));
            }

            let file = Rc::<Path>::from(file);
            let needed = index.blocks.into_iter().filter(|block| search.needs_block(block));
            found.extend(needed.map(|block| (Rc::clone(&file), block)));
        }
    }
    Ok(found)
}

fn read_block(file: &Path, block: &Block) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; block.bytes() as usize];
    File::open(file)?.read_exact_at(&mut bytes, block.start)?;
    Ok(bytes)
}

fn matches_in(bytes: &[u8], search: &CommandSearch) -> Vec<CommandRecord> {
    let required = search.required_texts();
    let mut records = Vec::new();
    for line in String::from_utf8_lossy(bytes).lines() {
        // Parsing costs far more than this test.
        if !required.iter().all(|word| line.to_ascii_lowercase().contains(word.as_str())) {
            continue;
        }

        // The last line may be incomplete.
        let Ok(mut record) = serde_json::from_str::<CommandRecord>(line) else { continue };
        if !search.matches(&record) {
            continue;
        }

        if !search.frames {
            record.sent.clear();
            record.response.clear();
        }
        records.push(record);
    }
    records
}
