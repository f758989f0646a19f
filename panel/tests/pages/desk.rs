//! A request for data, from the form to the answer: two people decide, and nothing is seen that was not given.

use crate::kit::{Kit, Page, REPOSITORY, hidden};
use registry::{
    Actor, DomainName, Verb,
    disclosure::{self, Petition, Request, RequesterOpen},
    person,
    seal::{Keys, SECRET},
    tables::REQUEST,
    tld::{self, Ground, Policy, PolicySet, Tell, Who},
    verification::{Claim, Link, Purpose},
};
use std::collections::BTreeMap;
use storage::Read;

const WHY: &str = "It sells shoes under our trademark";
/// What the holder of `alpha-name.test` has, as the kit makes it.
const NAME: &str = "Person of alpha";
const EMAIL: &str = "person@alpha.test";
const STREET: &str = "1 alpha Street";

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET])]))
}

/// A kit whose zone `test` discloses data.
fn open_desk() -> Kit {
    open_desk_with(Tell::After)
}

fn open_desk_with(tell: Tell) -> Kit {
    let kit = Kit::new();
    let zone = tld::by_name(&kit.solo.store().view(), &DomainName::parse("test").unwrap()).unwrap().unwrap();
    let row = |who, ground: &str, fields: &[Claim], people| Ground {
        who,
        ground: ground.into(),
        fields: fields.iter().copied().collect(),
        people,
        tell,
    };
    let disclosure = vec![
        row(Who::Anyone, "rights", &[Claim::Name, Claim::Address], 2),
        row(Who::Authority, "crime", &Claim::ALL, 0),
    ];
    let policy = Policy { disclosure, ..zone.policy };
    let set = PolicySet { zone: "test".into(), revision: zone.row, policy, complete: None };
    kit.pass(1000);
    kit.done(&Actor::operator("test"), Verb::PolicySet(Box::new(set)));
    kit
}

async fn ask(kit: &Kit, more: &[(&str, &str)]) -> Page {
    let mut fields = vec![
        ("domain", "https://www.Alpha-Name.test/shoes"),
        ("ground", "rights"),
        ("wants-name", "yes"),
        ("wants-email", "yes"),
        ("why", WHY),
        ("name", "Rita Rights"),
        ("email", "rita@example.net"),
    ];
    fields.retain(|(name, _)| more.iter().all(|(other, _)| other != name));
    fields.extend(more);
    kit.post("", "/disclosure/new", &fields).await
}

fn newest(kit: &Kit) -> (u64, Request) {
    kit.solo.store().view().range_rev(&REQUEST, ..).next().unwrap().unwrap()
}

/// The link that a mail has.
fn link(kit: &Kit) -> String {
    let (number, request) = newest(kit);
    let (keys, petition) = (keys(), request.papers.petition.as_ref().unwrap());
    let of = (&request.code, disclosure::Part::Petition);
    let petition: Petition = disclosure::open((&keys, REPOSITORY), of, petition).unwrap();
    format!("/disclosure/r/{}", disclosure::link(&keys, number, &petition).unwrap())
}

/// The code on the page that took the request.
fn code(page: &Page) -> String {
    let code = page.text.split("<code").nth(1).unwrap_or_else(|| panic!("no code in {}", page.text));
    code.split(['>', '<']).nth(1).unwrap().to_owned()
}

async fn decide(kit: &Kit, who: &str, act: &str, fields: &[(&str, &str)]) -> Page {
    let path = format!("/disclosure/{}/{act}", newest(kit).0);
    let plan = kit.post(who, &path, fields).await;
    if plan.status != 200 {
        return plan;
    }
    kit.post(who, "/apply", &[("ticket", &hidden(&plan, "ticket"))]).await
}

#[tokio::test]
async fn a_request_goes_from_the_form_to_the_answer() {
    let kit = open_desk();
    let taken = ask(&kit, &[]).await;
    assert!(taken.status == 200 && taken.text.contains("rita@example.net"), "{}", taken.text);
    let (code, link) = (code(&taken), link(&kit));

    // a mail filter opens the link: nothing happens
    let index = kit.index();
    let seen = kit.get("", &link).await;
    assert!(seen.status == 200 && seen.text.contains("value=\"confirm\""), "{}", seen.text);
    assert_eq!(kit.index(), index);
    assert!(kit.get("desk", "/disclosure").await.text.contains("Nobody waits for data"));
    assert_eq!(kit.post("", &link, &[("say", "confirm")]).await.status, 303);

    let page = format!("/disclosure/{}", newest(&kit).0);
    let list = kit.get("desk", "/disclosure").await;
    assert!(list.text.contains("72 hours left") && list.text.contains(&page), "{}", list.text);
    // whoever only reads sees no personal data, and can't ask for it
    let read = kit.get("auditor", &page).await;
    assert!(
        read.status == 200 && !read.text.contains("/look") && !read.text.contains("Rita"),
        "{}",
        read.text
    );
    let look = format!("{page}/look");
    assert_eq!(kit.post("desk", &look, &[("reason", "")]).await.status, 422);
    let open = kit.post("desk", &look, &[("reason", "to decide")]).await;
    assert!([WHY, "Rita Rights", NAME].iter().all(|text| open.text.contains(text)), "{}", open.text);
    // e-mail was asked for and is not allowed, the address is allowed and was not asked for
    assert!(!open.text.contains(EMAIL) && !open.text.contains(STREET), "{}", open.text);
    assert!(kit.get("auditor", "/journal").await.text.contains("to decide"));

    let give = [("wants-name", "yes"), ("reason", "the trademark is registered")];
    assert_eq!(decide(&kit, "desk", "propose", &give[..1]).await.status, 422, "a reason is missing");
    let more = [("wants-email", "yes"), ("reason", "a")];
    assert_eq!(decide(&kit, "desk", "propose", &more).await.status, 422, "more than is allowed");
    assert_eq!(decide(&kit, "desk", "propose", &give).await.status, 303);
    assert_eq!(decide(&kit, "desk", "approve", &[]).await.status, 422, "nobody decides alone");
    assert!(!kit.get("", &link).await.text.contains("trademark is registered"), "there is no answer yet");
    assert_eq!(decide(&kit, "administrator", "approve", &[]).await.status, 303);

    let answer = kit.get("", &link).await;
    assert!(
        answer.text.contains("trademark is registered") && !answer.text.contains(NAME),
        "{}",
        answer.text
    );
    let wrong = kit.post("", &link, &[("code", "AAAA-AAAA-AAAA")]).await;
    assert!(wrong.status == 422 && !wrong.text.contains(NAME), "{}", wrong.text);
    let data = kit.post("", &link, &[("code", &code.to_lowercase())]).await;
    assert!(data.status == 200 && data.text.contains(NAME), "{}", data.text);
    assert_eq!(data.headers["cache-control"], "no-store");
    for secret in [EMAIL, STREET] {
        assert!(!data.text.contains(secret), "{secret} was not given");
    }

    // the holder reads who that was, and why
    let holder = newest(&kit).1.holder().unwrap();
    let log = |purpose, number| format!("/holder/{}", Link::make(&keys(), purpose, number, EMAIL).unwrap());
    let log = kit.get("", &log(Purpose::Log, holder)).await;
    assert!(log.text.contains("Rita Rights") && !log.text.contains(WHY), "{}", log.text);
    let forged = Link::make(&keys(), Purpose::Log, holder, "eve@alpha.test").unwrap();
    assert_eq!(kit.get("", &format!("/holder/{forged}")).await.status, 404);
}

#[tokio::test]
async fn a_holder_is_heard_before_anybody_decides() {
    let kit = open_desk_with(Tell::Before);
    ask(&kit, &[]).await;
    kit.post("", &link(&kit), &[("say", "confirm")]).await;
    let (number, path) = (newest(&kit).0, format!("/disclosure/{}", newest(&kit).0));
    let early = kit.post("desk", &format!("{path}/propose"), &[("reason", "a")]).await;
    assert!(early.status == 422 && early.text.contains("The holder can answer first"), "{}", early.text);
    let page = format!("/holder/{}", Link::make(&keys(), Purpose::Objection, number, EMAIL).unwrap());
    let form = kit.get("", &page).await;
    assert!(
        form.text.contains("a right of yours is violated") && !form.text.contains("Rita"),
        "{}",
        form.text
    );
    let said = [("request", &*number.to_string()), ("text", "I sell no shoes")];
    let thanks = kit.post("", &page, &said).await;
    assert!(thanks.text.contains("Thank you"), "{}", thanks.text);
    let look = kit.post("desk", &format!("{path}/look"), &[("reason", "to decide")]).await;
    assert!(look.text.contains("I sell no shoes"), "{}", look.text);
    assert_eq!(kit.post("desk", &format!("{path}/propose"), &[("reason", "a")]).await.status, 200);
}

#[tokio::test]
async fn the_form_says_what_is_wrong_and_keeps_its_text() {
    let kit = open_desk();
    let index = kit.index();
    for (field, value, says) in [
        ("domain", "example.org", "no name below a zone"),
        ("email", "rita", "no e-mail address"),
        ("name", "", "Write your name"),
        ("why", " ", "Say why"),
    ] {
        let page = ask(&kit, &[(field, value)]).await;
        assert!(page.status == 422 && page.text.contains(says), "{field}: {}", page.text);
        assert!(field == "why" || page.text.contains(WHY), "{field}: the text is lost");
    }
    // in a zone that discloses nothing the registrar is named, and nothing is taken
    let page = ask(&kit, &[("domain", "beta-dns.example")]).await;
    assert!(page.status == 200 && page.text.contains("Names of beta"), "{}", page.text);
    assert_eq!(kit.index(), index);
    let forged = link_of(&kit).await.replace("-1-", "-2-");
    assert_eq!(kit.get("", &forged).await.status, 404);
}

#[tokio::test]
async fn one_source_can_send_only_some_requests() {
    let kit = open_desk();
    for n in 0..11 {
        let page = ask(&kit, &[("email", &format!("victim-{n}@example.net"))]).await;
        assert_eq!(page.status, if n < 10 { 200 } else { 429 });
        if n >= 10 {
            let wait_s: u64 = page.headers["retry-after"].parse().unwrap();
            let sentence = format!("try again in {} minutes.", wait_s.div_ceil(60));
            assert!(
                (61..=3600).contains(&wait_s) && page.text.contains(&sentence),
                "{wait_s}: {}",
                page.text
            );
        }
    }
}

async fn link_of(kit: &Kit) -> String {
    ask(kit, &[]).await;
    link(kit)
}

#[tokio::test]
async fn an_account_asks_with_its_token_in_json() {
    let kit = open_desk();
    let (keys, owner) = (
        keys(),
        Petition { name: "J. Jansen".into(), email: "j@police.example".into(), ..Petition::default() },
    );
    let open = RequesterOpen {
        name: "police".into(),
        kind: Who::Authority,
        organisation: "Police".into(),
        token: person::token(b"secret"),
        owner: disclosure::seal_account((&keys, REPOSITORY), "police", [9; 12], &owner).unwrap(),
    };
    kit.done(&Actor::operator("test").because("called back"), Verb::RequesterOpen(Box::new(open)));
    let body = r#"{"name": "alpha-name.test", "ground": "crime", "fields": ["email"], "why": "case 7"}"#;
    let send = async |token: &str, body: &str| {
        let token = format!("Bearer {token}");
        kit.ask("", "POST", "/disclosure", body.into(), &[("authorization", &token)]).await
    };
    for wrong in ["police.Secret", "police", "nobody.secret", ""] {
        assert_eq!(send(wrong, body).await.status, 401, "{wrong}");
    }
    // a browser's session is no token
    assert_eq!(kit.ask("desk", "POST", "/disclosure", body.into(), &[]).await.status, 401);
    assert_eq!(send("police.secret", "{}").await.status, 400);
    assert_eq!(send("police.secret", &body.replace("alpha-name.test", "a.b.c")).await.status, 422);
    let taken = send("police.secret", body).await;
    assert!(taken.status == 201 && taken.text.contains("\"state\":\"granted\""), "{}", taken.text);
    assert!(!taken.text.contains(EMAIL), "{}", taken.text);
    let part = |name: &str| {
        let at = taken.text.find(&format!("\"{name}\":\"")).unwrap() + name.len() + 4;
        taken.text[at..].split('"').next().unwrap().to_owned()
    };
    let data = kit.post("", &part("link"), &[("code", &part("code"))]).await;
    assert!(data.text.contains(EMAIL) && !data.text.contains(NAME), "{}", data.text);
}

#[tokio::test]
async fn the_policy_is_published_with_its_earlier_versions() {
    let kit = open_desk();
    let page = kit.get("", "/policy/test").await;
    for text in ["Authority", "a right of yours is violated", "2 people", "All versions"] {
        assert!(page.status == 200 && page.text.contains(text), "no {text} in {}", page.text);
    }
    let json = kit.get("", "/policy/test?as=json").await;
    assert_eq!(json.headers["content-type"], "application/json; charset=utf-8");
    assert_eq!(json.text.matches("\"from\"").count(), 2, "{}", json.text);
    let first = json.text.rsplit("\"from\": \"").next().unwrap().split('"').next().unwrap();
    let old = kit.get("", &format!("/policy/test?from={first}")).await;
    assert!(old.text.contains("The registry gives no data"), "{}", old.text);
    assert_eq!(kit.get("", "/policy/nowhere").await.status, 404);

    // figures are published when their year is over, and small ones are hidden
    ask(&kit, &[]).await;
    kit.post("", &link(&kit), &[("say", "confirm")]).await;
    assert!(!kit.get("", "/policy/test").await.text.contains("fewer than 5"));
    kit.pass(366 * 86_400_000);
    let later = kit.get("", "/policy/test").await;
    assert!(later.text.contains("Requests in 2026") && later.text.contains("fewer than 5"), "{}", later.text);
}
