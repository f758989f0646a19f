//! Who can attach, download and erase the files of a case.

use crate::{
    cases::handling::confirm,
    harness::{Harness, TestResponse, assert_has, assert_lacks},
};
use registry::{cases, engine::tables::SEALED_VALUE};
use storage::{Read, codec};

pub async fn upload(harness: &Harness, user: &str, path: &str, name: &str, content: &str) -> TestResponse {
    let body = format!(
        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"{name}\"\r\n\r\n{content}\r\n--b--"
    );
    let headers = [("sec-fetch-site", "same-origin"), ("content-type", "multipart/form-data; boundary=b")];
    harness.request(user, "POST", path, body, &headers).await
}

async fn with_case() -> Harness {
    let harness = Harness::new();
    confirm(
        &harness,
        "abuse",
        "/cases/new",
        &[("names", "alpha-name.test"), ("category", "spam"), ("measure", "refer")],
    )
    .await;
    harness
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_is_encrypted_only_downloaded_by_staff_and_erased_by_two() {
    let harness = with_case().await;
    let content = "<h1>Evidence</h1>".repeat(20_000);
    let done = upload(&harness, "abuse", "/cases/1/files", "Verfügung <1>.html", &content).await;
    assert_eq!(done.status, 303, "{}", done.text);
    let receipt = harness.get("abuse", &done.location).await;
    assert_has(&receipt, &["Transaction "]);
    assert_lacks(&receipt, &[": case 1."]);

    let view = harness.view();
    let stored: Vec<u8> =
        view.range(&SEALED_VALUE, ..).flat_map(|row| codec::encode(&row.unwrap().1)).collect();
    assert!(stored.len() > content.len() && !String::from_utf8_lossy(&stored).contains("Evidence"));

    let path =
        format!("/cases/1/files/{:016x}", cases::by_number(&view, 1).unwrap().unwrap().attachments[0].id);
    let file = harness.get("abuse", &path).await;
    assert!(file.text == content);
    assert_eq!(file.headers["content-type"], "application/octet-stream");
    assert_eq!(
        file.headers["content-disposition"],
        "attachment; filename*=UTF-8''Verf%C3%BCgung%20%3C1%3E.html"
    );
    for (user, may_see) in [("abuse", true), ("auditor", false), ("alpha-owner", false)] {
        assert_eq!(harness.get(user, "/cases/1").await.text.contains("Verfügung"), may_see, "{user}");
        assert_eq!(harness.get(user, &path).await.status == 200, may_see, "{user}");
    }

    let records = harness
        .post("administrator", "/privacy/request", &[("emails", "person@alpha.test"), ("reason", "ticket 9")])
        .await;
    assert!(records.text.contains("File in case 1"), "{}", records.text);
    confirm(&harness, "abuse", &format!("{path}/erase"), &[("reason", "ticket 9")]).await;
    assert!(harness.get("administrator", "/approvals/1").await.text.contains("Verfügung"));
    confirm(&harness, "administrator", "/approvals/1", &[("say", "grant")]).await;
    assert_eq!(harness.get("abuse", &path).await.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_that_is_refused_leaves_nothing() {
    let harness = with_case().await;
    for (name, bytes) in [
        ("a.pdf", 0),
        ("a.pdf", (10 << 20) + 1),
        ("a.pdf", 17 << 20),
        ("../a.pdf", 1),
        ("a\u{202e}fdp.exe", 1),
    ] {
        let page = upload(&harness, "abuse", "/cases/1/files", name, &"x".repeat(bytes)).await;
        assert!(
            page.status == 422 && page.text.contains("id=\"file-error\""),
            "{name} {bytes}: {}",
            page.text
        );
    }
    assert_eq!(upload(&harness, "", "/abuse", "a.pdf", "x").await.status, 400);
    assert_eq!(upload(&harness, "alpha-owner", "/cases/1/files", "a.pdf", "x").await.status, 403);
    assert_eq!(cases::by_number(&harness.view(), 1).unwrap().unwrap().attachments, []);
}
