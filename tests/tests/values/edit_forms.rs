//! A form changes only what its user changed, in every state that EPP can produce.

use super::{
    objects::{Kind, Object},
    panel_user::PanelUser,
    ways::{epp, post},
};
use crate::escrow::run;
use regex_lite::Regex;
use serde_json::json;
use tests::{epp_session::Session, test_cluster::TestCluster};

/// What is wrong with the forms of the generated objects.
pub fn check(registry: &TestCluster, stored: &[Object]) -> Vec<String> {
    let mut session = registry.session(1, "alpha");
    let mut alpha = PanelUser::new(registry, "alpha");
    let mut staff = PanelUser::new(registry, "staff");
    let mut findings = Vec::new();

    // These two ways keep white space as it was sent.
    let is_chosen =
        |object: &&Object| object.id.starts_with(if object.kind == Kind::Registrar { "api" } else { "epp" });
    for (number, object) in stored.iter().filter(is_chosen).enumerate() {
        let user = if object.kind == Kind::Registrar { &mut staff } else { &mut alpha };
        let path = object.edit_path();

        // Every other form is out of date when it is sent.
        let stale = (number % 2 == 0).then(|| user.open(&path, &path));
        change_elsewhere(registry, &mut session, object);
        let form = stale.unwrap_or_else(|| user.open(&path, &path));
        let before = state(registry, &mut session, object);

        let unchanged = user.confirm(&form, &[]);
        if !unchanged.as_ref().is_err_and(|alert| alert.contains("no changes")) {
            findings.push(format!("{path}, unchanged: {unchanged:?}"));
        }

        let (field, old, new) = match object.kind {
            Kind::Contact => ("voice", object.get("phone").to_owned(), "+31.207654321".to_owned()),
            Kind::Host => ("name", object.key(), format!("new.{}", object.key())),
            Kind::Domain => ("tech", "demo-tech".to_owned(), "demo-holder".to_owned()),
            Kind::Registrar => ("city", "Paris".to_owned(), "Lyon".to_owned()),
        };
        let edited = user.confirm(&form, &[(field, &new)]);
        let mut object = object.clone();
        object.values.insert(field.into(), new.clone());
        let after = state(registry, &mut session, &object);
        if edited.is_err() || after != before.replace(&old, &new) {
            findings.push(format!("{path}, {field}: {edited:?}\n{before}\n{after}"));
        }
    }
    findings
}

fn change_elsewhere(registry: &TestCluster, session: &mut Session, object: &Object) {
    let status = "<status s=\"clientDeleteProhibited\"/>";
    let content = match object.kind {
        Kind::Contact => {
            let second = if state(registry, session, object).contains("\"loc\"") {
                "type=\"int\"><name>Second </name>"
            } else {
                "type=\"loc\"><name>第二 </name>"
            };
            let address = "<addr><street> 2 Quay</street><city>Kobe</city><cc>JP</cc></addr>";
            let rest =
                "<fax x=\"7\">+81.781234567</fax><disclose flag=\"1\"><org type=\"loc\"/><fax/></disclose>";
            format!("<add>{status}</add><chg><postalInfo {second}{address}</postalInfo>{rest}</chg>")
        }
        Kind::Host => format!("<add><addr>192.0.2.99</addr>{status}</add>"),
        Kind::Domain => format!("<add>{status}</add><chg><registrant>demo-admin</registrant></chg>"),
        Kind::Registrar => {
            post(
                registry,
                "registrar/update",
                &json!({"handle": object.id, "abuse_email": "abuse@example.com"}),
            )
            .unwrap();
            return;
        }
    };
    let response = epp(session, object, "update", &content);
    assert_eq!(response.code, 1000, "{}", response.xml);
}

/// Everything about an object but the time of its last update.
fn state(registry: &TestCluster, session: &mut Session, object: &Object) -> String {
    let text = match object.kind {
        Kind::Registrar => post(registry, "registrar/show", &json!({"handle": object.id})).unwrap(),
        _ => epp(session, object, "info", "").xml,
    };
    Regex::new(r#"upDate>[^<]*|TRID>[^<]*|"updated": ?"[^"]*""#).unwrap().replace_all(&text, "").into_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn forms_follow_statuses_and_policies() {
    let registry = TestCluster::start(1, 0);
    let mut session = registry.session(1, "alpha");
    let mut alpha = PanelUser::new(&registry, "alpha");
    let mut info = |name: &str| session.info(name).unwrap().xml;

    for status in ["clientTransferProhibited", "clientUpdateProhibited", "clientRenewProhibited"] {
        alpha.complete("/domains/example.test/statuses", &[("statuses", status)]).unwrap();
        assert!(info("example.test").contains(status));
        if status == "clientRenewProhibited" {
            alpha.complete("/domains/example.test/statuses", &[("statuses", "")]).unwrap();
        } else {
            assert!(alpha.client.get("/domains/example.test").text.contains("/example.test/unlock"));
            let review = alpha.open("/domains/example.test/unlock", "/apply");
            alpha.send(&review, &[]);
        }
        assert!(!info("example.test").contains("Prohibited"), "{status}");
    }
    for page in ["/contacts/demo-tech", "/hosts/ns1.demo-dns.example"] {
        let path = format!("{page}/update");
        for status in ["clientDeleteProhibited", "clientUpdateProhibited", ""] {
            alpha.complete(&path, &[("statuses", status)]).unwrap();
            assert!(alpha.client.get(page).text.contains(&path), "{page} with {status}");
        }
    }

    // A name server that was added since the form was opened is a conflict.
    let path = "/domains/demo-dns.example/update";
    let form = alpha.open(path, path);
    run(&registry, 1, "domain update demo-dns.example --add-ns ns1.demo-dns.example --reason test", &[]);
    let conflict = alpha.confirm(&form, &[("servers", "ns2.demo-dns.example")]).unwrap_err();
    assert!(conflict.contains("changed after you opened the form"), "{conflict}");
    assert_eq!(info("demo-dns.example").matches("<domain:hostObj>").count(), 1);

    let ds = format!("3600 IN DS 4711 13 2 (\n{} ) ; KSK", "ab".repeat(32));
    assert!(
        alpha.complete(path, &[("ds", &format!("other.example. {ds}"))]).unwrap_err().contains("not for")
    );
    alpha.complete(path, &[("ds", &format!("demo-dns.example. {ds}"))]).unwrap();
    assert!(info("demo-dns.example").contains(">4711<"));

    registry.set_policy("test", &[("dnssec", "\"key\"")]);
    let path = "/domains/example.test/update";
    let key = format!("{}=", "A".repeat(43));
    assert!(alpha.complete(path, &[("ds", &ds)]).unwrap_err().contains("not a DNSKEY"));
    alpha.complete(path, &[("ds", &format!("example.test. IN DNSKEY 257 3 15 {key}"))]).unwrap();
    assert!(info("example.test").contains(&key));
    assert!(alpha.complete(path, &[]).unwrap_err().contains("no changes"));
    alpha.complete(path, &[("ds", "")]).unwrap();
    assert!(!info("example.test").contains("secDNS"));

    unchanged_settings_stay(&registry);
}

fn unchanged_settings_stay(registry: &TestCluster) {
    run(registry, 1, "registrar update beta --allow-from 192.0.2.0/24", &[]);
    let mut staff = PanelUser::new(registry, "staff");
    let mut sent = 0;
    for path in [
        "/seller",
        "/zones/test/rules",
        "/roles/support?form=edit",
        "/people/alpha?form=role",
        "/people/alpha?form=email",
        "/privacy?form=retention",
        "/me/email",
        "/registrars/beta/access?form=networks",
        "/registrars/beta/update",
        "/registrars/beta/billing",
        "/domains/example.test/statuses",
    ] {
        for form in staff.client.get(path).forms() {
            // A new invitation is no edit.
            if form.fields.iter().any(|field| field.name == "shown") && !form.action.ends_with("/secrets") {
                let response = staff.send(&form, &[]);
                assert!(
                    response.alerts().contains("no changes"),
                    "{}: {} {}",
                    form.action,
                    response.status,
                    response.alerts()
                );
                sent += 1;
            }
        }
    }
    assert_eq!(sent, 11);
}
