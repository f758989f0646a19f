//! No deadline runs in an outage, without anybody having asked for that.

use crate::{
    billing::charges::{PRICES, open, sell},
    cases::{new_case, open_case, people, request_lock},
    disclosure::{letter, with_objections},
    domain::expiry::run_until,
    fixture::*,
    mail::send_mails,
    refusals::{
        domain_lifecycle::{delete, valid_proof},
        registrant_verification::{attest, proof},
    },
    scenario_runner::disclosure::{newest, staff_user},
};
use registry::{
    Command, HOUR_MS, RegistrarId, Timestamp,
    billing::{Money, Reconciliation, account},
    cases::{self, CaseState, Category, Measure},
    contact::{self, ContactData, ContactTransfer},
    domain::{self, DomainStage, TransferOp},
    registry_lock::{self, NewLockChange},
    repository::RepositoryCreate,
    tld::{DataModel, Policy, TldCreate},
    verification::Claim,
};

/// Lets time pass without a gap that is an outage.
fn stay_up(fixture: &Fixture, until: Timestamp) {
    while fixture.now() < until {
        run_until(fixture, until.min(fixture.now().plus_ms(12 * HOUR_MS - 1)));
    }
}

fn use_new_defaults(fixture: &Fixture, tld: &str) {
    let policy = fixture.stored_tld(tld).policy.with("outage_pause_hours", &Policy::for_new_tld());
    fixture.operate(set_policy(fixture, tld, policy));
}

#[test]
fn eight_days_of_outage_purge_and_transfer_nothing() {
    let new = Fixture::new();
    use_new_defaults(&new, "example");
    let upgraded = Fixture::founded_at(9);
    upgraded.operate(raise_level(10));

    for fixture in [new, upgraded] {
        let fixture = fixture.with_domain("deleted.example").with_domain("wanted.example");
        stay_up(&fixture, START.plus_days(6));
        fixture.done(&ALPHA, delete("deleted.example"));
        stay_up(&fixture, START.plus_days(34));
        fixture.done(&ALPHA, edit_domain("wanted.example", |it| it.authinfo = Some(strong())));
        fixture.done(&BETA, request_transfer("wanted.example"));
        assert_eq!(fixture.stored_tld("example").pause, None, "an idle registry has no outage");

        run_until(&fixture, START.plus_days(42));
        let end = START.plus_days(49);
        let stage = fixture.stored_domain("deleted.example").stage;
        assert!(matches!(stage, DomainStage::Redemption { until, .. } if until == end), "{stage:?}");
        assert_eq!(fixture.stored_domain("wanted.example").pending_transfer().unwrap().action, end);
    }
}

#[test]
fn an_outage_moves_the_deadlines_of_contacts_locks_and_referrals() {
    let fixture = Fixture::new().with_contacts().with_domain("a.example").with_domain("b.example");
    use_new_defaults(&fixture, "example");
    let staff = operator().with_reason("a report");
    let refer = |name| open_case(new_case(Category::Phishing, &[name], Some(Measure::Refer { hours: 24 })));

    fixture.done(&ALPHA, edit_contact("adm-1", |it| it.authinfo = Some(strong())));
    let request = ContactTransfer { handle: "adm-1".into(), op: TransferOp::Request, proof: valid_proof() };
    fixture.done(&BETA, Command::ContactTransfer(request));
    fixture.done(&staff, attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
    let moved = ContactData { email: "new@example.com".into(), ..contact_data() };
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &moved));
    fixture.done(&staff, request_lock("a.example", NewLockChange::Lock(people(1))));
    fixture.done(&staff, refer("a.example"));
    send_mails(&fixture);

    let contact = |handle| contact::by_handle(&fixture.view(), handle).unwrap().unwrap().1;
    let case = |number| cases::by_number(&fixture.view(), number).unwrap().unwrap().state;
    let waiting = || {
        [
            contact("adm-1").sponsor == RegistrarId(3),
            contact("reg-1").pending_email.is_some(),
            registry_lock::by_name(&fixture.view(), &name("a.example")).unwrap().is_some(),
            case(1) == CaseState::Referred,
        ]
    };

    run_until(&fixture, START.plus_days(8));
    fixture.done(&staff, refer("b.example"));
    let end = START.plus_days(15);
    stay_up(&fixture, end.plus_ms(-1));
    assert_eq!(waiting(), [true; 4]);
    assert_eq!(case(2), CaseState::Unanswered, "it was referred after the outage");
    stay_up(&fixture, end);
    assert_eq!(waiting(), [false; 4]);
}

#[test]
fn a_grace_period_that_ends_in_an_outage_refunds_until_the_pause_ends() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    use_new_defaults(&fixture, "example");
    open(&fixture, "alpha", "EUR");
    let fixture = fixture.with_domain("a.example").with_domain("edited.example").with_domain("late.example");
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    let balance = || account(&fixture.view(), RegistrarId(3), euro).unwrap().unwrap().balance;
    let before = balance();

    run_until(&fixture, START.plus_days(8));
    let end = START.plus_days(15);
    let shown = domain::find_effective(&fixture.view(), &name("a.example")).unwrap().unwrap();
    assert_eq!(Vec::from_iter(shown.open_graces(fixture.now()).map(|grace| grace.until)), [end]);
    fixture.done(&ALPHA, edit_domain("edited.example", |it| it.authinfo = Some(strong())));

    stay_up(&fixture, end.plus_ms(-1));
    for name in ["a.example", "edited.example"] {
        fixture.done(&ALPHA, delete(name));
    }
    assert_eq!(balance(), before + 2 * 1200);
    stay_up(&fixture, end);
    fixture.done(&ALPHA, delete("late.example"));
    assert_eq!(balance(), before + 2 * 1200);
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), Vec::<String>::new());
}

#[test]
fn a_registrant_gets_back_the_time_to_object() {
    let fixture = with_objections();
    use_new_defaults(&fixture, "test");
    fixture.done(&staff_user("maria"), letter("shop.test", "dispute", fixture.now()));
    send_mails(&fixture);
    stay_up(&fixture, START.plus_ms(4 * HOUR_MS));

    run_until(&fixture, START.plus_days(8));
    let deadline = newest(&fixture, "shop.test").1.objection_deadline(fixture.now());
    assert_eq!(deadline, Some(fixture.now().plus_ms(20 * HOUR_MS)));
}

#[test]
fn twelve_hours_are_an_outage_except_in_a_dev_registry() {
    for is_dev in [false, true] {
        let fixture = Fixture::empty();
        fixture.operate(raise_level(10));
        let Command::RepositoryCreate(create) = create_repository("main", "NAMINGO") else { unreachable!() };
        fixture.operate(Command::RepositoryCreate(RepositoryCreate { is_dev, ..create }));
        let tld = new_tld("example", DataModel::Minimum, &[], "EXAMPLE");
        fixture.operate(create_tld(TldCreate { policy: Policy::for_new_tld(), ..tld }));

        run_until(&fixture, START.plus_ms(12 * HOUR_MS));
        assert_eq!(fixture.stored_tld("example").pause.is_none(), is_dev);
    }
}
