//! The authority's side of a join. A prepared directory is deleted once its node has confirmed, so that no second
//! machine can become the same node. The private keys in it are never used.

use super::{
    COPIED, JoinError, JoinToken,
    channel::{self, DeadlineStream, JoinGrant, JoinRequest, Message},
    files_of_role,
    pinned_authority::{self, sha256},
    token::unix_time,
};
use crate::{
    BundleError, ClusterFile, InitError, NodeAddress, NodeBundle,
    bootstrap::{
        add_node::load_authority,
        init::{epp_addresses, peer_addresses},
    },
    bounded_read::read_text,
    paths,
    pki::certificate_authority::{CertificateAuthority, CertificatePurpose},
};
use rcgen::CertificateSigningRequestParams;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use std::{
    collections::BTreeMap,
    fs,
    net::{SocketAddr, TcpListener, TcpStream},
    path::{Path, PathBuf},
    sync::{Arc, mpsc},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

/// How many connections may be open that have not sent a request yet.
const CONNECTIONS_MAX: usize = 32;
const ACCEPT_INTERVAL: Duration = Duration::from_millis(50);

/// Waits for the machines of some nodes. Its tokens end with it.
pub struct Invitation {
    file: ClusterFile,
    text: String,
    authority: CertificateAuthority,
    tls: Arc<ServerConfig>,
    listener: TcpListener,
    until: Instant,
    /// Of the nodes that have not joined.
    tokens: BTreeMap<u64, JoinToken>,
    readers: Vec<JoinHandle<()>>,
    sender: mpsc::SyncSender<Caller>,
    callers: mpsc::Receiver<Caller>,
}

pub enum InvitationEvent {
    Joined {
        node: u64,
        from: SocketAddr,
    },
    /// The node's token is spent, and `next` replaces it.
    Failed {
        error: JoinError,
        next: JoinToken,
    },
    /// A request had no valid token.
    Refused {
        from: SocketAddr,
    },
}

struct Caller {
    from: SocketAddr,
    stream: StreamOwned<ServerConnection, DeadlineStream>,
    request: JoinRequest,
}

impl Invitation {
    /// Starts to listen. Without `nodes`, it invites all that were prepared here and never ran. No file changes yet.
    ///
    /// # Errors
    /// The authority or a node's directory is not here, or the address can't be used.
    pub fn open(
        config: &Path,
        nodes: &[u64],
        address: &NodeAddress,
        lifetime: Duration,
    ) -> Result<Invitation, JoinError> {
        let text = read(config)?;
        let file = ClusterFile::parse(config, &text)?;
        let (manifest, authority) = load_authority(&file)?;
        let nodes = match nodes {
            [] => file.nodes.keys().copied().filter(|id| is_prepared(&file, *id)).collect(),
            named => named.to_vec(),
        };

        let mut tokens = BTreeMap::new();
        let mut root = None;
        for node in nodes {
            let bundle = load_prepared(&file, node)?;
            file.ensure_edge_certificate(node)?;
            if bundle.cluster_id() != manifest.cluster_id {
                return Err(BundleError::new(&bundle.dir, "belongs to another cluster than ca/").into());
            }
            let token = JoinToken {
                authority: sha256(bundle.credentials.authority()),
                secret: random::bytes(),
                address: address.clone(),
                expires_s: unix_time() + lifetime.as_secs(),
                node,
                role: bundle.spec.role,
            };
            tokens.insert(node, token);
            root = Some(bundle.credentials.authority().clone());
        }

        let tls = pinned_authority::server(&authority, root.ok_or(JoinError::NonePrepared)?)?;
        // The address may be that of the router in front of this machine's node.
        let own = file.nodes.values().find(|node| node.addresses.raft.host() == address.host());
        let local = own.map_or_else(|| address.listen_address(), |node| node.listen_address(address));
        let listener = TcpListener::bind(local)
            .map_err(|cause| JoinError::Listen { address: address.clone(), cause })?;
        listener.set_nonblocking(true)?;
        let (sender, callers) = mpsc::sync_channel(CONNECTIONS_MAX);
        let until = Instant::now() + lifetime;
        Ok(Invitation {
            file,
            text,
            authority,
            tls,
            listener,
            until,
            tokens,
            readers: Vec::new(),
            sender,
            callers,
        })
    }

    /// The tokens of the nodes that have not joined.
    pub fn tokens(&self) -> impl Iterator<Item = &JoinToken> {
        self.tokens.values()
    }

    /// Answers the next request. `None`: all nodes have joined, or the tokens have expired.
    ///
    /// # Errors
    /// A joined node's directory can't be deleted here, or there are no random numbers.
    pub fn next_event(&mut self) -> Result<Option<InvitationEvent>, JoinError> {
        while !self.tokens.is_empty() && Instant::now() < self.until {
            self.accept();
            if let Ok(caller) = self.callers.recv_timeout(ACCEPT_INTERVAL) {
                return self.answer(caller).map(Some);
            }
        }
        Ok(None)
    }

    /// Each request is read on a thread of its own, so that a silent connection holds up no node.
    fn accept(&mut self) {
        self.readers.retain(|reader| !reader.is_finished());
        while self.readers.len() < CONNECTIONS_MAX
            && let Ok((tcp, from)) = self.listener.accept()
        {
            let tls = self.tls.clone();
            let sender = self.sender.clone();
            self.readers.push(thread::spawn(move || {
                if let Ok(caller) = read_request(tls, tcp, from) {
                    drop(sender.send(caller));
                }
            }));
        }
    }

    fn answer(&mut self, mut caller: Caller) -> Result<InvitationEvent, JoinError> {
        let from = caller.from;
        // The time that comparing hashes takes says nothing about a token.
        let presented = sha256(caller.request.token.as_bytes());
        let Some(token) = self.tokens().find(|token| sha256(token.encode().as_bytes()) == presented).cloned()
        else {
            channel::send_failure(&mut caller.stream, &JoinError::UnknownToken);
            return Ok(InvitationEvent::Refused { from });
        };
        let node = token.node;
        self.tokens.remove(&node);

        if let Err(error) = self.hand_over(node, &mut caller) {
            channel::send_failure(&mut caller.stream, &error);
            let next = JoinToken { secret: random::bytes(), ..token };
            self.tokens.insert(node, next.clone());
            return Ok(InvitationEvent::Failed { error, next });
        }

        let dir = transit_dir(&self.file, node);
        fs::remove_dir_all(&dir)
            .and_then(|()| durable::sync_name(&dir))
            .map_err(|e| InitError::io(&dir, e))?;
        Ok(InvitationEvent::Joined { node, from })
    }

    fn hand_over(&self, node: u64, caller: &mut Caller) -> Result<(), JoinError> {
        let prepared = load_prepared(&self.file, node)?;
        let grant = self.grant(&prepared, &caller.request)?;

        // The node may be on this machine, and then needs the directory's place.
        durable::rename(&prepared.dir, transit_dir(&self.file, node))
            .map_err(|e| InitError::io(&prepared.dir, e))?;
        channel::send(&mut caller.stream, Message::Grant(grant))?;
        match channel::receive(&mut caller.stream)? {
            Message::Installed { node: installed } if installed == node => Ok(()),
            _ => Err(JoinError::Protocol),
        }
    }

    fn grant(&self, prepared: &NodeBundle, request: &JoinRequest) -> Result<JoinGrant, JoinError> {
        let certify = |purpose: &CertificatePurpose<'_>, csr: &str| {
            self.authority.certify(purpose, &CertificateSigningRequestParams::from_pem(csr)?.public_key)
        };
        let mut bundle = read_existing(&prepared.dir, &COPIED)?;
        let addresses = &peer_addresses(&prepared.spec.addresses);
        let own = CertificatePurpose::Node { subject: prepared.credentials.subject(), addresses };
        bundle.insert(paths::NODE_CERTIFICATE.into(), certify(&own, &request.node_csr)?);
        if let Some(addresses) = &epp_addresses(&self.file.nodes[&prepared.node].addresses) {
            let epp = CertificatePurpose::Epp { names: &["localhost".to_owned()], addresses };
            bundle.insert(paths::EPP_CERTIFICATE.into(), certify(&epp, &request.epp_csr)?);
        }

        let config = if prepared.spec.role.holds_keys() {
            self.text.clone()
        } else {
            self.file.edge_text(prepared.node)?
        };
        Ok(JoinGrant {
            config,
            bundle,
            secrets: read_existing(
                &self.file.resolve(Path::new(".")),
                &files_of_role(&self.file, prepared.node),
            )?,
            sealing_keys: prepared
                .keys
                .by_epoch()
                .iter()
                .map(|(epoch, key)| (*epoch, key.to_vec()))
                .collect(),
        })
    }
}

fn read_request(tls: Arc<ServerConfig>, tcp: TcpStream, from: SocketAddr) -> Result<Caller, JoinError> {
    tcp.set_nonblocking(false)?;
    let mut stream = StreamOwned::new(ServerConnection::new(tls)?, DeadlineStream::new(tcp));
    let Message::Request(request) = channel::receive(&mut stream)? else { return Err(JoinError::Protocol) };
    Ok(Caller { from, stream, request })
}

/// Where a prepared directory is from the first use of a token until its node confirms.
fn transit_dir(file: &ClusterFile, node: u64) -> PathBuf {
    file.data_dir().join(format!("invited-{node}"))
}

/// Whether a node's directory waits here for its machine.
pub fn is_prepared(file: &ClusterFile, node: u64) -> bool {
    prepared_dir(file, node).is_some()
}

fn prepared_dir(file: &ClusterFile, node: u64) -> Option<PathBuf> {
    let own = file.node_dir(node);
    [own, transit_dir(file, node)].into_iter().find(|dir| dir.exists()).filter(|_| !file.is_in_use(node))
}

fn load_prepared(file: &ClusterFile, node: u64) -> Result<NodeBundle, JoinError> {
    let (section, dir) =
        file.nodes.get(&node).zip(prepared_dir(file, node)).ok_or(JoinError::NotPrepared(node))?;
    let bundle = NodeBundle::load(&dir, node)?;
    if bundle.spec.role == section.role { Ok(bundle) } else { Err(JoinError::OtherRole(node)) }
}

fn read(path: &Path) -> Result<String, InitError> {
    read_text(path).map_err(|e| InitError::io(path, e))
}

fn read_existing(dir: &Path, names: &[&str]) -> Result<BTreeMap<String, String>, InitError> {
    let existing = names.iter().filter(|name| dir.join(name).exists());
    existing.map(|name| Ok(((*name).to_owned(), read(&dir.join(name))?))).collect()
}
