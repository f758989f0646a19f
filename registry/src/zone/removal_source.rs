//! Finds out who takes a name out of its zone.

use crate::{
    DomainId, DomainName, Feature, RegistrarId,
    domain::{self, DeletedBy, Domain, DomainStage},
    engine::{
        actor::Actor,
        event::Event,
        journal::{JournalKey, JournalRow},
        record_with_history::{RecordChange, RecordWithHistory},
        tables::{DOMAIN, JOURNAL},
    },
    tld::Policy,
    types::epp_status::Status,
    verification,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many changes of a domain are searched for the one that ended its delegation.
const CHANGES_MAX: usize = 20;

/// Who takes a name out of its zone. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RemovalSource {
    /// Staff and their cases.
    Staff,
    /// Expiry and verification.
    System,
    Registrar(RegistrarId),
}

/// Why a name should not be in its zone.
pub(super) struct Removal {
    pub source: RemovalSource,
    /// `None`: the name is not registered.
    pub domain: Option<DomainId>,
    /// The last change of the domain, apart from the end of its pending delete.
    pub changed: JournalKey,
}

/// Classifies the removal of a name that should have no delegation. Of several causes, that of staff wins, so that their
/// hold takes effect while a registrar's removals are withheld.
pub(super) fn classify(db: &impl Read, name: &DomainName, policy: &Policy) -> Result<Removal, StorageError> {
    let Some(domain) = db.get(&DOMAIN, name)? else {
        return classify_purged(db, name, domain::last_purge(db, name)?.unwrap_or_default());
    };
    let source = match deleter(&domain.stage, domain.sponsor) {
        _ if domain.statuses.has(Status::ServerHold) => RemovalSource::Staff,
        Some(source) => source,
        None if matches!(domain.stage, DomainStage::OnHold { .. }) => RemovalSource::System,
        None if verification::is_suspended(db, name, &domain, policy)? => RemovalSource::System,
        None if Feature::RemovalsByCause.is_on(db)? => {
            undelegator(db, name, domain.row)?.unwrap_or(RemovalSource::Registrar(domain.sponsor))
        }
        None if is_undelegated_by_staff(db, name, domain.row)? => RemovalSource::Staff,
        None => RemovalSource::Registrar(domain.sponsor),
    };
    Ok(Removal { source, domain: Some(domain.id), changed: domain.row })
}

/// Whether staff ended the delegation in this journal row, for example by removing the last name server.
fn is_undelegated_by_staff(db: &impl Read, name: &DomainName, key: JournalKey) -> Result<bool, StorageError> {
    Ok(db.get(&JOURNAL, &key)?.is_some_and(|row| row.by.is_operator() && changes_delegation(&row, name)))
}

fn changes_delegation(row: &JournalRow, name: &DomainName) -> bool {
    row.events.iter().any(|event| matches!(event, Event::Delegation { name: changed } if changed == name))
}

fn author(row: &JournalRow) -> RemovalSource {
    match row.by.registrar() {
        Some(id) => RemovalSource::Registrar(id),
        None if row.by == Actor::System => RemovalSource::System,
        None => RemovalSource::Staff,
    }
}

/// Who made the last change of a delegation, at or before the domain's journal row `key`.
fn undelegator(
    db: &impl Read,
    name: &DomainName,
    mut key: JournalKey,
) -> Result<Option<RemovalSource>, StorageError> {
    for _ in 0..CHANGES_MAX {
        let Some(row) = db.get(&JOURNAL, &key)? else { break };
        if changes_delegation(&row, name) {
            // The task of another domain has taken the name servers away, and acts for whoever deleted that one.
            return match DomainName::parse(&row.object) {
                Ok(provider) if row.by == Actor::System && provider != *name => {
                    purger(db, &provider, key).map(Some)
                }
                _ => Ok(Some(author(&row))),
            };
        }
        match row.events.iter().find_map(|event| Domain::change(event, name.as_str())) {
            Some(RecordChange::Updated { before, .. }) => key = *before,
            _ => break,
        }
    }
    Ok(None)
}

/// The cause of the purge that was under way in the journal row `key`. It may take several rows.
fn purger(db: &impl Read, name: &DomainName, key: JournalKey) -> Result<RemovalSource, StorageError> {
    if let Some(end) = domain::purges(db, name, key).next().transpose()? {
        return Ok(classify_purged(db, name, end)?.source);
    }
    let domain = db.get(&DOMAIN, name)?;
    Ok(domain.and_then(|domain| deleter(&domain.stage, domain.sponsor)).unwrap_or(RemovalSource::System))
}

/// `changed` is the journal row of the purge.
fn classify_purged(db: &impl Read, name: &DomainName, changed: JournalKey) -> Result<Removal, StorageError> {
    // A name that never was a domain was a TLD inside this one, and only staff delete those.
    let Some(row) = db.get(&JOURNAL, &changed)? else {
        return Ok(Removal { source: RemovalSource::Staff, domain: None, changed });
    };

    // The scheduler purges a deleted domain, but the removal is that of whoever deleted it.
    let deletion = row.events.iter().find_map(|event| match event {
        Event::Domain { name: purged, change: RecordChange::Deleted { was, before } } if purged == name => {
            Some((deleter(was.stage.as_ref()?, was.sponsor?)?, *before))
        }
        _ => None,
    });
    let (source, changed) = deletion.unwrap_or((author(&row), changed));
    Ok(Removal { source, domain: None, changed })
}

/// Who deleted a domain that is in redemption or pending delete.
fn deleter(stage: &DomainStage, sponsor: RegistrarId) -> Option<RemovalSource> {
    let (DomainStage::Redemption { deleted_by, .. } | DomainStage::PendingDelete { deleted_by, .. }) = stage
    else {
        return None;
    };
    Some(match deleted_by {
        DeletedBy::Sponsor { .. } => RemovalSource::Registrar(sponsor),
        DeletedBy::Operator => RemovalSource::Staff,
        DeletedBy::Scheduler | DeletedBy::Unknown => RemovalSource::System,
    })
}
