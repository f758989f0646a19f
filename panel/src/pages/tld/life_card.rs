//! What a policy does with a name after its expiry, and after its deletion.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Table},
    pages::billing::format_money,
    request_context::RequestContext,
};
use registry::tld::{LifeStage, LifeStart, LifeStep, Policy};

pub fn card(ctx: &RequestContext, policy: &Policy) -> Card {
    let columns =
        ["tld-life-when", "state", "tld-life-dns", "tld-life-cost"].map(|id| Column::new(ctx.t(id)));
    let mut table = Table::new(ctx.t("tld-life"), columns.into());
    for start in LifeStart::ALL {
        for step in policy.life(start, ctx.state_time()) {
            table.push(row(ctx, policy, start, step));
        }
    }

    let mut card = Card::new("life", ctx.t("tld-life")).section(table);
    if let Some(hour) = policy.drop_hour.0 {
        card = card.footer(ctx.t_args("tld-life-drop-hour", &[("time", format!("{hour:02}:00").into())]));
    }
    card
}

fn row(ctx: &RequestContext, policy: &Policy, start: LifeStart, step: LifeStep) -> Vec<Cell> {
    let (title, text) = match step.stage {
        LifeStage::Renewed => ("life-renewed", "life-renewed-text"),
        LifeStage::Expired => ("life-expired", "life-expired-text"),
        LifeStage::OnHold => ("state-hold", "life-expired-text"),
        LifeStage::Redemption if policy.transfer_in_redemption => {
            ("life-restorable", "tld-life-any-registrar")
        }
        LifeStage::Redemption => ("life-restorable", "life-restorable-text"),
        LifeStage::PendingDelete => ("life-leaving", "life-leaving-text"),
        LifeStage::Released => ("life-free", "life-free-text"),
    };
    let when = match start {
        LifeStart::Expiry | LifeStart::Cancellation => "tld-life-after-expiry",
        LifeStart::Deletion => "tld-life-after-deletion",
    };
    let condition = (start == LifeStart::Cancellation).then(|| Inline::Muted(ctx.t("tld-life-cancel")));
    let cost = step.cost.map(|cost| Cell::from(format_money(cost.currency, cost.units)));
    vec![
        Line::from(ctx.t_args(when, &[("n", i64::from(step.day).into())])).and(condition).into(),
        Line::from(ctx.t(title)).and(Inline::Muted(ctx.t(text))).into(),
        ctx.t(if step.stage.is_in_zone() { "dns-yes" } else { "dns-no" }).into(),
        cost.unwrap_or_else(|| Inline::Muted("–".into()).into()),
    ]
}
