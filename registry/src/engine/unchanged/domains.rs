//! Compares commands with domains, hosts and contacts.

use super::{RepeatCheck, have_same_items};
use crate::{
    Command, CommandField, ContactId, Reply, RuleError,
    billing::STANDARD,
    contact::{self, ContactRole},
    domain::{
        self, DeletedBy, Domain, DomainCreate, DomainDelete, DomainStage, DomainUpdate, NameServers, SecDns,
        SecDnsUpdate,
    },
    engine::tables::CONTACT,
    host::{self, HostCreate, HostUpdate},
    registrar,
    restriction::{StaffMeasure, StaffStatuses},
    types::{
        dnssec::{DnsKey, Ds},
        epp_status::{Status, Statuses},
    },
};
use std::net::IpAddr;
use storage::Read;

/// Something that a domain has, in a form that can be compared. Names and handles are in lower case.
#[derive(PartialEq)]
enum DomainPart {
    NameServer { name: String, addresses: Vec<IpAddr> },
    Registrant(String),
    Contact(ContactRole, String),
    Ds(Ds),
    Key(DnsKey),
}

impl RepeatCheck<'_> {
    pub(super) fn has_object(&self, command: &Command) -> Result<bool, RuleError> {
        Ok(match command {
            Command::DomainUpdate(update) => self.has_domain_update(update)?,
            Command::DomainMove(it) => {
                let to = registrar::acting_for(self.view, self.by, Some(&it.to))?;
                self.domain(&it.name)?.is_some_and(|domain| domain.sponsor == to)
            }
            Command::DomainSetClass(it) => self
                .domain(&it.name)?
                .is_some_and(|domain| domain.class.as_deref().unwrap_or(STANDARD) == it.class),
            Command::DomainExempt(it) => {
                let name = CommandField::Object.parse_name(&it.name)?;
                self.domain(&it.name)?.is_some() && domain::is_exempt(self.view, &name)? == it.is_exempt
            }
            Command::HostUpdate(update) => self.has_host_update(update)?,
            Command::ContactUpdate(it) => {
                let Some((id, contact)) = contact::by_handle(self.view, &it.handle)? else {
                    return Ok(false);
                };
                self.has_measure(id.0, it.measure, &it.add)?
                    && has_statuses(contact.statuses, &it.add, &it.rem)
            }
            _ => false,
        })
    }

    pub(super) fn created_domain(&self, create: &DomainCreate) -> Result<Option<Reply>, RuleError> {
        let Some(domain) = self.domain(&create.name)? else { return Ok(None) };
        let years = create.period.map_or(Ok(0), |period| period.years(self.view))?;
        let has_period =
            u8::try_from(years).is_ok_and(|years| domain.created.plus_years(years) <= domain.expiry);

        let mut requested = requested_parts(&create.name_servers, &create.contacts, &create.secdns);
        requested.extend(create.registrant.as_deref().map(registrant_part));
        let is_equal = domain.stage == DomainStage::Active
            && domain.sponsor == registrar::acting_for(self.view, self.by, create.sponsor.as_deref())?
            && has_period
            && have_same_items(&requested, &self.parts(&domain)?);
        Ok(is_equal.then(|| Reply::DomainCreated {
            name: create.name.to_ascii_lowercase(),
            created: domain.created,
            expiry: domain.expiry,
            weak_authinfo: None,
        }))
    }

    /// A name that is purged can't be told from a mistyped one. Unless staff have deleted it, a registrar can still
    /// restore a domain, so it is not what staff ask for.
    pub(super) fn deleted_domain(&self, delete: &DomainDelete) -> Result<Option<Reply>, RuleError> {
        let is_deleted = self.domain(&delete.name)?.is_some_and(|domain| {
            matches!(
                domain.stage,
                DomainStage::Redemption { deleted_by: DeletedBy::Operator, .. }
                    | DomainStage::PendingDelete { .. }
            )
        });
        Ok(is_deleted.then_some(Reply::DomainDeleted { pending: true }))
    }

    pub(super) fn created_host(&self, create: &HostCreate) -> Result<Option<Reply>, RuleError> {
        let name = CommandField::Object.parse_name(&create.name)?;
        let Some((_, host)) = host::by_name(self.view, &name)? else { return Ok(None) };
        let sponsor = registrar::acting_for(self.view, self.by, create.sponsor.as_deref())?;
        let is_equal = host.present_sponsor(self.view)? == sponsor && host.has_addresses(&create.addresses);
        Ok(is_equal.then(|| Reply::HostCreated { name: name.to_string(), created: host.created }))
    }

    fn domain(&self, name: &str) -> Result<Option<Domain>, RuleError> {
        Ok(domain::find_effective(self.view, &CommandField::Object.parse_name(name)?)?)
    }

    fn has_domain_update(&self, update: &DomainUpdate) -> Result<bool, RuleError> {
        let Some(domain) = self.domain(&update.name)? else { return Ok(false) };
        let none = SecDnsUpdate::default();
        let secdns = update.secdns.as_ref().unwrap_or(&none);
        // The rule reports the removal of something absent, which may be a typo.
        if secdns.rem_all || !requested_parts(&update.rem.hosts, &update.rem.contacts, &secdns.rem).is_empty()
        {
            return Ok(false);
        }

        let mut requested = requested_parts(&update.add.hosts, &update.add.contacts, &secdns.add);
        requested.extend(update.registrant.as_deref().map(registrant_part));
        let stored = self.parts(&domain)?;
        Ok(requested.iter().all(|part| stored.contains(part))
            && self.has_measure(domain.id.0, update.measure, &update.add.statuses)?
            && has_statuses(domain.statuses, &update.add.statuses, &update.rem.statuses))
    }

    fn has_host_update(&self, update: &HostUpdate) -> Result<bool, RuleError> {
        let name = CommandField::Object.parse_name(&update.name)?;
        let Some((_, host)) = host::by_name(self.view, &name)? else { return Ok(false) };
        Ok(update.new_name.is_none()
            && update.rem.addresses.is_empty()
            && update.add.addresses.iter().all(|address| host.addresses.contains(address))
            && has_statuses(host.statuses, &update.add.statuses, &update.rem.statuses))
    }

    /// Whether this very measure holds the statuses. One that another measure holds would end with that.
    fn has_measure(&self, object: u64, measure: StaffMeasure, words: &[String]) -> Result<bool, RuleError> {
        let held = StaffStatuses::load(self.view, object)?;
        Ok(words.iter().all(|word| Status::parse(word).is_some_and(|status| held.has(measure, status))))
    }

    fn parts(&self, domain: &Domain) -> Result<Vec<DomainPart>, RuleError> {
        let handle = |id: &ContactId| -> Result<String, RuleError> {
            Ok(self.view.get(&CONTACT, id)?.map(|it| contact::fold_handle(&it.handle)).unwrap_or_default())
        };

        let mut parts = Vec::new();
        for id in &domain.hosts {
            parts.push(server_part(host::name_of(self.view, *id)?.as_str(), &[]));
        }
        parts.extend(domain.attributes.iter().map(|it| server_part(it.name.as_str(), &it.addresses)));
        if let Some(id) = &domain.registrant {
            parts.push(DomainPart::Registrant(handle(id)?));
        }
        for (role, id) in &domain.contacts {
            parts.push(DomainPart::Contact(*role, handle(id)?));
        }

        // The DS records of a domain with keys are derived from those.
        if domain.keys.is_empty() {
            parts.extend(domain.ds.iter().cloned().map(DomainPart::Ds));
        }
        parts.extend(domain.keys.iter().cloned().map(DomainPart::Key));
        Ok(parts)
    }
}

fn requested_parts(
    servers: &NameServers,
    contacts: &[(ContactRole, String)],
    secdns: &SecDns,
) -> Vec<DomainPart> {
    let mut parts = match servers {
        NameServers::Objects(names) => Vec::from_iter(names.iter().map(|name| server_part(name, &[]))),
        NameServers::Attributes(all) => {
            Vec::from_iter(all.iter().map(|(name, addresses)| server_part(name, addresses)))
        }
    };
    parts.extend(
        contacts.iter().map(|(role, handle)| DomainPart::Contact(*role, contact::fold_handle(handle))),
    );
    parts.extend(secdns.ds.iter().cloned().map(DomainPart::Ds));
    parts.extend(secdns.keys.iter().cloned().map(DomainPart::Key));
    parts
}

fn server_part(name: &str, addresses: &[IpAddr]) -> DomainPart {
    let mut addresses = addresses.to_vec();
    addresses.sort_unstable();
    DomainPart::NameServer { name: name.to_ascii_lowercase(), addresses }
}

fn registrant_part(handle: &str) -> DomainPart {
    DomainPart::Registrant(contact::fold_handle(handle))
}

/// Whether all of `add` are set and none of `rem`, and staff may set them all.
fn has_statuses(statuses: Statuses, add: &[String], rem: &[String]) -> bool {
    let is_set = |word: &String| {
        let status = Status::parse(word).filter(|status| !status.is_client_status());
        status.map(|status| statuses.has(status))
    };
    add.iter().all(|word| is_set(word) == Some(true)) && rem.iter().all(|word| is_set(word) == Some(false))
}
