//! One action for many domains, which are typed, pasted, or selected in a list.

use super::{
    actions::{self, ACTIONS, DomainAction, Years},
    matches::{self, Matches},
    new_hosts,
};
use crate::{
    components::{Form, ListAction, Page},
    forms::{self, Checkbox, Optional, OrShow, StaffReason, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{bulk::portfolio, contact},
    request_context::RequestContext,
    review::bulk_preview::{self, BulkProposal, EDITED_MAX},
};
use operations::values::ListKind;
use registry::{DomainName, auth::Permission, domain};

/// The other actions need details for each domain.
const BULK_ACTIONS: [DomainAction; 11] = [
    DomainAction::Renew,
    DomainAction::Hold,
    DomainAction::SetNameServers,
    DomainAction::SetContacts,
    DomainAction::Release,
    DomainAction::Lock,
    DomainAction::Unlock,
    DomainAction::Approve,
    DomainAction::Reject,
    DomainAction::Cancel,
    DomainAction::Delete,
];

form! {
    struct BulkForm(ctx, names: String) {
        names: Text => rows(6).value(names).hint("many-hint").required(),
        act: Text = "many-what" => select_words("many-{}", allowed_actions(ctx).map(|(_, word)| word))
            .initial_query(),
        reason: StaffReason => hint("reason-hint"),
    }
}

form! {
    /// What some actions need. [`actions::prepare`] reads it as it reads the forms of one domain.
    struct DetailsForm(ctx) {
        years: Years = "renew-for" => initial_query().only_for("renew"),
        free: Checkbox = "waive-fee" => only_for("renew").only_if(crate::pages::billing::may_waive_fees(ctx)),
        servers: Optional = "name-servers" => rows(3)
            .initial_query()
            .hint_text(new_hosts::hint(ctx, "many-servers-hint"))
            .only_for("servers"),
        owner: Optional => initial_query().only_for("contacts"),
        admin: Optional = "contact-admin" => initial_query().hint("many-contacts-hint").only_for("contacts"),
        tech: Optional = "contact-tech" => initial_query().hint("many-contacts-hint").only_for("contacts"),
        billing: Optional = "contact-billing" => initial_query()
            .hint("many-contacts-hint")
            .only_for("contacts"),
    }
}

fn allowed_actions(ctx: &RequestContext) -> impl Iterator<Item = (DomainAction, &'static str)> {
    let writes = ctx.has_permission(Permission::DomainWrite);
    let holds = ctx.has_permission(Permission::DomainHold);
    let may = move |action: DomainAction| {
        writes || (holds && matches!(action, DomainAction::Hold | DomainAction::Release))
    };
    let word = |action: DomainAction| match action {
        DomainAction::SetNameServers => Some("servers"),
        DomainAction::SetContacts => Some("contacts"),
        _ => ACTIONS.into_iter().find(|(known, ..)| *known == action).map(|(_, word, _)| word),
    };
    BULK_ACTIONS
        .into_iter()
        .filter(move |action| may(*action))
        .filter_map(move |action| Some((action, word(action)?)))
}

/// The buttons of the list's action bar.
pub(super) fn list_actions(ctx: &RequestContext) -> Vec<ListAction> {
    // A registrar cancels transfers of domains that its list doesn't have.
    let for_listed =
        allowed_actions(ctx).filter(|(action, _)| ctx.is_staff() || *action != DomainAction::Cancel);
    let buttons = for_listed.map(|(action, word)| ListAction {
        url: "/bulk",
        name: "act",
        value: word.into(),
        text: ctx.t(&format!("many-{word}")),
        is_destructive: action == DomainAction::Delete,
    });
    buttons.chain(portfolio::list_actions(ctx)).collect()
}

/// The names of all domains that match the list's filter. The form shows them, so later matches aren't included unseen.
fn all_matches(ctx: &RequestContext) -> Result<Vec<String>, PageError> {
    let _slot = crate::csv_export::acquire_slot(ctx)?;
    let query = matches::query(ctx);
    let all = Matches::of_list(ctx, &query)?.first(EDITED_MAX + 1)?;
    if all.len() > EDITED_MAX {
        return Err(PageError::Invalid(ctx.t_args("list-too-many", &[("most", EDITED_MAX.into())])));
    }
    Ok(all.iter().map(|item| item.name.to_string()).collect())
}

async fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let chosen: Vec<&str> = ctx.query.all("pick").collect();
    let sent = if ctx.form.has("names") { &ctx.form } else { &ctx.query };
    let names = if chosen.is_empty() { sent.get("names").to_owned() } else { chosen.join("\n") };

    let mut fields = BulkForm::fields(ctx, names);
    if ctx.has_permission(Permission::DomainWrite) {
        // The details follow the choice of the action.
        fields.splice(2..2, DetailsForm::fields(ctx));
    }

    let form = Form::review(ctx, "/bulk", fields).hint(ctx.t("nothing-changes-yet")).back(ctx, "/domains");
    let page = Page::new("domains", ctx.t("many-title"))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .subtitle(match chosen.len() {
            0 => ctx.t_args("names-at-a-time", &[("n", EDITED_MAX.into())]),
            n => ctx.t_args("batch-names", &[("n", n.into())]),
        })
        .form(form);
    let page = portfolio::with_tabs(ctx, page, "/bulk");
    contact::picker::add(ctx, page, ctx.registrar(), "picker-same-registrant").await
}

/// Turns the list's "Select all" into the names that it stands for.
pub async fn pick_all_matches(ctx: &mut RequestContext) -> Result<(), PageError> {
    if ctx.query.has("all") {
        let names = ctx.blocking(all_matches).await?;
        ctx.query.0.retain(|(name, _)| name != "pick");
        ctx.query.0.extend(names.into_iter().map(|name| ("pick".to_owned(), name)));
    }
    Ok(())
}

pub async fn form(mut ctx: RequestContext) -> PageResult {
    pick_all_matches(&mut ctx).await?;
    Ok(page(&ctx).await?.into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let form = page(&ctx).await?;
    if contact::picker::is_search(&ctx) {
        return Ok(form.into());
    }

    let BulkForm { names, act, reason } = BulkForm::parse(&ctx)?;
    let chosen = allowed_actions(&ctx).find(|(_, word)| *word == act);
    let (action, word) = chosen.ok_or_else(|| ctx.t("many-what")).or_show(&form)?;
    let list = forms::pasted_names::parse(&ctx, &names, ListKind::Domains).or_show(&form)?;
    let names = bulk_preview::normalize_names(&ctx, list.names, EDITED_MAX).or_show(&form)?;
    if let Some(message) = find_missing_details(&ctx, action, &DetailsForm::parse(&ctx)?) {
        let field = if action == DomainAction::SetContacts { "owner" } else { "servers" };
        return Err(form.error_at(field, message));
    }

    let mut latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    // An empty field leaves its role as it is.
    latest.form.0.retain(|(_, value)| !value.trim().is_empty());

    let mut commands = Vec::new();
    let mut missing = Vec::new();
    let mut steps = Vec::new();
    for (typed, stored) in &names {
        let Some((name, domain)) = find(&latest, stored)? else {
            missing.push(typed.clone());
            continue;
        };

        // All domains get the same name servers, so missing hosts are created only once.
        if action == DomainAction::SetNameServers && steps.is_empty() {
            steps = actions::host_steps(&latest, &name, &form).await?;
        }
        commands.push((typed.clone(), actions::prepare(&latest, action, &name, &domain).await??.command));
    }

    if let Some(alert) = bulk_preview::check_steps(&latest, &steps, &reason)? {
        return Ok(PageResponse::InvalidForm(Box::new(form.alert(alert))));
    }

    let n = [("n", (names.len() as u64).into())];
    let batch = BulkProposal {
        title: ctx.t_args(&format!("many-{word}-title"), &n),
        button: ctx.t(&format!("many-{word}")),
        reason,
        destructive: action.is_destructive(),
        back: "/bulk".into(),
        commands,
        missing,
    };
    let review = bulk_preview::preview_with_steps(&ctx, batch, steps).await?;
    Ok(forms::pasted_names::with_notices(review, &list.notices).into())
}

/// What an action needs and the form lacks.
fn find_missing_details(ctx: &RequestContext, action: DomainAction, details: &DetailsForm) -> Option<String> {
    let DetailsForm { servers, owner, admin, tech, billing, .. } = details;
    match action {
        DomainAction::SetNameServers if servers.is_none() => Some(ctx.t("many-servers-missing")),
        DomainAction::SetNameServers => actions::find_syntax_error(ctx),
        DomainAction::SetContacts if [owner, admin, tech, billing].into_iter().all(Option::is_none) => {
            Some(ctx.t("many-contacts-missing"))
        }
        _ => None,
    }
}

/// `None`: the name is not registered.
fn find(ctx: &RequestContext, stored: &str) -> Result<Option<(DomainName, domain::Domain)>, PageError> {
    let Ok(name) = DomainName::parse(stored) else { return Ok(None) };
    Ok(domain::find_effective(&ctx.view, &name)?.map(|domain| (name, domain)))
}
