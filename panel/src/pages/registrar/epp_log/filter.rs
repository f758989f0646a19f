//! Turns the list's search field and chips into a search.

use super::typed_period::take_period;
use crate::{list_query::ListQuery, page_error::PageError, request_context::RequestContext};
use command_log::CommandSearch;
use operations::{DateTime, SearchEppLog, parse_time};
use registry::{Timestamp, registrar};
use std::ops::Range;

pub struct Filter {
    pub search: CommandSearch,
    /// What a time in the search field was taken to mean.
    pub typed_period: Option<Range<Timestamp>>,
}

/// Staff name a registrar in its chip, or among the words: by its clID, alone or as `registrar:CLID`.
pub fn parse(ctx: &RequestContext, query: &ListQuery) -> Result<Filter, PageError> {
    let mut request = SearchEppLog {
        registrar: query.params.non_empty("registrar"),
        refused: query.get("only") == "refused",
        since: chip_time(ctx, query, "since")?,
        until: chip_time(ctx, query, "until")?,
        cursor: query.from.clone(),
        limit: Some(query.rows()),
        ..SearchEppLog::default()
    };

    let mut words: Vec<&str> = query.get("q").split_whitespace().collect();
    let typed_period = take_period(&mut words, ctx.panel.services.backend.now());
    if let Some(period) = &typed_period {
        request.since = Some(DateTime(period.start));
        request.until = Some(DateTime(period.end));
    }

    for word in words {
        let handle = word.strip_prefix("registrar:").unwrap_or(word);
        if ctx.is_staff() && registrar::by_handle(&ctx.view, handle)?.is_some() {
            request.registrar = Some(handle.to_owned());
        } else {
            request.words.push(word.to_owned());
        }
    }
    if query.get("only") == "logins" {
        request.words.push("command:login".to_owned());
    }
    Ok(Filter { search: request.resolve(&ctx.view, ctx.registrar())?, typed_period })
}

fn chip_time(ctx: &RequestContext, query: &ListQuery, name: &str) -> Result<Option<DateTime>, PageError> {
    let Some(text) = query.params.non_empty(name) else { return Ok(None) };
    let today = ctx.panel.services.backend.now().date();
    match parse_time(&text).or_else(|| parse_time(&format!("{today} {text}"))) {
        Some(at) => Ok(Some(DateTime(at))),
        None => Err(PageError::Invalid(ctx.t_args("epp-time-unreadable", &[("text", text.into())]))),
    }
}
