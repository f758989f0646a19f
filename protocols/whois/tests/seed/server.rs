//! Runs a public service on a free port.

use net::{
    ClientTimeouts, Listener, ListenerLimits, Metrics, QueryRates, RateLimiter, Service, Shutdown,
    ShutdownTrigger,
};
use prometheus_client::registry::Registry;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::task::JoinHandle;

pub struct Server {
    pub address: SocketAddr,
    pub registry: Registry,
    pub trigger: ShutdownTrigger,
    pub task: JoinHandle<()>,
}

impl Server {
    pub async fn start<F: Future<Output = ()> + Send + 'static>(
        service: Service,
        queries: QueryRates,
        serve: impl FnOnce(Listener, Metrics, Shutdown) -> F,
    ) -> Server {
        let mut registry = Registry::default();
        let metrics = Metrics::register(&mut registry);
        let limits = ListenerLimits {
            connections: 64,
            connections_per_source: 64,
            handshake: Duration::from_secs(60),
            drain: Duration::from_secs(60),
            timeout: ClientTimeouts { idle: Duration::from_secs(60), write: Duration::from_secs(60) },
        };
        let any = "127.0.0.1:0".parse().unwrap();
        let listener = Listener::bind(any, service, limits, metrics.clone()).await.unwrap();
        let limiter = Arc::new(RateLimiter::default());
        limiter.configure(queries, Vec::new());
        let listener = listener.with_rate_limiter(limiter);

        let address = listener.address();
        let (trigger, shutdown) = net::shutdown();
        let task = tokio::spawn(serve(listener, metrics, shutdown));
        Server { address, registry, trigger, task }
    }
}
