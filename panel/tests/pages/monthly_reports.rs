//! The page of monthly figures, and the preview of ICANN's reports.

use crate::{
    harness::{Harness, assert_has, confirm},
    payments::advance_days,
};
use registry::{Actor, Command, reports};

#[tokio::test]
async fn staff_see_a_months_figures_and_enter_those_of_dns() {
    let harness = Harness::new();
    advance_days(&harness, 32);
    harness.run_ok(&Actor::System, Command::Tick { limit: 500 });
    for count in reports::next_counts(&harness.view()).unwrap().0 {
        harness.run_ok(&Actor::System, Command::FiguresCount(Box::new(count)));
    }
    let path = "/reports/example/2026-01";
    assert_has(&harness.get("finance", "/reports").await, &["Jan 2026", "Names of alpha", path]);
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
