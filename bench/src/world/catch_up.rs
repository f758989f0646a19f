//! How well a node that was away uses a long and thin link.

use super::{LEADER, Row, Rows, start};
use std::{
    collections::BTreeMap,
    io::{self, Read},
    net::{TcpListener, TcpStream},
    thread,
    time::{Duration, Instant},
};
use tests::wan::{Link, SimulatedWan};

/// They catch up at the same time, each over its own link. The leader's has no limit.
const AWAY: [(&str, Link); 5] = [
    ("voter", Link::away(100).with_rate(10)),
    ("standby", Link::away(300).with_rate(10)),
    ("edge", Link::away(300).with_rate(10)),
    ("standby", Link::away(600).with_rate(2)),
    ("edge", Link::away(600).with_rate(2)),
];
const TIMEOUT: Duration = Duration::from_secs(1200);

struct Transfer {
    took: Duration,
    /// Of all IP packets to the node, also the lost ones.
    bytes: u64,
}

pub fn against_tcp(mib: usize) -> Rows {
    let mut cluster = start(&[&[("voter", Link::NEAR); 2][..], &AWAY].concat())?;
    cluster.timeout = TIMEOUT;
    let nodes = Vec::from_iter((3..).take(AWAY.len()));
    nodes.iter().for_each(|node| cluster.stop(*node));
    cluster.write_backlog(mib);
    let last = cluster.raft_metric(LEADER, "applied_index");

    eprintln!("bench: copying {mib} MiB over each link");
    let wan = &cluster.wan;
    let copies = thread::scope(|scope| {
        let threads = Vec::from_iter(nodes.iter().map(|node| scope.spawn(move || copy(wan, *node, mib))));
        threads.into_iter().map(|thread| thread.join().expect("no panic")).collect::<io::Result<Vec<_>>>()
    })?;

    eprintln!("bench: starting the nodes");
    let began = Instant::now();
    let mut behind = BTreeMap::from_iter(nodes.iter().map(|node| (*node, wan.bytes_sent_to(*node))));
    let mut done = BTreeMap::new();
    nodes.iter().for_each(|node| cluster.start(*node));
    cluster.wait_until("all have caught up", |cluster| {
        for (node, before) in
            behind.extract_if(.., |node, _| cluster.raft_metric(*node, "applied_index") >= last)
        {
            done.insert(
                node,
                Transfer { took: began.elapsed(), bytes: cluster.wan.bytes_sent_to(node) - before },
            );
        }
        behind.is_empty()
    });

    let rate = |transfer: &Transfer| (mib << 20) as f64 / 1e3 / transfer.took.as_secs_f64();
    let mut rows = Vec::new();
    for (((role, link), copy), own) in AWAY.iter().zip(&copies).zip(done.values()) {
        let row = |unit: &str, value: f64, reference: f64| Row {
            what: format!("{role} at {link} catches up ({unit})"),
            value,
            against: "a TCP copy",
            reference,
        };
        rows.push(row("kB/s", rate(own), rate(copy)));
        rows.push(row("MB sent", own.bytes as f64 / 1e6, copy.bytes as f64 / 1e6));
    }
    Ok(rows)
}

/// Sends zeros from the leader's machine over a new connection.
fn copy(wan: &SimulatedWan, to: u64, mib: usize) -> io::Result<Transfer> {
    let at = wan.at(to, 5001);
    let listener = wan.inside(to, || TcpListener::bind(at))?;
    let before = wan.bytes_sent_to(to);
    let began = Instant::now();
    let mut sender = wan.inside(LEADER, || TcpStream::connect(at))?;
    let sending = thread::spawn(move || io::copy(&mut io::repeat(0).take((mib << 20) as u64), &mut sender));

    let (mut receiver, _) = listener.accept()?;
    receiver.set_read_timeout(Some(TIMEOUT))?;
    io::copy(&mut receiver, &mut io::sink())?;
    sending.join().expect("no panic")?;
    Ok(Transfer { took: began.elapsed(), bytes: wan.bytes_sent_to(to) - before })
}
