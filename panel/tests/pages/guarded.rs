//! What is guarded beyond a permission: personal data, and faults on purpose.

use crate::kit::Kit;

#[tokio::test]
async fn staff_read_personal_data_for_a_reason_that_the_journal_keeps() {
    let kit = Kit::new();
    let (page, look) = ("/contacts/alpha-owner", "/contacts/alpha-owner/look");
    for who in ["support", "abuse", "administrator"] {
        let hidden = kit.get(who, page).await;
        assert!(hidden.text.contains(look) && !hidden.text.contains("person@alpha.test"), "{who}");
        let refused = kit.post(who, look, &[("reason", " ")]).await;
        assert!(refused.status == 422 && !refused.text.contains("person@alpha.test"), "{who}");
        let reason = format!("complaint of {who}");
        let open = kit.post(who, look, &[("reason", &reason)]).await;
        assert!(open.status == 200 && open.text.contains("person@alpha.test"), "{who}: {}", open.text);
        let journal = kit.get("auditor", "/journal?q=alpha-owner").await;
        assert!(journal.text.contains(&reason), "{who}: {}", journal.text);
    }
    for who in ["operator", "auditor", "alpha-owner"] {
        assert_eq!(kit.post(who, look, &[("reason", "curious")]).await.status, 403, "{who}");
    }
}

#[tokio::test]
async fn a_drill_is_read_first_and_needs_a_fresh_code() {
    let kit = Kit::new();
    let kind = [("kind", "kill-leader")];
    let plan = kit.get("operator", "/cluster/drill?kind=kill-leader").await;
    assert!(plan.text.contains("By itself"), "{}", plan.text);
    assert!(!kit.get("operator", "/cluster").await.text.contains("Last drill:"), "a plan does nothing");
    assert_eq!(kit.post("operator", "/cluster/drill", &kind).await.to, "/cluster#drill");
    let result = kit.get("operator", "/cluster").await;
    for text in ["Last drill:", "the fault begins", "1.012 s", "passed"] {
        assert!(result.text.contains(text), "no {text} in {}", result.text);
    }
    kit.pass(6 * 60_000);
    for (path, back) in
        [("/cluster/drill", "/cluster/drill?kind=kill-leader"), ("/cluster/leader", "/cluster/leader")]
    {
        let proof = kit.post("operator", path, &kind).await;
        let returns = proof.text.contains(&format!("name=\"to\" value=\"{back}\""));
        assert!(returns && proof.text.contains("action=\"/prove\""), "{}", proof.text);
    }
    assert_eq!(kit.post("auditor", "/cluster/drill", &kind).await.status, 403);
}

#[tokio::test]
async fn the_last_backup_has_an_age() {
    let kit = Kit::new();
    kit.pass(10 * 60_000);
    let page = kit.get("operator", "/cluster").await;
    for text in ["10 minutes ago", "1 Jan 2026, 00:00, 5 MiB"] {
        assert!(page.text.contains(text), "no {text} in {}", page.text);
    }
}

#[tokio::test]
async fn an_overdue_job_is_shown_with_its_last_success_and_error() {
    let page = Kit::new().get("operator", "/cluster").await;
    let (_, jobs) = page.text.split_once("Background jobs").unwrap();
    for text in ["overdue", "31 Dec 2025, 23:00", "is silent", "1 Jan 2026, 00:00", "Node 2 did not report"] {
        assert!(jobs.contains(text), "no {text} in {jobs}");
    }
    assert!(!jobs.contains("<mx.example>"), "the error is text");
}
