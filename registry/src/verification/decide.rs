//! What staff can do with a holder's case: open one, give more time, take the names out now, or withdraw it.

use super::{
    Claims, Concern, HolderEvent, Reason, Step,
    ask::blank,
    case::{Case, Of, find, of_holder, write},
    names::{concerned, settled},
    state::{notify, write_to},
    turn::{end, hold},
};
use crate::{
    contact, domain,
    mail::LetterKind,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    tld,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read};

const DAY_MS: i64 = 86_400_000;
/// How many days staff can add at once.
const DAYS_MAX: u16 = 364;

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// So many days more.
    Extend { days: u16 },
    /// The names leave the zone now, whatever the brake says.
    Hold,
    /// The holder needs to prove nothing, and its names are back.
    Withdraw,
}

/// Decides about the cases of a holder: in one zone, or in all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseDecide {
    pub handle: String,
    pub zone: Option<String>,
    pub decision: Decision,
}

/// Above so many names a second person has to approve.
const ALONE_MAX: u32 = 100;

impl CaseDecide {
    /// Whether it takes very many names out of the zone, or brings them back.
    pub(crate) fn is_grave(&self, db: &impl Read) -> Result<bool, Fault> {
        if matches!(self.decision, Decision::Extend { .. }) {
            return Ok(false);
        }
        let Some((id, _)) = contact::by_handle(db, &self.handle)? else { return Ok(false) };
        let mut names = 0;
        for (zone, case) in of_holder(db, id)? {
            if self.zone.as_deref().is_none_or(|wanted| zone.as_str() == wanted) {
                names += concerned(db, id, &zone, Some(&case))?.count;
            }
        }
        Ok(names > ALONE_MAX)
    }
}

impl Rule for CaseDecide {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        act.by.must_say_why()?;
        let missing = || Refusal::NotFound { about: About::Object, object: self.handle.clone() };
        let (id, contact) = contact::find(act, &self.handle)?.ok_or_else(missing)?;
        let wanted = self.zone.as_deref().map(|zone| About::Object.name(zone)).transpose()?;
        let zones = of_holder(act, id)?.into_iter().map(|(zone, _)| zone);
        let zones: Vec<_> =
            zones.filter(|zone| wanted.as_ref().is_none_or(|wanted| wanted == zone)).collect();
        let mut found = false;
        for zone in zones {
            let of = Of::new(id, &contact, &zone);
            let Some(old) = find(act, &of)? else { continue };
            found = true;
            match self.decision {
                Decision::Withdraw => end(act, &of, &contact, &old, Step::Withdrawn)?,
                Decision::Hold if old.is_out() => {}
                Decision::Hold => {
                    let names = settled(act, &of, Some(&old))?;
                    hold(act, &of, &contact, &old, &names)?;
                }
                Decision::Extend { days } => {
                    if !(1..=DAYS_MAX).contains(&days) {
                        return Err(
                            Refusal::CaseInvalid { why: format!("days must be 1 to {DAYS_MAX}") }.into()
                        );
                    }
                    let policy = tld::by_name(act, &zone)?.ok_or(Stop::Superseded)?.policy;
                    let mut new = old.clone();
                    let more = i64::from(days) * DAY_MS;
                    match &mut new.delete {
                        Some(delete) => *delete = delete.plus_ms(more),
                        None => new.hold = policy.day_of_leaving(old.hold.plus_ms(more)),
                    }
                    new.plan(act.at);
                    write(act, &of, Some(&old), Some(&new))?;
                    let names = settled(act, &of, Some(&new))?;
                    let event = if new.is_out() { HolderEvent::Held } else { HolderEvent::Wanted };
                    notify(act, &of, &contact, Some(&new), &names, event)?;
                }
            }
        }
        if found { Ok(Reply::Ok) } else { Err(Refusal::CaseMissing { holder: contact.handle }.into()) }
    }
}

/// Opens a case for one name, at a level of the zone's policy, after somebody reported its holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseOpen {
    pub name: String,
    pub level: String,
}

impl Rule for CaseOpen {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        act.by.must_say_why()?;
        let (name, domain) = domain::own(act, &self.name)?;
        let zone = tld::of(act, &name)?;
        let invalid = |why: String| Refusal::CaseInvalid { why };
        let level = zone.policy.verify.iter().find(|level| *level.level == *self.level);
        let level = level.ok_or_else(|| {
            let known: Vec<_> = zone.policy.verify.iter().map(|level| &*level.level).collect();
            invalid(format!("the zone has no level {:?}; it has: {}", self.level, known.join(", ")))
        })?;
        let no_holder = || invalid(format!("{name} has no holder"));
        let (id, above) = domain.registrant.zip(name.parent()).ok_or_else(no_holder)?;
        if domain.stage.is_deleted() {
            return Err(invalid(format!("{name} is deleted already")).into());
        }
        let contact = contact::linked(act, id)?;
        contact::must_be_current(act, &contact)?;
        let of = Of::new(id, &contact, &above);
        let old = find(act, &of)?;
        let missing = Claims::from(&level.want).without(contact.holder.verified());
        if missing.is_empty() {
            return Err(invalid(format!("{} has proved all that this level wants", contact.handle)).into());
        }
        let new = match &old {
            Some(old) => Case { wanted: old.wanted.and(missing), revision: old.revision + 1, ..old.clone() },
            None => blank(act, &zone.policy, Reason::Report, level.level.clone(), missing),
        };
        write(act, &of, old.as_ref(), Some(&new))?;
        let outside =
            matches!(domain.concern, Some(Concern::Asked { case, outside: true }) if case == new.number);
        let concern = Some(Concern::Asked { case: new.number, outside });
        let mut changed = domain::Domain { concern, ..domain.clone() };
        domain::write(act, &name, Some(&domain), Some(&mut changed))?;
        act.tell(new.tell(&of, if old.is_some() { Step::Changed } else { Step::Opened }));
        let names = settled(act, &of, Some(&new))?;
        notify(act, &of, &contact, Some(&new), &names, HolderEvent::Wanted)?;
        write_to(act, &of, &contact, &new, &names, LetterKind::Ask)?;
        Ok(Reply::Ok)
    }
}
