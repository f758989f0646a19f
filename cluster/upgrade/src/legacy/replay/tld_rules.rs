//! The old rules for TLDs and their reserved and blocked labels.

use super::{Applied, ReplayContext, RuleError, ensure, parse};
use crate::legacy::{
    command_formats::{Label, TldCreate},
    refusal_formats::Refusal,
    table_formats::{DOMAIN, LABEL_ENTRY, LabelEntry, Reply, TLD, Tld},
};
use registry::{DomainName, TldId, engine::tables::HOST_NAME};
use storage::{Read, StorageError};

/// Where a name is in relation to the TLDs.
pub(super) enum Location {
    External,
    Tld,
    /// It is this registrable name of the TLD with this number, or below it.
    Domain {
        name: DomainName,
        tld: TldId,
    },
}

impl ReplayContext<'_> {
    pub(super) fn locate(&self, name: &DomainName) -> Result<Location, StorageError> {
        let mut below = None;
        for suffix in name.suffixes() {
            if let Some(tld) = self.tx.get(&TLD, &suffix)? {
                return Ok(below.map_or(Location::Tld, |name| Location::Domain { name, tld: tld.id }));
            }
            below = Some(suffix);
        }
        Ok(Location::External)
    }

    pub(super) fn create_tld(&mut self, create: &TldCreate) -> Applied {
        let name = parse(&create.name)?;
        match self.locate(&name)? {
            Location::Tld => return Err(Refusal::Exists { object: name.to_string() }.into()),
            Location::Domain { name: domain, .. } => ensure(domain == name && !self.tx.has(&DOMAIN, &name)?)?,
            Location::External => {
                for host in self.tx.row_keys(&HOST_NAME, ..) {
                    let host = host?;
                    let is_inside = host == name || host.is_subdomain_of(&name);
                    ensure(!is_inside || !matches!(self.locate(&host)?, Location::External))?;
                }
            }
        }

        for other in self.tx.row_keys(&TLD, ..) {
            if let Some(parent) = other?.parent().filter(|parent| parent.is_subdomain_of(&name)) {
                ensure(self.tx.has(&TLD, &parent)?)?;
            }
        }

        let mut contacts_required = create.contacts_required.clone();
        contacts_required.sort_unstable();
        contacts_required.dedup();
        let id = TldId(self.tx.next_id());
        let roid_suffix = create.roid_suffix.clone();
        self.put(
            &TLD,
            &name,
            &Tld { id, created: self.at, model: create.model, contacts_required, roid_suffix },
        )?;
        Ok(Reply::TldCreated { id })
    }

    /// The key of a label's entry, and the full name.
    fn label_key(&self, label: &Label) -> Result<((TldId, String), DomainName), RuleError> {
        let tld = parse(&label.tld)?;
        let name = parse(&format!("{}.{tld}", label.label))?;
        Ok(((self.get(&TLD, &tld)?.id, name.label().to_owned()), name))
    }

    fn record_label_change(&mut self, old: &LabelEntry) {
        self.changed("mark", old.kind.as_str());
        self.changed("since", old.since.to_string());
        self.changed("note", &old.note);
    }

    pub(super) fn reserve(&mut self, label: &Label, note: &str) -> Applied {
        let (key, name) = self.label_key(label)?;
        let mut since = self.at;
        if let Some(old) = self.tx.get(&LABEL_ENTRY, &key)? {
            if old.kind != label.kind {
                return Err(Refusal::AlreadyListed { name: name.to_string(), kind: old.kind }.into());
            }
            self.record_label_change(&old);
            since = old.since;
        }
        self.put(&LABEL_ENTRY, &key, &LabelEntry { kind: label.kind, since, note: note.to_owned() })?;
        Ok(Reply::LabelReserved { registered: self.tx.has(&DOMAIN, &name)? })
    }

    pub(super) fn unreserve(&mut self, label: &Label) -> Applied {
        let (key, name) = self.label_key(label)?;
        let missing = || Refusal::NotListed { name: name.to_string(), kind: label.kind };
        let old =
            self.tx.get(&LABEL_ENTRY, &key)?.filter(|old| old.kind == label.kind).ok_or_else(missing)?;
        self.record_label_change(&old);
        self.tx.remove(&LABEL_ENTRY, &key, &old)?;
        Ok(Reply::Ok)
    }
}
