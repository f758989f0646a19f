//! The servers of one node, without sockets. Its own state can stay behind the leader's.

use axum::{
    Router, ServiceExt,
    body::{Body, to_bytes},
    http::{Request, Response},
};
use epp::{EppService, frame::FrameStream};
use fake_node::FakeNode;
use net::{Fingerprint, Peer, ShutdownTrigger, TlsInfo};
use operations::shared_services::Services;
use panel::{PanelContext, PanelMemory, server::PeerAddress};
use parking_lot::Mutex;
use registrar_api::{PREFIX, RegistrarApi};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, Timestamp, Unavailable, WriteClient,
    crypto::{keys, seal::SECRET_LEN},
    view::ViewCache,
};
use std::{cell::Cell, sync::Arc, time::Duration};
use storage::View;
use tests::epp_transcript::registry_fixture::ScenarioRegistry;
use tokio::io::{DuplexStream, duplex};

/// Alpha's client.
const ADDRESS: [u8; 4] = [192, 0, 2, 7];
pub const EPP_CERTIFICATE: [u8; 32] = [5; 32];

/// How the node is connected to the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    CutOff,
    /// It reaches the leader again, but still has the state from its start.
    Behind,
    Current,
}

#[derive(Clone)]
struct Follower {
    leader: Standalone,
    first_state: View,
    link: Arc<Mutex<Link>>,
}

impl Follower {
    fn link(&self) -> Link {
        *self.link.lock()
    }
}

impl Backend for Follower {
    fn now(&self) -> Timestamp {
        self.leader.now()
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        match (self.link(), freshness) {
            (Link::CutOff | Link::Behind, Freshness::Local) => Ok(self.first_state.clone()),
            (Link::CutOff, _) => Err(Unavailable::NoLeader),
            _ => Ok(self.leader.store().view()),
        }
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        if self.link() == Link::CutOff {
            return Err(Unavailable::NoLeader);
        }
        self.leader.submit_for(command, by, svtrid, client).await
    }
}

pub struct Node {
    pub services: Arc<Services>,
    follower: Follower,
    epp: Arc<EppService>,
    app: Router,
    serial: Cell<u8>,
}

pub struct HttpResponse {
    pub status: u16,
    pub location: String,
    pub text: String,
}

pub struct EppClient {
    frames: FrameStream<DuplexStream>,
    _shutdown: ShutdownTrigger,
}

impl Node {
    /// It has the keys of the epochs 1 and 2, and never forgets one.
    pub fn start(leader: &Standalone) -> Node {
        let link = Arc::new(Mutex::new(Link::Current));
        let follower = Follower { leader: leader.clone(), first_state: leader.store().view(), link };
        let epp = ScenarioRegistry::serving(leader.clone()).service();
        epp.keys.insert(2, &[8; SECRET_LEN]);

        let control = Arc::new(FakeNode::default());
        let services = Arc::new(Services::new(
            follower.clone(),
            control,
            epp.keys.clone(),
            "main".into(),
            epp.svtrids.clone(),
        ));
        let app = panel::app(Arc::new(PanelContext {
            node: 1,
            services: services.clone(),
            cache: ViewCache::default(),
            provider: None,
            stripe: None,
            lookup_url: None,
            memory: PanelMemory::default(),
        }));
        Node { services, follower, epp, app, serial: Cell::new(0) }
    }

    pub fn set_link(&self, link: Link) {
        *self.follower.link.lock() = link;
        if link == Link::Current {
            self.use_current_key();
        }
    }

    pub fn use_current_key(&self) {
        let epoch = keys::current(&self.follower.leader.store().view()).unwrap().unwrap();
        self.epp.keys.seal_with(epoch).unwrap();
    }

    /// A number that no earlier call has returned.
    pub fn next_serial(&self) -> u8 {
        self.serial.replace(self.serial.get() + 1)
    }

    /// A POST if there is a body. Each request has its own address, so that no throttle refuses it.
    pub async fn panel(
        &self,
        path: &str,
        header: Option<(&str, String)>,
        body: Option<&str>,
    ) -> HttpResponse {
        read(self.panel_unread(path, header, body).await).await
    }

    /// The same, before the response's body is read.
    pub async fn panel_unread(
        &self,
        path: &str,
        header: Option<(&str, String)>,
        body: Option<&str>,
    ) -> Response<Body> {
        let mut request = Request::builder()
            .method(if body.is_some() { "POST" } else { "GET" })
            .uri(path)
            .header("sec-fetch-site", "same-origin")
            .header("content-type", "application/x-www-form-urlencoded")
            .extension(PeerAddress([198, 51, 100, self.next_serial()].into()));
        if let Some((name, value)) = header {
            request = request.header(name, value);
        }
        let request = request.body(Body::from(body.unwrap_or_default().to_owned())).unwrap();
        call(self.app.clone(), request).await.unwrap()
    }

    pub async fn api_post(&self, token: &str, path: &str, body: String) -> HttpResponse {
        let request = Request::post(format!("{PREFIX}{path}"))
            .header("authorization", format!("Bearer {token}"))
            .header("content-type", "application/json");
        let connection = RegistrarApi::new(self.services.clone(), self.epp.clone()).connect(ADDRESS.into());
        read(Box::pin(connection.handle(request.body(Body::from(body)).unwrap())).await).await
    }

    pub async fn epp_login(&self) -> Result<EppClient, String> {
        let (near, far) = duplex(1 << 16);
        let tls_info =
            TlsInfo { certificate: Some(Fingerprint(EPP_CERTIFICATE)), is_tls12: false, is_http2: false };
        let peer = Peer { address: (ADDRESS, 4242).into(), tls_info };
        let (trigger, shutdown) = net::shutdown();
        tokio::spawn(epp::session::serve(far, peer, shutdown, self.follower.clone(), self.epp.clone()));

        let mut frames = FrameStream::new(near, 1 << 16, Duration::from_secs(3600));
        frames.recv().await.unwrap().expect("a greeting");
        let mut client = EppClient { frames, _shutdown: trigger };
        let login = "<login><clID>alpha</clID><pw>alpha-secret</pw><options><version>1.0</version><lang>en</lang>\
                     </options><svcs><objURI>urn:ietf:params:xml:ns:domain-1.0</objURI></svcs></login>";
        client.send(login).await?;
        Ok(client)
    }
}

impl EppClient {
    /// Returns the response as an error, unless the command succeeds.
    pub async fn send(&mut self, content: &str) -> Result<(), String> {
        let frame =
            format!("<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command>{content}</command></epp>");
        self.frames.send(frame.into_bytes()).await.unwrap();
        let response = String::from_utf8_lossy(self.frames.recv().await.unwrap().expect("a response"));
        if response.contains("code=\"1000\"") { Ok(()) } else { Err(response.into_owned()) }
    }
}

/// The bound brings tower's `Service` into scope, which axum doesn't export.
fn call<S: ServiceExt<Request<Body>>>(mut service: S, request: Request<Body>) -> S::Future {
    service.call(request)
}

async fn read(response: Response<Body>) -> HttpResponse {
    let (head, body) = response.into_parts();
    let location = head.headers.get("location").map_or("", |value| value.to_str().unwrap()).to_owned();
    let text = String::from_utf8_lossy(&to_bytes(body, usize::MAX).await.unwrap()).into_owned();
    HttpResponse { status: head.status.as_u16(), location, text }
}
