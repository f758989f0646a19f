//! Staff decide on the verification of registrants.

use crate::harness::{Harness, confirm};
use registry::{Actor, Command, domain};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_decide_what_registrants_must_prove() {
    let harness = Harness::new();
    let list = harness.get("support", "/verification").await;
    for text in ["alpha-owner", "beta-owner", "no cases need review", "Email"] {
        assert!(list.text.contains(text), "{text} is missing in {}", list.text);
    }
    let own = harness.get("alpha-owner", "/verification").await;
    assert!(own.text.contains("alpha-owner") && !own.text.contains("beta-"), "{}", own.text);
    let form = [("decision", "extend"), ("days", "10"), ("reason", "ill until May")];
    let preview = harness.post("support", "/contacts/alpha-owner/case", &form).await;
    let done = confirm(&harness, "support", &preview).await.location;
    assert!(harness.get("support", &done).await.text.contains("Verification deadline extended: alpha-owner"));
    let judge = [("email", "good"), ("reason", "answered by telephone")];
    let preview = harness.post("support", "/contacts/alpha-owner/judge", &judge).await;
    assert_eq!(confirm(&harness, "support", &preview).await.status, 303);
    let contact = harness.get("support", "/contacts/alpha-owner").await;
    assert!(contact.text.contains("verified on"), "{}", contact.text);
    let name = harness.get("alpha-owner", "/domains/alpha-asked.secure?tab=contacts").await;
    assert!(name.text.contains("no verification required"), "{}", name.text);
    // TLDs that don't verify show nothing of it
    assert!(!harness.get("support", "/domains/alpha-name.test").await.text.contains("proof"));
    let preview = harness.post("alpha-owner", "/contacts/alpha-owner/judge", &judge).await;
    assert_eq!(preview.status, 403);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn suspended_domain_is_not_shown_as_delegated() {
    let harness = Harness::new();
    let mut update = domain::DomainUpdate { name: "alpha-asked.secure".into(), ..Default::default() };
    update.add.hosts =
        domain::NameServers::Objects(vec!["ns1.alpha-dns.example".into(), "ns1.beta-dns.example".into()]);
    harness.run_ok(&Actor::operator("test").with_reason("test"), Command::DomainUpdate(Box::new(update)));
    let is_in =
        async || !harness.get("abuse", "/domains/alpha-asked.secure").await.text.contains(">not published");
    assert!(is_in().await);
    let preview = harness
        .post("abuse", "/contacts/alpha-owner/case", &[("decision", "hold"), ("reason", "fraud")])
        .await;
    assert!(confirm(&harness, "abuse", &preview).await.location.starts_with("/approvals/1"));
    assert!(is_in().await);
    let grant = registry::auth::approval::ApprovalGrant::new(1);
    harness.operate(Command::ApprovalGrant(grant));
    assert!(!is_in().await);
}
