//! Translates findings for display.
//!
//! A finding's English text is a released interface, and staff accept it by its hash. So that text is the key: each of
//! its sentences is looked up among the English texts `doctor-text-*`. `Node 2 is drained.` matches
//! `Node { $id } is drained.`, and is written again in the user's language with `id` = 2. What matches nothing, such as
//! the error of another server, stays as it is.

use crate::i18n::{Arg, CATALOG, Texts};
use std::{cmp::Reverse, sync::LazyLock};

static ENGLISH: LazyLock<String> = LazyLock::new(|| CATALOG.source("en"));

/// Those with the most fixed text come first, because a more general one may match too.
static TEMPLATES: LazyLock<Vec<Template>> = LazyLock::new(|| {
    let mut all: Vec<Template> = ENGLISH.lines().filter_map(Template::from_line).collect();
    all.sort_by_key(|template| Reverse(template.fixed_len()));
    all
});

struct Template {
    name: &'static str,
    start: &'static str,
    /// Each variable, and the fixed text after it.
    variables: Vec<(&'static str, &'static str)>,
}

impl Template {
    fn from_line(line: &'static str) -> Option<Template> {
        let (name, text) = line.strip_prefix("doctor-text-")?.split_once(" = ")?;
        let mut parts = text.split("{ $");
        let start = parts.next()?;
        let variables = parts.map(|part| part.split_once(" }")).collect::<Option<_>>()?;
        Some(Template { name, start, variables })
    }

    fn fixed_len(&self) -> usize {
        self.start.len() + self.variables.iter().map(|(_, after)| after.len()).sum::<usize>()
    }

    /// The values of its variables in `text`. `None`: it doesn't match.
    fn values<'t>(&self, text: &'t str) -> Option<Vec<(&'static str, &'t str)>> {
        let mut rest = text.strip_prefix(self.start)?;
        let Some((&(last, end), others)) = self.variables.split_last() else {
            return if rest.is_empty() { Some(Vec::new()) } else { None };
        };

        let mut values = Vec::new();
        for &(variable, after) in others {
            let (value, remaining) = rest.split_once(after)?;
            values.push((variable, value));
            rest = remaining;
        }
        values.push((last, rest.strip_suffix(end)?));
        Some(values)
    }

    /// Whether it is a subject for other sentences, such as `The epp port of node 1`. It would match the start of those.
    fn is_subject(&self) -> bool {
        self.variables.last().is_some_and(|(_, end)| end.is_empty()) && !self.start.ends_with(": ")
    }
}

/// A finding's message or step in the user's language.
pub fn translate(texts: Texts, english: &str) -> String {
    let sentences =
        english.split_inclusive(". ").map(|sentence| translate_sentence(texts, sentence.trim_end()));
    sentences.collect::<Vec<_>>().join(" ")
}

fn translate_sentence(texts: Texts, sentence: &str) -> String {
    let translate_value = |value: &str| rewrite(texts, value, TEMPLATES.iter(), str::to_owned);
    rewrite(texts, sentence, TEMPLATES.iter().filter(|it| !it.is_subject()), translate_value)
}

fn rewrite(
    texts: Texts,
    english: &str,
    mut templates: impl Iterator<Item = &'static Template>,
    convert: impl Fn(&str) -> String,
) -> String {
    let Some((name, values)) = templates.find_map(|it| Some((it.name, it.values(english)?))) else {
        return english.to_owned();
    };
    let args: Vec<Arg<'_>> =
        values.into_iter().map(|(variable, value)| (variable, convert(value).into())).collect();
    texts.t_args(&format!("doctor-text-{name}"), &args)
}
