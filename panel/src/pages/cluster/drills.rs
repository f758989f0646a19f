//! Starts drills: deliberate faults. Each begins with a preview.

use super::drill_result;
use crate::{
    auth::login,
    components::{Block, Button, Card, Form, Line, Page, Section},
    forms::{Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use operations::cluster::DrillKind;
use registry::auth::Permission;

const KINDS: [DrillKind; 11] = [
    DrillKind::KillLeader,
    DrillKind::LoseMajority,
    DrillKind::CutOffEdge,
    DrillKind::Partition,
    DrillKind::FullDisk,
    DrillKind::SlowDisk,
    DrillKind::StuckLink,
    DrillKind::DamagedDisk,
    DrillKind::ClockJump,
    DrillKind::RollingRestart,
    DrillKind::Restore,
];
/// A smaller cluster survives no fault, so its nodes refuse drills.
const VOTERS_MIN: u64 = 3;

form! {
    struct DrillForm {
        kind: Text = "drill-choice" => value("").select_words("drill-{}", KINDS),
    }
}

form! {
    struct StartForm(ctx, kind: DrillKind, last_drill: i64) {
        kind: Text => hidden(kind),
        last_drill: Text => hidden(last_drill),
    }
}

/// The form that starts a drill, for users who have the permission.
pub fn start_form(ctx: &RequestContext, voters: u64) -> Option<Card> {
    if !ctx.has_permission(Permission::ClusterDrill) {
        return None;
    }
    let card = Card::new("drills", ctx.t("drills-title"));
    if !ctx.panel.services.control.allows_drills() {
        return Some(card.section(Line::from(ctx.t("drills-off"))));
    }
    if voters < VOTERS_MIN {
        return Some(card.section(Line::from(ctx.t("drills-few"))));
    }
    let form = Form::review(ctx, "/cluster/drill", DrillForm::fields(ctx)).hint(ctx.t("nothing-changes-yet"));
    Some(card.section(Form { uses_get: true, ..form }))
}

/// When the newest drill began, in milliseconds; 0 if there was none.
fn last_began(ctx: &RequestContext) -> Result<i64, PageError> {
    Ok(drill_result::newest(ctx)?.first().map_or(0, |(began, _)| began.0))
}

/// Describes a drill before it starts.
pub async fn show_preview(ctx: RequestContext) -> PageResult {
    let Ok(kind) = ctx.query.get("kind").parse::<DrillKind>() else {
        return Ok(PageResponse::Redirect("/cluster".into()));
    };
    let node = ctx.t_args("drill-watched-text", &[("node", ctx.panel.node.into())]);
    let rule = |term: &str| (ctx.t(&format!("drill-{term}")), ctx.t(&format!("drill-{kind}-{term}")));
    let rules = vec![
        rule("happens"),
        rule("noticed"),
        rule("ends"),
        (ctx.t("drill-watched"), node),
        (ctx.t("drill-before"), ctx.t("drill-before-text")),
    ];
    let fields = StartForm::fields(&ctx, kind, last_began(&ctx)?);
    let form = Form::new("/cluster/drill", fields, ctx.t("drill-start")).destructive(true);
    Ok(manual_preview(&ctx, ctx.t(&format!("drill-{kind}")), rules, form).into())
}

/// A preview for an action that is not a command of the registry.
pub fn manual_preview(ctx: &RequestContext, title: String, rules: Vec<(String, String)>, form: Form) -> Page {
    let form = Form { is_confirmation: true, ..form.hint(ctx.t("drill-start-hint")).back(ctx, "/cluster") };
    Page::new("cluster", title)
        .breadcrumb("/cluster", ctx.t("menu-cluster"))
        .subtitle(ctx.t("plan-lede"))
        .block(Card::new("plan", ctx.t("plan-title")).section(Section::Definitions(rules)))
        .block(Block::ConfirmBar(form))
}

pub async fn start(ctx: RequestContext) -> PageResult {
    let StartForm { kind, last_drill } = StartForm::parse(&ctx)?;
    let Ok(kind) = kind.parse::<DrillKind>() else {
        return Ok(PageResponse::Redirect("/cluster".into()));
    };
    let form_url = format!("/cluster/drill?kind={kind}");
    login::require_step_up(&ctx, &form_url)?;
    let page = Page::new("cluster", ctx.t(&format!("drill-{kind}")))
        .breadcrumb("/cluster", ctx.t("menu-cluster"))
        .button(Button::new("/cluster", ctx.t("back")));

    // A drill is no command, so only its record shows that this form may have started one at another node.
    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    let began = last_began(&latest)?;
    let Some(shown) = last_drill.parse::<i64>().ok().filter(|shown| (0..=began).contains(shown)) else {
        return Ok(PageResponse::Redirect(form_url));
    };
    if shown < began {
        return Ok(PageResponse::form_error(page, ctx.t("drill-started-since")));
    }

    let by = ctx.operation_context()?.actor().clone();
    match ctx.log.action(ctx.panel.services.control.start_drill(kind, by)).await {
        Ok(_) => {
            tracing::warn!(%kind, by = %ctx.current_user()?.user.name, "a drill was started from the panel");
            Ok(PageResponse::Redirect("/cluster".into()))
        }
        Err(message) => {
            let text = ctx.t_args("drill-not-begun", &[("why", message.to_string().into())]);
            Ok(PageResponse::form_error(page, text))
        }
    }
}
