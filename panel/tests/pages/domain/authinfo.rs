//! Authinfo that the panel generates, or that a user types.

use crate::harness::{Harness, add_user, assert_has, confirm};
use registry::{
    DAY_MS,
    auth::Role,
    tld::Policy,
    types::authinfo::{self, MinStrength},
};

const USER: &str = "alpha-engineer";
const PATH: &str = "/domains/alpha-dns.example/code";

fn require(harness: &Harness, authinfo_bits: MinStrength) {
    harness.change_policy("example", |old| Policy { authinfo_bits, ..old });
}

async fn set(harness: &Harness, code: &str) {
    confirm(harness, USER, &harness.post(USER, PATH, &[("code", code)]).await).await;
    let stored = harness.domain("alpha-dns.example").authinfo;
    assert!(authinfo::matches(&harness.keys, stored.as_ref(), code).unwrap(), "{code}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_generated_code_passes_every_policy_and_a_typed_one_follows_the_tld() {
    let harness = Harness::new();
    for min in [MinStrength::RFC_9154, MinStrength::LEGACY, MinStrength::DEFAULT] {
        require(&harness, min);
        let form = harness.get(USER, PATH).await.text;
        let (_, field) = form.split_once("name=\"code\"").unwrap();
        set(&harness, field.split_once("value=\"").unwrap().1.split('"').next().unwrap()).await;
    }
    set(&harness, "h7Kq2mZp9R").await;
    let weak = harness.post(USER, PATH, &[("code", "Password1234")]).await;
    assert!(weak.text.contains("at least 10 random letters and digits"), "{}", weak.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_old_code_is_shown_as_expired() {
    let harness = Harness::new();
    harness.change_policy("example", |old| Policy { authinfo_days: 14, ..old });
    set(&harness, "h7Kq2mZp9R-x4Tn8_Vb3Lw6Yc!").await;
    assert_has(&harness.get(USER, "/domains/alpha-dns.example").await, &["set (it can"]);

    harness.advance(14 * DAY_MS);
    harness.operate(add_user("ada", Role::Administrator, None));
    harness.log_in("ada", 1);
    assert_has(&harness.get("ada", "/domains/alpha-dns.example").await, &["expired; a contact"]);
}
