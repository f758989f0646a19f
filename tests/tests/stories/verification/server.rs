//! A registry whose clock stands still, and its EPP server with a session for each registrar.

use super::VERIFY;
use crate::stories::{
    kit::{self, Kit},
    world::REGISTRARS,
};
use epp::{SessionLimits, Site, frame::Wire, session};
use epp_client::{
    Answer, Element,
    frame::{self, elements},
};
use net::{Metrics, Peer, TlsInfo, Trigger};
use registry::{Solo, SvTrids, Timestamp, Verb, clock::ClockAdvance, repository::RepositoryFound};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::Read;
use tests::scenario::{Document, world::World};
use tokio::{
    io::{DuplexStream, duplex},
    runtime::{Builder, Runtime},
};

/// The client's identifier of every command.
pub const CLTRID: &str = "ABC-1";
const PIPE_OCTETS: usize = 1 << 16;
const FRAME_LIMIT: Duration = Duration::from_secs(60);

/// Founds the registry of [`Kit::new`], but with real passwords, and with a clock that stands at `now`.
pub fn found(now: Timestamp) -> Kit {
    let mut kit = Kit::empty();
    for (by, verb) in kit::founding() {
        let verb = match verb {
            Verb::RepositoryFound(new) => Verb::RepositoryFound(RepositoryFound { still_clock: true, ..new }),
            Verb::RegistrarCreate(new) => World::registrar(&new.handle, None, new.sessions_max),
            other => other,
        };
        kit.done(&by, verb);
    }
    // As on a node of such a registry, the time comes from the state.
    let store = Arc::clone(kit.solo.store());
    kit.solo = Solo::new(Arc::clone(&store), Arc::new(move || Timestamp(store.view().header().state_time)));
    move_to(&kit, now);
    kit
}

/// Sends the command of `namingo-admin clock advance`.
pub fn move_to(kit: &Kit, to: Timestamp) {
    kit.done(&kit::operator(), Verb::ClockAdvance(ClockAdvance { to }));
}

fn site(solo: Solo) -> Site {
    Site {
        name: "Namingo test".to_owned(),
        svtrids: Arc::new(SvTrids::new(2, 0x00c0_ffee)),
        keys: Arc::new(kit::keys()),
        passwords: epp::Passwords::new(1),
        attempts: epp::Attempts::default(),
        failures: epp::Failures::default(),
        guesses: epp::Guesses::default(),
        sessions: epp::Sessions::default(),
        frames: epp::Budget::new(4 << 20),
        turns: net::Turns::new(2),
        clock: Arc::new(move || solo.now()),
        metrics: Metrics::register(&mut prometheus_client::registry::Registry::default()),
        kept: registry::view::Kept::default(),
        limits: SessionLimits::default(),
        activity: None,
    }
}

/// A login with all that the greeting offers. It names our extension even if no zone verifies yet.
fn login(registrar: &str, greeting: &Element) -> String {
    let objects = elements("objURI", greeting.texts("objURI"));
    let others = greeting.texts("extURI").into_iter().filter(|uri| *uri != VERIFY);
    let extensions = elements("extURI", others.chain([VERIFY]));
    format!(
        "<login><clID>{registrar}</clID><pw>{registrar}-secret</pw><options><version>1.0</version>\
         <lang>en</lang></options><svcs>{objects}<svcExtension>{extensions}</svcExtension></svcs></login>"
    )
}

pub struct Server {
    /// A session ends when its trigger is dropped.
    sessions: BTreeMap<&'static str, (Wire<DuplexStream>, Trigger)>,
    runtime: Runtime,
    story: String,
    /// The frames of both sides.
    pub documents: Vec<Document>,
}

impl Server {
    pub fn start(kit: &Kit, story: &str) -> Server {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        let mut server =
            Server { sessions: BTreeMap::new(), runtime, story: story.to_owned(), documents: Vec::new() };
        let site = Arc::new(site(kit.solo.clone()));
        for registrar in REGISTRARS {
            server.connect(registrar, kit, &site);
            let greeting = Element::parse(&server.receive(registrar)).unwrap();
            let reply = server.send(registrar, &login(registrar, &greeting));
            assert_eq!(reply.code, 1000, "{}", reply.frame);
        }
        server
    }

    fn connect(&mut self, registrar: &'static str, kit: &Kit, site: &Arc<Site>) {
        let _entered = self.runtime.enter();
        let (near, far) = duplex(PIPE_OCTETS);
        let tls_info = TlsInfo { certificate: None, is_tls12: false };
        let peer = Peer { address: ([192, 0, 2, 7], 4242).into(), tls_info };
        let (trigger, shutdown) = net::shutdown();
        tokio::spawn(session::serve(far, peer, shutdown, kit.solo.clone(), Arc::clone(site)));
        self.sessions.insert(registrar, (Wire::new(near, site.limits.frame_bytes_max, FRAME_LIMIT), trigger));
    }

    pub fn send(&mut self, registrar: &str, command: &str) -> Answer {
        let octets = frame::command(command, CLTRID).into_bytes();
        self.keep(&octets);
        let (wire, _) = self.sessions.get_mut(registrar).unwrap();
        self.runtime.block_on(wire.send(octets)).unwrap();
        Answer::parse(self.receive(registrar)).unwrap()
    }

    fn receive(&mut self, registrar: &str) -> String {
        let (wire, _) = self.sessions.get_mut(registrar).unwrap();
        let octets = self.runtime.block_on(wire.recv()).unwrap().expect("an open connection").to_vec();
        self.keep(&octets);
        String::from_utf8(octets).unwrap()
    }

    fn keep(&mut self, octets: &[u8]) {
        self.documents.push(Document { origin: self.story.clone(), octets: octets.to_vec(), valid: true });
    }

    /// Sends an info command, and returns what the object's sponsor gets.
    pub fn info(&mut self, command: &str) -> Element {
        let found = REGISTRARS.into_iter().find_map(|registrar| {
            let reply = self.send(registrar, command).root;
            (reply.text("clID") == Some(registrar)).then_some(reply)
        });
        found.unwrap_or_else(|| panic!("{}: no sponsor for {command}", self.story))
    }
}
