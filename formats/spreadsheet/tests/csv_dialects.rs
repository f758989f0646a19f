//! Files with one meaning are read, and the others are refused with their line.

use crate::{check, loose, read, strict, utf16};
use spreadsheet::{
    ColumnSpec, CsvCell, CsvRecords, CsvWriter, FileKind, ROW_BYTES_MAX, TableLayout, TableReader,
    TableSource, file_kind,
};

#[test]
fn the_header_is_found_and_decides_the_order() {
    check("Note;Price_Class;DOMAIN-NAME;\r\na, b;gold;cars;\r\n;;;\r\n", &strict(), &["2 cars|gold|a, b"]);
    check("sep=:\nlabel:class\ncars:gold", &strict(), &["3 cars|gold|"]);
    let skipped = "? line 1: skipped 2 lines above the header, beginning with \"Premium names\"";
    check("Premium names,,\nClass,all\n\nlabel,class\ncars,gold", &strict(), &["5 cars|gold|", skipped]);
    let repeated = "? line 3: skipped a repetition of the header";
    check("label,class\na,b\n\u{feff}label,class\nc,d", &strict(), &["2 a|b|", "4 c|d|", repeated]);
    check("", &strict(), &[]);
    check("label,class\n", &strict(), &[]);
}

#[test]
fn a_header_that_does_not_fit_is_refused() {
    check("cars,gold", &strict(), &["! line 1: the header is missing"]);
    check("label,note\na,b", &strict(), &["! line 1: the header lacks the column \"class\""]);
    check("label,class,price\na,b,c", &strict(), &["! line 1: unknown column \"price\""]);
    check("label,class,Class\na,b,c", &strict(), &["! line 1: two columns mean \"class\""]);
    check(
        "cars,gold\nlabel,class\nwine,gold",
        &loose(),
        &["! line 1: this row stands above the header in line 2"],
    );
    check("label,class,price\na,b,c", &loose(), &["2 a|b|", "? line 1: ignored the column \"price\""]);
}

#[test]
fn a_list_needs_no_header() {
    check("label,gold\nnote,class", &loose(), &["1 label|gold|", "2 note|class|"]);
    check(
        "# ours, \"all\n\ncars;gold;a, b, c\n\"# more; later\";;\n#wine;gold",
        &loose(),
        &["3 cars|gold|a, b, c"],
    );
    check("\tcars\tgold\n\twine\tgold\t\t", &loose(), &["1 cars|gold|", "2 wine|gold|"]);
    check("cars,gold,a, b,,", &loose().last_takes_rest(), &["1 cars|gold|a, b"]);
}

#[test]
fn a_value_that_begins_like_a_comment_is_not_dropped() {
    check("note,label,class\n\"#12\",cars,gold\n# later", &loose(), &["2 cars|gold|#12"]);
    check("note,label,class\n#12,cars,gold", &loose(), &["! line 2: the # can begin a comment or a value"]);
    check("#N/A,gold\ncars,#REF!", &loose(), &["! line 1: label is #N/A", "! line 2: class is #REF!"]);
}

#[test]
fn cells_in_the_wrong_column_are_refused() {
    let many =
        "! line 2: the row has 4 cells, and the header has 3: put quotes around a value that contains ','";
    check("label,class,note\na,b,Washington, DC\nc,d,e", &strict(), &[many, "3 c|d|e"]);
    check("label,class,note,\na,b,c,d", &strict(), &["! line 2: the row has 4 cells"]);
    check("label,class,note\na,b", &strict(), &["! line 2: the row has 2 cells"]);
    check(
        "label,class,note\na,b,\nc,d,e,",
        &strict(),
        &["2 a|b|", "! line 3: the row has 4 cells, and the header has 3"],
    );
    check("label,,class\na,x,b", &strict(), &["! line 2: column 2 has a value but no name"]);
    check("a,b,c,d", &loose(), &["! line 1: the row has 4 cells, and a row is label,class,note"]);
}

#[test]
fn empty_cells_beyond_the_header_are_harmless_only_if_all_rows_have_them() {
    let table = |rows: &str| format!("label,class,note\n{rows}");
    let ignored = "? line 2: ignored empty cells beyond the last column";
    check(table("a,b,c,\n,,\nd,e,,"), &strict(), &["2 a|b|c", "4 d|e|", ignored]);
    let stray = "! line 2: the row has 4 cells, and the header has 3";
    check(table("a,b,c,"), &strict(), &[stray]);
    check(table("a,b,c,\nd,e,"), &strict(), &[stray, "3 d|e|"]);

    let found = read(table(&("a,b,c,\n".repeat(60) + "d,e,\nf,g,h,")), &strict());
    assert!(found[60].starts_with("! line 62: this row has fewer cells than the 4 of the rows above"));
    assert!(found[61].starts_with(ignored), "{found:?}");
}

#[test]
fn stray_quotes_swallow_no_rows() {
    check(
        "a,b,c\nd,e,\"f\ng,h,i\n",
        &loose(),
        &["1 a|b|c", "! line 2: the quote in this line is never closed"],
    );
    check("a,b,\"c\nd,e,\"f\"\n", &loose(), &["! line 1: the quote in this line is never closed"]);
    check("a,b,\"Big\" Joe\nd,e,5\"", &loose(), &["! line 1: the quotes don't match", "2 d|e|5\""]);
    let closed = "! line 1: the quote in this line is not closed until line 3";
    check("a,b,\"Big Joe\nc,d\ne,f,the 5\"\ng,h", &loose(), &[closed, "4 g|h|"]);
    check("\"a,b\nc,d\ne\",f", &loose(), &[closed]);
    let continues = "? line 1: a value in quotes continues on the next line";
    check("a,b,\"1 Road\r\nLeeds, UK\"\r\nc,d", &loose(), &["1 a|b|1 Road\nLeeds, UK", "3 c|d|", continues]);
}

#[test]
fn an_encoding_is_stated_or_named_and_never_guessed() {
    let text = "label\tclass\r\nbücher\t金\r\n";
    let marked = format!("\u{feff}{text}");
    for bytes in [utf16(&marked, u16::to_le_bytes), utf16(&marked, u16::to_be_bytes), marked.into_bytes()] {
        check(bytes, &strict(), &["2 bücher|金|"]);
    }
    let unmarked = utf16(text, u16::to_le_bytes);
    check(&unmarked, &strict(), &["! this is binary data"]);
    check(&unmarked, &strict().encoding("utf-16".parse().ok()), &["2 bücher|金|"]);

    let polish = b"a,b\rc,\xa3\xf3d\x9f";
    let refusal = "! line 2: this line is not in UTF-8: save the file as UTF-8, or name its encoding";
    check(polish, &loose(), &[refusal]);
    check(polish, &loose().encoding("windows-1250".parse().ok()), &["1 a|b|", "2 c|Łódź|"]);
}

#[test]
fn names_other_file_types() {
    let xml = "<?xml version=\"1.0\"?>\n<a/>";
    check(xml, &loose(), &["! this is XML, and CSV is needed"]);
    check(b"\x1f\x8b\x08\0", &loose(), &["! this is a gzip archive, and CSV is needed: unpack it first"]);
    for (bytes, kind) in [
        (&utf16(xml, u16::to_le_bytes)[..], FileKind::Xml),
        (b"%PDF-1.7", FileKind::Pdf),
        (b"[\n {\"a\": 1}]", FileKind::Json),
        (b"<!DOCTYPE html>", FileKind::Html),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\0\0", FileKind::OldWorkbook),
        (b"SQLite format 3\0", FileKind::Sqlite),
        (b"\x28\xb5\x2f\xfd\x24\n", FileKind::Compressed),
        (b"\x89PNG\r\n", FileKind::Binary),
        (b"\xff\xfe\0\0a\0\0\0", FileKind::Binary),
        (b"\x85\x02\x0c\x03", FileKind::Pgp),
        (&[0; 100], FileKind::Binary),
    ] {
        assert_eq!(file_kind(bytes), Some(kind));
    }
    for text in ["[March]\nlabel,class", "SQLite\nMySQL", "BZh,class", "label,note\na,%PDF-"] {
        assert_eq!(file_kind(text.as_bytes()), None, "{text}");
    }
}

#[test]
fn a_long_file_is_read_across_its_chunks_and_a_long_row_is_refused() {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    // rows of 11 bytes, so that the ends of the chunks fall on every byte of a row
    std::fs::write(&path, "label,class\r\n".to_owned() + &"金,😀x\r\n".repeat(70_000)).unwrap();
    let rows = TableReader::new(TableSource::path(&path).unwrap(), &strict()).unwrap().map(Result::unwrap);
    let lines = rows.inspect(|row| assert_eq!([row.get("label"), row.get("class")], ["金", "😀x"]));
    assert!(lines.map(|row| row.line).eq(2..70_002));
    check("x".repeat(ROW_BYTES_MAX + 1), &loose(), &["! line 1: the line is longer than 1 MiB"]);
    let open = "a,\"b\n".to_owned() + &("c".repeat(1000) + "\n").repeat(1100) + "\"";
    check(open, &loose(), &["! line 1: the quote in this line is never closed"]);
}

#[test]
fn a_given_dialect_is_read_as_it_is() {
    let records =
        |text: &str| Vec::from_iter(CsvRecords::new(TableSource::text(text), '\t', None).unwrap().columns(2));
    let read = records("#a \t \"b\"\n\n\"c\td\"\tNULL\n\t\n");
    let cells: Vec<_> = read.into_iter().map(Result::unwrap).map(|r| (r.line, r.cells.join("|"))).collect();
    assert_eq!(cells, [(1, "#a | \"b\"".into()), (3, "c\td|NULL".into()), (4, "|".to_owned())]);
    for text in ["a\t\"b\nc\td\n", "a\t\"b\nc\td\"\n"] {
        assert_eq!(records(text).remove(0).unwrap_err().line, Some(1));
    }
}

#[test]
fn only_our_own_exports_are_unescaped() {
    let layout = TableLayout::new([ColumnSpec::required("name"), ColumnSpec::optional("voice")]).nulls();
    let values = |text: &str| {
        let rows = TableReader::new(TableSource::text(text), &layout).unwrap().map(Result::unwrap);
        Vec::from_iter(rows.map(|row| row.value("name").unwrap_or("nothing").to_owned()))
    };
    assert_eq!(values("name\n'=1+1\n't Hooft\nNULL\n\\N"), ["'=1+1", "'t Hooft", "nothing", "nothing"]);
    let mut writer = CsvWriter::export(Vec::new(), &["name", "voice"]).unwrap();
    let names = ["=1+1", "'=1+1", "NULL"];
    for name in names {
        writer.row([CsvCell::Text(name), CsvCell::Plain("+1.2025550100")]).unwrap();
    }
    let text = String::from_utf8(writer.finish().unwrap()).unwrap();
    assert_eq!(
        text,
        "name,voice,escaped\n'=1+1,+1.2025550100,name\n'=1+1,+1.2025550100,\nNULL,+1.2025550100,name\n"
    );
    assert_eq!(values(&text), names);
    // as a spreadsheet saves it again
    assert_eq!(values(&text.replace(',', ";").replace('\n', "\r\n")), names);
    assert_eq!(read("label,class\na,NULL", &strict()), ["2 a|NULL|"]);
}

#[test]
fn reports_have_no_formulas() {
    let cells = ["-12.00", "-2+3", "=1", " @a", "a;=b", "a\"b", "-", "7"].map(CsvCell::number_or_text);
    assert_eq!(spreadsheet::line(cells), "-12.00,'-2+3,'=1,' @a,\"a;=b\",\"a\"\"b\",'-,7\n");
}

#[test]
fn a_cell_does_not_make_a_table_a_tar_archive() {
    let kind = |start: &str| spreadsheet::file_kind(format!("{start:x<257}ustar\0").as_bytes());
    assert_eq!(kind("domains.csv\0"), Some(spreadsheet::FileKind::Tar));
    assert_eq!(kind("name,note\na.test,"), None);
}

#[test]
fn a_header_with_too_many_columns_is_not_called_missing() {
    let header = format!("label,class{}\n", ",x".repeat(999));
    check(header, &strict(), &["! line 1: the table has more than 1000 columns"]);
}
