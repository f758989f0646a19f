//! Searches commands, newest first.

use crate::{CommandRecord, rotating_writer::list_files};
use serde::{Deserialize, Serialize};
use std::{fs, io, path::Path};

/// How many bytes one search reads.
const READ_MAX: u64 = 256 << 20;
/// How many records one search returns.
const RESULTS_MAX: usize = 200;

/// The search criteria. An empty field matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandQuery {
    /// The number of a registrar; `None`: all of them.
    pub registrar: Option<u64>,
    /// Each word must be in the object, the command, the code or an identifier. `command:login` matches only the command.
    pub words: Vec<String>,
    pub refused: bool,
    /// Only commands answered before this instant.
    pub before: Option<i64>,
    pub most: usize,
    /// Whether to include the frames.
    pub frames: bool,
}

impl CommandQuery {
    /// Those have small files of their own, so this search is quick however many commands there are.
    pub(crate) fn is_for_refused_logins(&self) -> bool {
        self.refused && self.words == ["command:login"]
    }

    /// What the line of a matching record must contain, in lower case. Words that JSON could escape are left out.
    fn required_texts(&self) -> Vec<String> {
        let is_plain =
            |word: &&str| word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte));
        let words = self.words.iter().map(|word| word.strip_prefix("command:").unwrap_or(word));
        words.filter(is_plain).map(str::to_ascii_lowercase).collect()
    }

    fn matches(&self, record: &CommandRecord) -> bool {
        let has = |word: &String| {
            word.strip_prefix("command:") == Some(record.verb.as_str())
                || record.object.contains(word.as_str())
                || record.verb.contains(word.as_str())
                || record.cltrid.eq_ignore_ascii_case(word)
                || record.svtrid == *word
                || record.address == *word
                || record.refusal == *word
                || record.code.to_string() == *word
        };
        self.registrar.is_none_or(|id| record.registrar == id)
            && (!self.refused || record.is_refused())
            && self.before.is_none_or(|before| record.at < before)
            && self.words.iter().all(has)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandMatches {
    /// Newest first.
    pub records: Vec<CommandRecord>,
    /// Whether the search ended before it had read everything.
    pub is_partial: bool,
}

impl CommandMatches {
    /// Adds the matches of another log, and keeps the newest `most`.
    pub fn merge(&mut self, other: CommandMatches, most: usize) {
        self.records.extend(other.records);
        self.records.sort_by_key(|record| std::cmp::Reverse(record.at));
        self.is_partial |= other.is_partial || self.records.len() > most;
        self.records.truncate(most.max(1));
    }
}

pub(crate) fn search(dir: &Path, query: &CommandQuery) -> io::Result<CommandMatches> {
    let mut found = CommandMatches::default();
    let mut read = 0;
    let max = query.most.clamp(1, RESULTS_MAX);
    let required = query.required_texts();

    for path in list_files(dir)?.into_iter().rev() {
        let text = match fs::read(&path) {
            Ok(text) => text,
            // it was too old, and was deleted in the meantime
            Err(reason) if reason.kind() == io::ErrorKind::NotFound => continue,
            Err(reason) => return Err(reason),
        };
        read += text.len() as u64;

        for line in String::from_utf8_lossy(&text).lines().rev() {
            // Parsing costs far more than this test.
            let lowercase = line.to_ascii_lowercase();
            if !required.iter().all(|word| lowercase.contains(word.as_str())) {
                continue;
            }

            // the last line may be incomplete
            let Ok(mut record) = serde_json::from_str::<CommandRecord>(line) else { continue };
            if !query.matches(&record) {
                continue;
            }

            if !query.frames {
                record.sent.clear();
                record.response.clear();
            }
            found.records.push(record);
            if found.records.len() == max {
                found.is_partial = true;
                return Ok(found);
            }
        }

        if read > READ_MAX {
            found.is_partial = true;
            break;
        }
    }

    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{CommandLog, RetentionLimits};
    use std::{
        thread::sleep,
        time::{Duration, SystemTime},
    };
    use test_support::Deadline;

    fn record(at: i64, registrar: u64, object: &str, code: u16) -> CommandRecord {
        let svtrid = format!("1-00-{at}");
        let command = "domain:create".into();
        CommandRecord {
            at,
            registrar,
            object: object.into(),
            code,
            svtrid,
            verb: command,
            ..CommandRecord::default()
        }
    }

    /// Waits until a search finds all records.
    fn wait_for_records(log: &CommandLog, count: usize) -> Vec<CommandRecord> {
        let query = CommandQuery { most: RESULTS_MAX, ..CommandQuery::default() };
        for _ in 0..600 {
            let found = log.search(&query).unwrap().records;
            if found.len() >= count {
                return found;
            }
            sleep(Duration::from_millis(100));
        }
        panic!("{count} records never came");
    }

    #[test]
    fn filters_by_registrar_result_time_and_words() {
        let dir = tempfile::tempdir().unwrap();
        let log = CommandLog::open(dir.path(), RetentionLimits::default(), SystemTime::now).unwrap();
        for (at, registrar, object, code) in
            [(1, 3, "a.test", 1000), (2, 3, "b.test", 2302), (3, 4, "a.test", 2303)]
        {
            log.append(record(at, registrar, object, code));
        }
        assert_eq!(wait_for_records(&log, 3).iter().map(|r| r.at).collect::<Vec<_>>(), [3, 2, 1]);
        let find = |query: CommandQuery| -> Vec<i64> {
            let found = log.search(&CommandQuery { most: 10, ..query }).unwrap();
            found.records.iter().map(|r| r.at).collect()
        };
        assert_eq!(find(CommandQuery { registrar: Some(3), ..CommandQuery::default() }), [2, 1]);
        assert_eq!(find(CommandQuery { refused: true, before: Some(3), ..CommandQuery::default() }), [2]);
        assert_eq!(
            find(CommandQuery { words: vec!["a.test".into(), "2303".into()], ..CommandQuery::default() }),
            [3]
        );
        assert_eq!(find(CommandQuery { words: vec!["1-00-2".into()], ..CommandQuery::default() }), [2]);

        log.append(CommandRecord { cltrid: "Order-7".into(), ..record(4, 3, "a\"b.test", 1000) });
        wait_for_records(&log, 4);
        let words = ["oRDER-7", "a\"b", "command:domain:create"].map(String::from).to_vec();
        assert_eq!(find(CommandQuery { words, ..CommandQuery::default() }), [4]);
    }

    #[test]
    fn refused_logins_have_their_own_limit() {
        let dir = tempfile::tempdir().unwrap();
        let limits = RetentionLimits { file_bytes: 6400, total_bytes: 32_000, ..RetentionLimits::default() };
        let log = CommandLog::open(dir.path(), limits, SystemTime::now).unwrap();
        log.append(record(0, 3, "a.test", 2302));
        for at in 1..=250 {
            log.append_refused_login(record(at, 3, "alpha", 2200));
        }
        let has_both = |all: &[CommandRecord]| all[0].at == 250 && all[all.len() - 1].at == 0;
        let deadline = Deadline::start();
        while !has_both(&wait_for_records(&log, 2)) {
            deadline.check("the command and the last refused login are found");
            sleep(Duration::from_millis(100));
        }
        assert!(wait_for_records(&log, 2).len() < 12);
        assert_eq!(log.take_counts().iter().map(|day| day.commands).sum::<u64>(), 1);
    }

    #[test]
    fn a_file_expires_only_by_the_confirmed_time() {
        let limits = RetentionLimits::default();
        let long_ago = SystemTime::now() - 2 * limits.age;
        for (confirmed_time, stays) in [(long_ago, true), (SystemTime::now(), false)] {
            let dir = tempfile::tempdir().unwrap();
            let old = dir.path().join("0.jsonl");
            fs::File::create(&old).unwrap().set_modified(long_ago).unwrap();

            let log = CommandLog::open(dir.path(), limits, move || confirmed_time).unwrap();
            log.append(record(1, 3, "a.test", 1000));
            let deadline = Deadline::start();
            while log
                .search(&CommandQuery { most: 1, ..CommandQuery::default() })
                .map_or(true, |found| found.records.is_empty())
            {
                deadline.check("the record is found");
                sleep(Duration::from_millis(100));
            }
            assert_eq!(old.exists(), stays);
        }
    }

    #[test]
    fn deletes_the_oldest_files() {
        let dir = tempfile::tempdir().unwrap();
        let limits = RetentionLimits { file_bytes: 200, total_bytes: 1000, ..RetentionLimits::default() };
        let log = CommandLog::open(dir.path(), limits, SystemTime::now).unwrap();
        for at in 0..100 {
            log.append(record(at, 3, "a.test", 1000));
        }
        let deadline = Deadline::start();
        while wait_for_records(&log, 1)[0].at != 99 {
            deadline.check("the last record is found");
            sleep(Duration::from_millis(100));
        }
        let bytes: u64 =
            list_files(dir.path()).unwrap().iter().map(|path| fs::metadata(path).unwrap().len()).sum();
        assert!(bytes < 1400, "{bytes} bytes");
    }
}
