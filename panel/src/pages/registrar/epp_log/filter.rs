//! Turns the list's search field and chips into a search.

use super::exact_time;
use crate::{list_query::ListQuery, page_error::PageError, request_context::RequestContext};
use command_log::CommandSearch;
use operations::{
    audit::SearchEppLog,
    values::{DateTime, parse_time},
};
use registry::registrar;

pub struct Filter {
    pub search: CommandSearch,
    /// What the search field and the chips were taken to mean.
    pub understood: Vec<String>,
    /// Why nothing can match. The list shows it, because an error page would not appear while the user types.
    pub conflict: Option<String>,
}

/// Staff name a registrar in its chip, or among the words: by its clID, alone or as `registrar:CLID`.
pub fn parse(ctx: &RequestContext, query: &ListQuery) -> Result<Filter, PageError> {
    let mut request = SearchEppLog {
        words: ctx.texts.with_iso_date(query.get("q")).split_whitespace().map(str::to_owned).collect(),
        registrar: query.params.non_empty("registrar"),
        refused: query.get("only") == "refused",
        since: chip_time(ctx, query, "since")?,
        until: chip_time(ctx, query, "until")?,
        cursor: query.from.clone(),
        limit: Some(query.rows()),
        ..SearchEppLog::default()
    };

    let taken = request.take_typed_period(ctx.panel.services.backend.now());
    let conflict = taken.err().map(|conflict| {
        let args = [
            ("since", exact_time(ctx, conflict.since.0).into()),
            ("until", exact_time(ctx, conflict.until.0).into()),
        ];
        ctx.t_args("epp-period-conflict", &args)
    });

    for word in std::mem::take(&mut request.words) {
        let handle = word.strip_prefix("registrar:").unwrap_or(&word);
        let has_other = request.registrar.as_ref().is_some_and(|chosen| !chosen.eq_ignore_ascii_case(handle));
        if ctx.is_staff() && !has_other && registrar::by_handle(&ctx.view, handle)?.is_some() {
            request.registrar = Some(handle.to_owned());
        } else {
            request.words.push(word);
        }
    }

    let understood = describe(ctx, &request);
    if query.get("only") == "logins" {
        request.words.push("command:login".to_owned());
    }
    Ok(Filter { search: request.resolve(&ctx.view, ctx.registrar())?, understood, conflict })
}

fn describe(ctx: &RequestContext, request: &SearchEppLog) -> Vec<String> {
    let mut sentences = Vec::new();
    let [since, until] = [request.since, request.until].map(|at| at.map(|at| exact_time(ctx, at.0.0)));
    sentences.extend(match (since, until) {
        (Some(since), Some(until)) => {
            Some(ctx.t_args("epp-period", &[("since", since.into()), ("until", until.into())]))
        }
        (Some(since), None) => Some(ctx.t_args("epp-period-since", &[("since", since.into())])),
        (None, Some(until)) => Some(ctx.t_args("epp-period-until", &[("until", until.into())])),
        (None, None) => None,
    });
    if !request.words.is_empty() {
        sentences.push(ctx.t_args("epp-search-words", &[("words", request.words.join(", ").into())]));
    }
    if ctx.is_staff()
        && let Some(handle) = &request.registrar
    {
        sentences.push(ctx.t_args("epp-search-registrar", &[("name", handle.as_str().into())]));
    }
    sentences
}

fn chip_time(ctx: &RequestContext, query: &ListQuery, name: &str) -> Result<Option<DateTime>, PageError> {
    let Some(text) = query.params.non_empty(name) else { return Ok(None) };
    let today = ctx.panel.services.backend.now().date();
    match ctx.texts.parse_time(&text).or_else(|| parse_time(&format!("{today} {text}"))) {
        Some(at) => Ok(Some(DateTime(at))),
        None => Err(PageError::Invalid(ctx.t_args("epp-time-unreadable", &[("text", text.into())]))),
    }
}
