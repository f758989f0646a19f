//! Converts values to text for a history, with names instead of numbers. `None`: there is no value.

use crate::{
    ContactId, HostId, RegistrarId,
    auth::{self, Role},
    cluster::node::Node,
    contact::ContactRole,
    crypto::keys::KeyEpoch,
    domain::{DomainStage, HostAttribute, Transfer, TransferStatus},
    engine::{
        actor::Actor,
        record_with_history::FieldTexts,
        tables::{CONTACT, FORMER_NAME, HOST, STAFF_TOKEN},
    },
    registrar::{self, AcceptedCertificate, BillingProfile, PostalAddress, RegistrarProfile, Suspension},
    tld::{LabelEntry, Policy},
    types::{
        dnssec::{DnsKey, Ds},
        epp_status::{Status, Statuses},
    },
    verification::{Claim, RegistrantKind, RegistrantVerification, VerificationStatus},
};
use data_encoding::HEXUPPER;
use ipnet::IpNet;
use std::{fmt, net::IpAddr};
use storage::{Read, StorageError};

/// A value as text.
type FieldText = Result<Option<String>, StorageError>;

fn list(items: impl IntoIterator<Item = impl fmt::Display>) -> Option<String> {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!items.is_empty()).then(|| items.join(", "))
}

/// Who acted, and the operator's reason.
pub fn actor(db: &impl Read, by: &Actor) -> Result<(String, String), StorageError> {
    Ok(match by {
        Actor::Registrar(id) => (registrar::handle_of(db, *id)?, String::new()),
        Actor::Operator { who, reason } => (format!("operator ({})", who.name()), reason.to_string()),
        Actor::System => ("system".into(), String::new()),
        Actor::Token { registrar, id, name } => {
            let origin = if db.contains(&STAFF_TOKEN, id)? { ", made by staff" } else { "" };
            (format!("{} (API token {name}{origin})", registrar::handle_of(db, *registrar)?), String::new())
        }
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

/// The registrar that a user works for; `None` if the user works for the registry.
pub(crate) fn employer(db: &impl Read, registrar: &Option<RegistrarId>) -> FieldText {
    registrar.map(|id| registrar::handle_of(db, id)).transpose()
}

pub(crate) fn role(db: &impl Read, role: &Role) -> FieldText {
    auth::role_name(db, *role).map(Some)
}

pub(crate) fn registrar(db: &impl Read, id: &RegistrarId) -> FieldText {
    registrar::handle_of(db, *id).map(Some)
}

/// The name of an object that no longer exists.
fn former_name(db: &impl Read, id: u64) -> Result<String, StorageError> {
    Ok(db.get(&FORMER_NAME, &id)?.unwrap_or_else(|| format!("number {id}")))
}

fn handle(db: &impl Read, id: ContactId) -> Result<String, StorageError> {
    db.get(&CONTACT, &id)?.map_or_else(|| former_name(db, id.0), |contact| Ok(contact.handle))
}

pub(crate) fn contact(db: &impl Read, id: &Option<ContactId>) -> FieldText {
    id.map(|id| handle(db, id)).transpose()
}

pub(crate) fn contacts(db: &impl Read, contacts: &[(ContactRole, ContactId)]) -> FieldText {
    let labels = contacts.iter().map(|(role, id)| Ok(format!("{role} {}", handle(db, *id)?)));
    Ok(list(labels.collect::<Result<Vec<_>, StorageError>>()?))
}

pub(crate) fn hosts(db: &impl Read, hosts: &[HostId]) -> FieldText {
    let name = |id: &HostId| {
        db.get(&HOST, id)?.map_or_else(|| former_name(db, id.0), |host| Ok(host.name.to_string()))
    };
    Ok(list(hosts.iter().map(name).collect::<Result<Vec<_>, StorageError>>()?))
}

pub(crate) fn addresses(_: &impl Read, addresses: &[IpAddr]) -> FieldText {
    Ok(list(addresses))
}

pub(crate) fn statuses(_: &impl Read, statuses: &Statuses) -> FieldText {
    Ok(list(statuses.iter().map(Status::as_str)))
}

pub(crate) fn ds(_: &impl Read, records: &[Ds]) -> FieldText {
    Ok(list(records))
}

pub(crate) fn keys(_: &impl Read, keys: &[DnsKey]) -> FieldText {
    Ok(list(keys.iter().map(|key| format!("{} {} {}", key.tag(), key.algorithm, HEXUPPER.encode(&key.key)))))
}

pub(crate) fn host_attributes(_: &impl Read, hosts: &[HostAttribute]) -> FieldText {
    let describe = |host: &HostAttribute| {
        let addresses = host.addresses.iter().map(|address| format!(" {address}"));
        addresses.fold(host.name.to_string(), |text, address| text + &address)
    };
    Ok(list(hosts.iter().map(describe)))
}

pub(crate) fn stage(_: &impl Read, stage: &DomainStage) -> FieldText {
    Ok(Some(match stage {
        DomainStage::Active => "active".into(),
        DomainStage::PendingCreate(pending) => format!("waits for approval until {}", pending.until),
        DomainStage::Expired { until } => format!("expired and in the zone until {until}"),
        DomainStage::OnHold { until } => format!("expired and out of the zone until {until}"),
        DomainStage::Redemption { until, .. } => format!("redemption until {until}"),
        DomainStage::PendingRestore { until, .. } => format!("waits for a restore report until {until}"),
        DomainStage::PendingDelete { until, .. } => format!("pending delete until {until}"),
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

pub(crate) fn certificates(_: &impl Read, all: &[AcceptedCertificate]) -> FieldText {
    let describe = |c: &AcceptedCertificate| match c.until {
        Some(until) => format!("{} until {until}", HEXUPPER.encode(&c.fingerprint)),
        None => HEXUPPER.encode(&c.fingerprint),
    };
    Ok(list(all.iter().map(describe)))
}

pub(crate) fn networks(_: &impl Read, networks: &[IpNet]) -> FieldText {
    Ok(list(networks))
}

pub(crate) fn suspension(_: &impl Read, suspended: &Option<Suspension>) -> FieldText {
    Ok(suspended.as_ref().map(|s| {
        let kind = if s.is_freeze { "frozen " } else { "" };
        match &*s.note {
            "" => format!("{kind}since {}", s.since),
            note => format!("{kind}since {}: {note}", s.since),
        }
    }))
}

pub(crate) fn registrant(
    _: &impl Read,
    registrant: &RegistrantVerification,
) -> Result<FieldTexts, StorageError> {
    let verified_claims = Claim::ALL.into_iter().filter_map(|claim| {
        let verified_claim = registrant.verified_claim(claim)?;
        Some(format!(
            "{claim} since {} by {} ({})",
            verified_claim.since,
            verified_claim.method.as_str(),
            verified_claim.means
        ))
    });
    Ok(vec![
        (
            "kind of holder",
            Some(registrant.kind.to_string()).filter(|_| registrant.kind != RegistrantKind::Unstated),
        ),
        ("verified", list(verified_claims)),
        ("last lapse", registrant.lapsed.map(|at| at.to_string())),
    ])
}

pub(crate) fn verification_status(_: &impl Read, status: &Option<VerificationStatus>) -> FieldText {
    Ok(status.map(|status| match status {
        VerificationStatus::Requested { case, outside: false } => format!("case {case}"),
        VerificationStatus::Requested { case, outside: true } => {
            format!("waits outside of the zone, case {case}")
        }
        VerificationStatus::Lapsed { missing } => {
            format!("deleted, since its registrant had not proved: {missing}")
        }
    }))
}

pub(crate) fn billing(_: &impl Read, b: &BillingProfile) -> Result<FieldTexts, StorageError> {
    Ok(vec![("VAT number", b.vat_id.clone()), ("price group", b.group.clone())])
}

pub(crate) fn profile(_: &impl Read, p: &RegistrarProfile) -> Result<FieldTexts, StorageError> {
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

pub(crate) fn policy(_: &impl Read, policy: &Policy) -> Result<FieldTexts, StorageError> {
    Ok(policy.pairs().into_iter().map(|(key, value)| (key, Some(value))).collect())
}

pub(crate) fn label_entry(previous: &LabelEntry) -> FieldTexts {
    vec![
        ("mark", previous.kind.map(|kind| kind.to_string())),
        ("since", Some(previous.since.to_string())),
        ("note", Some(previous.note.clone())),
        ("price class", previous.class.as_ref().map(ToString::to_string)),
    ]
    .into_iter()
    .filter(|(_, value)| value.is_some())
    .collect()
}

pub(crate) fn key_epoch(previous: &KeyEpoch) -> FieldTexts {
    vec![("key", Some(previous.fingerprint.to_string())), ("stage", Some(previous.stage.to_string()))]
}

pub(crate) fn node(previous: &Node) -> FieldTexts {
    vec![("role", Some(previous.role.to_string()))]
}
