//! Divides a node's memory among its caches, buffers and connections. None of this changes the result of a rule.

use super::{
    file::{ClusterFile, NodeSection},
    limits::LimitsConfig,
    role::ConfiguredRole,
};
use std::ops::RangeInclusive;

const MIB: u64 = 1 << 20;
/// The active memtable, the one that is flushed, the flush's sorted copy, and one that a long reader keeps.
const MEMTABLES: u64 = 4;
/// The tables whose row caches can fill up.
const ROW_CACHES: u64 = 5;
/// With TLS and full buffers.
const CONNECTION_BYTES: u64 = 46 << 10;
/// A client's limit shrinks with the service's, but not below this: a registrar needs several sessions.
const PER_SOURCE_MIN: u32 = 16;
/// The page cache shrinks first, down to this fraction of the memory. The operating system caches the file too.
const PAGE_CACHE_DIVISOR: u64 = 16;

/// What a node takes by its role, in bytes. [`MemoryBudget`] explains most of them.
struct Sizes {
    /// What no setting limits: the program, its threads, shared hosts and contacts, and the jobs' own buffers.
    base: u64,
    memtable: u64,
    log: u64,
    ring: u64,
    row_cache: u64,
    outcomes: u64,
}

impl Sizes {
    const WHOLE_STATE: Sizes = Sizes {
        base: 128 * MIB,
        memtable: 128 * MIB,
        log: 64 * MIB,
        ring: 64 * MIB,
        row_cache: 16 * MIB,
        outcomes: 512 * MIB,
    };
    /// An edge gets a few short rows for a write. It runs no rule, and never leads.
    const PUBLIC_STATE: Sizes =
        Sizes { base: 64 * MIB, memtable: 8 * MIB, log: 8 * MIB, ring: 0, row_cache: MIB, outcomes: 0 };

    fn of(role: ConfiguredRole) -> Sizes {
        match role {
            ConfiguredRole::Voter | ConfiguredRole::Standby => Sizes::WHOLE_STATE,
            ConfiguredRole::Edge => Sizes::PUBLIC_STATE,
        }
    }
}

/// The values of `memory_mib`. The lowest leaves as much to divide as the base takes.
pub(crate) fn memory_mib_range(role: ConfiguredRole) -> RangeInclusive<u32> {
    (2 * Sizes::of(role).base / MIB) as u32..=1 << 20
}

/// The limits of one node. Sizes are in bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemoryBudget {
    /// The page cache of the state file. A snapshot that is being received has a second one.
    pub page_cache: u64,
    /// The size at which a memtable is flushed.
    pub memtable: u64,
    /// Fingerprints for DAS.
    pub fingerprints: u64,
    /// The newest entries of the log. As much again may wait for the disk or for apply.
    pub log: u64,
    /// The newest changes of public rows. It counts without edges too, because one can join while the node runs.
    pub ring: u64,
    /// The writer's cache of one table's rows.
    pub row_cache: u64,
    /// The remembered outcomes of commands, above which a leader lets registrars wait.
    pub outcomes: u64,
    pub limits: LimitsConfig,
}

impl ClusterFile {
    /// The limits of a node: those of this file, lowered until they fit its `memory_mib`.
    pub fn memory_budget(&self, node: u64) -> MemoryBudget {
        let sizes = Sizes::of(self.role_of(node));
        let configured = self.configured_budget(&sizes);
        let Some(section) = self.nodes.get(&node) else { return configured };
        let Some(memory_mib) = section.placement.memory_mib else { return configured };

        let memory = u64::from(memory_mib) * MIB;
        let available = memory.saturating_sub(sizes.base);
        let others = configured.bytes_without_page_cache(section);
        let page_cache = (available.saturating_sub(others) / 2).max(memory / PAGE_CACHE_DIVISOR);
        let page_cache = page_cache.min(configured.page_cache);

        let left = available.saturating_sub(2 * page_cache);
        MemoryBudget { page_cache, ..configured.scaled(left.min(others), others) }
    }

    /// The most memory that a node takes with this file, in MiB.
    pub fn memory_needed_mib(&self, node: u64) -> u64 {
        let budget = self.memory_budget(node);
        let others = self.nodes.get(&node).map_or(0, |section| budget.bytes_without_page_cache(section));
        (Sizes::of(self.role_of(node)).base + 2 * budget.page_cache + others).div_ceil(MIB)
    }

    /// The `memory_mib` that a node needs on a machine of this size, or `None` if it fits already. A quarter is left for
    /// the operating system, its cache of files, and `namingo-admin`.
    pub fn memory_mib_for(&self, node: u64, machine_mib: u64) -> Option<u32> {
        if self.memory_needed_mib(node) <= machine_mib {
            return None;
        }
        let share = u32::try_from(machine_mib / 4 * 3).unwrap_or(u32::MAX);
        let range = memory_mib_range(self.role_of(node));
        Some(share.clamp(*range.start(), *range.end()))
    }

    /// A node that the file lacks counts as a voter.
    fn role_of(&self, node: u64) -> ConfiguredRole {
        self.nodes.get(&node).map_or(ConfiguredRole::Voter, |section| section.role)
    }

    fn configured_budget(&self, sizes: &Sizes) -> MemoryBudget {
        MemoryBudget {
            page_cache: u64::from(self.state_cache_mib) * MIB,
            memtable: sizes.memtable,
            fingerprints: u64::from(self.das_memory_mib) * MIB,
            log: sizes.log,
            ring: sizes.ring,
            row_cache: sizes.row_cache,
            outcomes: sizes.outcomes,
            limits: self.limits.clone(),
        }
    }
}

impl MemoryBudget {
    fn bytes_without_page_cache(&self, section: &NodeSection) -> u64 {
        let limits = &self.limits;
        let connections = section.listeners().map(|(service, _)| match service {
            "epp" | "panel" => limits.epp.service.connections,
            "whois" => limits.whois.connections,
            "das" => limits.das.connections,
            "rdap" | "rdap_https" | "acme_http" => limits.rdap.connections,
            _ => 0,
        });
        let connections: u64 = connections.map(u64::from).sum();
        let frames = section.addresses.epp.map_or(0, |_| u64::from(limits.epp.frames_mib) * MIB);

        let storage = MEMTABLES * self.memtable + 2 * self.log + ROW_CACHES * self.row_cache;
        storage + self.ring + self.fingerprints + self.outcomes + connections * CONNECTION_BYTES + frames
    }

    /// Everything but the page cache, times `part / whole`. `part` is at most `whole`.
    fn scaled(mut self, part: u64, whole: u64) -> MemoryBudget {
        let scale = |value: u64| (u128::from(value) * u128::from(part) / u128::from(whole)) as u64;
        for size in [
            &mut self.memtable,
            &mut self.fingerprints,
            &mut self.log,
            &mut self.ring,
            &mut self.row_cache,
            &mut self.outcomes,
        ] {
            *size = scale(*size);
        }

        let scale_count = |count: u32| (scale(count.into()) as u32).max(1);
        let LimitsConfig { epp, whois, das, rdap, .. } = &mut self.limits;
        epp.frames_mib = scale_count(epp.frames_mib);
        for service in [&mut epp.service, whois, das, rdap] {
            service.connections = scale_count(service.connections);
            let per_source = service.connections_per_source;
            let floor = per_source.min(PER_SOURCE_MIN).min(service.connections);
            service.connections_per_source = scale_count(per_source).max(floor);
        }
        self
    }
}
