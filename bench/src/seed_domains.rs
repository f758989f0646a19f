//! Registers names over EPP as fast as the registry accepts them. Skips existing names, so that seeding can be repeated
//! or extended.

use crate::{
    clients::{
        das,
        epp::{Account, Accounts, Epp, EppWorkload, Frame, create_own},
    },
    endpoints::{DAS, EPP, Endpoints},
    name_generator::{Label, label},
    report::grouped,
};
use std::{
    error::Error,
    io,
    sync::{
        Arc,
        atomic::{AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{task::JoinSet, time};

/// Simultaneous sessions.
const SESSIONS: usize = 128;
/// Time between two progress messages.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

/// Which names to register.
#[derive(Clone, Copy, Debug, clap::Args)]
pub struct Seeds {
    /// Total number of names
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..=1 << 32))]
    pub names: u64,
    /// Register names in .test with three contacts and two name servers, instead of .example without any
    #[arg(long)]
    pub thick: bool,
    /// Give each name its own contact and name server, instead of shared ones
    #[arg(long, requires = "thick")]
    pub own: bool,
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    seeds: Seeds,
    #[command(flatten)]
    place: Endpoints,
    #[command(flatten)]
    accounts: Accounts,
}

impl Settings {
    /// Seeds a running registry.
    ///
    /// # Errors
    /// A name can't be registered.
    pub async fn run(self) -> Result<(), Box<dyn Error>> {
        let created = seed(&self.place, self.seeds, self.accounts.list()).await?;
        println!("{} names, {} of them new", grouped(self.seeds.names), grouped(created));
        Ok(())
    }
}

/// Registers the missing names and returns their number.
///
/// # Errors
/// The connection fails, or a create is refused for another reason than that the object exists.
pub async fn seed(
    endpoints: &Endpoints,
    seeds: Seeds,
    accounts: Vec<Account>,
) -> Result<u64, Box<dyn Error>> {
    let epp = Epp::new(endpoints.addresses(EPP).await?, accounts, seeds.thick, &EppWorkload::Create)?;
    let epp = Arc::new(epp);
    epp.create_fixtures().await?;

    let missing = missing_labels(endpoints, epp.tld(), seeds.names).await?;
    create(epp, missing.into(), seeds.own).await
}

/// Registers these labels and returns their number. With `own`, each gets a contact and a name server.
///
/// # Errors
/// As [`seed`].
pub async fn create(epp: Arc<Epp>, labels: Arc<[Label]>, own: bool) -> Result<u64, Box<dyn Error>> {
    let work = Arc::new(Missing { labels, next: AtomicUsize::new(0), done: AtomicU64::new(0) });
    let mut sessions = JoinSet::new();
    for number in 0..SESSIONS.min(work.labels.len()) {
        let creates = if own {
            create_own(epp.account_number(number)).to_vec()
        } else {
            vec![epp.create_frame(number)]
        };
        sessions.spawn(fill(epp.clone(), work.clone(), number, creates));
    }

    let started = Instant::now();
    let mut progress = time::interval(PROGRESS_INTERVAL);
    progress.tick().await;
    loop {
        tokio::select! {
            ended = sessions.join_next() => match ended {
                Some(ended) => ended??,
                None => return Ok(work.done.load(Ordering::Relaxed)),
            },
            _ = progress.tick() => work.log_progress(started),
        }
    }
}

/// Those of the first `names` labels that are not registered in a TLD.
///
/// # Errors
/// DAS doesn't answer.
pub async fn missing_labels(
    endpoints: &Endpoints,
    tld: &'static str,
    names: u64,
) -> Result<Vec<Label>, Box<dyn Error>> {
    let labels: Vec<Label> = (0..names).map(label).collect();
    let das = endpoints.node(1, DAS)?;
    let free = das::find_available(das, tld, &labels).await.map_err(|e| format!("DAS at {das}: {e}"))?;
    Ok(free.into_iter().map(|position| labels[position]).collect())
}

struct Missing {
    labels: Arc<[Label]>,
    next: AtomicUsize,
    done: AtomicU64,
}

impl Missing {
    fn log_progress(&self, started: Instant) {
        let done = self.done.load(Ordering::Relaxed);
        let rate = done as f64 / started.elapsed().as_secs_f64();
        let of = grouped(self.labels.len() as u64);
        eprintln!("seeding: {} of {of} names, {} a second", grouped(done), grouped(rate as u64));
    }
}

/// The work of one session: sends these creates for each label, in order.
async fn fill(epp: Arc<Epp>, work: Arc<Missing>, number: usize, mut creates: Vec<Frame>) -> io::Result<()> {
    let mut session = epp.session(number).await?;
    while let Some(label) = work.labels.get(work.next.fetch_add(1, Ordering::Relaxed)) {
        for create in &mut creates {
            session.create_with_retries(create.with_label(label)).await?;
        }
        work.done.fetch_add(1, Ordering::Relaxed);
    }
    Ok(())
}
