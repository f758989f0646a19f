//! Staff learn whose removals a zone withholds, and decide on them.

use crate::harness::{Harness, assert_has, confirm};
use registry::{
    Actor, Command,
    domain::{DomainUpdate, NameServers},
    tld::{DnsPolicy, Policy, ZoneNameServer},
    zone::ZoneFollower,
};

fn publish(harness: &Harness) {
    let mut follower = ZoneFollower::default();
    loop {
        let step = follower.step(&harness.view()).unwrap();
        if step.publish.is_empty() && !step.more {
            return;
        }
        for publish in step.publish {
            harness.run_ok(&Actor::System, Command::ZonePublish(Box::new(publish)));
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_inbox_names_the_source_and_leads_to_the_approval() {
    let harness = Harness::new();
    let alpha = Actor::Registrar(harness.registrar("alpha").0);
    let servers = vec![ZoneNameServer::try_from("ns.x.invalid".to_owned()).unwrap()];
    harness
        .change_policy("example", |old| Policy { dns: DnsPolicy { servers, ..DnsPolicy::default() }, ..old });

    let update = |n: usize| DomainUpdate { name: format!("n{n}.example"), ..DomainUpdate::default() };
    for n in 0..12 {
        harness.operate(Harness::create_domain(&format!("n{n}.example"), "alpha"));
        let mut delegate = update(n);
        delegate.add.hosts = NameServers::Objects(vec!["ns1.alpha-dns.example".into()]);
        harness.run_ok(&alpha, Command::DomainUpdate(Box::new(delegate)));
    }
    publish(&harness);
    let hold = |n: usize| {
        let mut hold = update(n);
        hold.add.statuses = vec!["clientHold".into()];
        harness.run_ok(&alpha, Command::DomainUpdate(Box::new(hold)));
    };
    (0..11).for_each(hold);
    publish(&harness);

    let path = "/zones/example/withheld";
    assert_has(&harness.get("operator", "/").await, &["Names of alpha: 11", path]);
    assert_has(
        &harness.get("operator", path).await,
        &["Names of alpha", "Approve the removals", "/domains/n0.example"],
    );
    let rest = harness.get("operator", &format!("{path}?after=n8.example")).await.text;
    assert!(rest.contains("/domains/n9.example") && !rest.contains("/domains/n0.example"), "{rest}");
    let page = harness.get("alpha-owner", "/domains/n0.example").await;
    assert_has(&page, &["The registrar put this domain on hold", "The domain still resolves"]);

    // A review holds only for the removals that were withheld then.
    let approval = [("approve", "true"), ("reason", "intended")];
    let review = harness.post("operator", path, &approval).await;
    hold(11);
    publish(&harness);
    assert_has(&confirm(&harness, "operator", &review).await, &["changed after you reviewed"]);
    assert_has(&harness.get("operator", "/").await, &["Names of alpha: 12"]);

    let review = harness.post("operator", path, &approval).await;
    assert_eq!(confirm(&harness, "operator", &review).await.status, 303);
    publish(&harness);
    assert_has(&harness.get("alpha-owner", "/domains/n0.example").await, &[">not published"]);
    assert!(!harness.get("operator", "/").await.text.contains(path));
}
