//! From a registrar's suspension to the move of its domains: each warning lasts until its cause is gone.

use super::policy_files::put;
use crate::support::Node;
use operations::{
    billing::SetAccount,
    domain::RenewDomain,
    registrar::{MovePortfolio, ShowRegistrar, SuspendRegistrar},
};
use registry::DAY_MS;
use serde_json::json;

const FREE: &str = "zone = 'xx'\nat_expiry = 'hold'\nauto_renew_grace_days = 0\nexpired_hold_days = 30\n";
const PRICED: &str = "zone = 'yy'\ncurrencies = ['USD']\n\
    price = [{ currency = 'USD', create = '9.00', renew = '9.00', transfer = '9.00', restore = '9.00' }]";

#[tokio::test]
async fn dry_runs_warn_of_what_would_cost_customers_their_names() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    put(&node, &format!("{FREE}registrars = ['alpha']")).await;
    put(&node, PRICED).await;
    let account = |handle: &str| json!({ "registrar": handle, "currency": "USD", "limit": "100.00" });
    node.request::<SetAccount>(account("alpha")).await;
    for (name, days) in [("late.xx", 10), ("soon.xx", 0), ("renewed.yy", 360), ("new.xx", 0)] {
        node.register(name).await;
        node.advance_ms(days * DAY_MS);
    }

    let suspend = SuspendRegistrar { handle: "alpha".into(), note: String::new() };
    let warnings = node.client.preview(&suspend).await.unwrap().warnings;
    assert!(warnings[0].ends_with(": late.xx, soon.xx."), "{warnings:?}");
    node.client.call(&suspend).await.unwrap();
    let shown = node.request::<ShowRegistrar>(json!({ "handle": "alpha" })).await.suspended.unwrap();
    let lists =
        [&shown.expired, &shown.expiring].map(|list| Vec::from_iter(list.iter().map(|it| it.name.as_str())));
    assert_eq!(lists, [["late.xx"], ["soon.xx"]]);

    let move_all = MovePortfolio { from: "alpha".into(), to: "beta".into(), reason: "insolvent".into() };
    let warnings = node.client.preview(&move_all).await.unwrap().warnings;
    let [admission, no_account, expired] = warnings.as_slice() else { panic!("{warnings:?}") };
    assert!(
        admission.starts_with("beta is not admitted to .xx") && admission.ends_with(": 3."),
        "{admission}"
    );
    assert!(no_account.contains("billing account beta USD") && no_account.ends_with(": 1."), "{no_account}");
    assert!(expired.contains(": late.xx. "), "{expired}");

    put(&node, &format!("{FREE}registrars = 'all'")).await;
    node.request::<SetAccount>(account("beta")).await;
    node.request::<RenewDomain>(json!({ "name": "late.xx", "reason": "insolvent" })).await;
    assert_eq!(node.client.preview(&move_all).await.unwrap().warnings, Vec::<String>::new());

    node.request::<SuspendRegistrar>(json!({ "handle": "beta" })).await;
    assert!(node.client.preview(&move_all).await.unwrap().warnings[0].starts_with("beta is suspended"));
}
