//! Reserved and blocked names of the TLDs.

use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Page, Table},
    forms::{Name, Text, form},
    object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::{Mutation, ReleaseLabels, ReservationKind, ReserveLabels};
use registry::{
    auth::Permission,
    tld::{self, LabelEntry, ReservationType},
};

/// The most labels that the page shows for each TLD.
const ROWS: usize = 500;

form! {
    struct ReservationForm {
        name: Name => required(),
        kind: Text => select_words("mark-{}", ["reserved", "blocked", "free-reserved", "free-blocked"]),
        note: Text,
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let tlds = tld::all(&ctx.view)?;
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("kind")),
        Column::new(ctx.t("note")).secondary(),
        Column::new(ctx.t("since-when")).tertiary(),
    ];

    let mut table = Table::new(ctx.t("menu-reserved"), columns);
    let mut truncation_notices = Vec::new();
    for (tld_name, tld) in &tlds {
        for (n, row) in tld::label_entries(&ctx.view, tld.id, String::new())?.enumerate() {
            if n == ROWS {
                let export = operations::command_hint::complete(&format!(
                    "namingo-admin tld export {tld_name} --to {tld_name}"
                ));
                truncation_notices.push(ctx.t_args(
                    "reserved-more",
                    &[
                        ("n", (ROWS as u64).into()),
                        ("zone", tld_name.to_string().into()),
                        ("command", export.into()),
                    ],
                ));
                break;
            }

            let (label, LabelEntry { kind, since, note, .. }) = row?;
            let kind = kind
                .map_or("class", |kind| if kind == ReservationType::Token { "token" } else { kind.as_str() });
            let kind = ctx.t(&format!("mark-{kind}"));
            table.push(vec![
                Cell::from(Inline::Strong(format!("{label}.{tld_name}"))),
                kind.into(),
                Inline::Muted(note).into(),
                ctx.texts.date(since).into(),
            ]);
        }
    }

    let mut card = truncation_notices.into_iter().map(Line::from).fold(Card::untitled(), Card::section);
    card = card.section(table.or_text(ctx.t("reserved-none")));
    let page = Page::new("reserved", ctx.t("menu-reserved")).subtitle(ctx.t("reserved-lede"));
    if !ctx.has_permission(Permission::RulesDraft) {
        return Ok(page.block(card));
    }

    let form = Form::review(ctx, "/reserved", ReservationForm::fields(ctx));
    let mut object = ObjectPage::new(ctx, page.block(card), "/reserved");
    object.primary_form("change", ctx.t("reserved-change"), String::new(), form);
    Ok(object.finish())
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let ReservationForm { name: domain, kind: word, note } = ReservationForm::parse(&ctx)?;
    let (label, tld) = domain.split_once('.').unwrap_or((&domain, ""));
    let name = tld.to_owned();
    let labels = vec![label.to_owned()];
    let kind = match word.trim_start_matches("free-") {
        "reserved" => ReservationKind::Reserved,
        "blocked" => ReservationKind::Blocked,
        _ => return Err(PageError::NotFound),
    };
    let context = ctx.operation_context()?;
    let mut prepared = match word.starts_with("free-") {
        true => ReleaseLabels { name, kind, labels }.prepare(&context).await,
        false => ReserveLabels { name, kind, labels, note: note.clone() }.prepare(&context).await,
    };
    if let Ok(prepared) = &mut prepared {
        prepared.reason = note;
    }
    let dialog =
        Dialog::new(format!("{}: {domain}", ctx.t(&format!("mark-{word}"))), ctx.t("save"), "/reserved");
    preview::show(&ctx, prepared, dialog, Some(page(&ctx)?)).await
}
