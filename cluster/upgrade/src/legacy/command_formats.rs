//! The commands in the old log.

use super::table_formats::{Actor, AuthInfo, ContactSummary, PublicContact, Repository};
use crate::Error;
use registry::{
    ContactId, DomainName, RegistrarId, SvTrid, Timestamp,
    cluster::node::NodeRole,
    contact::ContactRole,
    crypto::{keys::KeyFingerprint, seal::Sealed},
    domain::Period,
    registrar::{Edit, PostalAddress, RegistrarProfile},
    tld::{DataModel, ReservationType},
    types::dnssec::Ds,
};
use serde::Deserialize;
use std::net::IpAddr;

#[derive(Deserialize)]
pub struct Entry {
    pub at: Timestamp,
    pub svtrid: SvTrid,
    pub issued: Timestamp,
    pub by: Actor,
    pub command: Command,
}

#[derive(Deserialize)]
pub enum Command {
    Heartbeat,
    Tick { limit: u16 },
    Checkpoint,
    RepositoryBootstrap(Repository),
    RegistrarCreate(Box<RegistrarCreate>),
    RegistrarPassword { handle: String, password: Sealed },
    TldCreate(TldCreate),
    ReserveLabel { label: Label, note: String },
    UnreserveLabel(Label),
    DomainCreate(Box<DomainCreate>),
    HostCreate(HostCreate),
    ContactCreate(Box<ContactCreate>),
    PollAck { message: u64 },
    RegistrarSuspend { handle: String, note: String },
    RegistrarResume { handle: String },
    KeyPropose { epoch: u32, fingerprint: KeyFingerprint },
    KeyActivate { epoch: u32, fingerprint: KeyFingerprint },
    Reseal(Reseal),
    KeyRetire { epoch: u32, at: Timestamp },
    AuthInfoUnset { epoch: u32, domains: Vec<DomainName>, contacts: Vec<ContactId> },
    KeyRetired { epoch: u32 },
    NodeAllocate { role: NodeRole, at_least: u64 },
    NodeRemove { id: u64, role: NodeRole },
    RegistrarUpdate(Box<RegistrarUpdate>),
}

#[derive(Deserialize)]
pub struct RegistrarCreate {
    pub handle: String,
    pub profile: RegistrarProfile,
    pub password: Sealed,
    pub certificate: Option<[u8; 32]>,
    pub sessions_max: u32,
}

#[derive(Deserialize)]
pub struct RegistrarUpdate {
    pub handle: String,
    pub name: Option<String>,
    pub iana_id: Edit<u32>,
    pub url: Edit<String>,
    pub whois_server: Edit<String>,
    pub rdap_url: Edit<String>,
    pub abuse_email: Edit<String>,
    pub abuse_phone: Edit<String>,
    pub address: Edit<PostalAddress>,
    pub phone: Edit<String>,
    pub fax: Edit<String>,
    pub email: Edit<String>,
    pub certificate: Edit<[u8; 32]>,
    pub sessions_max: Option<u32>,
}

#[derive(Deserialize)]
pub struct TldCreate {
    pub name: String,
    pub model: DataModel,
    pub contacts_required: Vec<ContactRole>,
    pub roid_suffix: String,
}

#[derive(Deserialize)]
pub struct Label {
    pub tld: String,
    pub label: String,
    pub kind: ReservationType,
}

#[derive(Deserialize)]
pub struct NewAuthInfo {
    _strength: u32,
    pub stored: Option<AuthInfo>,
}

#[derive(Deserialize)]
pub struct DomainCreate {
    pub name: String,
    pub period: Option<Period>,
    pub name_servers: NameServers,
    pub registrant: Option<String>,
    pub contacts: Vec<(ContactRole, String)>,
    pub authinfo: NewAuthInfo,
    pub ds: Vec<Ds>,
    _has_key_data: bool,
    _has_max_sig_life: bool,
    pub sponsor: Option<String>,
}

/// Host attributes were refused before they reached the log.
#[derive(Deserialize)]
pub enum NameServers {
    Objects(Vec<String>),
}

#[derive(Deserialize)]
pub struct HostCreate {
    pub name: String,
    pub addresses: Vec<IpAddr>,
    pub sponsor: Option<String>,
}

#[derive(Deserialize)]
pub struct ContactCreate {
    pub handle: String,
    pub public: PublicContact,
    pub summary: ContactSummary,
    pub sealed: Sealed,
    pub authinfo: NewAuthInfo,
    pub sponsor: Option<String>,
}

#[derive(Deserialize)]
pub struct Reseal {
    pub epoch: u32,
    /// (contact, its revision, its new data)
    pub contacts: Vec<(ContactId, u64, Sealed)>,
    /// (registrar, the password as it was sealed, and as it is now)
    pub passwords: Vec<(RegistrarId, Sealed, Sealed)>,
}

impl Command {
    /// The command and the object in the journal. `None` if the command has no row there.
    pub fn subject(&self) -> Option<(&'static str, String)> {
        let key = |epoch: &u32| format!("epoch {epoch}");
        let name = |label: &Label| format!("{}.{}", label.label, label.tld);
        Some(match self {
            Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => return None,
            Command::RepositoryBootstrap(c) => ("repository_found", c.name.clone()),
            Command::RegistrarCreate(c) => ("registrar_create", c.handle.clone()),
            Command::RegistrarPassword { handle, .. } => ("registrar_password", handle.clone()),
            Command::TldCreate(c) => ("tld_create", c.name.clone()),
            Command::ReserveLabel { label, .. } => ("mark_name", name(label)),
            Command::UnreserveLabel(label) => ("unmark_name", name(label)),
            Command::DomainCreate(c) => ("domain_create", c.name.clone()),
            Command::HostCreate(c) => ("host_create", c.name.clone()),
            Command::ContactCreate(c) => ("contact_create", c.handle.clone()),
            Command::PollAck { message } => ("poll_ack", message.to_string()),
            Command::RegistrarSuspend { handle, .. } => ("registrar_suspend", handle.clone()),
            Command::RegistrarResume { handle } => ("registrar_resume", handle.clone()),
            Command::KeyPropose { epoch, .. } => ("key_propose", key(epoch)),
            Command::KeyActivate { epoch, .. } => ("key_activate", key(epoch)),
            Command::Reseal(c) => ("reseal", key(&c.epoch)),
            Command::KeyRetire { epoch, .. } => ("key_retire", key(epoch)),
            Command::AuthInfoUnset { epoch, .. } => ("authinfo_unset", key(epoch)),
            Command::KeyRetired { epoch } => ("key_retired", key(epoch)),
            Command::NodeAllocate { role, .. } => ("node_allocate", role.to_string()),
            Command::NodeRemove { id, .. } => ("node_remove", format!("node {id}")),
            Command::RegistrarUpdate(c) => ("registrar_update", c.handle.clone()),
        })
    }

    /// The key epochs with which its data was sealed or hashed.
    pub fn epochs(&self) -> [Option<u32>; 2] {
        let hashed = |authinfo: &NewAuthInfo| authinfo.stored.map(|stored| stored.epoch);
        match self {
            Command::RegistrarCreate(c) => [Some(c.password.epoch), None],
            Command::RegistrarPassword { password, .. } => [Some(password.epoch), None],
            Command::ContactCreate(c) => [Some(c.sealed.epoch), hashed(&c.authinfo)],
            Command::DomainCreate(c) => [None, hashed(&c.authinfo)],
            _ => [None, None],
        }
    }
}

/// The refusal to migrate a log with a command whose outcome only the old version can find.
pub fn undecidable(index: u64, reason: &str) -> Error {
    Error::Refused(format!(
        "this data is from commit 19076b0 and can't be migrated yet, because log entry {index} is a write, and {reason}. \
         Start the cluster once more with 19076b0, let no client write for ten seconds, and stop the nodes with SIGTERM. \
         If a majority of the voters already runs this version, replace this node instead, with `cluster replace-node`"
    ))
}
