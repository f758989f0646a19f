//! The inbox's figures after a story of two years, worked out by hand.

use crate::harness::{Harness, TestResponse, add_user, assert_has};
use registry::{
    Actor, Command, Timestamp,
    auth::Role,
    billing::{self, ExchangeRates, ManualEntry, Money},
    domain::DomainDelete,
    reports,
    types::time::Month,
};

const POLICY: &str = "zone = 'aa'\ncurrencies = ['EUR']\n\
    price = [{ currency = 'EUR', create = '20.00', renew = '10.00', transfer = '10.00', restore = '40.00' }]";

/// Does what the leader's jobs do, and then issues the invoices of the months that have ended.
fn go_to(harness: &Harness, date: &str) {
    let mut month = Month::of(harness.now());
    harness.advance(Timestamp::parse(date).unwrap().0 - harness.now().0);
    harness.run_ok(&Actor::System, Command::Tick { limit: 500 });
    for count in reports::next_counts(&harness.view()).unwrap().0 {
        harness.run_ok(&Actor::System, Command::FiguresCount(Box::new(count)));
    }

    while month < Month::of(harness.now()) {
        for closing in billing::prepare_month_end(&harness.view(), month, &ExchangeRates::new()).unwrap() {
            harness.operate(Command::MonthClose(Box::new(closing)));
        }
        month = month.next();
    }
}

fn figure<'p>(page: &'p TestResponse, key: &str) -> &'p str {
    let stat = page.text.split_once(&format!("data-stat=\"{key}\"")).expect(key).1;
    stat.split_once("<dd>").unwrap().1.split('<').next().unwrap().trim()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn half_of_the_names_are_deleted_early_and_one_charge_is_partly_refunded() {
    let harness = Harness::empty();
    let staff = Actor::operator("test").with_reason("agreed");
    harness.set_seller();
    harness.create_tld("aa", operations::tld::read_policy(POLICY).policy);
    harness.add_registrar("alpha");
    let create = |n: u8| harness.operate(Harness::create_domain(&format!("name{n}.aa"), "alpha"));
    let delete = |n: u8| {
        harness.run_ok(
            &staff,
            Command::DomainDelete(DomainDelete { name: format!("name{n}.aa"), cltrid: None }),
        );
    };

    // The eleventh name is a typo, and counts nowhere.
    go_to(&harness, "2026-01-10");
    (1..=11).for_each(create);
    delete(11);
    go_to(&harness, "2026-11-06");
    (1..=5).for_each(delete);
    go_to(&harness, "2027-01-11");

    go_to(&harness, "2027-12-20");
    create(12);
    let corrects = Some(harness.domain("name12.aa").graces[0].charge);
    let money = Money::parse("3.00 EUR").unwrap();
    harness.run_ok(
        &staff,
        Command::ManualEntry(ManualEntry { registrar: "alpha".into(), money, corrects, invoice: None }),
    );

    harness.operate(add_user("auditor", Role::Auditor, None));
    harness.log_in("auditor", 1);
    let inbox = harness.get("auditor", "/").await;
    let figures = ["domains", "renewal-rate", "revenue", "open"].map(|key| figure(&inbox, key));
    // 5 + 1 names; 5 of 10 renewed; 20.00 - 3.00; (10 * 20.00 + 5 * 10.00) * 1.21.
    assert_eq!(figures, ["6", "50.0%", "17.00", "302.50"]);

    let tab = harness.get("auditor", "/domains/name12.aa?tab=billing").await;
    assert_has(&tab, &["Refund", "+3.00 EUR", "20.00 EUR"]);
}
