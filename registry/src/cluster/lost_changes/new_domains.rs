//! A name that was registered after the restored moment has a registrant who relies on it. It is reserved, so that no
//! other one can buy it.

use super::{LostChange, LostKind};
use crate::{Command, DomainName, domain::Domain, registrar, tld};
use storage::{StorageError, View};

/// `None` if no registrar could register the name in the restored state.
pub(super) fn reserve(
    restored: &View,
    lost: &View,
    name: &DomainName,
    domain: &Domain,
) -> Result<Option<LostChange>, StorageError> {
    let sponsor = registrar::handle_of(lost, domain.sponsor)?;
    let note = format!("{sponsor} had this domain before a restore");
    let Some(reserve) = tld::missing_reservation(restored, name, note)? else { return Ok(None) };
    let object = format!("{name}: reserved for {sponsor}");
    Ok(Some(LostChange::repeatable(LostKind::Hold, object, Command::ReserveLabel(reserve))))
}
