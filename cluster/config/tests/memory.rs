//! Tests how `memory_mib` is divided.

use config::ClusterFile;
use std::path::Path;

const EDGE: &str = "role = 'edge'\nwhois = '192.0.2.2:43'\ndas = '192.0.2.2:44'\nrdap = '192.0.2.2:80'";
const VOTER: &str = "role = 'voter'\nepp = '192.0.2.2:700'\npanel = '192.0.2.2:7070'\nrdap = '192.0.2.2:80'";

/// The keys are those of node 2.
fn parse(keys: &str) -> Result<ClusterFile, config::ConfigError> {
    let text = format!(
        "[cluster]\nname = 'example'\ndata_dir = 'data'\n[repository]\nname = 'main'\nroid_suffix = 'X'\n\
         [node.1]\nrole = 'voter'\nraft = '192.0.2.1:7001'\nadmin = '192.0.2.1:7091'\n\
         [node.2]\nraft = '192.0.2.2:7001'\nadmin = '192.0.2.2:7091'\n{keys}\n"
    );
    ClusterFile::parse(Path::new("cluster.toml"), &text)
}

#[test]
fn without_the_key_or_with_enough_memory_the_settings_of_the_file_apply() {
    let plain = parse(VOTER).unwrap();
    let budget = plain.memory_budget(2);
    assert_eq!((budget.page_cache, budget.fingerprints, budget.memtable), (1 << 30, 256 << 20, 128 << 20));
    assert_eq!(budget.limits, plain.limits);

    let large = parse(&format!("{VOTER}\nmemory_mib = {}", plain.memory_needed_mib(2))).unwrap();
    assert_eq!(large.memory_budget(2), budget);
}

#[test]
fn the_parts_fit_the_figure_and_use_it() {
    for (role, range) in [(EDGE, 128..2600), (VOTER, 256..3800)] {
        for memory_mib in range.step_by(37) {
            let file = parse(&format!("{role}\nmemory_mib = {memory_mib}")).unwrap();
            let needed = file.memory_needed_mib(2);
            assert!((memory_mib - 2..=memory_mib).contains(&needed), "{needed} of {memory_mib}");
            assert_eq!(file.memory_budget(1), parse(role).unwrap().memory_budget(1), "it is for one node");
        }
    }
}

#[test]
fn the_ring_of_a_voter_counts_and_shrinks_with_the_rest() {
    let file = parse(EDGE).unwrap();
    assert_eq!([1, 2].map(|node| file.memory_budget(node).ring), [64 << 20, 0]);
    // Node 1 has no public port. The other parts take 3,664 MiB.
    assert_eq!(file.memory_needed_mib(1), 3_664 + 64);

    let small = parse(&format!("{VOTER}\nmemory_mib = 256")).unwrap().memory_budget(2);
    assert!((1 << 20..8 << 20).contains(&small.ring), "{small:?}");
}

#[test]
fn an_edge_of_512_mib_has_fingerprints_for_five_million_names() {
    let budget = parse(&format!("{EDGE}\nmemory_mib = 512")).unwrap().memory_budget(2);
    assert!(budget.fingerprints > 5_000_000 * 9, "{budget:?}");
    assert!((300..2000).contains(&budget.limits.rdap.connections), "{budget:?}");
}

#[test]
fn an_edge_of_128_mib_has_fingerprints_for_half_a_million_names() {
    let budget = parse(&format!("{EDGE}\nmemory_mib = 128")).unwrap().memory_budget(2);
    assert!(budget.fingerprints > 500_000 * 9 && budget.limits.rdap.connections > 100, "{budget:?}");

    let error = parse(&format!("{VOTER}\nmemory_mib = 128")).unwrap_err().to_string();
    assert!(error.contains("256"), "{error}");
}

#[test]
fn a_low_limit_for_one_client_stays() {
    let file = parse(&format!("{VOTER}\nmemory_mib = 256\n[limits.epp]\nconnections_per_source = 10"));
    assert_eq!(file.unwrap().memory_budget(2).limits.epp.service.connections_per_source, 10);
}

#[test]
fn only_a_machine_that_is_too_small_gets_a_figure() {
    let file = parse(EDGE).unwrap();
    let figures = [8192, 1024, 100].map(|machine_mib| file.memory_mib_for(2, machine_mib));
    assert_eq!(figures, [None, Some(768), Some(128)]);
    assert_eq!(parse(&format!("{EDGE}\nmemory_mib = 900")).unwrap().memory_mib_for(2, 1024), None);

    let error = parse(&format!("{EDGE}\nmemory_mib = 100")).unwrap_err().to_string();
    assert!(error.contains("node.2.memory_mib") && error.contains("128"), "{error}");
}
