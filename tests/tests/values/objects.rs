//! Generates objects from the values in `samples.toml`: one for each value, and seeded mixtures.

use serde::Deserialize;
use std::{collections::BTreeMap, env, fs, path::Path};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Contact,
    Host,
    Domain,
    Registrar,
}

#[derive(Deserialize)]
struct Samples {
    base: BTreeMap<String, String>,
    valid: BTreeMap<String, Vec<String>>,
    invalid: BTreeMap<String, Vec<String>>,
    exceptions: Vec<Sample>,
}

#[derive(Clone, Debug, Deserialize)]
struct Sample {
    field: String,
    text: String,
    refused_by: Vec<String>,
    /// Where the manual lists the exception.
    row: String,
}

#[derive(Clone, Debug)]
pub struct Object {
    pub kind: Kind,
    pub id: String,
    pub values: BTreeMap<String, String>,
    pub is_accepted: bool,
}

impl Object {
    pub fn get(&self, field: &str) -> &str {
        self.values.get(field).map_or("", String::as_str)
    }

    /// Its name or handle, as it is stored.
    pub fn key(&self) -> String {
        match self.kind {
            Kind::Contact | Kind::Registrar => self.id.clone(),
            Kind::Host | Kind::Domain => registry::types::idn::pasted_name(self.get("name")).into_owned(),
        }
    }

    pub fn noun(&self) -> String {
        format!("{:?}", self.kind).to_lowercase()
    }

    pub fn edit_path(&self) -> String {
        format!("/{}s/{}/update", self.noun(), self.key())
    }
}

/// A file of the project, by its path from the folder `tests`.
pub fn read(path: &str) -> String {
    let folder = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    fs::read_to_string(Path::new(&folder).join(path)).unwrap()
}

/// Every way in gets the same objects, apart from their identifiers.
pub fn generate(way: &str, seed: u64) -> Vec<Object> {
    let mixtures: usize = test_support::by_size(3, 20);
    let mut rng = test_support::Rng::new(seed);
    let manual = read("../docs/reference/values.md");

    let mut objects = Vec::new();
    for (kind, samples) in
        toml::from_str::<BTreeMap<Kind, Samples>>(&read("tests/values/samples.toml")).unwrap()
    {
        let valid = flatten(&samples.valid, &[]);
        let all = [valid.clone(), flatten(&samples.invalid, &[way.to_owned()]), samples.exceptions].concat();
        assert!(
            all.iter().all(|sample| manual.contains(&sample.row)),
            "an exception of {kind:?} is not documented"
        );

        let mut choices: Vec<Vec<&Sample>> = all.iter().map(|sample| vec![sample]).collect();
        for _ in 0..mixtures {
            choices.push([&all, &valid, &valid, &valid, &valid].map(|list| rng.choose(list)).into());
        }
        for choice in choices {
            let id = format!("{way}{}", objects.len());
            let chosen: BTreeMap<_, _> = choice.into_iter().map(|sample| (&sample.field, sample)).collect();
            let texts =
                samples.base.iter().chain(chosen.values().map(|sample| (&sample.field, &sample.text)));
            let values = texts.map(|(field, text)| (field.clone(), expand(text, &id))).collect();
            let is_accepted = chosen.values().all(|sample| sample.refused_by.iter().all(|name| name != way));
            objects.push(Object { kind, id, values, is_accepted });
        }
    }
    objects
}

fn flatten(values: &BTreeMap<String, Vec<String>>, refused_by: &[String]) -> Vec<Sample> {
    let pairs =
        values.iter().flat_map(|(field, texts)| texts.iter().map(move |text| (field.clone(), text.clone())));
    pairs
        .map(|(field, text)| Sample { field, text, refused_by: refused_by.into(), row: String::new() })
        .collect()
}

fn expand(text: &str, id: &str) -> String {
    text.split_once('*')
        .map_or_else(|| text.replace("ID", id), |(unit, count)| unit.repeat(count.parse().unwrap()))
}
