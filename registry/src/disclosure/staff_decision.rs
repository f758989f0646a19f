//! Decisions by staff: disclose requested fields that the policy allows, or refuse. The policy may require approval by a
//! second user.

use super::{
    DisclosedData, DisclosureProposal, DisclosureRequest, DisclosureState,
    automatic_decision::{close, grant},
    data_subject, find, not_found, object_name,
    submit_request::reply,
    write,
};
use crate::{
    DisclosureId, Feature,
    auth::{self, Permission},
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    types::time::Timestamp,
    verification::Claims,
};
use serde::{Deserialize, Serialize};

/// Decides a request, or proposes a decision if it needs four-eyes approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosurePropose {
    pub number: DisclosureId,
    /// The fields to disclose; empty: the request is refused.
    pub fields: Claims,
    /// Why; the requester reads it.
    pub reason: Sealed,
    /// Needed if no approval is required and something is disclosed.
    pub copy: Option<DisclosedData>,
}

/// Agrees with what another user has proposed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureApprove {
    pub number: DisclosureId,
    /// When the proposal was made that this user has read.
    pub proposed: Timestamp,
    pub copy: Option<DisclosedData>,
}

/// A request about which staff can decide now.
fn load_decidable(ctx: &RuleContext<'_>, number: DisclosureId) -> Result<DisclosureRequest, RuleError> {
    ctx.by.ensure_operator()?;
    let request = find(ctx, number)?;
    if request.received.is_none() {
        return Err(not_found(number).into());
    }
    if request.decision.is_some() {
        return Err(Refusal::RequestDecided { number }.into());
    }
    match request.objection_deadline(ctx.at) {
        Some(until) => Err(Refusal::ObjectionPeriodOpen { until }.into()),
        None => Ok(request),
    }
}

/// The name of the deciding user, as stored in requests.
pub(super) fn decider_name(by: &Actor) -> Box<str> {
    match by {
        Actor::Operator { who, .. } => who.name().into(),
        _ => "".into(),
    }
}

impl Rule for DisclosurePropose {
    fn object(&self) -> String {
        object_name(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.reason.epoch), self.copy.as_ref().map(|copy| copy.sealed.epoch)]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_decidable(ctx, self.number)?;
        let fields = self.fields;
        if let Some(field) = fields.without(old.allowed_fields()).iter().next() {
            return Err(Refusal::FieldNotAllowed { field: field.as_str().into() }.into());
        }
        if !fields.is_empty() {
            data_subject::ensure_known(ctx, &old)?;
        }

        let mut new = old.clone();
        new.documents.reason = Some(self.reason.clone());
        let by = decider_name(ctx.by);
        if old.requires_approval() {
            // a node's owner has no name of its own, so nobody could tell whether the second user is another one
            if ctx.by.user_name().is_none() {
                return Err(Refusal::TwoUsersRequired.into());
            }
            // the policy's two users are never waived, but a proposal that nobody can approve must not wait
            if Feature::DisclosureNeedsApprover.is_on(ctx)?
                && !auth::has_colleague_with(ctx, ctx.by, &[Permission::DisclosureApprove], ctx.at)?
            {
                return Err(Refusal::TwoUsersRequired.into());
            }

            // an approval names a proposal by its time, so no two may have the same
            let at = old.proposal.as_ref().map_or(ctx.at, |before| ctx.at.max(before.at.plus_ms(1)));
            new.proposal = Some(DisclosureProposal { by, at, fields });
        } else {
            decide(ctx, self.number, &mut new, fields, self.copy.as_ref(), vec![by])?;
        }

        write(ctx, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}

impl DisclosureRequest {
    pub fn requires_approval(&self) -> bool {
        self.terms.as_ref().is_some_and(|terms| terms.people > 1)
    }
}

impl Rule for DisclosureApprove {
    fn object(&self) -> String {
        object_name(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.copy.as_ref().map(|copy| copy.sealed.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_decidable(ctx, self.number)?;
        let Some(proposal) = old.proposal.clone() else { return Err(Refusal::NothingToDo.into()) };
        if proposal.at != self.proposed {
            return Err(RuleError::Superseded);
        }
        if ctx.by.user_name().is_none_or(|name| *name == *proposal.by) {
            return Err(Refusal::TwoUsersRequired.into());
        }
        auth::ensure_not_program(ctx, ctx.by)?;
        if !proposal.fields.is_empty() {
            data_subject::ensure_known(ctx, &old)?;
        }

        let mut new = old.clone();
        let deciders = vec![proposal.by, decider_name(ctx.by)];
        decide(ctx, self.number, &mut new, proposal.fields, self.copy.as_ref(), deciders)?;
        write(ctx, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}

fn decide(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    fields: Claims,
    copy: Option<&DisclosedData>,
    deciders: Vec<Box<str>>,
) -> Result<(), RuleError> {
    if fields.is_empty() {
        return close(ctx, number, request, DisclosureState::Refused, deciders);
    }
    grant(ctx, number, request, fields, copy, deciders)
}
