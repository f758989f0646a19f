//! Tests the size limits of files.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use std::{fs, os::unix::fs::PermissionsExt};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_huge_file_is_refused_with_its_name_and_the_limit() {
    let node = Node::start().await;
    let big = node.data_dir().join("big");
    fs::File::create(&big).unwrap().set_len(4 << 30).unwrap();
    fs::set_permissions(&big, fs::Permissions::from_mode(0o600)).unwrap();
    fs::write(node.data_dir().join("new.toml"), "zone = \"shop\"\npremium = \"big\"\n").unwrap();
    for (command, expected) in [
        ("registrar update alpha --add-certificate big", "big: the file is larger than the limit of 1 MiB"),
        ("registrar update alpha --add-certificate /dev/zero", "larger than the limit of 1 MiB"),
        (
            "registrar create alpha --name A --certificate big",
            "big: the file is larger than the limit of 1 MiB",
        ),
        ("tld reserve example --file big", "big: the file is larger than the limit of 64 MiB"),
        ("billing pay --file big", "big: the file is larger than the limit of 64 MiB"),
        ("billing adjust --reason x --file big", "big: the file is larger than the limit of 64 MiB"),
        ("tld plan big", "big: the file is larger than the limit of 1 MiB"),
        ("branding set --logo big", "big: the file is larger than the limit of 64 KiB"),
        ("tld plan new.toml", "big: the file is larger than the limit of 128 MiB"),
        ("cluster init --config big", "longer than 1 MiB"),
        ("cluster init --config /dev/zero", "longer than 1 MiB"),
    ] {
        let output = run_on(&node, &command.split(' ').collect::<Vec<_>>()).await;
        assert!(output.status != 0 && output.err.contains(expected), "{command}: {}", output.err);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_help_states_the_limits() {
    let node = Node::start().await;
    for (command, limits) in [
        (&["--help"][..], &["64 MiB", "1 MiB", "docs/reference/limits.md"][..]),
        (&["tld", "plan", "--help"], &["2,000,000", "128 MiB"]),
        (&["billing", "adjust", "--help"], &["1,000"]),
        (&["disclosure", "--help"], &["10 requests an hour", "256 KiB"]),
    ] {
        let help = run_ok(&node, command).await.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(limits.iter().all(|limit| help.contains(limit)), "{limits:?} in {help}");
    }
}
