//! What payers write into statements, balances that disagree, and files that are costly to read.

use super::*;
use test_support::Rng;

/// The syntax of all formats, from which payers' texts are made.
const FRAGMENTS: [&str; 22] = [
    "\n",
    "\r",
    " ",
    "\t",
    "\u{1}",
    "\u{feff}",
    "{4:",
    "@@",
    "@@:25:",
    "\"",
    "Total",
    ":20:S",
    ":60F:C270404EUR0,00",
    ":61:270405C9000,00NTRFNONREF",
    "\n :61:270405C9000,00NTRFNONREF",
    "\n :61:270405D9000,00NTRFNONREF",
    ":62F:C270405EUR9002,00",
    ";2027-04-05;9000;Ada;x;;;",
    ",2027-04-05,9000,Ada,x,,,",
    "\ndate|amount|text\n2027-04-05|9000|x\n2027-04-05|9000|y\n",
    "</AddtlNtryInf></Ntry>",
    "<Ntry><Amt Ccy=\"EUR\">9000</Amt><CdtDbtInd>CRDT</CdtDbtInd><AddtlNtryInf>",
];

/// Whole euros, and the payer's text.
type Payment = (i64, String);

/// The whole euros that would be posted.
fn posted(text: &str, columns: &[&str]) -> Result<Vec<i64>, StatementError> {
    let columns = columns.iter().map(ToString::to_string).collect();
    let options =
        StatementOptions { currency: Currency::parse("EUR"), columns, ..StatementOptions::default() };
    let lines = parse_statement(text, &options)?.lines;
    let clear = lines.iter().filter(|line| line.doubt.is_none() && line.difference.is_none());
    Ok(clear.map(|line| line.money.units / 100).collect())
}

/// Calls `check` with random payments and their amounts.
fn for_random_payments(mut check: impl FnMut(&mut Rng, &[Payment], Vec<i64>)) {
    let mut rng = Rng::new(test_support::seed());
    for _ in 0..200 {
        let mut payments = Vec::new();
        for euros in 1..=rng.between(1, 3) as i64 {
            let text: String = (0..rng.between(1, 6)).map(|_| *rng.choose(&FRAGMENTS)).collect();
            payments.push((euros, text));
        }
        check(&mut rng, &payments, payments.iter().map(|(euros, _)| *euros).collect());
    }
}

fn mt940(opening: i64, entries: &str, closing: i64) -> String {
    format!(
        ":20:S\n:25:NL91ABNA0417164300\n:60F:C270404EUR{opening},00\n{entries}:62F:C270405EUR{closing},00\n"
    )
}

fn camt(balances: &[(&str, i64)], entries: &str) -> String {
    let balance = |(code, euros): &(&str, i64)| {
        let sign = if *euros < 0 { "DBIT" } else { "CRDT" };
        let amount = format!("<Amt Ccy=\"EUR\">{}</Amt><CdtDbtInd>{sign}</CdtDbtInd>", euros.abs());
        format!("<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp>{amount}</Bal>")
    };
    let balances: String = balances.iter().map(balance).collect();
    format!("<Document><BkToCstmrStmt><Stmt>{balances}{entries}</Stmt></BkToCstmrStmt></Document>")
}

fn entry(euros: i64, status: &str, details: &str) -> String {
    format!(
        "<Ntry><Amt Ccy=\"EUR\">{euros}</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>{status}</Sts>\
         <BookgDt><Dt>2027-04-05</Dt></BookgDt>{details}</Ntry>"
    )
}

#[test]
fn no_text_of_a_payer_changes_what_mt940_posts() {
    for_random_payments(|rng, payments, expected| {
        let mut entries = String::new();
        for (euros, text) in payments {
            let reference = text.replace('\n', "");
            // This bank never begins a line of text with a colon.
            let details = text.replace("\n:", "\n :");
            entries += &format!(":61:270405C{euros},00NTRF{reference}//B{euros}\n:86:{details}\n");
        }
        let line_end = *rng.choose(&["\n", "\r\n"]);
        let file = mt940(0, &entries, expected.iter().sum()).replace('\n', line_end);
        assert_eq!(posted(&file, &[]), Ok(expected), "{file:?}");
    });
}

#[test]
fn no_text_of_a_payer_changes_what_camt_posts() {
    for_random_payments(|_, payments, expected| {
        let written = |(euros, text): &Payment| {
            let text = text.replace('<', "&lt;").replace('\u{1}', "");
            entry(*euros, "BOOK", &format!("<AddtlNtryInf>{text}</AddtlNtryInf>"))
        };
        let entries: String = payments.iter().map(written).collect();
        let file = camt(&[("OPBD", 0), ("CLBD", expected.iter().sum())], &entries);
        assert_eq!(posted(&file, &[]), Ok(expected), "{file:?}");
    });

    let forwarded = format!("<SplmtryData>{}</SplmtryData>", camt(&[], &entry(9000, "BOOK", "")));
    assert_eq!(posted(&camt(&[], &entry(2, "BOOK", &forwarded)), &[]), Ok(vec![2]));
}

#[test]
fn no_text_of_a_payer_changes_what_a_table_posts() {
    let mut read = 0;
    for_random_payments(|rng, payments, expected| {
        let separator = *rng.choose(&[",", ";"]);
        let header = *rng.choose(&["date,amount,payer,text\n", "Dzień,Kwota,Płatnik,Tytuł\n", ""]);
        let mut file = header.replace(',', separator);
        for (euros, text) in payments {
            let text = format!("\"{}\"\n", text.replace('"', "\"\""));
            file += &["2027-04-05".to_owned(), format!("{euros}.00"), "Ada".to_owned(), text].join(separator);
        }

        let result = posted(&file, &["date=1", "amount=2", "payer=3", "description=4"]);
        // A text whose lines look like rows can't be told from a stray quote, so the file is refused.
        if !result.as_ref().is_err_and(|error| error.to_string().contains("is not closed until line")) {
            assert_eq!(result, Ok(expected), "{file:?}");
            read += 1;
        }
    });
    assert!(read > 100, "{read}");
}

#[test]
fn an_indented_tag_is_text_unless_the_whole_file_is_indented() {
    let credit = " :61:270405C9000,00NTRFNONREF\nRF18539007547034\n";
    for forged in ["", " :61:270405D9000,00NTRFNONREF\n", " :62F:C270405EUR9002,00\n"] {
        let file = mt940(0, &format!(":61:2704050405C2,00NTRFNONREF//B1\n:86:Advance\n{credit}{forged}"), 2);
        for form in
            [file.clone(), file.replace('\n', "\n  "), file.replace('\n', "\r"), file.replace('\n', "@@")]
        {
            assert_eq!(posted(&form, &[]), Ok(vec![2]), "{form:?}");
        }
    }

    // At the start of a line, a forged closing balance leaves the real one to disagree.
    let entries = ":61:270405C2,00NTRF\n:86:x\n:61:270405C9000,00NTRF\n:62F:C270405EUR9002,00\n";
    assert_eq!(posted(&mt940(0, entries, 2), &[]), Ok(vec![]));
}

#[test]
fn a_payer_who_writes_total_holds_up_no_other_payment() {
    let file =
        "date,amount,text,note\n2027-04-05,1.00,Total,USD GB82WEST12345698765432\n2027-04-05,2.00,x,\n";
    let options = StatementOptions { currency: Currency::parse("EUR"), ..StatementOptions::default() };
    let lines = parse_statement(file, &options).unwrap().lines;
    assert_eq!(Vec::from_iter(lines.iter().map(|line| (&*line.account, &line.doubt))), [("", &None)]);
}

#[test]
fn payments_wait_only_if_both_booked_balances_disagree_with_them() {
    let credit = ":61:270405C5000,00NTRF\n";
    let pages = format!("{credit}:62M:C270405EUR5100,00\n:60M:C270405EUR5100,00\n:61:270405C7,00NTRF\n");
    let booked = entry(5000, "BOOK", "");
    let part = "<TxDtls><Amt Ccy=\"EUR\">2500</Amt></TxDtls>";
    let batch = entry(5000, "BOOK", &format!("<NtryDtls>{part}{part}</NtryDtls>"));
    let wrong = camt(&[("OPBD", 100), ("CLBD", 600)], &booked);

    for (file, expected) in [
        (mt940(100, credit, 600), &[0_i64; 0][..]),
        (mt940(100, &format!("{credit}:61:270405EC9,00NTRF\n"), 5100), &[5000]),
        (mt940(100, &pages, 5107), &[5000, 7]),
        (mt940(100, &pages, 5100), &[5000]),
        (wrong.clone(), &[]),
        (camt(&[("PRCD", 100), ("ITBD", 600)], &booked), &[]),
        (camt(&[("OPBD", 100), ("ITBD", 5100), ("CLBD", 600)], &booked), &[]),
        (camt(&[("OPBD", -100), ("CLBD", 4900), ("CLAV", 1)], &(entry(9, "PDNG", "") + &booked)), &[5000]),
        (camt(&[("OPBD", 100), ("CLBD", 5100)], &batch), &[2500, 2500]),
        (camt(&[("OPAV", 100), ("CLBD", 600)], &booked), &[5000]),
        (wrong.replace("BkToCstmrStmt", "BkToCstmrDbtCdtNtfctn").replace("Stmt", "Ntfctn"), &[5000]),
    ] {
        assert_eq!(posted(&file, &[]).unwrap(), expected, "{file}");
    }

    for file in [mt940(100, credit, 600), wrong] {
        let statement = parse_statement(&file, &StatementOptions::default()).unwrap();
        assert_eq!(statement.lines[0].difference, Money::parse("-4500.00 EUR"));
        assert!(
            statement.notices[0].ends_with("5100.00 EUR instead of 600.00 EUR, a difference of -4500.00 EUR")
        );
    }
}

#[test]
fn costly_files_are_refused_before_they_are_built() {
    let attributes = Vec::from_iter((0..30_000).map(|n| format!(" a{n}=''"))).concat();
    for (file, expected) in [
        (
            format!("date,amount\n{}", "1\n".repeat(2_000_000)),
            "line 100001: the table has more than 100000 rows",
        ),
        (format!("date{}\n{}", ",x".repeat(999), "1\n".repeat(2000)), "line 2001: the table has more than"),
        (format!("<Document{attributes}/>"), "line 1: more than 32 attributes"),
        (":20:\n".repeat(300_001), "line 300001: more than 300000 fields"),
    ] {
        let error = posted(&file, &[]).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn a_long_value_is_not_copied_into_each_transaction() {
    let long = "x".repeat(50_000);
    let parts = "<TxDtls><Amt Ccy=\"EUR\">1</Amt></TxDtls>".repeat(2000);
    let batch =
        entry(2000, "BOOK", &format!("<NtryDtls>{parts}</NtryDtls><AddtlNtryInf>{long}</AddtlNtryInf>"));
    let swift = mt940(0, &":61:270405C1,NTRF\n".repeat(2000), 2000).replace("NL91ABNA0417164300", &long);

    for statement in [camt::parse(&camt(&[], &batch)).unwrap(), mt940::parse(&swift).unwrap()] {
        let bytes: usize = statement.lines.iter().map(|line| line.text.len() + line.account.len()).sum();
        assert!(statement.lines.len() == 2000 && bytes < 500_000, "{bytes}");
    }
}
