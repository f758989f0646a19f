//! One page of a search (RFC 9083 section 8, RFC 8977 section 2.1).

use registry::view::{PAGE_SIZE, SearchResult};
use serde::Serialize;

use super::{
    RdapResponse, ResponseContext,
    json_template::{encode_onto, extend},
    redaction,
};
use crate::{
    object::{EntitySelector, JSON, Link, Redacted},
    request_path::SearchClass,
};

#[derive(Serialize)]
struct Paging<'a> {
    paging_metadata: PagingMetadata<'a>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct PagingMetadata<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    total_count: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    page_size: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    page_number: Option<u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    links: Vec<Link<'a>>,
}

impl ResponseContext<'_> {
    /// `next` is the URL of the next page.
    pub(crate) fn search_page(
        &self,
        class: SearchClass,
        results: &[SearchResult],
        page_number: u32,
        next: Option<String>,
        total_count: Option<usize>,
    ) -> RdapResponse {
        let preambles = self.service.preambles(false);
        let mut body = self.begin(if next.is_some() { &preambles.partial_search } else { &preambles.search });
        let has_pages = page_number > 1 || next.is_some();
        let paging_metadata = PagingMetadata {
            total_count,
            page_size: has_pages.then_some(PAGE_SIZE),
            page_number: has_pages.then_some(page_number),
            links: Vec::from_iter(next.map(|url| self.link("next", url, JSON))),
        };
        extend(&mut body, &Paging { paging_metadata });

        let member = match class {
            SearchClass::Domains => "domainSearchResults",
            SearchClass::NameServers => "nameserverSearchResults",
            SearchClass::Entities => "entitySearchResults",
        };
        body.extend_from_slice(format!(",\"{member}\":[").as_bytes());
        for (index, result) in results.iter().enumerate() {
            if index > 0 {
                body.push(b',');
            }
            match result {
                SearchResult::Domain(domain) => self.write_domain_summary(&mut body, domain),
                SearchResult::NameServer(host) => {
                    let link = self.inner_self_link("nameserver", host.name.as_str());
                    encode_onto(&mut body, &self.host_object(host, link));
                }
                SearchResult::Registrar(registrar) => {
                    encode_onto(&mut body, &self.inner_registrar(registrar));
                }
                SearchResult::Contact(found) => {
                    let redacted = redaction::for_entity(found, EntitySelector::SearchResult(index));
                    encode_onto(&mut body, &Redacted { object: self.standalone_contact(found), redacted });
                }
            }
        }
        body.push(b']');

        RdapResponse::found(body)
    }
}
