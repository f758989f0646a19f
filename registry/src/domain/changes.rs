//! What a command did to who answers for a domain, and to who holds it. Approvals and mails both go by this, so neither
//! depends on the command's name.

use crate::{
    DomainName,
    engine::{event::Event, record_with_history::RecordChange},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use words::words;

words! {
    /// The order is replicated: append only.
    pub enum DomainChange {
        NameServers = "name-servers",
        /// The addresses of one of its name servers.
        Glue = "glue",
        Ds = "ds",
        Registrant = "registrant",
        Registrar = "registrar",
        /// It has left the zone, or is back.
        Publication = "publication",
        LockEnded = "lock-ended",
        /// Staff have confirmed other lock contacts.
        LockContacts = "lock-contacts",
        LockBegan = "lock-began",
    }
}

/// A set of [`DomainChange`]s, with one bit for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainChanges(u16);

impl DomainChanges {
    pub fn has(self, change: DomainChange) -> bool {
        self.0 & (1 << change as u16) != 0
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn insert(&mut self, change: DomainChange) {
        self.0 |= 1 << change as u16;
    }

    pub fn iter(self) -> impl Iterator<Item = DomainChange> {
        DomainChange::ALL.iter().copied().filter(move |change| self.has(*change))
    }
}

impl Extend<DomainChange> for DomainChanges {
    fn extend<I: IntoIterator<Item = DomainChange>>(&mut self, changes: I) {
        changes.into_iter().for_each(|change| self.insert(change));
    }
}

impl FromIterator<DomainChange> for DomainChanges {
    fn from_iter<I: IntoIterator<Item = DomainChange>>(changes: I) -> DomainChanges {
        let mut all = DomainChanges::default();
        all.extend(changes);
        all
    }
}

/// The domains whose own row got other name servers, DS records, another registrant or another registrar.
pub(crate) fn of_rows(events: &[Event]) -> BTreeMap<DomainName, DomainChanges> {
    let mut all = BTreeMap::<DomainName, DomainChanges>::new();
    for event in events {
        let Event::Domain { name, change: RecordChange::Updated { was, .. } } = event else { continue };
        let fields = [
            (DomainChange::NameServers, was.hosts.is_some() || was.attributes.is_some()),
            (DomainChange::Ds, was.ds.is_some()),
            (DomainChange::Registrant, was.registrant.is_some()),
            (DomainChange::Registrar, was.sponsor.is_some()),
        ];
        for (change, is_changed) in fields {
            if is_changed {
                all.entry(name.clone()).or_default().insert(change);
            }
        }
    }
    all
}
