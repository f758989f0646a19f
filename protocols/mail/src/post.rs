//! Sends mail over SMTP (RFC 5321). Errors say what the server refused. They never quote its reply, which often contains
//! the address.

use crate::{
    Mail,
    diagnosis::{is_status, missing_recipient},
};
use lettre::{
    Address,
    transport::smtp::{
        Error,
        authentication::{Credentials, Mechanism},
        client::{AsyncSmtpConnection, TlsParameters},
        commands::{Data, Mail as From, Rcpt, Rset},
        extension::{ClientId, Extension, MailBodyParameter, MailParameter},
        response::{Response, Severity},
    },
};
use std::{
    error::Error as _,
    fmt, fs,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::timeout;

/// Time limit for connecting, with TLS and log-in.
const CONNECT: Duration = Duration::from_secs(30);
/// Time limit for one answer. After the message the server may take long to check it (RFC 5321 section 4.5.3.2.6).
const ANSWER: Duration = Duration::from_secs(60);
const ACCEPT: Duration = Duration::from_secs(600);
/// Time limit for QUIT, whose answer changes nothing.
const QUIT: Duration = Duration::from_secs(5);

/// How a connection is encrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tls {
    /// From the first octet on, usually port 465.
    Implicit,
    /// After STARTTLS, usually port 587 or 25. Without it nothing is sent.
    StartTls,
    /// Not at all.
    None,
}

/// The mail server that takes our mail.
#[derive(Clone)]
pub struct Server {
    pub host: String,
    pub port: u16,
    pub tls: Tls,
    /// User, and the file with the password. It is read for each connection, so it can be changed at any time.
    pub login: Option<(String, PathBuf)>,
    /// The name that we greet with.
    pub own_name: String,
    /// Divides the time limits: 1, except in tests.
    pub speedup: u32,
}

/// Prints no password.
impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// Why a mail was not delivered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Undelivered {
    /// The server takes no mail from us at the moment, whoever gets it.
    Closed(String),
    /// It did not take this mail. It may take it later, or after somebody has changed the server's settings.
    Refused(String),
    /// There is no such mailbox, or no such domain.
    NoMailbox(String),
    /// The connection broke or fell silent after the recipient was named. That may be the fault of this one recipient.
    Interrupted(String),
    /// The connection broke after the message was sent. The server may have it.
    Unknown(String),
}

impl fmt::Display for Undelivered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Undelivered::Closed(why)
        | Undelivered::Refused(why)
        | Undelivered::NoMailbox(why)
        | Undelivered::Interrupted(why)
        | Undelivered::Unknown(why)) = self;
        f.write_str(why)
    }
}

/// An open connection to a mail server.
pub struct Post {
    wire: AsyncSmtpConnection,
    speedup: u32,
}

impl Server {
    /// Connects and logs in.
    ///
    /// # Errors
    /// Which step failed, and how.
    pub async fn open(&self) -> Result<Post, String> {
        match timeout(CONNECT / self.speedup, self.connect()).await {
            Ok(connected) => connected,
            Err(_) => Err(format!("{self:?} did not answer within {} s", CONNECT.as_secs())),
        }
    }

    async fn connect(&self) -> Result<Post, String> {
        let failed = |step: &str, error: Error| format!("{self:?}: {step}: {}", Fault::Smtp(error));
        let own_name = ClientId::Domain(self.own_name.clone());
        let tls = match self.tls {
            Tls::None => None,
            Tls::Implicit | Tls::StartTls => {
                Some(TlsParameters::new(self.host.clone()).map_err(|e| failed("TLS", e))?)
            }
        };
        let at_once = tls.clone().filter(|_| self.tls == Tls::Implicit);
        let address = (self.host.as_str(), self.port);
        let connected = AsyncSmtpConnection::connect_tokio1(address, None, &own_name, at_once, None).await;
        let mut wire = connected.map_err(|e| failed("connecting", e))?;
        if let Some(tls) = tls.filter(|_| self.tls == Tls::StartTls) {
            if !wire.can_starttls() {
                wire.abort().await;
                return Err(format!("{self:?} does not offer STARTTLS; set tls to \"tls\" or \"none\""));
            }
            wire.starttls(tls, &own_name).await.map_err(|e| failed("STARTTLS", e))?;
        }
        if let Some((user, file)) = &self.login {
            let credentials = Credentials::new(user.clone(), password(file)?);
            let mechanisms = [Mechanism::Plain, Mechanism::Login];
            if let Err(error) = wire.auth(&mechanisms, &credentials).await {
                wire.abort().await;
                return Err(failed("log-in", error));
            }
        }
        Ok(Post { wire, speedup: self.speedup })
    }
}

/// Reads a password: the first line of a file.
///
/// # Errors
/// The file can't be read, or is empty.
pub fn password(file: &Path) -> Result<String, String> {
    let text = fs::read_to_string(file).map_err(|e| format!("{}: {e}", file.display()))?;
    let password = text.lines().next().unwrap_or_default().trim_end();
    if password.is_empty() {
        Err(format!("{}: the first line is empty", file.display()))
    } else {
        Ok(password.into())
    }
}

impl Post {
    /// Whether another mail can be sent over this connection.
    pub fn is_usable(&self) -> bool {
        !self.wire.has_broken()
    }

    /// Sends a mail to one recipient.
    ///
    /// # Errors
    /// [`Undelivered`]. After some of them the connection is closed: see [`Post::is_usable`].
    pub async fn send(&mut self, mail: &Mail) -> Result<(), Undelivered> {
        let address = |text: &str| {
            text.parse::<Address>().map_err(|_| Undelivered::NoMailbox("the address is malformed".into()))
        };
        let (from, to) = (address(&mail.sender)?, address(&mail.to)?);
        let takes_eight_bits = self.wire.server_info().supports_feature(Extension::EightBitMime);
        let body = MailParameter::Body(MailBodyParameter::EightBitMime);
        let body = (!mail.octets.is_ascii() && takes_eight_bits).then_some(body);
        if let Err(fault) = self.ask(From::new(Some(from), body.into_iter().collect())).await {
            self.abort().await;
            return Err(Undelivered::Closed(fault.at("MAIL FROM")));
        }
        if let Err(fault) = self.ask(Rcpt::new(to, Vec::new())).await {
            return Err(self.refused("RCPT TO", &fault).await);
        }
        match self.ask(Data).await {
            Ok(Severity::PositiveIntermediate) => {}
            // This is not the answer to DATA. The server would read the message as commands.
            Ok(_) => {
                self.abort().await;
                return Err(Undelivered::Interrupted("the server answers out of turn".into()));
            }
            Err(fault) => return Err(self.refused("DATA", &fault).await),
        }
        match in_time(ACCEPT / self.speedup, self.wire.message(&mail.octets)).await {
            Ok(Severity::PositiveCompletion) => Ok(()),
            Err(fault) if fault.code().is_some() => Err(self.refused("the message", &fault).await),
            unclear => {
                self.abort().await;
                let why = unclear.err().map_or_else(|| "an answer out of turn".into(), |e| e.to_string());
                Err(Undelivered::Unknown(format!("the server may have the message: {why}")))
            }
        }
    }

    async fn ask(&mut self, command: impl fmt::Display) -> Result<Severity, Fault> {
        in_time(ANSWER / self.speedup, self.wire.command(command)).await
    }

    /// What an error about one mail means. The connection stays open if the server still listens.
    async fn refused(&mut self, step: &str, fault: &Fault) -> Undelivered {
        let why = fault.at(step);
        let Some(code) = fault.code() else {
            self.abort().await;
            return Undelivered::Interrupted(why);
        };
        // With 421 the server closes the connection (RFC 5321 section 3.8), but it may do so for one recipient only.
        if code == 421 || self.ask(Rset).await.is_err() {
            self.abort().await;
        }
        match missing_recipient(None, &format!("{code} {}", fault.text().unwrap_or_default()), "") {
            Ok(_) if code >= 500 => Undelivered::NoMailbox(why),
            _ => Undelivered::Refused(why),
        }
    }

    /// Says goodbye.
    pub async fn close(mut self) {
        self.abort().await;
    }

    /// Makes the connection unusable. lettre sends QUIT and would wait for its answer without a limit.
    async fn abort(&mut self) {
        drop(timeout(QUIT / self.speedup, self.wire.abort()).await);
    }
}

/// A command that failed.
enum Fault {
    /// There was no answer in time.
    Silence,
    Smtp(Error),
}

async fn in_time(
    limit: Duration,
    answer: impl Future<Output = Result<Response, Error>>,
) -> Result<Severity, Fault> {
    match timeout(limit, answer).await {
        Ok(answered) => answered.map(|answer| answer.code().severity).map_err(Fault::Smtp),
        Err(_) => Err(Fault::Silence),
    }
}

impl Fault {
    /// Describes the fault as that of a step of the transaction.
    fn at(&self, step: &str) -> String {
        format!("{step} {}: {self}", if self.code().is_some() { "was refused" } else { "failed" })
    }

    /// The code of a refusal.
    fn code(&self) -> Option<u16> {
        match self {
            Fault::Smtp(error) => error.status().map(u16::from),
            Fault::Silence => None,
        }
    }

    /// The words of a refusal, which must not be logged.
    fn text(&self) -> Option<String> {
        let Fault::Smtp(error) = self else { return None };
        Some(error.status().and(error.source())?.to_string())
    }

    /// The status (RFC 3463) at the beginning of a refusal.
    fn status(&self) -> Option<String> {
        self.text()?.split_whitespace().next().filter(|word| is_status(word)).map(str::to_owned)
    }
}

/// Uses words of our own. Answers of servers contain addresses, so only their codes are repeated.
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let error = match self {
            Fault::Silence => return f.write_str("no answer in time"),
            Fault::Smtp(error) => error,
        };
        match (error.status(), self.status(), error.source()) {
            (Some(code), Some(status), _) => write!(f, "{code} {status}"),
            (Some(code), None, _) => write!(f, "{code}"),
            (None, _, Some(source)) if !error.is_response() => write!(f, "{source}"),
            (None, ..) => f.write_str("the answer is not SMTP"),
        }
    }
}
