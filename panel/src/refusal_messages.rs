//! Messages for refusals: what was wrong, and what to do. They come from `lang/`, or else from the refusal itself.

use crate::i18n::{Arg, Texts};
use registry::{Refusal, Unavailable};

/// Says what was wrong.
pub fn refusal_message(texts: Texts, refusal: &Refusal) -> String {
    let fallback = to_sentence(&operations::command_hint::complete(&refusal.to_string()));
    let element = refusal.element().map(|(_, text)| text).unwrap_or_default();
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
    let mut characters = text.chars();
    let first = characters.next().map(|c| c.to_uppercase().to_string()).unwrap_or_default();
    let stop = if text.ends_with(['.', '?', '!']) { "" } else { "." };
    format!("{first}{}{stop}", characters.as_str())
}
