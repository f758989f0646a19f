//! The disclosure queue: pending requests, and one request with what staff need to decide. Personal data is shown
//! only for a reason, which the journal records.

use super::letter_form;
use super::request_form::{
    checked_claims, claim_checkboxes, claim_label, claim_labels, decision_reason, legal_basis_label,
    open_document,
};
use crate::{
    components::{
        Alert, Banner, Block, Button, Card, Cell, Column, Field, Form, Inline, Line, Page, Property, Section,
        Severity, Shape, Table,
    },
    forms::{Reason, form},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::domain::unicode,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    row_limit::RowLimit,
};
use operations::disclosure::{ApproveDisclosure, ProposeDisclosure, ShowDisclosure};
use registry::{
    Command, DisclosureId, Freshness, HOUR_MS, Outcome,
    auth::Permission,
    contact,
    disclosure::{
        self, DisclosedFields, DisclosureApplication, DisclosureRequest, DisclosureState,
        DocumentKind as Paper, Requester,
    },
    verification::Claims,
};

const ROWS: usize = 100;
/// Less than a third of the usual time.
const SOON_MS: i64 = 24 * HOUR_MS;

form! {
    struct RevealForm {
        reason: Reason => value("").hint("look-reason-hint"),
    }
}

form! {
    /// It follows the checkboxes of the claims.
    struct DecisionForm {
        reason: Reason => rows(4).hint("desk-reason-hint"),
    }
}

pub fn path(number: DisclosureId) -> String {
    format!("/disclosure/{number}")
}

fn status(ctx: &RequestContext, request: &DisclosureRequest) -> Inline {
    let state = request.state();
    let (severity, shape) = match state {
        DisclosureState::Unconfirmed | DisclosureState::Open => (Severity::Warn, Shape::Ring),
        DisclosureState::Proposed => (Severity::Warn, Shape::Half),
        DisclosureState::Granted => (Severity::Ok, Shape::Dot),
        DisclosureState::Refused | DisclosureState::Public | DisclosureState::NotHeld => {
            (Severity::Idle, Shape::Square)
        }
    };
    Inline::Status(severity, shape, ctx.t(&format!("request-{}-state", state.as_str().replace('_', "-"))))
}

/// The hours that are left, or that it is late.
fn time_left(ctx: &RequestContext, request: &DisclosureRequest) -> Line {
    let Some(due) = request.due() else { return Line::default() };
    let ms = due.0 - ctx.panel.services.backend.now().0;
    if ms <= 0 {
        let late = ctx.t_args("desk-late", &[("n", (-ms / HOUR_MS).into())]);
        return Inline::Status(Severity::Error, Shape::Square, late).into();
    }
    let text = ctx.t_args("desk-left", &[("n", (ms / HOUR_MS).into())]);
    if ms < SOON_MS { Inline::warning(text).into() } else { text.into() }
}

fn requester(ctx: &RequestContext, request: &DisclosureRequest) -> Line {
    let kind = ctx.t(&format!("who-{}", request.requester_kind));
    match &request.requester {
        Requester::Account(name) => Line::from(kind).and(Inline::Muted(name.to_string())),
        Requester::Individual(_) => kind.into(),
        Requester::Letter => Line::from(kind).and(Inline::Muted(ctx.t("letter-by"))),
    }
}

fn table(ctx: &RequestContext, caption: String, all: &[(DisclosureId, DisclosureRequest)]) -> Table {
    let columns = vec![
        Column::key(ctx.t("domain-name")),
        Column::new(ctx.t("desk-time")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("desk-who")).secondary(),
        Column::new(ctx.t("ask-ground")).secondary(),
        Column::new(ctx.t("request-fields")).tertiary(),
    ];

    let row = |(number, request): &(DisclosureId, DisclosureRequest)| {
        let time = match &request.decision {
            Some(answer) => ctx.texts.date_time(answer.at).into(),
            None => time_left(ctx, request),
        };
        let urgent = request.is_urgent.then(|| Inline::Tag(Severity::Error, ctx.t("urgent")));
        vec![
            Cell::from(Line::from(Inline::object_link(path(*number), unicode(&request.name))).and(urgent)),
            time.into(),
            status(ctx, request).into(),
            requester(ctx, request).into(),
            legal_basis_label(ctx, &request.legal_basis).into(),
            claim_labels(ctx, request.fields).into(),
        ]
    };

    Table::new(caption, columns).with_rows(all.iter().map(row))
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let limit = RowLimit::new(ctx, "/disclosure", ROWS);
    let mut waiting = disclosure::list_open(&ctx.view, limit.wanted())?;
    let more_waiting = limit.cut(&mut waiting);

    let limit = RowLimit::new(ctx, "/disclosure", ROWS / 4);
    let mut answered = disclosure::list_decided(&ctx.view, None, limit.wanted())?;
    let more_answered = limit.cut(&mut answered);

    let card = |id, title: &str, none: &str, all: &[(DisclosureId, DisclosureRequest)]| {
        let title = ctx.t(title);
        Card::new(id, title.clone()).section(table(ctx, title, all).or_text(ctx.t(none)))
    };
    let count = ctx.t_args("desk-lede", &[("n", disclosure::count_open(&ctx.view, usize::MAX)?.into())]);
    let enter = Button::new(letter_form::PATH, ctx.t("letter-enter")).icon("plus").primary();
    Ok(Page::new("disclosure", ctx.t("menu-disclosure"))
        .subtitle(count)
        .button(Button::new("/requesters", ctx.t("requesters")).icon("key"))
        .button(crate::routes::can_open(ctx, letter_form::PATH).then_some(enter))
        .block(card("waiting", "desk-waiting", "desk-waiting-none", &waiting).optional_footer(more_waiting))
        .block(
            card("answered", "desk-answered", "desk-answered-none", &answered).optional_footer(more_answered),
        ))
}

fn find(ctx: &RequestContext) -> Result<(DisclosureId, DisclosureRequest), PageError> {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    let found = disclosure::by_number(&ctx.view, number)?.filter(|request| request.received.is_some());
    Ok((number, found.ok_or(PageError::NotFound)?))
}

pub fn show(ctx: &RequestContext) -> Result<Page, PageError> {
    let (number, request) = find(ctx)?;
    page(ctx, number, &request, None)
}

/// Reveals the requester, the justification and the requested data. The journal first records who reads them.
pub async fn reveal(ctx: RequestContext) -> PageResult {
    let (number, request) = find(&ctx)?;
    let reveal = ShowDisclosure { number: number.0, reason: Some(RevealForm::parse(&ctx)?.reason) };
    if let Err(refusal) = ctx.execute(reveal).await? {
        return preview::refused(&ctx, page(&ctx, number, &request, None)?, &refusal);
    }

    // Older data would pass as the data that the user has read.
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    let ctx = RequestContext { view, ..ctx };
    let (_, request) = find(&ctx)?;
    let documents = document_cards(&ctx, &request)?;
    let noted = Alert::new(Severity::Info, ctx.t("look-noted"));
    Ok(page(&ctx, number, &request, Some(documents))?.alert(noted).into())
}

/// What staff read to decide: the application, and only those fields of the registrant that could be disclosed.
fn document_cards(ctx: &RequestContext, request: &DisclosureRequest) -> Result<[Card; 2], PageError> {
    let repository = ctx.panel.repository(&ctx.view)?;
    let documents = &request.documents;
    let application: Option<DisclosureApplication> =
        open_document(ctx, request, Paper::Application, documents.application.as_ref())?;
    let objection: Option<String> =
        open_document(ctx, request, Paper::Objection, documents.objection.as_ref())?;

    let application = application.unwrap_or_default();
    let mut properties = vec![Property::new(ctx.t("desk-requester-name"), application.name)];
    if !application.email.is_empty() {
        properties.push(Property::new(ctx.t("email"), application.email));
    }
    properties.push(Property::new(ctx.t("desk-requester-reason"), application.reason));
    properties.extend(objection.map(|text| Property::new(ctx.t("desk-objection"), text).starts_group()));

    // After a decision, staff see only what they must put into the answer to a letter.
    let mut fields: DisclosedFields =
        open_document(ctx, request, Paper::Data, request.copy_for_staff())?.unwrap_or_default();
    if let Some((_, registrant)) =
        disclosure::find_registrant(&ctx.view, &request.name)?.filter(|_| request.decision.is_none())
    {
        let all =
            contact::open(&ctx.panel.services.keys, &repository, &registrant.handle, &registrant.sealed)?;
        fields = disclosure::extract(&all, request.allowed_fields());
    }
    let property =
        |(claim, lines): (_, Vec<String>)| Property::new(claim_label(ctx, claim), lines.join("; "));
    let data: Vec<Property> = fields.into_iter().map(property).collect();

    let data_card = Card::new("data", ctx.t("desk-data")).hint(ctx.t("desk-data-hint"));
    let data_card = if data.is_empty() {
        data_card.section(Line::from(ctx.t("nothing")))
    } else {
        data_card.section(Section::Properties(data))
    };
    Ok([Card::new("petition", ctx.t("desk-petition")).section(Section::Properties(properties)), data_card])
}

fn page(
    ctx: &RequestContext,
    number: DisclosureId,
    request: &DisclosureRequest,
    documents: Option<[Card; 2]>,
) -> Result<Page, PageError> {
    let mut page = Page::new("disclosure", unicode(&request.name))
        .breadcrumb("/disclosure", ctx.t("menu-disclosure"))
        .status(status(ctx, request));
    if let Some(due) = request.due().filter(|_| request.decision.is_none()) {
        let title = ctx.t_args("banner-disclosure", &[("date", ctx.texts.date_time(due).into())]);
        let objection =
            request.objection_deadline(ctx.state_time()).map(|until| objection_notice(ctx, until));
        let text = objection.map_or_else(|| time_left(ctx, request), Line::from);
        page = page.banner(Banner::new(Severity::Warn, title, text));
    }

    if request.has_registrant_changed() {
        page = page.alert(Alert::new(Severity::Warn, ctx.t("desk-registrant-changed")));
    }
    if request.is_letter() && request.decision.is_some() {
        let text = match request.collectable_until() {
            Some(until) => {
                ctx.t_args("letter-answer-granted", &[("time", ctx.texts.date_time(until).into())])
            }
            None => ctx.t("letter-answer"),
        };
        page = page.banner(Banner::new(Severity::Info, ctx.t("letter-answer-title"), text));
    }

    let details = Section::Properties(request_properties(ctx, request)?);
    let page = page.block(Card::new("request", ctx.t("details")).section(details));
    let mut object = ObjectPage::new(ctx, page, path(number));
    if request.decision.is_none() && request.objection_deadline(ctx.panel.services.backend.now()).is_none() {
        add_decision_forms(ctx, &mut object, number, request);
    }

    if let Some(cards) = documents {
        object.page.blocks.extend(cards.map(Block::Card));
    } else if ctx.has_permission(Permission::DisclosurePropose) {
        let form = Form::new(format!("{}/look", path(number)), RevealForm::fields(ctx), ctx.t("look-button"));
        object.secondary_form("look", ctx.t("look-button"), String::new(), form);
    }
    Ok(object.finish())
}

fn request_properties(ctx: &RequestContext, request: &DisclosureRequest) -> Result<Vec<Property>, PageError> {
    let minute = |at| ctx.texts.date_time(at);
    let mut properties = vec![
        Property::new(ctx.t("desk-who"), requester(ctx, request)),
        Property::new(ctx.t("ask-ground"), legal_basis_label(ctx, &request.legal_basis)),
        Property::new(ctx.t("request-fields"), claim_labels(ctx, request.fields)),
        Property::new(ctx.t("desk-allowed"), claim_labels(ctx, request.allowed_fields())),
    ];
    if let Some(terms) = &request.terms {
        let users = ctx.t_args("desk-people", &[("n", i64::from(terms.people).into())]);
        properties.push(Property::new(ctx.t("desk-decides"), users));
        properties.push(Property::new(ctx.t("desk-holder"), ctx.t(&format!("tell-{}", terms.tell.as_str()))));
    }
    let marks = [(request.is_urgent, "urgent-text"), (request.wants_secrecy, "quiet-text")];
    properties.extend(
        marks.into_iter().filter(|(is, _)| *is).map(|(_, id)| Property::new(ctx.t("note"), ctx.t(id))),
    );

    properties
        .extend(request.received.map(|at| Property::new(ctx.t("desk-received"), minute(at)).starts_group()));
    properties.extend(request.due().map(|at| Property::new(ctx.t("answer-until"), minute(at))));
    if let Some(until) = request.objection_deadline(ctx.panel.services.backend.now()) {
        properties.push(Property::new(ctx.t("desk-heard"), minute(until)));
    }

    if let Some(proposal) = &request.proposal {
        let line =
            Line::from(decision_label(ctx, proposal.fields)).and(Inline::Muted(proposal.by.to_string()));
        properties.push(Property::new(ctx.t("desk-proposed"), line));

        // The requester will get this text, so it is part of what the second user approves.
        if request.decision.is_none() && ctx.has_permission(Permission::DisclosureApprove) {
            let reason: Option<String> =
                open_document(ctx, request, Paper::Reason, request.documents.reason.as_ref())?;
            properties.extend(reason.map(|text| Property::new(ctx.t("reason"), text)));
        }
    }

    if let Some(answer) = &request.decision {
        properties.push(Property::new(ctx.t("desk-answered-on"), minute(answer.at)).starts_group());
        properties.push(Property::new(ctx.t("request-given"), claim_labels(ctx, answer.fields)));
        let by = if answer.deciders.is_empty() { ctx.t("desk-by-rule") } else { answer.deciders.join(", ") };
        properties.push(Property::new(ctx.t("decided-by"), by));
        properties.extend(answer.notify_at.map(|at| Property::new(ctx.t("desk-holder-knows"), minute(at))));
        properties.extend(request.collected.map(|at| Property::new(ctx.t("desk-read"), minute(at))));
        if ctx.has_permission(Permission::DisclosurePropose) {
            properties
                .extend(decision_reason(ctx, request)?.map(|text| Property::new(ctx.t("reason"), text)));
        }
    }
    Ok(properties)
}

fn add_decision_forms(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    number: DisclosureId,
    request: &DisclosureRequest,
) {
    let form = |word: &str, fields: Vec<Field>| Form::review(ctx, format!("{}/{word}", path(number)), fields);

    // A user can't approve their own proposal.
    let is_self = |name: &str| ctx.current_user.as_ref().is_some_and(|who| who.user.name == name);
    if let Some(proposal) = request.proposal.as_ref().filter(|proposal| !is_self(&proposal.by))
        && ctx.has_permission(Permission::DisclosureApprove)
    {
        let text = decision_title(ctx, request, proposal.fields);
        object.primary_form("approve", ctx.t("desk-approve"), text, form("approve", Vec::new()));
    }

    if ctx.has_permission(Permission::DisclosurePropose) {
        let claims = claim_checkboxes(ctx, request.allowed_fields());
        let form = form("propose", claims.chain(DecisionForm::fields(ctx)).collect());
        match request.proposal {
            None => object.primary_form("propose", ctx.t("desk-decide"), ctx.t("desk-propose-hint"), form),
            Some(_) => object.form("propose", ctx.t("desk-decide-again"), ctx.t("desk-propose-hint"), form),
        }
    }
}

pub async fn propose(ctx: RequestContext) -> PageResult {
    let (number, request) = find(&ctx)?;
    let disclosed = checked_claims(&ctx);
    let DecisionForm { reason } = DecisionForm::parse(&ctx)?;
    if reason.is_empty() || reason.chars().count() > disclosure::REASON_MAX {
        return Err(page(&ctx, number, &request, None)?.error_at("reason", ctx.t("desk-reason-missing")));
    }
    let fields = disclosed.iter().map(|claim| claim.to_string()).collect();
    let proposal = ProposeDisclosure { number: number.0, fields, reason };
    preview::propose(&ctx, proposal, decision_dialog(&ctx, number, &request, disclosed), None).await
}

pub async fn approve(ctx: RequestContext) -> PageResult {
    let (number, request) = find(&ctx)?;
    let Some(proposal) = &request.proposal else { return Err(PageError::NotFound) };
    let approval = ApproveDisclosure { number: number.0, proposal: proposal.at.0 };
    preview::propose(&ctx, approval, decision_dialog(&ctx, number, &request, proposal.fields), None).await
}

/// What the review of a decision adds: that a second user must approve it, and the reason that the requester gets.
/// `outcome` is that of the command's dry run.
pub fn review_blocks(
    ctx: &RequestContext,
    command: &Command,
    outcome: &Outcome,
) -> Result<Vec<Block>, PageError> {
    let (number, proposed) = match command {
        Command::DisclosureEnter(it) => return letter_form::review_blocks(ctx, it, outcome),
        Command::DisclosurePropose(it) => (it.number, Some(&it.reason)),
        Command::DisclosureApprove(it) => (it.number, None),
        _ => return Ok(Vec::new()),
    };
    let request = disclosure::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;

    let mut blocks: Vec<Block> = Vec::new();
    if proposed.is_some() && request.requires_approval() {
        blocks.push(Alert::new(Severity::Info, ctx.t("desk-awaits-colleague")).into());
    }
    let sealed = proposed.or(request.documents.reason.as_ref());
    if let Some(reason) = open_document::<String>(ctx, &request, Paper::Reason, sealed)? {
        let card = Card::new("decision-reason", ctx.t("reason")).hint(ctx.t("desk-reason-hint"));
        blocks.push(card.section(Line::from(reason)).into());
    }
    Ok(blocks)
}

fn decision_dialog(
    ctx: &RequestContext,
    number: DisclosureId,
    request: &DisclosureRequest,
    disclosed: Claims,
) -> Dialog {
    Dialog::new(decision_title(ctx, request, disclosed), ctx.t("desk-confirm"), path(number))
        .destructive(disclosed.is_empty())
}

fn decision_label(ctx: &RequestContext, disclosed: Claims) -> String {
    if disclosed.is_empty() { ctx.t("desk-refuse") } else { claim_labels(ctx, disclosed) }
}

fn decision_title(ctx: &RequestContext, request: &DisclosureRequest, disclosed: Claims) -> String {
    let name = unicode(&request.name);
    match disclosed.is_empty() {
        true => ctx.t_args("desk-refuse-title", &[("name", name.into())]),
        false => ctx.t_args(
            "desk-give-title",
            &[("name", name.into()), ("fields", claim_labels(ctx, disclosed).into())],
        ),
    }
}

/// The requests that this user can decide now. While the registrant may object, nobody can.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !crate::routes::can_open(ctx, "/disclosure") {
        return Ok(());
    }
    let name = ctx.current_user()?.user.name.as_str();
    let mut open = disclosure::list_open(&ctx.view, COUNTED_MAX)?;
    open.retain(|(_, request)| match &request.proposal {
        _ if request.objection_deadline(ctx.state_time()).is_some() => false,
        Some(proposal) => &*proposal.by != name && ctx.has_permission(Permission::DisclosureApprove),
        None => ctx.has_permission(Permission::DisclosurePropose),
    });
    for (key, is_proposed) in [("disclosure", false), ("disclosure-approval", true)] {
        let kind = TaskKind { key, icon: "eye", tab: "disclosure", list: "/disclosure" };
        let all = open.iter().filter(|(_, request)| request.proposal.is_some() == is_proposed);
        inbox.add(kind, all.filter_map(|it| Some((Due::At(it.1.due()?), it))), |(number, request)| {
            let fields = request.proposal.as_ref().map_or(request.fields, |proposal| proposal.fields);
            let label = if is_proposed { decision_label(ctx, fields) } else { claim_labels(ctx, fields) };
            let details = format!(
                "{} · {label}",
                ctx.t_args("inbox-request", &[("number", number.to_string().into())])
            );
            Ok(Task::new(unicode(&request.name), path(*number), details))
        })?;
    }
    Ok(())
}

/// The requests to which the registrant may still object, and those that the user has passed to a colleague.
pub fn waiting(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !crate::routes::can_open(ctx, "/disclosure") || !ctx.has_permission(Permission::DisclosurePropose) {
        return Ok(());
    }
    let name = ctx.current_user()?.user.name.as_str();
    let mut all = Vec::new();
    for (number, request) in disclosure::list_open(&ctx.view, COUNTED_MAX)? {
        let details = match request.objection_deadline(ctx.state_time()) {
            Some(until) => objection_notice(ctx, until),
            None if request.proposal.as_ref().is_some_and(|it| &*it.by == name) => {
                ctx.t("desk-awaits-colleague")
            }
            None => continue,
        };
        let task = Task::new(unicode(&request.name), path(number), details);
        all.extend(request.due().map(|due| (Due::At(due), task)));
    }
    inbox.add(TaskKind { key: "undecided", icon: "eye", tab: "waiting", list: "/disclosure" }, all, Ok)
}

fn objection_notice(ctx: &RequestContext, until: registry::Timestamp) -> String {
    ctx.t_args("desk-awaits-registrant", &[("date", ctx.texts.date_time(until).into())])
}
