//! Objects of the registry as files have them.

use super::{stopped, zone_of};
use crate::wire::Failure;
use base64::{Engine, prelude::BASE64_STANDARD};
use escrow::{
    Address, Attribute, Contact, Domain, Ds, Host, Key, Object, Past, Phone, Postal, Registrar, Reserved,
    Rgp, Time, Transfer,
};
use registry::{
    DomainName, Timestamp,
    contact::{self, ContactData, Item, PostalKind},
    domain::{self, Stage, TransferInfo},
    host,
    money::STANDARD,
    registrar, roid,
    seal::Keys,
    status::Statuses,
    tables::{CONTACT, DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, HOST},
    tld::{self, DnssecForm, MarkKind, Tld},
    verification::{self, HolderKind},
};
use std::collections::BTreeMap;
use storage::{Index, Read, View};

/// Reads everything that belongs to some zones from one view.
pub(super) struct Departure<'v> {
    view: &'v View,
    zones: Vec<DomainName>,
    /// Whether these are all zones.
    is_whole: bool,
    /// The keys and the repository's name, if the contacts' data leaves, too.
    keys: Option<(&'v Keys, String)>,
    /// Registrars by number.
    registrars: BTreeMap<u64, String>,
    at: Timestamp,
}

type Give<'g> = &'g mut dyn FnMut(Object) -> Result<(), Failure>;

impl<'v> Departure<'v> {
    pub fn new(
        view: &'v View,
        zones: Vec<DomainName>,
        keys: Option<(&'v Keys, String)>,
    ) -> Result<Departure<'v>, Failure> {
        let registrars =
            registrar::all(view)?.into_iter().map(|(id, registrar)| (id, registrar.handle)).collect();
        let is_whole = tld::all(view)?.iter().all(|(name, _)| zones.contains(name));
        Ok(Departure { view, zones, is_whole, keys, registrars, at: Timestamp(view.header().state_time) })
    }

    /// In the order in which a registry can take them.
    pub fn all(&self, give: Give<'_>) -> Result<(), Failure> {
        for (_, found) in registrar::all(self.view)? {
            give(Object::Registrar(Box::new(leaving_registrar(found))))?;
        }
        self.marks(give)?;
        if self.keys.is_some() {
            self.contacts(give)?;
        }
        self.hosts(give)?;
        self.domains(give)
    }

    fn marks(&self, give: Give<'_>) -> Result<(), Failure> {
        for name in &self.zones {
            let Some(tld) = tld::by_name(self.view, name)? else { continue };
            for row in tld::marks(self.view, tld.id, String::new())? {
                let (label, mark) = row?;
                let state = match mark.kind {
                    None => "",
                    Some(MarkKind::Reserved) => "reserved",
                    Some(MarkKind::Blocked) => "blocked",
                    Some(MarkKind::Token) => "token",
                };
                give(Object::Reserved(Reserved {
                    name: format!("{label}.{name}"),
                    state: state.to_owned(),
                    note: Some(mark.note).filter(|note| !note.is_empty()),
                    class: mark.class.map(String::from),
                    created: Some(time(mark.since)),
                }))?;
            }
        }
        Ok(())
    }

    /// Whether an object leaves: a domain of these zones uses it, or no domain at all.
    fn leaves(&self, links: &Index<(u64, DomainName)>, id: u64) -> Result<(bool, bool), Failure> {
        let mut is_linked = false;
        for link in self.view.keys(links, (id, DomainName::lowest())..(id + 1, DomainName::lowest())) {
            is_linked = true;
            let (_, domain) = link?;
            if self.is_whole || domain.parent().is_some_and(|zone| self.zones.contains(&zone)) {
                return Ok((true, true));
            }
        }
        Ok((!is_linked, is_linked))
    }

    fn contacts(&self, give: Give<'_>) -> Result<(), Failure> {
        let Some((keys, repository)) = &self.keys else { return Ok(()) };
        for row in self.view.range(&CONTACT, ..) {
            let (id, found) = row?;
            let (leaves, is_linked) = self.leaves(&DOMAIN_CONTACT, id)?;
            if !leaves {
                continue;
            }
            // a step of time that is due shows in the answers of the registry already
            let found = match found.next().is_some_and(|next| next.at <= self.at) {
                true => contact::settled(self.view, &found.handle)?.map_or(found, |(_, settled)| settled),
                false => found,
            };
            let opened = contact::open(keys, repository, &found.handle, &found.sealed);
            let data = opened.map_err(|fault| super::broken_seal(&fault))?;
            let words = found.status_words(is_linked);
            let transfer = found.transfer.is_some().then(|| found.transfer_info(self.view)).transpose();
            let past = Past {
                roid: Some(roid::contact(self.view, id, &found).map_err(stopped)?),
                registrar: self.registrar(found.sponsor),
                creator: Some(self.registrar(found.creator)),
                created: Some(time(found.created)),
                updater: found.updater.map(|id| self.registrar(id)),
                updated: found.updated.map(time),
                transferred: found.transferred.map(time),
                transfer: transfer.map_err(stopped)?.map(leaving_transfer),
                ..statuses(found.statuses, &words)
            };
            give(Object::Contact(Box::new(leaving_contact(found.handle, past, data))))?;
        }
        Ok(())
    }

    fn hosts(&self, give: Give<'_>) -> Result<(), Failure> {
        for row in self.view.range(&HOST, ..) {
            let (id, found) = row?;
            let (leaves, is_linked) = self.leaves(&DOMAIN_HOST, id)?;
            let is_below = match &found.superordinate {
                Some(above) => above.parent().is_some_and(|zone| self.zones.contains(&zone)),
                None => false,
            };
            // a host of another zone leaves only as a name server of these
            let is_needed = leaves && (is_linked || found.superordinate.is_none());
            if !is_below && !is_needed {
                continue;
            }
            // a host below a domain belongs to that domain's sponsor, and goes with it
            let Some((_, found)) = host::info::settled(self.view, &found.name)? else { continue };
            let words = found.statuses.words(false, is_linked);
            let past = Past {
                roid: Some(roid::host(self.view, id, &found).map_err(stopped)?),
                registrar: self.registrar(found.sponsor),
                creator: Some(self.registrar(found.creator)),
                created: Some(time(found.created)),
                updater: found.updater.map(|id| self.registrar(id)),
                updated: found.updated.map(time),
                ..statuses(found.statuses, &words)
            };
            let addresses = found.addresses.iter().map(ToString::to_string).collect();
            give(Object::Host(Box::new(Host { name: found.name.to_string(), past, addresses })))?;
        }
        Ok(())
    }

    fn domains(&self, give: Give<'_>) -> Result<(), Failure> {
        for row in self.view.range(&DOMAIN, ..) {
            let (name, found) = row?;
            let Some((zone, tld)) = zone_of(self.view, &name)? else { continue };
            if !self.zones.contains(&zone) {
                continue;
            }
            let found = if found.is_due(self.at) { domain::settled(self.view, &name)? } else { Some(found) };
            if let Some(found) = found {
                give(Object::Domain(Box::new(self.domain(&name, &tld, &found)?)))?;
            }
        }
        Ok(())
    }

    fn domain(&self, name: &DomainName, tld: &Tld, found: &domain::Domain) -> Result<Domain, Failure> {
        let is_out = verification::is_out(self.view, name, found, &tld.policy)?;
        let words = found.status_words(&tld.policy, self.at, is_out);
        let transfer =
            found.transfer.is_some().then(|| found.transfer_info(self.view, name, &tld.policy, self.at));
        let past = Past {
            roid: Some(roid::domain(found, tld)),
            registrar: self.registrar(found.sponsor),
            creator: Some(self.registrar(found.creator)),
            created: Some(time(found.created)),
            updater: found.updater.map(|id| self.registrar(id)),
            updated: found.updated.map(time),
            transferred: found.transferred.map(time),
            transfer: transfer.transpose().map_err(stopped)?.map(leaving_transfer),
            ..statuses(found.statuses, &words)
        };
        let has_contacts = self.keys.is_some();
        let handle = |id: u64| contact::handle_of(self.view, id).map_err(stopped);
        let contacts = found.contacts.iter().filter(|_| has_contacts);
        let is_keyed = tld.policy.dnssec == DnssecForm::Key;
        Ok(Domain {
            name: name.to_string(),
            past,
            expiry: Some(time(found.expiry)),
            registrant: found.registrant.filter(|_| has_contacts).map(handle).transpose()?,
            contacts: contacts
                .map(|(role, id)| Ok((role.to_string(), handle(*id)?)))
                .collect::<Result<_, Failure>>()?,
            hosts: found
                .hosts
                .iter()
                .map(|id| Ok(host::linked(self.view, *id)?.name.to_string()))
                .collect::<Result<_, Failure>>()?,
            attributes: found
                .attributes
                .iter()
                .map(|server| Attribute {
                    name: server.name.to_string(),
                    addresses: server.addresses.iter().map(ToString::to_string).collect(),
                })
                .collect(),
            ds: found.ds.iter().filter(|_| !is_keyed).map(leaving_ds).collect(),
            keys: found.keys.iter().filter(|_| is_keyed).map(leaving_key).collect(),
            rgp: self.rgp(found),
            // without a class, an import would take that of the premium list
            class: Some(found.class.as_deref().unwrap_or(STANDARD).to_owned()),
            authinfo: None,
        })
    }

    fn rgp(&self, found: &domain::Domain) -> Vec<Rgp> {
        let grace = |grace: &domain::Grace| Rgp {
            status: grace.word().to_owned(),
            until: Some(time(grace.until)),
            years: Some(grace.years),
        };
        let stage = match found.stage {
            Stage::Active | Stage::OnHold { .. } => None,
            Stage::Redemption { until, .. } => Some(("redemptionPeriod", until)),
            Stage::PendingRestore { until, .. } => Some(("pendingRestore", until)),
            Stage::PendingDelete { until, .. } => Some(("pendingDelete", until)),
        };
        let stage = stage.map(|(status, until)| Rgp {
            status: status.to_owned(),
            until: Some(time(until)),
            years: None,
        });
        found.open_graces(self.at).map(grace).chain(stage).collect()
    }

    fn registrar(&self, id: u64) -> String {
        self.registrars.get(&id).cloned().unwrap_or_default()
    }
}

fn time(at: Timestamp) -> Time {
    Time(at.0)
}

/// Those that somebody set, and those that follow from everything else.
fn statuses(set: Statuses, all: &[&'static str]) -> Past {
    let own: Vec<String> = set.iter().map(|status| status.word().to_owned()).collect();
    let computed = all.iter().filter(|word| !own.iter().any(|known| known == *word));
    Past { computed: computed.map(|word| (*word).to_owned()).collect(), statuses: own, ..Past::default() }
}

fn leaving_transfer(info: TransferInfo) -> Transfer {
    Transfer {
        status: info.status.word().to_owned(),
        acting: info.acting().to_owned(),
        gaining: info.gaining,
        requested: time(info.requested),
        action: time(info.action),
        expiry: info.expiry.map(time),
    }
}

fn leaving_ds(ds: &registry::dnssec::Ds) -> Ds {
    Ds { key_tag: ds.key_tag, algorithm: ds.algorithm, digest_type: ds.digest_type, digest: ds.digest_hex() }
}

fn leaving_key(key: &registry::dnssec::DnsKey) -> Key {
    let registry::dnssec::DnsKey { flags, protocol, algorithm, key } = key;
    Key { flags: *flags, protocol: *protocol, algorithm: *algorithm, key: BASE64_STANDARD.encode(key) }
}

fn leaving_registrar(found: registrar::Registrar) -> Registrar {
    let profile = found.profile;
    Registrar {
        id: found.handle,
        name: profile.name,
        iana_id: profile.iana_id,
        status: Some(if found.suspended.is_some() { "readonly" } else { "ok" }.to_owned()),
        address: profile.address.map(|address| Address {
            street: address.street,
            city: address.city,
            state: address.state,
            postal_code: address.postal_code,
            country: address.country,
        }),
        phone: profile.phone,
        fax: profile.fax,
        email: profile.email,
        url: profile.url,
        whois_server: profile.whois_server,
        rdap_url: profile.rdap_url,
        abuse_email: profile.abuse_email,
        abuse_phone: profile.abuse_phone,
        created: Some(time(found.created)),
        updated: found.updated.map(time),
    }
}

fn leaving_contact(id: String, past: Past, data: ContactData) -> Contact {
    let postal = |postal: contact::Postal| Postal {
        is_local: postal.kind == PostalKind::Loc,
        name: postal.name,
        org: postal.org,
        address: Address {
            street: postal.street,
            city: postal.city,
            state: postal.state,
            postal_code: postal.postal_code,
            country: postal.country,
        },
    };
    let phone = |phone: contact::Phone| Phone { number: phone.number, extension: phone.extension };
    let disclose = |preference: contact::Disclose| escrow::Disclose {
        show: preference.show,
        items: preference.items.into_iter().map(|item| word(item).to_owned()).collect(),
    };
    Contact {
        id,
        past,
        postal: data.postal.into_iter().map(postal).collect(),
        voice: data.voice.map(phone),
        fax: data.fax.map(phone),
        email: data.email,
        disclose: data.disclose.map(disclose),
        kind: Some(data.kind).filter(|kind| *kind != HolderKind::Unstated).map(|kind| kind.word().to_owned()),
        authinfo: None,
    }
}

fn word(item: Item) -> &'static str {
    use PostalKind::{Int, Loc};
    match item {
        Item::Name(Int) => "name_int",
        Item::Name(Loc) => "name_loc",
        Item::Org(Int) => "org_int",
        Item::Org(Loc) => "org_loc",
        Item::Address(Int) => "addr_int",
        Item::Address(Loc) => "addr_loc",
        Item::Voice => "voice",
        Item::Fax => "fax",
        Item::Email => "email",
    }
}
