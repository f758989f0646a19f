//! A restore of a domain that a case has deleted. It must not undo that measure unnoticed.

use super::{CaseStep, MeasureKind, by_number, load, of_domain, write};
use crate::{DomainId, DomainName, Refusal, RuleError, domain::Domain, engine::rule::RuleContext};
use storage::{Read, StorageError};

/// The newest case whose deletion of this registration is in force.
pub fn deleting_case(db: &impl Read, name: &DomainName, id: DomainId) -> Result<Option<u64>, StorageError> {
    for number in of_domain(db, name) {
        let number = number?;
        let domains = by_number(db, number)?.map(|case| case.domains).unwrap_or_default();
        if domains.iter().any(|it| it.id == id && it.measures.contains(&MeasureKind::Delete)) {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// Records in each case that has deleted the domain that its measure is lifted, even if the case is closed.
///
/// # Errors
/// There is such a case, and `named` is not the newest.
pub(crate) fn overrule_deletion(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    named: Option<u64>,
) -> Result<(), RuleError> {
    if let Some(case) = deleting_case(ctx, name, domain.id)?.filter(|case| Some(*case) != named) {
        return Err(Refusal::DeletedByCase { name: name.to_string(), case }.into());
    }

    while let Some(number) = deleting_case(ctx, name, domain.id)? {
        let old = load(ctx, number)?;
        let mut new = old.clone();
        for entry in new.domains.iter_mut().filter(|it| it.id == domain.id) {
            entry.measures.retain(|kind| *kind != MeasureKind::Delete);
        }
        new.log(ctx, CaseStep::Lifted { kind: MeasureKind::Delete, domains: 1 }, None, Vec::new());
        write(ctx, number, Some(&old), &new)?;
    }
    Ok(())
}
