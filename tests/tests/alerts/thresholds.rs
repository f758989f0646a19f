//! Alerts with their real thresholds and waiting times, under `promtool test rules`.

use serde_json::json;
use std::{fs, process::Command};

/// The alerts that these tests look at. Others fire because a case lacks their series.
const CHECKED: &str = "Job.*|Scrub.*|.*Mail.*|DiskSlow|.*Stalled|LinkStuck|LogConflict|VoterOverdue|LeaderSteppedAside|MetricsWithheld|CommandsSlow|Queries.*|Memory.*";

/// Series with a value each minute, and the minute at which the alerts are checked.
struct Case<'a>(&'a [(&'a str, &'a str)], u32);

impl Case<'_> {
    fn assert_fires(&self, alert: &str) {
        self.expect(&[alert]);
    }

    fn assert_quiet(&self) {
        self.expect(&[]);
    }

    fn expect(&self, alerts: &[&str]) {
        let dir = tempfile::tempdir().unwrap();
        let series = self.0.iter().map(|(series, values)| json!({ "series": series, "values": values }));
        let samples =
            alerts.iter().map(|alert| json!({ "labels": format!("{{alertname=\"{alert}\"}}"), "value": 1 }));
        let check = json!({
            "expr": format!("count by (alertname) (ALERTS{{alertstate=\"firing\", alertname=~\"{CHECKED}\"}})"),
            "eval_time": format!("{}m", self.1),
            "exp_samples": samples.collect::<Vec<_>>(),
        });
        // promtool loads at most 10,000 samples, so a case of more than a day has a value each hour.
        let step = if self.1 > 24 * 60 { "1h" } else { "1m" };
        let test = json!({ "interval": step, "input_series": series.collect::<Vec<_>>(), "promql_expr_test": [check] });
        fs::write(dir.path().join("alerts.yml"), super::prometheus_harness::read("prometheus/alerts.yml"))
            .unwrap();
        let file = json!({ "rule_files": ["alerts.yml"], "evaluation_interval": step, "tests": [test] });
        fs::write(dir.path().join("test.yml"), file.to_string()).unwrap();
        match Command::new("promtool").args(["test", "rules", "test.yml"]).current_dir(&dir).output() {
            Ok(output) => assert!(output.status.success(), "{:?} at {}: {output:?}", self.0, self.1),
            Err(_) => test_support::not_installed("promtool"),
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn one_alert_covers_any_overdue_job() {
    let series = [
        ("namingo_job_overdue{job=\"namingo\",instance=\"a\",name=\"some-later-job\"}", "0x9 1x9 0x9"),
        ("namingo_job_overdue{job=\"namingo\",instance=\"b\",name=\"some-later-job\"}", "0x30"),
    ];
    Case(&series, 9).assert_quiet();
    Case(&series, 12).assert_fires("JobOverdue");
    Case(&series, 21).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_week_without_a_scrub_is_noticed_across_restarts() {
    const WEEK: u32 = 7 * 24 * 60;
    let completed = "namingo_state_scrub_completed_timestamp_seconds{job=\"namingo\"}";
    Case(&[(completed, "60x80 0x100")], WEEK + 180).assert_fires("ScrubOverdue");
    Case(&[(completed, "60x80 290000 0x100")], WEEK + 180).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn old_mail_and_refused_mail_are_noticed() {
    let oldest = "namingo_mail_oldest_seconds{job=\"namingo\"}";
    let enabled = "namingo_mail_enabled{job=\"namingo\"}";
    Case(&[(oldest, "176400x9"), (enabled, "1x9")], 5).assert_fires("MailStuck");
    Case(&[(oldest, "600x9"), (enabled, "1x9")], 5).assert_quiet();
    // A registry may do without a mail server.
    Case(&[(oldest, "176400x9"), (enabled, "0x9")], 5).assert_quiet();

    let refused = "namingo_mail_refused{job=\"namingo\"}";
    Case(&[(refused, "1000x60")], 31).assert_fires("MailRefused");
    Case(&[(refused, "1x20 0x40")], 31).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_disk_is_slow_only_if_it_stays_slow() {
    let fast = "namingo_log_fsync_seconds_bucket{le=\"0.01\"}";
    let slow = ("namingo_log_fsync_seconds_bucket{le=\"1\"}", "0+60x20");
    let all = ("namingo_log_fsync_seconds_bucket{le=\"+Inf\"}", "0+60x20");
    Case(&[(fast, "0+60x20"), slow, all], 10).assert_quiet();
    Case(&[(fast, "0+50x20"), slow, all], 10).assert_fires("DiskSlow");

    // Ten slow writes, all in the sixth minute.
    for minute in [6, 10, 11] {
        Case(&[(fast, "0+60x5 350+60x14"), slow, all], minute).assert_quiet();
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_stalled_disk_or_a_stuck_link_is_noticed_if_it_lasts() {
    let disk = [("namingo_disk_stalled{job=\"namingo\"}", "0 1 0 1x5")];
    Case(&disk, 1).assert_quiet();
    Case(&disk, 4).assert_fires("DiskStalled");

    let link = [("namingo_link_stuck{job=\"namingo\",node=\"3\"}", "0 1 0 1x5")];
    Case(&link, 1).assert_quiet();
    Case(&link, 4).assert_fires("LinkStuck");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn withheld_metrics_are_noticed() {
    let withheld = [("namingo_metrics_withheld{job=\"namingo\"}", "0 0 1")];
    Case(&withheld, 1).assert_quiet();
    Case(&withheld, 2).assert_fires("MetricsWithheld");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_log_conflict_is_noticed_at_once() {
    let conflict = [("namingo_log_conflict{job=\"namingo\"}", "0 0 1")];
    Case(&conflict, 1).assert_quiet();
    Case(&conflict, 2).assert_fires("LogConflict");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_overdue_voter_has_its_own_alert_only_while_it_answers() {
    let overdue = ("namingo_voter_overdue_seconds{job=\"namingo\",instance=\"a\",node=\"3\"}", "0+60x5");
    let leader = ("namingo_node_info{job=\"namingo\",instance=\"a\",node=\"1\"}", "1x5");
    let voter = ("namingo_node_info{job=\"namingo\",instance=\"c\",node=\"3\"}", "1x5");
    Case(&[overdue, leader, voter], 3).assert_fires("VoterOverdue");
    Case(&[overdue, leader], 3).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn stalled_writes_are_noticed_across_leaders() {
    let first = ("namingo_writes_stalled{job=\"namingo\",instance=\"a\",cause=\"apply\"}", "0 1 0 0");
    let second = ("namingo_writes_stalled{job=\"namingo\",instance=\"b\",cause=\"apply\"}", "0 0 1 0");
    Case(&[first], 2).assert_quiet();
    Case(&[first, second], 2).assert_fires("WritesStalled");

    let step_asides = [("namingo_raft_step_asides_total{job=\"namingo\"}", "0x4 1x70")];
    Case(&step_asides, 6).assert_fires("LeaderSteppedAside");
    Case(&step_asides, 70).assert_quiet();
}

/// A histogram with 60 samples a minute. `fast` counts those within 10 ms, and the others take up to 8 s.
fn latencies(name: &str, labels: &str, fast: &'static str) -> Vec<(String, &'static str)> {
    let bucket = |le: &str| format!("{name}_bucket{{{labels},le=\"{le}\"}}");
    let count = format!("{name}_count{{{labels}}}");
    vec![(bucket("0.01"), fast), (bucket("8"), "0+60x30"), (bucket("+Inf"), "0+60x30"), (count, "0+60x30")]
}

fn borrowed<'a>(series: &'a [(String, &'a str)]) -> Vec<(&'a str, &'a str)> {
    series.iter().map(|(name, values)| (name.as_str(), *values)).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn slow_commands_are_noticed_unless_a_budget_delays_them() {
    let commands = |verb: &str, fast, throttled| {
        let mut series =
            latencies("namingo_epp_command_seconds", &format!("job=\"namingo\",verb=\"{verb}\""), fast);
        series.push((
            "namingo_registrar_writes_throttled_total{job=\"namingo\",registrar=\"a\"}".into(),
            throttled,
        ));
        series
    };
    Case(&borrowed(&commands("domain:create", "0+30x30", "0x30")), 15).assert_fires("CommandsSlow");
    Case(&borrowed(&commands("domain:create", "0+58x30", "0x30")), 15).assert_quiet();
    Case(&borrowed(&commands("domain:create", "0+30x30", "0+30x30")), 15).assert_quiet();
    Case(&borrowed(&commands("domain:check", "0+30x30", "0+30x30")), 15).assert_fires("CommandsSlow");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn slow_queries_are_noticed_but_no_long_zone_transfers() {
    let queries =
        |service: &str, fast| latencies("namingo_query_seconds", &format!("service=\"{service}\""), fast);
    Case(&borrowed(&queries("rdap", "0+50x30")), 15).assert_fires("QueriesSlow");
    Case(&borrowed(&queries("rdap", "0+59x30")), 15).assert_quiet();
    Case(&borrowed(&queries("dns", "0+50x30")), 15).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn failing_queries_are_noticed_if_they_last() {
    let found = ("namingo_queries_total{service=\"whois\",answer=\"found\"}", "0+1000x20");
    let errors = "namingo_queries_total{service=\"whois\",answer=\"error\"}";
    Case(&[found, (errors, "0+50x20")], 10).assert_fires("QueriesFail");
    Case(&[found, (errors, "0+5x20")], 10).assert_quiet();
    // All come in the sixth minute, as during a restart.
    Case(&[found, (errors, "0x5 500x14")], 6).assert_quiet();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn memory_that_runs_out_is_noticed_where_the_system_tells_it() {
    let resident = ("namingo_resident_memory_bytes{job=\"namingo\"}", "950x10");
    let machine = "namingo_machine_memory_bytes{job=\"namingo\"}";
    Case(&[resident, (machine, "1000x10")], 6).assert_fires("MemoryAlmostFull");
    Case(&[resident, (machine, "2000x10")], 6).assert_quiet();
    Case(&[resident, (machine, "0x10")], 6).assert_quiet();
}
