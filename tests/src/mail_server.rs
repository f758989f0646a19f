//! A real mail server: Debian's Exim, on loopback, with a configuration and files of its own. It puts every mail into one
//! file. Addresses that begin with `gone`, `bare`, `spam`, `busy` or `closing` are refused. Those with `unrouted` or
//! `relayed` are accepted, and then bounce.

use crate::test_cluster::{PortRange, TestCluster};
use std::{
    fmt::Write,
    fs,
    net::TcpStream,
    os::unix::fs::PermissionsExt,
    path::PathBuf,
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// What all links in mails begin with.
pub const LINK_BASE: &str = "https://registry.example/";
/// Where the server listens, without the offset of the test's range.
pub const PORT: u16 = 7925;
/// Exim appends a mail in several writes. This mark in the mailbox shows that one is complete.
const END_OF_MAIL: &str = "<<end of mail>>";
/// How long the server may take for anything on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

pub struct MailServer {
    pub port: u16,
    server: Option<Child>,
    dir: TempDir,
}

impl MailServer {
    /// Starts the server. If it is not installed, says so and returns `None`.
    pub fn start(ports: &PortRange) -> Option<MailServer> {
        let unpacked = test_support::unpacked("bin/exim4");
        if !unpacked.exists() {
            test_support::not_installed("Exim");
            return None;
        }
        let dir = TempDir::new().expect("a temporary folder");
        for part in ["", "spool", "box"] {
            let path = dir.path().join(part);
            fs::create_dir_all(&path).expect("a folder");
            // Exim gives up its rights before it writes
            fs::set_permissions(&path, fs::Permissions::from_mode(0o777)).expect("our own folder");
        }
        let mut server = MailServer { port: ports.at(PORT).port(), server: None, dir };
        // Exim executes itself again as its own user, who may not reach the project's folder. The copy is made by another
        // process, because a file that one of our threads has open for writing can't be executed.
        let copied = Command::new("cp").arg(unpacked).arg(server.program()).status();
        assert!(copied.is_ok_and(|status| status.success()), "Exim is copied");
        fs::write(server.config(), server.settings()).expect("a configuration");
        server.open();
        Some(server)
    }

    /// Starts the server, and restarts a registry without edges so that it sends its mail there.
    pub fn serve(registry: &mut TestCluster) -> Option<MailServer> {
        let server = MailServer::start(&registry.ports)?;
        MailServer::configure(registry, server.port, "");
        Some(server)
    }

    /// Restarts a registry without edges so that it sends its mail to `port`. `more` follows in `cluster.toml`.
    pub fn configure(registry: &mut TestCluster, port: u16, more: &str) {
        assert!(registry.stop());
        let section = format!(
            "[mail]\nserver = \"127.0.0.1\"\nport = {port}\ntls = \"none\"\nfrom = \"Registry <noreply@registry.example>\"\n\
             pages = \"{LINK_BASE}\"\n{more}\n[repository]"
        );
        registry.configure("[repository]", &section);
        registry.restart(registry.nodes().count() as u64, 0);
    }

    fn program(&self) -> PathBuf {
        self.dir.path().join("exim4")
    }

    fn config(&self) -> PathBuf {
        self.dir.path().join("exim.conf")
    }

    fn settings(&self) -> String {
        let (own, transport) = match rustix::process::geteuid().as_raw() {
            0 => ("Debian-exim".to_owned(), "  user = Debian-exim\n  group = Debian-exim\n"),
            user => (user.to_string(), ""),
        };
        let dir = self.dir.path().display();
        let port = self.port;
        // By default, Exim leaves a connection's eleventh mail and later ones to a queue runner, and there is none.
        let mut out = format!(
            "exim_path = {dir}/exim4\nexim_user = {own}\ndeliver_drop_privilege = {}\nspool_directory = {dir}/spool\n\
             log_file_path = {dir}/spool/%slog\npid_file_path = {dir}/spool/pid\nprimary_hostname = mx.example\n\
             local_interfaces = 127.0.0.1\ndaemon_smtp_ports = {port}\ntls_advertise_hosts =\nhost_lookup =\n\
             smtp_accept_queue_per_connection = 0\n\
             rfc1413_hosts =\nkeep_environment =\nmessage_logs = false\nacl_smtp_rcpt = rcpt\nbegin acl\nrcpt:\n",
            transport.is_empty()
        );
        for (who, verdict, response) in [
            ("^gone", "deny", "5.1.1 <$local_part@$domain>: no such mailbox"),
            ("^bare", "deny", "User unknown"),
            ("^closing", "defer", "421 4.7.0 <$local_part@$domain>: closing the connection"),
            ("^spam", "deny", "5.7.1 <$local_part@$domain>: not from you"),
            ("^busy", "defer", "4.2.1 <$local_part@$domain>: come back later"),
        ] {
            let _ = write!(out, "  {verdict} local_parts = {who}\n    message = {response}\n");
        }
        // For `relayed`, the server plays its own next hop, which refuses without an enhanced status code.
        out + "  deny local_parts = ^relayed\n    condition = ${if eq{$sender_helo_name}{mx.example}}\n"
            + "    message = User unknown\n  accept\nbegin routers\n"
            + "relay:\n  driver = manualroute\n  local_parts = ^relayed\n  route_list = * 127.0.0.1 byname\n"
            + "  self = send\n  transport = relay\n"
            + "all:\n  driver = accept\n  local_parts = !^unrouted\n  transport = box\nbegin transports\n"
            + &format!("relay:\n  driver = smtp\n  port = {port}\n  allow_localhost\nbox:\n")
            + &format!("  driver = appendfile\n  file = {dir}/box/mail\n{transport}  mode = 0644\n")
            + &format!("  message_suffix = \"\\n{END_OF_MAIL}\"\n")
            + "  envelope_to_add\n  return_path_add\n"
    }

    /// Starts the server again.
    pub fn open(&mut self) {
        let mut command = Command::new(self.program());
        command.arg("-C").arg(self.config()).arg("-bdf");
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        self.server = Some(command.spawn().expect("exim starts"));
        let until = Instant::now() + TIMEOUT;
        while TcpStream::connect(("127.0.0.1", self.port)).is_err() {
            assert!(Instant::now() < until, "the mail server does not listen");
            sleep(Duration::from_millis(20));
        }
    }

    /// Stops the server. Mails that it took are still there.
    pub fn close(&mut self) {
        if let Some(mut server) = self.server.take() {
            drop(server.kill());
            drop(server.wait());
        }
    }

    /// All mails that have arrived, each with its headers.
    pub fn mails(&self) -> Vec<String> {
        let bytes = fs::read(self.dir.path().join("box/mail")).unwrap_or_default();
        let all = String::from_utf8_lossy(&bytes);
        let complete = all.split_inclusive(END_OF_MAIL).filter_map(|mail| mail.strip_suffix(END_OF_MAIL));

        // The first line is the mailbox's own `From` line.
        complete.map(|mail| mail.lines().skip(1).flat_map(|line| [line, "\n"]).collect()).collect()
    }

    /// Waits until so many mails have arrived.
    pub fn wait_for(&self, number: usize) -> Vec<String> {
        let until = Instant::now() + TIMEOUT;
        loop {
            let mails = self.mails();
            if mails.len() >= number {
                return mails;
            }
            assert!(Instant::now() < until, "{} mails came, not {number}: {mails:#?}", mails.len());
            sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for MailServer {
    fn drop(&mut self) {
        self.close();
    }
}

/// The value of a header.
pub fn header<'m>(mail: &'m str, name: &str) -> &'m str {
    let line = mail
        .lines()
        .take_while(|line| !line.is_empty())
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    line.unwrap_or_else(|| panic!("no {name} in {mail}"))
}
