//! The domains that a change of a host or a contact reaches. A review shows this, and its decision is bound to it.

use crate::{
    Command, DomainName, ObjectId, RegistrarId, contact, domain,
    engine::tables::{DOMAIN_CONTACT, DOMAIN_HOST},
    host, indexes,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Index, Read, StorageError};

/// How many domains a review lists. Nobody reads more, and on a busy name server they change by the minute.
const REVIEWED_DOMAINS_MAX: usize = 20;

/// The domains that use a host or a contact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    /// All of them. `None`: they are too many to list, so a decision covers every domain of `sponsors` that uses it.
    pub domains: Option<BTreeSet<DomainName>>,
    pub sponsors: BTreeSet<RegistrarId>,
}

impl Usage {
    /// Of the host or contact that a command updates. `None`: it updates neither, or nothing uses that.
    pub fn of_update(db: &impl Read, command: &Command) -> Result<Option<Usage>, StorageError> {
        let usage = match &*command.unwrapped() {
            Command::HostUpdate(update) => {
                let Ok(name) = DomainName::parse(&update.name) else { return Ok(None) };
                let Some((id, _)) = host::by_name(db, &name)? else { return Ok(None) };
                Usage::load(db, &DOMAIN_HOST, id)?
            }
            Command::ContactUpdate(update) => {
                let Some((id, _)) = contact::by_handle(db, &update.handle)? else { return Ok(None) };
                Usage::load(db, &DOMAIN_CONTACT, id)?
            }
            _ => return Ok(None),
        };
        let is_unused = usage.domains.as_ref().is_some_and(BTreeSet::is_empty);
        Ok(if is_unused { None } else { Some(usage) })
    }

    pub(super) fn load<I: ObjectId>(
        db: &impl Read,
        index: &Index<(I, DomainName)>,
        id: I,
    ) -> Result<Usage, StorageError> {
        let mut first = BTreeSet::new();
        for link in db.keys(index, id.name_keys()).take(REVIEWED_DOMAINS_MAX + 1) {
            first.insert(link?.1);
        }

        let mut sponsors = BTreeSet::new();
        if indexes::has_objects(db)? {
            for group in indexes::link_groups(db, index, id)? {
                sponsors.insert(group?.0.sponsor);
            }
        } else {
            // Until the indexes are built, only the domains themselves say who sponsors them.
            for link in db.keys(index, id.name_keys()) {
                sponsors.extend(domain::by_name(db, &link?.1)?.map(|found| found.sponsor));
            }
        }

        let domains = if first.len() <= REVIEWED_DOMAINS_MAX { Some(first) } else { None };
        Ok(Usage { domains, sponsors })
    }

    /// Whether a decision about `reviewed` holds for this. A domain that has left is no longer reached.
    pub(super) fn is_covered_by(&self, reviewed: &Usage) -> bool {
        let has_no_other_domain = match (&self.domains, &reviewed.domains) {
            (Some(current), Some(listed)) => current.is_subset(listed),
            (None, None) => true,
            // The approver would be shown another kind of decision than the one that is stored.
            (Some(_), None) | (None, Some(_)) => false,
        };
        has_no_other_domain && self.sponsors.is_subset(&reviewed.sponsors)
    }
}
