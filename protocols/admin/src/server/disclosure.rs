//! The disclosure queue: requests for data that is not public, decisions, and requesters' accounts.

use super::{
    Context, Handle, NodeControl,
    password::{no_keys, random},
};
use crate::wire::{
    ApiError, ApiErrorKind, ApproveDisclosure, CloseRequesterAccount, DateTime, DisclosureDecided,
    DisclosureDetails, DisclosureDocumentsView, DisclosureView, ListDisclosures, ListRequesterAccounts,
    OpenRequesterAccount, ProposeDisclosure, Receipt, RequesterView, SetRequesterToken, ShowDisclosure,
};
use registry::{
    Backend, Command, CommandField, Refusal, Reply, auth, contact,
    crypto::seal::{SealError, Sealed},
    disclosure,
    disclosure::{
        DisclosedData, DisclosureApplication, DisclosureRequest, DisclosureState, DocumentKind, Requester,
    },
    tld::RequesterKind,
    verification::{Claim, Claims},
};
use serde::de::DeserializeOwned;
use storage::View;

/// How many requests a list has at most.
const LIST_MAX: usize = 200;

fn seal_error(_: SealError) -> ApiError {
    no_keys()
}

fn claim_names(fields: Claims) -> Vec<String> {
    fields.iter().map(|claim| claim.to_string()).collect()
}

fn parse_claims(fields: &[String]) -> Result<Claims, ApiError> {
    let claim =
        |word: &String| word.parse::<Claim>().map_err(|reason| ApiError::bad_request("fields", reason));
    fields.iter().map(claim).collect()
}

/// A request that staff may see: it was confirmed, and its deadline runs.
fn find_request(view: &View, number: u64) -> Result<DisclosureRequest, ApiError> {
    let found = disclosure::by_number(view, number)?.filter(|request| request.received.is_some());
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("request {number}") };
    Ok(found.ok_or_else(missing)?)
}

fn to_view(number: u64, request: &DisclosureRequest, now: registry::Timestamp) -> DisclosureView {
    let (proposal, answer) = (request.proposal.as_ref(), request.decision.as_ref());
    let received = request.received.unwrap_or(request.submitted);
    let proposer = proposal.map(|proposal| proposal.by.to_string());
    let users = answer.map(|answer| answer.deciders.iter().map(ToString::to_string).collect());
    DisclosureView {
        number,
        name: request.name.to_string(),
        who: request.requester_kind.to_string(),
        account: match &request.requester {
            Requester::Account(name) => Some(name.to_string()),
            Requester::Individual(_) => None,
        },
        ground: request.legal_basis.to_string(),
        fields: claim_names(request.fields),
        urgent: request.is_urgent,
        quiet: request.wants_secrecy,
        state: request.state().as_str().into(),
        received: DateTime(received),
        due: DateTime(request.due().unwrap_or(received)),
        allowed: claim_names(request.allowed_fields()),
        people: request.terms.as_ref().map_or(0, |terms| terms.people),
        hears_until: request.objection_deadline(now).map(DateTime),
        proposed: proposal.map(|proposal| claim_names(proposal.fields)),
        proposal: proposal.map(|proposal| proposal.at.0),
        decided_by: users.unwrap_or_else(|| proposer.into_iter().collect()),
        answered: answer.map(|answer| DateTime(answer.at)),
        granted: answer.map(|answer| claim_names(answer.fields)).unwrap_or_default(),
        collected: request.collected.map(DateTime),
    }
}

impl<B: Backend, C: NodeControl> Context<B, C> {
    fn open_document<T: DeserializeOwned>(
        &self,
        request: &DisclosureRequest,
        part: DocumentKind,
        sealed: Option<&Sealed>,
    ) -> Result<Option<T>, ApiError> {
        let sealing = (&*self.services().keys, self.services().repository.as_str());
        sealed
            .map(|sealed| disclosure::open(sealing, (&request.code, part), sealed))
            .transpose()
            .map_err(seal_error)
    }

    fn open_documents(
        &self,
        view: &View,
        request: &DisclosureRequest,
    ) -> Result<DisclosureDocumentsView, ApiError> {
        let documents = &request.documents;
        let application: DisclosureApplication = self
            .open_document(request, DocumentKind::Application, documents.application.as_ref())?
            .unwrap_or_default();
        let data =
            match disclosure::find_registrant(view, &request.name)?.filter(|_| request.decision.is_none()) {
                Some((_, registrant)) => {
                    let site = self.services();
                    let data =
                        contact::open(&site.keys, &site.repository, &registrant.handle, &registrant.sealed);
                    disclosure::extract(&data.map_err(seal_error)?, request.allowed_fields())
                }
                None => Vec::new(),
            };
        Ok(DisclosureDocumentsView {
            person: application.name,
            email: application.email,
            why: application.reason,
            objection: self.open_document(request, DocumentKind::Objection, documents.objection.as_ref())?,
            reason: self.open_document(request, DocumentKind::Reason, documents.reason.as_ref())?,
            data: data.into_iter().map(|(field, lines)| (field.to_string(), lines)).collect(),
        })
    }

    /// The data that a decision discloses, sealed for the requester.
    fn seal_disclosed_data(
        &self,
        view: &View,
        request: &DisclosureRequest,
        fields: Claims,
    ) -> Result<Option<DisclosedData>, ApiError> {
        let sealing = (&*self.services().keys, self.services().repository.as_str());
        let Some(registrant) =
            disclosure::find_registrant(view, &request.name)?.filter(|_| !fields.is_empty())
        else {
            return Ok(None);
        };
        disclosure::seal_copy(sealing, &request.code, random()?, &registrant, fields)
            .map(Some)
            .map_err(seal_error)
    }

    async fn decide(&self, command: Command) -> Result<DisclosureDecided, ApiError> {
        let (svtrid, reply) = self.write(command).await?;
        let state = if let Reply::Disclosure { state, .. } = reply { state } else { DisclosureState::Open };
        Ok(DisclosureDecided { svtrid: svtrid.to_string(), state: state.as_str().into() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListDisclosures {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<DisclosureView>, ApiError> {
        let (view, at) = (context.view().await?, context.services().backend.now());
        let found = match self.all {
            true => disclosure::list_decided(&view, None, LIST_MAX)?,
            false => disclosure::list_open(&view, LIST_MAX)?,
        };
        Ok(found.iter().map(|(number, request)| to_view(*number, request, at)).collect())
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowDisclosure {
    /// Shows personal data only after the journal has recorded the access.
    async fn handle(self, context: &Context<B, C>) -> Result<DisclosureDetails, ApiError> {
        let (number, at) = (self.number, context.services().backend.now());
        let (request, documents) = {
            let view = context.view().await?;
            let request = find_request(&view, number)?;
            let documents =
                self.reason.as_ref().map(|_| context.open_documents(&view, &request)).transpose()?;
            (to_view(number, &request, at), documents)
        };
        if let Some(reason) = &self.reason {
            context
                .write_with_reason(reason, Command::DisclosureReveal(disclosure::DisclosureReveal { number }))
                .await?;
        }
        Ok(DisclosureDetails { request, papers: documents })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ProposeDisclosure {
    async fn handle(self, context: &Context<B, C>) -> Result<DisclosureDecided, ApiError> {
        let (number, fields, reason) = (self.number, parse_claims(&self.fields)?, self.reason.trim());
        if reason.is_empty() || reason.chars().count() > disclosure::REASON_MAX {
            let why =
                format!("say why, in {} characters at most: the requester reads it", disclosure::REASON_MAX);
            return Err(ApiError::bad_request("reason", why));
        }
        let command = {
            let view = context.view().await?;
            let request = find_request(&view, number)?;
            let copy = if request.requires_approval() {
                None
            } else {
                context.seal_disclosed_data(&view, &request, fields)?
            };
            let sealing = (&*context.services().keys, context.services().repository.as_str());
            let reason = disclosure::seal(sealing, (&request.code, DocumentKind::Reason), random()?, reason);
            let reason = reason.map_err(seal_error)?;
            Command::DisclosurePropose(Box::new(disclosure::DisclosurePropose {
                number,
                fields,
                reason,
                copy,
            }))
        };
        context.decide(command).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ApproveDisclosure {
    async fn handle(self, context: &Context<B, C>) -> Result<DisclosureDecided, ApiError> {
        let number = self.number;
        let command = {
            let view = context.view().await?;
            let request = find_request(&view, number)?;
            let proposal = request.proposal.as_ref().ok_or(Refusal::NothingToDo)?;
            if proposal.at.0 != self.proposal {
                let reason = format!(
                    "request {number} has another proposal now; read it with `namingo-admin disclosure show {number}`"
                );
                return Err(ApiError::new(ApiErrorKind::Refused, "proposal_changed", reason));
            }
            let copy = context.seal_disclosed_data(&view, &request, proposal.fields)?;
            let approve = disclosure::DisclosureApprove { number, proposed: proposal.at, copy };
            Command::DisclosureApprove(Box::new(approve))
        };
        context.decide(command).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for OpenRequesterAccount {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let reason = format!("{:?} is not a kind of account; use authority, csirt or dispute", self.kind);
        let kind = RequesterKind::parse(&self.kind).ok_or_else(|| ApiError::bad_request("kind", reason))?;
        let owner = DisclosureApplication {
            name: self.person,
            email: self.email,
            reason: "-".into(),
            language: "en".into(),
        };
        if let Some(field) = owner.invalid_field() {
            return Err(ApiError::bad_request(field, format!("the {field} is not valid")));
        }
        let sealing = (&*context.services().keys, context.services().repository.as_str());
        let open = disclosure::RequesterOpen {
            owner: disclosure::seal_account(sealing, &self.name, random()?, &owner).map_err(seal_error)?,
            token: auth::token(self.token.expose().as_bytes()),
            name: self.name,
            kind,
            organisation: self.organisation,
        };
        let (svtrid, _) =
            context.write_with_reason(&self.reason, Command::RequesterOpen(Box::new(open))).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetRequesterToken {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let token = auth::token(self.token.expose().as_bytes());
        let command = Command::RequesterToken(disclosure::RequesterToken { name: self.name, token });
        let (svtrid, _) = context.write_with_reason(&self.reason, command).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CloseRequesterAccount {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let command = Command::RequesterClose(disclosure::RequesterClose { name: self.name });
        let (svtrid, _) = context.write_with_reason(&self.reason, command).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListRequesterAccounts {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<RequesterView>, ApiError> {
        let all = disclosure::list_accounts(&context.view().await?)?;
        let account_view = |(name, account): (String, disclosure::RequesterAccount)| RequesterView {
            name,
            kind: account.kind.to_string(),
            organisation: account.organisation,
            opened: DateTime(account.opened),
            closed: account.closed.map(DateTime),
        };
        Ok(all.into_iter().map(account_view).collect())
    }
}
