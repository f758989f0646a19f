//! Approving several requests together leaves the same records as approving them one by one.

use crate::harness::{self, Harness, TestResponse, add_user, assert_has, confirm};
use operations::auth::approval_request;
use registry::{
    Actor, Command, CommandKind, ObjectKind, Outcome, SvTrid,
    audit::history::{self, HistoryEntry},
    auth::{Role, Tenant},
    billing::PurchaseTerms,
    domain::{
        DomainAddRem, DomainDelete, DomainExempt, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
        RestoreOp, TransferOp,
    },
    engine::journal::JournalRow,
    poll::queue::{self, QueuedMessage},
    types::authinfo::{AuthProof, NewAuthInfo},
    view::paged_lists,
};

const NAMES: [&str; 2] = ["one.example", "two.example"];
const AUTHOR: &str = "clerk";
const APPROVER: &str = "administrator";
const REASON: &str = "ticket 4711";

fn delete(name: &str) -> Command {
    Command::DomainDelete(DomainDelete { name: name.into(), cltrid: None })
}

fn transfer(name: &str, op: TransferOp, proof: AuthProof) -> Command {
    Command::DomainTransfer(DomainTransfer { name: name.into(), op, period: None, proof })
}

fn request_transfer(harness: &Harness, name: &str) {
    let code = "Kq7.tR2_xW5+zD8mKq7.tR2";
    let authinfo = NewAuthInfo::new(&harness.keys, Default::default(), code).unwrap();
    let proof = AuthProof::Matches(authinfo.stored.unwrap());
    let update = DomainUpdate { name: name.into(), authinfo: Some(authinfo), ..DomainUpdate::default() };
    harness.run_ok(&Actor::Registrar(harness.registrar("alpha").0), Command::DomainUpdate(Box::new(update)));
    let beta = Actor::Registrar(harness.registrar("beta").0);
    harness.run_ok(&beta, transfer(name, TransferOp::Request, proof));
}

/// Prepares a domain for a command of this kind, and returns the command.
fn sample(harness: &Harness, kind: CommandKind, name: &str) -> Command {
    match kind {
        CommandKind::DomainCreate => harness::domain(&format!("new-{name}"), "alpha", None),
        CommandKind::DomainRenew => {
            let from = harness.domain(name).expiry.date();
            let renew = Command::DomainRenew(DomainRenew { name: name.into(), from, period: None });
            renew.with_terms(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() })
        }
        CommandKind::DomainDelete => delete(name),
        CommandKind::DomainRestore => {
            harness.run_ok(&Actor::Registrar(harness.registrar("alpha").0), delete(name));
            let op = RestoreOp::Request;
            let restore =
                DomainRestore { name: name.into(), op, report: None, change: None, overrules_case: None };
            Command::DomainRestore(restore)
        }
        CommandKind::DomainTransfer => {
            request_transfer(harness, name);
            transfer(name, TransferOp::Approve, AuthProof::Missing)
        }
        CommandKind::DomainUpdate => {
            let add = DomainAddRem { statuses: vec!["serverHold".into()], ..DomainAddRem::default() };
            Command::DomainUpdate(Box::new(DomainUpdate {
                name: name.into(),
                add,
                ..DomainUpdate::default()
            }))
        }
        CommandKind::DomainExempt => {
            Command::DomainExempt(DomainExempt { name: name.into(), is_exempt: true })
        }
        other => panic!("{other:?} needs a sample"),
    }
}

/// A registry in which the requests 1 and 2 wait, and the domains that they are about.
fn with_requests(kind: CommandKind) -> (Harness, Vec<String>) {
    let harness = Harness::with_old_domains(&NAMES);
    harness.operate(add_user(AUTHOR, Role::Administrator, None));
    let mut names = Vec::new();
    for name in NAMES {
        let command = sample(&harness, kind, name);
        names.push(command.object());
        harness.run_ok(&harness.user(AUTHOR).actor(REASON), approval_request(command).in_bulk(Some(7)));
    }
    (harness, names)
}

async fn joint_review(harness: &Harness) -> TestResponse {
    harness.post(APPROVER, "/approvals/1", &[("say", "grant"), ("all", "yes")]).await
}

#[derive(Debug, PartialEq)]
struct Records {
    rows: Vec<JournalRow>,
    histories: Vec<Vec<HistoryEntry>>,
    messages: Vec<(u64, QueuedMessage)>,
    undo_review: String,
}

async fn records(harness: &Harness, names: &[String]) -> Records {
    let view = harness.view();
    // A joint review reserves its identifiers in another order.
    let svtrid = SvTrid { node: 0, boot: 0, seq: 0 };
    let rows =
        paged_lists::journal_rows(&view, None, true).map(|row| JournalRow { svtrid, ..row.unwrap().1 });
    let history = |name: &String| {
        history::history(&view, Tenant::Registry, ObjectKind::Domain, name, None, 100).unwrap().entries
    };
    let messages = |handle| queue::oldest(&view, harness.registrar(handle).0, 100).unwrap();

    let undo = harness.get(APPROVER, &format!("/undo?user={AUTHOR}")).await.text;
    // Each form that is shown has a random id.
    let tags = undo.split("<main").nth(1).unwrap().split('<').filter(|tag| !tag.contains("name=\"once\""));
    Records {
        rows: rows.collect(),
        histories: names.iter().map(history).collect(),
        messages: [messages("alpha"), messages("beta")].concat(),
        undo_review: Vec::from_iter(tags).join("<"),
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_joint_approval_is_its_single_approvals() {
    use CommandKind::*;
    for kind in
        [DomainDelete, DomainCreate, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate, DomainExempt]
    {
        let (single, names) = with_requests(kind);
        for path in ["/approvals/1", "/approvals/2"] {
            confirm(&single, APPROVER, &single.get(APPROVER, path).await).await;
        }
        let (joint, _) = with_requests(kind);
        let result = confirm(&joint, APPROVER, &joint_review(&joint).await).await;
        assert_has(&result, &["2 of 2 domains"]);

        let found = records(&joint, &names).await;
        let last = found.rows.last().unwrap();
        assert_eq!((last.command_kind(), &last.by), (Some(kind), &joint.user(AUTHOR).actor(REASON)));
        assert!(matches!(last.outcome, Outcome::Done(_)));
        if matches!(kind, DomainDelete | DomainUpdate) {
            assert!(NAMES.iter().all(|name| found.undo_review.contains(name)), "{}", found.undo_review);
        }
        assert_eq!(found, records(&single, &names).await, "{kind:?}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_joint_review_has_the_author_the_reason_and_a_waived_fee() {
    let (harness, _) = with_requests(CommandKind::DomainRenew);
    let review = joint_review(&harness).await;
    assert_has(&review, &[REASON, ">clerk<"]);
    assert_eq!(review.text.matches("the registry waives the fee").count(), NAMES.len(), "{}", review.text);
}
