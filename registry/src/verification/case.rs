//! What a holder still has to prove in a zone, and by when. One case covers all the holder's names there, so one answer
//! restores them all.

use super::Claims;
use crate::{
    contact::{self, Contact, fold},
    domain::Domain,
    due::{self, Kind, Next, Object},
    event::Event,
    name::DomainName,
    refusal::Stop,
    rule::Act,
    tables::CASE,
    time::Timestamp,
    tld::{Policy, VerifyBy},
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, Record};

const DAY_MS: i64 = 86_400_000;

/// Why a holder is asked. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// A new name, or a restored one.
    Create,
    /// A name got this holder.
    Registrant,
    Transfer,
    Renew,
    /// A verified value changed.
    Change,
    /// A mail came back.
    Bounce,
    /// A claim was found false.
    False,
    /// Staff opened the case.
    Report,
}

impl Reason {
    pub fn word(self) -> &'static str {
        match self {
            Reason::Create => "create",
            Reason::Registrant => "registrant",
            Reason::Transfer => "transfer",
            Reason::Renew => "renew",
            Reason::Change => "change",
            Reason::Bounce => "bounce",
            Reason::False => "false",
            Reason::Report => "report",
        }
    }
}

/// The open case of a holder in a zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    /// Unique for this holder and zone.
    pub number: u64,
    /// Rises whenever `wanted` or a wanted value changes, so that late answers of a service can be recognized.
    pub revision: u32,
    pub reason: Reason,
    /// The level of risk, as the policy called it; empty if none applied.
    pub level: Box<str>,
    pub opened: Timestamp,
    /// Never empty.
    pub wanted: Claims,
    /// Whether it concerns all names of the holder in the zone, or only those whose rows name it.
    pub all: bool,
    /// Whether some of its names wait outside of the zone since they were created.
    pub outside: bool,
    /// When its names leave the zone, or when they left it.
    pub hold: Timestamp,
    /// When they are deleted; set when they leave the zone.
    pub delete: Option<Timestamp>,
    /// Whether the brake keeps its names in the zone.
    pub braked: bool,
    /// Since when somebody looks at what the holder sent. Meanwhile no date passes.
    pub review: Option<Timestamp>,
    /// The next reminder, or the date that runs.
    pub(super) next: Timestamp,
    /// How far the names are deleted, if that takes more than one step.
    pub(super) after: Option<DomainName>,
    pub(super) periods: Periods,
}

impl Record for Case {}

/// The periods of the policy when the case was opened. Later ones are for later cases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Periods {
    pub hold_days: u16,
    pub remind_days: Vec<u16>,
    pub by: VerifyBy,
}

impl Periods {
    pub fn of(policy: &Policy) -> Periods {
        Periods {
            hold_days: policy.verify_hold_days,
            remind_days: policy.verify_remind_days.clone(),
            by: policy.verify_by,
        }
    }
}

/// What a name's row says about the verification of its holder. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Concern {
    /// The case with this number concerns the name, as long as it is open.
    Asked {
        case: u64,
        /// The name is not in the zone before the case is over.
        outside: bool,
    },
    /// The name was deleted because these claims were missing. It can be restored when they are there.
    Lapsed { missing: Claims },
}

/// Something that happened to a case, for those who follow the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseStep {
    /// The number of the contact.
    pub contact: u64,
    pub zone: DomainName,
    pub number: u64,
    pub revision: u32,
    pub reason: Reason,
    pub level: Box<str>,
    pub opened: Timestamp,
    pub wanted: Claims,
    pub step: Step,
    /// Whether names may have left the zone or come back by it.
    pub moves: bool,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    Opened,
    /// Other claims are wanted now.
    Changed,
    /// The names left the zone.
    Held,
    /// Everything is verified.
    Verified,
    /// The operator withdrew it, or the zone verifies no more.
    Withdrawn,
    /// Names were deleted.
    Lapsed,
    /// There was no name left.
    Empty,
}

/// Whose case it is, and where.
#[derive(Clone, Debug)]
pub(crate) struct Of {
    pub contact: u64,
    pub handle: String,
    pub zone: DomainName,
}

impl Of {
    pub fn new(id: u64, contact: &Contact, zone: &DomainName) -> Of {
        Of { contact: id, handle: contact.handle.clone(), zone: zone.clone() }
    }

    fn object(&self) -> Object {
        Object::Case(fold(&self.handle), self.zone.clone())
    }

    fn key(&self) -> (u64, DomainName) {
        (self.contact, self.zone.clone())
    }
}

impl Case {
    pub fn is_out(&self) -> bool {
        self.delete.is_some()
    }

    /// Whether the case concerns a name of its holder.
    pub fn concerns(&self, domain: &Domain) -> bool {
        self.all || matches!(domain.concern, Some(Concern::Asked { case, .. }) if case == self.number)
    }

    /// Whether it keeps a name of its holder out of the zone.
    pub fn keeps_out(&self, domain: &Domain) -> bool {
        let waits = matches!(
            domain.concern,
            Some(Concern::Asked { case, outside: true }) if case == self.number
        );
        waits || self.is_out() && self.concerns(domain)
    }

    /// When it goes on by time alone.
    pub fn next(&self) -> Option<Next> {
        self.review.is_none().then_some(Next { at: self.next, kind: Kind::Case })
    }

    /// The date that runs.
    pub fn deadline(&self) -> Timestamp {
        self.delete.unwrap_or(self.hold)
    }

    /// Finds the next step after `at`: a reminder, or the date itself.
    pub(super) fn plan(&mut self, at: Timestamp) {
        let deadline = self.deadline();
        let reminders =
            self.periods.remind_days.iter().map(|days| deadline.plus_ms(-i64::from(*days) * DAY_MS));
        self.next =
            reminders.filter(|reminder| *reminder > at && *reminder < deadline).min().unwrap_or(deadline);
    }

    /// Ends a look at what the holder sent: the time that it took is not the holder's.
    pub(super) fn resume(&mut self, policy: &Policy, at: Timestamp) {
        let Some(since) = self.review.take() else { return };
        let taken = at.0 - since.0;
        match &mut self.delete {
            Some(delete) => *delete = delete.plus_ms(taken),
            None => self.hold = policy.day_of_leaving(self.hold.plus_ms(taken)),
        }
        self.plan(at);
    }

    pub(super) fn tell(&self, of: &Of, step: Step) -> Event {
        let returns = matches!(step, Step::Verified | Step::Withdrawn | Step::Empty | Step::Changed);
        Event::Case(Box::new(CaseStep {
            contact: of.contact,
            zone: of.zone.clone(),
            number: self.number,
            revision: self.revision,
            reason: self.reason,
            level: self.level.clone(),
            opened: self.opened,
            wanted: self.wanted,
            step,
            moves: step == Step::Held || returns && (self.outside || self.is_out()),
        }))
    }
}

impl Policy {
    /// The first instant from `at` on at which names may leave the zone.
    pub(super) fn day_of_leaving(&self, at: Timestamp) -> Timestamp {
        if self.verify_weekdays.0.is_empty() {
            return at;
        }
        let midnight = Timestamp(at.0 - at.0.rem_euclid(DAY_MS));
        let hour = i64::from(self.verify_hour.0) * 3_600_000;
        // 1970-01-01 was a Thursday
        let weekday =
            |day: Timestamp| u8::try_from((day.0.div_euclid(DAY_MS) + 3).rem_euclid(7) + 1).unwrap_or(1);
        let days = (0..=7).map(|n| midnight.plus_ms(n * DAY_MS));
        let mut allowed = days.filter(|day| self.verify_weekdays.0.contains(&weekday(*day)));
        allowed.find(|day| day.plus_ms(hour) >= at).map_or(at, |day| day.plus_ms(hour))
    }
}

/// Finds a case for a rule.
///
/// # Errors
/// [`Stop::Due`] if an overdue step must be done first; a storage fault.
pub(crate) fn find(act: &Act<'_>, of: &Of) -> Result<Option<Case>, Stop> {
    let found = act.get(&CASE, &of.key())?;
    if let Some(next) = found.as_ref().and_then(Case::next)
        && act.comes_after(next, || of.object())
    {
        return Err(Stop::Due(of.object()));
    }
    Ok(found)
}

/// The only function that writes a case's row.
pub(super) fn write(act: &mut Act<'_>, of: &Of, old: Option<&Case>, new: Option<&Case>) -> Result<(), Fault> {
    match (old, new) {
        (None, Some(new)) => act.insert(&CASE, &of.key(), new)?,
        (Some(old), Some(new)) => act.replace(&CASE, &of.key(), old, new)?,
        (Some(old), None) => act.remove(&CASE, &of.key(), old)?,
        (None, None) => {}
    }
    due::follow(act, &of.object(), old.and_then(Case::next), new.and_then(Case::next))
}

/// The next step of a case.
pub(crate) fn next(db: &impl Read, handle: &str, zone: &DomainName) -> Result<Option<Next>, Fault> {
    let Some((id, _)) = contact::by_handle(db, handle)? else { return Ok(None) };
    Ok(db.get(&CASE, &(id, zone.clone()))?.and_then(|case| case.next()))
}

/// The cases of a holder, with their zones.
///
/// # Errors
/// A storage fault.
pub fn of_holder(db: &impl Read, contact: u64) -> Result<Vec<(DomainName, Case)>, Fault> {
    let all = db.range(&CASE, (contact, DomainName::lowest())..(contact + 1, DomainName::lowest()));
    all.map(|row| row.map(|((_, zone), case)| (zone, case))).collect()
}

/// Removes the cases of a contact that is deleted. It has no names any more.
pub(crate) fn remove_all(act: &mut Act<'_>, id: u64, contact: &Contact) -> Result<(), Fault> {
    for (zone, case) in of_holder(act, id)? {
        let of = Of::new(id, contact, &zone);
        write(act, &of, Some(&case), None)?;
        act.tell(case.tell(&of, Step::Empty));
    }
    Ok(())
}
