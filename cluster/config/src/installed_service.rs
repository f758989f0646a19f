//! Which files the package's service uses. A running node says so itself, in a file beside its shared socket. For one
//! that is stopped, they follow from the service's settings.

use crate::{
    ClusterFile, InitError,
    bootstrap::staging_dir::{PUBLIC, replace_file},
    bounded_read::read_text,
    environment, paths,
};
use serde::{Deserialize, Serialize};
use std::{
    fs,
    os::unix::{fs::PermissionsExt, net::UnixStream},
    path::{self, Path, PathBuf},
};

/// The variables of the service. The file is optional.
const SETTINGS: &str = "/etc/default/namingo";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstalledService {
    /// The cluster's file.
    pub config: PathBuf,
    /// `None` if the service is stopped and its file can't be read.
    pub data_dir: Option<PathBuf>,
    /// `None` if the service is stopped and this user finds no directory for it.
    pub node: Option<u64>,
}

impl InstalledService {
    /// `None` if this machine has no configured service, or one that follows several clusters.
    pub fn find() -> Option<InstalledService> {
        InstalledService::running_in(&environment::installed(environment::INSTALLED_SOCKET_DIR))
            .or_else(InstalledService::from_settings)
    }

    /// The first node that listens in this `--socket-dir`.
    pub fn running_in(socket_dir: &Path) -> Option<InstalledService> {
        let mut nodes = paths::node_numbers(socket_dir, ".sock").into_iter();
        let node = nodes.find(|id| is_listening(&paths::shared_socket(socket_dir, *id)))?;
        let text = read_text(&paths::service_record(socket_dir, node)).ok()?;
        toml::from_str(&text).ok()
    }

    fn from_settings() -> Option<InstalledService> {
        let settings = read_text(&environment::installed(SETTINGS)).unwrap_or_default();
        if setting(&settings, environment::PARTITIONS).is_some() {
            return None;
        }
        let config = match setting(&settings, environment::CONFIG) {
            // The service's working directory is the root.
            Some(named) => Path::new("/").join(named),
            None => Some(environment::installed(environment::INSTALLED_CONFIG)).filter(|it| it.exists())?,
        };

        let file = ClusterFile::load(&config).ok();
        let named = setting(&settings, environment::NODE).and_then(|text| text.parse().ok());
        let node = file
            .as_ref()
            .and_then(|file| file.choose_node(named).ok().filter(|id| file.node_dir(*id).exists()));
        Some(InstalledService { config, data_dir: file.map(|file| file.data_dir()), node })
    }

    /// Tells the commands of all users which files a node runs with.
    ///
    /// # Errors
    /// The directory can't be written.
    pub fn announce(socket_dir: &Path, file: &ClusterFile, node: u64) -> Result<(), InitError> {
        let absolute = |it: &Path| path::absolute(it).map_err(|e| InitError::io(it, e));
        let service = InstalledService {
            config: absolute(&file.path)?,
            data_dir: Some(absolute(&file.data_dir())?),
            node: Some(node),
        };

        let record = paths::service_record(socket_dir, node);
        let text = toml::to_string(&service).map_err(|e| InitError::io(&record, std::io::Error::other(e)))?;
        replace_file(&record, text.as_bytes(), PUBLIC)?;
        // The service's umask would hide it.
        fs::set_permissions(&record, fs::Permissions::from_mode(PUBLIC))
            .map_err(|e| InitError::io(&record, e))
    }

    /// The directory of its node.
    pub fn node_dir(&self) -> Option<PathBuf> {
        Some(paths::node_dir(self.data_dir.as_deref()?, self.node?))
    }

    pub fn uses_data_dir(&self, dir: &Path) -> bool {
        self.data_dir.as_deref().is_some_and(|own| is_same(own, dir))
    }

    /// A sentence that names both files, if the service reads another one than `config`.
    pub fn config_note(&self, config: &Path) -> Option<String> {
        (!is_same(&self.config, config)).then(|| note(config, &self.config))
    }

    /// The same for a data directory.
    pub fn data_dir_note(&self, dir: &Path) -> Option<String> {
        self.data_dir.as_deref().filter(|own| !is_same(own, dir)).map(|own| note(dir, own))
    }
}

/// A node that was killed leaves its socket behind, so the file alone proves nothing.
pub fn is_listening(socket: &Path) -> bool {
    UnixStream::connect(socket).is_ok()
}

fn note(used: &Path, of_service: &Path) -> String {
    let used = path::absolute(used).unwrap_or_else(|_| used.to_owned());
    format!("this command uses {}, but the service uses {}", used.display(), of_service.display())
}

fn is_same(one: &Path, other: &Path) -> bool {
    one == other || one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}

/// The last value of a variable in a file for systemd's `EnvironmentFile=`.
fn setting<'a>(settings: &'a str, variable: &str) -> Option<&'a str> {
    let (_, value) = settings
        .lines()
        .filter_map(|line| line.split_once('='))
        .rfind(|(name, _)| name.trim() == variable)?;
    Some(value.trim().trim_matches(['"', '\''])).filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_assignment_counts() {
        let settings = "A=1\n A = \"two words\"\n#A=3\nAB=4\nB=5\nB=\n";
        assert_eq!(["A", "B", "C"].map(|name| setting(settings, name)), [Some("two words"), None, None]);
    }
}
