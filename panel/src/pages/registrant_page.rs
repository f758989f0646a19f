//! Shows registrants their data, domains and registrar, and who received their data. A visitor names a domain, and the
//! link goes to its registrant's address.

use super::{
    contacts::data_properties,
    disclosure_log_for_registrants::disclosures_card,
    disclosure_request_form::{registrar_properties, resolve_domain, submit},
    domains,
};
use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Page, Section, Table},
    forms::{Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use registry::{
    Command, ContactId, Freshness, RegistrarId,
    domain::{self, NameCondition},
    mail::registrant_link::{LinkedRegistrant, RegistrantLink, RegistrantLinkRequest},
    tld, view,
};
use std::collections::BTreeSet;

/// How many of the domains that use a contact are examined for one page.
const DOMAINS_MAX: usize = 1000;

form! {
    struct LinkForm {
        domain: Text = "contact-form-domain" => required(),
    }
}

pub fn is_enabled(ctx: &RequestContext) -> bool {
    tld::any_policy(&ctx.view, |policy| policy.registrant_page).unwrap_or(false)
}

pub fn form_page(ctx: &RequestContext) -> Result<Page, PageError> {
    if !is_enabled(ctx) {
        return Err(PageError::NotFound);
    }
    let form = Form::new("/registrant", LinkForm::fields(ctx), ctx.t("own-data-send"));
    Ok(Page::new("", ctx.t("own-data-title")).wide().subtitle(ctx.t("own-data-lede")).form(form))
}

/// The response is the same for every name of a TLD, whether it is registered or not.
pub async fn send_link(ctx: RequestContext) -> PageResult {
    let form = form_page(&ctx)?;
    let LinkForm { domain } = LinkForm::parse(&ctx)?;
    let found = resolve_domain(&ctx, &domain)?.filter(|(_, tld)| tld.policy.registrant_page);
    let (name, _) = found.ok_or_else(|| form.error_at("domain", ctx.t("own-data-domain-invalid")))?;

    ctx.panel.memory.registrant_link_throttle.ensure_admitted(ctx.peer)?;
    submit(&ctx, Command::RegistrantLinkRequest(RegistrantLinkRequest { name })).await??;
    Ok(Page::new("", ctx.t("own-data-sent")).wide().subtitle(ctx.t("own-data-sent-text")).into())
}

/// Changes nothing, because mail filters open links too.
pub async fn show(mut ctx: RequestContext) -> PageResult {
    let throttle = &ctx.panel.memory.link_throttle;
    throttle.ensure_unblocked(ctx.peer)?;

    // A change of the address must end the link on every node at once.
    let services = &ctx.panel.services;
    ctx.view = services.backend.view(Freshness::Linearizable).await?;
    let form = form_page(&ctx)?;
    let now = services.backend.now().max(ctx.state_time());
    let opened =
        RegistrantLink::parse(ctx.path.get("link")).map(|link| link.open(&ctx.view, &services.keys, now));
    let Some(registrant) = opened.transpose()?.flatten() else {
        throttle.record_failure(ctx.peer);
        return Ok(PageResponse::form_error(form, ctx.t("own-data-link-invalid")));
    };
    Ok(ctx.blocking(move |ctx| data_page(ctx, &registrant)).await?.into())
}

fn data_page(ctx: &RequestContext, registrant: &LinkedRegistrant) -> Result<Page, PageError> {
    let data = Card::new("data", ctx.t("own-data-contact"))
        .hint(registrant.contact.handle.clone())
        .section(Section::Properties(data_properties(ctx, &registrant.data)));

    // After a transfer, a domain can have another registrar than its registrant's contact.
    let mut sponsors = BTreeSet::from([registrant.contact.sponsor]);
    let domains = domains_card(ctx, registrant.id, &mut sponsors)?;
    let mut registrars = Card::new("registrar", ctx.t("registrar"));
    for id in sponsors {
        registrars = registrars.section(Section::Properties(registrar_properties(ctx, id)?));
    }

    Ok(Page::new("", ctx.t("own-data-title"))
        .wide()
        .subtitle(ctx.t("own-data-corrections"))
        .block(data)
        .block(domains)
        .block(registrars)
        .block(disclosures_card(ctx, &[registrant.id])?))
}

/// Adds the domains' registrars to `sponsors`.
fn domains_card(
    ctx: &RequestContext,
    id: ContactId,
    sponsors: &mut BTreeSet<RegistrarId>,
) -> Result<Card, PageError> {
    let title = ctx.t("menu-domains");
    let mut columns = vec![Column::key(ctx.t("name"))];
    columns.extend([ctx.t("status"), "DNS".to_owned(), ctx.t("expiry"), ctx.t("registrar")].map(Column::new));
    let mut table = Table::new(title.clone(), columns);

    // The link has an offset, because a cursor could be the name of a domain that has another registrant.
    let skip = ctx.query.get("skip").parse::<u32>().unwrap_or_default() as usize;
    let mut names = view::domains_of_contact(&ctx.view, id).skip(skip);
    for name in names.by_ref().take(DOMAINS_MAX) {
        let name = name?;
        if let Some(found) =
            domain::find_effective(&ctx.view, &name)?.filter(|found| found.registrant == Some(id))
            && let Some(public) = view::domain(&ctx.view, &ctx.panel.cache, &name)?
        {
            sponsors.insert(found.sponsor);
            let state = domain::name_state(&ctx.view, &name)?;

            // Who has requested a transfer is not public.
            let mut all = domains::explanations(ctx, &found, &state)?.into_iter();
            let reason = all.find(|it| it.condition != NameCondition::PendingTransfer);
            let status =
                Line::from(domains::status(ctx, &state)).and(reason.map(|it| Inline::Muted(it.title)));
            table.push(vec![
                Cell::from(view::both_forms(name.as_str()).into_owned()),
                status.into(),
                domains::dns_status(ctx, state.dns.state, state.dns.is_paused).into(),
                ctx.texts.date(found.expiry).into(),
                public.registrar.profile.name.clone().into(),
            ]);
        }
    }

    let card = Card::new("domains", title).section(table.or_text(ctx.t("own-data-no-domains")));
    if names.next().is_none() {
        return Ok(card);
    }
    let next = format!("/registrant/{}?skip={}", ctx.path.get("link"), skip + DOMAINS_MAX);
    Ok(card.footer(ctx.t("own-data-more-domains")).footer(Inline::link(next, ctx.t("list-next"))))
}
