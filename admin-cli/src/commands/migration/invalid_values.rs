//! Leaves out the values that the registry would refuse, so that their objects can come with the rest.

use super::{
    change_notes::{Note, note},
    source_index::SourceIndex,
};
use data_encoding::BASE64;
use escrow::{ContactRecord, DomainRecord, DsDataRecord, KeyDataRecord, suffixes};
use operations::migration::ImportEffect::Changed;
use registry::{
    DomainName, PhoneNumber,
    host::glue_address_scope::{AddressScope, scope_of},
    types::{
        dnssec::{DnsKey, Ds, parse_hex},
        value_limits::{STREET_LINES_MAX, ValueField},
    },
};
use std::net::IpAddr;

pub fn drop_from_contact(contact: &mut ContactRecord, notes: &mut Vec<Note>) {
    let mut is_dropped = |field: ValueField, is_invalid: bool| {
        if is_invalid {
            notes.push(note(Changed, format!("has an invalid {field}: it is left out")));
        }
        is_invalid
    };
    let is_invalid = |field: ValueField, text: &str| field.check(text).is_some();

    for postal in &mut contact.postal {
        let address = &mut postal.address;
        for (field, value) in [
            (ValueField::Organization, &mut postal.org),
            (ValueField::State, &mut address.state),
            (ValueField::PostalCode, &mut address.postal_code),
        ] {
            value.take_if(|text| is_dropped(field, is_invalid(field, text)));
        }

        let mut lines = 0;
        address.street.retain(|line| {
            lines += 1;
            !is_dropped(ValueField::Street, lines > STREET_LINES_MAX || is_invalid(ValueField::Street, line))
        });
    }

    for (field, phone) in [(ValueField::Phone, &mut contact.voice), (ValueField::Fax, &mut contact.fax)] {
        phone.take_if(|phone| {
            let has_invalid_extension =
                phone.extension.as_ref().is_some_and(|text| is_invalid(ValueField::PhoneExtension, text));
            let has_invalid_number =
                PhoneNumber::parse(&phone.number).is_err() || is_invalid(field, &phone.number);
            is_dropped(field, has_invalid_number || has_invalid_extension)
        });
    }
}

/// Only the node knows whether it takes the addresses of documentation, so those stay.
pub fn drop_addresses(addresses: &mut Vec<String>, notes: &mut Vec<Note>) {
    let is_public =
        |text: &String| text.parse::<IpAddr>().is_ok_and(|it| scope_of(&it) != AddressScope::Unreachable);
    for text in addresses.extract_if(.., |text| !is_public(text)) {
        notes.push(note(Changed, "has an address that is not public: it is left out").about(&text));
    }
}

pub fn is_host_name(name: &str) -> bool {
    DomainName::parse(name).is_ok_and(|name| !name.is_single_label())
}

pub fn drop_from_domain(domain: &mut DomainRecord, notes: &mut Vec<Note>) {
    let what = "has a name server with an invalid name: it is left out";
    drop_servers(&mut domain.hosts, |name| (!is_host_name(name)).then_some(name), what, notes);
    drop_servers(&mut domain.attributes, |it| (!is_host_name(&it.name)).then_some(&it.name), what, notes);
    for server in &mut domain.attributes {
        drop_addresses(&mut server.addresses, notes);
    }

    for cause in domain.unreadable_dnssec.drain(..) {
        notes.push(note(Changed, "has a DS record or key that can't be read: it is left out").about(&cause));
    }
    for DsDataRecord { key_tag, algorithm, digest_type, .. } in
        domain.ds.extract_if(.., |ds| !is_valid_ds(ds))
    {
        let start = format!("{key_tag} {algorithm} {digest_type}");
        notes.push(note(Changed, "has an invalid DS record: it is left out").about(&start));
    }
    for KeyDataRecord { flags, protocol, algorithm, .. } in
        domain.keys.extract_if(.., |key| !is_valid_key(key))
    {
        let start = format!("{flags} {protocol} {algorithm}");
        notes.push(note(Changed, "has an invalid DNSSEC key: it is left out").about(&start));
    }
}

/// Leaves out the name servers that lie in the domain itself and have no address. No resolver can find them.
pub fn drop_unreachable_servers(index: &SourceIndex, domain: &mut DomainRecord, notes: &mut Vec<Note>) {
    let DomainRecord { name, hosts, attributes, .. } = domain;
    let what = "has a name server in itself without an address: it is left out";
    drop_servers(hosts, |host| lacks_glue(index, name, host).then_some(host), what, notes);

    if !index.tld_policy(name).is_some_and(|tld| tld.has_host_attributes) {
        return;
    }
    drop_servers(
        attributes,
        |server| (server.addresses.is_empty() && is_in_domain(&server.name, name)).then_some(&server.name),
        what,
        notes,
    );
    for server in attributes.iter_mut().filter(|server| !is_in_domain(&server.name, name)) {
        for address in server.addresses.drain(..) {
            let what = "has an address for a name server in another domain: it is left out";
            notes.push(note(Changed, what).about(&address));
        }
    }
}

/// A host that [`drop_unreachable_servers`] has kept, because the domain has no better one.
pub fn unreachable_server<'d>(index: &SourceIndex, domain: &'d DomainRecord) -> Option<&'d String> {
    domain.hosts.iter().find(|host| lacks_glue(index, &domain.name, host))
}

fn lacks_glue(index: &SourceIndex, domain: &str, host: &str) -> bool {
    index.without_glue.contains(host) && index.superordinate(host) == Some(domain)
}

fn is_in_domain(host: &str, domain: &str) -> bool {
    suffixes(host).any(|suffix| suffix == domain)
}

/// `bad_name` returns the name of a server that can't stay. If none can, all do, and the domain is refused: the files
/// may lack what makes it resolve today.
fn drop_servers<T>(
    servers: &mut Vec<T>,
    bad_name: impl Fn(&T) -> Option<&String>,
    what: &'static str,
    notes: &mut Vec<Note>,
) {
    let bad: Vec<&String> = servers.iter().filter_map(&bad_name).collect();
    if bad.is_empty() || bad.len() == servers.len() {
        return;
    }
    notes.extend(bad.into_iter().map(|name| note(Changed, what).about(name)));
    servers.retain(|server| bad_name(server).is_none());
}

/// Outdated records still protect their domain.
fn is_valid_ds(record: &DsDataRecord) -> bool {
    let DsDataRecord { key_tag, algorithm, digest_type, .. } = *record;
    let Some(digest) = parse_hex(&record.digest) else { return false };
    let ds = Ds { key_tag, algorithm, digest_type, digest: digest.into() };
    ds.validate().is_ok() || ds.is_deprecated()
}

fn is_valid_key(record: &KeyDataRecord) -> bool {
    let KeyDataRecord { flags, protocol, algorithm, .. } = *record;
    let Ok(key) = BASE64.decode(record.key.as_bytes()) else { return false };
    DnsKey { flags, protocol, algorithm, key: key.into() }.validate().is_ok()
}
