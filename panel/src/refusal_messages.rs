//! Messages for refusals: what was wrong, and what to do. They come from `lang/`, or else from the refusal itself.

use crate::i18n::{Arg, Texts};
use registry::{Refusal, Unavailable};

/// Says what was wrong.
pub fn refusal_message(texts: Texts, refusal: &Refusal) -> String {
    let text = operations::command_hint::complete(&refusal.to_string());
    let element = refusal.element().map(|(_, text)| text).unwrap_or_default();
    // a handle such as `alpha` keeps its case
    let begins_with_object = text.split([' ', ':']).next().is_some_and(|word| word == element);
    let fallback = if begins_with_object { with_full_stop(&text) } else { to_sentence(&text) };
    let args: [Arg<'_>; 1] = [("what", element.into())];
    texts.find(&format!("refusal-{}", refusal.reason().replace('_', "-")), &args).unwrap_or(fallback)
}

/// Says what to do about a refusal with this reason. `None`: the sentence is enough.
pub fn advice(texts: Texts, reason: &str) -> Option<String> {
    texts.find(&format!("advice-{}", reason.replace('_', "-")), &[])
}

pub fn unavailable_message(texts: Texts, error: &Unavailable) -> String {
    let id = match error {
        Unavailable::NoLeader => "unavailable-no-leader",
        Unavailable::Unknown { .. } => "unavailable-unknown",
        Unavailable::Busy => "unavailable-busy",
        Unavailable::ClockDiffers { .. } | Unavailable::ClockHeld => "unavailable-clock",
        Unavailable::DiskFull | Unavailable::Storage(_) => "unavailable-node",
    };
    texts.t(id)
}

/// Adds a capital letter and a full stop.
pub fn to_sentence(text: &str) -> String {
    with_full_stop(&capitalize(text))
}

/// Capitalizes the first word, unless it is an identifier such as `www.example.test` or `clientHold`.
pub fn capitalize(text: &str) -> String {
    let word = text.split(' ').next().unwrap_or_default().trim_end_matches([':', ',', '.']);
    let mut characters = text.chars();
    match characters.next() {
        Some(first) if word == "e-mail" || word.chars().all(char::is_lowercase) => {
            format!("{}{}", first.to_uppercase(), characters.as_str())
        }
        _ => text.to_owned(),
    }
}

fn with_full_stop(text: &str) -> String {
    format!("{text}{}", if text.ends_with(['.', '?', '!']) { "" } else { "." })
}

#[cfg(test)]
mod tests {
    use super::to_sentence;

    #[test]
    fn names_keep_their_case() {
        assert_eq!(to_sentence("the name is taken"), "The name is taken.");
        for text in
            ["xn--orp-ooa.kelp: no IDNs here.", "www.bakery.kelp does not exist.", "clientHold is set."]
        {
            assert_eq!(to_sentence(text), text);
        }
    }
}
