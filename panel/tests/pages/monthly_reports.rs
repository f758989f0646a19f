//! The page of monthly figures, and the preview of ICANN's reports.

use crate::{
    billing::payments::advance_days,
    harness::{Harness, assert_has, assert_lacks, confirm},
};
use registry::{Actor, Command, reports, tld::Policy};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_see_a_months_figures_and_enter_those_of_dns() {
    let harness = Harness::new();
    advance_days(&harness, 32);
    harness.run_ok(&Actor::System, Command::Tick { limit: 500 });
    for count in reports::next_counts(&harness.view()).unwrap().0 {
        harness.run_ok(&Actor::System, Command::FiguresCount(Box::new(count)));
    }
    let path = "/reports/example/2026-01";
    assert_has(&harness.get("finance", "/reports").await, &["Jan 2026", "Names of alpha"]);
    assert_has(&harness.get("finance", "/reports?as=csv").await, &["example,alpha,1,0,1,0,"]);
    assert_has(&harness.get("finance", path).await, &["?form=dns"]);
    assert_has(&harness.get("finance", &format!("{path}?form=dns")).await, &["name=\"provider\""]);

    let form = |answered| {
        let udp = [("provider", "Quay"), ("udp_received", "1,200,000"), ("udp_responded", answered)];
        [&udp[..], &[("tcp_received", "9"), ("tcp_responded", "8")]].concat()
    };
    for wrong in ["1200001", "1.5", ""] {
        assert_eq!(
            harness.post("finance", &format!("{path}/dns"), &form(wrong)).await.status,
            422,
            "{wrong}"
        );
    }
    confirm(&harness, "finance", &harness.post("finance", &format!("{path}/dns"), &form("7")).await).await;
    let file = harness.get("finance", &format!("{path}?as=activity")).await;
    assert!(file.headers["content-disposition"].contains("example-activity-202601.csv"));
    assert!(file.text.starts_with("operational-registrars,"), "{}", file.text);
    assert_has(&file, &["\r\n2,CZDS,,,,1200000,7,9,8,"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn icann_is_linked_only_for_a_tld_that_needs_it() {
    let harness = Harness::new();
    let figures = "/reports?month=2026-01";
    assert_lacks(&harness.get("finance", figures).await, &["ICANN reports"]);
    assert_lacks(&harness.get("administrator", "/cases").await, &[crate::duties::TAB]);
    assert_eq!(harness.get("administrator", "/duties").await.status, 200);

    harness.create_tld("brand", Policy { icann: true, ..Policy::default() });
    let page = harness.get("finance", figures).await;
    assert_has(&page, &["/reports/brand/2026-01"]);
    assert_lacks(&page, &["/reports/example/2026-01"]);
    assert_has(&harness.get("administrator", "/cases").await, &[crate::duties::TAB]);
}
