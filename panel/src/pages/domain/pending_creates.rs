//! Domains that wait for the approval of staff, and the forms that decide about them.

use crate::{
    components::{
        Alert, Button, Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity, Table,
    },
    forms::{Text, form},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, registrar_link},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes,
};
use operations::{
    Query,
    contact::RevealContact,
    domain::{
        ApproveCreate, ListPendingCreates, PENDING_CREATES_LISTED_MAX, PendingCreateView, RejectCreate,
    },
};
use registry::{
    DomainName,
    auth::Permission,
    contact::{self, Contact, ContactData},
    domain::{self, Domain},
    tld,
    types::idn,
};

const PATH: &str = "/pending-creates";

form! {
    struct DecisionForm(ctx, approve: bool, reviewed: &str) {
        roid: Text => hidden(reviewed),
        reason: Text => hint("pending-create-reason")
            .with(|field| if approve { field } else { field.required() }),
    }
}

/// Whether any TLD needs approvals, or any domain still waits for one.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    tld::any_policy(&ctx.view, |policy| policy.pending_create_days > 0).unwrap_or(false)
        || domain::pending_creates(&ctx.view).next().is_some()
}

/// The buttons on the page of a domain that waits.
pub fn buttons(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Vec<Button> {
    if domain.pending_create().is_none() || !may_decide(ctx) {
        return Vec::new();
    }
    let button =
        |word: &str| Button::new(format!("{PATH}/{name}/{word}"), ctx.t(&format!("pending-create-{word}")));
    vec![button("approve").icon("checks").primary(), button("reject").icon("flag")]
}

fn may_decide(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(Permission::DomainWrite)
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let pending = ListPendingCreates::default().run(&ctx.operation_context()?).await?;
    let mut columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("pending-create-registrant")),
        Column::new(ctx.t("registrar")).secondary(),
        Column::new(ctx.t("pending-create-deadline")),
    ];
    columns.extend(may_decide(&ctx).then(|| Column::new(ctx.t("pending-create-decision"))));
    let title = ctx.t("menu-pending-creates");
    let card = Card::new("pending", ctx.t("pending-create-waiting")).hint(ctx.t("pending-create-hint"));
    let table = Table::new(title.clone(), columns).with_rows(pending.iter().map(|it| row(&ctx, it)));
    let mut card = card.section(table.or_text(ctx.t("pending-create-none")));
    if pending.len() == PENDING_CREATES_LISTED_MAX {
        card = card.footer(ctx.t("list-cut"));
    }
    Ok(Page::new("pending-creates", title).block(card).into())
}

fn row(ctx: &RequestContext, pending: &PendingCreateView) -> Vec<Cell> {
    let name = &pending.name;
    let deadline = pending.deadline.0;
    let registrant = match &pending.registrant {
        Some(handle) => Inline::link(pages::contact::path(handle), handle.as_str()),
        None => Inline::Muted("–".into()),
    };
    let mut cells = vec![
        Cell::from(Inline::object_link(pages::domain::path(name), idn::unicode_name(name))),
        registrant.into(),
        registrar_link(ctx, &pending.registrar).into(),
        Line::from(ctx.texts.date_time(deadline))
            .and(Inline::Muted(ctx.texts.relative_time(ctx.state_time(), deadline)))
            .into(),
    ];
    let action = |word: &str| {
        Inline::button(format!("{PATH}/{name}/{word}"), ctx.t(&format!("pending-create-{word}")))
    };
    cells.extend(may_decide(ctx).then(|| Cell::from(Line::from(action("approve")).and(action("reject")))));
    cells
}

/// The domain in the path, and what the path asks for.
struct Decision {
    name: DomainName,
    approve: bool,
}

impl Decision {
    fn from_path(ctx: &RequestContext) -> Result<Decision, PageError> {
        let name = idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?;
        match ctx.path.get("act") {
            word @ ("approve" | "reject") if domain::by_name(&ctx.view, &name)?.is_some() => {
                Ok(Decision { name, approve: word == "approve" })
            }
            _ => Err(PageError::NotFound),
        }
    }

    /// The registrant of the domain, while it waits.
    fn applicant(&self, ctx: &RequestContext) -> Result<Option<Contact>, PageError> {
        let waiting = domain::by_name(&ctx.view, &self.name)?.filter(|it| it.pending_create().is_some());
        let id = waiting.and_then(|it| it.registrant);
        Ok(id.map(|id| contact::load_linked(&ctx.view, id)).transpose()?)
    }

    /// The form carries it, so that a decision holds only for the applicant on its page.
    fn roid(&self, ctx: &RequestContext) -> Result<String, PageError> {
        let found = domain::by_name(&ctx.view, &self.name)?.ok_or(PageError::NotFound)?;
        let tld = tld::for_domain(&ctx.view, &self.name)?;
        Ok(domain::roid(&found, &tld))
    }

    fn word(&self) -> &'static str {
        if self.approve { "approve" } else { "reject" }
    }

    fn path(&self) -> String {
        format!("{PATH}/{}/{}", self.name, self.word())
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    page_with(ctx, None)
}

fn page_with(ctx: &RequestContext, applicant: Option<&ContactData>) -> Result<Page, PageError> {
    let decision = Decision::from_path(ctx)?;
    let word = decision.word();
    let name = pages::domain::unicode(&decision.name);
    let title = ctx.t_args(&format!("pending-create-{word}-title"), &[("name", name.into())]);
    let form =
        Form::review(ctx, decision.path(), DecisionForm::fields(ctx, decision.approve, &decision.roid(ctx)?))
            .hint(ctx.t(&format!("pending-create-{word}-hint")))
            .back(ctx, PATH);
    let mut page = Page::new("pending-creates", title).breadcrumb(PATH, ctx.t("menu-pending-creates"));
    page.blocks.extend(applicant_card(ctx, &decision, applicant)?.map(Into::into));
    Ok(page.form(form))
}

/// Personal data is shown only on request, because the journal records who reads it.
fn applicant_card(
    ctx: &RequestContext,
    decision: &Decision,
    data: Option<&ContactData>,
) -> Result<Option<Card>, PageError> {
    let Some(applicant) = decision.applicant(ctx)? else { return Ok(None) };
    let handle = Inline::link(pages::contact::path(&applicant.handle), applicant.handle.as_str());
    let mut properties = vec![Property::new(ctx.t("pending-create-registrant"), handle)];
    match data {
        Some(data) => properties.extend(pages::contact::data_properties(ctx, data)),
        None => {
            properties.push(Property::new(ctx.t("public-part"), pages::contact::public_summary(&applicant)));
        }
    }

    let card =
        Card::new("applicant", ctx.t("pending-create-applicant")).section(Section::Properties(properties));
    if data.is_some() || !ctx.has_permission(Permission::ContactReveal) {
        return Ok(Some(card));
    }
    Ok(Some(card.section(Form::new(
        format!("{}/applicant", decision.path()),
        Vec::new(),
        ctx.t("look-button"),
    ))))
}

pub async fn reveal_applicant(ctx: RequestContext) -> PageResult {
    let decision = Decision::from_path(&ctx)?;
    let applicant = decision.applicant(&ctx)?.ok_or(PageError::NotFound)?;
    let data = pages::contact::unseal(&ctx, &applicant)?;
    let reason = format!("decision about the registration of {}", decision.name);
    ctx.execute(RevealContact { handle: applicant.handle, reason }).await??;
    Ok(page_with(&ctx, Some(&data))?.alert(Alert::new(Severity::Info, ctx.t("look-noted"))).into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let decision = Decision::from_path(&ctx)?;
    let name = decision.name.to_string();
    let page = page(&ctx)?;
    let DecisionForm { roid, reason } = DecisionForm::parse(&ctx)?;
    let roid = Some(roid).filter(|roid| !roid.is_empty());
    let button = ctx.t(&format!("pending-create-{}", decision.word()));
    let dialog =
        Dialog::new(page.title.clone(), button, PATH).back(decision.path()).destructive(!decision.approve);
    match decision.approve {
        true => preview::propose(&ctx, ApproveCreate { name, reason, roid }, dialog, Some(page)).await,
        false => preview::propose(&ctx, RejectCreate { name, reason, roid }, dialog, Some(page)).await,
    }
}

/// The applications that wait for staff.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !may_decide(ctx) || !routes::can_open(ctx, PATH) {
        return Ok(());
    }
    let all = domain::pending_creates(&ctx.view).take(COUNTED_MAX).collect::<Result<Vec<_>, _>>()?;
    let kind =
        TaskKind { key: "application", icon: "globe", tab: "pending-creates", list: "/pending-creates" };
    inbox.add(kind, all.into_iter().map(|(until, name)| (Due::At(until), name)), |name| {
        Ok(Task::new(
            pages::domain::unicode(&name),
            pages::domain::path(name.as_str()),
            ctx.t("next-not-approved-text"),
        ))
    })
}
