//! Shows registrants who received their data and why, and who is requesting it now. The link goes to their verified address.

use super::request_form::{claim_labels, legal_basis_label, open_document, sealing_context, submit};
use crate::{
    auth::security_events::record_invalid_link,
    components::{Alert, Block, Card, Cell, Column, Form, Line, Page, Severity, Table},
    forms::{Optional, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    server::percent_encode,
};
use registry::{
    Command, ContactId, DisclosureId, Freshness, contact, disclosure,
    disclosure::{
        DisclosureApplication, DisclosureObjection, DisclosureRequest, DocumentKind as Paper, REASON_MAX,
    },
    verification::{JoinedLink, LinkPurpose},
    view,
};
use std::cmp::Reverse;
use storage::View;

form! {
    struct ObjectionForm(ctx, number: DisclosureId) {
        request: Text => hidden(number),
        text: Optional = "objection-text" => rows(6).hint("objection-hint"),
    }
}

/// What a link opens. One mail may be about several contacts or requests.
enum LinkTarget {
    /// The logs of the registrant's contacts.
    Log(Vec<ContactId>),
    /// Requests to which the registrant can object, by their numbers.
    Objection(Vec<(DisclosureId, DisclosureRequest)>),
}

/// Reads the link in the path. Whatever is wrong with it, the response is the same.
async fn open_link(ctx: &RequestContext) -> Result<LinkTarget, PageError> {
    ctx.panel.memory.link_throttle.ensure_unblocked(ctx.peer)?;
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    if let Some(opened) = resolve_link(ctx, &view)? {
        return Ok(opened);
    }
    record_invalid_link(ctx);
    Err(PageError::InvalidLink)
}

fn resolve_link(ctx: &RequestContext, view: &View) -> Result<Option<LinkTarget>, PageError> {
    let Some(link) = JoinedLink::parse(ctx.path.get("link")) else { return Ok(None) };
    let repository = ctx.panel.repository(view)?;
    let is_for = |registrant| -> Result<bool, PageError> {
        let Some(contact) = view::contact_by_id(view, registrant)? else { return Ok(false) };
        let data = contact::open(&ctx.panel.services.keys, &repository, &contact.handle, &contact.sealed);
        Ok(link.is_valid_for(view, &ctx.panel.services.keys, &data?.email)?)
    };

    let mut registrants = Vec::new();
    let mut requests = Vec::new();
    for number in &link.numbers {
        match link.link.purpose {
            LinkPurpose::Log if is_for(ContactId(*number))? => registrants.push(ContactId(*number)),
            LinkPurpose::Objection => {
                let request = disclosure::by_number(view, DisclosureId(*number))?;
                let Some(request) = request else { continue };
                if let Some(period) = &request.objection_period
                    && is_for(period.registrant)?
                {
                    requests.push((DisclosureId(*number), request));
                }
            }
            _ => {}
        }
    }

    Ok(match (registrants.is_empty(), requests.is_empty()) {
        (false, _) => Some(LinkTarget::Log(registrants)),
        (_, false) => Some(LinkTarget::Objection(requests)),
        _ => None,
    })
}

/// Changes nothing, because mail filters open links too.
pub async fn show(ctx: RequestContext) -> PageResult {
    let mut page = Page::new("", ctx.t("log-page")).wide();
    match open_link(&ctx).await? {
        LinkTarget::Log(registrants) => {
            page = page.subtitle(ctx.t("log-lede")).block(disclosures_card(&ctx, &registrants)?);
        }
        LinkTarget::Objection(requests) => {
            // one at a time, beginning with those that the registrant has not answered
            let open = requests.iter().filter(|(_, request)| request.decision.is_none());
            let next =
                open.min_by_key(|(_, request)| request.objection_period.and_then(|period| period.answered));
            page = match next {
                Some((number, request)) => page.block(objection_form(&ctx, *number, request)),
                None => page.block(Alert::new(Severity::Info, ctx.t("objection-late"))),
            };
        }
    }
    Ok(page.into())
}

/// Records a registrant's response to a request.
pub async fn submit_objection(ctx: RequestContext) -> PageResult {
    let LinkTarget::Objection(requests) = open_link(&ctx).await? else { return Err(PageError::NotFound) };
    let input = ObjectionForm::parse(&ctx)?;
    let is_selected = |(number, _): &(DisclosureId, DisclosureRequest)| input.request == number.to_string();
    let is_last = requests.len() == 1;
    let (number, request) = requests.into_iter().find(is_selected).ok_or(PageError::NotFound)?;
    let registrant = request.objection_period.ok_or(PageError::NotFound)?.registrant;

    let page = Page::new("", ctx.t("log-page")).wide();
    if input.text.as_ref().is_some_and(|text| text.chars().count() > REASON_MAX) {
        let message = ctx.t_args("input-too-long", &[("max", REASON_MAX.into())]);
        return Err(page.block(objection_form(&ctx, number, &request)).error_in_field("text", &message));
    }

    let repository = ctx.panel.repository(&ctx.view)?;
    let keys = sealing_context(&ctx, &repository);
    let seal = |text| disclosure::seal(keys, &request.code, Paper::Objection, random::bytes(), &text);
    let text = input.text.map(seal).transpose()?;
    let command = Command::DisclosureObjection(Box::new(DisclosureObjection { number, registrant, text }));

    Ok(match submit(&ctx, command).await? {
        Ok(_) if !is_last => PageResponse::Redirect(link_path(&ctx)),
        Ok(_) => page.block(Alert::new(Severity::Ok, ctx.t("objection-thanks"))).into(),
        Err(_) => page.block(Alert::new(Severity::Info, ctx.t("objection-late"))).into(),
    })
}

/// The requester's own name, as long as it is kept.
fn requester_name(ctx: &RequestContext, request: &DisclosureRequest) -> Result<String, PageError> {
    let application: Option<DisclosureApplication> =
        open_document(ctx, request, Paper::Application, request.documents.application.as_ref())?;
    Ok(application.map_or_else(|| ctx.t(&format!("who-{}", request.requester_kind)), |it| it.name))
}

fn link_path(ctx: &RequestContext) -> String {
    format!("/holder/{}", percent_encode(ctx.path.get("link")))
}

/// Every disclosure that the registrant may know of: `registrants` are the numbers of its contacts.
pub(crate) fn disclosures_card(ctx: &RequestContext, registrants: &[ContactId]) -> Result<Block, PageError> {
    let mut all = Vec::new();
    for registrant in registrants {
        all.extend(disclosure::list_disclosed(&ctx.view, *registrant, ctx.panel.services.backend.now())?);
    }
    all.sort_by_key(|(number, _)| Reverse(*number));

    let title = ctx.t("log-title");
    let card = Card::new("disclosures", title.clone());
    let columns = vec![
        Column::key(ctx.t("desk-answered-on")),
        Column::new(ctx.t("desk-who")),
        Column::new(ctx.t("ask-ground")),
        Column::new(ctx.t("request-given")),
        Column::new(ctx.t("domain-name")).secondary(),
    ];
    let row = |(_, request): &(DisclosureId, DisclosureRequest)| {
        let answer = request.decision.as_ref().ok_or(PageError::NotFound)?;
        Ok::<_, PageError>(vec![
            Cell::from(ctx.texts.date(answer.at)),
            requester_name(ctx, request)?.into(),
            legal_basis_label(ctx, &request.legal_basis).into(),
            claim_labels(ctx, answer.fields).into(),
            crate::pages::domain::unicode(&request.name).into(),
        ])
    };

    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    Ok(card.section(Table::new(title, columns).with_rows(rows).or_text(ctx.t("log-none"))).into())
}

/// The form with which a registrant answers a request, before staff decide.
fn objection_form(ctx: &RequestContext, number: DisclosureId, request: &DisclosureRequest) -> Card {
    let form = Form::new(link_path(ctx), ObjectionForm::fields(ctx, number), ctx.t("objection-button"));
    let words = [
        ("name", crate::pages::domain::unicode(&request.name).into()),
        ("who", ctx.t(&format!("who-{}", request.requester_kind)).into()),
        ("ground", legal_basis_label(ctx, &request.legal_basis).into()),
        ("fields", claim_labels(ctx, request.fields).into()),
    ];
    let asked = Line::from(ctx.t_args("objection-asked", &words));
    Card::new("objection", ctx.t("objection-title")).section(asked).section(form)
}
