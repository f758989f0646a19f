//! The page of the cluster: drills, backups, jobs and elections.

use crate::harness::{Harness, assert_has, assert_lacks};

#[tokio::test]
async fn drill_needs_preview_and_step_up() {
    let harness = Harness::new();
    let kind = [("kind", "kill-leader")];
    let preview = harness.get("operator", "/cluster/drill?kind=kill-leader").await;
    assert!(preview.text.contains("Automatic"), "{}", preview.text);
    assert!(!harness.get("operator", "/cluster").await.text.contains("Last drill:"), "a plan does nothing");
    assert_eq!(harness.post("operator", "/cluster/drill", &kind).await.location, "/cluster#drill");
    let result = harness.get("operator", "/cluster").await;
    for text in ["Last drill:", "the fault begins", "1.012 s", "passed"] {
        assert!(result.text.contains(text), "no {text} in {}", result.text);
    }
    harness.advance(6 * 60_000);
    for (path, back) in
        [("/cluster/drill", "/cluster/drill?kind=kill-leader"), ("/cluster/leader", "/cluster/leader")]
    {
        let proof = harness.post("operator", path, &kind).await;
        let returns = proof.text.contains(&format!("name=\"to\" value=\"{back}\""));
        assert!(returns && proof.text.contains("action=\"/prove\""), "{}", proof.text);
    }
    assert_eq!(harness.post("auditor", "/cluster/drill", &kind).await.status, 403);
}

#[tokio::test]
async fn cluster_page_shows_age_of_last_backup() {
    let harness = Harness::new();
    harness.advance(10 * 60_000);
    let page = harness.get("operator", "/cluster").await;
    for text in ["10 minutes ago", "1 Jan 2026, 00:00, 5 MiB"] {
        assert!(page.text.contains(text), "no {text} in {}", page.text);
    }
}

#[tokio::test]
async fn an_overdue_job_is_shown_with_its_last_success_and_error() {
    let page = Harness::new().get("operator", "/cluster").await;
    let (_, jobs) = page.text.split_once("Background jobs").unwrap();
    for text in ["overdue", "31 Dec 2025, 23:00", "is silent", "1 Jan 2026, 00:00", "Node 2 did not report"] {
        assert!(jobs.contains(text), "no {text} in {jobs}");
    }
    assert!(!jobs.contains("<mx.example>"), "the error is text");
}

#[tokio::test]
async fn cluster_page_shows_elections() {
    let page = Harness::new().get("operator", "/cluster").await;
    for text in ["Recent elections", "current leader", "5 hours"] {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

#[tokio::test]
async fn cluster_page_shows_stopped_jobs() {
    let harness = Harness::new();
    let page = harness.get("administrator", "/cluster").await;
    assert_has(&page, &["add name servers"]);
    assert_lacks(&page, &["restore-hold resume"]);
    harness.run_ok(
        &registry::Actor::System,
        registry::Command::RestoreHold(registry::cluster::restore_hold::RestoreHold { is_on: true }),
    );
    assert!(harness.get("administrator", "/cluster").await.text.contains("restore-hold resume"));
}
