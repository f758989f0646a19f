//! A restore takes back a top-up, and the job finds it again.

use super::{Shell, change, configure, two_restores::restore};
use crate::billing::card_top_up::{card_entries, stripe_mock::StripeMock};
use crate::panel::http_client::Client;
use tests::{admin_cli::admin, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_top_up_that_a_restore_took_back_is_posted_again() {
    let mut registry = TestCluster::start(1, 0);
    admin(&registry, "billing account alpha EUR");
    let location = registry.data_dir.join("backup");
    configure(&mut registry, location.to_str().unwrap());
    let mock = StripeMock::configure(&mut registry);
    registry.restart(1, 0);
    let shell = Shell::new(&registry, Vec::new());
    shell.wait_archived(&registry, "");

    let mut alpha = Client::new(&registry);
    alpha.log_in("alpha");
    assert_eq!(alpha.send("/account", Some("amount=50&currency=EUR")).unwrap().status, 200);
    let metadata = mock.state().objects[0]["metadata"].clone();
    let entries = |dir: &str| {
        card_entries(&shell.run(&format!("namingo-admin --data-dir {dir} billing statement alpha EUR")))
    };

    mock.add_payment("pi_kept", 1000, "eur", &metadata, true);
    registry.wait_until("the first payment", || entries(".").len() == 1);
    let (instant, _) = change(&registry, 1, "last-kept");
    mock.add_payment("pi_lost", 2000, "eur", &metadata, true);
    registry.wait_until("the second payment", || entries(".").len() == 2);
    let (end, _) = change(&registry, 1, "last-lost");
    change(&registry, 1, "later");
    shell.wait_archived(&registry, &end);
    assert!(registry.stop());

    let (_, _node) = restore(&registry, &shell, "restored", &format!("--at {instant}"));
    assert_eq!(entries("restored"), ["pi_kept 10.00"]);
    shell.run("namingo-admin --data-dir restored restore-hold discard");
    registry.wait_until("the lost payment", || entries("restored") == ["pi_kept 10.00", "pi_lost 20.00"]);
}
