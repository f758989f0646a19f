//! Finds the object that a journal row means. Rows have only names, and a name can pass to another object: a domain is
//! registered again, or a host is renamed.

use super::{
    ObjectKind,
    change_chain::{ChainLink, ChangeChain},
};
use crate::{
    DomainName, HostId,
    audit::selection::{ChangeType, changed_objects},
    contact::{self, Contact, ContactPrevious},
    domain::{self, Domain, DomainPrevious},
    engine::{
        journal::{JournalKey, JournalRow},
        record_with_history::RecordWithHistory,
        tables::{ENDED, FORMER_NAME, HOST},
    },
    host::{self, Host, HostPrevious},
};
use std::collections::BTreeMap;
use storage::{Read, StorageError, View};

const LAST_ROW: JournalKey = (u64::MAX, u16::MAX);

/// One domain, host or contact in one view. Two objects that had the same name are not equal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChangedObject {
    pub kind: ObjectKind,
    /// Its present name, or its last one, in lower case.
    pub name: String,
    /// The row that removed it. `None`: it exists.
    pub ended: Option<JournalKey>,
}

/// What one journal row did to an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectChange {
    pub key: JournalKey,
    /// Without its events.
    pub row: JournalRow,
    pub kinds: Vec<ChangeType>,
    /// The secret fields that changed, as the history names them.
    pub secrets: Vec<&'static str>,
    pub values: ChangeValues,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChangeValues {
    Domain(Box<BeforeAndAfter<DomainPrevious>>),
    Host(Box<BeforeAndAfter<HostPrevious>>),
    Contact(Box<BeforeAndAfter<ContactPrevious>>),
}

/// All fields that are not secret are set, whether they changed or not. `None`: the object didn't exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BeforeAndAfter<P> {
    pub before: Option<P>,
    pub after: Option<P>,
}

impl ChangedObject {
    /// All its changes from the row `since` on, newest first, whoever made them.
    pub fn changes(&self, view: &View, since: JournalKey) -> Result<Vec<ObjectChange>, StorageError> {
        self.walk(view, since)?.collect()
    }

    pub(super) fn last_change_before(
        &self,
        view: &View,
        key: JournalKey,
    ) -> Result<Option<ObjectChange>, StorageError> {
        self.walk(view, (0, 0))?.find(|change| !change.as_ref().is_ok_and(|it| key <= it.key)).transpose()
    }

    fn walk<'v>(&self, view: &'v View, since: JournalKey) -> Result<Changes<'v>, StorageError> {
        Ok(match self.kind {
            ObjectKind::Domain => changes_of(self.domain_chain(view)?, since, ChangeValues::Domain),
            ObjectKind::Host => changes_of(self.host_chain(view)?, since, ChangeValues::Host),
            _ => changes_of(self.contact_chain(view)?, since, ChangeValues::Contact),
        })
    }

    fn domain_chain<'v>(&self, view: &'v View) -> Result<ChangeChain<'v, Domain>, StorageError> {
        let name = DomainName::parse(&self.name).ok();
        self.chain(view, name.map(|name| domain::by_name(view, &name)).transpose()?.flatten())
    }

    fn host_chain<'v>(&self, view: &'v View) -> Result<ChangeChain<'v, Host>, StorageError> {
        let name = DomainName::parse(&self.name).ok();
        let found = name.map(|name| host::by_name(view, &name)).transpose()?.flatten();
        self.chain(view, found.map(|(_, host)| host))
    }

    fn contact_chain<'v>(&self, view: &'v View) -> Result<ChangeChain<'v, Contact>, StorageError> {
        self.chain(view, contact::by_handle(view, &self.name)?.map(|(_, contact)| contact))
    }

    fn chain<'v, R: RecordWithHistory>(
        &self,
        view: &'v View,
        now: Option<R>,
    ) -> Result<ChangeChain<'v, R>, StorageError> {
        if self.ended.is_none() && now.is_some() {
            return ChangeChain::begin(view, &self.name, now);
        }
        // If it neither exists nor has ended, the chain is empty.
        Ok(ChangeChain::from_end(view, &self.name, self.ended.unwrap_or(LAST_ROW)))
    }
}

type Changes<'v> = Box<dyn Iterator<Item = Result<ObjectChange, StorageError>> + 'v>;

fn changes_of<'v, R: RecordWithHistory + 'static>(
    chain: ChangeChain<'v, R>,
    since: JournalKey,
    wrap: fn(Box<BeforeAndAfter<R::Previous>>) -> ChangeValues,
) -> Changes<'v> {
    Box::new(chain.own_links_since(since).map(move |link| -> Result<ObjectChange, StorageError> {
        let ChainLink { key, mut row, name, before, after, secrets } = link?;
        let is_own = |kind: ObjectKind, other: &str| kind == R::KIND && other.eq_ignore_ascii_case(&name);
        let own = changed_objects(&row).into_iter().find(|((kind, other), _)| is_own(*kind, other));
        let kinds = own.map(|(_, kinds)| kinds).unwrap_or_default();
        row.events = Vec::new();
        Ok(ObjectChange {
            key,
            row,
            kinds,
            secrets,
            values: wrap(Box::new(BeforeAndAfter { before, after })),
        })
    }))
}

/// The removed objects whose last name this was, from the row `since` on, in the order of their ends.
fn ended_since(
    view: &View,
    kind: ObjectKind,
    name: &str,
    since: JournalKey,
) -> Result<Vec<ChangedObject>, StorageError> {
    let key = |row| (kind as u8, name.to_owned(), row);
    let keys = view.keys(&ENDED, key(since)..=key(LAST_ROW));
    keys.map(|key| key.map(|(_, name, row)| ChangedObject { kind, name, ended: Some(row) })).collect()
}

/// Finds objects by the names that they had from one row on.
pub(crate) struct ObjectFinder<'v> {
    view: &'v View,
    since: JournalKey,
    /// The hosts that were renamed since, by their former names. No index has these, so they are searched once, and only
    /// if a name leads nowhere else.
    renamed: Option<BTreeMap<String, Vec<ChangedObject>>>,
}

impl<'v> ObjectFinder<'v> {
    pub(crate) fn new(view: &'v View, since: JournalKey) -> ObjectFinder<'v> {
        ObjectFinder { view, since, renamed: None }
    }

    /// The object that the row `key` changed under this name.
    pub(crate) fn changed_in(
        &mut self,
        kind: ObjectKind,
        name: &str,
        key: JournalKey,
    ) -> Result<Option<ChangedObject>, StorageError> {
        let view = self.view;
        let name = name.to_ascii_lowercase();
        if kind != ObjectKind::Host {
            let ended = ended_since(view, kind, &name, key)?.into_iter().next();
            return Ok(Some(ended.unwrap_or(ChangedObject { kind, name, ended: None })));
        }

        self.find_host(&name, |host| {
            let oldest = host.host_chain(view)?.own_links_since(key).last().transpose()?;
            Ok(oldest.is_some_and(|link| link.key == key && link.name == name))
        })
    }

    /// The first of the hosts that have had this name for which `is_wanted` holds.
    pub(super) fn find_host(
        &mut self,
        name: &str,
        mut is_wanted: impl FnMut(&ChangedObject) -> Result<bool, StorageError>,
    ) -> Result<Option<ChangedObject>, StorageError> {
        let present = ChangedObject { kind: ObjectKind::Host, name: name.to_owned(), ended: None };
        let ended = ended_since(self.view, ObjectKind::Host, name, self.since)?;
        for host in [present].into_iter().chain(ended) {
            if is_wanted(&host)? {
                return Ok(Some(host));
            }
        }

        if self.renamed.is_none() {
            self.renamed = Some(renamed_hosts(self.view, self.since)?);
        }
        for host in self.renamed.iter().filter_map(|renamed| renamed.get(name)).flatten() {
            if is_wanted(host)? {
                return Ok(Some(host.clone()));
            }
        }
        Ok(None)
    }
}

fn renamed_hosts(
    view: &View,
    since: JournalKey,
) -> Result<BTreeMap<String, Vec<ChangedObject>>, StorageError> {
    let mut renamed: BTreeMap<String, Vec<ChangedObject>> = BTreeMap::new();
    let mut examine = |name: String, ended: Option<JournalKey>| -> Result<(), StorageError> {
        let host = ChangedObject { kind: ObjectKind::Host, name, ended };
        for link in host.host_chain(view)?.own_links_since(since) {
            let link = link?;
            if let Some(former) = link.before.and_then(|before| before.name)
                && former.as_str() != link.name
            {
                renamed.entry(former.to_string()).or_default().push(host.clone());
            }
        }
        Ok(())
    };

    for item in view.range(&HOST, ..) {
        let (_, host) = item?;
        if host.updated.is_some() && since <= host.row {
            examine(host.name.to_string(), None)?;
        }
    }
    let first = |kind: ObjectKind| (kind as u8, String::new(), (0, 0));
    for key in view.keys(&ENDED, first(ObjectKind::Host)..first(ObjectKind::Contact)) {
        let (_, name, row) = key?;
        if since <= row {
            examine(name, Some(row))?;
        }
    }
    Ok(renamed)
}

/// The name that a host had right before the row `key`. If it was created later, that is its first name.
pub fn host_name_before(view: &View, id: HostId, key: JournalKey) -> Result<Option<String>, StorageError> {
    let host = match view.get(&HOST, &id)? {
        Some(host) if host.row < key || host.updated.is_none() => return Ok(Some(host.name.to_string())),
        Some(host) => ChangedObject { kind: ObjectKind::Host, name: host.name.to_string(), ended: None },
        None => match deleted_host(view, id, key)? {
            Some(host) => host,
            None => return view.get(&FORMER_NAME, &id.0),
        },
    };

    let oldest = host.host_chain(view)?.own_links_since(key).last().transpose()?;
    let name_before = |link: ChainLink<Host>| {
        link.before.and_then(|before| before.name).map_or(link.name, |name| name.to_string())
    };
    Ok(Some(oldest.map_or(host.name, name_before)))
}

/// The host that had this number, if it was deleted in the row `since` or later.
fn deleted_host(view: &View, id: HostId, since: JournalKey) -> Result<Option<ChangedObject>, StorageError> {
    let Some(name) = view.get(&FORMER_NAME, &id.0)? else { return Ok(None) };
    let mut candidates = ended_since(view, ObjectKind::Host, &name, since)?;
    if candidates.len() < 2 {
        return Ok(candidates.pop());
    }

    // Several hosts ended with this name. Their rows have no numbers, but numbers rise in the order of creation.
    let mut by_creation = Vec::new();
    for host in ended_since(view, ObjectKind::Host, &name, (0, 0))? {
        let creation = host.host_chain(view)?.own_links_since((0, 0)).last().transpose()?;
        by_creation.push((creation.map(|link| link.key), host));
    }
    by_creation.sort();
    let mut older = 0;
    for item in view.range(&FORMER_NAME, ..id.0) {
        older += usize::from(item?.1 == name);
    }
    Ok(by_creation.into_iter().nth(older).map(|(_, host)| host))
}
