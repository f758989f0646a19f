//! Converts values to text for a history, with names instead of numbers. `None`: there is no value.

use crate::{
    actor::Actor,
    contact::ContactRole,
    dnssec::{DnsKey, Ds, hex},
    domain::{HostAttribute, Stage, Transfer, TransferStatus},
    keys::KeyEpoch,
    node::Node,
    person::{self, Role},
    record::Fields,
    registrar::{self, Billing, Certificate, PostalAddress, Profile, Suspension},
    status::{Status, Statuses},
    tables::{CONTACT, FORMER_NAME, HOST},
    tld::{Mark, Policy},
    verification::{Claim, Concern, Holder, HolderKind},
};
use ipnet::IpNet;
use std::{fmt, net::IpAddr};
use storage::{Fault, Read};

/// A value as text.
type FieldText = Result<Option<String>, Fault>;

fn list(items: impl IntoIterator<Item = impl fmt::Display>) -> Option<String> {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!items.is_empty()).then(|| items.join(", "))
}

/// Who acted, and the operator's reason.
///
/// # Errors
/// A storage fault.
pub fn actor(db: &impl Read, by: &Actor) -> Result<(String, String), Fault> {
    Ok(match by {
        Actor::Registrar(id) => (registrar::handle_of(db, *id)?, String::new()),
        Actor::Operator { who, reason } => (format!("operator ({})", who.name()), reason.to_string()),
        Actor::System => ("system".into(), String::new()),
        Actor::User { registrar, name } => {
            (format!("{} ({name})", registrar::handle_of(db, *registrar)?), String::new())
        }
    })
}

pub(crate) fn text(_: &impl Read, value: &impl fmt::Display) -> FieldText {
    Ok(Some(value.to_string()))
}

/// A switch that is shown only while it is on, so that it doesn't appear in histories that are older than it.
pub(crate) fn if_on(_: &impl Read, is_on: &bool) -> FieldText {
    Ok(is_on.then(|| "on".into()))
}

pub(crate) fn optional(_: &impl Read, value: &Option<impl fmt::Display>) -> FieldText {
    Ok(value.as_ref().map(ToString::to_string))
}

pub(crate) fn texts(_: &impl Read, texts: &[String]) -> FieldText {
    Ok(list(texts))
}

/// The registrar that a person works for; `None` if the person works for the registry.
pub(crate) fn employer(db: &impl Read, registrar: &Option<u64>) -> FieldText {
    registrar.map(|id| registrar::handle_of(db, id)).transpose()
}

pub(crate) fn role(db: &impl Read, role: &Role) -> FieldText {
    person::role_name(db, *role).map(Some)
}

pub(crate) fn registrar(db: &impl Read, id: &u64) -> FieldText {
    registrar::handle_of(db, *id).map(Some)
}

/// The name of an object that no longer exists.
fn former(db: &impl Read, id: u64) -> Result<String, Fault> {
    Ok(db.get(&FORMER_NAME, &id)?.unwrap_or_else(|| format!("number {id}")))
}

fn handle(db: &impl Read, id: u64) -> Result<String, Fault> {
    db.get(&CONTACT, &id)?.map_or_else(|| former(db, id), |contact| Ok(contact.handle))
}

pub(crate) fn contact(db: &impl Read, id: &Option<u64>) -> FieldText {
    id.map(|id| handle(db, id)).transpose()
}

pub(crate) fn contacts(db: &impl Read, contacts: &[(ContactRole, u64)]) -> FieldText {
    let labels = contacts.iter().map(|(role, id)| Ok(format!("{role} {}", handle(db, *id)?)));
    Ok(list(labels.collect::<Result<Vec<_>, Fault>>()?))
}

pub(crate) fn hosts(db: &impl Read, hosts: &[u64]) -> FieldText {
    let name =
        |id: &u64| db.get(&HOST, id)?.map_or_else(|| former(db, *id), |host| Ok(host.name.to_string()));
    Ok(list(hosts.iter().map(name).collect::<Result<Vec<_>, Fault>>()?))
}

pub(crate) fn addresses(_: &impl Read, addresses: &[IpAddr]) -> FieldText {
    Ok(list(addresses))
}

pub(crate) fn statuses(_: &impl Read, statuses: &Statuses) -> FieldText {
    Ok(list(statuses.iter().map(Status::word)))
}

pub(crate) fn ds(_: &impl Read, records: &[Ds]) -> FieldText {
    let describe =
        |ds: &Ds| format!("{} {} {} {}", ds.key_tag, ds.algorithm, ds.digest_type, hex(&ds.digest));
    Ok(list(records.iter().map(describe)))
}

pub(crate) fn keys(_: &impl Read, keys: &[DnsKey]) -> FieldText {
    Ok(list(keys.iter().map(|key| format!("{} {} {}", key.tag(), key.algorithm, hex(&key.key)))))
}

pub(crate) fn host_attributes(_: &impl Read, hosts: &[HostAttribute]) -> FieldText {
    let describe = |host: &HostAttribute| {
        let addresses = host.addresses.iter().map(|address| format!(" {address}"));
        addresses.fold(host.name.to_string(), |text, address| text + &address)
    };
    Ok(list(hosts.iter().map(describe)))
}

pub(crate) fn stage(_: &impl Read, stage: &Stage) -> FieldText {
    Ok(Some(match stage {
        Stage::Active => "active".into(),
        Stage::OnHold { until } => format!("expired and out of the zone until {until}"),
        Stage::Redemption { until, .. } => format!("redemption until {until}"),
        Stage::PendingRestore { until, .. } => format!("waits for a restore report until {until}"),
        Stage::PendingDelete { until, .. } => format!("pending delete until {until}"),
    }))
}

pub(crate) fn transfer(db: &impl Read, transfer: &Option<Transfer>) -> FieldText {
    let Some(transfer) = transfer else { return Ok(None) };
    let Transfer { gaining, action, status, .. } = transfer;
    let how = match status {
        TransferStatus::Pending => "to be answered until",
        TransferStatus::ClientApproved => "approved on",
        TransferStatus::ClientRejected => "rejected on",
        TransferStatus::ClientCancelled => "cancelled on",
        TransferStatus::ServerApproved => "completed by the registry on",
        TransferStatus::ServerCancelled => "cancelled by the registry on",
    };
    Ok(Some(format!("to {}, {how} {action}", registrar::handle_of(db, *gaining)?)))
}

pub(crate) fn certificates(_: &impl Read, all: &[Certificate]) -> FieldText {
    let describe = |c: &Certificate| match c.until {
        Some(until) => format!("{} until {until}", hex(&c.fingerprint)),
        None => hex(&c.fingerprint),
    };
    Ok(list(all.iter().map(describe)))
}

pub(crate) fn networks(_: &impl Read, networks: &[IpNet]) -> FieldText {
    Ok(list(networks))
}

pub(crate) fn suspension(_: &impl Read, suspended: &Option<Suspension>) -> FieldText {
    Ok(suspended.as_ref().map(|s| match &*s.note {
        "" => format!("since {}", s.since),
        note => format!("since {}: {note}", s.since),
    }))
}

pub(crate) fn holder(_: &impl Read, holder: &Holder) -> Result<Fields, Fault> {
    let marks = Claim::ALL.into_iter().filter_map(|claim| {
        let mark = holder.mark(claim)?;
        Some(format!("{claim} since {} by {} ({})", mark.since, mark.method.word(), mark.means))
    });
    Ok(vec![
        ("kind of holder", Some(holder.kind.to_string()).filter(|_| holder.kind != HolderKind::Unstated)),
        ("verified", list(marks)),
        ("last lapse", holder.lapsed.map(|at| at.to_string())),
    ])
}

pub(crate) fn concern(_: &impl Read, concern: &Option<Concern>) -> FieldText {
    Ok(concern.map(|concern| match concern {
        Concern::Asked { case, outside: false } => format!("case {case}"),
        Concern::Asked { case, outside: true } => format!("waits outside of the zone, case {case}"),
        Concern::Lapsed { missing } => format!("deleted, since its holder had not proved: {missing}"),
    }))
}

pub(crate) fn billing(_: &impl Read, b: &Billing) -> Result<Fields, Fault> {
    Ok(vec![("VAT number", b.vat_id.clone()), ("price group", b.group.clone())])
}

pub(crate) fn profile(_: &impl Read, p: &Profile) -> Result<Fields, Fault> {
    Ok(vec![
        ("name", Some(p.name.clone())),
        ("IANA id", p.iana_id.map(|id| id.to_string())),
        ("url", p.url.clone()),
        ("WHOIS server", p.whois_server.clone()),
        ("RDAP url", p.rdap_url.clone()),
        ("abuse e-mail", p.abuse_email.clone()),
        ("abuse phone", p.abuse_phone.clone()),
        ("address", p.address.as_ref().and_then(address)),
        ("phone", p.phone.clone()),
        ("fax", p.fax.clone()),
        ("e-mail", p.email.clone()),
    ])
}

fn address(a: &PostalAddress) -> Option<String> {
    let parts = a.street.iter().chain([&a.city]).chain(&a.state).chain(&a.postal_code);
    list(parts.chain([&a.country]))
}

pub(crate) fn policy(_: &impl Read, policy: &Policy) -> Result<Fields, Fault> {
    Ok(policy.pairs().into_iter().map(|(key, value)| (key, Some(value))).collect())
}

pub(crate) fn mark(was: &Mark) -> Fields {
    vec![
        ("mark", was.kind.map(|kind| kind.to_string())),
        ("since", Some(was.since.to_string())),
        ("note", Some(was.note.clone())),
        ("price class", was.class.as_ref().map(ToString::to_string)),
    ]
    .into_iter()
    .filter(|(_, value)| value.is_some())
    .collect()
}

pub(crate) fn key_epoch(was: &KeyEpoch) -> Fields {
    vec![("key", Some(was.fingerprint.to_string())), ("stage", Some(was.stage.to_string()))]
}

pub(crate) fn node(was: &Node) -> Fields {
    vec![("role", Some(was.role.to_string()))]
}
