//! The cases in ICANN's order. Later ones depend on earlier ones.

mod check_commands;
pub(crate) mod connection;
mod consistency;
mod contacts;
pub(crate) mod domain_create;
mod domain_lifecycle;
mod domain_update;
mod greeting;
mod hosts;
pub(crate) mod idn;
mod login;
mod subordinate_hosts;
pub(crate) mod trademarks;

pub(crate) use greeting::is_epp_extension;

use crate::{
    detect_tld_settings::TldUnderTest,
    harness::Harness,
    input_parameters::RstInputs,
    report::{Finding, RstReport, TestResult},
};
use std::{collections::BTreeMap, sync::LazyLock};

type Case = (&'static str, fn(&mut Harness<'_>) -> TestResult);

/// Cases about the whole service. The others run for every TLD.
const SERVICE: [Case; 3] =
    [("epp-01", connection::connection), ("epp-02", greeting::greeting), ("epp-03", login::login)];

const PER_TLD: [Case; 23] = [
    ("epp-04", check_commands::domains),
    ("epp-05", check_commands::hosts),
    ("epp-06", check_commands::contacts),
    ("epp-07", contacts::create),
    ("epp-08", contacts::access),
    ("epp-09", contacts::update),
    ("epp-10", contacts::delete),
    ("epp-11", hosts::create),
    ("epp-12", hosts::access),
    ("epp-13", hosts::update),
    ("epp-14", domain_create::create),
    ("epp-15", consistency::integrity),
    ("epp-16", domain_update::update),
    ("epp-17", consistency::consistency),
    ("epp-18", domain_lifecycle::renew),
    ("epp-19", domain_lifecycle::transfer),
    ("epp-20", domain_lifecycle::reject),
    ("epp-21", domain_lifecycle::delete),
    ("epp-23", subordinate_hosts::rename),
    ("epp-24", hosts::delete),
    ("epp-25", subordinate_hosts::subordinate_of_other_registrar),
    ("epp-26", subordinate_hosts::wide_glue),
    ("epp-27", subordinate_hosts::without_glue),
];

/// They also run for every TLD, and are the only ones for a TLD without ASCII names.
const IDN: [Case; 2] = [("idn-01", idn::labels), ("idn-02", idn::ascii)];

/// These run in TLDs of their own: the second in a sunrise, the others in a claims period.
const TRADEMARKS: [Case; 3] = [
    ("minimumRPMs-01", trademarks::claims_check),
    ("minimumRPMs-02", trademarks::sunrise_create),
    ("minimumRPMs-03", trademarks::claims_create),
];

static SUMMARIES: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let mut reader = csv::Reader::from_reader(include_str!("../../data/epp-cases.csv").as_bytes());
    let rows = reader.records().filter_map(Result::ok);
    rows.map(|row| (row[0].to_owned(), row[1].to_owned())).collect()
});

/// Every case with its summary.
pub fn all() -> impl Iterator<Item = (&'static str, &'static str)> {
    let ids = SERVICE.iter().chain(&PER_TLD).chain(&IDN).chain(&TRADEMARKS).map(|(id, _)| *id);
    ids.map(|id| (id, SUMMARIES.get(id).map_or("", String::as_str)))
}

/// Runs the selected cases. Calls `on_finding` with every finding as soon as there is one.
pub fn run(inputs: &RstInputs, on_finding: &mut dyn FnMut(&Finding)) -> RstReport {
    let mut harness = Harness::new(inputs, on_finding);
    let is_wanted = |id: &str| inputs.cases.is_empty() || inputs.cases.iter().any(|case| case == id);

    harness.case("epp-01", connection::connect_all);
    if harness.addresses() == 0 {
        return harness.finish();
    }

    for (id, case) in SERVICE.into_iter().filter(|(id, _)| is_wanted(id)) {
        harness.case(id, case);
    }

    for zone in &inputs.tlds {
        let ascii_cases = PER_TLD.into_iter().filter(|_| !inputs.idn.only.contains(zone));
        let cases: Vec<_> = ascii_cases.chain(IDN).filter(|(id, _)| is_wanted(id)).collect();
        if !cases.is_empty() {
            run_in_tld(&mut harness, zone, &cases);
        }
    }

    let claims = inputs.trademarks.claims_tld.as_ref();
    let sunrise = inputs.trademarks.sunrise.as_ref().map(|sunrise| &sunrise.tld);
    for ((id, case), tld) in TRADEMARKS.into_iter().zip([claims, sunrise, claims]) {
        match tld {
            _ if !is_wanted(id) => {}
            Some(tld) => run_in_tld(&mut harness, tld, &[(id, case)]),
            None => harness.case(id, |harness| {
                harness.skip("trademarks", "no TLD was declared for this launch phase");
                Ok(())
            }),
        }
    }

    harness.finish()
}

fn run_in_tld(harness: &mut Harness<'_>, tld: &str, cases: &[Case]) {
    harness.case("forms", |harness| {
        let result = harness.discover_settings(tld);
        if result.is_err() {
            harness.tld.settings = None;
        }
        result
    });
    if harness.tld.settings.is_some() {
        for &(id, case) in cases {
            harness.case(id, case);
        }
    }
    harness.tld = TldUnderTest::default();
}
