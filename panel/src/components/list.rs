//! A list to work with: views, a search field, filter chips, a table with its total and its pages, and an action bar.

use super::{Alert, Column, Icon, Inline, Severity, Tab, Table};
use crate::{
    i18n::{Texts, format_count},
    list_query::{Found, ListQuery, PAGE_SIZES},
};
use askama::Template;

#[derive(Clone, Debug, Template)]
#[template(path = "list.html")]
pub struct List {
    texts: Texts,
    query: ListQuery,
    /// Each view with its number of rows, which may be empty.
    views: Vec<(Tab, String)>,
    search: Option<Filter>,
    chips: Vec<Filter>,
    table: Table,
    /// The text in place of an empty table.
    empty: String,
    warnings: Vec<Alert>,
    notes: Vec<String>,
    /// `1–25 of 398`
    range: String,
    /// `None` if only a lower bound is known.
    total: Option<String>,
    previous: Option<String>,
    next: Option<String>,
    actions: Vec<ListAction>,
    /// How the selection is sent: `get` or `post`.
    method: &'static str,
}

/// The search field or a chip. Each is a form that also sends the list's other parameters.
#[derive(Clone, Debug)]
struct Filter {
    name: &'static str,
    label: String,
    /// What is typed or chosen.
    value: String,
    /// The type of its inputs.
    input: &'static str,
    choices: Vec<Choice>,
    others: Vec<(String, String)>,
    remove: String,
}

impl Filter {
    fn is_typed(&self) -> bool {
        self.input == "text"
    }
}

#[derive(Clone, Debug)]
struct Choice {
    value: String,
    text: String,
    is_chosen: bool,
}

/// A button of the action bar. It sends the list's filters, and either the selected rows or `all`.
#[derive(Clone, Debug, Default)]
pub struct ListAction {
    pub url: &'static str,
    /// The field that it adds, if any.
    pub name: &'static str,
    pub value: String,
    pub text: String,
    pub is_destructive: bool,
}

impl ListAction {
    pub fn export(url: &'static str) -> ListAction {
        let text = Texts::current().t("list-export-selected");
        ListAction { url, name: "as", value: "csv".into(), text, is_destructive: false }
    }
}

impl List {
    /// `table` has a row for each item that was found.
    pub fn new<T>(query: &ListQuery, found: &Found<T>, table: Table, empty: String) -> List {
        let texts = Texts::current();
        let shown = found.items.len();
        let count = |n: usize| format_count(n as u64);
        let range = texts.t_args(
            if found.is_exact { "list-range" } else { "list-range-open" },
            &[
                ("first", count(query.skip + 1).into()),
                ("last", count(query.skip + shown).into()),
                ("total", count(found.total.max(query.skip + shown)).into()),
            ],
        );

        let is_unfinished = found.next.is_some() && shown < query.rows();
        List {
            texts,
            query: query.clone(),
            views: Vec::new(),
            search: None,
            chips: Vec::new(),
            table,
            empty: if is_unfinished { texts.t("list-none-so-far") } else { empty },
            warnings: Vec::new(),
            notes: is_unfinished.then(|| texts.t("list-unfinished")).into_iter().collect(),
            range: if shown == 0 { String::new() } else { range },
            total: found.is_exact.then(|| count(found.total)),
            previous: query.previous_url(),
            next: found.next.as_ref().map(|cursor| query.next_url(cursor, shown)),
            actions: Vec::new(),
            method: "get",
        }
    }

    /// Adds a view, which sets some parameters. The last view whose filters are all set is the current one.
    pub fn view(&mut self, text: String, params: &[(&str, &str)], count: Option<usize>) {
        let is_current = self.views.is_empty()
            || params.iter().all(|(name, value)| *name == "sort" || self.query.params.all(name).eq([*value]));
        for (view, _) in &mut self.views {
            view.is_current &= !is_current;
        }
        let mut unfiltered = self.query.clone();
        unfiltered.params.0.retain(|(name, _)| name == "rows");
        let count = count.map(|n| format_count(n as u64)).unwrap_or_default();
        self.views.push((Tab { href: unfiltered.url(params), text, is_current }, count));
    }

    pub fn search(&mut self, name: &'static str, label: String) {
        self.search = Some(self.filter(name, label, "search", Vec::new()));
    }

    /// Adds a chip that takes one of these values. Each comes with its text.
    pub fn chip(&mut self, name: &'static str, label: String, options: Vec<(String, String)>) {
        self.chips.push(self.filter(name, label, "radio", options));
    }

    /// Adds a chip whose value is typed.
    pub fn text_chip(&mut self, name: &'static str, label: String) {
        self.chips.push(self.filter(name, label, "text", Vec::new()));
    }

    /// Adds a chip that takes several values.
    pub fn multiple_chip(&mut self, name: &'static str, label: String, options: Vec<(String, String)>) {
        self.chips.push(self.filter(name, label, "checkbox", options));
    }

    fn filter(
        &self,
        name: &'static str,
        label: String,
        input: &'static str,
        options: Vec<(String, String)>,
    ) -> Filter {
        let params = &self.query.params;
        let chosen: Vec<&str> = params
            .all(name)
            .map(|sent| {
                options.iter().find(|(value, _)| value == sent).map_or(sent, |(_, text)| text.as_str())
            })
            .collect();
        let value = chosen.join(", ");
        let choices = options
            .into_iter()
            .map(|(value, text)| Choice {
                is_chosen: params.all(name).any(|sent| sent == value),
                value,
                text,
            })
            .collect();
        let others = params.0.iter().filter(|(other, _)| other != name).cloned().collect();
        Filter { name, label, value, input, choices, others, remove: self.query.url(&[(name, "")]) }
    }

    /// Adds a warning above the table.
    pub fn warn(&mut self, text: String) {
        self.warnings.push(Alert::new(Severity::Warn, text));
    }

    /// Adds a sentence below the table.
    pub fn note(&mut self, text: String) {
        self.notes.push(text);
    }

    /// Gives each row a checkbox `name` with its value. The first two actions get buttons, the others go into a menu.
    pub fn select(
        &mut self,
        name: &'static str,
        values: impl Iterator<Item = String>,
        method: &'static str,
        actions: Vec<ListAction>,
    ) {
        let boxes = values.map(|value| Inline::Checkbox {
            form: "selection",
            name,
            value,
            label: None,
            is_checked: false,
        });
        self.table.prepend(Column::select_page(self.texts.t("list-select-page")), boxes);
        self.method = method;
        self.actions = actions;
    }

    /// `None`: no filter is set.
    fn clear_url(&self) -> Option<String> {
        let set = self.search.iter().chain(&self.chips).filter(|filter| !filter.value.is_empty());
        let changes: Vec<_> = set.map(|filter| (filter.name, "")).collect();
        (!changes.is_empty()).then(|| self.query.url(&changes))
    }

    fn page_sizes(&self) -> Vec<Tab> {
        let link = |rows: usize| {
            let text = rows.to_string();
            Tab { href: self.query.url(&[("rows", &text)]), text, is_current: rows == self.query.rows() }
        };
        PAGE_SIZES.map(link).into()
    }

    fn select_all_label(&self) -> String {
        match &self.total {
            Some(total) => self.texts.t_args("list-select-all", &[("total", total.as_str().into())]),
            None => self.texts.t("list-select-matches"),
        }
    }
}
