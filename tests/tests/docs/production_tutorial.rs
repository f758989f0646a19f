//! Plays the production tutorials as printed, with stand-ins for `apt` and systemd. The machines and the world
//! around them are in `tests/tutorial`.

use std::{path::Path, process::Command};
use tests::{name_servers::are_installed, permit::Permit, test_cluster::program};

fn play(steps: &[&str]) {
    if !are_installed(&["python3"]) {
        return;
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tutorial/play.py");
    let programs = ["namingo-admin", "namingo-node"].map(program);
    let _permit = Permit::take();
    let played = Command::new(script).arg("--programs").args(programs).args(steps).output().unwrap();
    println!("{}", String::from_utf8_lossy(&played.stdout));
    assert!(played.status.success(), "{}", String::from_utf8_lossy(&played.stderr));
}

#[test]
fn one_server_takes_ten_commands_grows_to_three_and_is_restored() {
    play(&["server", "grow", "restore"]);
}

#[test]
fn the_tutorial_takes_over_a_signed_tld_without_a_bogus_answer() {
    play(&["move"]);
}
