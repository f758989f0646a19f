//! Shows registrants their data, domains and registrar, and who received their data. A visitor names a domain, and the
//! link goes to its registrant's address.

use crate::{
    auth::security_events::record_invalid_link,
    components::{Alert, Button, Card, Cell, Column, Form, Inline, Line, Page, Section, Severity, Table},
    forms::{Text, form},
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{
        self,
        contact::data_properties,
        disclosure::{
            registrant_log::disclosures_card,
            request_form::{registrar_properties, resolve_domain, submit},
        },
    },
    request_context::RequestContext,
    review::preview,
};
use registry::{
    Command, ContactId, DomainName, Freshness, RegistrarId,
    domain::{self, AuthInfoIssue, NameCondition},
    mail::registrant_link::{LinkedRegistrant, RegistrantLink, RegistrantLinkRequest},
    tld::{self, NameLocation},
    types::{authinfo::NewAuthInfo, epp_status::Status, idn},
    view,
};
use std::collections::BTreeSet;

/// How many of the domains that use a contact are examined for one page.
const DOMAINS_MAX: usize = 1000;

form! {
    struct LinkForm {
        domain: Text = "contact-form-domain" => required(),
    }
}

form! {
    struct AuthInfoForm(ctx, names: &[DomainName]) {
        domain: Text = "contact-form-domain" => select(names.iter().map(|name| (name.to_string(), pages::domain::unicode(name)))),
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
    Ok(Page::new("", ctx.t("own-data-sent"))
        .wide()
        .subtitle(ctx.t("own-data-sent-text"))
        .alert(mail_delay::alert(&ctx)?)
        .into())
}

/// Changes nothing, because mail filters open links too.
pub async fn show(mut ctx: RequestContext) -> PageResult {
    let Some(registrant) = open_link(&mut ctx).await? else { return invalid_link(&ctx) };
    Ok(ctx.blocking(move |ctx| data_page(ctx, &registrant)).await?.into())
}

/// Gives a domain of the link's registrant a new authInfo, and shows it once.
pub async fn issue_authinfo(mut ctx: RequestContext) -> PageResult {
    let Some(registrant) = open_link(&mut ctx).await? else { return invalid_link(&ctx) };
    let page =
        |title: String| Page::new("", title).wide().button(Button::new(link_path(&ctx), ctx.t("back")));
    let failure = |alert| PageResponse::InvalidForm(Box::new(page(ctx.t("own-code-title")).alert(alert)));

    let found = resolve_domain(&ctx, &AuthInfoForm::parse(&ctx)?.domain)?;
    let found = found.filter(|(_, tld)| tld.policy.registrant_authinfo);
    let domain =
        found.as_ref().map(|(name, _)| domain::find_effective(&ctx.view, name)).transpose()?.flatten();
    let Some(((name, tld), domain)) = found.zip(domain.filter(|it| it.registrant == Some(registrant.id)))
    else {
        return Ok(failure(Alert::new(Severity::Error, ctx.t("own-code-domain-invalid"))));
    };

    ctx.panel.memory.registrant_link_throttle.ensure_admitted(ctx.peer)?;
    let code = pages::domain::new_authinfo();
    let authinfo = NewAuthInfo::new(&ctx.panel.services.keys, random::bytes(), &code);
    let issue = AuthInfoIssue {
        name: name.clone(),
        registrant: registrant.id,
        serial: registrant.contact.verification.serials.address,
        authinfo: authinfo.map_err(|_| PageError::Busy)?,
    };
    if let Err(refusal) = submit(&ctx, Command::AuthInfoIssue(Box::new(issue))).await? {
        return Ok(failure(preview::refusal_alert(&ctx, &refusal)));
    }

    let mut lines = vec![Line::from(Inline::Code(code)), ctx.t("own-code-text").into()];
    if tld.policy.authinfo_days > 0 {
        lines.push(ctx.t_args("own-code-valid", &[("n", i64::from(tld.policy.authinfo_days).into())]).into());
    }
    if domain.statuses.has(Status::ClientTransferProhibited) && !domain.stage.is_deleted() {
        lines.push(ctx.t("own-code-locked").into());
    }
    let card = Card::new("code", pages::domain::unicode(&name)).section(Section::Paragraphs(lines));
    Ok(page(ctx.t("own-code-title")).block(card).into())
}

/// `None`: the link in the path is not valid.
async fn open_link(ctx: &mut RequestContext) -> Result<Option<LinkedRegistrant>, PageError> {
    ctx.panel.memory.link_throttle.ensure_unblocked(ctx.peer)?;

    // A change of the address must end the link on every node at once.
    let services = &ctx.panel.services;
    ctx.view = services.backend.view(Freshness::Linearizable).await?;
    if !is_enabled(ctx) {
        return Err(PageError::NotFound);
    }
    let now = services.backend.now().max(ctx.state_time());
    let opened =
        RegistrantLink::parse(ctx.path.get("link")).map(|link| link.open(&ctx.view, &services.keys, now));
    Ok(opened.transpose()?.flatten())
}

fn invalid_link(ctx: &RequestContext) -> PageResult {
    record_invalid_link(ctx);
    Ok(PageResponse::form_error(form_page(ctx)?, ctx.t("own-data-link-invalid")))
}

fn link_path(ctx: &RequestContext) -> String {
    format!("/registrant/{}", ctx.path.get("link"))
}

fn data_page(ctx: &RequestContext, registrant: &LinkedRegistrant) -> Result<Page, PageError> {
    ctx.log.note_view(&registrant.contact.handle);
    let data = Card::new("data", ctx.t("own-data-contact"))
        .hint(registrant.contact.handle.clone())
        .section(Section::Properties(data_properties(ctx, &registrant.data)));

    // After a transfer, a domain can have another registrar than its registrant's contact.
    let mut sponsors = BTreeSet::from([registrant.contact.sponsor]);
    let mut with_codes = Vec::new();
    let domains = domains_card(ctx, registrant.id, &mut sponsors, &mut with_codes)?;
    let mut registrars = Card::new("registrar", ctx.t("registrar"));
    for id in sponsors {
        registrars = registrars.section(Section::Properties(registrar_properties(ctx, id)?));
    }

    let mut page = Page::new("", ctx.t("own-data-title"))
        .wide()
        .subtitle(ctx.t("own-data-corrections"))
        .block(data)
        .block(domains);
    if !with_codes.is_empty() {
        let form =
            Form::new(link_path(ctx), AuthInfoForm::fields(ctx, &with_codes), ctx.t("own-code-button"));
        page =
            page.block(Card::new("code", ctx.t("own-code-title")).section(form.hint(ctx.t("own-code-hint"))));
    }
    Ok(page.block(registrars).block(disclosures_card(ctx, &[registrant.id])?))
}

/// Adds the domains' registrars to `sponsors`, and those whose TLD gives registrants an authInfo to `with_codes`.
fn domains_card(
    ctx: &RequestContext,
    id: ContactId,
    sponsors: &mut BTreeSet<RegistrarId>,
    with_codes: &mut Vec<DomainName>,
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
            if matches!(tld::locate(&ctx.view, &name)?, NameLocation::Registrable { tld, .. } if tld.policy.registrant_authinfo)
            {
                with_codes.push(name.clone());
            }
            let state = domain::name_state(&ctx.view, &name)?;

            // Who has requested a transfer is not public.
            let mut all = pages::domain::explanations(ctx, &found, &state)?.into_iter();
            let reason = all.find(|it| it.condition != NameCondition::PendingTransfer);
            let status =
                Line::from(pages::domain::status(ctx, &state)).and(reason.map(|it| Inline::Muted(it.title)));
            table.push(vec![
                Cell::from(idn::both_forms(name.as_str()).into_owned()),
                status.into(),
                pages::domain::dns_status(ctx, state.dns.state, state.dns.is_paused).into(),
                ctx.texts.date(found.expiry).into(),
                public.registrar.profile.name.clone().into(),
            ]);
        }
    }

    let card = Card::new("domains", title).section(table.or_text(ctx.t("own-data-no-domains")));
    if names.next().is_none() {
        return Ok(card);
    }
    let next = format!("{}?skip={}", link_path(ctx), skip + DOMAINS_MAX);
    Ok(card.footer(ctx.t("own-data-more-domains")).footer(Inline::link(next, ctx.t("list-next"))))
}
