//! Enters a disclosure request that came by letter.

use super::decide_requests::{parse_claims, seal_error};
use crate::{
    ApiError, Context, Mutation,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, DomainName, Refusal, Reply,
    disclosure::{
        self, CollectionCode, DisclosureApplication, DisclosureEnter, DisclosureState, DocumentKind,
    },
    tld::{self, NameLocation, RequesterKind, is_legal_basis_name},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::View;

/// Enters a request for a registrant's data that came by letter. The requester gets no mail: staff write the answer.
#[derive(Args, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EnterDisclosure {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// When the letter arrived. The deadline runs from then; for a date, from 00:00 UTC
    #[arg(long, value_name = "DATE")]
    pub arrived: DateTime,
    /// The kind of requester: authority, csirt, dispute or anyone
    #[arg(long, value_parser = ["authority", "csirt", "dispute", "anyone"])]
    pub kind: String,
    /// The legal basis, as the TLD's policy names it: crime, rights and the like
    #[arg(long, value_name = "WORD")]
    pub ground: String,
    /// The requested fields: name, address, email, phone
    #[arg(long, value_name = "FIELDS", required = true, value_delimiter = ',')]
    pub fields: Vec<String>,
    /// The requester's name. The registrant can read it
    #[arg(long, value_name = "NAME")]
    pub person: String,
    /// The requester's e-mail address, if the letter has one. Nothing is sent to it
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// Why the requester needs the data, and the letter's reference
    #[arg(long, value_name = "TEXT")]
    pub why: String,
    /// A life is at stake, or an attack is under way: the deadline is 24 hours instead of 72
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub urgent: bool,
    /// The requester asks that the registrant is not told yet. It is refused unless the policy has tell = "later"
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub quiet: bool,
}

/// Prints no personal data.
impl fmt::Debug for EnterDisclosure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("EnterDisclosure")
    }
}

impl EnterDisclosure {
    fn application(&self) -> Result<DisclosureApplication, ApiError> {
        let application = DisclosureApplication {
            name: self.person.trim().to_owned(),
            email: self.email.clone().unwrap_or_default(),
            reason: self.why.trim().to_owned(),
            language: "en".into(),
        };
        let (field, message) = match application.invalid_field_of_letter() {
            None => return Ok(application),
            Some("name") => {
                ("person", "give the requester's name on one line, with at most 200 characters".into())
            }
            Some("email") => {
                ("email", "this is no e-mail address; leave it out if the letter has none".into())
            }
            Some(_) => (
                "why",
                format!("say why the data is needed, in at most {} characters", disclosure::REASON_MAX),
            ),
        };
        Err(ApiError::bad_request(field, message))
    }

    /// Refuses what the rule would answer wrongly, or can't take back. The rule reports a name that is not served.
    fn check_policy(&self, view: &View, kind: RequesterKind) -> Result<(), ApiError> {
        let Ok(name) = DomainName::parse(&self.name) else { return Ok(()) };
        let NameLocation::Registrable { tld, .. } = tld::locate(view, &name)? else { return Ok(()) };
        if tld.policy.disclosure.is_empty() {
            let message =
                "the TLD's policy has no legal basis for disclosure; add one to its key `disclosure` first";
            return Err(ApiError::bad_request("ground", message));
        }
        // The rule refuses this only from feature level 10.
        if self.quiet && disclosure::breaks_secrecy(view, &tld.policy, kind, &self.ground)? {
            return Err(Refusal::SecrecyUnavailable.into());
        }
        Ok(())
    }
}

impl Mutation for EnterDisclosure {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let Some(requester_kind) = RequesterKind::parse(&self.kind) else {
            return Err(ApiError::bad_request("kind", "use authority, csirt, dispute or anyone"));
        };
        if !is_legal_basis_name(&self.ground) {
            return Err(ApiError::bad_request(
                "ground",
                "name a legal basis of the TLD's policy, such as crime",
            ));
        }
        let fields = parse_claims(&self.fields)?;
        if fields.is_empty() {
            return Err(ApiError::bad_request(
                "fields",
                "name the requested data: name, address, email, phone",
            ));
        }

        self.check_policy(&context.view().await?, requester_kind)?;

        let services = context.services();
        let keys = services.keys.for_repository(&services.repository);
        let code = CollectionCode::hash(&CollectionCode::format(random::bytes()));
        let application =
            disclosure::seal(keys, &code, DocumentKind::Application, random::bytes(), &self.application()?);
        let enter = DisclosureEnter {
            requester_kind,
            name: self.name,
            legal_basis: self.ground,
            fields,
            is_urgent: self.urgent,
            wants_secrecy: self.quiet,
            arrived: self.arrived.0,
            code,
            application: application.map_err(seal_error)?,
        };
        Ok(Prepared::new(Command::DisclosureEnter(Box::new(enter))))
    }
}

/// The request that a letter has become.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DisclosureEntered {
    pub svtrid: String,
    pub number: u64,
    /// `open`, or the policy's own answer: `refused`, `public` or `not_held`.
    pub state: Open<DisclosureState>,
    pub due: DateTime,
}

impl MutationReply for DisclosureEntered {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<DisclosureEntered, ApiError> {
        let Reply::Disclosure { number, state, due: Some(due) } = submitted.reply else {
            return Err(submitted.unexpected());
        };
        let svtrid = submitted.svtrid.to_string();
        Ok(DisclosureEntered { svtrid, number: number.0, state: state.into(), due: DateTime(due) })
    }
}
