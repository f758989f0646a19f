//! Reads a list of names that a user has typed, pasted or uploaded. A list can also name bystanders, such as victims,
//! successors and name servers. So it is refused unless it is clear which names are meant, and the rest gets a notice.

use crate::cases::{defang, host_of, hosts_file_names, is_comment, words_of};
use decoding::Encoding;
use registry::types::url::refang;
use spreadsheet::{
    ColumnSpec, CsvRecord, Grid, NoticeEffect, ROW_BYTES_MAX, TableLayout, TableNotice,
    UPLOADED_WORKBOOK_BYTES_MAX, is_formula_error, same_word,
};
use std::{collections::BTreeSet, net::IpAddr};

/// How many rows a list can have in a form about domains, and elsewhere.
const PASTED_ROWS_MAX: usize = 10_000;
const FILE_ROWS_MAX: usize = 5_000_000;
/// How many ignored columns a notice names.
const COLUMNS_SHOWN_MAX: usize = 20;

/// The titles of the column with reported names.
const REPORTED_TITLES: &[&str] = &["domain", "domains", "domain name", "domain names", "url", "urls", "fqdn"];
/// These can also stand above a hosting company or a person.
const VAGUE_REPORTED_TITLES: &[&str] = &["host", "hostname", "name"];
/// The same for all other lists.
const TITLES: &[&str] =
    &["domain", "domains", "domain name", "domain names", "fqdn", "name", "names", "label", "labels", "sld"];
const VAGUE_TITLES: &[&str] = &["host", "hostname", "url", "urls"];
/// Parts of the headings under which bystanders are listed.
const BYSTANDERS: [&str; 7] = ["server", "victim", "target", "whitelist", "allowlist", "exclu", "except"];
/// What stands beside the name of a bystander.
const BYSTANDER_MARKS: &[&str] =
    &["victim", "name server", "legitimate", "benign", "false positive", "do not suspend"];

/// What the entries of a list are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListKind {
    /// Domains, hosts and URLs that somebody has reported.
    Reported,
    /// Domains to act on.
    Domains,
    /// Domains to register, or their labels alone.
    Candidates,
    /// Labels or whole names in a file. Each label needs its own line, because in `nic,blocked` only the first is one.
    Labels,
}

impl ListKind {
    /// Whether a word without a dot is an entry, so that it can't be taken for a heading.
    fn has_labels(self) -> bool {
        matches!(self, ListKind::Candidates | ListKind::Labels)
    }

    /// The titles of the column with the names, and those that count only if no other column has names.
    fn titles(self) -> [&'static [&'static str]; 2] {
        if self == ListKind::Reported {
            [REPORTED_TITLES, VAGUE_REPORTED_TITLES]
        } else {
            [TITLES, VAGUE_TITLES]
        }
    }

    fn rows_max(self) -> usize {
        match self {
            ListKind::Domains | ListKind::Candidates => PASTED_ROWS_MAX,
            ListKind::Reported | ListKind::Labels => FILE_ROWS_MAX,
        }
    }

    /// The names of a text that is one line of several names and nothing else. Tabs are those of a table's row.
    fn enumeration(self, text: &str) -> Option<Vec<&str>> {
        let line = decoding::without_bom(text).trim();
        if line.contains(['\n', '\r', '\t']) || is_comment(line) {
            return None;
        }
        let all = Vec::from_iter(words_of(line).take(self.rows_max() + 1));
        let are_names = match self {
            ListKind::Reported => all.iter().all(|word| is_host(word)) && are_alike(&all),
            ListKind::Labels => all.iter().all(|word| is_host(word)),
            // A misspelled name is kept, so that the user learns of it.
            ListKind::Domains => all.iter().all(|word| word.contains('.')),
            ListKind::Candidates => all.iter().all(|word| word.contains(char::is_alphanumeric)),
        };
        (are_names && (2..=self.rows_max()).contains(&all.len())).then_some(all)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NameListError {
    #[error(transparent)]
    Table(#[from] spreadsheet::Error),
    #[error(
        "line {0}: it is unclear which column has the names that you mean; give only that one the title \"domain\", or \
         put each name on a line of its own"
    )]
    UnclearColumn(u64),
    #[error(
        "line {0}: this heading may begin a list of other names; remove it, or the names that you don't mean"
    )]
    Heading(u64),
    #[error("line {0}: this name is marked as that of a bystander; remove the line, or the mark")]
    Bystander(u64),
    #[error("there is no single column {0:?}; give its title, or its number from 1")]
    NoColumn(String),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NameList {
    /// Names and URLs, each once. An entry without a name is kept as it is, so that the user learns of it.
    pub names: Vec<String>,
    /// What was skipped, ignored or assumed.
    pub notices: Vec<TableNotice>,
}

fn is_host(word: &str) -> bool {
    host_of(word).is_some()
}

fn is_one_word(row: &CsvRecord) -> bool {
    row.filled().flat_map(words_of).nth(1).is_none()
}

fn has_host(row: &CsvRecord) -> bool {
    row.filled().flat_map(words_of).any(is_host)
}

/// Whether a row has a name, a URL, an address or a hash. It is then no header, even if its type is "url".
fn has_indicator(row: &CsvRecord) -> bool {
    let is_hash = |text: &str| text.len() >= 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_address =
        |text: &str| text.split([':', '/']).chain([text]).any(|part| part.parse::<IpAddr>().is_ok());
    has_host(row)
        || row.filled().map(refang).any(|cell| cell.contains("://") || is_hash(&cell) || is_address(&cell))
}

fn speaks_of_bystanders(heading: &str) -> bool {
    let heading = heading.to_lowercase();
    BYSTANDERS.iter().any(|part| heading.contains(part))
}

fn is_any(titles: &[&str], cell: &str) -> bool {
    titles.iter().any(|title| same_word(title, cell))
}

/// The separator and the position of the names, if a line or a comment is a header of several columns.
pub(crate) fn name_column(line: &str) -> Option<(char, usize)> {
    ['\t', ';', ',', '|'].into_iter().find_map(|separator| {
        let cells = spreadsheet::split_line(line.trim_start_matches('#'), separator)?;
        let at = cells.iter().position(|cell| is_any(REPORTED_TITLES, cell))?;
        (cells.len() > 1 && !words_of(line).any(is_host)).then_some((separator, at))
    })
}

/// Comments become empty lines, so that errors have the right line. One that is the header stays.
fn without_comments(text: &str) -> String {
    let mut kept = String::new();
    for line in text.replace("\r\n", "\n").split(['\n', '\r']) {
        let line = line.trim_start_matches(['\u{feff}', ' ']);
        let unquoted = line.strip_prefix('"').unwrap_or(line);
        if !is_comment(unquoted) || is_formula_error(unquoted) || line == "\"" {
            kept += line.strip_prefix("||").filter(|rule| rule.contains('^')).unwrap_or(line);
        } else {
            let plain = line.strip_prefix("\"#");
            let plain = plain.map_or(line.trim_start_matches('#').to_owned(), |rest| format!("\"{rest}"));
            kept.extend(name_column(&plain).map(|_| plain.as_str()));
        }
        kept.push('\n');
    }
    kept
}

impl NameList {
    /// Reads a text file or a workbook.
    pub fn from_file(
        bytes: &[u8],
        encoding: Option<Encoding>,
        kind: ListKind,
        column: Option<&str>,
    ) -> Result<NameList, NameListError> {
        let [titles, _] = kind.titles();
        let mut layout =
            TableLayout::new([ColumnSpec::required("domain").aliases(titles)]).ignore_unknown_columns();
        if kind != ListKind::Labels {
            layout = layout.workbook_limit(UPLOADED_WORKBOOK_BYTES_MAX);
        }
        let (text, notices) = spreadsheet::to_text(bytes, &layout.encoding(encoding))?;
        let mut list = NameList::parse(&text, kind, column)?;
        list.notices.extend(notices);
        Ok(list)
    }

    /// `column` is the title or the number of the column with the names, if the user has chosen one.
    pub fn parse(text: &str, kind: ListKind, column: Option<&str>) -> Result<NameList, NameListError> {
        // This comes first, because every later step works on whole lines.
        let mut lines = text.lines().flat_map(|line| line.split('\r')).zip(1..);
        if let Some((_, number)) = lines.find(|(line, _)| line.len() > ROW_BYTES_MAX) {
            return Err(spreadsheet::Error::long_line(number).into());
        }

        let mut list = NameList::default();
        match kind.enumeration(text).filter(|_| column.is_none()) {
            Some(names) => list.names.extend(names.into_iter().map(str::to_owned)),
            None => list.read_rows(text, kind, column)?,
        }

        let mut seen = BTreeSet::new();
        list.names.retain(|name| seen.insert(name.clone()));
        Ok(list)
    }

    fn note(&mut self, line: u64, effect: NoticeEffect, subject: impl Into<String>) {
        self.notices.push(TableNotice::at(line, effect, subject));
    }

    fn read_rows(&mut self, text: &str, kind: ListKind, column: Option<&str>) -> Result<(), NameListError> {
        let is_title = |cell: &str| {
            kind.titles().iter().any(|titles| is_any(titles, cell))
                || column.is_some_and(|title| same_word(title, cell))
        };
        let rows =
            Grid::read(&without_comments(text), kind.rows_max(), |cell| is_title(cell) || is_host(cell))?
                .rows;
        if !kind.has_labels() {
            ensure_no_bystanders(text, &rows)?;
        }

        // Unlike in the tables of `TableReader`, a title such as "url" is also a usual value, so the other cells decide.
        let mut header = rows.iter().position(|row| row.filled().any(is_title) && !has_indicator(row));
        if let Some(at) = header.filter(|at| kind.has_labels() && is_one_word(&rows[*at])) {
            header = self.is_header_among_labels(&rows, at).then_some(at);
        }
        if header.is_some() || column.is_some() {
            self.read_table(&rows, header, kind, column)
        } else {
            self.read_lines(&rows, kind)
        }
    }

    /// A title of one word is a valid label, too. It can only be told apart above whole names.
    fn is_header_among_labels(&mut self, rows: &[CsvRecord], at: usize) -> bool {
        let below = &rows[at + 1..];
        let is_header =
            !below.is_empty() && below.iter().all(has_host) && !rows[..at].iter().any(is_one_word);

        let line = rows[at].line;
        let word = rows[at].cells.concat();
        if is_header {
            self.note(line, NoticeEffect::Skipped, format!("the header {word:?}"));
        } else if at == 0 && !below.is_empty() {
            let message = format!("{word:?} is taken as a name. If it is a header, put # before it");
            self.note(line, NoticeEffect::Assumed, message);
        }
        is_header
    }

    fn read_table(
        &mut self,
        rows: &[CsvRecord],
        header: Option<usize>,
        kind: ListKind,
        column: Option<&str>,
    ) -> Result<(), NameListError> {
        let (titles, rest) = rows.split_at(header.unwrap_or(0));
        let Some(first) = rest.first() else { return Ok(()) };
        let data = &rest[usize::from(header.is_some())..];
        let are_labels = kind.has_labels() && titles.iter().filter(|row| is_one_word(row)).count() > 1;
        if are_labels || titles.iter().any(|row| row.filled().next().is_some_and(is_host)) {
            return Err(NameListError::Heading(first.line));
        }
        // Full rows with names above it are data, and what looked like the header is too.
        let width = first.filled().count();
        if titles.iter().any(|row| row.filled().count() >= width && row.filled().any(is_host)) {
            return Err(NameListError::UnclearColumn(first.line));
        }
        if let Some(title) = titles.first() {
            self.note(title.line, NoticeEffect::Skipped, "the lines above the header");
        }

        let at = match column {
            Some(column) => {
                first.position_of(column).ok_or_else(|| NameListError::NoColumn(column.into()))?
            }
            None => choose_column(first, data, kind).ok_or(NameListError::UnclearColumn(first.line))?,
        };
        self.note_other_columns(rest, header.is_some(), at);
        if !kind.has_labels() {
            ensure_one_list(data, first)?;
        }

        for row in data.iter().filter(|row| header.is_none() || row.cells != first.cells) {
            // A separator without quotes moves the later cells, so the column may have another one's value.
            let mut beyond = row.cells.iter().skip(first.cells.len());
            if beyond.any(|cell| is_host(cell) || at > 0 && !cell.is_empty()) {
                return Err(NameListError::UnclearColumn(row.line));
            }
            let cell = row.cell(at);
            match hosts_in(cell) {
                hosts if hosts.len() > 1 && !(are_alike(&hosts) && hosts.len() == words_of(cell).count()) => {
                    return Err(NameListError::UnclearColumn(row.line));
                }
                hosts if !hosts.is_empty() => self.names.extend(hosts.into_iter().map(str::to_owned)),
                _ if cell.is_empty() => self.skip(row),
                _ => self.names.push(cell.to_owned()),
            }
        }
        Ok(())
    }

    /// `rows` begin with the header, if there is one. `used` is the position of the names.
    fn note_other_columns(&mut self, rows: &[CsvRecord], has_header: bool, used: usize) {
        let mut others = BTreeSet::new();
        for row in rows {
            others.extend((0..row.cells.len()).filter(|at| *at != used && !row.cell(*at).is_empty()));
        }
        let Some(first) = rows.first().filter(|_| !others.is_empty()) else { return };

        let name = |at: &usize| match first.cell(*at) {
            title if has_header && !title.is_empty() => {
                format!("{:?}", String::from_iter(title.chars().take(60)))
            }
            _ => (at + 1).to_string(),
        };
        let names = Vec::from_iter(others.iter().take(COLUMNS_SHOWN_MAX).map(name)).join(", ");
        let noun = if others.len() == 1 { "column" } else { "columns" };
        let more = if others.len() > COLUMNS_SHOWN_MAX { " and more" } else { "" };
        self.note(first.line, NoticeEffect::Ignored, format!("the {noun} {names}{more}"));
    }

    fn skip(&mut self, row: &CsvRecord) {
        let text: String = Vec::from_iter(row.filled()).join(" ").chars().take(60).collect();
        self.note(
            row.line,
            NoticeEffect::Skipped,
            format!("{:?}, which has no name in that column", defang(&text)),
        );
    }

    /// Without a header, several names on a line may be the columns of a table.
    fn read_lines(&mut self, rows: &[CsvRecord], kind: ListKind) -> Result<(), NameListError> {
        if let Some(row) = rows.iter().find(|row| kind == ListKind::Labels && row.filled().count() > 1) {
            let cells = row.filled().count();
            let message = format!(
                "the row has {cells} cells: name the columns in a header, or give each name its own line"
            );
            return Err(spreadsheet::Error::in_row(row.line, message).into());
        }
        if let [first, second, ..] = rows
            && !has_host(first)
            && first.filled().count().min(second.filled().count()) > 1
        {
            return Err(NameListError::UnclearColumn(first.line));
        }
        if !kind.has_labels() {
            ensure_one_list(rows, &CsvRecord::default())?;
        }

        let mut position = None;
        let mut first_with_more = None;
        for row in rows {
            let line = Vec::from_iter(row.filled()).join(" ");
            if let Some(names) = hosts_file_names(&line) {
                self.names.extend(names.map(str::to_owned));
                continue;
            }
            let Some(at) = row.cells.iter().position(|cell| !hosts_in(cell).is_empty()) else {
                if kind == ListKind::Candidates && !is_one_word(row) {
                    return Err(NameListError::UnclearColumn(row.line));
                }
                self.names.push(line);
                continue;
            };

            let hosts: Vec<_> = row.filled().flat_map(hosts_in).collect();
            if hosts.len() > 1 || *position.get_or_insert(at) != at {
                return Err(NameListError::UnclearColumn(row.line));
            }
            self.names.extend(hosts.into_iter().map(str::to_owned));
            first_with_more = first_with_more.or((!is_one_word(row)).then_some(row.line));
        }

        if let Some(line) = first_with_more {
            self.note(line, NoticeEffect::Ignored, "what stands beside the names");
        }
        Ok(())
    }
}

/// The names in a cell that begins with one, after any numbering. A sentence that mentions a name doesn't report it.
fn hosts_in(cell: &str) -> Vec<&str> {
    let all = words_of(cell).take_while(|word| !word.starts_with('#'));
    let all: Vec<_> = all.skip_while(|word| !word.contains(char::is_alphabetic)).collect();
    match all.first() {
        // The path of a URL can have separators, and other names.
        Some(first)
            if is_host(cell)
                && first.contains('/')
                && !cell.contains(char::is_whitespace)
                && cell.matches("://").count() < 2 =>
        {
            vec![*first]
        }
        Some(first) if is_host(first) => all.into_iter().filter(|word| is_host(word)).collect(),
        _ => Vec::new(),
    }
}

/// Whether all are URLs, or all are names of the same depth. A domain and its name server are not alike.
fn are_alike(hosts: &[&str]) -> bool {
    let depth = |word: &str| host_of(word).filter(|_| !word.contains('/')).map(|host| host.labels().count());
    hosts.windows(2).all(|pair| depth(pair[0]) == depth(pair[1]))
}

/// The column whose title says so. If there are several, such as a domain and its URL, they must agree.
fn choose_column(header: &CsvRecord, data: &[CsvRecord], kind: ListKind) -> Option<usize> {
    let all = 0..header.cells.len();
    let titled =
        |titles: &[&str]| BTreeSet::from_iter(all.clone().filter(|at| is_any(titles, header.cell(*at))));

    let [titles, vague_titles] = kind.titles();
    let mut candidates = titled(titles);
    let mut rivals = candidates.clone();
    if candidates.is_empty() {
        candidates = titled(vague_titles);
        rivals = all.clone().collect();
    }
    // Any word can be a label, so the values can't tell.
    if kind.has_labels() && candidates.len() > 1 {
        return header.position_of("label");
    }

    let first_with_names = |row: &CsvRecord| {
        candidates.range(..row.cells.len()).copied().find(|at| !hosts_in(row.cell(*at)).is_empty())
    };
    let chosen = data.iter().filter_map(first_with_names).min().or(candidates.first().copied())?;
    rivals.remove(&chosen);

    let agrees = |row: &CsvRecord| {
        let name = |at: usize| host_of(row.cell(at)).map(|host| format!(".{}", host.as_str()));
        let one = name(chosen);
        let mut others = rivals.range(..row.cells.len()).filter_map(|at| name(*at));
        others.all(|other| one.as_ref().is_some_and(|one| one.ends_with(&other) || other.ends_with(one)))
    };
    data.iter().all(agrees).then_some(chosen)
}

/// Refuses a heading with names below it, if it begins a second list or speaks of bystanders.
fn ensure_one_list(rows: &[CsvRecord], header: &CsvRecord) -> Result<(), NameListError> {
    let first = rows.iter().position(has_host).unwrap_or_default();
    let last = rows.iter().rposition(has_host).unwrap_or_default();
    for (at, row) in
        rows[..last].iter().enumerate().filter(|(_, row)| row.cells != header.cells && !has_indicator(row))
    {
        let text = row.cells.concat();
        let is_apart = at > first && (rows[at - 1].line + 1 < row.line || text.ends_with(':'));
        let is_header = row.filled().any(|cell| is_any(REPORTED_TITLES, cell));
        if is_apart && text.starts_with(char::is_alphabetic) || is_header || speaks_of_bystanders(&text) {
            return Err(NameListError::Heading(row.line));
        }
    }
    Ok(())
}

/// Refuses a name that is marked as a bystander's, on its line or by a comment that begins a part of the list.
fn ensure_no_bystanders(text: &str, rows: &[CsvRecord]) -> Result<(), NameListError> {
    let named = Vec::from_iter(rows.iter().filter(|row| has_host(row)));
    let is_mark = |cell: &str| cell.split(['(', ')', '#']).any(|part| is_any(BYSTANDER_MARKS, part.trim()));
    if let Some(row) = named.iter().find(|row| row.filled().any(is_mark)) {
        return Err(NameListError::Bystander(row.line));
    }

    let [first, .., last] = named[..] else { return Ok(()) };
    for (line, number) in text.replace("\r\n", "\n").split(['\n', '\r']).map(str::trim).zip(1..last.line) {
        if number > first.line
            && is_comment(line)
            && speaks_of_bystanders(line)
            && !words_of(line).any(is_host)
        {
            return Err(NameListError::Heading(number));
        }
    }
    Ok(())
}
