//! The preamble of every response: conformance and notices. ICANN's profiles and notices appear only for TLDs under
//! contract with ICANN. Other responses have only the operator's terms.
//!
//! ICANN's conformance tests compare titles, sentences and link relations of its notices word by word. They are in the
//! response profile, sections 2.6.3 and 2.10.

use serde::Serialize;

use super::json_template::{Template, encode_onto};
use crate::object::{HTML, JSON, Link, Notice};

/// Conformance of every response (RFC 9083 section 4.1).
const RDAP: &str = "rdap_level_0";
const ICANN: [&str; 2] = ["icann_rdap_response_profile_1", "icann_rdap_technical_implementation_guide_1"];
/// The extension of RFC 9537.
const REDACTED: &str = "redacted";
/// The extension of RFC 8977.
const PAGING: &str = "paging";

/// The preambles of responses: the first members of the main object, without its closing brace.
#[derive(Debug)]
pub(crate) struct Preambles {
    pub domain: Template,
    /// For a domain with redacted data.
    pub redacted: Template,
    pub help: Template,
    /// For a service that offers searches.
    pub help_with_search: Template,
    /// For a contact.
    pub contact: Template,
    /// For the last page of a search, and for the others.
    pub search: Template,
    pub partial_search: Template,
    /// Without extensions, and with only the terms as a notice. For name servers, registrars and errors.
    pub plain: Template,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Preamble<'a> {
    rdap_conformance: &'a [&'static str],
    notices: &'a [Notice<'a>],
}

/// The operator's terms.
#[derive(Clone, Copy)]
pub(crate) struct Terms<'a> {
    /// One paragraph each, at least one.
    pub text: &'a [String],
    pub url: &'a str,
    pub media: &'static str,
}

impl Preambles {
    /// Creates the preambles. `icann` selects those for TLDs under contract with ICANN.
    pub(crate) fn new(base_url: &str, terms: Terms<'_>, icann: bool) -> Preambles {
        let profiles = if icann { &ICANN[..] } else { &[] };
        let plain = [&[RDAP], profiles].concat();
        let redacted = [&plain[..], &[REDACTED]].concat();
        let paged = [&redacted[..], &[PAGING]].concat();

        let domain = |uri: &str, conformance: &[&'static str]| {
            let mut notices = vec![terms.notice(uri)];
            if icann {
                notices.extend([status_codes(uri), complaint_form(uri)]);
            }
            preamble(conformance, &notices)
        };
        let help = format!("{base_url}help");

        Preambles {
            domain: Template::new(|uri| domain(uri, &plain)),
            redacted: Template::new(|uri| domain(uri, &redacted)),
            // help lists every extension of the service (RFC 9083 section 4.1)
            help: Template::new(|uri| preamble(&redacted, &[terms.notice(uri), query_guide(uri, &help)])),
            help_with_search: Template::new(|uri| {
                preamble(&paged, &[terms.notice(uri), query_guide(uri, &help), search_guide()])
            }),
            contact: Template::new(|uri| preamble(&redacted, &[terms.notice(uri)])),
            search: Template::new(|uri| preamble(&paged, &[terms.notice(uri)])),
            partial_search: Template::new(|uri| preamble(&paged, &[terms.notice(uri), more_pages()])),
            plain: Template::new(|uri| preamble(&plain, &[terms.notice(uri)])),
        }
    }
}

fn preamble(rdap_conformance: &[&'static str], notices: &[Notice<'_>]) -> Vec<u8> {
    let mut out = Vec::new();
    encode_onto(&mut out, &Preamble { rdap_conformance, notices });
    out.pop();
    out
}

impl Terms<'_> {
    /// The operator's terms of service (technical implementation guide, section 1.4).
    fn notice<'a>(&'a self, uri: &'a str) -> Notice<'a> {
        Notice {
            title: "Terms of Service",
            description: self.text.iter().map(String::as_str).collect(),
            kind: None,
            links: vec![link(uri, "terms-of-service", self.url, self.media)],
        }
    }
}

fn status_codes(uri: &str) -> Notice<'_> {
    Notice {
        title: "Status Codes",
        description: vec!["For more information on domain status codes, please visit https://icann.org/epp"],
        kind: None,
        links: vec![link(uri, "glossary", "https://icann.org/epp", HTML)],
    }
}

fn complaint_form(uri: &str) -> Notice<'_> {
    Notice {
        title: "RDDS Inaccuracy Complaint Form",
        description: vec!["URL of the ICANN RDDS Inaccuracy Complaint Form: https://icann.org/wicf"],
        kind: None,
        links: vec![link(uri, "help", "https://icann.org/wicf", HTML)],
    }
}

/// Lists the possible queries, for the help response.
fn query_guide<'a>(uri: &'a str, help: &'a str) -> Notice<'a> {
    Notice {
        title: "Queries",
        description: vec![
            "domain/NAME: a registered domain name, as A-labels or U-labels",
            "nameserver/NAME: a name server",
            "entity/HANDLE: a registrar, by IANA registrar ID or registry handle, or a contact that is not redacted",
        ],
        kind: None,
        links: vec![link(uri, "self", help, JSON)],
    }
}

fn search_guide() -> Notice<'static> {
    Notice {
        title: "Searches",
        kind: None,
        description: vec![
            "domains?name=PATTERN, domains?nsLdhName=PATTERN, domains?nsIp=ADDRESS",
            "nameservers?name=PATTERN, nameservers?ip=ADDRESS",
            "entities?fn=PATTERN, entities?handle=PATTERN",
            "A pattern has at most one *. The policy of each TLD says who may search it.",
        ],
        links: Vec::new(),
    }
}

/// Tells clients that don't know RFC 8977 that there is more.
fn more_pages() -> Notice<'static> {
    Notice {
        title: "More Results",
        kind: Some("result set truncated due to excessive load"),
        description: vec!["Follow the next link in paging_metadata, even if this page is empty."],
        links: Vec::new(),
    }
}

fn link<'a>(uri: &'a str, rel: &'static str, href: &'a str, media: &'static str) -> Link<'a> {
    Link { value: uri.into(), rel, href: href.into(), media }
}
