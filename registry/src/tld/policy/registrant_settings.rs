//! The policy keys that say who may be a registrant, and whether staff approve each name.

use super::{
    PolicyValue,
    validation::{PATTERN_NEEDED, PolicyError},
};
use crate::{
    contact::IdentityKind,
    tld::{DataModel, Policy},
    types::pattern::Pattern,
};
use serde::{Deserialize, Serialize};

/// The kinds of identity numbers that a TLD takes, each with its pattern. If there is any, registrants need a number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IdentityPolicy {
    #[serde(default)]
    pub personal: Option<Pattern>,
    #[serde(default)]
    pub business: Option<Pattern>,
}

impl IdentityPolicy {
    pub fn pattern(&self, kind: IdentityKind) -> Option<&Pattern> {
        match kind {
            IdentityKind::Personal => self.personal.as_ref(),
            IdentityKind::Business => self.business.as_ref(),
        }
    }

    pub fn is_required(&self) -> bool {
        self.patterns().next().is_some()
    }

    pub fn patterns(&self) -> impl Iterator<Item = (IdentityKind, &Pattern)> {
        IdentityKind::ALL.into_iter().filter_map(|kind| Some((kind, self.pattern(kind)?)))
    }
}

impl PolicyValue for IdentityPolicy {
    const FORM: &'static str = "be {} or a pattern for each kind of number that is accepted, such as \
        { personal = \"[0-9]{9}\", business = \"[0-9]{8}\" }";

    fn text(&self) -> String {
        let pairs: Vec<_> = self.patterns().map(|(kind, it)| format!("{kind} = {}", it.to_toml())).collect();
        if pairs.is_empty() { "{}".into() } else { format!("{{ {} }}", pairs.join(", ")) }
    }
}

impl Policy {
    /// Whether the TLD restricts who may be a registrant.
    pub(crate) fn restricts_registrants(&self) -> bool {
        !self.registrant_countries.0.is_empty() || self.registrant_identity.is_required()
    }

    pub(super) fn registrant_errors(&self) -> Vec<PolicyError> {
        let error = |key, conflicts_with, must: String| PolicyError { key, conflicts_with, nth: None, must };
        let mut errors = Vec::new();

        let keys = [
            ("registrant_countries", !self.registrant_countries.0.is_empty()),
            ("registrant_identity", self.registrant_identity.is_required()),
        ];
        for (key, _) in keys.into_iter().filter(|(_, is_set)| *is_set && self.data != DataModel::Maximum) {
            errors.push(error(
                key,
                "data",
                "be empty, since only data = \"maximum\" requires a registrant".into(),
            ));
        }

        for (kind, pattern) in self.registrant_identity.patterns() {
            let key = "registrant_identity";
            let must = pattern.error().map(|error| format!("{PATTERN_NEEDED} in {kind}: {error}"));
            errors.extend(must.map(|must| error(key, key, must)));
        }

        if self.pending_create_days > 0 && self.early_access.is_some() {
            let must = "be 0, since the fee of early_access can't be reserved".into();
            errors.push(error("pending_create_days", "early_access", must));
        }

        errors
    }
}
