//! Changes of a domain that leave a request as it was: a renewal and an edit share no field, so neither outdates the other.
//!
//! Whatever changes the domain's statuses, stage, registrant or registrar is neither of the two. A decider weighs those.

use super::{Approval, change_fingerprint::fingerprint_at};
use crate::{
    CommandKind, Feature,
    domain::DomainPrevious,
    engine::{
        command::Command, event::Event, journal::JournalKey, record_with_history::RecordChange,
        rule::RuleContext, tables::JOURNAL,
    },
};
use storage::{Read, StorageError};

/// More changes than this outdate a request, whatever they are.
const CHANGES_MAX: usize = 100;

#[derive(Clone, Copy, PartialEq, Eq)]
enum DomainPart {
    Expiry,
    /// Name servers, DNSSEC data, authInfo, and the contacts other than the registrant.
    Settings,
}

/// A change of one part of a domain, and of nothing else in it.
struct PartChange {
    part: DomainPart,
    /// The domain's previous change.
    before: JournalKey,
}

/// Whether a request would be current, but for changes of another part of its domain. Its command has just been applied.
pub(super) fn are_only_difference(
    ctx: &RuleContext<'_>,
    command: &Command,
    request: &Approval,
) -> Result<bool, StorageError> {
    if !Feature::RenewalsAndEditsWaitTogether.is_on(ctx)? {
        return Ok(false);
    }
    let domain = request.object.as_str();
    let Some(own) = part_change(request.command_kind(), &ctx.events, domain) else { return Ok(false) };

    // Each change is examined, so one that was taken back still outdates the request.
    let mut key = own.before;
    for _ in 0..CHANGES_MAX {
        let Some(row) = ctx.get(&JOURNAL, &key)? else { break };
        let change = part_change(row.command_kind(), &row.events, domain);
        let Some(unrelated) = change.filter(|other| other.part != own.part) else { break };
        key = unrelated.before;
        if fingerprint_at(ctx, command, Some(key))? == request.fingerprint {
            return Ok(true);
        }
    }
    Ok(false)
}

fn part_change(kind: Option<CommandKind>, events: &[Event], domain: &str) -> Option<PartChange> {
    let mut changes = events.iter().filter_map(|event| match event {
        Event::Domain { name, change } if name.as_str().eq_ignore_ascii_case(domain) => Some(change),
        _ => None,
    });
    let Some(RecordChange::Updated { was, before }) = changes.next() else { return None };
    if changes.next().is_some() {
        return None;
    }

    // Any change can write these three.
    let changed = DomainPrevious { updated: None, updater: None, graces: None, ..(**was).clone() };
    let nothing = DomainPrevious::default();
    // Such an update has changed only why the domain has its statuses.
    if changed == nothing {
        return None;
    }

    let (part, rest) = match kind? {
        CommandKind::DomainRenew => (DomainPart::Expiry, DomainPrevious { expiry: None, ..changed }),
        CommandKind::DomainUpdate => {
            let rest = DomainPrevious {
                hosts: None,
                attributes: None,
                ds: None,
                keys: None,
                contacts: None,
                authinfo: false,
                ..changed
            };
            (DomainPart::Settings, rest)
        }
        _ => return None,
    };
    (rest == nothing).then_some(PartChange { part, before: *before })
}
