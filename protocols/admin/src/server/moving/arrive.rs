//! Objects of a file as the registry takes them: names parsed, personal data sealed, authInfo hashed.

use super::super::password::{keyless, random};
use crate::wire::{Failure, ImportOrigin, ImportPart};
use base64::{Engine, prelude::BASE64_STANDARD};
use escrow::{Address, Contact, Domain, Host, Object, Past, Phone, Registrar, Reserved, Rgp, Time, Transfer};
use registry::{
    Timestamp,
    authinfo::{NewAuthInfo, SALT},
    contact::{self, ContactData, ContactRole, Disclose, Item, Postal, PostalKind, Prepared},
    dnssec::{DnsKey, Ds},
    domain::{NameServers, SecDns},
    event::Service,
    import::{
        self, Arrival, ContactArrival, DomainArrival, HostArrival, MarkArrival, Origin, PastTransfer,
        RegistrarArrival, RgpArrival,
    },
    password,
    registrar::{PostalAddress, Profile},
    repository::{self, Repository},
    seal::{Keys, NONCE, Sealed},
    status::Status,
    tld::MarkKind,
    transfer::TransferStatus,
    verification::HolderKind,
};
use std::{
    net::IpAddr,
    sync::{Arc, OnceLock},
};
use storage::View;

/// Seals and hashes with the keys of this node.
pub(super) struct Reception {
    keys: Arc<Keys>,
    repository: Repository,
    /// The hash of a password that nobody knows, for registrars that come.
    password: OnceLock<String>,
    watermark: Option<Time>,
}

/// The objects that can go on, their places in the request, and why others can't.
pub(super) type Received = (Vec<Arrival>, Vec<usize>, Vec<(usize, String)>);

impl Reception {
    pub fn new(keys: &Arc<Keys>, view: &View, watermark: Option<Time>) -> Result<Reception, Failure> {
        keys.current().map_err(|_| keyless())?;
        Ok(Reception {
            keys: keys.clone(),
            repository: repository::load(view)?,
            password: OnceLock::new(),
            watermark,
        })
    }

    pub fn part(&self, part: ImportPart) -> Received {
        let ImportPart { objects, name_servers, origins, .. } = part;
        let (mut arrivals, mut places, mut refused) = Received::default();
        let after = objects.len();
        for (n, object) in objects.into_iter().enumerate() {
            match self.object(object) {
                Ok(mut arrival) => {
                    if let Arrival::Host(host) = &mut arrival {
                        host.above = origins.get(&host.name).map(origin);
                    }
                    arrivals.push(arrival);
                    places.push(n);
                }
                Err(why) => refused.push((n, why)),
            }
        }
        for (n, (domain, hosts)) in name_servers.into_iter().enumerate() {
            let origin = origins.get(&domain).map(origin).unwrap_or_default();
            arrivals.push(Arrival::NameServers { domain, origin, hosts });
            places.push(after + n);
        }
        (arrivals, places, refused)
    }

    pub fn object(&self, object: Object) -> Result<Arrival, String> {
        Ok(match object {
            Object::Registrar(registrar) => Arrival::Registrar(Box::new(self.registrar(*registrar)?)),
            Object::Reserved(reserved) => Arrival::Mark(Box::new(mark(reserved)?)),
            Object::Contact(contact) => Arrival::Contact(Box::new(self.contact(*contact)?)),
            Object::Host(host) => Arrival::Host(Box::new(arriving_host(*host)?)),
            Object::Domain(domain) => Arrival::Domain(Box::new(self.domain(*domain)?)),
        })
    }

    fn authinfo(&self, text: Option<&String>) -> Result<NewAuthInfo, String> {
        let salt = random::<SALT>().map_err(|failure| failure.message)?;
        let text = text.map_or("", String::as_str);
        NewAuthInfo::make(&self.keys, salt, text).map_err(|fault| fault.to_string())
    }

    fn nonce(&self) -> Result<[u8; NONCE], String> {
        random().map_err(|failure| failure.message)
    }

    fn password(&self, handle: &str) -> Result<Sealed, String> {
        let (salt, secret) = (random(), random::<32>());
        let (salt, secret) =
            (salt.map_err(|failure| failure.message)?, secret.map_err(|failure| failure.message)?);
        let hash = self.password.get_or_init(|| password::hash(salt, &BASE64_STANDARD.encode(secret)));
        let sealed = password::seal_hash(&self.keys, &self.repository.name, handle, self.nonce()?, hash);
        sealed.map_err(|fault| fault.to_string())
    }

    fn registrar(&self, registrar: Registrar) -> Result<RegistrarArrival, String> {
        let password = self.password(&registry::registrar::fold(&registrar.id))?;
        let suspended = registrar.status.filter(|status| status != "ok");
        let address =
            registrar.address.filter(|address| !address.street.is_empty()).map(|address| PostalAddress {
                street: address.street,
                city: address.city,
                state: address.state,
                postal_code: address.postal_code,
                country: address.country.to_ascii_uppercase(),
            });
        Ok(RegistrarArrival {
            handle: registrar.id,
            profile: Profile {
                name: registrar.name,
                iana_id: registrar.iana_id,
                url: registrar.url,
                whois_server: registrar.whois_server.filter(|server| !server.contains("://")),
                rdap_url: registrar.rdap_url,
                abuse_email: registrar.abuse_email,
                abuse_phone: registrar.abuse_phone,
                address,
                phone: registrar.phone,
                fax: registrar.fax,
                email: registrar.email,
            },
            created: registrar.created.map(at),
            updated: registrar.updated.map(at),
            suspended: suspended.map(|status| format!("it came as {status}")),
            password,
        })
    }

    fn contact(&self, contact: Contact) -> Result<ContactArrival, String> {
        let postal = contact.postal.into_iter().map(|postal| {
            let Address { street, city, state, postal_code, country } = postal.address;
            Postal {
                kind: if postal.is_local { PostalKind::Loc } else { PostalKind::Int },
                name: postal.name,
                org: postal.org,
                street,
                city,
                state,
                postal_code,
                country: country.to_ascii_uppercase(),
            }
        });
        let phone = |phone: Phone| contact::Phone { number: phone.number, extension: phone.extension };
        let data = ContactData {
            postal: postal.collect(),
            voice: contact.voice.map(phone),
            fax: contact.fax.map(phone),
            email: contact.email,
            disclose: contact.disclose.as_ref().map(disclose).transpose()?,
            kind: contact.kind.as_deref().map_or(Ok(HolderKind::Unstated), str::parse)?,
        };
        let prepared = Prepared::new(&self.keys, &self.repository, &contact.id, self.nonce()?, &data);
        Ok(ContactArrival {
            data: prepared.map_err(|fault| fault.to_string())?,
            authinfo: self.authinfo(contact.authinfo.as_ref())?,
            past: past(contact.past)?,
            handle: contact.id,
        })
    }

    fn domain(&self, domain: Domain) -> Result<DomainArrival, String> {
        let contact = |(role, handle): (String, String)| {
            let role = match role.as_str() {
                "admin" => ContactRole::Admin,
                "tech" => ContactRole::Tech,
                "billing" => ContactRole::Billing,
                other => return Err(format!("a contact of type {other:?} does not exist")),
            };
            Ok((role, handle))
        };
        let name_servers = if domain.attributes.is_empty() {
            NameServers::Objects(domain.hosts)
        } else {
            let server = |server: escrow::Attribute| Ok((server.name, addresses(&server.addresses)?));
            let bare = domain.hosts.into_iter().map(|name| Ok((name, Vec::new())));
            let all = domain.attributes.into_iter().map(server).chain(bare);
            NameServers::Attributes(all.collect::<Result<_, String>>()?)
        };
        let secdns = SecDns {
            ds: domain.ds.iter().map(ds).collect::<Result<_, _>>()?,
            keys: domain.keys.iter().map(key).collect::<Result<_, _>>()?,
            ..SecDns::default()
        };
        Ok(DomainArrival {
            is_deleted: domain.past.computed.iter().any(|status| status == "pendingDelete"),
            past: past(domain.past)?,
            expiry: at(domain.expiry.ok_or("it has no expiry date")?),
            registrant: domain.registrant,
            contacts: domain.contacts.into_iter().map(contact).collect::<Result<_, _>>()?,
            name_servers,
            secdns,
            rgp: domain.rgp.iter().map(|period| rgp(period, self.watermark)).collect::<Result<_, _>>()?,
            class: domain.class,
            authinfo: self.authinfo(domain.authinfo.as_ref())?,
            name: domain.name,
        })
    }
}

fn at(time: Time) -> Timestamp {
    Timestamp(time.0)
}

fn origin(origin: &ImportOrigin) -> Origin {
    Origin { roid: origin.roid.clone(), created: origin.created.map(at), updated: origin.updated.map(at) }
}

fn past(past: Past) -> Result<import::Past, String> {
    let status = |word: &String| {
        let is_rgp = word.ends_with("Period") || word == "pendingRestore";
        let remedy = if is_rgp { ": grace periods belong in the column rgp" } else { "" };
        Status::parse(word).ok_or_else(|| format!("the status {word:?} does not exist{remedy}"))
    };
    Ok(import::Past {
        roid: past.roid,
        sponsor: past.registrar,
        creator: past.creator,
        created: past.created.map(at),
        updater: past.updater,
        updated: past.updated.map(at),
        transferred: past.transferred.map(at),
        transfer: past.transfer.map(transfer).transpose()?,
        statuses: past.statuses.iter().map(status).collect::<Result<_, _>>()?,
    })
}

fn transfer(transfer: Transfer) -> Result<PastTransfer, String> {
    let all = [
        TransferStatus::Pending,
        TransferStatus::ClientApproved,
        TransferStatus::ClientRejected,
        TransferStatus::ClientCancelled,
        TransferStatus::ServerApproved,
        TransferStatus::ServerCancelled,
    ];
    let status = all.into_iter().find(|status| status.word() == transfer.status);
    Ok(PastTransfer {
        status: status.ok_or_else(|| format!("the transfer status {:?} does not exist", transfer.status))?,
        gaining: transfer.gaining,
        requested: at(transfer.requested),
        acting: transfer.acting,
        action: at(transfer.action),
        expiry: transfer.expiry.map(at),
    })
}

fn rgp(rgp: &Rgp, watermark: Option<Time>) -> Result<RgpArrival, String> {
    let grace = |what| RgpArrival::Grace { what, until: rgp.until.map(at), years: rgp.years };
    // A stage that ran at the watermark has not ended before it: such an end counts as unknown.
    let until = rgp.until.filter(|until| Some(*until) > watermark).map(at);
    Ok(match rgp.status.as_str() {
        "addPeriod" => grace(Service::Create),
        "autoRenewPeriod" => grace(Service::AutoRenew),
        "renewPeriod" => grace(Service::Renew),
        "transferPeriod" => grace(Service::Transfer),
        "redemptionPeriod" => RgpArrival::Redemption { until },
        "pendingRestore" => RgpArrival::PendingRestore { until },
        "pendingDelete" => RgpArrival::PendingDelete { until },
        other => return Err(format!("the grace period {other:?} does not exist")),
    })
}

fn disclose(preference: &escrow::Disclose) -> Result<Disclose, String> {
    let item = |item: &String| {
        Ok(match item.as_str() {
            "name_int" => Item::Name(PostalKind::Int),
            "name_loc" => Item::Name(PostalKind::Loc),
            "org_int" => Item::Org(PostalKind::Int),
            "org_loc" => Item::Org(PostalKind::Loc),
            "addr_int" => Item::Address(PostalKind::Int),
            "addr_loc" => Item::Address(PostalKind::Loc),
            "voice" => Item::Voice,
            "fax" => Item::Fax,
            "email" => Item::Email,
            other => return Err(format!("an element {other:?} can't be shown or hidden")),
        })
    };
    Ok(Disclose {
        show: preference.show,
        items: preference.items.iter().map(item).collect::<Result<_, String>>()?,
    })
}

fn addresses(texts: &[String]) -> Result<Vec<IpAddr>, String> {
    texts.iter().map(|text| text.parse().map_err(|_| format!("{text:?} is not an IP address"))).collect()
}

fn arriving_host(host: Host) -> Result<HostArrival, String> {
    Ok(HostArrival {
        name: host.name,
        addresses: addresses(&host.addresses)?,
        past: past(host.past)?,
        above: None,
    })
}

fn mark(reserved: Reserved) -> Result<MarkArrival, String> {
    let kind = match reserved.state.as_str() {
        "" => None,
        "reserved" => Some(MarkKind::Reserved),
        "blocked" => Some(MarkKind::Blocked),
        "token" => Some(MarkKind::Token),
        other => return Err(format!("the state {other:?} does not exist")),
    };
    Ok(MarkArrival {
        name: reserved.name,
        kind,
        since: reserved.created.map(at),
        note: reserved.note.unwrap_or_default(),
        class: reserved.class,
    })
}

fn ds(ds: &escrow::Ds) -> Result<Ds, String> {
    let octet = |n: usize| ds.digest.get(n..n + 2).and_then(|hex| u8::from_str_radix(hex, 16).ok());
    let digest: Option<Vec<u8>> = (0..ds.digest.len()).step_by(2).map(octet).collect();
    let digest = digest.ok_or_else(|| format!("the digest of DS {} is not hexadecimal", ds.key_tag))?;
    Ok(Ds {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: digest.into(),
    })
}

fn key(key: &escrow::Key) -> Result<DnsKey, String> {
    let octets = BASE64_STANDARD.decode(&key.key).map_err(|_| "a public key is not Base64".to_owned())?;
    Ok(DnsKey { flags: key.flags, protocol: key.protocol, algorithm: key.algorithm, key: octets.into() })
}
