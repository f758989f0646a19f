//! Each role gets the tasks that it can complete, and no others.

use crate::{
    billing::payments,
    cases::handling,
    disclosure_requests,
    domain::registration_rules,
    harness::{Harness, TestResponse, add_user, assert_has, confirm, employers, user_with_role},
};
use registry::{
    Actor, Command, DAY_MS,
    auth::{self, Role, approval::ApprovalRequest},
    billing::{AccountSet, ManualEntry, Money},
    cluster::upgrade::UpgradeNote,
    contact::{ContactTransfer, ContactUpdate},
    domain::{DomainDelete, DomainRestore, DomainTransfer, DomainUpdate, RestoreOp, TransferOp},
    engine::defect,
    registrar::{ANYWHERE, AcceptedCertificate, RegistrarUpdate},
    reports,
    tld::Policy,
    types::authinfo::{AuthProof, NewAuthInfo},
    verification::{Claim, Claims, VerificationReview, Verifier},
};
use std::collections::BTreeSet;

/// The kind of each item, and where its button leads.
fn items(page: &TestResponse) -> Vec<(String, String)> {
    assert_eq!(page.status, 200, "{}", page.text);
    let quoted = |text: &str| text.split('"').next().unwrap().to_owned();
    let rows = page.text.split("data-task=\"").skip(1).map(|rest| rest.split("</li>").next().unwrap());
    rows.map(|row| (quoted(row), quoted(row.rsplit("href=\"").next().unwrap()))).collect()
}

fn actor(harness: &Harness, name: &str) -> Actor {
    harness.user(name).actor("agreed")
}

async fn report(harness: &Harness, name: &str) {
    let sent =
        harness.post("", "/abuse", &[("urls", name), ("category", "phishing"), ("text", "A copy")]).await;
    assert_eq!(sent.status, 200, "{}", sent.text);
}

async fn with_open_work() -> Harness {
    let harness = disclosure_requests::setup();
    let operator = Actor::operator("test");
    for name in ["leaving.example", "deleted.example"] {
        harness.run_ok(&operator, Harness::create_domain(name, "alpha"));
    }
    // Invoices become overdue, and the verification cases end.
    harness.advance(70 * DAY_MS);
    harness.run_ok(&Actor::System, Command::Tick { limit: 100 });
    for role in Role::ALL {
        for user in employers(role).into_iter().map(|registrar| user_with_role(role, registrar)) {
            harness
                .run_ok(&operator, Command::SessionEnd(auth::SessionEnd { user: user.clone(), token: None }));
            harness.log_in(&user, 1000);
        }
    }

    let email = Some(Some("billing@alpha.example".into()));
    harness.run_ok(
        &operator,
        Command::RegistrarUpdate(
            RegistrarUpdate { handle: "alpha".into(), email, ..RegistrarUpdate::default() }.into(),
        ),
    );
    payments::import(
        &harness,
        "date;amount;currency;payer;description;transaction id\n2026-03-01;3,00;EUR;Bank;interest;A3\n",
    )
    .await;
    harness.run_ok(&operator, add_user("author", Role::Finance, None));
    let credit = ManualEntry {
        registrar: "beta".into(),
        money: Money::parse("5.00 EUR").unwrap(),
        corrects: None,
        invoice: None,
    };
    harness.run_ok(
        &actor(&harness, "author"),
        Command::ApprovalRequest(ApprovalRequest::new(Command::ManualEntry(credit))),
    );

    report(&harness, "beta-name.test").await;
    report(&harness, "alpha-name.test").await;
    handling::confirm(&harness, "abuse", "/cases/2/act", &[("do", "refer"), ("text", "Please check")]).await;
    disclosure_requests::send_request(&harness, &[]).await;
    harness.post("", &disclosure_requests::link(&harness), &[("say", "confirm")]).await;
    registration_rules::restrict(&harness);
    handling::confirm(&harness, "alpha-owner", "/domains/new", &registration_rules::form("12345678")).await;

    let alpha = actor(&harness, "alpha-owner");
    let name = || "deleted.example".to_owned();
    harness.run_ok(&alpha, Command::DomainDelete(DomainDelete { name: name(), cltrid: None }));
    harness.run_ok(
        &alpha,
        Command::DomainRestore(DomainRestore {
            name: name(),
            op: RestoreOp::Request,
            report: None,
            change: None,
            overrules_case: None,
        }),
    );

    let name = || "leaving.example".to_owned();
    let authinfo = NewAuthInfo::new(&harness.keys, Default::default(), "Kq7.tR2_xW5+zD8mKq7.tR2").unwrap();
    let proof = AuthProof::Matches(authinfo.stored.unwrap());
    harness.run_ok(
        &alpha,
        Command::DomainUpdate(Box::new(DomainUpdate {
            name: name(),
            authinfo: Some(authinfo),
            ..DomainUpdate::default()
        })),
    );
    harness.run_ok(
        &actor(&harness, "beta-owner"),
        Command::DomainTransfer(DomainTransfer {
            name: name(),
            op: TransferOp::Request,
            period: None,
            proof,
        }),
    );
    harness
}

/// Does what an item asks for. Returns false if that happens outside the panel.
async fn complete(harness: &Harness, user: &str, kind: &str, path: &str) -> bool {
    let mut page = harness.get(user, path).await;
    assert_eq!(page.status, 200, "{user} {path}: {}", page.text);
    let (action, fields): (&str, &[(&str, &str)]) = match kind {
        "approval" => ("", &[("say", "grant")]),
        "case" => ("/act", &[("do", "close"), ("outcome", "unfounded"), ("text", "Checked")]),
        "referral" => ("/comment", &[("text", "The page is gone")]),
        "disclosure" => ("/propose", &[("wants-name", "yes"), ("reason", "Justified")]),
        "application" => ("/approve", &[]),
        "payment" => ("/ignore", &[]),
        "restore" => ("", &[("report", "Deleted by mistake")]),
        "messages" => ("", &[("all", "yes"), ("newest", "18446744073709551615")]),
        "transfer" | "reminder" => ("", &[]),
        _ => return false,
    };
    if !page.text.contains("name=\"ticket\"") {
        let path = if kind == "application" {
            path.replace("/domains/", "/pending-creates/")
        } else {
            path.to_owned()
        };
        page = harness.post(user, &format!("{path}{action}"), fields).await;
    }
    if page.status != 303 {
        page = confirm(harness, user, &page).await;
    }
    assert_eq!(page.status, 303, "{user} {kind}: {}", page.text);
    true
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_role_completes_its_tasks_and_gets_no_others() {
    let mut wrong = Vec::new();
    for role in Role::ALL {
        let expected = match role {
            Role::Administrator => "application approval case disclosure finding payment reminder",
            Role::Operator => "finding",
            Role::Finance => "approval payment reminder",
            Role::Support => "application case",
            Role::Abuse => "case",
            Role::DisclosureDesk => "disclosure",
            Role::Owner => "invoice messages referral restore transfer",
            Role::Engineer => "messages referral restore transfer",
            Role::Accountant => "invoice",
            _ => "",
        };
        let harness = with_open_work().await;
        harness.get("operator", "/readiness").await;
        let user = user_with_role(role, employers(role)[0]);
        let all = items(&harness.get(&user, "/").await);
        let kinds: BTreeSet<&str> = all.iter().map(|(kind, _)| kind.as_str()).collect();
        if kinds != expected.split_whitespace().collect() {
            wrong.push(format!("{user} has {kinds:?}"));
        }
        for item in &all {
            if complete(&harness, &user, &item.0, &item.1).await
                && items(&harness.get(&user, "/").await).contains(item)
            {
                wrong.push(format!("{user} still has {item:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_deadline_passes_to_whoever_acts_next() {
    let harness = with_open_work().await;
    let kinds = async |user: &str| -> Vec<String> {
        items(&harness.get(user, "/").await)
            .into_iter()
            .map(|(kind, _)| kind)
            .filter(|kind| kind != "finding")
            .collect()
    };
    let by_deadline = ["reminder", "case", "disclosure", "approval", "application", "payment"];
    assert_eq!(kinds("administrator").await, by_deadline);

    let (kind, path) = items(&harness.get("desk", "/").await).remove(0);
    complete(&harness, "desk", &kind, &path).await;
    let proposed = by_deadline.map(|kind| if kind == "disclosure" { "disclosure-approval" } else { kind });
    assert_eq!(kinds("administrator").await, proposed, "the second user decides");
    assert_eq!(items(&harness.get("desk", "/waiting").await), [("undecided".to_owned(), path)]);
    assert_eq!(
        items(&harness.get("abuse", "/waiting").await),
        [("referred".to_owned(), "/cases/2".to_owned())]
    );
    complete(&harness, "alpha-owner", "referral", "/cases/2").await;
    assert_eq!(kinds("abuse").await, ["case", "case"]);

    harness.log_in("author", 1000);
    assert_eq!(kinds("author").await, ["reminder", "payment"], "nobody approves their own request");
    assert!(kinds("beta-engineer").await.iter().all(|kind| kind == "messages"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn many_tasks_are_one_item_and_the_menu_counts_them() {
    let harness = Harness::new();
    for _ in 0..5 {
        report(&harness, "alpha-name.test").await;
    }
    let page = harness.get("abuse", "/").await;
    assert_eq!(items(&page), [("case".to_owned(), "/cases?queue=staff".to_owned())]);
    assert_has(&page, &[">5</span> cases", "Due in 24 hours"]);
    assert_has(
        &harness.get("abuse", "/locks").await,
        &["Inbox <span class=\"n hot\">5<", "Compliance <span class=\"n\">5<", "Cases <span class=\"n\">5<"],
    );
    let own = items(&harness.get("alpha-engineer", "/").await);
    assert!(own.contains(&("verification".into(), "/contacts/alpha-owner".into())), "{own:?}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_figures_cover_twelve_months_of_the_own_tenant() {
    let harness = Harness::new();
    let view = harness.view();
    let tld = reports::load_tld(&view, "test").unwrap().1.id;
    let month = registry::types::time::Month::of(harness.now()).previous();
    let year_before = (0..11).fold(month, |month, _| month.previous());
    let mut count = reports::FiguresCount::default();
    count.to.closed = Some(month);
    for (handle, month, renewed, deleted) in
        [("alpha", month, 3, 1), ("beta", month, 2, 2), ("alpha", year_before, 0, 50)]
    {
        let id = registry::registrar::by_handle(&view, handle).unwrap().unwrap().0;
        let row = count.rows.entry((tld, month, id)).or_default();
        row.add(reports::Figure::Domains, 1);
        row.add(reports::Figure::Renews(1), renewed);
        row.add(reports::Figure::DeletedAfterGrace, deleted);
    }
    harness.run_ok(&Actor::System, Command::FiguresCount(count.into()));

    let all = harness.get("auditor", "/").await;
    assert_has(&all, &["62.5%", "+4 this month", "2,469.00 EUR in 12 months", "2 open invoices", "Feb 2025"]);
    assert!(!all.text.contains("Jan 2025"));
    assert_has(
        &harness.get("alpha-owner", "/").await,
        &["75.0%", "+2 this month", "1,234.50 EUR in 12 months"],
    );
    assert!(!harness.get("support", "/").await.text.contains("EUR"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn there_is_no_renewal_rate_while_nothing_was_due() {
    let harness = Harness::with_old_domains(&["old.example"]);
    let delete = DomainDelete { name: "old.example".into(), cltrid: None };
    harness.run_ok(&Actor::operator("test").with_reason("agreed"), Command::DomainDelete(delete));
    payments::advance_days(&harness, 60);
    harness.run_ok(&Actor::System, Command::Tick { limit: 500 });
    for count in reports::next_counts(&harness.view()).unwrap().0 {
        harness.run_ok(&Actor::System, Command::FiguresCount(Box::new(count)));
    }

    let view = harness.view();
    let tld = reports::load_tld(&view, "example").unwrap().1.id;
    let month = registry::types::time::Month::of(harness.now()).previous();
    assert_eq!(
        reports::month_sums(&view, tld, month, None).unwrap().get(reports::Figure::DeletedAfterGrace),
        1
    );
    let end = auth::SessionEnd { user: "auditor".into(), token: None };
    harness.operate(Command::SessionEnd(end));
    harness.log_in("auditor", 1000);
    let page = harness.get("auditor", "/").await.text;
    let rate = page.split_once("data-stat=\"renewal-rate\"").unwrap().1.split_once("<dd>").unwrap().1;
    assert!(rate.starts_with('–'), "{rate}");
}

/// Where the user's task of this kind leads, which must be a page that they can open.
async fn task(harness: &Harness, user: &str, kind: &str) -> Option<String> {
    let (_, path) = items(&harness.get(user, "/").await).into_iter().find(|(own, _)| own == kind)?;
    assert_eq!(harness.get(user, &path).await.status, 200, "{user} {path}");
    Some(path)
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_operator_learns_which_object_has_a_defect() {
    let harness = Harness::new();
    assert_eq!(task(&harness, "operator", "defect").await, None);
    defect::report(&harness.view(), defect::TASK, &"shop.example", &"its host is missing");

    assert_eq!(task(&harness, "operator", "defect").await.as_deref(), Some("/readiness"));
    assert_has(&harness.get("operator", "/").await, &["shop.example", "task: its host is missing"]);
    assert_eq!(task(&harness, "alpha-owner", "defect").await, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_sponsor_answers_a_contacts_transfer() {
    let harness = Harness::new();
    let handle = harness.add_contact("leaving", "alpha");
    let authinfo = NewAuthInfo::new(&harness.keys, Default::default(), "Kq7.tR2_xW5+zD8mKq7.tR2").unwrap();
    let proof = AuthProof::Matches(authinfo.stored.unwrap());
    let update =
        ContactUpdate { handle: handle.clone(), authinfo: Some(authinfo), ..ContactUpdate::default() };
    harness.run_ok(&actor(&harness, "alpha-owner"), Command::ContactUpdate(Box::new(update)));
    let request = ContactTransfer { handle: handle.clone(), op: TransferOp::Request, proof };

    for (answer, sponsor) in [("reject", "alpha-owner"), ("approve", "beta-owner")] {
        harness.run_ok(&actor(&harness, "beta-owner"), Command::ContactTransfer(request.clone()));
        for other in ["beta-owner", "alpha-accountant", "support"] {
            assert_eq!(task(&harness, other, "contact-transfer").await, None, "{other}");
        }
        let path = task(&harness, "alpha-engineer", "contact-transfer").await.unwrap();
        let action = format!("{path}/{answer}");
        assert_has(&harness.get("alpha-engineer", "/transfers").await, &[&path]);
        assert_has(
            &harness.get("alpha-engineer", &path).await,
            &["Transfers to Names of beta in 5 days", &action],
        );

        confirm(&harness, "alpha-engineer", &harness.get("alpha-engineer", &action).await).await;
        assert_eq!(task(&harness, "alpha-engineer", "contact-transfer").await, None);
        let (_, found) = harness.contact(&handle);
        assert_eq!(Some(found.sponsor), actor(&harness, sponsor).registrar());
    }

    // A freeze cancels the transfer at its deadline.
    let update = ContactUpdate { handle, authinfo: Some(authinfo), ..ContactUpdate::default() };
    harness.run_ok(&actor(&harness, "beta-owner"), Command::ContactUpdate(Box::new(update)));
    harness.run_ok(&actor(&harness, "alpha-owner"), Command::ContactTransfer(request));
    let path = task(&harness, "beta-owner", "contact-transfer").await.unwrap();
    let freeze = registry::registrar::RegistrarFreeze { handle: "beta".into(), note: String::new() };
    harness.run_ok(&registry::Actor::operator("test"), Command::RegistrarFreeze(freeze));
    assert_has(&harness.get("administrator", &path).await, &["The request expires on"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn unclear_evidence_passes_from_the_registrar_to_staff() {
    let harness = Harness::new();
    assert_eq!(task(&harness, "administrator", "evidence").await, None);
    let review = VerificationReview {
        handle: "alpha-owner".into(),
        verified: Claims::default(),
        failed: Claims::default(),
        unclear: [Claim::Email].into_iter().collect(),
        insufficient: Claims::default(),
        method: None,
        by: Verifier::Provider,
        case: None,
    };
    harness.run_ok(&Actor::System, Command::VerificationReview(review));
    assert_eq!(task(&harness, "alpha-owner", "verification").await, None);
    assert_eq!(task(&harness, "auditor", "evidence").await, None);

    let path = task(&harness, "administrator", "evidence").await.unwrap();
    handling::confirm(
        &harness,
        "administrator",
        &format!("{path}/judge"),
        &[("email", "good"), ("reason", "seen")],
    )
    .await;
    assert_eq!(task(&harness, "administrator", "evidence").await, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn epp_access_is_a_task_until_it_is_set_up() {
    let harness = Harness::new();
    let mut update = RegistrarUpdate { handle: "alpha".into(), ..RegistrarUpdate::default() };
    update.access.disallow_from = ANYWHERE.to_vec();
    harness.operate(Command::RegistrarUpdate(update.into()));

    assert_eq!(task(&harness, "alpha-accountant", "epp-access").await, None);
    let path = task(&harness, "alpha-owner", "epp-access").await.unwrap();
    handling::confirm(&harness, "alpha-owner", &path, &[("networks", "192.0.2.0/24")]).await;
    assert_eq!(task(&harness, "alpha-owner", "epp-access").await, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_last_certificate_is_a_task_until_it_has_a_successor() {
    let harness = Harness::new();
    let mut update = RegistrarUpdate { handle: "alpha".into(), ..RegistrarUpdate::default() };
    update.access.add_certificate =
        Some(AcceptedCertificate { fingerprint: [1; 32], until: Some(harness.now().plus_days(30)) });
    harness.operate(Command::RegistrarUpdate(update.into()));
    assert_eq!(task(&harness, "alpha-owner", "certificate").await, None);

    harness.advance(1000);
    assert_eq!(task(&harness, "alpha-accountant", "certificate").await, None);
    let path = task(&harness, "alpha-owner", "certificate").await.unwrap();
    let pem = rcgen::generate_simple_self_signed(["client.example".to_owned()]).unwrap().cert.pem();
    handling::confirm(&harness, "alpha-owner", &path, &[("certificate", &pem)]).await;
    assert_eq!(task(&harness, "alpha-owner", "certificate").await, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn funds_are_a_task_while_they_are_low() {
    let harness = Harness::new();
    let operator = Actor::operator("test").with_reason("agreed");
    let currency = Money::parse("1.00 EUR").unwrap().currency;
    let set = AccountSet { registrar: "alpha".into(), currency, limit: None, warn: Some(Some(800_000)) };
    harness.run_ok(&operator, Command::AccountSet(set));

    let alpha = actor(&harness, "alpha-owner").registrar().unwrap();
    let account = registry::billing::account(&harness.view(), alpha, currency).unwrap().unwrap();
    for (units, is_low) in [(800_001 - account.available(), false), (-1, true), (1, false)] {
        let entry = ManualEntry {
            registrar: "alpha".into(),
            money: Money { units, currency },
            corrects: None,
            invoice: None,
        };
        harness.run_ok(&operator, Command::ManualEntry(entry));
        assert_eq!(task(&harness, "alpha-accountant", "funds").await.is_some(), is_low, "{units}");
        assert_eq!(task(&harness, "beta-accountant", "funds").await, None);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registry_with_prices_is_asked_for_its_bank_account() {
    let harness = Harness::new();
    assert_eq!(task(&harness, "finance", "seller").await, None);
    let price = crate::auth::two_users::price("standard", 1000);
    let policy = Policy { currencies: vec![price.currency], price: vec![price], ..Policy::default() };
    harness.create_tld("shop", policy);
    assert_eq!(task(&harness, "support", "seller").await, None);

    let path = task(&harness, "finance", "seller").await.unwrap();
    handling::confirm(&harness, "finance", &path, &[("number", "NL91ABNA0417164300"), ("reason", "ours")])
        .await;
    let request = task(&harness, "administrator", "approval").await.unwrap();
    assert_eq!(items(&harness.get("finance", "/waiting").await), [("colleague".to_owned(), request.clone())]);
    assert!(items(&harness.get("administrator", "/waiting").await).is_empty());

    complete(&harness, "administrator", "approval", &request).await;
    assert_eq!(task(&harness, "finance", "seller").await, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_coming_raise_names_its_day_and_the_settings_that_nobody_keeps() {
    let harness = Harness::upgrading();
    let has_task = |page: &TestResponse| items(page).iter().any(|(kind, _)| kind == "upgrade");
    assert!(!has_task(&harness.get("administrator", "/").await));

    harness.operate(UpgradeNote::Ready.write(0));
    harness.operate(UpgradeNote::Keep("authinfo_reset:secure").write(1));
    let page = harness.get("administrator", "/").await;
    let changes =
        "keep them: former_contact_days 0 → 90, authinfo_reset:test false → true, outage_pause_hours:";
    assert_has(&page, &["It finishes by itself from", changes]);
    assert!(items(&page).contains(&("upgrade".into(), "/help/docs/how-to/upgrade.md".into())));
    assert!(!has_task(&harness.get(&user_with_role(Role::Finance, None), "/").await));

    harness.operate(UpgradeNote::Hold.write(1));
    assert!(!has_task(&harness.get("administrator", "/").await));
}
