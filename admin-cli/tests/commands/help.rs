//! How the help is arranged.

use crate::run_cli::output;
use std::path::Path;

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_help_groups_the_commands_and_a_short_one_has_no_connection_options() {
    let help = |line| output(Path::new("/"), &[], line);
    let top = help("--help");
    let others = top.split("\nOther commands:\n").nth(1).unwrap().lines().take_while(|line| !line.is_empty());
    let others: Vec<_> =
        others.filter_map(|line| line.split(' ').nth(2)).filter(|name| !name.is_empty()).collect();
    assert_eq!(others, ["epp", "rst", "manual", "completion"], "give new commands a group in help_groups.rs");

    for line in ["-h", "--help", "doctor --help", "zone provider add --help"] {
        assert!(help(line).contains("--admin-cert-dir <DIR>"), "{line}");
    }
    for line in ["doctor -h", "tld -h", "zone provider add -h"] {
        assert!(!help(line).contains("--admin-cert-dir") && help(line).contains("--json"), "{line}");
    }
}
