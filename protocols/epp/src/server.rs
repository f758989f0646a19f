//! Runs a session for each connection, and a task that ends sessions whose registrar has lost its access.

use std::sync::Arc;

use net::{Listener, Shutdown, Tls};
use registry::{Backend, Refusal};

use crate::{
    request_kind::RequestKind, response::result_code::ResultCode, session, shared_state::EppService,
};

/// Serves EPP over TLS (RFC 5734) until `shutdown` is requested and the sessions have finished.
pub async fn serve<B: Backend>(
    listener: Listener,
    tls: Tls,
    shutdown: Shutdown,
    backend: B,
    service: Arc<EppService>,
) {
    // The counters for alarms must exist before the first event.
    let codes = [ResultCode::Ok, ResultCode::Failed].map(ResultCode::number);
    service.metrics.init_epp_counters(&RequestKind::ALL.map(RequestKind::as_str), &codes, Refusal::REASONS);

    let handler = {
        let backend = backend.clone();
        let service = Arc::clone(&service);
        move |stream, peer, shutdown| {
            session::serve(stream, peer, shutdown, backend.clone(), Arc::clone(&service))
        }
    };
    let has_session = |registrar| !service.sessions.of_registrar(registrar).is_empty();

    // Only the listener ever returns. The other three serve its sessions, and are dropped with it.
    tokio::select! {
        () = confirm_local_checks(&backend, &service) => {}
        () = service.passwords.cache.remove_expired(has_session) => {}
        () = listener.serve(tls, shutdown, handler) => {}
        () = service.sessions.watch(&backend, &service.cache) => {}
    }
}

/// Keeps this node's state confirmed, if checks are answered from it. Never returns.
async fn confirm_local_checks<B: Backend>(backend: &B, service: &EppService) {
    match &service.local_checks {
        Some(local_checks) => local_checks.keep_confirmed(backend).await,
        None => std::future::pending().await,
    }
}
