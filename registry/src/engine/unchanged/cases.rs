//! Compares commands with cases and registry locks. A step's text is like a reason, and is not compared.

use super::{RepeatCheck, have_same_items};
use crate::{
    Command, CommandField, RuleError,
    cases::{self, CaseAction, CaseDomain, CaseOutcome, CaseStep, DomainCase, Measure, MeasureKind},
    domain::{self, Domain},
    host,
    registry_lock::{self, LockAction, LockChange, NewLockChange, RegistryLockAct},
    restriction::{self, NameServerSet, Origin},
};
use std::collections::BTreeSet;

impl RepeatCheck<'_> {
    pub(super) fn has_step(&self, command: &Command) -> Result<bool, RuleError> {
        match command {
            Command::DomainCaseAct(act) => self.has_case_action(act.number, &act.action),
            Command::DomainCasesClose(close) => {
                self.all_cases(&close.numbers, |case| is_closed_as(case, close.outcome))
            }
            Command::DomainCasesMerge(merge) => self.all_cases(&merge.numbers, |case| {
                case.history.iter().any(|entry| entry.step == CaseStep::MergedInto { case: merge.into })
            }),
            Command::RegistryLockAct(act) => self.has_lock_action(act),
            _ => Ok(false),
        }
    }

    fn all_cases(
        &self,
        numbers: &BTreeSet<u64>,
        test: impl Fn(&DomainCase) -> bool,
    ) -> Result<bool, RuleError> {
        for number in numbers {
            if !cases::by_number(self.view, *number)?.is_some_and(|case| test(&case)) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn has_case_action(&self, number: u64, action: &CaseAction) -> Result<bool, RuleError> {
        let Some(case) = cases::by_number(self.view, number)? else { return Ok(false) };
        Ok(match action {
            CaseAction::AddDomains { names } => {
                !names.is_empty() && case.closed().is_none() && self.case_domains(&case, names)?.is_some()
            }
            CaseAction::Measure(order) => {
                let Some(domains) = self.case_domains(&case, &order.names)? else { return Ok(false) };
                for (entry, domain) in &domains {
                    if !self.has_case_measure(number, entry, domain, &order.measure)? {
                        return Ok(false);
                    }
                }
                !domains.is_empty() && !order.approves_shrink
            }
            // Whoever lifts a measure that was never taken means another one, or another case.
            CaseAction::Lift { kind, names } => self.case_domains(&case, names)?.is_some_and(|domains| {
                domains.iter().any(|(entry, _)| entry.taken.contains(kind))
                    && domains.iter().all(|(entry, _)| !entry.measures.contains(kind))
            }),
            CaseAction::Deadline { due } => case.due == Some(*due),
            CaseAction::Close { outcome } => is_closed_as(&case, *outcome),
            CaseAction::Note | CaseAction::Answer => false,
        })
    }

    /// The named domains of a case, or all that are still registered. `None` if a name is not one of those.
    fn case_domains<'d>(
        &self,
        case: &'d DomainCase,
        names: &[String],
    ) -> Result<Option<Vec<(&'d CaseDomain, Domain)>>, RuleError> {
        let names = names.iter().map(|text| CommandField::Object.parse_name(text));
        let names: BTreeSet<_> = names.collect::<Result<_, _>>()?;

        let mut found = Vec::new();
        for entry in case.domains.iter().filter(|entry| names.is_empty() || names.contains(&entry.name)) {
            let domain =
                domain::find_effective(self.view, &entry.name)?.filter(|domain| domain.id == entry.id);
            found.extend(domain.map(|domain| (entry, domain)));
        }
        Ok((found.len() >= names.len()).then_some(found))
    }

    /// Whether this very case keeps a domain so.
    fn has_case_measure(
        &self,
        number: u64,
        entry: &CaseDomain,
        domain: &Domain,
        measure: &Measure,
    ) -> Result<bool, RuleError> {
        let restrictions = restriction::by_name(self.view, &entry.name)?.unwrap_or_default();
        let own = restrictions.of(Origin::Case(number));
        Ok(match measure {
            Measure::Hold => own.is_some_and(|own| own.hold),
            Measure::Lock => own.is_some_and(|own| own.lock),
            Measure::Redirect { servers, ds } => {
                let is_in_force = own.is_some_and(|own| own.name_servers == Some(NameServerSet::of(domain)));
                is_in_force && have_same_items(ds, &domain.ds) && self.has_servers(domain, servers)?
            }
            Measure::Delete => entry.measures.contains(&MeasureKind::Delete),
            Measure::Refer { .. } | Measure::Transfer { .. } => false,
        })
    }

    fn has_servers(&self, domain: &Domain, servers: &[String]) -> Result<bool, RuleError> {
        let mut stored = Vec::from_iter(domain.attributes.iter().map(|it| it.name.as_str().to_owned()));
        for id in &domain.hosts {
            stored.push(host::name_of(self.view, *id)?.as_str().to_owned());
        }
        let requested = Vec::from_iter(servers.iter().map(|name| name.to_ascii_lowercase()));
        Ok(have_same_items(&requested, &stored))
    }

    fn has_lock_action(&self, act: &RegistryLockAct) -> Result<bool, RuleError> {
        let name = CommandField::Object.parse_name(&act.name)?;
        let Some(lock) = registry_lock::by_name(self.view, &name)? else { return Ok(false) };
        // A registrar's request can't stand for that of staff: it ends with the registrar's freeze, for example.
        let waits = |change: LockChange| {
            lock.request.as_ref().is_some_and(|request| {
                request.by.is_operator() && request.change == change && self.at < request.lapse_time()
            })
        };
        Ok(match &act.action {
            LockAction::Relock => lock.since.is_some() && lock.unlocked_until.is_none(),
            LockAction::Request(NewLockChange::Unlock { minutes }) => {
                waits(LockChange::Unlock { minutes: *minutes })
            }
            LockAction::Request(NewLockChange::Remove) => waits(LockChange::Remove),
            _ => false,
        })
    }
}

fn is_closed_as(case: &DomainCase, outcome: CaseOutcome) -> bool {
    case.closed().is_some_and(|(_, stored)| stored == outcome)
}
