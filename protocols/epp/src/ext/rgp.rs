//! The extension `rgp-1.0` (RFC 3915): restores deleted names and shows grace period statuses.

use registry::{Timestamp, domain::RestoreOp};

use crate::{
    response::ResponseBody,
    xml::{
        Element, Ns, SyntaxError, date_time,
        simple_types::{collapse, enumeration, language},
    },
};

/// What `rgp:update` asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestoreRequest {
    pub op: RestoreOp,
    /// The texts of the report, each with the name of its element.
    pub report: Option<String>,
}

/// Parses `updateType`.
pub fn update(element: &Element<'_>) -> Result<RestoreRequest, SyntaxError> {
    element.seq(|s| s.one("restore", restore))
}

fn restore(element: &Element<'_>) -> Result<RestoreRequest, SyntaxError> {
    const OPS: [(&str, RestoreOp); 2] = [("report", RestoreOp::Report), ("request", RestoreOp::Request)];
    element.seq(|s| {
        let op = enumeration(element, "the attribute op", &s.required_attr("op")?, &OPS)?;
        Ok(RestoreRequest { op, report: s.opt("report", report)? })
    })
}

/// Parses `reportType`. The registrar's statements are stored, not checked.
fn report(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.seq(|s| {
        s.one("preData", mixed)?;
        s.one("postData", mixed)?;
        s.one("delTime", |e| e.leaf(|_, text| date_time(e, text)))?;
        s.one("resTime", |e| e.leaf(|_, text| date_time(e, text)))?;
        s.one("resReason", text)?;
        s.many("statement", 1..=2, text)?;
        s.opt("other", mixed)?;
        Ok(element.children.iter().map(|part| format!("{}:{}\n", part.local, inner_text(part))).collect())
    })
}

/// Parses `mixedType`: text and any elements.
fn mixed(element: &Element<'_>) -> Result<(), SyntaxError> {
    element.mixed(|_| Ok(()))
}

/// Parses `reportTextType`.
fn text(element: &Element<'_>) -> Result<(), SyntaxError> {
    element.mixed(|s| s.attr("lang").map_or(Ok(()), |tag| language(element, &tag).map(drop)))
}

/// Returns all text in an element, with that of its children at the end.
fn inner_text(element: &Element<'_>) -> String {
    let direct_text = collapse(&element.text);
    let direct_text = if direct_text.is_empty() { String::new() } else { format!(" {direct_text}") };
    element.children.iter().map(inner_text).fold(direct_text, |all, inner| all + &inner)
}

/// Adds `infData` or `upData` to a response, if there is a status. A status's text says when it ends, if that is given.
pub(crate) fn extend<W>(
    local: &'static str,
    statuses: Vec<(W, Option<Timestamp>)>,
    response: ResponseBody,
) -> ResponseBody
where
    W: AsRef<str> + Send + Sync + 'static,
{
    if statuses.is_empty() {
        return response;
    }
    response.with_extension(Ns::Rgp, move |w| {
        w.element(&format!("rgp:{local}"), &[("xmlns:rgp", Ns::Rgp.uri())], |w| {
            for (word, until) in &statuses {
                let attributes = [("s", word.as_ref())];
                match until {
                    Some(until) => w.leaf_with("rgp:rgpStatus", &attributes, &format!("until {until}")),
                    None => w.empty("rgp:rgpStatus", &attributes),
                }
            }
        });
    })
}
