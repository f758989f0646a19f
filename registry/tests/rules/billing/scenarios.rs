//! Runs the billing scenarios through the rules.

pub use crate::scenario_runner::billing::{policy, seller};
use crate::{
    fixture::*,
    scenario_runner::billing::{FILE, money, run_scenario},
};
use registry::{RegistrarId, engine::event::EventKey};
use std::panic::{AssertUnwindSafe, catch_unwind};
use toml::Table;

#[test]
fn billing_scenarios_pass() {
    let text = std::fs::read_to_string(FILE).unwrap();
    let file: Table = text.parse().unwrap();
    let stories = file["scenario"].as_array().unwrap();
    let mut failed = Vec::new();
    for scenario in stories {
        if catch_unwind(AssertUnwindSafe(|| run_scenario(Fixture::new(), scenario, &file["profile"], |_| {})))
            .is_err()
        {
            failed.push(scenario["id"].as_str().unwrap());
        }
    }
    println!("{} stories of money were played", stories.len());
    assert!(failed.is_empty() && !stories.is_empty(), "{} stories failed: {failed:?}", failed.len());
}

#[test]
fn accounts_lead_to_their_entries() {
    let fixture = Fixture::new();
    let euro = money("10.00 EUR");
    fixture.operate(set_account("alpha", euro.currency, None));
    for n in 1..=3 {
        fixture.operate(record_payment("alpha", euro, &format!("bank-{n}")));
    }
    let view = fixture.view();
    let all: Vec<_> = registry::billing::entries(&view, RegistrarId(3), euro.currency, None)
        .map(|entry| entry.unwrap())
        .collect();
    let references: Vec<_> = all.iter().map(|posted_entry| &*posted_entry.entry.reference).collect();
    assert_eq!(references, ["bank-3", "bank-2", "bank-1"]);
    let from: Option<EventKey> = all[0].entry.previous;
    assert_eq!(registry::billing::entries(&view, RegistrarId(3), euro.currency, from).count(), 2);
}
