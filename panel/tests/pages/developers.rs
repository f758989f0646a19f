//! A registrar manages its API tokens and webhooks. No job runs here, so no endpoint is ever called.

use crate::{
    forms::repeats::assert_one_winner,
    harness::{Harness, TestResponse, assert_has, assert_lacks},
};
use registry::{
    Actor, Command,
    auth::{Permission, STEP_UP_MS, api_token},
    repository::{self, RepositorySettings, SettingsSet},
    webhook::{self, AttemptReport, AttemptResult, WebhookRecord, event},
};
use std::sync::atomic::Ordering;

const OWNER: &str = "alpha-owner";

fn harness() -> Harness {
    let harness = Harness::new();
    let old = repository::load(&harness.view()).unwrap().settings;
    let settings = RepositorySettings { registrar_api: true, ..old };
    harness.run_ok(&Actor::System, Command::SettingsSet(Box::new(SettingsSet { settings })));
    harness
}

fn secret(page: &TestResponse, prefix: &str) -> String {
    let start = page.text.find(prefix).unwrap_or_else(|| panic!("no secret in {}", page.text));
    page.text[start..].split('<').next().unwrap().to_owned()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_token_is_shown_once_listed_with_its_creator_and_revoked() {
    let harness = harness();
    let engineer = "alpha-engineer";
    let new = "/developers/tokens";
    assert_has(&harness.post(engineer, new, &[("name", "shop")]).await, &["at least one permission"]);
    assert_eq!(
        harness.post(engineer, new, &[("name", "shop"), ("scopes", "account.read")]).await.status,
        422
    );

    let fields = [("name", "<b>shop"), ("scopes", "domain.read"), ("days", "7")];
    let secret = secret(&harness.post(engineer, new, &fields).await, "nmg_");
    let authenticate = || api_token::authenticate(&harness.view(), &secret, harness.peer, harness.now());
    let caller = authenticate().unwrap();
    assert!(caller.has_scope(Permission::DomainRead) && !caller.has_scope(Permission::DomainWrite));

    let overview = harness.get(OWNER, "/developers").await;
    assert_has(&overview, &[">Overview</a><a href=\"/api-tokens\">API tokens"]);
    assert_has(&harness.get(OWNER, "/api-tokens").await, &[engineer]);
    assert_has(&overview, &[&format!("nmg_…{}<", &secret[secret.len() - 4..])]);
    assert!(!overview.text.contains(&secret) && !overview.text.contains("<b>shop"));
    assert_has(&harness.get(OWNER, "/").await, &["Replace the API token"]);
    assert_has(&harness.post(OWNER, "/people/alpha-engineer/remove", &[]).await, &["shop (alpha)"]);

    harness.advance(STEP_UP_MS);
    assert_has(&harness.post(engineer, new, &fields).await, &["action=\"/prove\""]);

    let path = format!("{new}/{}", caller.token.id);
    assert_eq!(harness.post("beta-owner", &path, &[]).await.status, 404);
    assert_eq!(harness.post(OWNER, &path, &[]).await.status, 303);
    assert!(authenticate().is_err());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_that_the_registry_has_refused_can_be_sent_again_until_it_succeeds() {
    let mut harness = harness();
    let new = "/developers/webhooks";
    for number in 0..webhook::ENDPOINTS_MAX {
        let url = format!("https://hooks{number}.example/");
        assert_eq!(harness.post(OWNER, new, &[("url", url.as_str())]).await.status, 200);
    }

    let id = format!("id.{}", harness.index());
    let fields = [("url", "https://last.example/"), ("once", id.as_str())];
    for _ in 0..2 {
        assert_eq!(harness.post(OWNER, new, &fields).await.status, 422);
    }

    let oldest = webhook::id_text(webhook::all(&harness.view()).unwrap()[0].id);
    assert_eq!(harness.post(OWNER, &format!("{new}/{oldest}"), &[("form", "delete")]).await.status, 303);
    assert_has(&harness.post(OWNER, new, &fields).await, &["whsec_", "data-history-url=\"/webhooks\""]);

    harness.restart_panel();
    assert_eq!(harness.post(OWNER, new, &fields).await.location, "/webhooks?already-sent=yes");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_loser_of_a_race_shows_no_secret_even_if_it_cant_read_who_won() {
    let mut harness = harness();
    let new = "/developers/webhooks";
    let id = format!("id.{}", harness.index());
    let fields = [("url", "https://hooks.example/"), ("once", id.as_str())];
    let before = harness.view();
    assert_has(&harness.post(OWNER, new, &fields).await, &["whsec_"]);

    harness.race_from(before.clone());
    assert_eq!(harness.post(OWNER, new, &fields).await.location, "/webhooks?already-sent=yes");

    harness.race_from(before);
    harness.read_faults.fails_after.store(true, Ordering::Relaxed);
    let unconfirmed = harness.post(OWNER, new, &fields).await;
    assert_has(&unconfirmed, &["Your change was saved"]);
    assert_lacks(&unconfirmed, &["whsec_"]);
    assert_eq!(webhook::all(&harness.view()).unwrap().len(), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_user_whose_secret_cant_be_confirmed_is_told_to_create_a_new_one() {
    let harness = harness();
    let new = "/developers/webhooks";
    let id = format!("id.{}", harness.index());
    let fields = [("url", "https://hooks.example/"), ("once", id.as_str())];
    harness.read_faults.fails_after.store(true, Ordering::Relaxed);
    let page = harness.post(OWNER, new, &fields).await;
    assert_has(&page, &["Your change was saved", "Create a new one", "data-result"]);
    assert_lacks(&page, &["whsec_", "safe to try again"]);

    let repeat = harness.post(OWNER, new, &fields).await;
    assert_has(&harness.get(OWNER, &repeat.location).await, &["already sent this form", "create new ones"]);
    assert_eq!(webhook::all(&harness.view()).unwrap().len(), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn of_two_nodes_with_equal_clocks_only_one_shows_a_secret() {
    let mut harness = harness();
    let new = "/developers/webhooks";
    assert_one_winner(&mut harness, OWNER, new, &[("url", "https://hooks.example/")], "whsec_").await;

    let path = format!("{new}/{}", webhook::id_text(webhook::all(&harness.view()).unwrap()[0].id));
    assert_one_winner(&mut harness, OWNER, &path, &[("form", "rotate")], "whsec_").await;

    let token = [("name", "shop"), ("scopes", "domain.read"), ("days", "7")];
    assert_one_winner(&mut harness, OWNER, "/developers/tokens", &token, "nmg_").await;
    assert_one_winner(&mut harness, OWNER, "/me/recovery-codes", &[], "recovery-codes").await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_failed_delivery_is_seen_and_sent_again() {
    let harness = harness();
    let new = "/developers/webhooks";
    assert_has(&harness.post(OWNER, new, &[("url", "http://hooks.example/")]).await, &["Enter a public URL"]);
    let first =
        secret(&harness.post(OWNER, new, &[("url", "https://hooks.example/in?key=Marker")]).await, "whsec_");
    let stored = || webhook::all(&harness.view()).unwrap()[0].clone();
    let path = format!("{new}/{}", webhook::id_text(stored().id));
    assert_eq!(stored().url, "https://hooks.example/");
    assert_ne!(secret(&harness.post(OWNER, &path, &[("form", "rotate")]).await, "whsec_"), first);

    assert_eq!(harness.post(OWNER, &path, &[("form", "test")]).await.status, 303);
    let endpoint = stored();
    let key = endpoint.deliveries[0].event;
    let attempts =
        vec![AttemptReport { event: key, at: harness.now(), result: AttemptResult::Timeout, retry_at: None }];
    let record = WebhookRecord {
        registrar: endpoint.registrar,
        id: endpoint.id,
        cursor: key,
        attempts,
        paused_until: None,
    };
    harness.run_ok(&Actor::System, Command::WebhookRecord(Box::new(record)));
    assert_has(&harness.get(OWNER, "/").await, &["Fix the webhook"]);

    let delivery = format!("{path}/{}", event::id_text(key));
    for page in ["/developers", "/webhooks", &path, &delivery] {
        assert_has(&harness.get(OWNER, page).await, &["Timed out", "key=Marker"]);
        assert_has(&harness.get(OWNER, page).await, &["Send again"]);
        assert!(!harness.get("beta-owner", page).await.text.contains("hooks.example"), "{page}");
    }
    assert_eq!(harness.post(OWNER, &delivery, &[]).await.status, 303);
    assert!(stored().disabled.is_none() && stored().deliveries[0].next_attempt.is_some());

    assert_eq!(harness.post(OWNER, &path, &[("form", "delete")]).await.status, 303);
    assert_eq!(harness.get(OWNER, &path).await.status, 404);
}
