use super::*;

const CAMT: &str = include_str!("sample.camt053.xml");
const MT940: &str = include_str!("sample.mt940");
const CSV: &str = "date,amount,currency,payer,description,transaction id\n\
    2027-04-05,1078.05,EUR,Müller,Invoice 2027-000007,A1\n2027-04-06,-5.00,EUR,Bank,fee,A2\n";

fn parse(bytes: &[u8]) -> Result<BankStatement, StatementError> {
    let options = StatementOptions { currency: Currency::parse("EUR"), ..StatementOptions::default() };
    parse_statement(&StatementFiles::read(bytes, None, &BankCsvFormats::new())?.files[0].1, &options)
}

fn read(bytes: &[u8]) -> Result<Vec<String>, StatementError> {
    let statement = parse(bytes)?;
    let line = |it: &StatementLine| {
        format!("{} {} {} [{}] {}", it.day.date(), it.money, it.reference, it.payer, it.text)
    };
    Ok(statement.lines.iter().map(line).collect())
}

#[test]
fn camt_batches_are_split_and_pending_entries_wait() {
    let expected = [
        "2027-04-05 78.05 EUR A1 [Müller & Söhne] RF18539007547034",
        "2027-04-06 10.00 EUR B1/1 [] first part",
        "2027-04-06 20.00 EUR B1/2 [] second",
        "2027-04-06 -5.00 EUR C1 [] returned",
        "2027-04-07 9.00 EUR pending:D1 [] ",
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
    let statement = parse(CAMT.as_bytes()).unwrap();
    assert_eq!(
        statement.lines.iter().map(|line| line.is_reversal).collect::<Vec<_>>(),
        [false, false, false, true, false]
    );
    assert_eq!(statement.lines[4].doubt, Some(DoubtKind::NotBooked.because("Sts: PDNG")));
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
         06.04.27;06.04.27;fee;Bank;-5,00;EUR;A2;Umsatz gebucht\r\n;;x;y;1,00;EUR;A3;Umsatz vorgemerkt\r\n",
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
    let copied = parse(format!("{CSV}2027-04-06,-5.00,EUR,Bank,fee,A2\n").as_bytes()).unwrap();
    assert!(copied.lines[2].doubt.is_some() && copied.lines[1].doubt.is_none());
}

#[test]
fn errors_say_what_and_where() {
    for (file, expected) in [
        (CSV.replace("1078.05", "1.078"), "line 2: \"1.078\" is ambiguous"),
        (CSV.replace("2027-04-06", "04/06/2027"), "line 3: \"04/06/2027\" is ambiguous"),
        (CSV.replace("A2", "1.2E+19"), "line 3: the transaction ID has lost digits"),
        (CSV.replace("amount", "sum"), "line 1: no single column is recognized for: amount"),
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
    let mut rng = test_support::Rng::new(test_support::seed());
    let mut accepted = 0;
    let mut refused = 0;
    for round in 0..600 {
        let mut bytes = [CAMT, CSV, MT940][round % 3].as_bytes().to_vec();
        let at = rng.index(bytes.len());
        match rng.index(3) {
            0 => bytes[at] = b"<>\",;-9.\n\0\xc3 "[rng.index(12)],
            1 => _ = bytes.remove(at),
            _ => bytes.insert(at, bytes[rng.index(bytes.len())]),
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
    let lines = parse(CAMT.replace(">30<", ">29.50<").as_bytes()).unwrap().lines;
    assert_eq!(lines.iter().map(|line| line.doubt.is_some()).collect::<Vec<_>>(), [false, true, false, true]);
    assert_eq!(lines[1].account, "NL91ABNA0417164300");
}

/// Each amount, with its reason to wait.
fn verdicts(text: &str) -> String {
    let verdict = |line: &StatementLine| {
        format!("{} {}", line.money, line.doubt.as_ref().map_or("clear", |doubt| doubt.kind.as_str()))
    };
    parse(text.as_bytes())
        .map_or_else(|error| error.to_string(), |it| Vec::from_iter(it.lines.iter().map(verdict)).join(", "))
}

#[test]
fn a_row_is_clear_only_if_every_cell_is_understood() {
    let mut wrong = Vec::new();
    for (titles, cells, expected) in [
        ("Amount,Transaction Type", "5,Debit", "-5.00 EUR clear"),
        ("Amount,S/H", "5,S", "-5.00 EUR clear"),
        ("Amount,Af/Bij", "5,Bij", "5.00 EUR clear"),
        ("Amount,Direction", "5,Uznanie", "5.00 EUR unknown_value"),
        ("Amount,Type", "5,Credit transfer", "5.00 EUR unknown_value"),
        ("Amount,Flow", "5,Outgoing wire", "5.00 EUR debit"),
        ("Amount,Rodzaj", "5,Obciążenie", "5.00 EUR unknown_value"),
        ("Amount,Flag", "5,C", "5.00 EUR unknown_value"),
        ("Amount,Flag", "5,1", "5.00 EUR unknown_value"),
        ("Amount,Flag", "5,1.0", "5.00 EUR unknown_value"),
        ("Amount,Stan", "5,1.00", "5.00 EUR clear"),
        (
            "Amount,Transaction Type",
            "5,credit\n2027-04-04,x,6,Obciążenie",
            "5.00 EUR clear, 6.00 EUR unknown_value",
        ),
        ("Amount,Credit", "5,false", "5.00 EUR unknown_value"),
        ("Amount,Debit", "5,5", "5.00 EUR debit"),
        ("Amount", "5.00 DR", "-5.00 EUR clear"),
        ("Amount,Currency Code", "5,USD", "5.00 USD clear"),
        ("Amount,Waluta", "5,USD", "5.00 EUR other_currency"),
        ("Amount,Balance (USD)", "5,7", "5.00 EUR other_currency"),
        ("Amount (USD)", "5", "5.00 USD clear"),
        ("Amount", "$5", "5.00 EUR other_currency"),
        ("Betrag (€),Status,Saldo,Wertstellung", "5,Gebucht,-7,03.04.27", "5.00 EUR clear"),
        ("Amount,State", "5,REVERTED", "5.00 EUR not_booked"),
        ("Amount,State", "5,", "5.00 EUR not_booked"),
        ("Amount,State", "5,Processing", "5.00 EUR not_booked"),
        ("Amount,State,Began", "5,Booked,\n,x,6,Reverted,2027-04-04", "5.00 EUR clear, 6.00 EUR not_booked"),
        ("Amount,Reversed on", "5,2027-04-04", "5.00 EUR returned"),
        ("Amount,Balance", "5", "5.00 EUR incomplete"),
        ("Amount,Balance", "5,20\n2027-04-04,x,6,14", "5.00 EUR clear, 6.00 EUR debit"),
        ("Amount,Balance", "5,15\n2027-04-02,x,6,20", "5.00 EUR debit, 6.00 EUR clear"),
        ("Amount,Balance", "5,20\n2027-04-03,x,5,15", "5.00 EUR clear, 5.00 EUR clear"),
        ("Amount", "5\n2027-04-04,x,+6\n2027-04-04,x,+7", "5.00 EUR debit, 6.00 EUR clear, 7.00 EUR clear"),
        ("Amount,Kwota", "9,2.00\n2027-04-04,x,6,-3.00", "9.00 EUR unknown_value, 6.00 EUR unknown_value"),
        ("Amount", "5\n2027-04-04,Closing balance April,6", "5.00 EUR clear, 6.00 EUR unknown_value"),
        ("Credit Amount", "5\nTotal,,5", "5.00 EUR clear"),
        ("Amount", "5\nCurrency: USD\n2027-04-04,x,6", "5.00 EUR clear, 6.00 EUR other_currency"),
    ] {
        let found = verdicts(&format!("Date,Description,{titles}\n2027-04-03,2027-000001,{cells}\n"));
        wrong.extend((found != expected).then(|| format!("{titles} / {cells}: {found}")));
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
fn a_day_is_the_banks_own_and_other_rows_settle_its_order() {
    for (first, second, expected) in [
        ("03/04/2027", "25/03/2027", "2027-04-03"),
        ("03/04/27", "03/25/27", "2027-03-04"),
        ("2027-03-12T00:30:00+01:00", "2027-03-12", "2027-03-12"),
    ] {
        let lines = read(format!("date,amount,text\n{first},1,a\n{second},1,b\n").as_bytes()).unwrap();
        assert!(lines[0].starts_with(expected), "{lines:?}");
    }
}

#[test]
fn mt940_is_read_across_line_breaks_and_new_year() {
    let expected = [
        "2027-01-02 78.05 EUR A1 [Alpha] GUTSCHRIFT SVWZ+Unsere Rechnung 2027-000007",
        "2027-01-02 -5.00 EUR A2 [] fee",
        "2027-01-02 9.00 EUR A3 [Supplier] /NAME/Supplier/REMI/2027-000001",
    ];
    for file in [
        MT940.replace('\n', "\r\n"),
        MT940.repeat(2),
        MT940.replace("78,05NTRFNONREF", "78.05"),
        format!("\u{1}{{1:F01}}{{4:\n{MT940}"),
    ] {
        assert_eq!(read(file.as_bytes()).unwrap(), expected);
    }
    assert_eq!(parse(MT940.as_bytes()).unwrap().notices, [""; 0]);
    assert_eq!(verdicts(MT940), "78.05 EUR clear, -5.00 EUR clear, 9.00 EUR returned");
    assert!(verdicts(&MT940.replace("CR78", "EC78")).starts_with("78.05 EUR not_booked"));
    assert_eq!(verdicts(&MT940[..100]), "78.05 EUR incomplete");
}

#[test]
fn camt_credits_wait_unless_they_are_plain() {
    for (old, new, reason) in [
        ("<Sts>", "<RvslInd>true</RvslInd><Sts>", "returned"),
        ("</RmtInf>", "</RmtInf><RtrInf/>", "returned"),
        ("<BkTxCd/>", "<BkTxCd><Domn><Fmly><SubFmlyCd>RRTN</SubFmlyCd></Fmly></Domn></BkTxCd>", "returned"),
        ("BookgDt>", "Other>", "incomplete"),
        ("BkToCstmrStmt", "BkToCstmrStmtV01", "clear"),
        ("BOOK", "<Prtry>HELD</Prtry>", "not_booked"),
        ("</Acct>", "<Ccy>USD</Ccy></Acct>", "other_currency"),
        ("<NtryDtls>", "<NtryDtls><Btch><NbOfTxs>2</NbOfTxs></Btch>", "batch"),
    ] {
        let found = verdicts(&CAMT.replace(old, new));
        assert!(found.starts_with(&format!("78.05 EUR {reason}")), "{new}: {found}");
    }
}

#[test]
fn an_archive_is_unpacked_within_the_limit_and_declared_encodings_count() {
    let archive = |content: &[u8]| {
        let mut writer = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
        for name in ["__MACOSX/._a.xml", "a.xml", "b.xml"] {
            writer.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
            std::io::Write::write_all(&mut writer, content).unwrap();
        }
        writer.finish().unwrap().into_inner()
    };
    for (encoding, name) in [(encoding_rs::ISO_8859_2, "Łódź"), (encoding_rs::WINDOWS_1251, "Домены")]
    {
        let text = CAMT.replace("UTF-8", encoding.name()).replace("Müller &amp; Söhne", name);
        let files = StatementFiles::read(&archive(&encoding.encode(&text).0), None, &BankCsvFormats::new())
            .unwrap()
            .files;
        assert_eq!(files, ["a.xml", "b.xml"].map(|name| (name.to_owned(), text.clone())));
    }
    let large = archive(&vec![b' '; STATEMENT_BYTES_MAX / 2 + 1]);
    assert_eq!(StatementFiles::read(&large, None, &BankCsvFormats::new()), Err(StatementError::TooLarge));
}

#[test]
fn the_encoding_of_a_bank_is_remembered() {
    let bytes = |text: &str| encoding_rs::WINDOWS_1250.encode(text).0.into_owned();
    let none = BankCsvFormats::new();
    for (text, bank) in
        [(CSV.replace("Müller", "Łódź"), "payer"), (MT940.replace("Supplier", "Łódź"), "ABNA")]
    {
        assert!(StatementFiles::read(&bytes(&text), None, &none).unwrap_err().is_wrong_encoding());
        let named = StatementFiles::read(&bytes(&text), "cp1250".parse().ok(), &none).unwrap();
        assert_eq!(named.files[0].1, text);

        let later = text.replace("Łódź", "Żary");
        for file in [bytes(&later), later.clone().into_bytes()] {
            assert_eq!(StatementFiles::read(&file, None, &named.formats).unwrap().files[0].1, later);
        }
        let other_bank = bytes(&text.replace(bank, "RABO"));
        assert!(StatementFiles::read(&other_bank, None, &named.formats).unwrap_err().is_wrong_encoding());
    }
}

#[test]
fn an_account_is_recognized_in_its_national_form() {
    let is_own = |written: &str| is_same_account(written, "DE89370400440532013000");
    let own = ["DE89 3704 0044 0532 0130 00 EUR", "37040044/532013000EUR", "COBADEFF/0532013000"];
    assert_eq!(own.map(is_own), [true; 3]);
    assert_eq!(["NL91ABNA0417164300", "10010010/532013000", "3000", "Savings"].map(is_own), [false; 4]);
}
