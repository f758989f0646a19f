//! Tests the `NAMINGO_` variables, and the list of roles in the help.

use crate::{run_cli::RunOutput, support::Node};
use registry::auth::Role;
use std::process::Command;

async fn run(variables: &[(&str, &str)], arguments: &str) -> RunOutput {
    let mut command = Command::new(env!("CARGO_BIN_EXE_namingo-admin"));
    command.current_dir("/").env_clear().envs(variables.iter().copied()).args(arguments.split(' '));
    tokio::task::spawn_blocking(move || command.output().unwrap().into()).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: run with tests/run --all"]
async fn variables_choose_the_node_and_flags_win() {
    let node = Node::start().await;
    let empty = tempfile::tempdir().unwrap();
    let dir = node.data_dir().to_str().unwrap();
    let empty = empty.path().to_str().unwrap();
    let config = format!("{empty}/other.toml");
    let text = format!(
        "[cluster]\nname = \"x\"\ndata_dir = \"{dir}\"\n[repository]\nname = \"main\"\nroid_suffix = \"X\"\n\
         [node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:7001\"\nadmin = \"127.0.0.1:7091\"\n"
    );
    std::fs::write(&config, text).unwrap();
    let data_dir = ("NAMINGO_DATA_DIR", dir);
    let list = "tld list";
    // Without a certificate in this directory, no connection is made.
    let remote =
        [("NAMINGO_ENDPOINT", "https://127.0.0.1:7091"), ("NAMINGO_ADMIN_CERT_DIR", empty), data_dir];
    let local = format!("--data-dir {dir} {list}");
    let certificate = format!("{empty}/admin.");
    for (variables, arguments, status, error) in [
        (&[data_dir][..], list, 0, ""),
        (&[("NAMINGO_CONFIG", config.as_str())][..], list, 0, ""),
        (&[("NAMINGO_CONFIG", config.as_str())][..], "backup list", 2, "other.toml has no [backup]"),
        (&[("NAMINGO_DATA_DIR", empty)][..], list, 3, empty),
        (&[("NAMINGO_DATA_DIR", empty)][..], local.as_str(), 0, ""),
        (&[data_dir, ("NAMINGO_NODE", "7")][..], list, 3, "node-7/admin.sock"),
        (&[data_dir, ("NAMINGO_NODE", "7")][..], "--node 1 tld list", 0, ""),
        (&[data_dir, ("NAMINGO_NODE", "")][..], list, 0, ""),
        (&[data_dir, ("NAMINGO_NODE", "one")][..], list, 2, "NAMINGO_NODE is \"one\""),
        (&[data_dir, ("NAMINGO_SOCKET_DIR", empty)][..], list, 3, "node-1.sock"),
        (&remote[..], list, 2, certificate.as_str()),
        (&remote[..], "--node 1 tld list", 0, ""),
        (&remote[..], local.as_str(), 0, ""),
    ] {
        let output = run(variables, arguments).await;
        assert!(
            output.status == status && output.err.contains(error),
            "{variables:?} {arguments}: {}",
            output.err
        );
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_help_names_the_variables_and_every_role() {
    let help = run(&[], "cluster replace-node --help").await.out;
    for variable in ["CONFIG", "DATA_DIR", "NODE", "SOCKET_DIR", "ENDPOINT", "ADMIN_CERT_DIR"] {
        assert!(help.contains(&format!("NAMINGO_{variable}]")), "{variable} in {help}");
    }
    let help = run(&[], "user add --help").await.out;
    let (_, roles) = help.split_once("Roles of the registry's staff").unwrap();
    assert!(Role::ALL.iter().all(|role| roles.contains(role.as_str())) && roles.contains("desk"), "{help}");
}
