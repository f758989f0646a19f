//! A form without a review does its work once. The crawler of the demonstration sends all the others twice.

use crate::harness::{Harness, TestResponse, assert_has, hidden_field};
use registry::{CommandKind, DAY_MS, MINUTE_MS, cases, view};
use std::collections::BTreeSet;

async fn new_id(harness: &Harness) -> String {
    hidden_field(&harness.get("", "/abuse").await, "once")
}

async fn report(harness: &Harness, id: &str, text: &str) -> TestResponse {
    let fields = [("urls", "alpha-name.test"), ("category", "spam"), ("text", text), ("once", id)];
    Box::pin(harness.post("", "/abuse", &fields)).await
}

fn case_count(harness: &Harness) -> usize {
    (1..10).filter(|number| cases::by_number(&harness.view(), *number).unwrap().is_some()).count()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_click_or_a_reload_opens_no_second_case() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    let (receipt, second) = tokio::join!(report(&harness, &id, "Spam"), report(&harness, &id, "Spam"));
    assert_eq!((receipt.status, second.status), (200, 303));
    assert_has(&receipt, &["data-result"]);

    let reloaded = report(&harness, &id, "Spam").await;
    assert_has(&harness.get("", &reloaded.location).await, &["already sent this form"]);
    assert_eq!(case_count(&harness), 1);

    // Other input is no repeat, and neither is the same input in a new form.
    assert_eq!(report(&harness, &id, "More spam").await.status, 200);
    assert_eq!(report(&harness, &new_id(&harness).await, "Spam").await.status, 200);
}

fn journal_length(harness: &Harness) -> usize {
    view::journal_after(&harness.view(), 0).count()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_node_recognizes_a_repeat_at_once_and_a_day_later() {
    for mut harness in [Harness::new(), Harness::upgrading()] {
        let id = new_id(&harness).await;
        assert_eq!(report(&harness, &id, "Spam").await.status, 200);

        for pause_ms in [0, DAY_MS] {
            harness.advance(pause_ms);
            harness.restart_panel();
            let rows = journal_length(&harness);
            assert_eq!(report(&harness, &id, "Spam").await.location, "/abuse?already-sent=yes");
            assert_eq!(journal_length(&harness), rows);
        }
        assert_eq!(case_count(&harness), 1);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_node_adds_no_second_note_or_file_after_a_lost_response() {
    let mut harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    let upload = format!(
        "--b\r\nContent-Disposition: form-data; name=\"once\"\r\n\r\n{id}\r\n\
         --b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\nEvidence\r\n--b--"
    );
    let forms = [
        ("/cases/1/files", "multipart/form-data; boundary=b", upload),
        ("/cases/1/comment", "application/x-www-form-urlencoded", format!("text=Called&once={id}")),
    ];
    for (path, media_type, body) in forms {
        let headers = [("sec-fetch-site", "same-origin"), ("content-type", media_type)];
        let first = harness.request("abuse", "POST", path, body.clone(), &headers).await;
        assert!(first.location.contains("done="), "{path}: {}", first.text);

        harness.restart_panel();
        let rows = journal_length(&harness);
        let second = harness.request("abuse", "POST", path, body, &headers).await;
        assert!(second.location.ends_with("already-sent=yes"), "{path}: {}", second.location);
        assert_eq!(journal_length(&harness), rows, "{path}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_same_form_from_another_user_is_no_repeat() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    let fields = [("text", "Called"), ("once", id.as_str())];
    for user in ["abuse", "administrator"] {
        let rows = journal_length(&harness);
        let sent = harness.post(user, "/cases/1/comment", &fields).await;
        assert!(sent.location.contains("done=") && journal_length(&harness) > rows, "{user}: {sent:?}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_attempt_that_the_search_misses_keeps_its_svtrid_to_itself() {
    let mut harness = Harness::new();
    let start = harness.index();
    // Without a log index in the id, only recent attempts are found.
    for _ in 0..2 {
        assert_eq!(report(&harness, "id", "Spam").await.status, 200);
        harness.advance(MINUTE_MS);
        harness.restart_panel();
        assert_eq!(report(&harness, "id", "Spam").await.location, "/abuse?already-sent=yes");
        harness.advance(DAY_MS);
        harness.restart_panel();
    }

    let view = harness.view();
    let rows = view::journal_after(&view, start).map(Result::unwrap);
    let reports = rows.filter(|row| row.command_kind() == Some(CommandKind::DomainCaseOpen));
    assert_eq!(reports.map(|row| row.svtrid).collect::<BTreeSet<_>>().len(), 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_node_remembers_no_long_url() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    let url = format!("/abuse?padding={}", "x".repeat(2000));
    let fields = [("urls", "alpha-name.test"), ("category", "spam"), ("text", "Spam"), ("once", id.as_str())];
    assert_eq!(harness.post("", &url, &fields).await.status, 200);
    assert_eq!(harness.post("", &url, &fields).await.location, "/?already-sent=yes");
    assert_eq!(case_count(&harness), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_is_not_repeated_after_a_lost_outcome_but_after_an_error() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    for _ in 0..2 {
        assert_eq!(report(&harness, &id, "").await.status, 422);
    }

    harness.lose_responses_after(0);
    assert_eq!(report(&harness, &id, "Spam").await.status, 503);
    assert_eq!(report(&harness, &id, "Spam").await.status, 303);
    assert_eq!(case_count(&harness), 1);
}
