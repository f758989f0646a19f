//! Registers one or many domains in steps: availability and prices, details, preview, result.

use super::{
    actions::{self, ROLES},
    path, unicode,
};
use crate::{
    bulk_preview::{self, BulkProposal},
    components::{
        Alert, Block, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Row, Section, Severity,
        Shape, Table,
    },
    i18n::group_digits,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    refusal_messages,
    request_context::RequestContext,
};
use operations::{ContactLink, CreateDomain, Mutation};
use registry::{
    Refusal, RuleError,
    billing::{Currency, Money, STANDARD, pricing::fee_check as price},
    domain::check,
    tld::{self, DataModel},
    view,
};

const FORM: &str = "register";

pub async fn new(ctx: RequestContext) -> PageResult {
    let names = match crate::pasted_domain_names::parse(&ctx, ctx.query.get("names")) {
        Ok(words) => expand_names(&ctx, words.into_iter().chain(ctx.query.non_empty("name")).collect())?,
        Err(message) => Err(message),
    };
    let page = match names {
        Ok(names) => page(&ctx, &names, None)?,
        Err(message) if !ctx.query.get("names").is_empty() => {
            page(&ctx, &[], Some(Alert::new(Severity::Error, message)))?
        }
        Err(_) => page(&ctx, &[], None)?,
    };
    Ok(page.into())
}

/// The names that were typed. A label without a TLD is tried in every TLD.
fn expand_names(
    ctx: &RequestContext,
    words: Vec<String>,
) -> Result<Result<Vec<(String, String)>, Line>, PageError> {
    let tlds = tld::all(&ctx.view)?;
    let mut names = Vec::new();
    for word in words {
        match word.contains('.') {
            true => names.push(word),
            false => names.extend(tlds.iter().map(|(found, _)| format!("{word}.{}", unicode(found)))),
        }
    }
    Ok(bulk_preview::normalize_names(ctx, names))
}

/// Whether a name is available, and what it would cost.
struct Availability {
    is_available: bool,
    status: Line,
    first_year: Option<Money>,
    is_standard: bool,
}

fn check_availability(ctx: &RequestContext, name: &str) -> Result<Availability, PageError> {
    let by = ctx.current_user()?.user.actor("");
    let not = |status| Availability { is_available: false, status, first_year: None, is_standard: true };
    let idle = |id: &str| Inline::Status(Severity::Idle, Shape::Ring, ctx.t(id));
    match check::availability(&ctx.view, &ctx.panel.cache, &by, name) {
        Ok(None) => {}
        Ok(Some(Refusal::Exists { .. })) => {
            let own = view::parse_name(name)
                .ok()
                .map(|name| registry::domain::find_effective(&ctx.view, &name))
                .transpose()?;
            let is_own = own.flatten().is_some_and(|domain| Some(domain.sponsor) == ctx.registrar());
            return Ok(not(idle(if is_own { "taken-by-you" } else { "taken" }).into()));
        }
        Ok(Some(refusal)) | Err(RuleError::Refused(refusal)) => {
            let state = Inline::Status(Severity::Idle, Shape::Square, ctx.t("not-available"));
            return Ok(not(
                Line::from(state).and(Inline::Muted(refusal_messages::refusal_message(ctx.texts, &refusal)))
            ));
        }
        Err(stop) => return Err(stop.into()),
    }
    let buyer =
        price::FeeClient { registrar: ctx.registrar().unwrap_or_default(), currency: None, token: None };
    let one = |command| price::FeeQuery { command, period: None, phase: None };
    let asked = [one(price::FeeCommand::Create), one(price::FeeCommand::Renew)];
    let prices = price::check_fees(&ctx.view, &buyer, name, &asked)?;
    let sum = |at: usize, currency: Currency| {
        let lines = &prices.fees.get(at)?.lines;
        (!lines.is_empty()).then(|| Money { units: lines.iter().map(|line| line.units).sum(), currency })
    };
    let [first_year, renewal] = [0, 1].map(|at| prices.currency.and_then(|currency| sum(at, currency)));
    let renewal_note = renewal.map(|money| {
        Inline::Muted(ctx.t_args("renewal-costs", &[("amount", group_digits(&money.to_string()).into())]))
    });
    let is_standard = prices.class.as_deref().is_none_or(|class| class == STANDARD);
    let class = prices.class.filter(|_| !is_standard).map(|class| Inline::Tag(Severity::Neutral, class));
    let status = Line::from(Inline::ok(ctx.t("available"))).and(class).and(renewal_note);
    Ok(Availability { is_available: true, status, first_year, is_standard })
}

fn page(ctx: &RequestContext, names: &[(String, String)], alert: Option<Alert>) -> Result<Page, PageError> {
    let input = names.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join("\n");
    let field = Field::new("names", ctx.t("names-to-check"), input).kind(FieldKind::TextArea(3));
    let form = Form {
        action: "/domains/new".into(),
        uses_get: true,
        fields: vec![field.hint(ctx.t("names-to-check-hint")).required()],
        button: ctx.t(if names.is_empty() { "check" } else { "check-again" }),
        is_primary: names.is_empty(),
        ..Form::default()
    };
    let mut page = Page::new("domains", ctx.t("register-names"))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .subtitle(ctx.t("register-lede"));
    page.blocks.extend(alert.map(Block::Alert));
    let mut card = Card::new("names", ctx.t("names"))
        .hint(ctx.t_args("names-at-a-time", &[("n", (bulk_preview::NAMES_MAX as u64).into())]))
        .section(Section::Form(form));
    let offers = names.iter().map(|(name, stored)| Ok((name, stored, check_availability(ctx, stored)?)));
    let (free, taken): (Vec<_>, Vec<_>) = offers
        .collect::<Result<Vec<_>, PageError>>()?
        .into_iter()
        .partition(|(.., offer)| offer.is_available);
    if !names.is_empty() {
        card = card.section(availability_table(ctx, &free, &taken));
    }
    page = page.block(card);
    Ok(if free.is_empty() { page } else { page.block(details_form(ctx)?) })
}

fn availability_table(
    ctx: &RequestContext,
    free: &[(&String, &String, Availability)],
    taken: &[(&String, &String, Availability)],
) -> Table {
    let columns = vec![
        Column::new(ctx.t("choose")).untitled(),
        Column::key(ctx.t("name")),
        Column::new(ctx.t("answer")),
        Column::number(ctx.t("first-year")),
    ];
    let mut table = Table::new(ctx.t("answer"), columns);
    for (all, id) in [(free, "names-free"), (taken, "names-taken")] {
        if all.is_empty() {
            continue;
        }
        let title = ctx.t_args(id, &[("n", (all.len() as u64).into())]);
        let head = vec![Cell::default(), Cell::from(Inline::Strong(title)), Cell::default(), Cell::default()];
        table.push(Row::from(head).class("day"));
        for (name, stored, offer) in all {
            let was_chosen = ctx.form.all("pick").any(|pick| pick == *stored);
            let is_chosen = if ctx.form.has("pick") { was_chosen } else { offer.is_standard };
            let pick = Inline::Checkbox {
                form: FORM,
                name: "pick",
                value: (*stored).clone(),
                is_checked: is_chosen,
            };
            table.push(vec![
                Cell::from(offer.is_available.then_some(pick)),
                Cell::from(Inline::Strong((*name).clone())),
                offer.status.clone().into(),
                offer.first_year.map(|money| group_digits(&money.to_string())).into(),
            ]);
        }
    }
    table
}

/// Whether the registrar's domains have contacts in some TLD.
fn has_contacts(ctx: &RequestContext) -> Result<bool, PageError> {
    let own = ctx.registrar().map(|id| registry::registrar::by_id(&ctx.view, id)).transpose()?.flatten();
    let chose = own.is_some_and(|registrar| registrar.maximum_data);
    Ok(tld::all(&ctx.view)?.iter().any(|(_, tld)| match tld.policy.data {
        DataModel::Minimum => false,
        DataModel::Maximum => true,
        DataModel::Registrar => chose,
    }))
}

fn details_form(ctx: &RequestContext) -> Result<Card, PageError> {
    let input = |name: &'static str, id: &str| Field::new(name, ctx.t(id), ctx.form.get(name));
    let years = (1..=10).map(|n: i64| (n.to_string(), ctx.t_args("years", &[("n", n.into())]))).collect();
    let mut fields = vec![input("years", "register-for").kind(FieldKind::Select(years))];
    if has_contacts(ctx)? {
        fields.push(input("owner", "owner").hint(ctx.t("handle-hint")));
        for (_, role) in ROLES {
            fields.push(input(role, &format!("contact-{role}")));
        }
    }
    fields
        .push(input("servers", "name-servers").kind(FieldKind::TextArea(3)).hint(ctx.t("name-servers-hint")));
    let form = Form {
        id: FORM,
        action: "/domains/new".into(),
        fields,
        button: ctx.t("see-the-plan"),
        is_primary: true,
        hint: ctx.t("nothing-changes-yet"),
        ..Form::default()
    };
    Ok(Card::new("details", ctx.t("details")).hint(ctx.t("same-for-all")).section(Section::Form(form)))
}

/// The request for one of the names. TLDs without contacts get none, so that one form serves all of them.
fn create_request(ctx: &RequestContext, stored: &str) -> Result<CreateDomain, PageError> {
    let location = view::parse_name(stored).ok().map(|name| tld::locate(&ctx.view, &name)).transpose()?;
    let found = match location {
        Some(tld::NameLocation::Registrable { tld, .. }) => Some(tld),
        _ => None,
    };
    let takes_contacts = found.as_ref().is_none_or(|found| found.policy.data != DataModel::Minimum);
    let are_objects = found.is_none_or(|found| found.policy.hosts == tld::HostModel::Objects);
    let contacts = ROLES.into_iter().filter(|_| takes_contacts);
    let contacts = contacts.flat_map(|(role, field)| {
        ctx.form.words(field).into_iter().map(move |handle| ContactLink { role: role.into(), handle })
    });
    Ok(CreateDomain {
        name: stored.to_owned(),
        sponsor: String::new(),
        years: ctx.form.get("years").parse().ok(),
        registrant: ctx.form.non_empty("owner").filter(|_| takes_contacts),
        contacts: contacts.collect(),
        name_servers: actions::parse_name_servers(&ctx.form.lines("servers"), are_objects),
        ds: Vec::new(),
        authinfo: None,
        free: false,
        idn_table: None,
        reason: String::new(),
    })
}

pub async fn register(ctx: RequestContext) -> PageResult {
    let names = match expand_names(&ctx, ctx.form.all("pick").map(str::to_owned).collect())? {
        Ok(names) => names,
        Err(message) => {
            return Ok(PageResponse::InvalidForm(Box::new(page(
                &ctx,
                &[],
                Some(Alert::new(Severity::Error, message)),
            )?)));
        }
    };
    let mut parsed = names.iter().filter_map(|(_, stored)| view::parse_name(stored).ok());
    if let Some(message) = actions::find_syntax_error(
        &ctx,
        parsed.all(|name| actions::uses_host_objects(&ctx, &name).unwrap_or(true)),
    ) {
        return Ok(PageResponse::form_error(page(&ctx, &names, None)?, message));
    }
    let back =
        format!("/domains/new?names={}", names.iter().map(|(_, name)| &**name).collect::<Vec<_>>().join("+"));
    let button = ctx.t_args("register-button", &[("n", (names.len() as u64).into())]);
    if let [(name, stored)] = names.as_slice() {
        let title = ctx.t_args("register-title", &[("name", name.as_str().into())]);
        let dialog = Dialog::new(title, button, path(stored)).back(back);
        return preview::propose(
            &ctx,
            create_request(&ctx, stored)?,
            dialog,
            Some(page(&ctx, &names, None)?),
        )
        .await;
    }
    let (context, mut commands) = (ctx.operation_context()?, Vec::new());
    for (name, stored) in &names {
        commands.push((name.clone(), create_request(&ctx, stored)?.prepare(&context).await?.command));
    }
    let batch = BulkProposal {
        title: ctx.t_args("register-many-title", &[("n", (names.len() as u64).into())]),
        button,
        reason: String::new(),
        destructive: false,
        back: if back.len() > 4000 { "/domains/new".into() } else { back },
        commands,
        missing: Vec::new(),
    };
    bulk_preview::preview(&ctx, batch).await
}
