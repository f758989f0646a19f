//! One connection: reads a query line within its limits, answers it, and closes.

use std::time::{Duration, Instant};

use net::{ClientTimeouts, CloseReason, LineError, LineReader, Partitions, RateLimit, Service, Shutdown};
use registry::{Backend, DomainName, Freshness, RegistrarId, reports::Counter};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    time::timeout,
};
use tracing::{debug, error, warn};

use crate::{
    PartitionContext, WhoisContext,
    query_parser::Query,
    response::{self, WhoisResponse},
    text_format,
};

/// Longest query in bytes, without the line end.
const QUERY_MAX: usize = 1024;
/// How much of an over-long query is read and discarded, in bytes and in time. Closing with unread bytes would reset
/// the connection, and the client could lose the response.
const DISCARD_MAX: u64 = 64 * 1024;
const DISCARD_TIME: Duration = Duration::from_secs(2);

pub(crate) async fn serve_connection<W, B>(
    stream: W,
    partitions: &Partitions<B>,
    context: &WhoisContext,
    rate_limit: &RateLimit,
    timeouts: ClientTimeouts,
    mut shutdown: Shutdown,
) where
    W: AsyncRead + AsyncWrite + Unpin,
    B: Backend,
{
    let mut lines = LineReader::new(stream, QUERY_MAX, timeouts.idle);
    let line = tokio::select! {
        biased;
        // Read first: the query has usually arrived, and then there is no need to register for the shutdown.
        line = lines.next() => line,
        () = shutdown.requested() => return,
    };

    let mut unread = false;
    let WhoisResponse { text, label } = match line {
        Ok(Some(line)) => match rate_limit.take(1) {
            Ok(()) => {
                let started = Instant::now();
                let response = lookup(partitions, context, &line).await;
                context.responses.record_duration(started.elapsed());
                response
            }
            Err(seconds) => WhoisResponse::limited(seconds),
        },
        Ok(None) => return,
        Err(LineError::TooLong(bytes)) => {
            unread = true;
            WhoisResponse::invalid(format!("the query is longer than {bytes} bytes"))
        }
        Err(LineError::Idle) => {
            context.metrics.record_close(Service::Whois, CloseReason::Idle);
            WhoisResponse::invalid("timed out waiting for a complete query line")
        }
        Err(LineError::Io(cause)) => return debug!(%cause, "a query could not be read"),
    };

    context.responses.count(label, 1);
    match timeout(timeouts.write, send(lines.get_mut(), text.as_bytes())).await {
        Ok(Ok(())) => {}
        Ok(Err(cause)) => return debug!(%cause, "a response could not be sent"),
        Err(_) => return context.metrics.record_close(Service::Whois, CloseReason::Stalled),
    }

    // Closing a socket with unread input resets the connection, and the client could lose the response.
    if unread {
        let mut rest = lines.get_mut().take(DISCARD_MAX);
        let _ = timeout(DISCARD_TIME, tokio::io::copy(&mut rest, &mut tokio::io::sink())).await;
    }
}

async fn send(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> std::io::Result<()> {
    stream.write_all(bytes).await?;
    stream.shutdown().await
}

/// Asks the partitions in turn. If none has the object, the first one's answer counts.
async fn lookup(partitions: &Partitions<impl Backend>, context: &WhoisContext, line: &[u8]) -> WhoisResponse {
    let query = match Query::parse(line) {
        Ok(query) => query,
        Err(error) => return WhoisResponse::invalid(error),
    };

    let selection = match &query {
        Query::Any(name) | Query::Domain(name) => partitions.select_domain(name.as_str()),
        Query::NameServer(name) => partitions.select_host(name.as_str()),
        Query::Registrar(_) => partitions.select_all(),
    };

    let mut first = None;
    let mut is_conclusive = selection.is_conclusive;
    for (index, backend) in partitions.backends(selection) {
        match lookup_in(backend, &context.partitions[index], &query).await {
            Some(response) if response.label == "found" => return response,
            Some(response) => first = first.or(Some(response)),
            None => is_conclusive = false,
        }
    }

    if !partitions.is_single()
        && let Query::Any(name) = query
        && let Some((index, backend)) = find_external_host(partitions, &name).await
    {
        let response = lookup_in(backend, &context.partitions[index], &Query::NameServer(name)).await;
        return response.unwrap_or_else(WhoisResponse::unavailable);
    }

    first.filter(|_| is_conclusive).unwrap_or_else(WhoisResponse::unavailable)
}

/// The first partition that has `name` as a host, other than that of its TLD. Those that lack it count no query.
async fn find_external_host<'p, B: Backend>(
    partitions: &'p Partitions<B>,
    name: &DomainName,
) -> Option<(usize, &'p B)> {
    let selection = partitions.select_host(name.as_str());
    let owner = selection.owner?;
    for (index, backend) in partitions.backends(selection) {
        if index != owner
            && let Ok(view) = backend.view(Freshness::Local).await
            && matches!(registry::view::host(&view, name), Ok(Some(_)))
        {
            return Some((index, backend));
        }
    }
    None
}

/// `None` if the state can't be read.
async fn lookup_in(
    backend: &impl Backend,
    context: &PartitionContext,
    query: &Query,
) -> Option<WhoisResponse> {
    let view = match backend.view(Freshness::Local).await {
        Ok(view) => view,
        Err(cause) => {
            warn!(service = "whois", %cause, "the state can't be read");
            return None;
        }
    };
    let name = match query {
        Query::Any(name) | Query::Domain(name) => name.as_str(),
        Query::NameServer(_) | Query::Registrar(_) => "",
    };
    backend.count(&view, Counter::Whois, RegistrarId::NONE, &[name]);
    response::respond(&view, query, context)
        .inspect_err(|stop| error!(service = "whois", %stop, "a query failed because the state is damaged"))
        .ok()
}

impl WhoisResponse {
    fn invalid(reason: impl std::fmt::Display) -> WhoisResponse {
        WhoisResponse { text: text_format::error(&reason), label: "invalid" }
    }

    fn limited(seconds: u64) -> WhoisResponse {
        let reason = format!("{}; try again in {seconds} s", crate::RATE_LIMITED);
        WhoisResponse { text: text_format::error(&reason), label: "limited" }
    }

    fn unavailable() -> WhoisResponse {
        let reason = "the registry can't answer at the moment; try again in a minute";
        WhoisResponse { text: text_format::error(&reason), label: "error" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use net::{Metrics, metrics::exposition};
    use prometheus_client::registry::Registry;
    use registry::{Standalone, Timestamp};
    use std::sync::Arc;
    use tokio::io::{DuplexStream, duplex};

    const TIMEOUTS: ClientTimeouts =
        ClientTimeouts { idle: Duration::from_secs(10), write: Duration::from_secs(30) };

    /// Serves a connection and returns the metrics. The pipe is smaller than a response.
    async fn counted(prepare: impl AsyncFnOnce(&mut DuplexStream)) -> String {
        let (mut client, server) = duplex(64);
        prepare(&mut client).await;
        let mut registry = Registry::default();
        let context = WhoisContext::new(["Terms."], Metrics::register(&mut registry));
        let backend = Partitions::single(Standalone::memory(Arc::new(|| Timestamp(0))));
        let (_trigger, shutdown) = net::shutdown();
        serve_connection(server, &backend, &context, &RateLimit::UNLIMITED, TIMEOUTS, shutdown).await;
        exposition(&registry).unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_does_not_read_its_answer_is_disconnected() {
        let text = counted(async |client| client.write_all(b"a.example\r\n").await.unwrap()).await;
        assert!(text.contains(r#"cut_total{service="whois",reason="stalled"} 1"#), "{text}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_without_a_query_is_disconnected() {
        let text = counted(async |client| client.write_all(b"a.exam").await.unwrap()).await;
        assert!(text.contains(r#"cut_total{service="whois",reason="idle"} 1"#), "{text}");
    }
}
