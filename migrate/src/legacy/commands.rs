//! The commands in the old log.

use super::rows::{Actor, AuthInfo, Facts, PublicContact, Repository};
use crate::Error;
use registry::{
    DomainName, SvTrid, Timestamp,
    contact::ContactRole,
    dnssec::Ds,
    domain::Period,
    keys::Fingerprint,
    node::NodeRole,
    registrar::{Edit, PostalAddress, Profile},
    seal::Sealed,
    tld::{DataModel, MarkKind},
};
use serde::Deserialize;
use std::net::IpAddr;

#[derive(Deserialize)]
pub struct Entry {
    pub at: Timestamp,
    pub svtrid: SvTrid,
    pub issued: Timestamp,
    pub by: Actor,
    pub verb: Verb,
}

#[derive(Deserialize)]
pub enum Verb {
    Beat,
    Tick { limit: u16 },
    Mark,
    RepositoryFound(Repository),
    RegistrarCreate(Box<RegistrarCreate>),
    RegistrarPassword { handle: String, password: Sealed },
    TldCreate(TldCreate),
    MarkName { label: Label, note: String },
    UnmarkName(Label),
    DomainCreate(Box<DomainCreate>),
    HostCreate(HostCreate),
    ContactCreate(Box<ContactCreate>),
    PollAck { message: u64 },
    RegistrarSuspend { handle: String, note: String },
    RegistrarResume { handle: String },
    KeyPropose { epoch: u32, fingerprint: Fingerprint },
    KeyActivate { epoch: u32, fingerprint: Fingerprint },
    Reseal(Reseal),
    KeyRetire { epoch: u32, at: Timestamp },
    AuthInfoUnset { epoch: u32, domains: Vec<DomainName>, contacts: Vec<u64> },
    KeyRetired { epoch: u32 },
    NodeAllocate { role: NodeRole, at_least: u64 },
    NodeRemove { id: u64, role: NodeRole },
    RegistrarUpdate(Box<RegistrarUpdate>),
}

#[derive(Deserialize)]
pub struct RegistrarCreate {
    pub handle: String,
    pub profile: Profile,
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
    pub kind: MarkKind,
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
    pub facts: Facts,
    pub sealed: Sealed,
    pub authinfo: NewAuthInfo,
    pub sponsor: Option<String>,
}

#[derive(Deserialize)]
pub struct Reseal {
    pub epoch: u32,
    /// (contact, its revision, its new data)
    pub contacts: Vec<(u64, u64, Sealed)>,
    /// (registrar, the password as it was sealed, and as it is now)
    pub passwords: Vec<(u64, Sealed, Sealed)>,
}

impl Verb {
    /// The verb and the object in the journal. `None` if the command has no row there.
    pub fn subject(&self) -> Option<(&'static str, String)> {
        let key = |epoch: &u32| format!("epoch {epoch}");
        let name = |label: &Label| format!("{}.{}", label.label, label.tld);
        Some(match self {
            Verb::Beat | Verb::Tick { .. } | Verb::Mark => return None,
            Verb::RepositoryFound(c) => ("repository_found", c.name.clone()),
            Verb::RegistrarCreate(c) => ("registrar_create", c.handle.clone()),
            Verb::RegistrarPassword { handle, .. } => ("registrar_password", handle.clone()),
            Verb::TldCreate(c) => ("tld_create", c.name.clone()),
            Verb::MarkName { label, .. } => ("mark_name", name(label)),
            Verb::UnmarkName(label) => ("unmark_name", name(label)),
            Verb::DomainCreate(c) => ("domain_create", c.name.clone()),
            Verb::HostCreate(c) => ("host_create", c.name.clone()),
            Verb::ContactCreate(c) => ("contact_create", c.handle.clone()),
            Verb::PollAck { message } => ("poll_ack", message.to_string()),
            Verb::RegistrarSuspend { handle, .. } => ("registrar_suspend", handle.clone()),
            Verb::RegistrarResume { handle } => ("registrar_resume", handle.clone()),
            Verb::KeyPropose { epoch, .. } => ("key_propose", key(epoch)),
            Verb::KeyActivate { epoch, .. } => ("key_activate", key(epoch)),
            Verb::Reseal(c) => ("reseal", key(&c.epoch)),
            Verb::KeyRetire { epoch, .. } => ("key_retire", key(epoch)),
            Verb::AuthInfoUnset { epoch, .. } => ("authinfo_unset", key(epoch)),
            Verb::KeyRetired { epoch } => ("key_retired", key(epoch)),
            Verb::NodeAllocate { role, .. } => ("node_allocate", role.to_string()),
            Verb::NodeRemove { id, .. } => ("node_remove", format!("node {id}")),
            Verb::RegistrarUpdate(c) => ("registrar_update", c.handle.clone()),
        })
    }

    /// The key epochs with which its data was sealed or hashed.
    pub fn epochs(&self) -> [Option<u32>; 2] {
        let hashed = |authinfo: &NewAuthInfo| authinfo.stored.map(|stored| stored.epoch);
        match self {
            Verb::RegistrarCreate(c) => [Some(c.password.epoch), None],
            Verb::RegistrarPassword { password, .. } => [Some(password.epoch), None],
            Verb::ContactCreate(c) => [Some(c.sealed.epoch), hashed(&c.authinfo)],
            Verb::DomainCreate(c) => [None, hashed(&c.authinfo)],
            _ => [None, None],
        }
    }
}

/// The refusal to migrate a log with a command whose outcome only the old version can find.
pub fn undecidable(index: u64, why: &str) -> Error {
    Error::Refused(format!(
        "this data is from commit 19076b0 and can't be migrated yet, because log entry {index} is a write, and {why}. \
         Start the cluster once more with 19076b0, let no client write for ten seconds, and stop the nodes with SIGTERM. \
         If a majority of the voters already runs this version, replace this node instead, with `cluster replace-node`"
    ))
}
