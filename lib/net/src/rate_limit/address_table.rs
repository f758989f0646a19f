//! A map from addresses that never grows. An address belongs to one small set of slots, which has a lock of its own.

use parking_lot::Mutex;
use std::{
    hash::{BuildHasher, RandomState},
    net::{IpAddr, Ipv4Addr},
};

const SLOTS_PER_SET: usize = 8;

/// A value that a new address can displace. The default has the lowest rank.
pub(super) trait Evictable: Copy + Default {
    type Rank: Ord;

    /// The value with the lowest rank in its set is displaced.
    fn rank(&self) -> Self::Rank;

    /// What the new address begins with.
    fn successor(&self) -> Self;
}

#[derive(Clone, Copy)]
struct Slot<V> {
    key: IpAddr,
    value: V,
}

pub(super) struct AddressTable<V> {
    sets: Box<[Mutex<[Slot<V>; SLOTS_PER_SET]>]>,
    /// Its random key keeps a client from choosing addresses of one set.
    hasher: RandomState,
}

impl<V: Evictable> AddressTable<V> {
    pub(super) fn new(slots: usize) -> AddressTable<V> {
        let unused = Slot { key: IpAddr::V4(Ipv4Addr::UNSPECIFIED), value: V::default() };
        let sets = (0..slots / SLOTS_PER_SET).map(|_| Mutex::new([unused; SLOTS_PER_SET])).collect();
        AddressTable { sets, hasher: RandomState::new() }
    }

    pub(super) fn update<R>(&self, key: IpAddr, change: impl FnOnce(&mut V) -> R) -> R {
        let mut set = self.sets[self.hasher.hash_one(key) as usize % self.sets.len()].lock();
        if let Some(slot) = set.iter_mut().find(|slot| slot.key == key) {
            return change(&mut slot.value);
        }

        let lowest = set.iter_mut().min_by_key(|slot| slot.value.rank()).expect("a set has slots");
        *lowest = Slot { key, value: lowest.value.successor() };
        change(&mut lowest.value)
    }

    /// Unused slots have the default.
    pub(super) fn values(&self) -> impl Iterator<Item = V> {
        self.sets.iter().flat_map(|set| *set.lock()).map(|slot| slot.value)
    }

    #[cfg(test)]
    pub(super) fn bytes(&self) -> usize {
        size_of_val(&*self.sets)
    }
}
