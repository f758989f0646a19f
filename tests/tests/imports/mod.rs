//! An import into a running registry drops, guesses and changes nothing in silence, and its comparison can be trusted.

mod comparison;
mod dry_run;
mod files;
mod foreign_registries;
mod move_with_approval;
mod references;
mod round_trip;
mod zone_files;

use serde_json::Value;
use std::{fs, process::Command};
use tempfile::TempDir;
use tests::{
    admin_cli::plan_number,
    test_cluster::{TestCluster, program},
    text::assert_has,
};

const CONTACTS: &str = "id,registrar,roid,created,int_name,int_city,int_country,email\n";

/// A registry with the demonstration's objects and a clock that stands still, and a folder to work in.
struct Fixture {
    registry: TestCluster,
    folder: TempDir,
}

impl Fixture {
    fn start() -> Fixture {
        Fixture {
            registry: TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z"),
            folder: TempDir::new().unwrap(),
        }
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.folder.path().join(name)).unwrap()
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(program("namingo-admin"));
        command.arg("--data-dir").arg(&self.registry.data_dir).args(line.split_whitespace());
        command.current_dir(self.folder.path());
        command
    }

    /// Runs a command that must end with `status`. Returns its standard output, and then its standard error.
    fn output(&self, status: i32, line: &str) -> [String; 2] {
        let output = self.command(line).output().unwrap();
        let texts = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_eq!(output.status.code(), Some(status), "{line}\n{}", texts.concat());
        texts
    }

    fn text(&self, status: i32, line: &str) -> String {
        self.output(status, line).concat()
    }

    fn json(&self, status: i32, line: &str) -> Value {
        serde_json::from_str(&self.output(status, &format!("--json {line}"))[0]).unwrap()
    }

    /// Creates a TLD with these lines in its policy.
    fn create_tld(&self, name: &str, policy: &str) {
        self.write("zone.toml", &format!("zone = \"{name}\"\nregistrars = \"all\"\n{policy}\n"));
        let plan = self.text(0, "tld plan zone.toml");
        let number = plan_number(&plan);
        self.text(0, &format!("tld apply zone.toml --plan {number} --reason test"));
    }

    /// Imports files that have no errors, compares them, and ends the import. Returns the dry run's report.
    fn import(&self, files: &str) -> Value {
        let tried = self.json(0, &format!("import dry-run {files}"));
        let run = self.json(0, &format!("import run {files} --reason test"));
        assert_eq!(tried["notes"], run["notes"]);
        self.text(0, &format!("import compare {files} --reason test"));
        self.text(0, &format!("import finish {} --reason test", run["import"]));
        tried
    }

    /// The row of an object in an export, as `column=value` lines.
    fn exported(&self, file: &str, name: &str) -> String {
        let _ = fs::remove_dir_all(self.folder.path().join("export"));
        self.text(0, "export export --reason test");
        let text = self.read(&format!("export/{file}.csv"));
        let row = text.lines().find(|row| row.starts_with(&format!("{name},")));
        let row = row.unwrap_or_else(|| panic!("no {name} in\n{text}")).replace(", ", "; ");
        let columns = text.lines().next().unwrap().split(',');
        columns.zip(row.split(',')).map(|(column, value)| format!("{column}={value}\n")).collect()
    }
}

/// The objects of a report's notes that have this effect, and these words in their texts.
fn noted(report: &Value, effect: &str, words: &str) -> Vec<String> {
    let notes = report["notes"].as_array().unwrap().iter();
    let fitting =
        notes.filter(|note| note["effect"] == effect && note["what"].as_str().unwrap().contains(words));
    let names = fitting.flat_map(|note| note["names"].as_array().unwrap());
    names.map(|name| name.as_str().unwrap().to_owned()).collect()
}
