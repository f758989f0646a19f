//! Marked records beside the objects that change: payments, a shared case, a lock and rival applications.

use super::{
    markers::Markers,
    scenario::{Party, REGISTRARS},
};
use crate::{fixture::*, policy_from_toml};
use registry::{
    Actor, Command, Reply,
    billing::Money,
    cases::{
        CaseAction, CaseAudience, Category, DomainCaseAct, DomainCaseOpen, Evidence, Measure, MeasureOrder,
    },
    crypto::{
        document::{Document, Person},
        seal::NONCE_BYTES,
    },
    launch::{LaunchCreate, LaunchObject},
    registry_lock::{self, LockAction, NewLockChange, RegistryLockAct},
    tld::DataModel,
};
use std::collections::BTreeMap;
use storage::Read;

/// Alpha's domain with a registry lock.
pub const LOCKED: &str = "locked.example";

type Parties = BTreeMap<&'static str, Party>;

/// Returns the IDs of the applications.
pub fn add_all(fixture: &Fixture, markers: &mut Markers, parties: &Parties) -> Vec<String> {
    let money = Money::parse("10.00 EUR").unwrap();
    for handle in REGISTRARS {
        fixture.operate(set_account(handle, money.currency, None));
        fixture.operate(record_payment(handle, money, &markers.new_word(handle, "payment")));
    }
    add_case(fixture, markers, parties);
    add_lock(fixture, markers, &parties["alpha"].as_owner());
    add_applications(fixture, markers, parties)
}

/// No two commands have the same log index, so it serves as the document's ID.
fn seal(fixture: &Fixture, value: &impl serde::Serialize) -> Document {
    let id = fixture.view().header().index;
    Document::seal(keys().for_repository("main"), id, [5; NONCE_BYTES], value).unwrap()
}

/// Case 1 has a domain of each registrar. Both get a mail about it, and answer.
fn add_case(fixture: &Fixture, markers: &mut Markers, parties: &Parties) {
    let mut names = Vec::new();
    for (&handle, party) in parties {
        let name = format!("{}.example", markers.new_word(handle, "domain in a case"));
        fixture.done(&party.as_owner(), create(domain(&name)));
        names.push(name);
    }

    let evidence = |text: String| Some(seal(fixture, &Evidence { text, urls: Vec::new() }));
    let refer =
        MeasureOrder { measure: Measure::Refer { hours: 48 }, names: Vec::new(), approves_shrink: false };
    let open = DomainCaseOpen {
        category: Category::Phishing,
        names,
        reference: String::new(),
        received: None,
        due: None,
        evidence: evidence(markers.new_word("staff", "evidence")),
        reporter: None,
        measure: Some(refer),
        notify: CaseAudience::default(),
    };
    fixture.done(&operator().with_reason("a report"), Command::DomainCaseOpen(Box::new(open)));

    for (&handle, party) in parties {
        let note = evidence(markers.new_word(handle, "answer"));
        let answer =
            DomainCaseAct { number: 1, action: CaseAction::Answer, note, notify: CaseAudience::default() };
        fixture.done(&party.as_owner(), Command::DomainCaseAct(Box::new(answer)));
    }
}

fn add_lock(fixture: &Fixture, markers: &mut Markers, owner: &Actor) {
    let act = |action| Command::RegistryLockAct(Box::new(RegistryLockAct { name: LOCKED.into(), action }));
    fixture.done(owner, create(domain(LOCKED)));

    let word = markers.new_word("alpha", "lock contact");
    let person = Person { email: format!("{word}@example.com"), name: word, ..Person::default() };
    fixture.done(owner, act(LockAction::Request(NewLockChange::Lock(vec![seal(fixture, &person)]))));

    let lock = registry_lock::by_name(&fixture.view(), &name(LOCKED)).unwrap().unwrap();
    let request = lock.request.unwrap().number;
    fixture.done(
        &Actor::System,
        act(LockAction::Respond { request, contact: lock.contacts[0], confirms: true }),
    );
}

/// Both apply for one name, each with a marked name server.
fn add_applications(fixture: &Fixture, markers: &mut Markers, parties: &Parties) -> Vec<String> {
    fixture.operate(create_tld(new_tld("rush", DataModel::Minimum, &[], "RUSH")));
    let from = fixture.now();
    let until = from.plus_days(10);
    let phases =
        format!("phases = [{{ phase = 'landrush', kind = 'landrush', from = {from}, until = {until} }}]");
    let policy =
        policy_from_toml::policy(fixture.stored_tld("rush").policy, &phases.parse().unwrap(), &|_| None);
    fixture.done(&operator().with_reason("a launch"), set_policy(fixture, "rush", policy));

    let mut ids = Vec::new();
    for (&handle, party) in parties {
        let host = format!("{}.example.net", markers.new_word(handle, "application"));
        fixture.done(&party.as_owner(), create_host(&host, &[]));

        let mut request = domain("shop.rush");
        request.name_servers = name_servers(&[&host]);
        let launch = LaunchCreate { object: Some(LaunchObject::Application), ..LaunchCreate::default() };
        request.options.launch = Some(Box::new(launch));
        let (reply, _) = fixture.done(&party.as_owner(), create(request)).split_fees();
        let Reply::ApplicationCreated { id, .. } = reply else { panic!("no application: {reply:?}") };
        ids.push(id.to_string());
    }
    ids
}
