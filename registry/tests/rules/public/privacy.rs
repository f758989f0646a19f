//! Nothing private is in the public rows, and no private write shows in their changes.

use super::{Pair, person};
use crate::{
    billing::charges::{PRICES, open, sell},
    cases::{new_case, open_case},
    disclosure::with_disclosure_staff,
    fixture::{public_mirror::public_rows, *},
    idn_variants::{ascii, set_tables},
};
use registry::{
    Command, DomainName, RegistrarId,
    billing::{Money, PricedBy, Quote},
    cases::{Category, Measure},
    contact::{self, Contact, ContactData},
    domain::{Domain, DomainCreate, GracePeriod, Safeguards, Transfer, TransferStatus},
    engine::{
        event::EventKey,
        tables::{ALL, CONTACT, DOMAIN, HOST, LABEL_ENTRY, PUBLIC_JOURNAL, REGISTRAR, REPOSITORY, TLD},
    },
    host::{self, Host},
    registrar::{AcceptedCertificate, BillingProfile, Registrar, Suspension, WriteBudget},
    repository::{Repository, RepositorySettings},
    tld::{LabelEntry, Pause, Policy, ReservationType, ReserveLabel, Tld},
    types::epp_status::Status,
    verification::{Claims, RegistrantKind, VerificationStatus},
};
use std::ops::Bound;
use storage::{Key, Read, Record, Table, View};

const OTHER: RegistrarId = RegistrarId(5);

fn has_text(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|part| part == text.as_bytes())
}

pub fn is_in_public_rows(view: &View, text: &str) -> bool {
    public_rows(view).iter().any(|((_, key), value)| has_text(key, text) || has_text(value, text))
}

fn is_in_any_row(view: &View, text: &str) -> bool {
    let db = view.draft();
    let mut rows = ALL.iter().flat_map(|table| db.raw_rows(*table, Bound::Unbounded)).map(Result::unwrap);
    rows.any(|(key, value)| has_text(key.as_bytes(), text) || has_text(&value, text))
}

#[test]
fn no_planted_marker_is_in_the_public_rows() {
    let fixture = with_disclosure_staff();
    fixture.operate(sell(&fixture, PRICES));
    set_tables(&fixture, "example", &["de"], |_| ());
    open(&fixture, "alpha", "EUR");

    for (handle, data) in [
        ("unused", person("Unused Person", RegistrantKind::Natural, true)),
        ("company", person("Unpublished Company", RegistrantKind::Legal, false)),
        ("named", person("Named Person", RegistrantKind::Natural, true)),
    ] {
        fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
    }
    for handle in ["company", "named"] {
        let request =
            DomainCreate { registrant: Some(handle.into()), ..thick(&format!("x{}.test", handle.len())) };
        fixture.done(&ALPHA, create(request));
    }

    let priced_idn = ascii("großpreis");
    let kind = ReservationType::Reserved;
    let reserve =
        ReserveLabel { tld: "example".into(), label: "kept".into(), kind, note: "for a minister".into() };
    let staff = operator().with_reason("ticket 4711");
    for command in [
        Command::ReserveLabel(reserve),
        set_premium_class("only-priced", "gold"),
        set_premium_class(&priced_idn, "gold"),
        open_case(new_case(Category::Phishing, &["shop.test"], Some(Measure::Hold))),
        suspend("beta", "unpaid since May"),
    ] {
        fixture.done(&staff, command);
    }

    let view = fixture.view();
    for marker in [
        "Unused Person",
        "Unpublished Company",
        "1 Test Street",
        "reg-1",
        "for a minister",
        "only-priced",
        priced_idn.as_str(),
        "grosspreis",
        "gold",
        "FA2601001",
        "unpaid since May",
        "ticket 4711",
        "begin alpha EUR",
        "police",
        "maria",
    ] {
        assert!(is_in_any_row(&view, marker), "{marker} was not planted");
        assert!(!is_in_public_rows(&view, marker), "{marker} is public");
    }
    assert!(is_in_public_rows(&view, "Named Person") && is_in_public_rows(&view, "kept"));
}

#[test]
fn rows_and_changes_hide_which_domains_share_an_unnamed_contact() {
    let with_registrants = |second: &str| {
        let fixture = Fixture::new().with_contacts();
        fixture.done(&ALPHA, create(thick("a.test")));
        fixture.done(&ALPHA, create(DomainCreate { registrant: Some(second.into()), ..thick("b.test") }));
        fixture
    };
    let shared = with_registrants("reg-1");
    assert_eq!(public_rows(&shared.view()), public_rows(&with_registrants("adm-1").view()));

    let mut pair = Pair::new(shared);
    let renamed =
        update_contact(&pair.voter, "reg-1", &person("Another Name", RegistrantKind::Natural, false));
    assert_eq!(pair.done(&ALPHA, renamed), [PUBLIC_JOURNAL.meta().id]);
}

/// Checks that the public rows stay the same if a row is replaced by what `change` makes of it.
#[track_caller]
fn assert_private<K: Key, V: Record + Clone>(
    view: &View,
    table: &Table<K, V>,
    key: &K,
    change: impl FnOnce(V) -> V,
) {
    let old = view.get(table, key).unwrap().unwrap();
    let mut draft = view.draft();
    draft.replace(table, key, &old, &change(old.clone())).unwrap();
    assert_ne!(draft.header().digest, view.header().digest, "nothing has changed");
    draft.keep();
    assert_eq!(public_rows(&draft.into_view()), public_rows(view), "{}", table.meta().name);
}

fn past_transfer() -> Option<Transfer> {
    Some(Transfer {
        gaining: OTHER,
        losing: OTHER,
        requested: START,
        action: START,
        years: 1,
        unanswered: TransferStatus::Pending,
        status: TransferStatus::ClientRejected,
        expiry: None,
    })
}

// These tests name every field, so a new one doesn't compile until it has its line.

#[test]
fn no_private_field_of_a_domain_or_host_changes_a_public_byte() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.done(&ALPHA, create_host("ns.a.example", &["208.77.190.196"]));
    let view = fixture.view();
    let money = Money::parse("9.00 EUR").unwrap();
    let change_grace = |old: GracePeriod| GracePeriod {
        service: old.service,
        until: old.until,
        years: 7,
        before: START.plus_days(1),
        after: START,
        charge: EventKey { row: (99, 9), n: 9 },
        refundable: Some(money),
    };

    assert_private(&view, &DOMAIN, &name("a.example"), |old| Domain {
        id: old.id,
        roid: old.roid,
        sponsor: old.sponsor,
        created: old.created,
        updated: old.updated,
        transferred: old.transferred,
        expiry: old.expiry,
        registrant: old.registrant,
        contacts: old.contacts,
        hosts: old.hosts,
        attributes: old.attributes,
        statuses: old.statuses,
        ds: old.ds,
        keys: old.keys,
        stage: old.stage,
        graces: old.graces.into_iter().map(change_grace).collect(),
        creator: OTHER,
        updater: Some(OTHER),
        transfer: past_transfer(),
        class: Some("gold".into()),
        transfer_quote: Some(Quote {
            money,
            list_price: 1,
            priced_by: PricedBy::Nothing,
            is_standard: false,
            token: None,
        }),
        verification: Some(VerificationStatus::Lapsed { missing: Claims::ALL }),
        safeguards: Safeguards { renewable_until: Some(START), has_missed_report: true, ..old.safeguards },
        authinfo: strong().stored,
        row: (99, 9),
    });

    let (id, _) = host::by_name(&view, &name("ns.a.example")).unwrap().unwrap();
    assert_private(&view, &HOST, &id, |old| Host {
        name: old.name,
        roid: old.roid,
        created: old.created,
        updated: old.updated,
        addresses: old.addresses,
        statuses: old.statuses,
        superordinate: old.superordinate,
        // That of its domain counts.
        sponsor: OTHER,
        creator: OTHER,
        updater: Some(OTHER),
        row: (99, 9),
    });
}

#[test]
fn no_private_field_of_a_contact_changes_a_public_byte() {
    let fixture = Fixture::new().with_contacts();
    fixture
        .done(&ALPHA, create_contact(contact_of("named", &person("Named", RegistrantKind::Natural, true))));
    fixture.done(&ALPHA, create(DomainCreate { registrant: Some("named".into()), ..thick("a.test") }));

    // Another contact lends the values that only rules can make.
    let data = ContactData {
        email: "info@example.net".into(),
        voice: None,
        ..person("Other", RegistrantKind::Legal, false)
    };
    fixture.done(&BETA, create_contact(contact_of("other", &data)));
    let view = fixture.view();
    let (_, other) = contact::by_handle(&view, "other").unwrap().unwrap();
    let pending = contact::PendingEmailChange {
        data: prepared("other", &data),
        serial: 2,
        until: START,
        cltrid: None,
        svtrid: svtrid(9),
        index: 9,
        is_mail_unsent: true,
    };
    let refuted = contact::RefutedValue {
        claim: registry::verification::Claim::Name,
        epoch: 1,
        value: other.hashes.get(registry::verification::Claim::Name),
    };

    for handle in ["named", "tec-1"] {
        let other = other.clone();
        let (id, _) = contact::by_handle(&view, handle).unwrap().unwrap();
        assert_private(&view, &CONTACT, &id, |old| Contact {
            roid: old.roid,
            // No TLD publishes legal persons.
            public: contact::PublicContact { legal: other.public.legal, ..old.public },
            handle: other.handle,
            sponsor: OTHER,
            creator: OTHER,
            created: START.plus_days(1),
            updater: Some(OTHER),
            updated: Some(START),
            statuses: old.statuses.with(Status::ServerUpdateProhibited),
            transfer: past_transfer(),
            transferred: Some(START),
            verification: other.verification,
            summary: other.summary,
            hashes: other.hashes,
            refuted: vec![refuted],
            sealed: other.sealed,
            pending_email: Some(Box::new(pending.clone())),
            authinfo: strong().stored,
            row: (99, 9),
        });
    }
}

#[test]
fn no_private_field_of_a_registrar_or_setting_changes_a_public_byte() {
    let fixture = Fixture::new();
    fixture.operate(suspend("gamma", ""));
    fixture.operate(reserve_label("kept", ReservationType::Reserved));
    let view = fixture.view();

    assert_private(&view, &REGISTRAR, &OTHER, |old| Registrar {
        handle: old.handle,
        profile: old.profile,
        created: old.created,
        updated: old.updated,
        suspended: Some(Suspension { since: START.plus_days(1), note: "a note".into(), is_freeze: true }),
        certificates: vec![AcceptedCertificate { fingerprint: [9; 32], until: None }],
        allow_from: vec!["192.0.2.0/24".parse().unwrap()],
        sessions_max: 9,
        maximum_data: !old.maximum_data,
        attests: !old.attests,
        billing: BillingProfile { vat_id: Some("NL9".into()), group: Some("large".into()) },
        status_tolerance: !old.status_tolerance,
        freeze_index: Some(9),
        write_budget: Some(WriteBudget::default()),
        session_resets: Some(9),
        credentials_replaced: Some(START),
        password: password("another"),
        row: (99, 9),
    });

    assert_private(&view, &REPOSITORY, &0, |old| Repository {
        name: old.name,
        roid_suffix: old.roid_suffix,
        still_clock: old.still_clock,
        is_dev: old.is_dev,
        documentation_addresses: !old.documentation_addresses,
        held_since: Some(START),
        settings: RepositorySettings {
            quiet_days: 9,
            mail_domains: vec!["a.invalid".into()],
            ..old.settings
        },
    });

    let example: DomainName = name("example");
    let Command::PolicySet(priced) = sell(&fixture, PRICES) else { unreachable!() };
    assert_private(&view, &TLD, &example, |old| Tld {
        id: old.id,
        roid_suffix: old.roid_suffix,
        import: old.import,
        outage: old.outage,
        // A key is private unless the derivation names it.
        policy: Policy {
            price: priced.policy.price,
            currencies: priced.policy.currencies,
            agp_free: 9,
            ..old.policy
        },
        created: START.plus_days(1),
        pause: Some(Pause { from: START, until: START.plus_days(1) }),
        row: (99, 9),
    });

    let key = (fixture.stored_tld("example").id, "kept".to_owned());
    assert_private(&view, &LABEL_ENTRY, &key, |_| LabelEntry {
        kind: Some(ReservationType::Token),
        since: START.plus_days(1),
        note: "a note".into(),
        class: Some("gold".into()),
    });
}
