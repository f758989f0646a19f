//! The public form for abuse reports (Registry Agreement, Specification 6, section 4.1).

use super::{categories, title};
use crate::{
    components::{Card, Form, Inline, Line, Page, Section},
    forms::{Email, Text, form},
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview,
};
use operations::{
    cases::{CASE_TEXT_MAX, ReportedDomains, defang},
    values::{ListKind, NameList},
};
use registry::{
    Actor, Command, EmailAddress, Refusal, Reply,
    cases::{Category, DomainCaseOpen},
    crypto::document::Person,
    types::idn::unicode_name,
};

/// How many URLs or domains one report can have.
const LINES_MAX: usize = 20;

form! {
    struct ReportForm(ctx) {
        urls: Text = "abuse-report-urls" => rows(3)
            .or(unicode_name(ctx.query.get("domain")))
            .hint("abuse-report-urls-hint")
            .required(),
        category: Text = "abuse-category" => select(categories(ctx, Category::is_abuse)),
        text: Text = "abuse-report-text" => rows(6).hint("abuse-report-text-hint").required(),
        name: Text = "abuse-report-name" => with(|field| field.autocomplete("name")),
        email: Email = "abuse-report-email" => with(|field| field.autocomplete("email"))
            .hint("abuse-report-email-hint"),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::new("/abuse", ReportForm::fields(ctx), ctx.t("abuse-report-button"))
        .hint(ctx.t("abuse-report-privacy"));
    Ok(Page::new("", ctx.t("abuse-report-title")).wide().subtitle(ctx.t("abuse-report-lede")).form(form))
}

/// The report. An invalid one shows `page` again.
fn read(ctx: &RequestContext, page: &Page) -> Result<DomainCaseOpen, PageError> {
    let ReportForm { urls, category, text, name, email } = ReportForm::parse(ctx)?;
    let lines = NameList::parse(&urls, ListKind::Reported, None).unwrap_or_default().names;
    let invalid =
        |field: &str| Err(page.error_in_field(field, &ctx.t(&format!("abuse-report-{field}-invalid"))));

    if !(1..=LINES_MAX).contains(&lines.len()) {
        return invalid("urls");
    }
    let found = ReportedDomains::resolve(&ctx.view, &lines)?;
    if let Some(word) = found.unknown.first() {
        let word = defang(&word.chars().take(100).collect::<String>());
        return Err(
            page.error_in_field("urls", &ctx.t_args("abuse-report-unknown", &[("name", word.into())]))
        );
    }

    let Some(category) = Category::parse_any_case(&category).filter(|it| it.is_abuse()) else {
        return invalid("category");
    };
    if text.is_empty() || text.chars().count() > CASE_TEXT_MAX {
        return invalid("text");
    }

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

    Ok(DomainCaseOpen {
        category,
        names: found.names,
        reference: String::new(),
        received: None,
        due: None,
        evidence: services.seal_evidence(&text, found.urls)?,
        reporter,
        measure: None,
        notify: Default::default(),
    })
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let report = read(&ctx, &page)?;

    // Only valid reports count towards the limit, so correcting the form costs nothing.
    ctx.panel.memory.abuse_throttle.ensure_admitted(ctx.peer)?;

    let wants_mail = report.reporter.is_some();
    let delay = mail_delay::alert(&ctx)?.filter(|_| wants_mail);
    let next = if wants_mail && delay.is_none() { "abuse-report-mailed" } else { "abuse-report-keep" };
    let number = match ctx.submit(Command::DomainCaseOpen(Box::new(report)), Actor::System).await? {
        Ok(Reply::CaseOpened { number }) => number,
        Ok(other) => return Err(PageError::Internal(format!("unexpected reply to a report: {other:?}"))),
        Err(Refusal::TooManyRequests { .. }) => {
            return Ok(PageResponse::form_error(page, ctx.t("abuse-report-full")));
        }
        Err(refusal) => {
            return Ok(PageResponse::form_error(page, preview::refusal_alert(&ctx, &refusal).line));
        }
    };

    let receipt = Card::new("receipt", ctx.t("abuse-report-receipt"))
        .section(Section::Lead(Inline::Strong(title(&ctx, number)).into()))
        .section(Line::from(ctx.t(next)));
    Ok(Page::new("", ctx.t("abuse-report-thanks")).wide().alert(delay).block(receipt).into())
}
