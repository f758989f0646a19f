//! Verification of registrants: open cases, and the decisions of staff.

use crate::{
    ApiError, Context, Mutation, Query,
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, contact, registrar,
    verification::{
        self, CaseDecide, CaseDecision, CaseItem, CaseOpen, Claim, Claims, RegistrantKind,
        RevokeAttestations, VerificationReview, VerifiedClaim, Verifier, list,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};
use words::words;

/// How many cases one response has at most.
pub const VERIFICATION_CASES_LISTED_MAX: usize = 200;

/// Lists open verification cases: first those that need a decision by staff, then the rest by date.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListCases {
    /// Only cases of this TLD
    #[arg(long = "tld", value_name = "TLD")]
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: Option<String>,
}

impl Query for ListCases {
    async fn run(self, context: &Context) -> Result<CaseList, ApiError> {
        let view = context.view().await?;
        let tld = self.zone.as_deref().map(|tld| CommandField::Object.parse_name(tld)).transpose()?;
        let cases = list(&view, context.actor().registrar(), tld.as_ref(), VERIFICATION_CASES_LISTED_MAX)?;
        Ok(CaseList { cases: cases.into_iter().map(case_view).collect() })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseList {
    /// At most 200.
    pub cases: Vec<CaseView>,
}

words! {
    /// What a verification case waits for.
    pub enum VerificationCaseStatus {
        Open = "open",
        Held = "held",
        Review = "review",
        Brake = "brake",
        Unsent = "unsent",
    }
}

/// What a registrant still has to prove in a TLD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseView {
    pub holder: String,
    pub zone: String,
    pub names: u32,
    /// `name`, `address`, `email`, `phone`.
    pub wanted: Vec<String>,
    /// Why it was opened, such as `create`.
    pub reason: String,
    pub opened: DateTime,
    /// `open`, `held` (its domains are out of the zone), `review` (staff must review it), `brake` (the limit of
    /// suspensions is reached) or `unsent` (the deadline waits for the mail to the registrant).
    pub stands: Open<VerificationCaseStatus>,
    /// When its names leave the zone, or left it.
    pub hold: DateTime,
    /// When they are deleted; set while they are out of the zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete: Option<DateTime>,
}

/// Shows a registrant's verification status, without personal data.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowVerification {
    /// The registrant, by contact handle
    #[arg(value_name = "REGISTRANT")]
    pub holder: String,
}

impl Query for ShowVerification {
    async fn run(self, context: &Context) -> Result<RegistrantView, ApiError> {
        let view = context.view().await?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.holder.clone() };
        let (id, found) = contact::find_effective(&view, &self.holder)?.ok_or_else(missing)?;
        let state = verification::state(&view, id, &found)?;

        let claims = state.claims.iter().map(|(claim, status)| {
            let proof = found
                .verification
                .verified_claim(*claim)
                .map(|verified| describe_evidence(&view, verified))
                .transpose()?;
            Ok(ClaimView { claim: claim.to_string(), stands: status.as_str().into(), proof })
        });
        let claims = claims.collect::<Result<_, StorageError>>()?;

        let all = verification::cases_of(&view, id)?.into_iter().zip(&state.cases);
        let cases = all.map(|((tld, open), state)| {
            case_view(CaseItem { registrant: found.handle.clone(), tld, case: open, names: state.names })
        });

        Ok(RegistrantView {
            registrar: registrar::handle_of(&view, found.sponsor)?,
            kind: found.verification.kind.into(),
            claims,
            cases: cases.collect(),
            lapsed: found.verification.lapsed.map(DateTime),
            holder: found.handle,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RegistrantView {
    pub holder: String,
    pub registrar: String,
    /// `natural`, `legal`, `sole` or `unstated`.
    pub kind: Open<RegistrantKind>,
    pub claims: Vec<ClaimView>,
    pub cases: Vec<CaseView>,
    /// When a name was last deleted because this registrant did not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lapsed: Option<DateTime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClaimView {
    pub claim: String,
    /// `open`, `wanted`, `verified` or `false`.
    pub stands: String,
    /// Since when, how and by whom it was verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<String>,
}

/// Records the result of a review: whether a registrant's name, address, email and phone are correct.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[command(group = clap::ArgGroup::new("verdict").required(true).multiple(true))]
pub struct ReviewClaims {
    /// The registrant, by contact handle
    #[arg(value_name = "REGISTRANT")]
    pub holder: String,
    /// Claims that are verified
    #[serde(rename = "true")]
    #[arg(long = "verified", value_name = "CLAIM", num_args = 1.., group = "verdict")]
    pub good: Vec<String>,
    /// Claims that failed verification
    #[serde(rename = "false")]
    #[arg(long = "failed", value_name = "CLAIM", num_args = 1.., group = "verdict")]
    pub wrong: Vec<String>,
    /// Claims with too little evidence; the registrant is asked again
    #[arg(long = "insufficient", value_name = "CLAIM", num_args = 1.., group = "verdict")]
    pub back: Vec<String>,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for ReviewClaims {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let judge = VerificationReview {
            handle: self.holder,
            verified: parse_claims(&self.good)?,
            failed: parse_claims(&self.wrong)?,
            unclear: Claims::NONE,
            insufficient: parse_claims(&self.back)?,
            method: None,
            by: Verifier::Registry,
            case: None,
        };
        Ok(Prepared::with_reason(Command::VerificationReview(judge), self.reason))
    }
}

/// Opens a verification case for one domain, after somebody reported its registrant.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenCase {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The verification level from the TLD's policy, which sets what the registrant must prove
    #[arg(long, value_name = "LEVEL")]
    pub level: String,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for OpenCase {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let open = CaseOpen { name: self.name, level: self.level };
        Ok(Prepared::with_reason(Command::CaseOpen(open), self.reason))
    }
}

/// Gives a registrant more time for verification.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendCase {
    /// The registrant, by contact handle
    #[arg(value_name = "REGISTRANT")]
    pub holder: String,
    /// Only in this TLD [default: all TLDs]
    #[serde(default)]
    #[arg(long = "tld", value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: Option<String>,
    /// How many days more
    #[arg(long, value_name = "N")]
    pub days: u16,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for ExtendCase {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let decision = CaseDecision::Extend { days: self.days };
        Ok(decide(self.holder, self.zone, decision, self.reason))
    }
}

/// Takes the domains of a registrant with an open verification case out of the zone now.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HoldCase {
    /// The registrant, by contact handle
    #[arg(value_name = "REGISTRANT")]
    pub holder: String,
    /// Only in this TLD [default: all TLDs]
    #[serde(default)]
    #[arg(long = "tld", value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: Option<String>,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for HoldCase {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(decide(self.holder, self.zone, CaseDecision::Hold, self.reason))
    }
}

/// Closes a registrant's verification case without evidence. The domains return to the zone.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WithdrawCase {
    /// The registrant, by contact handle
    #[arg(value_name = "REGISTRANT")]
    pub holder: String,
    /// Only in this TLD [default: all TLDs]
    #[serde(default)]
    #[arg(long = "tld", value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: Option<String>,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for WithdrawCase {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(decide(self.holder, self.zone, CaseDecision::Withdraw, self.reason))
    }
}

/// Revokes the attestations that a registrar has made since a day, and accepts no more from it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeRegistrarAttestations {
    /// The registrar, by clID
    pub registrar: String,
    /// The first day whose attestations no longer count
    #[arg(long, value_name = "DAY")]
    pub since: DateTime,
    /// The reason, kept in the journal. The registrar can read it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for RevokeRegistrarAttestations {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let distrust = RevokeAttestations { handle: self.registrar, since: self.since.0 };
        Ok(Prepared::with_reason(Command::RevokeAttestations(distrust), self.reason))
    }
}

fn case_view(item: CaseItem) -> CaseView {
    let status = match &item.case {
        case if case.review.is_some() => VerificationCaseStatus::Review,
        case if case.is_throttled => VerificationCaseStatus::Brake,
        case if case.is_suspended() => VerificationCaseStatus::Held,
        case if case.unsent_since.is_some() => VerificationCaseStatus::Unsent,
        _ => VerificationCaseStatus::Open,
    };
    CaseView {
        holder: item.registrant,
        zone: item.tld.to_string(),
        names: item.names,
        wanted: item.case.wanted.iter().map(|claim| claim.to_string()).collect(),
        reason: item.case.reason.as_str().into(),
        opened: DateTime(item.case.opened),
        stands: status.into(),
        hold: DateTime(item.case.hold),
        delete: item.case.delete.map(DateTime),
    }
}

/// Since when, how and by whom a claim was verified.
fn describe_evidence(db: &impl Read, verified: &VerifiedClaim) -> Result<String, StorageError> {
    let by = match verified.by {
        Verifier::Registrar(id) => registrar::handle_of(db, id)?,
        Verifier::Registry => "the registry".into(),
        Verifier::Provider => "the service".into(),
    };
    Ok(format!("{}, {} ({}), by {by}", verified.since, verified.method.as_str(), verified.means))
}

fn parse_claims(words: &[String]) -> Result<Claims, ApiError> {
    let read = |word: &String| {
        word.parse::<Claim>().map_err(|reason| ApiError::bad_request("claim", reason.to_string()))
    };
    words.iter().map(read).collect()
}

fn decide(handle: String, tld: Option<String>, decision: CaseDecision, reason: String) -> Prepared {
    Prepared::with_reason(Command::CaseDecide(CaseDecide { handle, tld, decision }), reason)
}
