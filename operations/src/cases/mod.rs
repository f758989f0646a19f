//! Abuse cases, court orders and disputes.

mod actions;
mod attachments;
mod effects;
mod feed_scanner;
mod measure_options;
mod open;
mod preview;
mod reported_names;
mod show;
mod statistics;

pub use actions::*;
pub use attachments::*;
pub use effects::*;
pub use feed_scanner::*;
pub use measure_options::*;
pub use open::*;
pub use preview::*;
pub use reported_names::*;
pub use show::*;
pub use statistics::*;

use crate::{ApiError, shared_services::Services};
use clap::builder::PossibleValuesParser;
use registry::{
    EmailAddress,
    cases::{CaseAudience, Category, Evidence, MeasureKind, MeasureOrder},
    crypto::document::{Document, Person},
    types::unsafe_chars::is_unprintable,
};
use serde::Serialize;

/// The longest text of a report or a note, and the longest name of a person, in characters.
pub const CASE_TEXT_MAX: usize = 10_000;
const PERSON_NAME_MAX: usize = 100;
/// How long the URLs of one document can be together, in bytes.
pub const CASE_URL_BYTES_MAX: usize = 64 << 10;

/// Who can be told of a measure or an outcome.
pub const CASE_AUDIENCE: [&str; 2] = ["reporter", "registrant"];

impl Services {
    /// Seals a value under a new id.
    pub fn seal_document(&self, value: &impl Serialize) -> Result<Document, ApiError> {
        let id = random::u64();
        let nonce = random::bytes();
        Ok(Document::seal(self.keys.for_repository(&self.repository), id, nonce, value)?)
    }

    /// Checks and seals a text with its URLs; `None` if there is neither.
    pub fn seal_evidence(&self, text: &str, urls: Vec<String>) -> Result<Option<Document>, ApiError> {
        let text = text.trim().replace("\r\n", "\n");
        if text.chars().count() > CASE_TEXT_MAX {
            return Err(ApiError::bad_request(
                "text",
                format!("a text has at most {CASE_TEXT_MAX} characters"),
            ));
        }
        if urls.iter().map(|url| url.len() + 1).sum::<usize>() > CASE_URL_BYTES_MAX {
            let message =
                format!("the URLs take more than {} KiB: add the rest in a note", CASE_URL_BYTES_MAX >> 10);
            return Err(ApiError::bad_request("urls", message));
        }
        let evidence = Evidence { text, urls };
        (evidence != Evidence::default()).then(|| self.seal_document(&evidence)).transpose()
    }

    /// Checks and seals a reporter or a lock contact.
    pub fn seal_person(&self, person: &Person) -> Result<Document, ApiError> {
        if EmailAddress::parse(&person.email).is_none() {
            return Err(ApiError::bad_request("email", "an email address looks like ada@example.com"));
        }
        if person.name.chars().count() > PERSON_NAME_MAX || person.name.chars().any(is_unprintable) {
            let message = format!("a name is one line of at most {PERSON_NAME_MAX} characters");
            return Err(ApiError::bad_request("name", message));
        }
        self.seal_document(person)
    }
}

/// The value with this word, or an error that lists all words.
fn parse_word<T: Copy + ToString>(field: &str, word: &str, all: &[T]) -> Result<T, ApiError> {
    all.iter().copied().find(|known| known.to_string().eq_ignore_ascii_case(word)).ok_or_else(|| {
        let known: Vec<String> = all.iter().map(T::to_string).collect();
        ApiError::bad_request(field, format!("{field} is one of {}, not {word:?}", known.join(", ")))
    })
}

fn audience(words: &[String]) -> Result<CaseAudience, ApiError> {
    let known = words.iter().map(|word| parse_word("notify", word, &CASE_AUDIENCE));
    let known: Vec<&str> = known.collect::<Result<_, _>>()?;
    Ok(CaseAudience { reporter: known.contains(&"reporter"), registrant: known.contains(&"registrant") })
}

/// Who is told of a measure. A registrant always hears of a redirect, except by a court, which may forbid that.
fn measure_audience(
    words: &[String],
    category: Category,
    order: &MeasureOrder,
) -> Result<CaseAudience, ApiError> {
    let mut audience = audience(words)?;
    audience.registrant |= order.measure.kind() == MeasureKind::Redirect && category != Category::CourtOrder;
    Ok(audience)
}

/// The words of some values, for a command line.
fn choices<T: Copy>(all: &[T], word: fn(T) -> &'static str) -> PossibleValuesParser {
    PossibleValuesParser::new(all.iter().copied().map(word))
}
