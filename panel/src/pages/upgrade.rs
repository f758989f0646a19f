//! Tells staff when the feature level rises by itself, and which settings change then.

use crate::{
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    pages::help,
    request_context::RequestContext,
};
use operations::cluster::FormerDefault;
use registry::{
    auth::Permission,
    cluster::upgrade::{self, UpgradeNote},
    engine::feature_level,
};

/// An upgrade that doesn't finish by itself is a finding of `doctor` instead.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let Some(due) = upgrade::due(&ctx.view)? else { return Ok(()) };
    let Some(level) = feature_level::next(&ctx.view)? else { return Ok(()) };
    if !ctx.has_permission(Permission::ClusterOperate) || UpgradeNote::Hold.find(&ctx.view)?.is_some() {
        return Ok(());
    }

    let replaced = FormerDefault::pending(&ctx.view, level)?.into_iter().filter(|default| !default.is_kept);
    let changes: Vec<String> = replaced
        .map(|default| format!("{} {} → {}", default.setting, default.former, default.safe))
        .collect();
    let mut details = ctx.t_args("inbox-upgrade-due", &[("date", ctx.texts.date(due).into())]);
    if !changes.is_empty() {
        details += " ";
        details += &ctx.t_args("inbox-upgrade-changes", &[("changes", changes.join(", ").into())]);
    }

    let kind = TaskKind { key: "upgrade", icon: "pulse", tab: "cluster", list: help::PATH };
    let guide = format!("{}docs/how-to/upgrade.md", help::PATH);
    inbox.add_one(kind, Due::At(due), Task::new(level.to_string(), guide, details));
    Ok(())
}
