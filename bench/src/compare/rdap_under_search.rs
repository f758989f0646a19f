//! RDAP look-ups on an idle registry, and while other clients send the most expensive searches without a pause.

use super::{Candidate, Settings, Tables};
use crate::{
    clients::{PublicTarget, rdap::Rdap},
    dev_cluster::DevCluster,
    endpoints::RDAP,
    http_client,
    load::{Connection, LoadPlan, ResponseKind, Responses, Target},
    process_stats::Processes,
    report::{ReportRow, ReportTable, grouped},
    tld_setup,
};
use std::{io, net::SocketAddr};

/// Those that match nothing use the whole budget of a page. The others fill their pages.
const SEARCHES: [&str; 4] = [
    "/domains?name=*-no-such-ending",
    "/domains?nsLdhName=*",
    "/entities?fn=*-no-such-ending",
    "/domains?name=*",
];
const SEARCHERS: u32 = 8;
/// Look-ups a second, unless `--rate` is given. They don't fill the processor, so their time shows the searches' effect.
const RATE: f64 = 1000.0;

#[derive(Clone, Copy)]
struct Searcher(SocketAddr, &'static str);

impl Target for Searcher {
    type Connection = Searcher;

    async fn connect(&self, _: usize) -> io::Result<Searcher> {
        Ok(*self)
    }
}

impl Connection for Searcher {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        match http_client::get(self.0, self.1).await?.0 {
            200 => responses.good(ResponseKind::Code(200), 1),
            status => responses.bad(ResponseKind::Code(status), 1),
        }
        Ok(())
    }
}

pub async fn compare(s: &Settings, dev: &DevCluster) -> Tables {
    let tld = s.tld();
    let at = dev.endpoints.node(1, RDAP)?;
    tld_setup::change(&dev.data_dir, tld, &[("rdap_search", "\"everybody\"")])?;
    let lookups = Candidate::new(
        "look-ups",
        Rdap::plain(PublicTarget::new(vec![at], &s.population, tld)),
        Processes::default(),
    );

    let mut tables = Vec::new();
    for plan in s.plans() {
        let asking = LoadPlan { rate: plan.rate.or(Some(RATE)), threads: Some(1), ..plan.clone() };
        let searching = LoadPlan { connections: SEARCHERS, rate: None, threads: Some(1), ..plan };
        for search in SEARCHES {
            let searchers = Candidate::new("searches", Searcher(at, search), Processes::default());
            let mut idle = Vec::new();
            let mut busy = Vec::new();
            let mut searched = Vec::new();
            for _ in 0..s.slices {
                idle.push(lookups.slice(&asking).await?);
                let (asked, found) = tokio::join!(lookups.slice(&asking), searchers.slice(&searching));
                busy.push(asked?);
                searched.push(found?);
            }

            let rows = vec![
                ReportRow::median("look-ups, idle", &idle),
                ReportRow::median("look-ups, during searches", &busy),
            ];
            let title = format!(
                "RDAP while {SEARCHERS} clients repeat {search}; {} names",
                grouped(s.population.names)
            );
            let mut table = ReportTable::compared(title, rows);
            table.rows.push(ReportRow::median("searches beside them", &searched));
            tables.push(table);
        }
    }

    Ok(tables)
}
