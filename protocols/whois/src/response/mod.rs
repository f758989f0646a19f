//! Answers a query from one view of the state.

mod contact;
mod domain;
mod name_server;
mod registrar;

use registry::{
    DomainName, RuleError, Timestamp,
    view::{self, DasStatus},
};
use storage::{Read, View};

use crate::{PartitionContext, query_parser::Query, text_format::TextWriter};

/// The labels of responses in the metrics.
pub(crate) const METRIC_LABELS: &[&str] =
    &["found", "not_found", "reserved", "blocked", "invalid", "limited", "error"];

pub(crate) struct WhoisResponse {
    pub text: String,
    /// The response's label in the metrics, one of [`METRIC_LABELS`].
    pub label: &'static str,
}

pub(crate) fn respond(
    db: &View,
    query: &Query,
    context: &PartitionContext,
) -> Result<WhoisResponse, RuleError> {
    let mut text = TextWriter::new();
    let label = match query {
        Query::Any(name) => any(db, context, name, &mut text)?,
        Query::Domain(name) => match view::domain(db, &context.cache, name)? {
            Some(found) => domain::write(&mut text, &found),
            None => unregistered(db, name, &mut text)?,
        },
        Query::NameServer(name) => match view::host(db, name)? {
            Some(found) => name_server::write(&mut text, &found),
            None => no_match(&mut text, name.as_str()),
        },
        Query::Registrar(name) => match view::registrars(db, name)?.as_slice() {
            [found] => registrar::write(&mut text, found),
            [] => no_match(&mut text, name),
            several => registrar::write_namesakes(&mut text, several),
        },
    };
    Ok(WhoisResponse { text: text.finish(Timestamp(db.header().state_time), &context.terms.load()), label })
}

fn any(
    db: &View,
    context: &PartitionContext,
    name: &DomainName,
    text: &mut TextWriter,
) -> Result<&'static str, RuleError> {
    if let Some(found) = view::domain(db, &context.cache, name)? {
        return Ok(domain::write(text, &found));
    }
    match view::host(db, name)? {
        Some(found) => Ok(name_server::write(text, &found)),
        None => unregistered(db, name, text),
    }
}

/// Answers for a name that is not registered: reserved or blocked by the registry, or no match.
fn unregistered(db: &View, name: &DomainName, text: &mut TextWriter) -> Result<&'static str, RuleError> {
    let status = view::das(db, name.as_str())?;
    if !matches!(status, DasStatus::Reserved | DasStatus::Blocked) {
        return Ok(no_match(text, name.as_str()));
    }
    text.line(format_args!("\"{name}\" is {} by the registry.", status.as_str()));
    Ok(status.as_str())
}

/// Repeats only the ASCII characters of the query. Others could change how a terminal displays the rest.
fn no_match(text: &mut TextWriter, query: &str) -> &'static str {
    let ascii: String = query.chars().map(|c| if c.is_ascii() { c } else { '?' }).collect();
    text.line(format_args!("No match for \"{ascii}\"."));
    "not_found"
}
