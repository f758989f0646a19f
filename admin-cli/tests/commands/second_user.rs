//! One of two administrators, whose changes wait for the other.

use crate::{
    run_cli::{RunOutput, run, run_ok, run_on},
    support::{Certificates, Node, two_nodes},
};
use registry::{
    Actor, Command, Outcome, SvTrid,
    auth::Role,
    cluster::quorum::{Quorum, VoterFacts},
    domain::{DomainAddRem, DomainUpdate},
    registrar,
};
use std::fs;

/// The user `operator`, who has the colleague `bob`.
pub struct Administrator<'n> {
    node: &'n Node,
    certificates: Certificates,
    url: String,
}

impl Administrator<'_> {
    pub async fn of(node: &Node) -> Administrator<'_> {
        let certificates = Certificates::new();
        let url = format!("https://{}", certificates.serve(node).await);
        node.add_user(config::OPERATOR, Role::Administrator, &certificates.admin());
        as_root(node, "user add bob --role administrator --no-panel").await;
        Administrator { node, certificates, url }
    }

    /// Runs a command line, and checks its status. Returns all that it printed.
    pub async fn run(&self, line: &str, expected: i32) -> String {
        let own = self.certificates.admin_dir();
        let mut words = vec!["--endpoint", self.url.as_str(), "--admin-cert-dir", own.to_str().unwrap()];
        words.extend(line.split(' '));
        let RunOutput { status, out, err } = run(self.node.data_dir(), "", &words).await;
        assert_eq!(status, expected, "{line}: {out}{err}");
        out + &err
    }
}

pub async fn as_root(node: &Node, line: &str) -> String {
    run_ok(node, &Vec::from_iter(line.split(' '))).await
}

#[track_caller]
pub fn assert_has(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "{parts:?} in {text}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_token_is_printed_at_once_and_exists_after_its_approval() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let operator = Administrator::of(&node).await;

    let printed =
        operator.run("registrar api-token create alpha --name storefront --scope domain.read", 4).await;
    assert!(printed.starts_with("nmg_") && printed.contains("approval approve 1"), "{printed}");
    assert!(!as_root(&node, "registrar credentials alpha").await.contains("storefront"));

    as_root(&node, "approval approve 1").await;
    assert_has(&as_root(&node, "registrar credentials alpha").await, &["storefront", "operator (operator)"]);
    assert_has(
        &as_root(&node, "approval show 1").await,
        &["approved", "API token storefront (alpha): scopes none -> domain.read"],
    );

    // A token outlives its maker only by choice.
    assert_has(&operator.run("user remove operator", 1).await, &["storefront (alpha)", "--keep-tokens"]);

    // The revocation doesn't wait with the removal.
    assert_has(
        &operator.run("user remove operator --revoke-tokens", 4).await,
        &["approval 2", "revoked now: 1"],
    );
    assert!(!as_root(&node, "registrar api-token list alpha").await.contains("storefront"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_doctor_warns_of_a_program_that_can_request_changes() {
    let node = Node::start().await;
    as_root(&node, "user add mover --role support --program").await;
    as_root(&node, "user add monitor --role auditor --program").await;
    as_root(&node, "user add max --role support --no-panel").await;

    let report = run_on(&node, &["doctor", "--json"]).await.out;
    assert_has(&report, &["program-keys:mover", "approve them alone"]);
    assert!(!report.contains("program-keys:monitor") && !report.contains("program-keys:max"), "{report}");
    as_root(&node, "doctor accept program-keys:mover --reason TEXT").await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_approval_of_a_move_names_the_command_that_carries_it_out() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    let operator = Administrator::of(&node).await;
    let line = "registrar move-all alpha --to beta --reason TEXT";

    operator.run(line, 4).await;
    assert_has(&as_root(&node, "approval approve 1").await, &["Nothing has moved yet", line]);
    assert_has(&operator.run(line, 0).await, &["beta has all that alpha had"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approver_sees_the_warnings_of_the_dry_run() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    as_root(&node, "registrar suspend beta --note insolvent").await;
    let operator = Administrator::of(&node).await;

    operator.run("registrar move-all alpha --to beta --reason TEXT", 4).await;
    assert_has(&as_root(&node, "approval show 1").await, &["Warning: ", "beta is suspended"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_invitation_of_an_unknown_user_asks_for_a_role() {
    let node = Node::start().await;
    let operator = Administrator::of(&node).await;
    assert_has(&operator.run("user invite anna", 1).await, &["does not exist", "add --role"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_summary_of_a_decision_has_no_personal_data() {
    let node = Node::start().await;
    let operator = Administrator::of(&node).await;
    operator.run("user invite carl --role support --email carl@registry.example", 4).await;
    assert_has(&as_root(&node, "approval show 1").await, &["carl@registry.example"]);

    as_root(&node, "approval reject 1 --reason duplicate").await;
    let decided = as_root(&node, "approval show 1").await;
    assert_has(&decided, &["invite carl", "support", "duplicate"]);
    assert!(!decided.contains("carl@"), "{decided}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn payments_wait_under_their_setting_and_so_does_turning_it_off() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let operator = Administrator::of(&node).await;
    operator.run("billing account alpha EUR", 0).await;
    operator.run("approval settings --payments true", 0).await;

    let rows = "registrar,amount,currency,reference\nalpha,10.00,EUR,A1\nalpha,20.00,EUR,A2\n";
    fs::write(node.data_dir().join("payments.csv"), rows).unwrap();
    assert_has(
        &operator.run("billing pay --file payments.csv", 4).await,
        &["0 payments are posted", "2 wait"],
    );
    assert_has(&operator.run("approval settings --payments false", 4).await, &["approval 3"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_role_is_set_after_its_approval_and_reset() {
    let node = Node::start().await;
    let operator = Administrator::of(&node).await;
    let default = as_root(&node, "role show support").await;

    operator.run("role set support --permission mail.bounce --reason test", 4).await;
    assert_eq!(as_root(&node, "role show support").await, default);
    as_root(&node, "approval approve 1").await;
    assert_has(&as_root(&node, "role show support").await, &["mail.bounce"]);

    as_root(&node, "role reset support --reason test").await;
    assert_eq!(as_root(&node, "role show support").await, default);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_undo_is_reviewed_in_pages_approved_with_its_selection_and_cancelled() {
    let node = Node::start().await;
    as_root(&node, "tld create example --open --minimum-data").await;
    node.create_registrars(&["alpha"]).await;
    let (alpha, _) = registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap();
    for (seq, name, status) in [(1, "one.example", "clientHold"), (2, "two.example", "clientRenewProhibited")]
    {
        node.register(name).await;
        let add = DomainAddRem { statuses: vec![status.into()], ..DomainAddRem::default() };
        let update = Box::new(DomainUpdate { name: name.into(), add, ..DomainUpdate::default() });
        let svtrid = SvTrid { node: 7, boot: 7, seq };
        let outcome =
            node.backend.run(Command::DomainUpdate(update), Actor::Registrar(alpha), svtrid).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }
    let operator = Administrator::of(&node).await;
    let selection =
        format!("--registrar alpha --since 2027-01-01 --reviewed {}", node.backend.store().applied());

    let page = as_root(&node, &format!("undo review {selection} --skip-groups 1 --items 0")).await;
    assert!(page.contains("two.example") && !page.contains("one.example"), "{page}");

    operator.run(&format!("undo start {selection} --exclude-name one.example --reason theft"), 4).await;
    assert_has(
        &as_root(&node, "approval show 1").await,
        &["by the registrar alpha, since 2027-01-01", "leave out one.example"],
    );
    as_root(&node, "approval approve 1").await;
    operator.run("undo cancel 1", 0).await;
    assert_has(&as_root(&node, "undo list").await, &["cancelled"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_audit_log_has_a_large_bulk_number_as_a_string_too() {
    let node = Node::start().await;
    as_root(&node, "tld create example --open --minimum-data").await;
    node.create_registrars(&["alpha"]).await;
    node.register("one.example").await;
    let (alpha, _) = registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap();
    let add = DomainAddRem { statuses: vec!["clientHold".into()], ..DomainAddRem::default() };
    let update = Box::new(DomainUpdate { name: "one.example".into(), add, ..DomainUpdate::default() });
    let command = Command::DomainUpdate(update).in_bulk(Some(359_719_080_131_575_346));
    node.backend.run(command, Actor::Registrar(alpha), SvTrid { node: 7, boot: 7, seq: 1 }).unwrap();

    assert_has(&as_root(&node, "journal --json").await, &[r#""bulk_str": "359719080131575346""#]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_removal_is_checked_at_its_request_and_its_approval_but_not_once_it_is_marked() {
    let untrusted = VoterFacts { may_lead: Some(false), ..VoterFacts::default() };
    let answering = [(1, untrusted), (2, VoterFacts::default())].into();
    let mut cluster = two_nodes();
    cluster.quorum =
        Some(Quorum { leader: Some(1), voter_sets: vec![[1, 2].into()], answering, ..Quorum::default() });
    let node = Node::in_cluster(cluster).await;
    let operator = Administrator::of(&node).await;
    let refusal = ["node 1 may not lead", "--force"];

    assert_has(&operator.run("cluster remove-node 2 --yes", 1).await, &refusal);
    operator.run("cluster remove-node 2 --yes --force", 4).await;
    assert_has(&run_on(&node, &["approval", "approve", "1"]).await.err, &refusal);
    as_root(&node, "approval approve 1 --force").await;
    operator.run("cluster remove-node 2 --yes", 0).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_removal_of_a_voter_outdates_the_request_to_remove_another() {
    let mut cluster = two_nodes();
    cluster.membership.voters.insert(3);
    cluster.membership.roles.insert(3, registry::cluster::node::NodeRole::Voter);
    let node = Node::in_cluster(cluster).await;
    let operator = Administrator::of(&node).await;
    operator.run("cluster remove-node 2 --yes", 4).await;
    operator.run("cluster remove-node 3 --yes", 4).await;

    as_root(&node, "approval approve 1").await;
    assert_has(&run_on(&node, &["approval", "approve", "2"]).await.err, &["has changed since"]);
}
