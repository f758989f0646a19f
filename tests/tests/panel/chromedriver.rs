//! The process of chromedriver.

use std::{
    fs,
    io::ErrorKind,
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::NamedTempFile;
use tests::{process::Process, test_cluster::PortRange};

const START_TIMEOUT: Duration = Duration::from_secs(60);

pub struct Chromedriver {
    pub port: u16,
    process: Process,
    output: NamedTempFile,
    _ports: PortRange,
}

impl Chromedriver {
    /// Waits until it listens. If it is not installed, says so and returns `None`.
    pub fn start() -> Option<Chromedriver> {
        // With `--port=0` it takes a port that is free on ::1, and exits if that port is in use on 127.0.0.1.
        let ports = PortRange::take();
        let port = 7000 + ports.offset;

        let output = NamedTempFile::new().unwrap();
        let spawned = Command::new("chromedriver")
            .arg(format!("--port={port}"))
            .stdout(output.as_file().try_clone().unwrap())
            .stderr(output.as_file().try_clone().unwrap())
            .spawn();
        if spawned.as_ref().is_err_and(|error| error.kind() == ErrorKind::NotFound) {
            test_support::not_installed("chromium-driver");
            return None;
        }
        let mut driver = Chromedriver { port, process: spawned.unwrap().into(), output, _ports: ports };

        let deadline = Instant::now() + START_TIMEOUT;
        while !driver.output().contains("started successfully") {
            let is_starting = !driver.process.has_ended() && Instant::now() < deadline;
            assert!(is_starting, "chromedriver did not start. Its output:\n{}", driver.output());
            sleep(Duration::from_millis(20));
        }
        Some(driver)
    }

    /// All that it has printed.
    pub fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(self.output.path()).unwrap()).into_owned()
    }
}
