//! What the running phase asks of a create, whoever sends it (RFC 8334 section 3.3).

use super::{
    ClaimsNotice, PhaseKind, PhaseName, SignedMark, application, claims,
    phase::{QUIET, ensure_running},
};
use crate::{
    Actor, DomainName, Refusal, RegistrarId, RuleError, Timestamp,
    billing::{LaunchPhase, SUNRISE, phase_at},
    clearinghouse::LordnProof,
    domain::check::parse_registrable,
    engine::rule::RuleContext,
    idn, registrar,
    tld::{self, LabelEntry, Policy, ReservationType, Tld},
};
use serde::{Deserialize, Serialize};
use storage::{Read, View};

/// The part of a create that concerns a launch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LaunchCreate {
    /// `None`: whichever is running.
    pub phase: Option<PhaseName>,
    /// What the client expects to create; `None`: the phase decides.
    pub object: Option<LaunchObject>,
    pub mark: Option<SignedMark>,
    pub notice: Option<ClaimsNotice>,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LaunchObject {
    Application,
    Registration,
}

/// How a create was admitted. An application or a registration keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Admission {
    /// The phase that was running.
    pub running: PhaseName,
    /// The same, as the client named it.
    pub phase: PhaseName,
    /// The end of the phase, if the create is an application.
    pub applications_until: Option<Timestamp>,
    /// The id of the sealed mark.
    pub mark: Option<u64>,
    /// What the Clearinghouse must be told at allocation.
    pub proof: Option<LordnProof>,
}

impl Admission {
    /// Checks the phase that a later command names.
    pub(super) fn ensure_phase(&self, sent: &PhaseName) -> Result<(), Refusal> {
        if self.phase.is_meant_by(sent) || self.running.is_meant_by(sent) {
            return Ok(());
        }
        Err(Refusal::PhaseMismatch { sent: sent.to_string(), actual: self.phase.to_string() })
    }
}

/// Staff can register reserved names in any phase: the registry needs its own, such as `nic`, before it opens.
fn is_exempt(by: &Actor, entry: Option<&LabelEntry>) -> bool {
    by.is_operator() && entry.is_some_and(|entry| entry.kind == Some(ReservationType::Reserved))
}

/// The kind of phase that a create of the name by `by` falls under now.
///
/// # Errors
/// The name can't be registered here.
pub fn phase_kind(db: &View, by: &Actor, name: &str) -> Result<Option<PhaseKind>, RuleError> {
    let found = parse_registrable(db, name)?;
    let label = found.name.label();
    let Some(row) = found.tld.policy.phase_for(label, Timestamp(db.header().state_time)) else {
        return Ok(None);
    };
    let entry =
        tld::entry_with_variants(db, &found.tld, label, &idn::variant_labels(db, &found.tld, label)?)?;
    Ok(row.kind.filter(|_| !is_exempt(by, entry.as_ref())))
}

/// Checks that the TLD takes creates of a label from `by`. This is the part that a check can tell, too.
pub(crate) fn ensure_open(
    policy: &Policy,
    by: &Actor,
    label: &str,
    entry: Option<&LabelEntry>,
    has_token: bool,
    at: Timestamp,
) -> Result<(), Refusal> {
    // A sunrise without a kind takes no marks, so it only closes the TLD to registrars.
    let plain_sunrise =
        |at| phase_at(&policy.phases, at).filter(|it| it.kind.is_none() && *it.phase == *SUNRISE);
    if let Some(now) = plain_sunrise(at).filter(|_| by.registrar().is_some()) {
        let mut opens = now.until;
        while let Some(next) = plain_sunrise(opens) {
            opens = next.until;
        }
        return Err(Refusal::PhaseClosed { phase: now.phase.to_string(), opens });
    }

    let opens = policy.general_availability(idn::is_a_label(label));
    let Some(opens) = opens.filter(|opens| at < *opens && !is_exempt(by, entry)) else { return Ok(()) };
    match policy.phase_for(label, at).map(|row| (row.kind, row.phase.to_string())) {
        None => Err(Refusal::PhaseClosed { phase: QUIET.into(), opens }),
        Some((Some(PhaseKind::Closed), phase)) => Err(Refusal::PhaseClosed { phase, opens }),
        Some((Some(PhaseKind::Token), phase)) if !has_token && !by.is_operator() => {
            Err(Refusal::PhaseNeedsToken { phase })
        }
        Some(_) => Ok(()),
    }
}

/// Checks a create against the running phase, and stores its mark. `None`: it is an ordinary registration, of which
/// nothing is kept or reported.
pub(crate) fn admit(
    ctx: &mut RuleContext<'_>,
    tld: &Tld,
    name: &DomainName,
    entry: Option<&LabelEntry>,
    sponsor: RegistrarId,
    launch: Option<&LaunchCreate>,
) -> Result<Option<Admission>, RuleError> {
    let policy = &tld.policy;
    // Under the contract with ICANN, released names have claims even if the policy has dropped its phases.
    if launch.is_none() && !policy.has_launch() && !policy.icann {
        return Ok(None);
    }
    let plain = LaunchCreate::default();
    let launch = launch.unwrap_or(&plain);
    if let Some(sent) = &launch.phase {
        ensure_running(ctx, tld, name, sent, ctx.at)?;
    }

    let skips_phase = is_exempt(ctx.by, entry) && launch.object != Some(LaunchObject::Application);
    let row = policy.phase_for(name.label(), ctx.at).filter(|_| !skips_phase);
    let running = policy.phase_name(name.label(), ctx.at);
    let applications_until = row.filter(|row| row.takes_applications()).map(|row| row.until);
    let mark = match row.is_some_and(LaunchPhase::needs_mark) {
        true => Some(launch.mark.as_ref().ok_or_else(|| Refusal::MarkRequired { name: name.to_string() })?),
        false => None,
    };
    launch.ensure_object(&running, applications_until.is_some())?;
    application::ensure_room(ctx, tld, name, sponsor, applications_until.is_some())?;

    let proof = match mark {
        Some(mark) => {
            mark.ensure_valid(ctx, name, ctx.at)?;
            Some(LordnProof::SignedMark { smd_id: mark.id.clone() })
        }
        None => claims::proof(ctx, tld, name, launch.notice.as_ref(), ctx.at)?,
    };
    if proof.is_none() && applications_until.is_none() {
        return Ok(None);
    }

    if proof.is_some() {
        ensure_iana_id(ctx, sponsor)?;
    }

    let mark = mark.map(|mark| mark.document.store(ctx)).transpose()?;
    let phase = launch.phase.clone().unwrap_or_else(|| running.clone());
    Ok(Some(Admission { running, phase, applications_until, mark, proof }))
}

/// One line without an IANA id makes the Clearinghouse reject everybody's report.
pub(super) fn ensure_iana_id(db: &impl Read, sponsor: RegistrarId) -> Result<(), RuleError> {
    match registrar::by_id(db, sponsor)?.filter(|found| found.profile.iana_id.is_none()) {
        Some(found) => Err(Refusal::IanaIdRequired { registrar: found.handle }.into()),
        None => Ok(()),
    }
}

impl LaunchCreate {
    fn ensure_object(&self, running: &PhaseName, takes_applications: bool) -> Result<(), Refusal> {
        match self.object {
            Some(object) if (object == LaunchObject::Application) != takes_applications => {
                Err(Refusal::LaunchTypeMismatch { phase: running.to_string(), takes_applications })
            }
            // A client that knows nothing of the launch would take its application for a registration.
            None if takes_applications && self.phase.is_none() => {
                Err(Refusal::ApplicationRequired { phase: running.to_string() })
            }
            _ => Ok(()),
        }
    }
}
