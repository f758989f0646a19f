//! The state of a list, which is all in its URL: filters, order and position.
//!
//! A short list is sorted in memory, and `skip` is the offset of its page. A long one continues at the cursor `from`, so
//! that every page costs the same. There `skip` only numbers the rows, and `back` has the cursors of earlier pages.

use crate::{page_error::PageError, request_context::Params, server::percent_encode};

pub const PAGE_SIZES: [usize; 3] = [25, 50, 100];
/// Where a list stops counting.
pub const TOTAL_MAX: usize = 10_000;
/// Where it stops if it must look up each row to see whose it is.
const LOOKUPS_MAX: usize = 3000;
/// How many earlier pages a URL remembers. Before them, Previous leads to the first page.
const TRAIL_MAX: usize = 20;

#[derive(Clone, Debug)]
pub struct ListQuery {
    pub path: &'static str,
    /// The filters, `sort` and `rows`.
    pub params: Params,
    pub from: Option<String>,
    pub skip: usize,
    /// `SKIP:CURSOR` of the earlier pages.
    trail: Vec<String>,
}

/// The rows of one page.
pub struct Found<T> {
    pub items: Vec<T>,
    /// The cursor of the next page. It is empty if the offset is enough.
    pub next: Option<String>,
    pub total: usize,
    /// Otherwise there may be more than `total`.
    pub is_exact: bool,
}

impl ListQuery {
    /// `filters` are the names of the list's own parameters.
    pub fn new(path: &'static str, filters: &[&str], sent: &Params) -> ListQuery {
        let mut params = Params::default();
        for name in filters.iter().copied().chain(["sort", "rows"]) {
            let values = sent.all(name).filter(|value| !value.is_empty());
            params.0.extend(values.map(|value| (name.to_owned(), value.to_owned())));
        }
        let skip = sent.get("skip").parse::<u32>().unwrap_or_default() as usize;
        ListQuery { path, params, from: sent.non_empty("from"), skip, trail: sent.words("back") }
    }

    pub fn get(&self, name: &str) -> &str {
        self.params.get(name)
    }

    pub fn rows(&self) -> usize {
        self.get("rows").parse().ok().filter(|rows| PAGE_SIZES.contains(rows)).unwrap_or(PAGE_SIZES[0])
    }

    /// The column of `sort=expiry` or `sort=-expiry`.
    pub fn sort_key(&self) -> &str {
        self.get("sort").trim_start_matches('-')
    }

    pub fn is_descending(&self) -> bool {
        self.get("sort").starts_with('-')
    }

    /// The filters, for the audit log.
    pub fn describe(&self) -> String {
        let filters = self.params.0.iter().filter(|(name, _)| name != "sort" && name != "rows");
        let words =
            filters.map(|(name, value)| if name == "q" { value.clone() } else { format!("{name}:{value}") });
        words.collect::<Vec<_>>().join(" ")
    }

    /// The URL of the first page, with some parameters replaced. An empty value removes one.
    pub fn url(&self, changes: &[(&str, &str)]) -> String {
        let all = self.params.0.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let kept = all.filter(|(name, _)| changes.iter().all(|(changed, _)| changed != name));
        let mut url = self.path.to_owned();
        for (name, value) in kept.chain(changes.iter().copied()).filter(|(_, value)| !value.is_empty()) {
            let sign = if url.contains('?') { '&' } else { '?' };
            url = format!("{url}{sign}{name}={}", percent_encode(value));
        }
        url
    }

    /// The URL of the current page, with more parameters.
    pub fn page_url(&self, more: &[(&str, &str)]) -> String {
        let skip = if self.skip == 0 { String::new() } else { self.skip.to_string() };
        let trail = self.trail.join(",");
        let mut changes = vec![
            ("from", self.from.as_deref().unwrap_or_default()),
            ("skip", skip.as_str()),
            ("back", trail.as_str()),
        ];
        changes.extend_from_slice(more);
        self.url(&changes)
    }

    pub fn next_url(&self, cursor: &str, shown: usize) -> String {
        let mut trail = self.trail.clone();
        trail.extend(self.from.as_ref().map(|from| format!("{}:{from}", self.skip)));
        let trail = trail[trail.len().saturating_sub(TRAIL_MAX)..].join(",");
        let skip = (self.skip + shown).to_string();
        self.url(&[("from", cursor), ("skip", &skip), ("back", &trail)])
    }

    pub fn previous_url(&self) -> Option<String> {
        if self.from.is_none() {
            let skip = self.skip.saturating_sub(self.rows()).to_string();
            return (self.skip > 0).then(|| self.url(&[("skip", &skip)]));
        }
        let mut trail = self.trail.clone();
        let last = trail.pop().unwrap_or_default();
        let (skip, from) = last.split_once(':').unwrap_or_default();
        Some(self.url(&[("from", from), ("skip", skip), ("back", &trail.join(","))]))
    }

    /// A page with its total. `rest` says of each row after the page whether it matches, which costs a look-up if the list
    /// is filtered by registrar.
    pub fn counted<T>(
        &self,
        items: Vec<T>,
        next: Option<String>,
        mut rest: impl Iterator<Item = Result<bool, storage::StorageError>>,
        registrar: Option<registry::RegistrarId>,
    ) -> Result<Found<T>, PageError> {
        let budget = if registrar.is_some() { LOOKUPS_MAX } else { TOTAL_MAX };
        let mut total = self.skip + items.len();
        for is_match in rest.by_ref().take(budget - items.len()) {
            total += usize::from(is_match?);
        }
        Ok(Found { items, next, total, is_exact: rest.next().is_none() })
    }

    /// The page of a list that is in memory.
    pub fn slice<T>(&self, all: Vec<T>) -> Found<T> {
        let total = all.len();
        let next = (self.skip + self.rows() < total).then(String::new);
        Found {
            items: all.into_iter().skip(self.skip).take(self.rows()).collect(),
            next,
            total,
            is_exact: true,
        }
    }

    /// Takes a page from the rows that an operation found after the cursor. `has_more`: it stopped at its own limit.
    pub fn batch<T>(&self, mut items: Vec<T>, has_more: bool, cursor: impl Fn(&T) -> String) -> Found<T> {
        let total = self.skip + items.len();
        let continues = has_more || items.len() > self.rows();
        items.truncate(self.rows());
        let next = items.last().filter(|_| continues).map(cursor);
        Found { items, next, total, is_exact: !has_more }
    }

    /// Takes a page from the rows after the cursor, and counts the matches that follow it. It examines at most `budget`
    /// rows, so a page can be short although the list continues.
    pub fn scan<T, E: Into<PageError>>(
        &self,
        rows: impl Iterator<Item = Result<T, E>>,
        budget: usize,
        is_match: impl Fn(&T) -> bool,
        cursor: impl Fn(&T) -> String,
    ) -> Result<Found<T>, PageError> {
        let size = self.rows();
        let mut items = Vec::new();
        let mut matches = 0;
        let mut last = None;
        let mut is_exact = true;
        for (examined, row) in rows.enumerate() {
            if examined == budget || matches == TOTAL_MAX {
                is_exact = false;
                break;
            }
            let row = row.map_err(Into::<PageError>::into)?;
            let is_wanted = is_match(&row);
            matches += usize::from(is_wanted);
            if items.len() < size {
                last = Some(cursor(&row));
                items.extend(is_wanted.then_some(row));
            }
        }
        let next = last.filter(|_| !is_exact || matches > size);
        Ok(Found { items, next, total: self.skip + matches, is_exact })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_lose_no_row() {
        for limit in [10, 25, 100] {
            let sent = Params(vec![("from".into(), "5".into())]);
            let mut query = ListQuery::new("/", &[], &sent);
            let mut seen = Vec::new();
            while let Some(from) = &query.from {
                let after: u32 = from.parse().unwrap();
                let rows: Vec<u32> = (after + 1..=205).take(limit).collect();
                let has_more = rows.len() == limit;
                let found = query.batch(rows, has_more, u32::to_string);
                assert!(found.items.len() <= query.rows() && (has_more || found.total == 200));
                seen.extend(found.items);
                query.skip = seen.len();
                query.from = found.next;
            }
            assert_eq!(seen, (6..=205).collect::<Vec<u32>>(), "{limit}");
        }
    }

    #[test]
    fn a_scan_that_runs_out_of_budget_loses_no_row() {
        for budget in [1, 7, 75, 76, 500] {
            let mut query = ListQuery::new("/", &[], &Params::default());
            let mut seen = Vec::new();
            loop {
                let after: u32 = query.from.as_ref().map_or(0, |from| from.parse().unwrap());
                let rows = (after + 1..=200).map(Ok::<u32, PageError>);
                let found = query.scan(rows, budget, |n| n.is_multiple_of(3), u32::to_string).unwrap();
                assert!(if found.is_exact { found.total == 66 } else { found.total <= 66 });
                seen.extend(found.items);
                query.skip = seen.len();
                query.from = found.next;
                if query.from.is_none() {
                    break;
                }
            }
            assert_eq!(seen, (3..=200).step_by(3).collect::<Vec<u32>>(), "{budget}");
        }
    }
}
