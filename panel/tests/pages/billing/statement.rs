//! A statement's page, the pages of its rows and its CSV agree with the ledger.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, assert_has},
};
use proptest::prelude::*;
use registry::{
    Actor, Command, MINUTE_MS,
    billing::{self, Currency, ManualEntry, ManualEntryBatch, Money, PostedEntry, RecordPayment},
    domain::DomainDelete,
    types::time::Month,
};
use std::collections::BTreeMap;

const USER: &str = "alpha-accountant";

fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

/// This month's entries, newest first.
fn ledger(harness: &Harness) -> Vec<PostedEntry> {
    billing::entries(&harness.view(), harness.registrar("alpha").0, euro(), None)
        .map(Result::unwrap)
        .take_while(|posted| Month::of(posted.at()) == Month::of(harness.now()))
        .collect()
}

fn play(harness: &Harness, number: usize, step: u8) {
    let staff = Actor::operator("test").with_reason("a wrong price");
    let money = |units| Money { units, currency: euro() };
    let command = match step {
        0 | 1 => Harness::create_domain(&format!("name-{number}.shop"), "alpha"),
        2 => Command::DomainDelete(DomainDelete {
            name: format!("name-{}.shop", number.saturating_sub(1)),
            cltrid: None,
        }),
        3 => Command::RecordPayment(RecordPayment {
            registrar: "alpha".into(),
            money: money(500),
            reference: format!("B{number}"),
            day: None,
        }),
        4 => {
            let charges = ledger(harness).into_iter().filter(PostedEntry::is_charge).take(2);
            let refund = |it: PostedEntry| ManualEntry {
                registrar: "alpha".into(),
                money: money(100),
                corrects: it.entry.charge,
                invoice: None,
            };
            Command::ManualEntryBatch(ManualEntryBatch { entries: charges.map(refund).collect() })
        }
        _ => return harness.advance(MINUTE_MS),
    };
    harness.run(&staff, command);
}

/// The link and the amounts in cents of each row of a page's first table, without the headings of days.
fn rows(page: &str) -> Vec<(String, Vec<i64>)> {
    let body = page.split("<tbody>").nth(1).unwrap().split("</tbody>").next().unwrap();
    let row = |row: &str| {
        let link = row.split("href=\"").nth(1).and_then(|rest| rest.split('"').next()).unwrap_or_default();
        let cells =
            row.split("</td>").filter_map(|cell| cell.rsplit('>').next()).filter(|text| text.contains('.'));
        let cents = cells.filter_map(|text| text.replace('−', "-").replace([',', '.'], "").parse().ok());
        (link.replace("&#38;", "&").replace("&amp;", "&"), cents.collect())
    };
    body.split("<tr").skip(1).filter(|row| !row.starts_with(" class=\"day\"")).map(row).collect()
}

async fn compare(harness: &Harness) {
    let ledger = ledger(harness);
    let oldest = &ledger.last().unwrap().entry;

    let mut balance = ledger[0].entry.balance;
    let mut opened = Vec::new();
    for (link, cents) in rows(&harness.get(USER, "/account").await.text) {
        assert_eq!(cents[1], balance, "{link}");
        balance -= cents[0];
        let amounts =
            Vec::from_iter(rows(&harness.get(USER, &link).await.text).into_iter().map(|(_, it)| it[0]));
        assert_eq!(amounts.iter().sum::<i64>(), cents[0], "{link}");
        opened.extend(amounts);
    }
    assert_eq!(balance, oldest.balance - oldest.money.units);
    let mut posted = Vec::from_iter(ledger.iter().map(|it| it.entry.money.units));
    opened.sort_unstable();
    posted.sort_unstable();
    assert_eq!(opened, posted);

    let file = harness.get(USER, "/account?as=csv").await.text;
    let lines: Vec<BTreeMap<String, String>> =
        csv::Reader::from_reader(file.as_bytes()).deserialize().map(Result::unwrap).collect();
    assert_eq!(lines.len(), ledger.len());
    for (line, PostedEntry { entry, .. }) in lines.iter().zip(&ledger) {
        let amounts = [entry.money.units, entry.balance].map(|units| euro().format_amount(units));
        assert_eq!([line["amount"].clone(), line["balance"].clone()], amounts);
        if entry.charge.is_some() && entry.money.units > 0 {
            assert!(line["domain"].contains('.') && !line["reason"].is_empty(), "{line:?}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]

    #[test]
    #[ignore = "slow: run with tests/run --all"]
    fn the_page_and_the_csv_agree_with_the_ledger(steps in prop::collection::vec(0_u8..6, 4..24)) {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
            let harness = with_shop();
            for (number, step) in steps.into_iter().enumerate() {
                play(&harness, number, step);
            }
            compare(&harness).await;
        });
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_refund_names_its_domain_and_reason() {
    let harness = with_shop();
    play(&harness, 0, 4);
    let (link, _) = rows(&harness.get(USER, "/account").await.text).remove(0);
    assert_has(&harness.get(USER, &link).await, &["other.shop", "sale-b.shop", "a wrong price"]);
    assert_eq!(harness.get("beta-accountant", &link).await.status, 404);
}
