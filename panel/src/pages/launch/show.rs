//! One application, and the forms that allocate, reject or withdraw it.

use super::{PATH, is_visible, may_decide, path, price_text, status_badge, table};
use crate::{
    components::{Alert, Card, Form, Inline, Page, Property, Section, Severity},
    forms::{Optional, Reason, Text, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::{domain, registrar_link},
    refusal_messages::refusal_message,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::launch::{AllocateApplication, ApplicationView, RejectApplication, WithdrawApplication};
use registry::{
    auth::Permission,
    billing::Money,
    launch::{self, Application, ApplicationStatus},
};

form! {
    struct AllocationForm(ctx, minimum: Option<Money>) {
        price: Optional = "auction-price" => only_if(minimum.is_some()).hint_text(price_hint(ctx, minimum)),
        reason: Text => hint("application-reason"),
    }
}

form! {
    struct RejectionForm {
        reason: Reason => hint("pending-create-reason"),
    }
}

fn price_hint(ctx: &RequestContext, minimum: Option<Money>) -> String {
    let amount = minimum.map(|money| money.to_string()).unwrap_or_default();
    ctx.t_args("auction-price-hint", &[("amount", amount.into())])
}

fn load(ctx: &RequestContext) -> Result<Application, PageError> {
    let id = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    launch::by_id(&ctx.view, id)?.filter(|found| is_visible(ctx, found)).ok_or(PageError::NotFound)
}

fn details(ctx: &RequestContext, application: &Application) -> Result<Card, PageError> {
    let view = ApplicationView::new(&ctx.view, application)?;
    let mut all = vec![
        Property::new(ctx.t("application-id"), view.id.to_string()),
        Property::new(ctx.t("phase"), view.phase),
        Property::new(ctx.t("registrar"), registrar_link(ctx, &view.registrar)),
        Property::new(ctx.t("application-submitted"), ctx.texts.date_time(view.submitted.0)),
        Property::new(ctx.t("register-for"), ctx.t_args("years", &[("n", i64::from(view.years).into())])),
    ];
    all.extend(view.registrant.map(|handle| Property::new(ctx.t("owner"), handle)));
    all.extend(price_text(application).map(|price| Property::new(ctx.t("amount"), price)));
    all.extend(
        application.smd_id().map(|id| Property::new(ctx.t("application-mark"), Inline::Code(id.into()))),
    );
    all.extend(application.due.map(|at| Property::new(ctx.t("application-due"), ctx.texts.date_time(at))));
    if application.status == ApplicationStatus::Allocated {
        all.push(Property::new(ctx.t("application-domain"), domain::link_if_visible(ctx, &view.name)));
    }
    Ok(Card::untitled().section(Section::Properties(all)))
}

fn add_forms(ctx: &RequestContext, object: &mut ObjectPage<'_>, application: &Application) {
    let form = |word: &str, fields| Form::review(ctx, format!("{}/{word}", path(application.id())), fields);
    if may_decide(ctx) && application.status == ApplicationStatus::PendingAllocation {
        let minimum = application.price.filter(|_| ctx.has_permission(Permission::AccountCredit));
        let form = form("allocate", AllocationForm::fields(ctx, minimum));
        let text = ctx.t("application-allocate-text");
        object.primary_form("allocate", ctx.t("application-allocate"), text, form);
    }

    if ctx.has_permission(Permission::DomainWrite) {
        let (word, fields) =
            if may_decide(ctx) { ("reject", RejectionForm::fields(ctx)) } else { ("withdraw", Vec::new()) };
        let form = form(word, fields).destructive(true);
        object.form(word, ctx.t(&format!("application-{word}")), ctx.t("application-release-text"), form);
    }
}

fn title(ctx: &RequestContext, application: &Application) -> String {
    let name = domain::unicode(&application.name);
    ctx.t_args("application-title", &[("id", application.id().to_string().into()), ("name", name.into())])
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let application = load(ctx)?;
    let mut page = Page::new("applications", title(ctx, &application))
        .breadcrumb(PATH, ctx.t("applications-title"))
        .status(status_badge(ctx, application.status))
        .block(details(ctx, &application)?);
    if application.status.is_final() {
        return Ok(page);
    }

    if let Some(refusal) = application.sponsor_obstacle(&ctx.view)? {
        page = page.alert(Alert::new(Severity::Warn, refusal_message(ctx.texts, &refusal)));
    }

    let mut others = launch::contenders(&ctx.view, &application.name)?;
    others.retain(|other| other.id() != application.id() && is_visible(ctx, other));
    if !others.is_empty() {
        let heading = ctx.t("application-contenders");
        page = page.block(Card::new("contenders", heading.clone()).section(table(ctx, heading, &others)?));
    }

    let mut object = ObjectPage::new(ctx, page, path(application.id()));
    add_forms(ctx, &mut object, &application);
    Ok(object.finish())
}

fn dialog(ctx: &RequestContext, application: &Application, word: &str) -> Dialog {
    let button = ctx.t(&format!("application-{word}"));
    Dialog::new(format!("{button}: {}", title(ctx, application)), button, PATH).back(path(application.id()))
}

pub async fn allocate(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    let AllocationForm { price, reason } = AllocationForm::parse(&ctx)?;
    // Only the application's own currency is possible, so staff need not type it.
    let price = price.map(|typed| match found.price {
        Some(reserved) if !typed.contains(char::is_alphabetic) => format!("{typed} {}", reserved.currency),
        _ => typed,
    });
    let request = AllocateApplication { name: found.name.to_string(), id: found.id(), price, reason };
    let dialog = dialog(&ctx, &found, "allocate").explain(ctx.t("application-allocate-text"));
    preview::propose(&ctx, request, dialog, None).await
}

pub async fn reject(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    let RejectionForm { reason } = RejectionForm::parse(&ctx)?;
    let request = RejectApplication { name: found.name.to_string(), id: found.id(), reason };
    preview::propose(&ctx, request, dialog(&ctx, &found, "reject").destructive(true), None).await
}

pub async fn withdraw(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    let request = WithdrawApplication { name: found.name.to_string(), id: found.id() };
    preview::propose(&ctx, request, dialog(&ctx, &found, "withdraw").destructive(true), None).await
}
