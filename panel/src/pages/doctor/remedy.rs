//! What to do about a finding: a form if the user may send one, and else a command.

use super::translation::{translate, translate_beside_form};
use crate::{
    components::{Inline, Line},
    pages::registrar::path as registrar_path,
    request_context::RequestContext,
    routes::can_open,
};
use operations::doctor::{DoctorFinding, RemedyForm};
use registry::{audit::mass_changes, auth::Permission};

/// What to do, or who has accepted the finding and why.
pub fn remedy(ctx: &RequestContext, finding: &DoctorFinding) -> Line {
    if let Some(accepted) = &finding.accepted {
        return Line::from(format!(
            "{}, {}: {}",
            accepted.by,
            ctx.texts.date(accepted.at.0),
            accepted.reason
        ));
    }

    let step = finding.step_text.as_ref();
    let Some(form) = finding.form.as_ref().filter(|form| may_send(ctx, form)) else {
        let step = step.map(|step| with_code(&translate(ctx.texts, step)));
        return Line::from(step).and(finding.command.clone().map(Inline::Code));
    };
    let step = step.map(|step| with_code(&translate_beside_form(ctx.texts, step)));
    Line::from(step).and(url(form).map(|url| Inline::button(url, ctx.t("doctor-open-form"))))
}

/// A text whose commands stand between backticks.
pub fn with_code(text: &str) -> Line {
    let part = |(at, part): (usize, &str)| match at % 2 {
        0 => Inline::Text(part.into()),
        _ => Inline::Code(part.into()),
    };
    text.split('`').enumerate().map(part).collect::<Vec<_>>().into()
}

fn may_send(ctx: &RequestContext, form: &RemedyForm) -> bool {
    use Permission::{AccountCredit, ClusterOperate, DomainWrite, RegistrarManage, RulesDraft};
    // These pages also open for users who don't get their form.
    let has_form = |page: &str, permission| can_open(ctx, page) && ctx.has_permission(permission);
    match form {
        RemedyForm::Accept => ctx.has_permission(ClusterOperate),
        RemedyForm::Account { .. } => has_form("/registrars/{handle}/account", AccountCredit),
        RemedyForm::Alarm { .. } => has_form("/journal", RegistrarManage),
        RemedyForm::ApprovalSettings => can_open(ctx, "/approval-settings"),
        RemedyForm::Domain(_) => {
            has_form("/domains/{name}", DomainWrite) && ctx.has_permission(AccountCredit)
        }
        RemedyForm::EppAccess(_) => can_open(ctx, "/registrars/{handle}/access"),
        RemedyForm::EppPassword(_) => can_open(ctx, "/registrars/{handle}/password"),
        RemedyForm::NewRegistrar => can_open(ctx, "/registrars/new"),
        RemedyForm::NewTld => can_open(ctx, "/new-tld"),
        RemedyForm::NewUser => can_open(ctx, "/people/new"),
        RemedyForm::Registrar(_) => can_open(ctx, "/registrars/{handle}/update"),
        RemedyForm::ReserveName(_) => has_form("/reserved", RulesDraft),
        RemedyForm::Retention => has_form("/privacy", RulesDraft),
        RemedyForm::WithheldRemovals(_) => can_open(ctx, "/zones/{zone}/withheld"),
    }
}

/// `None`: the finding has that button anyway.
fn url(form: &RemedyForm) -> Option<String> {
    Some(match form {
        RemedyForm::Accept => return None,
        RemedyForm::Account { registrar, currency } => {
            format!("{}/account?in={currency}&form=limit", registrar_path(registrar))
        }
        RemedyForm::Alarm { registrar, since } => {
            format!("/{}", mass_changes::changes_path(registrar, *since))
        }
        RemedyForm::ApprovalSettings => "/approval-settings".into(),
        RemedyForm::Domain(name) => format!("/domains/{name}"),
        RemedyForm::EppAccess(handle) => format!("{}/access", registrar_path(handle)),
        RemedyForm::EppPassword(handle) => format!("{}/password", registrar_path(handle)),
        RemedyForm::NewRegistrar => "/registrars/new".into(),
        RemedyForm::NewTld => "/new-tld".into(),
        RemedyForm::NewUser => "/people/new".into(),
        RemedyForm::Registrar(handle) => format!("{}/update", registrar_path(handle)),
        RemedyForm::ReserveName(name) => format!("/reserved?zone={}&form=change", name.parent()?),
        RemedyForm::Retention => "/privacy?form=retention".into(),
        RemedyForm::WithheldRemovals(zone) => format!("/zones/{zone}/withheld"),
    })
}
