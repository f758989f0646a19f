//! Files of payments, entries and names, and the lists of a policy, as users and spreadsheets save them.

use crate::{
    run_cli::{RunOutput, run_ok, run_on},
    support::Node,
};
use decoding::Encoding;
use escrow::{ObjectRecord, RecordSource, SourceError};
use finance::{StatementFiles, StatementOptions};
use operations::values::{ListKind, NameList};
use registry::billing::BankCsvFormats;
use std::{
    fs,
    io::{self, Cursor, Write},
    path::Path,
};
use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

const POLICY: &str = r#"zone = "shop"
currencies = ["EUR"]
price = [
  { currency = "EUR", create = "12.00", renew = "12.00", transfer = "12.00", restore = "60.00" },
  { currency = "EUR", class = "gold", create = "95.00", renew = "95.00", transfer = "95.00", restore = "60.00" },
]
"#;
const PAY: &[&str] = &["billing", "pay", "--file", "f"];
const BOOK: &[&str] = &["billing", "adjust", "--reason", "x", "--file", "f"];

async fn with_file(node: &Node, command: &[&str], content: impl AsRef<[u8]>) -> RunOutput {
    fs::write(node.data_dir().join("f"), content).unwrap();
    run_on(node, command).await
}

async fn plan(node: &Node, list: &str, content: impl AsRef<[u8]>) -> RunOutput {
    fs::write(node.data_dir().join("shop.toml"), format!("{list} = \"f\"\n{POLICY}")).unwrap();
    with_file(node, &["tld", "plan", "shop.toml"], content).await
}

async fn with_account() -> Node {
    let node = Node::start().await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha"]).await;
    run_ok(&node, &["billing", "account", "alpha", "EUR"]).await;
    node
}

/// `AMOUNT REFERENCE` for each entry of the statement, the oldest first.
async fn entries(node: &Node) -> Vec<String> {
    let text = run_ok(node, &["billing", "statement", "alpha", "EUR"]).await;
    let rows = spreadsheet::CsvRecords::new(spreadsheet::TableSource::text(&text), ',', None)
        .unwrap()
        .skip(1)
        .map(Result::unwrap);
    let mut all = Vec::from_iter(rows.map(|row| format!("{} {}", row.cells[9], row.cells[14])));
    all.reverse();
    all
}

#[track_caller]
fn assert_ends(output: &RunOutput, status: i32, parts: &[&str]) {
    let text = format!("{}{}", output.out, output.err);
    assert_eq!(output.status, status, "{text}");
    parts.iter().for_each(|part| assert!(text.contains(part), "{part:?} is not in:\n{text}"));
}

/// The rows of the lists in a plan.
#[track_caller]
fn added(output: &RunOutput) -> Vec<&str> {
    assert_ends(output, 0, &[]);
    let rows = output.out.lines().filter_map(|line| line.strip_prefix("  + "));
    rows.filter(|row| !row.starts_with(['{', '"'])).collect()
}

fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn payments_are_posted_as_spreadsheets_save_them() {
    let node = with_account().await;
    let files: [(&[u8], &[&str]); 8] = [
        (b"\xef\xbb\xbfregistrar;amount;currency;reference\r\nalpha;1250,50;EUR;semi\r\n", &["1250.50 semi"]),
        (b"alpha,250,EUR,short-1\nalpha,12.3,EUR,short-2\n", &["250.00 short-1", "12.30 short-2"]),
        (b"alpha,250.00,eur,case-1\nalpha,+250.00,EUR,case-2\n", &["250.00 case-1", "250.00 case-2"]),
        (b"reference,registrar,currency,amount\n\"#1\",alpha,EUR,1.00\n", &["1.00 #1"]),
        (b"\"alpha\",\"1.00\",\"EUR\",\"quoted\",\"\",\"\"\n", &["1.00 quoted"]),
        (b"alpha,-1.00,EUR,-2+3\n", &["-1.00 '-2+3"]),
        (b"alpha;-\x801.250,50;EUR;M\xe4rz\nTotal;-1.250,50;;", &["-1250.50 März"]),
        (
            include_bytes!("../../../formats/spreadsheet/tests/data/payments.xlsx"),
            &["1250.50 4711", "0.30 two, lines"],
        ),
    ];
    for (content, booked) in files {
        assert_ends(
            // Some files repeat the amount of an earlier one.
            &with_file(&node, &[PAY, &["--force", "--encoding", "windows-1252"]].concat(), content).await,
            0,
            &[&format!("{} payments are posted", booked.len())],
        );
    }
    assert_eq!(entries(&node).await, files.map(|(_, booked)| booked).concat());
    let again = with_file(&node, PAY, files[7].0).await;
    assert_ends(
        &again,
        0,
        &["2 were there already", "f:3: ignored the column \"Value date\"", "ignored \"Notes\""],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn references_that_look_the_same_are_posted_once() {
    let node = with_account().await;
    let plain = "alpha,5,EUR,März 7\n";
    let odd = "alpha,5,EUR,Ma\u{308}rz\u{a0}7\n";
    assert_ends(&with_file(&node, PAY, [plain, odd].concat()).await, 2, &["is in line 1, too"]);
    assert_ends(&with_file(&node, PAY, odd).await, 0, &["1 payments are posted"]);
    for row in [plain, odd] {
        assert_ends(&with_file(&node, PAY, row).await, 0, &["1 were there already"]);
    }
    assert_ends(&with_file(&node, PAY, "").await, 0, &["f: the file has no rows"]);
    assert_eq!(entries(&node).await, ["5.00 März 7"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_of_payments_with_any_error_posts_nothing() {
    let node = with_account().await;
    run_ok(&node, &["billing", "pay", "alpha", "5.00 EUR", "--reference", "old"]).await;
    for (row, status, cause) in [
        ("alpha,1.250,EUR,r", 2, "\"1.250\" is ambiguous"),
        ("alpha,12,50,EUR", 2, "\"50\" is not a currency: put quotes"),
        ("alpha,$5,EUR,r", 2, "\"$5\" is not an amount"),
        ("alpha,1.00,EUR,good", 2, "the reference \"good\" is in line 1, too"),
        ("alpha,1.00,EUR,1.23457E+19", 2, "the reference 1.23457E+19 has lost digits"),
        ("nobody,1.00,EUR,r", 1, "nobody does not exist"),
        ("alpha,1.00,USD,r", 1, "an account of alpha in USD does not exist"),
        ("alpha,6.00,EUR,old", 1, "old is posted as 5.00 EUR from alpha"),
    ] {
        let output = with_file(&node, PAY, format!("alpha,1.00,EUR,good\n\n{row}\n")).await;
        assert_ends(&output, status, &[&format!("f:3: {cause}"), "Nothing was posted."]);
    }
    for (content, cause) in [
        (
            "registrar,amount,currency,date\nalpha,1.00,EUR,2027-03-01\n",
            "f:1: the header lacks the column \"reference\"",
        ),
        (
            "reference,registrar,currency,amount\n#old,alpha,EUR,5\n",
            "f:2: the # can begin a comment or a value",
        ),
        (
            "registrar,amount,currency,reference,Debit/Credit\nalpha,1,EUR,r,D\n",
            "f:1: the column \"Debit/Credit\" can",
        ),
        ("<?xml version=\"1.0\"?>\n<Document>\n</Document>\n", "f: this is XML, and CSV is needed"),
    ] {
        let output = with_file(&node, PAY, content).await;
        assert_ends(&output, 2, &[cause]);
        assert_eq!(output.err.lines().count(), 2, "{}", output.err);
    }
    assert_ends(
        &with_file(&node, PAY, "alpha,x,EUR,r\n".repeat(80)).await,
        2,
        &["f:50: ", "and 30 more errors"],
    );
    assert_eq!(entries(&node).await, ["5.00 old"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn entries_are_posted_together_or_their_line_is_named() {
    let node = with_account().await;
    let output =
        with_file(&node, BOOK, "registrar,amount,currency\n\n# March\nalpha,5.00,EUR\nnobody,1.00,EUR\n")
            .await;
    assert_ends(&output, 1, &["f:5: nobody does not exist"]);
    let output = with_file(&node, BOOK, "registrar,amount,currency,reference\nalpha,5.00,EUR,r\n").await;
    assert_ends(&output, 2, &["belongs to payments"]);
    let output = with_file(&node, BOOK, "registrar,amount,currency,refunds\nalpha,2.00,EUR,1042.0.3\n").await;
    assert_ends(&output, 2, &["column 4 seems to have the entry to refund"]);
    assert_ends(
        &with_file(&node, BOOK, utf16("Amount\tCurrency\tRegistrar\r\n7,5\teur\talpha\r\n")).await,
        0,
        &[],
    );
    assert_eq!(entries(&node).await, ["7.50 "]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn names_are_reserved_as_they_are_typed() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    let reserve = &["tld", "reserve", "example", "--file", "f"];
    for (content, notice) in [
        (Vec::from("\u{feff}first\r\nsecond\r\n"), ""),
        ("third.example\nFOURTH.EXAMPLE.\nthird\n".into(), ""),
        (utf16("Domain\nbücher.example\nfifth.example\n"), "f:1: skipped the header"),
        ("name\nsixth\n".into(), "f:1: \"name\" is taken as a name"),
        (include_bytes!("../../../formats/spreadsheet/tests/data/premium.xlsx").into(), "ignored the column"),
    ] {
        let output = with_file(&node, reserve, content).await;
        // the workbook has a name of another TLD
        let (status, count) =
            if notice.starts_with("ignored") { (1, "refused: cars.shop") } else { (0, "2 names are") };
        assert_ends(&output, status, &[count, notice]);
    }
    assert_ends(&with_file(&node, reserve, "seventh\na,b\n").await, 2, &["f:2: the row has 2 cells"]);
    let shown = run_ok(&node, &["tld", "show", "example", "--names"]).await;
    let labels = Vec::from_iter(shown.lines().filter_map(|line| Some(line.split_once(".example ")?.0)));
    assert_eq!(labels, ["365", "fifth", "first", "fourth", "name", "second", "sixth", "third", "bücher"]);
    assert!(shown.contains("xn--bcher-kva.example"), "{shown}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_lists_of_a_policy_are_read_as_they_are_typed() {
    let node = Node::start().await;
    let output = plan(&node, "premium", "cars.shop,gold\nwine.,gold\nshoes,Gold\nbikes,gold,\n").await;
    assert_eq!(
        added(&output),
        ["bikes", "cars", "shoes", "wine"].map(|label| format!("{label}: class gold"))
    );
    for content in [Vec::from("label;class\r\ncars;gold\r\n"), utf16("cars\tgold")] {
        assert_eq!(added(&plan(&node, "premium", content).await), ["cars: class gold"]);
    }
    let output =
        plan(&node, "premium", include_bytes!("../../../formats/spreadsheet/tests/data/premium.xlsx")).await;
    assert_eq!(added(&output), ["365: class gold", "cars: class gold"]);

    let output = plan(&node, "reserved", "nic,Operator,ours,,\nwww,reserved,ours\n").await;
    assert_eq!(added(&output), ["nic: reserved, \"ours\"", "www: reserved, \"ours\""]);
    let output =
        plan(&node, "reserved", "label,kind,note,checked by\nnic,operator,for the registry,Ann\n").await;
    assert_eq!(added(&output), ["nic: reserved, \"for the registry\""]);
    assert_ends(&output, 0, &["Warning: f, line 1: ignored the column \"checked by\"."]);
    let output =
        plan(&node, "reserved", "nic,operator,\"Big Joe\nwww,blocked,court\nmail,blocked,the 5\"\n").await;
    assert_ends(&output, 1, &["f:1: the quote in this line is not closed until line 3"]);
    assert_ends(&plan(&node, "reserved", b"%PDF-1.7").await, 2, &["f: this is a PDF document"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn exported_notes_are_no_formulas_and_come_back_unchanged() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "shop", "--open", "--minimum-data"]).await;
    for (label, note) in [("a", "=1+1"), ("b", "'=1+1"), ("c", "@SUM(1) ")] {
        run_ok(&node, &["tld", "reserve", "shop", label, "--note", note]).await;
    }
    run_ok(&node, &["tld", "export", "shop", "--to", "."]).await;
    assert_eq!(
        fs::read_to_string(node.data_dir().join("shop-reserved.csv")).unwrap(),
        "label,kind,note,escaped\na,operator,'=1+1,note\nb,operator,'=1+1,\nc,operator,\"'@SUM(1) \",note\n"
    );
    assert_ends(&run_on(&node, &["tld", "plan", "shop.toml"]).await, 0, &["there is nothing to apply"]);
}

/// The days on which the domains of an import expire. `rows` follow the columns of `header`.
fn expiry_days(header: &str, rows: &str) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("domains.csv"), format!("{header}\n{rows}")).unwrap();
    let mut days = Vec::new();
    let source = RecordSource::open(folder.path()).unwrap();
    let report = source.audit::<SourceError>(|found| {
        if let ObjectRecord::Domain(domain) = found.object.unwrap() {
            days.push(registry::Timestamp(domain.expiry.unwrap().0).date());
        }
        Ok(())
    });
    report.unwrap();
    days
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_column_of_dates_is_the_same_in_every_table() {
    let node = with_account().await;
    let expected = ["2026-12-03", "2026-12-28"];
    let spellings = [
        expected,
        ["2026/12/3", "2026/12/28"],
        ["03/12/2026", "28/12/2026"],
        ["12/3/2026", "12/28/2026"],
        ["03-12-2026", "28-12-2026"],
        ["12-03-2026 1:30 PM", "12-28-2026 1:30 PM"],
        ["03.12.2026", "28.12.2026"],
        ["03.12.26", "28.12.26"],
        ["03/12/26", "28/12/26"],
        ["12/03/26", "12/28/26"],
        ["03-Dec-26", "28-DEC-26"],
        ["Dec 3, 2026", "28 December 2026"],
    ];
    for (number, [first, second]) in spellings.into_iter().enumerate() {
        let rows = format!("a.test,alpha,\"{first}\",\nb.test,alpha,\"{second}\",\n");
        assert_eq!(expiry_days("name,registrar,expiry,created", &rows), expected, "plain: {first}");
        assert_eq!(
            expiry_days("name,registrar_id,expiry_date,NameServer_1", &rows),
            expected,
            "CoCCA: {first}"
        );

        let table = format!("date,amount,currency,text\n\"{first}\",1.00,EUR,a\n\"{second}\",2.00,EUR,b\n");
        let statement = finance::parse_statement(&table, &StatementOptions::default()).unwrap();
        assert_eq!(
            Vec::from_iter(statement.lines.iter().map(|line| line.day.date())),
            expected,
            "bank: {first}"
        );

        let payments = format!(
            "registrar,amount,currency,reference,day\nalpha,1,EUR,A{number},\"{first}\"\nalpha,2,EUR,B{number},\"{second}\"\n"
        );
        assert_ends(&with_file(&node, &[PAY, &["--force"]].concat(), payments).await, 0, &[]);
        let booked =
            run_ok(&node, &["billing", "statement", "alpha", "EUR", "--columns", "reference,booked"]).await;
        let newest = format!("reference,booked\nB{number},2026-12-28\nA{number},2026-12-03\n");
        assert!(booked.starts_with(&newest), "payments: {first}: {booked}");
    }
}

/// How a table is saved. Each differs from the plain one in one way.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Spelling {
    Plain,
    Separator(&'static str),
    DeclaredSeparator,
    LineEnd(&'static str),
    AllQuoted,
    Utf8Mark,
    Utf16Mark,
    Utf16BigEndianMark,
    NamedUtf16,
    NamedCodePage,
    Workbook,
}

impl Spelling {
    const ALL: [Spelling; 14] = [
        Spelling::Plain,
        Spelling::Separator(";"),
        Spelling::Separator("\t"),
        Spelling::Separator("|"),
        Spelling::DeclaredSeparator,
        Spelling::LineEnd("\r\n"),
        Spelling::LineEnd("\r"),
        Spelling::AllQuoted,
        Spelling::Utf8Mark,
        Spelling::Utf16Mark,
        Spelling::Utf16BigEndianMark,
        Spelling::NamedUtf16,
        Spelling::NamedCodePage,
        Spelling::Workbook,
    ];

    /// What the user must name.
    fn label(self) -> Option<&'static str> {
        match self {
            Spelling::NamedUtf16 => Some("utf-16"),
            Spelling::NamedCodePage => Some("windows-1250"),
            _ => None,
        }
    }

    fn encoding(self) -> Option<Encoding> {
        self.label().map(|label| label.parse().unwrap())
    }

    fn write<const N: usize>(self, rows: [[&str; N]; 3]) -> Vec<u8> {
        let separator = match self {
            Spelling::Separator(separator) => separator,
            Spelling::DeclaredSeparator => ";",
            _ => ",",
        };
        let end = if let Spelling::LineEnd(end) = self { end } else { "\n" };
        let cell = |cell: &str| {
            let has_quotes = self == Spelling::AllQuoted || cell.contains(separator) || cell.contains('"');
            if has_quotes { format!("\"{}\"", cell.replace('"', "\"\"")) } else { cell.to_owned() }
        };
        let text = rows.map(|row| row.map(cell).join(separator) + end).concat();

        let in_code_page = |c: char| match c {
            'Ł' => 0xa3,
            'ź' => 0x9f,
            _ => u8::try_from(c).unwrap(),
        };
        let marked = format!("\u{feff}{text}");
        match self {
            Spelling::DeclaredSeparator => format!("sep=;\n{text}").into_bytes(),
            Spelling::Utf8Mark => marked.into_bytes(),
            Spelling::Utf16Mark => utf16(&text),
            Spelling::Utf16BigEndianMark => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            Spelling::NamedUtf16 => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Spelling::NamedCodePage => text.chars().map(in_code_page).collect(),
            Spelling::Workbook => workbook(rows),
            _ => text.into_bytes(),
        }
    }
}

/// A sample workbook, with these rows in its only sheet.
fn workbook<const N: usize>(rows: [[&str; N]; 3]) -> Vec<u8> {
    let cell = |cell: &str| format!("<c t='inlineStr'><is><t>{cell}</t></is></c>");
    let rows = rows.map(|row| format!("<row>{}</row>", row.map(cell).concat())).concat();
    let sheet = format!("<worksheet><sheetData>{rows}</sheetData></worksheet>");

    let sample = include_bytes!("../../../formats/spreadsheet/tests/data/premium.xlsx");
    let mut old = ZipArchive::new(Cursor::new(&sample[..])).unwrap();
    let mut new = ZipWriter::new(Cursor::new(Vec::new()));
    let names: Vec<String> = old.file_names().map(|name| name.unwrap().into_owned()).collect();
    for name in names {
        new.start_file(name.as_str(), SimpleFileOptions::default()).unwrap();
        if name == "xl/worksheets/sheet1.xml" {
            new.write_all(sheet.as_bytes()).unwrap();
        } else {
            io::copy(&mut old.by_name(&name).unwrap(), &mut new).unwrap();
        }
    }
    new.finish().unwrap().into_inner()
}

/// Values that need quotes in some spellings, and have letters that Windows-1252 lacks.
const TEXTS: [&str; 2] = ["Łódź, Nowa; 7", "the \"Ł\" | 8"];

/// The names of an import's contacts, sorted.
fn contact_names(path: &Path, spelling: Spelling) -> Vec<String> {
    let mut names = Vec::new();
    let source = RecordSource::open_with_encoding(path, spelling.encoding()).unwrap();
    let report = source.audit::<SourceError>(|found| {
        if let ObjectRecord::Contact(contact) = found.object.unwrap() {
            names.push(contact.postal[0].name.clone());
        }
        Ok(())
    });
    let report = report.unwrap();
    assert_eq!(report.losses().count() + report.unbalanced().count(), 0, "{spelling:?}: {report:?}");
    names.sort();
    names
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn imports_read_a_table_the_same_in_each_spelling() {
    let [first, second] = TEXTS;
    let table = [
        ["domain", "registrar", "expiry", "owner", "email"],
        ["a.test", "alpha", "25/04/2030", first, "one@mail.example"],
        ["b.test", "alpha", "03/04/2030", second, "two@mail.example"],
    ];
    for spelling in Spelling::ALL {
        let folder = tempfile::tempdir().unwrap();
        let sheet = folder.path().join(if spelling == Spelling::Workbook { "list.xlsx" } else { "list.csv" });
        fs::write(&sheet, spelling.write(table)).unwrap();
        assert_eq!(contact_names(&sheet, spelling), [second, first], "sheet: {spelling:?}");

        // CoCCA exports no workbooks.
        if spelling != Spelling::Workbook {
            let folder = tempfile::tempdir().unwrap();
            let rows = [
                ["name", "registrar_id", "expiry_date", "registrant_name", "registrant_contact_id"],
                ["a.test", "alpha", "25/04/2030", first, "one"],
                ["b.test", "alpha", "03/04/2030", second, "two"],
            ];
            fs::write(folder.path().join("Domains.csv"), spelling.write(rows)).unwrap();
            assert_eq!(contact_names(folder.path(), spelling), [second, first], "CoCCA: {spelling:?}");
        }
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn statements_and_lists_of_names_are_the_same_in_each_spelling() {
    let [first, second] = TEXTS;
    for spelling in Spelling::ALL {
        let file = spelling.write([
            ["date", "amount", "currency", "description"],
            ["2026-12-03", "1.00", "EUR", first],
            ["2026-12-28", "2.00", "EUR", second],
        ]);
        let read = StatementFiles::read(&file, spelling.encoding(), &BankCsvFormats::new()).unwrap();
        let statement = finance::parse_statement(&read.files[0].1, &StatementOptions::default()).unwrap();
        let lines =
            Vec::from_iter(statement.lines.iter().map(|line| format!("{} {}", line.money, line.text)));
        assert_eq!(lines, [format!("1.00 EUR {first}"), format!("2.00 EUR {second}")], "bank: {spelling:?}");

        let file = spelling.write([["domain", "note"], ["a.test", first], ["b.test", second]]);
        let list = NameList::from_file(&file, spelling.encoding(), ListKind::Labels, None).unwrap();
        assert_eq!(list.names, ["a.test", "b.test"], "names: {spelling:?}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn payments_and_the_lists_of_a_policy_are_the_same_in_each_spelling() {
    let node = with_account().await;
    let [first, second] = TEXTS;
    let payments = [
        ["registrar", "amount", "currency", "reference"],
        ["alpha", "1.00", "EUR", first],
        ["alpha", "2.00", "EUR", second],
    ];
    assert_ends(&with_file(&node, PAY, Spelling::Plain.write(payments)).await, 0, &[]);
    let reserved = [["label", "kind", "note"], ["nic", "operator", first], ["www", "blocked", second]];
    let planned = plan(&node, "reserved", Spelling::Plain.write(reserved)).await;
    assert_ends(&planned, 0, &["nic: reserved", first]);

    for spelling in Spelling::ALL {
        let options = Vec::from_iter(spelling.label().into_iter().flat_map(|label| ["--encoding", label]));
        let paid = with_file(&node, &[PAY, &options[..]].concat(), spelling.write(payments)).await;
        assert!(paid.out.contains("2 were there already"), "{spelling:?}: {}{}", paid.out, paid.err);

        let command = [&["tld", "plan", "shop.toml"][..], &options[..]].concat();
        let output = with_file(&node, &command, spelling.write(reserved)).await;
        assert_eq!(added(&output), added(&planned), "{spelling:?}");
    }
    assert_eq!(entries(&node).await, [format!("1.00 {first}"), format!("2.00 {second}")]);
}
