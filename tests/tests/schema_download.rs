//! Runs `tests/scripts/download-schemas` against a local copy of the schemas.

use std::{fs, path::Path, process::Command};
use test_support::files_below;

fn download(source: &Path, target: &Path) -> bool {
    let mut script = Command::new(tests::package_dir().join("scripts/download-schemas"));
    script.arg(format!("file://{}", source.display())).arg(target).status().unwrap().success()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn schemas_are_installed_whole_and_unchanged_or_not_at_all() {
    let Some(source) = test_support::schema_path("epp") else { return };
    if Command::new("curl").arg("--version").output().is_err() {
        return test_support::not_installed("curl");
    }
    let folder = tempfile::tempdir().unwrap();
    let copy = folder.path().join("copy");
    let driver = fs::read_to_string(test_support::data("xsd/driver.xsd")).unwrap();
    for _ in 0..2 {
        assert!(download(&source, &copy));
        assert_eq!(files_below(&copy).len(), driver.matches("<import").count());
    }

    let refused = folder.path().join("refused");
    fs::write(copy.join("host-1.0.xsd"), "changed").unwrap();
    assert!(!download(&copy, &refused));
    fs::remove_file(copy.join("host-1.0.xsd")).unwrap();
    assert!(!download(&copy, &refused));
    assert!(!refused.exists());
}
