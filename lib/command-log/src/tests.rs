//! Writes logs, and searches them.

use crate::{
    gap::Losses,
    index::{self, BLOCK_BYTES},
    partition::Partition,
    queue::{Queue, SHARED_CAPACITY, Source},
    *,
};
use std::{
    cmp::Reverse,
    fs, io,
    sync::mpsc,
    thread::sleep,
    time::{Duration, SystemTime},
};
use tempfile::TempDir;
use test_support::{Deadline, Rng, seed};

fn record(at: i64, registrar: u64, object: &str, code: u16) -> CommandRecord {
    let svtrid = format!("1-00-{at}");
    let verb = "domain:create".into();
    CommandRecord { at, registrar, object: object.into(), code, svtrid, verb, ..CommandRecord::default() }
}

fn log_with(
    limits: RetentionLimits,
    records: impl IntoIterator<Item = CommandRecord>,
) -> (TempDir, CommandLog) {
    let dir = tempfile::tempdir().unwrap();
    let log = CommandLog::open(dir.path(), limits, SystemTime::now).unwrap();
    for record in records {
        log.append(record);
    }
    log.flush();
    (dir, log)
}

fn small_files() -> RetentionLimits {
    RetentionLimits { file_bytes: 2000, ..RetentionLimits::default() }
}

fn all() -> CommandSearch {
    CommandSearch { rows: ROWS_MAX, ..CommandSearch::default() }
}

fn period(since: i64, until: i64) -> CommandSearch {
    CommandSearch { since: Some(since), before: Some(Position::start_of(until)), ..all() }
}

/// Joins all pages of a search.
fn follow(mut search: CommandSearch, page_of: impl Fn(&CommandSearch) -> CommandPage) -> CommandPage {
    let mut whole = CommandPage::default();
    loop {
        let page = page_of(&search);
        assert!(page.records.len() <= search.rows);
        whole.records.extend(page.records);
        whole.gaps.extend(page.gaps);
        whole.bytes_read += page.bytes_read;

        let Some(next) = page.next else { return whole };
        assert!(search.is_ahead(&next), "the search is stuck at {next}");
        search.before = Some(next.to_string().parse().unwrap());
    }
}

fn find(log: &CommandLog, search: CommandSearch) -> CommandPage {
    follow(search, |search| log.search(1, search).unwrap())
}

fn times(records: &[CommandRecord]) -> Vec<i64> {
    records.iter().map(|record| record.at).collect()
}

/// Three answers in each millisecond, some after a long wait.
fn traffic(rng: &mut Rng, node: u64, count: i64) -> Vec<CommandRecord> {
    let one = |n: i64| CommandRecord {
        svtrid: format!("{node}-00-{n:04}"),
        ms: if rng.below(10) == 0 { rng.below(100) } else { 0 },
        ..record(1000 + n / 3, 3, "a.test", 1000)
    };
    (0..count).map(one).collect()
}

fn by_arrival(mut records: Vec<CommandRecord>, since: i64, until: i64) -> Vec<CommandRecord> {
    records.retain(|record| (since..until).contains(&record.arrived()));
    records.sort_by_key(|record| Reverse((record.arrived(), record.svtrid.clone())));
    records
}

#[test]
fn filters_by_registrar_result_time_and_words() {
    let records = [
        record(1, 3, "a.test", 1000),
        record(2, 3, "B.test", 2302),
        record(3, 4, "a.test", 2303),
        CommandRecord { cltrid: "Order-7".into(), ..record(4, 5, "a\"c.test", 1000) },
    ];
    let (_dir, log) = log_with(RetentionLimits::default(), records);
    let found = |search| times(&find(&log, search).records);
    assert_eq!(found(all()), [4, 3, 2, 1]);
    assert_eq!(found(period(2, 4)), [3, 2]);
    assert_eq!(found(CommandSearch { registrar: Some(3), ..all() }), [2, 1]);
    assert_eq!(found(CommandSearch { refused: true, ..period(0, 3) }), [2]);

    for (text, at) in
        [("a.test 2303", 3), ("1-00-2", 2), ("b.TEST", 2), ("oRDER-7 a\"c command:domain:create", 4)]
    {
        let words = text.split(' ').map(String::from).collect();
        assert_eq!(found(CommandSearch { words, ..all() }), [at], "{text}");
    }
}

#[test]
fn the_merged_pages_of_two_nodes_have_each_match_once_by_arrival() {
    let mut rng = Rng::new(seed());
    let busy = traffic(&mut rng, 1, 200);
    let mut quiet = traffic(&mut rng, 2, 60);
    // Its clock jumps back.
    quiet.rotate_left(30);
    let (busy_dir, _busy) =
        log_with(RetentionLimits { daily_share_bytes: 9000, ..small_files() }, busy.clone());
    let (quiet_dir, _quiet) = log_with(small_files(), quiet.clone());

    let expected = by_arrival([busy, quiet].concat(), 950, 1060);
    for (rows, read_max) in [(7, u64::MAX), (7, 1), (ROWS_MAX, 1)] {
        let found = follow(CommandSearch { rows, ..period(950, 1060) }, |wanted| {
            let mut page = search::run(busy_dir.path(), 1, wanted, read_max).unwrap();
            page.merge(search::run(quiet_dir.path(), 2, wanted, u64::MAX).unwrap(), wanted);
            page
        });
        assert_eq!(found.records, expected, "{rows} rows, {read_max} bytes");
    }
}

#[test]
fn a_search_that_stops_early_says_where_and_goes_on() {
    let others = (2..100).map(|at| record(at, 3, "other.test", 1000));
    let (dir, _log) = log_with(small_files(), [record(1, 3, "rare.test", 1000)].into_iter().chain(others));
    let wanted = CommandSearch { words: vec!["rare.test".into()], ..all() };
    let page_of = |wanted: &CommandSearch| search::run(dir.path(), 1, wanted, 5000).unwrap();

    let first = page_of(&wanted);
    assert!(first.records.is_empty() && (50..99).contains(&first.next.unwrap().at));
    assert_eq!(times(&follow(wanted, page_of).records), [1]);
}

#[test]
fn a_search_by_time_reads_only_the_blocks_of_that_time() {
    let large = |second: i64| CommandRecord {
        reason: "x".repeat(1000),
        // One command has waited for an hour.
        ms: if second == 4600 { 3_600_000 } else { 0 },
        ..record(second * 1000, 3, "a.test", 1000)
    };
    let limits = RetentionLimits { file_bytes: 2 << 20, ..RetentionLimits::default() };
    let (dir, log) = log_with(limits, (0..5000).map(large));
    let bytes_read = |log: &CommandLog| {
        let page = find(log, period(1_000_000, 1_001_000));
        assert_eq!(times(&page.records), [4_600_000, 1_000_000]);
        page.bytes_read
    };
    assert!(bytes_read(&log) < 4 * BLOCK_BYTES);

    // An index is missing after an upgrade, and can be torn after a power loss.
    let files = Partition::Commands.files(dir.path()).unwrap();
    let first = index::path_of(&files[0]);
    let stored = fs::read(&first).unwrap();
    fs::remove_file(&first).unwrap();
    fs::write(index::path_of(&files[2]), "{\"start\":0,").unwrap();
    assert!(bytes_read(&log) > 12 * BLOCK_BYTES);

    let log = CommandLog::open(dir.path(), limits, SystemTime::now).unwrap();
    let deadline = Deadline::start();
    while fs::read(&first).unwrap_or_default() != stored {
        deadline.check("the indexes are rebuilt");
        sleep(Duration::from_millis(20));
    }
    assert!(bytes_read(&log) < 3 * BLOCK_BYTES);
}

#[test]
fn a_flood_pushes_out_only_its_own_commands_and_a_search_says_so() {
    let limits = RetentionLimits { total_bytes: 40_000, daily_share_bytes: 2000, ..small_files() };
    // The other registrar exceeds its share too.
    let records = (0..1000).map(|at| record(at, if at < 40 { 3 } else { 4 }, "a.test", 1000));
    let (dir, log) = log_with(limits, records);
    assert_eq!(log.take_counts().iter().map(|day| day.commands).collect::<Vec<_>>(), [40, 960]);

    let log = CommandLog::open(dir.path(), limits, SystemTime::now).unwrap();
    let other = find(&log, CommandSearch { registrar: Some(3), ..all() });
    assert_eq!((other.records.len(), other.gaps.len()), (40, 0));

    let flood = find(&log, CommandSearch { registrar: Some(4), ..all() });
    assert!(flood.records.len() < 150 && flood.gaps[0].cause == GapCause::Deleted);
    let since = flood.gaps[0].until.unwrap() + 1;
    let rest = find(&log, period(since, 1000));
    assert!(since < 950 && rest.gaps.is_empty());
    assert_eq!(times(&rest.records), (since..1000).rev().collect::<Vec<_>>());
}

#[test]
fn a_full_queue_drops_only_the_flood_and_counts_it() {
    let mut queue = Queue::default();
    let full = SHARED_CAPACITY as i64;
    for at in 0..full + 5 {
        queue.push(Source::Registrar(4), record(at, 4, "a.test", 1000));
    }
    queue.push(Source::Registrar(3), record(full, 3, "a.test", 1000));

    let (records, lost) = queue.take();
    assert_eq!(records.last().unwrap().0, Source::Registrar(3));
    assert_eq!(queue.counts[&(4, 0)].commands, SHARED_CAPACITY as u64 + 5);
    let gap = Gap { node: 1, cause: GapCause::Dropped, since: Some(full), until: Some(full + 4), dropped: 5 };
    assert_eq!(lost.gaps(1, &all()), [gap]);
    assert!(lost.gaps(1, &CommandSearch { registrar: Some(3), ..all() }).is_empty());
    assert!(lost.gaps(1, &period(0, full)).is_empty());
}

#[test]
fn a_record_that_cannot_be_written_leaves_a_gap_for_90_days() {
    let (dir, log) = log_with(RetentionLimits { daily_share_bytes: 0, ..small_files() }, []);
    fs::write(dir.path().join("overflow"), "not a directory").unwrap();
    log.append(record(7, 3, "a.test", 1000));
    log.flush();

    let gap = Gap { node: 1, cause: GapCause::Dropped, since: Some(7), until: Some(7), dropped: 1 };
    assert_eq!(Losses::load(dir.path()).gaps(1, &all()), [gap]);

    fs::remove_file(dir.path().join("overflow")).unwrap();
    for (day, gaps) in [(90, 1), (91, 0)] {
        log.append(record(day * DAY_MS, 3, "a.test", 1000));
        log.flush();
        assert_eq!(find(&log, all()).gaps.len(), gaps, "day {day}");
    }
    let files = Partition::Overflow(3).files(dir.path()).unwrap();
    assert_eq!(files.len(), 2, "each day has its own file");
    assert_eq!(index::load(&files[0]).unwrap().scanned_bytes, 0, "a past day is indexed to its end");
}

#[test]
fn a_damaged_line_is_a_gap_and_an_unfinished_one_is_not() {
    let (dir, log) = log_with(small_files(), (0..30).map(|at| record(at, 3, "a.test", 1000)));
    let file = Partition::Commands.files(dir.path()).unwrap().remove(0);
    let text = fs::read_to_string(&file).unwrap();
    let gaps_with = |changed: &str| {
        fs::write(&file, changed).unwrap();
        find(&log, CommandSearch { words: vec!["a.test".into()], ..period(0, 1) }).gaps
    };
    let damaged = [Gap::unbounded(1, GapCause::Damaged)];

    assert!(gaps_with(&text).is_empty());
    assert_eq!(gaps_with(&text.replacen("a.test", "b.test", 1)), damaged);

    fs::remove_file(index::path_of(&file)).unwrap();
    assert_eq!(gaps_with(&text.replacen('{', "?", 1)), damaged);
    assert!(gaps_with(&text[..text.len() - 9]).is_empty());
}

#[test]
fn each_removed_node_is_one_gap_up_to_its_removal() {
    let (dir, log) = log_with(small_files(), []);
    log.record_removal(2, 10);
    log.record_removal(3, 20);
    let gap = |node, until| Gap { until: Some(until), ..Gap::unbounded(node, GapCause::Removed) };

    let mut page = log.search(1, &all()).unwrap();
    page.merge(log.search(4, &all()).unwrap(), &all());
    assert_eq!(page.gaps, [gap(2, 10), gap(3, 20)]);
    assert_eq!(Losses::load(dir.path()).gaps(1, &period(11, 30)), [gap(3, 20)]);
}

#[test]
fn refused_logins_have_their_own_limit() {
    let limits = RetentionLimits { file_bytes: 6400, total_bytes: 32_000, ..RetentionLimits::default() };
    let (_dir, log) = log_with(limits, [record(0, 3, "a.test", 2302)]);
    for at in 1..=250 {
        log.append_refused_login(record(at, 3, "alpha", 2200));
    }
    log.flush();

    let page = find(&log, all());
    let found = times(&page.records);
    assert!(found.starts_with(&[250]) && found.ends_with(&[0]) && found.len() < 12, "{found:?}");
    assert_eq!(page.gaps[0].cause, GapCause::RefusedLogins);
    assert_eq!(log.take_counts().iter().map(|day| day.commands).sum::<u64>(), 1);
}

#[test]
fn a_file_expires_only_by_the_confirmed_time() {
    let limits = RetentionLimits::default();
    let long_ago = SystemTime::now() - 2 * limits.age;
    for (confirmed_time, stays) in [(long_ago, true), (SystemTime::now(), false)] {
        let dir = tempfile::tempdir().unwrap();
        let old = dir.path().join("0.jsonl");
        fs::write(&old, "\n").unwrap();
        fs::File::open(&old).unwrap().set_modified(long_ago).unwrap();

        let log = CommandLog::open(dir.path(), limits, move || confirmed_time).unwrap();
        log.append(record(1, 3, "a.test", 1000));
        log.flush();
        assert_eq!(old.exists(), stays);
    }
}

#[test]
fn deletes_the_oldest_files() {
    let limits = RetentionLimits { file_bytes: 200, total_bytes: 1000, ..RetentionLimits::default() };
    let (dir, log) = log_with(limits, (0..100).map(|at| record(at, 3, "a.test", 1000)));
    assert_eq!(find(&log, all()).records[0].at, 99);

    let files = Partition::Commands.files(dir.path()).unwrap();
    let bytes: u64 = files.iter().map(|path| fs::metadata(path).unwrap().len()).sum();
    assert!(bytes <= 1000, "{bytes} bytes");
}

#[test]
fn a_search_finds_a_record_that_still_waits_for_the_writer() {
    let (_dir, log) = log_with(RetentionLimits::default(), []);
    log.append(record(1, 3, "a.example", 1000));
    assert_eq!(times(&find(&log, all()).records), [1]);
}

#[test]
fn a_search_fails_while_the_writer_hangs_and_works_afterwards() {
    // The writer asks for the time with each batch, so a clock that blocks stands in for a stalled disk.
    let (stall, stalled) = mpsc::channel::<()>();
    let clock = move || {
        let _ = stalled.recv();
        SystemTime::now()
    };
    let dir = tempfile::tempdir().unwrap();
    let log = CommandLog::open(dir.path(), RetentionLimits::default(), clock).unwrap();
    log.append(record(1, 3, "a.example", 1000));
    assert_eq!(log.search(1, &all()).unwrap_err().kind(), io::ErrorKind::TimedOut);

    drop(stall);
    assert_eq!(times(&find(&log, all()).records), [1]);
}
