//! A node keeps a copy of its manifests and certificates, so that damage to one of them doesn't stop it.
//!
//! Keys have no copy: one that the operator deletes must be gone.

use super::{
    manifest_checksum,
    staging_dir::{PRIVATE, PUBLIC, replace_file},
};
use crate::{
    InitError,
    bounded_read::{read_bytes, read_text},
    paths,
};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use std::{
    io,
    path::{Path, PathBuf},
};
use x509_parser::prelude::{FromDer, X509Certificate};

const MANIFESTS: [&str; 2] = [paths::BOOTSTRAP_MANIFEST, paths::JOIN_MANIFEST];
const CERTIFICATES: [&str; 3] = [paths::CA_CERTIFICATE, paths::NODE_CERTIFICATE, paths::EPP_CERTIFICATE];

pub(crate) fn copy_of(path: &Path) -> PathBuf {
    path.with_added_extension("copy")
}

/// Copies each file to `NAME.copy`, with a checksum. Call it once the node has accepted them.
///
/// # Errors
/// A copy can't be written.
pub fn save(node_dir: &Path) -> Result<(), InitError> {
    for name in MANIFESTS.into_iter().chain(CERTIFICATES) {
        let path = node_dir.join(name);
        // An operator's own certificate may have its key in the same file.
        if let Some(text) = read_text(&path).ok().filter(|text| !text.contains("PRIVATE KEY")) {
            replace_file(&copy_of(&path), manifest_checksum::prepend(&text).as_bytes(), PUBLIC)?;
        }
    }
    Ok(())
}

/// Replaces each damaged file with its copy, and keeps it as `NAME.damaged`. Returns their paths. What the operator
/// has replaced, linked or removed stays so.
///
/// # Errors
/// A file can't be written.
pub fn restore_damaged(node_dir: &Path) -> Result<Vec<PathBuf>, InitError> {
    let mut restored = Vec::new();
    for name in MANIFESTS.into_iter().chain(CERTIFICATES) {
        let path = node_dir.join(name);
        let copy = read_text(&copy_of(&path)).unwrap_or_default();
        let Some(copy) = manifest_checksum::strip(&copy) else { continue };
        let is_damaged = match read_text(&path) {
            Ok(text) if text == copy => false,
            Ok(text) if MANIFESTS.contains(&name) => manifest_checksum::strip(&text).is_none(),
            Ok(text) => is_damaged_certificate(&text, copy),
            Err(e) => !matches!(e.kind(), io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied),
        };

        if is_damaged && !path.is_symlink() {
            // It may be unreadable, and is only for inspection.
            if let Ok(bytes) = read_bytes(&path) {
                let _ = replace_file(&path.with_added_extension("damaged"), &bytes, PRIVATE);
            }
            replace_file(&path, copy.as_bytes(), PUBLIC)?;
            restored.push(path);
        }
    }
    Ok(restored)
}

/// A new certificate differs from the old one both in its content and in its signature. A wrong byte changes only one.
fn is_damaged_certificate(text: &str, copy: &str) -> bool {
    let [found_der, copy_der] = [text, copy].map(|pem| {
        CertificateDer::from_pem_slice(pem.as_bytes()).map(|der| der.to_vec()).unwrap_or_default()
    });
    let Ok((_, old)) = X509Certificate::from_der(&copy_der) else { return false };
    let Ok((_, found)) = X509Certificate::from_der(&found_der) else { return true };

    let has_old_content = found.tbs_certificate.as_ref() == old.tbs_certificate.as_ref();
    let has_old_signature = found.signature_value.data == old.signature_value.data;
    found_der != copy_der && (has_old_content || has_old_signature)
}
