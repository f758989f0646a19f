//! Decides which state answers a request. No other module of this crate holds a backend.

use std::sync::Arc;

use registry::DomainName;

use crate::RdapService;

/// A repository's state, with the settings and caches that belong to it.
pub(crate) struct Repository<B> {
    pub backend: B,
    pub service: Arc<RdapService>,
}

/// The repositories that this node answers for.
pub(crate) struct Repositories<B>(Repository<B>);

impl<B> Repositories<B> {
    pub(crate) fn single(backend: B, service: Arc<RdapService>) -> Repositories<B> {
        Repositories(Repository { backend, service })
    }

    /// The repository for a request about a domain, a name server or a TLD, or for one that names none. A node follows
    /// one repository, which also says that a foreign name doesn't exist.
    pub(crate) fn select(&self, _name: Option<&DomainName>) -> &Repository<B> {
        &self.0
    }
}
