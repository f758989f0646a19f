//! Longer pieces of work: many names at a time, drafts of rules, roles, exports.

use crate::kit::{Kit, Page, hidden};
use registry::{Actor, DomainName, Verb, domain, tld};

fn exists(kit: &Kit, name: &str) -> bool {
    let name = DomainName::parse(name).unwrap();
    domain::by_name(&kit.solo.store().view(), &name).unwrap().is_some()
}

/// Presses the button at the end of a plan.
pub async fn confirm(kit: &Kit, who: &str, plan: &Page) -> Page {
    assert_eq!(plan.status, 200, "{}", plan.text);
    let to = if plan.text.contains("action=\"/apply-all\"") { "/apply-all" } else { "/apply" };
    kit.post(who, to, &[("ticket", &hidden(plan, "ticket"))]).await
}

#[tokio::test]
async fn many_names_are_registered_with_one_plan() {
    let kit = Kit::new();
    let who = "alpha-engineer";
    let check =
        kit.get(who, "/domains/new?names=bulk-a,bulk-b.example,alpha-dns.example,bücher.example").await;
    for text in ["bulk-a.test", "bulk-a.example", "bulk-b.example", "bücher.example", "yours already"] {
        assert!(check.text.contains(text), "{text} is missing in {}", check.text);
    }
    let picks = ["bulk-a.test", "bulk-a.example", "bulk-b.example", "beta-dns.example", "bulk-a.example"];
    let mut fields: Vec<(&str, &str)> = picks.iter().map(|name| ("pick", *name)).collect();
    fields.extend([("years", "1"), ("owner", "alpha-owner"), ("admin", "alpha-owner")]);
    let plan = kit.post(who, "/domains/new", &fields).await;
    assert!(plan.text.contains("1 name is left out") && !exists(&kit, "bulk-b.example"), "{}", plan.text);
    // a second click, and one much later, find what the first one did
    for wait in [0, 1000, 400_000] {
        kit.pass(wait);
        let done = confirm(&kit, who, &plan).await;
        assert!(done.text.contains("3 of 3 names are done"), "{wait}: {}", done.text);
    }
    assert!(picks[..3].iter().all(|name| exists(&kit, name)));
    let other = kit.post("beta-engineer", "/apply-all", &[("ticket", &hidden(&plan, "ticket"))]).await;
    assert_eq!(other.status, 404);
}

#[tokio::test]
async fn a_name_that_changes_meanwhile_is_left_out() {
    let kit = Kit::new();
    let who = "alpha-engineer";
    let names = ("names", "alpha-name.test alpha-dns.example nowhere.example");
    let plan = kit.post(who, "/bulk", &[names, ("act", "hold")]).await;
    let one =
        kit.post(who, "/domains/alpha-name.test/renew", &[("years", "1"), ("from", "2027-01-01")]).await;
    assert_eq!(confirm(&kit, who, &one).await.status, 303);
    let done = confirm(&kit, who, &plan).await;
    assert!(done.text.contains("1 of 2 names are done"), "{}", done.text);
}

#[tokio::test]
async fn a_pasted_table_gives_only_its_column_of_names() {
    let kit = Kit::new();
    let plan = async |names| kit.post("alpha-engineer", "/bulk", &[("names", names), ("act", "hold")]).await;
    let table = "Moved to\tDomain name\r\nalpha-dns.example\t\"alpha-name.test\"\r\n";
    for text in [table, "\u{feff}\"alpha-name.test\"\n# alpha-dns.example"] {
        let page = plan(text).await.text;
        assert!(page.contains("alpha-name.test") && !page.contains("alpha-dns.example"), "{page}");
        assert!(!page.contains("is not registered"), "{page}");
    }
    let page = plan("name,note\nalpha-name.test,\"open\nalpha-dns.example,x").await.text;
    assert!(page.contains("line 2: the quote in this line is never closed"), "{page}");
}

#[tokio::test]
async fn a_price_is_drafted_planned_and_approved() {
    let kit = Kit::new();
    let who = "administrator";
    let first =
        [("currency", "EUR"), ("class", "standard"), ("from", "2026-01-01"), ("title", "First prices")];
    let prices = [("create", "12.00"), ("renew", "9.50"), ("transfer", "9.50"), ("restore", "60.00")];
    let fields = [&first[..], &prices].concat();
    let saved = kit.post(who, "/zones/example/prices", &fields).await;
    assert!(saved.status == 303 && saved.to.starts_with("/drafts/"), "{} {}", saved.status, saved.text);
    let draft = kit.get(who, &saved.to).await;
    for text in ["renew", "9.50", "First prices"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
    // finance may draft and approve, so a second person decides
    let sent = confirm(&kit, who, &draft).await;
    assert!(sent.status == 303 && sent.to.starts_with("/approvals/"), "{} {}", sent.status, sent.text);
    assert!(kit.get(who, &saved.to).await.text.contains("A second person has to decide"));
    let to = sent.to.split('?').next().unwrap().to_owned();
    let plan = kit.post("finance", &to, &[("say", "grant")]).await;
    assert_eq!(confirm(&kit, "finance", &plan).await.status, 303);
    let zone =
        tld::by_name(&kit.solo.store().view(), &DomainName::parse("example").unwrap()).unwrap().unwrap();
    assert_eq!(zone.policy.price.len(), 1);
    assert!(kit.get(who, &saved.to).await.text.contains("in force"));
    // the same prices once more are no change
    let again = kit.post(who, "/zones/example/prices", &fields).await;
    assert!(again.status == 422 && again.text.contains("First prices"), "{}", again.status);
}

#[tokio::test]
async fn a_draft_keeps_the_work_of_two_people() {
    let kit = Kit::new();
    let begun = kit
        .post("administrator", "/zones/test/rules", &[("redemption_days", "20"), ("title", "Shorter")])
        .await;
    assert_eq!(begun.status, 303, "{}", begun.text);
    let number = begun.to.trim_start_matches("/drafts/").to_owned();
    let more = [("from", "2026-03-01"), ("until", "2026-04-01"), ("phase", "landrush"), ("title", "Shorter")];
    let add = async |version: &str| {
        let fields = [&more[..], &[("draft", &*number), ("version", version)]].concat();
        kit.post("finance", "/zones/test/phase", &fields).await
    };
    assert_eq!(add("1").await.status, 303);
    let late = add("1").await;
    assert!(late.status == 422 && late.text.contains("2026-04-01"), "the form keeps its text: {}", late.text);
    let draft = kit.get("administrator", &begun.to).await;
    for text in ["redemption_days", "landrush"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
}

#[tokio::test]
async fn a_role_changes_what_its_people_see() {
    let kit = Kit::new();
    assert_eq!(kit.get("read-only", "/journal").await.status, 403);
    let fields = [("domain.read", "yes"), ("audit.read", "yes"), ("reason", "they asked")];
    let plan = kit.post("administrator", "/roles/read-only", &fields).await;
    assert!(plan.text.contains("audit.read"), "the plan shows the permissions: {}", plan.text);
    // there is no second administrator who could approve it
    assert_eq!(confirm(&kit, "administrator", &plan).await.status, 303);
    assert_eq!(kit.get("read-only", "/journal").await.status, 200);
    assert_eq!(kit.get("read-only", "/cluster").await.status, 403);
    assert_eq!(kit.get("alpha-owner", "/roles").await.status, 403);
}

#[tokio::test]
async fn an_export_has_every_row_and_is_journalled() {
    let kit = Kit::new();
    for n in 0..1200 {
        kit.done(&Actor::operator("test"), Kit::name(&format!("row-{n}.example"), "alpha"));
    }
    let table = kit.get("alpha-owner", "/domains?q=&as=csv").await;
    assert_eq!(table.text.lines().count(), 1 + 1200 + 3, "a head and all names");
    assert!(!table.text.contains("beta"));
    let journal = kit.get("administrator", "/journal?as=csv").await;
    assert!(journal.text.contains("list_export,domains"), "{}", &journal.text[..2000]);
    for list in ["contacts", "hosts"] {
        let table = kit.get("beta-owner", &format!("/{list}?as=csv")).await;
        assert!(table.text.lines().count() == 2 && table.text.contains("beta"), "{list}: {}", table.text);
    }
}

#[tokio::test]
async fn staff_decide_what_holders_must_prove() {
    let kit = Kit::new();
    let list = kit.get("support", "/verification").await;
    for text in ["alpha-owner", "beta-owner", "no case waits for you", "E-mail"] {
        assert!(list.text.contains(text), "{text} is missing in {}", list.text);
    }
    let own = kit.get("alpha-owner", "/verification").await;
    assert!(own.text.contains("alpha-owner") && !own.text.contains("beta-"), "{}", own.text);
    let form = [("decision", "extend"), ("days", "10"), ("reason", "ill until May")];
    let plan = kit.post("support", "/contacts/alpha-owner/case", &form).await;
    assert_eq!(confirm(&kit, "support", &plan).await.status, 303);
    let judge = [("email", "good"), ("reason", "answered by telephone")];
    let plan = kit.post("support", "/contacts/alpha-owner/judge", &judge).await;
    assert_eq!(confirm(&kit, "support", &plan).await.status, 303);
    let contact = kit.get("support", "/contacts/alpha-owner").await;
    assert!(contact.text.contains("verified since"), "{}", contact.text);
    let name = kit.get("alpha-owner", "/domains/alpha-asked.secure").await;
    assert!(name.text.contains("nothing is missing from its holder"), "{}", name.text);
    // zones that don't verify show nothing of it
    assert!(!kit.get("support", "/domains/alpha-name.test").await.text.contains("proof"));
    let plan = kit.post("alpha-owner", "/contacts/alpha-owner/judge", &judge).await;
    assert_eq!(plan.status, 403);
}

#[tokio::test]
async fn a_name_that_this_node_does_not_know_yet_is_renewed_and_not_deleted() {
    let (kit, who) = (Kit::new(), "alpha-engineer");
    kit.fall_behind();
    kit.done(&Actor::operator("test"), Kit::name("young.example", "alpha"));
    let plan = kit.post(who, "/bulk", &[("names", "young.example nowhere.example"), ("act", "renew")]).await;
    confirm(&kit, who, &plan).await;
    let young = domain::by_name(&kit.solo.store().view(), &DomainName::parse("young.example").unwrap());
    assert_eq!(young.unwrap().unwrap().expiry.date(), "2028-01-01");
    assert!(plan.text.contains("is not registered"), "{}", plan.text);
}

#[tokio::test]
async fn a_name_that_its_case_took_out_is_not_shown_as_in_the_dns() {
    let kit = Kit::new();
    let mut update = domain::DomainUpdate { name: "alpha-asked.secure".into(), ..Default::default() };
    update.add.hosts =
        domain::NameServers::Objects(vec!["ns1.alpha-dns.example".into(), "ns1.beta-dns.example".into()]);
    kit.done(&Actor::operator("test").because("test"), Verb::DomainUpdate(Box::new(update)));
    let is_in = async || kit.get("abuse", "/domains/alpha-asked.secure").await.text.contains(">in the DNS");
    assert!(is_in().await);
    let plan =
        kit.post("abuse", "/contacts/alpha-owner/case", &[("decision", "hold"), ("reason", "fraud")]).await;
    assert_eq!(confirm(&kit, "abuse", &plan).await.status, 303);
    assert!(!is_in().await);
}

#[tokio::test]
async fn the_cluster_page_says_who_led_for_how_long() {
    let page = Kit::new().get("operator", "/cluster").await;
    for text in ["Last elections", "still leads", "5 hours"] {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

#[tokio::test]
async fn the_cluster_page_says_what_does_not_run() {
    let kit = Kit::new();
    let page = kit.get("administrator", "/cluster").await;
    assert!(
        page.text.contains("names no name servers") && !page.text.contains("jobs resume"),
        "{}",
        page.text
    );
    kit.done(&registry::Actor::System, registry::Verb::Hold(registry::hold::Hold { is_on: true }));
    assert!(kit.get("administrator", "/cluster").await.text.contains("jobs resume"));
}

#[tokio::test]
async fn the_list_of_names_on_hold_has_both_holds() {
    let kit = Kit::new();
    for (who, name) in [("alpha-engineer", "alpha-name.test"), ("administrator", "alpha-dns.example")] {
        let plan = kit.post(who, "/bulk", &[("names", name), ("act", "hold"), ("reason", "abuse")]).await;
        assert!(confirm(&kit, who, &plan).await.text.contains("1 of 1"), "{who}");
    }
    for who in ["alpha-engineer", "administrator"] {
        let all = kit.get(who, "/domains").await.text;
        let link =
            all.split("href=\"").map(|rest| rest.split('"').next().unwrap()).find(|to| to.contains("Hold"));
        let held = kit.get(who, link.unwrap()).await.text;
        assert!(held.contains("alpha-name.test") && held.contains("alpha-dns.example"), "{who}: {held}");
        assert!(!held.contains("beta-dns.example"), "{who}: {held}");
    }
}
