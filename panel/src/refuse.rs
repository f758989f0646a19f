//! Explains refusals: what was wrong, and what to do. `lang/` has sentences for people. Without one, the registry's own
//! sentence is used.

use crate::text::{Arg, Texts};
use registry::{Refusal, Unavailable};

/// Says what was wrong.
pub fn sentence(texts: Texts, refusal: &Refusal) -> String {
    let own = upper(&admin::hint::complete(&refusal.to_string()));
    let element = refusal.element().map(|(_, text)| text).unwrap_or_default();
    let args: [Arg<'_>; 1] = [("what", element.into())];
    texts.find(&format!("refusal-{}", refusal.reason().replace('_', "-")), &args).unwrap_or(own)
}

/// Says what to do about a refusal with this reason. `None`: the sentence is enough.
pub fn advice(texts: Texts, reason: &str) -> Option<String> {
    texts.find(&format!("advice-{}", reason.replace('_', "-")), &[])
}

pub fn unavailable(texts: Texts, why: &Unavailable) -> String {
    let id = match why {
        Unavailable::NoLeader => "unavailable-no-leader",
        Unavailable::Unknown { .. } => "unavailable-unknown",
        Unavailable::Busy => "unavailable-busy",
        Unavailable::ClockDiffers { .. } | Unavailable::ClockHeld => "unavailable-clock",
        Unavailable::DiskFull | Unavailable::Fault(_) => "unavailable-node",
    };
    texts.say(id)
}

/// Adds a capital letter and a full stop.
fn upper(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|c| c.to_uppercase().to_string()).unwrap_or_default();
    let stop = if text.ends_with(['.', '?', '!']) { "" } else { "." };
    format!("{first}{}{stop}", letters.as_str())
}
