//! What `dev` prints: where to click, and three commands to try.

use super::{DevOptions, find_admin_program};
use crate::demo::{INCOMPLETE_MARKER, MAIN_REGISTRAR, MAIN_USER, REGISTRARS, USERS, ZONE_TRANSFER_KEY};
use base64::{Engine, engine::general_purpose::STANDARD};
use config::{ClusterFile, command_hint::quote, paths};
use registry::auth::TotpSecret;
use std::{
    fmt::Write as _,
    io::{self, Read, Write},
    net::{SocketAddr, TcpStream},
    thread,
    time::Duration,
};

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
    let (domain, create) = match has_history {
        true => {
            ("tour.demo", format!("--as {MAIN_REGISTRAR} create tour.demo --ns ns1.{MAIN_REGISTRAR}.demo"))
        }
        false => ("tour.example", "--as alpha create tour.example".to_owned()),
    };
    lines.push(format!("  {admin} epp {create}"));
    lines.extend(at.whois.map(|whois| format!("  whois -h {} -p {} {domain}", whois.ip(), whois.port())));
    match at.dns.filter(|_| has_history) {
        Some(dns) => {
            let (name, secret) = ZONE_TRANSFER_KEY;
            let key = format!("hmac-sha256:{name}:{}", STANDARD.encode(secret));
            lines.push(format!("  dig @{} -p {} -y {key} demo AXFR | grep ^tour", dns.ip(), dns.port()));
        }
        None => lines.extend(at.rdap.map(|rdap| format!("  curl http://{rdap}/domain/{domain}"))),
    }

    lines.push("\n`dev --help` lists ports and logins. Ctrl-C stops the registry.".into());
    lines.join("\n")
}

/// Prints the result of `text` as soon as each of these status ports answers its path with 200.
pub fn print_when_ready(urls: Vec<(SocketAddr, String)>, text: impl FnOnce() -> String + Send + 'static) {
    let is_ready = |(status, path): &(SocketAddr, String)| -> io::Result<bool> {
        let mut stream = TcpStream::connect(status)?;
        let mut response = String::new();
        stream.set_read_timeout(Some(Duration::from_secs(1)))?;
        stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())?;
        stream.read_to_string(&mut response)?;
        Ok(response.split(' ').nth(1) == Some("200"))
    };
    thread::spawn(move || {
        while !urls.iter().all(|url| is_ready(url).unwrap_or(false)) {
            thread::sleep(Duration::from_millis(100));
        }
        say!("{}", text());
    });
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
