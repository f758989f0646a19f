//! The files with secrets that `cluster.toml` names, and those that may have been left on an edge's machine.

use super::ClusterFile;
use crate::{CertificateSource, bounded_read};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

const BUCKET_KEYS: &str = "s3-credentials";

impl ClusterFile {
    /// The files with which voters sign in to outside services, as written here.
    pub(crate) fn credential_files(&self) -> Vec<&Path> {
        let mut paths: Vec<&Path> = Vec::new();
        paths.extend(self.mail.iter().flat_map(|mail| &mail.login).map(|(_, path)| path.as_path()));
        paths.extend(self.service.iter().map(|service| service.secret_file.as_path()));
        paths.extend(self.feeds.values().filter_map(|feed| feed.header_file.as_deref()));
        paths.extend(self.stripe.iter().map(|stripe| stripe.key_file.as_path()));
        paths.extend(self.heartbeat_url_file.as_deref());
        if self.backup.as_ref().is_some_and(|backup| !backup.is_directory()) {
            paths.push(Path::new(BUCKET_KEYS));
        }
        paths
    }

    /// Those, and the keys with which one could pose as EPP or the panel. An edge may have a key for RDAP.
    fn secret_files(&self) -> BTreeSet<PathBuf> {
        let mut paths = self.credential_files();
        paths.extend(self.acme.iter().flat_map(|acme| &acme.external_account).map(|(_, key)| key.as_path()));
        for node in self.nodes.values() {
            paths.extend(node.epp_key.as_deref());
            paths.extend(key_file(node.https.panel.as_ref()));
        }
        paths.into_iter().map(|path| self.resolve(path)).collect()
    }

    /// The names, without their folders, by which copies of the secret files are recognized.
    pub fn secret_file_names(&self) -> BTreeSet<String> {
        let files = self.secret_files();
        let names = files.iter().filter_map(|path| path.file_name()?.to_str());
        // A bucket that is no longer configured may still hold backups.
        names.chain([BUCKET_KEYS]).map(str::to_owned).collect()
    }

    /// The files on this machine that may have secrets which the edge `id` doesn't need. Its part of this file names
    /// none of a voter's, so all files beside it and in the folders there, such as `tls/`, are listed.
    pub fn possible_secrets_at_edge(&self, id: u64) -> BTreeSet<PathBuf> {
        let mut files = self.secret_files();
        for path in entries(&self.resolve(Path::new("."))) {
            files.extend(entries(&path));
            files.insert(path);
        }

        // Its own keys can have the same names as a voter's.
        let mut needed = self.edge_part(id).map(|part| part.secret_files()).unwrap_or_default();
        let rdap = self.nodes.get(&id).and_then(|node| key_file(node.https.rdap.as_ref()));
        needed.extend(rdap.map(|key| self.resolve(key)));
        let needed: BTreeSet<PathBuf> = needed.iter().flat_map(fs::canonicalize).collect();

        let is_unneeded = |path: &Path| fs::canonicalize(path).is_ok_and(|real| !needed.contains(&real));
        files.retain(|path| is_unneeded(path) && has_content(path));
        files
    }
}

fn key_file(source: Option<&CertificateSource>) -> Option<&Path> {
    match source? {
        CertificateSource::Files(_, key) => Some(key),
        CertificateSource::Acme(_) => None,
    }
}

/// Empty if this is no folder.
fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let found = fs::read_dir(folder).into_iter().flatten().flatten();
    found.map(|entry| entry.path().components().collect())
}

fn has_content(path: &Path) -> bool {
    if path.ends_with(BUCKET_KEYS) {
        // The package creates this file on every machine, with its keys commented out.
        let is_key = |line: &str| line.trim_start().to_ascii_lowercase().starts_with("aws_secret_access_key");
        return bounded_read::read_text(path).is_ok_and(|text| text.lines().any(is_key));
    }
    fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() > 0)
}
