//! A pause moves a TLD's harmful deadlines to its end, so that nobody loses a name while they can't act.
//!
//! It scans nothing. A task that falls due in the pause moves its own deadline, and views apply the same function to
//! the deadlines that still lie ahead.

use super::{Tld, all, by_name, write};
use crate::{
    CommandField, DomainName, Feature, Refusal, Reply, RuleError, Timestamp,
    engine::{
        event::Event,
        rule::{Rule, RuleContext},
        scheduler,
    },
    poll::message::PollMessage,
    registrar,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// How far ahead a pause can end.
pub const PAUSE_DAYS_MAX: u16 = 30;
/// The shortest outage that pauses a new TLD.
pub(crate) const OUTAGE_PAUSE_HOURS: u32 = 12;

/// The last pause of a TLD. It stays stored after its end, because tasks may run late.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    pub from: Timestamp,
    pub until: Timestamp,
}

impl Pause {
    pub(crate) fn contains(self, at: Timestamp) -> bool {
        (self.from..self.until).contains(&at)
    }
}

impl Tld {
    /// When a harmful deadline takes effect.
    pub fn defer(&self, deadline: Timestamp) -> Timestamp {
        self.paused_until(deadline).unwrap_or(deadline)
    }

    /// When a grace period ends. Only an outage moves it: in a long pause, new domains would be free to try.
    pub(crate) fn grace_end(&self, until: Timestamp) -> Timestamp {
        match self.outage {
            Some(outage) if outage.contains(until) => outage.until,
            _ => until,
        }
    }

    /// All moved deadlines fall due at this instant. Its tasks don't wait for each other to keep the order of their mails,
    /// or a command on the last of them would wait for all.
    pub(crate) fn is_pause_end(&self, at: Timestamp) -> bool {
        self.pause.is_some_and(|pause| pause.until == at)
    }

    /// The end of the pause, if the TLD is paused at `at`.
    pub fn paused_until(&self, at: Timestamp) -> Option<Timestamp> {
        self.pause.filter(|pause| pause.contains(at)).map(|pause| pause.until)
    }
}

/// [`Tld::defer`] for the TLD of a domain.
pub fn defer_for(
    db: &impl Read,
    domain: &DomainName,
    deadline: Timestamp,
) -> Result<Timestamp, StorageError> {
    Ok(match super::locate(db, domain)? {
        super::NameLocation::Registrable { tld, .. } => tld.defer(deadline),
        _ => deadline,
    })
}

/// The pause at `at` that ends last. It moves the deadlines of what belongs to no single TLD, such as a contact.
pub(crate) fn longest_pause(db: &impl Read, at: Timestamp) -> Result<Option<Pause>, StorageError> {
    if !Feature::WiderPauses.is_on(db)? {
        return Ok(None);
    }
    let paused = all(db)?.into_iter().filter(|(_, tld)| tld.paused_until(at).is_some());
    Ok(paused.filter_map(|(_, tld)| tld.pause).max_by_key(|pause| pause.until))
}

/// Pauses a TLD, or extends its pause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TldPause {
    pub name: String,
    pub until: Timestamp,
    /// TLDs inside it that are paused too. One that is paused for as long already is skipped.
    #[serde(with = "storage::Since::<7>")]
    pub inner: BTreeSet<DomainName>,
}

impl Rule for TldPause {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let name = CommandField::Object.parse_name(&self.name)?;
        let missing =
            |name: &DomainName| Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
        let old = by_name(ctx, &name)?.ok_or_else(|| missing(&name))?;
        let after = old.defer(ctx.at);

        let mut tlds = vec![(name.clone(), old)];
        for inner in &self.inner {
            match by_name(ctx, inner)? {
                Some(found) if inner.is_subdomain_of(&name) => tlds.push((inner.clone(), found)),
                _ => return Err(missing(inner).into()),
            }
        }
        tlds.retain(|(_, tld)| tld.defer(ctx.at) < self.until);

        // Registrars rely on the end that they were told. The same end can be given again, to add inner TLDs.
        let latest = ctx.at.plus_days(PAUSE_DAYS_MAX);
        if tlds.is_empty() || self.until < after || self.until > latest {
            return Err(Refusal::PauseEnd { after, latest }.into());
        }

        // Views have shown overdue tasks as done.
        scheduler::ensure_none_overdue(ctx)?;
        for (name, old) in tlds {
            let from = old.pause.filter(|pause| ctx.at < pause.until).map_or(ctx.at, |pause| pause.from);
            let until = self.until;
            write(ctx, &name, Some(&old), &mut Tld { pause: Some(Pause { from, until }), ..old.clone() })?;
            announce_pause(ctx, &name, until, false)?;
        }
        Ok(Reply::Ok)
    }
}

pub(crate) fn announce_pause(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    until: Timestamp,
    is_outage: bool,
) -> Result<(), StorageError> {
    let to = registrar::all(ctx)?.into_iter().map(|(id, _)| id).collect();
    let message = PollMessage::TldPaused { tld: name.to_string(), until, is_outage };
    ctx.emit(Event::Broadcast { to, message });
    Ok(())
}
