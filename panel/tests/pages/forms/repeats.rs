//! A form without a review does its work once. The crawler of the demonstration sends all the others twice.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks, hidden_field};
use panel::PanelMemory;
use registry::{DAY_MS, MINUTE_MS, Unavailable, cases, view};
use std::{sync::atomic::Ordering, time::Duration};

const SEARCH_LIMIT: usize = 3;

async fn new_id(harness: &Harness) -> String {
    hidden_field(&harness.get("", "/abuse").await, "once")
}

async fn report(harness: &Harness, id: &str, text: &str) -> TestResponse {
    let fields = [("urls", "alpha-name.test"), ("category", "spam"), ("text", text), ("once", id)];
    Box::pin(harness.post("", "/abuse", &fields)).await
}

/// Sends a form to two nodes at once. The first must show `result`, and the second must lead elsewhere.
pub async fn assert_one_winner(
    harness: &mut Harness,
    user: &str,
    path: &str,
    fields: &[(&str, &str)],
    result: &str,
) {
    let id = format!("id.{}", harness.index());
    let mut form = vec![("once", id.as_str())];
    form.extend_from_slice(fields);
    let before = harness.view();
    assert_has(&Box::pin(harness.post(user, path, &form)).await, &[result]);

    harness.race_from(before);
    let loser = Box::pin(harness.post(user, path, &form)).await;
    assert!(loser.location.ends_with("already-sent=yes"), "{path}: {loser:?}");
}

struct CaseForm {
    path: &'static str,
    media_type: &'static str,
    body: String,
}

impl CaseForm {
    async fn send(&self, harness: &Harness) -> TestResponse {
        let headers = [("sec-fetch-site", "same-origin"), ("content-type", self.media_type)];
        Box::pin(harness.request("abuse", "POST", self.path, self.body.clone(), &headers)).await
    }
}

/// A file and a note for the first case.
fn case_forms(id: &str) -> [CaseForm; 2] {
    let upload = format!(
        "--b\r\nContent-Disposition: form-data; name=\"once\"\r\n\r\n{id}\r\n\
         --b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\nEvidence\r\n--b--"
    );
    let note = format!("form=comment&text=Called&once={id}");
    [
        CaseForm { path: "/cases/1/files", media_type: "multipart/form-data; boundary=b", body: upload },
        CaseForm { path: "/cases/1/comment", media_type: "application/x-www-form-urlencoded", body: note },
    ]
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
    let notice = harness.get("", &reloaded.location).await;
    assert_has(&notice, &["already sent this form, and it was saved"]);
    assert_lacks(&notice, &["shown only once"]);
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

    for form in case_forms(&id) {
        let path = form.path;
        let first = form.send(&harness).await;
        assert!(first.location.contains("done="), "{path}: {}", first.text);

        harness.restart_panel();
        let rows = journal_length(&harness);
        let second = form.send(&harness).await;
        assert!(second.location.ends_with("already-sent=yes"), "{path}: {}", second.location);
        assert_eq!(journal_length(&harness), rows, "{path}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_loser_of_a_race_adds_no_note_or_file() {
    let mut harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    for (form, result) in case_forms(&id).into_iter().zip(["already-sent=yes", "done="]) {
        let before = harness.view();
        assert!(form.send(&harness).await.location.contains("done="), "{}", form.path);

        let case = cases::by_number(&harness.view(), 1).unwrap();
        harness.race_from(before);
        let loser = form.send(&harness).await;
        assert!(loser.location.contains(result), "{}: {loser:?}", form.path);
        assert_eq!(cases::by_number(&harness.view(), 1).unwrap(), case);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_that_is_erased_during_its_upload_is_no_repeat() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    // The same user's earlier file must not count as that of a faster node.
    let [earlier, _] = case_forms(&new_id(&harness).await);
    assert!(earlier.send(&harness).await.location.contains("done="));
    harness.advance(1);

    harness.read_faults.erases_upload.store(true, Ordering::Relaxed);
    let [upload, _] = case_forms(&id);
    assert_has(&upload.send(&harness).await, &["erased the file during the upload", "type=\"file\""]);
    assert_eq!(cases::by_number(&harness.view(), 1).unwrap().unwrap().attachments.len(), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_without_a_secret_needs_no_read_after_its_command() {
    let harness = Harness::new();
    harness.read_faults.fails_after.store(true, Ordering::Relaxed);
    assert_eq!(report(&harness, &new_id(&harness).await, "Spam").await.status, 200);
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
async fn a_search_for_a_registrant_is_no_saved_form() {
    let harness = Harness::new();
    harness.add_contact("quay", "alpha");
    let id = new_id(&harness).await;
    let fields = [("find", "person quay"), ("tech", "as-typed"), ("once", id.as_str())];
    for _ in 0..2 {
        let found = harness.post("support", "/domains/alpha-name.test/update", &fields).await;
        assert_has(&found, &["value=\"quay-owner\"", "as-typed"]);
        assert_lacks(&found, &["data-result"]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_look_at_personal_data_is_no_saved_form_and_is_recorded_each_time() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    let fields = [("emails", "person@alpha.test"), ("reason", "ticket 5"), ("once", id.as_str())];
    for path in ["/privacy/request", "/contacts/alpha-owner/look"] {
        for _ in 0..2 {
            let before = harness.index();
            let shown = harness.post("support", path, &fields).await;
            assert_has(&shown, &["Person of alpha"]);
            assert_lacks(&shown, &["data-result"]);
            assert!(harness.index() > before, "{path}");
        }
    }
}

/// Writes more rows than are searched, and lets time pass. The next request reaches another node.
fn keep_busy(harness: &mut Harness, minutes: i64) {
    for _ in 0..=SEARCH_LIMIT {
        harness.operate(Harness::create_domain(&format!("busy{}.example", harness.index()), "alpha"));
    }
    harness.advance(minutes * MINUTE_MS);
    harness.restart_panel_with(PanelMemory::with_form_search_limit(SEARCH_LIMIT));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeat_beyond_the_search_does_nothing_and_shows_the_form_again() {
    let mut harness = Harness::new();
    let id = new_id(&harness).await;
    keep_busy(&mut harness, 1);
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    // The search doesn't reach the command, but its outcome is still remembered.
    keep_busy(&mut harness, 2);
    assert_eq!(report(&harness, &id, "Spam").await.location, "/abuse?already-sent=yes");

    keep_busy(&mut harness, 10);
    let rows = journal_length(&harness);
    for id in [id.as_str(), "no-index"] {
        let page = report(&harness, id, "Spam").await;
        assert_eq!(page.status, 422);
        assert_has(&page, &["sent this form before", "Spam</textarea>"]);
    }
    assert_eq!(journal_length(&harness), rows);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_old_form_is_sent_on_the_second_try_while_the_registry_stays_busy() {
    let mut harness = Harness::new();
    assert_eq!(report(&harness, &new_id(&harness).await, "Spam").await.status, 200);

    for (number, kept) in ["type=\"file\"", "Called</textarea>"].into_iter().enumerate() {
        let id = new_id(&harness).await;
        keep_busy(&mut harness, 5);
        let page = case_forms(&id)[number].send(&harness).await;
        assert_eq!(page.status, 422, "{}", page.text);
        assert_has(&page, &["sent this form before", kept]);

        keep_busy(&mut harness, 1);
        let sent = case_forms(&hidden_field(&page, "once"))[number].send(&harness).await;
        assert!(sent.location.contains("done="), "{sent:?}");
    }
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

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_whose_command_was_lost_takes_effect_when_it_is_sent_again() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    harness.read_faults.lose_commands();
    let unknown = report(&harness, &id, "Spam").await;
    assert_has(&unknown, &["may have been saved", "applied twice", "Send again"]);
    assert_lacks(&unknown, &["data-result"]);

    harness.read_faults.end_outage();
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);
    assert_eq!(case_count(&harness), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_click_takes_effect_if_the_cancelled_first_one_did_not() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    let [_, note] = case_forms(&id);
    harness.read_faults.hangs.store(true, Ordering::Relaxed);
    tokio::time::timeout(Duration::from_secs(1), note.send(&harness)).await.unwrap_err();

    harness.read_faults.hangs.store(false, Ordering::Relaxed);
    let second = note.send(&harness).await;
    assert!(second.location.contains("done="), "{second:?}");
}

/// Sends a form whose command is lost, cancels the request, and sends the form again.
pub async fn click_twice(harness: &Harness, user: &str, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    harness.read_faults.hangs.store(true, Ordering::Relaxed);
    let first = Box::pin(harness.post(user, path, fields));
    tokio::time::timeout(Duration::from_secs(1), first).await.unwrap_err();

    harness.read_faults.hangs.store(false, Ordering::Relaxed);
    Box::pin(harness.post(user, path, fields)).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_click_without_a_key_runs_again_or_asks_but_claims_no_success() {
    let harness = Harness::new();
    let form = [("once", "id.1")];
    assert_eq!(click_twice(&harness, "support", "/logout", &form).await.location, "/login");

    let second = click_twice(&harness, "abuse", "/me/sessions", &form).await;
    assert_has(&second, &["tell whether you’ve sent this form before"]);
    assert_eq!(harness.get("abuse", "/me").await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_error_page_promises_no_safe_retry_without_a_key() {
    let harness = Harness::new();
    harness.read_faults.lose_commands();
    let fields = [("urls", "alpha-name.test"), ("category", "spam"), ("text", "Spam")];
    let page = harness.post("", "/abuse", &fields).await;
    assert_has(&page, &["may have been saved"]);
    assert_lacks(&page, &["applied twice"]);

    // This form has an id, but its command doesn't use the key.
    let page = harness.post("support", "/logout", &[("once", "id.1")]).await;
    assert_has(&page, &["may have been saved"]);
    assert_lacks(&page, &["applied twice"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_interrupted_upload_claims_neither_that_nothing_nor_that_all_was_done() {
    let harness = Harness::new();
    let id = new_id(&harness).await;
    assert_eq!(report(&harness, &id, "Spam").await.status, 200);

    let [upload, _] = case_forms(&id);
    harness.read_faults.fail_after(1, Unavailable::NoLeader);
    let interrupted = upload.send(&harness).await;
    assert_has(&interrupted, &["upload was interrupted", "type=\"file\""]);

    harness.read_faults.end_outage();
    let repeat = upload.send(&harness).await;
    assert_has(&harness.get("abuse", &repeat.location).await, &["check that its result is complete"]);
    assert_has(&harness.get("abuse", "/cases/1").await, &["Incomplete upload"]);

    let [again, _] = case_forms(&hidden_field(&interrupted, "once"));
    assert!(again.send(&harness).await.location.contains("done="));
}
