//! Application requests between members: the handler learns who sent them.

use crate::support::Harness;
use raft::{AppRequestError, RaftRole, RequestHandler};
use std::{sync::Arc, time::Duration};

const LIMIT: Duration = Duration::from_secs(20);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_handler_learns_the_sender_and_its_errors_are_returned() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter]).await;
    harness.seed().await;
    let a = harness.node(1);
    let b = harness.node(2);
    let early = a.request(2, b"hello".to_vec(), LIMIT).await.unwrap_err().to_string();
    assert!(early.contains("still starting"), "{early}");
    let handler: RequestHandler = Arc::new(|from, role, request| {
        Box::pin(async move {
            match request.as_slice() {
                b"refuse" => Err("no".into()),
                b"long" => Ok(vec![0; (64 << 10) + 1]),
                other => Ok(format!("{from} {role} {}", String::from_utf8_lossy(other)).into_bytes()),
            }
        })
    });
    b.set_request_handler(handler);
    assert_eq!(a.request(2, b"hello".to_vec(), LIMIT).await.unwrap(), b"1 voter hello");
    assert_eq!(a.request(2, b"refuse".to_vec(), LIMIT).await.unwrap_err().to_string(), "no");
    assert!(a.request(2, b"long".to_vec(), LIMIT).await.unwrap_err().to_string().contains("at most"));
    assert!(a.request(2, vec![0; (64 << 10) + 1], LIMIT).await.unwrap_err().to_string().contains("at most"));
    assert!(a.request(9, b"hello".to_vec(), LIMIT).await.unwrap_err().to_string().contains("not a member"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_gets_only_the_kinds_of_request_that_are_allowed_for_it() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    let voter = harness.node(1);
    harness.node(2).set_request_handler(Arc::new(|_, _, request| Box::pin(async move { Ok(request) })));
    voter.allow_requests_to_edges(b"p");

    let refused = voter.request(2, b"secret".to_vec(), LIMIT).await;
    assert!(matches!(refused, Err(AppRequestError::NotForEdge(2))), "{refused:?}");
    // The edge may not have the membership yet, and then refuses the request itself.
    let sent = voter.request(2, b"public".to_vec(), LIMIT).await;
    assert!(matches!(sent, Ok(_) | Err(AppRequestError::Remote(_) | AppRequestError::Call(_))), "{sent:?}");
}
