//! Pages stay short when a TLD's lists are long.

use crate::kit::Kit;
use registry::{
    Actor, DomainName, Verb,
    approval::{self, ApprovalGrant, ApprovalRequest},
    tld::{self, ListStage, Listed, MarkKind, NewPolicy, PolicyApply, PolicySet, Upload},
};
use storage::Read;

#[tokio::test]
async fn a_long_change_shows_its_first_names_and_a_count() {
    let (kit, author) = (Kit::new(), Actor::operator("test"));
    let view = || kit.solo.store().view();
    let zone = tld::by_name(&view(), &DomainName::parse("test").unwrap()).unwrap().unwrap();
    let upload = Upload { zone: "test".into(), basis: view().header().index, digest: [1; 32], labels: 2000 };
    for offset in [0, 1000] {
        let token = Listed { kind: Some(MarkKind::Token), ..Listed::default() };
        let marks = (offset..offset + 1000).map(|n| (format!("a-{n:04}"), token.clone())).collect();
        kit.done(&author, Verb::ListStage(Box::new(ListStage { upload: upload.clone(), offset, marks })));
    }
    let staged = tld::list_change(&view(), "test").unwrap().map(|(number, _)| number);
    let set = PolicySet { zone: "test".into(), revision: zone.row, policy: zone.policy, complete: None };
    let apply = PolicyApply { policy: NewPolicy::Set(Box::new(set)), marks: Vec::new(), staged };
    kit.done(
        &author,
        Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(Verb::PolicyApply(Box::new(apply))) }),
    );
    let number = approval::newest(&view(), None, 1).unwrap()[0].0;

    let page = kit.get("administrator", &format!("/approvals/{number}")).await.text.replace(',', "");
    for (text, is_shown) in [("2000 names", true), ("a-0499", true), ("a-0500", false), (">1500<", true)] {
        assert_eq!(page.contains(text), is_shown, "{text} in {page}");
    }
    kit.done(&Actor::operator("second"), Verb::ApprovalGrant(ApprovalGrant { number }));
    let page = kit.get("administrator", "/reserved").await.text;
    for (text, is_shown) in
        [("a-0499.test", true), ("a-0500", false), ("Only the first 500 names of .test", true)]
    {
        assert_eq!(page.contains(text), is_shown, "{text} in {page}");
    }
}
