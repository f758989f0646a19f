//! The time of a linearizable read on nodes that are far apart.

use super::{
    LEADER, Row, Rows, STANDBY, WORLD,
    creates::{plan, run, start_etcd},
    start,
};
use crate::{
    clients::{
        epp::{self, Accounts, Epp, EppWorkload},
        etcd::Etcd,
    },
    etcd_cluster::VALUE_BYTES,
    name_generator::{self, Population},
};
use std::error::Error;
use tests::wan::{EPP, WanCluster};

const VOTERS: [(u64, &str); 3] = [(LEADER, "the leader"), (2, "voter 2"), (3, "voter 3")];

pub fn against_etcd(seconds: u32) -> Rows {
    let cluster = start(&WORLD)?;
    let (etcd, etcd_leader) = start_etcd(&cluster)?;

    // Both get the one object that is read.
    let name = format!("{}.{}", str::from_utf8(&name_generator::label(0))?, epp::tld(false));
    cluster.session(LEADER).create(&name)?;
    run(&cluster, 1, Etcd::new(vec![etcd.clients[0]], VALUE_BYTES), &plan(1, 1))?;

    let mut rows = Vec::new();
    for sessions in [1, 8, 64] {
        for (offset, (node, place)) in VOTERS.into_iter().enumerate() {
            // Each node is compared with a member in the same role.
            let member = (etcd_leader + offset) % VOTERS.len();
            let reads = Etcd::reads(vec![etcd.clients[member]]);
            let of_etcd = run(&cluster, member as u64 + 1, reads, &plan(sessions, seconds))?;
            rows.push(Row {
                what: format!("median info at {place}, sessions: {sessions} (ms)"),
                value: median_info(&cluster, node, sessions, seconds)?,
                against: "etcd's read",
                reference: of_etcd.record.quantile_ms(0.5),
            });
        }
        rows.push(Row {
            what: format!("median info at the standby, sessions: {sessions} (ms)"),
            value: median_info(&cluster, STANDBY, sessions, seconds)?,
            against: "one at the leader",
            reference: rows[0].value,
        });
    }
    Ok(rows)
}

fn median_info(cluster: &WanCluster, node: u64, sessions: u32, seconds: u32) -> Result<f64, Box<dyn Error>> {
    let work = EppWorkload::Info(Population { names: 1, zipf: None, free: 0.0 });
    let infos = Epp::new(vec![cluster.wan.at(node, EPP)], Accounts { registrars: 1 }.list(), false, &work)?;
    Ok(run(cluster, node, infos, &plan(sessions, seconds))?.record.quantile_ms(0.5))
}
