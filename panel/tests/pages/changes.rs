//! A change: planned, read, and carried out once.

use crate::kit::{Kit, hidden};
use registry::{DomainName, domain};

fn expiry(kit: &Kit, name: &str) -> String {
    let name = DomainName::parse(name).unwrap();
    domain::by_name(&kit.solo.store().view(), &name).unwrap().unwrap().expiry.date()
}

#[tokio::test]
async fn a_renewal_happens_once_however_often_the_button_is_pressed() {
    let kit = Kit::new();
    let who = "alpha-engineer";
    let plan =
        kit.post(who, "/domains/alpha-name.test/renew", &[("years", "2"), ("from", "2027-01-01")]).await;
    assert_eq!(plan.status, 200, "{}", plan.text);
    assert_eq!(expiry(&kit, "alpha-name.test"), "2027-01-01", "a plan changes nothing");
    let ticket = hidden(&plan, "ticket");
    for wait in [0, 1000, 200_000, 600_000] {
        kit.pass(wait);
        let done = kit.post(who, "/apply", &[("ticket", &ticket)]).await;
        assert!(done.status == 303 && done.to.starts_with("/domains/alpha-name.test"), "{}", done.text);
        assert_eq!(expiry(&kit, "alpha-name.test"), "2029-01-01");
    }
}

#[tokio::test]
async fn a_plan_belongs_to_whoever_made_it() {
    let kit = Kit::new();
    let plan = kit.post("alpha-engineer", "/domains/alpha-name.test/delete", &[]).await;
    let ticket = hidden(&plan, "ticket");
    for (who, ticket) in [
        ("beta-engineer", ticket.clone()),
        ("alpha-owner", ticket.clone()),
        ("alpha-engineer", ticket.replace(&ticket[40..60], &ticket[39..59])),
    ] {
        assert_eq!(kit.post(who, "/apply", &[("ticket", &ticket)]).await.status, 404, "{who}");
    }
}

#[tokio::test]
async fn what_changed_meanwhile_is_planned_anew() {
    let kit = Kit::new();
    let who = "alpha-engineer";
    let plan = async |act: &str| {
        let fields = [("years", "1"), ("from", "2027-01-01")];
        hidden(&kit.post(who, &format!("/domains/alpha-name.test/{act}"), &fields).await, "ticket")
    };
    let (renew, hold) = (plan("renew").await, plan("hold").await);
    assert_eq!(kit.post(who, "/apply", &[("ticket", &renew)]).await.status, 303);
    let index = kit.index();
    let stale = kit.post(who, "/apply", &[("ticket", &hold)]).await;
    assert_eq!((stale.status, kit.index()), (422, index), "nothing is done");
    let again = kit.post(who, "/apply", &[("ticket", &hidden(&stale, "ticket"))]).await;
    assert_eq!(again.status, 303, "{}", again.text);
}

#[tokio::test]
async fn a_refused_form_keeps_its_text_and_says_why() {
    let kit = Kit::new();
    let fields = [
        ("pick", "new-name.test"),
        ("years", "1"),
        ("owner", "nobody-here"),
        ("servers", "ns1.alpha-dns.example"),
    ];
    let page = kit.post("alpha-engineer", "/domains/new", &fields).await;
    assert_eq!(page.status, 422);
    for text in ["nobody-here", "ns1.alpha-dns.example", "role=\"alert\""] {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

#[tokio::test]
async fn what_is_grave_needs_a_fresh_code_and_a_second_person() {
    let kit = Kit::new();
    let reason = [("role", "support"), ("reason", "new task")];
    let plan = kit.post("administrator", "/people/operator/role", &reason).await;
    assert_eq!(plan.status, 200, "{}", plan.text);
    kit.pass(6 * 60_000);
    let proof = kit.post("administrator", "/apply", &[("ticket", &hidden(&plan, "ticket"))]).await;
    assert!(proof.text.contains("action=\"/prove\""), "{}", proof.text);
}

#[tokio::test]
async fn a_typo_is_named_and_never_read_as_something_else() {
    let kit = Kit::new();
    let others = [
        ("currency", "EUR"),
        ("from", "2030-01-01"),
        ("until", "2030-02-01"),
        ("percent", "10"),
        ("reason", "test"),
    ];
    for (who, path, field, text, expected) in [
        ("finance", "/registrars/alpha/account", "amount", "9,50", "1250.00 and EUR"),
        ("administrator", "/zones/test/prices", "renew", "1.250,00", "1250.00 and EUR"),
        ("administrator", "/zones/test/promotion", "limit", "1,000", "not a whole number"),
        ("administrator", "/registrars/alpha/update", "iana", "99x", "not a whole number"),
        ("administrator", "/registrars/new", "iana", "99x", "not a whole number"),
        ("alpha-engineer", "/domains/alpha-name.test/update", "ds", "1 13 2 ABC", "not a DS record"),
    ] {
        let page = kit.post(who, path, &[&[(field, text)], &others[..]].concat()).await;
        assert!(page.status == 422 && page.text.contains(expected), "{path}: {}", page.text);
        assert!(page.text.contains(text), "{path} lost {text}");
    }
}
