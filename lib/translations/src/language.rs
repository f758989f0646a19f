//! One language: its texts and its format of numbers.

use fluent_bundle::{FluentArgs, FluentResource, FluentValue, concurrent::FluentBundle};
use std::sync::OnceLock;

/// The name and value of a variable in a text.
pub type Arg<'a> = (&'static str, FluentValue<'a>);

/// The texts of one language. They are parsed when the first one is needed.
pub struct Language {
    tag: String,
    sources: Vec<String>,
    bundle: OnceLock<FluentBundle<FluentResource>>,
    /// Of thousands, and of decimals.
    separators: OnceLock<(String, String)>,
}

impl std::fmt::Debug for Language {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.tag)
    }
}

impl Language {
    /// A text of a later source replaces that of an earlier one.
    pub(crate) fn new(tag: &str, sources: impl Iterator<Item = String>) -> Language {
        Language {
            tag: tag.to_owned(),
            sources: sources.collect(),
            bundle: OnceLock::new(),
            separators: OnceLock::new(),
        }
    }

    fn bundle(&self) -> &FluentBundle<FluentResource> {
        self.bundle.get_or_init(|| {
            let mut bundle = FluentBundle::new_concurrent(vec![self.tag.parse().unwrap_or_default()]);
            // templates isolate names that could change the direction of a line
            bundle.set_use_isolating(false);
            for source in &self.sources {
                // the operator's files were checked when they were read, and a test checks the built-in ones
                let resource = FluentResource::try_new(source.clone());
                bundle.add_resource_overriding(resource.unwrap_or_else(|(rest, _)| rest));
            }
            bundle
        })
    }

    fn separators(&self) -> &(String, String) {
        self.separators.get_or_init(|| {
            let thousands = self.text("thousands-separator").unwrap_or_default();
            (thousands, self.text("decimal-separator").unwrap_or_else(|| ".".into()))
        })
    }

    /// Its RFC 5646 tag.
    pub fn tag(&self) -> &str {
        &self.tag
    }

    /// What its speakers call it.
    pub fn name(&self) -> String {
        let name =
            self.text("language-name").filter(|name| name != "English" || self.tag == crate::DEFAULT_TAG);
        name.unwrap_or_else(|| self.tag.clone())
    }

    pub fn has(&self, id: &str) -> bool {
        self.bundle().has_message(id)
    }

    /// A text without variables.
    pub fn text(&self, id: &str) -> Option<String> {
        self.format(id, None, &[])
    }

    /// A text, or one of its attributes, with values in its variables.
    pub fn format(&self, id: &str, attribute: Option<&str>, args: &[Arg<'_>]) -> Option<String> {
        let message = self.bundle().get_message(id)?;
        let pattern = match attribute {
            Some(name) => message.get_attribute(name)?.value(),
            None => message.value()?,
        };
        let args: FluentArgs<'_> = args.iter().map(|(name, value)| (*name, self.localize(value))).collect();
        Some(self.bundle().format_pattern(pattern, Some(&args), &mut Vec::new()).into_owned())
    }

    /// Fluent doesn't group digits. A number that needs it becomes text, and so selects the plural form `other`.
    fn localize<'a>(&self, value: &FluentValue<'a>) -> FluentValue<'a> {
        match value {
            FluentValue::Number(number) if number.value.abs() >= 1000.0 => {
                self.number(&format!("{:.0}", number.value)).into()
            }
            other => other.clone(),
        }
    }

    /// Writes a number such as `-1234.50` with this language's separators. What follows the number stays.
    pub fn number(&self, digits: &str) -> String {
        let unsigned = digits.trim_start_matches('-');
        let (whole, rest) =
            unsigned.split_at(unsigned.find(|c: char| !c.is_ascii_digit()).unwrap_or(unsigned.len()));
        let mut out = String::with_capacity(digits.len() + 4);
        if digits.starts_with('-') {
            out.push('−');
        }
        for (at, digit) in whole.chars().enumerate() {
            if at > 0 && (whole.len() - at).is_multiple_of(3) {
                out.push_str(&self.separators().0);
            }
            out.push(digit);
        }
        match rest.strip_prefix('.') {
            Some(fraction) => out + &self.separators().1 + fraction,
            None => out + rest,
        }
    }

    /// Whether it writes nine and a half as `9,5`.
    pub fn has_decimal_comma(&self) -> bool {
        self.separators().1 == ","
    }
}
