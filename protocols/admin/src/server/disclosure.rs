//! The disclosure desk: requests for data that is not public, decisions, and accounts.

use super::{
    Context, Control, Handle,
    password::{keyless, random},
};
use crate::wire::{
    DisclosureApprove, DisclosureList, DisclosurePropose, DisclosureShow, Failure, Instant, Kind,
    RequestDecided, RequestPage, RequestPapers, RequestView, RequesterClose, RequesterList, RequesterOpen,
    RequesterToken, RequesterView, Written,
};
use registry::{
    About, Backend, Refusal, Reply, Verb, contact,
    disclosure::{self, Copy, Part, Petition, Request, Requester, State},
    person,
    seal::{SealFault, Sealed},
    tld::Who,
    verification::{Claim, Claims},
};
use serde::de::DeserializeOwned;
use storage::View;

/// How many requests a list has at most.
const LIST_MAX: usize = 200;

fn closed(_: SealFault) -> Failure {
    keyless()
}

fn words(fields: Claims) -> Vec<String> {
    fields.iter().map(|claim| claim.to_string()).collect()
}

fn claims(fields: &[String]) -> Result<Claims, Failure> {
    let claim = |word: &String| word.parse::<Claim>().map_err(|why| Failure::bad_request("fields", why));
    fields.iter().map(claim).collect()
}

/// A request that staff may know of: its clock runs.
fn find(view: &View, number: u64) -> Result<Request, Failure> {
    let found = disclosure::by_number(view, number)?.filter(|request| request.received.is_some());
    let missing = || Refusal::NotFound { about: About::Object, object: format!("request {number}") };
    Ok(found.ok_or_else(missing)?)
}

fn to_view(number: u64, request: &Request, context_at: registry::Timestamp) -> RequestView {
    let (proposal, answer) = (request.proposal.as_ref(), request.answer.as_ref());
    let received = request.received.unwrap_or(request.asked);
    let proposer = proposal.map(|proposal| proposal.by.to_string());
    let people = answer.map(|answer| answer.people.iter().map(ToString::to_string).collect());
    RequestView {
        number,
        name: request.name.to_string(),
        who: request.who.to_string(),
        account: match &request.requester {
            Requester::Account(name) => Some(name.to_string()),
            Requester::Person(_) => None,
        },
        ground: request.ground.to_string(),
        fields: words(request.fields),
        urgent: request.is_urgent,
        quiet: request.wants_silence,
        state: request.state().word().into(),
        received: Instant(received),
        due: Instant(request.due().unwrap_or(received)),
        allowed: words(request.allowed()),
        people: request.terms.as_ref().map_or(0, |terms| terms.people),
        hears_until: request.hears_until(context_at).map(Instant),
        proposed: proposal.map(|proposal| words(proposal.fields)),
        proposal: proposal.map(|proposal| proposal.at.0),
        decided_by: people.unwrap_or_else(|| proposer.into_iter().collect()),
        answered: answer.map(|answer| Instant(answer.at)),
        granted: answer.map(|answer| words(answer.fields)).unwrap_or_default(),
        collected: request.collected.map(Instant),
    }
}

impl<B: Backend, C: Control> Context<B, C> {
    fn open_paper<T: DeserializeOwned>(
        &self,
        request: &Request,
        part: Part,
        sealed: Option<&Sealed>,
    ) -> Result<Option<T>, Failure> {
        let seat = (&*self.site().keys, self.site().repository.as_str());
        sealed.map(|sealed| disclosure::open(seat, (&request.code, part), sealed)).transpose().map_err(closed)
    }

    fn papers(&self, view: &View, request: &Request) -> Result<RequestPapers, Failure> {
        let papers = &request.papers;
        let petition: Petition =
            self.open_paper(request, Part::Petition, papers.petition.as_ref())?.unwrap_or_default();
        let data = match disclosure::holder(view, &request.name)?.filter(|_| request.answer.is_none()) {
            Some((_, holder)) => {
                let site = self.site();
                let data = contact::open(&site.keys, &site.repository, &holder.handle, &holder.sealed);
                disclosure::extract(&data.map_err(closed)?, request.allowed())
            }
            None => Vec::new(),
        };
        Ok(RequestPapers {
            person: petition.name,
            email: petition.email,
            why: petition.why,
            objection: self.open_paper(request, Part::Objection, papers.objection.as_ref())?,
            reason: self.open_paper(request, Part::Reason, papers.reason.as_ref())?,
            data: data.into_iter().map(|(field, lines)| (field.to_string(), lines)).collect(),
        })
    }

    /// The copy that a decision needs.
    fn copy(&self, view: &View, request: &Request, fields: Claims) -> Result<Option<Copy>, Failure> {
        let seat = (&*self.site().keys, self.site().repository.as_str());
        let Some(holder) = disclosure::holder(view, &request.name)?.filter(|_| !fields.is_empty()) else {
            return Ok(None);
        };
        disclosure::copy(seat, &request.code, random()?, &holder, fields).map(Some).map_err(closed)
    }

    async fn decide(&self, verb: Verb) -> Result<RequestDecided, Failure> {
        let (svtrid, reply) = self.write(verb).await?;
        let state = if let Reply::Request { state, .. } = reply { state } else { State::Open };
        Ok(RequestDecided { svtrid: svtrid.to_string(), state: state.word().into() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DisclosureList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<RequestView>, Failure> {
        let (view, at) = (context.view().await?, context.site().backend.now());
        let found = match self.all {
            true => disclosure::answered(&view, None, LIST_MAX)?,
            false => disclosure::waiting(&view, LIST_MAX)?,
        };
        Ok(found.iter().map(|(number, request)| to_view(*number, request, at)).collect())
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DisclosureShow {
    /// Shows personal data only after the journal has recorded the access.
    async fn handle(self, context: &Context<B, C>) -> Result<RequestPage, Failure> {
        let (number, at) = (self.number, context.site().backend.now());
        let (request, papers) = {
            let view = context.view().await?;
            let request = find(&view, number)?;
            let papers = self.reason.as_ref().map(|_| context.papers(&view, &request)).transpose()?;
            (to_view(number, &request, at), papers)
        };
        if let Some(reason) = &self.reason {
            context.act(reason, Verb::DisclosureLook(disclosure::DisclosureLook { number })).await?;
        }
        Ok(RequestPage { request, papers })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DisclosurePropose {
    async fn handle(self, context: &Context<B, C>) -> Result<RequestDecided, Failure> {
        let (number, fields, reason) = (self.number, claims(&self.fields)?, self.reason.trim());
        if reason.is_empty() || reason.chars().count() > disclosure::WHY_MAX {
            let why =
                format!("say why, in {} characters at most: the requester reads it", disclosure::WHY_MAX);
            return Err(Failure::bad_request("reason", why));
        }
        let verb = {
            let view = context.view().await?;
            let request = find(&view, number)?;
            let copy = if request.needs_two() { None } else { context.copy(&view, &request, fields)? };
            let seat = (&*context.site().keys, context.site().repository.as_str());
            let reason = disclosure::seal(seat, (&request.code, Part::Reason), random()?, reason);
            let reason = reason.map_err(closed)?;
            Verb::DisclosurePropose(Box::new(disclosure::DisclosurePropose { number, fields, reason, copy }))
        };
        context.decide(verb).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DisclosureApprove {
    async fn handle(self, context: &Context<B, C>) -> Result<RequestDecided, Failure> {
        let number = self.number;
        let verb = {
            let view = context.view().await?;
            let request = find(&view, number)?;
            let proposal = request.proposal.as_ref().ok_or(Refusal::NothingToDo)?;
            if proposal.at.0 != self.proposal {
                let why = format!(
                    "request {number} has another proposal now; read it with `namingo-admin disclosure show {number}`"
                );
                return Err(Failure::new(Kind::Refused, "proposal_changed", why));
            }
            let copy = context.copy(&view, &request, proposal.fields)?;
            let approve = disclosure::DisclosureApprove { number, proposed: proposal.at, copy };
            Verb::DisclosureApprove(Box::new(approve))
        };
        context.decide(verb).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RequesterOpen {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let why = format!("{:?} is not a kind of account; use authority, csirt or dispute", self.kind);
        let kind = Who::parse(&self.kind).ok_or_else(|| Failure::bad_request("kind", why))?;
        let owner = Petition { name: self.person, email: self.email, why: "-".into(), language: "en".into() };
        if let Some(field) = owner.fault() {
            return Err(Failure::bad_request(field, format!("the {field} is not valid")));
        }
        let seat = (&*context.site().keys, context.site().repository.as_str());
        let open = disclosure::RequesterOpen {
            owner: disclosure::seal_account(seat, &self.name, random()?, &owner).map_err(closed)?,
            token: person::token(self.token.expose().as_bytes()),
            name: self.name,
            kind,
            organisation: self.organisation,
        };
        let (svtrid, _) = context.act(&self.reason, Verb::RequesterOpen(Box::new(open))).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RequesterToken {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let token = person::token(self.token.expose().as_bytes());
        let verb = Verb::RequesterToken(disclosure::RequesterToken { name: self.name, token });
        let (svtrid, _) = context.act(&self.reason, verb).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RequesterClose {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let verb = Verb::RequesterClose(disclosure::RequesterClose { name: self.name });
        let (svtrid, _) = context.act(&self.reason, verb).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RequesterList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<RequesterView>, Failure> {
        let all = disclosure::accounts(&context.view().await?)?;
        let account_view = |(name, account): (String, disclosure::Account)| RequesterView {
            name,
            kind: account.kind.to_string(),
            organisation: account.organisation,
            opened: Instant(account.opened),
            closed: account.closed.map(Instant),
        };
        Ok(all.into_iter().map(account_view).collect())
    }
}
