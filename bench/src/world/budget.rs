//! The advised write budget: what it leaves of a loop, and whether a nightly batch fits into it.

use super::{LEADER, Row, Rows, edges, start};
use crate::{latency_percentiles::Samples, load_subcommands::BenchResult};
use std::{
    error::Error,
    io,
    net::SocketAddr,
    sync::mpsc,
    thread::{self, JoinHandle, sleep},
    time::{Duration, Instant},
};
use tests::{
    epp_session::Session,
    wan::{DAS, EPP, Link, TLD, WanCluster},
};

const VOTER: (&str, Link) = ("voter", Link::away(20));
const THIN_EDGE: (&str, Link) = ("edge", Link::away(150).with_rate(2));
const FOLLOWER: u64 = 2;
const EDGE: u64 = 4;

const PER_SECOND: u32 = 20;
const BURST: u32 = 500;
const RENEWAL_SESSIONS: u32 = 12;
/// It keeps the other registrar within its own budget.
const CREATE_PAUSE: Duration = Duration::from_millis(100);
/// All registrars of a [`WanCluster`] have it.
const PASSWORD: &str = "alpha-secret";
const HOST: &str = "ns.example.net";

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// What to measure
    #[arg(value_enum, default_values = ["loop", "renewals"])]
    parts: Vec<Part>,
    /// How long the loop runs, and the reference without it; the leader is killed halfway
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u32).range(10..=900))]
    seconds: u32,
    /// EPP sessions of the loop, spread over three voters
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=150))]
    sessions: u32,
    /// How many domains are renewed
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(600..=1_000_000))]
    renewals: u32,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Part {
    /// One registrar updates in a loop, while another creates names and an edge follows on 2 Mbit/s
    Loop,
    /// One registrar renews its domains as fast as it may; any error fails the run
    Renewals,
}

impl Settings {
    /// # Errors
    /// This user may not make network namespaces, or a command fails.
    pub fn run(self) -> BenchResult {
        let mut all = Vec::new();
        for part in &self.parts {
            eprintln!("bench: measuring {part:?}");
            let rows = match part {
                Part::Loop => measure_loop(self.sessions, self.seconds),
                Part::Renewals => measure_renewals(self.renewals),
            }?;
            if !self.json {
                rows.iter().for_each(Row::print);
            }
            all.extend(rows);
        }

        if self.json {
            println!("{}", serde_json::to_string_pretty(&all)?);
        }
        Ok(())
    }
}

fn measure_loop(sessions: u32, seconds: u32) -> Rows {
    // The reference has the same length and the same failover, so that only the loop differs.
    let (_, quiet) = run_loop(0, seconds)?;
    let (writes, busy) = run_loop(sessions, seconds)?;

    let compare = |what: &str, figure: fn(&Observation) -> f64| Row {
        what: what.to_owned(),
        value: figure(&busy),
        against: "that without the loop",
        reference: figure(&quiet),
    };
    Ok(vec![
        Row {
            what: format!("writes of {sessions} sessions in {seconds} s, with a failover"),
            value: writes.into(),
            against: "the budget and one burst",
            reference: (PER_SECOND * seconds + BURST).into(),
        },
        compare("another registrar's create, median (ms)", |seen| seen.creates.percentiles().p50_ms),
        compare("another registrar's create, p99 (ms)", |seen| seen.creates.percentiles().p99_ms),
        compare("longest lag of an edge on 2 Mbit/s (ms)", |seen| seen.lags.percentiles().worst_ms),
    ])
}

/// Returns the writes of the loop, and what another registrar has noticed.
fn run_loop(sessions: u32, seconds: u32) -> Result<(u32, Observation), Box<dyn Error>> {
    let length = Duration::from_secs(seconds.into());
    let mut cluster = start(&[VOTER, VOTER, VOTER, THIN_EDGE])?;
    cluster.admin(LEADER, "registrar create beta --name Beta --password-stdin --allow-from-anywhere");
    cluster.session(LEADER).expect(&command("create", "host", HOST, ""), 1000);
    let mut clients = Vec::new();
    for number in 0..sessions {
        let name = format!("loop-{number}.{TLD}");
        let mut session = cluster.session(voter_of(number));
        session.register(&name);
        clients.push((session, name));
    }
    set_budget(&cluster);

    let until = Instant::now() + length;
    let observer = observe(&cluster, until);
    let fallback = cluster.wan.at(FOLLOWER, EPP);
    let spawn = |(session, name): (Session, String)| {
        thread::spawn(move || update_until(session, &name, fallback, until))
    };
    let loops = cluster.wan.inside(LEADER, || Vec::from_iter(clients.into_iter().map(spawn)));

    sleep(length / 2);
    if cluster.raft_metric(LEADER, "is_leader") != 1 {
        return Err("the leader has changed by itself; try again on an idle machine".into());
    }
    cluster.kill(LEADER);
    let writes = loops.into_iter().map(join).sum::<io::Result<u32>>()?;
    Ok((writes, join(observer)?))
}

/// Adds and removes a name server in turns. Returns how many updates succeeded in time.
fn update_until(mut session: Session, name: &str, fallback: SocketAddr, until: Instant) -> io::Result<u32> {
    let mut done = 0;
    for verb in ["add", "rem"].into_iter().cycle() {
        let change = format!(
            "<domain:{verb}><domain:ns><domain:hostObj>{HOST}</domain:hostObj></domain:ns></domain:{verb}>"
        );
        let response = session.command(&command("update", "domain", name, &change));
        if Instant::now() >= until {
            break;
        }
        match response {
            Ok(response) => done += u32::from(response.code == 1000),
            Err(_) => session = log_in(fallback, "alpha")?,
        }
    }
    Ok(done)
}

/// What a registrar that stays within its budget notices.
struct Observation {
    creates: Samples,
    /// From each acknowledgement until the edge has the name.
    lags: Samples,
}

fn observe(cluster: &WanCluster, until: Instant) -> JoinHandle<io::Result<Observation>> {
    let das = cluster.wan.at(EDGE, DAS);
    let epp = cluster.wan.at(FOLLOWER, EPP);
    let (sender, names) = mpsc::channel();
    let watcher = cluster.wan.inside(EDGE, || thread::spawn(move || edges::watch(das, &names)));

    let create_names = move || -> io::Result<Observation> {
        let mut session = log_in(epp, "beta")?;
        let mut creates = Samples::default();
        for number in (0_u32..).take_while(|_| Instant::now() < until) {
            let name = format!("other-{number}.{TLD}");
            let began = Instant::now();
            session.register(&name);
            creates.push(began.elapsed());
            // A watcher that has ended reports its error below.
            drop(sender.send((name, Instant::now())));
            sleep(CREATE_PAUSE);
        }
        drop(sender);
        Ok(Observation { creates, lags: join(watcher)? })
    };
    cluster.wan.inside(FOLLOWER, || thread::spawn(create_names))
}

fn measure_renewals(count: u32) -> Rows {
    let cluster = start(&[VOTER; 3])?;
    let mut creators = Vec::new();
    for first in 0..RENEWAL_SESSIONS {
        let mut session = cluster.session(LEADER);
        let numbers = (first..count).step_by(RENEWAL_SESSIONS as usize);
        creators.push(thread::spawn(move || {
            numbers.map(|number| prepare_renewal(&mut session, number)).collect::<io::Result<Vec<_>>>()
        }));
    }
    let batches = creators.into_iter().map(join).collect::<io::Result<Vec<_>>>()?;
    set_budget(&cluster);

    eprintln!("bench: renewing {count} domains");
    let began = Instant::now();
    let mut renewers = Vec::new();
    for (number, batch) in (0..).zip(batches) {
        let mut session = cluster.session(voter_of(number));
        renewers.push(thread::spawn(move || -> io::Result<()> {
            for renewal in batch {
                session.expect(&renewal, 1000);
            }
            Ok(())
        }));
    }
    renewers.into_iter().try_for_each(join)?;

    Ok(vec![Row {
        what: format!("{count} renewals, none with an error (s)"),
        value: began.elapsed().as_secs_f64(),
        against: "what the budget allows",
        reference: f64::from(count - BURST) / f64::from(PER_SECOND),
    }])
}

/// Registers a name, and returns the command that renews it.
fn prepare_renewal(session: &mut Session, number: u32) -> io::Result<String> {
    let name = format!("renewal-{number}.{TLD}");
    let created = session.create(&name)?;
    let Some((date, _)) = created.text("exDate").and_then(|expiry| expiry.split_once('T')) else {
        return Err(io::Error::other(format!("{name} was not created: {}", created.xml)));
    };
    Ok(command("renew", "domain", &name, &format!("<domain:curExpDate>{date}</domain:curExpDate>")))
}

fn set_budget(cluster: &WanCluster) {
    cluster.admin(
        LEADER,
        &format!("registrar write-budget --max-writes-per-second {PER_SECOND} --write-burst {BURST}"),
    );
}

fn voter_of(session: u32) -> u64 {
    u64::from(session % 3 + 1)
}

fn command(verb: &str, object: &str, name: &str, content: &str) -> String {
    format!(
        "<{verb}><{object}:{verb} xmlns:{object}=\"urn:ietf:params:xml:ns:{object}-1.0\">\
         <{object}:name>{name}</{object}:name>{content}</{object}:{verb}></{verb}>"
    )
}

fn log_in(at: SocketAddr, registrar: &str) -> io::Result<Session> {
    let mut session = Session::try_open(at)?;
    session.login(registrar, PASSWORD);
    Ok(session)
}

fn join<T>(thread: JoinHandle<io::Result<T>>) -> io::Result<T> {
    thread.join().map_err(|_| io::Error::other("a client has failed"))?
}
