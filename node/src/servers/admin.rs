//! Opens the sockets of the admin API: `DIR/node-N/admin.sock`, the shared one, and mutual TLS.

use crate::fatal_error::FatalError;
use admin::{Server, TlsSocket, UnixSocket};
use config::{ClusterFile, InstalledService, NodeBundle, paths};
use futures_util::future::OptionFuture;
use net::Shutdown;
use operations::shared_services::Services;
use std::{path::Path, sync::Arc};

pub struct AdminListeners {
    unix: UnixSocket,
    shared: Option<UnixSocket>,
    tls: TlsSocket,
}

impl AdminListeners {
    /// # Errors
    /// A port is in use, or a socket path is too long.
    pub async fn bind(
        file: &ClusterFile,
        bundle: &NodeBundle,
        socket_dir: Option<&Path>,
    ) -> Result<AdminListeners, FatalError> {
        let unix = UnixSocket::bind(&bundle.dir.join(paths::ADMIN_SOCKET))?;
        let shared = match socket_dir {
            Some(dir) => Some(bind_shared(dir, file, bundle.node)?),
            None => None,
        };

        let section = &file.nodes[&bundle.node];
        let address = section.listen_address(&section.addresses.admin);
        let tls = TlsSocket::bind(address, config::pki::tls::server_config(bundle)?).await?;
        Ok(AdminListeners { unix, shared, tls })
    }

    /// Serves until the shutdown is requested.
    pub async fn serve(self, services: Arc<Services>, metrics: net::Metrics, shutdown: Shutdown) {
        let server = Server::new(services, metrics);
        let shared = self.shared.map(|socket| server.serve_unix(socket, shutdown.clone()));
        tokio::join!(
            server.serve_unix(self.unix, shutdown.clone()),
            OptionFuture::from(shared),
            server.serve_tls(self.tls, shutdown)
        );
    }
}

/// Binds the socket for users who may not enter the data directory.
fn bind_shared(dir: &Path, file: &ClusterFile, node: u64) -> Result<UnixSocket, FatalError> {
    // Whoever finds the socket must find this too, so it comes first. Without it, commands go by the
    // service's settings.
    if let Err(error) = InstalledService::announce(dir, file, node) {
        tracing::warn!(%error, "commands can't see which files this node uses");
    }
    Ok(UnixSocket::bind(&paths::shared_socket(dir, node))?)
}
