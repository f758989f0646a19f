//! Registries that were restored from a backup and then grown. Their log indexes have 14 digits.

use super::{THIS_RELEASE, TestCluster, program};
use crate::{
    admin_cli::{admin, admin_args},
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
};
use std::{fs, path::PathBuf};

/// Runs a scenario on a new registry, on a restored one, and on one that the last release has restored. In each, all
/// nodes are ready and run today's programs, and none of them was started by `dev`.
pub fn on_new_and_restored(voters: u64, scenario: impl Fn(TestCluster)) {
    let mut new = TestCluster::start(voters, 0);
    assert!(new.stop());
    new.start_nodes(&(1..=voters).collect());
    scenario(new);

    println!("on a restored registry");
    scenario(TestCluster::restored(program(THIS_RELEASE), voters));
    if is_built(LAST_RELEASE) {
        println!("on a registry that {LAST_RELEASE} has restored");
        scenario(TestCluster::restored(earlier_release(LAST_RELEASE).join(THIS_RELEASE), voters));
    }
}

impl TestCluster {
    /// The release of the program `node` starts, backs up and restores a single voter. Today's then adds the others.
    fn restored(node: PathBuf, voters: u64) -> TestCluster {
        let mut registry = TestCluster::start_released(node, 1);
        registry.wait_first_key();
        let [keys, backups, lost] =
            ["keys", "backups", "lost"].map(|name| registry.data_dir.with_extension(name));
        let config = registry.data_dir.join("cluster.toml");
        admin(&registry, &format!("keys export {}", keys.display()));
        assert!(registry.stop());

        let text = fs::read_to_string(&config).expect("cluster.toml");
        let text = format!("{text}\n[backup]\nto = \"{}\"\n", backups.display());
        fs::write(&config, &text).expect("cluster.toml can be written");
        registry.start_node(1);
        admin(&registry, "backup create");
        registry.terminate_node(1);

        fs::rename(&registry.data_dir, lost).expect("the directory can be moved");
        fs::create_dir(&registry.data_dir).expect("a directory");
        fs::write(&config, text).expect("cluster.toml can be written");
        let config = config.display().to_string();
        admin(
            &registry,
            &format!(
                "backup restore --from {} --keys {} --config {config}",
                backups.display(),
                keys.display()
            ),
        );

        registry.id_offset = 1;
        registry.default_program = program(THIS_RELEASE);
        registry.start_node(1);
        admin(&registry, "restore-hold resume");
        // Otherwise the first automatic backup would flush the state at any point of the scenario.
        admin(&registry, "backup create");
        registry.voters = voters;
        for node in 2..=voters {
            registry.add_voter(node, &config);
        }
        registry
    }

    fn add_voter(&mut self, node: u64, config: &str) {
        let services = [
            ("raft", 7001),
            ("admin", 7091),
            ("metrics", 7090),
            ("epp", 7700),
            ("whois", 7043),
            ("das", 7044),
        ];
        let addresses = services.map(|(name, port)| format!("--{name}={}", self.at(node, port)));
        let mut arguments = vec!["cluster", "add-node", "--role", "voter", "--config", config];
        arguments.extend(addresses.iter().map(String::as_str));
        admin_args(self, &arguments);
        self.note_added_node();
        self.start_node(node);
    }
}
