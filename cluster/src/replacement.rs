//! The files of `cluster replace-node`: a bundle for the new node, which takes over the old node's section.
//!
//! The bundle is delivered first, and names the node that it replaces. The section gets its new number last. So a run
//! that was interrupted can tell how far it came.

use crate::{
    Address, Admission, AdmissionError, BundleError, ClusterFile, ConfigError, Founding, InitError,
    SealingKeys,
    admission::{authority, keys_here},
    file::edit::{Draft, renumbered},
    layout, load_keys,
    workshop::{PUBLIC, Workshop, put, sync},
};
use std::{collections::BTreeMap, fs, path::Path};

/// A replacement that only lacks the number of the new node.
pub struct Replacement {
    old: u64,
    admission: Admission,
}

impl Replacement {
    /// Completes a replacement of `old` whose bundle exists. Returns the new node's number, or `None` if there is no
    /// such bundle. With `is_dry_run`, nothing is changed.
    ///
    /// # Errors
    /// The file can't be changed.
    pub fn resume(file: &ClusterFile, old: u64, is_dry_run: bool) -> Result<Option<u64>, AdmissionError> {
        let cluster_of =
            |dir: &Path| Founding::load(&dir.join(layout::FOUNDING)).ok().map(|of| of.cluster_id);
        let cluster = cluster_of(&layout::ca_dir(&file.data_dir()));
        let successor = |dir: &Path| {
            let replaces = crate::small_file::text(&dir.join(layout::REPLACES)).ok()?;
            let id: u64 = dir.file_name()?.to_str()?.strip_prefix("node-")?.parse().ok()?;
            (replaces.trim() == old.to_string() && cluster_of(dir) == cluster).then_some(id)
        };
        let mut entries = fs::read_dir(file.data_dir()).into_iter().flatten().flatten();
        let Some(new) = entries.find_map(|entry| successor(&entry.path())) else { return Ok(None) };
        if file.nodes.contains_key(&old) {
            let draft = handed_over(file, old, new)?;
            if !is_dry_run {
                draft.commit()?;
            }
        }
        Ok(Some(new))
    }

    /// Reads what the new bundle needs, and checks that everything can be written. `keys` is a file that `keys export`
    /// wrote. It may come from before a restore, so the caller compares [`Replacement::keys`] with the cluster's.
    ///
    /// # Errors
    /// The file has no such node, a file is missing here, or a directory can't be written.
    pub fn prepare(file: &ClusterFile, old: u64, keys: Option<&Path>) -> Result<Replacement, AdmissionError> {
        let Some(section) = file.nodes.get(&old).cloned() else {
            let known: Vec<String> = file.nodes.keys().map(u64::to_string).collect();
            let why = format!("there is no [node.{old}]; known are {}", known.join(", "));
            return Err(BundleError::new(&file.path, why).into());
        };
        let ca = layout::ca_dir(&file.data_dir());
        if !ca.try_exists().unwrap_or(true) {
            let why = "is missing; run this on the machine with the certificate authority, or copy it here";
            return Err(BundleError::new(&ca, why).into());
        }
        let (founding, authority) = authority(file)?;
        let keys = match (section.role.holds_keys(), keys) {
            (false, _) => SealingKeys::default(),
            (true, Some(exported)) => load_keys(exported)?,
            (true, None) => keys_here(file, &founding)?,
        };
        let admission =
            Admission { file: file.clone(), text: String::new(), founding, authority, keys, section };
        let replacement = Replacement { old, admission };
        let provisional = replacement.highest() + 1;
        replacement.stage(provisional, BTreeMap::new())?;
        Ok(replacement)
    }

    pub fn cluster_id(&self) -> &str {
        self.admission.cluster_id()
    }

    /// The highest node number in the local files.
    pub fn highest(&self) -> u64 {
        let entries = fs::read_dir(self.admission.data_dir()).into_iter().flatten().flatten();
        let numbers =
            entries.filter_map(|entry| entry.file_name().to_str()?.strip_prefix("node-")?.parse().ok());
        numbers.fold(self.admission.highest(), u64::max)
    }

    /// The keys that the new node gets.
    pub fn keys(&self) -> &SealingKeys {
        &self.admission.keys
    }

    /// Creates the bundle of node `new`, and gives it the old node's section.
    ///
    /// # Errors
    /// The files can't be written.
    pub fn complete(self, new: u64, contacts: BTreeMap<u64, Address>) -> Result<(), AdmissionError> {
        let (work, draft) = self.stage(new, contacts)?;
        work.deliver(&[format!("node-{new}")])?;
        Ok(draft.commit()?)
    }

    fn stage(&self, new: u64, contacts: BTreeMap<u64, Address>) -> Result<(Workshop, Draft), AdmissionError> {
        let file = &self.admission.file;
        let work = Workshop::open(&file.data_dir(), &format!("replace-{}", self.old))?;
        self.admission.fill(work.dir(), new, contacts)?;
        let dir = layout::node_dir(work.dir(), new);
        put(&dir.join(layout::REPLACES), format!("{}\n", self.old).as_bytes(), PUBLIC)?;
        sync(&dir)?;
        Ok((work, handed_over(file, self.old, new)?))
    }
}

/// Drafts the file in which the section of `old` belongs to `new`.
fn handed_over(file: &ClusterFile, old: u64, new: u64) -> Result<Draft, AdmissionError> {
    let text = crate::small_file::text(&file.path).map_err(|e| InitError::io(&file.path, e))?;
    let text = renumbered(&text, &BTreeMap::from([(old, new)]));
    if ClusterFile::parse(&file.path, &text)?.nodes.get(&new) != file.nodes.get(&old) {
        let why = format!("the node needs a section of its own that begins with the line [node.{old}]");
        return Err(ConfigError::new(&file.path, None, "node", why).into());
    }
    Ok(Draft::write(&file.path, &text)?)
}
