//! Builds the command with which the registry itself takes a name off the market.

use crate::{
    DomainName,
    tld::{self, NameLocation, ReservationType, ReserveLabel},
};
use storage::{StorageError, View};

/// The command that reserves a name. `None` if it is in no TLD of this registry, or is reserved or blocked already.
pub fn missing_reservation(
    view: &View,
    name: &DomainName,
    note: String,
) -> Result<Option<ReserveLabel>, StorageError> {
    let NameLocation::Registrable { tld_name, tld, .. } = tld::locate(view, name)? else { return Ok(None) };
    let is_listed = tld::label_entry(view, &tld, name)?.is_some_and(|entry| entry.kind.is_some());
    if is_listed || tld::is_own_name(view, &tld, name)? {
        return Ok(None);
    }

    let label = name.label().to_owned();
    Ok(Some(ReserveLabel { tld: tld_name.to_string(), label, kind: ReservationType::Reserved, note }))
}
