//! The checks of single objects and of the references between them: rde-07 to rde-10, and rde-12.

use super::{DepositExpectations, Findings};
use crate::{ContactRecord, DomainRecord, HostRecord, ObjectRecord, RecordMeta, RecordTime, RegistrarRecord};
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    hash::{BuildHasher, RandomState},
    net::IpAddr,
};

/// How many parents of names are told apart before the header names the TLD.
const SUFFIXES_MAX: usize = 1000;

/// What an identifier names.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Space {
    Domain,
    Host,
    Contact,
    Registrar,
    Reserved,
    IdnTable,
    Roid,
}

/// ICANN's names for the errors that domains, hosts and contacts have in common.
struct CommonErrors {
    case: u8,
    noun: &'static str,
    invalid_roid: &'static str,
    repeated_roid: &'static str,
    /// For an unknown sponsor, creator, updater, gaining and acting registrar.
    registrars: [&'static str; 5],
}

const DOMAIN: CommonErrors = CommonErrors {
    case: 7,
    noun: "domain",
    invalid_roid: "RDE_DOMAIN_HAS_INVALID_ROID",
    repeated_roid: "RDE_DOMAIN_HAS_NON_UNIQUE_ROID",
    registrars: [
        "RDE_DOMAIN_HAS_INVALID_CLID",
        "RDE_DOMAIN_HAS_INVALID_CRRR",
        "RDE_DOMAIN_HAS_INVALID_UPRR",
        "RDE_DOMAIN_HAS_INVALID_RERR",
        "RDE_DOMAIN_HAS_INVALID_ACRR",
    ],
};
const HOST: CommonErrors = CommonErrors {
    case: 8,
    noun: "host",
    invalid_roid: "RDE_HOST_HAS_INVALID_ROID",
    repeated_roid: "RDE_HOST_HAS_NON_UNIQUE_ROID",
    registrars: ["RDE_HOST_HAS_INVALID_CLID"; 5],
};
const CONTACT: CommonErrors = CommonErrors {
    case: 9,
    noun: "contact",
    invalid_roid: "RDE_CONTACT_HAS_INVALID_ROID",
    repeated_roid: "RDE_CONTACT_HAS_NON_UNIQUE_ROID",
    registrars: [
        "RDE_CONTACT_HAS_UNKNOWN_CLID",
        "RDE_CONTACT_HAS_UNKNOWN_CRRR",
        "RDE_CONTACT_HAS_UNKNOWN_UPRR",
        "RDE_CONTACT_HAS_UNKNOWN_RERR",
        "RDE_CONTACT_HAS_UNKNOWN_ACRR",
    ],
};

/// The first object with some property, and how many have it.
#[derive(Default)]
pub(super) struct Sample {
    pub first: String,
    pub count: u64,
}

impl Sample {
    fn add(&mut self, name: &str) {
        if self.count == 0 {
            name.clone_into(&mut self.first);
        }
        self.count += 1;
    }
}

#[derive(Default)]
pub(super) struct ObjectChecks {
    /// It is keyed at random, so the rare collision of two identifiers does not come again in the next run.
    hasher: RandomState,
    defined: HashSet<u64>,
    /// References to objects that had not come yet: the case and the message, by target and error.
    forward: HashMap<(u64, &'static str), (u8, String)>,
    /// The identifiers of the XML model, once objects of the CSV model come.
    in_xml: Option<HashSet<u64>>,
    /// Domains by their parent, and hosts without an address by their suffixes.
    parents: BTreeMap<String, Sample>,
    hosts_without_address: BTreeMap<String, Sample>,
    pub without_registrant: Sample,
    pub with_host_objects: Sample,
    pub with_host_attributes: Sample,
}

impl ObjectChecks {
    pub fn set_xml_done(&mut self) {
        if self.in_xml.is_none() {
            self.in_xml = Some(std::mem::take(&mut self.defined));
        }
    }

    pub fn define_idn_table(&mut self, id: &str) -> bool {
        self.defined.insert(self.hasher.hash_one((Space::IdnTable, id)))
    }

    fn is_defined(&self, hash: u64) -> bool {
        self.defined.contains(&hash) || self.in_xml.as_ref().is_some_and(|all| all.contains(&hash))
    }

    fn has(&self, space: Space, id: &str) -> bool {
        self.is_defined(self.hasher.hash_one((space, id)))
    }

    fn define(&mut self, space: Space, id: &str, case: u8, error: &'static str, findings: &mut Findings) {
        let hash = self.hasher.hash_one((space, id));
        if self.in_xml.as_ref().is_some_and(|all| all.contains(&hash)) {
            findings
                .fatal(4, "RDE_OBJECT_HAS_MIXED_TYPES", || format!("{id} is in the XML and in a CSV file"));
        } else if !self.defined.insert(hash) {
            findings.fatal(case, error, || format!("{id} is there twice"));
        }
    }

    fn refer(&mut self, space: Space, id: &str, case: u8, error: &'static str, from: &str) {
        let hash = self.hasher.hash_one((space, id));
        if !self.is_defined(hash) {
            let message = || (case, format!("{from} refers to {id}, which is not in the deposit"));
            self.forward.entry((hash, error)).or_insert_with(message);
        }
    }

    pub fn add(
        &mut self,
        object: &ObjectRecord,
        expected: &DepositExpectations,
        watermark: Option<RecordTime>,
        findings: &mut Findings,
    ) {
        // U-labels stay as they are, since a deposit must not have them here.
        let name = object.written_name().trim_end_matches('.').to_ascii_lowercase();
        match object {
            ObjectRecord::Domain(domain) => self.domain(&name, domain, expected, watermark, findings),
            ObjectRecord::Host(host) => self.host(&name, host, expected, findings),
            ObjectRecord::Contact(contact) => self.contact(contact, expected, findings),
            ObjectRecord::Registrar(registrar) => self.registrar(registrar, findings),
            ObjectRecord::Reserved(_) => {
                self.define(Space::Reserved, &name, 12, "RDE_NNDN_HAS_NON_UNIQUE_NAME", findings);
                self.ensure_one_of_both(Space::Domain, &name, findings);
            }
        }
    }

    /// Notes that a domain or an NNDN names an IDN table.
    pub fn refer_to_idn_table(&mut self, id: &str, from: &str) {
        self.refer(Space::IdnTable, id, 11, "RDE_IDN_OBJECT_MISSING", from);
    }

    fn ensure_one_of_both(&self, other: Space, name: &str, findings: &mut Findings) {
        if self.has(other, name) {
            findings.fatal(12, "RDE_NNDN_CONFLICTS_WITH_DOMAIN", || {
                format!("{name} is both a domain and an NNDN")
            });
        }
    }

    fn common(
        &mut self,
        name: &str,
        meta: &RecordMeta,
        errors: &CommonErrors,
        expected: &DepositExpectations,
        findings: &mut Findings,
    ) {
        let roid = meta.roid.as_deref().unwrap_or_default();
        self.define(Space::Roid, roid, errors.case, errors.repeated_roid, findings);
        if !roid.rsplit_once('-').is_some_and(|(_, suffix)| (expected.is_repository_id)(suffix)) {
            let message =
                || format!("the ROID {roid:?} of the {} {name} has no registered repository ID", errors.noun);
            findings.add(errors.case, errors.invalid_roid, message);
        }

        let transfer = meta.transfer.as_ref();
        let registrars = [
            Some(&meta.registrar),
            meta.creator.as_ref(),
            meta.updater.as_ref(),
            transfer.map(|it| &it.gaining),
            transfer.map(|it| &it.acting),
        ];
        for (id, error) in registrars.into_iter().zip(errors.registrars) {
            id.into_iter().for_each(|id| self.refer(Space::Registrar, id, errors.case, error, name));
        }
    }

    fn domain(
        &mut self,
        name: &str,
        domain: &DomainRecord,
        expected: &DepositExpectations,
        watermark: Option<RecordTime>,
        findings: &mut Findings,
    ) {
        self.define(Space::Domain, name, 7, "RDE_DOMAIN_HAS_NON_UNIQUE_NAME", findings);
        self.ensure_one_of_both(Space::Reserved, name, findings);
        self.common(name, &domain.past, &DOMAIN, expected, findings);
        sample(&mut self.parents, name.split_once('.').map_or("", |(_, parent)| parent), name);

        let statuses = || domain.past.statuses.iter().chain(&domain.past.computed);
        let is_deleted = statuses().any(|status| status == "pendingDelete");
        let is_expired = domain.expiry.zip(watermark).is_some_and(|(expiry, at)| expiry <= at) && !is_deleted;
        let is_later = domain.past.created.zip(watermark).is_some_and(|(created, at)| created > at);
        let checks = [
            (!is_dns_name(name), "RDE_DOMAIN_HAS_INVALID_NAME", "is no valid name"),
            (statuses().next().is_none(), "RDE_DOMAIN_HAS_MISSING_STATUS", "has no status"),
            (domain.past.created.is_none(), "RDE_DOMAIN_HAS_MISSING_CRDATE", "has no crDate"),
            (is_later, "RDE_DOMAIN_HAS_INVALID_CRDATE", "was created after the watermark"),
            (domain.expiry.is_none(), "RDE_DOMAIN_HAS_MISSING_EXDATE", "has no exDate"),
            (
                is_expired,
                "RDE_DOMAIN_HAS_INVALID_EXDATE",
                "expired before the watermark, and is not pendingDelete",
            ),
        ];
        for (_, error, text) in checks.into_iter().filter(|(is_wrong, ..)| *is_wrong) {
            findings.add(7, error, || format!("{name} {text}"));
        }

        match &domain.registrant {
            Some(id) => self.refer(Space::Contact, id, 7, "RDE_DOMAIN_HAS_INVALID_REGISTRANT", name),
            None => self.without_registrant.add(name),
        }
        for (_, id) in &domain.contacts {
            self.refer(Space::Contact, id, 7, "RDE_DOMAIN_HAS_MISSING_CONTACT", name);
        }

        // A thin deposit has no host objects to refer to.
        for host in domain.hosts.iter().filter(|_| !expected.is_thin) {
            let host = host.trim_end_matches('.').to_ascii_lowercase();
            self.refer(Space::Host, &host, 7, "RDE_DOMAIN_HAS_MISSING_NAMESERVER", name);
        }
        if let Some(idn) = &domain.idn {
            self.refer_to_idn_table(&idn.table, name);
        }

        if !domain.hosts.is_empty() {
            self.with_host_objects.add(name);
        }
        if !domain.attributes.is_empty() {
            self.with_host_attributes.add(name);
        }
    }

    fn host(
        &mut self,
        name: &str,
        host: &HostRecord,
        expected: &DepositExpectations,
        findings: &mut Findings,
    ) {
        self.define(Space::Host, name, 8, "RDE_HOST_HAS_NON_UNIQUE_NAME", findings);
        self.common(name, &host.past, &HOST, expected, findings);

        if !is_dns_name(name) {
            findings.add(8, "RDE_HOST_HAS_INVALID_NAME", || format!("{name} is no valid name"));
        }
        if host.past.statuses.is_empty() && host.past.computed.is_empty() {
            findings.add(8, "RDE_HOST_HAS_MISSING_STATUS", || format!("{name} has no status"));
        }
        for address in host.addresses.iter().filter(|address| address.parse::<IpAddr>().is_err()) {
            findings
                .add(8, "RDE_HOST_HAS_INVALID_IP_ADDRESS", || format!("{name} has the address {address}"));
        }

        if host.addresses.is_empty() {
            // the header may come last, so the host is noted for each suffix that can be the TLD
            for (dot, _) in name.rmatch_indices('.').take(3) {
                let sample = self.hosts_without_address.entry(name[dot + 1..].to_owned()).or_default();
                sample.add(name);
            }
        }
    }

    fn contact(&mut self, contact: &ContactRecord, expected: &DepositExpectations, findings: &mut Findings) {
        let id = &contact.id;
        self.define(Space::Contact, id, 9, "RDE_CONTACT_HAS_NON_UNIQUE_ID", findings);
        self.common(id, &contact.past, &CONTACT, expected, findings);
        let local = contact.postal.iter().filter(|postal| postal.is_local).count();
        let has_countries =
            contact.postal.iter().all(|postal| (expected.is_country)(&postal.address.country));
        let checks = [
            (
                local > 1 || contact.postal.len() - local > 1,
                "RDE_CONTACT_HAS_MULTIPLE_POSTALINFO_TYPES",
                "two addresses of one type",
            ),
            (!has_countries, "RDE_CONTACT_HAS_INVALID_CC", "a country code that ISO 3166 doesn't list"),
            (!is_email_address(&contact.email), "RDE_CONTACT_HAS_INVALID_EMAIL", "an invalid email address"),
        ];
        for (_, error, text) in checks.into_iter().filter(|(is_wrong, ..)| *is_wrong) {
            findings.add(9, error, || format!("the contact {id} has {text}"));
        }
    }

    fn registrar(&mut self, registrar: &RegistrarRecord, findings: &mut Findings) {
        let id = &registrar.id;
        self.define(Space::Registrar, id, 10, "RDE_REGISTRAR_HAS_NON_UNIQUE_ID", findings);
        let error = match registrar.iana_id {
            None => "RDE_REGISTRAR_HAS_MISSING_GURID",
            Some(0) => "RDE_REGISTRAR_HAS_INVALID_GURID",
            Some(_) => return,
        };
        findings.add(10, error, || format!("the registrar {id} has no IANA ID"));
    }

    /// The checks that need all objects and the TLD.
    pub fn finish(&mut self, tld: Option<&str>, findings: &mut Findings) {
        let forward = std::mem::take(&mut self.forward).into_iter();
        let mut missing: Vec<_> = forward.filter(|((hash, _), _)| !self.is_defined(*hash)).collect();
        missing.sort_by(|one, other| one.1.cmp(&other.1));
        for ((_, error), (case, message)) in missing {
            findings.fatal(case, error, || message);
        }
        let Some(tld) = tld else { return };
        let suffix = format!(".{tld}");
        for (_, sample) in
            self.parents.iter().filter(|(parent, _)| *parent != tld && !parent.ends_with(&suffix))
        {
            sample.report(findings, 7, "RDE_DOMAIN_HAS_INVALID_NAME", &format!("is not below {tld}"));
        }
        if let Some(sample) = self.hosts_without_address.get(tld) {
            sample.report(findings, 8, "RDE_HOST_HAS_MISSING_IP_ADDRESS", "is in the TLD and has no address");
        }
    }
}

impl Sample {
    pub fn report(&self, findings: &mut Findings, case: u8, error: &'static str, text: &str) {
        if self.count > 0 {
            findings.add(case, error, || format!("{} {text}", self.first)).count += self.count - 1;
        }
    }
}

/// Beyond the limit, all further suffixes count as one that is no TLD.
fn sample(samples: &mut BTreeMap<String, Sample>, suffix: &str, name: &str) {
    if let Some(sample) = samples.get_mut(suffix) {
        return sample.add(name);
    }
    let key = if samples.len() < SUFFIXES_MAX { suffix } else { "" };
    samples.entry(key.to_owned()).or_default().add(name);
}

fn is_dns_name(name: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    name.len() <= 253 && name.contains('.') && name.split('.').all(is_label)
}

/// `addr-spec` of RFC 5322 section 3.4.1, without its obsolete forms.
fn is_email_address(address: &str) -> bool {
    let is_dot_atom = |text: &str| {
        let is_atext = |b: u8| b.is_ascii_alphanumeric() || b"!#$%&'*+-/=?^_`{|}~".contains(&b);
        text.split('.').all(|atom| !atom.is_empty() && atom.bytes().all(is_atext))
    };
    let is_enclosed = |text: &str, open: char, close: char| {
        text.len() > 1 && text.starts_with(open) && text.ends_with(close) && text.is_ascii()
    };
    address.rsplit_once('@').is_some_and(|(local, domain)| {
        (is_dot_atom(local) || is_enclosed(local, '"', '"'))
            && (is_dot_atom(domain) || is_enclosed(domain, '[', ']'))
    })
}
