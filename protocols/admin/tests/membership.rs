//! Tests adding and removing nodes through the operator's API.

use crate::support::Node;
use admin::CallError;
use operations::{
    ApiError,
    api_error::ApiErrorKind,
    cluster::{AllocateNode, CertifyNode, NewNodeRole, RemoveNode},
};

const CLUSTER: &str = "00112233445566778899aabbccddeeff";

fn api_error<T: std::fmt::Debug>(result: Result<T, CallError>) -> ApiError {
    match result {
        Err(CallError::Failed(error)) => error,
        other => panic!("expected a failure of the operation, got {other:?}"),
    }
}

fn allocate(cluster_id: &str, at_least: u64) -> AllocateNode {
    AllocateNode { role: NewNodeRole::Voter, cluster_id: cluster_id.into(), at_least }
}

#[tokio::test]
async fn allocates_each_id_once_and_only_for_the_named_cluster() {
    let node = Node::start().await;
    let first = node.client.call(&allocate(CLUSTER, 0)).await.unwrap();
    assert_eq!((first.id, first.contacts.len()), (4, 3), "after the members that are known");
    assert_eq!(node.client.call(&allocate(CLUSTER, 9)).await.unwrap().id, 10);
    assert_eq!(node.client.call(&allocate(CLUSTER, 0)).await.unwrap().id, 11);
    let other = api_error(node.client.call(&allocate("ff", 0)).await);
    assert_eq!((other.kind, other.reason.as_str()), (ApiErrorKind::BadRequest, "other_cluster"));
}

#[tokio::test]
async fn checks_marks_and_completes_a_removal() {
    let node = Node::start().await;
    let remove = |id, accept| {
        let client = node.client.clone();
        async move { client.call(&RemoveNode { id, accept, dry_run: false, force: false }).await }
    };
    assert_eq!(api_error(remove(1, true).await).reason, "node_leads");
    assert_eq!(api_error(remove(2, false).await).reason, "needs_yes");
    assert_eq!(api_error(remove(7, false).await).reason, "not_found");
    assert_eq!(remove(2, true).await.unwrap().voters, [1]);
    // marked as removed, but still a member: repeating the command completes the removal
    assert_eq!(remove(2, true).await.unwrap().voters, [1]);
    let left = api_error(remove(3, false).await);
    assert_eq!((left.kind, left.reason.as_str()), (ApiErrorKind::Unavailable, "not_removed_yet"));
    assert!(left.message.contains("repeat the command"), "{}", left.message);
    // a node that was allocated but never joined
    let id = node.client.call(&allocate(CLUSTER, 0)).await.unwrap().id;
    let dry_run = RemoveNode { id, accept: false, dry_run: true, force: false };
    assert_eq!(node.client.call(&dry_run).await.unwrap().id, id);
    assert_eq!(remove(id, false).await.unwrap().id, id);
    assert_eq!(api_error(node.client.call(&dry_run).await).reason, "node_invalid");
    assert_eq!(api_error(remove(id, false).await).reason, "node_invalid");
}

#[tokio::test]
async fn certifying_a_node_revokes_its_other_certificates() {
    let node = Node::start().await;
    let certify = |id, cluster_id: &str, certificate: &str| {
        let client = node.client.clone();
        let cluster_id = cluster_id.into();
        let certificate = certificate.into();
        async move { client.call(&CertifyNode { id, cluster_id, certificate, routine: false }).await }
    };
    let certificate = "00ff".repeat(16);
    assert_eq!(api_error(certify(2, "ff", &certificate).await).reason, "other_cluster");
    assert_eq!(api_error(certify(2, CLUSTER, "00ff").await).reason, "fingerprint");
    assert_eq!(api_error(certify(1, CLUSTER, &certificate).await).reason, "node_leads");
    assert_eq!(api_error(certify(7, CLUSTER, &certificate).await).reason, "not_found");
    assert_eq!(certify(2, CLUSTER, &certificate).await.unwrap().id, 2);
}
