//! Tries addresses as RFC 8305 does in sections 4 and 5. The families take turns, and an attempt begins when the one
//! before it has failed or has run for a moment. For example, if IPv6 is dropped:
//!
//! ```text
//!   0 ms  2001:db8::1 is tried
//! 250 ms  192.0.2.1 is tried too
//! 251 ms  192.0.2.1 accepts, and the first attempt is cancelled
//! ```

use crate::{ConnectError, Lookup, LookupError, blocking, look_up};
use futures_util::{
    StreamExt,
    future::{BoxFuture, OptionFuture},
    stream::FuturesUnordered,
};
use std::{collections::VecDeque, io, mem, net::SocketAddr, time::Duration};
use tokio::{
    net::TcpStream,
    time::{Instant, sleep_until, timeout},
};

/// The RFC's Connection Attempt Delay.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);
/// The least time that the RFC allows between two attempts. It applies after a failure.
const ATTEMPT_DELAY_MIN: Duration = Duration::from_millis(10);
/// Further addresses are not tried.
const ADDRESSES_MAX: usize = 32;

/// An address, and how TCP's handshake with it ended.
type Outcome = (SocketAddr, io::Result<TcpStream>);

/// Connects to `HOST:PORT`. Each address has `limit`, and the look-up has its own time.
///
/// # Errors
/// The look-up fails, or no address accepts a connection.
pub async fn connect(address: &str, limit: Duration) -> Result<TcpStream, ConnectError> {
    let (_, tcp) = Race::new(&[], limit).with_lookup(look_up(address)).connect().await?;
    Ok(tcp)
}

/// The attempts for one connection. If the winner turns out to be of no use, the race can go on with the others.
pub struct Race {
    limit: Duration,
    lookup: Option<Lookup>,
    /// Every address that has entered the race.
    entered: Vec<SocketAddr>,
    waiting: VecDeque<SocketAddr>,
    /// The addresses of `attempts`, oldest first.
    running: Vec<SocketAddr>,
    attempts: FuturesUnordered<BoxFuture<'static, Outcome>>,
    last_start: Option<Instant>,
    /// From `last_start` to the next attempt.
    delay: Duration,
    pub(crate) error: ConnectError,
}

impl Race {
    /// The first address is tried first. Each has `limit` for TCP's handshake.
    pub fn new(addresses: &[SocketAddr], limit: Duration) -> Race {
        let mut race = Race {
            limit,
            lookup: None,
            entered: Vec::new(),
            waiting: VecDeque::new(),
            running: Vec::new(),
            attempts: FuturesUnordered::new(),
            last_start: None,
            delay: ATTEMPT_DELAY,
            error: ConnectError::default(),
        };
        race.enter(addresses);
        race
    }

    /// Adds the addresses of a look-up when they arrive. Only a race without any address waits for them: otherwise a
    /// dead resolver would hold back the caller's next try at those that it knows.
    #[must_use]
    pub fn with_lookup(self, lookup: Lookup) -> Race {
        Race { lookup: Some(lookup), ..self }
    }

    /// The next connection, and its address.
    ///
    /// # Errors
    /// No address is left.
    pub async fn connect(&mut self) -> Result<(SocketAddr, TcpStream), ConnectError> {
        while let Some((address, result)) = self.next_outcome().await {
            match result {
                Ok(tcp) => return Ok((address, tcp)),
                Err(error) => self.record_failure(address, error),
            }
        }
        Err(mem::take(&mut self.error))
    }

    /// [`Race::connect`] for code that is not async.
    ///
    /// # Errors
    /// No address is left.
    pub fn connect_blocking(&mut self) -> io::Result<(SocketAddr, std::net::TcpStream)> {
        blocking::run(async {
            let (address, tcp) = self.connect().await?;
            let tcp = tcp.into_std()?;
            tcp.set_nonblocking(false)?;
            Ok((address, tcp))
        })
    }

    /// The next attempt that ends, for a caller that acts on single failures. `None` if no address is left.
    pub async fn next_outcome(&mut self) -> Option<(SocketAddr, io::Result<TcpStream>)> {
        loop {
            let due = self.last_start.map_or_else(Instant::now, |start| start + self.delay);
            if due <= Instant::now() {
                self.start_next();
            }

            let needs_lookup = self.entered.is_empty() && self.lookup.is_some();
            if self.waiting.is_empty() && self.running.is_empty() && !needs_lookup {
                return None;
            }

            let due = self.last_start.map_or(due, |start| start + self.delay);
            tokio::select! {
                biased;
                Some(answer) = OptionFuture::from(self.lookup.as_ref().map(Lookup::addresses)) => {
                    self.take_answer(answer);
                }
                Some(outcome) = self.attempts.next() => {
                    self.end_attempt(&outcome);
                    return Some(outcome);
                }
                () = sleep_until(due), if !self.waiting.is_empty() => {}
            }
        }
    }

    /// Notes why an address is of no use, for the error at the end.
    pub fn record_failure(&mut self, address: SocketAddr, error: io::Error) {
        self.error.attempts.insert(address, error);
    }

    pub fn error(&self) -> &ConnectError {
        &self.error
    }

    fn take_answer(&mut self, answer: Result<Vec<SocketAddr>, LookupError>) {
        self.lookup = None;
        self.enter(answer.as_deref().unwrap_or_default());
        self.error.lookup = answer.err();
    }

    /// Queues the addresses that are new. Each is of the other family than the one before it, if there is such a one.
    fn enter(&mut self, addresses: &[SocketAddr]) {
        let mut left = addresses.to_vec();
        left.retain(|address| !self.entered.contains(address));
        while !left.is_empty() && self.entered.len() < ADDRESSES_MAX {
            let previous = self.entered.last().map(SocketAddr::is_ipv6);
            let next = *left.iter().find(|address| Some(address.is_ipv6()) != previous).unwrap_or(&left[0]);
            left.retain(|address| *address != next);
            self.entered.push(next);
            self.waiting.push_back(next);
        }
    }

    fn start_next(&mut self) {
        let Some(address) = self.waiting.pop_front() else { return };
        let limit = self.limit;
        self.attempts.push(Box::pin(async move {
            let late = |_| {
                io::Error::new(io::ErrorKind::TimedOut, format!("no answer in {} s", limit.as_secs_f32()))
            };
            (address, timeout(limit, TcpStream::connect(address)).await.map_err(late).flatten())
        }));

        self.running.push(address);
        self.last_start = Some(Instant::now());
        self.delay = ATTEMPT_DELAY;
    }

    fn end_attempt(&mut self, (address, result): &Outcome) {
        self.running.retain(|other| other != address);
        self.delay = ATTEMPT_DELAY_MIN;

        // The losers are cancelled, or the server would get connections that nobody uses. They may be needed again.
        if result.is_ok() {
            self.attempts.clear();
            for loser in self.running.drain(..).rev() {
                self.waiting.push_front(loser);
            }
        }
    }
}
