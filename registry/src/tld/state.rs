//! What state a TLD is in, why, and what comes next. Interfaces only translate it.

use super::{AdmittedRegistrars, Policy, Tld, label_entries, payers};
use crate::{
    DomainName, Timestamp, TldId,
    billing::{SUNRISE, phase_at},
    engine::record_with_history::change_chain,
    launch::PhaseKind,
    registrar, repository,
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};
use words::words;

words! {
    /// Whether registrars can get names.
    pub enum TldStatus {
        Closed = "closed",
        /// Only under the rules of a launch phase.
        Launch = "launch",
        Open = "open",
    }
}

words! {
    /// Why a TLD has its status.
    pub enum TldReason {
        Import = "import" => "an import is running",
        NoRegistrars = "no-registrars" => "no registrar is admitted",
        /// Before or between the phases of a launch, or in one that takes no creates.
        QuietPeriod = "quiet-period" => "a quiet period of its launch",
        StartDateSunrise = "start-date-sunrise" => "first come, with a signed mark",
        EndDateSunrise = "end-date-sunrise" => "applications with a signed mark",
        Landrush = "landrush" => "applications",
        Token = "token" => "first come, with an allocation token",
        FirstCome = "first-come" => "first come",
        GeneralAvailability = "general-availability" => "general availability",
    }
    /// The reason in English.
    pub fn text;
}

words! {
    /// The steps that open a new TLD, in their order. Only the last is required.
    pub enum SetupStep {
        Prices = "prices" => "set prices",
        NameServers = "name-servers" => "enter its name servers",
        ReservedNames = "reserved-names" => "reserve names with `tld reserve` or the key patterns",
        Registrar = "registrar" => "add a registrar",
        Account = "account" => "open a registrar's account in its currency",
        Open = "open" => "open it with `tld open`",
    }
    /// What to do, in English.
    pub fn text;
}

/// The state of a TLD at an instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TldState {
    pub reason: TldReason,
    /// Whether it has no prices.
    pub is_free: bool,
    /// The next change that comes by itself.
    pub next: Option<(Timestamp, TldReason)>,
    /// What is left to do, if it waits for staff to open it.
    pub steps_left: Vec<SetupStep>,
}

impl TldReason {
    pub fn status(self) -> TldStatus {
        match self {
            TldReason::Import | TldReason::NoRegistrars | TldReason::QuietPeriod => TldStatus::Closed,
            TldReason::StartDateSunrise
            | TldReason::EndDateSunrise
            | TldReason::Landrush
            | TldReason::Token => TldStatus::Launch,
            TldReason::FirstCome | TldReason::GeneralAvailability => TldStatus::Open,
        }
    }
}

impl Tld {
    /// Its state for names that are not internationalized, unless it has only those.
    pub fn state(&self, db: &impl Read, now: Timestamp) -> Result<TldState, StorageError> {
        let policy = &self.policy;
        let with_reason =
            |reason| TldState { reason, is_free: !policy.is_priced(), next: None, steps_left: Vec::new() };
        if self.import.is_some() {
            return Ok(with_reason(TldReason::Import));
        }
        if policy.admits_nobody() {
            return Ok(TldState {
                steps_left: policy.steps_left(db, Some(self.id))?,
                ..with_reason(TldReason::NoRegistrars)
            });
        }

        let reason_at = |at| policy.launch_reason(policy.idn_only, at);
        let reason = reason_at(now);
        let mut periods = policy.period_starts(now).into_iter().map(|at| (at, reason_at(at)));
        Ok(TldState { next: periods.find(|(_, later)| *later != reason), ..with_reason(reason) })
    }
}

/// The registrars that a closed TLD admitted last. `None`: it was never open.
pub fn formerly_admitted(
    view: &View,
    name: &DomainName,
    tld: &Tld,
) -> Result<Option<AdmittedRegistrars>, StorageError> {
    for values in change_chain::earlier_values(view, name.as_str(), tld.clone())? {
        if let Some(policy) = values?.policy
            && !policy.admits_nobody()
        {
            return Ok(Some(policy.registrars));
        }
    }
    Ok(None)
}

impl Policy {
    /// Whether `registrars = []` closes the TLD.
    pub fn admits_nobody(&self) -> bool {
        matches!(&self.registrars, AdmittedRegistrars::These(handles) if handles.is_empty())
    }

    /// The steps of a TLD's setup that are not done. A TLD that doesn't exist yet has no `id`.
    pub fn steps_left(&self, db: &impl Read, id: Option<TldId>) -> Result<Vec<SetupStep>, StorageError> {
        let counterparty = repository::counterparty(db)?;
        let has_registrar =
            registrar::all(db)?.iter().any(|(id, it)| it.suspended.is_none() && Some(*id) != counterparty);
        let has_account = payers(db, self)?.iter().any(|(id, _)| Some(*id) != counterparty);
        let reserves_names = self.reserves_names(db, id)?;
        let is_done = |step: &SetupStep| match step {
            SetupStep::Prices => self.is_priced(),
            SetupStep::NameServers => !self.dns.servers.is_empty(),
            SetupStep::ReservedNames => reserves_names,
            SetupStep::Registrar => has_registrar,
            SetupStep::Account => has_account,
            SetupStep::Open => !self.admits_nobody(),
        };
        Ok(SetupStep::ALL.into_iter().filter(|step| !is_done(step)).collect())
    }

    /// Whether a pattern or the TLD's lists reserve or block any name.
    fn reserves_names(&self, db: &impl Read, id: Option<TldId>) -> Result<bool, StorageError> {
        if self.patterns.iter().any(|row| row.status.is_some()) {
            return Ok(true);
        }
        let Some(id) = id else { return Ok(false) };
        for row in label_entries(db, id, String::new())? {
            if row?.1.kind.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Now, and each later instant at which a phase begins or ends.
    pub fn period_starts(&self, now: Timestamp) -> BTreeSet<Timestamp> {
        let edges = self.phases.iter().flat_map(|phase| [phase.from, phase.until]);
        edges.filter(|at| *at > now).chain([now]).collect()
    }

    /// What the phases allow admitted registrars at an instant, for IDNs or for other names.
    pub fn launch_reason(&self, is_idn: bool, at: Timestamp) -> TldReason {
        let Some(row) = phase_at(&self.phases, at).filter(|row| is_idn || !row.idn_only) else {
            let is_early = self.general_availability(is_idn).is_some_and(|opens| at < opens);
            return if is_early { TldReason::QuietPeriod } else { TldReason::GeneralAvailability };
        };
        match row.kind {
            Some(PhaseKind::StartDateSunrise) => TldReason::StartDateSunrise,
            Some(PhaseKind::EndDateSunrise) => TldReason::EndDateSunrise,
            Some(PhaseKind::Landrush) => TldReason::Landrush,
            Some(PhaseKind::Token) => TldReason::Token,
            Some(PhaseKind::Closed) => TldReason::QuietPeriod,
            None if *row.phase == *SUNRISE => TldReason::QuietPeriod,
            None | Some(PhaseKind::FirstCome | PhaseKind::Claims) => TldReason::FirstCome,
        }
    }
}
