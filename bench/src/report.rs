//! Prints results as tables or as JSON.

use crate::load::Measurement;
use serde::Serialize;
use std::{collections::BTreeMap, fmt::Write};

/// The result of one load. Latencies are in milliseconds, processor times in microseconds per good answer.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ReportRow {
    pub what: String,
    pub seconds: f64,
    /// With any answer.
    pub operations: u64,
    /// Good responses per second.
    pub rate: f64,
    pub p50_ms: f64,
    pub p99_ms: f64,
    pub p999_ms: f64,
    pub longest_ms: f64,
    /// For all servers together. `None` if their processes are unknown.
    pub server_cpu_us: Option<f64>,
    /// For this process, which competes with the servers.
    pub generator_cpu_us: f64,
    pub failures: u64,
    /// Operations of an open loop that were due but never started.
    pub missed: u64,
    /// The number of responses of each kind.
    pub answers: BTreeMap<String, u64>,
    /// Good responses in the slowest second, and in the median one.
    pub slowest_second: u64,
    pub median_second: u64,
    pub per_second: Vec<u64>,
}

impl ReportRow {
    pub fn new(what: impl Into<String>, measured: &Measurement) -> ReportRow {
        let record = &measured.record;
        let seconds = record.measured().as_secs_f64();
        let each = |time: std::time::Duration| time.as_secs_f64() * 1e6 / record.good().max(1) as f64;
        let mut sorted = record.per_second().to_vec();
        sorted.sort_unstable();

        ReportRow {
            what: what.into(),
            seconds,
            operations: record.operations(),
            rate: record.good() as f64 / seconds,
            p50_ms: record.quantile_ms(0.5),
            p99_ms: record.quantile_ms(0.99),
            p999_ms: record.quantile_ms(0.999),
            longest_ms: record.longest_ms(),
            server_cpu_us: measured.served.map(each),
            generator_cpu_us: each(measured.generated),
            failures: record.failures(),
            missed: measured.missed,
            answers: record.responses().iter().map(|(word, n)| (word.to_string(), *n)).collect(),
            slowest_second: sorted.first().copied().unwrap_or(0),
            median_second: sorted.get(sorted.len() / 2).copied().unwrap_or(0),
            per_second: record.per_second().to_vec(),
        }
    }

    /// Combines several runs: medians of figures, sums of counts.
    pub fn median(what: impl Into<String>, runs: &[ReportRow]) -> ReportRow {
        let of = |figure: fn(&ReportRow) -> f64| median(runs.iter().map(figure).collect());
        let cpu: Option<Vec<f64>> = runs.iter().map(|run| run.server_cpu_us).collect();
        let per_second: Vec<u64> = runs.iter().flat_map(|run| run.per_second.clone()).collect();
        let mut sorted = per_second.clone();
        sorted.sort_unstable();

        let mut responses = BTreeMap::new();
        for (word, count) in runs.iter().flat_map(|run| &run.answers) {
            *responses.entry(word.clone()).or_default() += count;
        }

        ReportRow {
            what: what.into(),
            seconds: runs.iter().map(|run| run.seconds).sum(),
            operations: runs.iter().map(|run| run.operations).sum(),
            rate: of(|run| run.rate),
            p50_ms: of(|run| run.p50_ms),
            p99_ms: of(|run| run.p99_ms),
            p999_ms: of(|run| run.p999_ms),
            longest_ms: runs.iter().map(|run| run.longest_ms).fold(0.0, f64::max),
            server_cpu_us: cpu.map(median),
            generator_cpu_us: of(|run| run.generator_cpu_us),
            failures: runs.iter().map(|run| run.failures).sum(),
            missed: runs.iter().map(|run| run.missed).sum(),
            answers: responses,
            slowest_second: sorted.first().copied().unwrap_or(0),
            median_second: sorted.get(sorted.len() / 2).copied().unwrap_or(0),
            per_second,
        }
    }
}

/// Zero if there are no figures.
pub fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    match figures.len() {
        0 => 0.0,
        n if n % 2 == 1 => figures[n / 2],
        n => f64::midpoint(figures[n / 2 - 1], figures[n / 2]),
    }
}

/// Rows below each other. The others are compared with the first one.
#[derive(Clone, Debug, Serialize)]
pub struct ReportTable {
    pub title: String,
    pub rows: Vec<ReportRow>,
    /// Rate, p50, p99, p99.9 and processor time of each row, relative to the first row.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ratios: Vec<Ratio>,
    /// Other observations.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Ratio {
    pub what: String,
    pub rate: f64,
    pub p50: f64,
    pub p99: f64,
    pub p999: f64,
    pub server_cpu: Option<f64>,
    /// If the rows were measured in turns: the ratio of the rates in each turn, and their median.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pairs: Vec<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub median_of_pairs: Option<f64>,
}

impl ReportTable {
    /// A table without a comparison.
    pub fn plain(title: impl Into<String>, rows: Vec<ReportRow>) -> ReportTable {
        ReportTable { title: title.into(), rows, ratios: Vec::new(), notes: Vec::new() }
    }

    /// A table that compares every row with the first.
    pub fn compared(title: impl Into<String>, rows: Vec<ReportRow>) -> ReportTable {
        let ratios = rows.split_first().map_or_else(Vec::new, |(first, others)| {
            let ratio = |row: &ReportRow| Ratio {
                what: row.what.clone(),
                rate: row.rate / first.rate,
                p50: row.p50_ms / first.p50_ms,
                p99: row.p99_ms / first.p99_ms,
                p999: row.p999_ms / first.p999_ms,
                server_cpu: row.server_cpu_us.zip(first.server_cpu_us).map(|(row, first)| row / first),
                pairs: Vec::new(),
                median_of_pairs: None,
            };
            others.iter().map(ratio).collect()
        });
        ReportTable { title: title.into(), rows, ratios, notes: Vec::new() }
    }

    /// Compares the medians of several contestants, each with one row for every turn.
    pub fn of_turns(title: impl Into<String>, turns: &[Vec<ReportRow>]) -> ReportTable {
        let medians = turns.iter().filter_map(|rows| Some(ReportRow::median(&rows.first()?.what, rows)));
        let mut table = ReportTable::compared(title, medians.collect());
        for (ratio, rows) in table.ratios.iter_mut().zip(turns.iter().skip(1)) {
            ratio.pairs = rows.iter().zip(&turns[0]).map(|(row, first)| row.rate / first.rate).collect();
            ratio.median_of_pairs = Some(median(ratio.pairs.clone()));
        }
        table
    }

    fn text(&self) -> String {
        let mut out = format!(
            "{}\n\n{:<24} {:>10} {:>8} {:>8} {:>8} {:>8} {:>9} {:>9} {:>9} {:>8}\n",
            self.title,
            "",
            "per s",
            "p50 ms",
            "p99",
            "p99.9",
            "longest",
            "slowest s",
            "CPU us/op",
            "generator",
            "failures"
        );
        for row in &self.rows {
            let cpu = row.server_cpu_us.map_or_else(|| "-".into(), |us| format!("{us:.2}"));
            let _ = writeln!(
                out,
                "{:<24} {:>10} {:>8.3} {:>8.3} {:>8.3} {:>8.1} {:>9} {:>9} {:>9.2} {:>8}",
                row.what,
                grouped(row.rate.round() as u64),
                row.p50_ms,
                row.p99_ms,
                row.p999_ms,
                row.longest_ms,
                grouped(row.slowest_second),
                cpu,
                row.generator_cpu_us,
                row.failures
            );
        }

        for ratio in &self.ratios {
            let cpu = ratio.server_cpu.map_or_else(String::new, |cpu| format!(", CPU {cpu:.2}"));
            let _ = writeln!(
                out,
                "\n{} / {}: rate {:.3}, p50 {:.2}, p99 {:.2}, p99.9 {:.2}{cpu}",
                ratio.what, self.rows[0].what, ratio.rate, ratio.p50, ratio.p99, ratio.p999
            );
            if let Some(median) = ratio.median_of_pairs {
                let _ = writeln!(
                    out,
                    "rate, median of {} pairs: {median:.3} {:.2?}",
                    ratio.pairs.len(),
                    ratio.pairs
                );
            }
        }

        out.push('\n');
        for row in &self.rows {
            let responses: Vec<String> = row.answers.iter().map(|(word, n)| format!("{word}: {n}")).collect();
            let missed =
                if row.missed == 0 { String::new() } else { format!("; {} due and not begun", row.missed) };
            let _ = writeln!(
                out,
                "{}: {}; median second {}{missed}",
                row.what,
                responses.join(", "),
                grouped(row.median_second)
            );
        }

        self.notes.iter().for_each(|note| out.extend([note, "\n"]));
        out
    }
}

/// Prints tables one after the other, or as one JSON list.
///
/// # Errors
/// They can't be written as JSON.
pub fn print(tables: &[ReportTable], json: bool) -> Result<(), serde_json::Error> {
    if json {
        println!("{}", serde_json::to_string_pretty(tables)?);
    } else {
        let texts: Vec<String> = tables.iter().map(ReportTable::text).collect();
        print!("{}", texts.join("\n"));
    }
    Ok(())
}

/// Formats a number with commas between thousands.
pub fn grouped(n: u64) -> String {
    let digits = n.to_string();
    let mut out = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(what: &str, rate: f64, cpu: Option<f64>) -> ReportRow {
        let responses = BTreeMap::from([("1000".to_owned(), 2)]);
        ReportRow {
            what: what.into(),
            rate,
            p50_ms: 1.0,
            p99_ms: 2.0,
            p999_ms: 4.0,
            server_cpu_us: cpu,
            answers: responses,
            per_second: vec![3, 1, 2],
            ..ReportRow::default()
        }
    }

    #[test]
    fn medians_are_taken_figure_by_figure_and_counts_add_up() {
        let m = ReportRow::median(
            "all",
            &[row("a", 3.0, Some(1.0)), row("b", 1.0, Some(5.0)), row("c", 2.0, Some(3.0))],
        );
        assert_eq!((m.rate, m.server_cpu_us, m.answers["1000"]), (2.0, Some(3.0), 6));
        assert_eq!((m.slowest_second, m.median_second, m.per_second.len()), (1, 2, 9));
        assert_eq!(median(vec![1.0, 2.0]), 1.5);
        assert_eq!(ReportRow::median("none known", &[row("a", 1.0, None)]).server_cpu_us, None);
    }

    #[test]
    fn rows_are_compared_with_the_first() {
        let table =
            ReportTable::compared("two", vec![row("one", 200.0, Some(4.0)), row("other", 100.0, Some(6.0))]);
        assert_eq!((table.ratios.len(), table.ratios[0].rate), (1, 0.5));
        assert_eq!(table.ratios[0].server_cpu, Some(1.5));
        let text = table.text();
        assert!(text.contains("other / one: rate 0.500, p50 1.00, p99 1.00, p99.9 1.00, CPU 1.50"), "{text}");
        assert!(ReportTable::compared("none", Vec::new()).ratios.is_empty());
    }

    #[test]
    fn each_turn_is_compared_with_the_same_turn_of_the_first() {
        let turns = [[100.0, 200.0, 400.0], [90.0, 100.0, 320.0]];
        let turns = turns.map(|rates| Vec::from(rates.map(|rate| row("a", rate, None))));
        let table = ReportTable::of_turns("turns", &turns);
        assert_eq!((table.ratios[0].rate, table.ratios[0].median_of_pairs), (0.5, Some(0.8)));
        assert!(table.text().contains("median of 3 pairs: 0.800 [0.90, 0.50, 0.80]"));
    }

    #[test]
    fn thousands_are_grouped() {
        assert_eq!([0, 999, 1000, 1_234_567].map(grouped), ["0", "999", "1,000", "1,234,567"]);
    }
}
