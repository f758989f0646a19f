//! Reads the sample files.
//!
//! ```text
//! form /registrars/{handle}/update | at /registrars/alpha/update
//!   given url=https://alpha.example/
//!   edit city=Utrecht
//!   edit url= | shows alpha.example -> none
//!   refuse sessions= | says whole number
//! ```
//!
//! | line | meaning |
//! |---|---|
//! | `form ROUTE` | begins a sample |
//! | `given FIELDS` | is posted and confirmed before each trial |
//! | `idn-table` | gives the TLD `test` an IDN table, which no form can |
//! | `always FIELDS` | is typed with each later edit, such as the fields that select a record |
//! | `edit FIELDS` | is tried, and is a colleague's change for the edits above it |
//! | `colleague FIELDS` | is only a colleague's change |
//! | `refuse FIELDS` | must be refused |
//! | `skip FIELD: REASON` | says why a field has no edit |
//! | `unreviewed REASON` | says why the form saves without a review |
//!
//! | option | meaning | default |
//! |---|---|---|
//! | `at PAGE` | the page with the form, or `PAGE > END` for its link with that end | the sample's, or its route |
//! | `as USER` | who types | the sample's, or `administrator` |
//! | `shows OLD -> NEW` | one row of the review | the first field's values |
//! | `stores PAGE TEXT` | a text that the page has only afterwards | the form shows what was typed |
//! | `says TEXT` | a part of the refusal | |
//! | `after FIELDS` | what a colleague saves before the refused form is sent | |
//!
//! FIELDS are `name=value & name=value`. `\n` separates lines, and a comma separates checked boxes.

use std::{collections::BTreeMap, env, fs, path::Path};

pub type Fields = Vec<(String, String)>;

#[derive(Default)]
pub struct Sample {
    /// The file and the line.
    pub location: String,
    pub route: String,
    pub page: String,
    pub user: String,
    pub given: Vec<Edit>,
    pub edits: Vec<Edit>,
    pub colleagues: Vec<Edit>,
    pub refusals: Vec<Refusal>,
    pub has_idn_table: bool,
    pub is_unreviewed: bool,
    always: Fields,
    skipped: Vec<String>,
}

#[derive(Clone)]
pub struct Edit {
    pub location: String,
    pub page: String,
    pub user: String,
    pub fields: Fields,
    pub always: Fields,
    /// The old and the new value.
    pub shows: Option<(String, String)>,
    /// A page and a text.
    pub stores: Option<(String, String)>,
}

pub struct Refusal {
    pub edit: Edit,
    pub says: String,
    pub after: Option<Fields>,
}

impl Edit {
    pub fn typed(&self) -> Fields {
        [self.always.as_slice(), &self.fields].concat()
    }

    pub fn has(&self, name: &str) -> bool {
        self.fields.iter().any(|(own, _)| own == name)
    }
}

impl Sample {
    /// An edit's checks are about its first field. The others only make it valid.
    pub fn covered_fields(&self) -> impl Iterator<Item = &str> {
        let edited = self.edits.iter().filter_map(|edit| edit.fields.first());
        edited.chain(&self.always).map(|(name, _)| name).chain(&self.skipped).map(String::as_str)
    }

    fn edit(&self, line: &mut Line<'_>) -> Edit {
        let page = line.take("at");
        Edit {
            location: line.location.into(),
            always: if page.is_none() { self.always.clone() } else { Fields::new() },
            page: page.unwrap_or_else(|| self.page.clone()),
            user: line.take("as").unwrap_or_else(|| self.user.clone()),
            fields: line.fields(line.argument),
            shows: line.take("shows").map(|text| line.pair(&text, " -> ")),
            stores: line.take("stores").map(|text| line.pair(&text, " ")),
        }
    }

    fn add(&mut self, line: &mut Line<'_>) {
        match line.keyword {
            "given" => self.given.push(self.edit(line)),
            "edit" => self.edits.push(self.edit(line)),
            "colleague" => self.colleagues.push(self.edit(line)),
            "refuse" => self.refusals.push(Refusal {
                edit: self.edit(line),
                says: line.take("says").expect(line.location),
                after: line.take("after").map(|text| line.fields(&text)),
            }),
            "always" => self.always = line.fields(line.argument),
            "skip" => self.skipped.push(line.pair(line.argument, ": ").0),
            "idn-table" => self.has_idn_table = true,
            "unreviewed" => self.is_unreviewed = true,
            other => panic!("{}: unknown keyword {other}", line.location),
        }
    }
}

struct Line<'t> {
    location: &'t str,
    keyword: &'t str,
    argument: &'t str,
    options: BTreeMap<&'t str, &'t str>,
}

impl<'t> Line<'t> {
    fn parse(location: &'t str, text: &'t str) -> Line<'t> {
        let mut parts = text.split(" | ").map(|part| part.split_once(' ').unwrap_or((part, "")));
        let (keyword, argument) = parts.next().unwrap();
        Line { location, keyword, argument, options: parts.collect() }
    }

    fn take(&mut self, option: &str) -> Option<String> {
        self.options.remove(option).map(str::to_owned)
    }

    fn pair(&self, text: &str, separator: &str) -> (String, String) {
        let (first, second) = text.split_once(separator).expect(self.location);
        (first.into(), second.replace("\\n", "\n"))
    }

    fn fields(&self, text: &str) -> Fields {
        text.split_terminator(" & ").map(|field| self.pair(field, "=")).collect()
    }
}

/// The lines of a file in this folder, without comments, each after its location.
pub fn lines(file: &str) -> Vec<(String, String)> {
    let package = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    let text = fs::read_to_string(Path::new(&package).join("tests/pages/edits").join(file)).expect(file);
    let numbered = (1..).zip(text.lines().map(str::trim));
    let used = numbered.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
    used.map(|(number, line)| (format!("{file}:{number}"), line.to_owned())).collect()
}

pub fn load(name: &str) -> Vec<Sample> {
    let mut samples: Vec<Sample> = Vec::new();
    for (location, text) in lines(&format!("samples/{name}.txt")) {
        let mut line = Line::parse(&location, &text);
        if line.keyword == "form" {
            samples.push(Sample {
                location: location.clone(),
                route: line.argument.into(),
                page: line.take("at").unwrap_or_else(|| line.argument.into()),
                user: line.take("as").unwrap_or_else(|| super::browser::STAFF.into()),
                ..Sample::default()
            });
        } else {
            samples.last_mut().expect(&location).add(&mut line);
        }
        assert!(line.options.is_empty(), "{location}: unknown options {:?}", line.options);
    }
    samples
}
