//! Compares random delegations at each server with the published zone. A serial alone doesn't show that a server has the
//! whole zone.

use super::{WatchedZone, ZONES_AT_ONCE, ZoneWatch};
use crate::{
    checks::{
        client::{Client, Data, ParsedRecord, lock},
        signatures::RrSet,
    },
    notify::{SampleMismatch, random_id},
    record_conversion::{WireName, wire_name},
};
use domain::base::{ToName, iana::Rtype};
use futures_util::future::join_all;
use registry::{
    DomainName, Timestamp,
    types::dnssec::Ds,
    view::state_time,
    zone::{self, PublishedZone, ZoneRecords, ZoneTransferKind, soa_serial::is_later},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    net::SocketAddr,
    time::Duration,
};
use storage::{StorageError, Store, View};

/// A server that lacks a tenth of the zone is found in one round with a chance of 96 %.
const SAMPLE: usize = 32;
const NAMES_AT_ONCE: usize = 8;
/// How long a change may take to reach a server whose serial doesn't say which version it has.
const GRACE_MS: i64 = 90_000;
/// A server may get a version from another node before this one has applied it.
const APPLY_DELAY: Duration = Duration::from_secs(2);

/// What one round hands to the next.
#[derive(Clone, Default)]
pub(super) struct SampleMemory {
    /// The zone's serial at earlier times. Only the first may be older than the grace period.
    serials: VecDeque<(Timestamp, u32)>,
    /// Their names are in every sample, so that a report lasts until the server is repaired.
    mismatches: BTreeMap<SocketAddr, SampleMismatch>,
}

impl SampleMemory {
    /// Notes the present serial, and returns one that every server should have by now.
    fn settled_serial(&mut self, zone: &PublishedZone, now: Timestamp) -> Option<u32> {
        if self.serials.back().map(|(_, serial)| *serial) != zone.serial {
            self.serials.extend(zone.serial.map(|serial| (zone.at, serial)));
        }
        let is_settled = |(at, _): &&(Timestamp, u32)| at.plus_ms(GRACE_MS) <= now;
        while self.serials.get(1).filter(is_settled).is_some() {
            self.serials.pop_front();
        }
        self.serials.front().filter(is_settled).map(|(_, serial)| *serial)
    }
}

/// What a server says about a name.
#[derive(PartialEq)]
struct Delegation {
    /// `None`: it also serves the zone below, and answers from that.
    ns: Option<BTreeSet<WireName>>,
    ds: Vec<Ds>,
}

impl Delegation {
    fn matches(&self, records: &ZoneRecords) -> bool {
        let ns: BTreeSet<WireName> = records.ns.iter().map(wire_name).collect();
        let has_same_ds =
            self.ds.len() == records.ds.len() && records.ds.iter().all(|ds| self.ds.contains(ds));
        has_same_ds && self.ns.as_ref().is_none_or(|found| *found == ns)
    }
}

struct Answers {
    at: SocketAddr,
    is_signed: bool,
    /// Its serial before and after the queries.
    serials: (u32, u32),
    delegations: BTreeMap<DomainName, Delegation>,
}

impl ZoneWatch {
    /// Returns the servers whose data is wrong. `done` is called now and then.
    pub async fn compare_samples(
        &self,
        store: &Store,
        done: &(dyn Fn() + Sync),
    ) -> Result<Vec<SampleMismatch>, StorageError> {
        let zones = self.prepare(&store.view())?;
        for some in zones.chunks(ZONES_AT_ONCE) {
            let checks: Vec<_> = some.iter().map(|zone| self.compare_sample(store, zone)).collect();
            join_all(checks).await.into_iter().collect::<Result<(), _>>()?;
            done();
        }

        let mut samples = lock(&self.samples);
        samples.retain(|name, _| zones.iter().any(|zone| zone.name == *name));
        Ok(samples.values().flat_map(|memory| memory.mismatches.values().cloned()).collect())
    }

    async fn compare_sample(&self, store: &Store, zone: &WatchedZone) -> Result<(), StorageError> {
        let servers = self.servers(zone).await;
        let mut memory = lock(&self.samples).get(&zone.name).cloned().unwrap_or_default();
        memory.mismatches.retain(|at, _| servers.contains_key(at));

        let mut names: BTreeSet<DomainName> = memory.mismatches.values().map(|it| it.name.clone()).collect();
        let mut settled = None;
        let view = store.view();
        if !servers.is_empty()
            && let Some(published) = zone::by_name(&view, &zone.name)?
        {
            let mut random_below = |end: usize| usize::from(random_id()) % end;
            names.extend(zone::sample_delegations(&view, &zone.name, &published, SAMPLE, &mut random_below)?);
            settled = memory.settled_serial(&published, state_time(&view));
        }
        drop(view);

        let queries: Vec<_> =
            servers.keys().map(|at| self.client.delegations(*at, &zone.name, &names)).collect();
        for answers in join_all(queries).await.into_iter().flatten() {
            // A public address may be anycast, so that each answer comes from another machine.
            let is_listed = zone.servers.iter().any(|(_, at)| *at == answers.at);
            let comparison = Comparison { zone: &zone.name, answers: &answers, is_listed, settled };
            let Some(wrong) = self.confirmed_wrong_names(store, &comparison).await? else { continue };

            let reported = memory.mismatches.remove(&answers.at).map(|it| it.name);
            if let Some(name) =
                reported.filter(|name| wrong.contains(name)).or_else(|| wrong.first().cloned())
            {
                memory.mismatches.insert(answers.at, comparison.mismatch(name));
            }
        }

        lock(&self.samples).insert(zone.name.clone(), memory);
        Ok(())
    }

    /// Asks again after a while, so that a single stale answer is no fault.
    async fn confirmed_wrong_names(
        &self,
        store: &Store,
        first: &Comparison<'_>,
    ) -> Result<Option<BTreeSet<DomainName>>, StorageError> {
        if first.wrong_names(&store.view())?.is_some_and(|names| names.is_empty()) {
            return Ok(Some(BTreeSet::new()));
        }
        tokio::time::sleep(APPLY_DELAY).await;

        let Some(suspects) = first.wrong_names(&store.view())? else { return Ok(None) };
        let Some(again) = self.client.delegations(first.answers.at, first.zone, &suspects).await else {
            return Ok(None);
        };
        let is_repeated =
            |name: &DomainName| again.delegations.get(name) == first.answers.delegations.get(name);
        Ok(Some(suspects.into_iter().filter(is_repeated).collect()))
    }
}

struct Comparison<'a> {
    zone: &'a DomainName,
    answers: &'a Answers,
    /// Whether a provider lists the server.
    is_listed: bool,
    settled: Option<u32>,
}

impl Comparison<'_> {
    /// The names whose records differ, although the server's version should have them. `None`: that can't be told now.
    fn wrong_names(&self, view: &View) -> Result<Option<BTreeSet<DomainName>>, StorageError> {
        let Some(published) = zone::by_name(view, self.zone)?.filter(|it| !it.is_partial) else {
            return Ok(None);
        };
        let mut wrong = BTreeSet::new();
        for (name, found) in &self.answers.delegations {
            if !found.matches(&zone::records(view, self.zone, &published, name)?) {
                wrong.insert(name.clone());
            }
        }
        if wrong.is_empty() {
            return Ok(Some(wrong));
        }

        // The serial falls if two processes answer at one address, as during a reload.
        let (first, second) = self.answers.serials;
        let (before, after) = if is_later(first, second) { (second, first) } else { (first, second) };
        let version = if self.answers.is_signed {
            self.settled
        } else if published.serial.is_some_and(|own| is_later(after, own)) {
            None
        } else if self.is_listed {
            Some(before)
        } else {
            self.settled.map(|settled| if is_later(before, settled) { settled } else { before })
        };

        match version.map(|serial| published.transfer_kind(view, serial)).transpose()? {
            None | Some(ZoneTransferKind::Full) => return Ok(None),
            Some(ZoneTransferKind::Current) => {}
            Some(ZoneTransferKind::Differences(from)) => {
                for difference in zone::differences(view, &published, from) {
                    for change in difference?.changes {
                        wrong.remove(&change.name);
                    }
                }
            }
        }
        Ok(Some(wrong))
    }

    fn mismatch(&self, name: DomainName) -> SampleMismatch {
        let Answers { at, is_signed, serials, delegations } = self.answers;
        SampleMismatch {
            zone: self.zone.clone(),
            at: *at,
            is_signed: *is_signed,
            serial: serials.1,
            is_missing: delegations.get(&name).and_then(|it| it.ns.as_ref()).is_some_and(BTreeSet::is_empty),
            name,
        }
    }
}

impl Client {
    /// `None`: the server did not answer everything. Other checks report that.
    async fn delegations(
        &self,
        at: SocketAddr,
        zone: &DomainName,
        names: &BTreeSet<DomainName>,
    ) -> Option<Answers> {
        let (before, is_signed) = self.serial(at, zone).await?;
        let mut delegations = BTreeMap::new();
        for some in Vec::from_iter(names).chunks(NAMES_AT_ONCE) {
            let queries: Vec<_> = some.iter().map(|name| self.delegation(at, name)).collect();
            for (name, found) in some.iter().zip(join_all(queries).await) {
                delegations.insert((*name).clone(), found?);
            }
        }
        let (after, _) = self.serial(at, zone).await?;
        Some(Answers { at, is_signed, serials: (before, after), delegations })
    }

    /// The serial, and whether it is signed.
    async fn serial(&self, at: SocketAddr, zone: &DomainName) -> Option<(u32, bool)> {
        let answer = self.ask(at, &wire_name(zone), Rtype::SOA).await.ok()?.answer;
        let serial = answer.iter().find_map(|record| match record.data() {
            Data::Soa(soa) => Some(soa.serial().into_int()),
            _ => None,
        });
        Some((serial?, answer.iter().any(|record| record.rtype() == Rtype::RRSIG)))
    }

    async fn delegation(&self, at: SocketAddr, name: &DomainName) -> Option<Delegation> {
        let name = wire_name(name);
        let servers = |section: &[ParsedRecord]| -> BTreeSet<WireName> {
            let own = section.iter().filter(|record| record.owner().name_eq(&name));
            own.filter_map(|record| match record.data() {
                Data::Ns(ns) => Some(ns.nsdname().to_vec()),
                _ => None,
            })
            .collect()
        };

        // A referral has no authority, which `ask` would refuse.
        let referral = self.query(at, &name, Rtype::NS, false).await.ok().filter(|it| it.is_conclusive())?;
        let ns = servers(&referral.answer).is_empty().then(|| servers(&referral.authority));
        let response = self.ask(at, &name, Rtype::DS).await.ok()?;
        Some(Delegation { ns, ds: RrSet::of(&response.answer, &name, Rtype::DS).ds() })
    }
}
