//! Fills a node's EPP log, and finds commands in it by their time.

use crate::{load_subcommands::BenchResult, report::grouped};
use clap::Args;
use command_log::{CommandLog, CommandRecord, CommandSearch, Position, RetentionLimits};
use std::time::{Instant, SystemTime};

/// 2027-01-01.
const START_MS: i64 = 1_798_761_600_000;
const INTERVAL_MS: i64 = 100;
/// Enough of them that none exceeds its daily share.
const REGISTRARS: u64 = 50;
/// One command in so many waits ten minutes for its answer.
const SLOW_EVERY: u64 = 1000;
const SEARCHES: u64 = 20;

#[derive(Args)]
pub struct Settings {
    /// The size of the log in MiB; it is written to the temporary directory
    #[arg(long, default_value_t = 2048, value_parser = clap::value_parser!(u64).range(32..=2048))]
    mib: u64,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Settings {
    pub fn run(self) -> BenchResult {
        let dir = tempfile::tempdir()?;
        let log = CommandLog::open(dir.path(), RetentionLimits::default(), SystemTime::now)?;
        let commands = (self.mib << 20) / (serde_json::to_vec(&record(1))?.len() as u64 + 1);
        for number in 0..commands {
            log.append(record(number));
            // Otherwise the queue would overflow.
            if number.is_multiple_of(4096) {
                log.flush();
            }
        }
        log.flush();

        let mut times_ms = Vec::new();
        let mut bytes_max = 0;
        for step in 1..=SEARCHES {
            // Every other one is a slow command.
            let wanted = record(commands * step / (SEARCHES + 1) / SLOW_EVERY * SLOW_EVERY + step % 2);
            let search = CommandSearch {
                since: Some(wanted.arrived()),
                before: Some(Position::start_of(wanted.arrived() + 1000)),
                rows: 25,
                ..CommandSearch::default()
            };

            let started = Instant::now();
            let page = log.search(1, &search)?;
            times_ms.push(started.elapsed().as_secs_f64() * 1000.0);
            bytes_max = bytes_max.max(page.bytes_read);
            if !page.records.contains(&wanted) {
                return Err(format!("the command {} was not found", wanted.svtrid).into());
            }
        }

        times_ms.sort_by(f64::total_cmp);
        let p50_ms = times_ms[times_ms.len() / 2];
        let longest_ms = times_ms[times_ms.len() - 1];
        if self.json {
            let figures = serde_json::json!({
                "commands": commands, "p50_ms": p50_ms, "longest_ms": longest_ms, "bytes_read_max": bytes_max
            });
            println!("{figures}");
        } else {
            println!("{} commands in {} MiB", grouped(commands), self.mib);
            println!("{SEARCHES} searches by time: median {p50_ms:.0} ms, longest {longest_ms:.0} ms");
            println!("each read at most {} KiB", grouped(bytes_max >> 10));
        }
        Ok(())
    }
}

fn record(number: u64) -> CommandRecord {
    CommandRecord {
        at: START_MS + number as i64 * INTERVAL_MS,
        node: 1,
        svtrid: format!("1-00c0ffee00c0ffee-{number:08}"),
        cltrid: format!("order-{number:08}"),
        registrar: 10 + number % REGISTRARS,
        verb: "domain:create".into(),
        object: format!("name-{number:08}.example"),
        code: 1000,
        ms: if number.is_multiple_of(SLOW_EVERY) { 600_000 } else { 5 },
        ..CommandRecord::default()
    }
}
