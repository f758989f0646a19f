//! A registered domain (RFC 9083 section 5.3; response profile, section 2).
//!
//! Nearly all queries are for domains. So the members that every domain has are written straight into the body, which
//! spares their allocations and the escaping of constant text.

use std::borrow::Cow;

use base64::{Engine, engine::general_purpose::STANDARD};
use registry::{
    DomainName, RuleError, Timestamp,
    types::dnssec::{DnsKey, Ds},
    view::{self, PublicDomain, PublicDomainContact, to_unicode},
};
use storage::View;

use super::{
    LAST_UPDATE, RdapResponse, ResponseContext, Template, contact, dated_events, end_link,
    json_template::{append, append_array, append_escaped, append_optional, encode_onto},
    redaction, status_mapping,
};
use crate::object::{DsData, KeyData, Notice, SecureDns, VariantName, Variants};

/// Room in the body for a domain's own members, and for each of its contacts, name servers and DS records.
const DOMAIN_BYTES: usize = 1024;
const ITEM_BYTES: usize = 384;

/// A domain with its visible contacts and what is redacted of them.
struct VisibleDomain<'a> {
    domain: &'a PublicDomain,
    contacts: Vec<(contact::Role, &'a PublicDomainContact)>,
    redacted: Vec<Cow<'static, [u8]>>,
    /// The form that replaces the registrant's email address.
    contact_form: Option<String>,
}

impl<'a> VisibleDomain<'a> {
    fn new(domain: &'a PublicDomain, panel_url: Option<&str>) -> VisibleDomain<'a> {
        let contacts = contact::visible(domain);
        let is_hidden =
            domain.registrant.as_ref().is_some_and(|registrant| registrant.public.email.is_none());
        let panel_url = panel_url.filter(|_| domain.has_contact_form && is_hidden);
        let contact_form = panel_url.map(|panel| format!("{panel}message?domain={}", domain.name));
        // ICANN's conformance tool accepts only the removal of the address from a registry (-65403).
        let redacted = redaction::for_contacts(&contacts, contact_form.is_some() && !domain.icann);
        VisibleDomain { redacted, contacts, domain, contact_form }
    }
}

impl ResponseContext<'_> {
    /// Returns the response for a domain, or `None` if it is not registered.
    pub(crate) fn domain(&self, db: &View, name: &DomainName) -> Result<Option<RdapResponse>, RuleError> {
        let Some(domain) = view::domain(db, &self.service.cache, name)? else { return Ok(None) };
        let registrar = self.registrar_template(db, &domain.registrar)?;
        let visible = VisibleDomain::new(&domain, self.service.panel_url.as_deref());
        Ok(Some(RdapResponse::found(self.write_domain(&visible, &registrar, view::state_time(db)))))
    }

    /// Returns the response for a domain with disclosed data.
    pub(crate) fn disclosed_domain(&self, db: &View, domain: &PublicDomain, remark: &str) -> RdapResponse {
        let visible = VisibleDomain::new(domain, self.service.panel_url.as_deref());
        // The domain is from an earlier view, so its registrar must not enter the cache.
        let registrar = self.encode_registrar(&domain.registrar);
        let mut body = self.write_domain(&visible, &registrar, view::state_time(db));
        body.extend_from_slice(b",\"remarks\":");
        encode_onto(
            &mut body,
            &[Notice { title: "Disclosure", kind: None, description: vec![remark], links: Vec::new() }],
        );
        RdapResponse::found(body)
    }

    fn write_domain(&self, visible: &VisibleDomain<'_>, registrar: &Template, at: Timestamp) -> Vec<u8> {
        let heads = self.service.preambles(visible.domain.icann);
        let head = if visible.redacted.is_empty() { &heads.domain } else { &heads.redacted };
        let redacted_bytes: usize = visible.redacted.iter().map(|part| part.len()).sum();

        let domain = visible.domain;
        let uri = self.escaped_uri();
        let encoded_bytes = head.filled_len(uri) + registrar.filled_len(uri) + redacted_bytes;
        let items = visible.contacts.len() + domain.name_servers.len() + domain.ds.len();
        let mut body = Vec::with_capacity(encoded_bytes + DOMAIN_BYTES + items * ITEM_BYTES);

        head.fill(&mut body, uri);
        body.push(b',');
        write_identity(&mut body, domain);
        append_optional(&mut body, "variants", variants(domain).map(|variants| [variants]));
        status_mapping::write(&mut body, &domain.statuses);

        append(&mut body, [r#","entities":["#]);
        registrar.fill(&mut body, uri);
        self.write_end(&mut body, visible, at);
        body
    }

    /// Writes what follows the registrar, without the closing brace. `at` is the time of the data.
    fn write_end(&self, out: &mut Vec<u8>, visible: &VisibleDomain<'_>, at: Timestamp) {
        for (role, found) in &visible.contacts {
            out.push(b',');
            let form = visible.contact_form.as_deref().filter(|_| *role == contact::Role::Registrant);
            self.write_contact(out, *role, found, form);
        }
        out.push(b']');

        let domain = visible.domain;
        let dated = [
            ("registration", Some(domain.created)),
            ("expiration", Some(domain.expiry)),
            ("last changed", domain.updated),
            ("transfer", domain.transferred),
            (LAST_UPDATE, Some(at)),
        ];
        write_events(out, &dated);
        append_array(out, "nameservers", &domain.name_servers, |out, server| {
            self.write_name_server(out, server);
        });
        append(out, [r#","secureDNS":"#]);
        encode_onto(out, &secure_dns(&domain.ds, &domain.keys));
        self.write_links(out, domain);

        if !visible.redacted.is_empty() {
            append_array(out, "redacted", &visible.redacted, |out, part| out.extend_from_slice(part));
        }
    }

    /// Writes the links to this response and to the registrar's own response for the domain.
    fn write_links(&self, out: &mut Vec<u8>, domain: &PublicDomain) {
        append(out, [r#","links":[{"value":""#, self.escaped_uri()]);
        end_link(out, "self", &self.service.base_url, "domain", &domain.name);
        if let Some(base_url) = &domain.registrar.profile.rdap_url {
            append(out, [r#",{"value":""#, self.escaped_uri()]);
            end_link(out, "related", base_url, "domain", &domain.name);
        }
        out.push(b']');
    }

    /// Writes a domain without its entities and DNSSEC data. Its `self` link leads to all of it.
    pub(super) fn write_domain_summary(&self, out: &mut Vec<u8>, domain: &PublicDomain) {
        out.push(b'{');
        write_identity(out, domain);
        status_mapping::write(out, &domain.statuses);
        write_events(out, &[("registration", Some(domain.created)), ("expiration", Some(domain.expiry))]);
        append_array(out, "nameservers", &domain.name_servers, |out, server| {
            self.write_name_server(out, server);
        });
        self.write_inner_links(out, "domain", &domain.name);
        out.push(b'}');
    }
}

/// Writes the class, the handle and the name.
fn write_identity(out: &mut Vec<u8>, domain: &PublicDomain) {
    append(out, [r#""objectClassName":"domain","handle":""#]);
    append_escaped(out, &domain.roid);
    append(out, [r#"","ldhName":""#, domain.name.as_str(), "\""]);
    append_optional(out, "unicodeName", to_unicode(&domain.name));
}

fn write_events(out: &mut Vec<u8>, dated: &[(&'static str, Option<Timestamp>)]) {
    append_array(out, "events", dated_events(dated), |out, event| {
        append(out, [r#"{"eventAction":""#, event.event_action, r#"","eventDate":""#]);
        out.extend_from_slice(&event.event_date.to_rfc3339());
        append(out, [r#""}"#]);
    });
}

/// Blocked variants are not listed: there can be millions.
fn variants(domain: &PublicDomain) -> Option<Variants<'_>> {
    let names = domain
        .variants
        .iter()
        .map(|name| VariantName { ldh_name: name.as_str(), unicode_name: to_unicode(name) });
    (!domain.variants.is_empty()).then(|| Variants {
        relation: ["registered", "conjoined"],
        idn_table: domain.idn_table.as_deref(),
        variant_names: names.collect(),
    })
}

fn secure_dns(ds: &[Ds], keys: &[DnsKey]) -> SecureDns {
    let ds_data = |ds: &Ds| DsData {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: ds.digest_hex(),
    };
    let key_data = |key: &DnsKey| KeyData {
        flags: key.flags,
        protocol: key.protocol,
        public_key: STANDARD.encode(&key.key),
        algorithm: key.algorithm,
    };
    SecureDns {
        delegation_signed: !ds.is_empty(),
        ds_data: ds.iter().map(ds_data).collect(),
        key_data: keys.iter().map(key_data).collect(),
    }
}
