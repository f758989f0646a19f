//! Runs the queries of `docs/how-to/sql.md` as printed, on a report of the demonstration data. Their totals must equal
//! what the operations behind the panel's figures and the invoices say.
//!
//! The demonstration's clock runs. So the present is read before and after the report, and other figures are of past months.

use crate::interfaces::released_routes::call;
use registry::{Timestamp, billing::Money, types::time::Month};
use serde_json::{Value, json};
use std::{path::Path, process::Command};
use tests::{admin_cli::admin_args, name_servers::are_installed, test_cluster::TestCluster};

const HOW_TO: &str = include_str!("../../../docs/how-to/sql.md");

fn query(file: &Path, sql: &str) -> Vec<Value> {
    let output = Command::new("sqlite3").args(["-json", "-readonly"]).arg(file).arg(sql).output().unwrap();
    assert!(output.status.success() && output.stderr.is_empty(), "{sql}: {output:?}");
    if output.stdout.trim_ascii().is_empty() {
        Vec::new()
    } else {
        serde_json::from_slice(&output.stdout).unwrap()
    }
}

fn ask(cluster: &TestCluster, operation: &str, request: &Value) -> Value {
    let (status, body) = call(cluster, "POST", &format!("/v1/{operation}"), &request.to_string());
    assert_eq!(status, 200, "{operation}: {body}");
    serde_json::from_str(&body).unwrap()
}

fn list(cluster: &TestCluster, operation: &str, request: &Value) -> Vec<Value> {
    serde_json::from_value(ask(cluster, operation, request)).unwrap()
}

fn sum(rows: &[Value], column: &str) -> i64 {
    rows.iter().map(|row| row[column].as_i64().unwrap()).sum()
}

fn money(text: &Value) -> Money {
    Money::parse(text.as_str().unwrap()).unwrap()
}

/// The number of domains, and the open amount of all invoices.
fn present(cluster: &TestCluster) -> [i64; 2] {
    let domains = ask(cluster, "domain/count", &json!({}))["count"].as_i64().unwrap();
    let totals = list(cluster, "money/summary", &json!({}));
    [domains, totals.iter().map(|it| money(&it["open"]).units).sum()]
}

/// The sum of the monthly figures whose names begin like this.
fn figure(rows: &[Value], prefix: &str) -> i64 {
    let all = rows.iter().flat_map(|row| row["figures"].as_object().unwrap());
    all.filter(|(name, _)| name.starts_with(prefix)).map(|(_, count)| count.as_i64().unwrap()).sum()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_queries_agree_with_the_figures_and_the_invoices() {
    if !are_installed(&["sqlite3"]) {
        return;
    }
    let cluster = TestCluster::demo(1);
    let file = cluster.data_dir.join("registry.db");
    let ds = format!("12345 13 2 {:064}", 1);
    admin_args(&cluster, &["domain", "create", "with-ds.example", "--registrar", "alpha", "--ds", &ds]);
    let invoices = list(&cluster, "money/invoices", &json!({}));
    let before = present(&cluster);
    admin_args(&cluster, &["report", "sqlite", file.to_str().unwrap()]);
    let after = present(&cluster);
    assert_eq!(query(&file, "PRAGMA foreign_key_check"), Vec::<Value>::new());

    let queries = HOW_TO.split("```sql\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
    let answers: Vec<Vec<Value>> = queries.map(|sql| query(&file, sql)).collect();
    let [growth, cohorts, shares, dnssec, transfers, expiries, revenue, by_tld, deferred, debts] =
        answers.as_slice()
    else {
        panic!("the page has {} queries", answers.len())
    };

    let totals = [
        (0, sum(shares, "domains")),
        (0, sum(dnssec, "domains")),
        (0, sum(expiries, "domains")),
        (1, sum(debts, "open")),
    ];
    for (n, total) in totals {
        let range = before[n].min(after[n])..=before[n].max(after[n]);
        assert!(range.contains(&total), "{total} is not in {range:?}");
    }
    let signed = query(&file, "SELECT count(DISTINCT domain) AS signed FROM ds_records");
    assert!(sum(dnssec, "signed") > 0 && sum(dnssec, "signed") == sum(&signed, "signed"));
    assert_eq!(sum(cohorts, "registered"), sum(growth, "registered"));
    assert!(sum(cohorts, "renewed") > 0 && sum(transfers, "gained") > 0);
    assert_eq!(sum(transfers, "gained"), sum(transfers, "lost"));
    assert_eq!(sum(by_tld, "revenue"), sum(revenue, "revenue"));
    assert!((1..sum(revenue, "revenue")).contains(&sum(deferred, "deferred_revenue")));

    let at = query(&file, "SELECT at FROM about");
    let last = Month::of(Timestamp::parse(at[0]["at"].as_str().unwrap()).unwrap()).previous().to_string();
    assert_past_months(&cluster, &last, growth, revenue);

    assert!(!invoices.is_empty());
    let stored = query(
        &file,
        "SELECT *, (SELECT sum(quantity * price) FROM invoice_lines WHERE invoice = number) AS lines FROM invoices",
    );
    for invoice in invoices {
        let row = stored.iter().find(|row| row["number"] == invoice["number"]).unwrap();
        for (column, field) in [("net", "net"), ("lines", "net"), ("tax", "tax"), ("total", "total")] {
            assert_eq!(row[column].as_i64(), Some(money(&invoice[field]).units), "{invoice}");
        }
    }
    assert_eq!(sum(debts, "invoiced"), sum(&stored, "total"));
}

fn assert_past_months(cluster: &TestCluster, last: &str, growth: &[Value], revenue: &[Value]) {
    let figures = |month: &Value| list(cluster, "report/figures", &json!({ "month": month }));
    cluster
        .wait_until("the figures of the last month", || figure(&figures(&json!(last)), "total-domains") > 0);
    let is_past = |row: &&Value| row["month"].as_str().unwrap() <= last;
    assert!(growth.iter().filter(is_past).count() > 6 && revenue.iter().filter(is_past).count() > 3);

    for row in growth.iter().filter(is_past) {
        let counted = figures(&row["month"]);
        let columns =
            [("registered", "net-adds"), ("renewed", "net-renews"), ("purged", "deleted-domains-nograce")];
        for (column, prefix) in columns {
            assert_eq!(row[column].as_i64(), Some(figure(&counted, prefix)), "{row}");
        }
    }

    for row in revenue.iter().filter(is_past) {
        let totals = list(cluster, "money/summary", &json!({ "month": row["month"] }));
        let mut amounts = totals.iter().map(|it| money(&it["revenue"]));
        let found = amounts.find(|amount| row["currency"] == amount.currency.as_str());
        assert_eq!(row["revenue"].as_i64(), found.map(|amount| amount.units), "{row}");
    }
}
