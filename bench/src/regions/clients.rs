//! What clients in the regions do and measure.

use super::{
    TLD,
    simulated_wan::{Client, SimulatedWan},
};
use crate::{
    clients::epp::{self, Accounts, Epp, EppWorkload},
    http_client,
    latency_percentiles::{Percentiles, Samples},
    load::{Connection, Responses, Target},
    name_generator,
};
use std::{
    io,
    net::SocketAddr,
    sync::mpsc,
    time::{Duration, Instant},
};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::TcpStream,
    time::{sleep, timeout},
};

/// The result of a client that is still at work.
pub type Watch<T> = Client<T>;

/// Pause between two queries.
const PAUSE: Duration = Duration::from_millis(10);
/// A query without a response after this time counts as unanswered.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Pause between two looks whether a name is there, or a leader.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

fn registrar(at: SocketAddr, work: &EppWorkload) -> io::Result<Epp> {
    Epp::new(vec![at], Accounts { registrars: 1 }.list(), false, work).map_err(io::Error::other)
}

/// Sends commands over one session, one after the other.
///
/// # Errors
/// The connection fails, or a command is refused.
pub fn times(
    wan: &SimulatedWan,
    region: usize,
    at: SocketAddr,
    work: &EppWorkload,
    count: u32,
) -> io::Result<Percentiles> {
    let work = work.clone();
    let client = wan.client(region, move || async move {
        let mut session = registrar(at, &work)?.connect(0).await?;

        let mut responses = Responses::default();
        let mut times = Samples::default();
        for _ in 0..count {
            let started = Instant::now();
            responses.clear();
            session.run_operation(&mut responses).await?;
            times.push(started.elapsed());
            if !responses.any_good() {
                return Err(io::Error::other(format!("a command at {at} was refused")));
            }
        }
        Ok(times.percentiles())
    });

    client.result()
}

/// Creates names in one region, and measures how long after each response an edge in another one knows the name.
///
/// # Errors
/// A connection fails, or a create is refused.
pub fn measure_edge_lag(
    wan: &SimulatedWan,
    from: usize,
    epp: SocketAddr,
    to: usize,
    das: SocketAddr,
    count: u32,
) -> io::Result<Percentiles> {
    let (answered, names) = mpsc::channel::<(String, Instant)>();
    let writer = wan.client(from, move || async move {
        let registrar = registrar(epp, &EppWorkload::Create)?;
        let mut session = registrar.session(0).await?;
        let mut create = registrar.create_frame(0);
        let run = epp::run().wrapping_add(u64::from(das.port()));
        for number in 0..count {
            let label = name_generator::created(run, number.into());
            if session.command(create.with_label(&label)).await? != 1000 {
                return Err(io::Error::other("a create was refused"));
            }
            let name = format!("{}.{TLD}", String::from_utf8_lossy(&label));
            if answered.send((name, Instant::now())).is_err() {
                break;
            }
            // apart from each other, so that no name brings the one before it along
            sleep(Duration::from_millis(400)).await;
        }
        Ok(())
    });

    let reader = wan.client(to, move || async move {
        let mut edge = Das::open(das).await?;
        let mut times = Samples::default();
        for (name, answered) in names {
            while edge.ask(&name).await? != "registered" {
                sleep(POLL_INTERVAL).await;
            }
            times.push(answered.elapsed());
        }
        Ok(times.percentiles())
    });

    writer.result()?;
    reader.result()
}

/// Creates names for a while, and returns the longest time without an acknowledged one.
pub fn write_for(wan: &SimulatedWan, region: usize, at: SocketAddr, length: Duration) -> Client<Duration> {
    wan.client(region, move || async move {
        let until = Instant::now() + length;
        let mut session = registrar(at, &EppWorkload::Create)?.connect(0).await?;
        let mut responses = Responses::default();
        let mut last = Instant::now();
        let mut longest = Duration::ZERO;
        while Instant::now() < until {
            responses.clear();
            session.run_operation(&mut responses).await?;
            if responses.any_good() {
                longest = longest.max(last.elapsed());
                last = Instant::now();
            }
        }
        Ok(longest.max(last.elapsed()))
    })
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Queries {
    pub sent: u64,
    pub unanswered: u64,
}

/// Asks DAS for a name again and again.
pub fn query_for(wan: &SimulatedWan, region: usize, at: SocketAddr, length: Duration) -> Client<Queries> {
    wan.client(region, move || async move {
        let until = Instant::now() + length;
        let mut das = Das::open(at).await?;
        let mut queries = Queries::default();
        while Instant::now() < until {
            queries.sent += 1;
            if !timeout(RESPONSE_TIMEOUT, das.ask("lost.example"))
                .await
                .is_ok_and(|response| response.is_ok())
            {
                queries.unanswered += 1;
                das = Das::open(at).await?;
            }
            sleep(PAUSE).await;
        }
        Ok(queries)
    })
}

/// Measures how long it takes until one of these nodes leads.
pub fn time_to_leader(
    wan: &SimulatedWan,
    region: usize,
    nodes: [SocketAddr; 2],
    limit: Duration,
) -> Client<Duration> {
    wan.client(region, move || async move {
        let started = Instant::now();
        while started.elapsed() < limit {
            for node in nodes {
                let (_, metrics) = http_client::get(node, "/metrics").await?;
                if metrics.contains("\nnamingo_raft_is_leader 1\n") {
                    return Ok(started.elapsed());
                }
            }
            sleep(POLL_INTERVAL).await;
        }
        Err(io::Error::other(format!("nobody leads after {} s", limit.as_secs())))
    })
}

/// A connection to DAS.
struct Das(BufReader<TcpStream>);

impl Das {
    async fn open(at: SocketAddr) -> io::Result<Das> {
        let stream = TcpStream::connect(at).await?;
        stream.set_nodelay(true)?;
        Ok(Das(BufReader::new(stream)))
    }

    async fn ask(&mut self, name: &str) -> io::Result<String> {
        self.0.get_mut().write_all(format!("{name}\n").as_bytes()).await?;
        let mut line = String::new();
        self.0.read_line(&mut line).await?;
        let status = line.trim_end().rsplit(' ').next().unwrap_or_default().to_owned();
        if status.is_empty() { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(status) }
    }
}
