//! Adds up the load that registrars cause at all nodes.

use super::Fleet;
use futures_util::future::join_all;
use operations::node_control::{ClusterLoad, RegistrarLoad};
use raft::RaftRole;
use registry::RegistrarId;
use std::time::Duration;
use storage::{StorageError, codec};

/// The first byte of a request for the load. [`Bounds`] follow.
pub const LOAD_REQUEST: u8 = 0xD7;
/// For a near node. The network allows a distant one more, and counts connecting separately.
const TIMEOUT: Duration = Duration::from_secs(1);
/// This many registrars always fit into one response.
const PAGE_ROWS: usize = 1000;
/// A node that has more counts as missing.
const PAGES_MAX: usize = 100;

/// The first and the last number of the registrars that are asked for.
type Bounds = (u64, u64);
/// In the order of the registrars' numbers.
type NodeLoad = Vec<(RegistrarId, RegistrarLoad)>;

impl Fleet {
    /// The response to [`LOAD_REQUEST`].
    pub fn handle_load_request(&self, request: &[u8]) -> Result<Vec<u8>, StorageError> {
        let bounds = codec::decode_record(request.get(1..).unwrap_or_default())?;
        Ok(codec::encode_record(&self.own_load(bounds)))
    }

    /// The load of one registrar, or of all.
    pub async fn cluster_load(&self, only: Option<RegistrarId>) -> ClusterLoad {
        let mut members = self.cluster.status().members;
        members.retain(|_, node| node.role != RaftRole::Edge);
        let nodes = Vec::from_iter(members.into_keys());
        let bounds = only.map_or((0, u64::MAX), |id| (id.0, id.0));
        let load_at = |node: u64| join_pages(bounds, move |rest| self.page_at(node, rest));
        let reports = join_all(nodes.iter().map(|node| load_at(*node))).await;

        let mut all = ClusterLoad::default();
        for (node, report) in nodes.into_iter().zip(reports) {
            let Some(report) = report else {
                all.missing_nodes.push(node);
                continue;
            };
            for (id, load) in report {
                let sum = all.registrars.entry(id).or_default();
                sum.last_minute = sum.last_minute.plus(load.last_minute);
                sum.throttled_for_s = sum.throttled_for_s.max(load.throttled_for_s);
            }
        }
        all
    }

    async fn page_at(&self, node: u64, bounds: Bounds) -> Option<NodeLoad> {
        if node == self.cluster.id() {
            return Some(self.own_load(bounds));
        }
        // Pages don't wait for a node that was silent a moment ago.
        if self.timed_out().contains(&node) {
            return None;
        }
        let request = [&[LOAD_REQUEST], &*codec::encode_record(&bounds)].concat();
        let response = self.cluster.request(node, request, TIMEOUT).await.ok()?;
        codec::decode_record(&response).ok()
    }

    fn own_load(&self, bounds: Bounds) -> NodeLoad {
        first_page(self.state.lock().load_rates.current(), bounds)
    }
}

fn first_page(all: NodeLoad, (first, last): Bounds) -> NodeLoad {
    all.into_iter().filter(|(id, _)| (first..=last).contains(&id.0)).take(PAGE_ROWS).collect()
}

async fn join_pages<F: Future<Output = Option<NodeLoad>>>(
    (mut first, last): Bounds,
    fetch: impl Fn(Bounds) -> F,
) -> Option<NodeLoad> {
    let mut all = NodeLoad::new();
    for _ in 0..PAGES_MAX {
        let page = fetch((first, last)).await?;
        all.extend_from_slice(&page);
        if page.len() < PAGE_ROWS {
            return Some(all);
        }
        let (reached, _) = page.last()?;
        first = reached.0.checked_add(1)?;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::ready;

    #[tokio::test]
    async fn the_pages_have_each_registrar_once() {
        let all = NodeLoad::from_iter((0..2500).map(|id| (RegistrarId(id), RegistrarLoad::default())));
        let fetch = |bounds: Bounds| ready(Some(first_page(all.clone(), bounds)));
        assert_eq!(join_pages((0, u64::MAX), fetch).await.unwrap(), all);
        assert_eq!(join_pages((2400, 2400), fetch).await.unwrap(), [all[2400]]);
    }
}
