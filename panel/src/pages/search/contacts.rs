//! The contacts with a name or an e-mail address, and their domains.
//!
//! Staff need the permission to reveal personal data, and the journal records what they found. They see handles and domains;
//! the data itself still needs a reason. A registrar's users search their own contacts, which they may read anyway.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Table},
    page_error::PageError,
    pages::{contact, domain, registrar_link},
    request_context::RequestContext,
    server::percent_encode,
};
use operations::{Workflow, api_error::ApiErrorKind, contact::SearchContacts};
use registry::{auth::Permission, contact::ContactSearch};

/// The most domains in a row.
const DOMAINS_SHOWN: usize = 5;

/// `None`: nobody matches, or the user may not search for people.
pub async fn card(ctx: &RequestContext, text: &str) -> Result<Option<Card>, PageError> {
    let card = Card::new("people", ctx.t("menu-contacts"));
    let mut found = Vec::<(String, Line)>::new();
    let from = ctx.query.non_empty("from");
    let mut more = None;
    if !ctx.is_staff() {
        let from = from.and_then(|text| text.parse().ok());
        let (own, next) = contact::find_own(ctx, text, from, ContactSearch::FOUND_MAX).await?;
        for (contact, data) in own {
            found.push((
                contact.handle,
                Line::from(contact::display_name(&data)).and(Inline::Muted(data.email)),
            ));
        }
        more = next.map(|next| contact::more_line(ctx, text, next));
    } else if ctx.has_permission(Permission::ContactReveal) {
        let search = SearchContacts { text: text.to_owned(), reason: String::new(), from };
        match search.execute(&ctx.operation_context()?).await {
            Ok(result) => {
                found.extend(
                    result
                        .contacts
                        .into_iter()
                        .map(|one| (one.handle, registrar_link(ctx, &one.sponsor).into())),
                );
                more = match result.next {
                    Some(next) => Some(contact::more_line(ctx, text, next)),
                    None => result.partial.then(|| Line::from(ctx.t("search-people-more"))),
                };
            }
            Err(error) if error.kind == ApiErrorKind::BadRequest => {}
            // without a leader there is no audit entry, but the rest of the search works
            Err(error) if matches!(error.kind, ApiErrorKind::Unavailable | ApiErrorKind::Unknown) => {
                return Ok(Some(card.section(Line::from(ctx.t("search-people-unavailable")))));
            }
            Err(error) => return Err(error.into()),
        }
    }

    if found.is_empty() {
        return Ok(more.map(|line| card.section(line)));
    }

    let columns = vec![
        Column::key(ctx.t("handle")),
        Column::new(ctx.t(if ctx.is_staff() { "registrar" } else { "full-name" })),
        Column::new(ctx.t("menu-domains")),
    ];
    let mut table = Table::new(ctx.t("menu-contacts"), columns);
    for (handle, about) in found {
        let domains = domains_of(ctx, &handle)?;
        table.push(vec![
            Cell::from(Inline::object_link(contact::path(&handle), handle)),
            about.into(),
            domains.into(),
        ]);
    }

    let notes = [more, ctx.is_staff().then(|| Line::from(ctx.t("search-people-audited")))];
    Ok(Some(notes.into_iter().flatten().fold(card.section(table), Card::footer)))
}

fn domains_of(ctx: &RequestContext, handle: &str) -> Result<Line, PageError> {
    let page = contact::domains_using(ctx, handle, DOMAINS_SHOWN)?;
    let mut line = Line::default();
    for (at, item) in page.domains.iter().enumerate() {
        line = line.and((at > 0).then_some(",")).and(domain::link_if_visible(ctx, item.name.as_str()));
    }
    let all = format!("/domains?q=contact:{}", percent_encode(handle));
    Ok(line.and(page.next.map(|_| Inline::link(all, ctx.t("search-show-all")))))
}
