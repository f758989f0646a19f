//! The time of a create on voters that are far apart.

use super::{LEADER, Row, Rows, STANDBY, WORLD, block_on, start};
use crate::{
    clients::{
        epp::{Accounts, Epp, EppWorkload},
        etcd::Etcd,
    },
    etcd_cluster::{Members, VALUE_BYTES},
    load::{self, LoadPlan, Measurement, Target},
    process_stats::Processes,
};
use std::{error::Error, sync::Arc};
use tests::wan::{EPP, Link, WanCluster};

pub fn plan(connections: u32, seconds: u32) -> LoadPlan {
    LoadPlan { connections, seconds: seconds.into(), warm_up: 2.0, rate: None, threads: Some(1) }
}

/// Also measures the processor time of the node on that machine.
pub fn run(
    cluster: &WanCluster,
    machine: u64,
    target: impl Target,
    plan: &LoadPlan,
) -> Result<Measurement, Box<dyn Error>> {
    let node = Processes::of([cluster.process_id(machine)]);
    let measured = block_on(&cluster.wan, machine, async || load::run(Arc::new(target), plan, &node).await)?;
    if measured.record.failures() > 0 || measured.record.good() == 0 {
        return Err(format!("the load has failed: {:?}", measured.record.responses()).into());
    }
    Ok(measured)
}

pub fn create(cluster: &WanCluster, node: u64, plan: &LoadPlan) -> Result<Measurement, Box<dyn Error>> {
    let accounts = Accounts { registrars: 1 }.list();
    run(
        cluster,
        node,
        Epp::new(vec![cluster.wan.at(node, EPP)], accounts, false, &EppWorkload::Create)?,
        plan,
    )
}

/// Starts etcd on the voters' machines. Also returns its leader, counted from 0.
pub fn start_etcd(cluster: &WanCluster) -> Result<(Members, usize), Box<dyn Error>> {
    let wan = &cluster.wan;
    let addresses = |port: u16| Vec::from_iter((1..=3).map(|machine| wan.at(machine, port)));
    block_on(wan, LEADER, async || {
        let command = |n: usize| wan.command(n as u64 + 1, "etcd");
        let etcd = Members::start_at(None, &addresses(2380), addresses(2379), command).await?;
        let leader = etcd.leader().await?;
        Ok((etcd, leader))
    })
}

pub fn against_etcd(seconds: u32) -> Rows {
    let cluster = start(&WORLD)?;
    let (etcd, etcd_leader) = start_etcd(&cluster)?;

    let median = |measured: Measurement| measured.record.quantile_ms(0.5);
    let mut rows = Vec::new();
    for sessions in [1, 8, 64] {
        let plan = plan(sessions, seconds);
        let puts = Etcd::new(vec![etcd.clients[etcd_leader]], VALUE_BYTES);
        rows.push(Row {
            what: format!("median create at the leader, sessions: {sessions} (ms)"),
            value: median(create(&cluster, LEADER, &plan)?),
            against: "etcd's put",
            reference: median(run(&cluster, etcd_leader as u64 + 1, puts, &plan)?),
        });
    }
    for (node, place) in [(2, "a follower"), (STANDBY, "the standby")] {
        rows.push(Row {
            what: format!("median create at {place}, sessions: 1 (ms)"),
            value: median(create(&cluster, node, &plan(1, seconds))?),
            against: "one at the leader",
            reference: rows[0].value,
        });
    }
    Ok(rows)
}

/// The snapshot shares the leader's link with the entries for the other voters.
pub fn during_snapshot(seconds: u32) -> Rows {
    const EDGE: u64 = 4;
    let voter = ("voter", Link::away(100).with_rate(10));
    let mut cluster = start(&[voter, voter, voter, ("edge", Link::away(600).with_rate(2))])?;
    cluster.stop(EDGE);
    // The edge takes over two seconds for a compressed MiB, so this outlasts the load.
    cluster.write_backlog(6 + seconds as usize / 2);
    cluster.purge_log(&[1, 2, 3]);

    let plan = plan(8, seconds);
    let without = create(&cluster, LEADER, &plan)?.record;
    cluster.start(EDGE);
    cluster.wait_until("the snapshot begins", |cluster| cluster.log(EDGE).contains("receiving a snapshot"));
    let during = create(&cluster, LEADER, &plan)?.record;

    let row = |(name, share): (&str, f64)| Row {
        what: format!("create while an edge gets a snapshot, {name} (ms)"),
        value: during.quantile_ms(share),
        against: "one before",
        reference: without.quantile_ms(share),
    };
    Ok([("median", 0.5), ("p99", 0.99)].map(row).into())
}
