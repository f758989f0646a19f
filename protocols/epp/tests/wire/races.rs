//! Tests that a session's earlier writes give it no advantage in a race for a name.

use storage::Read;

use crate::harness::{TestServer, thin};

#[tokio::test]
async fn a_busy_session_skips_the_dry_run_only_for_a_free_name() {
    let server = TestServer::new();
    let log_index = || server.backend.store().view().header().index;
    let mut client = server.login("alpha").await;

    // The second name is free, but its TLD requires a registrant.
    for (round, name, code, entries) in [("a", "Warm-a0.example", 2302, 0), ("b", "free.test", 2003, 1)] {
        for number in 0..32 {
            client.expect(&thin(&format!("warm-{round}{number}.example")), 1000).await;
        }
        let before = log_index();
        client.expect(&thin(name), code).await;
        assert_eq!(log_index() - before, entries, "{name}");
    }
}
