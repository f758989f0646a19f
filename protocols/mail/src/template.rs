//! The content of our mails: plain text in the recipient's language, with one link at most. All texts are in `lang/`.
//!
//! Nothing that a registrant typed appears in a mail, except the domain name. Otherwise somebody could use the registry to
//! send their own words to strangers.

use fluent_bundle::{FluentArgs, FluentResource, FluentValue, concurrent::FluentBundle};
use std::{fmt::Write, sync::LazyLock};
use unic_langid::LanguageIdentifier;

/// Maximum characters in a line, unless a word is longer.
const WIDTH: usize = 72;

/// Tag and texts of each language. The first one is for everybody else.
const FILES: [(&str, &str); 4] = [
    ("en", include_str!("../lang/en.ftl")),
    ("de", include_str!("../lang/de.ftl")),
    ("fr", include_str!("../lang/fr.ftl")),
    ("nl", include_str!("../lang/nl.ftl")),
];

struct Translations {
    tag: &'static str,
    bundle: FluentBundle<FluentResource>,
}

static LANGUAGES: LazyLock<Vec<Translations>> =
    LazyLock::new(|| FILES.iter().map(|(tag, text)| read(tag, text)).collect());

/// # Panics
/// If a file is not Fluent. A test reads them all.
fn read(tag: &'static str, text: &str) -> Translations {
    let id: LanguageIdentifier = tag.parse().expect("a language tag");
    let resource = FluentResource::try_new(text.to_owned()).expect("a file of Fluent");
    let mut bundle = FluentBundle::new_concurrent(vec![id]);
    bundle.set_use_isolating(false);
    bundle.add_resource(resource).expect("each text has a name of its own");
    Translations { tag, bundle }
}

/// A language that mails can be written in.
#[derive(Clone, Copy)]
pub struct MailLanguage(&'static Translations);

impl std::fmt::Debug for MailLanguage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.0.tag)
    }
}

impl MailLanguage {
    /// The language with this RFC 5646 tag, or English.
    pub fn from_tag(tag: &str) -> MailLanguage {
        let tag = tag.split('-').next().unwrap_or_default();
        let known = LANGUAGES.iter().find(|language| language.tag.eq_ignore_ascii_case(tag));
        MailLanguage(known.unwrap_or(&LANGUAGES[0]))
    }

    /// The language of a country (ISO 3166-1). A country with several of our languages gets English.
    pub fn from_country(code: &str) -> MailLanguage {
        MailLanguage::from_tag(match code.to_ascii_uppercase().as_str() {
            "DE" | "AT" | "LI" => "de",
            "FR" | "MC" => "fr",
            "NL" | "SR" => "nl",
            _ => "en",
        })
    }

    pub fn tag(self) -> &'static str {
        self.0.tag
    }

    /// Formats a text, or one of its attributes.
    ///
    /// # Panics
    /// In tests, if there is no such text.
    fn t_args(self, id: &str, attribute: Option<&str>, args: &[TemplateArg]) -> String {
        let message = self.0.bundle.get_message(id);
        let pattern = message.and_then(|message| match attribute {
            Some(name) => message.get_attribute(name).map(|attribute| attribute.value()),
            None => message.value(),
        });
        debug_assert!(pattern.is_some(), "there is no text {id} {attribute:?} in {self:?}");
        let Some(pattern) = pattern else { return String::new() };
        let args: FluentArgs<'_> =
            args.iter().map(|(name, value)| (*name, FluentValue::from(value))).collect();
        let mut errors = Vec::new();
        let text = self.0.bundle.format_pattern(pattern, Some(&args), &mut errors).into_owned();
        debug_assert!(errors.is_empty(), "{id} {attribute:?} in {self:?}: {errors:?}");
        text
    }

    /// `1 March 2027`, from `2027-03-01`.
    pub fn day(self, date: &str) -> String {
        let part = |n: usize| date.split('-').nth(n).unwrap_or_default().trim_start_matches('0').to_owned();
        let month = self.t_args(&format!("month-{}", part(1)), None, &[]);
        let [day, year] = [part(2), part(0)].map(TemplateValue::Text);
        self.t_args("date", None, &[("day", day), ("month", TemplateValue::Text(month)), ("year", year)])
    }

    /// Joins words: `a, b and c`.
    pub fn list(self, mut words: Vec<String>) -> String {
        let Some(last) = words.pop() else { return String::new() };
        if words.is_empty() {
            return last;
        }
        self.t_args(
            "and",
            None,
            &[("first", TemplateValue::Text(words.join(", "))), ("last", TemplateValue::Text(last))],
        )
    }

    /// A text of `lang/` without arguments.
    pub fn t(self, id: &str) -> String {
        self.t_args(id, None, &[])
    }
}

/// The name and value of a variable in a text.
pub type TemplateArg = (&'static str, TemplateValue);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TemplateValue {
    Text(String),
    Number(u64),
}

impl From<&str> for TemplateValue {
    fn from(text: &str) -> TemplateValue {
        TemplateValue::Text(text.to_owned())
    }
}

impl From<String> for TemplateValue {
    fn from(text: String) -> TemplateValue {
        TemplateValue::Text(text)
    }
}

impl From<u64> for TemplateValue {
    fn from(number: u64) -> TemplateValue {
        TemplateValue::Number(number)
    }
}

impl From<&TemplateValue> for FluentValue<'static> {
    fn from(value: &TemplateValue) -> Self {
        match value {
            TemplateValue::Text(text) => text.clone().into(),
            TemplateValue::Number(number) => (*number).into(),
        }
    }
}

/// One section of a mail: the name of a text in `lang/`, and its arguments.
#[derive(Clone, Debug)]
pub struct TemplateSection {
    pub template: &'static str,
    pub args: Vec<TemplateArg>,
}

/// The content of a mail, before it is rendered.
#[derive(Clone, Debug)]
pub struct MailContent {
    pub language: MailLanguage,
    /// The first one gives the subject.
    pub sections: Vec<TemplateSection>,
    pub link: Option<String>,
    /// The registrar's name, if it can help.
    pub registrar: Option<String>,
}

impl MailContent {
    /// Returns subject and text.
    pub fn render(&self) -> (String, String) {
        let MailContent { language, sections, .. } = self;
        let subject =
            sections.first().map(|part| language.t_args(part.template, Some("subject"), &part.args));
        let mut text = String::new();
        for part in sections {
            paragraphs(&mut text, &language.t_args(part.template, Some("text"), &part.args));
        }
        if let Some(link) = &self.link {
            paragraphs(&mut text, &language.t("link"));
            // alone in its line and never broken, so that every program finds its end
            let _ = write!(text, "{link}\n\n");
        }
        if let Some(registrar) = &self.registrar {
            paragraphs(
                &mut text,
                &language.t_args("registrar", None, &[("registrar", registrar.as_str().into())]),
            );
        }
        paragraphs(&mut text, &language.t("end"));
        (subject.unwrap_or_default(), text.trim_end().to_owned() + "\n")
    }
}

/// Adds paragraphs with lines of a readable length.
fn paragraphs(out: &mut String, text: &str) {
    for paragraph in text.split("\n\n") {
        let mut column = 0;
        for word in paragraph.split_whitespace() {
            let length = word.chars().count();
            if column > 0 && column + 1 + length > WIDTH {
                out.push('\n');
                column = 0;
            } else if column > 0 {
                out.push(' ');
                column += 1;
            }
            out.push_str(word);
            column += length;
        }
        out.push_str("\n\n");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// The texts and attributes of a file, with their variables.
    fn shape(text: &str) -> BTreeSet<String> {
        let mut id = String::new();
        let mut all = BTreeSet::new();
        for line in text.lines().filter(|line| !line.starts_with('#')) {
            let name = line.split_once(" =").map(|(name, _)| name.trim());
            if let Some(name) =
                name.filter(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c)))
            {
                id = match name.strip_prefix('.') {
                    Some(attribute) => format!("{}.{attribute}", id.split('.').next().unwrap_or_default()),
                    None => name.to_owned(),
                };
                all.insert(id.clone());
            }
            let variables =
                line.split('$').skip(1).map(|rest| rest.split(|c: char| !c.is_alphanumeric()).next());
            all.extend(variables.flatten().map(|variable| format!("{id} ${variable}")));
        }
        all
    }

    #[test]
    fn all_languages_have_the_same_keys() {
        let [(_, english), others @ ..] = FILES;
        let (english, _) = english.split_once("## To the registry's staff").unwrap();
        for (tag, text) in others {
            let (own, expected) = (shape(text), shape(english));
            let differ: Vec<_> = own.symmetric_difference(&expected).collect();
            assert!(differ.is_empty(), "{tag}: {differ:?}");
        }
    }

    #[test]
    fn mail_has_one_link_and_short_lines() {
        let link = format!("https://registry.example/verify/{}", "a".repeat(60));
        for (tag, _) in FILES {
            let language = MailLanguage::from_tag(tag);
            assert_eq!(language.tag(), tag);
            let args: Vec<TemplateArg> = vec![
                ("name", "shop.example".into()),
                ("others", 2.into()),
                ("claims", language.list(vec![language.t("claim-email"), language.t("claim-phone")]).into()),
                ("date", language.day("2027-03-01").into()),
            ];
            let sections = vec![TemplateSection { template: "ask", args }];
            let content = MailContent {
                language,
                sections,
                link: Some(link.clone()),
                registrar: Some("Alpha Ltd".into()),
            };
            let (subject, text) = content.render();
            assert!(subject.contains("shop.example"), "{subject}");
            assert!(text.contains("2027") && text.contains("Alpha Ltd"), "{text}");
            assert_eq!(text.matches("://").count(), 1, "{text}");
            assert!(text.lines().all(|line| line == link || line.chars().count() <= WIDTH), "{text}");
            assert!(!text.contains(['{', '}']), "{text}");
        }
    }

    #[test]
    fn countries_with_several_languages_get_english() {
        let tags =
            ["AT", "nl", "FR", "BE", "CH", "US", ""].map(|code| MailLanguage::from_country(code).tag());
        assert_eq!(tags, ["de", "nl", "fr", "en", "en", "en", "en"]);
        assert_eq!(MailLanguage::from_tag("de-AT").tag(), "de");
    }
}
