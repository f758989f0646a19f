//! `partitions.toml`: the clusters that one edge process follows. It is an edge of each, with that cluster's own
//! `cluster.toml` and a directory of its own.

use super::{
    ClusterFile, ConfigError, NodeSection,
    parse::{self, Section},
    write::{key, quoted},
};
use crate::{ConfiguredRole, HttpsConfig, config::node_address::is_host};
use std::{
    collections::BTreeSet,
    fmt,
    net::SocketAddr,
    path::{Path, PathBuf},
};

const SECTIONS: &[&str] = &["edge", "partition"];
const EDGE: &[&str] = &["metrics"];
const PARTITION: &[&str] = &["config", "node", "tlds"];
pub const PARTITIONS_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionsFile {
    pub path: PathBuf,
    /// The status port of the whole process.
    pub metrics: Option<SocketAddr>,
    /// In the order of the file, and never empty. The first one's `cluster.toml` configures the public services.
    pub partitions: Vec<PartitionSection>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionSection {
    pub name: String,
    /// The cluster's file, relative to this one.
    pub config: PathBuf,
    /// The edge's number in that cluster.
    pub node: u64,
    /// The edge knows by them which names are this partition's, even before it has its state.
    pub tlds: BTreeSet<String>,
}

impl PartitionsFile {
    /// Reads and checks a file.
    ///
    /// # Errors
    /// The first error, with file, line and key.
    pub fn load(path: &Path) -> Result<PartitionsFile, ConfigError> {
        let text = crate::bounded_read::read_text(path)
            .map_err(|e| ConfigError::new(path, None, "", format!("cannot be read: {e}")))?;
        PartitionsFile::parse(path, &text)
    }

    /// Parses and checks `text` as the contents of `path`.
    ///
    /// # Errors
    /// As [`PartitionsFile::load`].
    pub fn parse(path: &Path, text: &str) -> Result<PartitionsFile, ConfigError> {
        let read = |root: &Section<'_>| {
            let edge = root.optional_section("edge", EDGE)?;
            let metrics = edge.map(|edge| edge.socket_address("metrics")).transpose()?.flatten();
            Ok(PartitionsFile { path: path.to_owned(), metrics, partitions: read_partitions(root)? })
        };
        Ok(parse::read_with(path, text, SECTIONS, read)?.0)
    }

    /// Reads the `cluster.toml` of each partition.
    ///
    /// # Errors
    /// A file can't be used, its node is not an edge, the first one has no public service, or two partitions name the
    /// same node.
    pub fn load_clusters(&self) -> Result<Vec<ClusterFile>, ConfigError> {
        let mut files: Vec<ClusterFile> = Vec::new();
        for PartitionSection { name, config, node, .. } in &self.partitions {
            let error = |key: &str, reason: String| {
                ConfigError::new(&self.path, None, &format!("partition.{name}.{key}"), reason)
            };

            let path = self.path.parent().unwrap_or(Path::new("")).join(config);
            let shown = path.display();
            if !path.exists() {
                return Err(error("config", format!("there is no file {shown}; copy it from the cluster")));
            }

            let file = ClusterFile::load(&path)?;
            if file.nodes.get(node).is_none_or(|section| section.role != ConfiguredRole::Edge) {
                let advice = "`cluster add-node --role edge` adds one";
                return Err(error("node", format!("{shown} has no edge [node.{node}]; {advice}")));
            }
            if files.is_empty() && !file.nodes[node].has_query_service() {
                let advice = "the first partition sets the public addresses, so list the one with them first";
                let reason =
                    format!("[node.{node}] of {shown} has no whois, das, rdap or rdap_https; {advice}");
                return Err(error("config", reason));
            }

            let mut earlier = self.partitions.iter().zip(&files);
            if let Some((other, _)) =
                earlier.find(|(other, its)| its.node_dir(other.node) == file.node_dir(*node))
            {
                let dir = file.node_dir(*node);
                let other = &other.name;
                let advice = "give each cluster its own data_dir";
                return Err(error(
                    "config",
                    format!("{} is also the directory of {other}; {advice}", dir.display()),
                ));
            }

            files.push(file);
        }
        Ok(files)
    }
}

impl NodeSection {
    fn has_query_service(&self) -> bool {
        let at = &self.addresses;
        at.whois.is_some() || at.das.is_some() || at.rdap.is_some() || !self.https.rdap_https.is_empty()
    }

    /// Removes the public services. An edge of several partitions opens them once for all.
    pub fn remove_public_services(&mut self) {
        (self.addresses.whois, self.addresses.das, self.addresses.rdap) = (None, None, None);
        self.https = HttpsConfig::default();
    }
}

fn read_partitions(root: &Section<'_>) -> Result<Vec<PartitionSection>, ConfigError> {
    let mut names: Vec<_> = root.table("partition")?.into_iter().flat_map(|table| table.keys()).collect();
    names.sort_by_key(|name| name.span().start);
    let names: Vec<&str> = names.into_iter().map(|name| &**name.get_ref()).collect();
    if !(1..=PARTITIONS_MAX).contains(&names.len()) {
        return Err(
            root.error("partition", format!("an edge needs 1 to {PARTITIONS_MAX} sections [partition.NAME]"))
        );
    }

    let all = root.section("partition", &names)?;
    let mut partitions = Vec::new();
    for name in names {
        let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if !(1..=32).contains(&name.len()) || !name.bytes().all(is_allowed) {
            return Err(
                all.error(name, "a partition's name has 1 to 32 lower-case letters, digits and hyphens")
            );
        }

        let section = all.section(name, PARTITION)?;
        let partition = PartitionSection {
            name: name.to_owned(),
            config: section.text("config")?.into(),
            node: section.required("node", section.integer_in("node", &(1..=u32::MAX))?)?.into(),
            tlds: read_tlds(&section, &partitions)?,
        };
        partitions.push(partition);
    }
    Ok(partitions)
}

fn read_tlds(section: &Section<'_>, earlier: &[PartitionSection]) -> Result<BTreeSet<String>, ConfigError> {
    let tlds = section.required("tlds", section.texts("tlds")?)?;
    if tlds.is_empty() {
        return Err(section.error("tlds", "list the cluster's TLDs; `namingo-admin tld list` shows them"));
    }
    for tld in &tlds {
        if !is_host(tld) {
            let form = "use lower case and A-labels, without a dot at either end";
            return Err(section.error("tlds", format!("{tld:?} is not a TLD; {form}")));
        }
        if let Some(other) = earlier.iter().find(|other| other.tlds.contains(*tld)) {
            let reason = format!("{tld:?} is also listed for {}; a TLD belongs to one partition", other.name);
            return Err(section.error("tlds", reason));
        }
    }
    Ok(tlds.into_iter().map(str::to_owned).collect())
}

impl fmt::Display for PartitionsFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "# The clusters that one edge follows. Start it with `namingo-node run --partitions FILE`.\n",
        )?;
        if let Some(address) = self.metrics {
            f.write_str("\n[edge]\n")?;
            key(f, "metrics", &quoted(&address.to_string()), "plain HTTP: /metrics, /readyz, /partitions")?;
        }
        for partition in &self.partitions {
            writeln!(f, "\n[partition.{}]", partition.name)?;
            key(f, "config", &quoted(&partition.config.to_string_lossy()), "relative to this file")?;
            key(f, "node", &partition.node.to_string(), "the edge's number in that cluster")?;
            let tlds: Vec<String> = partition.tlds.iter().map(|tld| quoted(tld)).collect();
            key(f, "tlds", &format!("[{}]", tlds.join(", ")), "all TLDs of that cluster")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "[edge]\nmetrics = '127.0.0.1:7099'\n\
        [partition.south]\nconfig = 's.toml'\nnode = 4\ntlds = ['xx']\n\
        [partition.north]\nconfig = 'n.toml'\nnode = 2\ntlds = ['com.xx', 'yy']\n";

    fn parse(text: &str) -> Result<PartitionsFile, ConfigError> {
        PartitionsFile::parse("p.toml".as_ref(), text)
    }

    #[test]
    fn keeps_the_order_of_the_file() {
        let names: Vec<String> = parse(FILE).unwrap().partitions.into_iter().map(|it| it.name).collect();
        assert_eq!(names, ["south", "north"]);
    }

    #[test]
    fn errors_name_line_and_key() {
        for (old, new, expected) in [
            ("'yy'", "'xx'", "p.toml:10: partition.north.tlds: \"xx\" is also listed for south"),
            ("'yy'", "'.yy'", "p.toml:10: partition.north.tlds: \".yy\" is not a TLD"),
            ("['xx']", "[]", "p.toml:6: partition.south.tlds: list the cluster's TLDs"),
            ("node = 4\n", "", "p.toml:3: partition.south.node: missing"),
            (
                "tlds = ['xx']",
                "tld = ['xx']",
                "p.toml:6: partition.south.tld: unknown key; did you mean tlds?",
            ),
            ("north", "'../n'", "p.toml:7: partition.../n: a partition's name has"),
            (FILE, "", "p.toml: partition: an edge needs 1 to 16 sections"),
        ] {
            let error = parse(&FILE.replace(old, new)).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }

    #[test]
    fn a_mutated_file_is_refused_or_round_trips() {
        let mut accepted = 0;
        let mut rng = test_support::Rng::new(test_support::seed());
        for _ in 0..2000 {
            let mut bytes = FILE.as_bytes().to_vec();
            for _ in 0..=rng.index(3) {
                bytes[rng.index(FILE.len())] = FILE.as_bytes()[rng.index(FILE.len())];
            }
            if let Ok(file) = parse(str::from_utf8(&bytes).unwrap()) {
                assert_eq!(parse(&file.to_string()), Ok(file));
                accepted += 1;
            }
        }
        assert!((1..2000).contains(&accepted), "{accepted}");
    }
}
