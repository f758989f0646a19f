//! Write budgets and the registrars' load, on pages and in `doctor`.

use crate::harness::{Harness, assert_has, assert_lacks, confirm};
use operations::{
    doctor::FindingStatus,
    node_control::{ClusterLoad, RegistrarLoad},
};
use registry::registrar::{LoadCounts, WriteBudget};

/// alpha loops, and beta has only touched its limit.
fn busy_registry() -> Harness {
    let idle = Harness::new();
    let load = |handle: &str, writes: u64, throttled_for_s: u64| {
        let last_minute = LoadCounts { writes, throttled: 1, ..LoadCounts::default() };
        (idle.registrar(handle).0, RegistrarLoad { last_minute, throttled_for_s })
    };
    let registrars = [load("alpha", 987, 120), load("beta", 654, 119)].into();
    Harness::with_load(&ClusterLoad { registrars, missing_nodes: vec![3] })
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_see_the_load_of_all_and_a_registrar_its_own() {
    let harness = busy_registry();
    assert_has(&harness.get("administrator", "/usage").await, &[">987<", ">654<", "its share is missing"]);

    let own = harness.get("beta-owner", "/access").await;
    assert_has(&own, &[">654<", "Unlimited"]);
    assert_lacks(&own, &[">987<"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_set_and_remove_an_exception() {
    let harness = Harness::new();
    for (typed, per_second, shown) in
        [("8", Some(8), "burst of 200"), ("0", Some(0), "Unlimited"), ("", None, "Unlimited")]
    {
        let fields = [("max_writes_per_second", typed), ("reason", "agreed")];
        let review = harness.post("administrator", "/registrars/alpha/update", &fields).await;
        assert_has(&review, &["Write budget"]);
        confirm(&harness, "administrator", &review).await;

        assert_eq!(
            harness.registrar("alpha").1.write_budget,
            per_second.map(|it| WriteBudget::new(it, None))
        );
        assert_has(&harness.get("alpha-owner", "/access").await, &[shown]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_set_the_default_and_only_a_chosen_burst_stays() {
    let harness = Harness::new();
    assert_has(&harness.get("administrator", "/usage").await, &["href=\"/write-budget\""]);
    let edits = [
        (("max_writes_per_second", "20"), 20, 500),
        (("max_writes_per_second", "8"), 8, 200),
        (("max_wait_seconds", "3"), 8, 200),
        (("write_burst", "30"), 8, 30),
        (("max_writes_per_second", "9"), 9, 30),
    ];
    for (approval, (edit, per_second, burst)) in (1..).zip(edits) {
        let review = harness.post("administrator", "/write-budget", &[edit, ("reason", "agreed")]).await;
        confirm(&harness, "administrator", &review).await;
        crate::cases::handling::confirm(
            &harness,
            "finance",
            &format!("/approvals/{approval}"),
            &[("say", "grant")],
        )
        .await;
        assert_eq!(WriteBudget::of_repository(&harness.view()).unwrap(), WriteBudget { per_second, burst });
    }
    assert_eq!(WriteBudget::epp_wait_max_s(&harness.view()).unwrap(), 3);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn doctor_names_who_stays_at_its_limit() {
    let harness = busy_registry();
    let report = operations::doctor::run_doctor(&harness.services, false).await.unwrap();
    let found = report.findings.iter().filter(|finding| finding.check == "write-budget");
    assert_eq!(
        Vec::from_iter(found.map(|finding| (finding.id.as_str(), finding.status))),
        [("write-budget:alpha", FindingStatus::Warning)]
    );
}
