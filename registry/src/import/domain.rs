//! Domains from another registry, in whatever state they are.

use super::{
    Origin, Past,
    mark::priced_class,
    part::invalid,
    past::{BELIEVED, Known, Resolver},
};
use crate::{
    authinfo::NewAuthInfo,
    contact::{self, ContactRole},
    dnssec::Ds,
    domain::{self, Begun, Domain, Grace, NameServers, SecDns, Stage, write},
    event::{EventKey, Service},
    host, level,
    name::{self, DomainName, LabelForm},
    refusal::{About, Refusal, Stop},
    rule::Act,
    status::Status,
    tables::{CONTACT_HANDLE, DOMAIN},
    time::Timestamp,
    tld::{self, AtExpiry, CONTACTS_MAX, DnssecForm, HOSTS_MAX, HostModel, Place, Tld, YEARS_MAX},
    transfer::TransferStatus,
};
use serde::{Deserialize, Serialize};
use std::{borrow::Cow, sync::Arc};
use storage::Read;

const DAY_MS: i64 = 86_400_000;

const STATUSES: [Status; 10] = [
    Status::ClientDeleteProhibited,
    Status::ClientHold,
    Status::ClientRenewProhibited,
    Status::ClientTransferProhibited,
    Status::ClientUpdateProhibited,
    Status::ServerDeleteProhibited,
    Status::ServerHold,
    Status::ServerRenewProhibited,
    Status::ServerTransferProhibited,
    Status::ServerUpdateProhibited,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainArrival {
    pub name: String,
    pub past: Past,
    pub expiry: Timestamp,
    pub registrant: Option<String>,
    pub contacts: Vec<(ContactRole, String)>,
    pub name_servers: NameServers,
    pub secdns: SecDns,
    /// Whether it is deleted, for registries that say no more than `pendingDelete`.
    pub is_deleted: bool,
    pub rgp: Vec<RgpArrival>,
    /// The price class in which it was bought; `None`: that of its name.
    pub class: Option<String>,
    pub authinfo: NewAuthInfo,
}

/// A period of RFC 3915. If its end is unknown, that of a grace period follows from the object's dates and the zone's
/// policy, and a stage of deletion begins again. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RgpArrival {
    /// Years that a delete takes back. No money goes back with them, since none was paid here.
    Grace {
        what: Service,
        until: Option<Timestamp>,
        years: Option<u8>,
    },
    Redemption {
        until: Option<Timestamp>,
    },
    PendingRestore {
        until: Option<Timestamp>,
    },
    PendingDelete {
        until: Option<Timestamp>,
    },
}

/// The registrant, and the other contacts with their roles.
type Contacts = (Option<u64>, Vec<(ContactRole, u64)>);

impl DomainArrival {
    pub(super) fn enter(&self, act: &mut Act<'_>, resolver: &mut Resolver<'_>) -> Result<(), Stop> {
        let (name, tld) = place(act, resolver, &self.name)?;
        let known = resolver.know(act, &self.past, &STATUSES)?;
        if let Some(old) = act.get(&DOMAIN, &name)? {
            let is_same = known.roid.is_some() && old.roid == known.roid && old.created == known.created;
            return if is_same { Ok(()) } else { Err(Refusal::Exists { object: name.to_string() }.into()) };
        }
        if self.expiry < known.created {
            return Err(invalid("expiry", format!("{} is before its creation", self.expiry)));
        }
        let (registrant, contacts) = self.contacts(act, resolver, &tld, known.sponsor)?;
        let mut transfer = known.transfer;
        if let Some(pending) = transfer.as_mut().filter(|it| it.status == TransferStatus::Pending) {
            let to = self.past.transfer.as_ref().and_then(|past| past.expiry).unwrap_or(self.expiry);
            pending.years = years_between(self.expiry, to);
            pending.unanswered = domain::unanswered(&tld.policy);
        }
        let class = self.class(act, &tld, &name, known.sponsor)?;
        let mut new = Domain {
            id: 0,
            sponsor: known.sponsor,
            creator: known.creator,
            created: known.created,
            updater: known.updater,
            updated: known.updated,
            expiry: self.expiry,
            registrant,
            contacts,
            hosts: Vec::new(),
            attributes: Vec::new(),
            statuses: known.statuses,
            ds: Vec::new(),
            keys: Vec::new(),
            stage: self.stage(&tld, &known, act.at, level::of(act)?),
            graces: self.graces(&tld, &known, act),
            transfer,
            transferred: known.transferred,
            class,
            held: None,
            concern: None,
            roid: known.roid.clone(),
            authinfo: self.authinfo.kept(tld.policy.authinfo_until(act.at)),
            row: act.row,
        };
        let servers = known_servers(act, resolver, &tld, &self.name_servers)?;
        new.add_name_servers(act, &name, &tld.policy, &servers)?;
        let (old, secdns) = self.old_records(&tld);
        new.change_dnssec(&name, tld.policy.dnssec, &SecDns::default(), &secdns)?;
        new.ds.extend(old);
        known.claim(act);
        new.id = act.next_id();
        Ok(write(act, &name, None, Some(&mut new))?)
    }

    /// Without a price for its renewal, the name could neither be renewed nor expire.
    fn class(
        &self,
        act: &Act<'_>,
        tld: &Tld,
        name: &DomainName,
        sponsor: u64,
    ) -> Result<Option<Box<str>>, Stop> {
        let class = match &self.class {
            Some(class) => priced_class(tld, class)?,
            None => tld::mark_of(act, tld, name)?.and_then(|mark| mark.class),
        };
        if let Some(class) = &class
            && let Some(currency) = tld.policy.gap_of(act, class, sponsor)?
        {
            let why = format!("{class} has no renewal price in {currency}, in which the registrar pays");
            return Err(invalid("price_class", why));
        }
        Ok(class)
    }

    /// Contacts may belong to another registrar, and some may be missing: that was so before.
    fn contacts(
        &self,
        act: &Act<'_>,
        resolver: &Resolver<'_>,
        tld: &Tld,
        sponsor: u64,
    ) -> Result<Contacts, Stop> {
        let find = |about: About, handle: &String| {
            let missing = || Refusal::NotFound { about, object: handle.clone() };
            // its number is enough
            let found = act.get(&CONTACT_HANDLE, &contact::fold(handle))?;
            Ok::<_, Stop>(found.or(resolver.believes.then_some(BELIEVED)).ok_or_else(missing)?)
        };
        if tld.policy.contacts_of(act, sponsor)?.is_none() {
            return match (&self.registrant, self.contacts.first()) {
                (Some(handle), _) => Err(Refusal::RegistrantForbidden { handle: handle.clone() }.into()),
                (None, Some((_, handle))) => {
                    Err(Refusal::ContactsForbidden { handle: handle.clone() }.into())
                }
                (None, None) => Ok((None, Vec::new())),
            };
        }
        let registrant =
            self.registrant.as_ref().map(|handle| find(About::Registrant, handle)).transpose()?;
        let mut contacts = Vec::new();
        for (role, handle) in &self.contacts {
            let item = (*role, find(About::Contact, handle)?);
            if contacts.contains(&item) && item.1 != BELIEVED {
                return Err(Refusal::ContactRepeated { role: *role, handle: handle.clone() }.into());
            }
            contacts.push(item);
            if contacts.iter().filter(|(known, _)| known == role).count() > CONTACTS_MAX.into() {
                return Err(Refusal::TooManyContacts { handle: handle.clone(), most: CONTACTS_MAX }.into());
            }
        }
        Ok((registrant, contacts))
    }

    /// Separates DS records that nobody could send any more, although they still protect a name. They stay until the
    /// registrar replaces them.
    fn old_records(&self, tld: &Tld) -> (Vec<Ds>, SecDns) {
        let mut rest = self.secdns.clone();
        if tld.policy.dnssec != DnssecForm::Ds {
            return (Vec::new(), rest);
        }
        let (old, current) = rest.ds.into_iter().partition(Ds::is_outdated);
        rest.ds = current;
        (old, rest)
    }

    fn stage(&self, tld: &Tld, known: &Known, at: Timestamp, level: u8) -> Stage {
        let (policy, begun) = (&tld.policy, Begun::ByTime);
        let end = |until: Option<Timestamp>, days: u16| {
            // The last update may be long before the delete, so from level 3 on the period begins again.
            let since = known.updated.filter(|_| level < 3).unwrap_or(at);
            until.unwrap_or_else(|| since.plus_ms(i64::from(days) * DAY_MS))
        };
        for rgp in &self.rgp {
            return match *rgp {
                RgpArrival::Grace { .. } => continue,
                RgpArrival::Redemption { until } => {
                    Stage::Redemption { until: end(until, policy.redemption_days), begun }
                }
                RgpArrival::PendingRestore { until } => {
                    Stage::PendingRestore { until: end(until, policy.restore_report_days), begun }
                }
                RgpArrival::PendingDelete { until } => {
                    Stage::PendingDelete { until: end(until, policy.pending_delete_days), begun }
                }
            };
        }
        if self.is_deleted && level >= 3 && policy.redemption_days > 0 {
            return Stage::Redemption { until: end(None, policy.redemption_days), begun };
        }
        if self.is_deleted {
            return Stage::PendingDelete { until: end(None, policy.pending_delete_days), begun };
        }
        if self.expiry <= at && policy.at_expiry == AtExpiry::Hold && policy.expired_hold_days > 0 {
            // nobody needs a message that it expired: that was some time ago
            let until = self.expiry.plus_ms(i64::from(policy.expired_hold_days) * DAY_MS);
            // The old registry has not deleted it, so its hold isn't over.
            let until = Some(until).filter(|until| level < 3 || *until > at);
            return Stage::OnHold { until: end(until, policy.expired_hold_days) };
        }
        Stage::Active
    }

    /// The open grace periods, oldest first. Each takes back the last years before those of later ones.
    fn graces(&self, tld: &Tld, known: &Known, act: &Act<'_>) -> Vec<Grace> {
        let (policy, charge) = (&tld.policy, EventKey { row: act.row, n: u16::MAX });
        let mut after = self.expiry;
        let mut graces = Vec::new();
        for rgp in self.rgp.iter().rev() {
            let RgpArrival::Grace { what, until, years } = *rgp else { continue };
            let last = known.updated.unwrap_or(known.created);
            let (since, days) = match what {
                Service::Create => (known.created, policy.add_grace_days),
                Service::AutoRenew => (after.minus_years(1), policy.auto_renew_grace_days),
                Service::Transfer => (known.transferred.unwrap_or(last), policy.transfer_grace_days),
                Service::Renew | Service::Restore => (last, policy.renew_grace_days),
            };
            let until = until.unwrap_or_else(|| since.plus_ms(i64::from(days) * DAY_MS));
            let (before, years) = match what {
                Service::Create => {
                    (known.created, years.unwrap_or_else(|| years_between(known.created, after)))
                }
                _ => (after.minus_years(years.unwrap_or(1)), years.unwrap_or(1)),
            };
            graces.push(Grace { what, until, years, before, after, charge, back: None });
            after = before;
        }
        graces.reverse();
        graces
    }
}

/// In a rehearsal, name servers that don't exist yet are left out.
fn known_servers<'s>(
    act: &Act<'_>,
    resolver: &Resolver<'_>,
    tld: &Tld,
    imported: &'s NameServers,
) -> Result<Cow<'s, NameServers>, Stop> {
    let NameServers::Objects(hosts) = imported else { return Ok(Cow::Borrowed(imported)) };
    if !resolver.believes || tld.policy.hosts != HostModel::Objects {
        return Ok(Cow::Borrowed(imported));
    }
    if let Some(host) = hosts.get(usize::from(HOSTS_MAX)) {
        let (about, host) = (About::NameServer, host.clone());
        return Err(Refusal::TooManyHosts { about, host, most: HOSTS_MAX }.into());
    }
    let mut known = Vec::new();
    for host in hosts {
        let name: DomainName = About::NameServer.name(host)?;
        if host::by_name(act, &name)?.is_some() {
            known.push(host.clone());
        }
    }
    Ok(Cow::Owned(NameServers::Objects(known)))
}

/// Whole years from one instant to the other, rounded up.
fn years_between(from: Timestamp, to: Timestamp) -> u8 {
    (0..YEARS_MAX).find(|years| from.plus_years(*years) >= to).unwrap_or(YEARS_MAX)
}

/// A name that can be in one of the import's zones. Internationalized names stay, although none can be registered.
fn place(act: &Act<'_>, resolver: &Resolver<'_>, text: &str) -> Result<(DomainName, Arc<Tld>), Stop> {
    let name: DomainName = About::Object.name(text)?;
    let (zone, tld) = match tld::place(act, &name)? {
        Place::Registrable { zone, tld, .. } => (zone, tld),
        Place::Foreign => return Err(Refusal::NotServed { name: name.to_string() }.into()),
        Place::Zone { .. } | Place::Below { .. } => {
            return Err(Refusal::NotRegistrable { name: name.to_string() }.into());
        }
    };
    resolver.must_fill(&zone)?;
    match name::label_form(name.label()) {
        LabelForm::Plain | LabelForm::ALabel => Ok((name, tld)),
        LabelForm::ReservedLdh => Err(Refusal::ReservedHyphens { name: name.to_string() }.into()),
        LabelForm::FakeALabel => Err(Refusal::FakeALabel { name: name.to_string() }.into()),
    }
}

/// Gives a domain that came before the name servers that it had. Changes that were made here since then stay.
pub(super) fn delegate(
    act: &mut Act<'_>,
    resolver: &Resolver<'_>,
    text: &str,
    origin: &Origin,
    hosts: &[String],
) -> Result<(), Stop> {
    let (name, tld) = place(act, resolver, text)?;
    let missing = || Refusal::NotFound { about: About::Object, object: name.to_string() };
    let old = act.get(&DOMAIN, &name)?.ok_or_else(missing)?;
    resolver.must_match(&name, &old, origin)?;
    let is_waiting = old.hosts.is_empty() && (resolver.created(&old) || old.updated == origin.updated);
    if !is_waiting {
        return Ok(());
    }
    let mut new = old.clone();
    new.add_name_servers(act, &name, &tld.policy, &NameServers::Objects(hosts.to_vec()))?;
    if new.hosts != old.hosts {
        write(act, &name, Some(&old), Some(&mut new))?;
    }
    Ok(())
}
