//! The entry of the fuzz target for peers' messages, whose types are private.

use crate::{
    peer::{
        self,
        messages::PeerRequest,
        snapshot_parts::{Encoding, UNPACKED_BYTES},
    },
    type_config::LiveConfig,
};

/// Decodes and validates a request as a node does, and unpacks the part of a snapshot in it. A repair's parts are
/// unpacked by the same code.
///
/// # Panics
/// If a part exceeds its limit.
pub fn read_peer_request(bytes: &[u8]) {
    if let Ok(request) = peer::messages::decode::<PeerRequest<LiveConfig>>(bytes)
        && request.validate(1, 1).is_ok()
        && let PeerRequest::SnapshotCompressedPart { bytes, .. } = request
        && let Ok(part) = Encoding::Deflate.decode(bytes)
    {
        assert!(part.len() <= UNPACKED_BYTES);
    }
}
