//! Warns of a hold or deletion that also stops other domains.

use registry::{DomainName, audit::history::DomainLoss, host};
use std::collections::BTreeSet;
use storage::{StorageError, View};

pub(crate) fn dependents_warnings(
    view: &View,
    losses: &BTreeSet<(DomainName, DomainLoss)>,
) -> Result<Vec<String>, StorageError> {
    let names: BTreeSet<&DomainName> = losses.iter().map(|(name, _)| name).collect();
    let mut warnings = Vec::new();
    for name in names {
        let dependents = host::dependents(view, name)?;
        if dependents.domains > 0 {
            warnings.push(format!(
                "Other domains that use name servers below {name} may stop working: {dependents}."
            ));
        }
    }
    Ok(warnings)
}
