//! The history of an object, as sentences.

use crate::{
    components::{Block, Card, Change, Inline, Section, TimelineItem},
    field_changes,
    forms::sealed_field,
    layout::object_page::ObjectPage,
    page_error::PageError,
    pages::{audit, cases, registrar},
    refusal_messages::capitalize,
    request_context::RequestContext,
    server::percent_encode,
    stored_texts,
};
use registry::{
    Actor, CommandKind, ObjectKind, Outcome, Reply, TaskName,
    audit::history::{self, Author, ChangeKind, FieldChange, HistoryEntry, HistoryPage},
    domain::TransferStatus,
    engine::{event::Event, journal::JournalRow, record_with_history::FieldValue},
    types::epp_status::Status,
    verification::CaseTransition,
    view::paged_lists,
};

/// Entries on a page of the History tab, and on the overview.
const ENTRIES: usize = 50;
const RECENT: usize = 6;
/// The purpose of a sealed cursor.
const CURSOR: &str = "history_cursor";

pub struct History(pub HistoryPage);

impl History {
    /// The page that the URL asks for, as far as the user may see it.
    pub fn load(ctx: &RequestContext, kind: ObjectKind, name: &str) -> Result<History, PageError> {
        let reader = ctx.tenant()?;
        // A cursor that a user could make up would lead into any history. Colleagues can share a link.
        let owner = format!("{reader:?} {kind:?} {name}");
        let open = |text: String| {
            sealed_field::open::<String>(ctx, CURSOR, &owner, &text).ok_or(PageError::NotFound)
        };
        let from = ctx.query.non_empty("from").map(open).transpose()?;

        let page = history::history(&ctx.view, reader, kind, name, from.as_deref(), ENTRIES)?;
        let next = page.next.map(|cursor| sealed_field::seal(ctx, CURSOR, &owner, &cursor)).transpose()?;
        Ok(History(HistoryPage { entries: page.entries, next }))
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

/// Like [`command_label`]. One command takes all decisions on a verification, and only its events tell them apart.
pub fn row_label(ctx: &RequestContext, row: &JournalRow) -> String {
    if row.command_kind() != Some(CommandKind::CaseDecide) || row.events.is_empty() {
        return command_label(ctx, &row.command);
    }
    let has_step = |step| row.events.iter().any(|event| matches!(event, Event::Case(it) if it.step == step));
    if has_step(CaseTransition::Withdrawn) {
        ctx.t("case-was-withdrawn")
    } else if has_step(CaseTransition::Held) {
        ctx.t("case-was-held")
    } else {
        ctx.t("case-was-extended")
    }
}

/// A lock contact has no account, so the journal has the registry itself as the author of the answer.
pub fn is_by_lock_contact(command: Option<CommandKind>, is_by_system: bool) -> bool {
    is_by_system && command == Some(CommandKind::RegistryLockAct)
}

/// `Case 7: Phishing, REF-12`, for a change that a case has made, if the user may see that case.
fn case_label(ctx: &RequestContext, entry: &HistoryEntry) -> Option<String> {
    let number = match entry.command_kind()? {
        CommandKind::DomainCaseAct | CommandKind::DomainCasesClose => {
            stored_texts::case_number(&entry.object)?
        }
        CommandKind::DomainCaseOpen => match paged_lists::journal_row(&ctx.view, entry.row).ok()??.outcome {
            Outcome::Done(Reply::CaseOpened { number }) => number,
            _ => return None,
        },
        _ => return None,
    };
    let case = registry::cases::by_number(&ctx.view, number).ok()??;
    cases::visible_domain(ctx, &case)?;

    let label =
        format!("{}: {}", cases::title(ctx, number), cases::label(ctx, "category", case.category.as_str()));
    let has_reference = ctx.is_staff() && !case.reference.is_empty();
    Some(if has_reference { format!("{label}, {}", case.reference) } else { label })
}

fn item(ctx: &RequestContext, entry: &HistoryEntry, is_detailed: bool) -> TimelineItem {
    let author = match &entry.by {
        by if is_by_lock_contact(entry.command_kind(), *by == Author::System) => {
            ctx.t("registry-lock-contact")
        }
        Author::System => ctx.t("list-actor-system"),
        Author::Registrar(handle) => format!("{} · EPP", registrar::name_of(ctx, handle)),
        Author::OtherRegistrar(handle) => registrar::name_of(ctx, handle),
        other => author_label(ctx, other),
    };
    let mut details = vec![author];
    if let Some(approver) = &entry.approver {
        details.push(ctx.t_args("history-approved-by", &[("name", author_label(ctx, approver).into())]));
    }
    details.extend(case_label(ctx, entry));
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
    let [mut before, after] = [&change.before, &change.after]
        .map(|value| value.as_ref().map(|value| field_changes::value_text(ctx, value)).unwrap_or_default());
    if matches!(change.before, Some(FieldValue::SessionResets(_))) {
        before.clear();
    }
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
        let [from, to] = [from, to].map(|handle| registrar::name_of(ctx, &handle.to_string()));
        return ("swap", ctx.t_args("object-transferred", &[("from", from.into()), ("to", to.into())]));
    }
    if let Some(transfer) = field("transfer").filter(|_| is_transfer(entry)) {
        let is_pending = matches!(transfer.after, Some(FieldValue::Transfer(_, TransferStatus::Pending, _)));
        return (
            "swap",
            ctx.t(if is_pending { "object-transfer-requested" } else { "object-transfer-ended" }),
        );
    }
    if let Some(statuses) = field("statuses") {
        let holds = [Status::ClientHold, Status::ServerHold].map(|status| FieldValue::text(status.as_str()));
        let is_held =
            |all: &Option<FieldValue>| all.iter().flat_map(FieldValue::items).any(|it| holds.contains(it));
        match [&statuses.before, &statuses.after].map(is_held) {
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

pub fn actor_label(ctx: &RequestContext, by: &Actor) -> Result<String, PageError> {
    Ok(author_label(ctx, &Author::seen_by(&ctx.view, ctx.tenant()?, by)?))
}

/// The author of a change.
pub fn author_label(ctx: &RequestContext, by: &Author) -> String {
    match by {
        Author::System => ctx.t("by-time"),
        Author::Registry => ctx.t("by-registry"),
        Author::Staff(who) => match stored_texts::owned_node(who.name()) {
            Some(node) => ctx.t_args("support-root-on-node", &[("node", node.into())]),
            None => who.name().to_owned(),
        },
        Author::Registrar(_) | Author::OtherRegistrar(_) | Author::User { .. } => by.to_string(),
        Author::Token { registrar, name, is_by_staff } => {
            let id = if *is_by_staff { "by-staff-token" } else { "by-token" };
            ctx.t_args(id, &[("registrar", registrar.as_str().into()), ("name", (**name).into())])
        }
    }
}
