//! Tests what a client is told when its write meets a failure of the cluster, and that repeating the write is safe.

use super::in_process::Server;
use crate::fixture::Fixture;
use parking_lot::Mutex;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, Timestamp, Unavailable, WriteClient,
    engine::journal,
};
use std::sync::Arc;
use storage::View;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    NoLeader,
    CommandLost,
    AnswerLost,
    PanicAfterWrite,
    NoReadAfterWrite,
    WrongClock,
}

#[derive(Clone)]
struct FaultyBackend {
    registry: Standalone,
    fault: Arc<Mutex<Option<Fault>>>,
}

impl FaultyBackend {
    fn fault(&self) -> Option<Fault> {
        *self.fault.lock()
    }
}

impl Backend for FaultyBackend {
    fn now(&self) -> Timestamp {
        self.registry.now().plus_years(if self.is_clock_wrong() { 100 } else { 0 })
    }

    fn is_clock_wrong(&self) -> bool {
        self.fault() == Some(Fault::WrongClock)
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        match (self.fault(), freshness) {
            (Some(Fault::NoReadAfterWrite), Freshness::After(_)) => Err(Unavailable::NoLeader),
            _ => self.registry.view(freshness).await,
        }
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let outcome = match self.fault() {
            Some(Fault::NoLeader) => Err(Unavailable::NoLeader),
            Some(Fault::CommandLost) => Err(Unavailable::Unknown { svtrid }),
            _ => self.registry.submit_for(command, by, svtrid, client).await,
        };
        match self.fault() {
            Some(Fault::AnswerLost) => Err(Unavailable::Unknown { svtrid }),
            Some(Fault::PanicAfterWrite) => panic!("the test interrupts this request"),
            _ => outcome,
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_write_that_meets_an_outage_can_be_repeated_under_its_key() {
    let fixture = Fixture::new();
    let backend = FaultyBackend { registry: fixture.backend.clone(), fault: Arc::default() };
    let server = Server::with_backend(&fixture, backend.clone());

    for (fault, status, epp_code, is_applied) in [
        (Fault::NoLeader, 503, 2400, false),
        (Fault::CommandLost, 504, 2500, false),
        (Fault::AnswerLost, 504, 2500, true),
        (Fault::PanicAfterWrite, 504, 2500, true),
        (Fault::NoReadAfterWrite, 201, 1000, true),
    ] {
        let key = [format!("Idempotency-Key: {fault:?}")];
        let body = format!(r#"{{"name": "{fault:?}.example"}}"#);
        let create = |planted: Option<Fault>| {
            *backend.fault.lock() = planted;
            server.runtime.block_on(server.request("alpha", "POST /domains", &key, &body))
        };

        let first = create(Some(fault));
        assert_eq!([first.status, first.epp_code()], [status, epp_code], "{fault:?}: {first:?}");
        assert_eq!(first.headers.contains_key("retry-after"), status == 503, "{fault:?}");
        if status == 504 {
            let svtrid: SvTrid = first.body["svtrid"].as_str().unwrap().parse().unwrap();
            assert_eq!(journal::includes(&fixture.view(), &svtrid).unwrap(), is_applied, "{fault:?}");
        }

        let second = create(None);
        assert_eq!((second.status, second.is_replay()), (201, is_applied), "{fault:?}: {second:?}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_with_a_wrong_clock_does_not_call_a_token_invalid() {
    let fixture = Fixture::new();
    let backend = FaultyBackend { registry: fixture.backend.clone(), fault: Arc::default() };
    let server = Server::with_backend(&fixture, backend.clone());

    for (fault, status) in [(Some(Fault::WrongClock), 503), (None, 200)] {
        *backend.fault.lock() = fault;
        let response = server.send("alpha", "GET /domains", &serde_json::Value::Null);
        assert_eq!(response.status, status, "{response:?}");
    }
}
