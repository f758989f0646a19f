//! A holder's verification status as registrars see it, and the messages about it.

use super::{
    Case, Claim, Claims, HolderKind,
    case::{Of, of_holder},
    names::{Names, concerned},
};
use crate::{
    contact::Contact,
    event::Event,
    mail::{self, Letter, LetterKind, To},
    name::DomainName,
    news::News,
    refusal::Stop,
    rule::Act,
    tables::TLD,
    time::Timestamp,
    tld::{VerifyBy, Zones},
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read};

/// How a holder stands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HolderState {
    pub handle: String,
    pub kind: HolderKind,
    /// All four.
    pub claims: Vec<(Claim, ClaimState)>,
    pub cases: Vec<CaseState>,
}

/// How a claim stands. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClaimState {
    /// Nobody asked for it.
    Open,
    Wanted,
    Verified {
        since: Timestamp,
    },
    False,
}

impl ClaimState {
    pub fn word(self) -> &'static str {
        match self {
            ClaimState::Open => "open",
            ClaimState::Wanted => "wanted",
            ClaimState::Verified { .. } => "verified",
            ClaimState::False => "false",
        }
    }
}

/// An open case, as registrars see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseState {
    pub zone: DomainName,
    /// How many names it concerns. Very long lists are not counted to the end.
    pub names: u32,
    /// When they leave the zone, or left it.
    pub hold: Timestamp,
    /// When they are deleted; set while they are out of the zone.
    pub delete: Option<Timestamp>,
}

/// What a message to registrars is about. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HolderEvent {
    Wanted,
    Reminder,
    Held,
    Failed,
    Verified,
    Withdrawn,
}

impl HolderEvent {
    /// The `event` of `verify:state`.
    pub fn word(self) -> &'static str {
        match self {
            HolderEvent::Wanted => "wanted",
            HolderEvent::Reminder => "reminder",
            HolderEvent::Held => "held",
            HolderEvent::Failed => "failed",
            HolderEvent::Verified => "verified",
            HolderEvent::Withdrawn => "withdrawn",
        }
    }
}

/// Whether registrars are offered the extension about holders: some zone verifies, and none is under contract with
/// ICANN, whose tests refuse extensions that IANA does not list.
///
/// # Errors
/// A storage fault.
pub fn is_offered(db: &impl Read) -> Result<bool, Fault> {
    let zones = db.whole(TLD.meta(), Zones::of)?;
    Ok(zones.verify && !zones.any(|policy| policy.icann))
}

/// How a holder stands, with all of its cases.
///
/// # Errors
/// A storage fault.
pub fn state(db: &impl Read, id: u64, contact: &Contact) -> Result<HolderState, Fault> {
    let mut all = Vec::new();
    for (zone, case) in of_holder(db, id)? {
        let names = concerned(db, id, &zone, Some(&case))?.count;
        all.push((zone, case, names));
    }
    Ok(state_with(contact, all.iter().map(|(zone, case, names)| (zone, case, *names))))
}

fn state_with<'c>(
    contact: &Contact,
    cases: impl Iterator<Item = (&'c DomainName, &'c Case, u32)> + Clone,
) -> HolderState {
    let wanted = cases.clone().fold(Claims::NONE, |all, (_, case, _)| all.and(case.wanted));
    let is_false = contact.found_false();
    let stands = |claim| match contact.holder.mark(claim) {
        Some(mark) => ClaimState::Verified { since: mark.since },
        None if is_false.has(claim) => ClaimState::False,
        None if wanted.has(claim) => ClaimState::Wanted,
        None => ClaimState::Open,
    };
    let of_case = |(zone, case, names): (&DomainName, &Case, u32)| CaseState {
        zone: zone.clone(),
        names,
        hold: case.hold,
        delete: case.delete,
    };
    HolderState {
        handle: contact.handle.clone(),
        kind: contact.holder.kind,
        claims: Claim::ALL.into_iter().map(|claim| (claim, stands(claim))).collect(),
        cases: cases.map(of_case).collect(),
    }
}

/// Tells the sponsors of the names concerned, one message each. Whoever acts gets none, except about what is wanted and
/// what left the zone: a client without the extension can't see that in the answer.
pub(super) fn notify(
    act: &mut Act<'_>,
    of: &Of,
    contact: &Contact,
    case: Option<&Case>,
    names: &Names,
    event: HolderEvent,
) -> Result<(), Fault> {
    for (to, (first, count)) in &names.sponsors {
        let state = state_with(contact, case.into_iter().map(|case| (&of.zone, case, *count)));
        let news = News::Holder {
            event,
            zone: of.zone.clone(),
            name: Some(first.clone()),
            wanted: case.map_or(Claims::NONE, |case| case.wanted),
            state: Box::new(state),
        };
        match event {
            HolderEvent::Wanted | HolderEvent::Held => act.tell(Event::Notice { to: *to, news }),
            _ => act.notify(*to, news),
        }
        if matches!(event, HolderEvent::Held | HolderEvent::Failed) {
            mail::to_registrar(act, *to, LetterKind::Unverified)?;
        }
    }
    Ok(())
}

/// Writes to the holder, unless its address was found false. Where registrars verify, the registry writes only at the
/// last reminder and when names leave the zone.
pub(super) fn write_to(
    act: &mut Act<'_>,
    of: &Of,
    contact: &Contact,
    case: &Case,
    names: &Names,
    kind: LetterKind,
) -> Result<(), Stop> {
    let is_last = case.next == case.deadline();
    let is_ours = case.periods.by == VerifyBy::Registry;
    let is_due = match kind {
        LetterKind::Ask => is_ours,
        LetterKind::Reminder { .. } => is_ours || is_last,
        _ => true,
    };
    if !is_due || contact.found_false().has(Claim::Email) {
        return Ok(());
    }
    let sponsor = names.sponsors.iter().find(|(_, (first, _))| Some(first) == names.first.as_ref());
    let letter = Letter {
        to: To::holder(contact),
        contact: of.contact,
        kind,
        name: names.first.clone(),
        names: names.count,
        registrar: sponsor.map(|(id, _)| *id),
        until: Some(case.deadline()),
    };
    mail::post(act, contact.values.mail(), letter)?;
    Ok(())
}
