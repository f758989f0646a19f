//! etcd's `Put` and `Range` over gRPC. Uses `h2` for HTTP/2 and encodes the messages itself, because a full gRPC client would make
//! builds much slower.

use crate::{
    load::{Connection, ResponseKind, Responses, Target},
    name_generator,
};
use bytes::{BufMut, Bytes, BytesMut};
use h2::client::SendRequest;
use http::{HeaderMap, Request};
use std::{
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

/// Clients that put values of this size under new keys, or read the first of them.
pub struct Etcd {
    addresses: Vec<SocketAddr>,
    /// `None` for reads.
    value: Option<Bytes>,
    put: Arc<AtomicU64>,
}

impl Etcd {
    pub fn new(addresses: Vec<SocketAddr>, value_bytes: usize) -> Etcd {
        let value = (0..value_bytes as u64).map(|n| name_generator::spread(n) as u8).collect();
        Etcd { addresses, value: Some(value), put: Arc::default() }
    }

    /// A `Range` is linearizable unless it asks otherwise.
    pub fn reads(addresses: Vec<SocketAddr>) -> Etcd {
        Etcd { addresses, value: None, put: Arc::default() }
    }
}

impl Target for Etcd {
    type Connection = EtcdConnection;

    async fn connect(&self, number: usize) -> io::Result<EtcdConnection> {
        let at = self.addresses[number % self.addresses.len()];
        let stream = super::connect(at).await?;
        let (client, connection) = h2::client::handshake(stream).await.map_err(io::Error::other)?;
        // ends with the client, which also gets its errors
        tokio::task::spawn_local(async move { drop(connection.await) });
        let method = if self.value.is_some() { "Put" } else { "Range" };
        let uri = format!("http://{at}/etcdserverpb.KV/{method}");
        Ok(EtcdConnection { client, uri, value: self.value.clone(), put: self.put.clone() })
    }
}

pub struct EtcdConnection {
    client: SendRequest<Bytes>,
    uri: String,
    value: Option<Bytes>,
    put: Arc<AtomicU64>,
}

impl EtcdConnection {
    /// Sends a request and returns its `grpc-status`; 0 means success.
    async fn call(&mut self, message: Bytes) -> Result<u16, h2::Error> {
        let request = Request::post(&self.uri)
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(())
            .expect("a request of constant parts");
        let mut ready = self.client.clone().ready().await?;
        let (response, mut stream) = ready.send_request(request, false)?;
        stream.send_data(message, true)?;
        let response = response.await?;
        if let Some(status) = status(response.headers()) {
            return Ok(status);
        }
        let mut body = response.into_body();
        while let Some(part) = body.data().await {
            body.flow_control().release_capacity(part?.len())?;
        }
        let trailers = body.trailers().await?;
        Ok(trailers.as_ref().and_then(status).unwrap_or(u16::MAX))
    }
}

fn status(headers: &HeaderMap) -> Option<u16> {
    headers.get("grpc-status")?.to_str().ok()?.parse().ok()
}

impl Connection for EtcdConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let (kind, request) = match &self.value {
            Some(value) => {
                ("put", message(&name_generator::label(self.put.fetch_add(1, Ordering::Relaxed)), value))
            }
            None => ("range", message(&name_generator::label(0), &[])),
        };
        let status = self.call(request).await.map_err(io::Error::other)?;
        if status == 0 {
            responses.good(ResponseKind::Text(kind), 1);
        } else {
            responses.bad(ResponseKind::Code(status), 1);
        }
        Ok(())
    }
}

/// A gRPC message with a `PutRequest { bytes key = 1; bytes value = 2; }`. With an empty value, it is also a
/// `RangeRequest` for that key.
fn message(key: &[u8], value: &[u8]) -> Bytes {
    let mut request = BytesMut::with_capacity(key.len() + value.len() + 16);
    request.put_u8(0); // not compressed
    request.put_u32(0);
    for (field, bytes) in [(1_u8, key), (2, value)] {
        request.put_u8(field << 3 | 2); // wire type 2: a length, then bytes
        put_varint(&mut request, bytes.len());
        request.put_slice(bytes);
    }
    let length = u32::try_from(request.len() - 5).expect("a short message");
    request[1..5].copy_from_slice(&length.to_be_bytes());
    request.freeze()
}

/// Seven bits per byte, lowest first. All but the last byte have the eighth bit set.
fn put_varint(out: &mut BytesMut, mut n: usize) {
    while n >= 0x80 {
        out.put_u8(n as u8 | 0x80);
        n >>= 7;
    }
    out.put_u8(n as u8);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_put_is_encoded_as_protobuf_says() {
        assert_eq!(message(b"k", b"vw").as_ref(), [0, 0, 0, 0, 7, 0x0a, 1, b'k', 0x12, 2, b'v', b'w']);
        let long = message(b"k", &[7; 500]);
        assert_eq!(long[..11], [0, 0, 0, 1, 0xfa, 0x0a, 1, b'k', 0x12, 0xf4, 0x03]);
        assert_eq!(long.len(), 5 + 3 + 3 + 500);
    }
}
