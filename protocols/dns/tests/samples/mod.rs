//! What the sample and the freshness probe say about a server that drops queries, or has child zones.

use crate::random_commands::Registrar;
use dns::checks::{CheckSettings, ZoneWatch};
use registry::{DomainName, zone};
use std::{sync::Arc, time::Duration};
use tokio::{net::UdpSocket, time::timeout};

const NS: u8 = 2;
const SOA: u8 = 6;
const DS: u8 = 43;
/// The last name is in every sample.
const LAST: &[u8] = b"d54";

#[derive(Clone, Copy, PartialEq)]
enum Reply {
    Right,
    NoSuchName,
    Silence,
    /// From the zone below, which names another server.
    Child,
}
use Reply::{Child, NoSuchName, Right, Silence};

/// Decides by a query's first label and type, and by how many queries came before.
type Behaviour = fn(&[u8], u8, usize) -> Reply;

async fn serve(socket: &UdpSocket, serial: u32, behaviour: Behaviour) {
    let mut query = [0; 512];
    for count in 0..1000 {
        let (length, from) = socket.recv_from(&mut query).await.unwrap();
        // without the OPT record, which has 11 bytes
        let mut response = query[..length - 11].to_vec();
        let rtype = response[response.len() - 3];
        let reply = behaviour(&query[13..][..usize::from(query[12])], rtype, count);
        let data = match (reply, rtype) {
            (Silence, _) => continue,
            (_, SOA) => [&[0, 0][..], &serial.to_be_bytes()[..], &[0; 16][..]].concat(),
            (Right, NS) => b"\x03ns9\x09elsewhere\x07invalid\0".to_vec(),
            (Child, NS) => b"\x05other\x07invalid\0".to_vec(),
            _ => Vec::new(),
        };

        let rcode = if data.is_empty() && reply == NoSuchName { 3 } else { 0 };
        let answers = u8::from(rtype == SOA || (rtype == NS && reply == Child));
        let authorities = u8::from(rtype == NS && reply == Right);
        response[2..12].copy_from_slice(&[0x84, rcode, 0, 1, 0, answers, 0, authorities, 0, 0]);
        if !data.is_empty() {
            response.extend([0xC0, 12, 0, rtype, 0, 1, 0, 0, 0, 60, 0, u8::try_from(data.len()).unwrap()]);
            response.extend(data);
        }
        socket.send_to(&response, from).await.unwrap();
    }
}

/// A registry, the socket of its secondary, and the zone's serial.
async fn with_secondary() -> (Registrar, UdpSocket, u32) {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let mut registrar = Registrar::with_unsigned_delegations();
    registrar.add_secondary(socket.local_addr().unwrap());
    let published = zone::by_name(&registrar.view(), &DomainName::parse("example").unwrap()).unwrap();
    let serial = published.unwrap().serial.unwrap();
    (registrar, socket, serial)
}

/// The server's state after each round.
async fn states(rounds: &[Behaviour]) -> Vec<&'static str> {
    let (registrar, socket, serial) = with_secondary().await;
    let watch = ZoneWatch::new(CheckSettings { resolver: None, allowed_networks: Vec::new(), port: 0 }, 0);

    let mut states = Vec::new();
    for behaviour in rounds {
        let results = tokio::select! {
            results = Box::pin(watch.compare_samples(registrar.nodes[0].store(), &|_| true, &|| ())) => results.unwrap(),
            () = serve(&socket, serial, *behaviour) => panic!("too many queries"),
        };
        states.push(match (results.matching.len(), results.mismatches.len()) {
            (1, 0) => "current",
            (0, 1) => "failing",
            (0, 0) => "unknown",
            _ => panic!("{results:?}"),
        });
    }
    states
}

/// The cases run side by side, because each waits for its timeouts.
#[tokio::test]
async fn answers_are_judged_and_silence_proves_nothing() {
    let right: Behaviour = |_, _, _| Right;
    let lacks_last: Behaviour = |label, _, _| if label == LAST { NoSuchName } else { Right };
    let drops_last: Behaviour = |label, rtype, _| if label == LAST && rtype == NS { Silence } else { Right };
    let empty_and_drops_last: Behaviour =
        |label, rtype, _| if label == LAST && rtype == NS { Silence } else { NoSuchName };
    let empty_and_drops_closing_soa: Behaviour =
        |_, rtype, count| if rtype == SOA && count > 0 { Silence } else { NoSuchName };
    let lacks_last_and_drops_its_ds: Behaviour = |label, rtype, _| match (label, rtype) {
        (LAST, DS) => Silence,
        (LAST, _) => NoSuchName,
        _ => Right,
    };
    let silent: Behaviour = |_, _, _| Silence;

    let cases = [
        (vec![empty_and_drops_last], "failing"),
        (vec![empty_and_drops_closing_soa], "failing"),
        (vec![lacks_last_and_drops_its_ds], "failing"),
        (vec![right, drops_last, right], "current unknown current"),
        (vec![lacks_last, drops_last, right], "failing failing current"),
        (vec![right, silent, lacks_last, silent], "current unknown failing failing"),
    ];
    let found = futures_util::future::join_all(cases.iter().map(|(rounds, _)| states(rounds))).await;
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.join(" "))), cases.map(|(_, expected)| expected));
}

#[tokio::test]
async fn a_server_that_answers_from_child_zones_is_current() {
    let has_children: Behaviour = |_, _, _| Child;
    assert_eq!(states(&[has_children]).await, ["current"]);

    let (registrar, socket, serial) = with_secondary().await;
    let metrics = net::Metrics::register(&mut prometheus_client::registry::Registry::default());
    let context = Arc::new(dns::DnsContext::new(registrar.keys(), "main", &metrics));
    let monitor = Arc::new(dns::SecondaryMonitor::default());
    let mut notifier = dns::Notifier::bind(monitor.clone(), context, [127, 0, 0, 1].into()).await.unwrap();
    let until_current = Box::pin(async {
        while !monitor.statuses().iter().any(|status| status.behind.is_none()) {
            notifier.step(&registrar.nodes[0], false).await.unwrap();
        }
    });
    tokio::select! {
        result = timeout(Duration::from_secs(60), until_current) => result.expect("the server stays behind"),
        () = serve(&socket, serial, has_children) => panic!("too many queries"),
    }
}
