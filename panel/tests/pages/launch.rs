//! A landrush and a claims period in the control panel.

use crate::harness::{Harness, TestResponse, confirm};
use base64::{Engine, engine::general_purpose::STANDARD};
use registry::{
    Actor, Command, DomainName,
    clearinghouse::{
        self, ListContent, ListEntry, TmchList,
        lordn::{LordnCreate, LordnKind, LordnQueue, LordnRecord, LordnStep},
    },
    crypto::sealed_values,
    duties::{self, ApiEndpoint, Channel, DestinationSet, Endpoint},
    launch::{self, ApplicationStatus, ClaimsNotice},
    registrar::RegistrarUpdate,
};

const STAFF: &str = "administrator";
const ALPHA: &str = "alpha-owner";
const BETA: &str = "beta-owner";
/// Short enough for sessions to outlast it.
const PHASE_MS: i64 = 10_000;

/// Adds the TLD `shop` in a phase of this kind.
fn launched(phase: &str, kind: &str) -> Harness {
    let harness = Harness::new();
    let file = operations::tld::read_policy(&format!(
        "zone = 'shop'\ncurrencies = ['EUR']\n\
         price = [{{ currency = 'EUR', create = '12.00', renew = '12.00', transfer = '12.00', restore = '12.00' }}]\n\
         phases = [{{ phase = '{phase}', kind = '{kind}', from = 2000-01-01T00:00:00Z, until = {} }}]",
        harness.now().plus_ms(PHASE_MS)
    ));
    assert_eq!(file.diagnostics, []);
    harness.create_tld("shop", file.policy);
    harness
}

#[track_caller]
fn assert_shows(page: &TestResponse, status: u16, parts: &[&str]) {
    assert!(
        page.status == status && parts.iter().all(|part| page.text.contains(part)),
        "{parts:?}, {}: {}",
        page.status,
        page.text
    );
}

/// Applies for a name, and returns the application's id.
async fn apply_for(harness: &Harness, user: &str, name: &str) -> u64 {
    let review = harness.post(user, "/domains/new", &[("pick", name)]).await;
    assert_shows(&review, 200, &["Submit application", "12.00"]);
    let done = confirm(harness, user, &review).await;
    assert_shows(&harness.get(user, &done.location).await, 200, &["was submitted", "Validated"]);
    done.location.trim_start_matches("/applications/").split('?').next().unwrap().parse().unwrap()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn registrars_apply_and_staff_decide() {
    let harness = launched("landrush", "landrush");
    let mut ids = Vec::new();
    for name in ["tea.shop", "rum.shop", "gin.shop"] {
        ids.push([apply_for(&harness, ALPHA, name).await, apply_for(&harness, BETA, name).await]);
    }
    let [tea, rum, gin] = ids[..] else { unreachable!() };
    let path = |id: u64, rest: &str| format!("/applications/{id}{rest}");
    harness.advance(PHASE_MS);
    harness.run_ok(&Actor::System, Command::Tick { limit: 100 });

    for page in ["/applications".into(), "/applications?as=csv".into(), path(tea[0], "")] {
        let own = harness.get(ALPHA, &page).await;
        assert!(own.text.contains("tea.shop") && !own.text.contains("beta"), "{page}: {}", own.text);
        assert_shows(&harness.get(STAFF, &page).await, 200, &["tea.shop", "beta"]);
    }
    assert_eq!(harness.get(ALPHA, &path(tea[1], "")).await.status, 404);
    assert_eq!(harness.post(ALPHA, &path(tea[1], "/withdraw"), &[]).await.status, 404);
    assert_eq!(harness.post(ALPHA, &path(tea[0], "/allocate"), &[]).await.status, 403);
    assert_shows(&harness.get(STAFF, "/").await, 200, &["Decide who gets tea.shop"]);

    let allocate = async |price: &str| {
        harness.post(STAFF, &path(tea[1], "/allocate"), &[("form", "allocate"), ("price", price)]).await
    };
    assert_shows(&allocate("11").await, 422, &["at least 12.00 EUR", "name=\"price\""]);
    let review = allocate("250").await;
    assert_shows(&review, 200, &["250.00", "24.00"]);
    confirm(&harness, STAFF, &review).await;
    let rejection = harness.post(STAFF, &path(gin[0], "/reject"), &[("reason", "not eligible")]).await;
    assert_shows(&rejection, 200, &["Changes: Application", "Pending allocation", "Rejected"]);
    confirm(&harness, STAFF, &rejection).await;
    let withdrawal = harness.post(BETA, &path(gin[1], "/withdraw"), &[]).await;
    assert!(!withdrawal.text.contains("id=\"change-"), "only staff see how applications change");
    confirm(&harness, BETA, &withdrawal).await;

    let upload = async |text: &str| {
        harness.post(STAFF, "/applications/auction", &[("file", &STANDARD.encode(text))]).await
    };
    let results = format!("domain,application,price\nrum.shop,{},99.00 EUR\n", rum[0]);
    assert_shows(&upload(&format!("{results}rum.shop,{},\n", rum[1])).await, 422, &["An earlier row"]);
    let review = upload(&results).await;
    assert_shows(&review, 200, &["99.00"]);
    confirm(&harness, STAFF, &review).await;
    assert_shows(&upload(&results).await, 422, &["no winner left"]);

    let statuses: Vec<_> = launch::all(&harness.view(), 0).map(|it| it.unwrap().status).collect();
    let won = ApplicationStatus::Allocated;
    let lost = ApplicationStatus::Rejected;
    assert_eq!(statuses, [lost, won, won, lost, lost]);
    assert_shows(&harness.get(ALPHA, "/messages").await, 200, &[&path(rum[0], "")]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn applications_are_reported_and_found_as_applications() {
    let harness = launched("landrush", "landrush");
    assert_shows(&harness.get(ALPHA, "/zones/shop").await, 200, &["In launch", "Only applications"]);
    let review = harness.post(ALPHA, "/domains/new", &[("names", "tea.shop rum.shop")]).await;
    assert_shows(&review, 200, &["Apply for 2 domains"]);
    let result = confirm(&harness, ALPHA, &review).await;
    assert_shows(&result, 200, &["2 of 2 domains applied for"]);

    let other = format!("href=\"/applications/{}\"", apply_for(&harness, BETA, "tea.shop").await);
    for query in ["/search?as=list&q=tea.shop", "/search?as=list&q=Tea"] {
        assert_shows(&harness.get(STAFF, query).await, 200, &[other.as_str(), "· alpha"]);
        let own = harness.get(ALPHA, query).await;
        assert!(own.text.contains("· alpha") && !own.text.contains(&other), "{}", own.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_review_of_deletions_says_what_is_lost_and_what_restores_cost() {
    let harness = launched("limited", "first-come");
    let register = |name: &str, servers: Vec<String>| {
        let Command::DomainCreate(mut create) = Harness::create_domain(name, "alpha") else { unreachable!() };
        create.name_servers = registry::domain::NameServers::Objects(servers);
        harness.operate(Command::DomainCreate(create));
    };
    register("a.shop", vec!["ns1.alpha-dns.example".into()]);
    register("b.shop", Vec::new());
    harness.advance(10 * registry::DAY_MS);
    harness.run_ok(&Actor::System, Command::Tick { limit: 100 });
    let end = registry::auth::SessionEnd { user: ALPHA.into(), token: None };
    harness.operate(Command::SessionEnd(end));
    harness.log_in(ALPHA, 1000);
    register("new.shop", vec!["ns1.alpha-dns.example".into()]);

    let bulk = async |act: &str| {
        harness.post(ALPHA, "/bulk", &[("names", "a.shop b.shop new.shop"), ("act", act)]).await
    };
    let stops = "stop working for a.shop, new.shop.";
    let lost = "No redemption period: new.shop. The deletion is final at once";
    let restorable = "restored until 10 Feb 2026, 00:00: a.shop, b.shop.";
    assert_shows(&bulk("delete").await, 200, &[stops, lost, restorable, "Restoring costs 24.00 EUR"]);
    let hold = bulk("hold").await;
    assert!(hold.text.contains(stops) && !hold.text.contains("No redemption period"), "{}", hold.text);

    assert_shows(&harness.post(ALPHA, "/domains/new.shop/delete", &[]).await, 200, &[lost]);
    assert_shows(
        &harness.post(ALPHA, "/domains/a.shop/delete", &[]).await,
        200,
        &["Restoring costs 12.00 EUR"],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_listed_label_needs_its_notice_and_a_sunrise_needs_epp() {
    let sunrise = launched("sunrise", "start-date-sunrise");
    assert_shows(&sunrise.get(ALPHA, "/domains/new?names=famous.shop").await, 200, &["needs a signed mark"]);

    let harness = launched("claims", "claims");
    let now = harness.now();
    let entries =
        [("famous".to_owned(), ListEntry { lookup_key: "the-key".into(), inserted: now.minus_years(1) })]
            .into();
    let dnl = ListContent { list: TmchList::Dnl, created: now, next_update: None, entries };
    let accredit =
        RegistrarUpdate { handle: "alpha".into(), iana_id: Some(Some(9001)), ..RegistrarUpdate::default() };
    let mut commands = clearinghouse::load_commands(&harness.view(), &dnl).unwrap();
    commands.push(Command::RegistrarUpdate(Box::new(accredit)));
    for command in commands {
        harness.operate(command);
    }

    assert_shows(&harness.get(ALPHA, "/domains/new?names=famous.shop").await, 200, &["Trademark claim"]);
    let several = harness.post(ALPHA, "/domains/new", &[("names", "famous.shop tea.shop")]).await;
    assert_shows(&several, 200, &["1 domain will be skipped", "matches a trademark"]);
    let without = harness.post(ALPHA, "/domains/new", &[("names", "famous.shop")]).await;
    assert_shows(&without, 422, &["the-key", "name=\"notice_id\""]);

    let not_after = now.plus_days(1);
    let register = async |label: &str| {
        let id = ClaimsNotice::id_for(label, not_after, 1);
        let [expiry, accepted] = [not_after, now].map(|at| at.to_string());
        let fields = [
            ("names", "famous.shop"),
            ("notice_id", id.as_str()),
            ("notice_not_after", expiry.as_str()),
            ("notice_accepted", accepted.as_str()),
        ];
        harness.post(ALPHA, "/domains/new", &fields).await
    };
    assert_shows(&register("other").await, 422, &["match the name and the expiry"]);
    confirm(&harness, ALPHA, &register("famous").await).await;
    assert_eq!(harness.get(ALPHA, "/domains/famous.shop").await.status, 200);

    reject_line(&harness, 4606);
    for page in ["/", "/duties"] {
        assert_shows(
            &harness.get("operator", page).await,
            200,
            &["famous.shop", "4606", "was released after"],
        );
    }
}

/// Sends the claims report of `shop`, whose only line gets an error.
fn reject_line(harness: &Harness, code: u16) {
    let tld = DomainName::parse("shop").unwrap();
    let channel = Channel::Tmdb;
    let key = duties::credentials_key(&tld, channel);
    let credentials = sealed_values::seal(harness.keys.for_repository("main"), &key, [1; 12], b"{}").unwrap();
    let endpoint = Endpoint::Api(ApiEndpoint { url: "https://tmdb.example".into(), user: "shop".into() });
    let account = DestinationSet { tld: tld.clone(), channel, endpoint, credentials };
    harness.run_ok(&Actor::System, Command::DestinationSet(Box::new(account)));

    let queue = LordnQueue { tld, kind: LordnKind::Claims };
    harness.run_ok(&Actor::System, Command::LordnCreate(LordnCreate { queue: queue.clone() }));
    let view = harness.view();
    let created = queue.newest_file(&view).unwrap().unwrap().created;
    let codes = [(queue.lines(&view).unwrap().remove(0).line.roid, code)].into();
    let step = LordnStep::Close { is_accepted: false, receipt: "log".into(), codes };
    harness.run_ok(&Actor::System, Command::LordnRecord(Box::new(LordnRecord { queue, created, step })));
}
