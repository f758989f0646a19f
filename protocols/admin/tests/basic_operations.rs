//! Tests the basic operations of the operator's API, on a registry without consensus.

use crate::support::{KEYS, Node};
use admin::CallError;
use fake_node::secret_of;
use operations::{
    api_error::ApiErrorKind,
    cluster::ShowClusterStatus,
    domain::ContactType,
    tld::{ContactModel, ReservationKind, ReserveLabels},
    values::Secret,
};
use registry::{
    Actor, Command, SvTrid,
    crypto::password_hash,
    key_rotation::{KeyActivate, KeyPropose},
    registrar,
};

pub fn api_error<T: std::fmt::Debug>(result: Result<T, CallError>) -> operations::ApiError {
    let Err(CallError::Failed(error)) = result else { panic!("expected an API error, got {result:?}") };
    error
}

pub fn tld(name: &str, model: ContactModel) -> operations::tld::CreateTld {
    operations::tld::CreateTld {
        name: name.into(),
        model,
        contacts_required: vec![],
        roid_suffix: "TEST".into(),
        adopt_hosts: false,
        open: true,
        example: None,
    }
}

fn alpha(password: &str) -> operations::registrar::CreateRegistrar {
    operations::registrar::CreateRegistrar {
        handle: "alpha".into(),
        name: "Alpha Registrar".into(),
        iana_id: Some(9995),
        url: Some("https://alpha.example".into()),
        whois_server: Some("whois.alpha.example".into()),
        rdap_url: Some("https://rdap.alpha.example/".into()),
        abuse_email: Some("abuse@alpha.example".into()),
        abuse_phone: Some("+31.201234567".into()),
        address: None,
        phone: Some("+31.207654321".into()),
        fax: None,
        email: None,
        certificate: Some("AB:".repeat(31) + "AB"),
        allow_from: vec!["192.0.2.7".into()],
        allow_from_anywhere: false,
        sessions_max: None,
        password: Secret::new(password.into()),
    }
}

#[tokio::test]
async fn creates_and_shows_tlds_and_reserves_labels() {
    let node = Node::start().await;
    let client = &node.client;
    let written = client.call(&tld("example", ContactModel::Minimum)).await.unwrap();
    assert!(written.svtrid.starts_with("1-"), "{written:?}");
    let thick = operations::tld::CreateTld {
        contacts_required: vec![ContactType::Tech, ContactType::Admin],
        ..tld("test", ContactModel::Maximum)
    };
    client.call(&thick).await.unwrap();
    assert!(client.call(&thick).await.unwrap().unchanged);
    assert_eq!(api_error(client.call(&tld("test", ContactModel::Minimum)).await).reason, "exists");

    let mark = |labels: &[&str], kind| ReserveLabels {
        name: "example".into(),
        kind,
        labels: labels.iter().map(|l| (*l).to_owned()).collect(),
        note: "brand".into(),
    };
    let marked =
        client.call(&mark(&["one", "TWO", "no_label", "three"], ReservationKind::Reserved)).await.unwrap();
    assert_eq!(marked.done, 3);
    assert_eq!(marked.rejected.len(), 1);
    assert_eq!(
        (marked.rejected[0].label.as_str(), marked.rejected[0].failure.reason.as_str()),
        ("no_label", "label_syntax")
    );
    let other = client.call(&mark(&["three"], ReservationKind::Blocked)).await.unwrap();
    assert_eq!((other.done, other.rejected[0].failure.reason.as_str()), (0, "marked"));
    let unmark = |labels: &[&str], kind| operations::tld::ReleaseLabels {
        name: "example".into(),
        kind,
        labels: labels.iter().map(|l| (*l).to_owned()).collect(),
    };
    client.call(&unmark(&["three"], ReservationKind::Reserved)).await.unwrap();
    client.call(&mark(&["three"], ReservationKind::Blocked)).await.unwrap();

    let shown = client.call(&operations::tld::ShowTld { name: "EXAMPLE".into() }).await.unwrap();
    assert_eq!((shown.reserved, shown.blocked, shown.model), (2, 1, ContactModel::Minimum));
    let page =
        client.call(&operations::tld::ListLabels { name: "example".into(), after: None }).await.unwrap();
    let labels: Vec<_> =
        page.marks.iter().map(|m| (m.label.as_str(), m.kind.unwrap(), m.note.as_str())).collect();
    assert_eq!(
        labels,
        [
            ("one", ReservationKind::Reserved, "brand"),
            ("three", ReservationKind::Blocked, "brand"),
            ("two", ReservationKind::Reserved, "brand")
        ]
    );
    assert!(!page.more);
    let rest = operations::tld::ListLabels { name: "example".into(), after: Some("three".into()) };
    assert_eq!(client.call(&rest).await.unwrap().marks.len(), 1);

    let unmarked = client.call(&unmark(&["two", "three"], ReservationKind::Reserved)).await.unwrap();
    assert_eq!((unmarked.done, unmarked.rejected[0].failure.reason.as_str()), (1, "not_marked"));
    let nowhere = ReserveLabels { name: "nowhere".into(), ..mark(&["a", "b"], ReservationKind::Reserved) };
    assert_eq!(api_error(client.call(&nowhere).await).reason, "not_found");

    let all = client.call(&operations::tld::ListTlds {}).await.unwrap();
    let names: Vec<_> = all.iter().map(|tld| tld.name.as_str()).collect();
    assert_eq!(names, ["example", "test"]);
    assert_eq!(all[1].contacts_required, [ContactType::Admin, ContactType::Tech]);
    assert_eq!(
        api_error(client.call(&operations::tld::ShowTld { name: "nowhere".into() }).await).reason,
        "not_found"
    );

    let many = mark(&["x"; ReserveLabels::LABELS_MAX + 1], ReservationKind::Reserved);
    assert_eq!(api_error(client.call(&many).await).reason, "too_many_labels");
}

#[tokio::test]
async fn lists_labels_in_pages() {
    let node = Node::start().await;
    node.client.call(&tld("example", ContactModel::Minimum)).await.unwrap();
    for first in [0, 1000] {
        let labels = (first..first + 1000).map(|i| format!("l{i:04}")).collect();
        let mark = ReserveLabels {
            name: "example".into(),
            kind: ReservationKind::Reserved,
            labels,
            note: String::new(),
        };
        assert_eq!(node.client.call(&mark).await.unwrap().done, 1000);
    }
    let first =
        node.client.call(&operations::tld::ListLabels { name: "example".into(), after: None }).await.unwrap();
    assert!(first.more && first.marks.len() == 1000 && first.marks[999].label == "l0999");
    let next = operations::tld::ListLabels { name: "example".into(), after: Some("l0999".into()) };
    let second = node.client.call(&next).await.unwrap();
    assert!(!second.more && second.marks.len() == 1000 && second.marks[0].label == "l1000");
}

#[tokio::test]
async fn registrars_log_in_with_the_credentials_set() {
    let node = Node::start().await;
    let client = &node.client;
    client.call(&alpha("alpha-secret")).await.unwrap();
    let shown = client.call(&operations::registrar::ShowRegistrar { handle: "ALPHA".into() }).await.unwrap();
    assert_eq!(shown.handle, "alpha");
    assert_eq!(shown.iana_id, Some(9995));
    let certificate = operations::values::CertificateView { fingerprint: "ab".repeat(32), expires: None };
    assert_eq!(shown.certificates, [certificate]);
    assert_eq!(shown.allow_from, ["192.0.2.7/32"]);
    assert!(!serde_json::to_string(&shown).unwrap().contains("password"));

    let opens = |password: &str| {
        let stored = registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap().1.password;
        password_hash::verify(&KEYS, "main", "alpha", &stored, password).unwrap()
    };
    assert!(opens("alpha-secret"));
    let change = |handle: &str, password: &str| operations::registrar::SetRegistrarPassword {
        handle: handle.into(),
        password: Secret::new(password.into()),
    };
    assert_eq!(api_error(client.call(&change("alpha", "password123")).await).reason, "password_unusable");
    client.call(&change("Alpha", "other-secret")).await.unwrap();
    assert!(opens("other-secret") && !opens("alpha-secret"));

    assert_eq!(api_error(client.call(&change("nobody", "other-secret")).await).reason, "not_found");
    assert_eq!(api_error(client.call(&change("alpha", "short")).await).reason, "password_unusable");
    assert!(client.call(&alpha("alpha-secret")).await.unwrap().unchanged);
    assert!(opens("other-secret") && !opens("alpha-secret"));
    let bad = operations::registrar::CreateRegistrar {
        handle: "beta".into(),
        url: Some("alpha".into()),
        ..alpha("beta-secret")
    };
    let failed = api_error(client.call(&bad).await);
    assert_eq!((failed.kind, failed.reason.as_str()), (ApiErrorKind::Refused, "registrar_invalid"));
    assert!(failed.message.contains("url"), "{failed}");
    let bad = operations::registrar::CreateRegistrar { certificate: Some("AB".into()), ..bad };
    assert_eq!(api_error(client.call(&bad).await).reason, "fingerprint");
    assert_eq!(
        client.call(&operations::registrar::ListRegistrars {}).await.unwrap(),
        [shown_after(&node).await]
    );
}

#[tokio::test]
async fn updates_a_registrar_field_by_field() {
    let node = Node::start().await;
    let client = &node.client;
    client.call(&alpha("alpha-secret")).await.unwrap();
    let before = shown_after(&node).await;
    assert_eq!(before.sessions_max, 100);
    node.advance_ms(1000);
    let update = operations::registrar::UpdateRegistrar {
        handle: "Alpha".into(),
        url: Some("https://new.alpha.example".into()),
        email: Some("office@alpha.example".into()),
        sessions_max: Some(7),
        ..operations::registrar::UpdateRegistrar::default()
    };
    client.call(&update).await.unwrap();
    let after = shown_after(&node).await;
    let expected = operations::registrar::RegistrarView {
        api_refused: false,
        url: Some("https://new.alpha.example".into()),
        email: Some("office@alpha.example".into()),
        sessions_max: 7,
        updated: after.updated,
        ..before
    };
    assert_eq!(after, expected);
    let emptied = operations::registrar::UpdateRegistrar {
        handle: "alpha".into(),
        iana_id: Some(0),
        phone: Some(String::new()),
        no_certificate: true,
        allow_from_anywhere: true,
        ..operations::registrar::UpdateRegistrar::default()
    };
    client.call(&emptied).await.unwrap();
    let after = shown_after(&node).await;
    assert_eq!((after.iana_id, after.phone), (None, None));
    assert!(after.certificates.is_empty() && after.allow_from == ["0.0.0.0/0", "::/0"]);
    let refused =
        |update: operations::registrar::UpdateRegistrar| async move { api_error(client.call(&update).await) };
    let bad = operations::registrar::UpdateRegistrar { sessions_max: Some(0), ..update.clone() };
    assert!(refused(bad).await.message.contains("sessions_max"));
    let bad = operations::registrar::UpdateRegistrar { add_certificate: Some("AB".into()), ..update.clone() };
    assert_eq!(refused(bad).await.reason, "fingerprint");
    let bad =
        operations::registrar::UpdateRegistrar { disallow_from: vec!["alpha".into()], ..update.clone() };
    assert_eq!(refused(bad).await.reason, "network");
    assert_eq!(
        refused(operations::registrar::UpdateRegistrar { handle: "nobody".into(), ..update }).await.reason,
        "not_found"
    );
}

async fn shown_after(node: &Node) -> operations::registrar::RegistrarView {
    node.client.call(&operations::registrar::ShowRegistrar { handle: "alpha".into() }).await.unwrap()
}

#[tokio::test]
async fn operator_registers_reserved_but_not_blocked_domains() {
    let node = Node::start().await;
    let client = &node.client;
    client.call(&tld("example", ContactModel::Minimum)).await.unwrap();
    client.call(&alpha("alpha-secret")).await.unwrap();
    for (label, kind) in [("kept", ReservationKind::Reserved), ("never", ReservationKind::Blocked)] {
        let mark =
            ReserveLabels { name: "example".into(), kind, labels: vec![label.into()], note: String::new() };
        client.call(&mark).await.unwrap();
    }
    let create = |name: &str| operations::domain::CreateDomain {
        keys: Vec::new(),
        name: name.into(),
        sponsor: "alpha".into(),
        years: Some(2),
        registrant: None,
        contacts: vec![],
        name_servers: vec![],
        ds: vec![
            "12345 13 2 49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4ACD4AC".parse().unwrap(),
        ],
        authinfo: Some(Secret::new("aB3$k9Lq7xWz2Rt5Vn8Ye".into())),
        free: false,
        idn_table: None,
        notice_id: None,
        notice_not_after: None,
        notice_accepted: None,
        application: false,
        reason: String::new(),
    };
    let created = client.call(&create("Kept.Example")).await.unwrap();
    assert_eq!(created.name, "kept.example");
    assert_eq!(created.expiry.0, created.created.0.plus_years(2));
    assert_eq!(api_error(client.call(&create("never.example")).await).reason, "blocked");
    assert_eq!(api_error(client.call(&create("kept.example")).await).reason, "exists");
    let unsponsored = operations::domain::CreateDomain { sponsor: "nobody".into(), ..create("free.example") };
    assert_eq!(api_error(client.call(&unsponsored).await).reason, "not_found");

    let shown = client.call(&operations::domain::ShowDomain { name: "KEPT.example".into() }).await.unwrap();
    assert_eq!(shown.sponsor, "alpha");
    let mark = ReserveLabels {
        name: "example".into(),
        kind: ReservationKind::Reserved,
        labels: vec!["KEPT".into(), "free".into()],
        note: "kept".into(),
    };
    assert_eq!(client.call(&mark).await.unwrap().registered, ["KEPT"]);
    assert_eq!(shown.mark, Some(ReservationKind::Reserved));
    assert_eq!(shown.statuses, ["inactive"]);
    assert_eq!(shown.ds, create("").ds);
    assert!(shown.authinfo_set && !shown.authinfo_expired);
    assert!(!serde_json::to_string(&shown).unwrap().contains("aB3$"));
    assert_eq!(
        api_error(client.call(&operations::domain::ShowDomain { name: "free.example".into() }).await).reason,
        "not_found"
    );

    // A write brings the state to the clock's time.
    node.advance_ms(15 * registry::DAY_MS);
    node.register("later.example").await;
    let shown = client.call(&operations::domain::ShowDomain { name: "kept.example".into() }).await.unwrap();
    assert!(shown.authinfo_set && shown.authinfo_expired);
}

#[tokio::test]
async fn finds_or_rules_out_an_outcome() {
    let node = Node::start().await;
    let client = &node.client;
    let written = client.call(&tld("example", ContactModel::Minimum)).await.unwrap();
    let ask_since = |svtrid: &str, since| operations::audit::FindOutcome { svtrid: svtrid.into(), since };
    let ask = |svtrid: &str| ask_since(svtrid, operations::audit::SearchStart::default());
    let found = client.call(&ask(&written.svtrid)).await.unwrap().row.unwrap();
    assert_eq!((found.verb.as_str(), found.object.as_str()), ("tld_create", "example"));
    assert_eq!((found.outcome.as_str(), found.by.as_str()), ("done", "operator (owner of node 1)"));

    // The state machine itself refuses this, like a command that lost a race.
    let twice = registry::tld::TldCreate {
        name: "example".into(),
        roid_suffix: "TEST".into(),
        policy: registry::tld::Policy::default(),
    };
    let lost = "7-00000000000000aa-1".parse().unwrap();
    node.backend.run(Command::TldCreate(Box::new(twice)), Actor::operator("socket"), lost).unwrap();
    let refused = client.call(&ask(&lost.to_string())).await.unwrap().row.unwrap();
    assert_eq!(refused.outcome, "exists");
    assert!(refused.message.unwrap().contains("example exists already"));

    // No longer remembered, but found by a search through the journal.
    node.advance_ms(600_000);
    for _ in 0..3 {
        client.call(&ask(&written.svtrid)).await.unwrap();
    }
    assert!(registry::engine::journal::remembered(&node.backend.store().view(), &lost).unwrap().is_none());
    assert_eq!(client.call(&ask(&lost.to_string())).await.unwrap().row.unwrap().outcome, "exists");

    // The answer says how far back the search went. Rows from before that are not found.
    let looked = async |since| client.call(&ask_since("7-00000000000000aa-1", since)).await;
    let recent =
        looked(operations::audit::SearchStart::At(operations::values::DateTime(node.now()))).await.unwrap();
    assert_eq!((recent.row, recent.since.0), (None, node.now()));
    assert!(looked(operations::audit::SearchStart::Days(1)).await.unwrap().row.is_some());
    node.advance_ms(8 * 86_400_000);
    let week = looked(operations::audit::SearchStart::default()).await.unwrap();
    assert_eq!((week.row, week.since.0), (None, node.now().plus_ms(-7 * 86_400_000)));
    assert!(looked(operations::audit::SearchStart::Days(9)).await.unwrap().row.is_some());

    let never = client.call(&ask("9-0000000000000001-1")).await.unwrap();
    assert_eq!(never.row, None);
    assert_eq!(never.settled_before.0.plus_ms(60_000), never.state_time.0);
    assert_eq!(never.state_time.0, node.now());
    assert_eq!(api_error(client.call(&ask("nonsense")).await).reason, "svtrid");

    let tail =
        client.call(&operations::audit::SearchJournal { rows: 2, ..Default::default() }).await.unwrap();
    let outcomes: Vec<_> = tail.rows.iter().map(|placed| placed.row.outcome.as_str()).collect();
    assert_eq!(outcomes, ["exists", "done"]);
    let earlier = operations::audit::SearchJournal {
        rows: 1,
        before: Some(operations::audit::JournalCursor::Index(tail.rows[0].index)),
        ..Default::default()
    };
    assert_eq!(client.call(&earlier).await.unwrap().rows[..], tail.rows[1..]);
}

#[tokio::test]
async fn shows_the_cluster_and_transfers_leadership() {
    let node = Node::start().await;
    let state = node.client.call(&ShowClusterStatus {}).await.unwrap();
    assert_eq!((state.node, state.leader, state.members.len()), (1, Some(1), 2));
    let report = node.client.call(&operations::cluster::CompareDigests { recompute: true }).await.unwrap();
    assert_eq!((report.index, report.members[0].remark.as_deref()), (7, Some("recomputed: equal")));
    assert_eq!(node.client.call(&operations::cluster::AcceptClock {}).await.unwrap().clock, "agrees");
    let moved = node.client.call(&operations::cluster::TransferLeader { to: Some(2) }).await.unwrap();
    assert_eq!(moved.leader, 2);
    let failed = api_error(node.client.call(&operations::cluster::TransferLeader { to: Some(7) }).await);
    assert_eq!(
        (failed.reason.as_str(), failed.message.as_str()),
        ("not_transferred", "node 7 is not a voter")
    );
}

#[tokio::test]
async fn keys_are_listed_rotated_and_retired() {
    let node = Node::start().await;
    let early = api_error(node.client.call(&operations::cluster::RotateKey::default()).await);
    assert_eq!((early.kind, early.reason.as_str()), (ApiErrorKind::Unavailable, "no_key_epoch"));
    let run =
        |seq, command| node.backend.run(command, Actor::System, SvTrid { node: 7, boot: 7, seq }).unwrap();
    run(1, Command::KeyPropose(KeyPropose { epoch: 1, fingerprint: secret_of(1) }));
    run(2, Command::KeyActivate(KeyActivate { epoch: 1, fingerprint: secret_of(1) }));
    let set = |public_key| operations::cluster::SetRecoveryKey { public_key, replace: true };
    assert_eq!(api_error(node.client.call(&set("00".repeat(32))).await).reason, "public_key");
    let rotated = node.client.call(&operations::cluster::RotateKey::default()).await.unwrap();
    assert_eq!((rotated.epoch, rotated.nodes.as_slice()), (2, [1, 2].as_slice()));
    let broken = api_error(node.client.call(&operations::cluster::RotateKey::default()).await);
    assert_eq!(broken.reason, "key_not_distributed");
    let at = operations::values::DateTime(node.now().plus_ms(1000));
    node.client.call(&operations::cluster::RetireKey { epoch: 1, at: Some(at), now: false }).await.unwrap();
    let refused = api_error(
        node.client.call(&operations::cluster::RetireKey { epoch: 2, at: Some(at), now: false }).await,
    );
    assert_eq!(refused.reason, "key_epoch_invalid");

    let view = node.client.call(&operations::cluster::ListKeys {}).await.unwrap();
    assert_eq!(view.current, Some(2));
    let stages: Vec<_> = view.epochs.iter().map(|e| (e.epoch, e.stage.as_str(), e.ends)).collect();
    assert_eq!(stages, [(1, "retiring", Some(at)), (2, "active", None), (3, "proposed", None)]);
    assert_eq!(
        (view.epochs[0].held_by.as_slice(), view.epochs[1].differs_on.as_slice()),
        ([1].as_slice(), [1].as_slice())
    );
    assert!(view.epochs[2].missing_on.is_empty(), "a proposal is not needed yet");
    assert_eq!(view.silent, [operations::cluster::UnreachableNode { id: 2, why: "not reachable".into() }]);
}
