//! The timeline of a launch in a plan, and the warnings about it.

use crate::values::DateTime;
use registry::{
    Timestamp,
    billing::{LaunchPhase, SUNRISE, phase_at},
    launch::{CLAIMS_DAYS, PhaseKind},
    tld::{Policy, TldReason},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The notice of a start-date sunrise that ICANN requires.
const SUNRISE_NOTICE_DAYS: u16 = 30;

/// A time in which one set of launch rules applies. It lasts until the next one begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LaunchPeriod {
    pub from: DateTime,
    /// The phases that are running.
    pub phases: Vec<String>,
    /// Who gets a name, in words.
    pub rules: String,
}

/// The periods from now on. Empty if the policy has no launch, or it is over.
pub(super) fn periods(policy: &Policy, now: Timestamp) -> Vec<LaunchPeriod> {
    if !is_ahead(policy, now) {
        return Vec::new();
    }

    let period = |at: Timestamp| {
        let running = phase_at(&policy.phases, at).into_iter().chain(policy.claims_at(at));
        let ascii = rules(policy, false, at);
        let idn = rules(policy, true, at);
        let who = if ascii == idn { ascii.to_owned() } else { format!("IDNs: {idn}; other names: {ascii}") };
        let claims =
            if policy.claims_at(at).is_some() { "; trademarked labels need a claims notice" } else { "" };
        LaunchPeriod {
            from: DateTime(at),
            phases: running.map(|row| row.phase.to_string()).collect(),
            rules: who + claims,
        }
    };
    policy.period_starts(now).into_iter().map(period).collect()
}

fn is_ahead(policy: &Policy, now: Timestamp) -> bool {
    policy.phases.iter().any(|phase| phase.kind.is_some() && phase.until > now)
}

const CLOSED: &str = "closed";

fn rules(policy: &Policy, is_idn: bool, at: Timestamp) -> &'static str {
    match policy.launch_reason(is_idn, at) {
        TldReason::QuietPeriod => CLOSED,
        reason => reason.text(),
    }
}

/// `old` is `None` for a new TLD.
pub(super) fn warnings(old: Option<&Policy>, new: &Policy, now: Timestamp) -> Vec<String> {
    let mut warnings = Vec::new();
    if is_ahead(new, now) {
        if old.is_some_and(|old| rules(old, false, now) != CLOSED) && rules(new, false, now) == CLOSED {
            warnings.push(CLOSES.to_owned());
        }
        if new.phases.iter().any(|row| row.kind.is_none() && row.until > now && *row.phase != *SUNRISE) {
            warnings.push(HAS_NO_RULES.to_owned());
        }
    }

    // A policy that drops its phases ends the launch early.
    if new.icann && (is_ahead(new, now) || old.is_some_and(|old| is_ahead(old, now))) {
        warnings.extend(new.phases.iter().flat_map(|row| late_phase(old, row, now)));
        let mut gaps = protection_gaps(old, new, false, now);
        gaps.extend(protection_gaps(old, new, true, now));
        warnings.extend(gaps.into_iter().map(str::to_owned));
    }
    warnings
}

const CLOSES: &str = "This closes the TLD to new registrations at once. To keep it open until its next phase, add a phase \
                      with kind = \"first-come\".";
const HAS_NO_RULES: &str =
    "A phase without a kind has no launch rules: registrars can take any free name during it.";

/// Warns of a phase that registrars learn of too late. Only the days that are really applied count.
fn late_phase(old: Option<&Policy>, row: &LaunchPhase, now: Timestamp) -> Vec<String> {
    let Some(kind) = row.kind else { return Vec::new() };
    // An earlier phase of the same kind is another round.
    let is_same = |it: &&LaunchPhase| {
        it.kind == row.kind && (row.idn_only || !it.idn_only) && it.from < row.until && row.from < it.until
    };
    let planned = old.into_iter().flat_map(|old| &old.phases).filter(is_same).map(|it| it.from).min();
    let mut warnings = Vec::new();

    if kind == PhaseKind::StartDateSunrise
        && row.from < now.plus_days(SUNRISE_NOTICE_DAYS)
        && planned.is_none_or(|from| row.from < from)
    {
        warnings.push(
            "ICANN requires 30 days' notice of a start-date sunrise, and this one begins sooner.".into(),
        );
    }

    let begins = planned.map_or(now, |from| from.min(now));
    let days = kind.icann_days_min();
    if days > 0 && row.from < begins && row.until < begins.plus_days(days) {
        warnings.push(format!(
            "The phase {} begins in the past, and takes effect only on {}. ICANN requires {days} days: let it run until {} \
             or later.",
            row.phase,
            begins.date(),
            DateTime(begins.plus_days(days))
        ));
    }
    warnings
}

/// The ways to get IDNs, or other names, ahead of the sunrise or outside claims.
fn protection_gaps(
    old: Option<&Policy>,
    new: &Policy,
    is_idn: bool,
    now: Timestamp,
) -> BTreeSet<&'static str> {
    let last_sunrise = |policy: &Policy| {
        let sunrises = policy.phases.iter().filter(|row| row.needs_mark() && (is_idn || !row.idn_only));
        sunrises.map(|row| row.until).max()
    };
    let sunrise_ends = last_sunrise(new);

    // General availability can't begin earlier than it really did.
    let was_to_open =
        old.and_then(|old| old.general_availability(is_idn).or(old.claims_at(now).map(|row| row.from)));
    let opens = new.general_availability(is_idn).max(was_to_open.map(|at| at.min(now)));

    let mut gaps = BTreeSet::new();
    let needs_sunrise = old.is_none_or(|old| last_sunrise(old).is_some_and(|until| until > now));
    if sunrise_ends.is_none() && (needs_sunrise || opens.is_some_and(|at| at > now)) {
        gaps.insert("ICANN requires a sunrise before general availability.");
    }

    for at in new.period_starts(now) {
        let has_marks =
            phase_at(&new.phases, at).is_some_and(|row| row.needs_mark() && (is_idn || !row.idn_only));
        if has_marks || rules(new, is_idn, at) == CLOSED {
            continue;
        }
        if sunrise_ends.is_some_and(|until| at < until) {
            gaps.insert("ICANN requires the sunrise to come first, but registrars can get names ahead of the sunrise.");
        }
        match opens.filter(|_| new.claims_at(at).is_none()) {
            Some(opens) if at < opens => {
                gaps.insert(
                    "ICANN requires claims during a landrush or another limited registration period.",
                );
            }
            Some(opens) if at < opens.plus_days(CLAIMS_DAYS) => {
                gaps.insert("ICANN requires claims during the first 90 days of general availability.");
            }
            _ => {}
        }
    }
    gaps
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::DAY_MS;

    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    /// Each phase is its kind, and its first and last day from now.
    fn policy(rows: &[(PhaseKind, i64, i64)]) -> Policy {
        let row = |&(kind, from, until): &(PhaseKind, i64, i64)| LaunchPhase {
            phase: kind.as_str().into(),
            from: NOW.plus_ms(from * DAY_MS),
            until: NOW.plus_ms(until * DAY_MS),
            kind: Some(kind),
            idn_only: false,
            acceptance_hours: None,
        };
        Policy { icann: true, phases: rows.iter().map(row).collect(), ..Policy::default() }
    }

    #[track_caller]
    fn assert_warns(old: Option<&Policy>, new: &Policy, expected: &[&str]) {
        let all = warnings(old, new, NOW);
        let has_each = expected.iter().all(|part| all.iter().any(|warning| warning.contains(part)));
        assert!(has_each && all.len() == expected.len(), "{expected:?}: {all:#?}");
    }

    #[test]
    fn a_plan_warns_of_each_way_ahead_of_the_sunrise_or_outside_claims() {
        use PhaseKind::{Claims, EndDateSunrise, FirstCome, Landrush, Token};
        let sunrise = (EndDateSunrise, 10, 70);
        let claims = (Claims, 70, 160);
        assert_warns(None, &policy(&[sunrise, claims]), &[]);
        assert_warns(None, &policy(&[sunrise, claims, (Claims, 160, 250), (Landrush, 70, 80)]), &[]);

        for kind in [FirstCome, Landrush, Token] {
            let early = policy(&[(kind, 0, 10), sunrise, claims]);
            assert_warns(None, &early, &["ahead of the sunrise", "claims during a landrush"]);
            assert_warns(None, &Policy { icann: false, ..early }, &[]);
        }
        let gap = policy(&[sunrise, (Landrush, 70, 170), claims, (Claims, 170, 260)]);
        assert_warns(None, &gap, &["claims during a landrush"]);
        assert_warns(None, &policy(&[(FirstCome, 0, 10), (Claims, 0, 90)]), &["requires a sunrise"]);
    }

    #[test]
    fn days_in_the_past_do_not_count() {
        use PhaseKind::{Claims, EndDateSunrise, StartDateSunrise};
        let backdated = policy(&[(EndDateSunrise, -50, 10), (Claims, 10, 100)]);
        assert_warns(None, &backdated, &["requires 60 days"]);
        assert_warns(Some(&backdated), &backdated, &[]);
        let planned = policy(&[(EndDateSunrise, 5, 65), (Claims, 65, 155)]);
        assert_warns(Some(&planned), &backdated, &["requires 60 days"]);

        let sunrise = (StartDateSunrise, -80, -50);
        let open = policy(&[sunrise]);
        assert_warns(Some(&open), &policy(&[sunrise, (Claims, -50, 40)]), &["requires 90 days"]);
        let again = policy(&[sunrise, (StartDateSunrise, 5, 35), (Claims, 35, 125)]);
        assert_warns(Some(&open), &again, &["30 days' notice", "This closes"]);
    }

    #[test]
    fn dropping_a_running_phase_is_no_way_around_it() {
        use PhaseKind::{Claims, EndDateSunrise};
        let in_sunrise = policy(&[(EndDateSunrise, -50, 10), (Claims, 10, 100)]);
        assert_warns(Some(&in_sunrise), &policy(&[]), &["requires a sunrise", "first 90 days"]);
        let in_claims = policy(&[(EndDateSunrise, -70, -10), (Claims, -10, 80)]);
        assert_warns(Some(&in_claims), &policy(&[]), &["first 90 days"]);
        let over = policy(&[(EndDateSunrise, -170, -110), (Claims, -110, -20)]);
        assert_warns(Some(&over), &policy(&[]), &[]);
    }
}
