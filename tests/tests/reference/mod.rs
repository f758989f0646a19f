//! Generates the tables of `docs/reference/` from the code, and fails if a page differs. `UPDATE_GOLDEN=1` rewrites the
//! pages.
//!
//! Text above [`MARKER`] is written by hand. So are the explanations in some tables: a row keeps them, and a new key
//! fails the test until it has one.

mod admin_api;
mod cli;
mod cluster_toml;
mod credentials;
mod limits;
mod metrics;
mod permissions;
mod policy;
mod refusals;
mod registrar_api;
mod sqlite;

use std::{
    fs,
    path::{Path, PathBuf},
};

const MARKER: &str = "<!-- The rest is generated: UPDATE_GOLDEN=1 tests/run --test system reference:: -->\n";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace")
}

struct Page {
    path: PathBuf,
    text: String,
}

impl Page {
    fn read(name: &str) -> Page {
        let path = root().join("docs/reference").join(name);
        Page { text: fs::read_to_string(&path).expect(name), path }
    }

    /// The cells of the row for a key, after the key itself.
    fn row(&self, key: &str) -> Option<Vec<&str>> {
        let start = format!("| `{key}` |");
        let rest = self.text.lines().find_map(|line| line.strip_prefix(&start))?;
        Some(rest.strip_suffix('|')?.split('|').map(str::trim).collect())
    }

    /// The last cell of the row for a key.
    fn explanation(&self, key: &str) -> &str {
        let found = self.row(key).and_then(|mut cells| cells.pop()).filter(|cell| !cell.is_empty());
        found.unwrap_or_else(|| panic!("{}: add a row that explains `{key}`", self.path.display()))
    }

    fn assert_current(&self, generated: &str) {
        let (introduction, _) = self.text.split_once(MARKER).expect("the marker");
        test_support::assert_golden(&self.path, &format!("{introduction}{MARKER}{generated}"));
    }
}

/// A Markdown table after an empty line.
fn table<const N: usize>(header: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let line = |cells: [String; N]| {
        format!("| {} |\n", cells.map(|cell| cell.replace('|', "\\|").replace('\n', " ")).join(" | "))
    };
    let rows: String = rows.into_iter().map(line).collect();
    format!("\n{}|{}\n{rows}", line(header.map(str::to_owned)), "---|".repeat(N))
}

fn code(text: impl std::fmt::Display) -> String {
    format!("`{text}`")
}
