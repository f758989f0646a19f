//! Repeated commands with approvals, secrets and other values. `src/tests/repeats.rs` repeats all commands.

mod ansible;

use crate::{
    run_cli::run_on,
    second_user::{Administrator, as_root, assert_has},
    support::Node,
};
use registry::registrar;

const UNCHANGED: &str = "Already up to date. Nothing was changed.\n";

fn index(node: &Node) -> u64 {
    node.backend.store().applied()
}

async fn refusal(node: &Node, line: &str) -> String {
    let output = run_on(node, &Vec::from_iter(line.split(' '))).await;
    assert_eq!(output.status, 1, "{line}: {}{}", output.out, output.err);
    output.err
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeat_gets_the_number_that_waits_and_then_needs_no_approval() {
    let node = Node::start().await;
    as_root(&node, "tld create example --minimum-data").await;
    let operator = Administrator::of(&node).await;

    let lines = [
        "tld open example",
        "tld reserve example nic www",
        "registrar create alpha --name Alpha",
        "registrar onboard beta --name Beta --email ops@beta.example",
        "user invite ada --role administrator --email ada@registry.example",
    ];
    for (line, number) in lines.into_iter().zip(1..) {
        assert_has(&operator.run(line, 4).await, &[format!("it waits as approval {number},").as_str()]);
        let before = index(&node);
        let again = operator.run(line, 4).await;
        assert_has(&again, &[format!("an equal request waits as approval {number},").as_str()]);
        assert!(!again.contains("shown only now"), "{again}");
        assert_has(&operator.run(&format!("{line} --json"), 4).await, &["\"unchanged\": true"]);
        assert_eq!(index(&node), before, "{line}");

        as_root(&node, &format!("approval approve {number}")).await;
        let before = index(&node);
        assert!(operator.run(line, 0).await.starts_with(UNCHANGED), "{line}");
        assert_has(&operator.run(&format!("{line} --dry-run --json"), 0).await, &["\"unchanged\": true"]);
        assert_eq!(index(&node), before, "{line}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn simultaneous_requests_get_one_number() {
    let node = Node::start().await;
    let operator = Administrator::of(&node).await;

    let line = "registrar onboard beta --name Beta --email ops@beta.example";
    let (one, other) = tokio::join!(operator.run(line, 4), operator.run(line, 4));
    let replies = [one, other];
    assert!(replies.iter().all(|reply| reply.contains("waits as approval 1,")), "{replies:?}");
    assert_eq!(replies.iter().filter(|reply| reply.contains("an equal request")).count(), 1, "{replies:?}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_that_differs_or_is_outdated_gets_a_new_number() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let operator = Administrator::of(&node).await;

    assert_has(&operator.run("registrar suspend alpha --note one", 4).await, &["approval 1,"]);
    assert_has(&operator.run("registrar suspend alpha --note two", 4).await, &["approval 2,"]);
    as_root(&node, "registrar update alpha --name Other").await;
    assert_has(&operator.run("registrar suspend alpha --note one", 4).await, &["approval 3,"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn no_reply_tells_whether_a_password_is_right() {
    let node = Node::start().await;
    let create = "registrar create alpha --name Alpha --password";
    as_root(&node, &format!("{create} first-Kq7tR2xW")).await;
    let stored = || registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap().1.password;
    let first = stored();

    let right = as_root(&node, &format!("{create} first-Kq7tR2xW")).await;
    assert_eq!(as_root(&node, &format!("{create} other-Kq7tR2xW")).await, right);
    assert_has(&right, &[UNCHANGED, "The earlier password is kept"]);
    assert!(stored() == first);

    assert_has(
        &as_root(&node, "registrar set-password alpha --password first-Kq7tR2xW").await,
        &["new password"],
    );
    assert!(stored() != first);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn whoever_may_not_read_a_value_cannot_confirm_a_guess() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let operator = Administrator::of(&node).await;
    assert!(operator.run("registrar create alpha --name alpha", 0).await.starts_with(UNCHANGED));

    as_root(&node, "role set blind --permission registrar.manage --reason test").await;
    as_root(&node, "user update operator --role blind").await;
    let right = operator.run("registrar create alpha --name alpha", 1).await;
    assert_eq!(operator.run("registrar create alpha --name wrong", 1).await, right);

    // Reading alone is no right to send the command.
    as_root(&node, "user update operator --role read-only").await;
    assert_has(&operator.run("registrar create alpha --name alpha", 1).await, &["registrar.manage"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn what_only_resembles_a_repeat_is_refused_or_written() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    as_root(&node, "tld create example --open --minimum-data").await;
    as_root(&node, "tld block example bad").await;
    as_root(&node, "user add max --role support --no-panel").await;
    node.register("one.example").await;

    for line in [
        "registrar create alpha --name alpha --allow-from 192.0.2.0/24",
        "tld create example --minimum-data",
        "tld open example --registrar alpha",
        "tld unreserve example bad",
        "user add max --role abuse --no-panel",
        "user add max --role support",
        "user invite max --role support",
        "role reset suport --reason test",
        "domain create one.example --registrar beta",
        "domain create one.example --registrar alpha --years 2",
    ] {
        refusal(&node, line).await;
    }

    // A status that one measure holds is still to be set for another.
    as_root(&node, "domain update one.example --add serverHold --reason test").await;
    assert_has(&as_root(&node, "domain hold one.example --reason test").await, &["svTRID"]);

    // Only the new label is written.
    let before = index(&node);
    assert_has(&as_root(&node, "tld block example bad worse").await, &["2 names"]);
    assert_eq!(index(&node), before + 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeated_step_of_a_case_says_that_its_text_is_not_stored() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    as_root(&node, "tld create example --open --minimum-data").await;
    node.register("one.example").await;
    as_root(&node, "case open one.example --category phishing --measure lock").await;

    let before = index(&node);
    assert_has(&as_root(&node, "case measure 1 lock --text again").await, &[UNCHANGED, "`case note`"]);
    assert_eq!(as_root(&node, "case add 1 one.example").await, UNCHANGED);
    assert_eq!(as_root(&node, "duty remove escrow example --reason test").await, UNCHANGED);
    assert_eq!(index(&node), before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_is_onboarded_after_its_create_and_again_with_other_values() {
    let node = Node::start().await;
    as_root(&node, "registrar create alpha --name Alpha").await;

    let typo = "registrar onboard alpha --email opps@alpha.example";
    assert_has(&as_root(&node, typo).await, &["is onboarded", "shown only now"]);
    let again = as_root(&node, typo).await;
    assert!(again.starts_with(UNCHANGED) && !again.contains("shown only now"), "{again}");

    assert_has(&as_root(&node, "registrar onboard alpha --email ops@alpha.example").await, &["is onboarded"]);
    assert_has(&as_root(&node, "user show alpha-owner").await, &["ops@alpha.example"]);

    // No onboarding resets somebody else's sign-in.
    as_root(&node, "user add max --role support --no-panel").await;
    assert_has(&refusal(&node, "registrar onboard alpha --user max").await, &["person_invalid"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_secret_for_a_provider_is_refused_rather_than_called_up_to_date() {
    let node = Node::start().await;
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("pier.secret");
    let line = format!("zone provider add pier --key-name xfr.pier.example --secret-file {}", file.display());
    std::fs::write(&file, "YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh").unwrap();
    as_root(&node, &line).await;

    std::fs::write(&file, "YmJiYmJiYmJiYmJiYmJiYmJiYmJiYmJi").unwrap();
    assert_has(&refusal(&node, &line).await, &["exists"]);
}
