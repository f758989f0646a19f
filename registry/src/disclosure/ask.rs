//! A request for data, and the confirmation of its e-mail address.

use super::{
    Code, Copy, Papers, REQUESTS_OF_ACCOUNT, Request, Requester, TRIES, account,
    answer::{receive, registrable},
    find, object, send, write,
};
use crate::{
    actor::Actor,
    mail::LetterKind,
    outcome::Reply,
    refusal::{Refusal, Stop},
    repository,
    rule::{Act, Rule},
    seal::Sealed,
    tables::REQUEST_OF,
    tld::{Who, is_ground},
    verification::Claims,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Asks for data. The node that took the request issues it, for whoever filled in the form or showed an account's token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureAsk {
    pub requester: Requester,
    pub name: String,
    pub ground: String,
    pub fields: Claims,
    pub is_urgent: bool,
    pub wants_silence: bool,
    pub code: Code,
    /// A [`super::Petition`].
    pub petition: Sealed,
    /// Needed if [`super::judge`] gives data at once.
    pub copy: Option<Copy>,
}

/// Confirms the e-mail address of a request. Its clock begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureConfirm {
    pub number: u64,
}

/// Requesters and holders act through the node that checked their link.
pub(super) fn must_be_node(by: &Actor) -> Result<(), Stop> {
    if *by == Actor::System { Ok(()) } else { Err(Refusal::NotOperator.into()) }
}

pub(super) fn reply(number: u64, request: &Request) -> Reply {
    Reply::Request { number, state: request.state(), due: request.due() }
}

impl Rule for DisclosureAsk {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.petition.epoch), self.copy.as_ref().map(|copy| copy.sealed.epoch)]
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_be_node(act.by)?;
        let name = registrable(act, &self.name)?;
        if self.fields.is_empty() || !is_ground(&self.ground) {
            return Err(Refusal::NothingToDo.into());
        }
        let who = match &self.requester {
            Requester::Person(_) => Who::Anyone,
            Requester::Account(name) => account::living(act, name)?.kind,
        };
        must_have_room(act, &self.requester)?;
        let mut request = Request {
            requester: self.requester.clone(),
            who,
            name,
            ground: self.ground.as_str().into(),
            fields: self.fields,
            is_urgent: self.is_urgent,
            wants_silence: self.wants_silence,
            asked: act.at,
            received: None,
            terms: None,
            warnings: 0,
            hearing: None,
            proposal: None,
            answer: None,
            code: self.code,
            tries: TRIES,
            collected: None,
            papers: Papers { petition: Some(self.petition.clone()), ..Papers::default() },
        };
        // one entry of the log makes one request, and numbers of requests that lapsed are not used again
        let number = act.row.0;
        match who {
            Who::Anyone => send(act, number, &mut request, LetterKind::Confirm { request: number })?,
            _ => receive(act, number, &mut request, self.copy.as_ref())?,
        }
        write(act, number, None, Some(&request))?;
        Ok(reply(number, &request))
    }
}

/// # Errors
/// [`Refusal::TooManyRequests`]; [`Stop::Due`], since a request that was never confirmed does not count any more.
fn must_have_room(act: &Act<'_>, requester: &Requester) -> Result<(), Stop> {
    let most = match requester {
        Requester::Person(_) => repository::load(act)?.rules.open_requests,
        Requester::Account(_) => REQUESTS_OF_ACCOUNT,
    };
    let key = requester.key();
    let mut count = 0;
    for item in act.keys(&REQUEST_OF, (key.clone(), 0)..=(key, u64::MAX)) {
        find(act, item?.1)?;
        count += 1;
    }
    if count < most { Ok(()) } else { Err(Refusal::TooManyRequests { most }.into()) }
}

impl Rule for DisclosureConfirm {
    fn object(&self) -> String {
        object(self.number)
    }

    /// A second click changes nothing.
    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_be_node(act.by)?;
        let old = find(act, self.number)?;
        if old.received.is_some() {
            return Ok(reply(self.number, &old));
        }
        let mut new = old.clone();
        receive(act, self.number, &mut new, None)?;
        write(act, self.number, Some(&old), Some(&new))?;
        Ok(reply(self.number, &new))
    }
}
