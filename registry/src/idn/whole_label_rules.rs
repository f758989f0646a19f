//! Context rules and whole label evaluation rules (RFC 7940 section 6).
//!
//! A label has at most 63 code points, so a set of positions in it is a `u64`. Each matcher maps the positions at which
//! it may begin to those at which it may end. Nothing backtracks.

use super::CharSet;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The most code points that a label can have.
pub(super) const CHARS_MAX: usize = 63;

/// A named rule of a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelRule {
    pub name: String,
    pub matcher: Matcher,
}

/// A match operator. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Matcher {
    Start,
    End,
    /// The code point or sequence whose context is tested.
    Anchor,
    Any,
    Char(char),
    Class(CharSet),
    /// Also `look-behind` and `look-ahead`, which only ever stand beside an anchor.
    Sequence(Vec<Matcher>),
    Choice(Vec<Matcher>),
    Repeat {
        inner: Box<Matcher>,
        min: u8,
        max: u8,
    },
}

impl LabelRule {
    /// Whether the rule matches anywhere in the label. `anchor`: the positions of the code points whose context it is.
    pub(super) fn matches(&self, label: &[char], anchor: Option<&Range<usize>>) -> bool {
        label.len() <= CHARS_MAX && self.matcher.advance(label, anchor, all_positions(label)) != 0
    }

    /// Whether it matches only the empty label. Tables switch code points and variants off with such a rule.
    pub(super) fn never_matches(&self) -> bool {
        matches!(&self.matcher, Matcher::Sequence(parts) if matches!(parts[..], [Matcher::Start, Matcher::End]))
    }
}

/// The start and the end of a label, and the positions between its code points.
fn all_positions(label: &[char]) -> u64 {
    u64::MAX >> (CHARS_MAX - label.len())
}

impl Matcher {
    fn advance(&self, label: &[char], anchor: Option<&Range<usize>>, from: u64) -> u64 {
        let step = |accepts: &dyn Fn(char) -> bool| {
            // The position at the end of the label has no character to match.
            let mut open = from & !(1_u64 << label.len());
            let mut to = 0;
            while open != 0 {
                let at = open.trailing_zeros();
                to |= u64::from(accepts(label[at as usize])) << (at + 1);
                open &= open - 1;
            }
            to
        };

        match self {
            _ if from == 0 => 0,
            Matcher::Start => from & 1,
            Matcher::End => from & (1_u64 << label.len()),
            Matcher::Anchor => anchor.map_or(0, |anchor| ((from >> anchor.start) & 1) << anchor.end),
            Matcher::Any => (from & !(1_u64 << label.len())) << 1,
            Matcher::Char(wanted) => step(&|c| c == *wanted),
            Matcher::Class(class) => step(&|c| class.contains(c)),
            Matcher::Sequence(parts) => parts.iter().fold(from, |at, part| part.advance(label, anchor, at)),
            Matcher::Choice(options) => {
                options.iter().fold(0, |to, option| to | option.advance(label, anchor, from))
            }
            // tables enable code points with `<any count="0+"/>`, so a label may need this for each of its own
            Matcher::Repeat { inner, min: 0, max }
                if **inner == Matcher::Any && usize::from(*max) >= label.len() =>
            {
                all_positions(label) & (u64::MAX << from.trailing_zeros())
            }
            Matcher::Repeat { inner, min, max } => {
                let mut reached = (0..*min).fold(from, |at, _| inner.advance(label, anchor, at));
                let mut new = reached;
                for _ in *min..*max {
                    // Only new positions are followed, so that the label's length bounds even an unlimited repeat.
                    new = inner.advance(label, anchor, new) & !reached;
                    if new == 0 {
                        break;
                    }
                    reached |= new;
                }
                reached
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_of_any_code_points_ends_where_single_steps_do() {
        let repeat = |inner, max| Matcher::Repeat { inner: Box::new(inner), min: 0, max };
        for (length, max) in [(0, 63), (5, 4), (5, 5), (5, 63), (63, 62), (63, 63)] {
            let label = vec!['a'; length];
            let any = repeat(Matcher::Any, max);
            let letter = repeat(Matcher::Char('a'), max);
            for from in (0..=length).flat_map(|at| [1 << at, 1 << at | 1 << length]) {
                assert_eq!(any.advance(&label, None, from), letter.advance(&label, None, from), "{from:b}");
            }
        }
    }
}
