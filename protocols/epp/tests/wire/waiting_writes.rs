//! What a connection does while its write waits for the budget. The clock is paused.

use std::time::Duration;

use epp::frame::FrameStream;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, Timestamp, Unavailable, WriteClient,
};
use storage::View;
use tokio::time::timeout;

use crate::harness::{LONG, TestServer, login, name, object, thin};

/// Every write waits for five seconds.
#[derive(Clone)]
struct ThrottledBackend(Standalone);

impl Backend for ThrottledBackend {
    fn now(&self) -> Timestamp {
        self.0.now()
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        self.0.view(freshness).await
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        mut client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let hang_up = client.hang_up.take().expect("the session watches its connection");
        if timeout(Duration::from_secs(5), hang_up).await.is_ok() {
            return Err(Unavailable::OverBudget { retry_after_s: 5 });
        }
        self.0.submit_for(command, by, svtrid, client).await
    }
}

/// Sends a login and these frames at once. Returns the result codes of the frames that are answered.
async fn pipeline(frames: &[String], hangs_up: bool) -> Vec<String> {
    let server = TestServer::new().with_backend(ThrottledBackend);
    let (near, _trigger, _served) = server.pipe(None);
    let mut stream = FrameStream::new(near, 1 << 20, LONG);
    stream.recv().await.unwrap();
    stream.send(login("alpha", "alpha-secret").into_bytes()).await.unwrap();
    stream.recv().await.unwrap();

    for frame in frames {
        stream.send(frame.clone().into_bytes()).await.unwrap();
    }
    if hangs_up {
        stream.close().await;
    }

    let mut codes = Vec::new();
    while codes.len() < frames.len()
        && let Some(response) = stream.recv().await.unwrap()
    {
        codes.push(String::from_utf8_lossy(response).split_once("code=\"").unwrap().1[..4].to_owned());
    }
    codes
}

fn info(domain: &str) -> String {
    object("info", "domain", &name(domain))
}

#[tokio::test(start_paused = true)]
async fn a_hang_up_behind_pipelined_commands_drops_them_with_the_waiting_write() {
    let frames = [info("a.example"), thin("a.example"), thin("b.example"), info("a.example")];
    assert_eq!(pipeline(&frames, true).await, ["2303", "2400"]);
}

#[tokio::test(start_paused = true)]
async fn commands_that_arrive_during_the_wait_are_answered_in_order() {
    // The server reads only a part of this one ahead.
    let long = thin("b.example").replace("<command>", &format!("<!--{}--><command>", "x".repeat(100_000)));
    let frames = [thin("a.example"), info("b.example"), long, info("b.example"), thin("a.example")];
    assert_eq!(pipeline(&frames, false).await, ["1000", "2303", "1000", "1000", "2302"]);
}
