//! No answer depends on the size of a registrar, and the indexes for that are built while the registry serves.

use crate::{
    billing::{
        charges::{PRICES, open, sell},
        month_end_invoices::euro,
    },
    engine::defects::tamper,
    fixture::*,
    import::objects::{self, domain_of, imported_domain},
    integrity::seeded::random_log,
    refusals::domain_lifecycle::delete,
    tld::deletion_when_unused::delete_registrar,
};
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, Reply,
    billing::month_report,
    contact::{ContactData, ContactRole},
    domain::{self, DomainCreate},
    engine::{
        apply::apply_batch,
        feature_level::{self, NEWEST},
        scheduler::TICK_MAX,
        tables::{ALL, CONTACT, COUNTED_OBJECT, DOMAIN, HOST, INDEX_BUILD, JOURNAL, LINK_COUNT},
    },
    host::HostDelete,
    import::ImportedDomain,
    indexes::{self, IndexBuild},
    integrity::{self, Report},
    poll::queue,
    tld::{DnssecInterface, HostModel, PendingState, Policy, VerificationLevel},
    types::time::Month,
    verification::{self, Claim},
    view::{self, paged_lists},
    webhook::event,
};
use std::ops::Bound;
use storage::{RawKey, Read, Store, TableMeta, View};
use test_support::Rng;

const ALPHA_ID: RegistrarId = RegistrarId(3);
const BETA_ID: RegistrarId = RegistrarId(4);
const GAMMA_ID: RegistrarId = RegistrarId(5);
const SUBORDINATE: &str = "ns1.hoster.test";
const EXTERNAL: &str = "ns1.hoster.invalid";

pub fn build(rows: u16) -> Command {
    Command::IndexBuild(IndexBuild { rows })
}

/// Does what the leader does.
fn finish_build(fixture: &Fixture) {
    while !indexes::has_journal(&fixture.view()).unwrap() {
        fixture.done(&Actor::System, build(IndexBuild::ROWS_MAX));
    }
}

/// The part of `data check` that is about these indexes.
fn check(view: &View) -> Report {
    let mut checks = integrity::checks();
    checks.retain(|check| check.name == "index_build.totals");
    assert_eq!(checks.len(), 1);
    integrity::check_with(view, &checks).unwrap()
}

/// A domain of beta's, which all have the same technical contact.
fn hosted(name: &str, registrant: &str) -> DomainCreate {
    let contacts = vec![(ContactRole::Admin, "b-owner".into()), (ContactRole::Tech, "b-tech".into())];
    DomainCreate { registrant: Some(registrant.into()), contacts, ..domain(name) }
}

/// Gives beta `hoster.test`, and so many more names with the same contacts and hosts. Alpha's only name sorts after them.
fn add_hoster(fixture: &Fixture, names: u16) {
    for handle in ["b-owner", "b-tech"] {
        fixture.done(&BETA, create_contact(contact(handle)));
    }
    fixture.done(&BETA, create(hosted("hoster.test", "b-owner")));
    fixture.done(&BETA, create_host(SUBORDINATE, &["208.77.190.196"]));
    fixture.done(&BETA, create_host(EXTERNAL, &[]));

    for number in 0..names {
        let bare = hosted(&format!("name-{number:05}.test"), "b-owner");
        let hosts = name_servers(&[SUBORDINATE, EXTERNAL]);
        fixture.done(&BETA, create(DomainCreate { name_servers: hosts, ..bare }));
    }
    let hosts = name_servers(&[SUBORDINATE]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers: hosts, ..thick("zebra.test") }));
}

fn policy(fixture: &Fixture) -> Policy {
    fixture.stored_tld("test").policy
}

/// Changes the policy of `test`. All names were checked before the first command.
fn change_policy(fixture: &Fixture, new: Policy) -> Outcome {
    let Command::PolicySet(mut set) = set_policy(fixture, "test", new) else { unreachable!() };
    set.checked_at = Some(0);
    fixture.run(&operator(), Command::PolicySet(set))
}

fn require_email(fixture: &Fixture) {
    let want = [Claim::Email].into();
    let level = VerificationLevel { level: "all".into(), from: 0, want, names: PendingState::In };
    let new = Policy { verify: vec![level], ..policy(fixture) };
    fixture.operate(set_policy(fixture, "test", new));
}

/// Whether a command of beta's leaves a poll message for alpha.
fn is_alpha_told(fixture: &Fixture, command: Command) -> bool {
    let before = queue::len(&fixture.view(), ALPHA_ID).unwrap();
    fixture.done(&BETA, command);
    queue::len(&fixture.view(), ALPHA_ID).unwrap() > before
}

fn move_to_gamma(fixture: &Fixture, name: &str) {
    fixture.operate(move_domain(name, "gamma"));
}

/// Registers a name for `b-tech`, which verifies nothing. Returns whether it is suspended after the deadline.
fn is_suspended_later(fixture: &Fixture, text: &str) -> bool {
    fixture.done(&BETA, create(hosted(text, "b-tech")));
    fixture.advance(30 * DAY);
    while fixture.tick(TICK_MAX).1 {}
    let view = fixture.view();
    let stored = domain::by_name(&view, &name(text)).unwrap().unwrap();
    verification::is_suspended(&view, &name(text), &stored, &policy(fixture)).unwrap()
}

/// Overwrites or removes the first row of a table.
fn damage(fixture: &Fixture, table: TableMeta, value: Option<Vec<u8>>) {
    tamper(fixture, |tx| {
        let (key, _) = tx.raw_rows(table, Bound::Unbounded).next().unwrap().unwrap();
        tx.set_raw(table, &key, value).unwrap();
    });
}

#[test]
fn rules_stop_at_their_limits_until_the_indexes_are_complete() {
    const NAMES: u16 = 10_050;
    let fixture = Fixture::at_level(4).with_contacts();
    add_hoster(&fixture, NAMES);
    require_email(&fixture);
    let with_fax = ContactData { fax: contact_data().voice, ..contact_data() };
    let add_fax = || update_contact(&fixture, "b-tech", &with_fax);
    let require_keys =
        || change_policy(&fixture, Policy { dnssec: DnssecInterface::Key, ..policy(&fixture) });
    let delete_host = || fixture.refused(&BETA, Command::HostDelete(HostDelete { name: EXTERNAL.into() }));
    let linked = |domains| Refusal::Linked { object: EXTERNAL.into(), domains };
    let by_others = |object: &str| Outcome::Refused(Refusal::LinkedByOthers { object: object.into() });

    // Old logs replay with these answers. They stay while the build runs.
    assert_eq!(fixture.run(&BETA, add_fax()), by_others("b-tech"));
    assert!(!is_suspended_later(&fixture, "yankee.test"));
    fixture.operate(raise_level(NEWEST));
    fixture.done(&Actor::System, build(IndexBuild::ROWS_MAX));
    let progress = indexes::progress(&fixture.view()).unwrap().unwrap();
    assert_eq!((progress.table(), progress.rows), (Some(DOMAIN.meta()), 1000));
    assert_eq!(fixture.run(&BETA, rename_host(EXTERNAL, "ns2.hoster.invalid")), by_others(EXTERNAL));
    assert!(!is_alpha_told(&fixture, rename_host(SUBORDINATE, "ns2.hoster.test")));
    assert_eq!(delete_host(), linked(100));
    assert_eq!(require_keys(), Outcome::Superseded);

    // One name is before the position of the build, and one after it.
    fixture.done(&BETA, delete("name-00000.test"));
    fixture.done(&BETA, delete("name-09000.test"));
    finish_build(&fixture);

    assert_eq!(delete_host(), linked(NAMES));
    fixture.done(&BETA, add_fax());
    fixture.done(&BETA, rename_host(EXTERNAL, "ns2.hoster.invalid"));
    assert!(is_alpha_told(&fixture, rename_host("ns2.hoster.test", "ns3.hoster.test")));
    assert!(is_suspended_later(&fixture, "zulu.test"));
    assert_eq!(require_keys(), Outcome::Done(Reply::Ok));
    let outcome = change_policy(&fixture, Policy { hosts: HostModel::Attributes, ..policy(&fixture) });
    assert!(matches!(outcome, Outcome::Refused(Refusal::TldInvalid { .. })), "{outcome:?}");

    move_to_gamma(&fixture, "name-10049.test");
    assert_eq!(
        fixture.run(&BETA, rename_host("ns2.hoster.invalid", EXTERNAL)),
        by_others("ns2.hoster.invalid")
    );
    assert_eq!(check(&fixture.view()).findings, []);
}

#[test]
fn deleting_a_registrar_and_listing_its_objects_reads_no_others() {
    let fixture = Fixture::with_still_clock().with_contacts();
    add_hoster(&fixture, 1);
    let view = fixture.view();
    let examined = paged_lists::contact_matches(&view, Some(BETA_ID), "", "");
    assert_eq!(examined.map(Result::unwrap).collect::<Vec<_>>(), [true, true]);

    // Whoever reads all objects now fails.
    for table in [DOMAIN.meta(), CONTACT.meta(), HOST.meta()] {
        damage(&fixture, table, Some(vec![0xFF]));
    }
    fixture.operate(create_registrar(registrar("delta")));
    fixture.operate(delete_registrar("delta"));
}

/// What a registrar's lists and sums show.
fn answers(view: &View, id: RegistrarId) -> [String; 7] {
    let own_commands = |oldest_first| -> Vec<_> {
        let rows = paged_lists::journal_rows_of(view, Some(id), None, oldest_first).unwrap();
        rows.map(Result::unwrap)
            .filter(|(_, row)| row.by.registrar() == Some(id))
            .map(|(key, _)| key)
            .collect()
    };
    [
        format!("{:?}", paged_lists::contacts(view, Some(id), "", None, 100).unwrap()),
        format!("{:?}", paged_lists::hosts(view, Some(id), "", None, 100).unwrap()),
        format!("{:?}", verification::list(view, Some(id), None, 100).unwrap()),
        format!("{:?}", view::expiries_by_week::<200>(view, Some(id)).unwrap()),
        format!("{:?}", indexes::month_sums(view, id, euro("1.00").currency).unwrap()),
        format!("{:?}", event::scan_registrar(view, id, event::end_of((0, 0)), usize::MAX).unwrap()),
        format!("{:?}", [true, false].map(own_commands)),
    ]
}

/// Below their limits, the scans of a registry without indexes are right, too.
fn assert_same_as_scans(fixture: &Fixture) {
    assert_eq!(check(&fixture.view()).findings, []);
    let mut draft = fixture.view().draft();
    draft.set_raw(INDEX_BUILD.meta(), &RawKey::of(&0u8), None).unwrap();
    draft.keep();
    let without = draft.into_view();
    assert!(indexes::has_journal(&fixture.view()).unwrap() && !indexes::has_objects(&without).unwrap());
    for id in [ALPHA_ID, BETA_ID, GAMMA_ID] {
        assert_eq!(answers(&fixture.view(), id), answers(&without, id));
    }
    for month in [START, fixture.now()].map(Month::of) {
        let report = |view: &View| format!("{:?}", month_report(view, month).unwrap());
        assert_eq!(report(&fixture.view()), report(&without));
    }
}

#[test]
fn counts_of_links_follow_transfers_and_are_rebuilt_by_a_repair() {
    let fixture = Fixture::with_still_clock().with_contacts();
    require_email(&fixture);
    add_hoster(&fixture, 1000);
    assert_eq!(fixture.view().range(&COUNTED_OBJECT, ..).count(), 2, "beta's contacts");
    let cases = |id| -> Vec<u32> {
        verification::list(&fixture.view(), Some(id), None, 10).unwrap().iter().map(|it| it.names).collect()
    };
    assert_eq!((cases(BETA_ID), cases(GAMMA_ID)), (vec![1001], vec![]));

    fixture.done(&BETA, delete("name-00000.test"));
    move_to_gamma(&fixture, "name-00001.test");
    assert_eq!((cases(BETA_ID), cases(GAMMA_ID)), (vec![1000], vec![1000]));
    assert_same_as_scans(&fixture);

    let mut replies = std::iter::repeat_with(|| fixture.operate(move_all("beta", "gamma")));
    let last = replies.find(|reply| matches!(reply, Reply::RegistrarMoved { more: false, .. }));
    assert_eq!(last, Some(Reply::RegistrarMoved { domains: 999, contacts: 2, hosts: 1, more: false }));
    assert_eq!((cases(BETA_ID), cases(GAMMA_ID)), (vec![], vec![1000]));
    assert_eq!(check(&fixture.view()).findings, []);

    damage(&fixture, LINK_COUNT.meta(), None);
    fixture.operate(Command::DataRepair(Box::new(check(&fixture.view()).repair)));
    assert!(!indexes::has_objects(&fixture.view()).unwrap());
    finish_build(&fixture);
    assert_eq!(cases(GAMMA_ID), [1000]);
    assert_eq!(check(&fixture.view()).findings, []);
}

/// An import keeps this history short enough for `tests/scripts/record-release`.
#[test]
fn the_build_counts_the_links_of_a_registrant_with_many_names() {
    let fixture = Fixture::at_level(4).with_contacts();
    let item = |number: u16| {
        let bare = imported_domain(&format!("n{number}.test"));
        domain_of(ImportedDomain { registrant: Some("reg-1".into()), ..bare })
    };
    fixture.operate(objects::begin(&["test"]));
    fixture.operate(objects::batch(0, (0..501).map(item).collect()));
    fixture.operate(objects::end(1));

    fixture.operate(raise_level(NEWEST));
    finish_build(&fixture);
    let view = fixture.view();
    let counts: Vec<u64> = view.range(&LINK_COUNT, ..).map(|row| row.unwrap().1).collect();
    assert_eq!(counts, [501]);
    assert_eq!(check(&view).findings, []);
}

#[test]
fn an_account_has_sums_by_month() {
    let fixture = Fixture::with_still_clock();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.advance(40 * DAY);
    fixture.done(&ALPHA, create(domain("b.example")));

    let months = indexes::month_sums(&fixture.view(), ALPHA_ID, euro("1.00").currency).unwrap();
    let sums: Vec<_> = months.iter().map(|it| (it.opening, it.total.entries, it.total.units)).collect();
    assert_eq!(sums, [(0, 2, 8800), (8800, 1, -1200)]);
    assert_same_as_scans(&fixture);
}

/// Has the links of all objects of a short history counted, as if they had many. None may be indexed yet.
fn count_all_objects(store: &Store) {
    let mut tx = store.begin();
    for id in 1..1000 {
        tx.insert(&COUNTED_OBJECT, &id, &1).unwrap();
    }
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
}

#[test]
fn counted_links_give_the_same_answers_as_read_ones() {
    let mut has_counted = false;
    for seed in test_support::seeds(15) {
        let [read, counted] = [(); 2].map(|()| Store::memory(ALL));
        for mut step in random_log(&mut Rng::new(seed)) {
            // Its reply is the digest, which includes the counts.
            step.entry.take_if(|entry| matches!(entry.request.command, Command::Checkpoint));

            let outcomes = [&read, &counted].map(|it| apply_batch(it, std::slice::from_ref(&step)).unwrap());
            assert_eq!(outcomes[0], outcomes[1], "seed {seed}, {step:?}");
            if step.index.is_multiple_of(test_support::by_size(8, 1)) {
                assert_eq!(check(&counted.view()).findings, [], "seed {seed}, {step:?}");
            }
            if step.index == 1 {
                count_all_objects(&counted);
            }
        }
        assert_eq!(check(&counted.view()).findings, [], "seed {seed}");

        let [read, counted] = [read.view(), counted.view()];
        let journal = |view: &View| -> Vec<_> { view.range(&JOURNAL, ..).map(Result::unwrap).collect() };
        assert_eq!(journal(&read), journal(&counted), "seed {seed}");
        for id in [ALPHA_ID, BETA_ID, GAMMA_ID] {
            assert_eq!(answers(&read, id), answers(&counted, id), "seed {seed}");
        }
        has_counted |= counted.range(&LINK_COUNT, ..).next().is_some();
    }
    test_support::assert_reached(has_counted, "a counted link");
}

#[test]
fn each_write_during_the_build_counts_once() {
    for seed in test_support::seeds(10) {
        let mut rng = Rng::new(seed);
        let entries: Vec<_> = random_log(&mut rng).into_iter().filter_map(|step| step.entry).collect();
        let third = entries.len() / 3;
        let upgrade = third + rng.index(third);

        let fixture = Fixture::empty();
        for (position, entry) in entries.into_iter().enumerate() {
            fixture.set(entry.at.max(fixture.now()));
            let is_too_new = feature_level::refusal_for(&fixture.view(), &entry.request).unwrap().is_some();
            match entry.request.command.clone() {
                // The history needs its TLDs, so they lose the key that level 4 refuses.
                Command::TldCreate(mut tld) if is_too_new => {
                    tld.policy.change_notices = false;
                    fixture.run(&entry.request.by, Command::TldCreate(tld));
                }
                Command::LevelRaise(_) => drop(fixture.run(&operator(), raise_level(4))),
                // A publication has a position in its own journal.
                Command::ZonePublish(_) => {}
                _ if is_too_new => {}
                command => drop(fixture.run(&entry.request.by, command)),
            }

            if position == upgrade {
                assert!(
                    fixture.view().range(&DOMAIN, ..).next().is_some(),
                    "seed {seed} has no domain to index"
                );
                if seed.is_multiple_of(2) {
                    count_all_objects(fixture.backend.store());
                }
                fixture.operate(raise_level(NEWEST));
            } else if position > upgrade {
                fixture.done(&Actor::System, build(*rng.choose(&[1, 1, 2, 5])));
                assert_eq!(check(&fixture.view()).findings, [], "seed {seed}, entry {position}");
            }
        }

        finish_build(&fixture);
        while fixture.tick(TICK_MAX).1 {}
        assert_same_as_scans(&fixture);
    }
}
