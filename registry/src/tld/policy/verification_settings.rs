//! The policy keys about registrant verification.

use super::{DataModel, Policy, PolicyValue, ValueKind};
use crate::{tld::PolicyError, types::country_codes, verification::Claim};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use words::words;

/// What registrants must prove from a number of points on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VerificationLevel {
    /// Its name, for display.
    pub level: Box<str>,
    /// The points from which on it applies.
    pub from: u32,
    pub want: BTreeSet<Claim>,
    pub names: PendingState,
}

words! {
    /// The state of a new domain until its registrant is verified. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum PendingState {
        /// In the zone.
        In = "in",
        /// Registered, but not in the zone.
        Out = "out",
        /// No domain can be registered before the verification.
        None = "none",
    }
}

/// A risk factor and the points that it adds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RiskRule {
    pub fact: RiskFactor,
    /// For `label` and `registrar`: any of these.
    #[serde(rename = "in", default)]
    pub any: Vec<Box<str>>,
    /// For `names`: more than so many.
    #[serde(default)]
    pub over: u32,
    pub add: u32,
}

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum RiskFactor {
        /// The registrant's country is not in `home`.
        Abroad = "abroad",
        PhoneElsewhere = "phone_elsewhere",
        MailThrowaway = "mail_throwaway",
        Implausible = "implausible",
        /// The name contains one of these texts.
        Label = "label",
        /// One of these registrars sponsors it.
        Registrar = "registrar",
        /// The registrant has more names than this.
        Names = "names",
        /// The registrant lost a name within the last year because it did not answer.
        Lapsed = "lapsed",
    }
}

words! {
    /// A trigger of verification that the policy can switch on. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum VerifyOn {
        Create = "create",
        Registrant = "registrant",
        Transfer = "transfer",
        Renew = "renew",
        Change = "change",
    }
}

words! {
    /// Who writes to registrants from the start. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum VerifyBy {
        Registry = "registry",
        /// The registry writes only at the last reminder, and when the names leave the zone.
        Registrar = "registrar",
    }
}

/// The days of the week on which names leave the zone, from Monday = 1 to Sunday = 7. Empty: any day, at any hour.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Weekdays(pub BTreeSet<u8>);

/// An hour of the day in UTC, 0 to 23.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Hour(pub u8);

/// Country codes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Countries(pub BTreeSet<Box<str>>);

/// How many domains a task may have to count at most.
const SUSPENSION_LIMIT_MAX: u32 = 10_000;
const LEVELS_MAX: usize = 10;
const RISKS_MAX: usize = 100;

impl Policy {
    /// All errors in the verification keys.
    pub(super) fn verification_errors(&self) -> Vec<PolicyError> {
        let mut errors = Vec::new();
        let mut must = |is_broken: bool,
                        key: &'static str,
                        related_key: &'static str,
                        nth: Option<usize>,
                        must: &str| {
            if is_broken {
                errors.push(PolicyError { key, conflicts_with: related_key, nth, must: must.into() });
            }
        };

        if self.verify.is_empty() {
            return errors;
        }

        must(
            self.data == DataModel::Minimum,
            "verify",
            "data",
            None,
            "be [], since data = \"minimum\" has no holders",
        );
        must(self.verify.len() > LEVELS_MAX, "verify", "verify", None, "have 10 levels at most");
        must(self.risk.len() > RISKS_MAX, "risk", "risk", None, "have 100 rows at most");

        for (n, level) in self.verify.iter().enumerate() {
            let rises = n == 0 || self.verify[n - 1].from < level.from;
            must(
                !rises,
                "verify",
                "verify",
                Some(n),
                "have levels that rise: each `from` above the one before",
            );
            must(level.want.is_empty(), "verify", "verify", Some(n), "want something at each level");
        }

        for (n, risk) in self.risk.iter().enumerate() {
            let lists = matches!(risk.fact, RiskFactor::Label | RiskFactor::Registrar);
            must(
                lists == risk.any.is_empty(),
                "risk",
                "risk",
                Some(n),
                "have `in` for label and registrar, and only there",
            );
        }

        must(self.verify_days < 7, "verify_days", "verify_days", None, "be 7 or more");
        let longest = self.verify_remind_days.iter().max().copied().unwrap_or_default();
        must(
            longest >= self.verify_days.max(self.verify_hold_days),
            "verify_remind_days",
            "verify_days",
            None,
            "be shorter than verify_days or verify_hold_days: such a reminder would never be sent",
        );
        must(
            self.verify_remind_days.len() > 5,
            "verify_remind_days",
            "verify_remind_days",
            None,
            "have 5 reminders at most",
        );

        must(
            !(1..=SUSPENSION_LIMIT_MAX).contains(&self.verify_brake),
            "verify_brake",
            "verify_brake",
            None,
            "be 1 to 10000",
        );

        errors
    }
}

fn quoted<'t>(words: impl IntoIterator<Item = &'t str>) -> String {
    format!("[{}]", words.into_iter().map(|word| format!("{word:?}")).collect::<Vec<_>>().join(", "))
}

/// One line for each row.
fn lines(rows: impl IntoIterator<Item = String>) -> String {
    let rows: String = rows.into_iter().map(|row| format!("  {row},\n")).collect();
    if rows.is_empty() { "[]".into() } else { format!("[\n{rows}]") }
}

impl PolicyValue for Vec<VerificationLevel> {
    const FORM: &'static str = "be a list of levels, such as \
        [{ level = \"low\", from = 0, want = [\"email\"], names = \"in\" }]; names is \"in\", \"out\" or \"none\"";

    fn text(&self) -> String {
        lines(self.iter().map(|level| {
            let names = level.names.as_str();
            let want = quoted(level.want.iter().map(|claim| claim.as_str()));
            format!(
                "{{ level = {:?}, from = {}, want = {want}, names = {names:?} }}",
                level.level, level.from
            )
        }))
    }
}

impl PolicyValue for Vec<RiskRule> {
    const FORM: &'static str = "be a list of facts, such as [{ fact = \"abroad\", add = 20 }]; there are abroad, \
        phone_elsewhere, mail_throwaway, implausible, lapsed, label and registrar (with `in`), and names (with `over`)";

    fn text(&self) -> String {
        lines(self.iter().map(|risk| {
            let any = match risk.any.is_empty() {
                true => String::new(),
                false => format!(", in = {}", quoted(risk.any.iter().map(|text| &**text))),
            };
            let over = if risk.fact == RiskFactor::Names {
                format!(", over = {}", risk.over)
            } else {
                String::new()
            };
            format!("{{ fact = {:?}{any}{over}, add = {} }}", risk.fact.as_str(), risk.add)
        }))
    }
}

impl PolicyValue for BTreeSet<VerifyOn> {
    const FORM: &'static str =
        "be a list of \"create\", \"registrant\", \"transfer\", \"renew\" and \"change\"";
    const KIND: ValueKind = ValueKind::SomeOf(&["create", "registrant", "transfer", "renew", "change"]);

    fn text(&self) -> String {
        quoted(self.iter().map(|on| on.as_str()))
    }
}

impl PolicyValue for BTreeSet<Claim> {
    const FORM: &'static str = "be a list of \"name\", \"address\", \"email\" and \"phone\"";
    const KIND: ValueKind = ValueKind::SomeOf(&["name", "address", "email", "phone"]);

    fn text(&self) -> String {
        quoted(self.iter().map(|claim| claim.as_str()))
    }
}

impl PolicyValue for VerifyBy {
    const FORM: &'static str = "be \"registry\" or \"registrar\"";
    const KIND: ValueKind = ValueKind::OneOf(&["registry", "registrar"]);

    fn text(&self) -> String {
        super::quoted(self)
    }
}

impl PolicyValue for Vec<u16> {
    const FORM: &'static str = "be a list of days, such as [15, 5]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        format!("{self:?}")
    }
}

impl PolicyValue for Weekdays {
    const FORM: &'static str =
        "be a list of days of the week, 1 for Monday to 7 for Sunday, such as [1, 2, 3, 4]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        format!("{:?}", self.0.iter().collect::<Vec<_>>())
    }

    fn is_valid(&self) -> bool {
        self.0.iter().all(|day| (1..=7).contains(day))
    }
}

impl PolicyValue for Hour {
    const FORM: &'static str = "be an hour in UTC, 0 to 23";
    const KIND: ValueKind = ValueKind::Number;

    fn text(&self) -> String {
        self.0.to_string()
    }

    fn is_valid(&self) -> bool {
        self.0 < 24
    }
}

impl PolicyValue for Countries {
    const FORM: &'static str = "be a list of country codes, such as [\"NL\"]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        quoted(self.0.iter().map(|code| &**code))
    }

    fn is_valid(&self) -> bool {
        self.0.iter().all(|code| country_codes::is_country(code))
    }
}
