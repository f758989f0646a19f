//! Formats the commands that `dev` prints, so that a shell in the same directory runs them.

use config::command_hint::quote;
use std::{
    env,
    path::{Path, PathBuf},
};

pub const ADMIN_PROGRAM: &str = "namingo-admin";

/// The command that starts `namingo-admin`. `None`: it is neither installed nor can cargo build it.
///
/// The program beside this one comes first, because it has the same version.
pub fn admin_command() -> Option<String> {
    let in_path = find_in_path();
    let program = env::current_exe().unwrap_or_default();
    let beside = program.with_file_name(ADMIN_PROGRAM);
    if beside.is_absolute() && beside.is_file() {
        let is_same = in_path.is_some() && in_path == beside.canonicalize().ok();
        return Some(if is_same { ADMIN_PROGRAM.to_owned() } else { quote(&beside) });
    }
    program.parent().and_then(cargo_run).or_else(|| in_path.map(|_| ADMIN_PROGRAM.to_owned()))
}

fn find_in_path() -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path)
        .map(|dir| dir.join(ADMIN_PROGRAM))
        .find(|file| file.is_file())?
        .canonicalize()
        .ok()
}

/// The command that builds `namingo-admin` into `dir` and runs it, if that is where cargo puts its output.
fn cargo_run(dir: &Path) -> Option<String> {
    if !dir.join(".cargo-lock").exists() {
        return None;
    }
    let profile = match dir.file_name()?.to_str()? {
        "debug" => String::new(),
        "release" => " --release".to_owned(),
        other => format!(" --profile {other}"),
    };
    // `cargo run` names the node's package. Without it, the workspace is the one around `target`.
    let start = env::var_os("CARGO_MANIFEST_DIR").map_or_else(|| dir.to_owned(), PathBuf::from);
    let workspace = start.ancestors().find(|dir| dir.join("Cargo.lock").is_file())?;
    let manifest = if env::current_dir().is_ok_and(|here| here == workspace) {
        String::new()
    } else {
        format!(" --manifest-path {}", quote(workspace.join("Cargo.toml")))
    };
    Some(format!("cargo run{profile}{manifest} --bin {ADMIN_PROGRAM} --"))
}
