//! The form in which staff enter a disclosure request that came by letter, and its review.

use super::request_form::{
    checked_claims, claim_checkboxes, claim_labels, legal_basis_label, resolve_domain, sealing_context,
};
use crate::{
    components::{Alert, Block, Card, Form, Inline, Line, Page, Property, Section, Severity},
    forms::{Checkbox, Date, Email, Optional, Options, OrShow, Text, form},
    page_error::PageError,
    page_response::PageResult,
    pages::domain::unicode,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{disclosure::EnterDisclosure, values::DateTime};
use registry::{
    DomainName, Outcome, Reply,
    disclosure::{self, DisclosureApplication, DisclosureEnter, DisclosureState, DocumentKind},
    tld::{self, RequesterKind},
    verification::Claim,
};
use std::collections::BTreeSet;

pub const PATH: &str = "/disclosure/enter";

/// The legal bases that have a translation. A letter can name one that no policy accepts.
const USUAL_LEGAL_BASES: [&str; 4] = ["crime", "dispute", "rights", "security"];

form! {
    /// The fields above the checkboxes of the claims.
    struct SubjectForm(ctx, legal_bases: Options) {
        domain: Text = "domain-name" => or_query().required(),
        arrived: Date = "letter-arrived" => initial(ctx.panel.services.backend.now().date())
            .hint("letter-arrived-hint")
            .required(),
        kind: Text = "desk-who" => select_words("who-{}", RequesterKind::ALL).hint("letter-kind-hint"),
        ground: Text = "ask-ground" => select(legal_bases),
    }
}

form! {
    struct ApplicationForm {
        name: Text = "letter-name" => hint("letter-name-hint").required(),
        email: Optional<Email> => hint("letter-email-hint"),
        why: Text = "desk-petition" => rows(6).hint("letter-why-hint").required(),
        urgent: Checkbox = "ask-urgent",
        quiet: Checkbox = "letter-quiet",
    }
}

fn legal_bases(ctx: &RequestContext) -> Result<Options, PageError> {
    let tlds = tld::all(&ctx.view)?;
    let of_policies = tlds.iter().flat_map(|(_, tld)| &tld.policy.disclosure).map(|row| &*row.ground);
    let words: BTreeSet<&str> = of_policies.chain(USUAL_LEGAL_BASES).collect();

    // The public form's text addresses the requester.
    let label = |word: &str| {
        if word == "rights" { ctx.t("letter-ground-rights") } else { legal_basis_label(ctx, word) }
    };
    Ok(words.into_iter().map(|word| (word.to_owned(), label(word))).collect())
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut fields = SubjectForm::fields(ctx, legal_bases(ctx)?);
    fields.extend(claim_checkboxes(ctx, Claim::ALL.into_iter().collect()));
    fields.extend(ApplicationForm::fields(ctx));
    let form = Form::review(ctx, PATH, fields).hint(ctx.t("nothing-changes-yet")).back(ctx, "/disclosure");
    Ok(Page::new("disclosure", ctx.t("letter-enter"))
        .breadcrumb("/disclosure", ctx.t("menu-disclosure"))
        .subtitle(ctx.t("letter-lede"))
        .form(form))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let SubjectForm { domain, arrived, kind, ground } = SubjectForm::parse(&ctx).or_show(&page)?;
    let ApplicationForm { name: person, email, why, urgent, quiet } = ApplicationForm::parse(&ctx)?;

    let Some((name, tld)) = resolve_domain(&ctx, &domain)? else {
        return Err(page.error_at("domain", ctx.t("ask-not-here")));
    };
    // Otherwise it would be closed at once, although the registry may well have the data.
    if tld.policy.disclosure.is_empty() {
        return Err(PageError::InvalidForm(Box::new(page.alert(no_legal_basis_alert(&ctx, &name)))));
    }
    let requested = checked_claims(&ctx);
    if requested.is_empty() {
        let alert = Alert::new(Severity::Error, ctx.t("letter-fields-none"));
        return Err(PageError::InvalidForm(Box::new(page.alert(alert))));
    }

    let application = DisclosureApplication {
        name: person.clone(),
        email: email.clone().unwrap_or_default(),
        reason: why.clone(),
        ..DisclosureApplication::default()
    };
    if let Some(field) = application.invalid_field_of_letter() {
        let id = match field {
            "name" => "letter-name-wrong",
            "email" => "ask-email-wrong",
            _ => "letter-why-wrong",
        };
        return Err(page.error_at(field, ctx.t(id)));
    }

    let title = ctx.t_args("letter-title", &[("name", unicode(&name).into())]);
    let dialog = Dialog::new(title, ctx.t("letter-button"), "/disclosure").back(PATH);
    let request = EnterDisclosure {
        name: name.to_string(),
        arrived: DateTime(arrived),
        kind,
        ground,
        fields: requested.iter().map(|claim| claim.to_string()).collect(),
        person,
        email,
        why,
        urgent,
        quiet,
    };
    preview::propose(&ctx, request, dialog, Some(page)).await
}

fn no_legal_basis_alert(ctx: &RequestContext, name: &DomainName) -> Alert {
    let mut line = Line::from(ctx.t("letter-no-legal-basis"));
    if let Some(tld) = name.parent()
        && can_open(ctx, "/zones/{zone}/rules")
    {
        line = line.and(Inline::link(format!("/zones/{tld}/rules"), ctx.t("letter-edit-policy")));
    }
    Alert::new(Severity::Error, line)
}

/// What the user has typed, the deadline, and whether the policy answers the request by itself. `outcome` is that of the
/// command's dry run.
pub fn review_blocks(
    ctx: &RequestContext,
    enter: &DisclosureEnter,
    outcome: &Outcome,
) -> Result<Vec<Block>, PageError> {
    let Outcome::Done(Reply::Disclosure { state, due, .. }) = outcome else { return Ok(Vec::new()) };
    let repository = ctx.panel.repository(&ctx.view)?;
    let keys = sealing_context(ctx, &repository);
    let application: DisclosureApplication =
        disclosure::open(keys, &enter.code, DocumentKind::Application, &enter.application)?;

    let kind = ctx.t(&format!("who-{}", enter.requester_kind));
    let mut properties = vec![
        Property::new(ctx.t("desk-who"), Line::from(application.name).and(Inline::Muted(kind))),
        Property::new(ctx.t("ask-ground"), legal_basis_label(ctx, &enter.legal_basis)),
        Property::new(ctx.t("request-fields"), claim_labels(ctx, enter.fields)),
        Property::new(ctx.t("desk-petition"), application.reason),
    ];
    if !application.email.is_empty() {
        properties.push(Property::new(ctx.t("email"), application.email));
    }
    if enter.is_urgent {
        properties.push(Property::new(ctx.t("note"), ctx.t("urgent-text")));
    }
    if enter.wants_secrecy {
        properties.push(Property::new(ctx.t("note"), ctx.t("quiet-text")));
    }
    properties.push(Property::new(ctx.t("letter-arrived"), ctx.texts.date(enter.arrived)).starts_group());
    properties.extend(due.map(|at| Property::new(ctx.t("answer-until"), ctx.texts.date_time(at))));

    let mut blocks: Vec<Block> = Vec::new();
    let closed = match state {
        DisclosureState::Refused => Some("letter-will-be-refused"),
        DisclosureState::Public => Some("letter-will-be-public"),
        DisclosureState::NotHeld => Some("letter-will-be-not-held"),
        _ => None,
    };
    if let Some(id) = closed {
        blocks.push(Alert::new(Severity::Warn, ctx.t(id)).into());
    }
    blocks.push(Card::new("request", ctx.t("details")).section(Section::Properties(properties)).into());
    Ok(blocks)
}
