//! Counts the rows that each command writes, table by table, because writes determine the registry's speed.

use crate::{kit::*, refusals::life};
use registry::{
    Actor, Outcome, Refusal, Verb,
    contact::ContactRole,
    domain::{DomainCreate, RestoreOp, SecDns, TransferOp},
    tables::*,
    tld::MarkKind,
};
use std::collections::BTreeMap;
use storage::{Drained, Read, View};

type Counts = BTreeMap<&'static str, usize>;

/// How many rows each table has.
fn counts(view: &View) -> Counts {
    let mut counts = Counts::new();
    macro_rules! count {
        ($read:ident: $($table:ident)*) => {
            $( counts.insert($table.meta().name, view.$read(&$table, ..).map(Result::unwrap).count()); )*
        };
    }
    count!(range: REPOSITORY TLD MARK REGISTRAR REGISTRAR_HANDLE REGISTRAR_IANA DOMAIN HOST HOST_NAME CONTACT
        CONTACT_HANDLE POLL POLL_QUEUE JOURNAL OUTCOME KEY_EPOCH NODE RESTORE_REPORT FORMER_NAME HOST_COUNT
        PERSON PERSON_PROOF PERSON_CODE SESSION APPROVAL BULK_MOVE
        ACCOUNT PROMOTION_USE GIVEN_BACK ADD_GRACE ADD_GRACE_DELETED TOKEN PAYMENT ZONE ZONE_NODE
        ZONE_DIFFERENCE PROVIDER USAGE USAGE_PLACE SELLER INVOICE BILLED DUE_HEAD PROMOTION_ENDED ADVANCE
        LEVEL CASE REACH BRAKE DISTRUST OUTBOX OUTBOX_PLACE SERVICE_ANSWER IMPORT REQUEST
        REQUESTER VERIFY_COUNT ROLE DRAFT DRILL FORMER_MARK LIST_CHANGE LIST_PART);
    count!(keys: DOMAIN_SPONSOR DOMAIN_CONTACT DOMAIN_HOST HOST_SUPERORDINATE DUE REGISTRAR_NAME
        REGISTRAR_SUSPENDED OUTCOME_UNTIL ENDED PERSON_OF SESSION_OF SESSION_END REQUEST_OF REQUEST_OPEN
        REQUEST_HOLDER DOMAIN_TRANSFER COPY_QUEUE);
    assert_eq!(counts.len(), ALL.len(), "a table is not counted");
    counts
}

/// The rows that `act` adds, by table, and how many rows it writes in total. Replaced and removed rows count, too. Only
/// tables on disk are counted.
fn cost(kit: &Kit, act: impl FnOnce(&Kit)) -> (Vec<(&'static str, usize)>, usize) {
    let store = kit.solo.store();
    if store.freeze() {
        assert!(matches!(store.drain(Some(u64::MAX)).unwrap(), Drained::Done { .. }));
    }
    let before = counts(&kit.view());
    act(kit);
    let after = counts(&kit.view());
    let in_memory = [OUTCOME.meta().name, OUTCOME_UNTIL.meta().name];
    let came = after
        .into_iter()
        .filter(|(table, _)| !in_memory.contains(table))
        .map(|(table, rows)| (table, rows.saturating_sub(before[table])))
        .filter(|(_, rows)| *rows > 0);
    (came.collect(), store.stats().active_rows)
}

#[test]
fn a_bare_domain_is_three_rows_and_the_journal() {
    let kit = Kit::new();
    let (rows, written) = cost(&kit, |kit| {
        kit.done(&ALPHA, create(domain("a.example")));
    });
    assert_eq!(rows, [("domain", 1), ("domain_sponsor", 1), ("due", 1), ("journal", 1)]);
    assert_eq!(written, 4);
}

#[test]
fn each_contact_and_name_server_adds_one() {
    let kit = Kit::new().with_contacts();
    for host in ["ns1.a.invalid", "ns2.a.invalid", "ns3.a.invalid"] {
        kit.done(&BETA, create_host(host, &[]));
    }
    let servers = name_servers(&["ns1.a.invalid", "ns2.a.invalid", "ns3.a.invalid"]);
    let (rows, written) = cost(&kit, |kit| {
        kit.done(&ALPHA, create(DomainCreate { name_servers: servers, ..thick("a.test") }));
    });
    assert_eq!(
        rows,
        [
            ("domain", 1),
            ("domain_contact", 3),
            ("domain_host", 3),
            ("domain_sponsor", 1),
            ("due", 1),
            ("journal", 1)
        ]
    );
    assert_eq!(written, 10);
}

#[test]
fn a_contact_in_three_roles_is_one_row_and_ds_records_are_none() {
    let kit = Kit::new().with_contacts();
    let roles = [ContactRole::Admin, ContactRole::Tech, ContactRole::Billing];
    let contacts = roles.map(|role| (role, String::from("reg-1"))).to_vec();
    let secdns = SecDns { ds: (0..8).map(ds).collect(), ..SecDns::default() };
    let (rows, written) = cost(&kit, |kit| {
        kit.done(&ALPHA, create(DomainCreate { contacts, secdns, ..thick("a.test") }));
    });
    assert_eq!(
        rows,
        [("domain", 1), ("domain_contact", 1), ("domain_sponsor", 1), ("due", 1), ("journal", 1)]
    );
    assert_eq!(written, 5);
}

#[test]
fn hosts_and_contacts() {
    let kit = Kit::new();
    kit.done(&ALPHA, create(domain("a.example")));
    let (outside, _) = cost(&kit, |kit| {
        kit.done(&ALPHA, create_host("ns1.a.invalid", &[]));
    });
    assert_eq!(outside, [("host", 1), ("host_name", 1), ("journal", 1)]);
    let (inside, written) = cost(&kit, |kit| {
        kit.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196", "208.77.190.197"]));
    });
    assert_eq!(
        inside,
        [("host", 1), ("host_count", 1), ("host_name", 1), ("host_superordinate", 1), ("journal", 1)]
    );
    assert_eq!(written, 5);
    let (contact, written) = cost(&kit, |kit| {
        kit.done(&ALPHA, create_contact(contact("sh8013")));
    });
    assert_eq!(contact, [("contact", 1), ("contact_handle", 1), ("journal", 1)]);
    assert_eq!(written, 3);
}

/// The total number of rows written: the record, its journal row, and everything that depends on it.
#[test]
fn the_life_of_a_domain() {
    let kit = Kit::new();
    let written = |verb: Verb, by: &Actor| cost(&kit, |kit| drop(kit.done(by, verb))).1;
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let year = |n| START.plus_years(n).date();
    // the due row moves, too
    assert_eq!(written(life::renew("a.example", &year(1), 1), &ALPHA), 4);
    assert_eq!(written(life::statuses("a.example", &["clientHold"], &[]), &ALPHA), 2);
    assert_eq!(written(life::statuses("a.example", &[], &["clientHold"]), &ALPHA), 2);
    // includes a message to the other registrar, the start of its queue, and three keys of the pending transfer
    let ask = |op| life::ask("a.example", op, life::right(), None);
    assert_eq!(written(ask(TransferOp::Request), &BETA), 9);
    // the index by sponsor changes, too
    assert_eq!(written(ask(TransferOp::Approve), &ALPHA), 11);
    assert_eq!(written(life::delete("a.example"), &BETA), 4);
    assert_eq!(written(life::restore("a.example", RestoreOp::Report), &BETA), 5);
    kit.done(&ALPHA, create(domain("b.example")));
    // the key in `ended` leads to the name's history
    assert_eq!(written(life::delete("b.example"), &ALPHA), 5);
}

#[test]
fn a_refused_command_is_its_journal_row_alone() {
    let kit = Kit::new().with_contacts();
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&operator(), mark("held", MarkKind::Reserved));
    let refused = [
        create(domain("a.example")),
        create(domain("held.example")),
        create(domain("a_.example")),
        create(domain("a.test")),
        create_host("ns1.b.example", &[]),
        create_contact(contact("reg-1")),
        ack(1),
    ];
    for verb in refused {
        let (rows, written) = cost(&kit, |kit| {
            kit.refused(&BETA, verb);
        });
        assert_eq!((rows.as_slice(), written), ([("journal", 1)].as_slice(), 1));
    }
}

#[test]
fn resent_and_expired_commands_and_passing_time_write_nothing() {
    let kit = Kit::new();
    let command = kit.command(&ALPHA, create(domain("a.example")));
    kit.send(&command);
    let late = kit.command(&ALPHA, create(domain("b.example")));
    let nothing = |act: &dyn Fn(&Kit)| assert_eq!(cost(&kit, act), (Vec::new(), 0));
    nothing(&|kit| assert!(matches!(kit.send(&command), Outcome::Done(_))));
    kit.pass(61 * SECOND);
    nothing(&|kit| assert_eq!(kit.send(&late), Outcome::Expired));
    nothing(&|kit| kit.beat());
    nothing(&|kit| assert_eq!(kit.tick(500), (0, false)));
    nothing(&|kit| {
        kit.done(&Actor::System, Verb::Mark);
    });
}

#[test]
fn settling_is_outside_of_the_budget() {
    let kit = Kit::new();
    kit.done(&ALPHA, create(domain("a.example")));
    kit.pass(366 * DAY);
    let exists = Refusal::Exists { object: "a.example".into() };
    let (rows, written) = cost(&kit, |kit| {
        assert_eq!(kit.refused(&BETA, create(domain("a.example"))), exists);
    });
    assert_eq!(rows, [("journal", 2), ("poll", 1), ("poll_queue", 1)]);
    // also counted: the domain, and its due row that moved
    assert_eq!(written, 7);
    kit.pass(366 * DAY);
    let (rows, written) = cost(&kit, |kit| assert_eq!(kit.tick(500), (1, false)));
    // a tick also notes where the next one begins
    let expected = [("due_head", 1), ("journal", 1), ("poll", 1)];
    assert_eq!((rows.as_slice(), written), (expected.as_slice(), 7));
}
