//! The current rate of public queries, from samples of the services' counters.

use net::{Metrics, Service};
use std::{
    collections::{BTreeMap, VecDeque},
    time::{Duration, Instant},
};

pub const SERVICES: [Service; 3] = [Service::Whois, Service::Rdap, Service::Das];
const WINDOW: Duration = Duration::from_secs(10);

pub struct QueryRates {
    metrics: Metrics,
    samples: VecDeque<(Instant, [u64; 3])>,
}

impl QueryRates {
    pub fn new(metrics: Metrics) -> QueryRates {
        QueryRates { metrics, samples: VecDeque::new() }
    }

    pub fn sample(&mut self) {
        self.samples.retain(|(at, _)| at.elapsed() <= WINDOW);
        self.samples.push_back((Instant::now(), SERVICES.map(|service| self.metrics.query_total(service))));
    }

    pub fn per_minute(&self) -> BTreeMap<String, u64> {
        let Some((since, totals)) = self.samples.front() else { return BTreeMap::new() };
        let minutes = since.elapsed().as_secs_f64().max(1.0) / 60.0;
        let rate = |(service, before): (Service, &u64)| {
            let queries = self.metrics.query_total(service) - before;
            (service.to_string(), (queries as f64 / minutes).round() as u64)
        };
        SERVICES.into_iter().zip(totals).map(rate).collect()
    }
}
