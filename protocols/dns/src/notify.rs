//! Watches the providers' servers. The leader notifies each server of a new serial until the server has it (RFC 1996).
//! Every node checks which version the servers have.

mod freshness_probe;
mod messages;
mod secondary_state;
mod udp_sockets;

use crate::{DnsContext, served_zone::ServedZone};
use domain::base::Message;
use freshness_probe::Probes;
use messages::{Request, Response};
use parking_lot::Mutex;
use registry::{
    Backend, DomainName, Freshness,
    engine::tables::{PROVIDER, ZONE},
    repository::restore_hold,
    zone,
};
use secondary_state::{SecondaryState, Target};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{RevisionCache, StorageError, View};
use tokio::time::timeout;
use tracing::debug;
use udp_sockets::Sockets;

/// How often to check which messages are due.
const TICK: Duration = Duration::from_millis(20);
/// The same while no provider has a server, so that an idle node wakes less often.
const IDLE_TICK: Duration = Duration::from_millis(250);
/// Time limit for an answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The state of a provider's server for one zone, as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SecondaryStatus {
    pub zone: DomainName,
    pub provider: String,
    pub at: SocketAddr,
    /// The server's first address, if `at` is an extra one.
    pub extra_address_of: Option<SocketAddr>,
    pub behind_signer: bool,
    /// Whether it serves a signed zone, whose serials are the signer's.
    pub is_signed: bool,
    /// The serial in its last answer.
    pub serial: Option<u32>,
    /// For how long it has not had the newest version; `None`: it has it.
    pub behind: Option<Duration>,
    /// What is wrong with the server.
    pub error: Option<String>,
    /// Whether the last sample has left open if its records are right.
    pub is_unchecked: bool,
}

/// What the last samples showed. Nothing is known about a server that is in neither list.
#[derive(Clone, Debug, Default)]
pub struct SampleResults {
    pub mismatches: Vec<SampleMismatch>,
    /// Each zone with each server that had the whole sample right.
    pub matching: BTreeSet<(DomainName, SocketAddr)>,
}

/// A server whose records for a name differ from the published zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SampleMismatch {
    pub zone: DomainName,
    pub at: SocketAddr,
    pub is_signed: bool,
    pub serial: u32,
    pub name: DomainName,
    /// Whether it has no delegation for the name at all.
    pub is_missing: bool,
}

impl SampleMismatch {
    fn error(&self) -> String {
        let fault = if self.is_missing { "lacks the delegation of" } else { "has wrong records for" };
        format!("it {fault} {}; make it transfer the whole zone again", self.name)
    }

    /// The status of a server that this node doesn't notify.
    fn to_status(&self) -> SecondaryStatus {
        SecondaryStatus {
            zone: self.zone.clone(),
            provider: "-".into(),
            at: self.at,
            extra_address_of: None,
            behind_signer: self.is_signed,
            is_signed: self.is_signed,
            serial: Some(self.serial),
            behind: None,
            error: Some(self.error()),
            is_unchecked: false,
        }
    }
}

/// The state of all providers' servers.
#[derive(Debug, Default)]
pub struct SecondaryMonitor {
    states: Mutex<BTreeMap<Target, SecondaryState>>,
    samples: Mutex<SampleResults>,
}

/// A request that waits for its response.
struct PendingRequest {
    target: Target,
    request: Request,
    /// The right records for a probe.
    expected: zone::ZoneRecords,
    sent: Instant,
    /// The zone's serial when the request was sent.
    serial: u32,
}

impl SecondaryMonitor {
    /// The state of all servers, by zone.
    pub fn statuses(&self) -> Vec<SecondaryStatus> {
        let now = Instant::now();
        let mut all: Vec<_> =
            self.states.lock().iter().filter_map(|(target, state)| state.status(target, now)).collect();

        let samples = self.samples.lock();
        for status in &mut all {
            status.is_unchecked = !samples.matching.contains(&(status.zone.clone(), status.at));
        }
        for mismatch in &samples.mismatches {
            match all.iter_mut().find(|it| it.zone == mismatch.zone && it.at == mismatch.at) {
                Some(status) => {
                    status.error.get_or_insert_with(|| mismatch.error());
                    status.is_unchecked = false;
                }
                None => all.push(mismatch.to_status()),
            }
        }
        all
    }

    pub fn set_samples(&self, samples: SampleResults) {
        *self.samples.lock() = samples;
    }

    fn receive(&self, pending: &PendingRequest, response: Response) {
        if let Some(state) = self.states.lock().get_mut(&pending.target) {
            state.receive(&pending.request, pending.sent, pending.serial, response, Instant::now());
        }
    }

    /// Adds new zones, serials and servers, and removes deleted ones.
    fn sync_targets(&self, view: &View, context: &DnsContext, now: Instant) -> Result<(), StorageError> {
        let mut serials: Vec<(Option<DomainName>, u32)> = Vec::new();
        for (name, found) in zone::all(view)? {
            serials.extend(found.and_then(|zone| zone.serial).map(|serial| (Some(name), serial)));
        }
        let catalog = crate::catalog_name(&context.repository);
        serials.extend(
            ServedZone::find(view, &context.repository, &catalog)?.map(|served| (None, served.serial())),
        );

        let mut states = self.states.lock();
        let mut old = std::mem::take(&mut *states);
        for (provider, found) in zone::providers(view)? {
            // Each address once, although several servers may have the same anycast address.
            let mut addresses = BTreeMap::new();
            for server in &found.secondaries {
                addresses.insert(server.at, server);
                addresses.extend(server.extra_addresses.iter().map(|at| (*at, server)));
            }

            for (at, server) in addresses {
                for (zone, serial) in
                    serials.iter().filter(|(zone, _)| zone.as_ref().is_none_or(|zone| found.serves(zone)))
                {
                    let target = Target { zone: zone.clone(), provider: provider.clone(), at };
                    let mut state = old.remove(&target).unwrap_or_else(|| SecondaryState::new(now));
                    state.behind_signer = server.behind_signer;
                    state.extra_address_of = if at == server.at { None } else { Some(server.at) };
                    state.set_serial(*serial, now);
                    states.insert(target, state);
                }
            }
        }

        Ok(())
    }
}

/// Sends the notifications and queries, and keeps a [`SecondaryMonitor`] up to date.
pub struct Notifier {
    monitor: Arc<SecondaryMonitor>,
    context: Arc<DnsContext>,
    sockets: Sockets,
    pending: HashMap<u16, PendingRequest>,
    tables: RevisionCache<()>,
    revision: Option<u64>,
    was_notifying: bool,
}

impl Notifier {
    /// `source` is the address at which this node serves its zones.
    ///
    /// # Errors
    /// No socket could be opened.
    pub async fn bind(
        monitor: Arc<SecondaryMonitor>,
        context: Arc<DnsContext>,
        source: IpAddr,
    ) -> io::Result<Notifier> {
        let sockets = Sockets::bind(source).await?;
        let tables = RevisionCache::new(&[ZONE.meta(), PROVIDER.meta()], 1);
        Ok(Notifier {
            monitor,
            context,
            sockets,
            pending: HashMap::new(),
            tables,
            revision: None,
            was_notifying: false,
        })
    }

    /// Sends what is due, and receives responses for a moment. Only the leader notifies.
    ///
    /// # Errors
    /// The zones can't be read.
    pub async fn step<B: Backend>(&mut self, backend: &B, is_leader: bool) -> io::Result<()> {
        let view = backend.view(Freshness::Local).await.map_err(io::Error::other)?;
        let messages = self.messages(&view, is_leader).map_err(io::Error::other)?;
        drop(view);
        for (message, target) in messages {
            let sent = self.sockets.send(&message, target.at).await;
            if let Some(state) = self.monitor.states.lock().get_mut(&target) {
                state.has_route = sent.is_ok();
            }
            if let Err(cause) = sent {
                debug!(service = "dns", to = %target.at, %cause, "a message could not be sent");
            }
        }
        self.listen().await;
        Ok(())
    }

    /// The messages to send now.
    fn messages(&mut self, view: &View, is_leader: bool) -> Result<Vec<(Vec<u8>, Target)>, StorageError> {
        let now = Instant::now();
        let context = &self.context;
        let revision = Some(self.tables.revision(view)?);
        if self.revision != revision {
            self.monitor.sync_targets(view, context, now)?;
            self.revision = revision;
        }

        // after a restore, nobody is notified until an operator has checked the registry
        let notifies = is_leader && restore_hold::since(view)?.is_none();
        let begins_to_notify = notifies && !self.was_notifying;
        self.was_notifying = notifies;

        let mut due = Vec::new();
        for (target, state) in self.monitor.states.lock().iter_mut() {
            // This node can't know which serials were announced while it wasn't notifying.
            if begins_to_notify {
                state.notify_again(now);
            }
            let mut requests =
                Vec::from_iter(notifies.then(|| state.notify_due(target.zone.is_none(), now)).flatten());
            if let Some(origin) = &target.zone {
                let probes = || match zone::by_name(view, origin)? {
                    Some(zone) => Probes::for_zone(view, origin, &zone),
                    None => Ok(Probes::default()),
                };
                requests.extend(state.queries_due(now, probes)?);
            }
            due.extend(requests.into_iter().map(|request| (target.clone(), request)));
        }

        let mut messages = Vec::new();
        for (target, request) in due {
            let name = target
                .zone
                .as_ref()
                .map_or_else(|| crate::catalog_name(&context.repository), ToString::to_string);
            let Some(served) = ServedZone::find(view, &context.repository, &name)? else { continue };
            let expected = match (&request, &served) {
                (Request::Probe(probe), ServedZone::Zone(origin, zone)) => {
                    probe.expected(view, origin, zone)?
                }
                _ => zone::ZoneRecords::default(),
            };

            let key = context.keys.ring(view)?.key_of(&target.provider);
            let id = random_id();
            if let Some(message) = messages::build(id, &served.soa(), &request, key) {
                messages.push((message, target.clone()));
                self.pending.insert(
                    id,
                    PendingRequest { target, request, expected, sent: now, serial: served.serial() },
                );
            }
        }

        Ok(messages)
    }

    /// Receives responses for one tick.
    async fn listen(&mut self) {
        let tick = if self.monitor.states.lock().is_empty() { IDLE_TICK } else { TICK };
        let until = Instant::now() + tick;
        while let Some(left) = until.checked_duration_since(Instant::now()).filter(|left| !left.is_zero()) {
            let Ok(received) = timeout(left, self.sockets.receive()).await else { break };
            let Ok((bytes, from)) = received else { continue };
            let Some(message) = Message::from_octets(&bytes[..]).ok().filter(|m| m.header().qr()) else {
                continue;
            };
            let id = message.header().id();
            if self.pending.get(&id).is_some_and(|pending| pending.target.at == from)
                && let Some(pending) = self.pending.remove(&id)
            {
                self.monitor
                    .receive(&pending, messages::parse(&message, &pending.request, &pending.expected));
            }
        }
        for (_, pending) in self.pending.extract_if(|_, pending| pending.sent.elapsed() >= RESPONSE_TIMEOUT) {
            self.monitor.receive(&pending, Response::Timeout);
        }
    }
}

pub(crate) fn random_id() -> u16 {
    u16::from_be_bytes(random::bytes())
}
