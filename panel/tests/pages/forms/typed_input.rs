//! Back and a new sign-in keep what was typed, and errors appear at their field.

use crate::{
    auth::login::{PASSWORD, wall_clock, with_password},
    cases::handling::confirm,
    harness::{Harness, TestResponse, assert_has, assert_lacks, hidden_field},
};
use registry::auth::TotpSecret;

fn fields(query: &str) -> Vec<(&str, &str)> {
    query.split('&').filter_map(|pair| pair.split_once('=')).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn back_returns_to_the_form_as_it_was_typed() {
    let harness = Harness::new();
    confirm(&harness, "abuse", "/cases/new", &fields("names=alpha-name.test&category=spam")).await;
    let mut findings = Vec::new();
    for (user, path, query) in [
        (
            "alpha-owner",
            "/domains/new",
            "names=bakery.test&name=Bäckerei&email=a@bakery.example&city=Köln&country=DE&servers=ns.example.net&step=servers",
        ),
        ("alpha-owner", "/domains/alpha-dns.example/update", "servers=ns9.example.net"),
        (
            "alpha-owner",
            "/domains/alpha-dns.example/registry-lock",
            "form=request&do=request&people=Security <s@bank.example>",
        ),
        ("alpha-owner", "/contacts/alpha-owner/update", "city=Utrecht"),
        ("alpha-owner", "/hosts/ns1.alpha-dns.example/update", "addresses=192.0.2.99"),
        ("alpha-owner", "/bulk", "names=alpha-dns.example&act=lock"),
        ("abuse", "/cases/1/act", "do=hold&text=Still online"),
        ("abuse", "/cases/close", "case=1&outcome=unfounded"),
        ("administrator", "/registrars/beta/credit", "amount=12.34&currency=EUR&reason=Outage"),
        ("administrator", "/registrars/beta/suspend", "form=suspend&reason=Unpaid"),
        ("administrator", "/registrars/new", "name=Delta Names&handle=delta&reason=Signed"),
        ("administrator", "/people/new", "name=newcomer&role=support"),
    ] {
        let review = harness.post(user, path, &fields(query)).await;
        let typed = hidden_field(&review, "typed");
        let form = harness.post(user, "/back", &[("typed", &typed)]).await;
        let text = form.text.replace("&#60;", "<").replace("&#62;", ">");
        let is_kept = |value: &str| {
            text.contains(&format!("value=\"{value}\"")) || text.contains(&format!("{value}</textarea>"))
        };
        let lost = fields(query).into_iter().filter(|(_, value)| !is_kept(value));
        findings.extend(lost.map(|(name, _)| format!("{path} ({}) lost {name}", form.status)));
        assert_eq!(harness.post("beta-owner", "/back", &[("typed", &typed)]).await.location, "/");
    }
    assert_eq!(findings, [""; 0]);
}

/// Sends a form without a session, and signs in on the page that follows.
async fn after_sign_in(harness: &Harness, user: &str, path: &str, sent: &[(&str, &str)]) -> TestResponse {
    with_password(harness, user);
    let page = harness.post("", path, sent).await;
    let [to, typed] = ["to", "typed"].map(|name| hidden_field(&page, name));
    let page = harness
        .post("", "/login", &[("name", user), ("password", PASSWORD), ("to", &to), ("typed", &typed)])
        .await;
    let [first, to, typed] = ["first", "to", "typed"].map(|name| hidden_field(&page, name));
    let code = TotpSecret::new([9; 20]).code(wall_clock());
    harness.post("", "/login", &[("first", &first), ("code", &code), ("to", &to), ("typed", &typed)]).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_sign_in_returns_to_the_review_or_the_form_and_executes_nothing() {
    let harness = Harness::new();
    let review = harness.post("alpha-owner", "/domains/new", &fields("names=later.example")).await;
    let ticket = hidden_field(&review, "ticket");
    assert_eq!(after_sign_in(&harness, "beta-owner", "/apply", &[("ticket", &ticket)]).await.location, "/");

    let again = after_sign_in(&harness, "alpha-owner", "/apply", &[("ticket", &ticket)]).await;
    assert_has(&again, &["Nothing happens until you confirm"]);
    assert_eq!(harness.get("administrator", "/domains/later.example").await.status, 404);
    let headers = [
        ("sec-fetch-site", "same-origin"),
        ("cookie", again.headers["set-cookie"].split(';').next().unwrap()),
    ];
    harness
        .request("", "POST", "/apply", format!("ticket={}", hidden_field(&again, "ticket")), &headers)
        .await;
    assert_eq!(harness.get("administrator", "/domains/later.example").await.status, 200);

    confirm(&harness, "abuse", "/cases/new", &fields("names=alpha-name.test&category=spam")).await;
    let form =
        after_sign_in(&harness, "abuse", "/cases/1/comment", &fields("form=comment&text=A long note")).await;
    assert!(form.text.contains("A long note</textarea>"), "{}", form.text);
    assert!(!harness.get("administrator", "/cases/1").await.text.contains("A long note"));
    assert_eq!(harness.post("", "/apply", &[]).await.location, "/login?to=/");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_confirmed_review_says_so_after_a_new_sign_in() {
    let harness = Harness::new();
    let user = "alpha-owner";
    let review =
        harness.post(user, "/domains/alpha-name.test/renew", &fields("years=1&from=2027-01-01")).await;
    let ticket = hidden_field(&review, "ticket");
    assert_eq!(harness.post(user, "/apply", &[("ticket", &ticket)]).await.status, 303);

    let again = after_sign_in(&harness, user, "/apply", &[("ticket", &ticket)]).await;
    assert_has(&again, &["confirmed this before"]);
    assert_lacks(&again, &["Nothing happens until you confirm"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn errors_appear_at_their_field() {
    let harness = Harness::new();
    for name in ["first", "second"] {
        let review = harness
            .post(
                "alpha-owner",
                "/people/new",
                &[("name", name), ("role", "reader"), ("email", "outside@example.net")],
            )
            .await;
        harness.post("alpha-owner", "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    }

    let mut findings = Vec::new();
    for (user, path, query, field) in [
        ("alpha-owner", "/people/new", "name=third&role=reader&email=outside@example.net", "email"),
        ("alpha-owner", "/people/new", "name=No Name&role=reader", "name"),
        (
            "alpha-owner",
            "/contacts/new",
            "name=A&city=B&email=a@b.example&voice=030 23125100&country=Germany",
            "country",
        ),
        ("alpha-owner", "/contacts/new", "name=A&city=B&email=a@b.example&voice=12&country=DE", "voice"),
        ("alpha-owner", "/contacts/new", "name=A&city=B&email=nothing&country=DE", "email"),
        ("alpha-owner", "/domains/new", "names=a1.test&owner=nobody", "owner"),
        ("alpha-owner", "/domains/new", "names=beta-dns.example&step=servers", "names"),
        ("alpha-owner", "/domains/alpha-dns.example/code", "code=aaaaaaaa", "code"),
        ("alpha-owner", "/domains/alpha-dns.example/update", "servers=192.0.2.1", "servers"),
        ("alpha-owner", "/hosts/new", "name=ns1.alpha-dns.example&addresses=192.0.2.1", "name"),
        ("administrator", "/registrars/new", "name=Delta&handle=delta&iana=x&reason=a", "iana"),
        (
            "administrator",
            "/registrars/new",
            "name=Delta&handle=delta&user_email=a@b.example&reason=a",
            "user",
        ),
        ("administrator", "/registrars/new", "name=Delta&handle=delta&user=no name&reason=a", "user"),
        ("administrator", "/registrars/beta/credit", "amount=1.250&currency=EUR&reason=a", "amount"),
        ("administrator", "/registrars/beta/credit", "amount=5&currency=EUR", "reason"),
        ("administrator", "/domains/beta-name.test/move", "to=beta&reason=a", "to"),
    ] {
        let page = harness.post(user, path, &fields(query)).await;
        if page.status != 422 || !page.text.contains(&format!("{field}-error\" role")) {
            let alert = page.text.split("role=\"alert\"").nth(1).unwrap_or_default();
            findings.push(format!("{path} {query}: {} {alert:.300}", page.status));
        }
    }
    assert!(findings.is_empty(), "{findings:#?}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_long_restore_report_is_refused_instead_of_cut() {
    let harness = Harness::with_old_domains(&["old.example"]);
    crate::cases::handling::confirm(&harness, "alpha-owner", "/domains/old.example/delete", &[]).await;
    for (length, status) in [(4097, 422), (4096, 200)] {
        let report = "é".repeat(length);
        let page = harness.post("alpha-owner", "/domains/old.example/restore", &[("report", &report)]).await;
        assert_eq!(page.status, status, "{}", page.text);
        assert_eq!(page.text.contains("Enter at most 4"), status == 422);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn browsers_may_restore_all_fields_but_secrets() {
    let harness = Harness::new();
    for (path, name, is_secret) in
        [("/contacts/new", "city", false), ("/domains/alpha-name.test/code", "code", true)]
    {
        let page = harness.get("alpha-owner", path).await;
        let input = page.text.split('<').find(|tag| tag.contains(&format!(" name=\"{name}\""))).unwrap();
        assert_eq!(input.contains("autocomplete=\"off\""), is_secret, "{input}");
    }
}
