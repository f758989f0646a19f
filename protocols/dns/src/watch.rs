//! Watches the providers' servers. The leader notifies each server of a new serial until the server has it (RFC 1996).
//! Every node checks which version the servers have.

mod messages;
mod probe;
mod socket;
mod target;

use crate::{Site, keys::name_of, records::Line, served::Served};
use domain::base::Message;
use messages::{Request, Response};
use probe::Probes;
use registry::{
    Backend, DomainName, Freshness, hold,
    tables::{PROVIDER, ZONE},
    zone,
};
use ring::rand::{SecureRandom, SystemRandom};
use socket::Sockets;
use std::{
    collections::{BTreeMap, HashMap},
    io,
    net::{IpAddr, SocketAddr},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use storage::{Fault, Memo, View};
use target::{State, Target};
use tokio::time::timeout;
use tracing::debug;

/// How often to check which messages are due.
const TICK: Duration = Duration::from_millis(20);
/// Time limit for an answer.
const PATIENCE: Duration = Duration::from_secs(2);

/// The state of a provider's server for one zone, as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seen {
    pub zone: DomainName,
    pub provider: String,
    pub at: SocketAddr,
    pub behind_signer: bool,
    /// Whether it serves a signed zone, whose serials are the signer's.
    pub is_signed: bool,
    /// The serial in its last answer.
    pub serial: Option<u32>,
    /// For how long it has not had the newest version; `None`: it has it.
    pub behind: Option<Duration>,
    /// What is wrong with the server.
    pub error: Option<String>,
}

/// The state of all providers' servers.
#[derive(Debug, Default)]
pub struct Watch {
    states: Mutex<BTreeMap<Target, State>>,
}

/// A request that waits for its response.
struct Pending {
    target: Target,
    request: Request,
    /// The right records for a probe.
    expected: Vec<Line>,
    /// When it was sent, and the zone's serial then.
    sent: (Instant, u32),
}

impl Watch {
    fn states(&self) -> MutexGuard<'_, BTreeMap<Target, State>> {
        self.states.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The state of all servers, by zone.
    pub fn seen(&self) -> Vec<Seen> {
        let (states, now) = (self.states(), Instant::now());
        states.iter().filter_map(|(target, state)| state.seen(target, now)).collect()
    }

    fn receive(&self, pending: &Pending, response: Response) {
        if let Some(state) = self.states().get_mut(&pending.target) {
            state.receive(&pending.request, pending.sent, response, Instant::now());
        }
    }

    /// Adds new zones, serials and servers, and removes deleted ones.
    fn follow(&self, view: &View, site: &Site, now: Instant) -> Result<(), Fault> {
        let mut serials: Vec<(Option<DomainName>, u32)> = Vec::new();
        for (name, found) in zone::all(view)? {
            serials.extend(found.and_then(|zone| zone.serial).map(|serial| (Some(name), serial)));
        }
        let catalog = crate::catalog_name(&site.repository);
        serials.extend(Served::find(view, &site.repository, &catalog)?.map(|served| (None, served.serial())));
        let mut states = self.states();
        let mut old = std::mem::take(&mut *states);
        for (provider, found) in zone::providers(view)? {
            for secondary in &found.secondaries {
                for (zone, serial) in &serials {
                    let target = Target { zone: zone.clone(), provider: provider.clone(), at: secondary.at };
                    let mut state = old.remove(&target).unwrap_or_else(|| State::new(now));
                    state.behind_signer = secondary.behind_signer;
                    state.want(*serial, now);
                    states.insert(target, state);
                }
            }
        }
        Ok(())
    }
}

/// Sends the notifications and queries, and keeps a [`Watch`] up to date.
pub struct Notifier {
    watch: Arc<Watch>,
    site: Arc<Site>,
    sockets: Sockets,
    pending: HashMap<u16, Pending>,
    tables: Memo<()>,
    revision: Option<u64>,
    was_notifying: bool,
}

impl Notifier {
    /// `source` is the address at which this node serves its zones.
    ///
    /// # Errors
    /// No socket could be opened.
    pub async fn bind(watch: Arc<Watch>, site: Arc<Site>, source: IpAddr) -> io::Result<Notifier> {
        let (sockets, tables) = (Sockets::bind(source).await?, Memo::new(&[ZONE.meta(), PROVIDER.meta()], 1));
        Ok(Notifier {
            watch,
            site,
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
        for (message, to) in messages {
            if let Err(cause) = self.sockets.send(&message, to).await {
                debug!(service = "dns", %to, %cause, "a message could not be sent");
            }
        }
        self.listen().await;
        Ok(())
    }

    /// The messages to send now.
    fn messages(&mut self, view: &View, is_leader: bool) -> Result<Vec<(Vec<u8>, SocketAddr)>, Fault> {
        let (now, site, revision) = (Instant::now(), &self.site, Some(self.tables.revision(view)?));
        if self.revision != revision {
            self.watch.follow(view, site, now)?;
            self.revision = revision;
        }
        // after a restore, nobody is notified until a person has checked the registry
        let notifies = is_leader && hold::since(view)?.is_none();
        let begins_to_notify = notifies && !self.was_notifying;
        self.was_notifying = notifies;
        let mut due = Vec::new();
        for (target, state) in self.watch.states().iter_mut() {
            if begins_to_notify {
                state.notify_again(now);
            }
            let mut requests =
                Vec::from_iter(notifies.then(|| state.notify_due(target.zone.is_none(), now)).flatten());
            if let Some(origin) = &target.zone {
                let probes = || match zone::by_name(view, origin)? {
                    Some(zone) => Probes::of(view, origin, &zone),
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
                .map_or_else(|| crate::catalog_name(&site.repository), ToString::to_string);
            let Some(served) = Served::find(view, &site.repository, &name)? else { continue };
            let expected = match (&request, &served) {
                (Request::Probe(probe), Served::Zone(origin, zone)) => probe.expected(view, origin, zone)?,
                _ => Vec::new(),
            };
            let ring = site.keys.ring(view)?;
            let key = name_of(&target.provider).and_then(|name| ring.get(&name).cloned());
            let id = random_id();
            if let Some(message) = messages::build(id, &served.soa(), &request, key) {
                messages.push((message, target.at));
                self.pending.insert(id, Pending { target, request, expected, sent: (now, served.serial()) });
            }
        }
        Ok(messages)
    }

    /// Receives responses for one tick.
    async fn listen(&mut self) {
        let until = Instant::now() + TICK;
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
                self.watch.receive(&pending, messages::parse(&message, &pending.request, &pending.expected));
            }
        }
        for (_, pending) in self.pending.extract_if(|_, pending| pending.sent.0.elapsed() >= PATIENCE) {
            self.watch.receive(&pending, Response::Timeout);
        }
    }
}

fn random_id() -> u16 {
    let mut octets = [0; 2];
    // if this fails, the id can be guessed, and somebody could fake an answer that the server is current
    let _ = SystemRandom::new().fill(&mut octets);
    u16::from_be_bytes(octets)
}
