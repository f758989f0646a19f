//! The old rows and their tables. What is not here had the format that it has at feature level 1.

use super::refusal_formats::Refusal;
use registry::{
    ContactId, DomainId, DomainName, HostId, RegistrarId, SvTrid, Timestamp, TldId,
    cluster::node::{NodeRole, NodeState},
    contact::{ContactDataError, ContactRole, Disclose, PublicPostal},
    crypto::seal::Sealed,
    engine::journal::JournalKey,
    registrar::{RegistrarProfile, Suspension},
    tld::{DataModel, ReservationType},
    types::{dnssec::Ds, epp_status::Statuses},
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::{Index, Record, Table};

pub const REPOSITORY: Table<u8, Repository> = Table::new(1, "repository");
pub const TLD: Table<DomainName, Tld> = Table::new(2, "tld");
pub const LABEL_ENTRY: Table<(TldId, String), LabelEntry> = Table::new(3, "mark");
pub const REGISTRAR: Table<RegistrarId, Registrar> = Table::new(4, "registrar");
pub const DOMAIN: Table<DomainName, Domain> = Table::new(6, "domain");
pub const HOST: Table<HostId, Host> = Table::new(10, "host");
pub const CONTACT: Table<ContactId, Contact> = Table::new(13, "contact");
/// (instant, kind, domain)
pub const DUE: Index<(i64, u8, DomainName)> = Index::new(15, "due");
pub const POLL: Table<(RegistrarId, u64), Message> = Table::new(16, "poll");
pub const JOURNAL: Table<JournalKey, JournalRow> = Table::new(17, "journal");
pub const NODE: Table<u64, Node> = Table::new(25, "node");

/// The kind of a due row for a domain's expiry.
pub const EXPIRY: u8 = 1;

#[derive(Clone, Serialize, Deserialize)]
pub struct Repository {
    pub name: String,
    pub roid_suffix: String,
    pub documentation_addresses: bool,
}

#[derive(Serialize, Deserialize)]
pub struct Tld {
    pub id: TldId,
    pub created: Timestamp,
    pub model: DataModel,
    pub contacts_required: Vec<ContactRole>,
    pub roid_suffix: String,
}

#[derive(Serialize, Deserialize)]
pub struct LabelEntry {
    pub kind: ReservationType,
    pub since: Timestamp,
    pub note: String,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Registrar {
    pub handle: String,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
    pub profile: RegistrarProfile,
    pub password: Sealed,
    pub certificate: Option<[u8; 32]>,
    pub suspended: Option<Suspension>,
    pub sessions_max: u32,
}

/// How a domain, a host or a contact came to be.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Origin {
    pub sponsor: RegistrarId,
    pub creator: RegistrarId,
    pub created: Timestamp,
    pub updater: Option<RegistrarId>,
    pub updated: Option<Timestamp>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Domain {
    pub id: DomainId,
    pub origin: Origin,
    pub expiry: Timestamp,
    pub registrant: Option<ContactId>,
    pub contacts: Vec<(ContactRole, ContactId)>,
    pub hosts: Vec<HostId>,
    pub statuses: Statuses,
    pub ds: Vec<Ds>,
    pub authinfo: Option<AuthInfo>,
}

#[derive(Serialize, Deserialize)]
pub struct Host {
    pub name: DomainName,
    pub origin: Origin,
    pub addresses: Vec<IpAddr>,
    pub statuses: Statuses,
    pub superordinate: Option<DomainName>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Contact {
    pub handle: String,
    pub origin: Origin,
    /// The log index of its create.
    pub revision: u64,
    pub statuses: Statuses,
    pub public: PublicContact,
    pub summary: ContactSummary,
    pub sealed: Sealed,
    pub authinfo: Option<AuthInfo>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct PublicContact {
    postal: Vec<PublicPostal>,
    voice: Option<String>,
    fax: Option<String>,
    email: Option<String>,
    disclose: Option<Disclose>,
}

/// Whether an address has an organization, how many street lines, and whether it has a state and a postal code.
type Present = (bool, u8, bool, bool);

#[derive(Clone, Serialize, Deserialize)]
pub struct ContactSummary {
    int: Option<Present>,
    loc: Option<Present>,
    voice: bool,
    fax: bool,
    faults: Vec<ContactDataError>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct AuthInfo {
    pub epoch: u32,
    salt: [u8; 16],
    mac: [u8; 32],
}

#[derive(Serialize, Deserialize)]
pub struct Message {
    pub at: Timestamp,
    pub news: PollMessage,
}

#[derive(Serialize, Deserialize)]
pub enum PollMessage {
    DomainAutoRenewed { name: String, expiry: Timestamp },
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Node {
    pub role: NodeRole,
    pub state: NodeState,
}

#[derive(Serialize, Deserialize)]
pub struct JournalRow {
    pub at: Timestamp,
    pub due: Option<Timestamp>,
    pub issued: Timestamp,
    pub svtrid: SvTrid,
    pub by: Actor,
    pub command: String,
    pub object: String,
    pub outcome: Outcome,
    pub changes: Changes,
}

/// The names of the fields that changed, with their old values as text.
pub type Changes = Vec<(String, String)>;

#[derive(Clone, Serialize, Deserialize)]
pub enum Actor {
    Registrar(RegistrarId),
    Operator(String),
    System,
}

/// The outcomes that the journal can have.
#[derive(Serialize, Deserialize)]
pub enum Outcome {
    Done(Reply),
    Refused(Refusal),
    Internal,
}

#[derive(Serialize, Deserialize)]
pub enum Reply {
    Ok,
    DomainCreated { name: String, created: Timestamp, expiry: Timestamp },
    HostCreated { name: String, created: Timestamp },
    ContactCreated { handle: String, created: Timestamp },
    Ticked { done: u32, more: bool },
    Acknowledged { left: u64, next: Option<u64> },
    RegistrarCreated { id: RegistrarId },
    TldCreated { id: TldId },
    Checkpointed { index: u64, digest: u128 },
    NodeAllocated { id: u64 },
    LabelReserved { registered: bool },
}

impl Record for Repository {}
impl Record for Tld {}
impl Record for LabelEntry {}
impl Record for Registrar {}
impl Record for Domain {}
impl Record for Host {}
impl Record for Contact {}
impl Record for Message {}
impl Record for Node {}
impl Record for JournalRow {}
