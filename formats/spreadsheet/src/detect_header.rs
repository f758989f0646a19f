//! Finds the separator and the header in the first lines of a table.

use crate::{
    Error, NoticeEffect, TableLayout, TableNotice,
    error::{listed, quoted},
    expected_columns::{ESCAPED, is_comment},
    line_reader::{Line, Lines},
    same_word,
    split_csv_cells::{is_padding, split_line, trim},
};
use std::cmp::Reverse;

pub(crate) const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];
/// How many lines with content are searched for the header.
pub(crate) const SAMPLE_LINES: usize = 50;
/// A line with more cells is not taken for a header.
pub(crate) const COLUMNS_MAX: usize = 1000;

/// What the cells at one position of the rows are.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum ColumnSlot {
    /// The index of a column of the layout.
    Column(usize),
    Escaped,
    Ignored,
    Unnamed,
}

/// How the rows of a file are to be read.
pub(crate) struct RowFormat {
    pub separator: char,
    /// Up to the last column with a name.
    pub slots: Vec<ColumnSlot>,
    /// All cells of the header, if there is one.
    pub header: Option<Vec<String>>,
    /// The line of the header, or 0.
    pub line: u64,
}

/// A line that may be the header.
struct Candidate {
    /// Its index in the sample.
    index: usize,
    separator: char,
    cells: Vec<String>,
    matches: Vec<Option<usize>>,
}

/// Consumes the lines up to and including the header. An error means that the header is missing or doesn't fit the layout.
pub(crate) fn find(
    lines: &mut Lines<'_>,
    layout: &TableLayout,
    notices: &mut Vec<TableNotice>,
) -> Result<RowFormat, Error> {
    let mut separators = if lines.is_sheet { vec![','] } else { SEPARATORS.to_vec() };
    let has_content = |text: &str| {
        text.contains(|c| !is_padding(c) && c != '"' && !SEPARATORS.contains(&c))
            && !(layout.has_comments && is_comment(text.trim_start_matches('"')))
    };
    let mut sample = lines.peek(SAMPLE_LINES, has_content)?;

    let mut consumed = 0;
    if let Some(separator) = sample.first().and_then(|line| declared(&line.text)) {
        (separators, consumed) = (vec![separator], sample.remove(0).number);
    }

    let format = match best(&sample, &separators, layout) {
        Some(header) => {
            consumed = sample[header.index].number;
            skip_titles(&sample[..header.index], consumed, &header, layout, notices)?;
            with_header(header, consumed, layout, notices)?
        }
        None if layout.is_header_optional || sample.is_empty() => {
            without_header(&sample, &separators, layout)
        }
        None => {
            let is_too_wide = |line: &Line| {
                let mut splits = separators.iter().filter_map(|separator| split_line(&line.text, *separator));
                splits.any(|cells| cells.len() > COLUMNS_MAX)
            };
            if let Some(line) = sample.iter().find(|line| is_too_wide(line)) {
                let message = format!("the table has more than {COLUMNS_MAX} columns: remove some");
                return Err(Error::fatal(line.number, message));
            }

            let needed = layout.columns.iter().filter(|column| column.is_required || layout.required() == 0);
            let needed = listed(needed.map(|column| column.name).collect::<Vec<_>>().into_iter());
            let message =
                format!("the header is missing: begin the file with a row of column names, such as {needed}");
            return Err(Error::fatal(sample[0].number, message));
        }
    };

    lines.skip_through(consumed);
    Ok(format)
}

/// The separator in Excel's line `sep=;`.
pub(crate) fn declared(line: &str) -> Option<char> {
    let line = line.trim_start_matches('"');
    let mut rest =
        line.get(..4).filter(|start| start.eq_ignore_ascii_case("sep=")).map(|_| line[4..].chars())?;
    let separator = rest.next().filter(|c| *c != '"')?;
    rest.all(|c| is_padding(c) || c == '"' || SEPARATORS.contains(&c)).then_some(separator)
}

fn filled(cells: &[String]) -> usize {
    cells.iter().filter(|cell| !trim(cell).is_empty()).count()
}

/// The first of the lines that name the most columns.
fn best(sample: &[&Line], separators: &[char], layout: &TableLayout) -> Option<Candidate> {
    let candidate = |index: usize, separator: char| {
        let mut cells = split_line(&sample[index].text, separator)?;
        if cells.iter().skip(COLUMNS_MAX).any(|cell| !cell.is_empty()) {
            return None;
        }
        cells.iter_mut().for_each(|cell| *cell = trim(cell).to_owned());
        let matches = layout.matches(&cells[..cells.len().min(COLUMNS_MAX)]);
        Some(Candidate { index, separator, cells, matches }).filter(|found| found.is_header(layout))
    };
    let mut best: Option<Candidate> = None;
    for index in 0..sample.len() {
        // nothing below a complete header of two columns or more can be a better one
        if best.as_ref().is_some_and(|best| best.known() >= 2 && best.missing(layout).is_empty()) {
            break;
        }
        let here = separators.iter().filter_map(|separator| candidate(index, *separator));
        best = best.into_iter().chain(here).min_by_key(|found| Reverse(found.known()));
    }
    best
}

impl Candidate {
    /// How many columns it names. The column of our own exports counts, too.
    fn known(&self) -> usize {
        let mut columns: Vec<_> = self.matches.iter().flatten().collect();
        columns.sort_unstable();
        columns.dedup();
        columns.len() + usize::from(!columns.is_empty() && self.cells.iter().any(|cell| cell == ESCAPED))
    }

    fn missing(&self, layout: &TableLayout) -> Vec<&'static str> {
        let absent =
            layout.columns.iter().enumerate().filter(|(index, _)| !self.matches.contains(&Some(*index)));
        absent.filter(|(_, column)| column.is_required).map(|(_, column)| column.name).collect()
    }

    /// Where the header is optional, a row of data can contain a column's name: "label" is a label, too.
    fn is_header(&self, layout: &TableLayout) -> bool {
        let known = self.known();
        if !layout.is_header_optional || known == 0 {
            return known > 0;
        }
        if self.missing(layout).is_empty() {
            return filled(&self.cells) >= 2 || self.cells.iter().any(|cell| cell.contains([' ', '_']));
        }
        known >= 3 || known == 2 && self.index == 0 && self.matches.iter().take(2).all(Option::is_some)
    }
}

/// Reports the lines above the header. An error means that one of them looks like data.
fn skip_titles(
    titles: &[&Line],
    header_line: u64,
    header: &Candidate,
    layout: &TableLayout,
    notices: &mut Vec<TableNotice>,
) -> Result<(), Error> {
    let (Some(first), Some(last)) = (titles.first(), titles.last()) else { return Ok(()) };

    // details of an export come as a key and a value, with an empty line below them
    let min = match (layout.is_header_optional, last.number + 1 == header_line) {
        (true, true) => layout.required().max(2),
        (true, false) => layout.required().max(3),
        (false, _) => filled(&header.cells).max(3),
    };
    let is_data = |text: &str| split_line(text, header.separator).is_some_and(|cells| filled(&cells) >= min);
    if let Some(line) = titles.iter().find(|line| is_data(&line.text)) {
        let message =
            format!("this row stands above the header in line {header_line}: move it below, or remove it");
        return Err(Error::fatal(line.number, message));
    }

    let count = if titles.len() == 1 { "1 line".to_owned() } else { format!("{} lines", titles.len()) };
    let text = quoted(first.text.trim_matches(|c| c == header.separator || c == '"'));
    notices.push(TableNotice::at(
        first.number,
        NoticeEffect::Skipped,
        format!("{count} above the header, beginning with {text}"),
    ));
    Ok(())
}

fn with_header(
    header: Candidate,
    line: u64,
    layout: &TableLayout,
    notices: &mut Vec<TableNotice>,
) -> Result<RowFormat, Error> {
    let mut slots = Vec::new();
    let mut unknown = Vec::new();
    for (cell, found) in header.cells.iter().zip(&header.matches) {
        let slot = match found {
            Some(index) => ColumnSlot::Column(*index),
            None if cell.is_empty() => ColumnSlot::Unnamed,
            None if same_word(cell, ESCAPED) && !slots.contains(&ColumnSlot::Escaped) => ColumnSlot::Escaped,
            None => ColumnSlot::Ignored,
        };
        if let Some(index) = found
            && let Some(earlier) = slots.iter().position(|other| *other == slot)
        {
            let both = [header.cells[earlier].as_str(), cell];
            let name = layout.columns[*index].name;
            let message = format!("two columns mean {name:?} ({}): remove one", listed(both.into_iter()));
            return Err(Error::fatal(line, message));
        }
        unknown.extend((slot == ColumnSlot::Ignored).then_some(cell.as_str()));
        slots.push(slot);
    }

    // Refused columns come first, so that they get their own reason and are never just ignored as unknown.
    for (names, reason) in &layout.refused {
        if let Some(cell) = unknown.iter().find(|cell| names.iter().any(|name| same_word(name, cell))) {
            return Err(Error::fatal(line, format!("the column {} {reason}", quoted(cell))));
        }
    }

    // Trailing separators in the header must not raise the number of cells that a row needs.
    while slots.pop_if(|slot| *slot == ColumnSlot::Unnamed).is_some() {}
    let missing = header.missing(layout);
    let names = listed(unknown.iter().copied());
    let columns = |count: usize| if count == 1 { "column" } else { "columns" };
    if !unknown.is_empty() && !layout.ignores_unknown {
        let known = layout.columns.iter().map(|column| column.name).collect::<Vec<_>>().join(", ");
        let message = format!("unknown {} {names}: the columns are {known}", columns(unknown.len()));
        return Err(Error::fatal(line, message));
    }
    if !missing.is_empty() {
        let remedy =
            if unknown.is_empty() { String::new() } else { format!(", or rename {names} if that is meant") };
        let noun = columns(missing.len());
        let missing = listed(missing.into_iter());
        return Err(Error::fatal(line, format!("the header lacks the {noun} {missing}: add it{remedy}")));
    }

    if !unknown.is_empty() {
        notices.push(TableNotice::at(
            line,
            NoticeEffect::Ignored,
            format!("the {} {names}", columns(unknown.len())),
        ));
    }

    Ok(RowFormat { separator: header.separator, slots, header: Some(header.cells), line })
}

/// The first cell of a row is a name without separators in it. So the separator is the one that most often ends that cell.
fn without_header(sample: &[&Line], separators: &[char], layout: &TableLayout) -> RowFormat {
    let first_separator = |line: &&Line| {
        let text = line.text.trim_start_matches(is_padding);
        let after_quotes = text.strip_prefix('"').and_then(|text| text.split_once('"'));
        after_quotes.map_or(text, |(_, rest)| rest).chars().find(|c| separators.contains(c))
    };
    let votes: Vec<char> = sample.iter().filter_map(first_separator).collect();
    let count = |separator: &char| votes.iter().filter(|vote| *vote == separator).count();
    let separator =
        separators.iter().copied().min_by_key(|separator| Reverse(count(separator))).unwrap_or(',');
    let rows = sample.iter().filter_map(|line| split_line(&line.text, separator));
    let margin = rows.filter_map(|cells| cells.iter().position(|cell| !trim(cell).is_empty())).min();
    let mut slots = vec![ColumnSlot::Unnamed; margin.unwrap_or(0).min(COLUMNS_MAX)];
    slots.extend((0..layout.columns.len()).map(ColumnSlot::Column));
    RowFormat { separator, slots, header: None, line: 0 }
}
