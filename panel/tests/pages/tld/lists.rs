//! The lists of reserved names and of promotions, each with one approval for a batch.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, TestResponse, assert_has, assert_lacks, confirm},
};

const STAFF: &str = "administrator";

async fn send_and_approve(harness: &Harness, review: &TestResponse) {
    let sent = confirm(harness, STAFF, review).await;
    assert_eq!(confirm(harness, "finance", &harness.get("finance", &sent.location).await).await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_upload_in_a_code_page_needs_its_name() {
    let harness = with_shop();
    // books.shop with the note "Łódź", in Windows-1250 and then in base64
    let file = "RG9tYWluLFdoeQpib29rcy5zaG9wLKPzZJ8K";
    for (encoding, status, text) in [
        ("", 422, "Save it as UTF-8, or enter its encoding"),
        ("polish", 422, "Enter an encoding such as"),
        ("windows-1250", 200, "books.shop"),
    ] {
        let form = [
            ("names-file", file),
            ("encoding", encoding),
            ("zone", "shop"),
            ("kind", "reserved"),
            ("note", "a word"),
        ];
        let page = harness.post(STAFF, "/reserved", &form).await;
        assert_eq!(page.status, status, "{encoding}: {}", page.text);
        assert_has(&page, &[text]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn uploaded_names_are_reserved_found_and_released() {
    let harness = with_shop();
    let mut body = String::new();
    for (head, value) in [
        ("name\"", "typed"),
        ("names-file\"; filename=\"list.csv\"", "Domain,Why\r\nbooks.shop,a word\r\nother.shop,in use\r\n"),
        ("zone\"", "shop"),
        ("kind\"", "reserved"),
        ("note\"", "for the auction"),
    ] {
        body += &format!("--x\r\nContent-Disposition: form-data; name=\"{head}\r\n\r\n{value}\r\n");
    }
    let headers = [("sec-fetch-site", "same-origin"), ("content-type", "multipart/form-data; boundary=x")];
    let body = body + "--x--\r\n";
    let review = harness.request(STAFF, "POST", "/reserved", body, &headers).await;
    assert_has(&review, &["books.shop, other.shop, typed.shop", "stay registered: other.shop"]);
    send_and_approve(&harness, &review).await;

    assert_has(&harness.get(STAFF, "/reserved?q=auction").await, &["books.shop", "typed.shop"]);
    assert_lacks(&harness.get(STAFF, "/reserved?q=typ").await, &["books.shop"]);
    assert_lacks(&harness.get(STAFF, "/reserved?kind=blocked").await, &["books.shop"]);

    let unexplained =
        harness.post(STAFF, "/reserved", &[("name", "typed.shop"), ("kind", "free-reserved")]).await;
    assert_eq!(unexplained.status, 422);
    assert_has(&unexplained, &["Enter a reason."]);

    let release = async |names| {
        harness
            .post(STAFF, "/reserved", &[("name", names), ("kind", "free-reserved"), ("note", "unsold")])
            .await
    };
    let mixed = release("typed.shop\ntyped.test").await;
    assert!(mixed.status == 422 && mixed.text.contains("both .shop and .test"), "{}", mixed.text);
    let again =
        harness.post(STAFF, "/reserved", &[("name", "new.shop\nbooks.shop"), ("kind", "reserved")]).await;
    assert_has(&again, &["note is replaced: books.shop."]);
    send_and_approve(&harness, &release("typed.shop\nbooks.shop").await).await;
    assert_lacks(&harness.get(STAFF, "/reserved").await, &["books.shop", "typed.shop"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_release_of_the_wrong_type_names_the_right_one() {
    let harness = with_shop();
    for (name, kind, wrong) in
        [("one.shop", "blocked", "free-reserved"), ("two.shop", "reserved", "free-blocked")]
    {
        let review = harness.post(STAFF, "/reserved", &[("name", name), ("kind", kind)]).await;
        send_and_approve(&harness, &review).await;
        let refused = harness.post(STAFF, "/reserved", &[("name", name), ("kind", wrong)]).await;
        assert_eq!(refused.status, 422);
        assert_has(&refused, &[&format!("{name} is {kind}. To release it, choose “no longer {kind}”.")]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn selected_promotions_end_together() {
    let harness = with_shop();
    let read = operations::tld::read_policy(
        "zone = 'shop'\npromotion = [\n\
         { name = 'winter', from = 2025-12-01T00:00:00Z, until = 2026-06-01T00:00:00Z, percent = 25 },\n\
         { name = 'summer', from = 2026-06-01T00:00:00Z, until = 2026-09-01T00:00:00Z, percent = 10 },\n\
         { name = 'autumn', from = 2026-09-01T00:00:00Z, until = 2026-12-01T00:00:00Z, percent = 5 }]",
    );
    harness.change_policy("shop", |old| registry::tld::Policy { promotion: read.policy.promotion, ..old });
    let active = harness.get(STAFF, "/promotions?status=active").await;
    assert!(active.text.contains("25% off") && !active.text.contains("summer"), "{}", active.text);

    let fields = [("pick", "shop/winter"), ("pick", "shop/summer"), ("reason", "no budget")];
    let review = harness.post(STAFF, "/promotions/end", &fields).await;
    assert_has(&review, &["Promotion: winter", "Promotion: summer"]);
    send_and_approve(&harness, &review).await;

    let left = harness.tld("shop").policy.promotion;
    let states = Vec::from_iter(left.iter().map(|it| (&*it.name, it.status(harness.now()).as_str())));
    assert_eq!(states, [("winter", "ended"), ("autumn", "scheduled")]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_link_to_a_request_confirms_it_only_to_its_author() {
    let harness = with_shop();
    let review = harness.post(STAFF, "/reserved", &[("name", "new.shop"), ("kind", "reserved")]).await;
    let sent = confirm(&harness, STAFF, &review).await;
    assert_has(&harness.get(STAFF, &sent.location).await, &["Sent for approval"]);
    assert_lacks(&harness.get("finance", &sent.location).await, &["Your change was saved"]);
}
