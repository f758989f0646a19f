//! Follows `docs/how-to/anycast.md` with three edges and a router, each with BIRD. The test stands in for systemd.

use super::{WITHOUT_CERTIFICATE, edit_config, one_voter};
use std::{
    fs,
    io::{BufRead, BufReader, Write},
    net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket},
    process::Command,
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};
use tests::{
    process::Process,
    test_cluster::connect,
    wan::{DAS, Link, METRICS, WanCluster},
};

const GUIDE: &str = include_str!("../../../docs/how-to/anycast.md");
pub(super) const BIRD: &str = include_str!("../../../docs/anycast/bird.conf");
const SERVICE: &str = include_str!("../../../docs/anycast/namingo-anycast.service");
pub(super) const CHECK: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/anycast/namingo-anycast");

const EDGES: [u64; 3] = [2, 3, 4];
const ROUTER: u64 = 5;
const ANYCAST: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(203, 0, 113, 1)), DAS);

/// The rest of the line that begins like this.
fn after(text: &'static str, start: &str) -> &'static str {
    text.lines().find_map(|line| line.trim().strip_prefix(start)).expect(start)
}

fn start_bird(cluster: &WanCluster, machine: u64, config: &str) -> Process {
    let config = config.replace("syslog", "stderr").replace("/run/bird", ".");
    fs::write(cluster.folder(machine).join("bird.conf"), config).unwrap();
    Process::spawn(&mut cluster.shell(machine, "bird -f -c bird.conf -s bird.ctl"))
}

fn set_up(cluster: &mut WanCluster) -> Vec<Process> {
    let mut processes = Vec::new();
    let mut router =
        "router id 10.77.5.1; protocol device {} protocol kernel { ipv4 { export all; }; }".to_owned();
    for edge in EDGES {
        let options = after(GUIDE, "namingo-admin cluster invite 192.0.2.5");
        super::invite(cluster, edge, options);

        let [own, peer] = [1, 2].map(|host| Ipv4Addr::new(192, 0, 2, 4 * edge as u8 + host));
        cluster.wan.connect([(edge, own), (ROUTER, peer)]);
        router += &format!(
            "protocol bgp edge{edge} {{ local {peer} as 64496; neighbor {own} as 64500; passive; \
             ipv4 {{ import all; export none; }}; }}"
        );
        let config = BIRD.replace("192.0.2.5", &own.to_string()).replace("192.0.2.6", &peer.to_string());
        processes.push(start_bird(cluster, edge, &config));

        cluster.run(edge, after(SERVICE, "ExecStartPre=+"));
        let settings = [("NAMINGO_ANYCAST_QUIET_S", "0"), ("NAMINGO_ANYCAST_DIR", ".")];
        let check = format!("'{CHECK}' {} -s bird.ctl", cluster.wan.at(edge, METRICS));
        processes.push(Process::spawn(cluster.shell(edge, &check).envs(settings)));
    }
    processes.push(start_bird(cluster, ROUTER, &router));
    processes
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Route {
    Preferred,
    LastResort,
    Withdrawn,
}
use Route::{LastResort, Preferred, Withdrawn};

/// What the router has from an edge.
fn route(cluster: &WanCluster, edge: u64) -> Route {
    let output =
        cluster.shell(ROUTER, &format!("birdc -s bird.ctl show route all protocol edge{edge}")).output();
    match String::from_utf8(output.unwrap().stdout).unwrap().lines().find(|line| line.contains("as_path")) {
        None => Withdrawn,
        Some(path) if path.matches("64500").count() > 1 => LastResort,
        Some(_) => Preferred,
    }
}

/// On the router: the edge that its kernel sends to.
fn next_hop() -> Option<u64> {
    let socket = UdpSocket::bind("0.0.0.0:0").unwrap();
    socket.connect(ANYCAST).ok()?;
    let IpAddr::V4(source) = socket.local_addr().unwrap().ip() else { unreachable!() };
    Some((source.octets()[3] / 4).into())
}

/// Waits until the router has these routes, and uses the first of the best ones.
#[track_caller]
fn expect(cluster: &mut WanCluster, what: &str, routes: [Route; 3]) {
    let began = Instant::now();
    let best = EDGES.into_iter().zip(routes).min_by_key(|(_, route)| *route as u8).unwrap().0;
    cluster.wait_until(what, |cluster| {
        thread::sleep(Duration::from_millis(200));
        // Each look at a route starts a program, so the cheap check comes first.
        cluster.wan.inside(ROUTER, next_hop) == Some(best)
            && EDGES.into_iter().zip(routes).all(|(edge, wanted)| route(cluster, edge) == wanted)
    });
    println!("{what}: {routes:?} after {:.1?}", began.elapsed());
}

fn query() -> std::io::Result<String> {
    let mut stream = connect(ANYCAST)?;
    stream.write_all(b"shop.example\n")?;
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line)?;
    Ok(line)
}

/// Asks 20 times a second during `work`. A query may fail only if the route changes while its connection is open.
fn with_client(cluster: &mut WanCluster, work: impl FnOnce(&mut WanCluster)) {
    let (running, stop) = mpsc::channel::<()>();
    let client = move || {
        let mut answered = 0;
        let mut reset = 0;
        while stop.recv_timeout(Duration::from_millis(50)) == Err(mpsc::RecvTimeoutError::Timeout) {
            let edge = next_hop();
            match query() {
                Ok(line) if line.trim() == "shop.example registered" => answered += 1,
                _ if next_hop() != edge => reset += 1,
                other => panic!("edge {edge:?}: {other:?}"),
            }
        }
        println!("{answered} queries were answered, and {reset} met a change of the route");
        assert!(answered > reset);
    };
    let client = cluster.wan.inside(ROUTER, || thread::spawn(client));
    work(cluster);
    drop(running);
    client.join().unwrap();
}

/// The route has just left the edge, which is drained.
fn restart(cluster: &mut WanCluster, edge: u64) {
    cluster.stop(edge);
    cluster.start(edge);
    cluster.wait_for_name(edge, "shop.example");
    assert!(cluster.get(edge, "/servingz?degraded=allow").1.starts_with("drained"));
}

fn drain_and_restart_each(cluster: &mut WanCluster) {
    // Edge 2 stays drained at first, so that the others have the traffic in their turn.
    cluster.admin(2, "cluster drain 2");
    expect(cluster, "edge 2 is drained", [Withdrawn, Preferred, Preferred]);
    restart(cluster, 2);
    cluster.admin(1, "cluster drain 3");
    expect(cluster, "edge 3 is drained", [Withdrawn, Withdrawn, Preferred]);
    restart(cluster, 3);
    for beside in [1, 4] {
        let (is_done, output) = cluster.try_admin(beside, "cluster drain 4");
        assert!(!is_done && output.contains("--force"), "{output}");
    }

    cluster.admin(3, "cluster undrain 3");
    expect(cluster, "edge 3 is back", [Withdrawn, Preferred, Preferred]);
    cluster.admin(4, "cluster drain 4");
    expect(cluster, "edge 4 is drained", [Withdrawn, Preferred, Withdrawn]);
    restart(cluster, 4);
    cluster.admin(1, "cluster undrain 2");
    cluster.admin(1, "cluster undrain 4");
    expect(cluster, "all are back", [Preferred; 3]);
}

/// CI runs `a_route_steps_down_at_once_and_up_after_30_quiet_seconds` and `all_views_of_an_edge_agree` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_the_address_follows_the_edges_and_no_common_cause_withdraws_it() {
    if Command::new("bird").arg("--version").output().is_err() {
        return test_support::not_installed("bird");
    }
    let Some(mut cluster) = one_voter(ROUTER) else { return };
    cluster.session(1).register("shop.example");
    let _processes = set_up(&mut cluster);
    expect(&mut cluster, "all are announced", [Preferred; 3]);
    assert!(cluster.admin(1, "cluster status").contains("node 3 (Sydney)"));
    with_client(&mut cluster, drain_and_restart_each);

    cluster.kill(2);
    expect(&mut cluster, "an edge is killed", [Withdrawn, Preferred, Preferred]);
    edit_config(&cluster, 2, |text| text + WITHOUT_CERTIFICATE);
    with_client(&mut cluster, |cluster| {
        cluster.start(2);
        expect(cluster, "it has no certificate", [LastResort, Preferred, Preferred]);

        cluster.wan.set_link(3, Link::SMALL_PACKETS_ONLY);
        cluster.write_large_public_entry("first");
        expect(cluster, "an edge is stuck", [LastResort, LastResort, Preferred]);

        EDGES.into_iter().for_each(|edge| cluster.wan.set_link(edge, Link::SMALL_PACKETS_ONLY));
        cluster.write_large_public_entry("second");
        expect(cluster, "all edges are behind", [LastResort; 3]);

        EDGES.into_iter().for_each(|edge| cluster.wan.set_link(edge, Link::NEAR));
        expect(cluster, "they catch up", [LastResort, Preferred, Preferred]);
        cluster.kill(1);
        expect(cluster, "the voters are gone", [LastResort; 3]);

        cluster.admin(2, "cluster drain 2");
        expect(cluster, "a drain needs no leader", [Withdrawn, LastResort, LastResort]);
        restart(cluster, 2);
    });
}
