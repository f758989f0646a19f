//! Authinfo that the panel generates, or that a user types.

use crate::harness::{Harness, confirm};
use registry::{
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
