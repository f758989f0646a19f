//! `launch:info`, and `launch:infData` in responses and poll messages (RFC 8334 sections 2.5 and 3.2).

use registry::launch::{ApplicationRef, LaunchInfo, PhaseName};

use super::{TOKEN_CHARS_MAX, phase, write_phase};
use crate::{
    command::read::ReadContext,
    error::CommandError,
    response::ResponseBody,
    xml::{
        Element, Ns, SyntaxError,
        simple_types::{boolean, token},
    },
};

#[derive(Debug)]
pub struct LaunchQuery {
    pub phase: PhaseName,
    /// `None` asks for the registered domain.
    pub application: Option<ApplicationRef>,
    includes_mark: bool,
}

/// Parses `infoType`.
pub fn parse(element: &Element<'_>) -> Result<LaunchQuery, SyntaxError> {
    element.seq(|s| {
        let includes_mark = s.attr("includeMark").map_or(Ok(false), |word| boolean(element, &word))?;
        let phase = s.one("phase", phase)?;
        let id = s.opt("applicationID", token(0, TOKEN_CHARS_MAX))?;
        let application = id.map(|id| ApplicationRef { id, phase: Some(phase.clone()) });
        Ok(LaunchQuery { phase, application, includes_mark })
    })
}

impl LaunchQuery {
    /// Adds what was found to the response, with the mark if it was requested.
    pub(crate) fn respond(
        self,
        ctx: &ReadContext<'_>,
        found: LaunchInfo,
        response: ResponseBody,
    ) -> Result<ResponseBody, CommandError> {
        let repository = ctx.service.cache.repository(ctx.view)?;
        let sealed = found.mark.as_ref().filter(|_| self.includes_mark);
        let mark =
            sealed.map(|mark| mark.open(ctx.service.keys.for_repository(&repository.name))).transpose()?;
        Ok(extend(LaunchInfo { phase: self.phase, ..found }, mark, response))
    }
}

/// Adds `infDataType`.
pub fn extend(info: LaunchInfo, mark_xml: Option<String>, response: ResponseBody) -> ResponseBody {
    response.with_extension(Ns::Launch, move |w| {
        w.element("launch:infData", &[("xmlns:launch", Ns::Launch.uri())], |w| {
            write_phase(w, &info.phase);
            if let Some(id) = info.application {
                w.plain("launch:applicationID", id);
            }
            if let Some(status) = info.status {
                w.empty("launch:status", &[("s", status.as_str())]);
            }
            if let Some(mark) = &mark_xml {
                w.canonical(mark);
            }
        });
    })
}
