//! What an accountant and a clerk do for a VAT return. The node's clock begins on 15 January 2027.

use crate::{
    billing::{run_line, start},
    run_cli::run_on,
    support::Node,
};
use operations::{
    reports::{REPORT_TABLES, ReportLine, StreamReportRows, TAX_COLUMNS},
    values::TaxPeriod,
};
use registry::{Actor, Command, DAY_MS, SvTrid, Timestamp, tld::TldCreate};
use rusqlite::Connection;
use std::fs;

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part} in {text}");
    }
}

/// The error of a command that must fail. An underscore is a space inside a word.
async fn error_of(node: &Node, line: &str) -> String {
    let words = Vec::from_iter(line.split(' ').map(|word| word.replace('_', " ")));
    let output = run_on(node, &Vec::from_iter(words.iter().map(String::as_str))).await;
    assert_ne!(output.status, 0, "{line}: {}", output.out);
    output.err
}

fn advance_days(node: &Node, days: i64) {
    node.advance_ms(days * DAY_MS);
    node.heartbeat();
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_late_payment_is_taxed_and_reconciled_on_its_day() {
    let node = start().await;
    run_line(&node, "billing seller --vat-at-payment --rate 2026-01-01=21 --rate 2027-01-01=23").await;
    run_line(&node, "billing pay alpha 2420.00_EUR --reference B1 --day 30.12.2026").await;
    let xml = run_line(&node, "billing invoice 2027-000001").await;
    assert_has(
        &xml,
        &["IssueDate>2027-01-15<", "TaxPointDate>2026-12-30<", "StartDate>2026-12-01<", ">420.00<"],
    );
    assert_has(
        &run_line(&node, "billing reconcile 2026-12").await,
        &["posted later", "2026-12-30", "2420.00 EUR"],
    );

    let file = "registrar;amount;currency;reference;day\nbeta;121,00;EUR;B2;2026-12-31 00:30 +01:00\nbeta;123,00;EUR;B3;";
    fs::write(node.data_dir().join("paid.csv"), file).unwrap();
    run_line(&node, "billing pay --file paid.csv").await;
    let quarter = run_line(&node, "billing tax 2026-Q4 --columns tax-date,tax").await;
    assert_eq!(quarter, "tax_date,tax\n2026-12-30,420.00\n2026-12-31,21.00\n");

    for (day, cause) in [("01/02/2027", "ambiguous"), ("2027-12-30", "future"), ("2026-01-14", "a year ago")]
    {
        assert_has(
            &error_of(&node, &format!("billing pay alpha 1.00_EUR --reference B4 --day {day}")).await,
            &[cause],
        );
    }

    run_line(&node, "report sqlite report.db").await;
    let db = Connection::open(node.data_dir().join("report.db")).unwrap();
    let text = |query: &str| db.query_row(query, [], |row| row.get::<_, String>(0)).unwrap();
    let months = text("SELECT group_concat(month, ' ') FROM (SELECT month FROM ledger ORDER BY month)");
    assert_eq!(months, "2026-12 2026-12 2026-12 2026-12 2027-01 2027-01");
    let rows =
        "SELECT group_concat(tax_date || ' ' || tax_rate || ' ' || tax_in_tax_currency, ', ') FROM tax";
    assert_eq!(text(rows), "2026-12-30 2100 42000, 2026-12-31 2100 2100, 2027-01-15 2300 2300");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_statement_has_the_booking_day_of_each_payment() {
    let node = start().await;
    run_line(&node, "billing pay alpha 1.00_EUR --reference B1 --day 2026-12-30").await;
    run_line(&node, "billing pay alpha 2.00_EUR --reference B2").await;
    assert_eq!(
        run_line(&node, "billing statement alpha EUR --columns reference,booked").await,
        "reference,booked\nB2,2027-01-15\nB1,2026-12-30\n"
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_ambiguous_day_in_a_file_of_payments_is_refused() {
    let node = start().await;
    let file = "registrar,amount,currency,reference,booking date\n\
        alpha,1.00,EUR,B1,2026-12-30\nalpha,2.00,EUR,B2,01/02/2027";
    fs::write(node.data_dir().join("paid.csv"), file).unwrap();

    let error = error_of(&node, "billing pay --file paid.csv").await;
    assert_has(&error, &["paid.csv:3", "or remove the column of days", "Nothing was posted"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_month_that_is_paid_before_its_close_keeps_its_tax() {
    let node = start().await;
    run_line(&node, "billing seller --vat-at-payment").await;
    advance_days(&node, 60);
    run_line(&node, "billing adjust alpha -1000.00_EUR --reason fee").await;
    advance_days(&node, 16);
    run_line(&node, "billing pay alpha 1210.00_EUR --reference B1").await;
    run_line(&node, "billing close 2027-03").await;

    assert_eq!(run_line(&node, "billing tax 2027-Q1 --columns net,tax").await, "net,tax\n1000.00,210.00\n");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sqlite_has_the_columns_of_the_export_if_the_request_asks_for_tax() {
    let table = REPORT_TABLES.iter().find(|table| table.name == "tax").unwrap();
    assert!(Vec::from_iter(table.columns.iter().map(|column| column.name)).starts_with(&TAX_COLUMNS));

    let node = start().await;
    run_line(&node, "billing seller --vat-at-payment").await;
    run_line(&node, "billing pay alpha 121.00_EUR --reference B1").await;
    let request: StreamReportRows = serde_json::from_str(r#"{"billing": true, "periods": true}"#).unwrap();
    let mut bytes = Vec::new();
    let streamed = node.client.stream(&request, |chunk| {
        bytes.extend_from_slice(chunk);
        Ok(())
    });
    streamed.await.unwrap();
    for line in String::from_utf8(bytes).unwrap().lines() {
        match serde_json::from_str::<ReportLine<'_>>(line).unwrap() {
            ReportLine::Layout(layout) => assert_eq!(layout.last().unwrap(), "invoice_lines.tax_rate"),
            ReportLine::Row(table, _) => assert_ne!(table, "tax"),
            _ => {}
        }
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_period_is_read_as_people_write_it() {
    let read = |text: &str| TaxPeriod::parse(text).map(|period| period.to_string());
    for text in ["2027-Q1", "2027q1", "Q1 2027", "q1/2027", " 2027 \u{2013} Q1 "] {
        assert_eq!(read(text).as_deref(), Some("2027-Q1"), "{text}");
    }
    assert_eq!(
        [read("3/2027"), read("2027-12"), read("2027")].map(Option::unwrap),
        ["2027-03", "2027-12", "2027"]
    );
    for text in ["", "Q1", "27-Q1", "2027-Q5", "2027-Q0", "2027-13", "2027-03-01", "2026-2027", "202703"] {
        assert_eq!(read(text), None, "{text}");
    }
    for (now, quarter) in [("2027-01-01", "2026-Q4"), ("2027-06-30", "2027-Q1")] {
        assert_eq!(TaxPeriod::quarter_before(Timestamp::parse(now).unwrap()).to_string(), quarter);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_shows_its_exchange_rate_and_an_unusual_one_is_refused() {
    let node = start().await;
    run_line(&node, "billing seller --currency EUR").await;
    run_line(&node, "billing account alpha USD").await;
    for _ in 0..2 {
        run_line(&node, "billing adjust alpha -330.00_USD --reason fee").await;
        advance_days(&node, 31);
    }
    let incomplete = run_on(&node, &["billing", "tax", "2027-Q1"]).await;
    assert_has(&incomplete.err, &["not over yet", "2027-01 is not closed", "2027-02 is not closed"]);

    let closed = run_line(&node, "billing close 2027-01 --rate USD=0.9217").await;
    assert_has(&closed, &["1 USD = 0.9217 EUR", "63.87 EUR"]);
    assert_has(&run_line(&node, "billing invoice 2027-000001").await, &["1 USD = 0.9217 EUR"]);
    for (rate, tax, is_unusual) in
        [("1.085", "75.19", true), ("9217", "638738.10", true), ("0.93", "64.45", false)]
    {
        let draft = run_line(&node, &format!("billing close 2027-02 --rate USD={rate} --dry-run")).await;
        assert_has(&draft, &[&format!("1 USD = {rate} EUR"), &format!("{tax} EUR")]);
        assert_eq!(draft.contains("far from the last rate, 1 USD = 0.9217 EUR"), is_unusual, "{draft}");
    }
    let inverse = "billing close 2027-02 --rate USD=1.085";
    assert_has(&error_of(&node, inverse).await, &["far from the last rate", "--force"]);
    assert_has(&run_line(&node, &format!("{inverse} --force")).await, &["2027-000002", "75.19 EUR"]);

    let row = "2027-000001,invoice,2027-01-31,2027-03-18,,,alpha,alpha,NL,,S,standard rate,21.00,USD,330.00,69.30,0.9217,\
        EUR,304.16,63.87";
    assert_eq!(run_line(&node, "billing tax 2027-01").await, format!("{}\n{row}\n", TAX_COLUMNS.join(",")));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sqlite_has_every_value_of_the_csv_file() {
    let node = start().await;
    run_line(&node, "billing seller --currency EUR").await;
    run_line(&node, "registrar update alpha --name Alpha_BV").await;
    run_line(&node, "billing account alpha JPY").await;
    for (month, amount) in [("2027-01", -33_000), ("2027-02", 11_000)] {
        run_line(&node, &format!("billing adjust alpha {amount}_JPY --reason fee")).await;
        advance_days(&node, 31);
        run_line(&node, &format!("billing close {month} --rate JPY=0.0061")).await;
    }
    let correction = serde_json::json!({"number": "2027-000001", "vat_id": "NL123456789B01"});
    node.request::<operations::billing::CorrectInvoice>(correction).await;

    // SQLite has whole numbers: hundredths of a percent, and each currency's smallest unit.
    let csv = run_on(&node, &["billing", "tax", "2027-Q1"]).await.out;
    let mut expected = Vec::new();
    for line in csv.lines().skip(1) {
        let mut cells = Vec::from_iter(line.split(',').map(str::to_owned));
        for (cell, column) in cells.iter_mut().zip(TAX_COLUMNS) {
            if column == "tax_rate" || column.ends_with("_in_tax_currency") {
                *cell = cell.replace('.', "");
            }
        }
        expected.push(format!("{},0,2", cells.join(",")));
    }
    assert_eq!(expected.len(), 2, "{csv}");

    run_line(&node, "report sqlite report.db").await;
    let db = Connection::open(node.data_dir().join("report.db")).unwrap();
    let table = REPORT_TABLES.iter().find(|table| table.name == "tax").unwrap();
    let cells = Vec::from_iter(table.columns.iter().map(|column| format!("ifnull({}, '')", column.name)));
    let mut query =
        db.prepare(&format!("SELECT {} FROM tax ORDER BY number", cells.join(" || ',' || "))).unwrap();
    let rows = query.query_map([], |row| row.get::<_, String>(0)).unwrap();
    assert_eq!(Vec::from_iter(rows.map(Result::unwrap)), expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_account_warns_and_can_be_closed() {
    let node = start().await;
    let prices = ["EUR", "USD"].map(|code| {
        format!(
            "{{ currency = '{code}', create = '9.00', renew = '9.00', transfer = '9.00', restore = '9.00' }}"
        )
    });
    let file = format!("zone = 'aa'\ncurrencies = ['EUR', 'USD']\nprice = [{}]", prices.join(", "));
    let create = TldCreate {
        name: "aa".into(),
        roid_suffix: "AA".into(),
        policy: operations::tld::read_policy(&file).policy,
    };
    let svtrid = SvTrid { node: 7, boot: 7, seq: 1 };
    node.backend.run(Command::TldCreate(Box::new(create)), Actor::operator("test"), svtrid).unwrap();
    node.create_registrars(&["gamma"]).await;
    assert!(!run_line(&node, "billing account gamma USD --limit 500.00").await.contains("Warning"));
    assert!(!run_line(&node, "billing account alpha USD").await.contains("Warning"));

    fs::write(
        node.data_dir().join("bank.csv"),
        "date,amount,currency,description\n2027-01-14,50.00,EUR,gamma",
    )
    .unwrap();
    run_line(&node, "billing import bank.csv").await;
    for line in ["billing assign 1 gamma", "billing pay gamma 50.00_EUR --reference B1"] {
        assert_has(&error_of(&node, line).await, &["gamma pays in USD", "Convert the amount", "(not_found)"]);
    }

    for flag in [" --dry-run", ""] {
        let opened = run_line(&node, &format!("billing account gamma EUR{flag}")).await;
        assert_has(&opened, &["gamma will pay in EUR instead of USD for .aa", "0.00 EUR is available"]);
    }
    assert!(!run_line(&node, "billing account gamma EUR --limit 5.00").await.contains("Warning"));
    for flag in [" --dry-run", ""] {
        let closed = run_line(&node, &format!("billing close-account gamma EUR{flag}")).await;
        assert_has(&closed, &["gamma will pay in USD instead of EUR for .aa", "500.00 USD is available"]);
    }
    assert_has(&run_line(&node, "billing account gamma EUR --dry-run").await, &["state closed -> open"]);
    assert_has(&run_line(&node, "billing accounts gamma").await, &["The account of gamma in EUR is closed."]);
    assert_has(&error_of(&node, "billing close-account gamma USD").await, &["(last_account)"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_manuals_recipe_writes_off_a_debt() {
    let node = start().await;
    run_line(&node, "billing adjust alpha -1000.00_EUR --reason fee").await;
    advance_days(&node, 31);
    run_line(&node, "billing close 2027-01").await;
    advance_days(&node, 31);
    assert_has(&run_line(&node, "billing invoices --unpaid").await, &["overdue", "1210.00 EUR"]);

    let section =
        include_str!("../../../docs/how-to/payments.md").split_once("## Write off a debt").unwrap().1;
    let recipe = section.split_once("\n## ").unwrap().0;
    for line in recipe.lines().filter_map(|line| line.trim().strip_prefix("namingo-admin ")) {
        let words = shlex::split(line).unwrap();
        let output = run_on(&node, &Vec::from_iter(words.iter().map(String::as_str))).await;
        assert_eq!(output.status, 0, "{line}: {}", output.err);
        advance_days(&node, 31);
    }

    assert!(!run_line(&node, "billing invoices --unpaid").await.contains("2027-"));
    assert_has(&run_line(&node, "billing accounts alpha --json").await, &["\"balance\": \"0.00 EUR\""]);
    assert_eq!(run_line(&node, "billing tax 2027-03 --columns net,tax").await, "net,tax\n-1000.00,-210.00\n");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_pasted_iban_is_checked_as_an_iban() {
    let node = start().await;
    for pasted in ["IBAN_NL91_ABNA_0417_1643_00", "iban:_nl91abna0417164300", "NL-91-ABNA-0417-1643-00"] {
        run_line(&node, &format!("billing seller --bank-account EUR={pasted} --bic BIC_ABNANL2A")).await;
        assert_has(&run_line(&node, "billing seller").await, &["EUR NL91ABNA0417164300 ABNANL2A"]);
    }
    for (wrong, cause) in [
        ("IBAN_NL91_ABNA_0417_1643_01", "check digits of the IBAN"),
        ("NL91_ABNA_0417_1643_00_more", "have 18 characters"),
        ("NL9I_ABNA_0417_1643_00", "looks like an IBAN"),
        ("NK91_ABNA_0417_1643_00", "looks like an IBAN"),
        ("Account_NL91ABNA0417164300", "looks like an IBAN"),
        ("1._NL91ABNA0417164300", "looks like an IBAN"),
    ] {
        assert_has(&error_of(&node, &format!("billing seller --bank-account EUR={wrong}")).await, &[cause]);
    }
    for national in ["123456789", "19-2000145399/0800", "X0542811101000000123456"] {
        run_line(&node, &format!("billing seller --bank-account USD={national}")).await;
        assert_has(&run_line(&node, "billing seller").await, &[national]);
    }
}
