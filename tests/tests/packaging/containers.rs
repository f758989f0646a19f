//! Runs the image's check of its programs, and the commands and health checks of `packaging/compose/compose.yaml`, in plain
//! namespaces, and follows `docs/how-to/containers.md` there. See `tests/scripts/play_compose.py`.

use std::process::Command;
use tests::{example_cluster::this_release, name_servers::are_installed, permit::Permit, process::printed};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_compose_file_starts_a_cluster_that_restarts_on_the_volumes_of_kubernetes() {
    if !are_installed(&["python3", "curl", "dig", "dpkg-query", "ip", "pgrep"]) {
        return;
    }
    let _permit = Permit::take();
    let script = tests::package_dir().join("scripts/play_compose.py");
    let played = Command::new(script).arg(this_release()).output().unwrap();
    println!("{}", printed(&played));
    assert!(played.status.success());
}
