//! Reasons why a page can't be shown. Each has a page that says what to do.

use crate::{
    ask::Ask,
    part::{Act, Note, Page, Tone},
    refuse,
};
use registry::{Refusal, Stop, Unavailable};
use storage::Fault;

#[derive(Debug)]
pub enum Problem {
    /// Nobody is logged in.
    LogIn,
    /// The page doesn't exist, or belongs to another registrar.
    Missing,
    /// A link from a mail that is forged or old. Nobody learns which.
    Dead,
    /// The person's role doesn't allow it.
    Forbidden,
    /// The request came from another site.
    Foreign,
    /// Too many requests at a time.
    Busy,
    /// The source has reached a rate limit, which ends in so many seconds.
    TooMany(u64),
    Refused(Refusal),
    Unavailable(Unavailable),
    Fault(String),
}

impl From<Refusal> for Problem {
    fn from(refusal: Refusal) -> Problem {
        match refusal {
            Refusal::NotFound { .. } | Refusal::NotServed { .. } | Refusal::PersonUnknown { .. } => {
                Problem::Missing
            }
            other => Problem::Refused(other),
        }
    }
}

impl From<Stop> for Problem {
    fn from(stop: Stop) -> Problem {
        match stop {
            Stop::Refused(refusal) => refusal.into(),
            Stop::Superseded | Stop::Due(_) => Problem::Busy,
            Stop::Fault(fault) => fault.into(),
        }
    }
}

impl From<Fault> for Problem {
    fn from(fault: Fault) -> Problem {
        Problem::Fault(fault.to_string())
    }
}

impl From<Unavailable> for Problem {
    fn from(why: Unavailable) -> Problem {
        Problem::Unavailable(why)
    }
}

impl Problem {
    pub fn status(&self) -> u16 {
        match self {
            Problem::LogIn => 401,
            Problem::Forbidden | Problem::Foreign => 403,
            Problem::Missing | Problem::Dead => 404,
            Problem::Refused(_) => 422,
            Problem::Busy | Problem::TooMany(_) => 429,
            Problem::Fault(_) => 500,
            Problem::Unavailable(_) => 503,
        }
    }

    /// The page for this problem.
    pub fn page(&self, ask: &Ask) -> Page {
        let id = match self {
            Problem::LogIn => "problem-log-in",
            Problem::Missing => "problem-missing",
            Problem::Dead => "problem-dead",
            Problem::Forbidden => "problem-forbidden",
            Problem::Foreign => "problem-foreign",
            Problem::Busy => "problem-busy",
            Problem::TooMany(_) => "problem-too-many",
            Problem::Refused(_) => "problem-refused",
            Problem::Unavailable(_) => "problem-unavailable",
            Problem::Fault(why) => {
                tracing::error!(%why, page = %ask.here, "a page of the panel met a fault");
                "problem-fault"
            }
        };
        let text = match self {
            Problem::Refused(refusal) => refuse::sentence(ask.texts, refusal),
            Problem::Unavailable(why) => refuse::unavailable(ask.texts, why),
            Problem::TooMany(wait_s) => {
                ask.tell("problem-too-many-text", &[("n", wait_s.div_ceil(60).into())])
            }
            _ => ask.say(&format!("{id}-text")),
        };
        let page = Page::new("", ask.say(id)).block(Note::new(Tone::Bad, text));
        if ask.is_public { page } else { page.act(Act::new("/", ask.say("to-overview"))) }
    }
}
