//! EPP: check, info and create over many sessions of logged-in registrars.

mod frames;
mod real_creates;
mod session;

pub use frames::{Frame, create_own, renew};
pub use real_creates::{REAL_TLD, RealCreates, SharedObjects};
pub use session::{Account, Session};

use super::insecure_tls::Connector;
use crate::{
    load::{Connection, ResponseKind, Responses, Target},
    name_generator::{self, Label, Labels, NameSampler, Population},
};
use std::{
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{SystemTime, UNIX_EPOCH},
};
use tokio::sync::Semaphore;

/// Simultaneous logins. A node hashes few passwords at a time and refuses logins that would wait too long.
const LOGINS: usize = 8;

/// What the sessions do.
#[derive(Clone, Debug)]
pub enum EppWorkload {
    Check(Population),
    Info(Population),
    /// Create new names.
    Create,
}

/// The registrars that the sessions use.
#[derive(Clone, Debug, clap::Args)]
pub struct Accounts {
    /// Number of registrars that share the sessions; up to 3 are those of `dev`, more are those of `bench registrars`
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=99))]
    pub registrars: u16,
}

impl Accounts {
    /// The chosen accounts with their passwords.
    pub fn list(&self) -> Vec<Account> {
        const OF_DEV: [&str; 3] = ["alpha", "beta", "gamma"];
        let count = usize::from(self.registrars);
        let names: Vec<String> = if count <= OF_DEV.len() {
            OF_DEV[..count].iter().map(|name| (*name).to_owned()).collect()
        } else {
            (1..=count).map(|n| format!("bench-{n:02}")).collect()
        };
        let account = |registrar: String| Account { password: format!("{registrar}-secret"), registrar };
        names.into_iter().map(account).collect()
    }
}

/// Sessions that all do the same work.
pub struct Epp {
    tls: Connector,
    addresses: Vec<SocketAddr>,
    accounts: Vec<Account>,
    thick: bool,
    kind: Kind,
    logins: Semaphore,
}

#[derive(Clone)]
enum Kind {
    Check(NameSampler),
    Info(NameSampler),
    Create { run: u64, created: Arc<AtomicU64> },
}

impl Epp {
    /// With `thick`, uses the TLD that requires contacts.
    ///
    /// # Errors
    /// TLS can't be configured.
    pub fn new(
        addresses: Vec<SocketAddr>,
        accounts: Vec<Account>,
        thick: bool,
        work: &EppWorkload,
    ) -> Result<Epp, rustls::Error> {
        let kind = match work {
            EppWorkload::Check(population) => Kind::Check(NameSampler::new(population)),
            EppWorkload::Info(population) => Kind::Info(NameSampler::new(population)),
            EppWorkload::Create => Kind::Create { run: run(), created: Arc::default() },
        };
        let logins = Semaphore::new(LOGINS);
        Ok(Epp { tls: Connector::new()?, addresses, accounts, thick, kind, logins })
    }

    /// Opens a session outside of a load. As the number grows, the address changes first, then the registrar.
    ///
    /// # Errors
    /// The connection fails or the login is refused.
    pub async fn session(&self, number: usize) -> io::Result<Session> {
        let at = self.addresses[number % self.addresses.len()];
        let _login = self.logins.acquire().await.map_err(io::Error::other)?;
        Session::open(&self.tls, at, self.account(number)).await
    }

    fn account(&self, number: usize) -> &Account {
        &self.accounts[self.account_number(number)]
    }

    /// The registrar that a session uses.
    pub fn account_number(&self, session: usize) -> usize {
        session / self.addresses.len() % self.accounts.len()
    }

    /// Creates what thick domains need: each registrar's contacts, and name servers. Skips what exists.
    ///
    /// # Errors
    /// The connection fails, or a create is refused for another reason than that the object exists.
    pub async fn create_fixtures(&self) -> io::Result<()> {
        if !self.thick {
            return Ok(());
        }
        for account in &self.accounts {
            let mut session = Session::open(&self.tls, self.addresses[0], account).await?;
            for create in frames::contacts(&account.registrar).into_iter().chain(frames::hosts()) {
                match session.command(&create).await? {
                    1000 | 2302 => {}
                    code => {
                        let what = String::from_utf8_lossy(&create[4..]);
                        return Err(io::Error::other(format!("answered {code}: {what}")));
                    }
                }
            }
        }
        Ok(())
    }

    /// The create that the session with this number sends. Its name can be changed.
    pub fn create_frame(&self, number: usize) -> Frame {
        if self.thick {
            frames::create_thick(self.tld(), &self.account(number).registrar)
        } else {
            frames::create_thin(self.tld())
        }
    }

    /// The TLD of the names.
    pub fn tld(&self) -> &'static str {
        tld(self.thick)
    }
}

/// The TLD of thin or thick names.
pub fn tld(thick: bool) -> &'static str {
    if thick { frames::THICK_TLD } else { frames::THIN_TLD }
}

/// A number for this run that differs from those of the last few years: seconds since 1970, shortened to 27 bits.
fn run() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs()) & ((1 << 27) - 1)
}

impl Target for Epp {
    type Connection = EppConnection;

    async fn connect(&self, number: usize) -> io::Result<EppConnection> {
        let session = self.session(number).await?;
        let (frame, names) = match &self.kind {
            Kind::Check(draw) => (frames::check(self.tld()), Names::Drawn(draw.source())),
            Kind::Info(draw) => (frames::info(self.tld()), Names::Drawn(draw.source())),
            Kind::Create { run, created } => {
                (self.create_frame(number), Names::New { run: *run, created: created.clone() })
            }
        };
        Ok(EppConnection { session, frame, names })
    }
}

pub struct EppConnection {
    session: Session,
    frame: Frame,
    names: Names,
}

enum Names {
    Drawn(Labels),
    New { run: u64, created: Arc<AtomicU64> },
}

impl EppConnection {
    fn next(&mut self) -> Label {
        match &mut self.names {
            Names::Drawn(labels) => labels.next(),
            Names::New { run, created } => {
                name_generator::created(*run, created.fetch_add(1, Ordering::Relaxed))
            }
        }
    }
}

impl Connection for EppConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let label = self.next();
        let code = self.session.command(self.frame.with_label(&label)).await?;
        if (1000..2000).contains(&code) {
            responses.good(ResponseKind::Code(code), 1);
        } else {
            responses.bad(ResponseKind::Code(code), 1);
        }
        Ok(())
    }
}
