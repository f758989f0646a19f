//! Cuts the stream of a snapshot into parts and joins them again, for catching up and for repairs.
//!
//! Parts are numbered, and each is compressed by itself. So many can be in flight, and a lost one can be sent again.

use crate::{deadlines::RATE_MIN, network::PeerCallError, type_config::TypeConfig};
use flate2::{Compression, bufread::DeflateDecoder, write::DeflateEncoder};
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use std::{
    io::{self, Read, Write},
    mem,
    sync::Arc,
    thread,
    time::Duration,
};
use storage::{Snapshot, SnapshotPermit};
use tokio::sync::mpsc;

/// The size of a part before it is compressed. A larger one is never unpacked.
pub(crate) const UNPACKED_BYTES: usize = 256 << 10;
/// The most compressed parts in flight.
pub(crate) const WINDOW: usize = 64;
/// The most parts waiting between two threads of a transfer.
pub(crate) const PARTS_AHEAD: usize = 4;
/// One of the fast settings, because the node serves registrars meanwhile.
const EFFORT: u32 = 2;
/// While there are writes, a transfer pauses this long for each MiB. This leaves processor time and disk bandwidth for
/// the writes.
const PAUSE_PER_MIB: Duration = Duration::from_millis(40);
/// How long a transfer may be silent before its parts are sent again.
pub(crate) const PART_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a part is tried again. The snapshot is held meanwhile.
pub(crate) const RESUME_TIMEOUT: Duration = Duration::from_secs(60);
pub(crate) const RETRY_PAUSE: Duration = Duration::from_millis(500);
/// After this time a transfer must reach [`RATE_MIN`] on average, before compression. One outage doesn't count.
const RATE_FROM: Duration = Duration::from_secs(60);
/// Enough for 20 million names at 2 Mbit/s. Other edges wait meanwhile, and the file can't reuse the snapshot's pages.
const TRANSFER_MAX: Duration = Duration::from_secs(12 * 3600);

/// Whether disk work runs on separate threads. A simulation has none and keeps the whole stream in memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskWorkMode {
    Threads,
    Inline,
}

/// The form of a transfer's parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    /// One at a time, and only once. A node of 0.9.0 changes to these if its first request of a transfer is refused.
    Plain,
    /// RFC 1951, without a checksum: the stream has its own.
    Deflate,
}

impl Encoding {
    /// The most parts in flight.
    pub(crate) fn window(self) -> usize {
        match self {
            Encoding::Plain => 1,
            Encoding::Deflate => WINDOW,
        }
    }

    fn encode(self, part: &[u8]) -> io::Result<Vec<u8>> {
        if self == Encoding::Plain {
            return Ok(part.to_vec());
        }
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::new(EFFORT));
        encoder.write_all(part)?;
        encoder.finish()
    }

    /// Unpacks a peer's part. Stops at the limit, whatever the part would unpack to.
    pub(crate) fn decode(self, bytes: Vec<u8>) -> io::Result<Vec<u8>> {
        if self == Encoding::Plain {
            return Ok(bytes);
        }
        let mut part = Vec::with_capacity(UNPACKED_BYTES + 1);
        DeflateDecoder::new(bytes.as_slice()).take(UNPACKED_BYTES as u64 + 1).read_to_end(&mut part)?;
        let reason = match part.len() {
            0 => "a part unpacks to nothing".to_owned(),
            1..=UNPACKED_BYTES => return Ok(part),
            _ => format!("a part unpacks to more than {UNPACKED_BYTES} bytes"),
        };
        Err(io::Error::new(io::ErrorKind::InvalidData, reason))
    }
}

/// Pauses before a call is repeated. Returns its error if the peer has refused it, or if `until` has passed.
pub(crate) async fn wait_to_retry<C: TypeConfig>(
    error: PeerCallError,
    until: InstantOf<C>,
) -> Result<(), PeerCallError> {
    if matches!(error, PeerCallError::Refused(_)) || C::now() >= until {
        return Err(error);
    }
    C::sleep(RETRY_PAUSE).await;
    Ok(())
}

struct Part {
    encoded: Vec<u8>,
    /// Its size before it was encoded.
    length: usize,
}

impl Part {
    fn new(bytes: &[u8], encoding: Encoding) -> io::Result<Part> {
        Ok(Part { encoded: encoding.encode(bytes)?, length: bytes.len() })
    }
}

/// The parts of a snapshot that is being sent. Dropping it ends the reading.
pub(crate) struct OutgoingParts<C: TypeConfig> {
    queue: mpsc::Receiver<io::Result<Part>>,
    pub(crate) encoding: Encoding,
    /// How many parts were taken, and their size before they were encoded.
    pub(crate) count: u64,
    pub(crate) bytes: u64,
    began: InstantOf<C>,
    /// When the last part was taken, and how far the log was then.
    taken_at: InstantOf<C>,
    log_index: Option<u64>,
    /// The longest time between two parts.
    longest_gap: Duration,
    paused_until: InstantOf<C>,
}

impl<C: TypeConfig> OutgoingParts<C> {
    /// Begins to read.
    pub(crate) fn start(
        source: Arc<Snapshot>,
        permit: SnapshotPermit,
        work: DiskWorkMode,
        encoding: Encoding,
    ) -> OutgoingParts<C> {
        OutgoingParts::new(read_parts(source, permit, work, encoding), encoding)
    }

    fn new(queue: mpsc::Receiver<io::Result<Part>>, encoding: Encoding) -> OutgoingParts<C> {
        let began = C::now();
        OutgoingParts {
            queue,
            encoding,
            count: 0,
            bytes: 0,
            began,
            taken_at: began,
            log_index: None,
            longest_gap: Duration::ZERO,
            paused_until: began,
        }
    }

    /// The next part, or `None` after the last. Slows down while `log_index` advances. No part is lost if the future is
    /// dropped.
    pub(crate) async fn next(&mut self, log_index: impl Fn() -> u64) -> io::Result<Option<Vec<u8>>> {
        if C::now() < self.paused_until {
            C::sleep_until(self.paused_until).await;
        }
        let Some(Part { encoded, length }) = self.queue.recv().await.transpose()? else { return Ok(None) };
        self.count += 1;
        self.bytes += length as u64;
        self.longest_gap = self.longest_gap();
        self.taken_at = C::now();

        let index = log_index();
        if self.log_index.replace(index).is_some_and(|before| before != index) {
            self.paused_until = C::now() + PAUSE_PER_MIB * length as u32 / (1 << 20);
        }
        Ok(Some(encoded))
    }

    /// Whether the last part was taken.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.queue.is_closed() && self.queue.is_empty()
    }

    pub(crate) fn is_too_slow(&self) -> bool {
        let outage = self.longest_gap().min(RESUME_TIMEOUT);
        is_too_slow(self.bytes, (C::now() - self.began).saturating_sub(outage))
    }

    fn longest_gap(&self) -> Duration {
        self.longest_gap.max(C::now() - self.taken_at)
    }
}

fn is_too_slow(bytes: u64, took: Duration) -> bool {
    took > TRANSFER_MAX || took > RATE_FROM && bytes < RATE_MIN * took.as_secs()
}

/// Ends with the stream or with an error.
fn read_parts(
    source: Arc<Snapshot>,
    permit: SnapshotPermit,
    work: DiskWorkMode,
    encoding: Encoding,
) -> mpsc::Receiver<io::Result<Part>> {
    match work {
        DiskWorkMode::Threads => {
            let (queue, parts) = mpsc::channel(PARTS_AHEAD);
            if let Err(error) = spawn_threads(source, permit, encoding, queue.clone()) {
                drop(queue.try_send(Err(error)));
            }
            parts
        }
        DiskWorkMode::Inline => {
            let mut all = Vec::new();
            let written = source.write_with_permit(permit, &mut all).map_err(io::Error::other);

            let (queue, parts) = mpsc::channel(all.len() / UNPACKED_BYTES + 2);
            for part in all.chunks(UNPACKED_BYTES) {
                drop(queue.try_send(Part::new(part, encoding)));
            }
            if let Err(error) = written {
                drop(queue.try_send(Err(error)));
            }
            parts
        }
    }
}

/// One thread reads and one encodes, because each alone can be slower than the link.
fn spawn_threads(
    source: Arc<Snapshot>,
    permit: SnapshotPermit,
    encoding: Encoding,
    encoded: mpsc::Sender<io::Result<Part>>,
) -> io::Result<()> {
    let (queue, mut parts) = mpsc::channel::<io::Result<Vec<u8>>>(PARTS_AHEAD);
    thread::Builder::new().name("snapshot-encode".into()).spawn(move || {
        while let Some(part) = parts.blocking_recv() {
            if encoded.blocking_send(part.and_then(|bytes| Part::new(&bytes, encoding))).is_err() {
                return;
            }
        }
    })?;

    let mut writer = PartWriter { part: Vec::with_capacity(UNPACKED_BYTES), queue };
    thread::Builder::new().name("snapshot".into()).spawn(move || {
        let written = source.write_with_permit(permit, &mut writer).map_err(io::Error::other);
        if let Err(error) = written.and_then(|()| writer.send()) {
            // if nobody listens, the transfer is already over
            drop(writer.queue.blocking_send(Err(error)));
        }
    })?;
    Ok(())
}

/// Collects bytes into parts. Waits when the network is slower.
struct PartWriter {
    part: Vec<u8>,
    queue: mpsc::Sender<io::Result<Vec<u8>>>,
}

impl PartWriter {
    fn send(&mut self) -> io::Result<()> {
        if self.part.is_empty() {
            return Ok(());
        }
        let part = mem::replace(&mut self.part, Vec::with_capacity(UNPACKED_BYTES));
        self.queue.blocking_send(Ok(part)).map_err(|_| io::Error::new(io::ErrorKind::BrokenPipe, "cancelled"))
    }
}

impl Write for PartWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = bytes.len().min(UNPACKED_BYTES - self.part.len());
        self.part.extend_from_slice(&bytes[..taken]);
        if self.part.len() == UNPACKED_BYTES {
            self.send()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A part as it arrives.
pub(crate) type ReceivedPart = (Encoding, Vec<u8>);

/// Unpacks parts, and reads them as one stream.
pub(crate) struct PartReader<I> {
    parts: I,
    part: io::Cursor<Vec<u8>>,
}

impl<I: Iterator<Item = io::Result<ReceivedPart>>> PartReader<I> {
    pub(crate) fn new(parts: I) -> PartReader<I> {
        PartReader { parts, part: io::Cursor::default() }
    }
}

impl<I: Iterator<Item = io::Result<ReceivedPart>>> Read for PartReader<I> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.part.position() == self.part.get_ref().len() as u64 {
            let Some((encoding, bytes)) = self.parts.next().transpose()? else { return Ok(0) };
            self.part = io::Cursor::new(encoding.decode(bytes)?);
        }
        self.part.read(out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LiveConfig;

    #[test]
    fn a_transfer_has_a_minute_and_then_a_rate() {
        let minute = Duration::from_secs(60);
        assert!(!is_too_slow(0, minute));
        assert!(is_too_slow(60 * RATE_MIN, minute + Duration::from_secs(5)));
        assert!(!is_too_slow(65 * RATE_MIN, minute + Duration::from_secs(5)));
        assert!(is_too_slow(u64::MAX, TRANSFER_MAX + minute));
    }

    #[tokio::test(start_paused = true)]
    async fn one_outage_does_not_count_against_the_rate() {
        let (sender, queue) = mpsc::channel(1);
        let mut parts = OutgoingParts::<LiveConfig>::new(queue, Encoding::Deflate);
        for (outage_s, is_slow) in [(20, false), (55, false), (50, true)] {
            tokio::time::sleep(Duration::from_secs(outage_s)).await;
            assert_eq!(parts.is_too_slow(), is_slow, "during an outage of {outage_s} s");
            assert!(sender.try_send(Ok(Part { encoded: vec![7], length: 1 })).is_ok());
            assert_eq!(parts.next(|| 0).await.unwrap(), Some(vec![7]));
            assert_eq!(parts.is_too_slow(), is_slow, "after an outage of {outage_s} s");
        }
    }

    #[tokio::test]
    async fn the_end_is_known_without_asking_for_another_part() {
        let (sender, queue) = mpsc::channel(1);
        let mut parts = OutgoingParts::<LiveConfig>::new(queue, Encoding::Deflate);
        assert!(!parts.is_exhausted());
        assert!(sender.try_send(Ok(Part { encoded: vec![7], length: 1 })).is_ok());
        drop(sender);
        assert!(!parts.is_exhausted());
        assert_eq!(parts.next(|| 0).await.unwrap(), Some(vec![7]));
        assert!(parts.is_exhausted());
    }

    #[test]
    fn a_part_unpacks_only_within_the_limit() {
        let round_trip = |length| Encoding::Deflate.decode(Encoding::Deflate.encode(&vec![7; length])?);
        assert_eq!(round_trip(UNPACKED_BYTES).unwrap(), vec![7; UNPACKED_BYTES]);
        assert!(round_trip(UNPACKED_BYTES + 1).unwrap_err().to_string().contains("more than"));
        assert!(round_trip(0).is_err());
        assert!(Encoding::Deflate.decode(vec![0xff; 9]).is_err());
    }
}
