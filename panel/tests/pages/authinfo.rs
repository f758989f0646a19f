//! Transfer codes that the panel generates, or that a user types.

use crate::{kit::Kit, work::confirm};
use registry::{
    Actor, DomainName, Verb,
    authinfo::{self, MinStrength},
    domain,
    tld::{self, Policy, PolicySet},
};

const WHO: &str = "alpha-engineer";
const PATH: &str = "/domains/alpha-dns.example/code";

fn require(kit: &Kit, authinfo_bits: MinStrength) {
    let old =
        tld::by_name(&kit.solo.store().view(), &DomainName::parse("example").unwrap()).unwrap().unwrap();
    let policy = Policy { authinfo_bits, ..old.policy };
    let set = PolicySet { zone: "example".into(), revision: old.row, policy, complete: None };
    kit.done(&Actor::operator("test"), Verb::PolicySet(Box::new(set)));
}

async fn set(kit: &Kit, code: &str) {
    confirm(kit, WHO, &kit.post(WHO, PATH, &[("code", code)]).await).await;
    let name = DomainName::parse("alpha-dns.example").unwrap();
    let stored = domain::by_name(&kit.solo.store().view(), &name).unwrap().unwrap().authinfo;
    assert!(authinfo::matches(&kit.keys, stored.as_ref(), code).unwrap(), "{code}");
}

#[tokio::test]
async fn a_generated_code_passes_every_policy_and_a_typed_one_follows_the_tld() {
    let kit = Kit::new();
    for min in [MinStrength::RFC_9154, MinStrength::LEGACY, MinStrength::DEFAULT] {
        require(&kit, min);
        let form = kit.get(WHO, PATH).await.text;
        let (_, field) = form.split_once("name=\"code\"").unwrap();
        set(&kit, field.split_once("value=\"").unwrap().1.split('"').next().unwrap()).await;
    }
    set(&kit, "h7Kq2mZp9R").await;
    let weak = kit.post(WHO, PATH, &[("code", "Password1234")]).await;
    assert!(weak.text.contains("at least 10 random letters and digits"), "{}", weak.text);
}
