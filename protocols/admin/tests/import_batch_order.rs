//! A batch of an import may arrive before the previous one.

use crate::support::{Node, two_nodes};
use operations::{
    ApiError, Context, Principal, Workflow,
    migration::{BeginImport, SendImportBatch},
    shared_services::Services,
    tld::CreateTld,
};
use registry::{
    SvTridGenerator, Timestamp,
    auth::{RequestCredential, User},
    crypto::seal::Keys,
};
use serde_json::json;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::View;
use tokio::time::{pause, timeout};

struct Owner;

impl Principal for Owner {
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

/// Begins an import, and pauses the clock. Later requests use no socket, because the clock would jump meanwhile.
async fn begin() -> (Context, u64) {
    let node = Node::start().await;
    node.request::<CreateTld>(
        json!({"name": "test", "open": true, "model": "minimum", "roid_suffix": "TEST"}),
    )
    .await;
    let request = json!({"zones": ["test"], "source": "00".repeat(32), "reason": "test"});
    let import = node.request::<BeginImport>(request).await.import;

    let keys = Arc::new(Keys::new(&BTreeMap::from([(1, [7; 64])])));
    let svtrids = Arc::new(SvTridGenerator::new(2, 2));
    let services = Services::new(node.backend.clone(), Arc::new(two_nodes()), keys, "main".into(), svtrids);
    node.stop().await;
    pause();
    (Context::for_caller(Arc::new(services), Arc::new(Owner)).await.unwrap(), import)
}

fn batch(import: u64, part: u32) -> SendImportBatch {
    SendImportBatch {
        import,
        part,
        objects: Vec::new(),
        name_servers: Vec::new(),
        origins: BTreeMap::new(),
        watermark: None,
    }
}

#[tokio::test]
async fn an_early_batch_waits_for_the_previous_one() {
    let (context, import) = begin().await;
    let mut early = Box::pin(batch(import, 1).execute(&context));
    let answer = timeout(Duration::from_secs(1), &mut early).await;
    assert!(answer.is_err(), "{answer:?}");

    assert_eq!(batch(import, 0).execute(&context).await.unwrap().next, 1);
    assert_eq!(early.await.unwrap().next, 2);
}

#[tokio::test]
async fn an_early_batch_is_refused_if_the_previous_one_never_comes() {
    let (context, import) = begin().await;
    let error = batch(import, 1).execute(&context).await.unwrap_err();
    assert_eq!(error.reason, "import_state");

    assert_eq!(batch(import, 0).execute(&context).await.unwrap().next, 1);
}
