//! One connection: reads what has arrived, answers the complete lines, and repeats.

use std::{io, time::Instant};

use net::{Allowance, Cut, Over, Patience, Shutdown, Waiting};
use registry::{
    Backend,
    view::{Das, DasStatus},
};
use storage::{Fault, View};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::task::yield_now;
use tracing::{debug, error, warn};

use crate::batch::Inbox;
use crate::site::{Counts, Site};
use crate::{Format, answer};

/// Free space in the buffer before each read. It keeps a connection's memory at a few times this size.
const READ_OCTETS: usize = 8 * 1024;

/// Serves one connection until the client leaves, a limit is reached or the shutdown is requested.
pub(crate) async fn converse<W, B>(
    wire: W,
    site: &Site<B>,
    allowance: Allowance,
    patience: Patience,
    shutdown: Shutdown,
) where
    W: AsyncRead + AsyncWrite + Unpin,
    B: Backend,
{
    let (inbox, out, room) = (Inbox::default(), Vec::new(), Vec::new());
    let mut conversation = Conversation { wire, site, allowance, patience, inbox, out, room };
    if let Err(cause) = conversation.run(shutdown).await {
        debug!(service = "das", %cause, "connection ended");
    }
}

/// Which lines to answer.
#[derive(Clone, Copy)]
enum Part {
    /// The complete ones.
    Ready,
    /// The last one, which ended with the stream.
    Last,
}

struct Conversation<'a, W, B> {
    wire: W,
    site: &'a Site<B>,
    allowance: Allowance,
    /// Timeouts: for the next complete line, and for the client to read its answers.
    patience: Patience,
    inbox: Inbox,
    out: Vec<u8>,
    /// Buffer for the keys of look-ups.
    room: Vec<u8>,
}

impl<W: AsyncRead + AsyncWrite + Unpin, B: Backend> Conversation<'_, W, B> {
    async fn run(&mut self, shutdown: Shutdown) -> io::Result<()> {
        let mut waiting = Waiting::new(shutdown, self.patience.idle);
        loop {
            if self.site.format == Format::SingleDigit && self.inbox.is_ready() {
                self.inbox.keep_first_line();
                self.answer(Part::Ready, &mut waiting).await?;
                return self.wire.shutdown().await;
            }
            while self.inbox.is_ready() {
                self.answer(Part::Ready, &mut waiting).await?;
                waiting.allow(self.patience.idle);
            }
            self.inbox.octets.reserve(READ_OCTETS);
            let read = self.wire.read_buf(&mut self.inbox.octets);
            let read = match waiting.unless_over(read).await {
                Ok(read) => read?,
                Err(Over::Stopping) => return Ok(()),
                Err(Over::TooLong) => return Err(self.site.cut(Cut::Idle)),
            };
            self.inbox.received();
            if read >= READ_OCTETS {
                // Let others run if the client never stops sending.
                yield_now().await;
            }
            if read == 0 {
                self.answer(Part::Last, &mut waiting).await?;
                return self.wire.shutdown().await;
            }
        }
    }

    /// Answers a batch from one view and writes it. If the state can't be read, the connection ends, because there is
    /// no status for "unknown".
    async fn answer(&mut self, part: Part, waiting: &mut Waiting) -> io::Result<()> {
        let view = self.site.view().await.map_err(|cause| {
            warn!(service = "das", %cause, "the state can't be read");
            self.failed(cause)
        })?;
        let begun = Instant::now();
        let answered = self.compose(&view, part);
        self.site.took(begun.elapsed());
        drop(view);
        answered.map_err(|fault| {
            error!(service = "das", %fault, "a query failed because the state is damaged");
            self.failed(fault)
        })?;
        waiting.allow(self.patience.answer);
        let written = waiting.in_time(self.wire.write_all(&self.out)).await;
        written.map_err(|_| self.site.cut(Cut::Stalled))?
    }

    fn compose(&mut self, view: &View, part: Part) -> Result<(), Fault> {
        let Conversation { site, allowance, inbox, out, room, .. } = self;
        let is_limited = allowance.is_limited() && allowance.take(inbox.lines()).is_err();
        let das = Das::new(view, &site.kept)?;
        let (mut counts, mut last) = (Counts::default(), None);
        let ask = |name: Option<&[u8]>| {
            let status = match name {
                _ if is_limited => Ok(DasStatus::Limited),
                Some(name) => das.status(name, room),
                None => Ok(DasStatus::Invalid),
            };
            status.inspect(|status| {
                counts.one(*status);
                last = Some(*status);
            })
        };
        out.clear();
        match part {
            Part::Ready => inbox.answer(out, ask),
            Part::Last => inbox.finish(out, ask),
        }?;
        if let (Format::SingleDigit, Some(status)) = (site.format, last) {
            *out = answer::digit(status).into();
        }
        site.answered(&counts);
        Ok(())
    }

    fn failed(&self, cause: impl std::error::Error + Send + Sync + 'static) -> io::Error {
        self.site.failed();
        io::Error::other(cause)
    }
}
