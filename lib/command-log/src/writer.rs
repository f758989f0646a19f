//! Appends each record to the newest file of its partition.

use crate::{
    CommandRecord, DAY_MS, RetentionLimits,
    gap::Losses,
    index::{self, BLOCK_BYTES, Block},
    partition::Partition,
    queue::Source,
    retention,
};
use std::{
    collections::BTreeMap,
    fs::{self, OpenOptions},
    io::{self, Write},
    path::{Path, PathBuf},
    time::SystemTime,
};

type Clock = Box<dyn Fn() -> SystemTime + Send>;

pub(crate) struct Writer {
    root: PathBuf,
    limits: RetentionLimits,
    confirmed_time: Clock,
    tails: BTreeMap<Partition, Tail>,
    /// By registrar.
    usage: BTreeMap<u64, DailyUsage>,
    has_new_file: bool,
    is_failing: bool,
}

/// The file of a partition that is growing, and its last block.
struct Tail {
    path: PathBuf,
    block: Block,
    /// A file expires as a whole, so each day begins a new one.
    day: i64,
}

#[derive(Default)]
struct DailyUsage {
    day: i64,
    bytes: u64,
}

struct Line {
    source: Source,
    record: CommandRecord,
    json: Vec<u8>,
}

impl Writer {
    pub fn new(root: &Path, limits: RetentionLimits, confirmed_time: Clock) -> Writer {
        Writer {
            root: root.to_owned(),
            limits,
            confirmed_time,
            tails: BTreeMap::new(),
            usage: BTreeMap::new(),
            has_new_file: false,
            is_failing: false,
        }
    }

    /// Adds to `lost` what can't be written, and what is deleted to make room. EPP must go on in any case.
    pub fn write(&mut self, records: Vec<(Source, CommandRecord)>, lost: &mut Losses) {
        let mut partitions = BTreeMap::<Partition, Vec<Line>>::new();
        for (source, record) in records {
            let mut json = serde_json::to_vec(&record).expect("a record has only texts and numbers");
            json.push(b'\n');
            let line = Line { source, record, json };
            partitions.entry(self.assign(&line)).or_default().push(line);
        }

        let mut failure = None;
        for (partition, lines) in partitions {
            let mut rest = lines.as_slice();
            while !rest.is_empty() {
                match self.write_block(partition, rest) {
                    Ok(written) => rest = &rest[written..],
                    Err(reason) => {
                        failure = Some(reason);
                        break;
                    }
                }
            }
            for line in rest {
                lost.add_dropped(line.source, &line.record);
            }
        }

        if std::mem::take(&mut self.has_new_file) {
            let now = SystemTime::now().min((self.confirmed_time)());
            failure = failure.or(retention::prune(&self.root, self.limits, now, lost).err());
        }

        if let Some(reason) = &failure
            && !self.is_failing
        {
            tracing::warn!(%reason, "commands can't be logged for the control panel");
        }
        self.is_failing = failure.is_some();
    }

    /// The time of the oldest records that are kept, if it is `now` both by a record and by the confirmed time.
    pub fn retention_start(&self, now: i64) -> i64 {
        let confirmed = (self.confirmed_time)().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        now.min(confirmed.as_millis() as i64) - self.limits.age.as_millis() as i64
    }

    /// Counts a line towards its registrar's daily share, and returns where it belongs.
    fn assign(&mut self, line: &Line) -> Partition {
        let Source::Registrar(registrar) = line.source else { return Partition::RefusedLogins };
        let day = line.record.at.div_euclid(DAY_MS);
        let usage = self.usage.entry(registrar).or_default();
        if usage.day != day {
            *usage = DailyUsage { day, bytes: 0 };
        }
        usage.bytes += line.json.len() as u64;
        if usage.bytes <= self.limits.daily_share_bytes {
            Partition::Commands
        } else {
            Partition::Overflow(registrar)
        }
    }

    /// Writes as many lines as the current block takes, and returns their number.
    fn write_block(&mut self, partition: Partition, lines: &[Line]) -> io::Result<usize> {
        let file_bytes = self.limits.file_bytes_of(partition);
        let at = lines[0].record.at;
        let day = at.div_euclid(DAY_MS);

        // The tail is put back only after a success, so nothing is appended to half a line.
        let Tail { path, mut block, .. } = match self.tails.remove(&partition) {
            Some(tail) if day <= tail.day && tail.block.end < file_bytes && tail.path.exists() => tail,
            Some(ended) => {
                // Otherwise each search would read the end of each day's file, until the next start.
                if ended.block.bytes() > 0 && ended.path.exists() {
                    add_to_index(&ended.path, ended.block);
                }
                self.begin_file(partition, at)?
            }
            None => self.begin_file(partition, at)?,
        };

        let is_full = |block: &Block| block.bytes() >= BLOCK_BYTES || block.end >= file_bytes;
        let mut text = Vec::new();
        let mut written = 0;
        for line in lines {
            text.extend_from_slice(&line.json);
            block.include(&line.record);
            block.add_line(&line.json);
            written += 1;
            if is_full(&block) {
                break;
            }
        }
        append(&path, &text)?;

        if is_full(&block) {
            add_to_index(&path, block);
            block = Block::empty_at(block.end);
        }
        self.tails.insert(partition, Tail { path, block, day });
        Ok(written)
    }

    fn begin_file(&mut self, partition: Partition, at: i64) -> io::Result<Tail> {
        self.has_new_file = true;
        fs::create_dir_all(partition.dir(&self.root))?;
        let path = partition.next_file(&self.root, at)?;
        // A deleted file of this name may have left its index.
        let _ = fs::remove_file(index::path_of(&path));
        Ok(Tail { path, block: Block::empty_at(0), day: at.div_euclid(DAY_MS) })
    }
}

/// If this fails, a search is only slower.
fn add_to_index(file: &Path, block: Block) {
    let _ = block.to_line().and_then(|line| append(&index::path_of(file), line.as_bytes()));
}

/// No file stays open, because each registrar can have one.
fn append(path: &Path, bytes: &[u8]) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).open(path)?.write_all(bytes)
}
