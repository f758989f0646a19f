//! Tests permissions in the operator's API, and approval by a second user.

use crate::support::{Certificates, Node, two_nodes};
use admin::{CallError, Client};
use config::TlsCredentials;
use fake_node::FakeNode;
use operations::{Operation, api_error::ApiErrorKind};
use registry::{
    Actor, Command, Outcome, SvTrid,
    auth::{Role, RoleChange, TotpSecret},
};
use serde_json::json;
use std::net::SocketAddr;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use tokio_rustls::TlsConnector;

async fn api_error<O: Operation>(client: &Client, request: serde_json::Value) -> operations::ApiError
where
    O::Reply: std::fmt::Debug,
{
    match client.call(&serde_json::from_value::<O>(request).unwrap()).await {
        Err(CallError::Failed(error)) => error,
        other => panic!("expected a failure of the operation, got {other:?}"),
    }
}

/// A node, and a user with access to it.
async fn node_with_user(role: Role) -> (Node, Client, SocketAddr, TlsCredentials) {
    let node = Node::start().await;
    let cluster = Certificates::new();
    let address = cluster.serve(&node).await;
    let own = cluster.issue("eve");
    node.add_user("eve", role, &own);
    let client = Client::https(&format!("https://{address}"), &own).unwrap();
    (node, client, address, own)
}

#[tokio::test]
async fn an_edge_serves_only_its_owner_and_nothing_of_the_registry() {
    let node = Node::in_cluster(FakeNode { is_edge: true, ..two_nodes() }).await;
    assert!(node.client.call(&operations::cluster::ShowClusterStatus {}).await.is_ok());
    assert!(node.client.call(&operations::cluster::ShowJobs {}).await.unwrap().is_from_edge);
    let refused = api_error::<operations::tld::ListTlds>(&node.client, json!({})).await;
    assert_eq!((refused.kind, refused.reason.as_str()), (ApiErrorKind::Refused, "not_at_edge"));

    let cluster = Certificates::new();
    let address = cluster.serve(&node).await;
    let own = cluster.issue("eve");
    node.add_user("eve", Role::Administrator, &own);
    let eve = Client::https(&format!("https://{address}"), &own).unwrap();
    let refused = api_error::<operations::cluster::ShowClusterStatus>(&eve, json!({})).await;
    assert_eq!((refused.kind, refused.reason.as_str()), (ApiErrorKind::Forbidden, "not_at_edge"));
    assert!(refused.message.contains("ask a voter"), "{}", refused.message);
}

#[tokio::test]
async fn read_only_role_changes_nothing() {
    let (node, eve, ..) = node_with_user(Role::ReadOnly).await;
    let zone = json!({"name": "example", "model": "minimum", "roid_suffix": "X"});
    node.request::<operations::tld::CreateTld>(zone.clone()).await;
    assert_eq!(eve.call(&operations::tld::ListTlds {}).await.unwrap().len(), 1);
    let refused = api_error::<operations::tld::CreateTld>(&eve, zone).await;
    assert_eq!((refused.kind, refused.reason.as_str()), (ApiErrorKind::Forbidden, "not_permitted"));
    let notified = "eve may not do this: the role read-only does not have the permission rules.draft";
    assert_eq!(refused.message, notified);
    // a user may change their own password, but not those of others
    let password = |name: &str| json!({"name": name, "password": "a longer secret"});
    assert!(
        eve.call(&serde_json::from_value::<operations::auth::SetUserCredentials>(password("eve")).unwrap())
            .await
            .is_ok()
    );
    node.request::<operations::auth::AddUser>(json!({"name": "ada", "role": "administrator"})).await;
    assert_eq!(
        api_error::<operations::auth::SetUserCredentials>(&eve, password("ada")).await.reason,
        "not_permitted"
    );
}

#[tokio::test]
async fn a_withdrawn_certificate_is_refused_on_an_open_connection() {
    let (node, _, address, own) = node_with_user(Role::Auditor).await;
    let connector = TlsConnector::from(config::pki::tls::admin_config(&own).unwrap());
    let tcp = TcpStream::connect(address).await.unwrap();
    let mut stream = connector.connect(address.ip().into(), tcp).await.unwrap();
    let mut ask = async || {
        let request = "POST /v1/tld/list HTTP/1.1\r\nhost: x\r\ncontent-length: 2\r\n\r\n{}";
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut answer = Vec::new();
        // read up to the end of an empty list or of a failure's object
        while !answer.ends_with(b"]") && !answer.ends_with(b"}") {
            answer.push(stream.read_u8().await.unwrap());
        }
        String::from_utf8(answer).unwrap()
    };
    for _ in 0..2 {
        assert!(ask().await.starts_with("HTTP/1.1 200 "));
    }
    let fingerprint = net::Fingerprint::of(own.certificate()).to_string();
    node.request::<operations::auth::UpdateUser>(json!({"name": "eve", "withdraw_certificate": fingerprint}))
        .await;
    let refused = ask().await;
    assert!(refused.starts_with("HTTP/1.1 403 ") && refused.contains("was withdrawn"), "{refused}");
}

#[tokio::test]
async fn critical_commands_wait_for_approval() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "administrator"})).await;
    let secret = TotpSecret::new([7; 20]).to_base32();
    let max = json!({"name": "max", "role": "support", "password": "a longer secret", "code_secret": secret});
    let approval = api_error::<operations::auth::AddUser>(&eve, max).await;
    assert_eq!((approval.kind, approval.reason.as_str()), (ApiErrorKind::Waiting, "waits_for_approval"));
    assert!(approval.message.contains("namingo-admin approval approve 1"), "{}", approval.message);
    let plans = node.request::<operations::auth::ListApprovals>(json!({})).await;
    assert_eq!((plans.len(), &*plans[0].verb, &*plans[0].by), (1, "person_add", "operator (eve)"));
    let plan = node.request::<operations::auth::ShowApproval>(json!({"number": 1})).await;
    assert_eq!((plan.obstacle, &*plan.objects[0].object), (None, "max"));
    let own = api_error::<operations::auth::GrantApproval>(&eve, json!({"number": 1})).await;
    assert_eq!(own.reason, "second_person_needed");
    node.request::<operations::auth::GrantApproval>(json!({"number": 1})).await;
    assert!(node.request::<operations::auth::ShowUser>(json!({"name": "max"})).await.uses_panel);

    let row = node.request::<operations::audit::SearchJournal>(json!({"rows": 1})).await.rows.remove(0).row;
    assert_eq!((&*row.verb, &*row.object, &*row.by), ("person_add", "max", "operator (eve)"));
    assert_eq!(row.approver.as_deref(), Some("operator (owner of node 1)"));
}

#[tokio::test]
async fn list_of_labels_waits_as_one_approval() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    let tld = json!({"name": "example", "model": "minimum", "roid_suffix": "X"});
    node.request::<operations::tld::CreateTld>(tld).await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "administrator"})).await;
    let labels = |labels: &[&str]| json!({"name": "example", "kind": "blocked", "labels": labels});
    let listed =
        async || node.request::<operations::tld::ListLabels>(json!({"name": "example"})).await.marks.len();

    let block = api_error::<operations::tld::ReserveLabels>(&eve, labels(&["a", "b", "c_d", "e"])).await;
    assert_eq!(block.kind, ApiErrorKind::Waiting);
    assert!(block.message.contains("Refused labels: 1; the first is \"c_d\""), "{}", block.message);
    assert_eq!(
        (node.request::<operations::auth::ListApprovals>(json!({})).await.len(), listed().await),
        (1, 0)
    );
    node.request::<operations::auth::GrantApproval>(json!({"number": 1})).await;
    assert_eq!(listed().await, 3);

    let unblock = api_error::<operations::tld::ReleaseLabels>(&eve, labels(&["a", "A", "b"])).await;
    assert_eq!(unblock.kind, ApiErrorKind::Waiting);
    node.request::<operations::auth::GrantApproval>(json!({"number": 2})).await;
    assert_eq!(listed().await, 1);

    let delete = json!({"name": "example", "reason": "typo"});
    assert_eq!(api_error::<operations::tld::DeleteTld>(&eve, delete).await.kind, ApiErrorKind::Waiting);
    node.request::<operations::auth::ShowApproval>(json!({"number": 3})).await;
    node.request::<operations::auth::GrantApproval>(json!({"number": 3})).await;
    assert!(eve.call(&operations::tld::ListTlds {}).await.unwrap().is_empty());
}

#[tokio::test]
async fn the_journal_is_searched_by_time_user_object_and_command() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    let start = node.now();
    for name in ["one", "two", "three"] {
        node.advance_ms(60_000);
        let zone = json!({"name": name, "model": "minimum", "roid_suffix": "X"});
        let zone: operations::tld::CreateTld = serde_json::from_value(zone).unwrap();
        let client = if name == "two" { &node.client } else { &eve };
        client.call(&zone).await.unwrap();
    }
    let found = async |query: serde_json::Value| {
        let page = node.request::<operations::audit::SearchJournal>(query).await;
        let objects: Vec<String> = page.rows.into_iter().map(|placed| placed.row.object).collect();
        (objects.join(" "), page.next)
    };
    assert_eq!(found(json!({"rows": 9, "person": "eve"})).await.0, "three one");
    assert_eq!(found(json!({"rows": 9, "object": "TWO"})).await.0, "two");
    assert_eq!(found(json!({"rows": 9, "verb": "tld_create", "person": "owner of node 1"})).await.0, "two");
    let since = start.plus_ms(60_000).to_string();
    let until = start.plus_ms(180_000).to_string();
    assert_eq!(found(json!({"rows": 9, "since": since, "until": until})).await.0, "two one");
    // read page by page
    let mut all = Vec::new();
    let mut next = None;
    loop {
        let (object, more) = found(json!({"rows": 1, "verb": "tld_create", "before": next})).await;
        all.push(object);
        let Some(more) = more else { break };
        next = Some(more);
    }
    assert_eq!(all.join(" ").trim(), "three two one");
    assert_eq!(
        api_error::<operations::audit::SearchJournal>(&eve, json!({"rows": 1, "before": "x"})).await.reason,
        "before"
    );
}

#[tokio::test]
async fn approver_sees_the_new_threshold() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "administrator"})).await;
    let seller = json!({
        "name": "Registry", "street": ["1 Quay"], "city": "Ede", "country": "NL", "rates": [], "alone": ["900.00 EUR"],
    });
    assert_eq!(api_error::<operations::billing::SetSeller>(&eve, seller).await.kind, ApiErrorKind::Waiting);
    let plan = node.request::<operations::auth::ShowApproval>(json!({"number": 1})).await;
    assert_eq!(
        operations::comparison::effects_beyond(&plan.effects, &plan.objects),
        ["create invoice details"]
    );
    let changes = Vec::from_iter(plan.objects[0].changes.iter().map(ToString::to_string));
    for line in ["approval threshold EUR none -> 900.00 EUR", "address none -> 1 Quay, Ede, NL"] {
        assert!(changes.iter().any(|change| change == line), "{changes:?}");
    }
}

#[tokio::test]
async fn approver_sees_the_same_plan_as_the_author() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    node.request::<operations::tld::CreateTld>(
        json!({"name": "example", "open": true, "model": "minimum", "roid_suffix": "X"}),
    )
    .await;
    node.request::<operations::tld::ReserveLabels>(
        json!({"name": "example", "kind": "blocked", "labels": ["hate"]}),
    )
    .await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "administrator"})).await;
    let mut files =
        json!({"file": "zone = 'example'\nreserved = 'r.csv'", "lists": {"r.csv": "nic,operator"}});
    let operations::tld::PolicyPlanned::Plan(plan) =
        node.request::<operations::tld::PlanPolicy>(files.clone()).await
    else {
        panic!()
    };
    files["plan"] = json!(plan.number);
    assert_eq!(api_error::<operations::tld::ApplyPolicy>(&eve, files).await.kind, ApiErrorKind::Waiting);
    let shown = node.request::<operations::auth::ShowApproval>(json!({"number": 1})).await;
    assert_eq!(shown.policy[0].rows, ["- hate: no longer blocked", "+ nic: reserved"]);
    assert_eq!((shown.policy, shown.thoughts), (plan.changes, plan.thoughts));
}

/// A node with `shop.example`, and a user whose role has exactly these permissions.
async fn node_with_permissions(permissions: &[&str]) -> (Node, Client) {
    let (node, eve, ..) = node_with_user(Role::Support).await;
    node.request::<operations::tld::CreateTld>(
        json!({"name": "example", "open": true, "model": "minimum", "roid_suffix": "X"}),
    )
    .await;
    node.create_registrars(&["alpha"]).await;
    node.register("shop.example").await;
    let permissions = Some(permissions.iter().map(|word| (*word).to_owned()).collect());
    let change = RoleChange { name: "support".into(), is_staff: true, permissions };
    let svtrid = SvTrid { node: 9, boot: 9, seq: 1 };
    let outcome = node.backend.run(Command::RoleChange(Box::new(change)), Actor::System, svtrid).unwrap();
    assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    (node, eve)
}

/// Sends a request that must succeed.
async fn call<O: Operation>(client: &Client, request: serde_json::Value) -> O::Reply {
    client.call(&serde_json::from_value::<O>(request).unwrap()).await.unwrap()
}

#[tokio::test]
async fn a_domain_update_needs_domain_hold_only_for_holds() {
    let add = |statuses: &[&str]| json!({"name": "shop.example", "add": statuses, "reason": "case 7"});
    let (_node, eve) = node_with_permissions(&["domain.read", "domain.write"]).await;
    call::<operations::domain::UpdateDomain>(&eve, add(&["serverDeleteProhibited"])).await;
    for statuses in [&["serverHold"][..], &["serverHold", "serverRenewProhibited"]] {
        let error = api_error::<operations::domain::UpdateDomain>(&eve, add(statuses)).await;
        assert!(error.message.ends_with("domain.hold"), "{error}");
    }
    let (_node, eve) = node_with_permissions(&["domain.read", "domain.hold"]).await;
    call::<operations::domain::UpdateDomain>(&eve, add(&["serverHold"])).await;
    let error = api_error::<operations::domain::UpdateDomain>(&eve, add(&["serverDeleteProhibited"])).await;
    assert!(error.message.ends_with("domain.write"), "{error}");
}

#[tokio::test]
async fn a_registrar_update_needs_registrar_access_only_for_access() {
    let (_node, eve) = node_with_permissions(&["registrar.read", "registrar.manage"]).await;
    call::<operations::registrar::UpdateRegistrar>(&eve, json!({"handle": "alpha", "name": "Alpha Ltd"}))
        .await;
    let both = json!({"handle": "alpha", "name": "Alpha", "allow_from": ["192.0.2.1"]});
    let error = api_error::<operations::registrar::UpdateRegistrar>(&eve, both).await;
    assert!(error.message.ends_with("registrar.access"), "{error}");
}

#[tokio::test]
async fn finance_sets_a_billing_profile_with_approval() {
    let (node, eve, ..) = node_with_user(Role::Finance).await;
    node.create_registrars(&["alpha"]).await;
    call::<operations::billing::SetBillingProfile>(
        &eve,
        json!({"registrar": "alpha", "vat_id": "NL123456789B01"}),
    )
    .await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "finance"})).await;
    let group = json!({"registrar": "alpha", "group": "large"});
    assert_eq!(
        api_error::<operations::billing::SetBillingProfile>(&eve, group).await.kind,
        ApiErrorKind::Waiting
    );
}

#[tokio::test]
async fn monitoring_only_counts_approvals_and_an_account_for_bounces_does_not() {
    let (node, eve, ..) = node_with_user(Role::Administrator).await;
    node.request::<operations::auth::AddUser>(json!({"name": "bob", "role": "administrator"})).await;
    let secret = TotpSecret::new([7; 20]).to_base32();
    let max = json!({"name": "max", "role": "support", "password": "a longer secret", "code_secret": secret});
    assert_eq!(api_error::<operations::auth::AddUser>(&eve, max).await.kind, ApiErrorKind::Waiting);

    let role = json!({"name": "monitoring", "permissions": ["cluster.read"], "reason": "status page"});
    node.request::<operations::auth::SetRole>(role).await;
    node.request::<operations::auth::UpdateUser>(json!({"name": "eve", "role": "monitoring"})).await;
    let listed = eve.call(&operations::auth::ListApprovals { all: true }).await.unwrap();
    assert_eq!(listed.len(), 1);
    assert!(listed[0].object.is_empty() && listed[0].by.is_empty(), "{listed:?}");
    let error = api_error::<operations::auth::ShowApproval>(&eve, json!({"number": 1})).await;
    assert_eq!(error.kind, ApiErrorKind::Forbidden);

    node.request::<operations::auth::UpdateUser>(json!({"name": "eve", "role": "bounces"})).await;
    for error in [
        api_error::<operations::auth::ListApprovals>(&eve, json!({"all": true})).await,
        api_error::<operations::auth::ShowApproval>(&eve, json!({"number": 1})).await,
    ] {
        assert_eq!((error.kind, error.reason.as_str()), (ApiErrorKind::Forbidden, "not_permitted"));
    }
}
