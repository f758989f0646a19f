//! Registrars: their data, their access, and their suspension.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod activity;
pub mod at_risk;
pub mod credentials;
pub mod default_budget;
pub mod edit_forms;
pub mod epp_access;
pub mod epp_log;
pub mod freeze;
pub mod load;
pub mod onboarding;
pub mod sponsor_field;

use crate::{
    components::{
        Banner, Block, Button, Card, Cell, Column, Form, Inline, Line, List, Page, Property, Section,
        Severity, Shape, Table,
    },
    forms::{Date, OrShow, Reason, form},
    history::History,
    i18n::format_count,
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm, with_reason},
};
use operations::{
    Mutation,
    registrar::{DeleteRegistrar, DomainsAtRisk, ResumeRegistrar, SuspendRegistrar, UpdateRegistrar},
    values::DateTime,
    verification::RevokeRegistrarAttestations,
};
use registry::{
    DAY_MS, ObjectKind, RegistrarId,
    auth::Permission,
    registrar::{self, AcceptedCertificate, Registrar, RegistrarProfile},
};

form! {
    struct DistrustForm {
        since: Date = "distrust-since" => value("").hint("distrust-hint").required(),
        reason: Reason => hint("reason-hint"),
    }
}

/// The registrar in the path.
pub(super) fn find(ctx: &RequestContext) -> Result<(RegistrarId, Registrar), PageError> {
    registrar::by_handle(&ctx.view, ctx.path.get("handle"))?.ok_or(PageError::NotFound)
}

pub fn path(handle: &str) -> String {
    format!("/registrars/{handle}")
}

/// The options of a field that selects a registrar. The first one is empty and has this label.
pub fn options(ctx: &RequestContext, none: String) -> Result<Vec<(String, String)>, PageError> {
    let all = registrar::all(&ctx.view)?.into_iter();
    let mut options: Vec<_> =
        all.map(|(_, r)| (r.handle.clone(), format!("{} ({})", r.profile.name, r.handle))).collect();
    options.sort_by_cached_key(|(_, label)| label.to_lowercase());
    options.insert(0, (String::new(), none));
    Ok(options)
}

/// Lets staff filter a list by registrar.
pub fn add_chip(ctx: &RequestContext, list: &mut List) -> Result<(), PageError> {
    if ctx.is_staff() {
        let all = registrar::all(&ctx.view)?.into_iter();
        let mut options: Vec<_> = all.map(|(_, one)| (one.handle, one.profile.name)).collect();
        options.sort_by_cached_key(|(_, name)| name.to_lowercase());
        list.chip("registrar", ctx.t("registrar"), options);
    }
    Ok(())
}

/// The name of a registrar, or its clID if it no longer exists.
pub fn name_of(ctx: &RequestContext, handle: &str) -> String {
    let found = registrar::by_handle(&ctx.view, handle).ok().flatten();
    found.map_or_else(|| handle.to_owned(), |(_, registrar)| registrar.profile.name)
}

fn status(ctx: &RequestContext, registrar: &Registrar) -> Inline {
    match registrar.suspended {
        Some(_) if registrar.is_frozen() => Inline::Status(Severity::Error, Shape::Square, ctx.t("frozen")),
        Some(_) => Inline::Status(Severity::Error, Shape::Square, ctx.t("suspended")),
        None => Inline::ok(ctx.t("active")),
    }
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut all = registrar::all(&ctx.view)?;
    all.sort_by_cached_key(|(_, registrar)| registrar::fold_handle(&registrar.handle));

    let sees_money = ctx.has_permission(Permission::AccountRead);
    let mut columns = vec![
        Column::key(ctx.t("registrar")),
        Column::new(ctx.t("client-id")).secondary(),
        Column::new(ctx.t("state")),
        Column::number(ctx.t("reports-domains")).secondary(),
        Column::number(ctx.t("messages")).tertiary(),
        Column::new(ctx.t("with-us-since")).tertiary(),
    ];
    columns.extend(sees_money.then(|| Column::number(ctx.t("balance")).secondary()));

    let row = |(id, registrar): &(RegistrarId, Registrar)| {
        let waiting = ctx.panel.cache.poll_head(&ctx.view, *id)?.map_or(0, |waiting| waiting.count);
        let domains = registry::audit::daily_usage_counts::domain_count(&ctx.view, Some(id.0))?;
        let mut cells = vec![
            Cell::from(Inline::object_link(path(&registrar.handle), registrar.profile.name.as_str()))
                .sub(registrar.handle.as_str()),
            Inline::Code(registrar.handle.clone()).into(),
            status(ctx, registrar).into(),
            domains.map(format_count).into(),
            format_count(waiting).into(),
            ctx.texts.date(registrar.created).into(),
        ];
        if sees_money {
            cells.push(super::billing::balances::cell(ctx, *id)?);
        }
        Ok::<_, PageError>(cells)
    };
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let title = ctx.t("menu-registrars");
    let mut page = Page::new("registrars", title.clone());
    if crate::routes::can_open(ctx, "/registrars/new") {
        page = page.button(Button::new("/registrars/new", ctx.t("accredit")).icon("plus").primary());
    }
    Ok(page.block(Card::untitled().section(Table::new(title, columns).with_rows(rows))))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let found = registrar::by_handle(&ctx.view, ctx.path.get("handle"))?;
    let tenant = ctx.tenant()?;
    let (id, registrar) = found.filter(|(id, _)| tenant.covers(*id)).ok_or(PageError::NotFound)?;

    let texts = ctx.texts;
    let since = texts.t_args("with-us-since-date", &[("date", texts.date(registrar.created).into())]);
    let mut page = Page::new("registrars", registrar.profile.name.clone())
        .status(status(&ctx, &registrar))
        .subtitle(Line::from(ctx.t("client-id")).and(Inline::Code(registrar.handle.clone())))
        .subtitle(since);
    if ctx.is_staff() {
        page = page.breadcrumb("/registrars", ctx.t("menu-registrars"));
    }
    let button = |word: &str, id: &str, icon: &'static str| {
        let to = format!("{}/{word}", path(&registrar.handle));
        let can_open = crate::routes::can_open(&ctx, &format!("/registrars/{{handle}}/{word}"));
        can_open.then(|| Button::new(to, ctx.t(id)).icon(icon))
    };
    let page = page
        .button(button("update", "change", "edit").map(Button::primary))
        .more(button("credentials", "credentials", "key"))
        .more(button("account", "menu-account", "coins"))
        .more(button("credit", "credit-registrar", "plus"))
        .more(button("billing", "registrar-edit-billing", "edit"));

    let mut object = ObjectPage::new(&ctx, page, path(&registrar.handle));
    add_forms(&ctx, &mut object, &registrar);
    object.page = object.page.more(freeze::button(&ctx, &registrar));
    if let Some(freeze) = registrar.suspended.as_ref().filter(|it| it.is_freeze) {
        object.page.banner = Some(freeze::banner(&ctx, &registrar, freeze));
    } else if let Some(suspension) = &registrar.suspended {
        let since = texts.t_args("suspended-since", &[("date", texts.date_time(suspension.since).into())]);
        let note = if ctx.is_staff() { suspension.note.as_str() } else { "" };
        let resume =
            may_manage(&ctx).then(|| Button::new(object.form_url("resume"), ctx.t("registrar-resume")));
        object.page.banner = Some(Banner::new(Severity::Error, since, note).button(resume));
    }

    let (mut overview, sessions) = activity::blocks(&ctx, id, &registrar).await?;
    if registrar.suspended.is_some() {
        let handle = registrar.handle.clone();
        let found = ctx.blocking(move |ctx| Ok(DomainsAtRisk::find(&ctx.view, &handle)?)).await?;
        overview.splice(..0, at_risk::cards(&ctx, &found));
    }
    object.waiting_requests(ObjectKind::Registrar, &registrar.handle)?;
    let history = History::load(&ctx, ObjectKind::Registrar, &registrar.handle)?;
    let main = sessions.into_iter().map(Block::Card).chain([history.recent(&ctx, &object)]).collect();
    overview.push(Block::Columns("aside", main, vec![profile_card(&ctx, &registrar.profile).plain().into()]));
    object.tab("overview", ctx.t("object-overview"), overview);

    let access =
        Block::Columns("aside", vec![access_card(&ctx, &registrar).into()], settings(&ctx, &registrar));
    object.tab("access", ctx.t("menu-access"), vec![access]);
    if ctx.has_permission(Permission::UserRead) {
        let users = super::auth::users::registrar_card(&ctx, id, &registrar.handle)?;
        object.tab("users", ctx.t("object-users"), vec![users.into()]);
    }
    if let Some(checklist) = super::sandbox::checklist_card(&ctx, id)? {
        object.tab("checklist", ctx.t("sandbox-checklist"), vec![checklist.into()]);
    }
    history.add_tab(&ctx, &mut object);
    Ok(object.finish().into())
}

fn profile_card(ctx: &RequestContext, profile: &RegistrarProfile) -> Card {
    let property = |id: &str, value: &Option<String>| {
        value.as_ref().map(|value| Property::new(ctx.t(id), value.as_str()))
    };
    let iana = profile.iana_id.map(|id| id.to_string());
    let address = profile.address.as_ref().map(|a| {
        let lines = a.street.iter().chain([&a.city]).chain(&a.postal_code).chain([&a.country]);
        lines.map(String::as_str).collect::<Vec<_>>().join(", ")
    });
    let all = [
        property("iana-id", &iana),
        property("website", &profile.url),
        property("address", &address),
        property("email", &profile.email),
        property("phone", &profile.phone),
        property("abuse-email", &profile.abuse_email),
        property("abuse-phone", &profile.abuse_phone),
    ];
    Card::new("profile", ctx.t("profile")).section(Section::Properties(all.into_iter().flatten().collect()))
}

/// A certificate's fingerprint, and its beginning as pages show it.
pub(super) fn certificate_option(certificate: &AcceptedCertificate) -> (String, String) {
    let fingerprint = registry::types::dnssec::hex(&certificate.fingerprint);
    let short = format!("{}…", fingerprint.get(..16).unwrap_or_default());
    (fingerprint, short)
}

/// The certificates and networks of a registrar.
pub(super) fn access_card(ctx: &RequestContext, registrar: &Registrar) -> Card {
    let now = ctx.state_time();
    let columns = vec![Column::key(ctx.t("certificate")), Column::new(ctx.t("expires"))];
    let row = |certificate: &AcceptedCertificate| {
        let ends: Line = match certificate.until {
            None => Inline::Muted(ctx.t("not-known")).into(),
            Some(until) if until.0 - now.0 < 30 * DAY_MS => Inline::warning(ctx.texts.date(until)).into(),
            Some(until) => Inline::ok(ctx.texts.date(until)).into(),
        };
        vec![Cell::from(Inline::Code(certificate_option(certificate).1)), ends.into()]
    };
    let table = Table::new(ctx.t("certificates"), columns).with_rows(registrar.certificates.iter().map(row));

    let networks: Line = if registrar.is_loopback_only(&ctx.view).unwrap_or_default() {
        Inline::Muted(ctx.t("epp-access-missing")).into()
    } else if registrar.allow_from.is_empty() {
        Inline::Muted(ctx.t("from-anywhere")).into()
    } else {
        Inline::Codes(registrar.allow_from.iter().map(ToString::to_string).collect()).into()
    };

    let mut card = Card::new("access", ctx.t("menu-access"));
    let to = epp_access::path(ctx, registrar);
    if !ctx.url.starts_with(&to) && ctx.has_permission(Permission::RegistrarAccess) {
        card = card.header_end(Inline::link(to, ctx.t("change")));
    }
    card = card.section(table.or_text(Inline::Muted(ctx.t("no-certificates"))));
    card.section(Section::Properties(vec![Property::new(ctx.t("allowed-from"), networks)]))
}

fn may_manage(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(Permission::RegistrarManage)
}

fn tolerance_text(ctx: &RequestContext, registrar: &Registrar) -> String {
    ctx.t(if registrar.status_tolerance { "tolerance-on" } else { "tolerance-off" })
}

fn attestation_text(ctx: &RequestContext, registrar: &Registrar) -> String {
    ctx.t(if registrar.attests { "attests-yes" } else { "attests-no" })
}

fn settings(ctx: &RequestContext, registrar: &Registrar) -> Vec<Block> {
    let mut cards = vec![
        Card::new("tolerance", ctx.t("status-tolerance")).section(Line::from(tolerance_text(ctx, registrar))),
    ];
    if super::verification::cases::is_enabled(ctx) {
        cards.push(
            Card::new("proofs", ctx.t("menu-verification"))
                .section(Line::from(attestation_text(ctx, registrar))),
        );
    }
    cards.into_iter().map(|card| card.plain().into()).collect()
}

/// The form of the action whose path ends with `word`.
fn action_form(ctx: &RequestContext, registrar: &Registrar, word: &str) -> Form {
    let fields = if word == "distrust" { DistrustForm::fields(ctx) } else { ReasonForm::fields(ctx) };
    Form::new(format!("{}/{word}", path(&registrar.handle)), fields, ctx.t(&format!("registrar-{word}")))
        .destructive(matches!(word, "suspend" | "distrust"))
}

fn add_forms(ctx: &RequestContext, object: &mut ObjectPage<'_>, registrar: &Registrar) {
    let manages = may_manage(ctx);
    let verifies = super::verification::cases::is_enabled(ctx);
    let may_revoke = ctx.is_staff() && ctx.has_permission(Permission::VerificationHold);
    let tolerance = if registrar.status_tolerance { "strict" } else { "tolerant" };
    let attestation = if registrar.attests { "decline" } else { "trust" };
    let suspension = if registrar.suspended.is_some() { "resume" } else { "suspend" };
    for (word, is_offered, text) in [
        (tolerance, manages, tolerance_text(ctx, registrar)),
        (attestation, manages && verifies, attestation_text(ctx, registrar)),
        ("distrust", may_revoke && verifies, String::new()),
        (suspension, manages && !registrar.is_frozen(), ctx.t(&format!("registrar-{suspension}-text"))),
    ] {
        if is_offered {
            let form = action_form(ctx, registrar, word);
            object.form(word, form.button.clone(), text, form);
        }
    }
    if manages {
        object.delete_form(ctx.t("registrar-delete"), ctx.t("registrar-delete-text"));
    }
}

/// `request` gets the clID of the registrar in the path.
async fn propose<M: Mutation>(
    ctx: RequestContext,
    word: &str,
    request: impl FnOnce(String) -> M,
) -> PageResult {
    let (_, registrar) = find(&ctx)?;
    let title =
        ctx.t_args(&format!("registrar-{word}-title"), &[("name", registrar.profile.name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t(&format!("registrar-{word}")), path(&registrar.handle));
    let dialog = dialog.destructive(matches!(word, "suspend" | "distrust"));
    preview::propose(&ctx, with_reason(&ctx, request(registrar.handle)), dialog, None).await
}

pub async fn suspend(ctx: RequestContext) -> PageResult {
    let note = ReasonForm::parse(&ctx)?.reason;
    propose(ctx, "suspend", |handle| SuspendRegistrar { handle, note }).await
}

pub async fn resume(ctx: RequestContext) -> PageResult {
    propose(ctx, "resume", |handle| ResumeRegistrar { handle }).await
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (_, Registrar { handle, .. }) = find(&ctx)?;
    let ReasonForm { reason } = ReasonForm::parse(&ctx)?;
    let title = ctx.t_args("registrar-delete-title", &[("name", handle.as_str().into())]);
    let dialog =
        Dialog::new(title, ctx.t("registrar-delete"), "/registrars").back(path(&handle)).destructive(true);
    preview::propose(&ctx, DeleteRegistrar { handle, reason }, dialog, None).await
}

fn set_attests(handle: String, attests: bool) -> UpdateRegistrar {
    UpdateRegistrar { handle, attests: Some(attests), ..UpdateRegistrar::default() }
}

pub async fn accept_attestations(ctx: RequestContext) -> PageResult {
    propose(ctx, "trust", |handle| set_attests(handle, true)).await
}

pub async fn decline_attestations(ctx: RequestContext) -> PageResult {
    propose(ctx, "decline", |handle| set_attests(handle, false)).await
}

fn set_tolerance(handle: String, is_on: bool) -> UpdateRegistrar {
    UpdateRegistrar { handle, status_tolerance: Some(is_on), ..UpdateRegistrar::default() }
}

pub async fn enable_tolerance(ctx: RequestContext) -> PageResult {
    propose(ctx, "tolerant", |handle| set_tolerance(handle, true)).await
}

pub async fn disable_tolerance(ctx: RequestContext) -> PageResult {
    propose(ctx, "strict", |handle| set_tolerance(handle, false)).await
}

pub async fn revoke_attestations(ctx: RequestContext) -> PageResult {
    let (_, registrar) = find(&ctx)?;
    let form = action_form(&ctx, &registrar, "distrust");
    let page = Page::new("registrars", registrar.profile.name).form(form);
    let DistrustForm { since, reason } = DistrustForm::parse(&ctx).or_show(&page)?;
    let since = DateTime(since);
    propose(ctx, "distrust", |registrar| RevokeRegistrarAttestations { registrar, since, reason }).await
}
