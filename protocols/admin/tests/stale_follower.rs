//! Whether a command changes anything is judged on the leader's state.

use crate::support::{Node, two_nodes};
use operations::{
    ApiError, Context, Principal,
    dispatch::{OperationOutput, dispatch},
    registrar::UpdateRegistrar,
    shared_services::Services,
};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, SvTridGenerator, Timestamp, Unavailable,
    WriteClient,
    auth::{RequestCredential, User},
    crypto::seal::Keys,
    registrar,
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};
use storage::View;

/// A node that has stopped applying the log.
#[derive(Clone)]
struct StaleFollower {
    leader: Standalone,
    own: View,
}

impl Backend for StaleFollower {
    fn now(&self) -> Timestamp {
        self.leader.now()
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        Ok(if freshness == Freshness::Local { self.own.clone() } else { self.leader.store().view() })
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        self.leader.submit_for(command, by, svtrid, client).await
    }
}

struct NodeOwner;

impl Principal for NodeOwner {
    fn authenticate(&self, _: &View, _: Timestamp) -> Result<Option<User>, ApiError> {
        Ok(None)
    }

    fn credential(&self) -> Option<RequestCredential> {
        None
    }

    fn may_be_user(&self) -> bool {
        false
    }
}

/// Whether the reply says that nothing was changed.
async fn rename(services: &Arc<Services>, name: &str) -> bool {
    let context = Context::for_caller(services.clone(), Arc::new(NodeOwner)).await.unwrap();
    let body = json!({ "handle": "alpha", "name": name }).to_string();
    let output = Box::pin(dispatch(context, "registrar/update", body.as_bytes())).await.unwrap();
    let OperationOutput::Json(reply) = output else { panic!("{output:?}") };
    serde_json::from_slice::<Value>(&reply).unwrap()["unchanged"] == true
}

#[tokio::test]
async fn a_stale_follower_neither_drops_a_change_nor_writes_a_repeat() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let follower = StaleFollower { leader: node.backend.clone(), own: node.backend.store().view() };
    let keys = Arc::new(Keys::new(&BTreeMap::from([(1, [7; 64])])));
    let svtrids = Arc::new(SvTridGenerator::new(2, 2));
    let services = Arc::new(Services::new(follower, Arc::new(two_nodes()), keys, "main".into(), svtrids));
    node.request::<UpdateRegistrar>(json!({ "handle": "alpha", "name": "newer" })).await;

    let before = node.backend.store().applied();
    assert!(rename(&services, "newer").await);
    assert_eq!(node.backend.store().applied(), before);

    assert!(!rename(&services, "alpha").await);
    let (_, stored) = registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap();
    assert_eq!(stored.profile.name, "alpha");
}
