//! The policy key `phases`: how policy files state it, and what a launch requires of a policy.

use super::{
    Policy, PolicyValue,
    pricing_settings::{instant, lines, quoted, table},
    validation::PolicyError,
    value_with_file_position::{PolicyReader, SpannedValue, TableFields},
};
use crate::{
    TldId,
    billing::{LaunchPhase, SUNRISE},
    launch::{self, ACCEPTANCE_HOURS_MAX, CLAIMS, PhaseKind},
};
use storage::{Read, StorageError};

pub(super) fn phase(fields: &mut TableFields<'_>, reader: &mut PolicyReader) -> Option<LaunchPhase> {
    let phase = fields.require("phase", reader).and_then(|value| reader.text("phase", value));
    let from = fields.require("from", reader).and_then(|value| reader.instant("from", value));
    let until = fields.require("until", reader).and_then(|value| reader.instant("until", value));
    let kind = fields.take("kind").map_or(Some(None), |value| kind(value, reader).map(Some));
    let idn_only = fields.take("idn_only").map_or(Some(false), |value| reader.flag("idn_only", value));
    let acceptance_hours = fields
        .take("acceptance_hours")
        .and_then(|value| reader.number("acceptance_hours", value, ACCEPTANCE_HOURS_MAX.into()))
        .and_then(|hours| u16::try_from(hours).ok());

    if from.zip(until).is_some_and(|(from, until)| until <= from) {
        reader.error(fields.at, "this phase ends before it begins");
    }
    if phase.as_deref().is_some_and(|name| name != SUNRISE && name.trim().eq_ignore_ascii_case(SUNRISE)) {
        reader.error(fields.at, "write \"sunrise\" in lower case: no other phase closes the TLD");
    }
    Some(LaunchPhase {
        phase: phase?,
        from: from?,
        until: until?,
        kind: kind?,
        idn_only: idn_only?,
        acceptance_hours,
    })
}

fn kind(value: &SpannedValue, reader: &mut PolicyReader) -> Option<PhaseKind> {
    let word = reader.text("kind", value)?;
    let kind = PhaseKind::parse(&word);
    if kind.is_none() {
        let all = PhaseKind::ALL.map(PhaseKind::as_str).join(", ");
        reader.error(value.at, format!("kind: {word:?} is none of: {all}"));
    }
    kind
}

impl PolicyValue for Vec<LaunchPhase> {
    const FORM: &'static str = "be a list of phases";

    fn text(&self) -> String {
        lines(self.iter().map(|row| {
            let fields = [
                ("phase", Some(quoted(&row.phase))),
                ("kind", row.kind.map(|kind| quoted(kind.as_str()))),
                ("from", Some(instant(row.from))),
                ("until", Some(instant(row.until))),
                ("idn_only", row.idn_only.then(|| "true".to_owned())),
                ("acceptance_hours", row.acceptance_hours.map(|hours| hours.to_string())),
            ];
            table(fields.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))))
        }))
    }
}

impl Policy {
    /// All errors in the launch fields of phases.
    pub(super) fn launch_errors(&self) -> Vec<PolicyError> {
        let mut errors = Vec::new();
        for (n, row) in self.phases.iter().enumerate() {
            let broken = self.phase_rules(row).into_iter().filter(|(is_broken, _)| *is_broken);
            errors.extend(broken.map(|(_, must)| PolicyError::new("phases", Some(n), must.into())));

            if let Some(kind) = row.kind.filter(|_| self.icann) {
                let days = kind.icann_days_min();
                let earliest = row.from.plus_days(days);
                if row.until < earliest {
                    let must = format!(
                        "give {} at least {days} days under the contract with ICANN: until {} or later",
                        kind.as_str(),
                        instant(earliest)
                    );
                    errors.push(PolicyError::new("phases", Some(n), must));
                }
            }
        }
        errors
    }

    /// For each rule: whether a phase breaks it, and what phases must do.
    fn phase_rules(&self, row: &LaunchPhase) -> [(bool, &'static str); 8] {
        let name = &*row.phase;
        let has_kind = row.kind.is_some();
        let is_word = (1..=64).contains(&name.len())
            && name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it));
        let has_price = self.price.iter().any(|price| price.phase.as_deref() == Some(name));
        let has_early_access = self
            .early_access
            .as_ref()
            .is_some_and(|early| early.from < row.until && row.from < early.until());
        [
            (has_kind && !is_word, "have a name of 1 to 64 letters, digits, hyphens and underscores"),
            (
                has_kind && (name == CLAIMS) != row.is_claims(),
                "use phase = \"claims\" and kind = \"claims\" only together",
            ),
            (
                has_kind && name == SUNRISE && !row.needs_mark(),
                "use the name \"sunrise\" only for a kind of sunrise",
            ),
            (
                row.idn_only && (!has_kind || row.is_claims()),
                "use idn_only only with a kind other than \"claims\"",
            ),
            (row.idn_only && self.idn.is_empty(), "use idn_only only in a TLD with IDN tables"),
            (
                row.acceptance_hours
                    .is_some_and(|hours| !row.is_claims() || !(1..=ACCEPTANCE_HOURS_MAX).contains(&hours)),
                "use acceptance_hours only with kind = \"claims\", from 1 to 8760",
            ),
            (
                has_price && (row.is_claims() || row.idn_only),
                "have no prices of their own with kind = \"claims\" or idn_only",
            ),
            (has_early_access && row.takes_applications(), "take no applications during early_access"),
        ]
    }

    /// Why this policy can't replace `old` while applications are undecided.
    pub(super) fn application_errors(
        &self,
        db: &impl Read,
        tld: TldId,
        old: &Policy,
    ) -> Result<Vec<PolicyError>, StorageError> {
        if !launch::has_undecided(db, tld)? {
            return Ok(Vec::new());
        }

        // Applications hold data in the present models, and contend under the present IDN tables.
        let changed =
            self.key_needing_domain_scan(old).into_iter().chain((self.idn != old.idn).then_some("idn"));
        let mut errors: Vec<_> = changed
            .map(|key| PolicyError::new(key, None, "stay as it is until all applications are decided".into()))
            .collect();
        if !self.phases.iter().any(LaunchPhase::takes_applications) {
            errors.push(PolicyError::new(
                "phases",
                None,
                "keep the phase of the undecided applications".into(),
            ));
        }
        Ok(errors)
    }
}
