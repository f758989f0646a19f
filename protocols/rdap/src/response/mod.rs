//! Answers a query from one view of the state.
//!
//! The JSON is spliced by hand. A body begins with a prepared preamble, which opens the main object. Members are then
//! appended as bytes, from templates or from serde. The object stays open until `RdapResponse::close` adds the last
//! brace.

mod contact;
mod domain;
mod error;
mod json_template;
mod name_server;
mod preamble;
mod redaction;
mod registrar_entity;
mod search_results;
mod status_mapping;

use std::borrow::Cow;

use bytes::Bytes;
use hyper::StatusCode;
use registry::{DomainName, Timestamp};
use serde::Serialize;
use storage::View;

pub(crate) use contact::visible as visible_contacts;
pub(crate) use error::RdapError;
pub(crate) use json_template::Template;
pub(crate) use preamble::{Preambles, Terms};

use json_template::{append, append_escaped, escaped, extend};

use crate::{
    RdapService,
    object::{Event, JSON, Link},
};

/// Typical size of a response in bytes.
const BODY_CAPACITY: usize = 4096;

/// The labels of responses in the metrics.
pub(crate) const METRIC_LABELS: &[&str] = &["found", "not_found", "invalid", "limited", "error"];

pub(crate) struct RdapResponse {
    pub status: StatusCode,
    pub media_type: &'static str,
    pub body: Bytes,
    /// The response's label in the metrics, one of [`METRIC_LABELS`].
    pub label: &'static str,
}

/// The service and the URI of the query.
pub(crate) struct ResponseContext<'a> {
    service: &'a RdapService,
    /// Whether any TLD here is under contract with ICANN. If so, responses that belong to no TLD follow ICANN's rules
    /// too.
    icann: bool,
    uri: String,
    /// The URI in JSON, if it has to be escaped.
    escaped: Option<String>,
}

impl<'a> ResponseContext<'a> {
    /// For a response that decides by itself whether ICANN's rules apply, or for an error when no state can be read.
    /// `path` is that of the request, unchanged.
    pub(crate) fn new(service: &'a RdapService, path: &str) -> ResponseContext<'a> {
        let relative = path.strip_prefix('/').unwrap_or(path);
        ResponseContext::for_uri(service, [&service.base_url, relative].concat())
    }

    /// For a response that belongs to no single TLD. It follows ICANN's rules if any TLD in `db` does.
    pub(crate) fn for_repository(service: &'a RdapService, path: &str, db: &View) -> ResponseContext<'a> {
        let icann = service.cache.tlds(db).is_ok_and(|tlds| tlds.any(|policy| policy.icann));
        ResponseContext { icann, ..ResponseContext::new(service, path) }
    }

    /// For parts of responses, which have no preamble.
    fn for_uri(service: &'a RdapService, uri: String) -> ResponseContext<'a> {
        ResponseContext { service, icann: false, escaped: escaped(&uri), uri }
    }

    /// The URI for [`Template::fill`].
    fn escaped_uri(&self) -> &str {
        self.escaped.as_ref().unwrap_or(&self.uri)
    }

    /// Returns the help. `icann`: a TLD here is under contract with ICANN, so the help names ICANN's profiles.
    /// `has_search`: a TLD here allows searches, so the help describes them.
    pub(crate) fn help(&self, icann: bool, has_search: bool) -> RdapResponse {
        let preambles = self.service.preambles(icann);
        let preamble = if has_search { &preambles.help_with_search } else { &preambles.help };
        RdapResponse::found(self.begin(preamble))
    }

    /// Returns a successful response with the plain preamble and an object.
    fn object_response(&self, object: &impl Serialize) -> RdapResponse {
        RdapResponse::found(self.document(object))
    }

    /// Writes the plain preamble and an object, without the closing brace.
    fn document(&self, object: &impl Serialize) -> Vec<u8> {
        let mut body = self.begin(&self.service.preambles(self.icann).plain);
        extend(&mut body, object);
        body
    }

    fn begin(&self, head: &Template) -> Vec<u8> {
        let mut body = Vec::with_capacity(BODY_CAPACITY);
        head.fill(&mut body, self.escaped_uri());
        body
    }

    /// Returns a link from the URI of the query.
    fn link<'b>(&'b self, rel: &'static str, href: impl Into<Cow<'b, str>>, media: &'static str) -> Link<'b> {
        Link { value: Cow::Borrowed(&self.uri), rel, href: href.into(), media }
    }

    /// Returns the `self` link of the main object.
    fn main_self_link(&self, kind: &str, handle: &str) -> Link<'_> {
        self.link("self", self.object_url(kind, handle), JSON)
    }

    /// Returns the `self` link of an object inside another one.
    fn inner_self_link(&self, kind: &str, handle: &str) -> Link<'_> {
        let url = self.object_url(kind, handle);
        Link { value: url.clone().into(), rel: "self", href: url.into(), media: JSON }
    }

    /// Writes the member `links` of a domain or name server inside another object.
    fn write_inner_links(&self, out: &mut Vec<u8>, kind: &'static str, name: &DomainName) {
        append(out, [r#","links":[{"value":""#]);
        append_escaped(out, &self.service.base_url);
        append(out, [kind, "/", name.as_str()]);
        end_link(out, "self", &self.service.base_url, kind, name);
        out.push(b']');
    }

    fn object_url(&self, kind: &str, handle: &str) -> String {
        [&self.service.base_url, kind, "/", handle].concat()
    }
}

impl RdapResponse {
    /// A successful response. `body` must lack the closing brace.
    fn found(body: Vec<u8>) -> RdapResponse {
        RdapResponse::close(StatusCode::OK, "found", body)
    }

    /// Closes the main object of `body`.
    fn close(status: StatusCode, label: &'static str, mut body: Vec<u8>) -> RdapResponse {
        body.push(b'}');
        RdapResponse { status, media_type: JSON, body: body.into(), label }
    }

    /// A body that is sent as it is.
    pub(crate) fn complete(media_type: &'static str, body: impl Into<Bytes>) -> RdapResponse {
        RdapResponse { status: StatusCode::OK, media_type, body: body.into(), label: "found" }
    }
}

/// Writes what follows the text of a link's `value`.
#[inline]
fn end_link(out: &mut Vec<u8>, rel: &'static str, base_url: &str, kind: &'static str, name: &DomainName) {
    append(out, [r#"","rel":""#, rel, r#"","href":""#]);
    append_escaped(out, base_url);
    append(out, [kind, "/", name.as_str(), r#"","type":""#, JSON, r#""}"#]);
}

/// The event with the time of the data.
const LAST_UPDATE: &str = "last update of RDAP database";

/// Returns the events that have a date, and the time of the data. The names are those of RFC 9083 section 10.2.3.
fn events(dated: &[(&'static str, Option<Timestamp>)], at: Timestamp) -> Vec<Event> {
    dated_events(dated).chain([Event { event_action: LAST_UPDATE, event_date: at }]).collect()
}

fn dated_events(dated: &[(&'static str, Option<Timestamp>)]) -> impl Iterator<Item = Event> {
    dated.iter().filter_map(|&(event_action, at)| Some(Event { event_action, event_date: at? }))
}
