//! A disclosure request, from the form to the response: two users decide, and only what they granted is shown.

use crate::{
    forms::repeats::assert_one_winner,
    harness::{Harness, REPOSITORY, TestResponse, assert_has, assert_lacks, confirm, hidden_field},
};
use registry::{
    Actor, Command, DisclosureId, auth,
    crypto::seal::{Keys, SECRET_LEN},
    disclosure::{self, DisclosureApplication, DisclosureRequest, RequesterOpen},
    domain::DomainUpdate,
    engine::tables::DISCLOSURE,
    tld::{LegalBasis, NotifyWhen, Policy, RequesterKind},
    verification::{Claim, LinkPurpose, SignedLink},
};
use std::collections::BTreeMap;
use storage::Read;

const JUSTIFICATION: &str = "It sells shoes under our trademark";
/// The data of the registrant of `alpha-name.test` in the harness.
const NAME: &str = "Person of alpha";
const EMAIL: &str = "person@alpha.test";
const STREET: &str = "1 alpha Street";

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]))
}

/// A harness whose TLD `test` discloses data.
pub fn setup() -> Harness {
    setup_with(NotifyWhen::After)
}

fn setup_with(tell: NotifyWhen) -> Harness {
    let harness = Harness::new();
    let row = |user_name, ground: &str, fields: &[Claim], users| LegalBasis {
        who: user_name,
        ground: ground.into(),
        fields: fields.iter().copied().collect(),
        people: users,
        tell,
    };
    let disclosure = vec![
        row(RequesterKind::Anyone, "rights", &[Claim::Name, Claim::Address], 2),
        row(RequesterKind::Authority, "crime", &Claim::ALL, 0),
    ];
    harness.advance(1000);
    harness.change_policy("test", |old| Policy { disclosure, ..old });
    harness
}

const FIELDS: [(&str, &str); 7] = [
    ("domain", "https://www.Alpha-Name.test/shoes"),
    ("ground", "rights"),
    ("wants-name", "yes"),
    ("wants-email", "yes"),
    ("why", JUSTIFICATION),
    ("name", "Rita Rights"),
    ("email", "rita@example.net"),
];

pub async fn send_request(harness: &Harness, more: &[(&str, &str)]) -> TestResponse {
    let mut fields = FIELDS.to_vec();
    fields.retain(|(name, _)| more.iter().all(|(other, _)| other != name));
    fields.extend(more);
    harness.post("", "/disclosure/new", &fields).await
}

fn newest(harness: &Harness) -> (DisclosureId, DisclosureRequest) {
    harness.view().range_rev(&DISCLOSURE, ..).next().unwrap().unwrap()
}

/// The link that a mail has.
pub fn link(harness: &Harness) -> String {
    let (number, request) = newest(harness);
    let keys = keys();
    let application = request.documents.application.as_ref().unwrap();
    let application: DisclosureApplication = disclosure::open(
        keys.for_repository(REPOSITORY),
        &request.code,
        disclosure::DocumentKind::Application,
        application,
    )
    .unwrap();
    format!("/disclosure/r/{}", disclosure::link(&keys, number, &application).unwrap())
}

/// The code on the page that took the request.
fn code(page: &TestResponse) -> String {
    let code = page.text.split("<code").nth(1).unwrap_or_else(|| panic!("no code in {}", page.text));
    code.split(['>', '<']).nth(1).unwrap().to_owned()
}

async fn decide(harness: &Harness, user_name: &str, act: &str, fields: &[(&str, &str)]) -> TestResponse {
    let path = format!("/disclosure/{}/{act}", newest(harness).0);
    let preview = harness.post(user_name, &path, fields).await;
    if preview.status != 200 {
        return preview;
    }
    harness.post(user_name, "/apply", &[("ticket", &hidden_field(&preview, "ticket"))]).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn of_two_nodes_with_equal_clocks_only_one_shows_a_collection_code() {
    let mut harness = setup();
    assert_one_winner(&mut harness, "", "/disclosure/new", &FIELDS, "<code").await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn request_goes_from_form_to_disclosure() {
    let harness = setup();
    let taken = send_request(&harness, &[]).await;
    assert!(taken.status == 200 && taken.text.contains("rita@example.net"), "{}", taken.text);
    let code = code(&taken);
    let link = link(&harness);

    // a mail filter opens the link: nothing happens
    let index = harness.index();
    let visited = harness.get("", &link).await;
    assert!(visited.status == 200 && visited.text.contains("value=\"confirm\""), "{}", visited.text);
    assert_eq!(harness.index(), index);
    assert!(harness.get("desk", "/disclosure").await.text.contains("No open requests"));
    assert_eq!(harness.post("", &link, &[("say", "confirm")]).await.status, 303);

    let page = format!("/disclosure/{}", newest(&harness).0);
    let list = harness.get("desk", "/disclosure").await;
    assert!(list.text.contains("72 hours left") && list.text.contains(&page), "{}", list.text);
    // whoever only reads sees no personal data, and can't ask for it
    let read = harness.get("auditor", &page).await;
    assert!(
        read.status == 200 && !read.text.contains("form=look") && !read.text.contains("Rita"),
        "{}",
        read.text
    );
    let reveal = format!("{page}/look");
    assert_eq!(harness.post("desk", &reveal, &[("reason", "")]).await.status, 422);
    let open = harness.post("desk", &reveal, &[("reason", "to decide")]).await;
    assert!(
        [JUSTIFICATION, "Rita Rights", NAME].iter().all(|text| open.text.contains(text)),
        "{}",
        open.text
    );
    // e-mail was asked for and is not allowed, the address is allowed and was not asked for
    assert!(!open.text.contains(EMAIL) && !open.text.contains(STREET), "{}", open.text);
    assert!(harness.get("auditor", "/journal").await.text.contains("to decide"));

    let give = [("wants-name", "yes"), ("reason", "the trademark is registered")];
    assert_eq!(decide(&harness, "desk", "propose", &give[..1]).await.status, 422, "a reason is missing");
    let more = [("wants-email", "yes"), ("reason", "a")];
    assert_eq!(decide(&harness, "desk", "propose", &more).await.status, 422, "more than is allowed");
    assert_eq!(decide(&harness, "desk", "propose", &give).await.status, 303);
    assert_eq!(decide(&harness, "desk", "approve", &[]).await.status, 422, "nobody decides alone");
    assert!(!harness.get("", &link).await.text.contains("trademark is registered"), "there is no answer yet");
    assert_has(&harness.get("administrator", &page).await, &["trademark is registered"]);
    assert_lacks(&harness.get("auditor", &page).await, &["trademark is registered"]);
    assert_eq!(decide(&harness, "administrator", "approve", &[]).await.status, 303);

    assert_has(&harness.get("desk", &page).await, &["Email to the registrant due"]);

    let answer = harness.get("", &link).await;
    assert_has(&answer, &["trademark is registered"]);
    assert_lacks(&answer, &[NAME]);
    let wrong = harness.post("", &link, &[("code", "AAAA-AAAA-AAAA")]).await;
    assert!(wrong.status == 422 && !wrong.text.contains(NAME), "{}", wrong.text);
    let data = harness.post("", &link, &[("code", &code.to_lowercase())]).await;
    assert!(data.status == 200 && data.text.contains(NAME), "{}", data.text);
    assert_eq!(data.headers["cache-control"], "no-store");
    for secret in [EMAIL, STREET] {
        assert!(!data.text.contains(secret), "{secret} was not given");
    }

    // the registrant sees who received the data, and why
    let registrant = newest(&harness).1.registrant().unwrap();
    let log =
        |purpose, number| format!("/holder/{}", SignedLink::sign(&keys(), purpose, number, EMAIL).unwrap());
    let log = harness.get("", &log(LinkPurpose::Log, registrant.0)).await;
    assert!(log.text.contains("Rita Rights") && !log.text.contains(JUSTIFICATION), "{}", log.text);
    let forged = SignedLink::sign(&keys(), LinkPurpose::Log, registrant.0, "eve@alpha.test").unwrap();
    assert_eq!(harness.get("", &format!("/holder/{forged}")).await.status, 404);
    crate::privacy::registrant_page::turn_on(&harness);
    let own = harness.get("", &crate::privacy::registrant_page::link(&harness)).await;
    assert!(own.text.contains("Rita Rights") && !own.text.contains(JUSTIFICATION), "{}", own.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn reviews_and_the_inbox_say_that_a_decision_needs_approval() {
    let harness = setup();
    harness.post("", &link_of(&harness).await, &[("say", "confirm")]).await;
    let page = format!("/disclosure/{}", newest(&harness).0);
    let needs_approval = "A colleague must approve your decision.";
    let reason = "no trademark was named";

    let review = harness.post("desk", &format!("{page}/propose"), &[("reason", reason)]).await;
    assert_has(&review, &[needs_approval, reason]);
    assert_eq!(confirm(&harness, "desk", &review).await.status, 303);

    let inbox = harness.get("administrator", "/").await;
    assert_has(&inbox, &["Approve the decision on the disclosure request", "Deny request"]);
    assert_lacks(&inbox, &["Respond to the disclosure request"]);
    let review = harness.post("administrator", &format!("{page}/approve"), &[]).await;
    assert_has(&review, &[reason]);
    assert_lacks(&review, &[needs_approval]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_proposal_ends_when_the_registrant_changes() {
    let harness = setup();
    harness.post("", &link_of(&harness).await, &[("say", "confirm")]).await;
    let give = [("wants-name", "yes"), ("reason", "the trademark is registered")];
    assert_eq!(decide(&harness, "desk", "propose", &give).await.status, 303);

    let registrant = Some(harness.add_contact("quay", "alpha"));
    let update = DomainUpdate { name: "alpha-name.test".into(), registrant, ..DomainUpdate::default() };
    harness.run_ok(&Actor::Registrar(harness.registrar("alpha").0), Command::DomainUpdate(Box::new(update)));
    assert_has(
        &decide(&harness, "administrator", "approve", &[]).await,
        &["Reveal the data, and decide again"],
    );

    let reveal = format!("/disclosure/{}/look", newest(&harness).0);
    let page = harness.post("administrator", &reveal, &[("reason", "to decide")]).await;
    assert_has(&page, &["Person of quay", "changed after this request arrived"]);
    assert_lacks(&page, &["form=approve"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn registrant_can_object_before_the_decision() {
    let harness = setup_with(NotifyWhen::Before);
    send_request(&harness, &[]).await;
    harness.post("", &link(&harness), &[("say", "confirm")]).await;
    let number = newest(&harness).0;
    let path = format!("/disclosure/{}", newest(&harness).0);
    let is_listed = async |tab: &str| harness.get("desk", tab).await.text.contains(&path);
    assert!(is_listed("/waiting").await && !is_listed("/").await);
    let early = harness.post("desk", &format!("{path}/propose"), &[("reason", "a")]).await;
    assert!(early.status == 422 && early.text.contains("can object until"), "{}", early.text);
    let page =
        format!("/holder/{}", SignedLink::sign(&keys(), LinkPurpose::Objection, number.0, EMAIL).unwrap());
    let form = harness.get("", &page).await;
    assert_has(&form, &["infringement of rights"]);
    assert_lacks(&form, &["Rita"]);
    let body = [("request", &*number.to_string()), ("text", "I sell no shoes")];
    let long = "x".repeat(4001);
    assert_has(&harness.post("", &page, &[body[0], ("text", &long)]).await, &["Enter at most 4", &long]);
    let thanks = harness.post("", &page, &body).await;
    assert!(thanks.text.contains("Thank you"), "{}", thanks.text);
    assert!(is_listed("/").await && !is_listed("/waiting").await);
    let reveal = harness.post("desk", &format!("{path}/look"), &[("reason", "to decide")]).await;
    assert!(reveal.text.contains("I sell no shoes"), "{}", reveal.text);
    assert_eq!(harness.post("desk", &format!("{path}/propose"), &[("reason", "a")]).await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_form_says_what_is_wrong_and_keeps_its_text() {
    let harness = setup();
    let index = harness.index();
    for (field, value, says) in [
        ("domain", "example.org", "Enter a domain under"),
        ("email", "rita", "Enter a valid email address"),
        ("name", "", "Enter your name"),
        ("why", " ", "Explain why"),
    ] {
        let page = send_request(&harness, &[(field, value)]).await;
        assert!(page.status == 422 && page.text.contains(says), "{field}: {}", page.text);
        assert!(field == "why" || page.text.contains(JUSTIFICATION), "{field}: the text is lost");
    }
    // in a TLD that discloses nothing the registrar is named, and no request is created
    let page = send_request(&harness, &[("domain", "beta-dns.example")]).await;
    assert!(page.status == 200 && page.text.contains("Names of beta"), "{}", page.text);
    assert_eq!(harness.index(), index);
    let forged = link_of(&harness).await.replace("-1-", "-2-");
    assert_eq!(harness.get("", &forged).await.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn requests_are_rate_limited_by_source() {
    let harness = setup();
    for n in 0..11 {
        let page = send_request(&harness, &[("email", &format!("victim-{n}@example.net"))]).await;
        assert_eq!(page.status, if n < 10 { 200 } else { 429 });
        if n >= 10 {
            let wait_s: u64 = page.headers["retry-after"].parse().unwrap();
            let sentence = format!("Try again in {} minutes.", wait_s.div_ceil(60));
            assert!(
                (61..=3600).contains(&wait_s) && page.text.contains(&sentence),
                "{wait_s}: {}",
                page.text
            );
        }
    }
}

async fn link_of(harness: &Harness) -> String {
    send_request(harness, &[]).await;
    link(harness)
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn account_submits_json_with_its_token() {
    let harness = setup();
    let keys = keys();
    let owner = DisclosureApplication {
        name: "J. Jansen".into(),
        email: "j@police.example".into(),
        ..DisclosureApplication::default()
    };
    let open = RequesterOpen {
        name: "police".into(),
        kind: RequesterKind::Authority,
        organisation: "Police".into(),
        token: auth::token(b"secret"),
        owner: disclosure::seal_account(keys.for_repository(REPOSITORY), "police", [9; 12], &owner).unwrap(),
    };
    harness
        .run_ok(&Actor::operator("test").with_reason("called back"), Command::RequesterOpen(Box::new(open)));
    let body = r#"{"name": "alpha-name[.]test", "ground": "crime", "fields": ["email"], "why": "case 7"}"#;
    let send = async |token: &str, body: &str| {
        let token = format!("Bearer {token}");
        harness.request("", "POST", "/disclosure", body.into(), &[("authorization", &token)]).await
    };
    for wrong in ["police.Secret", "police", "nobody.secret", ""] {
        assert_eq!(send(wrong, body).await.status, 401, "{wrong}");
    }
    // a browser's session is no token
    assert_eq!(harness.request("desk", "POST", "/disclosure", body.into(), &[]).await.status, 401);
    assert_eq!(send("police.secret", "{}").await.status, 400);
    assert_eq!(send("police.secret", &body.replace("alpha-name[.]test", "a.b.c")).await.status, 422);
    let secret = send("police.secret", &body.replace('}', r#", "quiet": true}"#)).await;
    assert!(secret.status == 422 && secret.text.contains("secrecy_unavailable"), "{}", secret.text);
    let taken = send("police.secret", body).await;
    assert!(taken.status == 201 && taken.text.contains("\"state\":\"granted\""), "{}", taken.text);
    assert!(!taken.text.contains(EMAIL), "{}", taken.text);
    let part = |name: &str| {
        let at = taken.text.find(&format!("\"{name}\":\"")).unwrap() + name.len() + 4;
        taken.text[at..].split('"').next().unwrap().to_owned()
    };
    let data = harness.post("", &part("link"), &[("code", &part("code"))]).await;
    assert!(data.text.contains(EMAIL) && !data.text.contains(NAME), "{}", data.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_policy_is_published_with_its_earlier_versions() {
    let harness = setup();
    let page = harness.get("", "/policy/test").await;
    for text in ["Authority", "infringement of rights", "2 staff members", "All versions"] {
        assert!(page.status == 200 && page.text.contains(text), "no {text} in {}", page.text);
    }
    let json = harness.get("", "/policy/test?as=json").await;
    assert_eq!(json.headers["content-type"], "application/json; charset=utf-8");
    assert_eq!(json.text.matches("\"from\"").count(), 2, "{}", json.text);
    let first = json.text.rsplit("\"from\": \"").next().unwrap().split('"').next().unwrap();
    let old = harness.get("", &format!("/policy/test?from={first}")).await;
    assert!(old.text.contains("disclose data. Contact"), "{}", old.text);
    assert_eq!(harness.get("", "/policy/nowhere").await.status, 404);

    // figures are published when their year is over, and small ones are hidden
    send_request(&harness, &[]).await;
    harness.post("", &link(&harness), &[("say", "confirm")]).await;
    assert!(!harness.get("", "/policy/test").await.text.contains("fewer than 5"));
    harness.advance(366 * 86_400_000);
    let later = harness.get("", "/policy/test").await;
    assert!(later.text.contains("Requests in 2026") && later.text.contains("fewer than 5"), "{}", later.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn hints_say_what_not_to_enter_in_unencrypted_fields() {
    let harness = setup();
    for path in ["/requesters/new", "/cases/new"] {
        let form = harness.get("administrator", path).await;
        assert_has(&form, &["stored confidentially, so enter no personal data"]);
        assert_lacks(&form, &["Edge nodes"]);
    }
}
