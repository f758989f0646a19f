//! Tables. Narrow screens hide less important columns. Their content can appear as a second line in the first cell.

use super::Line;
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
    sorted: bool,
}

impl Column {
    pub fn new(title: String) -> Column {
        Column { title, class: "", is_row_header: false, hidden: false, sorted: false }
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
        Column { sorted: true, ..self }
    }
}

/// A cell. `sub` replaces hidden columns on narrow screens.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    line: Line,
    sub: Line,
}

impl<T: Into<Line>> From<T> for Cell {
    fn from(line: T) -> Cell {
        Cell { line: line.into(), sub: Line::default() }
    }
}

impl Cell {
    #[must_use]
    pub fn sub(self, sub: impl Into<Line>) -> Cell {
        Cell { sub: sub.into(), ..self }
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

    pub fn push(&mut self, row: impl Into<Row>) {
        self.rows.push(row.into());
    }

    #[must_use]
    pub fn with_rows(mut self, rows: impl IntoIterator<Item = impl Into<Row>>) -> Table {
        self.rows.extend(rows.into_iter().map(Into::into));
        self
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

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}
