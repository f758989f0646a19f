//! Finds XML schemas for `xmllint`. It takes one schema, so a driver in `tests/data/xsd` imports all that belong
//! together. The drivers are ours; what they import is outside data.
//!
//! `None` means that a schema or the program is missing, and that the skip has been reported.

use crate::test_files::{data, not_installed, unpacked, workspace};
use std::{
    env, fs,
    path::PathBuf,
    process::{self, Command},
    thread,
};

/// EPP and its extensions.
pub fn epp_schema() -> Option<PathBuf> {
    resolve_driver("driver.xsd")
}

/// Deposits in XML, and their reports.
pub fn escrow_schema() -> Option<PathBuf> {
    resolve_driver("driver-rde.xsd")
}

/// Deposits in XML and CSV.
pub fn csv_escrow_schema() -> Option<PathBuf> {
    resolve_driver("driver-csv.xsd")
}

/// Looks for a path such as `epp/host-1.0.xsd` in `NAMINGO_XSD`, in `../shared/xsd`, and among the downloads.
pub fn schema_path(path: &str) -> Option<PathBuf> {
    let named = env::var_os("NAMINGO_XSD").map(PathBuf::from);
    if let Some(named) = &named {
        assert!(named.is_dir(), "NAMINGO_XSD is set, but {} is no folder", named.display());
    }

    let mut folders = named.into_iter().chain([workspace().join("../shared/xsd"), unpacked("xsd")]);
    let found = folders.find_map(|folder| folder.join(path).canonicalize().ok());
    if found.is_none() {
        let advice = if path.starts_with("epp") { "; run tests/scripts/download-schemas" } else { "" };
        println!("SKIPPED: ../shared/xsd/{path} is missing{advice}");
    }
    found
}

/// Writes a copy of a driver whose imports have absolute paths.
fn resolve_driver(name: &str) -> Option<PathBuf> {
    if Command::new("xmllint").arg("--version").output().is_err() {
        not_installed("xmllint");
        return None;
    }

    let driver = fs::read_to_string(data("xsd").join(name)).expect("a driver");
    let mut resolved = driver.clone();
    for import in driver.split("schemaLocation=\"").skip(1) {
        let (location, _) = import.split_once('"').expect("a closing quote");
        let uri = schema_path(location)?.display().to_string().replace(' ', "%20");
        resolved = resolved.replace(location, &uri);
    }

    // Other tests read the file meanwhile, so it is replaced in one step.
    let folder = workspace().join("target/xsd");
    let draft = folder.join(format!("{}-{:?}", process::id(), thread::current().id()));
    let path = folder.join(name);
    fs::create_dir_all(&folder).expect("a folder in target");
    fs::write(&draft, resolved).expect("a file in target");
    fs::rename(draft, &path).expect("a file in target");
    Some(path)
}
