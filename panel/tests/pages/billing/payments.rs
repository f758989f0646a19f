//! The pages of the finance team: balances, bank statements, the end of a month and the seller's details.

use crate::harness::{Harness, TestResponse, assert_has, confirm, hidden_field};
use registry::{
    Actor, Command,
    auth::{self, SessionBegin},
    billing::{self, ManualEntry, Money},
    view,
};

const STATEMENT: &str = "date;amount;currency;payer;description;transaction id\n\
    01.01.2026;1.493,75;EUR;Alpha;Invoice 2026-000001;A1\n\
    01.01.2026;493,75;EUR;<b>Ada</b>;thanks;A2\n\
    01.01.2026;3,00;EUR;Bank;interest;A3\n";

pub async fn upload(harness: &Harness, user_name: &str, file: &str) -> TestResponse {
    let body = format!(
        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.csv\"\r\n\r\n{file}\r\n--b--\r\n"
    );
    let headers = [("sec-fetch-site", "same-origin"), ("content-type", "multipart/form-data; boundary=b")];
    harness.request(user_name, "POST", "/payments/import", body, &headers).await
}

/// Moves the clock, which ends the sessions, and signs finance in again.
pub fn advance_days(harness: &Harness, days: i64) {
    harness.advance(days * 86_400_000);
    let user = harness.user("finance");
    let token = auth::token(&auth::token(b"finance"));
    let begin = SessionBegin { user: "finance".into(), token, code: 1000 };
    harness.run_ok(&user.actor(""), Command::SessionBegin(begin));
}

/// What alpha and beta owe, in cents.
pub fn open(harness: &Harness) -> Vec<i64> {
    billing::receivables(&harness.view()).unwrap().iter().map(|one| one.open()).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_statement_is_reviewed_posted_once_and_its_rest_assigned() {
    let harness = Harness::new();
    let reviews =
        [upload(&harness, "finance", STATEMENT).await, upload(&harness, "finance", STATEMENT).await];
    assert_has(&reviews[0], &["1,493.75 EUR", "/invoices/2026-000001", "Ada"]);
    assert!(!reviews[0].text.contains("<b>Ada"));
    assert_eq!(open(&harness), [149_375; 2]);
    for review in &reviews {
        confirm(&harness, "finance", review).await;
        assert_eq!(open(&harness), [0, 149_375]);
    }
    assert!(!upload(&harness, "finance", STATEMENT).await.text.contains("name=\"ticket\""));
    assert_has(&harness.get("finance", "/").await, &["data-task=\"payment\""]);
    assert_has(
        &harness.get("finance", "/payments/2?form=assign").await,
        &["Ada", "value=\"beta 2026-000002\""],
    );

    let review = harness.post("finance", "/payments/2", &[("target", "beta 2026-000002")]).await;
    assert_has(&review, &["493.75", "2026-000002"]);
    confirm(&harness, "finance", &review).await;
    confirm(&harness, "finance", &harness.post("finance", "/payments/3/ignore", &[]).await).await;
    assert_eq!(open(&harness), [0, 100_000]);
    let list = harness.get("finance", "/payments").await;
    assert!(!list.text.contains("Ada") && !list.text.contains("interest"), "{}", list.text);

    let unpaid = harness.get("finance", "/invoices?kind=unpaid").await.text;
    assert_eq!(
        ["/invoices/2026-000001", "/invoices/2026-000002"].map(|to| unpaid.contains(to)),
        [false, true]
    );
    advance_days(&harness, 20);
    let balances = harness.get("finance", "/balances").await.text;
    assert!(balances.find("Names of beta").unwrap() < balances.find("Names of alpha").unwrap());
    assert_has(&harness.get("finance", "/balances?as=csv").await, &["beta,EUR,-1000.00,1000.00,1000.00,"]);
}

/// Uploads a file, and confirms it if anything is new.
pub async fn import(harness: &Harness, file: &str) {
    let review = upload(harness, "finance", file).await;
    assert_eq!(review.status, 200, "{file}: {}", review.text);
    if review.text.contains("name=\"ticket\"") {
        confirm(harness, "finance", &review).await;
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_payment_in_five_formats_is_posted_once_whichever_comes_first() {
    let camt = |message: &str, part: &str, day: u8, reference: &str| {
        format!(
            "<Document><BkToCstmr{message}><{part}><Ntry><Amt Ccy=\"EUR\">100</Amt><CdtDbtInd>CRDT</CdtDbtInd>\
             <Sts>BOOK</Sts><BookgDt><Dt>2026-01-0{day}</Dt></BookgDt><AcctSvcrRef>{reference}</AcctSvcrRef>\
             <AddtlNtryInf>2026-000001</AddtlNtryInf></Ntry></{part}></BkToCstmr{message}></Document>"
        )
    };
    let mut files = [
        camt("AcctRpt", "Rpt", 2, "A1"),
        camt("DbtCdtNtfctn", "Ntfctn", 1, "N7"),
        camt("Stmt", "Stmt", 2, "A1"),
        ":20:1\n:60F:C260101EUR0,\n:61:260105C100,NTRFNONREF\n:86:RE2026-000001\n:62F:C260105EUR100,".into(),
        "date,amount,text\n2026-01-02T00:30:00+01:00,100,INV-2026-000001".into(),
    ];
    for _ in 0..files.len() {
        let harness = Harness::new();
        for file in &files {
            import(&harness, file).await;
            assert_eq!(open(&harness), [139_375, 149_375], "{file}");
        }
        assert_has(&harness.get("finance", "/payments/2").await, &["Looks like a known payment"]);
        files.rotate_left(1);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_pending_payment_waits_and_is_posted_once_whatever_staff_do() {
    let file =
        |day: u8, state: &str| format!("Date,Text,Amount,State\n2026-01-0{day},2026-000001,100,{state}");
    for (day, action, waiting) in
        [(1, "", 0), (2, "", 0), (1, "/payments/1/ignore", 0), (2, "/payments/1", 1)]
    {
        let harness = Harness::new();
        import(&harness, &file(1, "Processing")).await;
        assert_eq!(open(&harness), [149_375; 2]);
        assert_has(&harness.get("finance", "/payments/1").await, &["State: Processing"]);

        // Staff act between the review of the booking and its confirmation.
        let review = upload(&harness, "finance", &file(day, "Completed")).await;
        if !action.is_empty() {
            let decision = harness.post("finance", action, &[("target", "alpha 2026-000001")]).await;
            confirm(&harness, "finance", &decision).await;
        }
        confirm(&harness, "finance", &review).await;

        import(&harness, &file(day, "Completed")).await;
        import(&harness, &file(1, "Processing")).await;
        assert_eq!(open(&harness), [139_375, 149_375], "{day} {action}");
        assert_eq!(billing::unassigned_count(&harness.view()).unwrap(), waiting, "{day} {action}");
    }
}

/// MT940 with one credit for each of the two invoices. Its opening balance is 100.
fn mt940(first: u32, closing: u32) -> String {
    format!(
        ":20:S\n:60F:C260101EUR100,00\n:61:260101C{first},00NTRFNONREF//B1\n:86:2026-000001\n\
         :61:260101C7,00NTRFNONREF//B2\n:86:2026-000002\n:62F:C260101EUR{closing},00"
    )
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_statement_that_does_not_add_up_is_accepted_as_a_whole() {
    let harness = Harness::new();
    import(&harness, &mt940(500, 157)).await;
    assert!(!upload(&harness, "finance", &mt940(500, 157)).await.text.contains("name=\"ticket\""));
    assert_eq!(open(&harness), [149_375; 2]);
    assert_has(&harness.get("finance", "/payments").await, &["450.00", "/payments/2?form=accept"]);

    let review = harness.post("finance", "/payments/2/accept", &[]).await;
    assert_has(&review, &["450.00", "507.00"]);
    confirm(&harness, "finance", &review).await;
    assert_eq!(open(&harness), [99_375, 148_675]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_corrected_file_posts_the_payments_that_wait_for_it() {
    let sound = mt940(500, 607);
    for faulty in [mt940(500, 157), mt940(5000, 607), sound.replace(":62F:", ":64:")] {
        let harness = Harness::new();
        import(&harness, &faulty).await;
        assert_eq!(open(&harness), [149_375; 2], "{faulty}");
        for _ in 0..2 {
            import(&harness, &sound).await;
            assert_eq!(open(&harness), [99_375, 148_675], "{faulty}");
        }
        assert_eq!(billing::unassigned_count(&harness.view()).unwrap(), 0);
    }

    // A file that doesn't say that a payment was returned is no correction.
    let harness = Harness::new();
    import(&harness, &sound.replace("NTRFNONREF//B1", "NRTINONREF//B1")).await;
    import(&harness, &sound).await;
    assert_eq!(open(&harness), [149_375, 148_675]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn row_numbers_identify_no_payment() {
    let harness = Harness::new();
    let file = |rows: &str| format!("ID,Date,Description,Amount\n{rows}");
    import(&harness, &file("1,2026-01-01,2026-000001,100")).await;
    import(&harness, &file("1,2026-01-01,2026-000002,100\n2,2026-01-01,2026-000001,100")).await;
    assert_eq!(open(&harness), [139_375; 2]);

    // These could be references, so staff decide.
    import(&harness, &file("R1,2026-01-01,2026-000001,1")).await;
    import(&harness, &file("R1,2026-01-01,2026-000002,1\nR2,2026-01-01,2026-000001,1")).await;
    assert_eq!(open(&harness), [139_275, 139_375]);
    assert_eq!(billing::unassigned_count(&harness.view()).unwrap(), 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_columns_of_a_bank_are_chosen_once() {
    let harness = Harness::new();
    let file = |rest: &str| format!("Dzień;Tytuł;Kwota;Stan\n02/01/2026;2026-000001;{rest}");
    let question = upload(&harness, "finance", &file("1,00;Wykonana")).await;
    assert_has(&question, &["Choose the columns", "Kwota: 1,00", "multipart/form-data"]);

    let resent = hidden_field(&question, "resent-file");
    let form = [
        ("resent-file", &*resent),
        ("date", "1"),
        ("description", "2"),
        ("amount", "3"),
        ("date-order", "dmy"),
        ("booked-words", "Wykonana"),
    ];
    let review = harness.post("finance", "/payments/import", &form).await;
    // The confirmation would ignore a choice that is changed beside it.
    assert!(!review.text.contains("Kwota: 1,00"), "{}", review.text);
    let kept = form.map(|(name, _)| (name, hidden_field(&review, name)));
    let mut change = Vec::from_iter(kept.iter().map(|(name, value)| (*name, value.as_str())));
    assert_eq!(change, form);
    change.push(("change-columns", "yes"));
    let again = harness.post("finance", "/payments/import", &change).await;
    assert!(again.text.contains("Kwota: 1,00") && !again.text.contains("name=\"ticket\""), "{}", again.text);

    confirm(&harness, "finance", &review).await;
    import(&harness, &file("2,00;Wykonana")).await;
    import(&harness, &file("4,00;Odrzucona")).await;
    assert_eq!(open(&harness), [149_075, 149_375]);
    assert_has(&harness.get("finance", "/payments/3").await, &["unknown value (Stan: Odrzucona)"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn choices_are_requested_only_if_they_would_help() {
    let harness = Harness::new();
    let request = "the payer’s text, and the date format";
    let ambiguous = upload(&harness, "finance", "date,amount,text\n02/01/2026,1.00,x").await;
    assert_has(&ambiguous, &[request]);
    assert!(!ambiguous.text.contains("--date-order"), "{}", ambiguous.text);

    // The error quotes this cell.
    let damaged = upload(&harness, "finance", "date,amount,text\n2026-01-01,1 `--column,x").await;
    assert!(damaged.status == 422 && !damaged.text.contains(request), "{}", damaged.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_bad_statement_changes_nothing() {
    let harness = Harness::new();
    let before = harness.index();
    for file in ["", "a,b\n1,2\n", "<Document>", &STATEMENT.replace("3,00", "three")] {
        let page = upload(&harness, "finance", file).await;
        assert!(page.status == 422 && !page.text.contains("name=\"ticket\""), "{file}: {}", page.text);
    }
    for user_name in ["auditor", "alpha-accountant"] {
        assert_eq!(upload(&harness, user_name, STATEMENT).await.status, 403);
    }
    assert_eq!(harness.index(), before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_sellers_bank_account_reaches_the_invoice_page() {
    let harness = Harness::new();
    let form = |number| {
        let seat = [("name", "Registry"), ("street", "1 Quay"), ("city", "Amsterdam"), ("country", "nl")];
        [&seat[..], &[("vat_id", "NL001234567B01"), ("rate", "21"), ("number", number)]].concat()
    };
    let wrong = harness.post("finance", "/seller", &form("NL91 ABNA 0417 1643 01")).await;
    assert_has(&wrong, &["check digits", "value=\"NL91 ABNA 0417 1643 01\""]);
    let review = harness.post("finance", "/seller", &form("nl91 abna 0417 1643 00")).await;
    assert_has(&review, &["NL91 ABNA 0417 1643 00"]);
    let done = confirm(&harness, "finance", &review).await;
    // nobody redirects payments alone
    let accounts = || view::seller(&harness.view()).unwrap().unwrap().bank_accounts;
    assert_eq!(accounts(), [], "{}", done.text);
    let review = harness.post("administrator", &done.location, &[("say", "grant")]).await;
    confirm(&harness, "administrator", &review).await;
    assert_eq!(accounts().len(), 1);
    for (iban, is_posted) in [("NL91ABNA0417164300", true), ("GB82WEST12345698765432", false)] {
        let entry = "<Ntry><Amt Ccy=\"EUR\">1</Amt><CdtDbtInd>CRDT</CdtDbtInd><BookgDt><Dt>2026-01-01</Dt></BookgDt>\
            <AddtlNtryInf>2026-000002</AddtlNtryInf></Ntry>";
        let camt = format!(
            "<Document><BkToCstmrStmt><Stmt><Acct><Id><IBAN>{iban}</IBAN></Id></Acct>{entry}</Stmt></BkToCstmrStmt></Document>"
        );
        let review = upload(&harness, "finance", &camt).await;
        assert_has(&review, &[if is_posted { "/invoices/2026-000002" } else { "is not the account" }]);
        assert_eq!(review.text.contains("/invoices/2026-000002"), is_posted);
    }

    let page = harness.get("alpha-accountant", "/invoices/2026-000001").await;
    assert_has(&page, &["NL91 ABNA 0417 1643 00", " 2026 0000 01", "<svg"]);
    let pdf = harness.get("alpha-accountant", "/invoices/2026-000001?as=pdf").await;
    assert!(pdf.text.starts_with("%PDF-") && pdf.headers["content-type"] == "application/pdf");
    assert_eq!(harness.get("beta-accountant", "/invoices/2026-000001?as=pdf").await.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_month_is_reviewed_and_closed_once() {
    let harness = Harness::new();
    let entry = ManualEntry {
        registrar: "alpha".into(),
        money: Money::parse("-10.00 EUR").unwrap(),
        corrects: None,
        invoice: None,
    };
    harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
    advance_days(&harness, 31);
    assert_has(&harness.get("finance", "/").await, &["href=\"/close-month\""]);
    let review = harness.get("finance", "/close-month").await;
    assert_has(&review, &["Jan 2026", "12.10 EUR"]);
    let stale = harness.post("finance", "/close-month", &[("month", "2026-01"), ("reviewed", "other")]).await;
    assert_eq!(stale.status, 422);
    let reviewed = hidden_field(&review, "reviewed");
    let form = [("month", "2026-01"), ("reviewed", &*reviewed)];
    assert_eq!(open(&harness), [149_375; 2]);
    for is_issued in [true, false] {
        let done = harness.post("finance", "/close-month", &form).await;
        assert_eq!(
            (done.status, done.text.contains("/invoices/2026-000003")),
            (200, is_issued),
            "{}",
            done.text
        );
    }
    assert_eq!(open(&harness), [150_585, 149_375]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn reviews_show_both_credit_limits_and_the_banks_reference() {
    let harness = Harness::new();
    let path = "/registrars/alpha/account";
    let limit =
        harness.post("finance", path, &[("currency", "EUR"), ("limit", "2500"), ("reason", "agreed")]).await;
    assert_has(&limit, &["10,000.00 EUR", "2,500.00 EUR"]);
    let payment = harness
        .post("finance", path, &[("currency", "EUR"), ("amount", "5"), ("reference", "WIRE-77")])
        .await;
    assert_has(&payment, &["name=\"ticket\"", "WIRE-77"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_invoice_is_found_by_its_payment_reference() {
    let harness = Harness::new();
    let number = billing::InvoiceNumber::parse("2026-000001").unwrap();
    let path =
        format!("/search?q={}", billing::PaymentReference::Invoice(number).printed().replace(' ', "+"));
    assert_eq!(harness.get("finance", &path).await.location, "/invoices/2026-000001");
    assert_eq!(harness.get("beta-accountant", &path).await.location, "");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn prices_show_only_the_one_in_force_after_a_cut() {
    let harness = Harness::new();
    let file = operations::tld::read_policy(
        r#"zone = "shop"
currencies = ["EUR"]
price = [
  { currency = "EUR", create = "12.34", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", from = 2026-01-02T00:00:00Z, create = "10.11" },
]"#,
    );
    harness.create_tld("shop", file.policy);
    assert_has(&harness.get("finance", "/prices").await, &["12.34", "10.11", ">unchanged<"]);
    advance_days(&harness, 2);
    let page = harness.get("finance", "/prices").await.text;
    assert_eq!(["12.34", "10.11", "60.00"].map(|price| page.matches(price).count()), [0, 1, 1], "{page}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_future_price_without_a_predecessor_leaves_nothing_unchanged() {
    let harness = Harness::new();
    let file = operations::tld::read_policy(
        r#"zone = "shop"
currencies = ["EUR"]
price = [
  { currency = "EUR", create = "12.34", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", registrar = "alpha", from = 2026-01-02T00:00:00Z, create = "99.00" },
]"#,
    );
    harness.create_tld("shop", file.policy);
    let page = harness.get("finance", "/prices").await.text;
    assert!(page.contains("99.00") && !page.contains(">unchanged<"), "{page}");
}
