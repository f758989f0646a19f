//! What all lists share: `--limit`, `--cursor`, `--columns` and `--format`, and the note that a list is cut.
//!
//! A command holds [`ListArgs`]. [`ListOptions::show`] prints a reply that has all items. For anything else, get a
//! [`List`] from [`ListOptions::cut`] or [`ListOptions::fetch`].

use super::{
    IS_JSON,
    columns::{KeyValues, table},
    result::{CliError, CommandOutput},
};
use admin::CallError;
use clap::{Args, ValueEnum};
use config::command_hint::quote;
use operations::{ApiError, api_error::ApiErrorKind};
use registry::types::idn::both_forms;
use serde::Serialize;
use serde_json::{Value, json};
use spreadsheet::CsvCell;
use std::sync::atomic::Ordering;

/// How a table shows that there is no value.
const ABSENT: &str = "-";

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ListFormat {
    Table,
    Csv,
    Jsonl,
}

#[derive(Debug, Default, Args)]
#[group(skip)]
pub struct ListOptions {
    /// How many to list at most
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub limit: Option<u32>,
    /// Continue a list that was cut; its end names the cursor
    #[arg(long, value_name = "CURSOR")]
    pub cursor: Option<String>,
    /// Only these columns, by their headings, with commas between them
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    pub columns: Vec<String>,
    /// A table, CSV, or one JSON object for each row
    #[arg(long, value_name = "FORMAT")]
    pub format: Option<ListFormat>,
    /// For `show`: the key of the item that is shown instead of the list.
    #[arg(skip)]
    pub only: Option<String>,
}

// The arguments of a `list` command. A doc comment would become the command's help.
#[derive(Debug, Args)]
#[group(skip)]
pub struct ListArgs<R: Args> {
    #[command(flatten)]
    pub request: R,
    #[command(flatten)]
    pub options: ListOptions,
}

// The arguments of a `show` command that takes its item from a list.
#[derive(Debug, Args)]
#[group(skip)]
pub struct ShowArgs<R: Args> {
    #[command(flatten)]
    request: R,
    /// Which one, as `list` names it
    #[arg(value_name = "ID")]
    item: String,
}

impl<R: Args> From<ShowArgs<R>> for ListArgs<R> {
    fn from(show: ShowArgs<R>) -> ListArgs<R> {
        ListArgs { request: show.request, options: ListOptions::only(show.item) }
    }
}

/// The items of one reply, and where the node's next page begins.
pub type Page<T> = (Vec<T>, Option<String>);

/// The page of a node that sends up to `page_max` items, and continues after an item's `key`.
pub fn page_by_key<T>(mut items: Vec<T>, wanted: usize, page_max: usize, key: fn(&T) -> String) -> Page<T> {
    let has_more = items.len() > wanted || items.len() >= page_max;
    items.truncate(wanted);
    let next = items.last().filter(|_| has_more).map(key);
    (items, next)
}

/// A cursor is the node's own, or `SKIP:START` for a place inside the page that begins at `START`.
fn decode_cursor(cursor: &str) -> (usize, Option<String>) {
    match cursor.split_once(':').and_then(|(skip, start)| Some((skip.parse::<usize>().ok()?, start))) {
        Some((skip, "")) => (skip, None),
        Some((skip, start)) => (skip, Some(start.to_owned())),
        None => (0, Some(cursor.to_owned())),
    }
}

fn encode_cursor(skip: usize, start: &str) -> String {
    let is_plain = skip == 0 && !start.starts_with('-') && decode_cursor(start).1.as_deref() == Some(start);
    if is_plain { start.to_owned() } else { format!("{skip}:{start}") }
}

/// The number in a cursor.
pub fn parse_cursor<N: std::str::FromStr>(cursor: &str) -> Result<N, CliError> {
    cursor.parse().map_err(|_| {
        CliError::Usage(format!("--cursor {cursor} is not of this list: use the one that its end names"))
    })
}

impl ListOptions {
    pub fn only(item: String) -> ListOptions {
        ListOptions { only: Some(item), limit: Some(u32::MAX), ..ListOptions::default() }
    }

    /// Whether none of the options is given.
    pub fn is_default(&self) -> bool {
        self.limit.is_none() && self.cursor.is_none() && self.columns.is_empty() && self.format.is_none()
    }

    /// Whether the output is a table, which people read.
    pub fn is_table(&self) -> bool {
        self.only.is_none() && self.format.is_none_or(|format| format == ListFormat::Table)
    }

    /// For a list whose default is CSV.
    pub fn or_csv(self) -> ListOptions {
        let default = (!IS_JSON.load(Ordering::Relaxed)).then_some(ListFormat::Csv);
        ListOptions { format: self.format.or(default), ..self }
    }

    /// The cell for a domain name. Only a table has the U-label beside the A-label.
    pub fn name(&self, name: &str) -> String {
        if self.is_table() { both_forms(name).into_owned() } else { name.to_owned() }
    }

    /// The output for a reply that is the whole list.
    pub fn show<T: Serialize, const N: usize>(
        &self,
        mut items: Vec<T>,
        heading: [&'static str; N],
        row: impl Fn(&T) -> [String; N],
    ) -> Result<CommandOutput, CliError> {
        self.cut(&mut items)?.rows(heading, &items, row).output(&items)
    }

    /// Drops the items of a whole list that are before the cursor or beyond the limit.
    pub fn cut<T>(&self, items: &mut Vec<T>) -> Result<List<'_>, CliError> {
        let skip: usize = self.cursor.as_deref().map_or(Ok(0), parse_cursor)?;
        let end = self.limit.map_or(usize::MAX, |limit| skip.saturating_add(limit as usize));
        let next = (items.len() > end).then(|| end.to_string());
        items.truncate(end);
        items.drain(..skip.min(items.len()));
        Ok(List::new(self, next))
    }

    /// The same for a node that sends only the first `max` items, and has no further pages.
    pub fn cut_capped<T>(&self, items: &mut Vec<T>, max: usize) -> Result<List<'_>, CliError> {
        let is_capped = items.len() >= max;
        let list = self.cut(items)?;
        Ok(list.partial(is_capped, &format!("There may be more: the node lists only the first {max}.")))
    }

    /// Requests pages until there are enough items, or no more. `request` gets where its page begins, and how many
    /// items are wanted; it may return more or fewer. `default_limit` applies without `--limit`.
    pub async fn fetch<T>(
        &self,
        default_limit: usize,
        mut request: impl AsyncFnMut(Option<String>, usize) -> Result<Page<T>, CliError>,
    ) -> Result<(Vec<T>, List<'_>), CliError> {
        let limit = self.limit.map_or(default_limit, |limit| limit as usize);
        let (mut skip, mut start) = self.cursor.as_deref().map_or((0, None), decode_cursor);
        let mut items = Vec::new();
        let next = loop {
            let wanted = skip.saturating_add(limit - items.len());
            let (page, next) = request(start.clone(), wanted).await?;
            let count = page.len();
            items.extend(page.into_iter().take(wanted).skip(skip));
            if count > wanted {
                break Some(encode_cursor(wanted, &start.unwrap_or_default()));
            }
            if next.is_none() || items.len() == limit {
                break next.map(|next| encode_cursor(0, &next));
            }
            skip = skip.saturating_sub(count);
            start = next;
        };
        Ok((items, List::new(self, next)))
    }
}

/// The part of a list that is printed.
#[must_use]
pub struct List<'o> {
    options: &'o ListOptions,
    /// The cursor for the rest, if the list is cut.
    pub next: Option<String>,
    heading: Vec<&'static str>,
    rows: Vec<Vec<String>>,
    /// The item that `show` asks for.
    found: Option<Value>,
    /// The column in which `show` looks for its item.
    key: usize,
    /// The sentence that says that the list is cut.
    more: String,
    /// Whether `--json` prints the reply alone, also for a list that is cut.
    is_json_quiet: bool,
    blocks: Option<String>,
    if_empty: Option<String>,
    above: String,
    below: String,
}

impl<'o> List<'o> {
    fn new(options: &'o ListOptions, next: Option<String>) -> List<'o> {
        List {
            options,
            more: next.iter().map(|next| format!("There are more: use --cursor {}\n", quote(next))).collect(),
            next,
            heading: Vec::new(),
            rows: Vec::new(),
            found: None,
            key: 0,
            is_json_quiet: false,
            blocks: None,
            if_empty: None,
            above: String::new(),
            below: String::new(),
        }
    }

    /// Makes `show` look in another column than the first. Call it before [`List::rows`].
    pub fn keyed_by(self, column: usize) -> List<'o> {
        List { key: column, ..self }
    }

    /// One row for each item.
    pub fn rows<T: Serialize, const N: usize>(
        self,
        heading: [&'static str; N],
        items: &[T],
        row: impl Fn(&T) -> [String; N],
    ) -> List<'o> {
        self.row_groups(heading, items, |item| vec![row(item)])
    }

    /// Several rows for each item. The limit counts items.
    pub fn row_groups<T: Serialize, const N: usize>(
        mut self,
        heading: [&'static str; N],
        items: &[T],
        rows_of: impl Fn(&T) -> Vec<[String; N]>,
    ) -> List<'o> {
        self.heading = heading.to_vec();
        for item in items {
            let rows: Vec<Vec<String>> = rows_of(item).into_iter().map(Vec::from).collect();
            if let Some(only) = &self.options.only {
                let is_wanted = rows.first().is_some_and(|row| row[self.key] == *only);
                if self.found.is_some() || !is_wanted {
                    continue;
                }
                self.found = serde_json::to_value(item).ok();
            }
            self.rows.extend(rows);
        }
        self
    }

    /// The sentence that stands for a table without rows.
    pub fn if_empty(self, sentence: &str) -> List<'o> {
        List { if_empty: Some(format!("{sentence}\n")), ..self }
    }

    /// A text that stands for the table, unless `--columns` or `--format` asks for that.
    pub fn blocks(self, text: String) -> List<'o> {
        let is_wanted = self.options.columns.is_empty() && self.options.format.is_none();
        List { blocks: is_wanted.then_some(text), ..self }
    }

    /// Says `sentence` at the end of a list that lacks items, and has no cursor for them.
    pub fn partial(mut self, is_partial: bool, sentence: &str) -> List<'o> {
        if is_partial && self.next.is_none() {
            self.more = format!("{sentence}\n");
            self.is_json_quiet = self.options.is_default();
        }
        self
    }

    /// Lines above and below a table. The other formats have only rows.
    pub fn between(self, above: &str, below: &str) -> List<'o> {
        List { above: above.to_owned(), below: below.to_owned(), ..self }
    }

    /// `reply` is what `--json` prints.
    pub fn output<R: Serialize>(mut self, reply: &R) -> Result<CommandOutput, CliError> {
        if let Some(only) = &self.options.only {
            return self.item(only);
        }
        let is_json = IS_JSON.load(Ordering::Relaxed);
        if is_json && (self.options.format.is_some() || !self.options.columns.is_empty()) {
            return Err(CliError::Usage(
                "--json prints every field: leave it out to use --format or --columns".into(),
            ));
        }

        self.select_columns()?;
        let mut output = match self.options.format.unwrap_or(ListFormat::Table) {
            ListFormat::Table => CommandOutput::new(reply, self.table())?,
            // These two exclude `--json`, so a long reply need not be encoded.
            ListFormat::Csv => CommandOutput::data(&(), self.csv())?,
            ListFormat::Jsonl => CommandOutput { text: self.json_lines(), ..CommandOutput::data(&(), "")? },
        };

        // Programs read standard output, so the cursor goes to standard error, unless the reply has it.
        if is_json {
            let is_in_reply = || serde_json::to_value(reply).is_ok_and(|reply| reply["next"].is_string());
            let is_noted = !self.more.is_empty() && !self.is_json_quiet && !is_in_reply();
            output.note = is_noted.then(|| json!({ "partial": true, "next": self.next }).to_string());
        } else if !self.more.is_empty() && !self.options.is_table() {
            output.note = Some(self.more.trim_start().to_owned());
        }
        Ok(output)
    }

    fn item(&self, id: &str) -> Result<CommandOutput, CliError> {
        let Some(found) = &self.found else {
            let key = self.heading.get(self.key).copied().unwrap_or_default();
            let message = format!("{id} is not found: `list` has them in its column {key}");
            let error = ApiError::new(ApiErrorKind::Refused, ApiError::NOT_FOUND, message);
            return Err(CallError::Failed(error).into());
        };
        let mut fields = KeyValues::default();
        for row in &self.rows {
            for (heading, cell) in self.heading.iter().zip(row).filter(|(_, cell)| !cell.is_empty()) {
                fields = fields.with(&heading.to_lowercase(), cell);
            }
        }
        CommandOutput::new(found, fields.text())
    }

    fn select_columns(&mut self) -> Result<(), CliError> {
        let names: Vec<String> = self.heading.iter().copied().map(column_name).collect();
        let mut chosen = Vec::new();
        for column in &self.options.columns {
            let Some(at) = names.iter().position(|name| *name == column_name(column)) else {
                let names = names.join(", ");
                return Err(CliError::Usage(format!("this list has no column \"{column}\": use {names}")));
            };
            if !chosen.contains(&at) {
                chosen.push(at);
            }
        }

        if !chosen.is_empty() {
            self.heading = chosen.iter().map(|at| self.heading[*at]).collect();
            for row in &mut self.rows {
                *row = chosen.iter().map(|at| row[*at].clone()).collect();
            }
        }
        Ok(())
    }

    fn table(&self) -> String {
        // Beyond the last item, the sentence would be untrue.
        let sentence =
            self.if_empty.clone().filter(|_| self.rows.is_empty() && self.options.cursor.is_none());
        let table =
            sentence.or_else(|| self.blocks.clone()).unwrap_or_else(|| table(&self.heading, &self.rows));
        format!("{}{table}{}{}", self.above, self.more, self.below)
    }

    fn csv(&self) -> String {
        let names: Vec<String> = self.heading.iter().copied().map(column_name).collect();
        let line = |row: &Vec<String>| spreadsheet::line(row.iter().map(String::as_str).map(csv_cell));
        [&names].into_iter().chain(&self.rows).map(line).collect()
    }

    /// Written by hand, because a map would sort the columns.
    fn json_lines(&self) -> String {
        let mut text = String::new();
        for row in &self.rows {
            let fields = self.heading.iter().zip(row).map(|(heading, cell)| {
                let value = if cell.is_empty() || cell == ABSENT { Value::Null } else { json!(cell) };
                format!("\"{}\":{value}", column_name(heading))
            });
            text += &format!("{{{}}}\n", fields.collect::<Vec<_>>().join(","));
        }
        super::escape_json(&text)
    }
}

/// `USES LEFT` gives `uses_left`.
fn column_name(heading: &str) -> String {
    heading.trim().to_lowercase().replace([' ', '-'], "_")
}

/// A number, also one with a currency, may keep its sign. Anything else could be a formula.
fn csv_cell(cell: &str) -> CsvCell<'_> {
    let is_currency = |word: &str| word.len() == 3 && word.bytes().all(|byte| byte.is_ascii_uppercase());
    let number =
        cell.split_once(' ').filter(|(_, unit)| is_currency(unit)).map_or(cell, |(number, _)| number);
    match CsvCell::number_or_text(number) {
        _ if cell == ABSENT => CsvCell::Plain(""),
        CsvCell::Plain(_) => CsvCell::Plain(cell),
        CsvCell::Text(_) => CsvCell::Text(cell),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Keys that look like cursors or flags, in order.
    const KEYS: [&str; 7] = ["-a", "-b", "-c", "1:a", "1:b", "2:", "z"];

    #[tokio::test]
    async fn following_the_cursor_gives_each_item_once() {
        for (page_size, limit) in (1..5).flat_map(|size| (1..9).map(move |limit| (size, limit))) {
            let mut options = ListOptions { limit: Some(limit), ..ListOptions::default() };
            let mut seen = Vec::new();
            loop {
                let (items, list) = options
                    .fetch(100, async |from, _| {
                        let start = from.map_or(0, |from| KEYS.iter().position(|key| *key == from).unwrap());
                        let page: Vec<&str> = KEYS.into_iter().skip(start).take(page_size).collect();
                        Ok((page, KEYS.get(start + page_size).map(|key| (*key).to_owned())))
                    })
                    .await
                    .unwrap();
                assert!(!items.is_empty() && items.len() <= limit as usize && seen.len() < KEYS.len());
                seen.extend(items);
                let Some(next) = list.next else { break };
                assert!(!next.starts_with('-'), "{next}");
                options.cursor = Some(next);
            }
            assert_eq!(seen, KEYS, "pages of {page_size}, limit {limit}");
        }
    }

    #[test]
    fn a_list_that_the_node_has_cut_says_so() {
        let options = ListOptions::default();
        let text = |max: usize| {
            let mut items = vec![1, 2];
            let list = options.cut_capped(&mut items, max).unwrap();
            list.rows(["N"], &items, |n| [format!("{n}")]).output(&items).unwrap().text
        };
        assert_eq!(text(3), "N\n1\n2\n");
        assert_eq!(text(2), "N\n1\n2\nThere may be more: the node lists only the first 2.\n");
    }

    #[test]
    fn no_cell_is_a_formula_or_controls_a_terminal() {
        let cells = ["=1+1", "-5.00 EUR", "-1+A1 EUR", "-", "a,\"b\"\n\u{9b}"].map(str::to_owned);
        let text = |format: ListFormat| {
            let options = ListOptions { format: Some(format), ..ListOptions::default() };
            options.show(vec![cells.clone()], ["A", "B", "C", "D", "E F"], Clone::clone).unwrap().text
        };
        assert_eq!(
            text(ListFormat::Csv),
            "a,b,c,d,e_f\n'=1+1,-5.00 EUR,'-1+A1 EUR,,\"a,\"\"b\"\"\n\u{9b}\"\n"
        );
        assert!(text(ListFormat::Jsonl).ends_with(concat!(r#","d":null,"e_f":"a,\"b\"\n\u009b"}"#, "\n")));
        assert!(text(ListFormat::Table).ends_with(concat!(r#"a,"b"\n\u{9b}"#, "\n")));
    }
}
