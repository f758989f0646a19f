//! The kinds of launch phases, which one is running, and what EPP calls it (RFC 8334 section 2.3).

use super::release::{self, CLAIMS_DAYS};
use crate::{
    DAY_MS, DomainName, Refusal, RuleError, Timestamp,
    billing::{LaunchPhase, OPEN, SUNRISE, phase_at},
    domain::check::parse_registrable,
    idn,
    tld::{Pause, Policy, Tld},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, View};
use words::words;

/// The name of the trademark claims period.
pub const CLAIMS: &str = "claims";
const LANDRUSH: &str = "landrush";
const CUSTOM: &str = "custom";

words! {
    /// The rules of a phase. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum PhaseKind {
        /// The first create with a signed mark gets the name.
        StartDateSunrise = "start-date-sunrise",
        /// Applications with a signed mark.
        EndDateSunrise = "end-date-sunrise",
        /// Applications without a mark.
        Landrush = LANDRUSH,
        /// The first create gets the name.
        FirstCome = "first-come",
        /// A create needs an allocation token.
        Token = "token",
        Closed = "closed",
        /// Labels on the DNL need a claims notice. It may overlap other phases.
        Claims = CLAIMS,
    }
}

impl PhaseKind {
    pub fn needs_mark(self) -> bool {
        matches!(self, PhaseKind::StartDateSunrise | PhaseKind::EndDateSunrise)
    }

    pub fn takes_applications(self) -> bool {
        matches!(self, PhaseKind::EndDateSunrise | PhaseKind::Landrush)
    }

    /// The shortest period that ICANN's requirements for rights protection mechanisms allow.
    pub fn icann_days_min(self) -> u16 {
        match self {
            PhaseKind::StartDateSunrise => 30,
            PhaseKind::EndDateSunrise => 60,
            PhaseKind::Claims => CLAIMS_DAYS,
            PhaseKind::Landrush | PhaseKind::FirstCome | PhaseKind::Token | PhaseKind::Closed => 0,
        }
    }
}

/// A `launch:phase` element.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PhaseName {
    /// `sunrise`, `landrush`, `claims`, `open` or `custom`.
    pub phase: String,
    /// A sub-phase, or the name of a custom phase.
    pub name: Option<String>,
}

impl PhaseName {
    pub(super) fn plain(phase: &str) -> PhaseName {
        PhaseName { phase: phase.into(), name: None }
    }

    /// Whether a client means this phase. Sub-phases are not compared, because many clients can't send them.
    pub(super) fn is_meant_by(&self, sent: &PhaseName) -> bool {
        if sent.phase == CUSTOM {
            sent.name.is_some() && sent.name == self.name
        } else {
            sent.phase == self.phase
        }
    }
}

impl fmt::Display for PhaseName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.phase)?;
        self.name.as_ref().map_or(Ok(()), |name| write!(f, " ({name})"))
    }
}

impl LaunchPhase {
    pub fn is_claims(&self) -> bool {
        self.kind == Some(PhaseKind::Claims)
    }

    pub fn needs_mark(&self) -> bool {
        self.kind.is_some_and(PhaseKind::needs_mark)
    }

    pub fn takes_applications(&self) -> bool {
        self.kind.is_some_and(PhaseKind::takes_applications)
    }

    pub fn epp_name(&self) -> PhaseName {
        if [SUNRISE, LANDRUSH, CLAIMS, OPEN].contains(&&*self.phase) {
            return PhaseName::plain(&self.phase);
        }
        let phase = if self.needs_mark() { SUNRISE } else { CUSTOM };
        PhaseName { phase: phase.into(), name: Some(self.phase.to_string()) }
    }
}

impl Policy {
    /// Whether any phase has a kind.
    pub fn has_launch(&self) -> bool {
        self.phases.iter().any(|phase| phase.kind.is_some())
    }

    /// The claims period at an instant.
    pub fn claims_at(&self, at: Timestamp) -> Option<&LaunchPhase> {
        self.phases.iter().find(|phase| phase.is_claims() && phase.contains(at))
    }

    /// The phase that applies to a label at an instant, apart from claims.
    pub fn phase_for(&self, label: &str, at: Timestamp) -> Option<&LaunchPhase> {
        phase_at(&self.phases, at).filter(|phase| !phase.idn_only || idn::is_a_label(label))
    }

    /// When general availability begins, for IDNs or for other names. Until then, the TLD is closed outside its phases:
    /// otherwise anybody could take a name ahead of its sunrise, or ahead of the claims period.
    pub fn general_availability(&self, is_idn: bool) -> Option<Timestamp> {
        let phases = self.phases.iter().filter(|phase| is_idn || !phase.idn_only);
        let ends = phases.filter_map(|phase| match phase.kind? {
            PhaseKind::Claims => None,
            PhaseKind::FirstCome => Some(phase.from),
            _ => Some(phase.until),
        });
        let last = ends.max()?;
        let claims = self.phases.iter().filter(|phase| phase.is_claims()).map(|phase| phase.from).min();
        Some(claims.map_or(last, |from| from.max(last)))
    }

    /// Extends a sunrise or a landrush that would end in an outage, or in the pause after it. The dates move by whole
    /// days, and later phases keep their lengths.
    pub(crate) fn extend_launch(&mut self, outage: Pause) {
        let gives_priority = |phase: &&LaunchPhase| phase.needs_mark() || phase.takes_applications();
        let ends = self.phases.iter().filter(gives_priority).map(|phase| phase.until);
        let Some(end) = ends.filter(|end| outage.contains(*end)).min() else { return };

        let days = outage.until.0.abs_diff(end.0).div_ceil(DAY_MS.unsigned_abs());
        let days = u16::try_from(days).unwrap_or(u16::MAX);
        for phase in &mut self.phases {
            for date in [&mut phase.from, &mut phase.until] {
                if *date >= end {
                    *date = date.plus_days(days);
                }
            }
        }
    }

    /// What EPP calls the phase of a label at an instant.
    pub(super) fn phase_name(&self, label: &str, at: Timestamp) -> PhaseName {
        self.phase_for(label, at).map_or_else(|| PhaseName::plain(OPEN), LaunchPhase::epp_name)
    }

    /// Checks the phase that a client names. During claims, clients write `claims` or `open` whatever else is running.
    fn ensure_running(&self, label: &str, sent: &PhaseName, at: Timestamp) -> Result<(), Refusal> {
        let actual = self.phase_name(label, at);
        let is_claims = self.claims_at(at).is_some() && [CLAIMS, OPEN].contains(&sent.phase.as_str());
        if is_claims || actual.is_meant_by(sent) {
            return Ok(());
        }

        let opens = self.general_availability(idn::is_a_label(label));
        match opens.filter(|opens| at < *opens && self.phase_for(label, at).is_none()) {
            Some(opens) => Err(Refusal::PhaseClosed { phase: QUIET.into(), opens }),
            None => Err(Refusal::PhaseMismatch { sent: sent.to_string(), actual: actual.to_string() }),
        }
    }
}

/// Checks the phase that a client names for a name. While any released name has claims, it may write `claims` for all names
/// of the TLD, because it can't know which they are.
pub(super) fn ensure_running(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    sent: &PhaseName,
    at: Timestamp,
) -> Result<(), RuleError> {
    let Err(refusal) = tld.policy.ensure_running(name.label(), sent, at) else { return Ok(()) };
    if sent.phase == CLAIMS
        && (release::has_recent_release(db, tld, at)? || release::has_claims(db, tld, name, at)?)
    {
        return Ok(());
    }
    Err(refusal.into())
}

/// The name for the time before and between the phases of a launch. It is stored in refusals.
pub(super) const QUIET: &str = "quiet";

/// Checks that a phase is running for a name (RFC 8334 section 3.1.2).
///
/// # Errors
/// The name can't be registered here, or the TLD is in another phase or between two.
pub fn ensure_phase(db: &View, name: &str, phase: &PhaseName) -> Result<(), RuleError> {
    let found = parse_registrable(db, name)?;
    ensure_running(db, &found.tld, &found.name, phase, Timestamp(db.header().state_time))
}
