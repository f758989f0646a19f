//! The operator's translations: loads them at the start, and writes the built-in texts as a basis for new ones.

use crate::fatal_error::{FatalError, NodeResult};
use clap::Args;
use std::{
    fs,
    io::{self, Write},
    path::{Path, PathBuf},
};
use translations::Catalog;

static CATALOGS: &[&Catalog] = &[&panel::i18n::CATALOG, &mail::CATALOG, &finance::CATALOG, &rdap::CATALOG];

/// Loads the files of `translations_dir`, and returns the warnings about them.
pub fn load(dir: &Path) -> Result<Vec<String>, FatalError> {
    if !dir.is_dir() {
        return Err(FatalError::with_context(dir.display(), "there is no such directory of translations"));
    }
    let warnings: Result<Vec<_>, _> = CATALOGS.iter().map(|catalog| catalog.load(dir)).collect();
    let mut warnings = warnings.map_err(FatalError::new)?.concat();
    warnings.extend(misplaced(dir)?);
    Ok(warnings)
}

/// A message for each directory or `.ftl` file in `dir` that no catalog reads.
fn misplaced(dir: &Path) -> Result<Vec<String>, FatalError> {
    let unreadable = |error: io::Error| FatalError::with_context(dir.display(), error);
    let mut messages = Vec::new();
    for entry in fs::read_dir(dir).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_expected = name.starts_with('.') || CATALOGS.iter().any(|catalog| catalog.name() == name);
        if !is_expected && (path.is_dir() || path.extension().is_some_and(|end| end == "ftl")) {
            messages.push(format!(
                "{} is not read; put the files into one of these directories: {}",
                path.display(),
                catalog_names()
            ));
        }
    }
    messages.sort();
    Ok(messages)
}

fn catalog_names() -> String {
    CATALOGS.iter().map(|catalog| catalog.name()).collect::<Vec<_>>().join(", ")
}

#[derive(Args)]
pub struct TranslationsArgs {
    /// The texts to print: panel, mail, invoice or lookup
    #[arg(value_name = "CATALOG", required_unless_present = "check", conflicts_with = "check")]
    catalog: Option<String>,
    /// The language to print
    #[arg(long, value_name = "TAG", default_value = translations::DEFAULT_TAG)]
    language: String,
    /// Check the files in this directory, as a node does at its start
    #[arg(long, value_name = "DIR")]
    check: Option<PathBuf>,
}

impl TranslationsArgs {
    pub fn run(self) -> NodeResult {
        let text = match &self.check {
            Some(dir) => check(dir)?,
            None => self.source()?,
        };
        match io::stdout().write_all(text.as_bytes()) {
            Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(FatalError::new(error)),
            _ => Ok(()),
        }
    }

    fn source(&self) -> Result<String, FatalError> {
        let Some(catalog) = CATALOGS.iter().find(|catalog| Some(catalog.name()) == self.catalog.as_deref())
        else {
            return Err(FatalError::new(format!("choose one of these catalogs: {}", catalog_names())));
        };
        match catalog.find(&self.language) {
            Some(language) => Ok(catalog.source(language.tag())),
            None => Err(FatalError::new(format!("the built-in languages are {}", tags(catalog)))),
        }
    }
}

fn check(dir: &Path) -> Result<String, FatalError> {
    let warnings = load(dir)?.into_iter().map(|warning| format!("warning: {warning}\n"));
    // a starting node only warns, since its directory may be shared with a newer version
    if let Some(message) = misplaced(dir)?.into_iter().next() {
        return Err(FatalError::new(message));
    }
    let languages = CATALOGS.iter().map(|catalog| format!("{}: {}\n", catalog.name(), tags(catalog)));
    Ok(warnings.chain(languages).collect())
}

fn tags(catalog: &Catalog) -> String {
    catalog.all().iter().map(translations::Language::tag).collect::<Vec<_>>().join(", ")
}
