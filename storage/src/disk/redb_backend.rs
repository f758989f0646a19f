//! Gives redb access to a file. Writes wait while the disk is full.
//!
//! The file is synced after a number of written bytes, which the flush lowers on a slow disk. Otherwise a flush would end
//! with a sync of hundreds of megabytes, and the log's sync would have to wait for it. The flush pauses after each sync.

use super::{DiskFile, DiskSpace};
use crate::flush::throttle::FlushThrottle;
use redb::BackendError;
use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

#[derive(Debug)]
pub(crate) struct RedbBackend {
    file: Arc<dyn DiskFile>,
    sync_every_bytes: u64,
    unsynced: AtomicU64,
    throttle: Arc<FlushThrottle>,
    space: DiskSpace,
}

impl RedbBackend {
    /// With `sync_every_bytes` = `u64::MAX`, only redb decides when to sync.
    pub(crate) fn new(
        file: Arc<dyn DiskFile>,
        sync_every_bytes: u64,
        throttle: Arc<FlushThrottle>,
        space: DiskSpace,
    ) -> RedbBackend {
        RedbBackend { file, sync_every_bytes, unsynced: AtomicU64::new(0), throttle, space }
    }
}

impl redb::StorageBackend for RedbBackend {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.file.size()?)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.file.read(offset, out)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        Ok(self.space.retry_while_full(|| self.file.set_size(len))?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        self.unsynced.store(0, Ordering::Relaxed);
        Ok(self.file.sync()?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.space.retry_while_full(|| self.file.write(offset, data))?;
        let written = data.len() as u64;
        self.throttle.count_bytes(written);

        let unsynced = self.unsynced.fetch_add(written, Ordering::Relaxed) + written;
        if unsynced >= self.throttle.sync_bytes().unwrap_or(u64::MAX).min(self.sync_every_bytes) {
            self.throttle.time_sync(unsynced, || self.sync_data())?;
            self.throttle.pause();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use redb::StorageBackend;
    use std::{io, time::Duration};

    #[derive(Debug, Default)]
    struct SyncCounter(AtomicU64);

    impl DiskFile for SyncCounter {
        fn size(&self) -> io::Result<u64> {
            Ok(0)
        }
        fn read(&self, _: u64, _: &mut [u8]) -> io::Result<()> {
            Ok(())
        }
        fn write(&self, _: u64, _: &[u8]) -> io::Result<()> {
            Ok(())
        }
        fn set_size(&self, _: u64) -> io::Result<()> {
            Ok(())
        }
        fn sync(&self) -> io::Result<()> {
            self.0.fetch_add(1, Ordering::Relaxed);
            Ok(())
        }
    }

    #[test]
    fn syncs_after_configured_bytes() {
        let file = Arc::new(SyncCounter::default());
        let throttle = Arc::new(FlushThrottle::new(None, Arc::new(|| Duration::ZERO)));
        let backend = RedbBackend::new(file.clone(), 100, throttle, DiskSpace::default());
        let mut syncs = Vec::new();
        for _ in 0..6 {
            backend.write(0, &[1; 40]).unwrap();
            syncs.push(file.0.load(Ordering::Relaxed));
        }
        assert_eq!(syncs, [0, 0, 1, 1, 1, 2]);
        backend.write(0, &[1; 90]).unwrap();
        backend.sync_data().unwrap();
        backend.write(0, &[1; 90]).unwrap();
        assert_eq!(file.0.load(Ordering::Relaxed), 3, "redb's own syncs start the count again");
    }

    #[test]
    fn only_a_flush_beside_other_writes_syncs_small_pieces() {
        let file = Arc::new(SyncCounter::default());
        let throttle = Arc::new(FlushThrottle::new(Some(Arc::new(|_| {})), Arc::new(|| Duration::ZERO)));
        let backend = RedbBackend::new(file.clone(), 4 << 20, throttle.clone(), DiskSpace::default());
        let syncs_of_write = || {
            backend.write(0, &vec![1; 1 << 20]).unwrap();
            let syncs = file.0.load(Ordering::Relaxed);
            backend.sync_data().unwrap();
            file.0.store(0, Ordering::Relaxed);
            syncs
        };
        assert_eq!(syncs_of_write(), 0);

        let _flush = throttle.start();
        throttle.set_stopping(true);
        assert_eq!(syncs_of_write(), 0);
        throttle.set_stopping(false);
        assert_eq!(syncs_of_write(), 1);
    }
}
