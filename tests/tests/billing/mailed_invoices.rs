//! From the end of a month to a paid invoice: it is mailed as PDF and XML, and a bank statement quotes its reference.

use crate::mail::faults::{START, mail_to};
use base64::{Engine, prelude::BASE64_STANDARD};
use std::fs;
use tests::{
    admin_cli::admin_args,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

fn attachment(mail: &str, name: &str) -> Vec<u8> {
    let (_, part) = mail.split_once(&format!("filename=\"{name}\"")).unwrap_or_else(|| panic!("{mail}"));
    let content = part.split_once("\n\n").unwrap().1.split_once("\n--").unwrap().0;
    BASE64_STANDARD.decode(content.replace('\n', "")).unwrap()
}

/// A mail that has the corrected invoice attached, and this text.
fn mail_with(registry: &TestCluster, server: &MailServer, text: &str) -> String {
    let find =
        || server.mails().into_iter().find(|mail| mail.contains("2027-000002.xml") && mail.contains(text));
    registry.wait_until(text, || find().is_some());
    find().unwrap()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_invoice_is_mailed_and_paid_by_its_reference() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    registry.speedup = "mail=10";
    let Some(mut server) = MailServer::serve(&mut registry) else { return };
    let run = |line: &str| admin_args(&registry, &line.split(' ').collect::<Vec<_>>());
    let seat = "--street Quay --city Amsterdam --country NL";
    let bank = "--bank-account EUR=NL91ABNA0417164300 --bic ABNANL2A --invoice-day 0";
    run(&format!(
        "billing seller --name Registry {seat} --vat-id NL001234567B01 --rate 2027-01-01=21 {bank}"
    ));
    run(&format!("registrar update alpha {seat} --email billing@alpha.example"));
    run("billing account alpha EUR --limit 500.00");
    admin_args(&registry, &["billing", "adjust", "alpha", "-100.00 EUR", "--reason", "fee"]);
    run("clock advance 32d");
    server.close();
    run("billing close 2027-03");
    // The invoice outlasts an outage of the mail server.
    run("clock advance 6d");
    server.open();

    let mail = mail_to(&server, "billing@alpha.example", || ());
    assert!(header(&mail, "Subject").contains("2027-000001"), "{mail}");
    let printed: serde_json::Value =
        serde_json::from_str(&run("billing invoice 2027-000001 --pdf --json")).unwrap();
    let pdf = BASE64_STANDARD.decode(printed["pdf"].as_str().unwrap()).unwrap();
    assert!(pdf.starts_with(b"%PDF-") && attachment(&mail, "2027-000001.pdf") == pdf, "the same document");
    let xml = String::from_utf8(attachment(&mail, "2027-000001.xml")).unwrap();
    let reference = xml.split_once("<cbc:PaymentID>").unwrap().1.split_once('<').unwrap().0;
    assert!(xml.contains(">NL91ABNA0417164300<") && mail.contains(reference), "{xml}");

    assert!(run("billing invoices --unpaid").contains("open"));
    run("clock advance 34d");
    assert!(run("billing invoices --unpaid").contains("overdue"));

    run("billing correct 2027-000001 --vat-id NL009876543B01");
    let mail = mail_with(&registry, &server, "Subject: Gecorrigeerde factuur");
    let xml = String::from_utf8(attachment(&mail, "2027-000002.xml")).unwrap();
    assert!([">NL009876543B01<", ">121.00<", reference].iter().all(|text| xml.contains(text)), "{xml}");
    run("billing remind 2027-000001");
    assert_eq!(
        attachment(&mail_with(&registry, &server, "Subject: Herinnering"), "2027-000002.xml"),
        xml.as_bytes()
    );

    let statement = registry.data_dir.with_extension("csv");
    let rows = format!("2027-05-10,121.00,Alpha,{reference}\n2027-05-10,5.00,Ada Hidden,thanks\n");
    fs::write(&statement, format!("date,amount,payer,description\n{rows}")).unwrap();
    for outcome in ["1 posted, 1 unassigned, 0 imported before", "0 posted, 0 unassigned, 2 imported before"]
    {
        let output = admin_args(&registry, &["billing", "import", statement.to_str().unwrap()]);
        assert!(output.contains(outcome), "{output}");
    }
    assert!(!run("billing invoices --unpaid").contains("2027-000001"));
    assert!(run("billing transactions --unassigned").contains("Ada Hidden"));
    run("billing assign 2 alpha");
    assert!(run("billing accounts alpha").contains("5.00 EUR"));
    assert!(!run("billing transactions").contains("Ada Hidden") && !registry.log().contains("Ada Hidden"));
}
