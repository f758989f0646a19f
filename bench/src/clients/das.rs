//! DAS: lines over open connections, one at a time or pipelined.

use super::{PublicTarget, Request, connect};
use crate::{
    load::{Connection, ResponseKind, Responses, Target},
    name_generator::Label,
};
use std::{io, net::SocketAddr};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

const READ_BYTES: usize = 64 * 1024;

/// Queries at a time in [`find_available`].
const CHUNK: usize = 1000;

pub struct Das {
    pub public: PublicTarget,
    /// Queries that are sent together.
    pub pipeline: usize,
}

impl Target for Das {
    type Connection = DasConnection;

    async fn connect(&self, number: usize) -> io::Result<DasConnection> {
        let stream = LineCounter::open(self.public.address(number)).await?;
        let request = self.public.request("", "\n");
        Ok(DasConnection { counter: stream, request, pipeline: self.pipeline, batch: Vec::new() })
    }
}

pub struct DasConnection {
    counter: LineCounter,
    request: Request,
    pipeline: usize,
    batch: Vec<u8>,
}

impl Connection for DasConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        self.batch.clear();
        self.request.fill(self.pipeline, &mut self.batch);
        let mut statuses = Statuses::default();
        self.counter.query(&self.batch, self.pipeline, |mark| statuses.count(mark)).await?;
        statuses.record(responses);
        Ok(())
    }
}

/// Counts answers by status.
#[derive(Debug, Default, PartialEq, Eq)]
struct Statuses {
    free: u64,
    registered: u64,
    /// Reserved, blocked or invalid: a benchmark never asks for such names.
    others: u64,
}

impl Statuses {
    /// Counts a response by its fourth byte from the end, which tells the statuses apart.
    fn count(&mut self, mark: u8) {
        match mark {
            b'f' => self.free += 1,
            b'e' => self.registered += 1,
            _ => self.others += 1,
        }
    }

    fn record(&self, responses: &mut Responses) {
        for (word, count) in [("free", self.free), ("registered", self.registered)] {
            if count > 0 {
                responses.good(ResponseKind::Text(word), count);
            }
        }
        if self.others > 0 {
            responses.bad(ResponseKind::Text("something else"), self.others);
        }
    }
}

/// A connection that counts lines.
struct LineCounter {
    stream: TcpStream,
    buffer: Vec<u8>,
}

impl LineCounter {
    async fn open(at: SocketAddr) -> io::Result<LineCounter> {
        Ok(LineCounter { stream: connect(at).await?, buffer: vec![0; READ_BYTES] })
    }

    /// Sends queries and reads one line for each. Calls `on_line` with the fourth byte from the end of every line.
    async fn query(&mut self, queries: &[u8], lines: usize, mut on_line: impl FnMut(u8)) -> io::Result<()> {
        const MARK: usize = 4;
        self.stream.write_all(queries).await?;
        // bytes before `kept` are the end of the previous part, in case a line began there
        let mut left = lines;
        let mut kept = 0;
        while left > 0 {
            let received = self.stream.read(&mut self.buffer[kept..]).await?;
            if received == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            let filled = kept + received;
            for end in memchr::memchr_iter(b'\n', &self.buffer[kept..filled]) {
                let mark = (kept + end).checked_sub(MARK).map_or(b'?', |at| self.buffer[at]);
                on_line(mark);
                left = left.checked_sub(1).ok_or_else(|| io::Error::other("more answers than questions"))?;
            }
            kept = filled.min(MARK);
            self.buffer.copy_within(filled - kept..filled, 0);
        }
        Ok(())
    }
}

/// The positions of the free labels in the list.
///
/// # Errors
/// The connection fails.
pub async fn find_available(at: SocketAddr, zone: &str, labels: &[Label]) -> io::Result<Vec<usize>> {
    let mut counter = LineCounter::open(at).await?;
    let mut free = Vec::new();
    let mut endpoints = 0;
    for chunk in labels.chunks(CHUNK) {
        let queries: Vec<u8> = chunk
            .iter()
            .flat_map(|label| [label, b".".as_slice(), zone.as_bytes(), b"\n"].concat())
            .collect();
        let answered = counter.query(&queries, chunk.len(), |mark| {
            if mark == b'f' {
                free.push(endpoints);
            }
            endpoints += 1;
        });
        answered.await?;
    }
    Ok(free)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn answers_are_counted_however_they_are_split() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let at = listener.local_addr().unwrap();
        let responses = b"a free\nb registered\nc reserved\nd blocked\ne invalid\nf free\n";
        let server = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            for part in responses.chunks(3) {
                stream.write_all(part).await.unwrap();
                stream.flush().await.unwrap();
                tokio::task::yield_now().await;
            }
        });
        let mut statuses = Statuses::default();
        let mut counter = LineCounter::open(at).await.unwrap();
        counter.query(b"", 6, |mark| statuses.count(mark)).await.unwrap();
        assert_eq!(statuses, Statuses { free: 2, registered: 1, others: 3 });
        server.await.unwrap();
    }
}
