//! Registry locks: their list, and the page on which a registrar requests one and its changes.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod confirmation;

use crate::{
    components::{
        Banner, Card, Cell, Column, Form, Inline, Line, List, Page, Property, Section, Severity, Shape, Table,
    },
    forms::{Lines, Number, Optional, OrShow, Reason, Text, form},
    i18n::group_digits,
    layout::object_page::ObjectPage,
    list_query::ListQuery,
    mail_delay,
    page_error::PageError,
    page_response::PageResult,
    pages,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    ApiError, Mutation, Query,
    registry_lock::{
        CancelLockRequest, EndRegistryLock, LOCKS_LISTED_MAX, ListRegistryLocks, OverrideLockRequest,
        RegistryLockView, RelockDomain, RemoveRegistryLock, ReplaceLockContacts, RequestRegistryLock,
        RequestUnlock, ShowRegistryLock,
    },
};
use registry::{
    Actor, DomainName,
    auth::Permission,
    domain, registry_lock,
    tld::{self, NameLocation},
    types::idn,
};

form! {
    struct ActionForm(ctx, word: &str) {
        word as "do": Text => hidden(word),
        people: Lines = "registry-lock-people"
            => only_if(matches!(word, "request" | "contacts")).rows(3).hint("registry-lock-people-hint").required(),
        minutes: Optional<Number<u16>> = "registry-lock-minutes" => only_if(word == "unlock").or(60).required(),
        reason: Reason = "registry-lock-reason" => hint("reason-hint").only_if(matches!(word, "override" | "end")),
    }
}

fn path(name: &str) -> String {
    format!("{}/registry-lock", pages::domain::path(name))
}

/// What a request asks for.
pub fn change_text(ctx: &RequestContext, change: &str, minutes: Option<u16>) -> String {
    ctx.t_args(
        &format!("registry-lock-change-{change}"),
        &[("n", u64::from(minutes.unwrap_or_default()).into())],
    )
}

/// Names those on whom a locked domain still depends, and says what that means.
pub fn dependencies_text(ctx: &RequestContext, names: &[String]) -> String {
    let names: Vec<_> = names.iter().map(|name| idn::unicode_name(name)).collect();
    ctx.t_args("registry-lock-dependencies-text", &[("names", names.join(", ").into())])
}

fn status(ctx: &RequestContext, lock: Option<&RegistryLockView>) -> Inline {
    match lock.map(|lock| (lock.since, lock.unlocked_until)) {
        None => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("registry-lock-off")),
        Some((None, _)) => Inline::Status(Severity::Neutral, Shape::Half, ctx.t("registry-lock-requested")),
        Some((_, None)) => Inline::ok(ctx.t("registry-lock-locked")),
        Some((_, Some(until))) => Inline::warning(
            ctx.t_args("registry-lock-unlocked", &[("time", ctx.texts.date_time(until.0).into())]),
        ),
    }
}

async fn find(ctx: &RequestContext, name: &DomainName) -> Result<Option<RegistryLockView>, PageError> {
    if registry_lock::by_name(&ctx.view, name)?.is_none() {
        return Ok(None);
    }
    Ok(Some(ShowRegistryLock { name: name.to_string() }.run(&ctx.operation_context()?).await?))
}

/// One line for the page of a domain.
pub async fn summary(ctx: &RequestContext, name: &DomainName) -> Result<Line, PageError> {
    let lock = find(ctx, name).await?;
    Ok(Line::from(Inline::link(path(name.as_str()), ctx.t("registry-lock"))).and(status(ctx, lock.as_ref())))
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let query = ListQuery::new("/locks", &[], &ctx.query);
    let all = ListRegistryLocks { after: query.from.clone() }.run(&ctx.operation_context()?).await?;
    let has_more = all.len() == LOCKS_LISTED_MAX;
    let found = query.batch(all, has_more, |lock| lock.name.clone());

    let columns = vec![
        Column::key(ctx.t("abuse-domain")),
        Column::new(ctx.t("abuse-registrar")).tertiary(),
        Column::new(ctx.t("abuse-state")),
        Column::new(ctx.t("registry-lock-request")).secondary(),
    ];
    let row = |lock: &RegistryLockView| {
        vec![
            Cell::from(Inline::object_link(path(&lock.name), idn::unicode_name(&lock.name))),
            super::registrar_link(&ctx, &lock.registrar).into(),
            status(&ctx, Some(lock)).into(),
            lock.request.as_ref().map(|request| change_text(&ctx, &request.change, request.minutes)).into(),
        ]
    };

    let table = Table::new(ctx.t("menu-locks"), columns).with_rows(found.items.iter().map(row));
    let list = List::new(&query, &found, table, ctx.t("registry-lock-none"));
    Ok(Page::new("locks", ctx.t("menu-locks")).subtitle(ctx.t("registry-lock-lede")).block(list).into())
}

pub async fn show(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx).await?.1.into())
}

async fn page(ctx: &RequestContext) -> Result<(DomainName, Page), PageError> {
    let name = idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?;
    let (name, found, _) = domain::info::find(&ctx.view, &Actor::System, name.as_str())?;
    let NameLocation::Registrable { tld, .. } = tld::locate(&ctx.view, &name)? else {
        return Err(PageError::NotFound);
    };

    // Another registrar's domain is reported as missing, not as forbidden.
    if !ctx.tenant()?.covers(found.sponsor) {
        return Err(PageError::NotFound);
    }

    let lock = find(ctx, &name).await?;
    let fee = registry_lock::yearly_fee(&ctx.view, &tld.policy, found.sponsor)?;
    let fee = fee.map_or_else(|| ctx.t("registry-lock-free"), |fee| group_digits(&fee.to_string()));
    let mut properties = vec![Property::new(ctx.t("registry-lock-fee"), fee)];
    if let Some(lock) = &lock {
        properties
            .extend(lock.since.map(|at| Property::new(ctx.t("registry-lock-since"), ctx.texts.date(at.0))));
        properties.extend(
            lock.contacts.iter().map(|it| Property::new(ctx.t("registry-lock-contact"), it.as_str())),
        );
        if !lock.depends_on.is_empty() {
            let text = dependencies_text(ctx, &lock.depends_on);
            properties.push(Property::new(ctx.t("registry-lock-dependencies"), text));
        }
    }
    let facts = Card::new("lock", ctx.t("abuse-details")).section(Section::Properties(properties));

    let mut page = Page::new("locks", ctx.t("registry-lock"))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .breadcrumb(pages::domain::path(name.as_str()), pages::domain::unicode(&name))
        .status(status(ctx, lock.as_ref()))
        .subtitle(ctx.t("registry-lock-lede"));
    if let Some(request) = lock.as_ref().and_then(|lock| lock.request.as_ref()) {
        let args = [
            ("change", change_text(ctx, &request.change, request.minutes).into()),
            ("n", (request.missing as u64).into()),
            ("time", ctx.texts.date_time(request.until.0).into()),
        ];
        let stored = registry_lock::by_name(&ctx.view, &name)?.and_then(|lock| lock.request);
        let is_unsent = stored.is_some_and(|request| request.is_mail_unsent)
            || ctx.panel.services.control.mail_server().is_none();
        let id = if is_unsent { "registry-lock-waits-for-mail" } else { "registry-lock-waits" };
        page = page.alert(mail_delay::alert(ctx)?).banner(Banner::new(
            Severity::Info,
            change_text(ctx, &request.change, request.minutes),
            ctx.t_args(id, &args),
        ));
    }

    let mut object = ObjectPage::new(ctx, page.block(facts), path(name.as_str()));
    for (place, word) in offered(ctx, lock.as_ref()).into_iter().enumerate() {
        let button = ctx.t(&format!("registry-lock-do-{word}"));
        let form = Form::new(path(name.as_str()), ActionForm::fields(ctx, word), button)
            .destructive(matches!(word, "remove" | "end"));
        let text = ctx.t(&format!("registry-lock-about-{word}"));
        match place {
            0 => object.primary_form(word, form.button.clone(), text, form),
            _ => object.form(word, form.button.clone(), text, form),
        }
    }
    Ok((name, object.finish()))
}

/// What the user can do now.
fn offered(ctx: &RequestContext, lock: Option<&RegistryLockView>) -> Vec<&'static str> {
    let waits = lock.is_some_and(|lock| lock.request.is_some());
    let is_settled = lock.is_some() && !waits;
    let all = [
        ("request", lock.is_none()),
        ("relock", lock.is_some_and(|lock| lock.unlocked_until.is_some())),
        ("cancel", waits),
        ("override", waits && ctx.is_staff()),
        ("unlock", is_settled),
        ("contacts", is_settled),
        ("remove", is_settled),
        ("end", lock.is_some() && ctx.is_staff()),
    ];
    let may = ctx.has_permission(Permission::DomainWrite);
    all.into_iter().filter(|(_, is_offered)| may && *is_offered).map(|(word, _)| word).collect()
}

pub async fn act(ctx: RequestContext) -> PageResult {
    let (name, form) = page(&ctx).await?;
    let fee = fee_notice(&ctx, &name)?;
    let to = path(name.as_str());
    let name = name.to_string();
    let context = ctx.operation_context()?;
    let ActionForm { word, people: contacts, minutes, reason } = ActionForm::parse(&ctx).or_show(&form)?;
    let language = Some(ctx.texts.tag().to_owned());
    let shown = idn::unicode_name(&name).into_owned();

    let prepared = match word.as_str() {
        "cancel" => return preview::execute(&ctx, CancelLockRequest { name }, &to, form).await,
        "relock" => return preview::execute(&ctx, RelockDomain { name }, &to, form).await,
        "request" => RequestRegistryLock { name, contacts, language }.prepare(&context).await,
        "contacts" => ReplaceLockContacts { name, contacts, language }.prepare(&context).await,
        "remove" => RemoveRegistryLock { name }.prepare(&context).await,
        "override" => OverrideLockRequest { name, reason }.prepare(&context).await,
        "end" => EndRegistryLock { name, reason }.prepare(&context).await,
        "unlock" => RequestUnlock { name, minutes }.prepare(&context).await,
        _ => return Err(PageError::NotFound),
    };

    // Whatever is wrong with a contact, the form has them all in one field.
    let prepared = prepared.map_err(|error| ApiError { reason: "people".into(), ..error });
    let button = ctx.t(&format!("registry-lock-do-{word}"));
    let dialog = Dialog::new(format!("{button}: {shown}"), button, to);
    let about =
        fee.filter(|_| word == "request").unwrap_or_else(|| ctx.t(&format!("registry-lock-about-{word}")));
    preview::show(&ctx, prepared, dialog.explain(about), Some(form)).await
}

/// What a lock will cost. A request posts no charge, so its review has no other amount.
fn fee_notice(ctx: &RequestContext, name: &DomainName) -> Result<Option<String>, PageError> {
    let Some(found) = registry::domain::by_name(&ctx.view, name)? else { return Ok(None) };
    let Some((_, tld)) = registry::tld::all(&ctx.view)?.into_iter().find(|(tld, _)| name.is_child_of(tld))
    else {
        return Ok(None);
    };
    let fee = registry_lock::yearly_fee(&ctx.view, &tld.policy, found.sponsor)?;
    Ok(fee.map(|fee| ctx.t_args("review-lock-fee", &[("amount", group_digits(&fee.to_string()).into())])))
}
