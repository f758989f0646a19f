//! A deposit neither stops for a broken object nor hides it.

use super::{set_destination, valid_xml, wait_for};
use crate::alerts::corruption::alter;
use registry::{ContactId, DomainName, HostId, domain::Domain, engine::tables::DOMAIN};
use storage::Read;
use tests::{escrow_agent::EscrowAgent, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_deposit_has_a_domain_with_broken_links_and_warns_of_it() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-03-08T12:00:00Z");
    assert!(registry.stop());
    alter(&registry, 1, |state| {
        let name = DomainName::parse("example.test").unwrap();
        let old = state.get(&DOMAIN, &name).unwrap().unwrap();
        let mut new = Domain { registrant: Some(ContactId(9000)), ..old.clone() };
        new.hosts.push(HostId(9001));
        state.replace(&DOMAIN, &name, &old, &new).unwrap();
    });
    registry.start_node(1);

    set_destination(&registry, &agent, "escrow test");
    let deposit = wait_for(&registry, 1, "deposit test", "delivered");
    assert!(deposit["warnings"].to_string().contains("example.test: inconsistent data"), "{deposit}");
    let name = deposit["files"][0]["name"].as_str().unwrap();
    let xml = valid_xml(&agent.open(name.trim_end_matches(".ryde")));
    let domain = xml.lines().find(|line| line.contains("<rdeDomain:name>example.test<")).unwrap();
    assert!(domain.contains("ns2.demo-dns.example") && domain.contains("demo-admin"), "{domain}");

    set_destination(&registry, &agent, "escrow example");
    let unrelated = wait_for(&registry, 1, "deposit example", "delivered");
    assert_eq!(unrelated["warnings"], serde_json::json!([]));
}
