//! Whose data an undecided request is about. A request names a domain, whose registrant can change while it waits.
//! Then nobody can grant it who has not read the new data.

use super::{
    DisclosureRequest, RegistrantContact,
    automatic_decision::{load_registrant, start_objection_period},
    staff_decision::decider_name,
};
use crate::{
    ContactId, DisclosureId, Feature,
    contact::ClaimHashes,
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
    },
    verification::Claim,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The registrant at the request's arrival, or when staff last read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataSubject {
    contact: ContactId,
    hashes: ClaimHashes,
    /// The users who have read this data. `None`: it is the data at the arrival, so nobody can have read any other.
    readers: Option<BTreeSet<Box<str>>>,
}

impl DataSubject {
    pub(super) fn new((id, contact): &RegistrantContact) -> DataSubject {
        DataSubject { contact: *id, hashes: contact.hashes, readers: None }
    }

    /// A registrar can give a contact the data of somebody else, so the name counts too.
    fn is_same_person(&self, other: &DataSubject) -> bool {
        self.contact == other.contact && self.hashes.equal_claims(&other.hashes).has(Claim::Name)
    }
}

impl DisclosureRequest {
    /// Whether staff have found another registrant, or other data, than at its arrival.
    pub fn has_registrant_changed(&self) -> bool {
        self.subject.as_ref().is_some_and(|subject| subject.readers.is_some())
    }

    /// Whether the request is about this person, and would disclose the same values.
    fn is_about(&self, current: &DataSubject) -> bool {
        self.subject.as_ref().is_some_and(|known| {
            let changed = self.allowed_fields().without(known.hashes.equal_claims(&current.hashes));
            known.is_same_person(current) && changed.is_empty()
        })
    }
}

/// Checks that a grant would disclose the data that its author knows.
///
/// # Errors
/// [`Refusal::RegistrantGone`], [`Refusal::RegistrantChanged`]
pub(super) fn ensure_known(ctx: &RuleContext<'_>, request: &DisclosureRequest) -> Result<(), RuleError> {
    if !Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
        return Ok(());
    }
    let name = request.name.to_string();
    let Some(registrant) = load_registrant(ctx, &request.name)? else {
        return Err(Refusal::RegistrantGone { name }.into());
    };

    let readers = request.subject.as_ref().and_then(|subject| subject.readers.as_ref());
    let has_read = readers.is_none_or(|readers| readers.contains(&decider_name(ctx.by)));
    if !has_read || !request.is_about(&DataSubject::new(&registrant)) {
        return Err(Refusal::RegistrantChanged { name }.into());
    }
    Ok(())
}

/// Notes that the actor reads the current data. If that has changed, the decision begins again.
pub(super) fn record_reader(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
) -> Result<(), RuleError> {
    if request.decision.is_some() || !Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
        return Ok(());
    }
    let Some(registrant) = load_registrant(ctx, &request.name)? else { return Ok(()) };

    let current = DataSubject::new(&registrant);
    if !request.is_about(&current) {
        restart(ctx, number, request, current)?;
    }
    if let Some(readers) = request.subject.as_mut().and_then(|subject| subject.readers.as_mut()) {
        readers.insert(decider_name(ctx.by));
    }
    Ok(())
}

/// Drops what was said about the former data. Another person gets their own time to object.
fn restart(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    mut current: DataSubject,
) -> Result<(), RuleError> {
    request.proposal = None;
    request.documents.reason = None;

    // A request from before feature level 10 has no subject, so nothing says that it has changed.
    let mut is_same_person = true;
    if let Some(former) = &request.subject {
        is_same_person = former.is_same_person(&current);
        current.readers = Some(BTreeSet::new());
    }

    if let Some(period) = request.objection_period
        && (!is_same_person || period.registrant != current.contact)
    {
        request.documents.objection = None;
        start_objection_period(ctx, number, request, current.contact)?;
    }
    request.subject = Some(current);
    Ok(())
}
