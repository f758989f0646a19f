//! The operator's translations: loads them at the start, and writes the built-in texts as a basis for new ones.

use crate::fatal_error::{FatalError, NodeResult};
use clap::Args;
use std::{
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
    Ok(warnings.map_err(FatalError::new)?.concat())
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
            let names: Vec<&str> = CATALOGS.iter().map(|catalog| catalog.name()).collect();
            return Err(FatalError::new(format!("choose one of these catalogs: {}", names.join(", "))));
        };
        match catalog.find(&self.language) {
            Some(language) => Ok(catalog.source(language.tag())),
            None => Err(FatalError::new(format!("the built-in languages are {}", tags(catalog)))),
        }
    }
}

fn check(dir: &Path) -> Result<String, FatalError> {
    let warnings = load(dir)?.into_iter().map(|warning| format!("warning: {warning}\n"));
    let languages = CATALOGS.iter().map(|catalog| format!("{}: {}\n", catalog.name(), tags(catalog)));
    Ok(warnings.chain(languages).collect())
}

fn tags(catalog: &Catalog) -> String {
    catalog.all().iter().map(translations::Language::tag).collect::<Vec<_>>().join(", ")
}
