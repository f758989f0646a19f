//! The page of a case, for staff and for its registrars.

use super::{
    attachments,
    forms::{ChoiceForm, DOMAIN_ACTIONS},
    label, list, may_act, number, path, status, subpage, title,
};
use crate::{
    components::{
        Banner, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity,
        Table, TimelineItem,
    },
    forms::{Lines, Text, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::{auth::approvals, domain},
    request_context::RequestContext,
    review::preview,
};
use operations::{
    Query,
    cases::{
        AddCaseNote, AnswerCase, CaseDomainView, CaseEntryView, CaseStepKind, DomainCaseDetails,
        ShowDomainCase,
    },
};
use registry::{
    Timestamp,
    auth::{Permission, approval},
    cases::{CaseState, Category},
    types::idn,
};

form! {
    /// `kind` is `note` or `answer`.
    struct CommentForm(ctx, kind: &str) {
        text: Text => label(label(ctx, kind, "text")).rows(4).hint_text(label(ctx, kind, "hint")).required(),
        urls: Lines = "abuse-urls" => hint("abuse-note-urls-hint").only_if(ctx.is_staff()),
    }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx).await?.into())
}

/// Staff add a note, and registrars answer.
pub async fn comment(ctx: RequestContext) -> PageResult {
    let number = number(&ctx)?;
    let form = page(&ctx).await?;
    let CommentForm { text, urls } = CommentForm::parse(&ctx)?;
    if ctx.is_staff() {
        let note = AddCaseNote { number, text: Some(text), urls };
        return preview::execute(&ctx, note, &path(number), form).await;
    }
    preview::execute(&ctx, AnswerCase { number, text }, &path(number), form).await
}

async fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let number = number(ctx)?;
    let details = ShowDomainCase { number }.run(&ctx.operation_context()?).await?;
    let case = &details.case;
    let is_open = case.outcome.is_none();
    let acts = is_open && may_act(ctx);

    let page = subpage(ctx, title(ctx, number))
        .status(status(ctx, case))
        .subtitle(label(ctx, "category", case.category.as_str()))
        .banner(banner(ctx, &details)?);

    let mut object = ObjectPage::new(ctx, page, path(number));
    let kind = if ctx.is_staff() { "note" } else { "answer" };
    let action = format!("{}/comment", path(number));
    let form = Form::new(action, CommentForm::fields(ctx, kind), label(ctx, kind, "button"));
    let form = Form { id: "comment-form", ..form };
    if acts {
        object.secondary_form("comment", label(ctx, kind, "title"), String::new(), form);
        object.page = with_actions(ctx, object.page, &details)?;
    } else if is_open && !ctx.is_staff() && ctx.has_permission(Permission::DomainWrite) {
        object.primary_form("comment", label(ctx, kind, "title"), String::new(), form);
    }

    let mut left: Vec<Block> = vec![domains_card(ctx, &details, acts).into()];
    if !details.urls.is_empty() {
        let urls = details.urls.iter().map(|url| Line::from(Inline::Code(url.clone()))).collect();
        left.push(
            Card::new("urls", ctx.t("abuse-urls"))
                .hint(ctx.t("abuse-urls-hint"))
                .section(Section::Paragraphs(urls))
                .into(),
        );
    }
    left.extend(attachments::card(ctx, &details, acts).map(Block::from));
    left.push(history_card(ctx, &details.history).into());

    let facts = Card::new("details", ctx.t("abuse-details")).section(properties(ctx, &details));
    object.overview(left, vec![facts]);
    Ok(object.finish())
}

/// The usual next step is the primary action, and the others are in the menu.
fn with_actions(
    ctx: &RequestContext,
    mut page: Page,
    details: &DomainCaseDetails,
) -> Result<Page, PageError> {
    let case = &details.case;
    let is_possible = |word: &str| {
        let is_repeatable = !matches!(word, "hold" | "lock" | "delete");
        details
            .domains
            .iter()
            .any(|it| it.is_registered && (is_repeatable || it.measures.iter().all(|taken| taken != word)))
    };

    let next = match case.state.known() {
        Some(CaseState::New) if case.category.known().is_some_and(Category::is_abuse) => "refer",
        Some(CaseState::New) => "lock",
        Some(CaseState::Referred | CaseState::Unanswered) => "hold",
        _ => "close",
    };
    let next = if is_possible(next) { next } else { "close" };
    for word in
        DOMAIN_ACTIONS.into_iter().filter(|word| is_possible(word)).chain(["add", "deadline", "close"])
    {
        let button = Button::new(format!("{}/act?do={word}", path(case.number)), label(ctx, "do", word));
        page = match word {
            _ if word == next => page.button(button.primary()),
            "lift" if super::forms::liftable(ctx, case.number)?.is_empty() => page,
            "hold" | "redirect" | "transfer" | "delete" => page.more(button.destructive()),
            _ => page.more(button),
        };
    }
    Ok(page)
}

/// What the case waits for: an approval, or else whoever has the deadline.
fn banner(ctx: &RequestContext, details: &DomainCaseDetails) -> Result<Option<Banner>, PageError> {
    let case = &details.case;
    let object = format!("case {}", case.number);
    let pending = if ctx.is_staff() { approval::pending(&ctx.view, ctx.state_time())? } else { Vec::new() };
    if let Some((number, waiting)) = pending.iter().find(|(_, it)| it.object == object) {
        let banner =
            Banner::new(Severity::Info, ctx.t("abuse-banner-approval"), approvals::title(ctx, waiting));
        return Ok(Some(banner.button(Button::new(format!("/approvals/{number}"), ctx.t("abuse-review")))));
    }

    Ok(case.due.map(|due| {
        let id = if case.state == CaseState::Referred { "abuse-banner-answer" } else { "abuse-banner-act" };
        let severity = if due.0 <= ctx.state_time() { Severity::Error } else { Severity::Warn };
        let when = ctx.texts.relative_time(ctx.state_time(), due.0);
        let title = ctx.t_args(id, &[("time", ctx.texts.date_time(due.0).into())]);
        Banner::new(severity, title, ctx.t_args("abuse-banner-due", &[("when", when.into())]))
    }))
}

fn properties(ctx: &RequestContext, details: &DomainCaseDetails) -> Section {
    let case = &details.case;
    let time = |at: Timestamp| Line::from(ctx.texts.date_time(at));
    let text = |text: String| Some(text).filter(|text| !text.is_empty()).map(Line::from);
    let all = [
        ("abuse-source", Some(list::source(ctx, case))),
        ("abuse-reference", text(case.reference.clone())),
        ("abuse-reporter", details.reporter.clone().map(Line::from)),
        ("abuse-received", Some(time(case.received.0))),
        (
            if case.state == CaseState::Referred { "abuse-answer-due" } else { "abuse-due" },
            case.due.map(|due| time(due.0)),
        ),
        ("abuse-awaited", text(details.awaited.join(", ")).filter(|_| ctx.is_staff())),
        ("abuse-outcome", case.outcome.as_ref().map(|it| Line::from(label(ctx, "outcome", it.as_str())))),
    ];
    Section::Properties(
        all.into_iter().filter_map(|(id, line)| Some(Property::new(ctx.t(id), line?))).collect(),
    )
}

fn domains_card(ctx: &RequestContext, details: &DomainCaseDetails, acts: bool) -> Card {
    let picks = acts && details.domains.len() > 1;
    let mut columns = vec![
        Column::key(ctx.t("abuse-domain")),
        Column::new(ctx.t("abuse-registrar")).secondary(),
        Column::new(ctx.t("abuse-measures")),
        Column::new("DNS".to_owned()),
    ];
    columns.extend(picks.then(|| Column::new(ctx.t("abuse-select")).narrow()));

    let row = |it: &CaseDomainView| {
        let name = idn::unicode_name(&it.name).into_owned();
        let measures =
            it.measures.iter().map(|word| label(ctx, "measure", word)).collect::<Vec<_>>().join(", ");
        let (name, measures) = match it.is_registered {
            true => (Cell::from(Inline::object_link(domain::path(&it.name), name)), Cell::from(measures)),
            false => (name.into(), Inline::Muted(ctx.t("abuse-purged")).into()),
        };
        let dns = it
            .state
            .as_ref()
            .and_then(|state| Some(domain::dns_status(ctx, state.dns.known()?, state.is_zone_paused)));
        let mut cells = vec![
            name,
            crate::pages::registrar_link(ctx, &it.registrar).into(),
            measures,
            Line::from(dns).into(),
        ];
        let pick = Inline::Checkbox {
            form: "measure",
            name: "pick",
            value: it.name.clone(),
            label: None,
            is_checked: false,
        };
        cells.extend(picks.then(|| pick.into()));
        cells
    };

    let table = Table::new(ctx.t("abuse-domains"), columns).with_rows(details.domains.iter().map(row));
    let card = Card::new("domains", ctx.t("abuse-domains")).section(table);
    if !picks {
        return card;
    }

    let action = format!("{}/choose", path(details.case.number));
    let form = Form::new(action, ChoiceForm::fields(ctx), ctx.t("abuse-continue"));
    card.section(Form { id: "measure", ..form.hint(ctx.t("abuse-select-hint")) })
}

fn history_card(ctx: &RequestContext, history: &[CaseEntryView]) -> Card {
    let mut lines = Vec::new();
    for entry in history {
        let detail = match (entry.step.known(), entry.detail.as_deref()) {
            (_, None) | (Some(CaseStepKind::Merged | CaseStepKind::MergedInto), _) => String::new(),
            (Some(CaseStepKind::Deadline), Some(due)) => {
                Timestamp::parse(due).map(|at| ctx.texts.date_time(at)).unwrap_or_default()
            }
            (Some(CaseStepKind::Closed), Some(word)) => label(ctx, "outcome", word),
            (_, Some(word)) => label(ctx, "measure", word),
        };
        let what = ctx.t_args(&format!("abuse-step-{}", entry.step), &[("detail", detail.into())]);
        let count = entry.domains.map(|n| ctx.t_args("abuse-domain-count", &[("n", u64::from(n).into())]));
        let told = entry.notified.iter().map(|word| label(ctx, "told", word));
        let about: Vec<String> = count.into_iter().chain(entry.by.clone()).chain(told).collect();
        let other = entry
            .detail
            .as_ref()
            .filter(|_| matches!(entry.step.known(), Some(CaseStepKind::Merged | CaseStepKind::MergedInto)))
            .and_then(|it| it.parse::<u64>().ok());
        lines.push(TimelineItem {
            icon: if entry.step == CaseStepKind::Measure { "shield" } else { "flag" },
            title: Line::from(what).and(other.map(|number| Inline::link(path(number), title(ctx, number)))),
            details: about.join(" · "),
            quote: entry.text.clone(),
            time: ctx.texts.date_time(entry.at.0),
            ..TimelineItem::default()
        });
    }
    Card::new("history", ctx.t("abuse-history")).section(Section::Timeline(lines))
}
