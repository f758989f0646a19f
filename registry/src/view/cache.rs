//! Decoded rows that many responses need and that rarely change: TLDs, the repository, shared hosts and contacts,
//! registrars, and for each registrar its access rules and its message queue.

use super::{
    NameServerView, PublicDomainContact,
    public_registrar::{self, PublicRegistrar},
};
use crate::{
    ContactId, DomainName, HostId, RegistrarId, RuleError, Timestamp, TldId,
    engine::{
        record_with_history::change_chain::{self, ObjectVersion},
        tables::{
            APPLICATION_LABEL, CONTACT, CONTACT_ROID, HOST, LIST_CHANGE, POLL_QUEUE, PUBLIC_APPLICATION,
            PUBLIC_CONTACT, PUBLIC_HOST, PUBLIC_REGISTRAR, REGISTRAR, REPOSITORY, SERVICE_NAME, TLD,
        },
    },
    poll::queue,
    public,
    registrar::{self, Registrar},
    repository::{self, Repository},
    tld::{self, Policy, Tld, TldCache},
    verification::Claims,
};
use std::{collections::BTreeSet, sync::Arc};
use storage::{Read, RevisionCache, SharedRowCache, StorageError, TableMeta, View};

/// How many TLDs are cached with their earlier policies, and how many of those.
const TLDS: usize = 64;
const POLICIES_MAX: usize = 200;
/// How many registrars are cached.
const REGISTRARS: usize = 1024;
/// How many hosts and contacts are cached. Each takes about 700 bytes.
const HOSTS: usize = 8192;
const CONTACTS: usize = 32_768;

/// The tables that a [`PublicRegistrar`] comes from: one at a voter, the other at an edge.
pub const REGISTRAR_TABLES: &[TableMeta] = &[REGISTRAR.meta(), PUBLIC_REGISTRAR.meta()];

/// The key in a cache that has only one value.
const ONLY_KEY: u64 = 0;

/// A cache for the views of one store, one per server. Its results always match the view.
pub struct ViewCache {
    tlds: RevisionCache<TldCache>,
    repository: RevisionCache<Repository>,
    registrars: RevisionCache<PublicRegistrar>,
    access: RevisionCache<Option<Registrar>>,
    poll_head: RevisionCache<Option<PollHead>>,
    policies: RevisionCache<PolicyHistory>,
    das: RevisionCache<DasInputs>,
    name_servers: SharedRowCache<NameServerView>,
    contacts: SharedRowCache<PublicDomainContact>,
}

/// What every batch of DAS queries needs. It is one entry, because a batch often has only one query.
pub(super) struct DasInputs {
    pub(super) tlds: Arc<TldCache>,
    /// The TLDs whose table of labels doesn't tell all: they have applications, or a change that is being written.
    pub(super) unsettled_tlds: Vec<TldId>,
    /// The registrable names that the registry's services use.
    pub(super) service_domains: BTreeSet<Vec<u8>>,
}

/// Policies, newest first, each with the instant at which it began.
pub type PolicyHistory = Vec<(Timestamp, Policy)>;

/// The head of a registrar's message queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PollHead {
    /// Messages in the queue.
    pub count: u64,
    /// The oldest one.
    pub id: u64,
}

impl Default for ViewCache {
    fn default() -> ViewCache {
        // Each cache names the tables whose changes outdate its values. A table that is missing here means stale
        // responses. The last two also watch the row of each value.
        ViewCache {
            tlds: RevisionCache::new(&[TLD.meta()], 1),
            repository: RevisionCache::new(&[REPOSITORY.meta()], 1),
            registrars: RevisionCache::new(REGISTRAR_TABLES, REGISTRARS),
            access: RevisionCache::new(&[REGISTRAR.meta()], REGISTRARS),
            poll_head: RevisionCache::new(&[POLL_QUEUE.meta()], REGISTRARS),
            policies: RevisionCache::new(&[TLD.meta()], TLDS),
            das: RevisionCache::new(
                &[
                    TLD.meta(),
                    LIST_CHANGE.meta(),
                    APPLICATION_LABEL.meta(),
                    PUBLIC_APPLICATION.meta(),
                    SERVICE_NAME.meta(),
                ],
                1,
            ),
            name_servers: SharedRowCache::new(&[REPOSITORY.meta()], HOSTS),
            contacts: SharedRowCache::new(&[REPOSITORY.meta(), CONTACT_ROID.meta()], CONTACTS),
        }
    }
}

impl ViewCache {
    pub fn tlds(&self, view: &View) -> Result<Arc<TldCache>, StorageError> {
        self.tlds.get(view, ONLY_KEY, || TldCache::load(view))
    }

    /// # Errors
    /// As [`repository::load`].
    pub fn repository(&self, view: &View) -> Result<Arc<Repository>, RuleError> {
        self.repository.get(view, ONLY_KEY, || repository::load(view))
    }

    pub(super) fn das(&self, view: &View) -> Result<Arc<DasInputs>, StorageError> {
        self.das.get(view, ONLY_KEY, || self.load_das(view))
    }

    fn load_das(&self, view: &View) -> Result<DasInputs, StorageError> {
        let tlds = self.tlds(view)?;
        let mut unsettled_tlds = Vec::new();
        for (_, tld) in tlds.names() {
            let has_applications = tld.policy.has_launch() && public::has_applications(view, tld.id)?;
            if has_applications || tld::pending_change(view, tld.id)?.is_some() {
                unsettled_tlds.push(tld.id);
            }
        }

        let mut service_domains = BTreeSet::new();
        for name in view.keys(&SERVICE_NAME, ..) {
            let name = name?.as_str().as_bytes().to_vec();
            if tlds.registrable(&name).is_some() {
                service_domains.insert(name);
            }
        }
        Ok(DasInputs { tlds, unsettled_tlds, service_domains })
    }

    /// The policies that a TLD has had, at most the newest 200.
    pub fn policies(
        &self,
        view: &View,
        name: &DomainName,
        tld: &Tld,
    ) -> Result<Arc<PolicyHistory>, StorageError> {
        self.policies.get(view, tld.id.0, || {
            let all = change_chain::versions(view, name.as_str(), Some(tld.clone()), POLICIES_MAX)?;
            let policy = |version: ObjectVersion<Tld>| {
                Some((version.row.due.unwrap_or(version.row.at), version.values?.policy?))
            };
            Ok::<_, StorageError>(all.into_iter().filter_map(policy).collect())
        })
    }

    /// The registrar that an object refers to, or a placeholder if it is missing.
    pub(crate) fn registrar(
        &self,
        view: &View,
        id: RegistrarId,
    ) -> Result<Arc<PublicRegistrar>, StorageError> {
        self.registrars.get(view, id.0, || public_registrar::by_id(view, id))
    }

    /// A contact in a TLD that publishes these claims. `load` runs if that is not cached, or outdated.
    pub(super) fn contact(
        &self,
        view: &View,
        id: ContactId,
        claims: Claims,
        load: impl FnOnce() -> Result<PublicDomainContact, StorageError>,
    ) -> Result<Arc<PublicDomainContact>, StorageError> {
        // There are 16 sets of claims. An odd factor lets contacts without any use all slots.
        let number = id.0.wrapping_mul(17).wrapping_add(claims.bits().into());
        if view.is_public() {
            self.contacts.get(view, &PUBLIC_CONTACT, &(id, claims), number, load)
        } else {
            self.contacts.get(view, &CONTACT, &id, number, load)
        }
    }

    /// A host as a domain's name server. `load` runs if it is not cached, or outdated.
    pub(super) fn name_server(
        &self,
        view: &View,
        id: HostId,
        load: impl FnOnce() -> Result<NameServerView, StorageError>,
    ) -> Result<Arc<NameServerView>, StorageError> {
        if view.is_public() {
            self.name_servers.get(view, &PUBLIC_HOST, &id, id.0, load)
        } else {
            self.name_servers.get(view, &HOST, &id, id.0, load)
        }
    }

    /// A registrar's record, against which its sessions are checked.
    pub fn access(
        &self,
        view: &View,
        registrar: RegistrarId,
    ) -> Result<Arc<Option<Registrar>>, StorageError> {
        self.access.get(view, registrar.0, || registrar::by_id(view, registrar))
    }

    /// The head of a registrar's queue: [`queue::first`] without the message. Adding or removing a message always
    /// changes the queue's own row, too, so the revision of that table shows every change.
    pub fn poll_head(&self, view: &View, registrar: RegistrarId) -> Result<Option<PollHead>, StorageError> {
        let head = self.poll_head.get(view, registrar.0, || load_poll_head(view, registrar))?;
        Ok(*head)
    }
}

fn load_poll_head(view: &View, registrar: RegistrarId) -> Result<Option<PollHead>, StorageError> {
    let Some((id, _message, count)) = queue::first(view, registrar)? else { return Ok(None) };
    Ok(Some(PollHead { count, id }))
}
