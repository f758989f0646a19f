//! Hosts that were external until their TLD moved here.
//!
//! They wait, unchanged and usable, while the TLD is being imported. A host that the files have takes its values from
//! there. The others are settled when the import ends.

use crate::{
    domain,
    host::{self, Host},
    name::DomainName,
    refusal::Stop,
    rule::Act,
    tables::HOST,
    tld::{self, Mark, MarkKind, Place},
};
use storage::{Fault, Read};

/// How many hosts a new TLD can adopt.
pub const ADOPTED_MAX: usize = 10_000;

/// A host that is inside a TLD, but not linked to its superordinate domain.
#[derive(Debug)]
pub struct WaitingHost {
    pub id: u64,
    pub host: Host,
    pub domain: DomainName,
}

/// Those of these hosts that still wait.
///
/// # Errors
/// A storage fault.
pub fn waiting_hosts(db: &impl Read, ids: &[u64]) -> Result<Vec<WaitingHost>, Fault> {
    let mut waiting = Vec::new();
    for id in ids {
        let Some(host) = db.get(&HOST, id)?.filter(|host| host.superordinate.is_none()) else { continue };
        if let Some(domain) = tld::place(db, &host.name)?.domain_above_hosts().cloned() {
            waiting.push(WaitingHost { id: *id, host, domain });
        }
    }
    Ok(waiting)
}

impl WaitingHost {
    /// Links the host to its domain. If there is none, the name is reserved: whoever registered it would control the name
    /// servers of other people's domains.
    pub(super) fn settle(&self, act: &mut Act<'_>) -> Result<(), Stop> {
        if domain::by_name(act, &self.domain)?.is_some() {
            let mut new = Host { superordinate: Some(self.domain.clone()), ..self.host.clone() };
            return Ok(host::write(act, self.id, Some(&self.host), Some(&mut new))?);
        }
        let Place::Registrable { tld, .. } = tld::place(act, &self.domain)? else { return Ok(()) };
        let old = tld::mark_of(act, &tld, &self.domain)?;
        if old.as_ref().is_some_and(|old| old.kind.is_some()) {
            return Ok(());
        }
        let new = Mark {
            kind: Some(MarkKind::Reserved),
            since: act.at,
            note: "hosts below this name existed before the TLD".into(),
            class: old.as_ref().and_then(|old| old.class.clone()),
        };
        Ok(tld::put_mark(act, &(tld.id, self.domain.label().to_owned()), old, &new)?)
    }
}
