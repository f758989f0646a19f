//! A TLD as an escrow deposit: what its header says, and which objects it has.

use super::convert_for_export::Exporter;
use crate::{ApiError, api_error::ApiErrorKind, tld::show::find_tld};
use escrow::{
    DepositHeader, DomainRecord, HostAttrRecord, IdnTableRecord, ObjectRecord, RecordKind, RecordMeta,
    RecordTime, RecordWriter, RegistrarRecord, SourceError,
};
use registry::{
    DomainName, ObjectId,
    crypto::seal::Keys,
    engine::tables::{DOMAIN_CONTACT, DOMAIN_SPONSOR},
    idn, registrar,
    tld::{DataModel, HostModel},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    io::Write,
};
use storage::{Read, StorageError, View};

const URN: &str = "urn:ietf:params:xml:ns:";

/// What a deposit says about the registry's services.
#[derive(Clone, Debug)]
pub struct DepositServices {
    /// The extensions of the EPP greeting.
    pub epp_extensions: Vec<String>,
    /// The base URL of RDAP, which also serves the IDN tables. It ends in a slash.
    pub rdap_url: Option<String>,
}

impl Default for DepositServices {
    fn default() -> DepositServices {
        let epp_extensions = ["secDNS-1.1", "rgp-1.0"].map(|name| format!("{URN}{name}")).into();
        DepositServices { epp_extensions, rdap_url: None }
    }
}

/// How much of a TLD a deposit has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DepositScope {
    Full,
    WithoutContacts,
    /// Only what Specification 4 of ICANN's registry agreement lists for bulk access.
    Thin,
}

/// The header of a deposit with the state of `view`.
///
/// # Errors
/// There is no such TLD.
pub fn deposit_header(
    view: &View,
    name: &DomainName,
    id: String,
    resend: u16,
    scope: DepositScope,
    services: &DepositServices,
) -> Result<DepositHeader, ApiError> {
    let (_, tld) = find_tld(view, name.as_str())?;
    let is_full = scope != DepositScope::Thin;
    let has_hosts = is_full && tld.policy.hosts == HostModel::Objects;

    // A TLD that changed to minimum data may still have contacts from before.
    let has_contacts = scope == DepositScope::Full
        && (tld.policy.data != DataModel::Minimum || has_former_contacts(view, name)?);

    let kinds = [
        (RecordKind::Registrar, true),
        (RecordKind::Reserved, is_full),
        (RecordKind::Contact, has_contacts),
        (RecordKind::Host, has_hosts),
        (RecordKind::Domain, true),
    ];
    let objects = [("domain", is_full), ("host", has_hosts), ("contact", has_contacts)];

    let base = services.rdap_url.as_deref().unwrap_or_default().trim_end_matches('/');
    let reference = |table: &idn::IdnTableRef| {
        let url = format!("{base}{}", table.path(name));
        let policy_url = url.trim_end_matches(|c: char| c != '/').to_owned();
        IdnTableRecord { id: table.tag().to_owned(), url, policy_url }
    };
    let idn_tables = idn::published_tables(view, &tld)?.iter().filter(|_| is_full).map(reference).collect();

    Ok(DepositHeader {
        id,
        resend,
        watermark: RecordTime(view.header().state_time),
        tld: name.to_string(),
        kinds: kinds.into_iter().filter(|(_, is_held)| *is_held).map(|(kind, _)| kind).collect(),
        requires_registrant: has_contacts && tld.policy.data == DataModel::Maximum,
        idn_tables,
        objects: objects
            .iter()
            .filter(|(_, is_held)| *is_held)
            .map(|(it, _)| format!("{URN}{it}-1.0"))
            .collect(),
        extensions: services.epp_extensions.clone(),
    })
}

/// Domains keep their contacts when their TLD changes to minimum data.
fn has_former_contacts(view: &View, tld: &DomainName) -> Result<bool, StorageError> {
    for link in view.keys(&DOMAIN_CONTACT, ..) {
        if link?.1.is_child_of(tld) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Writes an XML deposit, and returns how many objects it has. The same view and header give the same bytes.
///
/// # Errors
/// A contact can't be decrypted, or the stream failed.
pub fn write_deposit(
    view: &View,
    header: &DepositHeader,
    scope: DepositScope,
    keys: &Keys,
    repository: &str,
    out: Box<dyn Write + Send>,
) -> Result<BTreeMap<RecordKind, u64>, ApiError> {
    let failed = |error: SourceError| ApiError::new(ApiErrorKind::Internal, "internal", error.message);
    let (name, _) = find_tld(view, &header.tld)?;
    let sponsors = if scope == DepositScope::Thin { Some(sponsors(view, &name)?) } else { None };
    let keys = header.kinds.contains(&RecordKind::Contact).then(|| (keys, repository.to_owned()));
    let mut writer = RecordWriter::xml_stream(out, header).map_err(failed)?;
    Exporter::new(view, vec![name], keys)?.for_deposit(&header.kinds).all(&mut |object| {
        let object = match &sponsors {
            Some(sponsors) => thin(object, sponsors),
            None => Some(object),
        };
        object.map_or(Ok(()), |object| writer.add(&object).map_err(failed))
    })?;
    writer.finish().map_err(failed)
}

/// The registrars that have a domain in a TLD.
fn sponsors(view: &View, tld: &DomainName) -> Result<BTreeSet<String>, StorageError> {
    let mut found = BTreeSet::new();
    for (id, registrar) in registrar::all(view)? {
        for key in view.keys(&DOMAIN_SPONSOR, id.name_keys()) {
            if key?.1.is_child_of(tld) {
                found.insert(registrar.handle);
                break;
            }
        }
    }
    Ok(found)
}

/// What a thin deposit has of an object.
fn thin(object: ObjectRecord, sponsors: &BTreeSet<String>) -> Option<ObjectRecord> {
    match object {
        ObjectRecord::Registrar(registrar) if sponsors.contains(&registrar.id) => {
            let RegistrarRecord { id, name, iana_id, url, whois_server, .. } = *registrar;
            let thin = RegistrarRecord { id, name, iana_id, url, whois_server, ..RegistrarRecord::default() };
            Some(ObjectRecord::Registrar(Box::new(thin)))
        }
        ObjectRecord::Domain(domain) => {
            let DomainRecord { name, past, expiry, hosts, attributes, .. } = *domain;
            let RecordMeta { roid, registrar, created, updated, statuses, computed, .. } = past;
            let bare = |server: HostAttrRecord| HostAttrRecord { addresses: Vec::new(), ..server };
            Some(ObjectRecord::Domain(Box::new(DomainRecord {
                name,
                past: RecordMeta {
                    roid,
                    registrar,
                    created,
                    updated,
                    statuses,
                    computed,
                    ..RecordMeta::default()
                },
                expiry,
                hosts,
                attributes: attributes.into_iter().map(bare).collect(),
                ..DomainRecord::default()
            })))
        }
        _ => None,
    }
}
