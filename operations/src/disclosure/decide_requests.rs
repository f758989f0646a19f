//! The disclosure queue: requests for data that is not public, and the decisions of staff.

use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    api_error::ApiErrorKind,
    auth::password_hasher::no_keys,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, CommandField, DisclosureId, Refusal, Reply, contact,
    crypto::seal::{SealError, Sealed},
    disclosure::{
        self, DisclosedData, DisclosureApplication, DisclosureRequest, DisclosureState, DocumentKind,
        Requester,
    },
    verification::{Claim, Claims},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::fmt;
use storage::View;

/// How many requests a list has at most.
pub const DISCLOSURES_LISTED_MAX: usize = 200;

/// Lists the open requests to disclose a registrant's data, the most urgent first.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListDisclosures {
    /// List answered requests instead, newest first
    #[arg(long = "answered")]
    pub all: bool,
}

impl Query for ListDisclosures {
    async fn run(self, context: &Context) -> Result<Vec<DisclosureView>, ApiError> {
        let view = context.view().await?;
        let at = context.services().backend.now();
        let found = match self.all {
            true => disclosure::list_decided(&view, None, DISCLOSURES_LISTED_MAX)?,
            false => disclosure::list_open(&view, DISCLOSURES_LISTED_MAX)?,
        };
        Ok(found.iter().map(|(number, request)| to_view(*number, request, at)).collect())
    }
}

/// Shows a request to disclose a registrant's data.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDisclosure {
    /// The number of the request
    pub number: u64,
    /// Why you read personal data, kept in the journal. Without a reason, none is shown
    #[serde(default)]
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
}

impl Mutation for ShowDisclosure {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let reveal = disclosure::DisclosureReveal { number: DisclosureId(self.number) };
        Ok(Prepared::with_reason(Command::DisclosureReveal(reveal), self.reason.unwrap_or_default()))
    }
}

impl Workflow for ShowDisclosure {
    /// Reads personal data only after the journal has recorded the access. A change in between then outdates the
    /// reader's decision, instead of passing as read.
    async fn execute(self, context: &Context) -> Result<DisclosureDetails, ApiError> {
        let number = DisclosureId(self.number);
        let reveals = self.reason.is_some();
        if reveals {
            context.submit(self.prepare(context).await?).await?;
        }

        let view = context.view().await?;
        let request = find_request(&view, number)?;
        let documents = reveals.then(|| context.open_documents(&view, &request)).transpose()?;
        let request = to_view(number, &request, context.services().backend.now());
        Ok(DisclosureDetails { request, papers: documents })
    }
}

/// Grants some of the requested data, or refuses the request. Where the policy requires four-eyes approval, this is
/// only a proposal.
#[derive(Args, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProposeDisclosure {
    /// The number of the request
    pub number: u64,
    /// The fields to disclose: `name`, `address`, `email`, `phone`. An empty list rejects the request.
    #[arg(
        long,
        value_name = "FIELDS",
        required = true,
        value_delimiter = ',',
        help = "The fields to disclose: name, address, email, phone"
    )]
    /// What to disclose: `name`, `address`, `email`, `phone`. An empty list refuses the request.
    pub fields: Vec<String>,
    /// The reason; the requester reads it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

/// Prints no personal data.
impl fmt::Debug for ProposeDisclosure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ProposeDisclosure")
    }
}

impl Mutation for ProposeDisclosure {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let number = DisclosureId(self.number);
        let fields = parse_claims(&self.fields)?;
        let reason = self.reason.trim();
        if reason.is_empty() || reason.chars().count() > disclosure::REASON_MAX {
            let why = format!(
                "give a reason of at most {} characters: the requester reads it",
                disclosure::REASON_MAX
            );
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

            let sealing = context.services().keys.for_repository(&context.services().repository);
            let reason =
                disclosure::seal(sealing, &request.code, DocumentKind::Reason, random::bytes(), reason);
            let reason = reason.map_err(seal_error)?;
            Command::DisclosurePropose(Box::new(disclosure::DisclosurePropose {
                number,
                fields,
                reason,
                copy,
            }))
        };

        Ok(Prepared::new(command))
    }
}

/// Approves another user's proposal for a disclosure request.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveDisclosure {
    /// The number of the request
    pub number: u64,
    /// The proposal that you have read, as `disclosure show` names it
    #[arg(long, value_name = "ID")]
    pub proposal: i64,
}

impl Mutation for ApproveDisclosure {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let number = DisclosureId(self.number);
        let command = {
            let view = context.view().await?;
            let request = find_request(&view, number)?;
            if request.decision.is_some() {
                return Err(Refusal::RequestDecided { number }.into());
            }
            let Some(proposal) = &request.proposal else {
                let reason = if request.has_registrant_changed() {
                    format!(
                        "the proposal for request {number} is gone, because its registrant has changed; \
                         propose again with `disclosure propose`"
                    )
                } else {
                    format!("request {number} has no proposal; make one with `disclosure propose`")
                };
                return Err(ApiError::new(ApiErrorKind::Refused, "nothing_to_do", reason));
            };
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
        Ok(Prepared::new(command))
    }
}

/// A request without personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DisclosureView {
    pub number: u64,
    pub name: String,
    /// `authority`, `csirt`, `dispute` or `anyone`.
    pub who: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// Staff have entered it, and must write its answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub letter: bool,
    pub ground: String,
    pub fields: Vec<String>,
    pub urgent: bool,
    /// The registrant should not learn of it yet.
    pub quiet: bool,
    /// A reader has found another registrant, or other data, than at its arrival.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub registrant_changed: bool,
    /// `open`, `proposed`, `granted`, `refused`, `public` or `not_held`.
    pub state: Open<DisclosureState>,
    pub received: DateTime,
    pub due: DateTime,
    /// What can be given, and how many users decide.
    pub allowed: Vec<String>,
    pub people: u8,
    /// The end of the registrant's objection period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hears_until: Option<DateTime>,
    /// What one user has decided; empty: to refuse.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposed: Option<Vec<String>>,
    /// Identifies that proposal, for its approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proposal: Option<i64>,
    /// Who has decided so far.
    pub decided_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<DateTime>,
    pub granted: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collected: Option<DateTime>,
}

/// What staff read to decide.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DisclosureDocumentsView {
    pub person: String,
    pub email: String,
    pub why: String,
    /// The registrant's objection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub objection: Option<String>,
    /// What the requester was told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The data that can be given, by field. For seven days after a letter was granted, the data that was.
    pub data: Vec<(String, Vec<String>)>,
}

/// Prints no personal data.
impl fmt::Debug for DisclosureDocumentsView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DisclosureDocumentsView")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DisclosureDetails {
    pub request: DisclosureView,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub papers: Option<DisclosureDocumentsView>,
}

/// What became of a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DisclosureDecided {
    pub svtrid: String,
    /// `proposed`: a second user must approve it.
    pub state: Open<DisclosureState>,
    /// The request came by letter, so its requester gets no mail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub letter: bool,
}

impl MutationReply for DisclosureDecided {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<DisclosureDecided, ApiError> {
        let svtrid = submitted.svtrid.to_string();
        let Reply::Disclosure { number, state, .. } = submitted.reply else {
            return Ok(DisclosureDecided { svtrid, state: DisclosureState::Open.into(), letter: false });
        };
        let request = disclosure::by_number(&context.view().await?, number)?;
        Ok(DisclosureDecided {
            svtrid,
            state: state.into(),
            letter: request.is_some_and(|it| it.is_letter()),
        })
    }
}

pub(crate) fn seal_error(_: SealError) -> ApiError {
    no_keys()
}

fn claim_names(fields: Claims) -> Vec<String> {
    fields.iter().map(|claim| claim.to_string()).collect()
}

pub(super) fn parse_claims(fields: &[String]) -> Result<Claims, ApiError> {
    let claim = |word: &String| {
        word.parse::<Claim>().map_err(|reason| ApiError::bad_request("fields", reason.to_string()))
    };
    fields.iter().map(claim).collect()
}

/// A request that staff may see: it was confirmed, and its deadline runs.
fn find_request(view: &View, number: DisclosureId) -> Result<DisclosureRequest, ApiError> {
    let found = disclosure::by_number(view, number)?.filter(|request| request.received.is_some());
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("request {number}") };
    Ok(found.ok_or_else(missing)?)
}

fn to_view(number: DisclosureId, request: &DisclosureRequest, now: registry::Timestamp) -> DisclosureView {
    let proposal = request.proposal.as_ref();
    let decision = request.decision.as_ref();
    let received = request.received.unwrap_or(request.submitted);
    let proposer = proposal.map(|proposal| proposal.by.to_string());
    let users = decision.map(|decision| decision.deciders.iter().map(ToString::to_string).collect());

    DisclosureView {
        number: number.0,
        name: request.name.to_string(),
        who: request.requester_kind.to_string(),
        account: match &request.requester {
            Requester::Account(name) => Some(name.to_string()),
            Requester::Individual(_) | Requester::Letter => None,
        },
        letter: request.is_letter(),
        ground: request.legal_basis.to_string(),
        fields: claim_names(request.fields),
        urgent: request.is_urgent,
        quiet: request.wants_secrecy,
        registrant_changed: request.has_registrant_changed(),
        state: request.state().into(),
        received: DateTime(received),
        due: DateTime(request.due().unwrap_or(received)),
        allowed: claim_names(request.allowed_fields()),
        people: request.terms.as_ref().map_or(0, |terms| terms.people),
        hears_until: request.objection_deadline(now).map(DateTime),
        proposed: proposal.map(|proposal| claim_names(proposal.fields)),
        proposal: proposal.map(|proposal| proposal.at.0),
        decided_by: users.unwrap_or_else(|| proposer.into_iter().collect()),
        answered: decision.map(|decision| DateTime(decision.at)),
        granted: decision.map(|decision| claim_names(decision.fields)).unwrap_or_default(),
        collected: request.collected.map(DateTime),
    }
}

impl Context {
    fn open_document<T: DeserializeOwned>(
        &self,
        request: &DisclosureRequest,
        part: DocumentKind,
        sealed: Option<&Sealed>,
    ) -> Result<Option<T>, ApiError> {
        let sealing = self.services().keys.for_repository(&self.services().repository);
        sealed
            .map(|sealed| disclosure::open(sealing, &request.code, part, sealed))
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
                    let services = self.services();
                    let data = contact::open(
                        &services.keys,
                        &services.repository,
                        &registrant.handle,
                        &registrant.sealed,
                    );
                    disclosure::extract(&data.map_err(seal_error)?, request.allowed_fields())
                }
                None => self
                    .open_document(request, DocumentKind::Data, request.copy_for_staff())?
                    .unwrap_or_default(),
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
        let sealing = self.services().keys.for_repository(&self.services().repository);
        let Some(registrant) =
            disclosure::find_registrant(view, &request.name)?.filter(|_| !fields.is_empty())
        else {
            return Ok(None);
        };
        disclosure::seal_copy(sealing, &request.code, random::bytes(), &registrant, fields)
            .map(Some)
            .map_err(seal_error)
    }
}
