//! A fair queue for something that several owners share. Each owner may have many waiting members. The next turn goes
//! to the owner that has used the least so far, and within an owner to whoever came first. The caller reports the
//! usage; the queue has no clock.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The waiting members (`W`) by owner (`K`).
#[derive(Debug)]
pub(crate) struct FairQueue<K, W> {
    owners: BTreeMap<K, Owner<W>>,
    /// Owners with waiting members, sorted by their usage.
    order: BTreeSet<Rank<K>>,
    /// The usage of the owner that was served last. Newcomers start from there, so an idle owner can't save up turns.
    level: u64,
}

/// An owner's place in the order. The fields are compared from the top, so the key only breaks ties.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Rank<K> {
    usage: u64,
    key: K,
}

#[derive(Debug)]
struct Owner<W> {
    /// When this reaches 0, the owner is forgotten.
    members: usize,
    usage: u64,
    waiting: VecDeque<W>,
}

impl<K, W> Default for FairQueue<K, W> {
    fn default() -> FairQueue<K, W> {
        FairQueue { owners: BTreeMap::new(), order: BTreeSet::new(), level: 0 }
    }
}

impl<K: Ord + Copy, W> FairQueue<K, W> {
    /// Adds a member of `key`, who may wait later.
    pub(crate) fn enter(&mut self, key: K) {
        let new = || Owner { members: 0, usage: 0, waiting: VecDeque::new() };
        self.owners.entry(key).or_insert_with(new).members += 1;
    }

    /// Removes a member of `key`.
    pub(crate) fn leave(&mut self, key: K) {
        let Some(owner) = self.owners.get_mut(&key) else { return };
        owner.members -= 1;
        if owner.members == 0 {
            self.order.remove(&Rank { usage: owner.usage, key });
            self.owners.remove(&key);
        }
    }

    /// Puts `waiter` behind the other waiting members of `key`. Needs a call of `enter` for `key` before.
    pub(crate) fn push(&mut self, key: K, waiter: W) {
        let Some(owner) = self.owners.get_mut(&key) else { return };
        if owner.waiting.is_empty() {
            owner.usage = owner.usage.max(self.level);
            self.order.insert(Rank { usage: owner.usage, key });
        }
        owner.waiting.push_back(waiter);
    }

    /// Records that a member of `key` has finished and used `usage_delta`, and returns who is next. If nobody waits, the usage
    /// is not recorded.
    pub(crate) fn next(&mut self, key: K, usage_delta: u64) -> Option<W> {
        if self.order.is_empty() {
            return None;
        }
        self.charge(key, usage_delta);

        let first = self.order.pop_first()?;
        self.level = first.usage;
        let owner = self.owners.get_mut(&first.key)?;
        let waiter = owner.waiting.pop_front();

        // The owner keeps its position until this turn ends and is charged.
        if !owner.waiting.is_empty() {
            self.order.insert(first);
        }
        waiter
    }

    /// Adds to the usage of `key`, and moves it back in the order if it waits.
    fn charge(&mut self, key: K, usage_delta: u64) {
        let Some(owner) = self.owners.get_mut(&key) else { return };
        let usage = owner.usage.max(self.level).saturating_add(usage_delta);

        let is_waiting = self.order.remove(&Rank { usage: owner.usage, key });
        if is_waiting {
            self.order.insert(Rank { usage, key });
        }
        owner.usage = usage;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A queue with the given number of waiting members for each owner.
    fn queue(of: &[(char, usize)]) -> FairQueue<char, char> {
        let mut queue = FairQueue::default();
        for (key, waiting) in of {
            queue.enter(*key);
            (0..*waiting).for_each(|_| queue.push(*key, *key));
        }
        queue
    }

    /// Returns who is served, in order, when a member of `first` is running and `cost` says what each one uses.
    fn served_order(
        mut queue: FairQueue<char, char>,
        first: char,
        times: usize,
        cost: impl Fn(char) -> u64,
    ) -> String {
        let mut running = first;
        let mut next = || {
            running = queue.next(running, cost(running))?;
            Some(running)
        };
        (0..times).map_while(|_| next()).collect()
    }

    #[test]
    fn owners_alternate_regardless_of_queue_length() {
        assert_eq!(served_order(queue(&[('a', 20), ('b', 3)]), 'a', 9, |_| 5), "bababaaaa");
        assert_eq!(served_order(queue(&[('a', 3), ('b', 3), ('c', 3)]), 'a', 9, |_| 5), "bcabcabca");
    }

    #[test]
    fn members_that_use_more_get_fewer_turns() {
        let cost = |key| if key == 'a' { 30 } else { 10 };
        let order = served_order(queue(&[('a', 50), ('b', 50)]), 'a', 40, cost);
        assert_eq!(order.matches('a').count(), 10, "{order}");
    }

    #[test]
    fn a_newcomer_is_next_but_has_no_saved_turns() {
        let mut queue = queue(&[('a', 100), ('b', 0)]);
        for _ in 0..50 {
            assert_eq!(queue.next('a', 10), Some('a'));
        }
        (0..20).for_each(|_| queue.push('b', 'b'));
        let order = served_order(queue, 'a', 10, |_| 10);
        assert_eq!(order.matches('b').count(), 5, "{order}");
        assert!(order.starts_with('b'), "{order}");
    }

    #[test]
    fn members_are_served_in_order_and_forgotten_when_they_leave() {
        let mut queue = FairQueue::default();
        queue.enter('a');
        queue.enter('a');
        (1..=3).for_each(|waiter| queue.push('a', waiter));
        assert_eq!((queue.next('a', 1), queue.next('a', 1)), (Some(1), Some(2)));
        queue.leave('a');
        queue.leave('a');
        assert_eq!(queue.next('a', 1), None);
        assert!(queue.owners.is_empty() && queue.order.is_empty());
    }
}
