//! Tables. Narrow screens hide less important columns. Their content can appear as a second line in the first cell.

use super::{Icon, Inline, Line, Section};
use crate::list_query::ListQuery;
use askama::Template;

/// A column, with the look of its cells.
#[derive(Clone, Debug)]
pub struct Column {
    title: String,
    class: &'static str,
    /// Whether its cells name the rows.
    is_row_header: bool,
    /// Whether only screen readers get the title.
    hidden: bool,
    /// The value of `aria-sort`; empty unless the rows are sorted by it.
    order: &'static str,
    /// The URL that sorts by it.
    sort_url: Option<String>,
    /// Whether its title is a checkbox that selects all rows.
    selects_page: bool,
}

impl Column {
    pub fn new(title: String) -> Column {
        Column {
            title,
            class: "",
            is_row_header: false,
            hidden: false,
            order: "",
            sort_url: None,
            selects_page: false,
        }
    }

    /// The column that names the rows.
    pub fn key(title: String) -> Column {
        Column { is_row_header: true, ..Column::new(title) }
    }

    /// Numbers, aligned to the right.
    pub fn number(title: String) -> Column {
        Column { class: "num", ..Column::new(title) }
    }

    /// As narrow as its content.
    #[must_use]
    pub fn narrow(self) -> Column {
        Column { class: "least", ..self }
    }

    /// Hidden on phones.
    #[must_use]
    pub fn secondary(self) -> Column {
        let class = if self.class == "num" { "num p2" } else { "p2" };
        Column { class, ..self }
    }

    /// Hidden in narrow windows too.
    #[must_use]
    pub fn tertiary(self) -> Column {
        let class = if self.class == "num" { "num p3" } else { "p3" };
        Column { class, ..self }
    }

    #[must_use]
    pub fn untitled(self) -> Column {
        Column { hidden: true, ..self }
    }

    #[must_use]
    pub fn sorted(self) -> Column {
        Column { order: "ascending", ..self }
    }

    #[must_use]
    pub fn sort_link(self, url: String) -> Column {
        Column { sort_url: Some(url), ..self }
    }

    /// A click sorts by `key`, and a second one reverses the order. `default` is the list's order without `sort`.
    #[must_use]
    pub fn sortable(self, query: &ListQuery, key: &str, default: &str) -> Column {
        let reversed = format!("-{key}");
        let (order, next) = match Some(query.get("sort")).filter(|sort| !sort.is_empty()).unwrap_or(default) {
            sort if sort == key => ("ascending", reversed.as_str()),
            sort if sort == reversed => ("descending", key),
            _ => ("", key),
        };
        Column { order, ..self }.sort_link(query.url(&[("sort", next)]))
    }

    pub(super) fn select_page(title: String) -> Column {
        Column { selects_page: true, ..Column::new(title) }
    }

    fn sort_icon(&self) -> Icon {
        Icon(if self.order.is_empty() { "sort" } else { "up" })
    }
}

/// A cell. `sub` replaces hidden columns on narrow screens.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    line: Line,
    sub: Line,
    summary: String,
    folded_lines: Vec<Line>,
}

impl<T: Into<Line>> From<T> for Cell {
    fn from(line: T) -> Cell {
        Cell { line: line.into(), ..Cell::default() }
    }
}

impl Cell {
    #[must_use]
    pub fn sub(self, sub: impl Into<Line>) -> Cell {
        Cell { sub: sub.into(), ..self }
    }

    /// Adds lines behind a summary that opens, if there are any. Not for the column that names the rows.
    #[must_use]
    pub fn folded(self, summary: String, lines: Vec<Line>) -> Cell {
        Cell { summary, folded_lines: lines, ..self }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Row {
    cells: Vec<Cell>,
    /// `on`: the selected row. `day`: the heading of the rows that follow.
    class: &'static str,
}

impl From<Vec<Cell>> for Row {
    fn from(cells: Vec<Cell>) -> Row {
        Row { cells, class: "" }
    }
}

impl Row {
    #[must_use]
    pub fn class(self, class: &'static str) -> Row {
        Row { class, ..self }
    }
}

#[derive(Clone, Debug, Default, Template)]
#[template(path = "table.html")]
pub struct Table {
    /// What the table shows, for screen readers.
    caption: String,
    columns: Vec<Column>,
    rows: Vec<Row>,
    total: Option<Row>,
    class: &'static str,
    /// Whether only screen readers get the column titles.
    headless: bool,
}

impl Table {
    pub fn new(caption: String, columns: Vec<Column>) -> Table {
        Table { caption, columns, class: "pad", ..Table::default() }
    }

    /// Adds a first column.
    pub(super) fn prepend(&mut self, column: Column, cells: impl Iterator<Item = Inline>) {
        self.columns.insert(0, column);
        for (row, cell) in self.rows.iter_mut().zip(cells) {
            row.cells.insert(0, cell.into());
        }
    }

    pub fn push(&mut self, row: impl Into<Row>) {
        self.rows.push(row.into());
    }

    #[must_use]
    pub fn with_rows(mut self, rows: impl IntoIterator<Item = impl Into<Row>>) -> Table {
        self.rows.extend(rows.into_iter().map(Into::into));
        self
    }

    /// On a phone, the last cell of a row goes below the others. For a table whose last column has long texts.
    #[must_use]
    pub fn stacked(self) -> Table {
        Table { class: "pad stacked", ..self }
    }

    #[must_use]
    pub fn total(self, row: impl Into<Row>) -> Table {
        Table { total: Some(row.into()), ..self }
    }

    #[must_use]
    pub fn headless(self) -> Table {
        Table { headless: true, ..self }
    }

    /// For tables that compare old and new values.
    #[must_use]
    pub fn diff_style(self) -> Table {
        Table { class: "pad diff even", ..self }
    }

    /// For tables inside other content, without margins.
    #[must_use]
    pub fn compact(self) -> Table {
        Table { class: "diff", ..self }
    }

    /// This table, or a text in place of an empty one.
    pub fn or_text(self, text: impl Into<Line>) -> Section {
        if self.is_empty() { Section::from(text.into()) } else { self.into() }
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}
