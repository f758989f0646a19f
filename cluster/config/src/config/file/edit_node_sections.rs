//! Changes the `[node.N]` sections of a file as text, so that the operator's comments and layout stay.

use crate::InitError;
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// The number in a line such as `[node.2] # ours`, and the rest of the line.
fn heading(line: &str) -> Option<(u64, &str)> {
    let (name, rest) = line.trim_start().strip_prefix('[')?.split_once(']')?;
    Some((name.trim().strip_prefix("node.")?.parse().ok()?, rest))
}

/// Changes the node numbers in the section headings.
pub(crate) fn renumbered(text: &str, numbers: &BTreeMap<u64, u64>) -> String {
    let changed = |line: &str| {
        let (old, rest) = heading(line)?;
        Some(format!("[node.{}]{rest}", numbers.get(&old)?))
    };
    text.split_inclusive('\n').map(|line| changed(line).unwrap_or_else(|| line.to_owned())).collect()
}

/// Drops the sections of these nodes. Comments after a section's last key stay: they may belong to the next one.
pub(crate) fn without_sections(text: &str, nodes: &[u64]) -> String {
    let mut out = String::new();
    let mut comments = String::new();
    let mut drops = false;
    for line in text.split_inclusive('\n') {
        let start = line.trim_start();
        if start.starts_with('[') {
            out += &std::mem::take(&mut comments);
            drops = heading(line).is_some_and(|(id, _)| nodes.contains(&id));
        }
        if !drops {
            out += line;
        } else if start.is_empty() || start.starts_with('#') {
            comments += line;
        } else {
            comments.clear();
        }
    }
    out + &comments
}

/// A new version of a file. Dropping it leaves the file as it was.
pub(crate) struct FileDraft {
    draft: durable::Draft,
    path: PathBuf,
}

impl FileDraft {
    /// The new version keeps the file's mode and owner. A symbolic link is followed.
    pub fn write(path: &Path, text: &str) -> Result<FileDraft, InitError> {
        let draft = durable::Draft::new(path, text).map_err(|e| InitError::io(path, e))?;
        Ok(FileDraft { draft, path: path.to_owned() })
    }

    pub fn commit(self) -> Result<(), InitError> {
        self.draft.commit().map_err(|e| InitError::io(&self.path, e))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_headings_of_nodes_get_new_numbers() {
        let text = "# [node.1]\n[node.1] # ours\nraft = \"1\"\n\n[node.2]\n[node.9]";
        let numbers = BTreeMap::from([(1, 2), (2, 3)]);
        let expected = "# [node.1]\n[node.2] # ours\nraft = \"1\"\n\n[node.3]\n[node.9]";
        assert_eq!(renumbered(text, &numbers), expected);
    }

    #[test]
    fn removing_a_section_keeps_the_next_comment() {
        let text = "[node.1]\na = 1\n[node.2]\n# why\na = 2\n\n# next\n[node.3]\na = 3\n[node.4]\na = 4";
        assert_eq!(without_sections(text, &[2, 4]), "[node.1]\na = 1\n\n# next\n[node.3]\na = 3\n");
    }
}
