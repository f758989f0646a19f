//! The old rules for TLDs and their reserved and blocked labels.

use super::{Applied, Context, RuleError, ensure, parse};
use crate::legacy::{
    commands::{Label, TldCreate},
    refusal::Refusal,
    rows::{DOMAIN, MARK, Mark, Reply, TLD, Tld},
};
use registry::{DomainName, tables::HOST_NAME};
use storage::{Fault, Read};

/// Where a name is in relation to the TLDs.
pub(super) enum Location {
    External,
    Tld,
    /// It is this registrable name of the TLD with this number, or below it.
    Domain {
        name: DomainName,
        tld: u64,
    },
}

impl Context<'_> {
    pub(super) fn locate(&self, name: &DomainName) -> Result<Location, Fault> {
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
                    let is_inside = host == name || host.is_below(&name);
                    ensure(!is_inside || !matches!(self.locate(&host)?, Location::External))?;
                }
            }
        }
        for other in self.tx.row_keys(&TLD, ..) {
            if let Some(parent) = other?.parent().filter(|parent| parent.is_below(&name)) {
                ensure(self.tx.has(&TLD, &parent)?)?;
            }
        }
        let mut contacts_required = create.contacts_required.clone();
        contacts_required.sort_unstable();
        contacts_required.dedup();
        let (id, roid_suffix) = (self.tx.next_id(), create.roid_suffix.clone());
        self.put(
            &TLD,
            &name,
            &Tld { id, created: self.at, model: create.model, contacts_required, roid_suffix },
        )?;
        Ok(Reply::TldCreated { id })
    }

    /// The key of a label's mark, and the full name.
    fn mark_key(&self, label: &Label) -> Result<((u64, String), DomainName), RuleError> {
        let tld = parse(&label.tld)?;
        let name = parse(&format!("{}.{tld}", label.label))?;
        Ok(((self.get(&TLD, &tld)?.id, name.label().to_owned()), name))
    }

    fn mark_changed(&mut self, old: &Mark) {
        self.changed("mark", old.kind.word());
        self.changed("since", old.since.to_string());
        self.changed("note", &old.note);
    }

    pub(super) fn mark(&mut self, label: &Label, note: &str) -> Applied {
        let (key, name) = self.mark_key(label)?;
        let mut since = self.at;
        if let Some(old) = self.tx.get(&MARK, &key)? {
            if old.kind != label.kind {
                return Err(Refusal::Marked { name: name.to_string(), kind: old.kind }.into());
            }
            self.mark_changed(&old);
            since = old.since;
        }
        self.put(&MARK, &key, &Mark { kind: label.kind, since, note: note.to_owned() })?;
        Ok(Reply::NameMarked { registered: self.tx.has(&DOMAIN, &name)? })
    }

    pub(super) fn unmark(&mut self, label: &Label) -> Applied {
        let (key, name) = self.mark_key(label)?;
        let missing = || Refusal::NotMarked { name: name.to_string(), kind: label.kind };
        let old = self.tx.get(&MARK, &key)?.filter(|old| old.kind == label.kind).ok_or_else(missing)?;
        self.mark_changed(&old);
        self.tx.remove(&MARK, &key, &old)?;
        Ok(Reply::Ok)
    }
}
