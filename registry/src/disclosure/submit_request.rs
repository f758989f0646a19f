//! A request for data, and the confirmation of its e-mail address.

use super::{
    CollectionCode, DisclosedData, DisclosureDocuments, DisclosureRequest, MAX_CODE_ATTEMPTS,
    MAX_OPEN_PER_ACCOUNT, Requester,
    automatic_decision::{parse_registrable, receive},
    find, object_name, requester_account, send_email, write,
};
use crate::{
    DisclosureId,
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DISCLOSURE_BY_REQUESTER,
    },
    mail::MailNoticeKind,
    repository,
    tld::{RequesterKind, is_legal_basis_name},
    verification::Claims,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Submits a request. The accepting node issues it for whoever filled in the form or presented an account's token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureSubmit {
    pub requester: Requester,
    pub name: String,
    pub legal_basis: String,
    pub fields: Claims,
    pub is_urgent: bool,
    pub wants_secrecy: bool,
    pub code: CollectionCode,
    /// A [`super::DisclosureApplication`].
    pub application: Sealed,
    /// Needed if the policy discloses the data at once.
    pub copy: Option<DisclosedData>,
}

/// Confirms the e-mail address of a request. Its clock begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureConfirm {
    pub number: DisclosureId,
}

/// Requesters and registrants act through the node that checked their link.
pub(super) fn ensure_system(by: &Actor) -> Result<(), RuleError> {
    if *by == Actor::System { Ok(()) } else { Err(Refusal::NotOperator.into()) }
}

pub(super) fn reply(number: DisclosureId, request: &DisclosureRequest) -> Reply {
    Reply::Disclosure { number, state: request.state(), due: request.due() }
}

impl Rule for DisclosureSubmit {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.application.epoch), self.copy.as_ref().map(|copy| copy.sealed.epoch)]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_system(ctx.by)?;
        let name = parse_registrable(ctx, &self.name)?;
        if self.fields.is_empty() || !is_legal_basis_name(&self.legal_basis) {
            return Err(Refusal::NothingToDo.into());
        }

        let who = match &self.requester {
            Requester::Individual(_) => RequesterKind::Anyone,
            Requester::Account(name) => requester_account::load_open(ctx, name)?.kind,
            Requester::Letter => return Err(Refusal::NotOperator.into()),
        };
        ensure_below_limit(ctx, &self.requester)?;

        let mut request = DisclosureRequest {
            requester: self.requester.clone(),
            requester_kind: who,
            name,
            legal_basis: self.legal_basis.as_str().into(),
            fields: self.fields,
            is_urgent: self.is_urgent,
            wants_secrecy: self.wants_secrecy,
            submitted: ctx.at,
            received: None,
            terms: None,
            warnings: 0,
            objection_period: None,
            proposal: None,
            decision: None,
            code: self.code,
            attempts_left: MAX_CODE_ATTEMPTS,
            collected: None,
            is_mail_unsent: false,
            mailed: None,
            subject: None,
            documents: DisclosureDocuments {
                application: Some(self.application.clone()),
                ..DisclosureDocuments::default()
            },
        };

        // one entry of the log makes one request, and numbers of requests that lapsed are not used again
        let number = DisclosureId(ctx.row.0);
        match who {
            RequesterKind::Anyone => {
                request.await_mail(ctx)?;
                send_email(ctx, number, &mut request, MailNoticeKind::Confirm { request: number })?;
            }
            _ => receive(ctx, number, &mut request, ctx.at, self.copy.as_ref())?,
        }

        write(ctx, number, None, Some(&request))?;
        Ok(reply(number, &request))
    }
}

/// # Errors
/// [`Refusal::TooManyRequests`]; [`RuleError::Overdue`], since a request that was never confirmed does not count any more.
pub(super) fn ensure_below_limit(ctx: &RuleContext<'_>, requester: &Requester) -> Result<(), RuleError> {
    let max = match requester {
        Requester::Individual(_) => repository::load(ctx)?.settings.open_requests,
        Requester::Account(_) | Requester::Letter => MAX_OPEN_PER_ACCOUNT,
    };
    let key = requester.key();
    let mut count = 0;
    for item in
        ctx.keys(&DISCLOSURE_BY_REQUESTER, (key.clone(), DisclosureId::NONE)..=(key, DisclosureId::MAX))
    {
        find(ctx, item?.1)?;
        count += 1;
    }
    if count < max { Ok(()) } else { Err(Refusal::TooManyRequests { max }.into()) }
}

impl Rule for DisclosureConfirm {
    fn object(&self) -> String {
        object_name(self.number)
    }

    /// A second click changes nothing.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_system(ctx.by)?;
        let old = find(ctx, self.number)?;
        if old.received.is_some() {
            return Ok(reply(self.number, &old));
        }
        let mut new = old.clone();
        receive(ctx, self.number, &mut new, ctx.at, None)?;
        write(ctx, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}
