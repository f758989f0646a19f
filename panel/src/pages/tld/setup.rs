//! The checklists of a closed TLD and of an empty registry.

use super::path;
use crate::{
    components::{Card, CheckItem, Inline, Line, Section, Severity, Shape},
    page_error::PageError,
    pages::{self, domain},
    request_context::RequestContext,
    routes::can_open,
};
use registry::{
    Command, DomainName, TldId,
    auth::{self, Permission, User},
    registrar,
    tld::{self, Policy, SetupStep},
    view::{self, DomainFilter},
};

/// A step with the texts `setup-KEY` and `setup-KEY-text`. `href` is its form, if the user may open that.
fn item(ctx: &RequestContext, key: &str, is_done: bool, href: Option<String>) -> CheckItem {
    let title = ctx.t(&format!("setup-{key}"));
    if is_done {
        return CheckItem {
            severity: Severity::Ok,
            shape: Shape::Dot,
            title: title.into(),
            text: ctx.t("done").into(),
        };
    }
    let title = match href {
        Some(href) => Line::from(Inline::link(href, title)),
        None => title.into(),
    };
    let text = ctx.t(&format!("setup-{key}-text")).into();
    CheckItem { severity: Severity::Neutral, shape: Shape::Ring, title, text }
}

/// The pending requests for a TLD's policy, each with the steps that it leaves.
fn requests(
    ctx: &RequestContext,
    name: &DomainName,
    id: Option<TldId>,
) -> Result<Vec<(u64, Vec<SetupStep>)>, PageError> {
    let mut all = Vec::new();
    for (number, approval) in auth::approval::pending(&ctx.view, ctx.state_time())? {
        if let Some(Command::PolicySet(set)) = approval.planned.as_deref()
            && set.tld == name.as_str()
        {
            all.push((number, set.policy.steps_left(&ctx.view, id)?));
        }
    }
    Ok(all)
}

/// `draft` is set for a TLD that doesn't exist yet.
fn tld_items(
    ctx: &RequestContext,
    name: &DomainName,
    policy: &Policy,
    draft: Option<u64>,
) -> Result<Vec<CheckItem>, PageError> {
    let id = tld::by_name(&ctx.view, name)?.map(|tld| tld.id);
    let left = policy.steps_left(&ctx.view, id)?;
    let requests = requests(ctx, name, id)?;
    let in_draft = |sign: char| draft.map(|number| format!("{sign}draft={number}")).unwrap_or_default();
    let own = path(name);
    let account = match registrar::all(&ctx.view)?.as_slice() {
        [(_, only)] => format!("{}/account", pages::registrar::path(&only.handle)),
        _ => "/registrars".to_owned(),
    };
    let step_item = |step: SetupStep| {
        let (route, href) = match step {
            SetupStep::Prices => ("/zones/{zone}/prices", format!("{own}/prices{}", in_draft('?'))),
            SetupStep::NameServers => {
                ("/zones/{zone}/rules", format!("{own}/rules?only=dns{}", in_draft('&')))
            }
            // A draft has no lists yet.
            SetupStep::ReservedNames if draft.is_some() => {
                ("/zones/{zone}/rules", format!("{own}/rules?only=patterns{}", in_draft('&')))
            }
            SetupStep::ReservedNames => ("/reserved", format!("/reserved?zone={name}&form=change")),
            SetupStep::Registrar => ("/registrars/new", "/registrars/new".to_owned()),
            SetupStep::Account => ("/registrars/{handle}/credit", account.clone()),
            SetupStep::Open if draft.is_some() => {
                ("/zones/{zone}/rules", format!("{own}/rules?only=registrars{}", in_draft('&')))
            }
            SetupStep::Open => ("/zones/{zone}/rules", format!("{own}?form=open")),
        };
        let request = requests.iter().find(|(_, leaves)| left.contains(&step) && !leaves.contains(&step));
        if let Some((number, _)) = request {
            let link = Inline::link(format!("/approvals/{number}"), ctx.t("draft-see-approval"));
            let text = Line::from(ctx.t("setup-requested")).and(link);
            let waiting = item(ctx, step.as_str(), false, None);
            return CheckItem { severity: Severity::Warn, shape: Shape::Half, text, ..waiting };
        }

        let is_done = !left.contains(&step);
        let shown = item(ctx, step.as_str(), is_done, can_open(ctx, route).then_some(href));
        // The other steps can follow the opening, but a name that is sold stays sold.
        if step == SetupStep::ReservedNames && !is_done && !policy.admits_nobody() {
            return CheckItem { severity: Severity::Warn, shape: Shape::Triangle, ..shown };
        }
        shown
    };
    Ok(SetupStep::ALL.map(step_item).into())
}

/// The steps up to "Open", for staff.
pub fn checklist(
    ctx: &RequestContext,
    name: &DomainName,
    policy: &Policy,
) -> Result<Option<Card>, PageError> {
    if !ctx.is_staff() || !policy.admits_nobody() {
        return Ok(None);
    }
    let launch = can_open(ctx, "/zones/{zone}/launch")
        .then(|| Inline::link(format!("{}/launch", path(name)), ctx.t("draft-add-launch")));
    let card = Card::new("setup", ctx.t("setup-title")).header_end(launch);
    Ok(Some(card.section(Section::Checks(tld_items(ctx, name, policy, None)?))))
}

/// The same steps in the draft of a new TLD.
pub fn draft_checklist(
    ctx: &RequestContext,
    name: &DomainName,
    policy: &Policy,
    draft: u64,
) -> Result<Card, PageError> {
    let card = Card::new("setup", ctx.t("setup-title")).hint(ctx.t("setup-draft-hint"));
    Ok(card.section(Section::Checks(tld_items(ctx, name, policy, Some(draft))?)))
}

/// The way to the first domain, for those who can create a TLD. `None` once the registry has a domain.
pub fn first_steps(ctx: &RequestContext) -> Result<Option<Card>, PageError> {
    if !can_open(ctx, "/new-tld")
        || view::count_up_to(&ctx.view, &ctx.panel.cache, &DomainFilter::default(), 1)?.0 > 0
    {
        return Ok(None);
    }

    let tlds = tld::all(&ctx.view)?;
    let oldest = tlds.iter().min_by_key(|(_, tld)| tld.created);
    let mut items = Vec::from_iter(approver_item(ctx)?);
    items.push(item(ctx, "tld", oldest.is_some(), Some("/new-tld".to_owned())));
    match oldest {
        Some((name, tld)) => items.extend(tld_items(ctx, name, &tld.policy, None)?),
        None => items.extend(SetupStep::ALL.map(|step| item(ctx, step.as_str(), false, None))),
    }

    let may_register =
        can_open(ctx, "/domains/new") && tlds.iter().any(|(_, tld)| !tld.policy.admits_nobody());
    items.push(item(ctx, "domain", false, may_register.then(|| "/domains/new".to_owned())));
    let link = oldest.map(|(name, _)| Inline::object_link(path(name), format!(".{}", domain::unicode(name))));
    Ok(Some(Card::new("setup", ctx.t("setup-first-title")).header_end(link).section(Section::Checks(items))))
}

/// The user that a new cluster starts with counts as a colleague, but can't sign in. Every step would wait for it.
fn approver_item(ctx: &RequestContext) -> Result<Option<CheckItem>, PageError> {
    let own = &ctx.current_user()?.user.name;
    let mut cli_only = None;
    for user in auth::users_of_tenant(&ctx.view, None)? {
        let may_approve = user.name != *own
            && user.is_active(ctx.state_time())
            && user.has_permission(&ctx.view, Permission::RulesDraft)?;
        if may_approve && uses_only_cli(&user) {
            cli_only = Some(user.name);
        } else if may_approve && !auth::sign_in::is_invited(&ctx.view, &user.name)? {
            return Ok(None);
        }
    }

    Ok(cli_only.map(|name| {
        let title = ctx.t("setup-approver");
        let command = Inline::Code(format!("namingo-admin user remove {name}"));
        CheckItem {
            severity: Severity::Warn,
            shape: Shape::Triangle,
            title: if can_open(ctx, "/people/new") {
                Inline::link("/people/new", title).into()
            } else {
                title.into()
            },
            text: Line::from(ctx.t_args("setup-approver-text", &[("name", name.into())])).and(command),
        }
    }))
}

fn uses_only_cli(user: &User) -> bool {
    user.password.is_none() && !(user.certificates.is_empty() && user.unix_users.is_empty())
}
