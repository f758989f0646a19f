//! Looks at the files that can be outdated: the lists of nodes in `cluster.toml` and in the name servers' files, and an
//! edge's `cluster.toml`.

use super::Observer;
use config::{ClusterFile, KnownMembers, paths};
use futures_util::future::join_all;
use operations::doctor::{EdgeFileSurplus, GeneratedPrimaries, Probe};
use std::{collections::BTreeMap, fs, path::PathBuf};

impl Observer {
    /// `None` if nothing goes by the list in this machine's `cluster.toml`. The commands that change nodes do, and they
    /// need the authority's key. So does a repair, if the node could not save its own list.
    pub(super) fn listed_peers(&self, has_authority_key: bool) -> Option<Probe> {
        let members = match self.jobs.known_members() {
            Ok(members) => members,
            Err(error) => return Some(Probe::Unknown(error.to_string())),
        };
        let is_saved = KnownMembers::read(&self.log_dir()).is_some_and(|saved| saved.node == members.node);
        if is_saved && !has_authority_key {
            return None;
        }

        // Commands and the next start use what the file has now.
        let path = self.config_path();
        Some(match ClusterFile::load(&path).map(|file| members.differences(&file)) {
            Ok(found) if found.is_empty() => Probe::Passed(()),
            Ok(found) => Probe::Failed(format!("{} {}", path.display(), found.join(", "))),
            Err(error) => Probe::Unknown(error.to_string()),
        })
    }

    /// Reads the files as they are now, because a thief would get those.
    pub(super) fn edge_file_surplus(&self) -> Option<EdgeFileSurplus> {
        if !self.is_machine_of_edge() {
            return None;
        }

        let id = self.jobs.cluster.id();
        let current = self.config_path();
        let copies = [current.clone(), paths::previous(&current)].into_iter().filter_map(|path| {
            let file = ClusterFile::load(&path).ok()?;
            let sections = file.surplus_for_edge(id);
            let has_secrets = file.has_secret_urls();
            (!sections.is_empty()).then(|| EdgeFileSurplus {
                path: path.display().to_string(),
                sections,
                has_secrets,
            })
        });
        // The first with secrets, or else the first.
        copies.min_by_key(|copy| !copy.has_secrets)
    }

    pub(super) fn possible_secrets_at_edge(&self) -> Vec<String> {
        if !self.is_machine_of_edge() {
            return Vec::new();
        }

        // A reload may have given the edge another key.
        let current = ClusterFile::load(&self.config_path()).ok();
        let files = current.as_ref().unwrap_or(&self.file).possible_secrets_at_edge(self.jobs.cluster.id());
        files.iter().map(|path| path.display().to_string()).collect()
    }

    fn config_path(&self) -> PathBuf {
        std::path::absolute(&self.file.path).unwrap_or_else(|_| self.file.path.clone())
    }

    /// Whether this node is an edge, and nothing else on its machine needs a voter's files.
    fn is_machine_of_edge(&self) -> bool {
        !self.file.nodes[&self.jobs.cluster.id()].role.holds_keys() && !self.file.is_needed_whole()
    }

    /// [`Observer::primaries`], after looking up their host names again.
    pub(super) async fn checked_primaries(&self) -> BTreeMap<String, GeneratedPrimaries> {
        let mut checks = Vec::new();
        for (provider, mut generated) in self.primaries() {
            checks.push(async move {
                if let Some(chosen) = &generated.chosen {
                    generated.chosen_check = Some(chosen.check().await);
                }
                (provider, generated)
            });
        }
        join_all(checks).await.into_iter().collect()
    }

    /// What this node last wrote into the files of each provider.
    fn primaries(&self) -> BTreeMap<String, GeneratedPrimaries> {
        let bytes = fs::read(self.log_dir().join(paths::PRIMARIES)).unwrap_or_default();
        serde_json::from_slice(&bytes).unwrap_or_default()
    }

    /// Only a warning depends on the record, so a failure is only logged.
    pub fn record_primaries(&self, provider: &str, generated: GeneratedPrimaries) {
        let mut all = self.primaries();
        all.insert(provider.to_owned(), generated);

        let path = self.log_dir().join(paths::PRIMARIES);
        if let Err(error) = durable::write(&path, serde_json::to_vec(&all).unwrap_or_default()) {
            tracing::warn!(file = %path.display(), %error, "doctor won't see when the name servers' files are stale");
        }
    }

    fn log_dir(&self) -> PathBuf {
        self.file.node_dir(self.jobs.cluster.id()).join(&self.file.repository.name)
    }
}
