//! Gives the administration API access to consensus. Also opens its sockets: `DIR/node-N/admin.sock` and mutual TLS.

use crate::{
    backups::Backups, consensus::Peers, drills::Drills, failure::Failure, keys::KeyRing, metrics::NodeMetrics,
};
use admin::{
    BackupKeeper, Control, Driller, KeyHolder, Membership, NodeKeys, Postmaster, Server, Site, TlsSocket,
    UnixSocket,
    wire::{
        BackupStatus, ClusterStatus, DigestReport, DrillKind, DrillReport, Instant, Member, MemberDigest,
        SecondaryView,
    },
};
use cluster::{Bundle, Founding, layout};
use futures_util::future::OptionFuture;
use net::Shutdown;
use raft::{DigestReply, NodeInfo, Status};
use registry::{DomainName, SvTrids, Unavailable, keys::Fingerprint};
use std::{collections::BTreeMap, future::Future, net::SocketAddr, path::Path, sync::Arc, time::Duration};
use storage::{Fault, View};

/// How long a member may take to report its status.
const ASK_LIMIT: Duration = Duration::from_millis(500);
/// How often a removal is tried, and the delay between tries. It can fail while another change is in progress or the
/// leader is new.
const REMOVE_TRIES: u32 = 25;
const REMOVE_PAUSE: Duration = Duration::from_millis(200);

/// The operator's access to consensus.
#[derive(Clone)]
pub struct Operator {
    cluster: Peers,
    founding: Arc<Founding>,
    svtrids: Arc<SvTrids>,
    ring: Arc<KeyRing>,
    backups: Arc<Backups>,
    drills: Arc<Drills>,
    /// `None` if this node sends no mail.
    mail: Option<mail::Settings>,
    watch: Arc<dns::Watch>,
    metrics: NodeMetrics,
    frame: job::Frame,
}

impl Operator {
    pub fn new(
        cluster: Peers,
        bundle: &Bundle,
        (ring, svtrids): (Arc<KeyRing>, Arc<SvTrids>),
        (backups, drills, mail): (Arc<Backups>, Arc<Drills>, Option<mail::Settings>),
        (watch, metrics, frame): (Arc<dns::Watch>, NodeMetrics, job::Frame),
    ) -> Operator {
        Operator {
            cluster,
            founding: Arc::new(bundle.founding.clone()),
            svtrids,
            ring,
            backups,
            drills,
            mail,
            watch,
            metrics,
            frame,
        }
    }

    /// Whether `cluster.toml` allows drills.
    pub fn allows_drills(&self) -> bool {
        self.drills.allowed
    }

    /// Asks a member for its status. `leader` adds what the leader knows about it.
    async fn member(&self, id: u64, node: &NodeInfo, leader: Option<&Status>) -> Member {
        let asked = self.cluster.status_of(id, ASK_LIMIT).await.ok();
        let figure = |of: fn(&Status) -> u64| asked.as_ref().map(of);
        Member {
            id,
            role: node.role.to_string(),
            addresses: addresses(node, asked.as_ref()),
            reachable: asked.is_some(),
            matched: leader
                .and_then(|l| if l.id == id { Some(l.last_log) } else { l.matched.get(&id).copied() }),
            committed: figure(|s| s.committed),
            applied: figure(|s| s.applied),
            drained: figure(|s| s.drained),
            state_time: asked.as_ref().map(|s| Instant(s.state_time)),
            clock: asked.as_ref().map(|s| s.clock.to_string()),
            disk_full: asked.as_ref().is_some_and(|s| s.disk_full),
            version: asked.as_ref().map(|s| s.release.version.clone()),
            reads: asked.as_ref().map(|s| s.release.reads),
        }
    }
}

impl Control for Operator {
    async fn status(&self) -> ClusterStatus {
        let own = self.cluster.status();
        let leader = match own.leader {
            Some(id) => self.cluster.status_of(id, ASK_LIMIT).await.ok(),
            None => None,
        };
        let asked = own.members.iter().map(|(id, node)| self.member(*id, node, leader.as_ref()));
        let members = futures_util::future::join_all(asked).await;
        ClusterStatus {
            cluster_id: self.founding.cluster_id.clone(),
            cluster_name: self.founding.cluster_name.clone(),
            node: own.id,
            leader: own.leader.filter(|id| is_followed(*id, &members)),
            term: own.term,
            level: own.level,
            members,
        }
    }

    async fn transfer(&self, to: Option<u64>) -> Result<u64, String> {
        let to = match to {
            Some(to) => to,
            None => self.furthest().await?,
        };
        self.cluster.transfer(to).await?;
        Ok(to)
    }

    async fn digest(&self, recompute: bool) -> Result<DigestReport, Unavailable> {
        let found = self.cluster.compare_digests(self.svtrids.next(), recompute).await?;
        self.metrics.nodes_differ(found.differing().len());
        let withdrawn = found.to_withdraw();
        let members =
            found.members.iter().map(|(id, reply)| member_digest(*id, reply, withdrawn.contains(id)));
        Ok(DigestReport {
            index: found.index,
            majority: found.majority.map(hexadecimal),
            members: members.collect(),
        })
    }

    async fn accept_clock(&self) -> Result<String, String> {
        self.cluster.accept_clock().await.map_err(|e| e.to_string())?;
        Ok(self.cluster.clock_state().to_string())
    }

    async fn membership(&self) -> Membership {
        // Consensus names the last leader until there is a new one, even if it is dead.
        let ClusterStatus { leader, members: asked, .. } = self.status().await;
        let Status { members, voters, .. } = self.cluster.status();
        let known = members.keys().chain(self.founding.node.keys());
        Membership {
            cluster_id: self.founding.cluster_id.clone(),
            highest: known.copied().max().unwrap_or(0),
            roles: members.iter().map(|(id, member)| (*id, member.role.into())).collect(),
            contacts: members
                .iter()
                .filter(|(id, _)| voters.contains(id))
                // the text comes from a `cluster.toml`, which has only valid ones
                .filter_map(|(id, member)| Some((*id, member.raft.parse().ok()?)))
                .collect(),
            voters,
            silent: asked.iter().filter(|member| !member.reachable).map(|member| member.id).collect(),
            leader,
        }
    }

    async fn remove(&self, id: u64) -> Result<(), String> {
        let mut tries = 0;
        loop {
            match self.cluster.remove(id).await {
                Err(why) if tries < REMOVE_TRIES => tracing::debug!(node = id, why, "not removed yet"),
                came => return came,
            }
            tries += 1;
            tokio::time::sleep(REMOVE_PAUSE).await;
        }
    }

    async fn jobs(&self) -> (Vec<admin::wire::JobView>, Vec<u64>) {
        crate::jobs::status::of_cluster(&self.cluster, &self.frame).await
    }

    fn secondaries(&self) -> Vec<SecondaryView> {
        let view = |seen: dns::Seen| SecondaryView {
            zone: seen.zone.to_string(),
            provider: seen.provider,
            address: seen.at.to_string(),
            behind_signer: seen.behind_signer,
            signed: seen.is_signed,
            serial: seen.serial,
            behind_s: seen.behind.map(|behind| behind.as_secs()),
            error: seen.error,
        };
        self.watch.seen().into_iter().map(view).collect()
    }

    fn catalog(&self, repository: &str) -> String {
        dns::catalog_name(repository)
    }

    fn zone_file(
        &self,
        view: &View,
        zone: &DomainName,
        out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), Fault> {
        match dns::file::write(view, zone, out) {
            Ok(()) | Err(dns::file::Incomplete::Unwanted) => Ok(()),
            Err(dns::file::Incomplete::Fault(fault)) => Err(fault),
        }
    }
}

/// Returns the addresses that a member reports. If it does not answer, only its address for peers is certain.
fn addresses(node: &NodeInfo, asked: Option<&Status>) -> BTreeMap<String, String> {
    let known = asked.map(|status| status.services.clone()).filter(|services| !services.is_empty());
    known.unwrap_or_else(|| BTreeMap::from([("raft".to_owned(), node.raft.clone())]))
}

/// Whether the supposed leader answers, and a majority of the voters too.
fn is_followed(leader: u64, members: &[Member]) -> bool {
    let voters = members.iter().filter(|m| m.role == raft::Role::Voter.to_string());
    let (all, answer) = voters.fold((0, 0), |(all, answer), m| (all + 1, answer + usize::from(m.reachable)));
    members.iter().any(|m| m.id == leader && m.reachable) && answer > all / 2
}

fn member_digest(id: u64, reply: &Result<DigestReply, String>, differs: bool) -> MemberDigest {
    let (digest, remark) = match reply {
        Err(why) => (None, Some(why.clone())),
        Ok(DigestReply { recorded: None, .. }) => {
            (None, Some("the entry came to it before it could record".into()))
        }
        Ok(DigestReply { recorded, recomputed }) => {
            let remark =
                recomputed.as_ref().map(|r| r.clone().err().unwrap_or_else(|| "recomputed: equal".into()));
            (*recorded, remark)
        }
    };
    MemberDigest { id, digest: digest.map(hexadecimal), differs, remark }
}

fn hexadecimal(digest: u128) -> String {
    format!("{digest:032x}")
}

impl BackupKeeper for Operator {
    async fn begin_backup(&self) -> Result<BackupStatus, String> {
        self.backups.begin().await
    }

    async fn backups(&self) -> Result<BackupStatus, String> {
        self.backups.status().await
    }
}

impl Driller for Operator {
    async fn start_drill(&self, kind: DrillKind) -> Result<DrillReport, String> {
        self.drills.start(kind).await
    }

    fn last_drill(&self) -> Option<DrillReport> {
        self.drills.last()
    }
}

impl Postmaster for Operator {
    fn mail_server(&self) -> Option<String> {
        self.mail.as_ref().map(|mail| format!("{:?}", mail.server))
    }

    async fn test_mail(&self, to: String) -> Result<(), String> {
        let mail = self.mail.as_ref().ok_or("this node sends no mail")?;
        mail.test(&to).await
    }
}

impl KeyHolder for Operator {
    async fn node_keys(&self) -> BTreeMap<u64, NodeKeys> {
        self.ring.keys_by_node(&self.cluster).await
    }

    async fn draw_key(&self, epoch: u32, proposed: Option<Fingerprint>) -> Result<Fingerprint, String> {
        let ring = self.ring.clone();
        let drawn = tokio::task::spawn_blocking(move || ring.draw(epoch, proposed)).await;
        drawn.map_err(|e| e.to_string())?
    }

    async fn spread_key(&self, epoch: u32) -> Result<Vec<u64>, String> {
        self.ring.spread(&self.cluster, epoch).await
    }
}

impl Operator {
    async fn furthest(&self) -> Result<u64, String> {
        let leader = self.cluster.leader().ok_or("the cluster has no leader at the moment")?;
        let status = self.cluster.status_of(leader, ASK_LIMIT).await.map_err(|e| e.to_string())?;
        status.heir().ok_or_else(|| "there is no other voter that could lead".into())
    }
}

/// Binds the sockets. The returned future serves them until the shutdown is requested.
///
/// # Errors
/// A port is in use, or a socket path is too long.
pub async fn serve(
    bundle: &Bundle,
    socket_dir: Option<&Path>,
    (address, metrics): (SocketAddr, net::Metrics),
    operator: Operator,
    shutdown: Shutdown,
) -> Result<impl Future<Output = ()> + use<>, Failure> {
    let unix = UnixSocket::bind(&bundle.dir.join(layout::ADMIN_SOCKET))?;
    let shared =
        socket_dir.map(|dir| UnixSocket::bind(&layout::shared_socket(dir, bundle.node))).transpose()?;
    let tls = TlsSocket::bind(address, cluster::tls::server_config(bundle)?).await?;
    let server = Server::new(Site {
        backend: operator.cluster.clone(),
        keys: operator.ring.keys().clone(),
        repository: bundle.founding.repository.name.clone(),
        svtrids: operator.svtrids.clone(),
        control: operator,
        metrics,
    });
    Ok(async move {
        let ending = shutdown.clone();
        let others = shared.map(|socket| server.serve_unix(socket, shutdown.clone()));
        tokio::join!(
            server.serve_unix(unix, shutdown),
            OptionFuture::from(others),
            server.serve_tls(tls, ending)
        );
    })
}
