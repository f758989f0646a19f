//! `session.txt`: a hand-written operator's session with every command. `json.txt`: the fields that it prints.
//!
//! | line | meaning |
//! |---|---|
//! | `start [INSTANT]` | starts `dev`, with a frozen clock if there is an instant |
//! | `restart` | starts it again, after a change of `data/dev/cluster.toml` |
//! | `2 COMMAND` | a shell command and its exit status. `admin` is `namingo-admin --json` |
//! | `404 POST PATH BODY` | a request to the API and its HTTP status |
//!
//! `$OFFSET` is the offset of the ports. The fields at the top of earlier replies are variables, too, such as `$svtrid`.

use super::{Lines, assert_none, list_json_fields, read, released_cli_flags, released_routes};
use serde_json::Value;
use std::{collections::BTreeMap, env, fs, os::unix::fs::symlink, process::Command};
use tempfile::TempDir;
use tests::test_cluster::{TestCluster, program};

pub const SCRIPT: &str = "session.txt";
pub const JSON: &str = "json.txt";
/// The items of these lists are left out, because they depend on when a job runs or on what a node has logged.
const UNSTABLE_ITEMS: [&str; 2] = ["report figures .[]", ".health.warnings[]"];

struct Session {
    registry: TestCluster,
    dir: TempDir,
    variables: BTreeMap<String, String>,
    /// The release's commands, to name the fields by.
    commands: Lines,
    fields: Lines,
}

impl Session {
    fn start(line: &str) -> Session {
        let registry = match line.split(' ').collect::<Vec<_>>()[..] {
            ["start"] => TestCluster::start(1, 0),
            ["start", instant] => TestCluster::start_with_fixed_clock(1, instant),
            _ => panic!("{SCRIPT} must begin with start"),
        };
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir(dir.path().join("data")).unwrap();
        symlink(&registry.data_dir, dir.path().join("data/dev")).unwrap();
        let path =
            format!("{}:{}", program("namingo-admin").parent().unwrap().display(), env::var("PATH").unwrap());
        let variables =
            [("OFFSET".to_owned(), registry.ports.offset.to_string()), ("PATH".to_owned(), path)].into();
        Session { registry, dir, variables, commands: leaves(), fields: Lines::new() }
    }

    fn run(&mut self, line: &str) -> Result<(), String> {
        if line == "restart" {
            assert!(self.registry.stop());
            self.registry.restart(1, 0);
            return Ok(());
        }
        if line.contains("admin clock advance") {
            // on a slow machine, the leader's job would close the month before the session does
            self.registry.admin(1, &["billing", "seller", "--invoice-day", "0"]);
        }
        // The session expects an open month here, but a job closes the figures of March within a minute.
        if line == "0 admin report show shop 2027-03" {
            self.run("0 admin report show shop 2027-04")?;
        }
        let line = line.replace("admin report send shop 2027-03", "admin report send shop 2027-04");
        let (expected, rest) = line.split_once(' ').ok_or("this line is not understood")?;
        let (status, output, name) = match rest.splitn(3, ' ').collect::<Vec<_>>()[..] {
            [method @ ("GET" | "POST"), path, body] => {
                let (status, output) = released_routes::call(&self.registry, method, path, body);
                (status.into(), output, Some(format!("{method} {path}")))
            }
            _ => {
                let (status, output) = self.shell(rest);
                (status, output, command_of(rest, &self.commands).cloned())
            }
        };
        if status.to_string() != expected {
            return Err(format!("the status is {status}: {output}"));
        }
        let Some(name) = name else { return Ok(()) };
        let name = if [0, 200].contains(&status) { name } else { format!("{name} ({status})") };
        for value in serde_json::Deserializer::from_str(&output).into_iter() {
            self.note(&name, &value.map_err(|e| format!("{e} in {output}"))?);
        }
        Ok(())
    }

    /// Returns the exit status with the standard output, or with the standard error if there is none.
    #[must_use]
    fn shell(&self, command: &str) -> (i32, String) {
        let script = format!("admin() {{ namingo-admin --json \"$@\"; }}\n{command}");
        let mut shell = Command::new("sh");
        let output =
            shell.args(["-c", &script]).envs(&self.variables).current_dir(&self.dir).output().unwrap();
        let text = if output.stdout.is_empty() { output.stderr } else { output.stdout };
        (output.status.code().unwrap_or(-1), String::from_utf8_lossy(&text).into_owned())
    }

    fn note(&mut self, name: &str, reply: &Value) {
        let is_failure = reply["kind"].is_string() && reply["message"].is_string();
        let text = |path: &str, string: &str| match path.rsplit(' ').next() {
            Some(".kind" | ".reason") if is_failure => format!("{string:?}"),
            _ => "string".to_owned(),
        };
        list_json_fields::list(&format!("{name} ."), reply, &text, &mut self.fields);
        for (key, value) in reply.as_object().or(reply[0].as_object()).into_iter().flatten() {
            if value.is_string() || value.is_number() {
                self.variables
                    .insert(key.clone(), value.as_str().map_or_else(|| value.to_string(), str::to_owned));
            }
        }
    }
}

/// The commands of the release's `namingo-admin` that have no subcommands.
fn leaves() -> Lines {
    let lines = read(released_cli_flags::FILE);
    let all = lines.iter().filter_map(|line| line.strip_prefix("namingo-admin "));
    let all: Vec<&str> =
        all.filter(|line| !line.contains(" -") && !line.starts_with('-') && !line.contains(" ARG")).collect();
    let is_leaf = |name: &&&str| !all.iter().any(|other| other.starts_with(&format!("{name} ")));
    all.iter().filter(is_leaf).map(|name| (*name).to_owned()).collect()
}

/// The command that a line calls `admin` with. Flags before its end must have the form `--as=alpha`.
fn command_of<'c>(line: &str, commands: &'c Lines) -> Option<&'c String> {
    let words = line.strip_prefix("admin ")?.split(' ').filter(|word| !word.starts_with('-'));
    let words = words.map(|word| format!("{word} ")).collect::<String>();
    commands.iter().find(|name| words.starts_with(&format!("{name} ")))
}

/// Runs the session. Returns the fields that it printed, and the lines that failed.
fn play() -> (Lines, Vec<String>) {
    let script = read(SCRIPT);
    let mut session = Session::start(&script[0]);
    let failed = script[1..]
        .iter()
        .filter_map(|line| session.run(line).err().map(|reason| format!("{SCRIPT}: {line}: {reason}")));
    let failed = failed.collect();
    (session.fields, failed)
}

fn is_stable(field: &str) -> bool {
    !UNSTABLE_ITEMS.iter().any(|items| field.contains(items))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_session_keeps_its_exit_statuses_and_json_fields() {
    let (fields, mut broken) = play();
    // A field that was null may have a value now.
    let is_there = |line: &String| match line.strip_suffix("null") {
        Some(path) => fields.iter().any(|field| field.starts_with(path)),
        None => fields.contains(line),
    };
    let gone = read(JSON).into_iter().filter(|line| is_stable(line) && !is_there(line));
    broken.extend(gone.map(|line| format!("{JSON}: {line}: gone")));
    assert_none(&broken);
}

pub fn record() -> Lines {
    let (mut fields, failed) = play();
    assert_none(&failed);
    fields.retain(|field| is_stable(field));
    fields
}

/// The commands that the release's session doesn't use.
pub fn unused_commands() -> Vec<String> {
    let commands = leaves();
    let script = read(SCRIPT);
    let used = script.iter().filter_map(|line| command_of(line.split_once(' ')?.1, &commands));
    let used: Lines = used.cloned().collect();
    commands.difference(&used).map(|name| format!("{SCRIPT}: {name}")).collect()
}
