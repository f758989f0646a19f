//! One turn of each load.

use super::{
    Figure,
    version::{FIRST_EDGE, Version, block_on},
};
use crate::{
    clients::{
        PublicTarget,
        epp::{Accounts, SharedObjects},
        rdap::Rdap,
    },
    endpoints::{DAS, RDAP},
    load::{self, LoadPlan, Measurement, Recorder, ResponseKind, Target},
    load_subcommands::BenchResult,
    name_generator::Population,
    national::site::unique_label,
    process_stats::Processes,
    real_registry,
    seed_domains::{Seeds, seed},
    world,
};
use ::tests::epp_session::Session;
use std::{
    error::Error,
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
        mpsc,
    },
    thread::{self, sleep},
    time::{Duration, Instant},
};

const CONNECTIONS: u32 = 32;
/// Of a load at a steady rate.
const PACED_CONNECTIONS: u32 = 4;
const WARM_UP_S: f64 = 0.3;
/// The write budget that `init` sets.
const BUDGET_PER_S: u32 = 20;
const OTHERS_CREATES_PER_S: u32 = 200;
const LAG_CREATES_PER_S: u32 = 50;

/// The most domains whose public rows each have a copy of the same contact.
const FLIPPED_DOMAINS: u64 = 500;
/// The registrant of the names that `bench seed --thick` gives alpha.
const FLIPPED_CONTACT: &str = "b-alpha-r";

/// `rate`: operations a second, or else as many as the server takes.
async fn measure(target: impl Target, seconds: u32, rate: Option<u32>) -> Result<Recorder, Box<dyn Error>> {
    let plan = LoadPlan {
        connections: if rate.is_some() { PACED_CONNECTIONS } else { CONNECTIONS },
        seconds: seconds.into(),
        warm_up: WARM_UP_S,
        rate: rate.map(f64::from),
        threads: Some(1),
    };
    let Measurement { record, .. } = load::run(Arc::new(target), &plan, &Processes::default()).await?;

    // A name that is not found would be answered faster.
    let has_misses = record.responses().contains_key(&ResponseKind::Code(404));
    if has_misses || record.failures() > 0 || record.good() == 0 {
        return Err(format!("the load has failed: {:?}", record.responses()).into());
    }
    Ok(record)
}

fn per_second(record: &Recorder) -> f64 {
    record.good() as f64 / record.measured().as_secs_f64()
}

impl Version {
    pub fn prepare_loads(&mut self) -> BenchResult {
        let dev = &self.site.dev;
        let mut flipping = Accounts { registrars: 3 }.list();
        let others = flipping.split_off(1);
        block_on(seed(&dev.endpoints, Seeds { names: FLIPPED_DOMAINS, thick: true, own: false }, flipping))?;

        // At the default size, these are as many as in `bench pair`.
        let names = self.site.population.names;
        let objects = SharedObjects { contacts: names / 25, hosts: names / 250 };
        self.creates = Some(block_on(real_registry::prepare(dev, others, objects))?);
        self.wait_for_edges()
    }

    async fn create(&self, seconds: u32, rate: Option<u32>) -> Result<Recorder, Box<dyn Error>> {
        measure(self.creates.clone().ok_or("the loads are not prepared")?, seconds, rate).await
    }

    pub fn create_rate(&self, seconds: u32) -> Figure {
        let record = block_on(self.create(seconds, None))?;
        // An edge that still catches up would slow the other version's turn.
        self.wait_for_edges()?;
        Ok(per_second(&record))
    }

    pub fn rdap_rate(&self, seconds: u32) -> Figure {
        let at = self.site.dev.endpoints.node(FIRST_EDGE, RDAP)?;
        let population = Population { names: self.site.population.names, zipf: None, free: 0.0 };
        let queries = measure(Rdap::plain(PublicTarget::new(vec![at], &population, "land")), seconds, None);
        let writes = self.create(seconds, Some(BUDGET_PER_S));

        let (record, _) = block_on(futures_util::future::try_join(queries, writes))?;
        Ok(per_second(&record))
    }

    /// From the acknowledgement of a create until DAS at an edge has the name.
    pub fn lag_ms(&self, seconds: u32) -> Figure {
        let at = self.site.dev.endpoints.node(FIRST_EDGE, DAS)?;
        let mut session = self.site.session("gamma")?;
        let (sender, names) = mpsc::channel();
        let watcher = thread::spawn(move || world::watch(at, &names));

        for _ in 0..seconds * LAG_CREATES_PER_S {
            let name = format!("{}.example", unique_label());
            session.register(&name);
            // A watcher that has ended reports its error below.
            drop(sender.send((name, Instant::now())));
            sleep(Duration::from_secs(1) / LAG_CREATES_PER_S);
        }
        drop(sender);
        Ok(watcher.join().map_err(|_| "a thread panicked")??.percentiles().p50_ms)
    }

    /// The p99 of other registrars' creates while one flips a contact, relative to that just before.
    pub fn slowdown_by_flips(&mut self, seconds: u32) -> Figure {
        let snapshots_before = self.snapshots()?;
        let session = self.site.session("alpha")?;
        let others = || block_on(self.create(seconds, Some(OTHERS_CREATES_PER_S)));
        let quiet = others()?;

        let is_done = AtomicBool::new(false);
        let (busy, flipped) = thread::scope(|scope| {
            let flips = scope.spawn(|| flip_until(session, &is_done));
            let busy = others();
            is_done.store(true, Ordering::Relaxed);
            (busy, flips.join())
        });
        flipped.map_err(|_| "a thread panicked")??;

        self.wait_for_edges()?;
        self.snapshots_during_flips += self.snapshots()? - snapshots_before;
        Ok(busy?.quantile_ms(0.99) / quiet.quantile_ms(0.99))
    }
}

/// Changes the contact's country, which is public, as often as the write budget allows.
fn flip_until(mut session: Session, is_done: &AtomicBool) -> io::Result<()> {
    for country in ["DE", "NL"].into_iter().cycle().take_while(|_| !is_done.load(Ordering::Relaxed)) {
        let sent = Instant::now();
        let response = session.command(&format!(
            "<update><update xmlns=\"urn:ietf:params:xml:ns:contact-1.0\"><id>{FLIPPED_CONTACT}</id><chg>\
             <postalInfo type=\"int\"><addr><city>Town</city><cc>{country}</cc></addr></postalInfo>\
             </chg></update></update>"
        ))?;
        if response.code != 1000 {
            return Err(io::Error::other(format!("the update of the contact: {}", response.xml)));
        }
        sleep((Duration::from_secs(1) / BUDGET_PER_S).saturating_sub(sent.elapsed()));
    }
    Ok(())
}
