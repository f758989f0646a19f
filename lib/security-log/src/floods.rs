//! Decides which events of an interval get a line of their own, and counts the others.
//!
//! Events that are alike form a series, such as the wrong passwords for one user from one address. The first few of a
//! series get lines. The series of a group are limited too, and further events are counted without their addresses.
//! Each account has its own groups, so strangers can't hide a sign-in that succeeds behind many that fail.

use crate::{Client, EventKind, EventOutcome, SecurityEvent};
use std::collections::HashMap;

const LINES_PER_SERIES: u64 = 10;
const SERIES_PER_GROUP: usize = 100;

type Counts = HashMap<SecurityEvent, u64>;

#[derive(Default)]
pub(crate) struct FloodCounts {
    groups: HashMap<(EventKind, Client), Counts>,
    /// What found no room in its group. Its keys have only known accounts and fixed words, which bounds them.
    overflow: Counts,
}

impl FloodCounts {
    /// Whether the event gets a line of its own.
    pub fn admit(&mut self, event: &SecurityEvent) -> bool {
        // What a user changed or saw is never lost in a sum.
        let is_essential = event.client.user.is_some()
            && event.outcome != EventOutcome::Failure
            && event.kind != EventKind::SignIn;
        if is_essential && event.kind == EventKind::Action {
            return true;
        }

        let mut series = SecurityEvent { svtrid: None, ..event.clone() };
        if !is_essential {
            series.objects = Vec::new();
        }

        let group = self.groups.entry(group_of(event)).or_default();
        if group.len() < SERIES_PER_GROUP || group.contains_key(&series) {
            let count = group.entry(series).or_default();
            *count += 1;
            return *count <= LINES_PER_SERIES;
        }
        if is_essential {
            return true;
        }

        series.client.address = None;
        *self.overflow.entry(series).or_default() += 1;
        false
    }

    /// Each series with the number of its events that got no line.
    pub fn into_sums(self) -> impl Iterator<Item = (SecurityEvent, u64)> {
        let floods = self.groups.into_values().flatten().filter(|(_, count)| *count > LINES_PER_SERIES);
        floods.map(|(series, count)| (series, count - LINES_PER_SERIES)).chain(self.overflow)
    }
}

fn group_of(event: &SecurityEvent) -> (EventKind, Client) {
    // Anybody can claim any account, so all failed sign-ins of an interface share a group.
    if event.kind == EventKind::SignIn && event.outcome == EventOutcome::Failure {
        return (event.kind, Client::anonymous(event.client.interface, None));
    }
    (event.kind, Client { address: None, ..event.client.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Interface;
    use std::net::Ipv4Addr;

    fn by_ada(kind: EventKind, address: u32) -> SecurityEvent {
        let client = Client::anonymous(Interface::Panel, Some(Ipv4Addr::from(address).into()));
        Client { user: Some("ada".into()), ..client }.event(kind, "test")
    }

    #[test]
    fn a_flood_is_summed_up_and_hides_no_success() {
        let mut counts = FloodCounts::default();
        let guess = |address| by_ada(EventKind::SignIn, address).failed("wrong_password");
        assert_eq!((0..500).filter(|_| counts.admit(&guess(0))).count(), 10);
        assert_eq!((1..=2000).filter(|address| counts.admit(&guess(*address))).count(), 99);
        assert!(counts.admit(&by_ada(EventKind::SignIn, 2000)));

        let mut from_anywhere = guess(0);
        from_anywhere.client.address = None;
        assert_eq!(Vec::from_iter(counts.into_sums()), [(guess(0), 490), (from_anywhere, 1901)]);
    }

    #[test]
    fn only_repeated_views_of_a_user_are_summed_up() {
        let mut counts = FloodCounts::default();
        let view = |n: u32| by_ada(EventKind::DataAccess, 1).about([format!("c-{n}")]);
        assert!((0..300).all(|_| counts.admit(&by_ada(EventKind::Action, 1))));
        assert!((0..300).all(|n| counts.admit(&view(n))));
        assert_eq!((0..30).filter(|_| counts.admit(&view(0))).count(), 9);
        assert_eq!(Vec::from_iter(counts.into_sums()), [(view(0), 21)]);
    }
}
