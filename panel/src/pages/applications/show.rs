//! One application, and the forms that allocate, reject or withdraw it.

use super::{PATH, is_visible, may_decide, path, price_text, status_badge, table};
use crate::{
    components::{Block, Card, Field, Form, Inline, Page, Property, Section},
    object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::{domains, registrar_link},
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::{AllocateApplication, ApplicationView, RejectApplication, WithdrawApplication};
use registry::{
    auth::Permission,
    launch::{self, Application, ApplicationStatus},
};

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
        all.push(Property::new(ctx.t("application-domain"), domains::link_if_visible(ctx, &view.name)));
    }
    Ok(Card::untitled().section(Section::Properties(all)))
}

fn add_forms(ctx: &RequestContext, object: &mut ObjectPage<'_>, application: &Application) {
    let form = |word: &str, fields: Vec<Field>| Form {
        action: format!("{}/{word}", path(application.id())),
        fields,
        button: ctx.t("see-the-plan"),
        ..Form::default()
    };
    let reason = |hint: &str| Field::new("reason", ctx.t("reason"), ctx.form.get("reason")).hint(ctx.t(hint));

    if may_decide(ctx) {
        if application.status == ApplicationStatus::PendingAllocation {
            let minimum = application.price.filter(|_| ctx.has_permission(Permission::AccountCredit));
            let price = minimum.map(|minimum| {
                let hint = ctx.t_args("auction-price-hint", &[("amount", minimum.to_string().into())]);
                Field::new("price", ctx.t("auction-price"), ctx.form.get("price")).hint(hint)
            });
            let fields = price.into_iter().chain([reason("application-reason")]).collect();
            object.primary_form(
                "allocate",
                ctx.t("application-allocate"),
                ctx.t("application-allocate-text"),
                form("allocate", fields),
            );
        }
        let fields = vec![reason("pending-create-reason").required()];
        object.form(
            "reject",
            ctx.t("application-reject"),
            ctx.t("application-release-text"),
            Form { destructive: true, ..form("reject", fields) },
        );
    } else if ctx.has_permission(Permission::DomainWrite) {
        object.form(
            "withdraw",
            ctx.t("application-withdraw"),
            ctx.t("application-release-text"),
            Form { destructive: true, ..form("withdraw", Vec::new()) },
        );
    }
}

fn title(ctx: &RequestContext, application: &Application) -> String {
    let name = domains::unicode(&application.name);
    ctx.t_args("application-title", &[("id", application.id().to_string().into()), ("name", name.into())])
}

pub async fn page(ctx: RequestContext) -> PageResult {
    let application = load(&ctx)?;
    let mut page = Page::new("applications", title(&ctx, &application))
        .breadcrumb(PATH, ctx.t("applications-title"))
        .status(status_badge(&ctx, application.status))
        .block(details(&ctx, &application)?);
    if application.status.is_final() {
        return Ok(page.into());
    }

    let mut others = launch::contenders(&ctx.view, &application.name)?;
    others.retain(|other| other.id() != application.id() && is_visible(&ctx, other));
    if !others.is_empty() {
        let heading = ctx.t("application-contenders");
        page = page.block(Block::Card(
            Card::new("contenders", heading.clone()).section(table(&ctx, heading, &others)?),
        ));
    }

    let mut object = ObjectPage::new(&ctx, page, path(application.id()));
    add_forms(&ctx, &mut object, &application);
    Ok(object.finish().into())
}

fn dialog(ctx: &RequestContext, application: &Application, word: &str) -> Dialog {
    let button = ctx.t(&format!("application-{word}"));
    Dialog::new(format!("{button}: {}", title(ctx, application)), button, PATH).back(path(application.id()))
}

pub async fn allocate(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    // Only the application's own currency is possible, so staff need not type it.
    let price = ctx.form.non_empty("price").map(|typed| match found.price {
        Some(reserved) if !typed.contains(char::is_alphabetic) => format!("{typed} {}", reserved.currency),
        _ => typed,
    });
    let request = AllocateApplication {
        name: found.name.to_string(),
        id: found.id(),
        price,
        reason: ctx.form.get("reason").into(),
    };
    let dialog = dialog(&ctx, &found, "allocate").explain(ctx.t("application-allocate-text"));
    preview::propose(&ctx, request, dialog, None).await
}

pub async fn reject(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    let request = RejectApplication {
        name: found.name.to_string(),
        id: found.id(),
        reason: ctx.form.get("reason").into(),
    };
    preview::propose(&ctx, request, dialog(&ctx, &found, "reject").destructive(true), None).await
}

pub async fn withdraw(ctx: RequestContext) -> PageResult {
    let found = load(&ctx)?;
    let request = WithdrawApplication { name: found.name.to_string(), id: found.id() };
    preview::propose(&ctx, request, dialog(&ctx, &found, "withdraw").destructive(true), None).await
}
