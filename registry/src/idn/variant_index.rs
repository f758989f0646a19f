//! Index labels (RFC 7940 section 8.5): one text that a label shares with all of its variants.

use super::{IdnTable, Variant};
use std::collections::BTreeMap;

/// How often the representatives of sequences are reduced by the sets of their parts.
const ROUNDS_MAX: usize = 4;

/// The variant sets of all tables of a TLD, merged transitively.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VariantIndex {
    /// For each member of a set, the position of the set's representative.
    members: BTreeMap<Box<str>, usize>,
    representatives: Vec<String>,
    /// The most code points in a member.
    longest: usize,
}

/// Tables make two ASCII texts variants of each other. Every ASCII domain would then need an index row.
/// The text is stored in the journal: never reword it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} and {1:?} would be variants of each other")]
pub struct AsciiVariants(String, String);

impl VariantIndex {
    /// A variant whose context never matches is left out. Other contexts count as satisfied, which can only block more.
    ///
    /// # Errors
    /// Two ASCII texts are in one set.
    pub fn merge<'t>(tables: impl IntoIterator<Item = &'t IdnTable>) -> Result<VariantIndex, AsciiVariants> {
        let mut neighbours: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for table in tables {
            let is_off = |variant: &Variant| {
                variant.context.is_some_and(|it| {
                    it.must_match && table.rule(it).is_some_and(|rule| rule.never_matches())
                })
            };
            for (text, entry) in &table.repertoire {
                for variant in entry.variants.iter().filter(|it| it.target != *text && !is_off(it)) {
                    neighbours.entry(&**text).or_default().push(&*variant.target);
                    neighbours.entry(&*variant.target).or_default().push(&**text);
                }
            }
        }

        let mut index = VariantIndex::default();
        while let Some((smallest, mut waiting)) = neighbours.pop_first() {
            let mut set = vec![smallest];
            while let Some(next) = waiting.pop() {
                if let Some(further) = neighbours.remove(next) {
                    set.push(next);
                    waiting.extend(further);
                }
            }
            index.add_set(&set)?;
        }

        index.reduce_sequences();
        Ok(index)
    }

    /// The first member is the smallest. It represents the set, unless there is an ASCII member.
    fn add_set(&mut self, set: &[&str]) -> Result<(), AsciiVariants> {
        let mut ascii = set.iter().filter(|member| member.is_ascii());
        let representative = match (ascii.next(), ascii.next()) {
            (Some(one), Some(other)) => return Err(AsciiVariants(one.to_string(), other.to_string())),
            (ascii, _) => ascii.or(set.first()).copied().unwrap_or_default(),
        };
        for member in set {
            self.longest = self.longest.max(member.chars().count());
            self.members.insert((*member).into(), self.representatives.len());
        }
        self.representatives.push(representative.to_owned());
        Ok(())
    }

    /// If one table makes `x` a variant of `ab`, and another makes `a` one of `c`, then `x` must get the index label of
    /// `cb`, too.
    fn reduce_sequences(&mut self) {
        for _ in 0..ROUNDS_MAX {
            let sequences = self.members.iter().filter(|(member, _)| member.chars().nth(1).is_some());
            let reduced: Vec<_> = sequences.map(|(member, set)| (*set, self.index_label(member))).collect();
            let mut has_changed = false;
            for (set, label) in reduced {
                let representative = &mut self.representatives[set];
                if !representative.is_ascii() && label < *representative {
                    (*representative, has_changed) = (label, true);
                }
            }
            if !has_changed {
                break;
            }
        }
    }

    /// The smallest text that results from splitting a U-label in any way, and replacing each piece by its
    /// representative. It keeps the best suffix for each position, from the right: with `ß` ~ `ss`, the suffixes of
    /// `sßa` give `a`, `ssa` and `sssa`.
    pub fn index_label(&self, label: &str) -> String {
        let offsets: Vec<usize> = label.char_indices().map(|(at, _)| at).chain([label.len()]).collect();
        let count = offsets.len() - 1;
        let mut best = vec![String::new(); count + 1];
        for start in (0..count).rev() {
            let candidates = (start + 1..=count.min(start + self.longest.max(1))).filter_map(|end| {
                let piece = &label[offsets[start]..offsets[end]];
                let replaced = self.members.get(piece).map(|set| self.representatives[*set].as_str());
                Some([replaced.or((end == start + 1).then_some(piece))?, best[end].as_str()].concat())
            });
            let smallest = candidates.min().unwrap_or_default();
            best[start] = smallest;
        }
        best.swap_remove(0)
    }
}
