//! Measures when the EPP sessions of a killed leader are logged in again at the other voters.

use crate::{
    clients::{
        epp::{Account, Session},
        insecure_tls::Connector,
    },
    dev_cluster::DevCluster,
    endpoints::EPP,
    failover::{kill_leader, percentile},
};
use futures_util::future::try_join_all;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde::Serialize;
use std::{
    cell::Cell,
    collections::BTreeMap,
    error::Error,
    io,
    net::{Ipv4Addr, SocketAddr},
    time::{Duration, Instant},
};
use tokio::time::{sleep, timeout};

/// Each connects from its own network on loopback.
pub const REGISTRARS: u16 = 60;
/// How long all sessions of a node may take to log in.
const TIMEOUT: Duration = Duration::from_secs(120);
/// Pause before a refused login is repeated.
const RETRY: Duration = Duration::from_millis(100);

/// One killed leader. Times are in ms, until the last of its sessions.
#[derive(Debug, Serialize)]
pub struct Round {
    /// For as many connections to the other voters, without a login.
    tls_and_greeting_ms: u64,
    /// From the first broken connection.
    logged_in_ms: u64,
    /// The same sessions at the killed node, once it runs again.
    logged_in_after_restart_ms: u64,
    hashes_after_restart: u64,
    /// Responses other than 1000, in the whole round.
    refused_logins: u64,
}

struct Registrars {
    tls: Connector,
    accounts: Vec<Account>,
    /// For each node.
    sessions: usize,
    refused_logins: Cell<u64>,
}

/// Keeps `sessions` idle sessions at each node, and kills the leader in each round.
///
/// # Errors
/// A connection fails, or the sessions don't return.
pub async fn measure(
    dev: &DevCluster,
    accounts: Vec<Account>,
    sessions: usize,
    rounds: u16,
) -> Result<Vec<Round>, Box<dyn Error>> {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum })?;
    let tls = Connector::new()?.without_resumption();
    let registrars = Registrars { tls, accounts, sessions, refused_logins: Cell::new(0) };

    let addresses = dev.endpoints.addresses(EPP).await?;
    let mut open = BTreeMap::new();
    for address in &addresses {
        open.insert(*address, registrars.log_in_all(*address).await?);
    }

    let mut measured = Vec::new();
    for round in 1..=rounds {
        eprintln!("logins: round {round} of {rounds}");
        let leader_index = usize::from(dev.endpoints.leader().await?) - 1;
        let leader = addresses[leader_index];
        let others: Vec<SocketAddr> = addresses.iter().copied().filter(|other| *other != leader).collect();
        let other = |number: usize| others[number % others.len()];

        let started = Instant::now();
        let greeted =
            try_join_all((0..sessions).map(|number| registrars.connect(number, other(number)))).await?;
        let tls_and_greeting_ms = ms_since(started);
        drop(greeted);

        let dying = open.remove(&leader).unwrap_or_default();
        let (killed, moved) =
            tokio::join!(kill_leader(dev), timeout(TIMEOUT, registrars.reconnect(dying, &other)));
        killed?;
        let logged_in_ms = moved??;

        let started = Instant::now();
        open.insert(leader, registrars.log_in_all(leader).await?);
        let logged_in_after_restart_ms = ms_since(started);
        let hashes = dev.endpoints.metric("namingo_epp_login_hashes_total").await?;
        measured.push(Round {
            tls_and_greeting_ms,
            logged_in_ms,
            logged_in_after_restart_ms,
            hashes_after_restart: *hashes.get(leader_index).ok_or("the nodes don't count their hashes")?
                as u64,
            refused_logins: registrars.refused_logins.take(),
        });
    }
    Ok(measured)
}

impl Registrars {
    async fn connect(&self, number: usize, at: SocketAddr) -> io::Result<Session> {
        let network = (number % self.accounts.len()) as u8;
        Session::greeted(self.tls.open_from(Ipv4Addr::new(127, 1, network, 1), at).await?).await
    }

    async fn log_in(&self, number: usize, at: SocketAddr) -> io::Result<Session> {
        loop {
            let mut session = self.connect(number, at).await?;
            if session.login(&self.accounts[number % self.accounts.len()]).await? == 1000 {
                return Ok(session);
            }
            self.refused_logins.update(|count| count + 1);
            sleep(RETRY).await;
        }
    }

    async fn log_in_all(&self, at: SocketAddr) -> io::Result<Vec<Session>> {
        timeout(TIMEOUT, try_join_all((0..self.sessions).map(|number| self.log_in(number, at)))).await?
    }

    /// Logs in at another node as soon as a session breaks. Returns the time from the first break to the last login.
    async fn reconnect(
        &self,
        sessions: Vec<Session>,
        other: &impl Fn(usize) -> SocketAddr,
    ) -> io::Result<u64> {
        let reconnect = async |(number, session): (usize, Session)| {
            session.closed().await;
            let broken = Instant::now();
            Ok::<_, io::Error>((broken, self.log_in(number, other(number)).await?))
        };
        let moved = try_join_all(sessions.into_iter().enumerate().map(reconnect)).await?;
        Ok(moved.iter().map(|(broken, _)| *broken).min().map_or(0, ms_since))
    }
}

fn ms_since(start: Instant) -> u64 {
    start.elapsed().as_millis() as u64
}

pub fn print(rounds: &[Round], sessions: usize) {
    let row = |what: &str, unit: &str, figure: fn(&Round) -> u64| {
        let figures: Vec<u64> = rounds.iter().map(figure).collect();
        println!(
            "  {what:<34}  median {}{unit}, most {}{unit}",
            percentile(&figures, 50),
            percentile(&figures, 100)
        );
    };
    println!(
        "Time until all {sessions} sessions of the killed leader are back, from {REGISTRARS} registrars"
    );
    row("TLS and the greeting alone", " ms", |round| round.tls_and_greeting_ms);
    row("logged in at the other voters", " ms", |round| round.logged_in_ms);
    row("logged in at the restarted node", " ms", |round| round.logged_in_after_restart_ms);
    row("hashes at the restarted node", "", |round| round.hashes_after_restart);
    row("refused logins", "", |round| round.refused_logins);
}
