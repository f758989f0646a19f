//! Marks a node whose state differs from the cluster's. The node stops, and refuses to start again.

use crate::{data::write_durably, failure::Failure};
use cluster::layout::WITHDRAWN as FILE;
use std::{fs, io, path::Path};

/// Writes the file and returns the error for the operator.
pub fn record(dir: &Path, why: &str) -> Failure {
    let path = dir.join(FILE);
    if let Err(error) = write_durably(dir, &path, &format!("{why}\n")) {
        tracing::error!(path = %path.display(), %error, "the withdrawal could not be noted");
    }
    Failure::at("this node is withdrawn: its state is not the cluster's", why)
}

/// Refuses to start a marked node.
///
/// # Errors
/// The node is marked, or the file can't be read. The message says why and what to do.
pub fn refuse(dir: &Path, id: u64) -> Result<(), Failure> {
    let path = dir.join(FILE);
    match fs::read_to_string(&path) {
        Ok(why) => Err(Failure::at(
            path.display(),
            format!(
                "{}; it serves nobody before its state is replaced: keep the directory for inspection, and if \
                 its cluster still runs, use `namingo-admin cluster replace-node {id}`",
                why.trim()
            ),
        )),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(e) => {
            Err(Failure::at(path.display(), format!("whether this node is withdrawn can't be read: {e}")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_withdrawn_node_does_not_start() {
        let dir = std::env::temp_dir().join(format!("namingo-withdrawal-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        assert!(refuse(&dir, 2).is_ok());
        assert!(record(&dir, "after entry 7 its digest is 00").to_string().contains("entry 7"));
        let message = refuse(&dir, 2).unwrap_err().to_string();
        assert!(message.contains("entry 7") && message.lines().count() == 1, "{message}");
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1, "nothing beside it is left");
        fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn where_it_can_not_be_read_whether_a_node_is_withdrawn_it_does_not_start() {
        let dir = std::env::temp_dir().join(format!("namingo-withdrawal-unread-{}", std::process::id()));
        fs::create_dir_all(dir.join(FILE)).unwrap();
        let message = refuse(&dir, 2).unwrap_err().to_string();
        assert!(message.contains("can't be read") && message.lines().count() == 1, "{message}");
        fs::remove_dir_all(&dir).unwrap();
    }
}
