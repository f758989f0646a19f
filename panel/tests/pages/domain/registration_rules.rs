//! A registration in a TLD that has IDN tables, needs an identity number, and approves each name.

use crate::harness::{Harness, assert_has, assert_lacks, confirm, domain, hidden_field};
use registry::{
    Actor, Command,
    domain::DomainDelete,
    idn::{IdnSource, IdnTableAdd, IdnTableRef},
    tld::{IdentityPolicy, Policy},
};

const USER: &str = "alpha-engineer";
const NAME: &str = "xn--bckerei-5wa.test";

pub fn restrict(harness: &Harness) {
    let file = "de.txt";
    let source = "a-z ä";
    let add = IdnTableAdd {
        file: file.into(),
        source: IdnSource(source.into()),
        table: lgr::compile(file, source).unwrap(),
    };
    harness.operate(Command::IdnTableAdd(Box::new(add)));
    harness.change_policy("test", |old| Policy {
        idn: vec![IdnTableRef::new(file, source)],
        registrant_identity: IdentityPolicy { personal: None, business: Some("[0-9]{8}".to_owned().into()) },
        pending_create_days: 10,
        ..old
    });
}

pub fn form(number: &str) -> [(&str, &str); 8] {
    [
        ("names", "Bäckerei.test"),
        ("checked", ""),
        ("name", "Some One"),
        ("email", "info@bäckerei.example"),
        ("city", "Some City"),
        ("country", "DE"),
        ("identity_kind", "business"),
        ("identity_number", number),
    ]
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_applies_and_staff_approve() {
    let harness = Harness::new();
    assert!(!harness.get("administrator", "/domains").await.text.contains("href=\"/pending-creates\""));
    restrict(&harness);
    let refused = harness.post(USER, "/domains/new", &form("123")).await;
    assert_has(&refused, &["[0-9]{8}"]);
    assert_lacks(&refused, &["name=\"ticket\""]);
    let review = harness.post(USER, "/domains/new", &form("12345678")).await;
    confirm(&harness, USER, &review).await;
    let is_pending = || harness.domain(NAME).pending_create().is_some();
    assert!(is_pending());

    let approve = format!("/pending-creates/{NAME}/approve");
    for (user, is_listed, may_decide) in
        [("administrator", true, true), (USER, true, false), ("beta-owner", false, false)]
    {
        let list = harness.get(user, "/pending-creates").await.text;
        assert_eq!(
            (list.contains("<bdi>bäckerei.test</bdi>"), list.contains(&approve)),
            (is_listed, may_decide),
            "{user}"
        );
    }
    assert_eq!(harness.post(USER, &approve, &[]).await.status, 403);
    let page = harness.get("administrator", &format!("/domains/{NAME}")).await.text;
    assert!(page.contains(&approve) && page.contains("id=\"idn"), "{page}");
    let unexplained = harness.post("administrator", &format!("/pending-creates/{NAME}/reject"), &[]).await;
    assert_eq!(unexplained.status, 422, "{}", unexplained.text);
    assert_lacks(&harness.get("administrator", &approve).await, &["Street"]);
    assert_has(
        &harness.post("administrator", &format!("{approve}/applicant"), &[]).await,
        &["Applicant", "12345678"],
    );
    confirm(&harness, "administrator", &harness.post("administrator", &approve, &[]).await).await;
    assert!(!is_pending());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approval_shows_its_applicant_and_holds_for_no_other() {
    let harness = Harness::new();
    harness.change_policy("test", |old| Policy { pending_create_days: 10, ..old });
    let alpha = Actor::Registrar(harness.registrar("alpha").0);
    let apply = |mark: &str| {
        let mut command = domain("tax.test", "alpha", Some(harness.add_contact(mark, "alpha")));
        if let Command::DomainCreate(create) = &mut command {
            create.sponsor = None;
        }
        harness.run_ok(&alpha, command);
    };
    let path = "/pending-creates/tax.test/approve";

    apply("ministry");
    let roid = hidden_field(&harness.get("administrator", path).await, "roid");
    let review = harness.post("administrator", path, &[("roid", &roid)]).await;
    assert_has(&review, &["ministry-owner"]);

    harness.run_ok(&alpha, Command::DomainDelete(DomainDelete { name: "tax.test".into(), cltrid: None }));
    apply("stranger");
    let confirmed =
        harness.post("administrator", "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    assert_has(&confirmed, &["is not the one that you reviewed"]);
    let form = harness.post("administrator", path, &[("roid", &roid)]).await;
    assert_has(&form, &["is not the one that you reviewed", "stranger-owner"]);
    assert!(harness.domain("tax.test").stage.is_pending_create());

    let review = harness.post("administrator", path, &[("roid", &hidden_field(&form, "roid"))]).await;
    confirm(&harness, "administrator", &review).await;
    assert!(!harness.domain("tax.test").stage.is_pending_create());
}
