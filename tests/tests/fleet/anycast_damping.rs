//! When the anycast check changes BIRD's routes. The test is the check's clock, and answers its requests.

use super::anycast::{BIRD, CHECK};
use std::{
    fs,
    io::{BufRead, BufReader, Write},
    net::{TcpListener, TcpStream},
    process::Command,
};
use tempfile::TempDir;
use tests::{process::Process, wait_until};

const WELL: &[u16] = &[200];
const DEGRADED: &[u16] = &[503, 200];
const DOWN: &[u16] = &[503, 503];

const PREFERRED: &str = "healthy last_resort";
const LAST_RESORT: &str = "last_resort";
const WITHDRAWN: &str = "";

struct Edge {
    check: Option<Process>,
    _bird: Process,
    /// The request for whose response the check waits.
    request: Option<TcpStream>,
    listener: TcpListener,
    uptime_s: u32,
    dir: TempDir,
}

impl Edge {
    fn start(config: &str) -> Option<Edge> {
        if Command::new("bird").arg("--version").output().is_err() {
            test_support::not_installed("bird");
            return None;
        }
        let dir = tempfile::tempdir().unwrap();
        let (config, _) = config.split_once("protocol bgp").unwrap();
        let config = config.replace("syslog", "stderr").replace("/run/bird", ".");
        fs::write(dir.path().join("bird.conf"), config).unwrap();
        let script = fs::read_to_string(CHECK).unwrap().replace("/proc/uptime", "uptime");
        let script = script.replace("sleep 1", "sleep 0.01").replace("--max-time 2", "--max-time 150");
        fs::write(dir.path().join("check"), script).unwrap();
        fs::write(dir.path().join("uptime"), "100.00 0\n").unwrap();

        let bird = Process::spawn(
            Command::new("bird").args(["-f", "-c", "bird.conf", "-s", "bird.ctl"]).current_dir(&dir),
        );
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let mut edge = Edge { check: None, _bird: bird, request: None, listener, uptime_s: 100, dir };
        edge.restart_check();
        Some(edge)
    }

    fn restart_check(&mut self) {
        drop(self.check.take());
        let address = self.listener.local_addr().unwrap().to_string();
        let mut command = Command::new("sh");
        command.args(["check", &address, "-s", "bird.ctl"]).env("NAMINGO_ANYCAST_DIR", ".");
        self.check = Some(Process::spawn(command.current_dir(&self.dir)));
        self.accept();
    }

    fn accept(&mut self) {
        let mut has_request = || {
            self.request = self.listener.accept().ok().map(|(stream, _)| stream);
            self.request.is_some()
        };
        wait_until!(has_request(), "the check sends no request");
    }

    /// Answers a round of the check, and another one `seconds` later. Returns the routes after that.
    fn stay(&mut self, statuses: &[u16], seconds: u32) -> String {
        self.uptime_s += seconds;
        fs::write(self.dir.path().join("uptime"), format!("{}.00 0\n", self.uptime_s)).unwrap();
        for status in statuses.repeat(2) {
            let mut stream = self.request.take().unwrap();
            assert!(BufReader::new(&stream).lines().any(|line| line.unwrap().is_empty()));
            stream.write_all(format!("HTTP/1.1 {status} -\r\nContent-Length: 0\r\n\r\n").as_bytes()).unwrap();
            self.accept();
        }
        self.routes()
    }

    fn birdc(&self, command: &str) -> String {
        let output = Command::new("birdc").args(["-s", "bird.ctl", command]).current_dir(&self.dir).output();
        String::from_utf8(output.unwrap().stdout).unwrap()
    }

    fn routes(&self) -> String {
        let shown = self.birdc("show route");
        Vec::from_iter(["healthy", "last_resort"].into_iter().filter(|name| shown.contains(*name))).join(" ")
    }

    fn reload(&self) -> String {
        assert!(self.birdc("configure").contains("Reconfigur"));
        self.routes()
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_route_steps_down_at_once_and_up_after_30_quiet_seconds() {
    let Some(mut edge) = Edge::start(BIRD) else { return };
    assert_eq!(edge.stay(WELL, 29), WITHDRAWN);
    assert_eq!(edge.stay(WELL, 1), PREFERRED);

    for _ in 0..5 {
        assert_eq!(edge.stay(DOWN, 0), WITHDRAWN);
        assert_eq!(edge.stay(WELL, 29), WITHDRAWN);
    }
    assert_eq!(edge.stay(DEGRADED, 1), LAST_RESORT);
    assert_eq!(edge.stay(WELL, 29), LAST_RESORT);
    assert_eq!(edge.stay(WELL, 1), PREFERRED);
    assert_eq!(edge.stay(DEGRADED, 0), LAST_RESORT);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_reload_and_a_restarted_check_change_no_route() {
    let Some(mut edge) = Edge::start(BIRD) else { return };
    for (health, routes) in [(WELL, PREFERRED), (DEGRADED, LAST_RESORT), (DOWN, WITHDRAWN)] {
        assert_eq!(edge.stay(health, 30), routes);
        assert_eq!(edge.reload(), routes);
        edge.restart_check();
        assert_eq!(edge.stay(WELL, 1), routes);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_check_works_with_a_configuration_that_includes_nothing() {
    let Some(mut edge) = Edge::start(&BIRD.replace("include ", "# ")) else { return };
    assert_eq!(edge.stay(WELL, 30), PREFERRED);
    edge.restart_check();
    assert_eq!(edge.stay(WELL, 0), PREFERRED);
    edge.reload();
    assert_eq!(edge.stay(WELL, 0), PREFERRED);
    assert_eq!(edge.stay(DOWN, 0), WITHDRAWN);
}
