//! RDAP: `GET /domain/NAME` over open connections (RFC 7480). Checks only the status and length of a response, not its
//! body.

use super::{PublicTarget, Request, http::HttpConnection, insecure_tls::Connector};
use crate::{
    load::{Connection, ResponseKind, Responses, Target},
    name_generator::Label,
};
use std::io;

pub struct Rdap {
    target: PublicTarget,
    tls: Option<Connector>,
    /// What comes before `/domain`.
    base_path: &'static str,
    /// The lines after `Host`.
    headers: &'static str,
}

impl Rdap {
    pub fn plain(target: PublicTarget) -> Rdap {
        Rdap { target, tls: None, base_path: "", headers: "" }
    }

    /// Also sends `Accept`, without which ICANN's server doesn't respond.
    pub fn with_accept(target: PublicTarget, base_path: &'static str) -> Rdap {
        Rdap { target, tls: None, base_path, headers: "Accept: application/rdap+json\r\n" }
    }

    /// # Errors
    /// TLS can't be set up.
    pub fn https(target: PublicTarget) -> Result<Rdap, rustls::Error> {
        Ok(Rdap { tls: Some(Connector::new()?), ..Rdap::plain(target) })
    }

    /// The body of a response.
    ///
    /// # Errors
    /// The connection fails, or the response is not HTTP.
    pub async fn sample(&self) -> io::Result<Vec<u8>> {
        let mut line = self.connect(0).await?;
        Ok(line.http.send(line.request.next()).await?.1.to_vec())
    }
}

impl Target for Rdap {
    type Connection = RdapConnection;

    async fn connect(&self, number: usize) -> io::Result<RdapConnection> {
        let http = HttpConnection::open(self.target.address(number), self.tls.as_ref()).await?;
        let before = format!("GET {}/domain/", self.base_path);
        let after = format!(" HTTP/1.1\r\nHost: localhost\r\n{}\r\n", self.headers);
        let request = self.target.request(&before, &after);
        Ok(RdapConnection { http, request })
    }
}

pub struct RdapConnection {
    http: HttpConnection,
    request: Request,
}

impl RdapConnection {
    /// The body of the response for a registered name.
    ///
    /// # Errors
    /// The connection fails, or the status is not 200.
    pub async fn look_up(&mut self, label: Label) -> io::Result<&[u8]> {
        let (status, body) = self.http.send(self.request.with_label(label)).await?;
        if status != 200 {
            let label = String::from_utf8_lossy(&label);
            return Err(io::Error::other(format!("the RDAP query for {label} got the status {status}")));
        }
        Ok(body)
    }
}

impl Connection for RdapConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        match self.http.send(self.request.next()).await?.0 {
            status @ (200 | 404) => responses.good(ResponseKind::Code(status), 1),
            status => responses.bad(ResponseKind::Code(status), 1),
        }
        Ok(())
    }
}
