//! Verification of registrants: open cases, and the decisions of staff.

use super::{Context, Handle, NodeControl};
use crate::wire::{
    ApiError, CaseList, CaseView, ClaimView, DateTime, ExtendCase, HoldCase, ListCases, OpenCase, Receipt,
    RegistrantView, ReviewClaims, RevokeRegistrarAttestations, SettingsView, ShowSettings, ShowVerification,
    UpdateSettings, WithdrawCase,
};
use registry::{
    Backend, Command, CommandField, Refusal, contact, registrar,
    tld::{repository, repository::RepositorySettings},
    verification,
    verification::{
        CaseDecide, CaseDecision, CaseItem, CaseOpen, Claim, Claims, RevokeAttestations, VerificationReview,
        VerifiedClaim, Verifier, list,
    },
};
use storage::{Read, StorageError};

/// How many cases one response has at most.
const CASES_MAX: usize = 200;

impl<B: Backend, C: NodeControl> Handle<B, C> for ListCases {
    async fn handle(self, context: &Context<B, C>) -> Result<CaseList, ApiError> {
        let view = context.view().await?;
        let zone = self.zone.as_deref().map(|zone| CommandField::Object.parse_name(zone)).transpose()?;
        let cases = list(&view, context.actor.registrar(), zone.as_ref(), CASES_MAX)?;
        Ok(CaseList { cases: cases.into_iter().map(case_view).collect() })
    }
}

fn case_view(item: CaseItem) -> CaseView {
    let status = match &item.case {
        case if case.review.is_some() => "review",
        case if case.is_throttled => "brake",
        case if case.is_suspended() => "held",
        _ => "open",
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

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowVerification {
    async fn handle(self, context: &Context<B, C>) -> Result<RegistrantView, ApiError> {
        let view = context.view().await?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.holder.clone() };
        let (id, found) = contact::find_effective(&view, &self.holder)?.ok_or_else(missing)?;
        let state = verification::state(&view, id, &found)?;
        let claims = state.claims.iter().map(|(claim, status)| {
            let proof = found
                .verification
                .verified_claim(*claim)
                .map(|mark| describe_evidence(&view, mark))
                .transpose()?;
            Ok(ClaimView { claim: claim.to_string(), stands: status.as_str().into(), proof })
        });
        let claims = claims.collect::<Result<_, StorageError>>()?;
        let all = verification::cases_of(&view, id)?.into_iter().zip(&state.cases);
        let cases = all.map(|((zone, open), state)| {
            case_view(CaseItem {
                registrant: found.handle.clone(),
                tld: zone,
                case: open,
                names: state.names,
            })
        });
        Ok(RegistrantView {
            registrar: registrar::handle_of(&view, found.sponsor)?,
            kind: found.verification.kind.to_string(),
            claims,
            cases: cases.collect(),
            lapsed: found.verification.lapsed.map(DateTime),
            holder: found.handle,
        })
    }
}

/// Since when, how and by whom a claim was verified.
fn describe_evidence(db: &impl Read, mark: &VerifiedClaim) -> Result<String, StorageError> {
    let by = match mark.by {
        Verifier::Registrar(id) => registrar::handle_of(db, id)?,
        Verifier::Registry => "the registry".into(),
        Verifier::Provider => "the service".into(),
    };
    Ok(format!("{}, {} ({}), by {by}", mark.since, mark.method.as_str(), mark.means))
}

fn parse_claims(words: &[String]) -> Result<Claims, ApiError> {
    let read = |word: &String| word.parse::<Claim>().map_err(|reason| ApiError::bad_request("claim", reason));
    words.iter().map(read).collect()
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReviewClaims {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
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
        let (svtrid, _) = context.write_with_reason(&self.reason, Command::VerificationReview(judge)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for OpenCase {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let open = CaseOpen { name: self.name, level: self.level };
        let (svtrid, _) = context.write_with_reason(&self.reason, Command::CaseOpen(open)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

async fn decide<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    (handle, zone): (String, Option<String>),
    reason: &str,
    decision: CaseDecision,
) -> Result<Receipt, ApiError> {
    let (svtrid, _) = context
        .write_with_reason(reason, Command::CaseDecide(CaseDecide { handle, tld: zone, decision }))
        .await?;
    Ok(Receipt { svtrid: svtrid.to_string() })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ExtendCase {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let decision = CaseDecision::Extend { days: self.days };
        decide(context, (self.holder, self.zone), &self.reason, decision).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for HoldCase {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        decide(context, (self.holder, self.zone), &self.reason, CaseDecision::Hold).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for WithdrawCase {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        decide(context, (self.holder, self.zone), &self.reason, CaseDecision::Withdraw).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RevokeRegistrarAttestations {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let distrust = RevokeAttestations { handle: self.registrar, since: self.since.0 };
        let (svtrid, _) =
            context.write_with_reason(&self.reason, Command::RevokeAttestations(distrust)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

fn settings_view(rules: &RepositorySettings) -> SettingsView {
    SettingsView {
        email_change_hours: rules.email_change_hours,
        mails_a_day: rules.mails_a_day,
        quiet_days: rules.quiet_days,
        open_requests: rules.open_requests,
        mail_domains: rules.mail_domains.iter().map(ToString::to_string).collect(),
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowSettings {
    async fn handle(self, context: &Context<B, C>) -> Result<SettingsView, ApiError> {
        Ok(settings_view(&repository::load(&context.view().await?)?.settings))
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateSettings {
    async fn handle(self, context: &Context<B, C>) -> Result<SettingsView, ApiError> {
        let old = repository::load(&context.view().await?)?.settings;
        let domains =
            self.mail_domains.map(|all| all.iter().map(|one| one.to_ascii_lowercase().into()).collect());
        let rules = RepositorySettings {
            email_change_hours: self.email_change_hours.unwrap_or(old.email_change_hours),
            mails_a_day: self.mails_a_day.unwrap_or(old.mails_a_day),
            quiet_days: self.quiet_days.unwrap_or(old.quiet_days),
            open_requests: self.open_requests.unwrap_or(old.open_requests),
            mail_domains: domains.unwrap_or(old.mail_domains),
        };
        let set = repository::SettingsSet { settings: rules.clone() };
        context.write(Command::SettingsSet(Box::new(set))).await?;
        Ok(settings_view(&rules))
    }
}
