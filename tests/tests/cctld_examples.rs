//! TLDs that start from the example policies, as registrars, the public and a migration see them.

use epp_client::command_xml::object;
use serde_json::{Value, json};
use std::fs;
use tests::{
    admin_cli::{admin, admin_args},
    api_client::ApiClient,
    epp_session::Session,
    test_cluster::{TestCluster, http, whois},
    text::assert_has,
};

const CODE: &str = "q7Rm2-Xk9vLp4_Tz8cWn5Hd3sB6j";

fn start(at: &str) -> TestCluster {
    let registry = TestCluster::start_with_fixed_clock(1, at);
    for example in ["nl", "cz", "ke"] {
        assert_has(
            &admin(&registry, &format!("tld create {example} --open --example {example}")),
            &["It leaves out"],
        );
    }
    registry
}

fn register(session: &mut Session, name: &str, code: u16) {
    let contacts = "<registrant>owner</registrant><contact type=\"admin\">owner</contact><contact type=\"tech\">owner</contact>";
    let content = format!(
        "<name>{name}</name><ns><hostObj>ns.x.invalid</hostObj></ns>{contacts}<authInfo><pw/></authInfo>"
    );
    session.expect(&object("create", "domain", &content), code);
}

fn update(name: &str, change: &str) -> String {
    object("update", "domain", &format!("<name>{name}</name>{change}"))
}

/// What the public sees of the expired name and of the cancelled one.
fn assert_public_view(registry: &TestCluster) {
    let rdap = |name: &str| http(registry.at(1, 7080), "GET", &format!("/domain/{name}")).unwrap().1;
    assert_has(&rdap("late.cz"), &["\"active\"", "2028-03-01"]);
    assert!(!whois(registry.at(1, 7043), "late.cz").unwrap().contains("Hold"));
    assert_has(&admin(registry, "domain show late.cz"), &["2028-03-31", "leaves the zone"]);
    assert_has(&rdap("gone.nl"), &["redemption period"]);
    assert_has(&rdap("later.nl"), &["client renew prohibited"]);
    for (name, status) in [("gone.nl", "redemptionPeriod"), ("later.nl", "clientRenewProhibited")] {
        assert_has(&whois(registry.at(1, 7043), name).unwrap(), &[status]);
    }
    assert_has(
        &admin(registry, "domain show later.nl"),
        &["2029-03-01", "unless its registrar removes clientRenewProhibited"],
    );
}

fn assert_rescued(registry: &TestCluster) {
    let rdap = http(registry.at(1, 7080), "GET", "/domain/saved.nl").unwrap().1;
    for text in [rdap, whois(registry.at(1, 7043), "saved.nl").unwrap()] {
        assert_has(&text, &["2029-03-01"]);
        for status in ["redemption", "renew prohibited", "RenewProhibited"] {
            assert!(!text.contains(status), "{text}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn expired_cancelled_and_rescued_names_are_right_everywhere() {
    let registry = start("2027-03-01T12:00:00Z");
    let mut alpha = registry.session(1, "alpha");
    let postal =
        "<postalInfo type=\"int\"><name>Some One</name><addr><city>Ede</city><cc>NL</cc></addr></postalInfo>";
    let contact = format!("<id>owner</id>{postal}<email>owner@example.net</email><authInfo><pw/></authInfo>");
    alpha.expect(&object("create", "contact", &contact), 1000);
    alpha.expect(&object("create", "host", "<name>ns.x.invalid</name>"), 1000);
    for name in ["late.cz", "gone.nl", "saved.nl", "later.nl"] {
        register(&mut alpha, name, 1000);
    }

    let cancel = "<add><status s=\"clientRenewProhibited\"/></add>";
    admin(&registry, "clock advance 360d");
    let mut alpha = registry.session(1, "alpha");
    alpha.expect(&update("gone.nl", cancel), 1000);
    alpha.expect(
        &update("saved.nl", &format!("{cancel}<chg><authInfo><pw>{CODE}</pw></authInfo></chg>")),
        1000,
    );
    admin(&registry, "clock advance 10d");
    let mut alpha = registry.session(1, "alpha");
    alpha.expect(&update("later.nl", cancel), 1000);
    assert_public_view(&registry);
    registry.set_policy("cz", &[("dns", "{ servers = [\"a.x.invalid\", \"b.x.invalid\"] }")]);
    registry.wait_until("the expired name is in the zone", || {
        registry.try_admin(1, &["zone", "export", "cz"]).1.contains("late.cz.")
    });

    let request = format!(
        "<transfer op=\"request\"><transfer xmlns=\"urn:ietf:params:xml:ns:domain-1.0\"><name>saved.nl</name>\
         <authInfo><pw>{CODE}</pw></authInfo></transfer></transfer>"
    );
    let rescued = registry.session(1, "beta").expect(&request, 1000);
    assert_eq!(rescued.text("trStatus"), Some("serverApproved"));
    assert!(rescued.text("exDate").unwrap().starts_with("2029-03-01"));
    assert_rescued(&registry);
    registry.set_policy("nl", &[("dns", "{ servers = [\"a.x.invalid\", \"b.x.invalid\"] }")]);
    registry.wait_until("only the deleted name is out of the zone", || {
        let zone = registry.try_admin(1, &["zone", "export", "nl"]).1;
        ["saved.nl.", "later.nl.", "gone.nl."].map(|name| zone.contains(name)) == [true, true, false]
    });
    for (name, expected) in [
        ("late.cz", ["s=\"ok\"", "2028-03-01"]),
        ("later.nl", ["clientRenewProhibited", "2029-03-01"]),
        ("gone.nl", ["pendingDelete", "2028-03-01"]),
    ] {
        assert_has(&alpha.info(name).unwrap().xml, &expected);
    }

    register(&mut alpha, "tax.ke", 1001);
    let rename = format!("<id>owner</id><chg>{}</chg>", postal.replace("Some One", "Somebody Else"));
    alpha.expect(&object("update", "contact", &rename), 2306);
    admin(&registry, "domain approve tax.ke");

    for format in ["plain", "deposit"] {
        let new = start("2028-03-05T12:00:00Z");
        for tld in ["nl", "cz"] {
            let files = registry.data_dir.join(format!("{format}-{tld}"));
            admin(
                &registry,
                &format!("export {} --format {format} --tld {tld} --reason test", files.display()),
            );
            admin(&new, &format!("import run {} --reason test", files.display()));
        }
        assert_public_view(&new);
        assert_rescued(&new);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_plan_shows_the_life_of_a_name_and_warns_of_keys_that_cancel_each_other() {
    let registry = TestCluster::start(1, 0);
    let plan = |tld: &str, keys: &str| {
        let file = registry.data_dir.join("policy.toml");
        fs::write(&file, format!("zone = '{tld}'\n{keys}")).unwrap();
        let output = admin_args(&registry, &["tld", "plan", file.to_str().unwrap()]);
        Vec::from_iter(output.split_whitespace()).join(" ")
    };
    let priced = |transfer: &str, keys: &str| {
        let prices = format!("create = '9.00', renew = '8.00', transfer = '{transfer}', restore = '40.00'");
        plan(
            "new",
            &format!(
                "roid_suffix = 'NEW'\ncurrencies = ['EUR']\nprice = [{{ currency = 'EUR', {prices} }}]\n{keys}"
            ),
        )
    };

    let life = priced(
        "5.00",
        "at_expiry = 'hold'\nauto_renew_grace_days = 0\nexpired_zone_days = 30\nexpired_hold_days = 10",
    );
    assert_has(
        &life,
        &["expiry 0 yes 8.00 EUR", "expiry 30 no 8.00 EUR", "expiry 40 no 48.00 EUR", "expiry 75 no - free"],
    );
    assert_has(&priced("5.00", "transfer_years = 0"), &["is free, whatever its price"]);
    assert_has(&priced("0.00", ""), &["renew names for nothing"]);
    assert_has(&priced("5.00", "data = 'maximum'\npending_create_days = 5"), &["can change the registrant"]);

    let mut alpha = registry.session(1, "alpha");
    alpha.register("cancelled.example");
    alpha.expect(&update("cancelled.example", "<add><status s=\"clientRenewProhibited\"/></add>"), 1000);
    assert_has(
        &plan("example", "delete_at_expiry = true"),
        &["the next expiry of 1 name with clientRenewProhibited"],
    );
    admin(&registry, "domain exempt cancelled.example --reason ours");
    assert_has(&plan("example", "delete_at_expiry = true"), &["the next expiry of 0 names"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn price_lists_have_the_price_of_a_transfer_only_if_it_is_charged() {
    let registry = start("2027-03-01T12:00:00Z");
    let api = ApiClient::new(&registry, 1, "alpha");
    admin(&registry, "billing account alpha EUR --limit 18.00");
    let price =
        "[{ currency = 'EUR', create = '9.00', renew = '8.00', transfer = '7.35', restore = '40.00' }]";
    for (tld, expected) in [("nl", "\"0.00\""), ("ke", "\"7.35\"")] {
        registry.set_policy(tld, &[("currencies", "['EUR']"), ("price", price)]);
        assert_has(&admin(&registry, &format!("price list {tld} --json")), &[expected]);
        assert_has(&api.send(&format!("GET /tlds/{tld}/prices"), &Value::Null).body.to_string(), &[expected]);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_registrar_cancels_over_the_api_and_takes_that_back() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    registry.set_policy("example", &[("delete_at_expiry", "true")]);
    for name in ["gone.example", "kept.example"] {
        registry.session(1, "alpha").register(name);
    }
    admin(&registry, "clock advance 360d");
    let api = ApiClient::new(&registry, 1, "alpha");
    let cancel = json!({ "statuses": ["clientRenewProhibited"] });
    let keep = json!({ "statuses": [] });
    for (name, body) in [("gone.example", &cancel), ("kept.example", &cancel), ("kept.example", &keep)] {
        let response = api.send(&format!("PATCH /domains/{name}"), body);
        assert_eq!(response.status, 200, "{response:?}");
    }

    admin(&registry, "clock advance 10d");
    let show = |name: &str| api.send(&format!("GET /domains/{name}"), &Value::Null).body.to_string();
    assert_has(&show("gone.example"), &["pendingDelete"]);
    assert_has(&show("kept.example"), &["2029-03-01"]);
}
