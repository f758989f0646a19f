//! The cases with slow disks on three members of etcd, with its default timing. Requests use its JSON gateway.

use super::{
    LEAD_IN, Settings, VOTERS,
    cases::Case,
    slow_disk::SlowDisk,
    writers::{Writer, Writers},
};
use crate::{child_process::signal, etcd_cluster::Members, load_subcommands::BenchResult, world::block_on};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::{
    io::{self, Read, Write},
    net::SocketAddr,
    thread::sleep,
    time::Instant,
};
use tests::{test_cluster::connect, wan::SimulatedWan};

const CLIENT_PORT: u16 = 2379;
const PEER_PORT: u16 = 2380;

/// # Errors
/// etcd or strace is missing, or a request fails before the fault.
pub fn measure(case: Case, settings: &Settings) -> BenchResult {
    let wan = SimulatedWan::open(3)?;
    let addresses = |port: u16| VOTERS.map(|machine| wan.at(machine, port)).to_vec();
    let (members, leader) = block_on(&wan, 1, async || {
        let command = |member: usize| wan.command(member as u64 + 1, "etcd");
        let members = Members::start_at(None, &addresses(PEER_PORT), addresses(CLIENT_PORT), command).await?;
        let leader = members.leader().await? as u64 + 1;
        Ok((members, leader))
    })?;
    let process_id = |machine: u64| members.process_id(machine as usize - 1);
    let call = |machine: u64, path: &str, body: &Value| {
        wan.inside(machine, || post(wan.at(machine, CLIENT_PORT), path, body))
    };
    let status = |machine: u64| call(machine, "maintenance/status", &json!({}));
    let term =
        || io::Result::Ok(status(2)?["raftTerm"].as_str().and_then(|it| it.parse().ok()).unwrap_or(0_u64));
    let move_leader = |from: u64, to: u64| {
        call(
            from,
            "maintenance/transfer-leadership",
            &json!({"targetID": status(to)?["header"]["member_id"]}),
        )
    };

    move_leader(leader, 1)?;
    let writers = Writers::start::<Gateway>(&wan, case.serving_nodes(), CLIENT_PORT)?;
    let slow_down = |machine: &u64| SlowDisk::delay_syncs(process_id(*machine), settings.sync_delay());
    let _slow_disks = case.slow_nodes().iter().map(slow_down).collect::<Result<Vec<_>, _>>()?;
    sleep(LEAD_IN);

    let term_before = term()?;
    let began = Instant::now();
    if case != Case::SlowHandover {
        signal(process_id(1), Signal::KILL);
    } else if let Err(error) = move_leader(1, 2) {
        println!("etcd's move-leader: {error}");
    }
    settings.watch_from(began);
    println!("etcd: {}; elections: {}", writers.report(began), term()? - term_before);
    Ok(())
}

fn post(at: SocketAddr, path: &str, body: &Value) -> io::Result<Value> {
    let body = body.to_string();
    let request = format!("POST /v3/{path} HTTP/1.0\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    let mut stream = connect(at)?;
    stream.write_all(request.as_bytes())?;

    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    let (head, body) = response.split_once("\r\n\r\n").unwrap_or_default();
    if !head.starts_with("HTTP/1.0 200") {
        return Err(io::Error::other(format!("{path} at {at}: {body}")));
    }
    Ok(serde_json::from_str(body)?)
}

/// Each put has a connection of its own.
struct Gateway(SocketAddr);

impl Writer for Gateway {
    fn connect(at: SocketAddr) -> io::Result<Gateway> {
        Ok(Gateway(at))
    }

    fn write(&mut self, key: &str) -> io::Result<bool> {
        // The gateway wants Base64, and any four hexadecimal digits are that.
        let key: String = key.bytes().map(|byte| format!("{byte:04x}")).collect();
        Ok(post(self.0, "kv/put", &json!({"key": key, "value": key})).is_ok())
    }
}
