//! Name servers of other authors, with the configuration files of `docs/dns`. They take a zone from a registry on this
//! machine.

use crate::{child_process::ChildProcess, tld_setup::PROVIDER};
use std::{
    error::Error,
    fs,
    net::{SocketAddr, UdpSocket},
    path::Path,
    process::Command,
};
use tempfile::TempDir;

/// A program that can serve the zone.
#[derive(Debug)]
pub struct NameServerKind {
    pub name: &'static str,
    pub program: &'static str,
    arguments: &'static [&'static str],
    config: &'static str,
    /// Where it listens in its configuration file.
    listen: &'static str,
}

pub const KINDS: [NameServerKind; 3] = [
    NameServerKind {
        name: "NSD",
        program: "/usr/sbin/nsd",
        // without a user to change to, because it has to read its files
        arguments: &["-d", "-u", "", "-c"],
        config: include_str!("../../docs/dns/nsd-secondary.conf"),
        listen: "192.0.2.21",
    },
    NameServerKind {
        name: "BIND",
        program: "/usr/sbin/named",
        arguments: &["-g", "-c"],
        config: include_str!("../../docs/dns/bind-secondary.conf"),
        listen: "192.0.2.22",
    },
    NameServerKind {
        name: "Knot DNS",
        program: "/usr/sbin/knotd",
        arguments: &["-c"],
        config: include_str!("../../docs/dns/knot-secondary.conf"),
        listen: "192.0.2.23",
    },
];

/// Directories in the configuration files.
const DIRECTORIES: [&str; 6] =
    ["/var/lib/nsd", "/run/nsd", "/var/cache/bind", "/run/named", "/run/knot", "/var/lib/knot"];

/// The line that the configuration of Knot says to enable from version 3.4.8 on.
const NEWER_KNOT: &str = "# notify-delay";

/// A running server.
pub struct NameServer {
    pub name: &'static str,
    pub at: SocketAddr,
    // ends before its directory is removed
    program: ChildProcess,
    _dir: TempDir,
}

/// What a server takes, and from where.
pub struct ZoneSource<'a> {
    pub zone: &'a str,
    /// Of the provider's key, in base64.
    pub secret: &'a str,
    /// The `dns` addresses of the nodes.
    pub nodes: &'a [SocketAddr],
}

/// Free addresses for this many servers.
///
/// # Errors
/// No port is free.
pub fn free_addresses(count: usize) -> Result<Vec<SocketAddr>, Box<dyn Error>> {
    // all at once, so that they differ
    let sockets = (0..count).map(|_| UdpSocket::bind("127.0.0.1:0")).collect::<Result<Vec<_>, _>>()?;
    Ok(sockets.iter().map(UdpSocket::local_addr).collect::<Result<_, _>>()?)
}

impl NameServerKind {
    pub fn is_installed(&self) -> bool {
        Path::new(self.program).is_file()
    }

    /// Starts it. It needs a moment until it has the zone.
    ///
    /// # Errors
    /// It can't be started.
    pub fn start(&self, at: SocketAddr, source: &ZoneSource<'_>) -> Result<NameServer, Box<dyn Error>> {
        let dir = tempfile::Builder::new().prefix("namingo-bench").tempdir()?;
        let file = dir.path().join("config");
        let mut text = self.configuration(at, source, dir.path());
        if text.contains(NEWER_KNOT) && self.version()? >= vec![3, 4, 8] {
            text = text.replace(NEWER_KNOT, "notify-delay");
        }
        fs::write(&file, text)?;
        let mut command = Command::new(self.program);
        command.args(self.arguments).arg(&file);
        let program = ChildProcess::start(&mut command, &dir.path().join("log"))?;
        Ok(NameServer { name: self.name, at, program, _dir: dir })
    }

    /// The numbers that the program prints as its version.
    fn version(&self) -> Result<Vec<u32>, Box<dyn Error>> {
        let output = String::from_utf8(Command::new(self.program).arg("-V").output()?.stdout)?;
        Ok(output.split(|c: char| !c.is_ascii_digit()).filter_map(|part| part.parse().ok()).collect())
    }

    /// The documented configuration with other addresses and directories.
    fn configuration(&self, at: SocketAddr, source: &ZoneSource<'_>, dir: &Path) -> String {
        let mut text = self.config.replace("example", source.zone).replace("quay", PROVIDER);
        for (node, to) in (1..).zip(source.nodes) {
            let from = format!("192.0.2.{node}");
            let ip = to.ip();
            let port = to.port();
            text = text
                .replace(&format!("{from}@7053"), &format!("{ip}@{port}"))
                .replace(&format!("{from} port 7053"), &format!("{ip} port {port}"))
                .replace(&format!("{from} "), &format!("{ip} "));
        }
        let from = self.listen;
        let ip = at.ip();
        let port = at.port();
        text = text
            .replace(&format!("{from}@53"), &format!("{ip}@{port}"))
            .replace(&format!("listen-on port 53 {{ {from}"), &format!("listen-on port {port} {{ {ip}"));
        let dir = dir.display().to_string();
        text = DIRECTORIES.iter().fold(text, |text, directory| text.replace(directory, &dir));
        text.replace("SECRET", source.secret)
    }
}

impl NameServer {
    /// # Errors
    /// It has ended. The message includes its last output.
    pub fn ensure_running(&mut self) -> Result<(), Box<dyn Error>> {
        self.program.ensure_running()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documented_addresses_and_paths_are_replaced() {
        let nodes: Vec<SocketAddr> = (1..=3).map(|port| ([127, 0, 0, 1], port).into()).collect();
        let source = ZoneSource { zone: "test", secret: "c2VjcmV0", nodes: &nodes };
        for kind in KINDS {
            let text = kind.configuration(([127, 0, 0, 1], 5353).into(), &source, Path::new("/tmp/a"));
            let settings = text.lines().filter(|line| !line.starts_with(['#', '/']));
            for line in settings {
                let old = ["192.0.2.", "/var/", "/run/", "7053", "SECRET", "quay", "example"];
                assert!(!old.iter().any(|old| line.contains(old)), "{}: {line}", kind.name);
            }
            assert!(text.contains("5353") && text.contains("c2VjcmV0"), "{text}");
        }
    }
}
