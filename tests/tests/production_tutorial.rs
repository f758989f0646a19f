//! Plays `docs/tutorial/production-cluster.md` as printed. The machines and the world around them are in
//! `tests/tutorial`.

use std::{path::Path, process::Command};
use tests::{name_servers::are_installed, permit::Permit, test_cluster::program};

#[test]
fn the_tutorial_takes_over_a_signed_tld_without_a_bogus_answer() {
    if !are_installed(&["python3"]) {
        return;
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tutorial/play.py");
    let programs = ["namingo-admin", "namingo-node"].map(program);
    let _permit = Permit::take();
    let played = Command::new(script).args(programs).output().unwrap();
    println!("{}", String::from_utf8_lossy(&played.stdout));
    assert!(played.status.success(), "{}", String::from_utf8_lossy(&played.stderr));
}
