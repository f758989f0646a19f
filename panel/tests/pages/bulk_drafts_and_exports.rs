//! Workflows with several steps: bulk actions, policy drafts, roles, exports.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks, hidden_field};
use registry::{Actor, Command, domain};

fn exists(harness: &Harness, name: &str) -> bool {
    harness.find_domain(name).is_some()
}

/// Confirms a preview.
pub async fn confirm(harness: &Harness, user_name: &str, preview: &TestResponse) -> TestResponse {
    assert_eq!(preview.status, 200, "{}", preview.text);
    let to = if preview.text.contains("action=\"/apply-all\"") { "/apply-all" } else { "/apply" };
    harness.post(user_name, to, &[("ticket", &hidden_field(preview, "ticket"))]).await
}

#[tokio::test]
async fn registers_many_domains_with_one_preview() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let check = harness
        .get(user_name, "/domains/new?names=bulk-a,bulk-b.example,alpha-dns.example,bücher.example")
        .await;
    for text in ["bulk-a.test", "bulk-a.example", "bulk-b.example", "bücher.example", "already yours"] {
        assert!(check.text.contains(text), "{text} is missing in {}", check.text);
    }
    let picks = ["bulk-a.test", "bulk-a.example", "bulk-b.example", "beta-dns.example", "bulk-a.example"];
    let mut fields: Vec<(&str, &str)> = picks.iter().map(|name| ("pick", *name)).collect();
    fields.extend([("years", "1"), ("owner", "alpha-owner"), ("admin", "alpha-owner")]);
    let preview = harness.post(user_name, "/domains/new", &fields).await;
    assert!(
        preview.text.contains("1 domain will be skipped") && !exists(&harness, "bulk-b.example"),
        "{}",
        preview.text
    );
    // a second click, and one much later, find what the first one did
    for wait in [0, 1000, 400_000] {
        harness.advance(wait);
        let done = confirm(&harness, user_name, &preview).await;
        assert!(done.text.contains("3 of 3 domains registered"), "{wait}: {}", done.text);
    }
    assert!(picks[..3].iter().all(|name| exists(&harness, name)));
    let other =
        harness.post("beta-engineer", "/apply-all", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    assert_eq!(other.status, 404);
}

#[tokio::test]
async fn domain_changed_after_preview_is_skipped() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let names = ("names", "alpha-name.test alpha-dns.example nowhere.example");
    let preview = harness.post(user_name, "/bulk", &[names, ("act", "hold")]).await;
    let one = harness
        .post(user_name, "/domains/alpha-name.test/renew", &[("years", "1"), ("from", "2027-01-01")])
        .await;
    assert_eq!(confirm(&harness, user_name, &one).await.status, 303);
    let done = confirm(&harness, user_name, &preview).await;
    assert!(done.text.contains("1 of 2 domains completed"), "{}", done.text);
}

#[tokio::test]
async fn a_pasted_table_gives_only_its_column_of_names() {
    let harness = Harness::new();
    let preview =
        async |names| harness.post("alpha-engineer", "/bulk", &[("names", names), ("act", "hold")]).await;
    let table = "Moved to\tDomain name\r\nalpha-dns.example\t\"alpha-name.test\"\r\n";
    let titled = "To cancel by 31.12.2027\nDomain\tReplaced by\nalpha-name.test\talpha-dns.example";
    let plural = "Domains\tRedirect\nalpha-name.test\talpha-dns.example";
    assert!(preview(plural).await.text.contains("ignored the column"));
    let question = preview("Old\tNew\nalpha-name.test\talpha-dns.example").await;
    assert!(question.status == 422 && question.text.contains("unclear which column"), "{}", question.text);
    for text in [table, titled, plural, "\u{feff}\"alpha-name.test\"\n# alpha-dns.example"] {
        let page = preview(text).await.text;
        assert!(page.contains("alpha-name.test") && !page.contains("alpha-dns.example"), "{page}");
        assert!(!page.contains("isn’t registered"), "{page}");
    }
    let page = preview("name,note\nalpha-name.test,\"open\nalpha-dns.example,x").await.text;
    assert!(page.contains("line 2: the quote in this line is never closed"), "{page}");
}

#[tokio::test]
async fn price_is_drafted_previewed_and_approved() {
    let harness = Harness::new();
    let user_name = "administrator";
    let first =
        [("currency", "EUR"), ("class", "standard"), ("from", "2026-01-01"), ("title", "First prices")];
    let prices = [("create", "12.00"), ("renew", "9.50"), ("transfer", "9.50"), ("restore", "60.00")];
    let fields = [&first[..], &prices].concat();
    let saved = harness.post(user_name, "/zones/example/prices", &fields).await;
    assert!(saved.status == 303 && saved.location.starts_with("/drafts/"), "{} {}", saved.status, saved.text);
    let draft = harness.get(user_name, &saved.location).await;
    for text in ["Renewal", "9.50", "First prices"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
    // finance may draft and approve, so a second user decides
    let sent = confirm(&harness, user_name, &draft).await;
    assert!(sent.status == 303 && sent.location.starts_with("/approvals/"), "{} {}", sent.status, sent.text);
    assert!(harness.get(user_name, &saved.location).await.text.contains("waiting for a second user"));
    let to = sent.location.split('?').next().unwrap().to_owned();
    let preview = harness.post("finance", &to, &[("say", "grant")]).await;
    assert_eq!(confirm(&harness, "finance", &preview).await.status, 303);
    let zone = harness.tld("example");
    assert_eq!(zone.policy.price.len(), 1);
    assert!(harness.get(user_name, &saved.location).await.text.contains("have been applied"));
    // the same prices once more are no change
    let again = harness.post(user_name, "/zones/example/prices", &fields).await;
    assert!(again.status == 422 && again.text.contains("First prices"), "{}", again.status);
}

#[tokio::test]
async fn a_draft_keeps_the_work_of_two_users() {
    let harness = Harness::new();
    let begun = harness
        .post("administrator", "/zones/test/rules", &[("redemption_days", "20"), ("title", "Shorter")])
        .await;
    assert_eq!(begun.status, 303, "{}", begun.text);
    let number = begun.location.trim_start_matches("/drafts/").to_owned();
    let more = [("from", "2026-03-01"), ("until", "2026-04-01"), ("phase", "landrush"), ("title", "Shorter")];
    let add = async |version: &str| {
        let fields = [&more[..], &[("draft", &*number), ("version", version)]].concat();
        harness.post("finance", "/zones/test/phase", &fields).await
    };
    assert_eq!(add("1").await.status, 303);
    let late = add("1").await;
    assert!(late.status == 422 && late.text.contains("2026-04-01"), "the form keeps its text: {}", late.text);
    let draft = harness.get("administrator", &begun.location).await;
    for text in ["Redemption period", "landrush"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
}

#[tokio::test]
async fn a_role_changes_what_its_users_see() {
    let harness = Harness::new();
    assert_eq!(harness.get("read-only", "/journal").await.status, 403);
    let fields = [("domain.read", "yes"), ("audit.read", "yes"), ("reason", "they asked")];
    let preview = harness.post("administrator", "/roles/read-only", &fields).await;
    assert!(preview.text.contains("audit.read"), "the plan shows the permissions: {}", preview.text);
    // there is no second administrator who could approve it
    assert_eq!(confirm(&harness, "administrator", &preview).await.status, 303);
    assert_eq!(harness.get("read-only", "/journal").await.status, 200);
    assert_eq!(harness.get("read-only", "/cluster").await.status, 403);
    assert_eq!(harness.get("alpha-owner", "/roles").await.status, 403);
}

#[tokio::test]
async fn an_export_has_every_row_and_is_journalled() {
    let harness = Harness::new();
    for n in 0..1200 {
        harness.operate(Harness::create_domain(&format!("row-{n}.example"), "alpha"));
    }
    let table = harness.get("alpha-owner", "/domains?q=&as=csv").await;
    assert_eq!(table.text.lines().count(), 1 + 1200 + 3, "a head and all names");
    assert!(!table.text.contains("beta"));
    let journal = harness.get("administrator", "/journal?as=csv").await;
    assert!(journal.text.contains("list_export,domains"), "{}", &journal.text[..2000]);
    for list in ["contacts", "hosts"] {
        let table = harness.get("beta-owner", &format!("/{list}?as=csv")).await;
        assert!(table.text.lines().count() == 2 && table.text.contains("beta"), "{list}: {}", table.text);
    }
}

#[tokio::test]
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
    assert_eq!(confirm(&harness, "support", &preview).await.status, 303);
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
async fn bulk_renewal_on_a_lagging_node_never_deletes() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    harness.fall_behind();
    harness.operate(Harness::create_domain("young.example", "alpha"));
    let preview = harness
        .post(user_name, "/bulk", &[("names", "young.example nowhere.example"), ("act", "renew")])
        .await;
    confirm(&harness, user_name, &preview).await;
    assert_eq!(harness.domain("young.example").expiry.date(), "2028-01-01");
    assert!(preview.text.contains("isn’t registered"), "{}", preview.text);
}

#[tokio::test]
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

#[tokio::test]
async fn hold_filter_matches_client_and_server_hold() {
    let harness = Harness::new();
    for (user_name, name) in [("alpha-engineer", "alpha-name.test"), ("administrator", "alpha-dns.example")] {
        let preview =
            harness.post(user_name, "/bulk", &[("names", name), ("act", "hold"), ("reason", "abuse")]).await;
        assert!(confirm(&harness, user_name, &preview).await.text.contains("1 of 1"), "{user_name}");
    }
    for user_name in ["alpha-engineer", "administrator"] {
        let all = harness.get(user_name, "/domains").await.text;
        let link =
            all.split("href=\"").map(|rest| rest.split('"').next().unwrap()).find(|to| to.contains("Hold"));
        let held = harness.get(user_name, link.unwrap()).await.text;
        assert!(
            held.contains("alpha-name.test") && held.contains("alpha-dns.example"),
            "{user_name}: {held}"
        );
        assert!(!held.contains("beta-dns.example"), "{user_name}: {held}");
    }
}

#[tokio::test]
async fn author_and_approver_see_the_warnings_about_a_policy() {
    const WARNING: &str = "Announce its end a year before";
    let harness = Harness::new();
    let fields =
        [("at_expiry", "\"hold\""), ("auto_renew_grace_days", "0"), ("title", "No automatic renewal")];
    let saved = harness.post("administrator", "/zones/example/rules", &fields).await;
    assert_eq!(saved.status, 303, "{}", saved.text);
    let draft = harness.get("administrator", &saved.location).await;
    assert!(draft.text.contains(WARNING) && draft.text.contains("Domains affected: 2"), "{}", draft.text);
    let sent = confirm(&harness, "administrator", &draft).await;
    let approval = harness.get("finance", &sent.location).await;
    assert!(sent.location.starts_with("/approvals/") && approval.text.contains(WARNING), "{}", approval.text);
}
