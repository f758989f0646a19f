//! The three forms of `launch:check` (RFC 8334 section 3.1).

use registry::{
    Refusal, RuleError,
    launch::{self, PhaseName},
};
use storage::View;

use super::{phase, write_phase};
use crate::{
    cooperative_yield::map_yielding,
    error::CommandError,
    response::ResponseBody,
    xml::{Element, Ns, SyntaxError, XmlWriter, simple_types::enumeration},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    Claims,
    Availability,
    Trademark,
}

#[derive(Debug)]
pub struct LaunchCheck {
    form: Form,
    phase: Option<PhaseName>,
}

/// Parses `checkType`.
pub fn parse(element: &Element<'_>) -> Result<LaunchCheck, SyntaxError> {
    const FORMS: [(&str, Form); 3] =
        [("claims", Form::Claims), ("avail", Form::Availability), ("trademark", Form::Trademark)];
    element.seq(|s| {
        let form = s.attr("type").map(|word| enumeration(element, "the attribute type", &word, &FORMS));
        Ok(LaunchCheck { form: form.transpose()?.unwrap_or(Form::Claims), phase: s.opt("phase", phase)? })
    })
}

impl LaunchCheck {
    /// Whether the response has claim keys instead of availability.
    pub(crate) fn wants_keys(&self) -> bool {
        self.form != Form::Availability
    }

    /// A wrong phase refuses the whole check. Anything else that is wrong with a name only makes it unavailable.
    pub(crate) fn ensure_phase(&self, view: &View, name: &str) -> Result<(), RuleError> {
        let Some(phase) = &self.phase else { return Ok(()) };
        match launch::ensure_phase(view, name, phase) {
            Err(RuleError::Refused(refusal)) if !matches!(refusal, Refusal::PhaseMismatch { .. }) => Ok(()),
            result => result,
        }
    }

    pub(crate) async fn claim_keys(
        self,
        view: &View,
        names: Vec<String>,
    ) -> Result<ResponseBody, CommandError> {
        let with_key = |name: String| {
            let key = match self.form {
                Form::Trademark => launch::trademark_key(view, &name),
                _ => launch::claim_key(view, &name, self.phase.as_ref()),
            };
            match key {
                Ok(key) => Ok((name, key)),
                Err(error) => Err(CommandError::of_checked_name(error, Ns::Domain, &name)),
            }
        };
        let keys = map_yielding(names, with_key).await?;
        Ok(ResponseBody::default().with_extension(Ns::Launch, move |w| self.render(w, &keys)))
    }

    /// Writes `chkDataType`.
    fn render(&self, w: &mut XmlWriter, keys: &[(String, Option<String>)]) {
        w.element("launch:chkData", &[("xmlns:launch", Ns::Launch.uri())], |w| {
            if let Some(phase) = &self.phase {
                write_phase(w, phase);
            }
            for (name, key) in keys {
                w.element("launch:cd", &[], |w| {
                    w.leaf_with("launch:name", &[("exists", if key.is_some() { "1" } else { "0" })], name);
                    if let Some(key) = key {
                        w.leaf_with("launch:claimKey", &[("validatorID", "tmch")], key);
                    }
                });
            }
        });
    }
}
