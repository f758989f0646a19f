//! Servers with fixed responses. They use the same runtime, TLS and allocator as the product, but look nothing up. So
//! they show what a plain server reaches on this machine.

mod das;
mod http;
mod whois;

use std::{
    error::Error,
    io::{Read, stdin},
    net::SocketAddr,
    thread,
};
use tokio::{net::TcpListener, sync::oneshot};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum ReferenceKind {
    /// Reads a line, sends a response and closes the connection
    Whois,
    /// Answers each line with a line
    Das,
    /// HTTP/1.1 with hyper
    Http,
    /// The same with the product's TLS
    Https,
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    kind: ReferenceKind,
    #[arg(long, default_value = "127.0.0.1:0")]
    listen: SocketAddr,
    /// Length of a response in bytes, for DAS of a line
    #[arg(long)]
    bytes: Option<usize>,
    /// Exit when standard input is closed, so that the server ends with the program that started it
    #[arg(long)]
    attached: bool,
}

/// The text before the address on the first line of output.
pub const LISTENING: &str = "listening on ";

/// Serves until interrupted.
///
/// # Errors
/// The address can't be bound.
pub async fn run(settings: Settings) -> Result<(), Box<dyn Error>> {
    let listener = TcpListener::bind(settings.listen).await?;
    println!("{LISTENING}{}", listener.local_addr()?);
    let (end, ended) = oneshot::channel::<()>();
    if settings.attached {
        thread::spawn(move || {
            // any input, end or error means that it is over
            let _ = stdin().read(&mut [0]);
            drop(end);
        });
        tokio::select! {
            served = serve(settings.kind, listener, settings.bytes) => served,
            _ = ended => Ok(()),
        }
    } else {
        serve(settings.kind, listener, settings.bytes).await
    }
}

/// Accepts connections and answers them.
///
/// # Errors
/// The listener fails, or TLS can't be set up.
pub async fn serve(
    kind: ReferenceKind,
    listener: TcpListener,
    bytes: Option<usize>,
) -> Result<(), Box<dyn Error>> {
    match kind {
        ReferenceKind::Whois => Ok(whois::serve(listener, bytes.unwrap_or(1500)).await?),
        ReferenceKind::Das => Ok(das::serve(listener, bytes.unwrap_or(20)).await?),
        ReferenceKind::Http => Ok(http::serve(listener, bytes.unwrap_or(3000), None).await?),
        ReferenceKind::Https => {
            let tls = http::identity()?.web_config()?;
            Ok(http::serve(listener, bytes.unwrap_or(3000), Some(tls.into())).await?)
        }
    }
}

/// Fills a text up to this length. Longer texts stay as they are.
fn padded(text: &str, bytes: usize, end: &str) -> Vec<u8> {
    let fill = bytes.saturating_sub(text.len() + end.len());
    [text.as_bytes(), &b".".repeat(fill), end.as_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        clients::{PublicTarget, das::Das, rdap::Rdap, whois::Whois},
        load::{self, LoadPlan, ResponseKind, Target},
        name_generator::Population,
        process_stats::Processes,
    };
    use std::sync::Arc;

    fn population() -> Population {
        Population { names: 1000, zipf: Some(0.99), free: 0.0 }
    }

    /// Puts a short load on a reference server in this process. Returns the kind of its answers.
    async fn responses<T: Target>(
        kind: ReferenceKind,
        rate: Option<f64>,
        target: impl FnOnce(Vec<SocketAddr>) -> T,
    ) -> ResponseKind {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addresses = vec![listener.local_addr().unwrap()];
        let server =
            tokio::spawn(async move { serve(kind, listener, None).await.map_err(|e| e.to_string()) });
        let plan = LoadPlan { connections: 4, seconds: 0.5, warm_up: 0.1, rate, threads: Some(2) };
        let measured = load::run(Arc::new(target(addresses)), &plan, &Processes::this()).await.unwrap();
        server.abort();
        let record = &measured.record;
        assert!(record.good() > 0, "{:?}", record.responses());
        assert_eq!(record.failures(), 0, "{:?}", record.responses());
        // unfinished operations at the end have a latency too: one per connection, each with up to 32 queries
        let late = record.operations().checked_sub(record.good());
        assert!(late.is_some_and(|late| late <= u64::from(plan.connections) * 32), "{late:?}");
        assert!(measured.served.is_some());
        *record.responses().keys().next().unwrap()
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn every_reference_answers_its_generator() {
        let public = |addresses| PublicTarget::new(addresses, &population(), "example");
        let found = responses(ReferenceKind::Whois, None, |at| Whois(public(at))).await;
        assert_eq!(found, ResponseKind::Text("found"));
        assert_eq!(
            responses(ReferenceKind::Http, None, |at| Rdap::plain(public(at))).await,
            ResponseKind::Code(200)
        );
        for pipeline in [1, 32] {
            let registered =
                responses(ReferenceKind::Das, None, |at| Das { public: public(at), pipeline }).await;
            assert_eq!(registered, ResponseKind::Text("registered"));
        }
        let https = |at| Rdap::https(public(at)).unwrap();
        assert_eq!(responses(ReferenceKind::Https, Some(100.0), https).await, ResponseKind::Code(200));
    }

    #[test]
    fn answers_have_the_size_that_was_asked_for() {
        assert_eq!(padded("ab", 5, "\n"), b"ab..\n");
        assert_eq!(padded("abcdef", 3, "\n"), b"abcdef\n");
    }
}
