//! The spans of a command, for traces. Only builds with the feature `traces` have them: otherwise everything here is
//! empty and costs nothing.
//!
//! A span lasts until its value is dropped. Nodes need not talk about traces: the spans of a command belong together by
//! its svTRID.

use crate::{Actor, Request, SvTrid};

/// The target under which `tracing` knows the spans.
pub const TARGET: &str = "namingo::trace";
/// The span that lasts as long as the whole command.
pub const ROOT: &str = "command";

/// A span of a registrar's command.
#[derive(Debug, Default)]
pub struct TraceSpan(#[cfg(feature = "traces")] Option<tracing::Span>);

impl TraceSpan {
    /// Begins the span [`ROOT`].
    #[cfg_attr(not(feature = "traces"), expect(unused_variables, reason = "see above"))]
    #[inline]
    pub fn root(svtrid: SvTrid) -> TraceSpan {
        #[cfg(feature = "traces")]
        return TraceSpan::begin(ROOT, svtrid);
        #[cfg(not(feature = "traces"))]
        TraceSpan::default()
    }

    /// Begins a span. Commands of the operator and scheduled tasks have none.
    #[cfg_attr(not(feature = "traces"), expect(unused_variables, reason = "see above"))]
    #[inline]
    pub fn of(name: &'static str, by: &Actor, svtrid: SvTrid) -> TraceSpan {
        #[cfg(feature = "traces")]
        if by.is_client() {
            return TraceSpan::begin(name, svtrid);
        }
        TraceSpan::default()
    }

    #[cfg(feature = "traces")]
    fn begin(name: &'static str, svtrid: SvTrid) -> TraceSpan {
        use tracing::field::Empty;
        TraceSpan(Some(tracing::info_span!(
            target: TARGET, parent: None, "step", name, %svtrid, verb = Empty, code = Empty
        )))
    }

    /// Adds the command and the result code.
    #[cfg_attr(not(feature = "traces"), expect(unused_variables, reason = "see above"))]
    #[inline]
    pub fn record_result(&self, command: &str, code: u16) {
        #[cfg(feature = "traces")]
        if let Some(span) = &self.0 {
            span.record("verb", command).record("code", code);
        }
    }
}

/// The same span of many commands, which are applied together.
#[derive(Debug)]
pub struct TraceSpans {
    #[cfg(feature = "traces")]
    name: &'static str,
    #[cfg(feature = "traces")]
    all: Vec<TraceSpan>,
}

impl TraceSpans {
    #[cfg_attr(not(feature = "traces"), expect(unused_variables, reason = "see above"))]
    #[inline]
    pub fn new(name: &'static str) -> TraceSpans {
        TraceSpans {
            #[cfg(feature = "traces")]
            name,
            #[cfg(feature = "traces")]
            all: Vec::new(),
        }
    }

    /// Begins the span of one more command.
    #[cfg_attr(not(feature = "traces"), expect(unused_variables, reason = "see above"))]
    #[inline]
    pub fn add(&mut self, request: &Request) {
        #[cfg(feature = "traces")]
        self.all.push(TraceSpan::of(self.name, &request.by, request.svtrid));
    }

    /// Ends all spans, as dropping them does.
    #[inline]
    pub fn end(self) {}
}
