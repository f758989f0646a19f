//! A compiled IDN table: a label generation ruleset of RFC 7940, and what it says about labels (section 8).

use super::{IdnaProperties, LabelRule, whole_label_rules::CHARS_MAX};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};
use storage::Record;

/// How many combinations of variant types an alignment follows at each position. Real tables need a handful.
const ALIGNMENTS_MAX: usize = 64;

/// Everything that the rules need to judge a label.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnTable {
    /// Code points and sequences.
    pub repertoire: BTreeMap<Box<str>, Entry>,
    /// The most code points in one of them.
    pub longest: u8,
    pub rules: Vec<LabelRule>,
    /// The table's actions, followed by the default ones.
    pub actions: Vec<Action>,
    pub idna: IdnaProperties,
}

impl Record for IdnTable {}

/// A code point or sequence of the repertoire.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub context: Option<Condition>,
    pub variants: Vec<Variant>,
}

/// `when` and `match`, or `not-when` and `not-match`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    /// The position in [`IdnTable::rules`].
    pub rule: u16,
    pub must_match: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variant {
    pub target: Box<str>,
    pub context: Option<Condition>,
    /// The bit that stands for its type.
    pub type_bit: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Action {
    pub disposition: String,
    pub condition: Option<Condition>,
    /// With the bits of the variant types that it lists.
    pub trigger: Option<(VariantTrigger, u64)>,
}

/// `any-variant`, `all-variants`, `only-variants`. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VariantTrigger {
    Any,
    All,
    Only,
}

/// Why a table refuses a label. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum TableError {
    #[error("U+{:04X} is not in it", u32::from(*.0))]
    NotListed(char),
    #[error("its rule {rule} does not allow U+{:04X} here", u32::from(*.code_point))]
    Context { code_point: char, rule: String },
    #[error("its rule {0} does not allow the label")]
    Rule(String),
    #[error("the label's disposition is {0}")]
    Disposition(String),
}

/// The variant types that lead to a label, and whether any part of it came without a variant mapping.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct UsedTypes {
    bits: u64,
    has_unmapped: bool,
}

impl UsedTypes {
    fn with(self, variant: Option<&Variant>) -> UsedTypes {
        match variant {
            Some(variant) => UsedTypes { bits: self.bits | variant.type_bit, ..self },
            None => UsedTypes { has_unmapped: true, ..self },
        }
    }
}

impl IdnTable {
    /// Checks a label that somebody applies for (RFC 7940 sections 8.1 and 8.3).
    ///
    /// # Errors
    /// Why it is not eligible, or its disposition.
    pub fn validate(&self, label: &str) -> Result<(), TableError> {
        let chars: Vec<char> = label.chars().take(CHARS_MAX + 1).collect();
        let mut position = 0;
        let mut used = UsedTypes::default();
        while position < chars.len() {
            let Some((span, text, entry)) = self.pieces(&chars, position).next() else {
                return Err(self.why_not(chars[position]));
            };
            used = used.with(self.variants(entry, &chars, &span).find(|variant| *variant.target == *text));
            position = span.end;
        }
        self.decide(&chars, used)
    }

    /// Whether `candidate` is an allocatable variant of `original` (RFC 7940 sections 8.2 and 8.3). The two are aligned
    /// piece by piece, so the number of the original's variants plays no part.
    pub fn is_allocatable(&self, original: &str, candidate: &str) -> bool {
        let from: Vec<char> = original.chars().collect();
        let to: Vec<char> = candidate.chars().collect();
        // by position in the original and byte offset in the candidate
        let mut reached = BTreeMap::from([((0, 0), BTreeSet::from([UsedTypes::default()]))]);
        while let Some(((position, offset), ways)) = reached.pop_first() {
            if (position, offset) == (from.len(), candidate.len()) {
                return ways.into_iter().any(|used| self.decide(&to, used).is_ok());
            }
            for (span, text, entry) in self.pieces(&from, position) {
                let variants: Vec<_> = self.variants(entry, &from, &span).collect();
                let is_reflexive = variants.iter().any(|variant| *variant.target == *text);
                let mapped = variants.into_iter().map(|variant| (&*variant.target, Some(variant)));
                for (target, variant) in mapped.chain((!is_reflexive).then_some((text, None))) {
                    if candidate[offset..].starts_with(target) {
                        let next = reached.entry((span.end, offset + target.len())).or_default();
                        let room = ALIGNMENTS_MAX.saturating_sub(next.len());
                        next.extend(ways.iter().take(room).map(|used| used.with(variant)));
                    }
                }
            }
        }
        false
    }

    /// The entries that begin at a position and whose context is satisfied, longest first.
    fn pieces<'t>(
        &'t self,
        label: &'t [char],
        position: usize,
    ) -> impl Iterator<Item = (Range<usize>, &'t str, &'t Entry)> {
        let last_end = label.len().min(position + usize::from(self.longest));
        (position + 1..=last_end).rev().filter_map(move |end| {
            let (text, entry) = self.repertoire.get_key_value(&*String::from_iter(&label[position..end]))?;
            let span = position..end;
            self.holds(entry.context, label, Some(&span)).then_some((span, &**text, entry))
        })
    }

    fn variants<'t>(
        &'t self,
        entry: &'t Entry,
        label: &'t [char],
        span: &Range<usize>,
    ) -> impl Iterator<Item = &'t Variant> + use<'t> {
        let span = span.clone();
        entry.variants.iter().filter(move |variant| self.holds(variant.context, label, Some(&span)))
    }

    fn holds(&self, condition: Option<Condition>, label: &[char], anchor: Option<&Range<usize>>) -> bool {
        condition
            .is_none_or(|it| self.rule(it).is_some_and(|rule| rule.matches(label, anchor) == it.must_match))
    }

    pub(super) fn rule(&self, condition: Condition) -> Option<&LabelRule> {
        self.rules.get(usize::from(condition.rule))
    }

    fn why_not(&self, code_point: char) -> TableError {
        let entry = self.repertoire.get(&*code_point.to_string());
        match entry.and_then(|entry| self.rule(entry.context?)) {
            Some(rule) => TableError::Context { code_point, rule: rule.name.clone() },
            None => TableError::NotListed(code_point),
        }
    }

    /// The first action that is triggered decides.
    fn decide(&self, label: &[char], used: UsedTypes) -> Result<(), TableError> {
        let is_triggered = |(trigger, listed): (VariantTrigger, u64)| match trigger {
            VariantTrigger::Any => used.bits & listed != 0,
            VariantTrigger::All => used.bits != 0 && used.bits & !listed == 0,
            VariantTrigger::Only => used.bits != 0 && used.bits & !listed == 0 && !used.has_unmapped,
        };
        let applies = |action: &&Action| {
            action.trigger.is_none_or(is_triggered) && self.holds(action.condition, label, None)
        };
        let Some(action) = self.actions.iter().find(applies) else { return Ok(()) };
        match (action.disposition.as_str(), action.condition.and_then(|it| self.rule(it))) {
            ("valid" | "allocatable" | "activated", _) => Ok(()),
            (_, Some(rule)) => Err(TableError::Rule(rule.name.clone())),
            (other, None) => Err(TableError::Disposition(other.to_owned())),
        }
    }
}
