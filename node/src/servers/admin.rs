//! Opens the sockets of the admin API: `DIR/node-N/admin.sock`, the shared one, and mutual TLS.

use crate::fatal_error::FatalError;
use admin::{Server, TlsSocket, UnixSocket};
use config::{ClusterFile, InstalledService, NodeBundle, paths};
use futures_util::future::OptionFuture;
use net::Shutdown;
use operations::Services;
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
        // Whoever finds the shared socket must find this too. Without it, commands go by the service's settings.
        if let Some(Err(error)) = socket_dir.map(|dir| InstalledService::announce(dir, file, bundle.node)) {
            tracing::warn!(%error, "commands can't see which files this node uses");
        }
        let shared =
            socket_dir.map(|dir| UnixSocket::bind(&paths::shared_socket(dir, bundle.node))).transpose()?;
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
