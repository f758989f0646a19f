//! hyper with keep-alive and a fixed body.

use super::padded;
use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    Request, Response,
    body::Incoming,
    header::{CONTENT_TYPE, HeaderValue},
    server::conn::http1,
    service::service_fn,
};
use hyper_util::rt::TokioIo;
use net::tls::ServerIdentity;
use std::{convert::Infallible, error::Error, fs, io};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

pub async fn serve(listener: TcpListener, bytes: usize, tls: Option<TlsAcceptor>) -> io::Result<()> {
    let body = Bytes::from(padded("{\"", bytes, "\":0}"));
    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let body = body.clone();
        let reply = service_fn(move |_: Request<Incoming>| {
            let mut response = Response::new(Full::new(body.clone()));
            response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/rdap+json"));
            async move { Ok::<_, Infallible>(response) }
        });
        let http = http1::Builder::new();
        let tls = tls.clone();
        // ignore clients that disconnect early
        tokio::spawn(async move {
            let Some(tls) = tls else {
                return drop(http.serve_connection(TokioIo::new(stream), reply).await);
            };
            if let Ok(stream) = tls.accept(stream).await {
                drop(http.serve_connection(TokioIo::new(stream), reply).await);
            }
        });
    }
}

/// A self-signed certificate like the product's own, loaded in the same way.
pub fn identity() -> Result<ServerIdentity, Box<dyn Error>> {
    let dir = tempfile::tempdir()?;
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()])?;
    let chain = dir.path().join("https.crt");
    let key = dir.path().join("https.key");
    fs::write(&chain, made.cert.pem())?;
    fs::write(&key, made.signing_key.serialize_pem())?;
    Ok(ServerIdentity::load(&chain, &key)?)
}
