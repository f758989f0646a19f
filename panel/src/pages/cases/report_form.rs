//! The public form for abuse reports (Registry Agreement, Specification 6, section 4.1).

use super::{category_field, title};
use crate::{
    components::{Card, Field, FieldKind, Form, Inline, Line, Page, Section},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use operations::{CASE_TEXT_MAX, NameList, ReportedDomains, defang};
use registry::{
    Actor, Command, EmailAddress, Refusal, Reply,
    cases::{Category, DomainCaseOpen},
    crypto::document::Person,
};

/// How many URLs or domains one report can have.
const LINES_MAX: usize = 20;

fn page(ctx: &RequestContext, invalid: &str, error: &str) -> Page {
    let field =
        |name: &'static str| Field::new(name, ctx.t(&format!("abuse-report-{name}")), ctx.form.get(name));
    let urls = ctx.form.non_empty("urls").unwrap_or_else(|| ctx.query.get("domain").to_owned());
    let urls = Field::new("urls", ctx.t("abuse-report-urls"), urls).kind(FieldKind::TextArea(3));
    let fields = [
        urls.hint(ctx.t("abuse-report-urls-hint")).required(),
        category_field(ctx, Category::is_abuse),
        field("text").kind(FieldKind::TextArea(6)).hint(ctx.t("abuse-report-text-hint")).required(),
        field("name").autocomplete("name"),
        field("email")
            .kind(FieldKind::Input("email"))
            .autocomplete("email")
            .hint(ctx.t("abuse-report-email-hint")),
    ];

    let form = Form {
        action: "/abuse".into(),
        fields: fields.map(|field| field.error_if_named(invalid, error)).into(),
        button: ctx.t("abuse-report-button"),
        hint: ctx.t("abuse-report-privacy"),
        ..Form::default()
    };
    Page::new("", ctx.t("abuse-report-title"))
        .wide()
        .subtitle(ctx.t("abuse-report-lede"))
        .block(preview::form_card(form))
}

pub async fn new(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx, "", "").into())
}

/// The report, or the field that is wrong and why.
fn read(ctx: &RequestContext) -> Result<Result<DomainCaseOpen, (&'static str, String)>, PageError> {
    let lines = NameList::parse(ctx.form.get("urls"), None).unwrap_or_default().names;
    let text = ctx.form.get("text");
    let invalid = |field: &'static str| Ok(Err((field, ctx.t(&format!("abuse-report-{field}-invalid")))));

    if !(1..=LINES_MAX).contains(&lines.len()) {
        return invalid("urls");
    }
    let found = ReportedDomains::resolve(&ctx.view, &lines)?;
    if let Some(word) = found.unknown.first() {
        let word = defang(&word.chars().take(100).collect::<String>());
        return Ok(Err(("urls", ctx.t_args("abuse-report-unknown", &[("name", word.into())]))));
    }

    let Some(category) = Category::parse(ctx.form.get("category")).filter(|it| it.is_abuse()) else {
        return invalid("category");
    };
    if text.is_empty() || text.chars().count() > CASE_TEXT_MAX {
        return invalid("text");
    }

    let name = ctx.form.get("name").to_owned();
    let email = ctx.form.get("email").to_owned();
    // a name is kept only together with an address
    let is_anonymous = name.is_empty() && email.is_empty();
    if !is_anonymous && EmailAddress::parse(&email).is_none() {
        return invalid("email");
    }

    let services = &ctx.panel.services;
    let person = Person { name, email, language: ctx.texts.tag().into() };
    let reporter = match (!is_anonymous).then(|| services.seal_reporter(&person)).transpose() {
        Err(error) if error.reason == "name" => return invalid("name"),
        sealed => sealed?,
    };

    let names = found.names;
    let evidence = services.seal_evidence(text, found.urls)?;
    let reference = String::new();
    Ok(Ok(DomainCaseOpen {
        category,
        names,
        reference,
        received: None,
        due: None,
        evidence,
        reporter,
        measure: None,
        notify: Default::default(),
    }))
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let report = match read(&ctx)? {
        Ok(report) => report,
        Err((field, error)) => return Ok(PageResponse::InvalidForm(Box::new(page(&ctx, field, &error)))),
    };

    // Only valid reports count towards the limit, so correcting the form costs nothing.
    let throttle = &ctx.panel.memory.abuse_throttle;
    if !throttle.admit(ctx.peer) {
        return Err(PageError::RateLimited(throttle.retry_after_s(ctx.peer)));
    }

    let next = if report.reporter.is_some() { "abuse-report-mailed" } else { "abuse-report-keep" };
    let number = match ctx.submit(Command::DomainCaseOpen(Box::new(report)), Actor::System).await? {
        Ok(Reply::CaseOpened { number }) => number,
        Ok(other) => return Err(PageError::Internal(format!("unexpected reply to a report: {other:?}"))),
        Err(Refusal::TooManyRequests { .. }) => {
            return Ok(PageResponse::form_error(page(&ctx, "", ""), ctx.t("abuse-report-full")));
        }
        Err(refusal) => {
            let form = page(&ctx, "", "").alert(preview::refusal_alert(&ctx, &refusal));
            return Ok(PageResponse::InvalidForm(Box::new(form)));
        }
    };

    let receipt = Card::new("receipt", ctx.t("abuse-report-receipt"))
        .section(Section::Lead(Inline::Strong(title(&ctx, number)).into()))
        .section(Line::from(ctx.t(next)));
    Ok(Page::new("", ctx.t("abuse-report-thanks")).wide().block(receipt).into())
}
