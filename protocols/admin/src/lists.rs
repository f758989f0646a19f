//! The columns of the lists beside a policy file, and the labels in any list of names.

use registry::view::ascii;
use table::{Column, Layout};

/// The first column of every list of names.
pub const LABEL: Column = Column::required("label").aliases(&["name", "domain", "domain name", "sld"]);

/// A list that people type: the header is optional, and there may be comments and further columns.
pub fn layout(columns: impl Into<Vec<Column>>) -> Layout {
    Layout::new(columns).optional_header().comments().short_rows().ignore_unknown_columns()
}

pub fn premium() -> Layout {
    let class = Column::required("class").aliases(&["price class", "premium class", "tier", "category"]);
    layout([LABEL, class]).sheet("premium")
}

pub fn reserved() -> Layout {
    let kind = Column::required("kind").aliases(&["state", "status", "type"]);
    let note = Column::optional("note").aliases(&["notes", "comment", "reason", "remark"]);
    layout([LABEL, kind, note]).last_takes_rest().sheet("reserved")
}

/// The label that a list means by `nic`, `NIC.example.` or `bücher`. The result may still be invalid.
pub fn label(text: &str, zone: &str) -> String {
    let canonical = |name: &str| {
        let name = name.strip_suffix('.').unwrap_or(name);
        match name.is_ascii() {
            true => name.to_ascii_lowercase(),
            false => ascii(name).map_or_else(|_| name.to_owned(), |name| name.into_owned()),
        }
    };
    let mut name = canonical(text);
    if name.contains('.')
        && let Some(label) = name.strip_suffix(&canonical(zone)).and_then(|rest| rest.strip_suffix('.'))
    {
        name.truncate(label.len());
    }
    name
}
