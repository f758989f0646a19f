//! The seller, payments and the end of a month.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use std::fs;

/// Runs a command that must succeed. An underscore is a space inside a word.
pub async fn run_line(node: &Node, line: &str) -> String {
    let words: Vec<_> = line.split(' ').map(|word| word.replace('_', " ")).collect();
    run_ok(node, &words.iter().map(String::as_str).collect::<Vec<_>>()).await
}

pub async fn start() -> Node {
    let node = Node::start().await;
    let seat = "--street Quay --city Amsterdam --country NL";
    run_line(
        &node,
        &format!("billing seller --name Registry {seat} --vat-id NL001234567B01 --rate 2027-01-01=21"),
    )
    .await;
    for handle in ["alpha", "beta"] {
        run_line(&node, &format!("registrar create {handle} --name {handle}")).await;
        run_line(&node, &format!("registrar update {handle} {seat}")).await;
        run_line(&node, &format!("billing account {handle} EUR")).await;
    }
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_seller_keeps_what_is_not_given() {
    let node = start().await;
    run_line(
        &node,
        "billing seller --approval-threshold 50.00_EUR --approval-threshold 60.00_USD --invoice-day 5",
    )
    .await;
    let before = run_line(&node, "billing seller").await;
    run_line(&node, "billing seller --rate 2028-01-01=22.5 --vat-at-payment --company-id 77 --approval-threshold 9.00_USD")
        .await;
    let after = run_line(&node, "billing seller").await;
    for text in
        ["NL001234567B01", "21.00 % from 2027-01-01", "22.50 %", "with the payment", "50.00 EUR", "9.00 USD"]
    {
        assert!(after.contains(text), "no {text} in {after}");
    }
    run_line(&node, "billing seller --rate 2028-01-01= --vat-at-payment false --company-id= --approval-threshold 60.00_USD")
        .await;
    assert_eq!(run_line(&node, "billing seller").await, before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_an_identical_payment_counts_as_a_duplicate() {
    let node = start().await;
    run_line(&node, "billing pay alpha -5.00_EUR --reference bank-1").await;
    for (line, is_same) in [("ALPHA,-5.00", true), ("alpha,5.00", false), ("beta,-5.00", false)] {
        fs::write(node.data_dir().join("paid.csv"), format!("{line},EUR,bank-1")).unwrap();
        let output = run_on(&node, &["billing", "pay", "--file", "paid.csv"]).await;
        let is_explained = output.err.contains("paid.csv:1: bank-1 is posted as -5.00 EUR from alpha");
        assert_eq!((output.status == 0, is_explained), (is_same, !is_same), "{}", output.err);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_dry_run_shows_the_invoices_and_issues_none() {
    let node = start().await;
    run_line(&node, "billing adjust alpha -10.00_EUR --reason fee").await;
    run_line(&node, "billing adjust beta -20.00_EUR --reason fee").await;
    node.advance_ms(31 * 86_400_000);
    node.heartbeat();
    let draft = run_line(&node, "billing close 2027-01 --dry-run").await;
    assert!(draft.contains("2027-000002") && draft.contains("Nothing was issued"), "{draft}");
    assert!(!run_line(&node, "billing invoices").await.contains("2027-"));
    assert!(draft.starts_with(&run_line(&node, "billing close 2027-01").await));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_of_payments_means_the_same_however_it_is_saved() {
    let node = start().await;
    let pay = async |text: &str| {
        fs::write(node.data_dir().join("paid.csv"), text).unwrap();
        run_on(&node, &["billing", "pay", "--file", "paid.csv"]).await
    };
    let first = pay("alpha,5.00,EUR,R1\nalpha,6.00,EUR,\"INV 7, March\"").await;
    assert_eq!(first.out, "2 payments are posted, 0 were there already\n");
    let saved =
        "\u{feff}Registrar,Amount,Currency,Reference,\r\n\"alpha\",\"5.00\",\"EUR\",\"R1\",\r\n,,,,\r\n";
    for text in [saved, "alpha,5.00,EUR,R1,,\r"] {
        assert_eq!(pay(text).await.out, "0 payments are posted, 1 were there already\n");
    }
    // as version 0.1.0 posted the line that follows
    run_line(&node, "billing pay beta 9.00_EUR --reference \"R5,_R6\"").await;
    assert_eq!(pay("beta,9.00,EUR,\"R5, R6\"").await.out, "0 payments are posted, 1 were there already\n");
    let wrong = pay(
        "alpha,1.00,EUR,R2\nalpha;2.00;EUR;R3\nalpha,6.00,EUR,INV 7, March\nalpha,7,EUR,R4\nalpha,8.00,EUR",
    )
    .await;
    for words in [
        ":2: the amount is missing",
        ":3: \"March\" is not a day: put quotes",
        ":5: the reference is missing",
    ] {
        assert!(wrong.err.contains(words), "no {words} in {}", wrong.err);
    }
    assert!(
        run_line(&node, "billing accounts alpha").await.contains("11.00 EUR"),
        "a bad file books nothing"
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_threshold_can_be_removed() {
    let node = start().await;
    let before = run_line(&node, "billing accounts alpha").await;
    run_line(&node, "billing account alpha EUR --warn 7.00").await;
    assert!(run_line(&node, "billing accounts alpha").await.contains("7.00 EUR"));
    run_line(&node, "billing account alpha EUR --warn=").await;
    assert_eq!(run_line(&node, "billing accounts alpha").await, before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_invoice_has_the_whole_address() {
    let node = start().await;
    let seat =
        "--street Suite_5 --street Building_2 --street 100_Main_St --city Portland --state OR --country US";
    run_line(&node, &format!("registrar update alpha {seat}")).await;
    run_line(&node, "billing adjust alpha -10.00_EUR --reason fee").await;
    node.advance_ms(31 * 86_400_000);
    node.heartbeat();
    run_line(&node, "billing close 2027-01").await;
    let xml = run_line(&node, "billing invoice 2027-000001").await;
    assert!(xml.contains(">OR</cbc:CountrySubentity><cac:AddressLine><cbc:Line>100 Main St<"), "{xml}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_entries_of_a_statement_name_their_currency() {
    let node = start().await;
    run_line(&node, "billing pay alpha 5.00_EUR --reference R1").await;
    let entries = run_line(&node, "billing statement alpha EUR --json").await;
    assert!(
        entries.contains("\"amount\": \"5.00\"") && entries.contains("\"currency\": \"EUR\""),
        "{entries}"
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_statement_has_only_the_entries_of_its_period() {
    let node = start().await;
    for reference in ["January", "February", "March"] {
        run_line(&node, &format!("billing pay alpha 5.00_EUR --reference {reference} --force")).await;
        node.advance_ms(31 * 86_400_000);
    }
    let period = "billing statement alpha EUR --since 2027-02-01 --before 2027-03-01";
    let text = run_line(&node, period).await;
    assert!(text.lines().count() == 2 && text.contains("February"), "{text}");

    for (line, count) in [(period, 1), ("billing statement alpha EUR --since 2030-01-01", 0)] {
        let json = run_line(&node, &format!("{line} --json")).await;
        assert_eq!(serde_json::from_str::<Vec<serde_json::Value>>(&json).unwrap().len(), count);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_payers_text_posts_nothing_and_an_unbalanced_statement_waits() {
    let node = start().await;
    let (alpha, _) = registry::registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap();
    let reference = registry::billing::PaymentReference::Account(alpha).electronic();
    let import = async |fields: String| {
        fs::write(node.data_dir().join("f"), format!(":20:S\n:25:NL91ABNA0417164300\n:28C:1\n{fields}"))
            .unwrap();
        let output = run_on(&node, &["billing", "import", "f"]).await;
        assert_eq!(output.status, 0, "{}", output.err);
        output.out
    };

    let forged = format!(
        ":60F:C270404EUR0,00\n:61:2704050405C2,00NTRFNONREF//B1\n:86:Advance\n :61:270405C9000,00NTRFNONREF\n\
         {reference}\n:62F:C270405EUR2,00"
    );
    assert!(import(forged).await.contains("1 posted, 0 unassigned"));
    let wrong = format!(
        ":60F:C270405EUR100,00\n:61:270406C5000,00NTRFNONREF//B2\n:86:{reference}\n:62F:C270406EUR600,00"
    );
    let out = import(wrong).await;
    assert!(out.contains("0 posted, 1 unassigned") && out.contains("(-4500.00 EUR)"), "{out}");
    assert!(run_line(&node, "billing accounts alpha").await.contains(" 2.00 EUR"));

    run_line(&node, "billing accept 2").await;
    assert!(run_line(&node, "billing accounts alpha").await.contains("5002.00 EUR"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_encoding_of_a_bank_is_named_once() {
    let node = start().await;
    let import = async |day: u8, options: &[&str]| {
        let fields =
            format!(":20:S\n:25:NL91ABNA0417164300\n:60F:C270404EUR0,\n:61:27040{day}C2,NTRFNONREF\n:86:");
        let file = [fields.as_bytes(), b"\xa3\xf3d\x9f\n:62F:C270409EUR2,\n"].concat();
        fs::write(node.data_dir().join("f"), file).unwrap();
        let output = run_on(&node, &[&["billing", "import", "f"], options].concat()).await;
        output.out + &output.err
    };

    let refused = import(5, &[]).await;
    assert!(
        refused.contains("line 5: this line is not in UTF-8") && refused.contains("--encoding"),
        "{refused}"
    );
    assert!(import(5, &["--encoding", "windows-1250"]).await.contains("Łódź"));
    let later = import(6, &[]).await;
    assert!(later.contains("Łódź") && later.contains("used the encoding windows-1250"), "{later}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_likely_duplicate_is_refused_and_names_the_known_payment() {
    let node = start().await;
    run_line(&node, "billing pay alpha 5.00_EUR --reference B7001").await;
    let known = "B7001 is posted as 5.00 EUR from alpha";
    let again = run_on(&node, &["billing", "pay", "alpha", "5.00 EUR", "--reference", "B7001"]).await;
    assert!(again.status == 1 && again.err.contains(known), "{}", again.err);

    let is_refused = async |payment: &str| {
        let mut words = vec!["billing".to_owned(), "pay".to_owned()];
        words.extend(payment.split(' ').map(|word| word.replace('_', " ")));
        let output = run_on(&node, &Vec::from_iter(words.iter().map(String::as_str))).await;
        assert_eq!(output.status != 0, output.err.contains(known), "{}", output.err);
        output.status != 0
    };
    assert!(is_refused("alpha 5.00_EUR --reference cash --dry-run").await);
    assert!(is_refused("beta 5.00_EUR --reference B7001-2").await);
    assert!(!is_refused("beta 5.00_EUR --reference B70011").await);

    node.advance_ms(11 * 86_400_000);
    assert!(!is_refused("alpha 6.00_EUR --reference B7001-3").await);
    assert!(!is_refused("alpha 5.00_EUR --reference cash --dry-run").await);
    assert!(is_refused("alpha 5.00_EUR --reference B7001-4 --dry-run").await);

    run_line(&node, "billing reverse alpha B7001 --reason mistake").await;
    assert!(!run_line(&node, "billing pay alpha 5.00_EUR --reference B7001-4").await.contains("Warning"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeated_credit_or_file_is_posted_only_with_force() {
    let node = start().await;
    fs::write(node.data_dir().join("credits.csv"), "alpha,7.00,EUR").unwrap();
    fs::write(node.data_dir().join("paid.csv"), "alpha,1.00,EUR,B1\nalpha,1.00,EUR,B2").unwrap();
    fs::write(node.data_dir().join("again.csv"), "alpha,1.00,EUR,B3").unwrap();
    run_line(&node, "billing adjust alpha 7.00EUR --reason outage").await;
    assert_eq!(run_on(&node, &["billing", "pay", "--file", "paid.csv"]).await.status, 0);

    for line in [
        "billing adjust alpha 7.00EUR --reason outage",
        "billing adjust --file credits.csv --reason outage",
        "billing pay --file again.csv",
    ] {
        let output = run_on(&node, &Vec::from_iter(line.split(' '))).await;
        assert!(output.status == 1 && output.err.contains("may be a duplicate"), "{line}: {}", output.err);
        let forced = run_on(&node, &Vec::from_iter(line.split(' ').chain(["--force"]))).await;
        assert_eq!(forced.status, 0, "{line}: {}", forced.err);
    }
    assert!(run_line(&node, "billing accounts alpha").await.contains(" 24.00 EUR"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_transaction_is_reversed_by_its_bank_reference_wherever_it_is_posted() {
    let node = start().await;
    let statement = "date,amount,description,transaction id\n2027-01-01,500.00,domains,B7001";
    fs::write(node.data_dir().join("bank.csv"), statement).unwrap();
    run_line(&node, "billing import bank.csv").await;
    for handle in ["alpha", "beta", "alpha"] {
        assert!(!run_line(&node, &format!("billing assign 1 {handle}")).await.contains("Warning"));
        run_line(&node, &format!("billing reverse {handle} B7001 --reason mistake")).await;
        let again = run_on(&node, &["billing", "reverse", handle, "B7001", "--reason", "mistake"]).await;
        assert!(again.err.contains("already reversed"), "{}", again.err);
    }
    assert!(run_line(&node, "billing transactions --unassigned").await.contains("its payment was reversed"));
    assert!(!run_line(&node, "billing accounts").await.contains("500.00"));
    assert_eq!(
        run_line(&node, "billing statement alpha EUR --json").await.matches("\"reverses\"").count(),
        2
    );

    run_line(&node, "billing pay beta 500.00_EUR --reference by_hand").await;
    let refused = run_on(&node, &["billing", "assign", "1", "beta"]).await;
    assert!(
        refused.status == 1 && refused.err.contains("by hand is posted as 500.00 EUR"),
        "{}",
        refused.err
    );
    run_line(&node, "billing assign 1 beta --force").await;
    let again = run_on(&node, &["billing", "pay", "beta", "500.00 EUR", "--reference", "B7001"]).await;
    assert!(again.err.contains("is posted as 500.00 EUR from beta"), "{}", again.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_corrected_invoice_has_the_amounts_in_its_document_but_not_in_lists() {
    let node = start().await;
    run_line(&node, "billing profile alpha --vat-id nl_001111111_b01").await;
    run_line(&node, "billing seller --vat-at-payment").await;
    run_line(&node, "billing pay alpha 121.00_EUR --reference B1").await;
    let original = run_line(&node, "billing invoice 2027-000001").await;

    let correct = "billing correct 2027-000001 --vat-id NL_002222222_B01";
    let review = run_line(&node, &format!("{correct} --dry-run")).await;
    assert!(review.contains("NL001111111B01") && review.contains("NL002222222B01"), "{review}");
    run_line(&node, correct).await;
    assert!(run_line(&node, "billing correct 2027-000002 --city Delft").await.contains("2027-000003"));

    let xml = run_line(&node, "billing invoice 2027-000003").await;
    for text in [">NL002222222B01<", ">Delft<", ">2027-000001<", ">121.00<"] {
        assert!(xml.contains(text), "no {text} in {xml}");
    }
    assert_eq!(run_line(&node, "billing invoices").await.matches("121.00 EUR").count(), 1);
    let replaced = run_on(&node, &["billing", "invoice", "2027-000001"]).await;
    assert!(replaced.out == original && replaced.err.contains("2027-000003"), "{}", replaced.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reversed_payment_waits_if_it_comes_again_under_another_reference() {
    for (is_assigned, day) in [(true, "2027-01-01"), (false, "2026-12-31")] {
        let node = start().await;
        let (alpha, _) =
            registry::registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap();
        let text = registry::billing::PaymentReference::Account(alpha).electronic();
        let import = async |day: &str, amount: &str, reference: &str| {
            let statement =
                format!("date,amount,description,transaction id\n{day},{amount},{text},{reference}");
            fs::write(node.data_dir().join("bank.csv"), statement).unwrap();
            run_line(&node, "billing import bank.csv").await
        };
        import("2027-01-01", "500.00", "B7001").await;
        run_line(&node, "billing reverse alpha B7001 --reason mistake").await;
        if is_assigned {
            run_line(&node, "billing assign 1 beta").await;
        }

        let again = import(day, "500.00", "TX-99-0042").await;
        assert!(again.contains("0 posted"), "{again}");
        import(day, "70.00", "TX-99-0043").await;
        let accounts = run_line(&node, "billing accounts alpha").await;
        assert!(accounts.contains(" 70.00 EUR"), "{accounts}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeated_file_warns_about_its_reversed_payment() {
    let node = start().await;
    fs::write(node.data_dir().join("paid.csv"), "alpha,5.00,EUR,B1\nalpha,7.00,EUR,B2\n").unwrap();
    run_line(&node, "billing pay --file paid.csv").await;
    run_line(&node, "billing reverse alpha B2 --reason mistake").await;

    for flag in ["--dry-run", "--json"] {
        let again = run_on(&node, &["billing", "pay", "--file", "paid.csv", flag]).await;
        assert_eq!((again.status, again.err.matches("Warning").count()), (0, 1), "{}", again.err);
        assert!(again.err.contains("B2 was reversed") && again.err.contains("another reference"));
    }
    assert!(run_line(&node, "billing accounts alpha").await.contains(" 5.00 EUR"));
}
