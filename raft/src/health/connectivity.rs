//! Which voter would serve the most others as their leader, if some links are broken.
//!
//! Only voters of a fully connected majority count. So a voter with one good link can't draw leadership away from
//! those that reach each other. With three or five voters, one of them always serves all that count.

use std::collections::{BTreeMap, BTreeSet};

/// Above this, the search for majorities is skipped, and every voter counts.
const VOTERS_MAX: usize = 11;

pub(crate) struct Connectivity {
    /// For each voter that has said so: the others that it reaches.
    reached: BTreeMap<u64, BTreeSet<u64>>,
    /// The voters that belong to a fully connected majority.
    connected: BTreeSet<u64>,
}

impl Connectivity {
    pub(crate) fn new(voters: &[u64], reached: BTreeMap<u64, BTreeSet<u64>>) -> Connectivity {
        let mut connectivity = Connectivity { reached, connected: voters.iter().copied().collect() };
        if voters.len() <= VOTERS_MAX {
            let connected = majorities(voters).filter(|majority| connectivity.are_all_linked(majority));
            connectivity.connected = connected.flatten().collect();
        }
        connectivity
    }

    /// How many voters `leader` would serve, itself included.
    pub(crate) fn served_by(&self, leader: u64) -> usize {
        self.connected.iter().filter(|id| self.are_linked(leader, **id)).count()
    }

    /// A link works unless one of its ends says otherwise.
    fn are_linked(&self, a: u64, b: u64) -> bool {
        let reaches = |from: u64, to: u64| self.reached.get(&from).is_none_or(|ids| ids.contains(&to));
        a == b || (reaches(a, b) && reaches(b, a))
    }

    fn are_all_linked(&self, ids: &[u64]) -> bool {
        ids.iter().all(|a| ids.iter().all(|b| self.are_linked(*a, *b)))
    }
}

/// Each smallest majority.
fn majorities(voters: &[u64]) -> impl Iterator<Item = Vec<u64>> {
    let subsets = (0..1u32 << voters.len()).filter(|bits| bits.count_ones() as usize == voters.len() / 2 + 1);
    subsets.map(|bits| {
        let chosen = voters.iter().enumerate().filter(|(place, _)| bits & (1 << place) != 0);
        chosen.map(|(_, id)| *id).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `unheard` have said nothing.
    fn served(voters: u64, cuts: &[(u64, u64)], unheard: &[u64]) -> Vec<usize> {
        let voters: Vec<u64> = (1..=voters).collect();
        let reached = |from: u64| voters.iter().copied().filter(|to| !cuts.contains(&(from, *to))).collect();
        let heard = voters.iter().filter(|id| !unheard.contains(id));
        let connectivity = Connectivity::new(&voters, heard.map(|id| (*id, reached(*id))).collect());
        voters.iter().map(|id| connectivity.served_by(*id)).collect()
    }

    #[test]
    fn the_voter_between_two_that_are_cut_serves_most() {
        assert_eq!(served(3, &[], &[]), [3, 3, 3]);
        assert_eq!(served(3, &[(3, 1)], &[]), [2, 3, 2], "one direction is enough");
        assert_eq!(served(3, &[(1, 3), (2, 3)], &[3]), [2, 2, 0], "a dead voter");
    }

    #[test]
    fn a_voter_outside_of_every_connected_majority_does_not_count() {
        // Node 1 reaches 2, 3 and 5, and node 2 reaches 1, 3 and 4. But 5 has only the links to 1 and 4.
        let cuts = [(1, 4), (5, 2), (5, 3)];
        assert_eq!(served(5, &cuts, &[4]), [3, 4, 4, 3, 2]);
    }
}
