//! Runs a session for each connection, and a task that ends sessions whose registrar has lost its access.

use std::sync::Arc;

use net::{Listener, Shutdown, Tls};
use registry::{Backend, Refusal};

use crate::{request_parser, response::result_code::ResultCode, session, shared_state::EppService};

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
    service.metrics.init_epp_counters(request_parser::METRIC_NAMES, &codes, Refusal::REASONS);
    let watching = Arc::clone(&service);
    let watched = backend.clone();
    let handler = move |stream, peer, shutdown| {
        session::serve(stream, peer, shutdown, backend.clone(), Arc::clone(&service))
    };
    let confirming = async {
        match &watching.local_checks {
            Some(local) => local.keep_confirmed(&watched).await,
            None => std::future::pending().await,
        }
    };
    let has_session = |registrar| !watching.sessions.of_registrar(registrar).is_empty();

    tokio::select! {
        () = confirming => {}
        () = watching.passwords.cache.remove_expired(has_session) => {}
        () = listener.serve(tls, shutdown, handler) => {}
        () = watching.sessions.watch(&watched, &watching.cache) => {}
    }
}
