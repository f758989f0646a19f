//! Sets of code points.

use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;

/// Sorted ranges of code points that neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CharSet(Vec<(u32, u32)>);

impl CharSet {
    pub fn contains(&self, c: char) -> bool {
        let code = u32::from(c);
        let position = self.0.partition_point(|(_, last)| *last < code);
        self.0.get(position).is_some_and(|(first, _)| *first <= code)
    }

    pub fn ranges(&self) -> impl ExactSizeIterator<Item = RangeInclusive<u32>> {
        self.0.iter().map(|(first, last)| *first..=*last)
    }

    #[must_use]
    pub fn union(&self, other: &CharSet) -> CharSet {
        self.ranges().chain(other.ranges()).collect()
    }

    #[must_use]
    pub fn complement(&self) -> CharSet {
        let starts = [0].into_iter().chain(self.0.iter().map(|(_, last)| last.saturating_add(1)));
        let ends = self.0.iter().map(|(first, _)| *first).chain([u32::from(char::MAX) + 1]);
        starts.zip(ends).filter(|(start, end)| start < end).map(|(start, end)| start..=end - 1).collect()
    }

    #[must_use]
    pub fn intersection(&self, other: &CharSet) -> CharSet {
        self.difference(&other.complement())
    }

    #[must_use]
    pub fn difference(&self, other: &CharSet) -> CharSet {
        self.complement().union(other).complement()
    }
}

impl FromIterator<RangeInclusive<u32>> for CharSet {
    fn from_iter<I: IntoIterator<Item = RangeInclusive<u32>>>(ranges: I) -> CharSet {
        let mut sorted: Vec<_> = ranges.into_iter().map(RangeInclusive::into_inner).collect();
        sorted.sort_unstable();
        let mut merged: Vec<(u32, u32)> = Vec::new();
        for (first, last) in sorted {
            match merged.last_mut() {
                Some((_, end)) if first <= end.saturating_add(1) => *end = last.max(*end),
                _ => merged.push((first, last)),
            }
        }
        CharSet(merged)
    }
}
