//! Finds money that staff are about to move a second time.

use super::Caveat;
use crate::{ApiError, api_error::ApiErrorKind, billing::KnownPayment};
use registry::{
    Command, Timestamp,
    auth::approval,
    billing::{self, BY_HAND_WINDOW_MS, Currency, LedgerEntryKind, ManualEntry},
    engine::event::EventKey,
    indexes, registrar,
    types::time::Month,
    view::state_time,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

/// How many entries of an account are searched for manual ones, from its newest manual one back.
const ENTRIES_SEARCHED_MAX: usize = 20_000;
/// How many repeated entries of a list, and how many equal requests, get a warning.
const WARNINGS_MAX: usize = 20;

/// Refuses a command that probably moves money a second time.
pub(crate) fn ensure_no_duplicate(view: &View, command: &Command) -> Result<(), ApiError> {
    let mut found = caveats(view, command)?;
    // Of two equal requests for a payment, the rules post only one.
    if matches!(command, Command::RecordPayment(_) | Command::BankAssign(_)) {
        found.retain(|caveat| !matches!(caveat, Caveat::EqualRequest(_)));
    }

    let Some(first) = found.first() else { return Ok(()) };
    let message = format!("{first} To post it anyway, add --force");
    Err(ApiError::new(ApiErrorKind::Refused, "likely_duplicate", message))
}

/// The warnings for a command that moves money, or for the grant of one. None for other commands.
pub(crate) fn caveats(view: &View, command: &Command) -> Result<Vec<Caveat>, StorageError> {
    let own =
        if let Command::ApprovalGrant(grant) = command.unconditional() { Some(grant.number) } else { None };
    let granted = approval::granted_by(view, command)?.and_then(|request| request.planned);
    let command = granted.as_deref().unwrap_or(command.unconditional());
    let mut all = match command {
        Command::RecordPayment(_) | Command::BankAssign(_) => {
            Vec::from_iter(KnownPayment::repeated_by(view, command)?.map(Caveat::LikelyDuplicate))
        }
        Command::ManualEntry(entry) => repeated(view, std::slice::from_ref(entry))?,
        Command::ManualEntryBatch(batch) => repeated(view, &batch.entries)?,
        _ => return Ok(Vec::new()),
    };

    // Two requests can be approved at the same moment, when neither is posted yet.
    let pending = approval::pending(view, state_time(view))?.into_iter().rev();
    let equal = pending.filter(|(_, request)| request.planned.as_deref() == Some(command));
    let others = equal.map(|(number, _)| number).filter(|number| Some(*number) != own);
    all.extend(others.take(WARNINGS_MAX).map(Caveat::EqualRequest));
    Ok(all)
}

fn repeated(view: &View, new: &[ManualEntry]) -> Result<Vec<Caveat>, StorageError> {
    let mut all = Vec::new();
    let accounts = BTreeSet::from_iter(new.iter().map(|it| (it.registrar.as_str(), it.money.currency)));
    for (handle, currency) in accounts {
        let recent = recent_manual_entries(view, handle, currency)?;
        let own = new.iter().filter(|it| it.registrar == handle && it.money.currency == currency);
        // The refund of a charge has its own limit, and many have the same amount.
        for entry in own.filter(|it| it.corrects.is_none()) {
            if let Some(key) = recent.get(&entry.money.units) {
                all.push(Caveat::RepeatedEntry(KnownPayment::load(view, *key)?));
            }
        }
    }
    all.truncate(WARNINGS_MAX);
    Ok(all)
}

/// What one command has posted to an account, and one of its entries.
struct CommandSum {
    units: i64,
    entry: EventKey,
}

/// The newest entry of each amount in the last ten days, apart from refunds and reversals.
fn recent_manual_entries(
    view: &View,
    handle: &str,
    currency: Currency,
) -> Result<BTreeMap<i64, EventKey>, StorageError> {
    let mut found = BTreeMap::new();
    let Some((registrar, _)) = registrar::by_handle(view, handle)? else { return Ok(found) };
    let since: Timestamp = state_time(view).plus_ms(-BY_HAND_WINDOW_MS);

    // A large account has thousands of charges a day, and its sums tell where its last manual entry is.
    let months = indexes::month_sums(view, registrar, currency)?;
    let sums = months.iter().filter(|it| it.month >= Month::of(since)).flat_map(|it| &it.by_kind);
    let newest =
        sums.filter(|((kind, _), _)| *kind == LedgerEntryKind::Manual).map(|(_, sum)| sum.last).max();
    if newest.is_none() {
        return Ok(found);
    }

    let mut sums_by_command = BTreeMap::new();
    for posted in billing::entries(view, registrar, currency, newest).take(ENTRIES_SEARCHED_MAX) {
        let posted = posted?;
        if posted.row.at < since {
            break;
        }
        let entry = &posted.entry;
        let is_plain = entry.kind == LedgerEntryKind::Manual
            && entry.charge.is_none()
            && (entry.reference.is_empty() || entry.credited_invoice().is_some());
        if is_plain && !billing::is_reversed(view, posted.key)? {
            found.entry(entry.money.units).or_insert(posted.key);
            let sum =
                sums_by_command.entry(posted.key.row).or_insert(CommandSum { units: 0, entry: posted.key });
            sum.units += entry.money.units;
        }
    }

    // A credit is divided among the unpaid invoices.
    for CommandSum { units, entry } in sums_by_command.into_values().rev() {
        found.entry(units).or_insert(entry);
    }
    Ok(found)
}
