//! What a caller expects of a table.

use crate::split_csv_cells::trim;
use decoding::Encoding;

/// The column of our own exports that names the cells of its row that are to be taken literally.
pub(crate) const ESCAPED: &str = "escaped";

/// A column that a table may have.
#[derive(Clone, Copy, Debug)]
pub struct ColumnSpec {
    pub(crate) name: &'static str,
    aliases: &'static [&'static str],
    pub(crate) is_required: bool,
}

impl ColumnSpec {
    /// The header must have this column. Its cells may still be empty.
    pub const fn required(name: &'static str) -> ColumnSpec {
        ColumnSpec { name, aliases: &[], is_required: true }
    }

    pub const fn optional(name: &'static str) -> ColumnSpec {
        ColumnSpec { name, aliases: &[], is_required: false }
    }

    /// Other names for the column. One counts only if the header doesn't have the column's own name.
    pub const fn aliases(self, aliases: &'static [&'static str]) -> ColumnSpec {
        ColumnSpec { aliases, ..self }
    }
}

/// What a user says that a column is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ColumnChoice {
    /// A name of one of the layout's columns, or `ignore`.
    pub role: String,
    /// As the header has it.
    pub title: String,
}

impl ColumnChoice {
    pub fn ignores(&self) -> bool {
        same_word(&self.role, "ignore")
    }
}

/// The columns of a table, and what it may contain besides them.
#[derive(Clone, Debug, Default)]
pub struct TableLayout {
    pub(crate) columns: Vec<ColumnSpec>,
    choices: Vec<ColumnChoice>,
    pub(crate) ignores_unknown: bool,
    pub(crate) is_header_optional: bool,
    pub(crate) has_comments: bool,
    pub(crate) has_nulls: bool,
    pub(crate) has_short_rows: bool,
    pub(crate) last_takes_rest: bool,
    pub(crate) has_money: bool,
    pub(crate) sheet: Option<String>,
    pub(crate) encoding: Option<Encoding>,
    pub(crate) workbook_bytes_max: Option<u64>,
    /// Names that no column may have, with the reason.
    pub(crate) refused: Vec<(&'static [&'static str], &'static str)>,
}

impl TableLayout {
    /// A table with a header, which names only these columns, in any order.
    pub fn new(columns: impl Into<Vec<ColumnSpec>>) -> TableLayout {
        TableLayout { columns: columns.into(), ..TableLayout::default() }
    }

    /// A choice goes before the names of the columns. One with a role that the layout lacks is for another table.
    pub fn choose(self, choices: &[ColumnChoice]) -> TableLayout {
        TableLayout { choices: choices.to_vec(), ..self }
    }

    /// Other columns get a notice instead of an error.
    pub fn ignore_unknown_columns(self) -> TableLayout {
        TableLayout { ignores_unknown: true, ..self }
    }

    /// Columns that can't be ignored. `reason` continues the sentence "the column X".
    pub fn refuse_columns(mut self, names: &'static [&'static str], reason: &'static str) -> TableLayout {
        self.refused.push((names, reason));
        self
    }

    /// Without a header, the columns come in the layout's order.
    pub fn optional_header(self) -> TableLayout {
        TableLayout { is_header_optional: true, ..self }
    }

    /// Lines that begin with `#` are skipped. No value of the layout's first column may begin with it.
    pub fn comments(self) -> TableLayout {
        TableLayout { has_comments: true, ..self }
    }

    /// `NULL` and `\N`, which databases write, are no value for [`TableRow::value`](crate::TableRow::value).
    pub fn nulls(self) -> TableLayout {
        TableLayout { has_nulls: true, ..self }
    }

    /// A row may have fewer cells than the header.
    pub fn short_rows(self) -> TableLayout {
        TableLayout { has_short_rows: true, ..self }
    }

    /// If the layout's last column is also the file's last, its values need no quotes around separators.
    pub fn last_takes_rest(self) -> TableLayout {
        TableLayout { last_takes_rest: true, ..self }
    }

    /// Each row moves money. Merged cells then count only for their first row, so that no amount counts twice.
    pub fn money(self) -> TableLayout {
        TableLayout { has_money: true, ..self }
    }

    /// The sheet to read if a workbook has one of this name.
    pub fn sheet(self, name: &str) -> TableLayout {
        TableLayout { sheet: Some(name.to_owned()), ..self }
    }

    /// The encoding that the user names, for a text file that states none.
    pub fn encoding(self, encoding: Option<Encoding>) -> TableLayout {
        TableLayout { encoding, ..self }
    }

    /// A lower limit than [`WORKBOOK_BYTES_MAX`](crate::WORKBOOK_BYTES_MAX).
    pub fn workbook_limit(self, unpacked_bytes: u64) -> TableLayout {
        TableLayout { workbook_bytes_max: Some(unpacked_bytes), ..self }
    }

    pub(crate) fn required(&self) -> usize {
        self.columns.iter().filter(|column| column.is_required).count()
    }

    /// For each cell of a header, the index of its column.
    pub(crate) fn matches(&self, cells: &[String]) -> Vec<Option<usize>> {
        let chosen: Vec<_> =
            cells.iter().filter_map(|cell| self.column_of(&self.choice_for(cell)?.role)).collect();
        let own = |cell: &String| match self.choice_for(cell) {
            Some(choice) => self.column_of(&choice.role),
            None => self.column_named(cell).filter(|index| !chosen.contains(index)),
        };
        let mut found: Vec<_> = cells.iter().map(own).collect();

        let taken: Vec<_> = (0..self.columns.len()).map(|index| found.contains(&Some(index))).collect();
        for (found, cell) in found.iter_mut().zip(cells) {
            if found.is_some() || self.choice_for(cell).is_some() {
                continue;
            }
            *found = self.columns.iter().zip(&taken).position(|(column, is_taken)| {
                !is_taken && column.aliases.iter().any(|alias| same_word(alias, cell))
            });
        }
        found
    }

    pub(crate) fn choice_for(&self, title: &str) -> Option<&ColumnChoice> {
        self.choices.iter().find(|choice| {
            same_word(&choice.title, title) && (choice.ignores() || self.column_of(&choice.role).is_some())
        })
    }

    fn column_named(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| same_word(column.name, name))
    }

    /// The column with this name, or else with this alias.
    fn column_of(&self, role: &str) -> Option<usize> {
        let has_alias = |column: &ColumnSpec| column.aliases.iter().any(|alias| same_word(alias, role));
        self.column_named(role).or_else(|| self.columns.iter().position(has_alias))
    }
}

/// Whether two names differ only in case, spaces, underscores and hyphens.
pub fn same_word(one: &str, other: &str) -> bool {
    fn letters(text: &str) -> impl Iterator<Item = char> {
        let counts = |c: &char| !c.is_whitespace() && !matches!(c, '_' | '-');
        trim(text).chars().map(narrow).filter(counts).flat_map(char::to_lowercase)
    }
    letters(one).eq(letters(other))
}

/// The ASCII form of a full-width character, as East Asian keyboards type them.
pub(crate) fn narrow(c: char) -> char {
    match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(c) - 0xFEE0).unwrap_or(c),
        _ => c,
    }
}

/// What a spreadsheet shows for a formula that failed.
pub(crate) const FORMULA_ERRORS: [&str; 8] =
    ["#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!"];

/// Whether a text begins with what a spreadsheet shows for a formula that failed. It looks like a comment.
pub fn is_formula_error(text: &str) -> bool {
    FORMULA_ERRORS.iter().any(|error| text.starts_with(error))
}

pub(crate) fn is_comment(text: &str) -> bool {
    let text = text.trim_start_matches([' ', '\u{feff}']);
    text.starts_with('#') && !is_formula_error(text)
}

pub(crate) fn is_null(text: &str) -> bool {
    matches!(text, "NULL" | "\\N")
}
