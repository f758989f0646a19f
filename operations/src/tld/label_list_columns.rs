//! The CSV columns of premium and reserved lists, and the labels in any list of names.

use registry::{DomainName, types::idn::to_ascii};
use spreadsheet::{ColumnSpec, TableLayout};

/// The first column of both lists.
const LABEL: ColumnSpec = ColumnSpec::required("label").aliases(&["name", "domain", "domain name", "sld"]);

/// A list that users type: the header is optional, and there may be comments and further columns.
pub fn layout(columns: impl Into<Vec<ColumnSpec>>) -> TableLayout {
    TableLayout::new(columns).optional_header().comments().short_rows().ignore_unknown_columns()
}

pub fn premium() -> TableLayout {
    let class = ColumnSpec::required("class").aliases(&["price class", "premium class", "tier", "category"]);
    layout([LABEL, class]).sheet("premium")
}

pub fn reserved() -> TableLayout {
    let kind = ColumnSpec::required("kind").aliases(&["state", "status", "type"]);
    let note = ColumnSpec::optional("note").aliases(&["notes", "comment", "reason", "remark"]);
    layout([LABEL, kind, note]).last_takes_rest().sheet("reserved")
}

/// Whether the label and the TLD make a name directly below that TLD.
pub(crate) fn is_label(label: &str, tld: &str) -> bool {
    !label.contains('.') && DomainName::parse(&format!("{label}.{tld}")).is_ok()
}

/// The label that a list means by `nic`, `NIC.example.` or `bücher`. The result may still be invalid.
pub fn normalize_label(text: &str, tld: &str) -> String {
    let canonical = |name: &str| {
        let name = name.strip_suffix('.').unwrap_or(name);
        match name.is_ascii() {
            true => name.to_ascii_lowercase(),
            false => to_ascii(name).map_or_else(|_| name.to_owned(), |name| name.into_owned()),
        }
    };
    let mut name = canonical(text);
    if name.contains('.')
        && let Some(label) = name.strip_suffix(&canonical(tld)).and_then(|rest| rest.strip_suffix('.'))
    {
        name.truncate(label.len());
    }
    name
}
