//! A MariaDB server in a temporary folder, which listens only on a socket there.

use std::{
    fs::{self, File},
    path::Path,
    process::{Command, Output},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tests::process::Process;

const SERVER: &str = "/usr/sbin/mariadbd";

pub struct MariaDb {
    server: Process,
    folder: TempDir,
}

impl MariaDb {
    pub fn start() -> Option<MariaDb> {
        if !Path::new(SERVER).exists() {
            test_support::not_installed("MariaDB");
            return None;
        }
        let folder = TempDir::new().unwrap();
        let data = folder.path().join("data");
        let log = folder.path().join("log");
        fs::create_dir(&data).unwrap();
        let mut server = Command::new(SERVER);
        // without accounts it needs no system tables, which take seconds to create
        server.args([
            "--no-defaults",
            "--skip-networking",
            "--skip-grant-tables",
            "--innodb-log-file-size=4M",
        ]);
        server.arg(format!("--datadir={}", data.display()));
        server.arg(format!("--socket={}/socket", folder.path().display()));
        if rustix::process::geteuid().is_root() {
            server.arg("--user=root");
        }
        let server = Process::spawn(server.stderr(File::create(&log).unwrap()));
        let mut database = MariaDb { server, folder };
        let until = Instant::now() + Duration::from_secs(120);
        while !database.try_sql("SELECT 1").status.success() {
            let is_starting = !database.server.has_ended() && Instant::now() < until;
            assert!(is_starting, "{}", fs::read_to_string(&log).unwrap());
            sleep(Duration::from_millis(50));
        }
        Some(database)
    }

    /// What a client needs to connect.
    pub fn options(&self) -> [String; 2] {
        ["--no-defaults".into(), format!("--socket={}/socket", self.folder.path().display())]
    }

    /// Runs statements, and returns the rows of their answers.
    pub fn sql(&self, statements: &str) -> String {
        let output = self.try_sql(statements);
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    #[must_use]
    fn try_sql(&self, statements: &str) -> Output {
        let mut client = Command::new("mariadb");
        client.args(self.options()).args(["--default-character-set=utf8mb4", "--skip-column-names"]);
        client.arg(format!("--execute={statements}")).output().unwrap()
    }
}
