//! How far edges are behind, and what they cost the leader.

use super::{LEADER, Row, Rows, VOTER, WORLD, creates, start};
use crate::{latency_percentiles::Samples, load::LoadPlan};
use std::{
    error::Error,
    io::{self, BufRead, BufReader, Write},
    net::TcpStream,
    sync::mpsc,
    thread::{self, sleep},
    time::{Duration, Instant},
};
use tests::wan::{DAS, Link, TLD, WanCluster};

/// Enough for the rates below, at 100 ms a create.
const SESSIONS: u32 = 20;
const LAG_CREATES_PER_S: u32 = 50;
const COST_CREATES_PER_S: f64 = 100.0;
const EDGES: usize = 20;
const POLL_INTERVAL: Duration = Duration::from_millis(2);
const LAG_MAX: Duration = Duration::from_secs(30);

pub fn lag(seconds: u32) -> Rows {
    let cluster = start(&WORLD)?;
    let mut channels = Vec::new();
    let mut watchers = Vec::new();
    for (node, (_, link)) in (1..).zip(WORLD).filter(|(_, (role, _))| *role == "edge") {
        let at = cluster.wan.at(node, DAS);
        let (sender, names) = mpsc::channel();
        channels.push(sender);
        watchers.push((link, cluster.wan.inside(node, || thread::spawn(move || watch(at, &names)))));
    }

    let sessions: Vec<_> = (0..SESSIONS).map(|_| cluster.session(LEADER)).collect();
    let began = Instant::now();
    thread::scope(|scope| {
        for (first, mut session) in (0..).zip(sessions) {
            let channels = &channels;
            scope.spawn(move || {
                for number in (first..seconds * LAG_CREATES_PER_S).step_by(SESSIONS as usize) {
                    sleep(
                        (Duration::from_secs(number.into()) / LAG_CREATES_PER_S)
                            .saturating_sub(began.elapsed()),
                    );
                    let name = format!("lag-{number}.{TLD}");
                    session.register(&name);
                    // A watcher that has ended reports its error below.
                    channels.iter().for_each(|channel| drop(channel.send((name.clone(), Instant::now()))));
                }
            });
        }
    });
    drop(channels);

    let mut rows = Vec::new();
    for (link, watcher) in watchers {
        rows.push(Row {
            what: format!("lag of an edge at {link}, p99 (ms)"),
            value: watcher.join().map_err(|_| "a thread panicked")??.percentiles().p99_ms,
            against: "half its round trip",
            reference: link.round_trip_ms as f64 / 2.0,
        });
    }
    Ok(rows)
}

/// Asks DAS for each acknowledged name until it is registered.
pub fn watch(at: std::net::SocketAddr, names: &mpsc::Receiver<(String, Instant)>) -> io::Result<Samples> {
    let mut names = names.iter().peekable();
    // The server would close a connection that waits for the logins.
    names.peek();
    let mut stream = TcpStream::connect(at)?;
    stream.set_read_timeout(Some(LAG_MAX))?;
    let mut responses = BufReader::new(stream.try_clone()?).lines();

    let mut lags = Samples::default();
    for (name, acknowledged) in names {
        loop {
            stream.write_all(format!("{name}\n").as_bytes())?;
            if responses.next().ok_or(io::ErrorKind::UnexpectedEof)??.contains("registered") {
                break;
            }
            if acknowledged.elapsed() > LAG_MAX {
                return Err(io::Error::other(format!("{name} has not reached {at}")));
            }
            sleep(POLL_INTERVAL);
        }
        lags.push(acknowledged.elapsed());
    }
    Ok(lags)
}

/// The leader's processor time for a create, in microseconds.
fn leader_time(cluster: &WanCluster, seconds: u32) -> Result<f64, Box<dyn Error>> {
    let plan = LoadPlan { rate: Some(COST_CREATES_PER_S), ..creates::plan(SESSIONS, seconds) };
    let measured = creates::create(cluster, LEADER, &plan)?;
    let time = measured.served.ok_or("the leader's processor time can't be read")?;
    Ok(time.as_secs_f64() * 1e6 / measured.record.good() as f64)
}

pub fn cost(seconds: u32) -> Rows {
    let reference = leader_time(&start(&[VOTER; 3])?, seconds)?;

    let edges = [150, 300, 600].into_iter().cycle().take(EDGES).map(|ms| ("edge", Link::away(ms)));
    let cluster = start(&Vec::from_iter([VOTER; 3].into_iter().chain(edges)))?;
    let value = leader_time(&cluster, seconds)?;
    let what = format!("leader's processor time for a create, {EDGES} edges (µs)");
    Ok(vec![Row { what, value, against: "that without edges", reference }])
}
