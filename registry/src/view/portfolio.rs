//! What staff must know of a registrar's domains when it fails: which have expired, and in which TLDs they all are.

use super::state_time;
use crate::{
    DomainName, ObjectId, RegistrarId, Timestamp,
    domain::{self, DeletedBy, DomainStage},
    engine::tables::DOMAIN_SPONSOR,
    indexes,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError, View};

/// A domain that has expired, and can still be saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiredDomain {
    pub name: DomainName,
    pub expiry: Timestamp,
    /// Whether it needs a restore, not just a renewal.
    pub is_deleted: bool,
}

/// Up to `max` expired domains of a registrar, earliest first. Those that it or staff have deleted are left out.
pub fn expired_domains(
    db: &View,
    sponsor: RegistrarId,
    max: usize,
) -> Result<Vec<ExpiredDomain>, StorageError> {
    let now = state_time(db);
    let candidates: Vec<DomainName> = if indexes::has_objects(db)? {
        indexes::past_expiry(db, sponsor, now)?
    } else {
        let keys = db.keys(&DOMAIN_SPONSOR, sponsor.name_keys());
        keys.map(|key| key.map(|(_, name)| name)).collect::<Result<_, _>>()?
    };

    let mut found = Vec::new();
    for name in candidates {
        if found.len() == max {
            break;
        }
        let Some(domain) = domain::find_effective(db, &name)? else { continue };
        if domain.sponsor == sponsor && domain.expiry <= now && has_lapsed(&domain.stage) {
            found.push(ExpiredDomain { name, expiry: domain.expiry, is_deleted: domain.stage.is_deleted() });
        }
    }
    found.sort_by_key(|it| it.expiry);
    Ok(found)
}

fn has_lapsed(stage: &DomainStage) -> bool {
    match stage {
        DomainStage::Active | DomainStage::PendingCreate(_) => false,
        DomainStage::Expired { .. } | DomainStage::OnHold { .. } | DomainStage::PendingRestore { .. } => true,
        DomainStage::Redemption { deleted_by, .. } | DomainStage::PendingDelete { deleted_by, .. } => {
            matches!(deleted_by, DeletedBy::Scheduler | DeletedBy::Unknown)
        }
    }
}

/// How many domains a registrar has in each TLD. This reads one key for each domain.
pub fn domains_per_tld(db: &View, sponsor: RegistrarId) -> Result<BTreeMap<DomainName, usize>, StorageError> {
    let mut counts: BTreeMap<DomainName, usize> = BTreeMap::new();
    for key in db.keys(&DOMAIN_SPONSOR, sponsor.name_keys()) {
        if let Some(tld) = key?.1.parent() {
            *counts.entry(tld).or_default() += 1;
        }
    }
    Ok(counts)
}
