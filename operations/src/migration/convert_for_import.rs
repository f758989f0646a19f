//! Converts the objects of a file for the registry: names parsed, personal data sealed, authInfo hashed.

use super::{ImportOrigin, SendImportBatch};
use crate::{ApiError, auth::password_hasher::no_keys};
use base64::{Engine, prelude::BASE64_STANDARD};
use escrow::{
    AddressRecord, ContactRecord, DomainRecord, HostRecord, ObjectRecord, PhoneRecord, RecordMeta,
    RecordTime, RegistrarRecord, ReservedRecord, RgpRecord, TransferRecord,
};
use registry::{
    Timestamp,
    contact::{
        self, ContactData, ContactRole, Disclose, DiscloseItem, PostalInfo, PostalInfoType, PreparedContact,
    },
    crypto::{
        password_hash,
        seal::{Keys, SealError, Sealed},
    },
    domain::{NameServers, SecDns},
    engine::event::BillableService,
    import::{
        self, DomainOrigin, ImportItem, ImportedContact, ImportedDomain, ImportedHost, ImportedLabel,
        ImportedRegistrar, ImportedRgpStatus, ImportedTransfer,
    },
    registrar::{PostalAddress, RegistrarProfile},
    repository::{self, Repository},
    tld::ReservationType,
    types::{
        authinfo::{NewAuthInfo, SALT_LEN},
        dnssec::{DnsKey, Ds},
        epp_status::Status,
        transfer::TransferStatus,
    },
    verification::RegistrantKind,
};
use std::{
    net::IpAddr,
    sync::{Arc, OnceLock},
};
use storage::View;

/// Why an object of a file can't be imported.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConvertError {
    #[error("a contact of type {0:?} does not exist")]
    ContactType(String),
    #[error("it has no expiry date, or a placeholder such as 1970-01-01: add one, or give --default-expiry")]
    NoExpiry,
    #[error("the status {0:?} does not exist")]
    Status(String),
    #[error("the status {0:?} does not exist: grace periods belong in the column rgp")]
    GraceAsStatus(String),
    #[error("the transfer status {0:?} does not exist")]
    TransferStatus(String),
    #[error("the grace period {0:?} does not exist")]
    GracePeriod(String),
    #[error("an element {0:?} can't be shown or hidden")]
    DiscloseItem(String),
    #[error("{0:?} is not an IP address")]
    Address(String),
    #[error("the state {0:?} does not exist")]
    LabelState(String),
    #[error("the digest of DS {key_tag} is not hexadecimal")]
    Digest { key_tag: u16 },
    #[error("a public key is not Base64")]
    PublicKey,
    #[error("{0}")]
    RegistrantKind(String),
    #[error("an identity number needs the identity_type personal or business")]
    IdentityType,
    #[error("{0}")]
    Value(Box<registry::Refusal>),
    #[error(transparent)]
    Seal(#[from] SealError),
}

/// Seals and hashes with the keys of this node.
pub(crate) struct Importer {
    keys: Arc<Keys>,
    repository: Repository,
    /// The hash of a password that nobody knows, for imported registrars.
    password: OnceLock<String>,
    watermark: Option<RecordTime>,
}

/// The converted objects, their positions in the request, and why others could not be converted.
pub(crate) type ConvertedBatch = (Vec<ImportItem>, Vec<usize>, Vec<(usize, String)>);

impl Importer {
    pub fn new(keys: &Arc<Keys>, view: &View, watermark: Option<RecordTime>) -> Result<Importer, ApiError> {
        keys.current().map_err(|_| no_keys())?;
        Ok(Importer {
            keys: keys.clone(),
            repository: repository::load(view)?,
            password: OnceLock::new(),
            watermark,
        })
    }

    pub fn convert_batch(&self, part: SendImportBatch) -> ConvertedBatch {
        let SendImportBatch { objects, name_servers, origins, .. } = part;
        let (mut items, mut positions, mut refused) = ConvertedBatch::default();
        let after = objects.len();
        for (n, object) in objects.into_iter().enumerate() {
            match self.convert(object) {
                Ok(mut item) => {
                    if let ImportItem::Host(host) = &mut item {
                        host.superordinate = origins.get(&host.name).map(origin);
                    }
                    items.push(item);
                    positions.push(n);
                }
                Err(error) => refused.push((n, error.to_string())),
            }
        }
        for (n, (domain, hosts)) in name_servers.into_iter().enumerate() {
            let origin = origins.get(&domain).map(origin).unwrap_or_default();
            items.push(ImportItem::NameServers { domain, origin, hosts });
            positions.push(after + n);
        }
        (items, positions, refused)
    }

    pub fn convert(&self, object: ObjectRecord) -> Result<ImportItem, ConvertError> {
        Ok(match object {
            ObjectRecord::Registrar(registrar) => {
                ImportItem::Registrar(Box::new(self.registrar(*registrar)?))
            }
            ObjectRecord::Reserved(reserved) => ImportItem::Label(Box::new(import_label(reserved)?)),
            ObjectRecord::Contact(contact) => ImportItem::Contact(Box::new(self.contact(*contact)?)),
            ObjectRecord::Host(host) => ImportItem::Host(Box::new(import_host(*host)?)),
            ObjectRecord::Domain(domain) => ImportItem::Domain(Box::new(self.domain(*domain)?)),
        })
    }

    fn authinfo(&self, text: Option<&String>) -> Result<NewAuthInfo, ConvertError> {
        let text = text.map_or("", String::as_str);
        // Most objects have none. Nothing is hashed then, and a salt would cost a system call.
        let salt = if text.is_empty() { [0; SALT_LEN] } else { random::bytes() };
        Ok(NewAuthInfo::unless_guessable(&self.keys, salt, text)?)
    }

    fn password(&self, handle: &str) -> Result<Sealed, ConvertError> {
        let salt = random::bytes();
        let secret = random::bytes::<32>();
        let hash = self.password.get_or_init(|| password_hash::hash(salt, &BASE64_STANDARD.encode(secret)));
        let sealed =
            password_hash::seal_hash(&self.keys, &self.repository.name, handle, random::bytes(), hash);
        Ok(sealed?)
    }

    fn registrar(&self, registrar: RegistrarRecord) -> Result<ImportedRegistrar, ConvertError> {
        let password = self.password(&registry::registrar::fold_handle(&registrar.id))?;
        let suspended = registrar.status.filter(|status| status != "ok");
        let address =
            registrar.address.filter(|address| !address.street.is_empty()).map(|address| PostalAddress {
                street: address.street,
                city: address.city,
                state: address.state,
                postal_code: address.postal_code,
                country: address.country.to_ascii_uppercase(),
            });
        Ok(ImportedRegistrar {
            handle: registrar.id,
            profile: RegistrarProfile {
                name: registrar.name,
                iana_id: registrar.iana_id,
                url: registrar.url,
                whois_server: registrar.whois_server.filter(|server| !server.contains("://")),
                rdap_url: registrar.rdap_url,
                abuse_email: crate::values::any_script::email(registrar.abuse_email),
                abuse_phone: registrar.abuse_phone,
                address,
                phone: registrar.phone,
                fax: registrar.fax,
                email: crate::values::any_script::email(registrar.email),
            },
            created: registrar.created.map(timestamp),
            updated: registrar.updated.map(timestamp),
            suspended: suspended.map(|status| format!("it came as {status}")),
            password,
        })
    }

    fn contact(&self, contact: ContactRecord) -> Result<ImportedContact, ConvertError> {
        let postal = contact.postal.into_iter().map(|postal| {
            let AddressRecord { street, city, state, postal_code, country } = postal.address;
            PostalInfo {
                kind: if postal.is_local { PostalInfoType::Loc } else { PostalInfoType::Int },
                name: postal.name,
                org: postal.org,
                street,
                city,
                state,
                postal_code,
                country: country.to_ascii_uppercase(),
            }
        });

        let phone = |phone: PhoneRecord| contact::Phone { number: phone.number, extension: phone.extension };
        let kind = contact.kind.as_deref().map_or(Ok(RegistrantKind::Unstated), str::parse::<RegistrantKind>);
        let identity = contact.identity_number.map(|number| {
            let kind = contact.identity_type.as_deref().and_then(contact::IdentityKind::parse);
            kind.map(|kind| contact::IdentityNumber { kind, number }).ok_or(ConvertError::IdentityType)
        });

        let data = ContactData {
            postal: postal.collect(),
            voice: contact.voice.map(phone),
            fax: contact.fax.map(phone),
            email: contact.email,
            disclose: contact.disclose.as_ref().map(disclose).transpose()?,
            kind: kind.map_err(|error| ConvertError::RegistrantKind(error.to_string()))?,
            identity: identity.transpose()?,
        };

        data.ensure_within_limits(None).map_err(|refusal| ConvertError::Value(Box::new(refusal)))?;
        let prepared =
            PreparedContact::new(&self.keys, &self.repository, &contact.id, random::bytes(), &data);
        Ok(ImportedContact {
            data: prepared?,
            authinfo: self.authinfo(contact.authinfo.as_ref())?,
            provenance: provenance(contact.past)?,
            handle: contact.id,
        })
    }

    fn domain(&self, domain: DomainRecord) -> Result<ImportedDomain, ConvertError> {
        let contact = |(role, handle): (String, String)| {
            let Some(known) = ContactRole::parse(&role) else {
                return Err(ConvertError::ContactType(role));
            };
            Ok((known, handle))
        };

        let name_servers = if domain.attributes.is_empty() {
            NameServers::Objects(domain.hosts)
        } else {
            let server = |server: escrow::HostAttrRecord| Ok((server.name, addresses(&server.addresses)?));

            // A domain can't mix host objects and host attributes, so plain names become attributes too.
            let bare = domain.hosts.into_iter().map(|name| Ok((name, Vec::new())));
            let all = domain.attributes.into_iter().map(server).chain(bare);
            NameServers::Attributes(all.collect::<Result<_, ConvertError>>()?)
        };

        let secdns = SecDns {
            ds: domain.ds.iter().map(ds).collect::<Result<_, _>>()?,
            keys: domain.keys.iter().map(key).collect::<Result<_, _>>()?,
            ..SecDns::default()
        };

        Ok(ImportedDomain {
            is_deleted: domain.past.computed.iter().any(|status| status == "pendingDelete"),
            is_on_hold: is_on_hold(&domain.past),
            provenance: provenance(domain.past)?,
            expiry: timestamp(domain.expiry.ok_or(ConvertError::NoExpiry)?),
            registrant: domain.registrant,
            contacts: domain.contacts.into_iter().map(contact).collect::<Result<_, _>>()?,
            name_servers,
            secdns,
            rgp: domain.rgp.iter().map(|period| rgp(period, self.watermark)).collect::<Result<_, _>>()?,
            class: domain.class,
            authinfo: self.authinfo(domain.authinfo.as_ref())?,
            name: domain.name,
            idn_table: domain.idn.as_ref().map(|idn| idn.table.clone()),
        })
    }
}

/// `None`: the files have no statuses, or a hold that somebody has set hides the stage.
fn is_on_hold(meta: &RecordMeta) -> Option<bool> {
    let has_hold = |statuses: &[String]| statuses.iter().any(|status| status == "serverHold");
    if has_hold(&meta.statuses) || meta.statuses.is_empty() && meta.computed.is_empty() {
        return None;
    }
    Some(has_hold(&meta.computed))
}

fn timestamp(time: RecordTime) -> Timestamp {
    Timestamp(time.0)
}

fn origin(origin: &ImportOrigin) -> DomainOrigin {
    DomainOrigin {
        roid: origin.roid.clone(),
        created: origin.created.map(timestamp),
        updated: origin.updated.map(timestamp),
    }
}

fn provenance(meta: RecordMeta) -> Result<import::Provenance, ConvertError> {
    let status = |word: &String| {
        let is_rgp = word.ends_with("Period") || word == "pendingRestore";
        let error = if is_rgp { ConvertError::GraceAsStatus } else { ConvertError::Status };
        Status::parse(word).ok_or_else(|| error(word.clone()))
    };
    Ok(import::Provenance {
        roid: meta.roid,
        sponsor: meta.registrar,
        creator: meta.creator,
        created: meta.created.map(timestamp),
        updater: meta.updater,
        updated: meta.updated.map(timestamp),
        transferred: meta.transferred.map(timestamp),
        transfer: meta.transfer.map(transfer).transpose()?,
        statuses: meta.statuses.iter().map(status).collect::<Result<_, _>>()?,
    })
}

fn transfer(transfer: TransferRecord) -> Result<ImportedTransfer, ConvertError> {
    let status = TransferStatus::parse(&transfer.status);
    Ok(ImportedTransfer {
        status: status.ok_or_else(|| ConvertError::TransferStatus(transfer.status.clone()))?,
        gaining: transfer.gaining,
        requested: timestamp(transfer.requested),
        acting: transfer.acting,
        action: timestamp(transfer.action),
        expiry: transfer.expiry.map(timestamp),
    })
}

fn rgp(rgp: &RgpRecord, watermark: Option<RecordTime>) -> Result<ImportedRgpStatus, ConvertError> {
    let grace =
        |what| ImportedRgpStatus::Grace { service: what, until: rgp.until.map(timestamp), years: rgp.years };
    // A stage that ran at the watermark has not ended before it: such an end counts as unknown.
    let until = rgp.until.filter(|until| Some(*until) > watermark).map(timestamp);
    Ok(match rgp.status.as_str() {
        "addPeriod" => grace(BillableService::Create),
        "autoRenewPeriod" => grace(BillableService::AutoRenew),
        "renewPeriod" => grace(BillableService::Renew),
        "transferPeriod" => grace(BillableService::Transfer),
        "redemptionPeriod" => ImportedRgpStatus::Redemption { until },
        "pendingRestore" => ImportedRgpStatus::PendingRestore { until },
        "pendingDelete" => ImportedRgpStatus::PendingDelete { until },
        other => return Err(ConvertError::GracePeriod(other.into())),
    })
}

fn disclose(preference: &escrow::DiscloseRecord) -> Result<Disclose, ConvertError> {
    let item = |item: &String| {
        Ok(match item.as_str() {
            "name_int" => DiscloseItem::Name(PostalInfoType::Int),
            "name_loc" => DiscloseItem::Name(PostalInfoType::Loc),
            "org_int" => DiscloseItem::Org(PostalInfoType::Int),
            "org_loc" => DiscloseItem::Org(PostalInfoType::Loc),
            "addr_int" => DiscloseItem::Address(PostalInfoType::Int),
            "addr_loc" => DiscloseItem::Address(PostalInfoType::Loc),
            "voice" => DiscloseItem::Voice,
            "fax" => DiscloseItem::Fax,
            "email" => DiscloseItem::Email,
            other => return Err(ConvertError::DiscloseItem(other.into())),
        })
    };
    Ok(Disclose {
        show: preference.show,
        items: preference.items.iter().map(item).collect::<Result<_, ConvertError>>()?,
    })
}

fn addresses(texts: &[String]) -> Result<Vec<IpAddr>, ConvertError> {
    texts.iter().map(|text| text.parse().map_err(|_| ConvertError::Address(text.clone()))).collect()
}

fn import_host(host: HostRecord) -> Result<ImportedHost, ConvertError> {
    Ok(ImportedHost {
        name: host.name,
        addresses: addresses(&host.addresses)?,
        provenance: provenance(host.past)?,
        superordinate: None,
    })
}

fn import_label(reserved: ReservedRecord) -> Result<ImportedLabel, ConvertError> {
    let kind = match reserved.state.as_str() {
        "" => None,
        "reserved" => Some(ReservationType::Reserved),
        "blocked" => Some(ReservationType::Blocked),
        "token" => Some(ReservationType::Token),
        other => return Err(ConvertError::LabelState(other.into())),
    };
    Ok(ImportedLabel {
        name: reserved.name,
        kind,
        since: reserved.created.map(timestamp),
        note: reserved.note.unwrap_or_default(),
        class: reserved.class,
    })
}

fn ds(ds: &escrow::DsDataRecord) -> Result<Ds, ConvertError> {
    let digest =
        registry::types::dnssec::parse_hex(&ds.digest).ok_or(ConvertError::Digest { key_tag: ds.key_tag })?;
    Ok(Ds {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: digest.into(),
    })
}

fn key(key: &escrow::KeyDataRecord) -> Result<DnsKey, ConvertError> {
    let bytes = BASE64_STANDARD.decode(&key.key).map_err(|_| ConvertError::PublicKey)?;
    Ok(DnsKey { flags: key.flags, protocol: key.protocol, algorithm: key.algorithm, key: bytes.into() })
}
