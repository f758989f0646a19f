//! Finds, counts and sorts the domains of the list.
//!
//! Matches that one request can count are sorted in memory, by any column. Others come in the order of an index that
//! the registry has anyway: by name, or by the date of their next expiry.

use super::parse_filter;
use crate::{
    list_query::{Found, ListQuery, TOTAL_MAX},
    page_error::PageError,
    refusal_messages::refusal_message,
    request_context::RequestContext,
};
use registry::{
    RuleError, registrar,
    view::{self, DOMAINS_MAX, DomainFilter, DomainItem, DomainPage},
};

pub(super) fn query(ctx: &RequestContext) -> ListQuery {
    ListQuery::new("/domains", &["q", "status", "expires", "registrar", "tld"], &ctx.query)
}

/// The filter for all domains that the user may see.
pub(super) fn visible(ctx: &RequestContext) -> Result<DomainFilter, PageError> {
    let registrar = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
    Ok(DomainFilter { registrar, ..DomainFilter::default() })
}

/// The typed filter with the chips, limited to the user's own registrar.
pub(super) fn filter(ctx: &RequestContext, query: &ListQuery) -> Result<DomainFilter, PageError> {
    let now = ctx.panel.services.backend.now();
    let chip = |name: &str| query.params.non_empty(name);
    let mut text = ctx.texts.with_iso_date(query.get("q"));
    text.extend(chip("expires").map(|span| format!(" expires<{span}")));

    // If a term were ignored, "Select all" would take more domains than the user meant.
    let is_unreadable = |word: &&str| parse_filter(word, now) == DomainFilter::default();
    if let Some(word) = text.split_whitespace().find(is_unreadable) {
        return Err(PageError::Invalid(ctx.t_args("list-term-unreadable", &[("text", word.into())])));
    }

    let typed = parse_filter(&text, now);
    let statuses = query.params.all("status").collect::<Vec<_>>().join(",");
    let filter = DomainFilter {
        registrar: chip("registrar").or(typed.registrar),
        tld: chip("tld").or(typed.tld),
        status: if statuses.is_empty() { typed.status } else { Some(statuses) },
        ..typed
    };
    if let Some(word) = text.split_whitespace().find(|word| is_replaced(&parse_filter(word, now), &filter)) {
        return Err(PageError::Invalid(ctx.t_args("list-term-conflict", &[("text", word.into())])));
    }
    Ok(DomainFilter { registrar: visible(ctx)?.registrar.or(filter.registrar), ..filter })
}

/// Whether a later term or a chip has taken the place of a term.
fn is_replaced(term: &DomainFilter, all: &DomainFilter) -> bool {
    fn differs<T: PartialEq>((term, all): (&Option<T>, &Option<T>)) -> bool {
        term.is_some() && term != all
    }
    let texts = [
        (&term.name, &all.name),
        (&term.tld, &all.tld),
        (&term.registrar, &all.registrar),
        (&term.status, &all.status),
        (&term.name_server, &all.name_server),
        (&term.contact, &all.contact),
    ];
    let times = [(&term.expires_from, &all.expires_from), (&term.expires_before, &all.expires_before)];
    texts.into_iter().any(differs) || times.into_iter().any(differs)
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Index {
    Name,
    Expiry,
}

/// The domains that match a filter.
pub(super) struct Matches<'c> {
    ctx: &'c RequestContext,
    filter: DomainFilter,
    counted: view::MatchingNames,
    /// Whether all were counted.
    pub is_short: bool,
    pub index: Index,
}

impl<'c> Matches<'c> {
    /// # Errors
    /// The filter refers to something that does not exist.
    pub fn new(ctx: &'c RequestContext, filter: DomainFilter, sort: &str) -> Result<Matches<'c>, RuleError> {
        let counted = view::MatchingNames::find(&ctx.view, &ctx.panel.cache, &filter, TOTAL_MAX)?;
        let is_short = counted.next.is_none();
        let index = if !is_short && sort == "expiry" { Index::Expiry } else { Index::Name };
        Ok(Matches { ctx, filter, counted, is_short, index })
    }

    /// The matches of the list's filter.
    ///
    /// # Errors
    /// [`PageError::Invalid`] says what is wrong with the filter.
    pub fn of_list(ctx: &'c RequestContext, query: &ListQuery) -> Result<Matches<'c>, PageError> {
        Matches::new(ctx, filter(ctx, query)?, query.get("sort")).map_err(|error| match error {
            RuleError::Refused(refusal) => PageError::Invalid(refusal_message(ctx.texts, &refusal)),
            other => other.into(),
        })
    }

    fn read(&self, from: Option<&str>, max: usize) -> Result<DomainPage, RuleError> {
        let cache = &self.ctx.panel.cache;
        match self.index {
            Index::Name if from.is_none() => self.counted.first_page(&self.ctx.view, cache, max),
            Index::Name => view::domains(&self.ctx.view, cache, &self.filter, from, max),
            Index::Expiry => view::domains_by_expiry(&self.ctx.view, cache, &self.filter, from, max),
        }
    }

    /// Passes every match to `take`, until that returns false. It can take seconds, unless the list is short.
    pub fn each(&self, mut take: impl FnMut(DomainItem) -> bool) -> Result<(), RuleError> {
        let mut from: Option<String> = None;
        loop {
            let page = self.read(from.as_deref(), DOMAINS_MAX)?;
            from = page.next;
            if !page.domains.into_iter().all(&mut take) || from.is_none() {
                return Ok(());
            }
        }
    }

    pub fn first(&self, max: usize) -> Result<Vec<DomainItem>, RuleError> {
        let mut all = Vec::new();
        self.each(|item| {
            all.push(item);
            all.len() < max
        })?;
        Ok(all)
    }

    /// All matches in the list's order. `None`: the index gives the order.
    pub fn sorted(&self, query: &ListQuery) -> Result<Option<Vec<DomainItem>>, RuleError> {
        if !self.is_short || matches!(query.get("sort"), "" | "name") {
            return Ok(None);
        }
        let mut all = self.first(TOTAL_MAX)?;
        match query.sort_key() {
            "expiry" => all.sort_by_key(|item| item.expiry),
            "created" => all.sort_by_key(|item| item.created),
            _ => {}
        }
        if query.is_descending() {
            all.reverse();
        }
        Ok(Some(all))
    }

    pub fn page(&self, query: &ListQuery) -> Result<Found<DomainItem>, RuleError> {
        if let Some(all) = self.sorted(query)? {
            return Ok(query.slice(all));
        }

        // The count includes domains that the order by expiry leaves out, so that one counts by reading ahead.
        let rows = query.rows();
        let by_expiry = self.index == Index::Expiry;
        let DomainPage { domains: mut items, next } =
            self.read(query.from.as_deref(), if by_expiry { DOMAINS_MAX } else { rows })?;
        let seen = query.skip + items.len();
        let total = if by_expiry { seen } else { self.counted.names.len().max(seen) };
        let is_exact = self.is_short || next.is_none();
        let next = items.get(rows).map(DomainItem::expiry_cursor).or(next);
        items.truncate(rows);
        Ok(Found { items, next: next.filter(|_| !self.is_short || seen < total), total, is_exact })
    }
}
