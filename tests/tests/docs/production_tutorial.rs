//! Plays the production tutorials as printed, with stand-ins for `apt` and systemd. The machines and the world
//! around them are in `tests/tutorial`.

use std::{path::Path, process::Command};
use test_support::by_size;
use tests::{
    name_servers::are_installed,
    permit::Permit,
    test_cluster::{faketime, program},
};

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
#[ignore = "system test: run with tests/run --all"]
fn one_server_takes_nine_commands_grows_to_three_and_survives_losses_for_three_years() {
    if faketime("+0").is_none() {
        test_support::not_installed("libfaketime");
        return;
    }
    play(&["server", "grow", "restore", by_size("one_loss", "years")]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn one_init_makes_three_voters_and_two_edges_that_pass_a_drill() {
    play(&["cluster"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_tutorial_takes_over_a_signed_tld_without_a_bogus_answer() {
    play(&["move"]);
}
