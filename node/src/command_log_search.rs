//! Searches the EPP command logs of all nodes.

use crate::consensus::RaftNode;
use command_log::{CommandLog, CommandMatches, CommandQuery, CommandRecord};
use futures_util::future::join_all;
use raft::RaftRole;
use std::time::Duration;
use storage::codec;

/// The first byte of a command log query from version 0.2. Other requests begin with a version.
pub const COMMAND_LOG_REQUEST: u8 = 0xAC;
/// The same query, answered in JSON, to which later versions can add fields.
pub const COMMAND_LOG_JSON_REQUEST: u8 = 0xB8;
/// How long a node may take to search its files.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(3);
/// Largest response between nodes, in bytes. Older commands come with the next page.
const RESPONSE_BYTES_MAX: usize = 60 << 10;

#[derive(Debug, thiserror::Error)]
pub enum SearchError {
    #[error("this node has no command log")]
    NoLog,
    #[error("the command log request is malformed")]
    MalformedQuery,
    #[error(transparent)]
    Io(#[from] std::io::Error),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}

/// The matching commands of all nodes, newest first, and the nodes that did not answer.
pub async fn search_cluster(
    cluster: &RaftNode,
    command_log: Option<CommandLog>,
    query: CommandQuery,
) -> (CommandMatches, Vec<u64>) {
    let status = cluster.status();
    let others = status.members.iter().filter(|(id, node)| **id != status.id && node.role != RaftRole::Edge);
    let request = [&[COMMAND_LOG_JSON_REQUEST], &*codec::encode_record(&query)].concat();
    let requests = others.map(|(id, _)| async {
        let reply = cluster.request(*id, request.clone(), RESPONSE_TIMEOUT).await;
        (*id, reply.ok().and_then(|reply| serde_json::from_slice::<CommandMatches>(&reply).ok()))
    });
    let (own, others) = tokio::join!(search_command_log(command_log, query.clone()), join_all(requests));
    let mut all = own.unwrap_or_default();
    let mut unreachable = Vec::new();
    for (id, reply) in others {
        match reply {
            Some(found) => all.merge(found, query.most),
            None => unreachable.push(id),
        }
    }
    (all, unreachable)
}

async fn search_command_log(
    command_log: Option<CommandLog>,
    query: CommandQuery,
) -> Result<CommandMatches, SearchError> {
    let command_log = command_log.ok_or(SearchError::NoLog)?;
    Ok(net::blocking(move || command_log.search(&query)).await??)
}

/// Handles another node's command log query.
pub async fn handle_request(command_log: Option<CommandLog>, request: &[u8]) -> Result<Vec<u8>, SearchError> {
    let query = request
        .get(1..)
        .and_then(|query| codec::decode_record(query).ok())
        .ok_or(SearchError::MalformedQuery)?;
    let mut found = search_command_log(command_log, query).await?;
    let is_old = request.first() == Some(&COMMAND_LOG_REQUEST);
    if is_old {
        found.records.iter_mut().for_each(CommandRecord::clear_newer_fields);
    }
    loop {
        let reply = match is_old {
            true => codec::encode_record(&found),
            false => serde_json::to_vec(&found).map_err(std::io::Error::from)?,
        };
        if reply.len() <= RESPONSE_BYTES_MAX || found.records.is_empty() {
            return Ok(reply);
        }
        found.records.truncate(found.records.len() / 2);
        found.is_partial = true;
    }
}
