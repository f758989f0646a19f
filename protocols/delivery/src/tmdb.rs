//! The client of the Trademark Clearinghouse's database (TMDB, RFC 9361 section 6). It was only ever run against a mock.

use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Request, Response, header::LOCATION};
use std::time::Duration;

const LOG_BYTES_MAX: usize = 1 << 20;
/// No line of a LORDN file begins with a hyphen, so a fixed one is safe.
const BOUNDARY: &str = "namingo-lordn-file";

#[derive(Debug, thiserror::Error)]
pub enum TmdbError {
    #[error("the Clearinghouse can't be reached: {}", .0.with_causes())]
    Http(#[source] HttpError),
    #[error(
        "the Clearinghouse refused the login (HTTP {0}): check the password, and that every voter's address is registered"
    )]
    Login(u16),
    #[error("{url} responded with HTTP {status}")]
    Status { url: String, status: u16 },
    #[error("the Clearinghouse's response is larger than the limit of {0} bytes")]
    TooLarge(usize),
    #[error("the Clearinghouse took the file, but named no transaction ID")]
    NoTransaction,
    #[error("the Clearinghouse has put the log on {0}, which gets no password: check the account's URL")]
    OtherServer(String),
}

impl From<HttpError> for TmdbError {
    fn from(error: HttpError) -> TmdbError {
        match error {
            HttpError::TooLarge(max) => TmdbError::TooLarge(max),
            other => TmdbError::Http(other),
        }
    }
}

pub struct Login<'a> {
    pub user: &'a str,
    pub password: &'a str,
}

/// The response to a LORDN file.
pub enum Upload {
    Received {
        transaction: String,
    },
    /// The same bytes would be refused again.
    Malformed {
        message: String,
    },
}

#[derive(Clone, Debug)]
pub struct Tmdb(Client);

impl Tmdb {
    /// `timeout` is for each request. The process must have a default provider for rustls.
    ///
    /// # Errors
    /// The machine has no root certificates.
    pub fn new(timeout: Duration) -> Result<Tmdb, TmdbError> {
        let options =
            ClientOptions { deadline: timeout, addresses: Addresses::Any, tls: None, user_agent: None };
        Ok(Tmdb(Client::new(options)?))
    }

    /// Downloads a list, a signature or the CRL.
    ///
    /// # Errors
    /// The server did not send a file of at most `max` bytes.
    pub async fn download(
        &self,
        url: &str,
        login: Option<&Login<'_>>,
        max: usize,
    ) -> Result<Vec<u8>, TmdbError> {
        Ok(send(self.0.request(Method::GET, url), login, &[200], max).await?.body().await?)
    }

    /// Posts a LORDN file.
    ///
    /// # Errors
    /// It is unknown whether the file has arrived.
    pub async fn upload(&self, url: &str, login: &Login<'_>, file: &str) -> Result<Upload, TmdbError> {
        // The RFC names no encoding. This is what Nomulus sends, and the service needs the last line break.
        let form = format!(
            "--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"file\"; filename=\"lordn.csv\"\r\n\
             Content-Type: text/csv; charset=utf-8\r\n\r\n{file}\r\n--{BOUNDARY}--\r\n"
        );
        let media_type = format!("multipart/form-data; boundary={BOUNDARY}");
        let request = self.0.request(Method::POST, url).header("content-type", &media_type).body(form);

        let response = send(request, Some(login), &[202, 400], LOG_BYTES_MAX).await?;
        let is_malformed = response.status().as_u16() == 400;
        let location =
            response.headers().get(LOCATION).and_then(|it| it.to_str().ok()).unwrap_or_default().to_owned();
        if let Ok(log) = response.url().join(&location)
            && log.origin() != response.url().origin()
        {
            return Err(TmdbError::OtherServer(log.origin().ascii_serialization()));
        }
        let message = String::from_utf8_lossy(&response.body().await?).into_owned();
        if is_malformed {
            return Ok(Upload::Malformed { message });
        }

        let ids = [message.trim(), location.rsplit('/').nth(1).unwrap_or_default()];
        let id =
            ids.into_iter().find(|id| (1..=19).contains(&id.len()) && id.bytes().all(|b| b.is_ascii_digit()));
        Ok(Upload::Received { transaction: id.ok_or(TmdbError::NoTransaction)?.to_owned() })
    }

    /// The log of a file that was posted to `url`. `None`: it is not ready.
    ///
    /// # Errors
    /// The server fails, or doesn't know the transaction.
    pub async fn log(
        &self,
        url: &str,
        login: &Login<'_>,
        transaction: &str,
    ) -> Result<Option<Vec<u8>>, TmdbError> {
        let request = self.0.request(Method::GET, &format!("{url}/{transaction}/result"));
        let response = send(request, Some(login), &[200, 204], LOG_BYTES_MAX).await?;
        if response.status().as_u16() == 204 {
            return Ok(None);
        }
        Ok(Some(response.body().await?))
    }
}

async fn send(
    mut request: Request<'_>,
    login: Option<&Login<'_>>,
    expected: &[u16],
    bytes_max: usize,
) -> Result<Response, TmdbError> {
    if let Some(login) = login {
        request = request.basic_auth(login.user, login.password);
    }
    let response = request.send(bytes_max).await?;
    match response.status().as_u16() {
        status if expected.contains(&status) => Ok(response),
        status @ (401 | 403) if login.is_some() => Err(TmdbError::Login(status)),
        status => Err(TmdbError::Status { url: response.url().to_string(), status }),
    }
}
