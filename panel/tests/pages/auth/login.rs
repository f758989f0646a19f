//! Login, logout and step-up authentication.

use crate::harness::{Harness, REPOSITORY, TestResponse, hidden_field};
use futures_util::future::join_all;
use operations::{Context, Query, auth::ShowUser};
use registry::{
    Command, Timestamp,
    auth::{self, TotpSecret, UserSecrets},
    crypto::seal::{Keys, SECRET_LEN},
};
use std::{collections::BTreeMap, time::UNIX_EPOCH};

pub const PASSWORD: &str = "a long pass phrase";

/// The time of an authenticator. The registry's clock stands still at another one.
pub fn wall_clock() -> Timestamp {
    Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap())
}

pub fn with_password(harness: &Harness, name: &str) {
    let keys = Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]));
    let password = auth::seal_password(&keys, REPOSITORY, name, [1; 16], [2; 12], PASSWORD).unwrap();
    let codes = auth::seal_totp_secret(&keys, REPOSITORY, name, [3; 12], &TotpSecret::new([9; 20])).unwrap();
    let secrets = UserSecrets { name: name.into(), password: Some(password), totp_secret: Some(codes) };
    harness.operate(Command::UserSecrets(Box::new(secrets)));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn login_needs_password_and_unused_code() {
    let harness = Harness::new();
    with_password(&harness, "support");
    let code = TotpSecret::new([9; 20]).code(wall_clock());
    let first = async |password: &str| {
        let page = harness
            .post("", "/login", &[("name", "support"), ("password", password), ("to", "/domains")])
            .await;
        hidden_field(&page, "first")
    };
    let log_in = async |first: &str, code: &str| {
        harness.post("", "/login", &[("first", first), ("code", code), ("to", "/domains")]).await
    };
    let wrong = log_in(&first("another pass phrase").await, &code).await;
    assert_eq!(wrong.status, 422);
    let right = first(PASSWORD).await;
    let entered = log_in(&right, &code).await;
    assert_eq!((entered.status, &*entered.location), (303, "/domains"), "{}", entered.text);
    let cookie = &entered.headers["set-cookie"];
    for word in ["__Host-s=", "Secure", "HttpOnly", "SameSite=Lax", "Path=/"] {
        assert!(cookie.contains(word), "{cookie}");
    }
    let again = log_in(&right, &code).await;
    assert!(again.status == 422 && again.text.contains("already been used"), "{}", again.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn step_up_returns_to_the_protected_page() {
    let harness = Harness::new();
    with_password(&harness, "operator");
    let secret = TotpSecret::new([9; 20]);
    let cookie = |page: &TestResponse| page.headers["set-cookie"].split(';').next().unwrap().to_owned();
    let post = async |cookie: &str, path: &str, body: String| {
        harness
            .request("", "POST", path, body, &[("sec-fetch-site", "same-origin"), ("cookie", cookie)])
            .await
    };
    let first = harness.post("", "/login", &[("name", "operator"), ("password", PASSWORD)]).await;
    let code = secret.code(wall_clock());
    let entered =
        harness.post("", "/login", &[("first", &hidden_field(&first, "first")), ("code", &code)]).await;
    let old = cookie(&entered);
    harness.advance(6 * 60_000);
    let uses_get = post(&old, "/cluster/drill", "kind=restore".into()).await;
    assert!(uses_get.text.contains("action=\"/prove\""), "{}", uses_get.text);
    let to = hidden_field(&uses_get, "to").replace('/', "%2F").replace('?', "%3F").replace('=', "%3D");
    let wrong = post(&old, "/prove", format!("code=000000&to={to}")).await;
    assert_eq!((wrong.status, hidden_field(&wrong, "to")), (422, hidden_field(&uses_get, "to")));
    let back =
        post(&old, "/prove", format!("code={}&to={to}", secret.code(wall_clock().plus_ms(30_000)))).await;
    assert_eq!((back.status, &*back.location), (303, "/cluster/drill?kind=restore"), "{}", back.text);
    let begun = post(&cookie(&back), "/cluster/drill", "kind=restore&last_drill=0".into()).await;
    assert_eq!(begun.location, "/cluster", "{}", begun.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn logout_ends_the_session() {
    let harness = Harness::new();
    assert_eq!(harness.get("support", "/domains").await.status, 200);
    assert_eq!(harness.post("support", "/logout", &[]).await.status, 303);
    assert_eq!(harness.get("support", "/domains").await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cross_site_post_is_rejected() {
    let harness = Harness::new();
    let index = harness.index();
    for site in ["cross-site", "same-site", "none"] {
        let page =
            harness.request("support", "POST", "/logout", String::new(), &[("sec-fetch-site", site)]).await;
        assert_eq!(page.status, 403, "{site}");
    }
    assert_eq!(harness.index(), index);
}

#[tokio::test(start_paused = true)]
#[ignore = "slow: run with tests/run --all"]
async fn concurrent_login_attempts_are_throttled() {
    let harness = Harness::new();
    with_password(&harness, "operator");
    let first = hidden_field(
        &harness.post("", "/login", &[("name", "operator"), ("password", PASSWORD)]).await,
        "first",
    );
    let fields = [("first", &*first), ("code", "wrong"), ("to", "/")];
    for (user_name, path) in [("support", "/prove"), ("", "/login")] {
        let pages = join_all((0..40).map(|_| harness.post(user_name, path, &fields))).await;
        let count = |status| pages.iter().filter(|page| page.status == status).count();
        assert!((5..=10).contains(&count(422)), "{path} checked {} codes", count(422));
        assert_eq!(count(422) + count(429), pages.len());
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_node_with_a_wrong_clock_is_unavailable_and_ends_no_session() {
    let harness = Harness::new();
    for (is_wrong, status) in [(true, 503), (false, 200)] {
        harness.is_clock_wrong.store(is_wrong, std::sync::atomic::Ordering::Relaxed);
        for (user_name, path) in [("alpha-owner", "/domains"), ("support", "/domains"), ("", "/login")] {
            let page = harness.get(user_name, path).await;
            assert_eq!((page.status, page.headers.get("set-cookie")), (status, None), "{user_name} {path}");
        }
        assert_eq!(harness.post("", "/service/answer", &[]).await.status, if is_wrong { 503 } else { 401 });
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_node_that_is_out_of_date_says_so_and_ends_no_session() {
    let harness = Harness::new();
    // Time passes, but no entry arrives.
    harness.clock.fetch_add(31_000, std::sync::atomic::Ordering::Relaxed);
    for user_name in ["alpha-owner", "support"] {
        let page = harness.get(user_name, "/domains").await;
        assert_eq!((page.status, page.headers.get("set-cookie")), (503, None), "{user_name}");
        assert_eq!(harness.post(user_name, "/apply", &[]).await.status, 503, "{user_name}");
    }
    assert_eq!(harness.get("", "/domains").await.status, 303);
    assert_eq!(harness.get("support", "/login").await.status, 200);

    // Staff go on watching the nodes, and see no more than that.
    for url in ["/cluster", "/cluster?part=live"] {
        let live = harness.get("operator", url).await;
        assert!(live.status == 200 && live.text.contains("data-live"), "{}", live.text);
        assert!(!live.text.contains("background-jobs"), "{}", live.text);
    }
    assert_ne!(harness.get("alpha-owner", "/cluster").await.status, 200);

    harness.advance(0);
    assert_eq!(harness.get("support", "/domains").await.status, 200);
    assert!(harness.get("operator", "/cluster").await.text.contains("background-jobs"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn login_never_redirects_to_another_site() {
    assert_eq!(Harness::new().get("support", "/login?to=/%09/evil.example").await.location, "/");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approval_is_granted_with_the_second_factor() {
    let harness = Harness::new();
    with_password(&harness, "finance");
    // A new password ends the old sessions.
    harness.log_in("finance", 99);
    crate::cases::handling::confirm(
        &harness,
        "administrator",
        "/reserved",
        &[("name", "nic.test"), ("kind", "blocked")],
    )
    .await;
    harness.advance(6 * 60_000);
    let is_pending = || auth::approval::by_number(&harness.view(), 1).unwrap().decision.is_none();

    let ticket = hidden_field(&harness.get("finance", "/approvals/1").await, "ticket");
    let asked = harness.post("finance", "/apply", &[("ticket", &ticket)]).await;
    assert!(asked.text.contains("action=\"/prove\"") && is_pending());
    harness.post("finance", "/prove", &[("ticket", &ticket), ("code", "000000")]).await;
    assert!(is_pending());

    let code = TotpSecret::new([9; 20]).code(wall_clock());
    let done = harness.post("finance", "/prove", &[("ticket", &ticket), ("code", &code)]).await;
    assert!(done.location.starts_with("/approvals/1") && !is_pending(), "{}", done.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_need_step_up_for_bulk_actions() {
    let harness = Harness::new();
    with_password(&harness, "abuse");
    let abuse = harness.user("abuse");
    let begin =
        auth::SessionBegin { user: "abuse".into(), token: auth::token(&auth::token(b"abuse")), code: 99 };
    harness.run_ok(&abuse.actor(""), Command::SessionBegin(begin));
    harness.advance(6 * 60_000);
    let preview = harness
        .post("abuse", "/bulk", &[("names", "alpha-name.test"), ("act", "hold"), ("reason", "spam")])
        .await;
    let uses_get =
        harness.post("abuse", "/apply-all", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    let code = TotpSecret::new([9; 20]).code(wall_clock());
    let back = harness
        .post("abuse", "/prove", &[("batch", &hidden_field(&uses_get, "batch")), ("code", &code)])
        .await;
    let headers = [
        ("sec-fetch-site", "same-origin"),
        ("cookie", back.headers["set-cookie"].split(';').next().unwrap()),
    ];
    let done = harness
        .request("", "POST", "/apply-all", format!("ticket={}", hidden_field(&back, "ticket")), &headers)
        .await;
    assert!(done.text.contains("1 of 1 domains completed"), "{}", done.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn login_link_needs_the_key_and_a_local_client() {
    let link = panel::login_link("support", "secret");
    let mut demo = Harness::with_memory(panel::PanelMemory::with_login_links("secret"));
    for _ in 0..2 {
        let entered = demo.get("", &link).await;
        assert_eq!((entered.status, &*entered.location), (303, "/"), "{}", entered.text);
        let cookie = entered.headers["set-cookie"].split(';').next().unwrap();
        let own = demo.request("", "GET", "/me", String::new(), &[("cookie", cookie)]).await;
        assert!(own.status == 200 && own.text.contains("<h1>support</h1>"), "{}", own.text);
    }
    for wrong in [panel::login_link("support", "guess"), panel::login_link("nobody", "secret")] {
        assert_eq!(demo.get("", &wrong).await.status, 404, "{wrong}");
    }
    demo.peer = [192, 0, 2, 1].into();
    assert_eq!(demo.get("", &link).await.status, 404);

    let production = Harness::new();
    for link in [link, panel::login_link("support", "")] {
        assert_eq!(production.get("", &link).await.status, 404, "{link}");
    }
}

/// The second step of a sign-in. Its source waits after some failures, so the clock must be paused.
async fn sign_in(harness: &Harness, password: &str, code: &str) -> TestResponse {
    let page = harness.post("", "/login", &[("name", "support"), ("password", password)]).await;
    let response =
        harness.post("", "/login", &[("first", &hidden_field(&page, "first")), ("code", code)]).await;
    // The count is written in the background, and a paused clock moves only once that is done.
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    response
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn administrators_and_the_user_see_that_codes_are_refused() {
    let harness = Harness::new();
    with_password(&harness, "support");
    let shown = async || {
        let user = harness.user("administrator");
        let context = Context::for_session(harness.services.clone(), &user, harness.now(), harness.view());
        [
            ShowUser { name: "support".into() }.run(&context).await.unwrap().refuses_codes,
            harness.get("administrator", "/people").await.text.contains("Codes refused"),
            harness.get("administrator", "/people/support").await.text.contains("too many wrong codes"),
        ]
    };

    for _ in 0..auth::sign_in::WRONG_CODES_MAX {
        let wrong = auth::sign_in::WrongCodeRecord { user: "support".into() };
        harness.run_ok(&registry::Actor::System, Command::WrongCodeRecord(wrong));
    }
    assert_eq!(shown().await, [true; 3]);
    with_password(&harness, "support");
    assert_eq!(shown().await, [false; 3]);

    for _ in 0..auth::sign_in::WRONG_CODES_MAX {
        let wrong = auth::sign_in::WrongCodeRecord { user: "auditor".into() };
        harness.run_ok(&registry::Actor::System, Command::WrongCodeRecord(wrong));
    }
    let own = harness.get("auditor", "/me?saved=recovery").await.text;
    assert!(own.contains("until you change your password") && own.contains("Codes refused"), "{own}");
    assert!(!own.contains("replace it now"), "{own}");
}

#[tokio::test(start_paused = true)]
#[ignore = "slow: run with tests/run --all"]
async fn wrong_codes_count_only_after_the_right_password_and_the_answer_never_tells() {
    let harness = Harness::new();
    with_password(&harness, "support");
    let code = || TotpSecret::new([9; 20]).code(wall_clock());
    let answer = |page: &TestResponse| (page.status, test_support::html::alerts(&page.text));

    let before = harness.index();
    let stranger = answer(&sign_in(&harness, "another pass phrase", "000000").await);
    assert_eq!((stranger.0, harness.index()), (422, before));

    for _ in 0..auth::sign_in::WRONG_CODES_MAX {
        assert_eq!(answer(&sign_in(&harness, PASSWORD, "wrong").await), stranger);
    }
    assert_eq!(answer(&sign_in(&harness, PASSWORD, &code()).await), stranger);
    assert_eq!(harness.index(), before + 20, "no attempt after the limit reaches the log");

    with_password(&harness, "support");
    assert_eq!(sign_in(&harness, PASSWORD, &code()).await.status, 303);
}
