//! Finds the object that a journal row means. Rows have only names, and a name can pass to another object: a domain is
//! registered again, or a host is renamed.

use crate::{
    DomainName, HostId, ObjectKind,
    audit::selection::{ChangeType, changed_objects},
    contact::{self, Contact, ContactPrevious},
    domain::{self, Domain, DomainPrevious},
    engine::{
        journal::{JournalKey, JournalRow},
        record_with_history::{
            RecordWithHistory,
            change_chain::{ChainLink, ChangeChain},
        },
        tables::{ENDED, FORMER_NAME, HOST, HOST_END, HOST_RENAME, JOURNAL},
    },
    host::{self, Host, HostPrevious},
    indexes::{self, Rename, host_renames},
};
use std::{cell::OnceCell, collections::BTreeSet, rc::Rc};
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

    /// Whether any change before the row `key` is a wanted one.
    pub(crate) fn has_change_before(
        &self,
        view: &View,
        key: JournalKey,
        is_wanted: impl Fn(&ObjectChange) -> bool,
    ) -> Result<bool, StorageError> {
        for change in self.walk(view, (0, 0))? {
            let change = change?;
            if change.key < key && is_wanted(&change) {
                return Ok(true);
            }
        }
        Ok(false)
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
        self.chain(view, present_host(view, &self.name)?)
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

pub(super) fn present_host(view: &View, name: &str) -> Result<Option<Host>, StorageError> {
    let Ok(name) = DomainName::parse(name) else { return Ok(None) };
    Ok(host::by_name(view, &name)?.map(|(_, host)| host))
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

/// The rows from `since` on that removed an object whose last name this was.
fn ends_since(
    view: &View,
    kind: ObjectKind,
    name: &str,
    since: JournalKey,
    limit: usize,
) -> Result<Vec<JournalKey>, StorageError> {
    let key = |row: JournalKey| (kind as u8, name.to_owned(), row);
    view.keys(&ENDED, key(since)..=key(LAST_ROW)).take(limit).map(|key| key.map(|(.., row)| row)).collect()
}

/// Stands in for [`HOST_RENAME`] until that is built. It is read from the journal when the first host is sought.
pub(crate) type RenameCache = Rc<OnceCell<BTreeSet<Rename>>>;

/// Finds objects by the names that they had from one row on.
pub(crate) struct ObjectFinder<'v> {
    view: &'v View,
    since: JournalKey,
    scanned_max: usize,
    renames: RenameCache,
}

impl<'v> ObjectFinder<'v> {
    /// While the index of renames is not built, it searches at most the latest `scanned_max` rows for them.
    pub(crate) fn new(view: &'v View, since: JournalKey, scanned_max: usize) -> ObjectFinder<'v> {
        ObjectFinder { view, since, scanned_max, renames: RenameCache::default() }
    }

    /// For several finders with the same arguments, so that only one of them reads the journal.
    pub(crate) fn with_cache(self, renames: RenameCache) -> ObjectFinder<'v> {
        ObjectFinder { renames, ..self }
    }

    /// The first object that had this name in the row `key` or later. If none had, the result has no changes.
    pub(crate) fn holder(
        &mut self,
        kind: ObjectKind,
        name: &str,
        mut key: JournalKey,
    ) -> Result<ChangedObject, StorageError> {
        let mut name = name.to_ascii_lowercase();
        loop {
            let ended = ends_since(self.view, kind, &name, key, 1)?.pop();
            let rename = if kind == ObjectKind::Host { self.next_rename(&name, key)? } else { None };
            match rename {
                Some((_, row, new)) if ended.is_none_or(|ended| row < ended) => {
                    name = new;
                    key = (row.0, row.1.saturating_add(1));
                }
                _ => return Ok(ChangedObject { kind, name, ended }),
            }
        }
    }

    /// The first time from the row `key` on that a host gave up this name.
    fn next_rename(&mut self, name: &str, key: JournalKey) -> Result<Option<Rename>, StorageError> {
        let keys = (name.to_owned(), key, String::new())..(name.to_owned(), LAST_ROW, String::new());
        if indexes::has_journal(self.view)? {
            return self.view.keys(&HOST_RENAME, keys).next().transpose();
        }

        if self.renames.get().is_none() {
            let mut renames = BTreeSet::new();
            for item in self.view.range_rev(&JOURNAL, self.since..).take(self.scanned_max) {
                let (key, row) = item?;
                renames.extend(host_renames(key, &row));
            }
            self.renames.get_or_init(|| renames);
        }
        Ok(self.renames.get().and_then(|renames| renames.range(keys).next().cloned()))
    }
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

/// The host that had this number, if it was deleted in the row `since` or later. `None` also if it ended before
/// `Feature::HostEnds`, and another host has ended with the same name since.
pub(crate) fn deleted_host(
    view: &View,
    id: HostId,
    since: JournalKey,
) -> Result<Option<ChangedObject>, StorageError> {
    let Some(name) = view.get(&FORMER_NAME, &id.0)? else { return Ok(None) };
    let ends = match view.get(&HOST_END, &id)? {
        Some(row) => vec![row],
        None => ends_since(view, ObjectKind::Host, &name, since, 2)?,
    };
    let [row] = ends[..] else { return Ok(None) };
    Ok((since <= row).then_some(ChangedObject { kind: ObjectKind::Host, name, ended: Some(row) }))
}
