use super::*;

const CAMT: &str = include_str!("sample.camt053.xml");
const CSV: &str = "date,amount,currency,payer,description,transaction id\n\
    2027-04-05,1078.05,EUR,Müller,Invoice 2027-000007,A1\n2027-04-06,-5.00,EUR,Bank,fee,A2\n";

fn read(bytes: &[u8]) -> Result<Vec<String>, StatementError> {
    let statement = parse_statement(&statement_text(bytes)?, Currency::parse("EUR"))?;
    let line = |it: &StatementLine| {
        format!("{} {} {} [{}] {}", it.day.date(), it.money, it.reference, it.payer, it.text)
    };
    Ok(statement.lines.iter().map(line).collect())
}

#[test]
fn camt_batches_are_split_and_pending_entries_skipped() {
    let expected = [
        "2027-04-05 78.05 EUR A1 [Müller & Söhne] RF18539007547034",
        "2027-04-06 10.00 EUR B1/1 [] first part",
        "2027-04-06 20.00 EUR B1/2 [] second",
        "2027-04-06 -5.00 EUR C1 [] returned",
    ];
    let version_8 = CAMT
        .replace("<Sts>", "<Sts><Cd>")
        .replace("</Sts>", "</Cd></Sts>")
        .replace("<Dbtr>", "<Dbtr><Pty>")
        .replace("</Dbtr>", "</Pty></Dbtr>");
    let latin_1: Vec<u8> = CAMT.replace("UTF-8", "ISO-8859-1").chars().map(|c| c as u8).collect();
    for file in [CAMT.as_bytes(), version_8.as_bytes(), &latin_1, format!("\u{feff}{CAMT}").as_bytes()] {
        assert_eq!(read(file).unwrap(), expected);
    }
    let statement = parse_statement(CAMT, None).unwrap();
    assert_eq!(
        statement.lines.iter().map(|line| line.is_reversal).collect::<Vec<_>>(),
        [false, false, false, true]
    );
    assert_eq!(statement.notices.len(), 1);
    // the bank kept a fee, so the parts don't say what was booked
    let short = read(CAMT.replace(">30<", ">29<").as_bytes()).unwrap();
    assert_eq!(short[1], "2027-04-06 29.00 EUR B1 [] first part second");
}

#[test]
fn the_tables_of_different_banks_give_the_same_lines() {
    let expected = read(CSV.as_bytes()).unwrap();
    assert_eq!(
        expected,
        ["2027-04-05 1078.05 EUR A1 [Müller] Invoice 2027-000007", "2027-04-06 -5.00 EUR A2 [Bank] fee"]
    );
    for file in [
        "Buchungstag;Valutadatum;Verwendungszweck;Auftraggeber;Betrag;Waehrung;ID;Info\r\n\
         05.04.27;05.04.27;Invoice  2027-000007;Müller;1.078,05;EUR;A1;Umsatz gebucht\r\n\
         06.04.27;06.04.27;fee;Bank;-5,00;EUR;A2;Umsatz gebucht\r\n07.04.27;;x;y;1,00;EUR;A3;Umsatz vorgemerkt\r\n",
        "Datum,Naam / Omschrijving,Af Bij,Bedrag (EUR),Mededelingen,ID\n\
         20270405,Müller,Bij,\"1078,05\",Invoice 2027-000007,A1\n20270406,Bank,Af,\"5,00\",fee,A2\n",
        "Date,Name,Reference,Paid in,Paid out,ID\n5 Apr 2027,Müller,Invoice 2027-000007,\"€1,078.05\",,A1\n6 Apr 2027,Bank,fee,,5.00,A2\n",
    ] {
        assert_eq!(read(file.as_bytes()).unwrap(), expected, "{file}");
    }
}

#[test]
fn equal_rows_without_an_id_are_different_payments_in_every_export() {
    let row = "2027-04-05,10.00,top-up\n";
    let two = read(format!("date,amount,text\n{row}{row}").as_bytes()).unwrap();
    let later = read(format!("date,amount,text\n2027-04-06,1.00,x\n{row}{row}").as_bytes()).unwrap();
    assert_ne!(two[0], two[1]);
    assert_eq!(two, later[1..]);
    let copied = parse_statement(&format!("{CSV}2027-04-06,-5.00,EUR,Bank,fee,A2\n"), None).unwrap();
    assert!(copied.lines[2].is_doubtful && !copied.lines[1].is_doubtful);
}

#[test]
fn errors_say_what_and_where() {
    for (file, expected) in [
        (CSV.replace("1078.05", "1.078"), "line 2: \"1.078\" is ambiguous"),
        (CSV.replace("2027-04-06", "04/06/2027"), "line 3: \"04/06/2027\" is ambiguous"),
        (CSV.replace("A2", "1.2E+19"), "line 3: the transaction ID has lost digits"),
        (CSV.replace("amount", "sum"), "line 1: there is no column \"amount\""),
        (CAMT.replace("78.05", "78.051"), "line 8: this is not an amount in EUR"),
        (CAMT.replace("BkToCstmrStmt", "CstmrCdtTrfInitn"), "not a bank statement"),
        (CAMT[..900].to_owned(), "the XML is damaged"),
        ("<a>".repeat(100_000), "not a bank statement"),
    ] {
        let error = read(file.as_bytes()).unwrap_err().to_string();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn damaged_files_are_read_or_refused() {
    let mut state = test_support::seed();
    let mut below = |max: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % max
    };
    let mut accepted = 0;
    let mut refused = 0;
    for round in 0..600 {
        let mut bytes = [CAMT, CSV][round % 2].as_bytes().to_vec();
        let at = below(bytes.len());
        match below(3) {
            0 => bytes[at] = b"<>\",;-9.\n\0\xc3 "[below(12)],
            1 => _ = bytes.remove(at),
            _ => bytes.insert(at, bytes[below(bytes.len())]),
        }
        match read(&bytes) {
            Ok(lines) => accepted += usize::from(lines.iter().all(|line| !line.contains(char::is_control))),
            Err(_) => refused += 1,
        }
    }
    assert!(accepted > 50 && refused > 50 && accepted + refused == 600, "{accepted} {refused}");
}

#[test]
fn a_batch_that_does_not_add_up_is_left_to_staff() {
    let lines = parse_statement(&CAMT.replace(">30<", ">29.50<"), None).unwrap().lines;
    assert_eq!(lines.iter().map(|line| line.is_doubtful).collect::<Vec<_>>(), [false, true, false]);
    assert_eq!(lines[1].account, "NL91ABNA0417164300");
}
