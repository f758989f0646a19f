//! Pages stay short when a TLD's lists are long.

use crate::harness::Harness;
use registry::{
    Actor, Command,
    auth::approval::{self, ApprovalGrant, ApprovalRequest},
    tld::{self, ListEntry, ListStage, ListUpload, NewPolicy, PolicyApply, PolicySet, ReservationType},
};
use storage::Read;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_long_change_shows_its_first_names_and_a_count() {
    let harness = Harness::new();
    let author = Actor::operator("test");
    let zone = harness.tld("test");
    let upload = ListUpload {
        tld: "test".into(),
        basis: harness.view().header().index,
        digest: [1; 32],
        labels: 2000,
    };
    for offset in [0, 1000] {
        let token = ListEntry { kind: Some(ReservationType::Token), ..ListEntry::default() };
        let marks = (offset..offset + 1000).map(|n| (format!("a-{n:04}"), token.clone())).collect();
        harness.run_ok(
            &author,
            Command::ListStage(Box::new(ListStage { upload: upload.clone(), offset, labels: marks })),
        );
    }
    let staged = tld::list_change(&harness.view(), "test").unwrap().map(|(number, _)| number);
    let set = PolicySet { tld: "test".into(), revision: zone.row, policy: zone.policy, checked_at: None };
    let apply = PolicyApply { policy: NewPolicy::Set(Box::new(set)), labels: Vec::new(), staged };
    harness.run_ok(
        &author,
        Command::ApprovalRequest(ApprovalRequest::new(Command::PolicyApply(Box::new(apply)))),
    );
    let number = approval::newest(&harness.view(), None, 1).unwrap()[0].0;

    let page = harness.get("administrator", &format!("/approvals/{number}")).await.text.replace(',', "");
    for (text, is_shown) in [("Added: 2000", true), ("a-0499", true), ("a-0500", false), (">1500<", true)] {
        assert_eq!(page.contains(text), is_shown, "{text} in {page}");
    }
    harness.run_ok(&Actor::operator("second"), Command::ApprovalGrant(ApprovalGrant::new(number)));
    let page = harness.get("administrator", "/reserved?q=a-19&from=a-1949.test").await.text;
    for (text, is_shown) in
        [("a-1950.test", true), ("a-1974.test<", true), (">a-1975", false), (">a-1949", false)]
    {
        assert_eq!(page.contains(text), is_shown, "{text} in {page}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn too_many_names_lead_to_the_command_that_takes_them() {
    let harness = Harness::new();
    let names = Vec::from_iter((0..1001).map(|n| format!("name{n}"))).join("\n");
    for (kind, command) in
        [("reserved", "tld reserve example --file"), ("free-blocked", "tld unblock example --file")]
    {
        let fields = [("name", names.as_str()), ("zone", "example"), ("kind", kind)];
        let refused = harness.post("administrator", "/reserved", &fields).await;
        assert!(refused.status == 422 && refused.text.contains(command), "{}", refused.text);
    }
}
