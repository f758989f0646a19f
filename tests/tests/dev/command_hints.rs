//! Checks that `dev` works in any directory, and that the commands which it prints work there.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};
use tempfile::TempDir;
use tests::{
    process::Process,
    test_cluster::{PortRange, http, program},
    wait_until,
};

const PROGRAMS: [&str; 2] = ["namingo-node", "namingo-admin"];

/// `dev`, run from copies of the programs in a directory that is otherwise empty.
struct Dev {
    _process: Process,
    /// The working directory, and the value of PATH.
    here: PathBuf,
    path: String,
    output: String,
    _ports: PortRange,
}

/// Puts programs into `folder` below a new directory.
fn install(folder: &str, programs: &[&str]) -> (TempDir, PathBuf) {
    // Hard links need the file system of the build.
    let root = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let bin = root.path().canonicalize().unwrap().join(folder);
    fs::create_dir_all(&bin).unwrap();
    programs.iter().for_each(|name| fs::hard_link(program(name), bin.join(name)).unwrap());
    (root, bin)
}

impl Dev {
    fn start(bin: &Path, here: &Path, path: &str, more: &[&str]) -> Dev {
        Dev::start_with(bin, here, path, more, "")
    }

    /// `data_dir` is the value of NAMINGO_DATA_DIR.
    fn start_with(bin: &Path, here: &Path, path: &str, more: &[&str], data_dir: &str) -> Dev {
        let ports = PortRange::take();
        let log = tempfile::NamedTempFile::new().unwrap();
        let mut command = Command::new(bin.join("namingo-node"));
        command
            .args(["dev", "--minimal", "--port-offset", &ports.offset.to_string()])
            .args(more)
            .current_dir(here);
        command.env("PATH", path).env("NAMINGO_DATA_DIR", data_dir).env_remove("CARGO_MANIFEST_DIR");
        let child =
            command.stdout(log.as_file().try_clone().unwrap()).stderr(log.as_file().try_clone().unwrap());
        let status = ports.at(7090);
        let here = here.to_owned();
        let path = path.to_owned();
        let mut dev =
            Dev { _process: Process::spawn(child), here, path, output: String::new(), _ports: ports };
        wait_until!(
            fs::read_to_string(&log).unwrap().contains("Ctrl-C"),
            "not ready:\n{}",
            fs::read_to_string(&log).unwrap()
        );
        assert_eq!(
            http(status, "GET", "/readyz").unwrap().0,
            200,
            "the first screen comes when dev is ready"
        );
        dev.output = fs::read_to_string(&log).unwrap();
        dev
    }

    /// The printed commands of `namingo-admin`.
    fn commands(&self) -> Vec<&str> {
        let lines = self.output.lines().filter(|line| line.contains(" --data-dir "));
        lines.map(|line| line.rsplit(": ").next().unwrap().trim()).collect()
    }

    /// Runs them. Each must begin with `start`.
    fn run_commands(&self, start: &str, count: usize) {
        assert_eq!(self.commands().len(), count, "{}", self.output);
        for line in self.commands() {
            assert!(line.starts_with(start), "{line}");
            let mut shell = Command::new("/bin/sh");
            let ran =
                shell.args(["-c", line]).env("PATH", &self.path).current_dir(&self.here).output().unwrap();
            assert!(ran.status.success() && !ran.stdout.is_empty(), "$ {line}\n{ran:?}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn installed_programs_are_named_as_the_path_finds_them() {
    let (_root, bin) = install("bin", &PROGRAMS);
    let here = tempfile::tempdir().unwrap();
    let dev = Dev::start_with(&bin, here.path(), bin.to_str().unwrap(), &[], "from the variable");
    dev.run_commands("namingo-admin --data-dir 'from the variable' ", 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_program_beside_the_node_comes_before_another_in_the_path() {
    let (_root, bin) = install("Ada's programs", &PROGRAMS);
    let here = tempfile::tempdir().unwrap();
    let (_other, path) = install("bin", &["namingo-admin"]);
    let more = ["--data-dir", "my $data", "--clock", "2027-03-01"];
    Dev::start_with(&bin, here.path(), path.to_str().unwrap(), &more, "unused").run_commands("\"/", 2);
    assert!(!here.path().join("unused").exists(), "the flag wins");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_cargo_run_the_commands_build_what_is_missing() {
    for (profile, flag) in [("debug", ""), ("release", " --release"), ("tested", " --profile tested")] {
        let (_root, bin) = install(&format!("target/{profile}"), &["namingo-node"]);
        let workspace = bin.ancestors().nth(2).unwrap();
        fs::write(bin.join(".cargo-lock"), "").unwrap();
        fs::write(workspace.join("Cargo.lock"), "").unwrap();
        let elsewhere = format!(" --manifest-path {}/Cargo.toml", workspace.display());
        let (here, manifest) = if profile == "tested" { (&*bin, &*elsewhere) } else { (workspace, "") };
        let dev = Dev::start(&bin, here, "", &[]);
        let create = format!(
            "cargo run{flag}{manifest} --bin namingo-admin -- --data-dir data/dev epp --as alpha create tour.example"
        );
        assert!(dev.commands().contains(&&*create), "{create} in\n{}", dev.output);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_that_was_installed_alone_says_what_is_missing() {
    let (_root, bin) = install("bin", &["namingo-node"]);
    let here = tempfile::tempdir().unwrap();
    let dev = Dev::start(&bin, here.path(), "", &[]);
    assert!(dev.output.contains("need namingo-admin: install it"), "{}", dev.output);
}
