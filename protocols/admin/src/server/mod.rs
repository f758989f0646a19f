//! Serves the admin API. `listener` accepts connections, `authenticate_caller` identifies the
//! caller, and `http` passes requests to [`operations::dispatch::dispatch`].

mod authenticate_caller;
mod http;
mod listener;
mod sign_in;
mod tls_socket;
mod unix_socket;

pub use listener::SocketError;
pub use tls_socket::TlsSocket;
pub use unix_socket::UnixSocket;

use net::{Service, Shutdown, http_connection::ConnectionMetrics};
use operations::shared_services::Services;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// Serves the admin API on any number of sockets.
#[derive(Clone)]
pub struct Server {
    inner: Arc<Inner>,
}

struct Inner {
    services: Arc<Services>,
    connections: ConnectionMetrics,
    long_requests: Semaphore,
}

impl Server {
    pub fn new(services: Arc<Services>, metrics: net::Metrics) -> Server {
        let connections = ConnectionMetrics { service: Service::Admin, metrics };
        let long_requests = Semaphore::new(http::LONG_REQUESTS_MAX);
        Server { inner: Arc::new(Inner { services, connections, long_requests }) }
    }

    /// Serves the Unix socket until shutdown is requested.
    pub async fn serve_unix(&self, socket: UnixSocket, shutdown: Shutdown) {
        listener::serve(self.clone(), socket, shutdown).await;
    }

    /// Serves callers with a certificate of the cluster, until shutdown is requested.
    pub async fn serve_tls(&self, socket: TlsSocket, shutdown: Shutdown) {
        listener::serve(self.clone(), socket, shutdown).await;
    }
}
