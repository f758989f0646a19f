//! Tests the data models in which a TLD accepts name servers, DNSSEC data and contacts, and changes between them.

use crate::fixture::*;
use registry::{
    Actor, Command, Refusal,
    domain::{
        DomainAddRem, DomainCreate, DomainTransfer, DomainUpdate, SecDns, SecDnsUpdate, TransferOp, info,
    },
    tld,
    tld::{DnssecInterface, HostModel, Policy, PolicySet},
    types::authinfo::AuthProof,
    view,
    view::ViewCache,
};
use storage::Read;

fn update(new: DomainUpdate) -> Command {
    Command::DomainUpdate(Box::new(DomainUpdate { name: "a.shop".into(), ..new }))
}

fn signed() -> SecDns {
    SecDns { keys: vec![key()], ..SecDns::default() }
}

fn shown(fixture: &Fixture, domain: &str, asked: info::HostsFilter) -> info::DomainInfo {
    let (name, domain, standing) = info::find(&fixture.view(), &ALPHA, domain).unwrap();
    info::info(&fixture.view(), &ViewCache::default(), name, domain, standing, asked).unwrap()
}

#[test]
fn a_domain_has_its_own_name_servers_and_keys() {
    let fixture = Fixture::other_data_models();
    let name_servers = host_attribute("ns1.a.shop", &["208.77.190.196", "2602:800:900e:1257::4"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, secdns: signed(), ..domain("a.shop") }));
    let add = DomainAddRem { hosts: host_attribute("NS.elsewhere.invalid", &[]), ..DomainAddRem::default() };
    fixture.done(&ALPHA, update(DomainUpdate { add: add.clone(), ..DomainUpdate::default() }));

    let full = shown(&fixture, "a.shop", info::HostsFilter::All);
    let servers: Vec<_> =
        full.domain.attributes.iter().map(|host| (host.name.as_str(), host.addresses.len())).collect();
    assert_eq!(servers, [("ns1.a.shop", 2), ("ns.elsewhere.invalid", 0)]);
    assert_eq!((full.statuses, full.domain.keys), (vec!["ok"], vec![key()]));
    assert_eq!(shown(&fixture, "a.shop", info::HostsFilter::None).domain.attributes, []);
    let public = view::domain(&fixture.view(), &ViewCache::default(), &name("a.shop")).unwrap().unwrap();
    assert_eq!((public.ds, public.keys), (vec![key().ds(&name("a.shop"))], vec![key()]));
    assert!(public.name_servers.iter().all(|server| server.object.is_none()));

    // removed by name, whatever the addresses; then the same server is added with another address
    let rem = host_attribute("ns1.a.shop", &[]);
    let again = host_attribute("ns1.a.shop", &["208.77.190.197"]);
    let replace = DomainUpdate {
        rem: DomainAddRem { hosts: rem, ..DomainAddRem::default() },
        add: DomainAddRem { hosts: again, ..DomainAddRem::default() },
        secdns: Some(SecDnsUpdate { rem: signed(), ..SecDnsUpdate::default() }),
        ..DomainUpdate::default()
    };
    fixture.done(&ALPHA, update(replace.clone()));
    let now = fixture.stored_domain("a.shop");
    assert_eq!(now.attributes[1].addresses, ["208.77.190.197".parse::<std::net::IpAddr>().unwrap()]);
    assert!(now.ds.is_empty() && now.keys.is_empty());
    assert!(matches!(fixture.refused(&ALPHA, update(replace)), Refusal::NotPresent { .. }));
    assert!(matches!(
        fixture.refused(&ALPHA, update(DomainUpdate { add, ..DomainUpdate::default() })),
        Refusal::AlreadyPresent { .. }
    ));
}

#[test]
fn each_registrar_has_its_own_data_model() {
    let fixture = Fixture::other_data_models();
    fixture.done(&BETA, create_contact(contact("reg-1")));
    let with = |name: &str| DomainCreate { registrant: Some("reg-1".into()), ..domain(name) };
    assert!(matches!(fixture.refused(&ALPHA, create(with("a.shop"))), Refusal::RegistrantForbidden { .. }));
    assert_eq!(fixture.refused(&BETA, create(domain("b.shop"))), Refusal::RegistrantRequired);
    let authinfo = strong();
    let proof = AuthProof::Matches(authinfo.stored.unwrap());
    fixture.done(&BETA, create(DomainCreate { authinfo, ..with("b.shop") }));

    // if the gaining registrar's names have no contacts, the transfer removes them
    let transfer = |by: &Actor, op| {
        let transfer = DomainTransfer { name: "b.shop".into(), op, period: None, proof };
        fixture.done(by, Command::DomainTransfer(transfer));
        fixture.stored_domain("b.shop")
    };
    assert!(transfer(&ALPHA, TransferOp::Request).registrant.is_some());
    assert_eq!(transfer(&BETA, TransferOp::Approve).registrant, None);
}

#[test]
fn tld_changes_its_data_model_unless_a_domain_conflicts() {
    let fixture = Fixture::new();
    let set = |zone: &str, policy: &Policy| {
        let view = fixture.view();
        let zone = name(zone);
        let old = tld::by_name(&view, &zone).unwrap().unwrap();
        let obstacle = tld::first_obstacle(&view, &zone, &old.policy, policy).unwrap();
        let complete = Some(view.header().index);
        let policy = policy.clone();
        let set = PolicySet { tld: zone.to_string(), revision: old.row, policy, checked_at: complete };
        (obstacle, Command::PolicySet(Box::new(set)))
    };
    let attributes = Policy { hosts: HostModel::Attributes, ..Policy::default() };
    let keys = Policy { dnssec: DnssecInterface::Key, ..Policy::default() };
    let is_about = |no: Option<Refusal>, key: &str| matches!(no, Some(Refusal::TldInvalid { field, .. }) if field == key);

    // there was nothing when the names were checked, but there is now
    let (none, to_attributes) = set("example", &attributes);
    let (_, to_keys) = set("example", &keys);
    assert_eq!(none, None);
    let secdns = SecDns { ds: vec![ds(1)], ..SecDns::default() };
    fixture.done(&ALPHA, create(DomainCreate { secdns, ..domain("a.example") }));
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    assert!(is_about(Some(fixture.refused(&operator(), to_attributes)), "hosts"));
    assert!(is_about(Some(fixture.refused(&operator(), to_keys)), "dnssec"));
    assert!(is_about(set("example", &attributes).0, "hosts"));
    assert!(is_about(set("example", &keys).0, "dnssec"));

    // without names, every change is possible; keys can always be shown as DS records
    let fixture = Fixture::other_data_models();
    fixture.done(&ALPHA, create(DomainCreate { secdns: signed(), ..domain("a.shop") }));
    let old = fixture.stored_tld("shop").policy;
    fixture.operate(set_policy(&fixture, "shop", Policy { dnssec: DnssecInterface::Ds, ..old }));
    let found = shown(&fixture, "a.shop", info::HostsFilter::All).domain;
    assert_eq!((found.ds.len(), found.keys.len()), (1, 0));
}
