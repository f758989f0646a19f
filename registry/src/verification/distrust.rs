//! Revokes trust in a registrar's verifications. Its marks are removed and the holders are asked for proof. This runs in
//! daily batches, so that one decision can't take a great many names out of the zones on the same day.

use super::{
    Claim, Claims, Verifier,
    ask::{Doubt, ask_about_all},
};
use crate::{
    contact::{self, Contact},
    due::{self, Kind, Next, Object},
    outcome::Reply,
    refusal::Stop,
    registrar,
    rule::{Act, Rule},
    tables::{CONTACT, DISTRUST, TLD},
    time::Timestamp,
    tld::Zones,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Fault, Read, Record};

const DAY_MS: i64 = 86_400_000;
/// How many contacts one step examines.
const LOOKS_MAX: usize = 5_000;

/// Ends the proofs that a registrar sent on a day or later, and takes no more from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarDistrust {
    pub handle: String,
    pub since: Timestamp,
}

/// How far the proofs of a registrar have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Distrust {
    since: Timestamp,
    /// The number of the last contact that was examined.
    after: u64,
    next: Timestamp,
}

impl Record for Distrust {}

impl Distrust {
    /// When the next portion follows.
    pub fn next(&self) -> Next {
        Next { at: self.next, kind: Kind::Case }
    }
}

impl Rule for RegistrarDistrust {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        act.by.must_say_why()?;
        let id = registrar::distrust(act, &self.handle)?;
        let old = act.get(&DISTRUST, &id)?;
        let since = old.map_or(self.since, |old| old.since.min(self.since));
        write(act, id, old, Some(Distrust { since, after: 0, next: act.at }))?;
        Ok(Reply::Ok)
    }
}

fn write(act: &mut Act<'_>, id: u64, old: Option<Distrust>, new: Option<Distrust>) -> Result<(), Fault> {
    match (&old, &new) {
        (None, Some(new)) => act.insert(&DISTRUST, &id, new)?,
        (Some(old), Some(new)) => act.replace(&DISTRUST, &id, old, new)?,
        (Some(old), None) => act.remove(&DISTRUST, &id, old)?,
        (None, None) => {}
    }
    let next = |distrust: &Distrust| distrust.next();
    due::follow(act, &Object::Distrust(id), old.as_ref().map(next), new.as_ref().map(next))
}

/// When the next holders are asked whose proofs came from this registrar.
pub(crate) fn next_of_distrust(db: &impl Read, id: u64) -> Result<Option<Next>, Fault> {
    Ok(db.get(&DISTRUST, &id)?.map(|distrust| distrust.next()))
}

/// Ends the next proofs of a registrar. Returns the step's name in the journal.
pub(crate) fn turn_of_distrust(act: &mut Act<'_>, id: u64) -> Result<&'static str, Stop> {
    let old = act.get(&DISTRUST, &id)?.ok_or(Stop::Superseded)?;
    let zones = act.whole(TLD.meta(), Zones::of)?;
    let brakes = zones
        .names()
        .filter(|(_, tld)| !tld.policy.verify.is_empty())
        .map(|(_, tld)| tld.policy.verify_brake);
    let most = usize::try_from(brakes.min().unwrap_or(u32::MAX)).unwrap_or(usize::MAX).min(LOOKS_MAX);
    let some = act.range(&CONTACT, (Bound::Excluded(old.after), Bound::Unbounded)).take(LOOKS_MAX);
    let some = some.collect::<Result<Vec<_>, Fault>>()?;
    let is_over = some.len() < LOOKS_MAX;
    let (mut last, mut asked) = (old.after, 0);
    for (contact_id, contact) in some {
        if asked == most {
            write(act, id, Some(old), Some(Distrust { after: last, next: act.at.plus_ms(DAY_MS), ..old }))?;
            return Ok("distrust");
        }
        let doubted = doubted(&contact, id, old.since);
        if !doubted.is_empty() {
            contact::must_be_current(act, &contact)?;
            let mut new = contact.clone();
            new.holder.forget(doubted);
            contact::write(act, contact_id, Some(&contact), Some(&mut new))?;
            ask_about_all(act, contact_id, &new, Doubt::Unproved(doubted))?;
            asked += 1;
        }
        last = contact_id;
    }
    act.took(asked);
    write(act, id, Some(old), (!is_over).then_some(Distrust { after: last, ..old }))?;
    Ok("distrust")
}

/// The claims that count only because this registrar says so.
fn doubted(contact: &Contact, registrar: u64, since: Timestamp) -> Claims {
    let is_its = |claim: &Claim| {
        let mark = contact.holder.mark(*claim);
        mark.is_some_and(|mark| mark.by == Verifier::Registrar(registrar) && mark.received >= since)
    };
    Claim::ALL.into_iter().filter(is_its).collect()
}
