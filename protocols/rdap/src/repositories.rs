//! Decides which states answer a request. No other module of this crate holds a backend.

use std::sync::Arc;

use net::{Partitions, Selection};

use crate::{RdapService, request_path::Query};

/// A repository's state, with the settings and caches that belong to it.
pub(crate) struct Repository<'a, B> {
    pub backend: &'a B,
    pub service: &'a Arc<RdapService>,
}

/// The repositories that this process answers for: one for each partition.
pub(crate) struct Repositories<B> {
    pub partitions: Partitions<B>,
    /// By the number of the partition.
    pub services: Vec<Arc<RdapService>>,
}

impl<B> Repositories<B> {
    /// The settings for what belongs to no partition: errors, cursors and metrics.
    pub(crate) fn main_service(&self) -> &Arc<RdapService> {
        &self.services[0]
    }

    /// `None` unless the partition is open.
    pub(crate) fn get(&self, index: usize) -> Option<Repository<'_, B>> {
        Some(Repository { backend: self.partitions.get(index)?, service: self.services.get(index)? })
    }

    /// The partitions to ask. `query` is `None` for a request that is not valid, which selects them all.
    pub(crate) fn select(&self, query: Option<&Query>) -> Selection {
        match query {
            Some(Query::Domain(name) | Query::DropList(name) | Query::IdnTables { tld: name, .. }) => {
                self.partitions.select_domain(name.as_str())
            }
            Some(Query::NameServer(name)) => self.partitions.select_host(name.as_str()),
            Some(Query::Entity(_) | Query::Help | Query::Search(_)) | None => self.partitions.select_all(),
        }
    }

    /// The repositories of a selection's open partitions, in the order in which they are asked.
    pub(crate) fn selected(&self, selection: Selection) -> impl Iterator<Item = Repository<'_, B>> {
        let backends = self.partitions.backends(selection);
        backends.map(move |(index, backend)| Repository { backend, service: &self.services[index] })
    }

    /// The repository that a selection asks first.
    pub(crate) fn first(&self, selection: Selection) -> Option<Repository<'_, B>> {
        let (index, _backend) = self.partitions.backends(selection).next()?;
        self.get(index)
    }
}
