//! What `dev` prints: its nodes, where to click, and some commands to try.

use super::{DevOptions, find_admin_program, node_table};
use crate::demo::{INCOMPLETE_MARKER, MAIN_REGISTRAR, MAIN_USER, REGISTRARS, USERS, ZONE_TRANSFER_KEY};
use base64::{Engine, engine::general_purpose::STANDARD};
use config::{ClusterFile, ConfiguredRole, NodeAddresses, command_hint::quote, paths};
use registry::auth::TotpSecret;
use std::{
    fmt::Write as _,
    io::{Read, Write},
    net::{SocketAddr, TcpStream},
    thread,
    time::{Duration, Instant},
};

/// How long the greeting waits for the other nodes once the first is ready. One may be drained, or may have failed.
const OTHER_NODES_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The text for the terminal. `login_key` opens the login links.
pub fn text(file: &ClusterFile, options: &DevOptions, login_key: &str) -> String {
    let is_incomplete = options.data_dir.join(INCOMPLETE_MARKER).exists();
    let has_history = !is_incomplete && paths::registrar_password(&options.data_dir, MAIN_REGISTRAR).exists();
    let mut lines = vec![format!("Namingo runs with its data in {}.", options.data_dir.display())];
    if is_incomplete {
        let dir = quote(&options.data_dir);
        lines.push(format!("Its history is incomplete. To get all of it, delete {dir} and start again."));
    }

    let admin = find_admin_program::admin_command().unwrap_or_else(|| {
        lines.push(format!(
            "The commands below need {}: install it beside this program",
            find_admin_program::ADMIN_PROGRAM
        ));
        find_admin_program::ADMIN_PROGRAM.to_owned()
    });
    let admin = format!("{admin} --data-dir {}", quote(&options.data_dir));
    if let Some(clock) = options.clock {
        lines.push(format!("The clock is frozen at {clock}; it is moved by: {admin} clock advance 45d"));
    }

    if file.nodes.len() > 1 {
        lines.push(node_table::text(file, find_leader(file)));
    }

    let Some(at) = file.nodes.values().next().map(|node| &node.addresses) else { return lines.join("\n") };
    if let Some(epp) = at.epp.filter(|_| file.repository.sandbox) {
        let authority = paths::node_dir(&options.data_dir, 1).join("ca.crt");
        lines.push("\nThis is a sandbox. The control panel lists its triggers under Developers.".into());
        lines.push(format!("  EPP: localhost, port {}, as alpha with the password alpha-secret", epp.port()));
        lines.push(format!("  Its certificate authority: {}", authority.display()));
    }
    if let Some(panel) = at.panel {
        let registrar = if has_history { MAIN_REGISTRAR } else { REGISTRARS[0].0 };
        lines.push("\nOpen the control panel, and accept its test certificate. A browser has one of these logins at a time:".into());
        let approver = options.has_incident.then_some(("approver", USERS[1].0));
        for (role, user) in [("staff", USERS[0].0), ("registrar", registrar)].into_iter().chain(approver) {
            lines.push(format!("  as {role:<10} https://{panel}{}", panel::login_link(user, login_key)));
        }
    }
    if options.has_incident {
        lines.push(format!(
            "A thief has redirected domains of {MAIN_REGISTRAR}. Begin with the alarm in staff's inbox."
        ));
    }
    let https = file.nodes.values().next().and_then(|node| node.https.rdap_https.first());
    lines.extend(https.map(|address| format!("The public looks up domains at https://{address}/")));

    lines.push("\nTry in another terminal:".into());
    lines.extend(commands(file, at, &admin, has_history).iter().map(|command| format!("  {command}")));
    lines.push("\n`dev --help` lists ports and logins. Ctrl-C stops the registry.".into());
    lines.join("\n")
}

/// Commands that register a domain and look it up. `first` has the addresses of node 1.
fn commands(file: &ClusterFile, first: &NodeAddresses, admin: &str, has_history: bool) -> Vec<String> {
    let (domain, create) = match has_history {
        true => {
            ("tour.demo", format!("--as {MAIN_REGISTRAR} create tour.demo --ns ns1.{MAIN_REGISTRAR}.demo"))
        }
        false => ("tour.example", "--as alpha create tour.example".to_owned()),
    };
    let whois = |at: SocketAddr| format!("whois -h {} -p {} {domain}", at.ip(), at.port());
    let mut commands = vec![format!("{admin} epp {create}")];

    if file.has_simulated_distances() {
        // The trace ends when every node has all earlier writes, so the last edge then finds the domain.
        commands.push(format!("{admin} cluster trace"));
        commands.extend(file.nodes.values().last().and_then(|edge| edge.addresses.whois).map(whois));
        commands.push(format!("{admin} drill kill-leader"));
        return commands;
    }

    commands.extend(first.whois.map(whois));
    match first.dns.filter(|_| has_history) {
        Some(dns) => {
            let (name, secret) = ZONE_TRANSFER_KEY;
            let key = format!("hmac-sha256:{name}:{}", STANDARD.encode(secret));
            commands.push(format!("dig @{} -p {} -y {key} demo AXFR | grep ^tour", dns.ip(), dns.port()));
        }
        None => commands.extend(first.rdap.map(|rdap| format!("curl http://{rdap}/domain/{domain}"))),
    }
    commands
}

/// Prints the result of `text` as soon as the nodes are ready. `partitions` has further status ports, each with the
/// path that must answer with 200.
pub fn print_when_ready(
    file: &ClusterFile,
    partitions: Vec<(SocketAddr, String)>,
    text: impl FnOnce() -> String + Send + 'static,
) {
    let mut ports = file.nodes.values().filter_map(|node| node.addresses.metrics);
    let mut required = partitions;
    required.extend(ports.next().map(|first| (first, "/readyz".to_owned())));
    let others: Vec<SocketAddr> = ports.collect();

    thread::spawn(move || {
        while !required.iter().all(|(port, path)| get(*port, path).is_some()) {
            thread::sleep(POLL_INTERVAL);
        }
        let until = Instant::now() + OTHER_NODES_TIMEOUT;
        while Instant::now() < until && !others.iter().all(|port| get(*port, "/readyz").is_some()) {
            thread::sleep(POLL_INTERVAL);
        }
        say!("{}", text());
    });
}

fn find_leader(file: &ClusterFile) -> Option<u64> {
    let leads =
        |port| get(port, "/metrics").is_some_and(|text| text.contains("\nnamingo_raft_is_leader 1\n"));
    // The metric follows a handover after a moment.
    thread::sleep(2 * POLL_INTERVAL);
    let mut voters = file.nodes.iter().filter(|(_, node)| node.role == ConfiguredRole::Voter);
    voters.find(|(_, node)| node.addresses.metrics.is_some_and(leads)).map(|(id, _)| *id)
}

/// The response of a status port, if it has the status 200.
fn get(port: SocketAddr, path: &str) -> Option<String> {
    let mut stream = TcpStream::connect(port).ok()?;
    let mut response = String::new();
    stream.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
    stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).ok()?;
    stream.read_to_string(&mut response).ok()?;
    (response.split(' ').nth(1) == Some("200")).then_some(response)
}

/// The end of `dev --help`.
pub fn logins_help() -> String {
    let registrars = REGISTRARS.map(|(handle, _)| handle).join(", ");
    let mut help = format!(
        "TLDs: test (needs a registrant, admin and tech) and example (no contacts). The history is in demo and town.\n\
         Registrars: {registrars}. The largest one of the history is {MAIN_REGISTRAR}.\n\
         Every registrar and user has the password NAME-secret. These commands print the users' one-time codes:\n"
    );
    for (name, secret) in USERS.into_iter().chain([MAIN_USER]) {
        let _ = writeln!(help, "  {name}: namingo-admin user totp {}", TotpSecret::new(*secret).to_base32());
    }
    help
}
