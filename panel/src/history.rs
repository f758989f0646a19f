//! The history of an object, as sentences.

use crate::{
    components::{Block, Card, Change, Inline, Section, TimelineItem},
    field_changes,
    layout::object_page::ObjectPage,
    page_error::PageError,
    pages::{audit, registrar},
    refusal_messages::capitalize,
    request_context::RequestContext,
    server::percent_encode,
};
use registry::{
    CommandKind, TaskName,
    audit::history::{self, ChangeKind, FieldChange, HistoryEntry, HistoryPage, ObjectKind},
};

/// Entries on a page of the History tab, and on the overview.
const ENTRIES: usize = 50;
const RECENT: usize = 6;
/// How the journal names the owner of a node's socket.
const NODE_OWNER: &str = "operator (owner of node ";

pub struct History(pub HistoryPage);

impl History {
    /// The page that the URL asks for.
    pub fn load(ctx: &RequestContext, kind: ObjectKind, name: &str) -> Result<History, PageError> {
        let from = ctx.query.non_empty("from");
        Ok(History(history::history(&ctx.view, kind, name, from.as_deref(), ENTRIES)?))
    }

    /// The newest entries, for the first tab.
    pub fn recent(&self, ctx: &RequestContext, object: &ObjectPage<'_>) -> Block {
        let items = self.0.entries.iter().take(RECENT).map(|entry| item(ctx, entry, false));
        Card::new("history", ctx.t("object-recent-history"))
            .plain()
            .header_end(Inline::link(object.tab_url("history"), ctx.t("all-entries")))
            .section(Section::Timeline(items.collect()))
            .into()
    }

    pub fn add_tab(&self, ctx: &RequestContext, object: &mut ObjectPage<'_>) {
        let card = self.card(ctx, &format!("{}&", object.tab_url("history")));
        object.tab("history", ctx.t("history"), vec![card.into()]);
    }

    /// The tab of a domain, host or contact, which also leads to its state at an instant.
    pub fn add_tab_with_as_of(&self, ctx: &RequestContext, object: &mut ObjectPage<'_>) {
        let card = self.card(ctx, &format!("{}&", object.tab_url("history")));
        let as_of = audit::history::as_of_card(ctx, object.path());
        object.tab("history", ctx.t("history"), vec![card.into(), as_of.into()]);
    }

    /// `url` is that of its page, up to where the next parameter goes.
    pub fn card(&self, ctx: &RequestContext, url: &str) -> Card {
        let items = self.0.entries.iter().map(|entry| item(ctx, entry, true));
        let card = Card::new("history", ctx.t("history")).section(Section::Timeline(items.collect()));
        match &self.0.next {
            Some(next) => {
                card.footer(Inline::link(format!("{url}from={}", percent_encode(next)), ctx.t("older")))
            }
            None => card,
        }
    }
}

/// What a command or a scheduled task did, by its name in the journal.
pub fn command_label(ctx: &RequestContext, command: &str) -> String {
    ctx.texts.find(&format!("did-{}", command.replace('_', "-")), &[]).unwrap_or_else(|| ctx.t("did-changed"))
}

fn item(ctx: &RequestContext, entry: &HistoryEntry, is_detailed: bool) -> TimelineItem {
    let author = match entry.by.as_str() {
        "system" => ctx.t("list-actor-system"),
        by if by.contains(" (") => actor_label(ctx, by),
        handle => format!("{} · EPP", registrar::name_of(ctx, handle)),
    };
    let mut details = vec![author];
    if !entry.reason.is_empty() {
        details.push(ctx.t_args("reason-was", &[("reason", entry.reason.as_str().into())]));
    }
    if is_detailed {
        details.push(format!("{} {}.{}", ctx.t("log-entry"), entry.row.0, entry.row.1));
    }

    // A TLD's first policy has every key.
    let is_new_tld = entry.command_kind() == Some(CommandKind::TldCreate);
    let has_values = entry.change_kind == ChangeKind::Changed || is_detailed && !is_new_tld;
    let is_only_secret = matches!(entry.changes.as_slice(), [FieldChange { before: None, after: None, .. }]);
    let changes = entry.changes.iter().filter(|_| has_values && !is_only_secret).map(|one| change(ctx, one));
    let (icon, title) = sentence(ctx, entry);
    TimelineItem {
        icon,
        title: title.into(),
        details: details.join(" · "),
        changes: changes.collect(),
        time: ctx.texts.date_time(entry.due.unwrap_or(entry.at)),
        ..TimelineItem::default()
    }
}

fn change(ctx: &RequestContext, change: &FieldChange) -> Change {
    let [before, after] = [&change.before, &change.after].map(|value| match value {
        Some(text) => field_changes::value_or_none(ctx, change.field, Some(text.as_str())),
        None => String::new(),
    });
    let before = if change.field == field_changes::SESSION_RESETS { String::new() } else { before };
    let is_secret = before.is_empty() && after.is_empty();
    Change {
        label: field_changes::field_label(ctx, change.field),
        before,
        after: if is_secret { ctx.t("changed") } else { after },
    }
}

/// An icon, and what happened.
fn sentence(ctx: &RequestContext, entry: &HistoryEntry) -> (&'static str, String) {
    match entry.change_kind {
        ChangeKind::Created if entry.command_kind() == Some(CommandKind::DomainCreate) => {
            return ("plus", ctx.t("did-created"));
        }
        ChangeKind::Created => return ("plus", ctx.t("change-created")),
        ChangeKind::Deleted => return ("trash", ctx.t("did-deleted")),
        ChangeKind::Changed => {}
    }

    let field = |name: &str| entry.changes.iter().find(|change| change.field == name);
    if let Some(FieldChange { before: Some(from), after: Some(to), .. }) = field("sponsor") {
        let [from, to] = [from, to].map(|handle| registrar::name_of(ctx, handle));
        return ("swap", ctx.t_args("object-transferred", &[("from", from.into()), ("to", to.into())]));
    }
    if let Some(transfer) = field("transfer").filter(|_| is_transfer(entry)) {
        let is_pending = transfer.after.as_ref().is_some_and(|text| text.contains("to be answered"));
        return (
            "swap",
            ctx.t(if is_pending { "object-transfer-requested" } else { "object-transfer-ended" }),
        );
    }
    if let Some(statuses) = field("statuses") {
        match [&statuses.before, &statuses.after]
            .map(|text| text.as_ref().is_some_and(|text| text.contains("Hold")))
        {
            [false, true] => return ("pause", ctx.t("object-held")),
            [true, false] => return ("check", ctx.t("object-released")),
            _ => {}
        }
    }

    match (field("DS records"), entry.changes.as_slice()) {
        (Some(FieldChange { before: None, .. }), _) => ("key", ctx.t("object-signed")),
        (Some(FieldChange { after: None, .. }), _) => ("key", ctx.t("object-unsigned")),
        (_, [only]) if is_update(entry) => {
            let label = field_changes::field_label(ctx, only.field);
            ("edit", capitalize(&ctx.t_args("object-field-changed", &[("field", label.into())])))
        }
        _ if is_renewal(entry) => ("renew", command_label(ctx, &entry.command)),
        _ => ("edit", command_label(ctx, &entry.command)),
    }
}

fn is_transfer(entry: &HistoryEntry) -> bool {
    matches!(entry.command_kind(), Some(CommandKind::DomainTransfer | CommandKind::ContactTransfer))
        || entry.task_name() == Some(TaskName::TransferDeadline)
}

fn is_update(entry: &HistoryEntry) -> bool {
    matches!(
        entry.command_kind(),
        Some(
            CommandKind::RegistrarUpdate
                | CommandKind::DomainUpdate
                | CommandKind::HostUpdate
                | CommandKind::ContactUpdate
                | CommandKind::UserUpdate
                | CommandKind::CredentialsUpdate
                | CommandKind::ApplicationUpdate
        )
    )
}

fn is_renewal(entry: &HistoryEntry) -> bool {
    entry.command_kind() == Some(CommandKind::DomainRenew)
        || matches!(entry.task_name(), Some(TaskName::AutoRenew | TaskName::LockRenew))
}

/// The author of a change. Registrars don't see the names of staff.
pub fn actor_label(ctx: &RequestContext, by: &str) -> String {
    match by {
        "system" => ctx.t("by-time"),
        by if ctx.is_staff() && by.starts_with(NODE_OWNER) => ctx
            .t_args("support-root-on-node", &[("node", by[NODE_OWNER.len()..].trim_end_matches(')').into())]),
        by if by.starts_with("operator (") && !ctx.is_staff() => ctx.t("by-registry"),
        by => by
            .trim_start_matches("operator (")
            .trim_end_matches(if by.starts_with("operator (") { ")" } else { "" })
            .to_owned(),
    }
}
