//! Registers one or many domains. A new registrant and new name servers are created on the way.

use super::{
    actions::ROLES,
    availability,
    create_form::{self, DomainsForm, FormStep, RegistrantForm},
    dnssec_field,
    launch_fields::{self, NoticeForm},
    new_hosts::{self, NameServer},
    path, unicode,
};
use crate::{
    components::{Alert, Line, Page, Severity},
    forms::{self, field_errors},
    page_error::PageError,
    page_response::PageResult,
    pages::contact,
    request_context::RequestContext,
    review::{
        bulk_preview::{self, BulkProposal},
        dry_run::Step,
        preview::{self, Dialog},
    },
};
use operations::{
    ApiError, Mutation,
    contact::CreateContact,
    domain::{ContactLink, CreateDomain, UpdateDomain},
    operation::Prepared,
    values::ListKind,
};
use registry::{
    Command, RegistrarId,
    contact::{ContactData, ContactRole},
    host::HostCreate,
    registrar,
    tld::{self, DataModel, DnssecInterface, HostModel, Tld},
    types::idn,
};
use std::{collections::BTreeSet, sync::Arc};

pub(super) const FORM: &str = "register";

/// Each name as it was typed, and as it is stored.
type Names = Vec<(String, String)>;

/// The names in the form.
pub(super) fn typed_names(ctx: &RequestContext) -> Result<Result<Names, Line>, PageError> {
    parse_names(ctx, &DomainsForm::parse(ctx)?.names.unwrap_or_default())
}

/// The names in a text. A label without a TLD is tried in every TLD.
fn parse_names(ctx: &RequestContext, text: &str) -> Result<Result<Names, Line>, PageError> {
    let words = match forms::pasted_names::parse(ctx, text.trim(), ListKind::Candidates) {
        Ok(list) => list.names,
        Err(message) => return Ok(Err(message)),
    };
    let tlds = tld::all(&ctx.view)?;
    let mut names = Vec::new();
    for word in words {
        match word.contains('.') {
            true => names.push(word),
            false => names.extend(tlds.iter().map(|(found, _)| format!("{word}.{}", unicode(found)))),
        }
    }
    Ok(bulk_preview::normalize_names(ctx, names, bulk_preview::NAMES_MAX))
}

/// The clID that staff chose; empty for a registrar's own user.
pub(super) fn sponsor(ctx: &RequestContext) -> &str {
    let chosen = if ctx.form.has("sponsor") { ctx.form.get("sponsor") } else { ctx.query.get("sponsor") };
    if ctx.is_staff() { chosen } else { "" }
}

/// The registrar that would pay.
pub(super) fn buyer(ctx: &RequestContext) -> Result<Option<RegistrarId>, PageError> {
    Ok(ctx.registrar().or(registrar::by_handle(&ctx.view, sponsor(ctx))?.map(|(id, _)| id)))
}

pub(super) fn tld_of(ctx: &RequestContext, stored: &str) -> Result<Option<Arc<Tld>>, PageError> {
    Ok(match idn::parse_name(stored).ok().map(|name| tld::locate(&ctx.view, &name)).transpose()? {
        Some(tld::NameLocation::Registrable { tld, .. }) => Some(tld),
        _ => None,
    })
}

/// How the order takes DNSSEC data. A DS record is for one name, so an order of several names takes none.
pub(super) fn dnssec_interface(
    ctx: &RequestContext,
    names: &[(String, String)],
) -> Result<Option<DnssecInterface>, PageError> {
    let [(_, stored)] = names else { return Ok(None) };
    Ok(tld_of(ctx, stored)?.map(|tld| tld.policy.dnssec))
}

/// The contacts besides the registrant that the buyer's domains need in a TLD. `None`: they have no contacts at all.
fn required_contacts(ctx: &RequestContext, tld: &Tld) -> Result<Option<BTreeSet<ContactRole>>, PageError> {
    Ok(match buyer(ctx)? {
        Some(buyer) => tld.policy.required_contacts(&ctx.view, buyer)?.cloned(),
        None => (tld.policy.data != DataModel::Minimum).then(|| tld.policy.contacts.clone()),
    })
}

/// The roles besides the registrant that the names need. `None`: none of them has contacts. Without names, it is about
/// all TLDs.
pub(super) fn required_roles(
    ctx: &RequestContext,
    names: &[(String, String)],
) -> Result<Option<BTreeSet<ContactRole>>, PageError> {
    let mut tlds: Vec<Arc<Tld>> = Vec::new();
    for (_, stored) in names {
        tlds.extend(tld_of(ctx, stored)?);
    }
    if names.is_empty() {
        tlds.extend(tld::all(&ctx.view)?.into_iter().map(|(_, tld)| Arc::new(tld)));
    }

    let mut all: Option<BTreeSet<ContactRole>> = None;
    for tld in tlds {
        if let Some(roles) = required_contacts(ctx, &tld)? {
            all.get_or_insert_default().extend(roles);
        }
    }
    Ok(all)
}

/// The contact that the user typed. `None`: they picked an existing one.
fn new_registrant(ctx: &RequestContext) -> Result<Option<ContactData>, Line> {
    if RegistrantForm::parse(ctx)?.owner.is_some() {
        return Ok(None);
    }
    let data = contact::form::parse(ctx, None)?;
    data.ensure_within_limits(None).map_err(|refusal| preview::refusal_alert(ctx, &refusal).line)?;
    Ok(Some(data))
}

/// What all names of a registration share.
struct Details {
    years: Option<u16>,
    reason: String,
    registrant: Option<String>,
    /// The handles for each of [`ROLES`].
    contacts: [Vec<String>; 3],
    servers: Vec<NameServer>,
    dnssec: Option<DnssecInterface>,
    /// The commands that create the registrant and name servers.
    before: Vec<Command>,
    /// Name servers below the one new domain, which can be created only after it.
    later: Vec<NameServer>,
    /// The name servers that the domain's own command creates, instead of `before` and `later`.
    hosts: Vec<HostCreate>,
}

/// # Errors
/// The inner one is the message for the form.
async fn details(
    ctx: &RequestContext,
    names: &[(String, String)],
) -> Result<Result<Details, Line>, PageError> {
    let servers = match new_hosts::from_form(ctx) {
        Ok(servers) => servers,
        Err(problem) => return Ok(Err(field_errors::at("servers", problem.message(ctx)))),
    };

    let DomainsForm { years, reason, .. } = DomainsForm::parse(ctx)?;
    let RegistrantForm { owner: mut registrant, admin, tech, billing } = RegistrantForm::parse(ctx)?;
    let mut before = Vec::new();
    let typed = if required_roles(ctx, names)?.is_some() { new_registrant(ctx) } else { Ok(None) };
    match typed {
        Err(message) => return Ok(Err(message)),
        Ok(None) => {}
        Ok(Some(data)) => {
            let handle = registrant.insert(contact::form::new_handle()).clone();
            let sponsor = Some(sponsor(ctx).to_owned()).filter(|handle| !handle.is_empty());
            before.push(
                CreateContact { handle, data, sponsor }.prepare(&ctx.operation_context()?).await?.command,
            );
        }
    }

    let mut uses_objects = false;
    for (_, stored) in names {
        uses_objects |= tld_of(ctx, stored)?.is_some_and(|tld| tld.policy.hosts == HostModel::Objects);
    }
    let objects = if uses_objects { servers.as_slice() } else { &[] };
    let mut missing = match new_hosts::missing(ctx, objects)? {
        Ok(missing) => missing,
        Err(error) => return Ok(Err(error)),
    };

    // A subordinate host can be created only after its domain, and a bulk action has no steps after its commands.
    let has_own_host = |(_, name): &&(String, String)| missing.iter().any(|server| server.is_below(name));
    if let Some((name, _)) = names.iter().find(has_own_host).filter(|_| names.len() > 1) {
        return Ok(Err(field_errors::at(
            "servers",
            ctx.t_args("register-alone-first", &[("name", name.as_str().into())]),
        )));
    }

    let mut hosts = Vec::new();
    if new_hosts::come_with_domain(ctx) {
        hosts = new_hosts::for_command(std::mem::take(&mut missing), sponsor(ctx));
    }
    let is_later = |server: &NameServer| matches!(names, [(_, only)] if server.is_below(only));
    let (later, first): (Vec<_>, Vec<_>) = missing.into_iter().partition(is_later);
    before.extend(new_hosts::create_commands(ctx, first).await?);
    Ok(Ok(Details {
        years,
        reason,
        registrant,
        contacts: [admin, tech, billing],
        servers,
        dnssec: dnssec_interface(ctx, names)?,
        before,
        later,
        hosts,
    }))
}

/// The request for one of the names. TLDs without contacts get none, so that one form serves all of them. A required
/// role without a contact goes to the registrant.
fn create_request(ctx: &RequestContext, stored: &str, details: &Details) -> Result<CreateDomain, PageError> {
    let tld = tld_of(ctx, stored)?;
    let required = tld.as_ref().map(|tld| required_contacts(ctx, tld)).transpose()?.flatten();
    let are_objects = tld.is_none_or(|tld| tld.policy.hosts == HostModel::Objects);

    let mut contacts = Vec::new();
    for (role, mut handles) in ROLES.into_iter().zip(details.contacts.clone()).filter(|_| required.is_some())
    {
        if handles.is_empty() && required.as_ref().is_some_and(|required| required.contains(&role)) {
            handles.extend(details.registrant.clone());
        }
        contacts.extend(handles.into_iter().map(|handle| ContactLink { role: role.into(), handle }));
    }

    let servers = details.servers.iter().filter(|server| !details.later.contains(server));
    let NoticeForm { notice_id, notice_not_after, notice_accepted } = NoticeForm::parse(ctx)?;
    Ok(CreateDomain {
        name: stored.to_owned(),
        sponsor: sponsor(ctx).to_owned(),
        years: details.years,
        registrant: details.registrant.clone().filter(|_| required.is_some()),
        contacts,
        name_servers: servers.map(|server| server.to_request(are_objects)).collect(),
        ds: Vec::new(),
        keys: Vec::new(),
        authinfo: None,
        free: DomainsForm::parse(ctx)?.free.is_some(),
        idn_table: None,
        notice_id,
        notice_not_after,
        notice_accepted,
        application: launch_fields::is_application(ctx, stored)?,
        reason: details.reason.clone(),
    })
}

async fn prepare(
    ctx: &RequestContext,
    stored: &str,
    details: &Details,
) -> Result<Result<Prepared, ApiError>, PageError> {
    let mut request = create_request(ctx, stored, details)?;
    if let Some(interface) = details.dnssec {
        request = match dnssec_field::with_records(ctx, request, interface) {
            Ok(request) => request,
            Err(error) => return Ok(Err(error)),
        };
    }

    let prepared = request.prepare(&ctx.operation_context()?).await;
    Ok(prepared.map(|mut prepared| {
        prepared.command = prepared.command.with_new_hosts(details.hosts.clone());
        prepared
    }))
}

/// The names of the order: those that were typed, without the ones that are unchecked in the table of their availability.
pub(super) fn chosen_names(ctx: &RequestContext) -> Result<Result<Names, Line>, PageError> {
    let DomainsForm { names, pick, .. } = DomainsForm::parse(ctx)?;
    let picks = pick.join("\n");
    let has_picks = has_picks(ctx);
    Ok(parse_names(ctx, names.as_deref().unwrap_or(&picks))?.and_then(|mut names| {
        names.retain(|(_, stored)| !has_picks || picks.lines().any(|pick| pick == stored));
        if names.is_empty() {
            Err(field_errors::at("names", ctx.t("register-none-chosen")))
        } else {
            Ok(names)
        }
    }))
}

/// The checkboxes count only while the names are those that were checked.
pub(super) fn has_picks(ctx: &RequestContext) -> bool {
    ctx.form.has("checked") && ctx.form.words("checked") == ctx.form.words("names")
}

/// The first step, or the one to which Back or a new sign-in returns.
pub async fn new(mut ctx: RequestContext) -> PageResult {
    let linked = format!("{}\n{}", ctx.query.get("names"), ctx.query.get("name"));
    if DomainsForm::parse(&ctx)?.names.is_none() && !linked.trim().is_empty() {
        ctx.form.0.push(("names".into(), linked));
    }
    if let Some(names) = DomainsForm::parse(&ctx)?.names.filter(|names| !names.is_empty())
        && let Err(message) = parse_names(&ctx, &names)?
    {
        return create_form::refused(&ctx, Alert::new(Severity::Error, message)).await;
    }

    let step = FormStep::of(&ctx.query).or(FormStep::of(&ctx.form));
    Ok(create_form::page(&ctx, step.unwrap_or(FormStep::Domains)).await?.into())
}

/// Checks a step, and shows the next one. A form that names no step has all fields.
pub async fn register(ctx: RequestContext) -> PageResult {
    let DomainsForm { names, check, .. } = DomainsForm::parse(&ctx)?;
    let list = forms::pasted_names::parse(&ctx, &names.unwrap_or_default(), ListKind::Candidates)
        .unwrap_or_default();
    let has_bare_label = list.names.iter().any(|word| !word.contains('.'));
    let is_search = crate::pages::contact::picker::is_search(&ctx);
    if ctx.query.has("step") || check || has_bare_label || is_search {
        return new(ctx).await;
    }

    let refuse = |message: Line| create_form::refused(&ctx, Alert::new(Severity::Error, message));
    let names = match chosen_names(&ctx)? {
        Ok(names) => names,
        Err(message) => return refuse(message).await,
    };
    if ctx.is_staff() && buyer(&ctx)?.is_none() {
        return refuse(field_errors::at("sponsor", ctx.t("register-choose-registrar"))).await;
    }

    let next = match FormStep::of(&ctx.form) {
        // A name that is taken or premium takes a deliberate choice.
        Some(FormStep::Domains)
            if !has_picks(&ctx) && !availability::are_plain(&ctx, buyer(&ctx)?, &names)? =>
        {
            FormStep::Domains
        }
        Some(FormStep::Domains) if required_roles(&ctx, &names)?.is_some() => FormStep::Registrant,
        Some(FormStep::Domains) => FormStep::Servers,
        Some(FormStep::Registrant) => match new_registrant(&ctx) {
            Ok(_) => FormStep::Servers,
            Err(message) => return refuse(message).await,
        },
        Some(FormStep::Servers) | None => {
            let reviewed = match details(&ctx, &names).await? {
                Ok(details) => review(&ctx, &names, details).await?,
                Err(message) => return refuse(message).await,
            };
            return match reviewed {
                Ok(page) => {
                    let page = create_form::as_last_step(&ctx, &names, page)?;
                    Ok(forms::pasted_names::with_notices(page, &list.notices).into())
                }
                Err(alert) => create_form::refused(&ctx, alert).await,
            };
        }
    };
    Ok(create_form::page(&ctx, next).await?.into())
}

async fn review(
    ctx: &RequestContext,
    names: &[(String, String)],
    details: Details,
) -> Result<Result<Page, Alert>, PageError> {
    let back = "/domains/new".to_owned();
    let context = ctx.operation_context()?;
    let count = [("n", names.len().into())];
    let are_applications = names.iter().try_fold(true, |so_far, (_, stored)| {
        launch_fields::is_application(ctx, stored).map(|is| so_far && is)
    })?;
    let button = ctx.t_args(if are_applications { "application-button" } else { "register-button" }, &count);
    let before = Step::all(ctx, details.before.clone());

    if let [(name, stored)] = names {
        let mut after = new_hosts::create_commands(ctx, details.later.clone()).await?;

        // The subordinate hosts don't exist when the domain is created, so an update attaches them afterwards.
        if !after.is_empty() {
            let add_name_servers = details.later.iter().map(|server| server.name.clone()).collect();
            let update = UpdateDomain { name: stored.clone(), add_name_servers, ..UpdateDomain::default() };
            after.push(update.prepare(&context).await?.command);
        }
        let id = if are_applications { "application-new-title" } else { "register-title" };
        let title = ctx.t_args(id, &[("name", name.as_str().into())]);
        let dialog =
            Dialog::new(title, button, path(stored)).back(back).with_steps(before, Step::all(ctx, after));
        let prepared = prepare(ctx, stored, &details).await?;
        return preview::build(ctx, prepared, dialog).await;
    }

    let reason = details.reason.clone();
    let mut commands = Vec::new();
    if let Some(alert) = bulk_preview::check_steps(ctx, &before, &reason)? {
        return Ok(Err(alert));
    }
    for (name, stored) in names {
        match prepare(ctx, stored, &details).await? {
            Ok(prepared) => commands.push((name.clone(), prepared.command)),
            Err(error) => return Ok(Err(preview::error_alert(ctx, error)?)),
        }
    }

    let title =
        ctx.t_args(if are_applications { "application-many-title" } else { "register-many-title" }, &count);
    let batch =
        BulkProposal { title, button, reason, destructive: false, back, commands, missing: Vec::new() };
    bulk_preview::preview_with_steps(ctx, batch, before).await.map(Ok)
}
