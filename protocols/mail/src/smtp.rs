//! Sends mail over SMTP (RFC 5321). Errors say what the server refused. They never quote its reply, which often contains
//! the address.

use crate::{
    EncodedMail, PasswordFileError, SmtpConnectError,
    bounce_classification::{is_status, missing_recipient},
    implicit_tls::ImplicitTls,
    mime_message::parse_address,
};
use lettre::transport::smtp::{
    Error,
    authentication::{Credentials, Mechanism},
    client::{AsyncSmtpConnection, AsyncTokioStream, TlsParameters},
    commands::{Data, Mail as From, Rcpt, Rset},
    extension::{ClientId, Extension, MailBodyParameter, MailParameter},
    response::{Response, Severity},
};
use std::{
    error::Error as _,
    fmt, fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::timeout;

/// Time limit for connecting, with TLS and log-in. The look-up of the name has its own.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// Time limit for one reply. After the message the server may take long to check it (RFC 5321 section 4.5.3.2.6).
const REPLY_TIMEOUT: Duration = Duration::from_secs(60);
const DATA_TIMEOUT: Duration = Duration::from_secs(600);
/// Time limit for QUIT, whose reply changes nothing.
const QUIT_TIMEOUT: Duration = Duration::from_secs(5);

/// How a connection is encrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpTls {
    /// From the first byte on, usually port 465.
    Implicit,
    /// After STARTTLS, usually port 587 or 25. Without it nothing is sent.
    StartTls,
    /// Not at all.
    None,
}

/// The mail server that takes our mail.
#[derive(Clone)]
pub struct SmtpServer {
    pub host: String,
    pub port: u16,
    pub tls: SmtpTls,
    /// User, and the file with the password. It is read for each connection, so it can be changed at any time.
    pub login: Option<(String, PathBuf)>,
    /// The name that we greet with.
    pub helo_name: String,
    /// Divides the time limits: 1, except in tests.
    pub speedup: u32,
}

/// Prints no password.
impl fmt::Debug for SmtpServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// Why a mail was not delivered.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub enum DeliveryError {
    /// The server takes no mail from us at the moment, whoever gets it.
    Unavailable(String),
    /// It did not take this mail. It may take it later, or after somebody has changed the server's settings.
    Refused(String),
    /// There is no such mailbox, or no such domain.
    NoMailbox(String),
    /// The connection broke or fell silent after the recipient was named. That may be the fault of this one recipient.
    Interrupted(String),
    /// The connection broke after the message was sent. The server may have it.
    Unknown(String),
}

/// An open connection to a mail server.
pub struct SmtpConnection {
    stream: AsyncSmtpConnection,
    speedup: u32,
}

impl SmtpServer {
    /// Connects and logs in.
    pub async fn open(&self) -> Result<SmtpConnection, SmtpConnectError> {
        self.open_within(CONNECT_TIMEOUT).await
    }

    /// The same with another time limit, which begins after the look-up.
    pub async fn open_within(&self, limit: Duration) -> Result<SmtpConnection, SmtpConnectError> {
        let addresses = dial::look_up(&format!("{}:{}", self.host, self.port)).addresses().await?;

        // One address gets only half of the time, so that the error can name those that are silent.
        match timeout(limit / self.speedup, Box::pin(self.connect(&addresses, limit / 2))).await {
            Ok(connected) => connected,
            Err(_) => {
                Err(SmtpConnectError::Timeout { server: format!("{self:?}"), seconds: limit.as_secs() })
            }
        }
    }

    async fn transport(
        &self,
        addresses: &[SocketAddr],
        limit: Duration,
    ) -> io::Result<Box<dyn AsyncTokioStream>> {
        let (_, tcp) = dial::Race::new(addresses, limit).connect().await?;
        // Otherwise the end of a message would wait until its body is acknowledged.
        tcp.set_nodelay(true)?;

        if self.tls == SmtpTls::Implicit {
            return Ok(Box::new(ImplicitTls::handshake(&self.host, tcp).await?));
        }
        Ok(Box::new(tcp))
    }

    async fn connect(
        &self,
        addresses: &[SocketAddr],
        limit: Duration,
    ) -> Result<SmtpConnection, SmtpConnectError> {
        let failed = |step, error| SmtpConnectError::Step {
            server: format!("{self:?}"),
            step,
            cause: SmtpCommandError::Smtp(error),
        };

        let transport = self.transport(addresses, limit).await;
        let transport =
            transport.map_err(|cause| SmtpConnectError::Connect { server: format!("{self:?}"), cause })?;
        let helo_name = ClientId::Domain(self.helo_name.clone());
        let connected = AsyncSmtpConnection::connect_with_transport(transport, &helo_name).await;
        let mut stream = connected.map_err(|e| failed("connecting", e))?;

        if self.tls == SmtpTls::StartTls {
            // Going on without TLS would expose the password and the mail to anyone who strips the offer.
            if !stream.can_starttls() {
                stream.abort().await;
                return Err(SmtpConnectError::NoStartTls { server: format!("{self:?}") });
            }
            let host = self.host.clone();
            let read =
                path_permits::read(path_permits::SYSTEM_ROOTS, move |_| TlsParameters::new(host)).await;
            let tls =
                read.map_err(|cause| SmtpConnectError::Connect { server: format!("{self:?}"), cause })?;
            let tls = tls.map_err(|e| failed("TLS", e))?;
            stream.starttls(tls, &helo_name).await.map_err(|e| failed("STARTTLS", e))?;
        }

        if let Some((user, file)) = &self.login {
            // The file is read for each connection, so that a new password needs no restart.
            let credentials = Credentials::new(user.clone(), reread_password(file).await?);
            let mechanisms = [Mechanism::Plain, Mechanism::Login];
            if let Err(error) = stream.auth(&mechanisms, &credentials).await {
                stream.abort().await;
                return Err(failed("log-in", error));
            }
        }

        Ok(SmtpConnection { stream, speedup: self.speedup })
    }
}

/// Reads a password: the first line of a file.
///
/// # Errors
/// The file can't be read, or is empty.
pub fn read_password(file: &Path) -> Result<String, PasswordFileError> {
    let text =
        fs::read_to_string(file).map_err(|cause| PasswordFileError::Io { path: file.into(), cause })?;
    let password = text.lines().next().unwrap_or_default().trim_end();
    if password.is_empty() { Err(PasswordFileError::Empty(file.into())) } else { Ok(password.into()) }
}

/// [`read_password`] for a node that runs. The file may be on a mount that hangs.
///
/// # Errors
/// As that, or the file is not read in time.
pub async fn reread_password(file: &Path) -> Result<String, PasswordFileError> {
    let read = path_permits::read(file, read_password).await;
    read.map_err(|cause| PasswordFileError::Io { path: file.into(), cause })?
}

impl SmtpConnection {
    /// Whether another mail can be sent over this connection.
    pub fn is_usable(&self) -> bool {
        !self.stream.has_broken()
    }

    /// Sends a mail. It counts as sent if the server takes it for any of its recipients.
    ///
    /// # Errors
    /// [`DeliveryError`]. After some of them the connection is closed: see [`SmtpConnection::is_usable`].
    pub async fn send(&mut self, mail: &EncodedMail) -> Result<(), DeliveryError> {
        let address = |text: &str| {
            parse_address(text).ok_or_else(|| DeliveryError::NoMailbox("the address is malformed".into()))
        };
        let from = address(&mail.sender)?;
        let recipients = mail.to.iter().map(|to| address(to)).collect::<Result<Vec<_>, _>>()?;

        let takes_eight_bits = self.stream.server_info().supports_feature(Extension::EightBitMime);
        let body = MailParameter::Body(MailBodyParameter::EightBitMime);
        let body = (!mail.bytes.is_ascii() && takes_eight_bits).then_some(body);
        if let Err(error) = self.send_command(From::new(Some(from), body.into_iter().collect())).await {
            self.abort().await;
            return Err(DeliveryError::Unavailable(error.describe("MAIL FROM")));
        }

        let mut refused = 0;
        for to in recipients {
            let Err(error) = self.send_command(Rcpt::new(to, Vec::new())).await else { continue };
            refused += 1;
            let is_session_over = matches!(error.code(), None | Some(421));
            if is_session_over || refused == mail.to.len() {
                return Err(self.classify_error("RCPT TO", &error).await);
            }
        }

        match self.send_command(Data).await {
            Ok(Severity::PositiveIntermediate) => {}
            // This is not the answer to DATA. The server would read the message as commands.
            Ok(_) => {
                self.abort().await;
                return Err(DeliveryError::Interrupted("the server answers out of turn".into()));
            }
            Err(error) => return Err(self.classify_error("DATA", &error).await),
        }

        match with_timeout(DATA_TIMEOUT / self.speedup, self.stream.message(&mail.bytes)).await {
            Ok(Severity::PositiveCompletion) => Ok(()),
            Err(error) if error.code().is_some() => Err(self.classify_error("the message", &error).await),
            unclear => {
                self.abort().await;
                let reason = unclear.err().map_or_else(|| "an answer out of turn".into(), |e| e.to_string());
                Err(DeliveryError::Unknown(format!("the server may have the message: {reason}")))
            }
        }
    }

    async fn send_command(&mut self, command: impl fmt::Display) -> Result<Severity, SmtpCommandError> {
        with_timeout(REPLY_TIMEOUT / self.speedup, self.stream.command(command)).await
    }

    /// What an error about one mail means. The connection stays open if the server still listens.
    async fn classify_error(&mut self, step: &str, error: &SmtpCommandError) -> DeliveryError {
        let reason = error.describe(step);
        let Some(code) = error.code() else {
            self.abort().await;
            return DeliveryError::Interrupted(reason);
        };
        // With 421 the server closes the connection (RFC 5321 section 3.8), but it may do so for one recipient only.
        if code == 421 || self.send_command(Rset).await.is_err() {
            self.abort().await;
        }
        match missing_recipient(None, &format!("{code} {}", error.text().unwrap_or_default()), "") {
            Ok(_) if code >= 500 => DeliveryError::NoMailbox(reason),
            _ => DeliveryError::Refused(reason),
        }
    }

    /// Sends QUIT.
    pub async fn close(mut self) {
        self.abort().await;
    }

    /// Makes the connection unusable. lettre sends QUIT and would wait for its answer without a limit.
    async fn abort(&mut self) {
        drop(timeout(QUIT_TIMEOUT / self.speedup, self.stream.abort()).await);
    }
}

/// A command that failed.
pub enum SmtpCommandError {
    /// There was no answer in time.
    Timeout,
    Smtp(Error),
}

async fn with_timeout(
    limit: Duration,
    reply: impl Future<Output = Result<Response, Error>>,
) -> Result<Severity, SmtpCommandError> {
    match timeout(limit, reply).await {
        Ok(result) => result.map(|reply| reply.code().severity).map_err(SmtpCommandError::Smtp),
        Err(_) => Err(SmtpCommandError::Timeout),
    }
}

impl SmtpCommandError {
    /// Describes the error as that of a step of the transaction.
    fn describe(&self, step: &str) -> String {
        format!("{step} {}: {self}", if self.code().is_some() { "was refused" } else { "failed" })
    }

    /// The code of a refusal.
    fn code(&self) -> Option<u16> {
        match self {
            SmtpCommandError::Smtp(error) => error.status().map(u16::from),
            SmtpCommandError::Timeout => None,
        }
    }

    /// The text of a refusal, which must not be logged.
    fn text(&self) -> Option<String> {
        let SmtpCommandError::Smtp(error) = self else { return None };
        Some(error.status().and(error.source())?.to_string())
    }

    /// The status (RFC 3463) at the beginning of a refusal.
    fn status(&self) -> Option<String> {
        self.text()?.split_whitespace().next().filter(|word| is_status(word)).map(str::to_owned)
    }
}

/// Never shows the server's reply, as a derived implementation would.
impl fmt::Debug for SmtpCommandError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Replies of servers contain addresses, so only their codes are repeated.
impl fmt::Display for SmtpCommandError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let error = match self {
            SmtpCommandError::Timeout => return f.write_str("no answer in time"),
            SmtpCommandError::Smtp(error) => error,
        };
        match (error.status(), self.status(), error.source()) {
            (Some(code), Some(status), _) => write!(f, "{code} {status}"),
            (Some(code), None, _) => write!(f, "{code}"),
            (None, _, Some(source)) if !error.is_response() => write!(f, "{source}"),
            (None, ..) => f.write_str("the answer is not SMTP"),
        }
    }
}
