//! Names the caller of a connection in the security log.

use super::authenticate_caller::Caller;
use operations::{ApiError, Context, api_error::ApiErrorKind, shared_services::Services};
use registry::Actor;
use security_log::{Client, EventKind, Interface};
use std::{
    io,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

const ACTION: &str = "connect";

/// The other end of a connection.
pub(super) struct Peer {
    caller: Arc<Caller>,
    /// `None` on the Unix socket.
    address: Option<IpAddr>,
    has_signed_in: AtomicBool,
}

impl Peer {
    pub fn new(caller: Caller, address: Option<IpAddr>) -> Peer {
        Peer { caller: Arc::new(caller), address, has_signed_in: AtomicBool::new(false) }
    }

    /// Authenticates a request. The first one of a connection counts as a sign-in, and so does each that is refused.
    pub async fn authenticate(&self, services: Arc<Services>) -> Result<(Client, Context), ApiError> {
        let mut client = self.claimed_client();
        let context = Context::for_caller(services, self.caller.clone()).await.inspect_err(|error| {
            if error.kind == ApiErrorKind::Forbidden {
                client.clone().event(EventKind::SignIn, ACTION).failed("no_access").record();
            }
        })?;

        client.user = match context.actor() {
            Actor::Operator { who, .. } => Some(who.name().to_owned()),
            other => other.user_name().map(str::to_owned),
        };
        if !self.has_signed_in.swap(true, Ordering::Relaxed) {
            client.clone().event(EventKind::SignIn, ACTION).record();
        }
        Ok((client, context))
    }

    /// The names come from the system or from the cluster's authority, so none is a mistyped password.
    fn claimed_client(&self) -> Client {
        let mut client = Client::anonymous(Interface::Admin, self.address);
        client.credential = Some(match &*self.caller {
            Caller::Owner => "unix_socket".to_owned(),
            Caller::UnixUser(name) => format!("unix_user {name}"),
            Caller::Node(id) => format!("node_certificate {id}"),
            Caller::Certificate { name, fingerprint } => {
                client.user = Some(name.to_string());
                format!("certificate {}", net::Fingerprint(*fingerprint))
            }
        });
        client
    }
}

/// Health checks and port scans only close the connection, which is no TLS error and gets no line.
pub(super) fn record_failed_handshake(address: Option<IpAddr>, cause: &io::Error) {
    if cause.get_ref().is_some_and(|inner| inner.is::<rustls::Error>()) {
        let client = Client::anonymous(Interface::Admin, address);
        client.event(EventKind::SignIn, ACTION).failed("tls_handshake").record();
    }
}
