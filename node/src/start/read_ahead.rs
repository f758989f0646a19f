//! Brings the state file into the operating system's cache. After a reboot, the node would otherwise fetch it page by
//! page, which takes a rented volume many times as long.
//!
//! This ends before the node takes part in anything, so no sync of its log waits behind these reads.

use super::context::StartContext;
use crate::data_dir::repository_dir;
use rustix::{
    fs::{SeekFrom, seek},
    io::{ReadWriteFlags, preadv2},
};
use std::{
    fs::File,
    io::{self, IoSliceMut},
    os::unix::fs::{FileExt, MetadataExt},
    time::{Duration, Instant},
};

const PIECE_BYTES: u64 = 4 << 20;
/// A stop waits for the reading, and systemd allows a stop one minute.
const READING_MAX: Duration = Duration::from_secs(45);
const LOG_INTERVAL: Duration = Duration::from_secs(5);

pub fn read_state_file(context: &StartContext<'_>) {
    let StartContext { file, bundle, .. } = *context;
    let Some(machine_mib) = config::machine_memory_mib() else { return };
    let node_mib = file.memory_needed_mib(bundle.node);

    let began = Instant::now();
    let read = File::open(repository_dir(bundle).join(storage::STATE_FILE)).and_then(|state| {
        // The file has holes, which need no room.
        let stored = state.metadata()?.blocks() * 512;
        read_pieces(&state, room_for(stored, machine_mib, node_mib))
    });
    match read {
        Ok(0) => {}
        Ok(bytes) => {
            tracing::info!(bytes, took_ms = began.elapsed().as_millis(), "start: read the state file ahead");
        }
        // If it matters, opening the file reports it.
        Err(error) => tracing::debug!(%error, "the state file was not read ahead"),
    }
}

/// How many bytes of the cache a file may fill. `node_mib` is the most that the node itself takes.
fn room_for(file_bytes: u64, machine_mib: u64, node_mib: u64) -> u64 {
    // A node is rarely at all of its limits at once.
    let room = machine_mib.saturating_sub(node_mib).max(machine_mib / 4) << 20;
    // Most reads of a much larger file would miss the cache anyway.
    if file_bytes / 2 > room { 0 } else { room }
}

/// Returns the size of the pieces that were not cached.
fn read_pieces(file: &File, room: u64) -> io::Result<u64> {
    let began = Instant::now();
    let mut log_after = LOG_INTERVAL;
    let mut buffer = Vec::new();
    let mut end = 0;
    let mut covered = 0;
    let mut read = 0;

    // The seek fails behind the last data.
    while let Ok(start) = seek(file, SeekFrom::Data(end))
        && covered < room
        && began.elapsed() < READING_MAX
    {
        end = seek(file, SeekFrom::Hole(start))?.min(start + PIECE_BYTES);
        covered += end - start;
        // The kernel's own read-ahead may have fetched the beginning.
        if !is_cached(file, end - 1) {
            buffer.resize((end - start) as usize, 0);
            file.read_exact_at(&mut buffer, start)?;
            read += end - start;
        }

        if began.elapsed() >= log_after {
            log_after += LOG_INTERVAL;
            tracing::info!(bytes = covered, "start: reading the state file ahead");
        }
    }
    Ok(read)
}

/// `false` also if the file system can't tell.
fn is_cached(file: &File, offset: u64) -> bool {
    preadv2(file, &mut [IoSliceMut::new(&mut [0])], offset, ReadWriteFlags::NOWAIT) == Ok(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_room_is_what_the_node_leaves_unless_the_file_is_much_larger() {
        for (file_mib, machine_mib, node_mib, room_mib) in
            [(700, 4096, 2048, 2048), (700, 1024, 512, 512), (700, 2048, 2048, 512), (3000, 1024, 512, 0)]
        {
            assert_eq!(room_for(file_mib << 20, machine_mib, node_mib), room_mib << 20);
        }
    }
}
