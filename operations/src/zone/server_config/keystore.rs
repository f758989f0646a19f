//! Where a Knot signer keeps its private keys. The registry knows only the id of the operator's keystore, and never its PIN.

use super::{GenerateServerConfig, NameServerSoftware, invalid};
use crate::{ApiError, operation::Prepared};
use registry::{
    Command,
    zone::{self, DnsProvider, KEYSTORE_ID_MAX, ProviderSet},
};
use storage::View;

/// The keystore for the files: the one that the request names, or else the provider's. `None`: Knot's own files.
///
/// # Errors
/// The id is invalid, or the provider's signer can't have a keystore.
pub(super) fn choose(
    request: &GenerateServerConfig,
    name: &str,
    provider: &DnsProvider,
) -> Result<Option<String>, ApiError> {
    if request.no_keystore {
        return match request.keystore {
            Some(_) => Err(invalid("choose either --keystore or --no-keystore")),
            None => Ok(None),
        };
    }
    let Some(id) = request.keystore.as_ref().or(provider.keystore.as_ref()) else { return Ok(None) };

    // The text is not repeated, because it may be a PKCS #11 URI with a PIN.
    if !zone::is_keystore_id(id) {
        return Err(invalid(format!(
            "--keystore takes the id that the keystore has in keystore.conf, such as hsm: 1 to {KEYSTORE_ID_MAX} letters, \
             digits, hyphens, underscores and dots"
        )));
    }
    if request.signer == Some(NameServerSoftware::Bind) {
        return Err(invalid(format!(
            "the keystore {id} needs knot as the signer; for BIND with its keys in files, use --no-keystore"
        )));
    }
    let has_signer = provider.secondaries.iter().any(|server| server.behind_signer);
    if request.keystore.is_some() && !has_signer {
        return Err(invalid(format!(
            "{name} has no servers behind a signer, so nothing would use a keystore"
        )));
    }
    Ok(Some(id.clone()))
}

/// The command that makes the registry remember `chosen`, unless the provider has that already.
pub(super) fn change(
    view: &View,
    name: &str,
    provider: &DnsProvider,
    chosen: Option<&str>,
) -> Result<Option<Prepared>, ApiError> {
    if chosen == provider.keystore.as_deref() {
        return Ok(None);
    }
    let set = ProviderSet {
        name: name.to_owned(),
        secondaries: provider.secondaries.clone(),
        keystore: Some(chosen.unwrap_or_default().to_owned()),
        ..ProviderSet::default()
    };
    Prepared::based_on(view, Command::ProviderSet(set)).map(Some)
}

/// The registry can't see where the keys are, or whether the files of an earlier call were installed. So every file with a
/// keystore comes with the warning.
pub(super) fn warning(old: Option<&str>, new: Option<&str>) -> Option<String> {
    let place = match (old, new) {
        (None, None) => return None,
        (Some(_), None) => "files".to_owned(),
        (_, Some(id)) => format!("the keystore {id}"),
    };
    Some(format!(
        "the signer looks for its private keys only in {place}. Existing keys don't move there by themselves, and Knot \
         stops signing a zone whose keys are elsewhere; see docs/how-to/dnssec.md before you install its file"
    ))
}
