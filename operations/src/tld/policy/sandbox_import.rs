//! Makes the export of a production TLD fit a sandbox, which has other registrars and must not pose as its zone.

use super::PolicyFile;
use registry::{
    billing::PriceScope,
    registrar::{self, fold_handle},
    repository,
    tld::{AdmittedRegistrars, Policy},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

/// Removes what a sandbox skips, and returns the plan's sentences about that. Does nothing in production. `present` is
/// the TLD's policy, or the default one.
pub(super) fn adapt(
    view: &View,
    file: &mut PolicyFile,
    present: &Policy,
) -> Result<Vec<String>, StorageError> {
    let mut notices = Vec::new();
    if !repository::is_sandbox(view)? {
        return Ok(notices);
    }

    if file.policy.dns != present.dns {
        file.policy.dns = present.dns.clone();
        notices.push("This is a sandbox, so dns is skipped.".to_owned());
    }
    let unknown = Vec::from_iter(skip_unknown_registrars(view, file)?).join(", ");
    if !unknown.is_empty() {
        notices.push(format!(
            "This sandbox lacks these registrars, so their admission, prices and promotions are skipped: {unknown}. \
             Apply the file again after you have added one."
        ));
    }
    if present.is_priced() && file.policy.price != present.price {
        notices.push("This is a sandbox, so prices change without a notice period.".to_owned());
    }
    Ok(notices)
}

/// Returns their clIDs.
fn skip_unknown_registrars(view: &View, file: &mut PolicyFile) -> Result<BTreeSet<String>, StorageError> {
    let known: BTreeSet<_> =
        registrar::all(view)?.iter().map(|(_, found)| fold_handle(&found.handle)).collect();
    let mut unknown = BTreeSet::new();
    let mut is_known = |handle: &str| {
        let is_known = known.contains(&fold_handle(handle));
        unknown.extend((!is_known).then(|| handle.to_owned()));
        is_known
    };
    if let AdmittedRegistrars::These(handles) = &mut file.policy.registrars {
        handles.retain(|handle| is_known(handle));
    }

    let mut applies = |scope: &PriceScope| match scope {
        PriceScope::Registrar(handle) => is_known(handle),
        PriceScope::Everybody | PriceScope::Group(_) => true,
    };
    for nth in (0..file.policy.price.len()).rev() {
        if !applies(&file.policy.price[nth].whom) {
            file.policy.price.remove(nth);
            file.forget_row("price", nth);
        }
    }
    for nth in (0..file.policy.promotion.len()).rev() {
        // An empty list means everybody, so a promotion that loses its last registrar must go.
        let scopes = &mut file.policy.promotion[nth].whom;
        let was_limited = !scopes.is_empty();
        scopes.retain(&mut applies);
        if was_limited && scopes.is_empty() {
            file.policy.promotion.remove(nth);
            file.forget_row("promotion", nth);
        }
    }
    Ok(unknown)
}
