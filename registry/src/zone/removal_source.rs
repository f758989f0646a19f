//! Finds out who takes a name out of its zone.

use crate::{
    DomainId, DomainName, RegistrarId,
    audit::history::ObjectKind,
    domain::{DeletedBy, DomainStage},
    engine::{
        actor::Actor,
        event::Event,
        journal::JournalKey,
        record_with_history::RecordChange,
        tables::{DOMAIN, ENDED, JOURNAL},
    },
    tld::Policy,
    types::epp_status::Status,
    verification,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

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
    let Some(domain) = db.get(&DOMAIN, name)? else { return classify_purged(db, name) };
    let source = match deleter(&domain.stage, domain.sponsor) {
        _ if domain.statuses.has(Status::ServerHold) => RemovalSource::Staff,
        Some(source) => source,
        None if matches!(domain.stage, DomainStage::OnHold { .. }) => RemovalSource::System,
        None if verification::is_suspended(db, name, &domain, policy)? => RemovalSource::System,
        None if is_undelegated_by_staff(db, name, domain.row)? => RemovalSource::Staff,
        None => RemovalSource::Registrar(domain.sponsor),
    };
    Ok(Removal { source, domain: Some(domain.id), changed: domain.row })
}

/// Whether staff ended the delegation in this journal row, for example by removing the last name server.
fn is_undelegated_by_staff(db: &impl Read, name: &DomainName, key: JournalKey) -> Result<bool, StorageError> {
    let is_own = |event: &Event| matches!(event, Event::Delegation { name: changed } if changed == name);
    Ok(db.get(&JOURNAL, &key)?.is_some_and(|row| row.by.is_operator() && row.events.iter().any(is_own)))
}

fn classify_purged(db: &impl Read, name: &DomainName) -> Result<Removal, StorageError> {
    let key = |row: JournalKey| (ObjectKind::Domain as u8, name.to_string(), row);
    let end = db.keys_rev(&ENDED, key((0, 0))..key((u64::MAX, u16::MAX))).next().transpose()?;
    let changed = end.map(|(.., row)| row).unwrap_or_default();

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
    let author = match row.by.registrar() {
        Some(id) => RemovalSource::Registrar(id),
        None if row.by == Actor::System => RemovalSource::System,
        None => RemovalSource::Staff,
    };
    let (source, changed) = deletion.unwrap_or((author, changed));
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
        DeletedBy::Scheduler => RemovalSource::System,
    })
}
