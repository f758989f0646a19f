//! The queries and commands that nodes have answered. Each process keeps running totals, and the leader collects them.
//! The state keeps the highest total of each process, so collecting twice is harmless, and a crash loses only what was
//! not collected yet.

use crate::{
    Command, DomainName, RegistrarId, Timestamp, TldId,
    billing::Purchase,
    domain::{RestoreOp, TransferOp},
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{NODE_COUNTS, TLD},
    },
    tld::{self, NameLocation, TldCache},
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, Record, StorageError};

/// More queries of one kind in a second than any node answers.
const PER_SECOND_MAX: u64 = 1_000_000;
/// How many starts of one node count in a month.
const BOOTS_MAX: usize = 1000;
/// How many totals of one process are read.
const TOTALS_MAX: usize = 50_000;

/// A column of the activity report. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Counter {
    Whois,
    WebWhois,
    Rdap,
    DomainCheck,
    /// The only one that is counted by registrar.
    DomainCreate,
    DomainDelete,
    DomainInfo,
    DomainRenew,
    RestoreReport,
    RestoreRequest,
    DomainTransferApprove,
    DomainTransferCancel,
    DomainTransferQuery,
    DomainTransferReject,
    DomainTransferRequest,
    DomainUpdate,
    HostCheck,
    HostCreate,
    HostDelete,
    HostInfo,
    HostUpdate,
    ContactCheck,
    ContactCreate,
    ContactDelete,
    ContactInfo,
    ContactTransferApprove,
    ContactTransferCancel,
    ContactTransferQuery,
    ContactTransferReject,
    ContactTransferRequest,
    ContactUpdate,
}

impl Counter {
    /// Whether it counts commands about domains, which belong to one TLD.
    pub fn is_about_domains(self) -> bool {
        (Counter::DomainCheck..=Counter::DomainUpdate).contains(&self)
    }

    /// The column of a command. `None`: it is not reported.
    pub fn of(command: &Command) -> Option<Counter> {
        use Counter::*;
        let restore = |op| if op == RestoreOp::Report { RestoreReport } else { RestoreRequest };
        let transfer = |op, [request, approve, reject, cancel]: [Counter; 4]| match op {
            TransferOp::Request => request,
            TransferOp::Approve => approve,
            TransferOp::Reject => reject,
            TransferOp::Cancel => cancel,
        };
        let of_domain =
            [DomainTransferRequest, DomainTransferApprove, DomainTransferReject, DomainTransferCancel];
        let of_contact =
            [ContactTransferRequest, ContactTransferApprove, ContactTransferReject, ContactTransferCancel];

        Some(match command {
            Command::CommandWithTerms(bid) => match &bid.command {
                Purchase::Create(_) => DomainCreate,
                Purchase::Renew(_) => DomainRenew,
                Purchase::Transfer(it) => transfer(it.op, of_domain),
                Purchase::Restore(it) => restore(it.op),
                Purchase::Update(_) => DomainUpdate,
            },
            Command::DomainCreate(_) => DomainCreate,
            Command::DomainDelete(_) => DomainDelete,
            Command::DomainRenew(_) => DomainRenew,
            Command::DomainRestore(it) => restore(it.op),
            Command::DomainTransfer(it) => transfer(it.op, of_domain),
            Command::DomainUpdate(_) => DomainUpdate,
            Command::HostCreate(_) => HostCreate,
            Command::HostDelete(_) => HostDelete,
            Command::HostUpdate(_) => HostUpdate,
            Command::ContactCreate(_) => ContactCreate,
            Command::ContactDelete(_) => ContactDelete,
            Command::ContactTransfer(it) => transfer(it.op, of_contact),
            Command::ContactUpdate(_) => ContactUpdate,
            _ => return None,
        })
    }
}

/// What is counted. [`TldId::NONE`] stands for what belongs to no TLD, and counts in the report of each.
type TotalKey = (Month, TldId, Counter, RegistrarId);

/// How often a process has answered something since it started.
pub type RunningTotal = (TotalKey, u64);

/// The running totals of a process.
#[derive(Debug, Default)]
pub(crate) struct RunningTotals {
    totals: BTreeMap<TotalKey, u64>,
    pub offered: BTreeSet<Counter>,
}

impl RunningTotals {
    pub fn add(&mut self, at: Timestamp, tld: TldId, counter: Counter, registrar: RegistrarId) {
        let registrar = if counter == Counter::DomainCreate { registrar } else { RegistrarId::NONE };
        *self.totals.entry((Month::of(at), tld, counter, registrar)).or_default() += 1;
    }

    /// Those of this month and the one before. Older ones are forgotten.
    pub fn recent(&mut self, now: Timestamp) -> Vec<RunningTotal> {
        for counter in &self.offered {
            self.totals.entry((Month::of(now), TldId::NONE, *counter, RegistrarId::NONE)).or_default();
        }
        self.totals.retain(|(month, ..), _| month.next() >= Month::of(now));
        self.totals.iter().map(|(key, count)| (*key, *count)).collect()
    }
}

impl Counter {
    /// The TLDs in which a query or command about these names counts. One about a domain of no TLD is in no report.
    pub(crate) fn tlds<'n>(self, db: &impl Read, names: impl IntoIterator<Item = &'n str>) -> Vec<TldId> {
        let cache = db.cached(TLD.meta(), TldCache::load).ok();
        let tld_of = |name: &str| match cache.as_ref()?.registrable(name.as_bytes()) {
            Some(found) => Some(found.tld.id),
            None => tld_below(db, name.split_once('.')?.1),
        };
        let mut tlds: Vec<TldId> = names.into_iter().filter_map(tld_of).collect();
        tlds.sort_unstable();
        tlds.dedup();

        let has_no_tld = self > Counter::DomainUpdate || tlds.is_empty() && !self.is_about_domains();
        if has_no_tld { vec![TldId::NONE] } else { tlds }
    }
}

/// The TLD of the names below `parent`. So a name counts even if its first label is malformed.
fn tld_below(db: &impl Read, parent: &str) -> Option<TldId> {
    let name = DomainName::parse(&format!("a.{parent}")).ok()?;
    match tld::locate(db, &name).ok()? {
        NameLocation::Registrable { tld, .. } | NameLocation::Below { tld, .. } => Some(tld.id),
        NameLocation::Foreign | NameLocation::Tld { .. } => None,
    }
}

/// TLD, month, node, and the number of its start.
pub type NodeKey = (TldId, Month, u64, u64);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCounts(BTreeMap<(Counter, RegistrarId), u64>);

impl Record for NodeCounts {}

/// Raises the totals of processes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryCount {
    pub rows: BTreeMap<NodeKey, NodeCounts>,
}

impl QueryCount {
    /// Adds the totals of a process that are higher than the stored ones. Returns how many can't be true: an edge may
    /// have been stolen, and serves no registrars.
    pub fn collect(
        &mut self,
        db: &impl Read,
        now: Timestamp,
        node: u64,
        boot: u64,
        is_edge: bool,
        totals: &[RunningTotal],
    ) -> Result<usize, StorageError> {
        let tlds: Vec<_> = tld::all(db)?.into_iter().map(|(_, tld)| tld.id).chain([TldId::NONE]).collect();
        let mut stored = BTreeMap::new();
        let mut implausible = totals.len().saturating_sub(TOTALS_MAX);
        for &((month, tld, counter, registrar), count) in totals.iter().take(TOTALS_MAX) {
            // clocks differ a little, so a month that has just begun elsewhere waits for the next collection
            if month > Month::of(now) || month.next() < Month::of(now) || !tlds.contains(&tld) {
                continue;
            }

            let key = (tld, month, node, boot);
            if let std::collections::btree_map::Entry::Vacant(vacant) = stored.entry(key) {
                let boots = db.row_keys(&NODE_COUNTS, (tld, month, node, 0)..=(tld, month, node, u64::MAX));
                let has_room = boots.take(BOOTS_MAX).count() < BOOTS_MAX;
                vacant.insert(db.get(&NODE_COUNTS, &key)?.or_else(|| has_room.then(NodeCounts::default)));
            }

            let seconds = (now.0 - month.start().0).unsigned_abs() / 1000 + 1;
            let is_possible = count <= seconds * PER_SECOND_MAX
                && (!is_edge || counter <= Counter::Rdap && registrar == RegistrarId::NONE);
            match stored[&key].as_ref().filter(|_| is_possible) {
                Some(known) if known.0.get(&(counter, registrar)) >= Some(&count) => {}
                Some(_) => _ = self.rows.entry(key).or_default().0.insert((counter, registrar), count),
                None => implausible += 1,
            }
        }

        Ok(implausible)
    }
}

impl Rule for QueryCount {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for (key, totals) in &self.rows {
            let Some(old) = ctx.get(&NODE_COUNTS, key)? else {
                ctx.insert(&NODE_COUNTS, key, totals)?;
                continue;
            };
            let mut new = old.clone();
            for (counted, total) in &totals.0 {
                let highest = new.0.entry(*counted).or_default();
                *highest = (*highest).max(*total);
            }
            ctx.replace(&NODE_COUNTS, key, &old, &new)?;
        }
        Ok(Reply::Ok)
    }
}

/// The sums over all processes, TLDs and registrars.
pub fn registry_totals(db: &impl Read, month: Month) -> Result<BTreeMap<Counter, u64>, StorageError> {
    let mut sums = BTreeMap::<Counter, u64>::new();
    for id in tld::all(db)?.into_iter().map(|(_, tld)| tld.id).chain([TldId::NONE]) {
        for item in db.range(&NODE_COUNTS, (id, month, 0, 0)..=(id, month, u64::MAX, u64::MAX)) {
            for ((counter, _), total) in item?.1.0 {
                let sum = sums.entry(counter).or_default();
                *sum = sum.saturating_add(total);
            }
        }
    }
    Ok(sums)
}

/// The sums over all processes for a TLD, with what belongs to no TLD.
pub fn query_totals(
    db: &impl Read,
    tld: TldId,
    month: Month,
) -> Result<BTreeMap<(Counter, RegistrarId), u64>, StorageError> {
    let mut sums = BTreeMap::<_, u64>::new();
    for id in [TldId::NONE, tld] {
        for item in db.range(&NODE_COUNTS, (id, month, 0, 0)..=(id, month, u64::MAX, u64::MAX)) {
            for (counted, total) in item?.1.0 {
                let sum = sums.entry(counted).or_default();
                *sum = sum.saturating_add(total);
            }
        }
    }
    Ok(sums)
}
