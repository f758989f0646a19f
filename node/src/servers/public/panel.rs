//! Opens the control panel, and the registrar API on the same port.

use super::context::ServerContext;
use crate::{duties, fatal_error::NodeResult};
use config::TlsService;
use epp::EppService;
use net::Service;
use panel::{PanelContext, PanelMemory, server::ApiHandler};
use registrar_api::RegistrarApi;
use registry::view::ViewCache;
use std::{net::IpAddr, sync::Arc};
use tokio::task::JoinSet;

/// Starts both, if the node has an address and a certificate for the panel.
pub async fn open(
    tasks: &mut JoinSet<()>,
    context: &ServerContext<'_>,
    epp_service: Arc<EppService>,
) -> NodeResult {
    let ServerContext { jobs, deps, shutdown, .. } = *context;
    let Some(address) = context.section().addresses.panel else { return Ok(()) };
    let Some(certificate) = context.certificates.get(TlsService::Panel) else { return Ok(()) };

    let listener = context.listen(Service::Panel, address).await?;
    tasks.spawn(jobs.clone().record_token_use(deps.services.clone(), shutdown.clone()));

    let panel = panel_context(context);
    let api = RegistrarApi::new(deps.services.clone(), epp_service);
    let connect_api = Arc::new(move |client: IpAddr| api_handler(&api, client));
    let tls = certificate.panel.clone();
    tasks.spawn(panel::serve(listener, tls, shutdown.clone(), panel, deps.metrics.clone(), connect_api));
    Ok(())
}

/// Starts the job that mails the users' inboxes. The leader does that, so it also runs on a node without a panel.
pub fn start_inbox_mail(tasks: &mut JoinSet<()>, context: &ServerContext<'_>) {
    if context.file.mail.is_some() {
        let jobs = context.jobs.clone();
        tasks.spawn(jobs.mail_inboxes(panel_context(context), context.shutdown.clone()));
    }
}

fn panel_context(context: &ServerContext<'_>) -> PanelContext {
    let ServerContext { file, node, deps, .. } = *context;

    // Only `dev` has a login key.
    let memory = match deps.login_key.as_deref() {
        Some(key) => PanelMemory::with_login_links(key),
        None => PanelMemory::default(),
    };

    PanelContext {
        node,
        services: deps.services.clone(),
        cache: ViewCache::default(),
        memory,
        provider: deps.verification_provider.clone(),
        stripe: deps.stripe.clone(),
        lookup_url: duties::rdap_url(file),
    }
}

/// Answers the requests of one connection to the registrar API.
fn api_handler(api: &Arc<RegistrarApi>, client: IpAddr) -> ApiHandler {
    let connection = api.connect(client);
    Box::new(move |request| Box::pin(connection.clone().handle(request)))
}
