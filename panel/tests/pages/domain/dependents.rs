//! What the panel says about a domain whose name servers other domains use.

use crate::harness::{Harness, assert_has, assert_lacks, confirm};
use registry::{
    Command,
    domain::NameServers,
    tld::{HostModel, Policy},
};

const ALPHA: &str = "alpha-engineer";
const BETA: &str = "beta-engineer";
const PAGE: &str = "/domains/provider.shop";
const NONE_AT_RISK: &str = "No domain that others depend on is about to be lost.";

/// Two domains of beta use both servers of alpha's `provider.shop`. They are host attributes, because host objects
/// would prevent its deletion.
fn with_provider() -> Harness {
    let harness = Harness::new();
    let policy = Policy {
        hosts: HostModel::Attributes,
        add_grace_days: 0,
        delete_at_expiry: true,
        ..Policy::default()
    };
    harness.create_tld("shop", policy);
    for (name, sponsor) in [("provider.shop", "alpha"), ("one.shop", "beta"), ("two.shop", "beta")] {
        let Command::DomainCreate(mut create) = Harness::create_domain(name, sponsor) else { unreachable!() };
        let glue = if sponsor == "alpha" { vec![std::net::IpAddr::from([192, 0, 2, 7])] } else { Vec::new() };
        let servers = [1, 2].map(|number| (format!("ns{number}.provider.shop"), glue.clone()));
        create.name_servers = NameServers::Attributes(servers.to_vec());
        harness.operate(Command::DomainCreate(create));
    }
    harness
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_page_of_a_domain_counts_each_other_domain_once() {
    let harness = with_provider();
    let label = "Other domains that use its name servers";
    for user in [ALPHA, "administrator"] {
        assert_has(&harness.get(user, PAGE).await, &[&format!("{label}</dt><dd>2</dd>")]);
    }
    assert_lacks(&harness.get(BETA, PAGE).await, &[label]);
    assert_lacks(&harness.get(BETA, "/domains/one.shop").await, &[label]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_of_a_hold_or_a_deletion_counts_them_without_naming_them() {
    let harness = with_provider();
    let warning = "Other domains that use name servers below provider.shop may stop working: 2.";
    for action in ["hold", "delete"] {
        let path = format!("{PAGE}/{action}");
        let review = harness.post(ALPHA, &path, &[]).await;
        assert_has(&review, &[warning]);
        assert_lacks(&review, &["one.shop", "two.shop"]);
        assert_lacks(&harness.post(BETA, &path, &[]).await, &[warning]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_its_registrar_and_staff_are_warned_of_its_loss() {
    let task = "provider.shop</span>: other domains depend on it";
    for action in ["delete", "delete-at-expiry"] {
        let harness = with_provider();
        assert_lacks(&harness.get(ALPHA, "/").await, &[task]);
        assert_has(&harness.get(ALPHA, "/dependents").await, &[NONE_AT_RISK]);

        // A slow search is cached, so the warnings are read from a new panel.
        let harness = with_provider();
        confirm(&harness, ALPHA, &harness.post(ALPHA, &format!("{PAGE}/{action}"), &[]).await).await;
        for user in [ALPHA, "administrator"] {
            assert_has(&harness.get(user, "/").await, &[task, "Domains that would lose name servers: 2"]);
            assert_has(&harness.get(user, "/dependents").await, &[PAGE, "Next deadline", ">2</td>"]);
        }
        assert_lacks(&harness.get(BETA, "/").await, &[task]);
        assert_has(&harness.get(BETA, "/dependents").await, &[NONE_AT_RISK]);
    }
}
