//! Golden files hold the output that a test expects. `UPDATE_GOLDEN=1` rewrites them.

use std::{env, fs, path::Path};

/// Writes `text` to the file if `UPDATE_GOLDEN` is set. Returns whether it did.
pub fn update_golden(path: &Path, text: &str) -> bool {
    let is_wanted = env::var_os("UPDATE_GOLDEN").is_some();
    if is_wanted {
        fs::write(path, text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }
    is_wanted
}

/// Whether a test may write the files of a release. Otherwise it has been skipped, so `--include-ignored` changes no file.
pub fn is_recording_release() -> bool {
    let is_wanted = env::var_os("NAMINGO_RECORD_RELEASE").is_some();
    if !is_wanted {
        println!("SKIPPED: only tests/scripts/record-release writes the files of a release");
    }
    is_wanted
}

/// Asserts that the file holds exactly `text`. The failure shows the first line that differs.
#[track_caller]
pub fn assert_golden(path: &Path, text: &str) {
    update_golden(path, text);
    let stored = fs::read_to_string(path).unwrap_or_default();
    if stored == text {
        return;
    }

    let pairs = stored.split('\n').zip(text.split('\n'));
    let equal_lines = pairs.take_while(|(old, new)| old == new).count();
    panic!(
        "{}:{} differs. If the change is right, run this test with UPDATE_GOLDEN=1.\nfile: {:?}\ntest: {:?}",
        path.display(),
        equal_lines + 1,
        stored.split('\n').nth(equal_lines),
        text.split('\n').nth(equal_lines),
    );
}
