//! The records of consensus as they are stored. `C` is the type of a command, and `A` that of a member's address.

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Log, StorageError, codec};

/// Entries read at a time.
const READ_STEP: u64 = 256;

#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct LogId {
    term: u64,
    leader: u64,
    pub index: u64,
}

#[derive(Serialize, Deserialize)]
pub struct Entry<C, A> {
    pub id: LogId,
    pub payload: Payload<C, A>,
}

#[derive(Serialize, Deserialize)]
pub enum Payload<C, A> {
    Blank,
    Normal(C),
    Membership(Membership<A>),
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Membership<A> {
    /// Two sets while the voters change, otherwise one.
    pub voters: Vec<BTreeSet<u64>>,
    /// The role, incarnation and address of each member.
    pub nodes: BTreeMap<u64, (u32, u128, A)>,
}

/// What a state's header says about the log.
#[derive(Serialize, Deserialize)]
pub struct ReplicationMeta<A> {
    pub applied: Option<LogId>,
    pub membership_id: Option<LogId>,
    pub membership: Membership<A>,
}

/// The entries of a log from the index `from` on.
pub fn entries<C: DeserializeOwned, A: DeserializeOwned>(
    log: &Log,
    from: u64,
) -> Result<impl Iterator<Item = Result<Entry<C, A>, StorageError>>, StorageError> {
    let (purged, last) = log.bounds().map_err(StorageError::Io)?;
    let end = last.map_or(0, |(last, _)| last + 1);
    // After a restore, the log begins at an index of 14 digits.
    let purged: Option<LogId> = purged.map(|bytes| codec::decode_record(&bytes)).transpose()?;
    let from = from.max(purged.map_or(0, |id| id.index + 1));
    Ok((from..end).step_by(READ_STEP as usize).flat_map(move |start| {
        match log.read(start..start + READ_STEP) {
            Ok(step) => step.iter().map(|bytes| codec::decode_record(bytes)).collect(),
            Err(error) => vec![Err(StorageError::Io(error))],
        }
    }))
}
