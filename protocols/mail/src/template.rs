//! The content of our mails: plain text in the recipient's language, with one link at most. All texts are in `lang/`.
//!
//! Nothing that a registrant typed appears in a mail, except the domain name. Otherwise somebody could use the registry to
//! send their own words to strangers. Only messages from the contact form are quoted, and marked as such.

use std::fmt::Write;
use translations::{Arg, Catalog, FluentValue, Language};

/// Maximum characters in a line, unless a word is longer.
const WIDTH: usize = 72;

/// The texts of all mails.
pub static CATALOG: Catalog = Catalog::new(
    "mail",
    &[
        ("en", include_str!("../lang/en.ftl")),
        ("de", include_str!("../lang/de.ftl")),
        ("fr", include_str!("../lang/fr.ftl")),
        ("nl", include_str!("../lang/nl.ftl")),
    ],
);

/// A language that mails can be written in.
#[derive(Clone, Copy, Debug)]
pub struct MailLanguage(&'static Language);

impl MailLanguage {
    /// The language with this RFC 5646 tag, or English.
    pub fn from_tag(tag: &str) -> MailLanguage {
        MailLanguage(CATALOG.find(tag).unwrap_or(CATALOG.default_language()))
    }

    /// The language whose text `countries` names a country (ISO 3166-1), or English.
    pub fn from_country(code: &str) -> MailLanguage {
        let is_spoken = |language: &&Language| {
            let countries = language.text("countries").unwrap_or_default();
            countries.split_whitespace().any(|country| country.eq_ignore_ascii_case(code))
        };
        MailLanguage(CATALOG.all().iter().find(is_spoken).unwrap_or(CATALOG.default_language()))
    }

    pub fn tag(self) -> &'static str {
        self.0.tag()
    }

    /// Formats a text, or one of its attributes.
    ///
    /// # Panics
    /// In tests, if there is no such text, or a variable has no value.
    fn t_args(self, id: &str, attribute: Option<&str>, args: &[TemplateArg]) -> String {
        let args: Vec<Arg<'_>> = args.iter().map(|(name, value)| (*name, value.into())).collect();
        let text = self.0.format(id, attribute, &args);
        debug_assert!(text.as_ref().is_some_and(|text| !text.contains("{$")), "{id} {attribute:?}: {text:?}");
        text.unwrap_or_default()
    }

    /// `1 March 2027`, from `2027-03-01`.
    pub fn day(self, date: &str) -> String {
        let part = |n: usize| date.split('-').nth(n).unwrap_or_default().trim_start_matches('0').to_owned();
        let month = self.t_args(&format!("month-{}", part(1)), None, &[]);
        let [day, year] = [part(2), part(0)].map(TemplateValue::Text);
        self.t_args("date", None, &[("day", day), ("month", TemplateValue::Text(month)), ("year", year)])
    }

    /// A number or amount with this language's separators.
    pub fn number(self, digits: &str) -> String {
        self.0.number(digits)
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
            if let Some((_, TemplateValue::Text(words))) = part.args.iter().find(|(name, _)| *name == QUOTE) {
                quote(&mut text, words);
            }
        }

        if let Some(link) = &self.link {
            // mails to users, and about cases, mass changes and failures, introduce their link themselves
            if !sections.iter().any(|part| {
                ["user-", "case-", "mass-change", "failures-"].iter().any(|it| part.template.starts_with(it))
            }) {
                paragraphs(&mut text, &language.t("link"));
            }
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

/// The argument of a section with somebody else's words. They follow its text as a quotation.
pub(crate) const QUOTE: &str = "quote";

/// Marks every line, so that none can pass for the registry's.
fn quote(out: &mut String, words: &str) {
    for line in words.trim().lines() {
        let mut wrapped = String::new();
        paragraphs(&mut wrapped, line);
        for line in wrapped.trim_end().split('\n') {
            let _ = writeln!(out, "> {line}");
        }
    }
    out.push('\n');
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

/// A domain as its registrant knows it. The A-labels follow, since look-alike letters could mislead.
pub(crate) fn domain_text(name: &registry::DomainName) -> String {
    registry::types::idn::both_forms(name.as_str()).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_languages_have_the_same_texts() {
        assert_eq!(CATALOG.inconsistencies(), [""; 0]);
    }

    #[test]
    fn mail_has_one_link_and_short_lines() {
        let link = format!("https://registry.example/verify/{}", "a".repeat(60));
        for tag in ["en", "de", "fr", "nl"] {
            let language = MailLanguage::from_tag(tag);
            assert_eq!(language.tag(), tag);
            let args: Vec<TemplateArg> = vec![
                ("name", domain_text(&registry::DomainName::parse("xn--caf-dma.example").unwrap()).into()),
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
            assert!(subject.contains("café.example (xn--caf-dma.example)"), "{subject}");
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
