//! The review of a command about a case: what it does, which names are left out, and what the shrink check would say.

use super::{forms::ChoiceForm, label};
use crate::{
    components::{Alert, Card, Field, Form, Inline, Line, Page, Severity},
    forms,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    ApiError,
    cases::{CaseEffect, ReportedDomains, ShrinkStop, defang, measure_details, shrink_stops},
    operation::Prepared,
    values::NameList,
};
use registry::{auth::Permission, registry_lock::LockChange};

/// How many unknown names, and how many notices, are shown.
const SHOWN_MAX: usize = 1000;

/// Users who operate zones approve the removals with the measure. Others can ask a colleague for that.
pub(super) fn shrink_choice(ctx: &RequestContext) -> String {
    let approves = ctx.has_permission(Permission::ClusterOperate) || ctx.form.has("approve-shrink");
    (if approves { "approve" } else { "wait" }).into()
}

/// `listed` has the names that were to be added to the case.
pub(super) async fn show(
    ctx: &RequestContext,
    prepared: Result<Prepared, ApiError>,
    mut dialog: Dialog,
    form: Page,
    listed: &NameList,
) -> PageResult {
    let stops = match &prepared {
        Ok(prepared) => shrink_stops(&ctx.view, &prepared.command, ctx.state_time())?,
        Err(_) => Vec::new(),
    };
    let approves = shrink_choice(ctx) == "approve";
    if approves && !stops.is_empty() {
        dialog = dialog.acknowledge(ctx.t("abuse-shrink-approve"));
    }

    let mut page = match preview::build(ctx, prepared, dialog).await? {
        Ok(page) => page,
        Err(alert) => return Ok(PageResponse::InvalidForm(Box::new(form.alert(alert)))),
    };

    if !approves && !stops.is_empty() {
        page.blocks.insert(0, approval_card(ctx).into());
    }
    for stop in &stops {
        page = page.alert(Alert::new(Severity::Warn, shrink_text(ctx, "abuse-shrink", stop)));
    }

    page = forms::pasted_names::with_notices(page, &listed.notices);
    let ReportedDomains { names, unknown, .. } = ReportedDomains::resolve(&ctx.view, &listed.names)?;
    // The effects of a new case list its domains already.
    if ChoiceForm::parse(ctx)?.action.as_deref() == Some("add") {
        page = page
            .alert(Alert::new(Severity::Info, Line::from(ctx.t("abuse-domains")).and(Inline::Codes(names))));
    }
    if !unknown.is_empty() {
        let text = ctx.t_args("abuse-unknown", &[("n", (unknown.len() as u64).into())]);
        let first = unknown.iter().take(SHOWN_MAX).map(|word| defang(word)).collect();
        page = page.alert(Alert::new(Severity::Warn, Line::from(text).and(Inline::Codes(first))));
    }
    Ok(page.into())
}

/// Sends the same form again, with the approval of the removals.
fn approval_card(ctx: &RequestContext) -> Card {
    let sent = ["do", "names", "category", "reference", "received", "text", "measure"];
    let mut fields: Vec<Field> =
        sent.into_iter().map(|name| Field::hidden(name, ctx.form.get(name))).collect();
    fields.extend(ctx.form.all("notify").map(|who| Field::hidden("notify", who)));
    fields.push(Field::hidden("approve-shrink", "yes"));
    let form = Form::new(&ctx.url, fields, ctx.t("abuse-shrink-request"));
    Card::untitled().section(Form { id: "shrink", ..form.hint(ctx.t("abuse-shrink-request-hint")) })
}

fn shrink_text(ctx: &RequestContext, id: &str, ShrinkStop { zone, removed, allowed }: &ShrinkStop) -> String {
    let args =
        [("zone", zone.to_string().into()), ("removed", (*removed).into()), ("allowed", (*allowed).into())];
    ctx.t_args(id, &args)
}

/// The id of each label, with its value.
pub fn effect_rows(ctx: &RequestContext, effect: CaseEffect) -> Vec<(&'static str, String)> {
    let rows = match effect {
        CaseEffect::Open { category, reference, names } => vec![
            ("abuse-category", label(ctx, "category", category.as_str())),
            ("abuse-reference", reference),
            ("abuse-domains", name_list(ctx, &names)),
        ],
        CaseEffect::Measure { measure, names } => vec![
            ("abuse-measure", label(ctx, "measure", measure.kind().as_str())),
            ("abuse-details", measure_details(&measure).join(", ")),
            ("abuse-domains", name_list(ctx, &names)),
        ],
        CaseEffect::InCase { number, category, reference } => vec![
            ("abuse-case-column", number.to_string()),
            ("abuse-category", label(ctx, "category", category.as_str())),
            ("abuse-reference", reference),
        ],
        CaseEffect::Grounds(text) => vec![("reason", text)],
        CaseEffect::Shrink { stop, is_approved } => {
            let id = if is_approved { "abuse-shrink-approved" } else { "abuse-shrink-waits" };
            vec![("abuse-shrink-check", shrink_text(ctx, id, &stop))]
        }
        CaseEffect::Close { outcome } => vec![("abuse-outcome", label(ctx, "outcome", outcome.as_str()))],
        CaseEffect::Cases(numbers) => {
            vec![("abuse-selected", Vec::from_iter(numbers.iter().map(u64::to_string)).join(", "))]
        }
        CaseEffect::Merge { into } => vec![("merge-cases-into", super::title(ctx, into))],
        CaseEffect::Notify(audience) => {
            let labels = audience.words().into_iter().map(|word| label(ctx, "notify", word));
            vec![("abuse-notify", Vec::from_iter(labels).join(", "))]
        }
        CaseEffect::EraseFile { name } => vec![("attachment-file", name)],
        CaseEffect::RequestLock { change, minutes } => {
            vec![("registry-lock-request", crate::pages::registry_lock::change_text(ctx, change, minutes))]
        }
        CaseEffect::LockContacts { people, are_new } => {
            let id = if are_new { "registry-lock-new-contact" } else { "registry-lock-contact" };
            people.into_iter().map(|person| (id, person)).collect()
        }
        CaseEffect::EndLock => vec![("registry-lock", ctx.t("registry-lock-ends"))],
        CaseEffect::LockDependencies(names) => {
            vec![("registry-lock-dependencies", crate::pages::registry_lock::dependencies_text(ctx, &names))]
        }
        CaseEffect::OverrideLock { change } => {
            let minutes = if let LockChange::Unlock { minutes } = change { Some(minutes) } else { None };
            vec![(
                "registry-lock-do-override",
                crate::pages::registry_lock::change_text(ctx, change.as_str(), minutes),
            )]
        }
    };
    rows.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}

fn name_list(ctx: &RequestContext, names: &[String]) -> String {
    match names {
        [] | [_] => names.concat(),
        _ => format!(
            "{}: {}",
            ctx.t_args("abuse-domain-count", &[("n", (names.len() as u64).into())]),
            names.join(", ")
        ),
    }
}
