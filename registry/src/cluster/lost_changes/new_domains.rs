//! A name that was registered after the restored moment has a registrant who relies on it. It is reserved, so that no
//! other one can buy it.

use super::{LostChange, LostKind};
use crate::{
    Command, DomainName,
    domain::Domain,
    registrar,
    tld::{self, NameLocation, ReservationType, ReserveLabel},
};
use storage::{StorageError, View};

/// `None` if no registrar could register the name in the restored state.
pub(super) fn reserve(
    restored: &View,
    lost: &View,
    name: &DomainName,
    domain: &Domain,
) -> Result<Option<LostChange>, StorageError> {
    let NameLocation::Registrable { tld_name, tld, .. } = tld::locate(restored, name)? else {
        return Ok(None);
    };
    if tld::label_entry(restored, &tld, name)?.is_some_and(|entry| entry.kind.is_some()) {
        return Ok(None);
    }

    let sponsor = registrar::handle_of(lost, domain.sponsor)?;
    let reserve = ReserveLabel {
        tld: tld_name.to_string(),
        label: name.label().to_owned(),
        kind: ReservationType::Reserved,
        note: format!("{sponsor} had this domain before a restore"),
    };
    let object = format!("{name}: reserved for {sponsor}");
    Ok(Some(LostChange::repeatable(LostKind::Hold, object, Command::ReserveLabel(reserve))))
}
