//! Warns of a hold or deletion that also stops other domains.

use registry::{
    DomainName,
    audit::history::DomainLoss,
    host::{self, Dependents},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

pub(crate) fn dependents_warnings(
    view: &View,
    losses: &BTreeSet<(DomainName, DomainLoss)>,
) -> Result<Vec<String>, StorageError> {
    let warning = |(name, dependents): (&DomainName, Dependents)| {
        format!("Other domains that use name servers below {name} may stop working: {dependents}.")
    };
    Ok(host::with_dependents(view, losses.iter().map(|(name, _)| name))?.into_iter().map(warning).collect())
}
