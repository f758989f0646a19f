//! Sealing keys that the restored state accepts, although they were retired later, maybe because they were stolen.

use super::LostChange;
use crate::{
    Command,
    crypto::keys::{self, EpochStage},
    engine::tables::KEY_EPOCH,
    key_rotation::KeyRetire,
    view::state_time,
};
use storage::{Read, StorageError, View};

/// The current key can only be retired once the caller has replaced it.
pub(super) fn compare(restored: &View, lost: &View) -> Result<Vec<LostChange>, StorageError> {
    let now = state_time(restored);
    let mut found = Vec::new();
    for (epoch, old) in keys::all(restored)? {
        let Some(new) = lost.get(&KEY_EPOCH, &epoch)? else { continue };
        let (EpochStage::Retiring { at, .. } | EpochStage::Retired { at }) = new.stage else { continue };
        let ends_later = match old.stage {
            EpochStage::Active { .. } => true,
            EpochStage::Retiring { at: announced, .. } => announced > at,
            EpochStage::Proposed | EpochStage::Retired { .. } => false,
        };
        if ends_later {
            let retire = KeyRetire { epoch, at, is_immediate: at <= now };
            found.push(LostChange::revocation(format!("encryption key {epoch}"), Command::KeyRetire(retire)));
        }
    }
    Ok(found)
}
