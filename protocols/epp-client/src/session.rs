//! A session with a server: the greeting, the login, then commands one after the other.

use crate::{
    EppResponse, Server, XmlElement,
    command_xml::{self, elements, escape},
    deadline_stream::DeadlineStream,
};
use rustls::{ClientConnection, StreamOwned, pki_types::ServerName};
use std::{
    fmt,
    io::{self, Read, Write},
    net::TcpStream,
    time::Duration,
};

/// How long a server may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a server may take to read a whole frame, or to send one.
const FRAME_TIMEOUT: Duration = Duration::from_secs(60);
/// Largest response in bytes.
const FRAME_MAX: usize = 16 << 20;

const LOGIN_SECURITY: &str = "urn:ietf:params:xml:ns:epp:loginSec-1.0";

/// A registrar's credentials.
#[derive(Clone, Default)]
pub struct Login {
    pub registrar: String,
    pub password: String,
    /// A complete `<extension>` element, if the server requires one for the login.
    pub extension: Option<String>,
}

impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Login({})", self.registrar)
    }
}

pub struct Session {
    stream: StreamOwned<ClientConnection, DeadlineStream>,
    /// The greeting document of the server.
    pub greeting: String,
    parsed_greeting: XmlElement,
    sent: u64,
}

impl fmt::Debug for Session {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Session({} commands)", self.sent)
    }
}

impl Session {
    /// Connects and reads the greeting.
    ///
    /// # Errors
    /// The server can't be reached, its certificate is not trusted, or it sends no greeting.
    pub fn open(server: &Server) -> io::Result<Session> {
        Session::from_stream(TcpStream::connect_timeout(&server.address, CONNECT_TIMEOUT)?, server)
    }

    /// Starts TLS on a connection to the server and reads the greeting.
    ///
    /// # Errors
    /// The certificate of the server is not trusted, or it sends no greeting.
    pub fn from_stream(tcp: TcpStream, server: &Server) -> io::Result<Session> {
        tcp.set_nodelay(true)?;
        let tcp = DeadlineStream::new(tcp, FRAME_TIMEOUT);
        let name = ServerName::try_from(server.name.clone()).map_err(io::Error::other)?;
        let tls = ClientConnection::new(server.tls.clone(), name).map_err(io::Error::other)?;
        let greeting = String::new();
        let parsed = XmlElement::default();
        let mut session =
            Session { stream: StreamOwned::new(tls, tcp), greeting, parsed_greeting: parsed, sent: 0 };
        session.greeting = session.receive()?;
        let parsed = XmlElement::parse(&session.greeting);
        session.parsed_greeting =
            parsed.map_err(|e| io::Error::other(format!("the greeting is not XML: {e}")))?;
        Ok(session)
    }

    /// Opens a session with the first address that answers.
    ///
    /// # Errors
    /// No address answers. The error names each one with its cause.
    pub fn open_any(servers: &[Server]) -> io::Result<Session> {
        let addresses: Vec<_> = servers.iter().map(|server| server.address).collect();
        let mut race = dial::Race::new(&addresses, CONNECT_TIMEOUT);
        loop {
            let (address, tcp) = race.connect_blocking()?;
            let server = servers.iter().find(|server| server.address == address);
            match Session::from_stream(tcp, server.expect("the race has only these addresses")) {
                Ok(session) => return Ok(session),
                Err(error) => race.record_failure(address, error),
            }
        }
    }

    /// The certificate that the server showed, in DER.
    pub fn certificate(&self) -> Option<Vec<u8>> {
        let peer_cert = self.stream.conn.peer_certificates().and_then(|chain| chain.first());
        peer_cert.map(|certificate| certificate.to_vec())
    }

    /// The parsed greeting.
    pub fn parsed_greeting(&self) -> &XmlElement {
        &self.parsed_greeting
    }

    /// Whether the greeting lists this object or extension.
    pub fn offers(&self, uri: &str) -> bool {
        ["objURI", "extURI"].iter().any(|element| self.parsed_greeting.texts(element).contains(&uri))
    }

    /// Logs in with all services that the greeting offers. If login security (RFC 8807) is among them, the password
    /// goes into that extension.
    ///
    /// # Errors
    /// The connection failed. A refused login is not an error but a response.
    pub fn login(&mut self, login: &Login) -> io::Result<EppResponse> {
        let all = |name: &str| elements(name, self.parsed_greeting.texts(name));
        let extensions = match all("extURI") {
            none if none.is_empty() => none,
            some => format!("<svcExtension>{some}</svcExtension>"),
        };
        let mut extension = login.extension.clone().unwrap_or_default();
        let mut password = escape(&login.password);
        if self.offers(LOGIN_SECURITY) && login.extension.is_none() {
            extension = format!(
                "<extension><loginSec xmlns=\"{LOGIN_SECURITY}\"><pw>{password}</pw></loginSec></extension>"
            );
            "[LOGIN-SECURITY]".clone_into(&mut password);
        }
        let content = format!(
            "<login><clID>{}</clID><pw>{password}</pw><options><version>1.0</version><lang>en</lang></options>\
             <svcs>{}{extensions}</svcs></login>{extension}",
            escape(&login.registrar),
            all("objURI"),
        );
        self.command(&content)
    }

    /// Sends a command and reads the response. `content` is the content of `<command>` without `<clTRID>`.
    ///
    /// # Errors
    /// The connection failed. It may be unknown whether the command was executed.
    pub fn command(&mut self, content: &str) -> io::Result<EppResponse> {
        self.sent += 1;
        let frame = command_xml::command(content, &format!("command-{}", self.sent));
        EppResponse::parse(self.exchange(&frame)?)
    }

    /// Sends a document and reads the next one.
    pub fn exchange(&mut self, frame: &str) -> io::Result<String> {
        self.send(frame.as_bytes())?;
        self.receive()
    }

    /// Sends a document. It need not be XML.
    ///
    /// # Errors
    /// The connection failed.
    pub fn send(&mut self, frame: &[u8]) -> io::Result<()> {
        let length = u32::try_from(frame.len() + 4).map_err(io::Error::other)?;
        self.send_raw(&[&length.to_be_bytes(), frame].concat())
    }

    /// Sends bytes without a length before them.
    ///
    /// # Errors
    /// The connection failed.
    pub fn send_raw(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.stream.sock.reset_deadline(FRAME_TIMEOUT);
        self.stream.write_all(bytes)?;
        self.stream.flush()
    }

    /// Reads a document.
    ///
    /// # Errors
    /// The connection failed or ended.
    pub fn receive(&mut self) -> io::Result<String> {
        self.stream.sock.reset_deadline(FRAME_TIMEOUT);
        let mut length = [0; 4];
        self.stream.read_exact(&mut length)?;
        let length = (u32::from_be_bytes(length) as usize).saturating_sub(4);
        if length > FRAME_MAX {
            return Err(io::Error::other(format!("the server announces a frame of {length} bytes")));
        }
        let mut frame = vec![0; length];
        self.stream.read_exact(&mut frame)?;
        String::from_utf8(frame).map_err(io::Error::other)
    }
}
