//! Who hears that a domain has changed.

use super::{
    hijacks::{GLUE, LOCKED, SHARED_HOST, UNLOCKED, case_with, registry_at},
    *,
};
use crate::auth::users::{grant, registrar_user, request_as_ada, staff};
use registry::{
    RegistrarId, Reply,
    bulk::{BulkStart, BulkWork, Portfolio},
    contact::{ContactData, ContactDelete, ValueHash},
    crypto::document,
    engine::{event::Event, feature_level::NEWEST},
    host::HostUpdate,
    mail::{Mail, MailNotice, MailNoticeKind, outbox},
    registry_lock,
    tld::Policy,
};
use storage::Read;

fn with_notices() -> Fixture {
    let fixture = registry_at(NEWEST);
    let policy = Policy { change_notices: true, ..fixture.stored_tld("test").policy };
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture
}

/// The mails about changes that `work` causes, each as `ADDRESS DOMAIN COUNT CHANGES`. They are opened afterwards, as the
/// leader does. The lock contact is at example.net, and the registrants are at example.com.
fn mails(fixture: &Fixture, work: impl FnOnce()) -> Vec<String> {
    // Each case gets a fresh quota.
    pass(fixture, 2 * DAY);
    mails_during(fixture, work)
}

fn mails_during(fixture: &Fixture, work: impl FnOnce()) -> Vec<String> {
    let earlier = fixture.events().len();
    work();

    let describe = |mail: &Mail| {
        let words = |notice: &MailNotice| {
            let MailNoticeKind::DomainChanged { changes, .. } = notice.kind else { return None };
            Some(Vec::from_iter(changes.iter().map(|it| it.as_str())).join(" "))
        };
        words(&mail.notices[0])?;
        let (reader, notices) =
            outbox::open(&fixture.view(), &keys(), mail).unwrap().unwrap().expect("a reader");
        let changes = Vec::from_iter(notices.iter().copied().filter_map(words)).join(", ");
        Some(format!("{} {} {} {changes}", reader.address(), notices[0].name.as_ref()?, notices[0].names))
    };
    let events = fixture.events().into_iter().skip(earlier);
    events.filter_map(|event| if let Event::Mail(mail) = event { describe(&mail) } else { None }).collect()
}

fn mails_of(fixture: &Fixture, by: &Actor, command: Command) -> Vec<String> {
    mails(fixture, || drop(fixture.done(by, command)))
}

#[test]
fn lock_contacts_hear_of_every_change() {
    let fixture = registry_at(NEWEST);
    let root = operator().with_reason("test");
    let mut glue = HostUpdate { name: SHARED_HOST.into(), ..HostUpdate::default() };
    glue.add.addresses = vec![GLUE.replace("196", "66").parse().unwrap()];
    let data = ContactData { voice: None, ..contact_data() };
    let contact = registry_lock::by_name(&fixture.view(), &name(LOCKED)).unwrap().unwrap().contacts[0];

    for (by, command, changes) in [
        (&BETA, Command::HostUpdate(Box::new(glue)), "glue"),
        (&BETA, rename_host(SHARED_HOST, "ns.spare.example"), "name-servers"),
        (&root, update_contact(&fixture, "reg-1", &data), "registrant"),
        (&root, case_with(LOCKED, redirect("ns.sinkhole.net")), "name-servers ds"),
        (&root, case_with(LOCKED, Measure::Hold), "publication"),
        (&root, lock_act(LOCKED, LockAction::End), "lock-ended"),
    ] {
        assert_eq!(mails_of(&fixture, by, command), [format!("ada@example.net a.test 1 {changes}")]);
    }

    assert!(registry_lock::all(&fixture.view(), None).next().is_none());
    pass(&fixture, 7 * DAY);
    assert!(document::by_id(&fixture.view(), contact).unwrap().is_none());
}

#[test]
fn the_registrant_before_a_change_hears_of_it_if_the_policy_says_so() {
    let add_server = || edit_domain(UNLOCKED, |it| it.add.hosts = name_servers(&["ns.x.invalid"]));
    assert_eq!(mails_of(&registry_at(NEWEST), &ALPHA, add_server()), [""; 0]);

    let fixture = with_notices();
    let told = |changes| [format!("ada@example.com b.test 1 {changes}")];
    assert_eq!(mails_of(&fixture, &ALPHA, add_server()), told("name-servers"));
    let add_ds = edit_domain(UNLOCKED, |it| it.secdns.get_or_insert_default().add.ds = vec![ds(66)]);
    assert_eq!(mails_of(&fixture, &ALPHA, add_ds), told("ds"));
    assert_eq!(mails_of(&fixture, &ALPHA, statuses(UNLOCKED, &["clientRenewProhibited"], &[])), [""; 0]);

    // The same data in another contact is no news.
    fixture.done(&ALPHA, create_contact(contact("copy-1")));
    let give_to = |handle: &str| edit_domain(UNLOCKED, |it| it.registrant = Some(handle.into()));
    assert_eq!(mails_of(&fixture, &ALPHA, give_to("copy-1")), [""; 0]);

    let thief = ContactData { email: "thief@example.com".into(), ..contact_data() };
    fixture.done(&ALPHA, create_contact(contact_of("thief-1", &thief)));
    let replace_and_delete = || {
        fixture.done(&ALPHA, give_to("thief-1"));
        fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "copy-1".into() }));
    };
    assert_eq!(mails(&fixture, replace_and_delete), told("registrant"));

    fixture.done(&ALPHA, give_to("other-1"));
    assert_eq!(mails_of(&fixture, &ALPHA, update_contact(&fixture, "other-1", &thief)), told("registrant"));
}

#[test]
fn the_registrant_hears_of_a_redirect_by_staff_whatever_the_policy_says() {
    let root = operator().with_reason("test");
    let add_server = || edit_domain(UNLOCKED, |it| it.add.hosts = name_servers(&["ns.x.invalid"]));
    assert_eq!(mails_of(&registry_at(9), &root, add_server()), [""; 0]);

    let fixture = registry_at(NEWEST);
    assert_eq!(mails_of(&fixture, &root, add_server()), ["ada@example.com b.test 1 name-servers"]);
    let add_ds = edit_domain(UNLOCKED, |it| it.secdns.get_or_insert_default().add.ds = vec![ds(66)]);
    assert_eq!(mails_of(&fixture, &root, add_ds), [""; 0]);

    let by_court = new_case(Category::CourtOrder, &[UNLOCKED], Some(redirect("ns.sinkhole.net")));
    assert_eq!(mails_of(&fixture, &root, open_case(by_court)), [""; 0]);
}

#[test]
fn a_change_of_many_domains_sends_an_address_one_mail() {
    let fixture = with_notices();
    fixture.done(&operator().with_reason("test"), lock_act(LOCKED, LockAction::End));
    let rename = rename_host(SHARED_HOST, "ns.spare.example");
    assert_eq!(mails_of(&fixture, &BETA, rename), ["ada@example.com a.test 2 name-servers"]);

    for server in ["ns.one.invalid", "ns.two.invalid"] {
        let sent = mails(&fixture, || add_server_in_bulk(&fixture, server));
        assert_eq!(sent, ["ada@example.com a.test 1 name-servers"]);
    }
}

fn add_server_in_bulk(fixture: &Fixture, server: &str) {
    let portfolio = Portfolio { registrar: Some(RegistrarId(3)), tld: Some(name("test")), names: Vec::new() };
    let work = BulkWork::NameServer { portfolio, remove: None, add: Some(name(server)) };
    let order = BulkStart::new(work, fixture.view().header().index);
    let start = Command::BulkStart(Box::new(BulkStart { reason: "a move".into(), ..order }));
    let Reply::BulkStarted { number } = fixture.done(&operator().with_reason("test"), start) else {
        panic!("it has not started")
    };
    let results = crate::bulk_jobs::finish(fixture, number);
    assert!(results.len() >= 2 && results.iter().all(|it| it.left.is_none()), "{results:?}");
    // No second mail waits for the quota either.
    pass(fixture, 2 * DAY);
}

/// Alpha's owner asks for a change of a lock, and its first contact confirms.
fn change_lock(fixture: &Fixture, domain: &str, change: NewLockChange) {
    fixture.done(&registrar_user("olga"), request_lock(domain, change));
    fixture.done(&Actor::System, respond(fixture, domain, 0, true));
}

fn with_registrar_address(level: u8) -> Fixture {
    let fixture = registry_at(level);
    fixture.operate(edit_registrar("alpha", |it| it.email = Some(Some("ops@alpha.example".into()))));
    fixture
}

#[test]
fn the_registrar_and_the_registrant_hear_of_each_new_lock() {
    let fixture = with_registrar_address(NEWEST);
    let told = ["ops@alpha.example b.test 1 lock-began", "ada@example.com b.test 1 lock-began"];
    let lock = || change_lock(&fixture, UNLOCKED, NewLockChange::Lock(people(1)));
    assert_eq!(mails(&fixture, lock), told);

    // A lock that is in force again is no news.
    let unlock_and_remove = || {
        change_lock(&fixture, UNLOCKED, NewLockChange::Unlock { minutes: 5 });
        fixture.done(&registrar_user("olga"), lock_act(UNLOCKED, LockAction::Relock));
        change_lock(&fixture, UNLOCKED, NewLockChange::Remove);
    };
    assert_eq!(mails(&fixture, unlock_and_remove), [""; 0]);

    let confirm_by_staff = || {
        fixture.done(&registrar_user("olga"), request_lock(UNLOCKED, NewLockChange::Lock(people(1))));
        let waiting = registry_lock::by_name(&fixture.view(), &name(UNLOCKED)).unwrap().unwrap().request;
        let confirm = lock_act(UNLOCKED, LockAction::Override { request: waiting.unwrap().number });
        fixture.done(&staff("bob"), grant(request_as_ada(&fixture, confirm)));
    };
    assert_eq!(mails(&fixture, confirm_by_staff), told);
}

#[test]
fn no_quota_delays_the_registrar_s_mail_about_a_lock() {
    let fixture = with_registrar_address(NEWEST);
    let sent = mails(&fixture, || {
        for _ in 0..3 {
            // This domain has no registrant.
            change_lock(&fixture, "a.example", NewLockChange::Lock(people(1)));
            change_lock(&fixture, "a.example", NewLockChange::Remove);
        }
    });
    assert_eq!(sent, ["ops@alpha.example a.example 1 lock-began"; 3]);
}

#[test]
fn nobody_hears_of_a_new_lock_at_level_9() {
    let fixture = with_registrar_address(9);
    let lock = || change_lock(&fixture, UNLOCKED, NewLockChange::Lock(people(1)));
    assert_eq!(mails(&fixture, lock), [""; 0]);
}

#[test]
fn a_registrar_can_not_flood_the_contacts_that_it_has_named() {
    let fixture = registry_at(NEWEST);
    let toggle = || {
        change_lock(&fixture, LOCKED, NewLockChange::Unlock { minutes: 60 });
        for _ in 0..5 {
            fixture.done(&ALPHA, statuses(LOCKED, &["clientHold"], &[]));
            fixture.done(&ALPHA, statuses(LOCKED, &[], &["clientHold"]));
        }
        // The mail about a change by staff doesn't wait.
        fixture.done(&operator().with_reason("test"), case_with(LOCKED, redirect("ns.sinkhole.net")));
    };
    let told =
        |changes: &[&str]| Vec::from_iter(changes.iter().map(|it| format!("ada@example.net a.test 1 {it}")));
    assert_eq!(mails(&fixture, toggle), told(&["publication", "publication", "name-servers ds"]));
    assert_eq!(mails_during(&fixture, || pass(&fixture, 2 * DAY)), told(&["publication"]));
}

#[test]
fn a_bulk_action_sends_the_contact_of_several_locks_one_mail() {
    let fixture = registry_at(NEWEST);
    let (_, address) = ValueHash::of_address(&keys(), "ada@example.net").unwrap();
    let ada = || vec![Document { address: Some(address), ..people(1).remove(0) }];
    change_lock(&fixture, LOCKED, NewLockChange::Contacts(ada()));
    change_lock(&fixture, UNLOCKED, NewLockChange::Lock(ada()));

    for server in ["ns.one.invalid", "ns.two.invalid"] {
        let sent = mails(&fixture, || {
            for domain in [LOCKED, UNLOCKED] {
                change_lock(&fixture, domain, NewLockChange::Unlock { minutes: 600 });
            }
            add_server_in_bulk(&fixture, server);
        });
        // The registrants share an address too, and hear of any redirect by staff.
        assert_eq!(sent, ["ada@example.net a.test 1 name-servers", "ada@example.com a.test 1 name-servers"]);
    }
}

#[test]
fn a_thief_can_not_delete_the_address_that_is_told() {
    let fixture = with_notices();
    fixture.done(&ALPHA, create_contact(contact("copy-1")));
    let swap_and_delete = || {
        let swap = edit_domain(UNLOCKED, |it| {
            it.add.hosts = name_servers(&["ns.x.invalid"]);
            it.registrant = Some("copy-1".into());
        });
        fixture.done(&ALPHA, swap);
        fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "other-1".into() }));
    };
    assert_eq!(mails(&fixture, swap_and_delete), ["ada@example.com b.test 1 name-servers"]);
}

#[test]
fn a_notice_that_waits_goes_to_the_address_of_its_time() {
    let fixture = with_notices();
    let thief = ContactData { email: "thief@example.com".into(), ..contact_data() };
    let sent = mails(&fixture, || {
        // These use up the quota, but not the queue.
        for tag in 10..35 {
            let add_ds = edit_domain(UNLOCKED, |it| it.secdns.get_or_insert_default().add.ds = vec![ds(tag)]);
            fixture.done(&ALPHA, add_ds);
            let remove = edit_domain(UNLOCKED, |it| it.secdns.get_or_insert_default().rem.ds = vec![ds(tag)]);
            fixture.done(&ALPHA, remove);
        }
        fixture.done(&ALPHA, edit_domain(UNLOCKED, |it| it.add.hosts = name_servers(&["ns.x.invalid"])));
        fixture.done(&ALPHA, update_contact(&fixture, "other-1", &thief));
        pass(&fixture, 2 * DAY);
    });
    let told = ["ds", "ds", "ds, name-servers, registrant"];
    assert_eq!(sent, told.map(|changes| format!("ada@example.com b.test 1 {changes}")));
}

#[test]
fn lock_contacts_hear_that_an_override_has_dismissed_them() {
    let thief = document(&document::Person { email: "thief@example.net".into(), ..Default::default() });
    for (change, word) in
        [(NewLockChange::Contacts(vec![thief]), "lock-contacts"), (NewLockChange::Remove, "lock-ended")]
    {
        let fixture = registry_at(NEWEST);
        let lock = || registry_lock::by_name(&fixture.view(), &name(LOCKED)).unwrap();
        let contact = lock().unwrap().contacts[0];
        let sent = mails(&fixture, || {
            fixture.done(&registrar_user("olga"), request_lock(LOCKED, change));
            let request = lock().unwrap().request.unwrap().number;
            let number = request_as_ada(&fixture, lock_act(LOCKED, LockAction::Override { request }));
            fixture.done(&staff("bob"), grant(number));
            // The new contact can't stop that mail.
            if lock().is_some() {
                change_lock(&fixture, LOCKED, NewLockChange::Remove);
            }
        });
        assert_eq!(sent, [format!("ada@example.net a.test 1 {word}")]);

        pass(&fixture, 8 * DAY);
        assert!(document::by_id(&fixture.view(), contact).unwrap().is_none());
    }
}
