//! EPP sessions for the tests: `epp-client`, and what only tests need.

use crate::test_cluster::connect_from;
use epp_client::{Login, Server, XmlElement};
use rustls::{
    ClientConfig,
    pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer},
};
use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    ops::{Deref, DerefMut},
    sync::Arc,
};
use tls_provider::default_provider;

/// A client's certificate chain and its key.
pub type ClientIdentity = (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>);

/// A response with its result code, its text and its elements.
#[derive(Clone, Debug)]
pub struct TestEppResponse {
    pub code: u16,
    pub xml: String,
    root: XmlElement,
}

impl TestEppResponse {
    /// The text of the first element with this name. A prefix does not matter.
    pub fn text(&self, element: &str) -> Option<&str> {
        self.root.text(element.rsplit(':').next().unwrap_or(element))
    }
}

/// A session with a server. It trusts any certificate, because the tests know where they connect.
#[derive(Debug)]
pub struct Session(epp_client::Session);

impl Deref for Session {
    type Target = epp_client::Session;

    fn deref(&self) -> &epp_client::Session {
        &self.0
    }
}

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut epp_client::Session {
        &mut self.0
    }
}

impl Session {
    pub fn open(at: SocketAddr) -> Session {
        Session::try_open(at).unwrap_or_else(|e| panic!("EPP at {at}: {e}"))
    }

    pub fn try_open(at: SocketAddr) -> io::Result<Session> {
        epp_client::Session::open(&server(at, None)?).map(Session)
    }

    /// Opens a session with a client certificate (DER, with its key in PKCS#8).
    pub fn try_open_with(at: SocketAddr, certificate: &[u8], key: &[u8]) -> io::Result<Session> {
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.to_vec()));
        let identity = (vec![CertificateDer::from(certificate.to_vec())], key);
        epp_client::Session::open(&server(at, Some(identity))?).map(Session)
    }

    /// Opens a session from another address of this machine, like another client.
    pub fn try_open_from(source: Ipv4Addr, at: SocketAddr) -> io::Result<Session> {
        epp_client::Session::from_stream(connect_from(source, at)?, &server(at, None)?).map(Session)
    }

    /// Logs in with everything that the greeting offers.
    pub fn login(&mut self, registrar: &str, password: &str) {
        let response = self.try_login(registrar, password).expect("an answer to login");
        assert_eq!(response.code, 1000, "login of {registrar}: {}", response.xml);
    }

    pub fn try_login(&mut self, registrar: &str, password: &str) -> io::Result<TestEppResponse> {
        let login = Login { registrar: registrar.into(), password: password.into(), extension: None };
        self.0.login(&login).map(convert)
    }

    /// Sends a command and reads the response. `content` is the content of `<command>` without `<clTRID>`.
    ///
    /// # Errors
    /// The connection failed. It may be unknown whether the command was executed.
    pub fn command(&mut self, content: &str) -> io::Result<TestEppResponse> {
        self.0.command(content).map(convert)
    }

    /// Sends a command that must get this result code.
    #[track_caller]
    pub fn expect(&mut self, content: &str, code: u16) -> TestEppResponse {
        let response = self.command(content).expect("a response");
        assert_eq!(response.code, code, "{content}: {}", response.xml);
        response
    }

    /// Like [`Session::create`], but it must succeed.
    #[track_caller]
    pub fn register(&mut self, name: &str) -> TestEppResponse {
        let response = self.create(name).expect("a response");
        assert_eq!(response.code, 1000, "{name}: {}", response.xml);
        response
    }

    /// Creates a domain without contacts and name servers.
    ///
    /// # Errors
    /// The connection failed. The outcome may be unknown.
    pub fn create(&mut self, name: &str) -> io::Result<TestEppResponse> {
        self.command(&format!(
            "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
             <domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>"
        ))
    }

    /// Requests the data of a domain.
    pub fn info(&mut self, name: &str) -> io::Result<TestEppResponse> {
        self.command(&format!(
            "<info><domain:info xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
             </domain:info></info>"
        ))
    }

    /// Checks whether a domain can be registered.
    ///
    /// # Errors
    /// The connection failed, or the response does not say.
    pub fn is_free(&mut self, name: &str) -> io::Result<bool> {
        let response = self.command(&format!(
            "<check><domain:check xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
             </domain:check></check>"
        ))?;
        let verdict = response.xml.split("avail=\"").nth(1).and_then(|rest| rest.chars().next());
        match verdict {
            Some('1' | 't') => Ok(true),
            Some('0' | 'f') => Ok(false),
            _ => Err(io::Error::other(format!("no verdict in {}", response.xml))),
        }
    }
}

fn convert(response: epp_client::EppResponse) -> TestEppResponse {
    TestEppResponse { code: response.code, xml: response.frame, root: response.root }
}

fn server(address: SocketAddr, identity: Option<ClientIdentity>) -> io::Result<Server> {
    Ok(Server { name: "localhost".into(), address, tls: insecure_tls_config(identity)? })
}

/// Accepts any server certificate, because the tests know where they connect.
pub fn insecure_tls_config(identity: Option<ClientIdentity>) -> io::Result<Arc<ClientConfig>> {
    let config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .expect("the provider supports the default versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(test_support::AcceptAnyCertificate));
    let config = match identity {
        None => config.with_no_client_auth(),
        Some((chain, key)) => config.with_client_auth_cert(chain, key).map_err(io::Error::other)?,
    };
    Ok(Arc::new(config))
}
