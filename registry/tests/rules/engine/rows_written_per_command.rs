//! Counts the rows that each command writes, table by table, because writes determine the registry's speed.

use crate::{fixture::*, refusals::domain_lifecycle};
use registry::{
    Actor, Command, Outcome, Refusal,
    contact::ContactRole,
    domain::{DomainCreate, RestoreOp, SecDns, TransferOp},
    engine::tables::*,
    tld::ReservationType,
};
use std::collections::BTreeMap;
use storage::{FlushOutcome, Read, View};

type Counts = BTreeMap<&'static str, usize>;

/// How many rows each table has.
fn counts(view: &View) -> Counts {
    let mut counts = Counts::new();
    macro_rules! count {
        ($read:ident: $($table:ident)*) => {
            $( counts.insert($table.meta().name, view.$read(&$table, ..).map(Result::unwrap).count()); )*
        };
    }
    count!(range:
        APPLICATION LAUNCH_REGISTRATION RELEASE_CLAIMS LABEL_CLAIMS FORMER_LABEL_RULES
        SANDBOX SANDBOX_CHECK DELEGATION_CHANGES HOST_END
        ZONE_WITHHELD
        REPOSITORY BRANDING TLD LABEL_ENTRY FORMER_LABEL_ENTRY LIST_CHANGE LIST_PART REGISTRAR REGISTRAR_HANDLE
        MAINTENANCE NOTICE
        DOMAIN HOST HOST_NAME CONTACT CONTACT_HANDLE POLL JOURNAL OUTCOME OUTCOME_HEAD POLL_QUEUE REGISTRAR_IANA KEY_EPOCH NODE
        RESTORE_REPORT SEALED_VALUE FORMER_NAME HOST_COUNT USER USER_CREDENTIAL USER_LAST_TOTP USER_SIGN_IN UNUSED
        USER_LAST_SIGN_IN
        FORMER_CONTACT SESSION APPROVAL DAILY_TOTALS BULK_MOVE ZONE ZONE_NODE ZONE_DIFFERENCE CATALOG_BASE PROVIDER
        CDS_ACCEPTED CDS_STATE CDS_RETRY DELEGATION_FINDINGS DELEGATION_SCAN USAGE USAGE_CURSOR ACCOUNT PROMOTION_USE REFUNDED ADD_GRACE
        ADD_GRACE_DELETED TOKEN PAYMENT DISCLOSURE REQUESTER SELLER INVOICE BILLED LEVEL CASE RECIPIENT_QUOTA
        SUSPENSION_LIMIT DUE_HEAD PROMOTION_ENDED ADVANCE INVOICE_PAID BANK_TRANSACTION BANK_REFERENCE FIGURES
        BANK_CSV_FORMAT INVOICE_REMINDED INVOICE_CREDITED FORMER_SELLER RECOVERY_KEY PUBLIC_SETTINGS QUERY_RULE
        API_TOKEN API_TOKEN_HASH WEBHOOK IDEMPOTENCY_KEY IDEMPOTENCY_HEAD
        FIGURES_CURSOR NODE_COUNTS STAFF_FIGURES AGP_EXEMPTION OUTBOX_CURSOR OUTBOX PROVIDER_RESULT DESTINATION
        TMCH_TRUST TMCH_LIST TMCH_ENTRY LORDN_LINE LORDN_FILE LORDN_TEXT
        DELIVERY IMPORT ROLE DRAFT DRILL REVOCATION VERIFY_COUNT CONTACT_ROID REGISTRANT_MESSAGE IDN_TABLE
        IDN_SOURCE IDN_STATE IDN_LABEL VARIANT_SET RESTRICTION STAFF_STATUSES DOMAIN_CASE FEED_LISTED LOCK_REQUEST_COUNT
        REGISTRY_LOCK SKIPPED_NUMBERS ACCEPTED_FINDING NOTIFIED_FAILURE DATA_REPAIR APPROVAL_SETTINGS
        BULK_JOB BULK_RESULT ATTRIBUTE_SCAN RELEASED_LABEL
        INDEX_BUILD COUNTED_OBJECT LINK_COUNT LEDGER_SUM);
    count!(keys:
        APPLICATION_LABEL APPLICATION_LINK APPLICATION_SPONSOR APPLICATION_PENDING
        RESTORE_REPORT_DUE BULK_RUNNING ATTRIBUTE_LINK
        SERVICE_NAME HOST_RENAME EXPIRY_EXEMPT IDEMPOTENCY_UNTIL
        DOMAIN_SPONSOR DOMAIN_TRANSFER COPY_QUEUE DOMAIN_CONTACT DOMAIN_HOST HOST_SUPERORDINATE DUE OUTCOME_UNTIL
        REGISTRAR_NAME REGISTRAR_SUSPENDED API_REFUSED ENDED USER_BY_TENANT FORMER_CONTACT_END SESSION_BY_USER SESSION_END
        CDS_OPT_OUT DELEGATION_FINDINGS_SPONSOR DISCLOSURE_BY_REQUESTER DISCLOSURE_OPEN DISCLOSURE_BY_REGISTRANT
        CONTACT_TRANSFER
        BANK_UNASSIGNED REPORT_QUEUE PENDING_CREATE RESTRICTION_COVER DOMAIN_CASE_NAME DOMAIN_CASE_REGISTRAR
        DOMAIN_CASE_QUEUE PAYMENT_ORDER STAFF_TOKEN INVOICE_CORRECTION
        REGISTRANT_DOMAIN DOMAIN_GROUP SPONSORED HOST_SUFFIX REFERENCE CASE_QUEUE REGISTRAR_JOURNAL);
    assert_eq!(counts.len(), EXPOSURES.len(), "a table is not counted");
    counts
}

/// The rows that `action` adds, by table, and how many rows it writes in total. Replaced and removed rows count, too. Only
/// tables on disk are counted.
fn cost(fixture: &Fixture, action: impl FnOnce(&Fixture)) -> (Vec<(&'static str, usize)>, usize) {
    let store = fixture.backend.store();
    if store.freeze() {
        assert!(matches!(store.flush(Some(u64::MAX)).unwrap(), FlushOutcome::Done { .. }));
    }
    let before = counts(&fixture.view());
    action(fixture);
    let after = counts(&fixture.view());
    let in_memory = [OUTCOME.meta().name, OUTCOME_UNTIL.meta().name, OUTCOME_HEAD.meta().name];
    let came = after
        .into_iter()
        .filter(|(table, _)| !in_memory.contains(table))
        .map(|(table, rows)| (table, rows.saturating_sub(before[table])))
        .filter(|(_, rows)| *rows > 0);
    (came.collect(), store.stats().active_rows)
}

#[test]
fn a_bare_domain_is_four_rows_and_the_journal() {
    let fixture = Fixture::new();
    // A registrar's first command in a stretch of the log also writes the key of that stretch.
    assert_eq!(cost(&fixture, |fixture| drop(fixture.done(&ALPHA, create(domain("b.example"))))).1, 6);
    let (rows, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create(domain("a.example")));
    });
    assert_eq!(rows, [("domain", 1), ("domain_group", 1), ("domain_sponsor", 1), ("due", 1), ("journal", 1)]);
    assert_eq!(written, 5);
}

#[test]
fn a_drop_fee_adds_two_to_a_release_and_none_to_a_create() {
    let [without, with] = ["", crate::billing::drop_fee::KEY].map(|key| {
        let fixture = Fixture::new();
        fixture.operate(crate::billing::charges::sell(
            &fixture,
            &format!("{}{key}", crate::billing::charges::PRICES),
        ));
        crate::billing::charges::open(&fixture, "alpha", "EUR");
        let created = cost(&fixture, |fixture| drop(fixture.done(&ALPHA, create(domain("a.example")))));
        assert!(created.0.iter().all(|(table, _)| *table != RELEASED_LABEL.meta().name));

        fixture.advance(10 * DAY);
        fixture.done(&ALPHA, domain_lifecycle::delete("a.example"));
        let (_, released) =
            cost(&fixture, |fixture| crate::domain::expiry::run_until(fixture, START.plus_days(45)));
        (created, released)
    });
    assert_eq!(with, (without.0, without.1 + 2));
}

#[test]
fn an_idempotency_key_adds_two() {
    let fixture = Fixture::new();
    let order = |name: &str| crate::engine::conditional::keyed(name, create(domain(name)));
    fixture.done(&ALPHA, order("a.example"));
    let (_, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, order("b.example"));
    });
    assert_eq!(written, 5 + 2);
}

#[test]
fn each_contact_and_name_server_adds_one() {
    let fixture = Fixture::new().with_contacts();
    for host in ["ns1.a.invalid", "ns2.a.invalid", "ns3.a.invalid"] {
        fixture.done(&BETA, create_host(host, &[]));
    }
    let servers = name_servers(&["ns1.a.invalid", "ns2.a.invalid", "ns3.a.invalid"]);
    let (rows, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create(DomainCreate { name_servers: servers, ..thick("a.test") }));
    });
    assert_eq!(
        rows,
        [
            ("domain", 1),
            ("domain_contact", 3),
            ("domain_group", 1),
            ("domain_host", 3),
            ("domain_sponsor", 1),
            ("due", 1),
            ("journal", 1)
        ]
    );
    assert_eq!(written, 11);
}

#[test]
fn a_contact_in_three_roles_is_one_row_and_ds_records_are_none() {
    let fixture = Fixture::new().with_contacts();
    let roles = [ContactRole::Admin, ContactRole::Tech, ContactRole::Billing];
    let contacts = roles.map(|role| (role, String::from("reg-1"))).to_vec();
    let secdns = SecDns { ds: (0..8).map(ds).collect(), ..SecDns::default() };
    let (rows, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create(DomainCreate { contacts, secdns, ..thick("a.test") }));
    });
    assert_eq!(
        rows,
        [
            ("domain", 1),
            ("domain_contact", 1),
            ("domain_group", 1),
            ("domain_sponsor", 1),
            ("due", 1),
            ("journal", 1)
        ]
    );
    assert_eq!(written, 6);
}

#[test]
fn hosts_and_contacts() {
    let fixture = Fixture::new().with_domain("a.example");
    let (outside, _) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create_host("ns1.a.invalid", &[]));
    });
    assert_eq!(
        outside,
        [
            ("host", 1),
            ("host_name", 1),
            ("host_suffix", 1),
            ("journal", 1),
            ("reference", 1),
            ("sponsored", 1)
        ]
    );
    let (inside, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196", "208.77.190.197"]));
    });
    assert_eq!(
        inside,
        [
            ("host", 1),
            ("host_count", 1),
            ("host_name", 1),
            ("host_suffix", 1),
            ("host_superordinate", 1),
            ("journal", 1),
            ("reference", 1),
            ("sponsored", 1)
        ]
    );
    assert_eq!(written, 8);
    let (contact, written) = cost(&fixture, |fixture| {
        fixture.done(&ALPHA, create_contact(contact("sh8013")));
    });
    assert_eq!(contact, [("contact", 1), ("contact_handle", 1), ("journal", 1), ("sponsored", 1)]);
    assert_eq!(written, 4);
}

/// The total number of rows written: the record, its journal row, and everything that depends on it.
#[test]
fn domain_lifecycle() {
    let fixture = Fixture::new();
    let written = |command: Command, by: &Actor| cost(&fixture, |fixture| drop(fixture.done(by, command))).1;
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let year = |n| START.plus_years(n).date();
    // the due row and the key by expiry move, too
    assert_eq!(written(domain_lifecycle::renew("a.example", &year(1), 1), &ALPHA), 6);
    assert_eq!(written(domain_lifecycle::statuses("a.example", &["clientHold"], &[]), &ALPHA), 2);
    assert_eq!(written(domain_lifecycle::statuses("a.example", &[], &["clientHold"]), &ALPHA), 2);
    // includes a message to the other registrar, the start of its queue, three keys of the pending transfer, the
    // reference to the gaining registrar, that registrar's first key in the history, and the count for the alarm
    let ask = |op| domain_lifecycle::transfer("a.example", op, domain_lifecycle::valid_proof(), None);
    assert_eq!(written(ask(TransferOp::Request), &BETA), 12);
    // the keys by sponsor and by expiry change, too, and so does the reference
    assert_eq!(written(ask(TransferOp::Approve), &ALPHA), 15);
    assert_eq!(written(domain_lifecycle::delete("a.example"), &BETA), 6);
    assert_eq!(written(domain_lifecycle::restore("a.example", RestoreOp::Report), &BETA), 7);
    fixture.done(&ALPHA, create(domain("b.example")));
    // the key in `ended` leads to the name's history
    assert_eq!(written(domain_lifecycle::delete("b.example"), &ALPHA), 6);
}

#[test]
fn a_refused_command_is_its_journal_row_alone() {
    let fixture = Fixture::new().with_contacts().with_domain("a.example");
    fixture.operate(reserve_label("held", ReservationType::Reserved));
    fixture.done(&BETA, create(domain("beta.example")));
    let refused = [
        create(domain("a.example")),
        create(domain("held.example")),
        create(domain("a_.example")),
        create(domain("a.test")),
        create_host("ns1.b.example", &[]),
        create_contact(contact("reg-1")),
        ack(1),
    ];
    for command in refused {
        let (rows, written) = cost(&fixture, |fixture| {
            fixture.refused(&BETA, command);
        });
        assert_eq!((rows.as_slice(), written), ([("journal", 1)].as_slice(), 1));
    }
}

#[test]
fn resent_and_expired_commands_and_passing_time_write_nothing() {
    let fixture = Fixture::new();
    let command = fixture.request(&ALPHA, create(domain("a.example")));
    fixture.send(&command);
    let late = fixture.request(&ALPHA, create(domain("b.example")));
    let nothing = |action: &dyn Fn(&Fixture)| assert_eq!(cost(&fixture, action), (Vec::new(), 0));
    nothing(&|fixture| assert!(matches!(fixture.send(&command), Outcome::Done(_))));
    fixture.advance(61 * SECOND);
    nothing(&|fixture| assert_eq!(fixture.send(&late), Outcome::Expired));
    nothing(&|fixture| fixture.heartbeat());
    nothing(&|fixture| assert_eq!(fixture.tick(500), (0, false)));
    nothing(&|fixture| {
        fixture.done(&Actor::System, Command::Checkpoint);
    });
}

#[test]
fn overdue_tasks_are_outside_of_the_budget() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.advance(366 * DAY);
    let exists = Refusal::Exists { object: "a.example".into() };
    let (rows, written) = cost(&fixture, |fixture| {
        assert_eq!(fixture.refused(&BETA, create(domain("a.example"))), exists);
    });
    assert_eq!(rows, [("journal", 2), ("poll", 1), ("poll_queue", 1), ("registrar_journal", 1)]);
    // also counted: the domain, and its due row and its key by expiry, which moved
    assert_eq!(written, 10);
    fixture.advance(366 * DAY);
    let (rows, written) = cost(&fixture, |fixture| assert_eq!(fixture.tick(500), (1, false)));
    // a tick also notes where the next one begins
    let expected = [("due_head", 1), ("journal", 1), ("poll", 1)];
    assert_eq!((rows.as_slice(), written), (expected.as_slice(), 9));
}
