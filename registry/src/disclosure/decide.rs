//! Decisions by staff: disclose requested fields that the policy allows, or refuse. The policy may require approval by a
//! second person.

use super::{
    Copy, Proposal, Request, State,
    answer::{close, grant},
    ask::reply,
    find, missing, object, write,
};
use crate::{
    actor::Actor,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    seal::Sealed,
    time::Timestamp,
    verification::Claims,
};
use serde::{Deserialize, Serialize};

/// Decides about a request, alone or as the first of two.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosurePropose {
    pub number: u64,
    /// What to give; empty: the request is refused.
    pub fields: Claims,
    /// Why; the requester reads it.
    pub reason: Sealed,
    /// Needed if one person is enough, and something is given.
    pub copy: Option<Copy>,
}

/// Agrees with what another person has proposed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureApprove {
    pub number: u64,
    /// When the proposal was made that this person has read.
    pub proposed: Timestamp,
    pub copy: Option<Copy>,
}

/// A request about which staff can decide now.
fn decidable(act: &Act<'_>, number: u64) -> Result<Request, Stop> {
    act.by.must_operate()?;
    let request = find(act, number)?;
    if request.received.is_none() {
        return Err(missing(number).into());
    }
    if request.answer.is_some() {
        return Err(Refusal::RequestAnswered { number }.into());
    }
    match request.hears_until(act.at) {
        Some(until) => Err(Refusal::HolderAsked { until }.into()),
        None => Ok(request),
    }
}

/// Who decides, as requests name them.
fn author(by: &Actor) -> Box<str> {
    match by {
        Actor::Operator { who, .. } => who.name().into(),
        _ => "".into(),
    }
}

impl Rule for DisclosurePropose {
    fn object(&self) -> String {
        object(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.reason.epoch), self.copy.as_ref().map(|copy| copy.sealed.epoch)]
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let old = decidable(act, self.number)?;
        let fields = self.fields;
        if let Some(field) = fields.without(old.allowed()).iter().next() {
            return Err(Refusal::FieldNotAllowed { field: field.word().into() }.into());
        }
        let mut new = old.clone();
        new.papers.reason = Some(self.reason.clone());
        let by = author(act.by);
        if old.needs_two() {
            // a node's owner has no name of its own, so nobody could tell whether the second person is another one
            if act.by.person().is_none() {
                return Err(Refusal::SecondPerson.into());
            }
            // an approval names a proposal by its time, so no two may have the same
            let at = old.proposal.as_ref().map_or(act.at, |before| act.at.max(before.at.plus_ms(1)));
            new.proposal = Some(Proposal { by, at, fields });
        } else {
            decide(act, self.number, &mut new, fields, self.copy.as_ref(), vec![by])?;
        }
        write(act, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}

impl Request {
    pub fn needs_two(&self) -> bool {
        self.terms.as_ref().is_some_and(|terms| terms.people > 1)
    }
}

impl Rule for DisclosureApprove {
    fn object(&self) -> String {
        object(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.copy.as_ref().map(|copy| copy.sealed.epoch), None]
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let old = decidable(act, self.number)?;
        let Some(proposal) = old.proposal.clone() else { return Err(Refusal::NothingToDo.into()) };
        if proposal.at != self.proposed {
            return Err(Stop::Superseded);
        }
        if act.by.person().is_none_or(|name| *name == *proposal.by) {
            return Err(Refusal::SecondPerson.into());
        }
        let mut new = old.clone();
        let people = vec![proposal.by, author(act.by)];
        decide(act, self.number, &mut new, proposal.fields, self.copy.as_ref(), people)?;
        write(act, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}

fn decide(
    act: &mut Act<'_>,
    number: u64,
    request: &mut Request,
    fields: Claims,
    copy: Option<&Copy>,
    people: Vec<Box<str>>,
) -> Result<(), Stop> {
    if fields.is_empty() {
        return close(act, number, request, State::Refused, people);
    }
    grant(act, number, request, fields, copy, people)
}
