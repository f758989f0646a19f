//! Tests HAProxy with the configuration in `docs/haproxy.cfg`: the nodes count the real clients, and the public
//! services outlive the majority.

use super::{output, tool};
use std::{
    fs,
    net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener},
    path::Path,
    process::{Command, Stdio},
};
use tests::{
    admin_cli::admin,
    process::Process,
    test_cluster::{self, TestCluster},
    wait_until,
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpSocket,
};

struct Proxy {
    _process: Process,
    whois: SocketAddr,
    das: SocketAddr,
    rdap: SocketAddr,
    epp: SocketAddr,
    panel: SocketAddr,
}

/// Starts HAProxy with the documented file, adapted to the nodes' ports. RDAP goes without TLS.
fn start(haproxy: &Path, registry: &TestCluster) -> Proxy {
    let documented = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/haproxy.cfg");
    let mut text = fs::read_to_string(documented).unwrap();
    let [whois, das, rdap, epp, panel] = [7501, 7502, 7503, 7504, 7505].map(|base| registry.at(1, base));
    for (at, public, own, base) in [
        (whois, 43, 43, 7043),
        (das, 44, 44, 7044),
        (rdap, 443, 7080, 7080),
        (epp, 700, 700, 7700),
        (panel, 8443, 7070, 7070),
    ] {
        let end = if public == 443 { " " } else { "\n" };
        text = text.replace(&format!("bind :{public}{end}"), &format!("bind {at}{end}"));
        let ipv6 = if has_ipv6() { format!("bind ::1:{} ", at.port()) } else { "# ".to_owned() };
        text = text.replace(&format!("bind :::{public} "), &ipv6);
        for node in registry.nodes() {
            for (own, base) in [(own, base), (7090, 7090)] {
                text =
                    text.replace(&format!("192.0.2.{node}:{own} "), &format!("{} ", registry.at(node, base)));
            }
        }
    }
    text = text.replace(" ssl crt /etc/haproxy/rdap.pem", "");
    let is_local = |line: &str| {
        line.starts_with('#')
            || !(line.contains("192.0.2.") || line.contains("bind :") && !line.contains("::1:"))
    };
    assert!(text.lines().all(is_local), "{text}");
    let config = registry.data_dir.join("haproxy.cfg");
    fs::write(&config, text).unwrap();
    output(Command::new(haproxy).arg("-c").arg("-f").arg(&config));
    let log = fs::File::create(registry.data_dir.join("haproxy.log")).unwrap();
    let process =
        Process::spawn(Command::new(haproxy).arg("-f").arg(&config).stdout(Stdio::null()).stderr(log));
    wait_until!(std::net::TcpStream::connect(epp).is_ok(), "HAProxy does not listen");
    Proxy { _process: process, whois, das, rdap, epp, panel }
}

fn has_ipv6() -> bool {
    TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).is_ok()
}

/// Sends bytes from one of this machine's own addresses and returns the answer.
fn query(from: u8, at: SocketAddr, sent: &str) -> std::io::Result<String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let socket = TcpSocket::new_v4()?;
        socket.bind((Ipv4Addr::new(127, 0, 0, from), 0).into())?;
        let mut wire = socket.connect(at).await?;
        wire.write_all(sent.as_bytes()).await?;
        let mut response = String::new();
        wire.read_to_string(&mut response).await?;
        Ok(response)
    })
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn proxy_protocol_counts_real_client_and_queries_survive_quorum_loss() {
    let Some(haproxy) = tool("haproxy") else { return };
    let mut registry = TestCluster::start(3, 0);
    admin(&registry, "settings set --unlimited 127.0.0.1 ::1 --whois-rate 2 --rdap-rate 1");
    assert!(registry.stop());
    registry.configure("[limits.whois]\n", "[access]\nproxies = [\"127.0.0.1\"]\n[limits.whois]\n");
    registry.restart(3, 0);
    let proxy = start(&haproxy, &registry);
    let page =
        read_over_tls(proxy.panel, &registry, "GET /login HTTP/1.1\r\nhost: localhost\r\n\r\n", "\r\n\r\n");
    assert!(page.starts_with("HTTP/1.1 200"), "{page}");
    let greeting = read_over_tls(proxy.epp, &registry, "", "</greeting>");
    assert!(greeting.contains("<greeting>"), "{greeting}");

    registry.kill(2);
    registry.kill(3);
    let log = registry.data_dir.join("haproxy.log");
    wait_until!(
        fs::read_to_string(&log).unwrap().contains("'epp' has no server available"),
        "{}",
        fs::read_to_string(&log).unwrap()
    );
    let mut addresses = vec![proxy.whois.ip()];
    match has_ipv6() {
        true => addresses.push(Ipv6Addr::LOCALHOST.into()),
        false => println!("SKIPPED: this machine has no IPv6, so HAProxy was tried over IPv4 only"),
    }
    for ip in addresses {
        let at = |service: SocketAddr| SocketAddr::new(ip, service.port());
        assert!(test_cluster::whois(at(proxy.whois), "example.test").unwrap().contains("Registry Domain ID"));
        assert_eq!(test_cluster::http(at(proxy.rdap), "GET", "/domain/example.test").unwrap().0, 200);
        let names = ["example.test".to_owned()];
        assert_eq!(test_cluster::das(at(proxy.das), &names).unwrap(), ["registered"]);
    }
    let whois = |from| query(from, proxy.whois, "nothing.test\r\n").unwrap();
    assert!(!whois(2).contains("too many queries") && !whois(2).contains("too many queries"));
    assert!(whois(2).contains("too many queries from your network"));
    assert!(!whois(3).contains("too many queries"), "another client notices nothing");
    let rdap = |from| {
        query(from, proxy.rdap, "GET /domain/nothing.test HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
            .unwrap()
    };
    assert!(rdap(2).starts_with("HTTP/1.1 404"));
    let limited = rdap(2);
    assert!(limited.starts_with("HTTP/1.1 429") && limited.contains("retry-after: "), "{limited}");
    assert!(rdap(3).starts_with("HTTP/1.1 404"));
}

/// Reads the greeting of EPP, whose TLS connection passes through the proxy.
/// Sends a text with OpenSSL, and reads the response up to `end`.
fn read_over_tls(at: SocketAddr, registry: &TestCluster, request: &str, end: &str) -> String {
    let authority = registry.data_dir.join("node-1/ca.crt");
    let at = at.to_string();
    let mut command = Command::new("openssl");
    command.args(["s_client", "-quiet", "-connect", &at, "-CAfile"]).arg(authority);
    let mut client =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    std::io::Write::write_all(client.stdin.as_mut().unwrap(), request.as_bytes()).unwrap();
    let mut stdout = client.stdout.take().unwrap();
    let mut response = Vec::new();
    let mut part = [0; 1024];
    while !String::from_utf8_lossy(&response).contains(end) {
        match std::io::Read::read(&mut stdout, &mut part).unwrap() {
            0 => break,
            read => response.extend_from_slice(&part[..read]),
        }
    }
    let _ = client.kill();
    let _ = client.wait();
    String::from_utf8_lossy(&response).into_owned()
}
