//! A request that came by letter, and that staff enter. They also write its answer: the requester gets no mail.

use super::{
    CollectionCode, DisclosureDocuments, DisclosureRequest, MAX_CODE_ATTEMPTS, Requester,
    automatic_decision::{parse_registrable, receive},
    submit_request::{ensure_below_limit, reply},
    write,
};
use crate::{
    DAY_MS, DisclosureId, HOUR_MS,
    crypto::seal::Sealed,
    engine::{
        event::{Event, StaffAlert},
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    tld::{RequesterKind, is_legal_basis_name},
    types::time::Timestamp,
    verification::Claims,
};
use serde::{Deserialize, Serialize};

/// An earlier arrival is most likely a mistyped year.
const AGE_MAX_DAYS: u16 = 180;
/// In the first time zone, a day begins so much earlier than in UTC.
const AHEAD_MAX_MS: i64 = 14 * HOUR_MS;

/// Enters a request that didn't come through the public form or an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureEnter {
    /// As staff have verified it.
    pub requester_kind: RequesterKind,
    pub name: String,
    pub legal_basis: String,
    pub fields: Claims,
    pub is_urgent: bool,
    pub wants_secrecy: bool,
    /// Its deadline runs from this time.
    pub arrived: Timestamp,
    /// It only names the sealed documents. Nobody is told the code.
    pub code: CollectionCode,
    /// A [`super::DisclosureApplication`].
    pub application: Sealed,
}

impl Rule for DisclosureEnter {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.application.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let name = parse_registrable(ctx, &self.name)?;
        if self.fields.is_empty() || !is_legal_basis_name(&self.legal_basis) {
            return Err(Refusal::NothingToDo.into());
        }
        let earliest = ctx.at.plus_ms(-i64::from(AGE_MAX_DAYS) * DAY_MS);
        if self.arrived < earliest || self.arrived > ctx.at.plus_ms(AHEAD_MAX_MS) {
            return Err(Refusal::ArrivalOutOfRange { max: AGE_MAX_DAYS }.into());
        }
        ensure_below_limit(ctx, &Requester::Letter)?;

        let mut request = DisclosureRequest {
            requester: Requester::Letter,
            requester_kind: self.requester_kind,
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

        let number = DisclosureId(ctx.row.0);
        let received = self.arrived.min(ctx.at);
        receive(ctx, number, &mut request, received, None)?;
        request.skip_warnings_until(ctx.at);
        if request.warnings > 0 && request.decision.is_none() {
            let due = received.plus_ms(request.response_time_ms());
            let alert = StaffAlert::DisclosureDeadline { request: number, name: request.name.clone(), due };
            ctx.emit(Event::StaffAlert(Box::new(alert)));
        }
        write(ctx, number, None, Some(&request))?;
        Ok(reply(number, &request))
    }
}
