//! Warns of a hold or deletion that also stops other domains, and of DS records that outlast their name servers.

use registry::{
    DomainName,
    audit::history::DomainLoss,
    host::{self, Dependents},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

pub(crate) fn loss_warnings(
    view: &View,
    losses: &BTreeSet<(DomainName, DomainLoss)>,
) -> Result<Vec<String>, StorageError> {
    let warning = |(name, dependents): (&DomainName, Dependents)| {
        format!("Other domains that use name servers below {name} may stop working: {dependents}.")
    };
    let dependents = host::with_dependents(view, losses.iter().map(|(name, _)| name))?;

    let signed = losses.iter().filter(|(_, loss)| *loss == DomainLoss::Validation).map(|(name, _)| {
        format!(
            "{name} keeps its DS records. It stops resolving unless its new servers sign with the same keys."
        )
    });
    Ok(dependents.into_iter().map(warning).chain(signed).collect())
}
