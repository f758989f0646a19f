//! The page of a host that a locked domain uses.

use crate::{
    cases::handling,
    harness::{Harness, add_user, assert_has, assert_lacks},
};
use registry::{Command, auth::Role, domain::NameServers};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_page_says_why_the_host_cannot_be_edited() {
    const PAGE: &str = "/hosts/ns1.alpha-dns.example";
    const LOCK: &str = "/domains/locked.example/registry-lock";
    const REASON: &str = "A locked domain uses ns1.alpha-dns.example, so only registry staff can change it.";
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    let Command::DomainCreate(mut create) = Harness::create_domain("locked.example", "alpha") else {
        unreachable!()
    };
    create.name_servers = NameServers::Objects(vec!["ns1.alpha-dns.example".into()]);
    harness.operate(Command::DomainCreate(create));
    let edit = format!("{PAGE}/update");
    assert_has(&harness.get("alpha-owner", PAGE).await, &[&edit]);

    let request = [("do", "request"), ("people", "Security <security@bank.example>")];
    handling::confirm(&harness, "alpha-owner", LOCK, &request).await;
    handling::confirm(&harness, "administrator", LOCK, &[("do", "override"), ("reason", "agreed")]).await;
    handling::confirm(&harness, "second", "/approvals/1", &[("say", "grant")]).await;

    let page = harness.get("alpha-owner", PAGE).await;
    assert_has(&page, &[REASON]);
    assert_lacks(&page, &[&edit]);
    assert_lacks(&harness.get("administrator", PAGE).await, &[REASON]);
}
