//! Writes a finding's message or step in the user's language.

use crate::i18n::{Arg, Texts};
use operations::doctor::{FilledVariable, FindingText};

pub fn translate(texts: Texts, text: &FindingText) -> String {
    text.render(&|id, values| texts.t_args(&format!("doctor-text-{id}"), &args(values)))
}

/// For a step beside a link to its form. A sentence that names a command has a second wording without it.
pub fn translate_beside_form(texts: Texts, step: &FindingText) -> String {
    step.render(&|id, values| {
        let args = args(values);
        let without_command = texts.find(&format!("doctor-form-{id}"), &args);
        without_command.unwrap_or_else(|| texts.t_args(&format!("doctor-text-{id}"), &args))
    })
}

fn args(values: Vec<FilledVariable>) -> Vec<Arg<'static>> {
    values.into_iter().map(|(name, value)| (name, value.into())).collect()
}
