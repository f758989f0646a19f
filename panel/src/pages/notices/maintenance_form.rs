//! Staff schedule, edit and cancel a maintenance.

use super::{PATH, find, form_page, impact_label, systems_with};
use crate::{
    components::{Field, Page},
    forms::{self, Choices, Edited, OrShow, Time, Words, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::{Params, RequestContext},
    review::preview::{self, Dialog},
};
use operations::notices::{CancelMaintenance, ScheduleMaintenance, UpdateMaintenance};
use registry::{
    Timestamp,
    notices::{Impact, Maintenance, MaintenancePlan},
};

const NEW: &str = "/maintenance/new";
/// The examples of RFC 9167, and our other services. The CLI takes any name.
const SYSTEMS: [&str; 7] = ["EPP", "API", "Portal", "RDAP", "WHOIS", "DAS", "DNS"];

form! {
    /// A row of systems for each impact follows `kind`.
    struct MaintenanceForm(ctx, plan: Option<&MaintenancePlan>) {
        start: Edited<Time> = "maintenance-start" => values(plan.map(|it| to_minutes(it.start))),
        end: Edited<Time> = "maintenance-end" => values(plan.map(|it| to_minutes(it.end))),
        kind: Edited = "reason" => value(plan.map_or("planned", MaintenancePlan::reason))
            .select_words("maintenance-is-{}", ["planned", "emergency"]),
        tlds: Edited<Words> = "menu-zones" => values(plan.iter().flat_map(|it| &it.tlds)).hint("maintenance-tlds-hint"),
        url: Edited = "maintenance-url" => values(plan.and_then(|it| it.url.as_ref())),
        description: Edited = "maintenance-description"
            => rows(4).values(plan.and_then(|it| it.description.as_ref())).hint("notices-text-hint"),
    }
}

fn to_minutes(at: Timestamp) -> String {
    at.to_string().chars().take("2027-03-01T12:00".len()).collect()
}

fn fields(ctx: &RequestContext, plan: Option<&MaintenancePlan>) -> Vec<Field> {
    let stored = plan.into_iter().flat_map(|plan| &plan.systems).map(|system| system.name.as_str());
    let names = SYSTEMS.into_iter().chain(stored.filter(|name| !SYSTEMS.contains(name)));
    let options: Vec<_> = names.map(|name| (name.to_owned(), name.to_owned())).collect();
    let systems = Impact::ALL.map(|impact| {
        let field = forms::field::<Choices>(ctx, impact.as_str(), "").label(impact_label(ctx, impact));
        field
            .select(options.clone())
            .values(plan.into_iter().flat_map(|plan| systems_with(plan, impact)))
            .build()
    });

    let mut fields = MaintenanceForm::fields(ctx, plan);
    fields.splice(3..3, systems);
    fields
}

/// Each checked system as `NAME=IMPACT`.
fn checked_systems(form: &Params) -> Vec<String> {
    let mut systems = Vec::new();
    for impact in Impact::ALL.map(Impact::as_str) {
        systems
            .extend(form.all(impact).filter(|name| !name.is_empty()).map(|name| format!("{name}={impact}")));
    }
    systems
}

fn dialog(ctx: &RequestContext, id: &str) -> Dialog {
    Dialog::new(ctx.t(id), ctx.t("maintenance-notify"), PATH).explain(ctx.t("notices-final"))
}

pub fn new(ctx: &RequestContext) -> Result<Page, PageError> {
    let page = form_page(ctx, ctx.t("maintenance-schedule"), NEW.into(), fields(ctx, None));
    Ok(page.subtitle(ctx.t("maintenance-lede")))
}

pub async fn schedule(ctx: RequestContext) -> PageResult {
    let form = new(&ctx)?;
    let input = MaintenanceForm::parse(&ctx).or_show(&form)?;
    let missing = |name| form.error_at(name, ctx.t("maintenance-time-invalid"));
    let request = ScheduleMaintenance {
        start: input.start.ok_or_else(|| missing("start"))?,
        end: input.end.ok_or_else(|| missing("end"))?,
        systems: checked_systems(&ctx.form),
        tlds: input.tlds.unwrap_or_default(),
        emergency: input.kind.is_some_and(|kind| kind == "emergency"),
        description: input.description.filter(|text| !text.is_empty()),
        url: input.url.filter(|url| !url.is_empty()),
    };
    preview::propose(&ctx, request, dialog(&ctx, "maintenance-schedule").back(NEW), Some(form)).await
}

fn in_path(ctx: &RequestContext) -> Result<Maintenance, PageError> {
    ctx.path.get("id").parse().ok().and_then(|id| find(ctx, id)).ok_or(PageError::NotFound)
}

fn edit_page(ctx: &RequestContext, item: &Maintenance) -> Page {
    let action = format!("/maintenance/{}/edit", item.id);
    form_page(ctx, ctx.t("maintenance-edit"), action, fields(ctx, Some(&item.plan)))
}

pub fn edit(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(edit_page(ctx, &in_path(ctx)?))
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let item = in_path(&ctx)?;
    let stored = fields(&ctx, Some(&item.plan));
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let form = edit_page(&ctx, &item);
    if !has_edits {
        return forms::edit::unchanged(&ctx, form);
    }

    let MaintenanceForm { start, end, kind, tlds, url, description } =
        MaintenanceForm::parse(&ctx).or_show(&form)?;
    let has_systems = Impact::ALL.into_iter().any(|impact| ctx.form.has(impact.as_str()));
    let systems = has_systems.then(|| checked_systems(&forms::edit::with_stored(&ctx.form, &stored)));
    let emergency = kind.map(|kind| kind == "emergency");
    let request = UpdateMaintenance { id: item.id, start, end, systems, tlds, emergency, description, url };
    let dialog = dialog(&ctx, "maintenance-edit").back(format!("/maintenance/{}/edit", item.id));
    preview::propose(&ctx, request, dialog, Some(form)).await
}

/// There is nothing to enter, so the review is the first step.
pub async fn cancel(ctx: RequestContext) -> PageResult {
    let request = CancelMaintenance { id: in_path(&ctx)?.id };
    preview::propose(&ctx, request, dialog(&ctx, "maintenance-cancel").destructive(true), None).await
}
