//! Cases about abuse, court orders and disputes: the queue of staff, and what registrars and the public see of them.

pub mod attachments;
pub mod bulk;
pub mod domain_card;
pub mod forms;
pub mod list;
pub mod report_form;
pub mod review;
pub mod show;
pub mod statistics;

use crate::{
    components::{Inline, Page, Severity, Shape},
    forms::{Choices, FieldBuilder, FieldType, Options, Parsed},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    page_error::PageError,
    request_context::{Params, RequestContext},
};
use operations::cases::DomainCaseView;
use registry::{
    Timestamp,
    auth::Permission,
    cases::{self, CaseQueue, CaseState, Category, DomainCase},
};

pub fn path(number: u64) -> String {
    format!("/cases/{number}")
}

fn number(ctx: &RequestContext) -> Result<u64, PageError> {
    ctx.path.get("id").parse().map_err(|_| PageError::NotFound)
}

pub fn title(ctx: &RequestContext, number: u64) -> String {
    ctx.t_args("abuse-case", &[("number", number.to_string().into())])
}

/// The label of a stable word, such as a category or a measure.
pub fn label(ctx: &RequestContext, kind: &str, word: &str) -> String {
    ctx.t(&format!("abuse-{kind}-{word}"))
}

fn categories(ctx: &RequestContext, is_offered: fn(Category) -> bool) -> Options {
    let words = Category::ALL.iter().copied().filter(|it| is_offered(*it)).map(Category::as_str);
    words.map(|word| (word.to_owned(), label(ctx, "category", word))).collect()
}

/// The field that says who is told. Nobody is checked at first: a court may forbid telling the registrant.
pub enum Audience {}

impl FieldType for Audience {
    type Value = Vec<String>;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        let boxes = Choices::widget(field).select_words("abuse-notify-{}", operations::cases::CASE_AUDIENCE);
        boxes.hint("abuse-notify-hint")
    }

    fn parse(form: &Params, name: &str) -> Parsed<Vec<String>> {
        Choices::parse(form, name)
    }
}

/// An empty page below the list of cases.
fn subpage(ctx: &RequestContext, title: String) -> Page {
    Page::new("cases", title).breadcrumb("/cases", ctx.t("menu-cases"))
}

fn may_act(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(Permission::DomainHold)
}

fn status(ctx: &RequestContext, case: &DomainCaseView) -> Inline {
    let text = label(ctx, "state", case.state.as_str());
    let is_late = case.due.is_some_and(|due| due.0 <= ctx.state_time());
    match case.state.known() {
        Some(CaseState::Closed) => Inline::Status(Severity::Idle, Shape::Ring, text),
        _ if is_late => Inline::Status(Severity::Error, Shape::Square, ctx.t("abuse-overdue")),
        Some(CaseState::Referred) if ctx.is_staff() => Inline::Status(Severity::Neutral, Shape::Half, text),
        Some(CaseState::Referred) => Inline::warning(ctx.t("abuse-answer-needed")),
        Some(CaseState::Actioned) => Inline::ok(text),
        Some(CaseState::Answered) if !ctx.is_staff() => Inline::ok(text),
        _ => Inline::warning(text),
    }
}

/// The first domain of a case that the user may see.
pub fn visible_domain(ctx: &RequestContext, case: &DomainCase) -> Option<String> {
    let own = ctx.registrar();
    let found =
        case.domains.iter().find(|it| own.is_none_or(|own| it.sponsor == own && !it.taken.is_empty()));
    found.map(|it| super::domain::unicode(&it.name))
}

/// The cases that wait for this user's side.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let review = TaskKind { key: "case", icon: "flag", tab: "cases", list: "/cases?queue=staff" };
    let (queue, kind) = match ctx.registrar() {
        _ if !ctx.has_permission(Permission::DomainRead) => return Ok(()),
        None if may_act(ctx) => (CaseQueue::Staff, review),
        Some(_) if ctx.has_permission(Permission::DomainWrite) => {
            (CaseQueue::Registrars, TaskKind { key: "referral", list: "/cases?queue=registrars", ..review })
        }
        _ => return Ok(()),
    };
    add_queue(ctx, inbox, queue, kind)
}

/// The cases that staff have referred to registrars.
pub fn waiting(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !may_act(ctx) || !ctx.has_permission(Permission::DomainRead) {
        return Ok(());
    }
    let kind = TaskKind { key: "referred", icon: "flag", tab: "waiting", list: "/cases?queue=registrars" };
    add_queue(ctx, inbox, CaseQueue::Registrars, kind)
}

fn add_queue(
    ctx: &RequestContext,
    inbox: &mut Inbox<'_>,
    queue: CaseQueue,
    kind: TaskKind,
) -> Result<(), PageError> {
    let mut all = Vec::new();
    for item in cases::queued(&ctx.view, queue) {
        let (due, number) = item?;
        if let Some(own) = ctx.registrar()
            && !cases::by_number(&ctx.view, number)?.is_some_and(|case| case.awaited.contains(&own))
        {
            continue;
        }
        all.push((if due == Timestamp::LAST { Due::Anytime } else { Due::At(due) }, number));
        if all.len() == COUNTED_MAX {
            break;
        }
    }
    inbox.add(kind, all, |number| {
        let case = cases::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;
        let details = format!("{} · {}", title(ctx, number), label(ctx, "category", case.category.as_str()));
        Ok(Task::new(
            visible_domain(ctx, &case).unwrap_or_else(|| format!("#{number}")),
            path(number),
            details,
        ))
    })
}
