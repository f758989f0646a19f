//! Where commands look for `cluster.toml`.

use crate::run_cli::output;
use std::fs;

#[test]
#[ignore = "slow: run with tests/run --all"]
fn all_commands_find_the_cluster_file_in_the_same_places() {
    let dir = tempfile::tempdir().unwrap();
    for folder in ["demo", "data/dev"] {
        fs::create_dir_all(dir.path().join(folder)).unwrap();
        fs::write(dir.path().join(folder).join("cluster.toml"), "an error that names the file").unwrap();
    }
    // the example of the source directory, whose cluster was never created
    fs::copy(concat!(env!("CARGO_MANIFEST_DIR"), "/../cluster.toml"), dir.path().join("cluster.toml"))
        .unwrap();

    let mut wrong = Vec::new();
    for command in [
        "backup list",
        "backup verify",
        "backup prune --keep-days 1",
        "cluster add-node --role edge --raft 127.0.0.1:1 --admin 127.0.0.1:2",
        "cluster replace-node 1",
        "cluster renew-certificate 1",
        "user certificate issue operator",
        "epp --as alpha check a.example",
    ] {
        for (flags, variables, file) in [
            ("--data-dir demo", &[][..], "demo/cluster.toml:1"),
            ("", &[("NAMINGO_DATA_DIR", "demo")], "demo/cluster.toml:1"),
            ("", &[("NAMINGO_CONFIG", "demo/cluster.toml")], "demo/cluster.toml:1"),
            ("", &[], "data/dev/cluster.toml:1"),
        ] {
            let text = output(dir.path(), variables, &format!("{flags} {command}"));
            if !text.contains(file) {
                wrong.push(format!("{variables:?} {flags} {command}: {text}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.concat());
}
