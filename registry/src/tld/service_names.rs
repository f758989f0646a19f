//! The host names in the leader's `cluster.toml`, which rules can't read. Stored, they keep registrars from their domains
//! from the moment that a TLD opens.

use crate::{
    Actor, DomainName, Feature, Refusal, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::SERVICE_NAME,
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// Replaces the stored names. Only a node issues this.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceNamesSet {
    /// The host names with all their suffixes, because a later TLD can make any of those a domain.
    pub names: BTreeSet<DomainName>,
}

impl ServiceNamesSet {
    /// The command for these hosts. `None` if they are stored already, or the feature level can't store them.
    pub fn if_changed(
        db: &impl Read,
        hosts: &BTreeSet<DomainName>,
    ) -> Result<Option<ServiceNamesSet>, StorageError> {
        let suffixes = hosts.iter().flat_map(DomainName::suffixes);
        let names: BTreeSet<DomainName> = suffixes.filter(|name| !name.is_single_label()).collect();
        if !Feature::ServiceNamesReserved.is_on(db)? || names == stored(db)? {
            return Ok(None);
        }
        Ok(Some(ServiceNamesSet { names }))
    }
}

impl Rule for ServiceNamesSet {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }
        let old = stored(&*ctx)?;
        ctx.reindex(&SERVICE_NAME, old, self.names.iter().cloned())?;
        Ok(Reply::Ok)
    }
}

fn stored(db: &impl Read) -> Result<BTreeSet<DomainName>, StorageError> {
    db.keys(&SERVICE_NAME, ..).collect()
}

/// Whether one of the registry's services has this name, or a name below it.
pub(crate) fn is_service_name(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    Ok(db.cached(SERVICE_NAME.meta(), stored)?.contains(name))
}
