//! Properties, with a fixed seed.

use crate::{COLUMNS, loose, read, strict, utf16};
use proptest::{collection::vec, prelude::*, sample::select};
use spreadsheet::{CsvCell, CsvRecords, CsvWriter, TableReader, TableSource};

#[derive(Clone, Debug)]
struct Dialect {
    separator: char,
    ending: &'static str,
    encoding: u8,
    /// `None`: no header.
    order: Option<Vec<usize>>,
    flags: [bool; 9],
}

fn dialects() -> impl Strategy<Value = Dialect> {
    let order = proptest::option::weighted(0.7, Just(vec![0_usize, 1, 2]).prop_shuffle());
    (select(vec![',', ';', '\t', '|']), select(vec!["\n", "\r\n", "\r"]), 0..5_u8, order, any::<[bool; 9]>())
        .prop_map(|(separator, ending, encoding, order, flags)| Dialect {
            separator,
            ending,
            encoding,
            order,
            flags,
        })
}

impl Dialect {
    fn write(&self, rows: &[[String; 3]]) -> Vec<u8> {
        let [quotes_all, pads, has_title, declares, has_margin, trails, has_gaps, shouts, ends] = self.flags;
        let separator = self.separator.to_string();
        let line = |row: &[String; 3]| {
            let cell = |at: &usize| {
                let text = &row[*at];
                let pad = if pads { " " } else { "" };
                match quotes_all
                    || text.contains([self.separator, '"'])
                    || (text.starts_with('#') && Some(at) == self.order.iter().flatten().next())
                {
                    true => format!("{pad}\"{}\"{pad}", text.replace('"', "\"\"")),
                    false => format!("{pad}{text}{pad}"),
                }
            };
            let cells: Vec<_> = self.order.as_deref().unwrap_or(&[0, 1, 2]).iter().map(cell).collect();
            [separator.repeat(has_margin.into()), cells.join(&separator), separator.repeat(trails.into())]
                .concat()
        };
        let mut lines = Vec::from_iter(declares.then(|| format!("sep={separator}")));
        if self.order.is_some() {
            lines.extend(has_title.then(|| "Names, as of March".to_owned()));
            lines.extend(has_title.then(String::new));
            lines.push(line(
                &if shouts { ["Domain Name", "PRICE_CLASS", "Note"] } else { COLUMNS }.map(String::from),
            ));
        }
        for row in rows {
            lines.push(line(row));
            lines.extend(has_gaps.then(|| separator.repeat(2)));
        }
        let text = lines.join(self.ending) + if ends { self.ending } else { "" };
        let marked = format!("\u{feff}{text}");
        match self.encoding {
            0 => marked.into_bytes(),
            1 => utf16(&marked, u16::to_le_bytes),
            2 => utf16(&marked, u16::to_be_bytes),
            _ => text.into_bytes(),
        }
    }
}

/// Any text, with much of what means something in a table.
fn texts() -> impl Strategy<Value = String> {
    let parts = vec![
        "'", "=", "+", "-", "@", "\"", ",", ";", "\t", "|", "\n", "\r", " ", "#", "NULL", "\\N", "#N/A",
        "\u{feff}", "\0", "label", "escaped", "sep=", "a",
    ];
    prop_oneof![4 => vec(select(parts), 0..5).prop_map(|parts| parts.concat()), 1 => "(?s).{0,12}"]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn a_table_in_any_dialect_reads_as_the_clean_one(
        dialect in dialects(),
        rows in vec(("x[a-z0-9-]{1,8}", "[a-zé]{1,3}", "([a-zü金😀,;|\t\"'=# ]{0,10}[a-z\"])?"), 1..8),
    ) {
        let rows: Vec<_> = rows.into_iter().map(|(label, class, note)| [label, class, note.trim().to_owned()]).collect();
        let found = read(dialect.write(&rows), &loose());
        let found = found.iter().filter(|line| !line.starts_with('?')).map(|line| line.split_once(' ').unwrap().1);
        prop_assert_eq!(Vec::from_iter(found), Vec::from_iter(rows.iter().map(|row| row.join("|"))));
    }

    #[test]
    fn an_export_reads_back_unchanged_and_has_no_formula(rows in vec([texts(), texts(), texts()], 0..6)) {
        let mut writer = CsvWriter::export(Vec::new(), &COLUMNS).unwrap();
        for [label, class, note] in &rows {
            writer.row([CsvCell::Text(label), CsvCell::Plain(class), CsvCell::Text(note)]).unwrap();
        }
        let bytes = writer.finish().unwrap();
        for layout in [strict().nulls(), loose().last_takes_rest()] {
            let mut reader = TableReader::new(TableSource::bytes(&bytes), &layout).unwrap();
            let found = reader.by_ref().map(Result::unwrap);
            let found = Vec::from_iter(found.map(|row| COLUMNS.map(|name| row.value(name).unwrap_or("").to_owned())));
            prop_assert_eq!(&found, &rows);
            prop_assert_eq!(reader.notices(), vec![]);
        }
        for record in CsvRecords::new(TableSource::bytes(&bytes), ',', None).unwrap().map(Result::unwrap) {
            for text in [&record.cells[0], &record.cells[2]] {
                prop_assert!(!text.trim_start().starts_with(['=', '+', '-', '@']), "{:?}", text);
            }
        }
    }

    #[test]
    fn one_stray_quote_loses_no_row_in_silence(rows in 2..6_usize, quotes in vec((0..6_usize, 0..3_usize, any::<bool>()), 1..3)) {
        let mut cells = vec![["a", "b", "c"].map(String::from); rows];
        for (row, column, opens) in quotes {
            let cell = &mut cells[row % rows][column];
            cell.insert(if opens { 0 } else { cell.len() }, '"');
        }
        let text = Vec::from_iter(cells.iter().map(|row| row.join(","))).join("\n");
        let found = read(format!("label,class,note\n{text}"), &strict());
        let read_rows = found.iter().filter(|line| !line.starts_with(['!', '?'])).count();
        prop_assert!(read_rows == rows || found.iter().any(|line| line.starts_with('!')), "{:?}", found);
    }

    #[test]
    fn a_stray_separator_costs_its_row_and_no_other(
        mut has_stray in vec(any::<bool>(), 3..8),
        intact in any::<proptest::sample::Index>(),
        end in select(vec!["", ","]),
    ) {
        *intact.get_mut(&mut has_stray) = false;
        let rows = has_stray.iter().map(|has_stray| format!("a,{},{end}", if *has_stray { "b,c" } else { "b" }));
        let found = read(format!("label,class,note\n{}", Vec::from_iter(rows).join("\n")), &strict());
        for (at, has_stray) in has_stray.into_iter().enumerate() {
            if has_stray {
                prop_assert!(found[at].contains("put quotes around a value"), "{:?}", found);
            } else {
                prop_assert_eq!(&found[at], &format!("{} a|b|", at + 2));
            }
        }
    }

    #[test]
    fn an_amount_reads_back_in_any_notation(cents in -99_999_999_999..99_999_999_999_i64, marks in select(vec![("", "."), ("", ","), (",", "."), (".", ","), (" ", ","), ("'", ".")])) {
        let digits = (cents.abs() / 100).to_string();
        let groups = Vec::from_iter(digits.as_bytes().rchunks(3).rev().map(|group| str::from_utf8(group).unwrap()));
        let text = format!("{}{}{}{:02}", if cents < 0 { "-" } else { "" }, groups.join(marks.0), marks.1, cents.abs() % 100);
        prop_assert_eq!(spreadsheet::parse_amount(&text, 2), Ok(cents));
    }
}
