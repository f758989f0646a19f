//! Imports make no broken link, and exports don't stop at one.

use crate::{export_import_round_trip::objects, support::Node};
use escrow::{HostRecord, ObjectRecord, RecordMeta};
use operations::{
    migration::{BeginImport, SendImportBatch},
    tld::CreateTld,
};
use registry::{
    ContactId, DomainName, HostId, SvTrid,
    domain::{Domain, DomainStage, PendingCreate},
    engine::{defect, tables::DOMAIN},
};
use serde_json::json;
use std::collections::BTreeMap;
use storage::Read;

/// A registry with the domain `hoster.test`, whose row is changed without a command.
async fn with_domain(change: impl FnOnce(&mut Domain)) -> Node {
    let node = Node::start().await;
    node.request::<CreateTld>(
        json!({"name": "test", "open": true, "model": "minimum", "roid_suffix": "TEST"}),
    )
    .await;
    node.create_registrars(&["alpha"]).await;
    node.register("hoster.test").await;

    let name = DomainName::parse("hoster.test").unwrap();
    let mut tx = node.backend.store().begin();
    let old = tx.get(&DOMAIN, &name).unwrap().unwrap();
    let mut new = old.clone();
    change(&mut new);
    tx.replace(&DOMAIN, &name, &old, &new).unwrap();
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
    node
}

#[tokio::test]
async fn an_import_refuses_a_host_below_a_pending_create() {
    let node = with_domain(|domain| {
        let svtrid = SvTrid { node: 9, boot: 9, seq: 1 };
        let pending = PendingCreate { until: domain.expiry, years: 1, quote: None, cltrid: None, svtrid };
        domain.stage = DomainStage::PendingCreate(Box::new(pending));
    })
    .await;
    let begin = json!({"zones": ["test"], "source": "00".repeat(32), "reason": "test"});
    let import = node.request::<BeginImport>(begin).await.import;

    let host = |name: &str| {
        let past = RecordMeta { registrar: "alpha".into(), ..RecordMeta::default() };
        ObjectRecord::Host(Box::new(HostRecord {
            name: name.into(),
            past,
            addresses: vec!["192.0.2.1".into()],
        }))
    };
    let batch = SendImportBatch {
        import,
        part: 0,
        objects: vec![host("ns.far.example"), host("ns1.hoster.test")],
        name_servers: Vec::new(),
        origins: BTreeMap::new(),
        watermark: None,
    };
    let refused = node.client.call(&batch).await.unwrap().refused;
    assert_eq!(refused, [(1, "the status pendingCreate of hoster.test prohibits it".to_owned())]);
    node.stop().await;
}

#[tokio::test]
async fn an_export_has_a_domain_without_its_broken_links_and_reports_them() {
    let node = with_domain(|domain| {
        domain.hosts.push(HostId(900));
        domain.registrant = Some(ContactId(901));
    })
    .await;

    let all = objects(&node).await;
    let exported = all.iter().find_map(|object| match object {
        ObjectRecord::Domain(domain) => Some((domain.name.as_str(), domain.hosts.len(), &domain.registrant)),
        _ => None,
    });
    assert_eq!(exported, Some(("hoster.test", 0, &None)));
    let reported = defect::recent(&node.backend.store().view());
    assert!(
        reported.iter().any(|it| it.action == defect::EXPORT && it.object == "hoster.test"),
        "{reported:?}"
    );
    node.stop().await;
}
