//! Texts in several languages, in [Fluent](https://projectfluent.org) syntax.
//!
//! Each part of the product that shows text to users has a [`Catalog`] of built-in texts. The operator's files change texts
//! and add languages. A text that a language lacks is English.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "the files of tests need no sync"))]

mod language;
mod operator_files;

pub use fluent_bundle::FluentValue;
pub use language::{Arg, Language};
pub use operator_files::LoadError;

use std::{collections::BTreeSet, path::Path, sync::OnceLock};

/// The language of everybody whose own language is not offered.
pub const DEFAULT_TAG: &str = "en";

/// The tag of a language, and the text of one of its files. A language can have several files.
pub type BuiltIn = (&'static str, &'static str);

/// The texts of one part of the product, in all languages.
pub struct Catalog {
    name: &'static str,
    built_in: &'static [BuiltIn],
    languages: OnceLock<Vec<Language>>,
}

impl Catalog {
    /// `name` is the folder of the operator's files.
    pub const fn new(name: &'static str, built_in: &'static [BuiltIn]) -> Catalog {
        Catalog { name, built_in, languages: OnceLock::new() }
    }

    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Reads the operator's files `NAME/TAG.ftl` in a directory. It has no effect once a text has been used.
    ///
    /// Returns a warning for each text that this version doesn't use. These are no errors, so that an upgrade which drops
    /// a text doesn't stop the node.
    ///
    /// # Errors
    /// A file can't be read or has a mistake. The catalog is unchanged then.
    pub fn load(&self, dir: &Path) -> Result<Vec<String>, LoadError> {
        let files = operator_files::read(&dir.join(self.name))?;
        let warnings = operator_files::check(&files, &self.source(DEFAULT_TAG))?;
        self.languages.get_or_init(|| self.build(&files));
        Ok(warnings)
    }

    /// All built-in files of a language, as one.
    pub fn source(&self, tag: &str) -> String {
        let files = self.built_in.iter().filter(|(other, _)| *other == tag);
        files.map(|(_, text)| *text).collect::<Vec<_>>().join("\n")
    }

    /// English first, then by tag.
    pub fn all(&self) -> &[Language] {
        self.languages.get_or_init(|| self.build(&[]))
    }

    pub fn default_language(&self) -> &Language {
        &self.all()[0]
    }

    /// The language of an RFC 5646 tag. `de-AT` finds `de`, unless the operator has added `de-AT`.
    pub fn find(&self, tag: &str) -> Option<&Language> {
        let exact = |tag: &str| self.all().iter().find(|known| known.tag().eq_ignore_ascii_case(tag));
        exact(tag).or_else(|| exact(tag.split_once('-')?.0))
    }

    /// The best language for an `Accept-Language` header (RFC 9110, section 12.5.4).
    pub fn negotiate(&self, header: &str) -> &Language {
        let offers = header.split(',').take(32).filter_map(|item| {
            let (tag, weight) = item.split_once(';').unwrap_or((item, "q=1"));
            let weight: f32 = weight.trim().strip_prefix("q=")?.parse().ok()?;
            Some((self.find(tag.trim())?, weight)).filter(|_| weight > 0.0)
        });
        let best = offers.reduce(|best, next| if next.1 > best.1 { next } else { best });
        best.map_or(self.default_language(), |(language, _)| language)
    }

    /// How the built-in translations differ from English: missing or surplus texts and variables, and syntax errors.
    pub fn inconsistencies(&self) -> Vec<String> {
        // A text that only repeats another follows that one's translation.
        let is_alias = |line: &str| {
            let target = line.split_once(" = { ").and_then(|(_, rest)| rest.strip_suffix(" }"));
            target.is_some_and(|id| id.chars().all(operator_files::is_id_character))
        };
        let outline = |source: &str| {
            operator_files::outline(&Vec::from_iter(source.lines().filter(|line| !is_alias(line))).join("\n"))
        };
        let english = outline(&self.source(DEFAULT_TAG));
        let tags: BTreeSet<&str> = self.built_in.iter().map(|(tag, _)| *tag).collect();
        let mut found = Vec::new();
        for tag in tags {
            let source = self.source(tag);
            found
                .extend(operator_files::mistake(&source).map(|(line, what)| format!("{tag}:{line}: {what}")));
            let own = outline(&source);
            found.extend(english.difference(&own).map(|entry| format!("{tag} lacks {entry}")));
            found.extend(own.difference(&english).map(|entry| format!("only {tag} has {entry}")));
        }
        found
    }

    fn build(&self, files: &[operator_files::File]) -> Vec<Language> {
        let built_in = self.built_in.iter().map(|(tag, _)| *tag);
        let others: BTreeSet<&str> = built_in
            .chain(files.iter().map(|file| file.tag.as_str()))
            .filter(|tag| *tag != DEFAULT_TAG)
            .collect();
        let layers = |tag: &str| {
            let own = files.iter().filter(|file| file.tag == tag).map(|file| file.text.clone());
            [self.source(tag)].into_iter().chain(own).collect::<Vec<_>>()
        };
        let language = |tag: &str| {
            let mut fallbacks = vec![DEFAULT_TAG, tag.split('-').next().unwrap_or(tag), tag];
            fallbacks.dedup();
            Language::new(tag, fallbacks.into_iter().flat_map(layers))
        };
        [DEFAULT_TAG].into_iter().chain(others).map(language).collect()
    }
}

#[cfg(test)]
mod tests;
