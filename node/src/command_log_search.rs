//! Searches the EPP command logs of all nodes.

use crate::consensus::RaftNode;
use command_log::{CommandLog, CommandPage, CommandSearch, Gap, GapCause};
use futures_util::future::join_all;
use raft::RaftRole;
use registry::Backend;
use std::{collections::BTreeSet, time::Duration};

/// The first byte of a search. The rest and its answer are JSON.
pub const COMMAND_SEARCH_REQUEST: u8 = 0xC4;
/// How long a node may take to search its files and respond. A call's deadline grows only with its request, so this
/// allows 1.5 s for the disk, 4 s for the response at the lowest rate, and four round trips of 600 ms.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// Largest response between nodes, in bytes. Older commands come with the next page.
const RESPONSE_BYTES_MAX: usize = 60 << 10;
const REMOVAL_POLL_INTERVAL: Duration = Duration::from_secs(1);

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

/// One page of the matching commands of all nodes.
pub async fn search_cluster(
    cluster: &RaftNode,
    command_log: Option<CommandLog>,
    search: &CommandSearch,
) -> CommandPage {
    let others = other_nodes_with_log(cluster);
    let requests = others.into_iter().map(|id| async move { (id, search_peer(cluster, id, search).await) });
    let own = tokio::time::timeout(RESPONSE_TIMEOUT, search_own(command_log, cluster.id(), search.clone()));
    let (own, mut pages) = tokio::join!(own, join_all(requests));
    pages.push((cluster.id(), own.ok().and_then(Result::ok)));

    let mut all = CommandPage::default();
    for (id, page) in pages {
        all.merge(page.unwrap_or_else(|| unavailable(id)), search);
    }
    all.gaps.sort_by_key(|gap| (gap.cause, gap.node));
    all
}

fn unavailable(node: u64) -> CommandPage {
    CommandPage { gaps: vec![Gap::unbounded(node, GapCause::Unavailable)], ..CommandPage::default() }
}

fn other_nodes_with_log(cluster: &RaftNode) -> BTreeSet<u64> {
    let mut members = cluster.status().members;
    members.retain(|id, node| *id != cluster.id() && node.role != RaftRole::Edge);
    members.into_keys().collect()
}

/// Notes when a node leaves with its log, because the table of nodes has no times. Runs until the task is dropped.
pub async fn watch_removals(cluster: RaftNode, command_log: CommandLog) {
    let mut known = other_nodes_with_log(&cluster);
    loop {
        tokio::time::sleep(REMOVAL_POLL_INTERVAL).await;
        let present = other_nodes_with_log(&cluster);
        for &node in known.difference(&present) {
            let log = command_log.clone();
            let at = cluster.now().0;
            if let Err(reason) = net::blocking(move || log.record_removal(node, at)).await {
                tracing::warn!(%reason, node, "the command log could not note a node's removal");
            }
        }
        known = present;
    }
}

async fn search_own(
    command_log: Option<CommandLog>,
    node: u64,
    search: CommandSearch,
) -> Result<CommandPage, SearchError> {
    let command_log = command_log.ok_or(SearchError::NoLog)?;
    let page = net::blocking(move || command_log.search(node, &search)).await?;
    Ok(page.inspect_err(|reason| tracing::warn!(%reason, "the command log can't be read"))?)
}

async fn search_peer(cluster: &RaftNode, node: u64, search: &CommandSearch) -> Option<CommandPage> {
    let mut request = vec![COMMAND_SEARCH_REQUEST];
    serde_json::to_writer(&mut request, search).ok()?;
    let reply = cluster.request(node, request, RESPONSE_TIMEOUT).await.ok()?;
    serde_json::from_slice(&reply).ok()
}

/// Handles another node's search. `node` is this one.
pub async fn handle_request(
    command_log: Option<CommandLog>,
    node: u64,
    request: &[u8],
) -> Result<Vec<u8>, SearchError> {
    let json = request.get(1..).unwrap_or_default();
    let search: CommandSearch = serde_json::from_slice(json).map_err(|_| SearchError::MalformedQuery)?;
    // After an error, a node of 0.9.0 would try another request in vain.
    let mut page = search_own(command_log, node, search).await.unwrap_or_else(|_| unavailable(node));
    loop {
        let reply = serde_json::to_vec(&page).map_err(std::io::Error::from)?;
        if reply.len() <= RESPONSE_BYTES_MAX || page.records.len() <= 1 {
            return Ok(reply);
        }
        let fitting = page.records.len() * RESPONSE_BYTES_MAX / reply.len();
        page.cut(fitting);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_node_that_cannot_search_answers_with_a_gap() {
        let mut request = vec![COMMAND_SEARCH_REQUEST];
        serde_json::to_writer(&mut request, &CommandSearch::default()).unwrap();

        let reply = handle_request(None, 2, &request).await.unwrap();
        let page: CommandPage = serde_json::from_slice(&reply).unwrap();
        assert_eq!(page.gaps, [Gap::unbounded(2, GapCause::Unavailable)]);
    }
}
