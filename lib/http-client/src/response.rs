//! Reads a response within its size limit.

use crate::HttpError;
use bytes::Bytes;
use reqwest::{StatusCode, Url, header::HeaderMap};

/// A response whose body is still to be read. The client's deadline goes on.
#[derive(Debug)]
pub struct Response {
    inner: reqwest::Response,
    bytes_read: usize,
    bytes_max: usize,
}

impl Response {
    pub(crate) fn new(inner: reqwest::Response, bytes_max: usize) -> Response {
        Response { inner, bytes_read: 0, bytes_max }
    }

    pub fn status(&self) -> StatusCode {
        self.inner.status()
    }

    pub fn headers(&self) -> &HeaderMap {
        self.inner.headers()
    }

    /// The request's URL, without a user name or password.
    pub fn url(&self) -> &Url {
        self.inner.url()
    }

    /// The next part of the body, or `None` at its end.
    ///
    /// # Errors
    /// The body is too large, late or incomplete.
    pub async fn chunk(&mut self) -> Result<Option<Bytes>, HttpError> {
        let chunk = self.inner.chunk().await?;
        self.bytes_read += chunk.as_ref().map_or(0, Bytes::len);
        if self.bytes_read > self.bytes_max { Err(HttpError::TooLarge(self.bytes_max)) } else { Ok(chunk) }
    }

    /// The whole body.
    ///
    /// # Errors
    /// As [`Response::chunk`].
    pub async fn body(mut self) -> Result<Vec<u8>, HttpError> {
        let mut body = Vec::new();
        while let Some(chunk) = self.chunk().await? {
            body.extend_from_slice(&chunk);
        }
        Ok(body)
    }

    /// Like [`Response::body`], but a body that is too large ends with the chunk that exceeds the limit.
    ///
    /// # Errors
    /// The body is late or incomplete.
    pub async fn truncated_body(mut self) -> Result<Vec<u8>, HttpError> {
        let mut body = Vec::new();
        while body.len() <= self.bytes_max
            && let Some(chunk) = self.inner.chunk().await?
        {
            body.extend_from_slice(&chunk);
        }
        Ok(body)
    }
}
