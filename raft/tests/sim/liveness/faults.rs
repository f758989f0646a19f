//! The lasting faults of a voter.

use crate::{
    deterministic_runtime::{Seeded, Sim},
    shared_run_state::{Shape, World},
    simulated_connections::{Ending, Link},
};
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use std::{sync::Arc, time::Duration};
use test_support::Rng;
use tokio::task::JoinHandle;

const FLAP_PERIOD_MIN_MS: u64 = 300;

#[derive(Clone, Debug)]
pub enum Fault {
    /// Every sync takes this long.
    SlowSyncs {
        ms: u64,
    },
    UnevenSyncs {
        max_ms: u64,
    },
    HungLog,
    HungFlush,
    SlowApplies {
        ms: u64,
    },
    HungApplies,
    /// Packets vanish in these directions.
    Cut(Vec<Link>),
    /// Connections that are opened in these directions are refused.
    Refused(Vec<Link>),
    LosesLarge(Vec<Link>),
    /// With the bytes a second of each direction.
    Thin(Vec<(Link, u64)>),
    Flaps {
        links: Vec<Link>,
        is_refused: bool,
        period_max_ms: u64,
    },
    Dead(Ending),
}

impl Fault {
    /// All values of [`Fault::kind`].
    pub const KINDS: [&str; 13] = [
        "slow syncs",
        "uneven syncs",
        "hung log",
        "hung flush",
        "slow applies",
        "hung applies",
        "one-way cut",
        "two-way cut",
        "refused connections",
        "lost large messages",
        "thin links",
        "flapping links",
        "dead",
    ];

    pub fn kind(&self) -> &'static str {
        match self {
            Fault::SlowSyncs { .. } => "slow syncs",
            Fault::UnevenSyncs { .. } => "uneven syncs",
            Fault::HungLog => "hung log",
            Fault::HungFlush => "hung flush",
            Fault::SlowApplies { .. } => "slow applies",
            Fault::HungApplies => "hung applies",
            Fault::Cut(links) if links.iter().all(|(from, to)| links.contains(&(*to, *from))) => {
                "two-way cut"
            }
            Fault::Cut(_) => "one-way cut",
            Fault::Refused(_) => "refused connections",
            Fault::LosesLarge(_) => "lost large messages",
            Fault::Thin(_) => "thin links",
            Fault::Flaps { .. } => "flapping links",
            Fault::Dead(_) => "dead",
        }
    }

    /// A fault of the voter `id`, or of its links.
    pub fn random(rng: &mut Rng, shape: Shape, id: u64) -> Fault {
        Fault::random_among(rng, shape.voters, shape.nodes, id)
    }

    /// A fault of links hits at least the link to one of `voters`.
    pub fn random_among(rng: &mut Rng, voters: &[u64], nodes: &[u64], id: u64) -> Fault {
        let links = random_links(rng, voters, nodes, id);
        let slowness_ms = rng.pick(&[300, 1_000, 4_000]).unwrap();
        let ms = rng.between(slowness_ms / 4, slowness_ms);
        match rng.below(24) {
            0..2 => Fault::SlowSyncs { ms },
            2 => Fault::UnevenSyncs { max_ms: slowness_ms },
            3..5 => Fault::HungLog,
            5 => Fault::HungFlush,
            6..8 => Fault::SlowApplies { ms },
            8 => Fault::HungApplies,
            9..13 => Fault::Cut(links),
            13..15 => Fault::Refused(links),
            15..18 => Fault::LosesLarge(links),
            18..20 => {
                let rate_max = rng.pick(&[4_000, 20_000, 100_000]).unwrap();
                Fault::Thin(links.into_iter().map(|link| (link, rng.between(2_000, rate_max))).collect())
            }
            20..23 => {
                let period_max_ms = rng.pick(&[1_000, 3_000, 10_000]).unwrap();
                Fault::Flaps { links, is_refused: rng.permille(300), period_max_ms }
            }
            _ => Fault::Dead(rng.pick(&[Ending::Kill, Ending::PowerLoss]).unwrap()),
        }
    }

    /// A random fault of the kind that `NAMINGO_FAULT` names, if that is set.
    pub fn requested(rng: &mut Rng, shape: Shape, id: u64) -> Option<Fault> {
        let kind = std::env::var("NAMINGO_FAULT").ok()?;
        assert!(Fault::KINDS.contains(&kind.as_str()), "NAMINGO_FAULT must be one of {:?}", Fault::KINDS);
        std::iter::repeat_with(|| Fault::random(rng, shape, id)).find(|fault| fault.kind() == kind)
    }

    /// Begins the fault on the machine `id`. If it needs a task, returns that.
    pub fn begin(self, world: &Arc<World>, id: u64) -> Option<JoinHandle<()>> {
        let mut inner = world.lock();
        let machine = inner.machines.get_mut(&id).unwrap();
        match self {
            Fault::SlowSyncs { ms } => machine.sickness.fixed_sync_ms = Some(ms),
            Fault::UnevenSyncs { max_ms } => machine.sync_ms = max_ms,
            Fault::HungLog => machine.sickness.is_log_hung = true,
            Fault::HungFlush => machine.sickness.is_flush_hung = true,
            Fault::SlowApplies { ms } => machine.sickness.apply_ms = ms,
            Fault::HungApplies => machine.sickness.apply_ms = u64::MAX,
            Fault::Cut(links) => inner.network.cut.extend(links),
            Fault::Refused(links) => inner.reject(&links),
            Fault::LosesLarge(links) => inner.network.links.loses_large.extend(links),
            Fault::Thin(rates) => inner.network.links.rates.extend(rates),
            Fault::Flaps { links, is_refused, period_max_ms } => {
                return Some(Seeded::spawn(flap(world.clone(), links, is_refused, period_max_ms)));
            }
            Fault::Dead(ending) => {
                drop(inner);
                world.end_process(id, ending);
            }
        }
        None
    }
}

/// Links between a node and some or all others: outward, inward, both, or a mix.
fn random_links(rng: &mut Rng, voters: &[u64], nodes: &[u64], id: u64) -> Vec<Link> {
    let other_voters: Vec<u64> = voters.iter().copied().filter(|other| *other != id).collect();
    let certain = rng.pick(&other_voters).unwrap();
    let share = rng.pick(&[0, 500, 1000, 1000]).unwrap();
    let is_mixed = rng.permille(150);
    let mut direction = rng.below(3);

    let mut links = Vec::new();
    for &other in nodes {
        if other == id || (other != certain && !rng.permille(share)) {
            continue;
        }
        if is_mixed {
            direction = rng.below(3);
        }
        match direction {
            0 => links.push((id, other)),
            1 => links.push((other, id)),
            _ => links.extend([(id, other), (other, id)]),
        }
    }
    links
}

async fn flap(world: Arc<World>, links: Vec<Link>, is_refused: bool, period_max_ms: u64) {
    let period = || Duration::from_millis(world.lock().rng.between(FLAP_PERIOD_MIN_MS, period_max_ms));
    loop {
        // A link that another fault has taken down must stay down.
        let mut own = links.clone();
        if is_refused {
            own.retain(|link| !world.lock().network.rejected.contains(link));
            world.lock().reject(&own);
            Sim::sleep(period()).await;
            world.lock().network.rejected.retain(|link| !own.contains(link));
        } else {
            own.retain(|link| world.lock().network.cut.insert(*link));
            Sim::sleep(period()).await;
            world.lock().network.cut.retain(|link| !own.contains(link));
        }
        Sim::sleep(period()).await;
    }
}
