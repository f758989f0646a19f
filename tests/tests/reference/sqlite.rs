//! The tables of the SQLite report.

use super::{Page, code, table};
use operations::reports::{REPORT_TABLES, ReportColumn};
use registry::reports::LifecycleEventKind;

fn row(column: &ReportColumn) -> [String; 3] {
    let mut kind = column.sql_type.to_lowercase();
    let flags =
        [(column.is_key, ", key"), (column.is_optional, " or NULL"), (column.is_personal, ", personal")];
    kind.extend(flags.into_iter().filter(|(applies, _)| *applies).map(|(_, words)| words));
    kind.extend(column.references.map(|other| format!(", in `{other}`")));
    [code(column.name), kind, column.meaning.to_owned()]
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn sqlite_reference_is_current() {
    let mut generated = String::new();
    for declared in REPORT_TABLES {
        let billing = if declared.is_billing { " Billing data." } else { "" };
        generated += &format!("\n## {}\n\n{}{billing}\n", declared.name, declared.meaning);
        generated += &table(["column", "type", "meaning"], declared.columns.iter().map(row));
        if declared.name == "event_kinds" {
            let kinds = LifecycleEventKind::ALL.map(|kind| [code(kind.as_str()), kind.meaning().to_owned()]);
            generated += &table(["kind", "the domain was"], kinds);
        }
    }
    Page::read("sqlite.md").assert_current(&generated);
}
