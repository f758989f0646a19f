//! Opens the sockets of the admin API: `DIR/node-N/admin.sock`, the shared one, and mutual TLS.

use crate::fatal_error::FatalError;
use admin::{Server, TlsSocket, UnixSocket};
use config::{NodeBundle, paths};
use futures_util::future::OptionFuture;
use net::Shutdown;
use operations::Services;
use std::{future::Future, net::SocketAddr, path::Path, sync::Arc};

/// Binds the sockets. The returned future serves them until the shutdown is requested.
///
/// # Errors
/// A port is in use, or a socket path is too long.
pub async fn serve_admin(
    bundle: &NodeBundle,
    socket_dir: Option<&Path>,
    address: SocketAddr,
    metrics: net::Metrics,
    services: Arc<Services>,
    shutdown: Shutdown,
) -> Result<impl Future<Output = ()> + use<>, FatalError> {
    let unix = UnixSocket::bind(&bundle.dir.join(paths::ADMIN_SOCKET))?;
    let shared =
        socket_dir.map(|dir| UnixSocket::bind(&paths::shared_socket(dir, bundle.node))).transpose()?;
    let tls = TlsSocket::bind(address, config::pki::tls::server_config(bundle)?).await?;
    let server = Server::new(services, metrics);
    Ok(async move {
        let ending = shutdown.clone();
        let others = shared.map(|socket| server.serve_unix(socket, shutdown.clone()));
        tokio::join!(
            server.serve_unix(unix, shutdown),
            OptionFuture::from(others),
            server.serve_tls(tls, ending)
        );
    })
}
