//! Tests finding domains, changing hosts and contacts, and moving everything that a registrar has.

use crate::support::Node;
use admin::CallError;
use operations::{
    audit::SearchJournal,
    contact::{DeleteContact, RevealContact, UpdateContact},
    domain::{ContactLink, ContactType, CountDomains, CreateDomain, ListDomains, ShowDomain, UpdateDomain},
    host::{CreateHost, DeleteHost, ShowHost, UpdateHost},
    registrar::MovePortfolio,
    tld::CreateTld,
};
use serde_json::json;

async fn start() -> Node {
    let node = Node::start().await;
    for (zone, model) in [("example", "minimum"), ("test", "maximum")] {
        node.request::<CreateTld>(json!({"name": zone, "open": true, "model": model, "roid_suffix": "TEST"}))
            .await;
    }
    node.create_registrars(&["alpha", "beta"]).await;
    node
}

async fn reason_of<O: operations::Operation>(node: &Node, request: serde_json::Value) -> String {
    match node.client.call(&serde_json::from_value::<O>(request).unwrap()).await {
        Err(CallError::Failed(error)) => error.reason,
        Err(other) => panic!("{other}"),
        Ok(_) => panic!("it was done"),
    }
}

#[tokio::test]
async fn domains_are_listed_and_counted() {
    let node = start().await;
    for name in ["a.example", "b.example", "c.example"] {
        node.register(name).await;
    }
    let first = node.request::<ListDomains>(json!({"filter": {"registrar": "alpha"}, "most": 2})).await;
    let names: Vec<_> = first.domains.iter().map(|domain| domain.name.as_str()).collect();
    assert_eq!((names, first.next.as_deref()), (vec!["a.example", "b.example"], Some("c.example")));
    let rest = node.request::<ListDomains>(json!({"from": first.next})).await;
    assert_eq!((rest.domains.len(), rest.next), (1, None));
    assert_eq!(node.request::<CountDomains>(json!({"filter": {"name": "b"}})).await.count, 1);
    assert_eq!(
        reason_of::<ListDomains>(&node, json!({"filter": {"registrar": "nobody"}})).await,
        "not_found"
    );
}

#[tokio::test]
async fn updates_name_servers_ds_records_and_contacts() {
    let node = start().await;
    node.create_contact("sh8013");
    let reason = "URS 4711: suspended";
    for host in ["ns1.farm.invalid", "ns2.farm.invalid"] {
        node.request::<CreateHost>(json!({"name": host, "sponsor": "beta", "reason": reason})).await;
    }
    let create = json!({
        "name": "shop.test", "sponsor": "alpha", "registrant": "sh8013", "name_servers": ["ns1.farm.invalid"],
    });
    node.request::<CreateDomain>(create).await;
    let ds = json!({"key_tag": 1, "algorithm": 13, "digest_type": 2, "digest": "A5".repeat(32)});
    let update = json!({
        "name": "shop.test", "add_name_servers": ["ns2.farm.invalid"], "remove_name_servers": ["ns1.farm.invalid"],
        "add_ds": [ds], "add_contacts": [{"role": "tech", "handle": "sh8013"}], "reason": reason,
    });
    let changed = node.request::<UpdateDomain>(update).await.domain.unwrap();
    assert_eq!((changed.name_servers, changed.ds.len()), (vec!["ns2.farm.invalid".to_owned()], 1));
    assert_eq!(changed.contacts, [ContactLink { role: ContactType::Tech, handle: "sh8013".into() }]);
}

#[tokio::test]
async fn hosts_are_changed_and_deleted() {
    let node = start().await;
    node.register("shop.example").await;
    let reason = "ticket 914";
    let create =
        json!({"name": "ns1.shop.example", "sponsor": "alpha", "addresses": ["192.0.2.1"], "reason": reason});
    let host = node.request::<CreateHost>(create).await.host.unwrap();
    assert_eq!((&*host.sponsor, host.below.as_deref()), ("alpha", Some("shop.example")));
    let update = json!({
        "name": "ns1.shop.example", "add": ["serverDeleteProhibited"], "new_name": "ns2.shop.example",
        "add_addresses": ["192.0.2.2"], "remove_addresses": ["192.0.2.1"], "reason": reason,
    });
    let host = node.request::<UpdateHost>(update).await.host.unwrap();
    assert_eq!(
        (&*host.name, &host.statuses[..]),
        ("ns2.shop.example", &["serverDeleteProhibited".to_owned()][..])
    );
    assert_eq!(host.addresses, ["192.0.2.2".parse::<std::net::IpAddr>().unwrap()]);
    let delete = json!({"name": "ns2.shop.example", "reason": reason});
    assert_eq!(reason_of::<DeleteHost>(&node, delete.clone()).await, "status_prohibits");
    node.request::<UpdateHost>(
        json!({"name": "ns2.shop.example", "remove": ["serverDeleteProhibited"], "reason": reason}),
    )
    .await;
    assert_eq!(node.request::<DeleteHost>(delete).await.host, None);
    assert_eq!(reason_of::<ShowHost>(&node, json!({"name": "ns2.shop.example"})).await, "not_found");
}

#[tokio::test]
async fn revealing_a_contact_is_journaled_with_its_reason() {
    let node = start().await;
    node.create_contact("sh8013");
    assert_eq!(reason_of::<RevealContact>(&node, json!({"handle": "sh8013", "reason": " "})).await, "reason");
    let shown = node.request::<RevealContact>(json!({"handle": "SH8013", "reason": "police, 33/27"})).await;
    assert_eq!((&*shown.email, &*shown.postal[0].name), ("ada@example.com", "Ada Example"));
    assert_eq!(format!("{shown:?}"), "ContactView(sh8013)");
    let last =
        node.client.call(&SearchJournal { rows: 1, ..Default::default() }).await.unwrap().rows.remove(0).row;
    assert_eq!((&*last.verb, &*last.object, &*last.reason), ("contact_look", "SH8013", "police, 33/27"));

    let lock = json!({"handle": "sh8013", "add": ["serverDeleteProhibited"], "reason": "case 1207"});
    node.request::<UpdateContact>(lock).await;
    let delete = json!({"handle": "sh8013", "reason": "case 1207"});
    assert_eq!(reason_of::<DeleteContact>(&node, delete.clone()).await, "status_prohibits");
    let unlock = json!({"handle": "sh8013", "remove": ["serverDeleteProhibited"], "reason": "case 1207"});
    node.request::<UpdateContact>(unlock).await;
    node.request::<DeleteContact>(delete).await;
    assert_eq!(
        reason_of::<RevealContact>(&node, json!({"handle": "sh8013", "reason": "x"})).await,
        "not_found"
    );
}

#[tokio::test]
async fn moves_a_portfolio_to_another_registrar() {
    let node = start().await;
    node.create_contact("sh8013");
    node.register("shop.example").await;
    let all = json!({"from": "alpha", "to": "beta", "reason": "sold"});
    let mut moved = node.request::<MovePortfolio>(all.clone()).await;
    while moved.more {
        moved = node.request::<MovePortfolio>(all.clone()).await;
    }
    assert_eq!((moved.domains, moved.contacts, moved.hosts), (1, 1, 0));
    assert_eq!(node.request::<ShowDomain>(json!({"name": "shop.example"})).await.sponsor, "beta");
}
