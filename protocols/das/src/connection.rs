//! One connection: reads what has arrived, answers the complete lines, and repeats.

use std::{future::poll_fn, io, pin::pin, task::Poll};

use net::{ClientTimeouts, CloseReason, ConnectionDeadline, Interrupted, PartitionSet, RateLimit, Shutdown};
use registry::{Backend, view::DasStatus};
use storage::{StorageError, View};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    task::yield_now,
    time::Instant,
};
use tracing::{debug, error, warn};

use crate::{
    DasFormat,
    batch_lookup::BatchLookup,
    line_buffer::LineBuffer,
    response_line,
    shared_state::{DasContext, StatusCounts},
};

/// Free space in the buffer before each read. It keeps a connection's memory at a few times this size.
const READ_BYTES: usize = 8 * 1024;

/// Serves one connection until the client leaves, a limit is reached or the shutdown is requested.
pub(crate) async fn serve_connection<W, B>(
    stream: W,
    context: &DasContext<B>,
    rate_limit: RateLimit,
    timeouts: ClientTimeouts,
    shutdown: Shutdown,
) where
    W: AsyncRead + AsyncWrite + Unpin,
    B: Backend,
{
    let buffer = LineBuffer::default();
    let out = Vec::new();
    let key_buffer = Vec::new();
    let views = Vec::new();
    let format = *context.format.borrow();
    let mut conversation =
        Connection { stream, context, format, rate_limit, timeouts, buffer, out, key_buffer, views };
    if let Err(cause) = conversation.run(shutdown).await {
        debug!(service = "das", %cause, "connection ended");
    }
}

/// Which lines to answer.
#[derive(Clone, Copy)]
enum Lines {
    /// The complete ones.
    Ready,
    /// The last one, which ended with the stream.
    Last,
}

struct Connection<'a, W, B> {
    stream: W,
    context: &'a DasContext<B>,
    format: DasFormat,
    rate_limit: RateLimit,
    /// Timeouts: for the next complete line, and for the client to read its responses.
    timeouts: ClientTimeouts,
    buffer: LineBuffer,
    out: Vec<u8>,
    /// Buffer for the keys of look-ups.
    key_buffer: Vec<u8>,
    /// The view of each partition during a batch. Empty between batches.
    views: Vec<Option<View>>,
}

impl<W: AsyncRead + AsyncWrite + Unpin, B: Backend> Connection<'_, W, B> {
    async fn run(&mut self, shutdown: Shutdown) -> io::Result<()> {
        let mut deadline = ConnectionDeadline::new(shutdown, self.timeouts.idle);
        loop {
            if self.format == DasFormat::SingleDigit && self.buffer.is_ready() {
                self.buffer.keep_first_line();
                self.answer(Lines::Ready, &mut deadline).await?;
                return self.stream.shutdown().await;
            }
            while self.buffer.is_ready() {
                self.answer(Lines::Ready, &mut deadline).await?;
            }

            self.buffer.bytes.reserve(READ_BYTES);
            let read = self.stream.read_buf(&mut self.buffer.bytes);
            let read = match deadline.with_timeout_or_shutdown(read).await {
                Ok(read) => read?,
                Err(Interrupted::Shutdown) => return Ok(()),
                Err(Interrupted::TimedOut) => return Err(self.context.record_close(CloseReason::Idle)),
            };
            self.buffer.after_read();

            if read >= READ_BYTES {
                // Let others run if the client never stops sending.
                yield_now().await;
            }
            if read == 0 {
                self.answer(Lines::Last, &mut deadline).await?;
                return self.stream.shutdown().await;
            }
        }
    }

    /// Answers a batch from one view of each partition and writes it. If a node of one cluster can't read its state, the
    /// connection ends.
    async fn answer(&mut self, lines: Lines, deadline: &mut ConnectionDeadline) -> io::Result<()> {
        let current = self.context.partitions.current();
        self.context.take_views(&mut self.views).await.map_err(|cause| {
            warn!(service = "das", %cause, "the state can't be read");
            self.failed(cause)
        })?;
        let started = Instant::now();
        let result = self.compose(current, lines);
        let ended = Instant::now();
        self.context.record_duration(ended - started);
        self.views.clear();
        result.map_err(|error| {
            error!(service = "das", %error, "a query failed because the state is damaged");
            self.failed(error)
        })?;
        self.send(ended, deadline).await
    }

    /// Writes the responses, and starts the idle time. They nearly always fit into the socket's buffer at once, and then
    /// the clock need not be read again.
    async fn send(&mut self, mut now: Instant, deadline: &mut ConnectionDeadline) -> io::Result<()> {
        let mut write = pin!(self.stream.write_all(&self.out));
        if poll_fn(|cx| Poll::Ready(write.as_mut().poll(cx))).await?.is_pending() {
            deadline.reset_to(now + self.timeouts.write);
            let written = deadline.with_timeout(write).await;
            written.map_err(|_| self.context.record_close(CloseReason::Stalled))??;
            now = Instant::now();
        }
        deadline.reset_to(now + self.timeouts.idle);
        Ok(())
    }

    fn compose(&mut self, current: PartitionSet, lines: Lines) -> Result<(), StorageError> {
        let Connection { context, format, rate_limit, buffer, out, key_buffer, views, .. } = self;
        let is_limited = rate_limit.take(buffer.batch_len()).is_err();

        let mut das = BatchLookup::new(context, views, current);
        let mut counts = StatusCounts::default();
        let mut last = None;
        let lookup = |name: Option<&[u8]>| {
            let status = match name {
                _ if is_limited => Ok(DasStatus::Limited),
                Some(name) => das.status(name, key_buffer),
                None => Ok(DasStatus::Invalid),
            };
            status.inspect(|status| {
                counts.increment(*status);
                last = Some(*status);
            })
        };

        out.clear();
        match lines {
            Lines::Ready => buffer.answer_batch(out, lookup),
            Lines::Last => buffer.finish(out, lookup),
        }?;
        if let (DasFormat::SingleDigit, Some(status)) = (*format, last) {
            *out = response_line::digit(status).into();
        }

        context.record_statuses(&counts);
        Ok(())
    }

    fn failed(&self, cause: impl std::error::Error + Send + Sync + 'static) -> io::Error {
        self.context.record_error();
        io::Error::other(cause)
    }
}
