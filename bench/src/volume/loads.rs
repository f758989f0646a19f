//! Queries and renewals of the aged registry's names, in an order that is scattered over its file.

use crate::{
    clients::{
        epp::{self, Account, Session},
        http::HttpConnection,
        insecure_tls::Connector,
    },
    load::{Connection, ResponseKind, Responses, Target},
    national::population::{LARGE, Population, SMALL_NAMES},
};
use std::{
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

/// A large prime, so that no name comes twice before all have come.
const STRIDE: u64 = 2_654_435_761;

/// Hands out numbers to all connections of a load, and continues in the next load.
#[derive(Clone, Default)]
pub struct Sequence(Arc<AtomicU64>);

impl Sequence {
    fn next_below(&self, end: u64) -> u64 {
        self.0.fetch_add(1, Ordering::Relaxed) * STRIDE % end
    }
}

#[derive(Clone)]
pub struct Queries {
    pub address: SocketAddr,
    pub population: Population,
    pub sequence: Sequence,
}

impl Target for Queries {
    type Connection = (Queries, HttpConnection);

    async fn connect(&self, _: usize) -> io::Result<Self::Connection> {
        Ok((self.clone(), HttpConnection::open(self.address, None).await?))
    }
}

impl Connection for (Queries, HttpConnection) {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let (queries, http) = self;
        let n = queries.sequence.next_below(queries.population.names);
        let request = format!("GET /domain/n{n}.land HTTP/1.1\r\nHost: localhost\r\n\r\n");
        let (status, _) = http.send(request.as_bytes()).await?;
        record(responses, status, 200);
        Ok(())
    }
}

/// The large registrar renews each of its names once.
#[derive(Clone)]
pub struct Renewals {
    pub address: SocketAddr,
    pub population: Population,
    pub sequence: Sequence,
}

impl Target for Renewals {
    type Connection = (Renewals, Session);

    async fn connect(&self, _: usize) -> io::Result<Self::Connection> {
        let account = Account { registrar: LARGE.into(), password: format!("{LARGE}-secret") };
        let tls = Connector::new().map_err(io::Error::other)?;
        Ok((self.clone(), Session::open(&tls, self.address, &account).await?))
    }
}

impl Connection for (Renewals, Session) {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let (renewals, session) = self;
        let n = SMALL_NAMES + renewals.sequence.next_below(renewals.population.large_names());

        // The ageing has added a year to the imported expiry.
        let imported = renewals.population.expiry(n);
        let year: u16 = imported[..4].parse().map_err(io::Error::other)?;
        let expiry = format!("{}{}", year + 1, &imported[4..10]);

        let code = session.command(&epp::renew(&format!("n{n}.land"), &expiry)).await?;
        record(responses, code, 1000);
        Ok(())
    }
}

fn record(responses: &mut Responses, code: u16, expected: u16) {
    if code == expected {
        responses.good(ResponseKind::Code(code), 1);
    } else {
        responses.bad(ResponseKind::Code(code), 1);
    }
}
