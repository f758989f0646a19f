//! Tests the operator's commands for domains: registrars get the reason, and a preview shows what a delete would do.

use crate::support::Node;
use admin::CallError;
use operations::{
    audit::SearchJournal,
    domain::{
        DeleteDomain, DeletePreview, DomainView, MoveDomain, RefundView, RenewDomain, RestoreDomain,
        ShowDomain, UpdateDomain,
    },
    tld::CreateTld,
};
use registry::{DAY_MS, poll::queue, registrar};
use serde_json::json;

async fn start() -> Node {
    let node = Node::start().await;
    node.request::<CreateTld>(
        json!({"name": "example", "open": true, "model": "minimum", "roid_suffix": "EXAMPLE"}),
    )
    .await;
    node.create_registrars(&["alpha", "beta"]).await;
    node.register("shop.example").await;
    node
}

async fn show(node: &Node) -> DomainView {
    node.request::<ShowDomain>(json!({"name": "shop.example"})).await
}

fn periods(domain: &DomainView) -> Vec<&str> {
    domain.life.periods.iter().map(|period| period.status.as_str()).collect()
}

/// How many messages wait for a registrar.
fn queued_messages(node: &Node, handle: &str) -> u64 {
    let view = node.backend.store().view();
    let (id, _) = registrar::by_handle(&view, handle).unwrap().unwrap();
    queue::len(&view, id).unwrap()
}

#[tokio::test]
async fn lock_holds_until_removed_and_reason_is_reported() {
    let node = start().await;
    let lock = json!({"name": "shop.example", "add": ["serverDeleteProhibited"], "reason": "case 1207"});
    let acted = node.request::<UpdateDomain>(lock).await;
    assert_eq!(acted.domain.unwrap().statuses, ["serverDeleteProhibited", "inactive"]);
    assert_eq!(queued_messages(&node, "alpha"), 2);
    let last =
        node.client.call(&SearchJournal { rows: 1, ..Default::default() }).await.unwrap().rows.remove(0).row;
    assert_eq!(
        (&*last.verb, &*last.by, &*last.reason),
        ("domain_update", "operator (owner of node 1)", "case 1207")
    );

    let delete = DeleteDomain { name: "shop.example".into(), reason: "case 1207".into() };
    let Err(CallError::Failed(refused)) = node.client.call(&delete).await else { panic!() };
    assert_eq!(refused.reason, "status_prohibits");
    assert_eq!(show(&node).await.life.delete_now.refused, Some(refused.message));
    let own = json!({"name": "shop.example", "add": ["clientHold"], "reason": "case 1207"});
    let own: UpdateDomain = serde_json::from_value(own).unwrap();
    let Err(CallError::Failed(refused)) = node.client.call(&own).await else { panic!() };
    assert_eq!(refused.reason, "status_not_yours");
}

#[tokio::test]
async fn actions_require_a_reason() {
    let node = start().await;
    for reason in ["", "  ", "two\nlines", &"long".repeat(64)] {
        let delete = DeleteDomain { name: "shop.example".into(), reason: reason.into() };
        let Err(CallError::Failed(refused)) = node.client.call(&delete).await else { panic!("{reason:?}") };
        assert_eq!(refused.reason, "reason", "{reason:?}");
    }
    assert_eq!((periods(&show(&node).await), queued_messages(&node, "alpha")), (vec!["addPeriod"], 1));
}

#[tokio::test]
async fn delete_matches_its_preview() {
    let node = start().await;
    let refunds = vec![RefundView { what: "create".into(), years: 1 }];
    assert_eq!(
        show(&node).await.life.delete_now,
        DeletePreview {
            skips_redemption: false,
            delays_registrars_delete: false,
            refused: None,
            frees: true,
            refunds
        }
    );
    let delete = json!({"name": "shop.example", "reason": "a test"});
    assert_eq!(node.request::<DeleteDomain>(delete.clone()).await.domain, None);

    node.register("shop.example").await;
    node.advance_ms(6 * DAY_MS);
    node.register("other.example").await;
    let now = show(&node).await;
    assert_eq!(
        now.life.delete_now,
        DeletePreview {
            skips_redemption: false,
            delays_registrars_delete: false,
            refused: None,
            frees: false,
            refunds: vec![]
        }
    );
    assert_eq!(now.life.next.unwrap().what, "it is renewed for a year");
    let deleted = node.request::<DeleteDomain>(delete).await.domain.unwrap();
    assert_eq!(
        (periods(&deleted), &deleted.statuses[..]),
        (vec!["redemptionPeriod"], &["pendingDelete", "inactive"].map(String::from)[..])
    );
    let next = deleted.life.next.unwrap();
    assert_eq!(next.what, "only staff can still restore it; it is free 5 days later");
    assert_eq!(next.at, deleted.life.periods[0].until);
}

#[tokio::test]
async fn restores_renews_and_moves_a_domain() {
    let node = start().await;
    node.advance_ms(6 * DAY_MS);
    let name = json!({"name": "shop.example", "reason": "ticket 881"});
    node.request::<DeleteDomain>(name.clone()).await;
    let restored = node.request::<RestoreDomain>(name.clone()).await.domain.unwrap();
    assert_eq!((periods(&restored), &restored.statuses[..]), (vec![], &["inactive".to_owned()][..]));
    let renewed = node.request::<RenewDomain>(name).await.domain.unwrap();
    assert_eq!(renewed.expiry.0, restored.expiry.0.plus_years(1));
    assert_eq!(periods(&renewed), ["renewPeriod"]);
    let to = json!({"name": "shop.example", "to": "beta", "reason": "ticket 881"});
    let moved = node.request::<MoveDomain>(to).await.domain.unwrap();
    assert_eq!((moved.sponsor.as_str(), moved.expiry, periods(&moved)), ("beta", renewed.expiry, vec![]));
    assert_eq!((queued_messages(&node, "alpha"), queued_messages(&node, "beta")), (5, 1));
}
