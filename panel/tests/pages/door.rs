//! Logging in, and who may not.

use crate::kit::{Kit, Page, REPOSITORY, hidden};
use futures_util::future::join_all;
use registry::{
    Actor, Timestamp, Verb,
    person::{self, CodeSecret, PersonSecrets},
    seal::{Keys, SECRET},
};
use std::{collections::BTreeMap, time::UNIX_EPOCH};

const PASSWORD: &str = "a long pass phrase";

/// The time of an authenticator. The registry's clock stands still at another one.
fn real_time() -> Timestamp {
    Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap())
}

fn with_password(kit: &Kit, name: &str) {
    let keys = Keys::new(&BTreeMap::from([(1, [7; SECRET])]));
    let password = person::seal_password(&keys, REPOSITORY, name, ([1; 16], [2; 12]), PASSWORD).unwrap();
    let codes =
        person::seal_code_secret(&keys, REPOSITORY, name, [3; 12], &CodeSecret::new([9; 20])).unwrap();
    let secrets = PersonSecrets { name: name.into(), password: Some(password), code_secret: Some(codes) };
    kit.done(&Actor::operator("test"), Verb::PersonSecrets(Box::new(secrets)));
}

#[tokio::test]
async fn name_password_and_code_let_in_and_a_code_counts_once() {
    let kit = Kit::new();
    with_password(&kit, "support");
    let code = CodeSecret::new([9; 20]).code(real_time());
    let first = async |password: &str| {
        let page =
            kit.post("", "/login", &[("name", "support"), ("password", password), ("to", "/domains")]).await;
        hidden(&page, "first")
    };
    let log_in = async |first: &str, code: &str| {
        kit.post("", "/login", &[("first", first), ("code", code), ("to", "/domains")]).await
    };
    let wrong = log_in(&first("another pass phrase").await, &code).await;
    assert_eq!(wrong.status, 422);
    let right = first(PASSWORD).await;
    let entered = log_in(&right, &code).await;
    assert_eq!((entered.status, &*entered.to), (303, "/domains"), "{}", entered.text);
    let cookie = &entered.headers["set-cookie"];
    for word in ["__Host-s=", "Secure", "HttpOnly", "SameSite=Lax", "Path=/"] {
        assert!(cookie.contains(word), "{cookie}");
    }
    let again = log_in(&right, &code).await;
    assert!(again.status == 422 && again.text.contains("used already"), "{}", again.text);
}

#[tokio::test]
async fn a_fresh_code_leads_back_to_what_is_guarded() {
    let kit = Kit::new();
    with_password(&kit, "operator");
    let secret = CodeSecret::new([9; 20]);
    let cookie = |page: &Page| page.headers["set-cookie"].split(';').next().unwrap().to_owned();
    let post = async |cookie: &str, path: &str, body: String| {
        kit.ask("", "POST", path, body, &[("sec-fetch-site", "same-origin"), ("cookie", cookie)]).await
    };
    let first = kit.post("", "/login", &[("name", "operator"), ("password", PASSWORD)]).await;
    let code = secret.code(real_time());
    let entered = kit.post("", "/login", &[("first", &hidden(&first, "first")), ("code", &code)]).await;
    let old = cookie(&entered);
    kit.pass(6 * 60_000);
    let asks = post(&old, "/cluster/drill", "kind=restore".into()).await;
    assert!(asks.text.contains("action=\"/prove\""), "{}", asks.text);
    let to = hidden(&asks, "to").replace('/', "%2F").replace('?', "%3F").replace('=', "%3D");
    let wrong = post(&old, "/prove", format!("code=000000&to={to}")).await;
    assert_eq!((wrong.status, hidden(&wrong, "to")), (422, hidden(&asks, "to")));
    let back =
        post(&old, "/prove", format!("code={}&to={to}", secret.code(real_time().plus_ms(30_000)))).await;
    assert_eq!((back.status, &*back.to), (303, "/cluster/drill?kind=restore"), "{}", back.text);
    let begun = post(&cookie(&back), "/cluster/drill", "kind=restore".into()).await;
    assert_eq!(begun.to, "/cluster#drill", "{}", begun.text);
}

#[tokio::test]
async fn who_logs_out_is_out() {
    let kit = Kit::new();
    assert_eq!(kit.get("support", "/domains").await.status, 200);
    assert_eq!(kit.post("support", "/logout", &[]).await.status, 303);
    assert_eq!(kit.get("support", "/domains").await.status, 303);
}

#[tokio::test]
async fn another_site_changes_nothing() {
    let kit = Kit::new();
    let index = kit.index();
    for site in ["cross-site", "same-site", "none"] {
        let page = kit.ask("support", "POST", "/logout", String::new(), &[("sec-fetch-site", site)]).await;
        assert_eq!(page.status, 403, "{site}");
    }
    assert_eq!(kit.index(), index);
}

#[tokio::test(start_paused = true)]
async fn guesses_that_are_sent_together_are_limited() {
    let kit = Kit::new();
    with_password(&kit, "operator");
    let first =
        hidden(&kit.post("", "/login", &[("name", "operator"), ("password", PASSWORD)]).await, "first");
    let fields = [("first", &*first), ("code", "wrong"), ("to", "/")];
    for (who, path) in [("support", "/prove"), ("", "/login")] {
        let pages = join_all((0..40).map(|_| kit.post(who, path, &fields))).await;
        let count = |status| pages.iter().filter(|page| page.status == status).count();
        assert!((5..=10).contains(&count(422)), "{path} checked {} codes", count(422));
        assert_eq!(count(422) + count(429), pages.len());
    }
}

#[tokio::test]
async fn a_log_in_never_leads_to_another_site() {
    assert_eq!(Kit::new().get("support", "/login?to=/%09/evil.example").await.to, "/");
}

#[tokio::test]
async fn staff_need_a_fresh_code_for_many_names() {
    let kit = Kit::new();
    with_password(&kit, "abuse");
    let abuse = person::by_name(&kit.solo.store().view(), "abuse").unwrap().unwrap();
    let begin = person::SessionBegin {
        person: "abuse".into(),
        token: person::token(&person::token(b"abuse")),
        code: 99,
    };
    kit.done(&abuse.actor(""), Verb::SessionBegin(begin));
    kit.pass(6 * 60_000);
    let plan = kit
        .post("abuse", "/bulk", &[("names", "alpha-name.test"), ("act", "hold"), ("reason", "spam")])
        .await;
    let asks = kit.post("abuse", "/apply-all", &[("ticket", &hidden(&plan, "ticket"))]).await;
    let code = CodeSecret::new([9; 20]).code(real_time());
    let back = kit.post("abuse", "/prove", &[("batch", &hidden(&asks, "batch")), ("code", &code)]).await;
    let headers = [
        ("sec-fetch-site", "same-origin"),
        ("cookie", back.headers["set-cookie"].split(';').next().unwrap()),
    ];
    let done =
        kit.ask("", "POST", "/apply-all", format!("ticket={}", hidden(&back, "ticket")), &headers).await;
    assert!(done.text.contains("1 of 1 names are done"), "{}", done.text);
}
