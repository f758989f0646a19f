//! Disclosure requests: the public form, and the page with a request's status. Requesters reach that page through a
//! mailed link. To see the disclosed data, they also need the code that the form showed.

use crate::{
    auth::security_events::record_invalid_link,
    components::{Alert, Card, Field, Form, Inline, Line, Page, Property, Section, Severity},
    forms::{self, Checkbox, Email, Options, Text, form},
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::domain::unicode,
    request_context::RequestContext,
    review::preview,
    server::percent_encode,
};
use registry::{
    Actor, Command, DisclosureId, DomainName, Freshness, Refusal, RegistrarId, Reply as RegistryReply,
    crypto::seal::{RepositoryKeys, Sealed},
    disclosure::{
        self, CollectionCode, DisclosedFields, DisclosureApplication, DisclosureCollect, DisclosureConfirm,
        DisclosureRequest, DisclosureState, DisclosureSubmit, DocumentKind as Paper, Requester,
    },
    registrar,
    tld::{self, NameLocation, RequesterKind, Tld},
    types::idn,
    verification::{Claim, Claims},
};
use serde::de::DeserializeOwned;
use std::{collections::BTreeSet, sync::Arc};

form! {
    /// The fields above the checkboxes of the claims.
    struct SubjectForm(ctx, legal_bases: Options) {
        domain: Text = "domain-name" => or_query().required(),
        ground: Text = "ask-ground" => select(legal_bases),
    }
}

form! {
    struct ApplicationForm {
        why: Text = "ask-why" => rows(6).hint("ask-why-hint").required(),
        name: Text = "ask-name" => autocomplete("name").hint("ask-name-hint").required(),
        email: Email => autocomplete("email").hint("ask-email-hint").required(),
        urgent: Checkbox = "ask-urgent",
    }
}

form! {
    struct ConfirmationForm {
        say: Text => hidden("confirm"),
    }
}

form! {
    struct CollectionForm(ctx, hint: String) {
        code: Text = "request-code" => value("").hint_text(hint).required(),
    }
}

/// The keys and the repository's name, with which documents are sealed.
pub fn sealing_context<'a>(ctx: &'a RequestContext, repository: &'a str) -> RepositoryKeys<'a> {
    ctx.panel.services.keys.for_repository(repository)
}

/// Opens one of a request's documents, if it is still kept.
pub fn open_document<T: DeserializeOwned>(
    ctx: &RequestContext,
    request: &DisclosureRequest,
    kind: Paper,
    sealed: Option<&Sealed>,
) -> Result<Option<T>, PageError> {
    let Some(sealed) = sealed else { return Ok(None) };
    let repository = ctx.panel.repository(&ctx.view)?;
    Ok(Some(disclosure::open(sealing_context(ctx, &repository), &request.code, kind, sealed)?))
}

/// The claims whose checkboxes are checked.
pub fn checked_claims(ctx: &RequestContext) -> Claims {
    Claim::ALL.into_iter().filter(|claim| is_checked(ctx, *claim)).collect()
}

fn is_checked(ctx: &RequestContext, claim: Claim) -> bool {
    forms::read::<Checkbox>(ctx, checkbox_name(claim), "", None).unwrap_or_default()
}

fn checkbox_name(claim: Claim) -> &'static str {
    match claim {
        Claim::Name => "wants-name",
        Claim::Address => "wants-address",
        Claim::Email => "wants-email",
        Claim::Phone => "wants-phone",
    }
}

/// A checkbox for each claim.
pub fn claim_checkboxes(ctx: &RequestContext, claims: Claims) -> impl Iterator<Item = Field> {
    claims.iter().map(|claim| {
        let value = if is_checked(ctx, claim) { "yes" } else { "" };
        let label = ctx.t_args("ask-field", &[("field", claim_label(ctx, claim).into())]);
        forms::field::<Checkbox>(ctx, checkbox_name(claim), "").label(label).value(value).build()
    })
}

pub fn claim_label(ctx: &RequestContext, claim: Claim) -> String {
    ctx.t(&format!("data-{}", claim.as_str()))
}

pub fn claim_labels(ctx: &RequestContext, claims: Claims) -> String {
    if claims.is_empty() {
        return ctx.t("nothing");
    }
    claims.iter().map(|claim| claim_label(ctx, claim)).collect::<Vec<_>>().join(", ")
}

/// The label of a legal basis. Operators may define their own, which have no translation.
pub fn legal_basis_label(ctx: &RequestContext, word: &str) -> String {
    ctx.texts.find(&format!("ground-{word}"), &[]).unwrap_or_else(|| word.to_owned())
}

/// The legal bases that anyone can use, in any TLD.
fn public_legal_bases(ctx: &RequestContext) -> Result<Vec<(String, String)>, PageError> {
    let tlds = tld::all(&ctx.view)?;
    let rows = tlds
        .iter()
        .flat_map(|(_, tld)| &tld.policy.disclosure)
        .filter(|row| row.who == RequesterKind::Anyone);
    let words: BTreeSet<&str> = rows.map(|row| &*row.ground).collect();
    Ok(words.into_iter().map(|word| (word.to_owned(), legal_basis_label(ctx, word))).collect())
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    form_page(ctx, None)
}

/// `error` is about the checkboxes, which are no single field.
fn form_page(ctx: &RequestContext, error: Option<String>) -> Result<Page, PageError> {
    let page = Page::new("", ctx.t("ask-title")).wide().subtitle(ctx.t("ask-lede"));
    let legal_bases = public_legal_bases(ctx)?;
    if legal_bases.is_empty() {
        return Ok(page.block(Alert::new(Severity::Info, ctx.t("ask-nowhere"))));
    }

    let mut fields = SubjectForm::fields(ctx, legal_bases);
    fields.extend(claim_checkboxes(ctx, Claim::ALL.into_iter().collect()));
    fields.extend(ApplicationForm::fields(ctx));
    let page = page.form(Form::new("/disclosure/new", fields, ctx.t("ask-button")).hint(ctx.t("ask-hint")));
    Ok(error.map(|text| Alert::new(Severity::Error, text)).into_iter().fold(page, Page::alert))
}

/// The domain that the input refers to: requesters also type `www.` and the like.
pub fn resolve_domain(ctx: &RequestContext, text: &str) -> Result<Option<(DomainName, Arc<Tld>)>, PageError> {
    let Ok(name) = idn::parse_name(&idn::pasted_name(text)) else {
        return Ok(None);
    };
    Ok(match tld::locate(&ctx.view, &name)? {
        NameLocation::Registrable { tld, name, .. } | NameLocation::Below { domain: name, tld } => {
            Some((name, tld))
        }
        NameLocation::Foreign | NameLocation::Tld { .. } => None,
    })
}

/// Creates a request. Nobody works on it before its e-mail address is confirmed.
pub async fn create(ctx: RequestContext) -> PageResult {
    let invalid =
        |field: &str, id: &str| -> PageResult { Err(new_page(&ctx)?.error_in_field(field, &ctx.t(id))) };
    let SubjectForm { domain, ground } = SubjectForm::parse(&ctx)?;
    let ApplicationForm { why, name, email, urgent } = ApplicationForm::parse(&ctx)?;
    let application = DisclosureApplication { name, email, reason: why, language: ctx.texts.tag().into() };

    let Some((name, tld)) = resolve_domain(&ctx, &domain)? else {
        return invalid("domain", "ask-not-here");
    };
    if tld.policy.disclosure.is_empty() {
        return Ok(registrar_referral(&ctx, &name)?.into());
    }

    match application.invalid_field() {
        Some("name") => return invalid("name", "ask-name-wrong"),
        Some("email") => return invalid("email", "ask-email-wrong"),
        Some(_) => return invalid("why", "ask-why-wrong"),
        None => {}
    }
    let requested = checked_claims(&ctx);
    if requested.is_empty() {
        return Err(PageError::InvalidForm(Box::new(form_page(&ctx, Some(ctx.t("ask-fields-none")))?)));
    }

    // each request costs a mail: one source can't send many
    ctx.panel.memory.disclosure_throttle.ensure_admitted(ctx.peer)?;

    let repository = ctx.panel.repository(&ctx.view)?;
    let keys = sealing_context(&ctx, &repository);
    let text = CollectionCode::format(random::bytes());
    let code = CollectionCode::hash(&text);
    let nonce = random::bytes();
    let command = DisclosureSubmit {
        requester: Requester::Individual(disclosure::address_hash(keys, &application.email)?),
        name: name.to_string(),
        legal_basis: ground.as_str().into(),
        fields: requested,
        is_urgent: urgent,
        wants_secrecy: false,
        code,
        application: disclosure::seal(keys, &code, Paper::Application, nonce, &application)?,
        copy: None,
    };

    if let Err(refusal) = submit(&ctx, Command::DisclosureSubmit(Box::new(command))).await? {
        return preview::refused(&ctx, new_page(&ctx)?, &refusal);
    }

    // Only the code's hash is stored, so this is the one chance to show it.
    let code = Card::new("code", ctx.t("ask-code")).section(Section::Lead(Inline::Code(text).into()));
    let sent = ctx.t_args("ask-sent", &[("address", application.email.into())]);
    Ok(Page::new("", ctx.t("ask-sent-title"))
        .wide()
        .subtitle(sent)
        .alert(mail_delay::alert(&ctx)?)
        .block(code.section(Line::from(ctx.t("ask-code-text"))))
        .into())
}

/// Submits a command on behalf of a requester or registrant.
pub async fn submit(
    ctx: &RequestContext,
    command: Command,
) -> Result<Result<RegistryReply, Refusal>, PageError> {
    ctx.submit(command, Actor::System).await
}

/// In TLDs that disclose nothing, the registrar has the data.
fn registrar_referral(ctx: &RequestContext, name: &DomainName) -> Result<Page, PageError> {
    let page = Page::new("", unicode(name)).wide();
    let Some(domain) = registry::domain::find_effective(&ctx.view, name)? else {
        return Ok(page.block(Alert::new(Severity::Info, ctx.t("ask-free"))));
    };
    let properties = registrar_properties(ctx, domain.sponsor)?;
    Ok(page
        .subtitle(ctx.t("ask-registrar"))
        .block(Card::new("registrar", ctx.t("registrar")).section(Section::Properties(properties))))
}

pub(crate) fn registrar_properties(
    ctx: &RequestContext,
    sponsor: RegistrarId,
) -> Result<Vec<Property>, PageError> {
    let Some(registrar) = registrar::by_id(&ctx.view, sponsor)? else { return Ok(Vec::new()) };
    let profile = registrar.profile;
    let optional = |id: &str, value: Option<String>| value.map(|value| Property::new(ctx.t(id), value));
    let mut properties = vec![Property::new(ctx.t("registrar"), profile.name)];
    properties.extend(optional("website", profile.url));
    properties.extend(optional("email", profile.abuse_email.or(profile.email)));
    properties.extend(optional("phone", profile.abuse_phone.or(profile.phone)));
    Ok(properties)
}

/// The request that the link of the path opens, in the newest state.
async fn find(
    ctx: &RequestContext,
) -> Result<(DisclosureId, DisclosureRequest, DisclosureApplication), PageError> {
    ctx.panel.memory.link_throttle.ensure_unblocked(ctx.peer)?;
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    let repository = ctx.panel.repository(&view)?;
    if let Some(found) = disclosure::by_link(sealing_context(ctx, &repository), &view, ctx.path.get("link"))?
    {
        return Ok(found);
    }
    record_invalid_link(ctx);
    Err(PageError::InvalidLink)
}

/// The path of a request's page. The context of a public page doesn't keep it.
fn request_path(ctx: &RequestContext) -> String {
    format!("/disclosure/r/{}", percent_encode(ctx.path.get("link")))
}

/// Changes nothing, because mail filters open links too.
pub async fn status(ctx: RequestContext) -> PageResult {
    let (_, request, _) = find(&ctx).await?;
    Ok(page(&ctx, &request, None)?.into())
}

/// Confirms a request, or collects its disclosed data.
pub async fn confirm_or_collect(ctx: RequestContext) -> PageResult {
    let (number, request, _) = find(&ctx).await?;
    if ConfirmationForm::parse(&ctx)?.say == "confirm" {
        submit(&ctx, Command::DisclosureConfirm(DisclosureConfirm { number })).await??;
        ctx.latest_view().await;
        return Ok(PageResponse::Redirect(request_path(&ctx)));
    }

    let Some(data) = open_document(&ctx, &request, Paper::Data, request.documents.copy.as_ref())? else {
        return Ok(page(&ctx, &request, None)?.into());
    };

    // The data is shown only after the registry has checked the code, because it counts the wrong attempts.
    let code = CollectionCode::hash(&CollectionForm::parse(&ctx)?.code);
    match submit(&ctx, Command::DisclosureCollect(DisclosureCollect { number, code })).await? {
        Ok(RegistryReply::CodeChecked { is_right: true, .. }) => {
            Ok(page(&ctx, &request, Some(&data))?.into())
        }
        Ok(RegistryReply::CodeChecked { left: 0, .. }) | Err(Refusal::NotFound { .. }) => {
            Ok(PageResponse::form_error(Page::new("", unicode(&request.name)).wide(), ctx.t("copy-closed")))
        }
        Ok(RegistryReply::CodeChecked { left, .. }) => {
            let invalid = ctx.t_args("copy-code-wrong", &[("n", i64::from(left).into())]);
            Err(page(&ctx, &request, None)?.error_in_field("code", &invalid))
        }
        Ok(_) => Err(PageError::Busy),
        Err(refusal) => Err(refusal.into()),
    }
}

/// A request as its requester sees it. `data`: what was disclosed, once the code was right.
fn page(
    ctx: &RequestContext,
    request: &DisclosureRequest,
    data: Option<&DisclosedFields>,
) -> Result<Page, PageError> {
    let state = request.state();
    let until = |at: Option<registry::Timestamp>| at.map(|at| ctx.texts.date_time(at)).unwrap_or_default();
    let subtitle = match state {
        DisclosureState::Unconfirmed => ctx.t("request-unconfirmed"),
        DisclosureState::Open | DisclosureState::Proposed => {
            ctx.t_args("request-open", &[("time", until(request.due()).into())])
        }
        other => ctx.t(&format!("request-{}-text", other.as_str().replace('_', "-"))),
    };

    let mut properties = vec![
        Property::new(ctx.t("domain-name"), unicode(&request.name)),
        Property::new(ctx.t("ask-ground"), legal_basis_label(ctx, &request.legal_basis)),
        Property::new(ctx.t("request-fields"), claim_labels(ctx, request.fields)),
    ];
    if let Some(answer) = request.decision.as_ref().filter(|_| state == DisclosureState::Granted) {
        properties.push(Property::new(ctx.t("request-given"), claim_labels(ctx, answer.fields)));
    }
    if let Some(reason) = decision_reason(ctx, request)? {
        properties.push(Property::new(ctx.t("reason"), reason));
    }

    let mut page = Page::new("", ctx.t("request-title"))
        .wide()
        .subtitle(subtitle)
        .block(Card::new("request", ctx.t("details")).section(Section::Properties(properties)));

    if state == DisclosureState::Unconfirmed {
        let form = Form::new(request_path(ctx), ConfirmationForm::fields(ctx), ctx.t("request-confirm"));
        page = page.form(form.hint(ctx.t("request-confirm-hint")));
    }

    if let Some(data) = data {
        let lines = |(claim, lines): &(Claim, Vec<String>)| {
            let value = if lines.is_empty() { ctx.t("none") } else { lines.join("; ") };
            Property::new(claim_label(ctx, *claim), value)
        };
        let card = Card::new("data", ctx.t("request-data")).hint(ctx.t("request-data-hint"));
        return Ok(page.block(card.section(Section::Properties(data.iter().map(lines).collect()))));
    }

    if let Some(until) = request.collectable_until() {
        let hint = ctx.t_args("request-code-hint", &[("time", ctx.texts.date_time(until).into())]);
        page =
            page.form(Form::new(request_path(ctx), CollectionForm::fields(ctx, hint), ctx.t("request-read")));
    } else if state == DisclosureState::Granted {
        page = page.block(Alert::new(Severity::Info, ctx.t("copy-gone")));
    }
    Ok(page)
}

/// The reason that staff gave for their decision.
pub fn decision_reason(
    ctx: &RequestContext,
    request: &DisclosureRequest,
) -> Result<Option<String>, PageError> {
    let sealed = request.documents.reason.as_ref().filter(|_| request.decision.is_some());
    open_document(ctx, request, Paper::Reason, sealed)
}
