//! A registrar's pages are a part of its fair share of the processor.

use crate::harness::Harness;
use std::{pin::pin, sync::mpsc};
use tokio::sync::oneshot;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrars_pages_wait_for_its_own_thread_and_delay_nobody_else() {
    let harness = Harness::new();
    let (id, _) = harness.registrar("alpha");
    let alpha = harness.services.scheduler.register(Some(id.0));

    // The list of domains has blocking work of its own, and the form has none.
    for path in ["/domains", "/hosts/new"] {
        let (start, started) = oneshot::channel();
        let (release, released) = mpsc::channel::<()>();
        let busy = alpha.run(net::blocking(move || start.send(()).is_ok() && released.recv().is_err()));
        let requests = async {
            started.await.unwrap();
            let mut waiting = pin!(harness.get("alpha-owner", path));
            let others = async {
                for (user, path) in [("beta-owner", path), ("support", "/domains"), ("", "/login")] {
                    assert_eq!(harness.get(user, path).await.status, 200, "{user} {path}");
                }
            };
            tokio::select! {
                biased;
                _ = &mut waiting => panic!("{path} took a second thread"),
                () = others => drop(release),
            }
            waiting.await.status
        };
        let (was_busy, status) = tokio::join!(busy, requests);
        assert_eq!((was_busy.unwrap(), status), (true, 200), "{path}");
    }
}
