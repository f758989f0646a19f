//! Finds the files that tests read. What others wrote is not part of the project: data is in a folder `shared` beside
//! it, and `tests/install` installs the programs.
//!
//! What is missing is reported in a line that begins with `SKIPPED:`. `tests/run` lists these lines at its end.

use std::{
    env,
    path::{Path, PathBuf},
};

/// The file or folder at `path` in `../shared`. `None`: it is missing, and the skip has been reported.
pub fn shared(path: &str) -> Option<PathBuf> {
    let found = workspace().join("../shared").join(path);
    if !found.exists() {
        println!("SKIPPED: ../shared/{path} is missing");
        return None;
    }
    Some(found)
}

/// One of our own files or folders, at `path` in `tests/data`.
pub fn data(path: &str) -> PathBuf {
    workspace().join("tests/data").join(path)
}

/// Reports that a test lacks something that `tests/install` installs. In CI, `tests/run` then fails.
pub fn not_installed(program: &str) {
    println!("SKIPPED: {program} is not installed; run tests/install");
}

/// Where `tests/install` puts a file that it only unpacks.
pub fn unpacked(path: &str) -> PathBuf {
    workspace().join("tests/.programs").join(path)
}

/// Searches upwards, because a count of `..` would be wrong after a move, and tests would skip themselves.
pub(crate) fn workspace() -> PathBuf {
    // Test runners set the variable at run time too, which is right even if another checkout built the test.
    let package = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    let root = Path::new(&package).ancestors().find(|folder| folder.join("Cargo.lock").is_file());
    root.expect("a folder above this package has Cargo.lock").to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A wrong path would make all tests with outside data skip themselves.
    #[test]
    fn outside_data_is_found_beside_the_project() {
        let beside = Path::new("../../../shared/xsd").canonicalize().ok();
        assert_eq!(shared("xsd").map(|path| path.canonicalize().unwrap()), beside);
    }
}
