//! What staff override with a command, and what it costs. These are notices: none of them stops a command.

use super::Caveat;
use crate::{ApiError, Context, context::scan, operation::SubmittedCommand};
use registry::{
    Actor, Command, CommandFamily, Freshness, RegistrarId, SvTrid,
    audit::history::{CommandPreview, PreviewDraft},
    auth::{Permission, approval, overrides::Override},
    billing::{self, Currency, LedgerEntry, LedgerEntryKind, Money},
    engine::{event::Event, journal},
    registrar,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

/// The caveats of commands that run in turn, each with the name of its object. Only staff get any.
pub fn staff_caveats<'p>(
    context: &Context,
    view: &View,
    previews: impl IntoIterator<Item = (String, &'p CommandPreview)>,
) -> Result<Vec<Caveat>, StorageError> {
    let mut overrides: BTreeMap<Override, BTreeSet<String>> = BTreeMap::new();
    let mut shortfalls = BTreeMap::new();
    let mut held: BTreeMap<(RegistrarId, Currency), i64> = BTreeMap::new();
    for (object, preview) in previews {
        for rule in &preview.overrides {
            overrides.entry(rule.clone()).or_default().insert(object.clone());
        }
        // An account's last shortfall includes the earlier ones.
        for &(payer, money) in &preview.shortfalls {
            shortfalls.insert((payer, money.currency), (payer, money));
        }
        for &(payer, money) in &preview.reserved {
            *held.entry((payer, money.currency)).or_default() += money.units;
        }
    }

    let mut caveats = override_caveats(context, view, overrides, shortfalls.into_values())?;
    for ((payer, currency), units) in held {
        if units > 0 && context.actor().is_operator() {
            let registrar = registrar::handle_of(view, payer)?;
            caveats.push(Caveat::FundsHeld { registrar, amount: Money { units, currency } });
        }
    }
    Ok(caveats)
}

/// [`staff_caveats`] of one command, in English.
pub(crate) fn staff_warnings(
    context: &Context,
    view: &View,
    command: &Command,
    preview: &CommandPreview,
) -> Result<Vec<String>, StorageError> {
    let object = approval::effective_command(view, command)?.object();
    Ok(staff_caveats(context, view, [(object, preview)])?.iter().map(ToString::to_string).collect())
}

pub(crate) fn override_caveats(
    context: &Context,
    view: &View,
    overrides: BTreeMap<Override, BTreeSet<String>>,
    shortfalls: impl IntoIterator<Item = (RegistrarId, Money)>,
) -> Result<Vec<Caveat>, StorageError> {
    // A registrar's command can also post to the account of another one.
    if !context.actor().is_operator() {
        return Ok(Vec::new());
    }

    let mut caveats =
        Vec::from_iter(overrides.into_iter().map(|(rule, objects)| Caveat::Override { rule, objects }));
    for (payer, money) in shortfalls {
        let may_read = context.ensure_permission(view, Permission::AccountRead).is_ok();
        let amount = if may_read { Some(money) } else { None };
        caveats.push(Caveat::Shortfall { registrar: registrar::handle_of(view, payer)?, amount });
    }
    Ok(caveats)
}

/// A command as it was tried just before it was sent. Afterwards, the state may no longer show what it overrode.
pub(crate) struct ReplyNotices {
    object: String,
    preview: CommandPreview,
}

impl ReplyNotices {
    /// `None`: the command can neither override nor buy anything, or it can't be tried.
    pub(crate) async fn prepare(
        context: &Context,
        view: View,
        by: &Actor,
        command: &Command,
    ) -> Option<ReplyNotices> {
        let subject = approval::effective_command(&view, command).ok()?;
        let is_about_object = matches!(
            subject.kind().family(),
            CommandFamily::Domain | CommandFamily::Host | CommandFamily::Contact
        ) || matches!(
            &subject,
            Command::ApplicationDecide(_) | Command::AuctionAllocate(_) | Command::RegistryLockAct(_)
        );
        if !is_about_object || !by.is_operator() || context.is_dry_run() {
            return None;
        }

        let object = subject.object();
        let by = by.clone();
        let command = command.clone();
        let at = context.services().backend.now();
        let preview =
            scan(view, move |view| Ok(PreviewDraft::new(view, at).preview_approved(&by, &command)?));
        Some(ReplyNotices { object, preview: preview.await.ok()? })
    }

    /// The command has succeeded, so an error here must not look like its failure.
    pub(crate) async fn add_to(self, context: &Context, submitted: &mut SubmittedCommand) {
        if let Err(error) = self.try_add_to(context, submitted).await {
            submitted.warnings.push(format!("The charges could not be read: {}.", error.message));
        }
    }

    async fn try_add_to(
        mut self,
        context: &Context,
        submitted: &mut SubmittedCommand,
    ) -> Result<(), ApiError> {
        let view = view_including(context, submitted.svtrid).await?;

        // A fee can fall between the preview and the command, so the journal has the last word.
        if submitted.approval().is_none()
            && let Some(row) = journal::remembered_row(&view, &submitted.svtrid)?
        {
            self.preview.entries.clear();
            for event in row.events {
                if let Event::LedgerEntry(entry) = event {
                    self.preview.entries.push(*entry);
                }
            }
            let expected = self.preview.shortfalls.iter().map(|(payer, money)| (*payer, money.currency));
            let payers = self.preview.entries.iter().filter_map(LedgerEntry::payer).chain(expected);
            self.preview.shortfalls = billing::shortfalls(&view, payers)?;
        }

        submitted.charges = describe_charges(&view, &self.preview.entries)?;
        let caveats = staff_caveats(context, &view, [(self.object, &self.preview)])?;
        submitted.warnings.extend(caveats.iter().map(ToString::to_string));
        Ok(())
    }
}

/// Asks the leader only if this node hasn't applied the command yet.
async fn view_including(context: &Context, svtrid: SvTrid) -> Result<View, ApiError> {
    let local = context.services().backend.view(Freshness::Local).await?;
    if journal::includes(&local, &svtrid)? {
        return Ok(local);
    }
    drop(local);
    context.latest_view().await
}

/// `Charge for gamma: 512.00 EUR (registration 12.00, drop fee 500.00).`
fn describe_charges(view: &View, entries: &[LedgerEntry]) -> Result<Vec<String>, StorageError> {
    let mut groups: BTreeMap<_, BTreeMap<LedgerEntryKind, i64>> = BTreeMap::new();
    for entry in entries.iter().filter(|entry| entry.is_for_service() && entry.money.units != 0) {
        let title = if entry.money.units < 0 { "Charge" } else { "Refund" };
        let by_kind = groups.entry((title, entry.registrar, entry.money.currency)).or_default();
        *by_kind.entry(entry.kind).or_default() += entry.money.units.abs();
    }

    let mut lines = Vec::new();
    for ((title, payer, currency), by_kind) in groups {
        let total = Money { units: by_kind.values().sum(), currency };
        let parts = by_kind
            .iter()
            .map(|(kind, units)| format!("{} {}", kind.description(), currency.format_amount(*units)));
        let parts = Vec::from_iter(parts).join(", ");
        lines.push(format!("{title} for {}: {total} ({parts}).", registrar::handle_of(view, payer)?));
    }
    Ok(lines)
}
