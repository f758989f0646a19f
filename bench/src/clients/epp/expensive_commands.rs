//! The most expensive commands that a registrar can send. Each makes a node do as much as the limits allow.

use super::{
    Account, Epp, EppWorkload, Session,
    frames::{CONTACT, DOMAIN, HOST, THIN_TLD, create_host, frame},
};
use crate::load::{Connection, ResponseKind, Responses, Target};
use std::{error::Error, io, net::SocketAddr, sync::Arc};

/// The most objects in one check.
const CHECKED: usize = 500;
/// Hosts below the domain: one fewer than allowed.
const HOSTS: usize = 999;
/// The label of that domain.
const MANY_HOSTS_LABEL: &str = "crowded";

/// An expensive command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum ExpensiveCommand {
    /// host:check of 500 names below a domain that has 999 hosts
    HostCheck,
    /// domain:check of 500 names
    DomainCheck,
    /// contact:check of 500 handles
    ContactCheck,
    /// domain:info of a domain that has 999 hosts
    DomainInfo,
    /// A new connection with handshake and login
    Login,
}

impl ExpensiveCommand {
    pub const ALL: [ExpensiveCommand; 5] = [
        ExpensiveCommand::HostCheck,
        ExpensiveCommand::DomainCheck,
        ExpensiveCommand::ContactCheck,
        ExpensiveCommand::DomainInfo,
        ExpensiveCommand::Login,
    ];

    pub fn name(self) -> &'static str {
        match self {
            ExpensiveCommand::HostCheck => "host:check of 500",
            ExpensiveCommand::DomainCheck => "domain:check of 500",
            ExpensiveCommand::ContactCheck => "contact:check of 500",
            ExpensiveCommand::DomainInfo => "info with 999 hosts",
            ExpensiveCommand::Login => "login",
        }
    }

    /// `None` for a login, which sends nothing else.
    fn frame(self) -> Option<Vec<u8>> {
        let check = |uri, name, object: &dyn Fn(usize) -> String| {
            let objects: String =
                (0..CHECKED).map(|n| format!("<x:{name}>{}</x:{name}>", object(n))).collect();
            frame(&format!(r#"<check><x:check xmlns:x="{uri}">{objects}</x:check></check>"#))
        };
        match self {
            ExpensiveCommand::HostCheck => {
                Some(check(HOST, "name", &|n| format!("free-{n}.{MANY_HOSTS_LABEL}.{THIN_TLD}")))
            }
            ExpensiveCommand::DomainCheck => Some(check(DOMAIN, "name", &|n| format!("free-{n}.{THIN_TLD}"))),
            ExpensiveCommand::ContactCheck => Some(check(CONTACT, "id", &|n| format!("free-{n}"))),
            ExpensiveCommand::DomainInfo => Some(frame(&format!(
                r#"<info><x:info xmlns:x="{DOMAIN}"><x:name>{MANY_HOSTS_LABEL}.{THIN_TLD}</x:name></x:info></info>"#
            ))),
            ExpensiveCommand::Login => None,
        }
    }
}

/// Sessions of one registrar that repeat one command.
pub struct RepeatedCommand {
    epp: Epp,
    frame: Option<Arc<[u8]>>,
}

impl RepeatedCommand {
    /// # Errors
    /// TLS can't be configured.
    pub fn new(
        addresses: Vec<SocketAddr>,
        account: Account,
        what: ExpensiveCommand,
    ) -> Result<RepeatedCommand, rustls::Error> {
        let epp = Epp::new(addresses, vec![account], false, &EppWorkload::Create)?;
        Ok(RepeatedCommand { epp, frame: what.frame().map(Into::into) })
    }
}

/// Creates the domain and its hosts if they are missing.
///
/// # Errors
/// The connection fails, or a create is refused for another reason than that the object exists.
pub async fn create_fixtures(at: SocketAddr, account: &Account) -> Result<(), Box<dyn Error>> {
    let epp = Epp::new(vec![at], vec![account.clone()], false, &EppWorkload::Create)?;
    let mut session = epp.session(0).await?;
    let domain = format!(
        r#"<create><x:create xmlns:x="{DOMAIN}"><x:name>{MANY_HOSTS_LABEL}.{THIN_TLD}</x:name><x:authInfo><x:pw/></x:authInfo></x:create></create>"#
    );
    let hosts = (0..HOSTS).map(|n| create_host(&format!("ns{n}.{MANY_HOSTS_LABEL}.{THIN_TLD}")));
    for create in [domain].into_iter().chain(hosts) {
        match session.command(&frame(&create)).await? {
            1000 | 2302 => {}
            code => return Err(format!("answered {code}: {create}").into()),
        }
    }
    Ok(())
}

pub struct RepeatingConnection {
    session: Session,
    frame: Option<Arc<[u8]>>,
    /// For further logins.
    repeated: Arc<RepeatedCommand>,
}

impl Target for Arc<RepeatedCommand> {
    type Connection = RepeatingConnection;

    async fn connect(&self, number: usize) -> io::Result<RepeatingConnection> {
        let session = self.epp.session(number).await?;
        Ok(RepeatingConnection { session, frame: self.frame.clone(), repeated: Arc::clone(self) })
    }
}

impl Connection for RepeatingConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let code = match &self.frame {
            Some(frame) => self.session.command(frame).await?,
            None => {
                self.session = self.repeated.epp.session(0).await?;
                1000
            }
        };
        if code == 1000 {
            responses.good(ResponseKind::Code(code), 1);
        } else {
            responses.bad(ResponseKind::Code(code), 1);
        }
        Ok(())
    }
}
