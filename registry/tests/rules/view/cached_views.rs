//! Writes to other rows leave hosts and contacts cached. The test `cached_responses` checks that none is stale.

use crate::fixture::*;
use registry::{
    domain::DomainCreate,
    view::{self, PublicDomain, ViewCache},
};
use std::sync::Arc;
use storage::View;

const DOMAINS: [&str; 2] = ["a.test", "b.test"];
const HOST: &str = "ns1.provider.net";

/// Two domains that share their contacts and their host, all in the state file.
fn shared_objects() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create_host(HOST, &[]));
    for name in DOMAINS {
        fixture.done(&ALPHA, create(DomainCreate { name_servers: name_servers(&[HOST]), ..thick(name) }));
    }
    fixture.backend.store().freeze();
    fixture.backend.store().flush(Some(u64::MAX)).unwrap();
    fixture
}

fn answers(view: &View, cache: &ViewCache) -> [PublicDomain; 2] {
    DOMAINS.map(|domain| view::domain(view, cache, &name(domain)).unwrap().unwrap())
}

#[test]
fn shared_objects_stay_cached_during_other_writes() {
    let fixture = shared_objects();
    let cache = ViewCache::default();
    let [_, before] = answers(&fixture.view(), &cache);

    fixture.done(&ALPHA, create_contact(contact("other-1")));
    fixture.done(&ALPHA, create_host("ns2.provider.net", &[]));
    let [after, _] = answers(&fixture.view(), &cache);
    assert!(Arc::ptr_eq(&before.name_servers[0], &after.name_servers[0]));
    assert!(Arc::ptr_eq(&before.contacts[0].1, &after.contacts[0].1));
}
