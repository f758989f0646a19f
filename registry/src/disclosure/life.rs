//! The timed steps of a request: warnings, and the deletion of stored data. None of them decides the request.

use super::{CONFIRM_MS, COPY_MS, PAPERS_YEARS, Papers, Request, WARNINGS, by_number, send, write};
use crate::{
    due::{Kind, Next},
    event::{Alert, Event},
    mail::LetterKind,
    refusal::Stop,
    rule::Act,
    time::Timestamp,
};

impl Request {
    /// What time does next, and when.
    pub fn next(&self) -> Option<Next> {
        let at = match (self.received, &self.answer) {
            (None, _) => Some(self.asked.plus_ms(CONFIRM_MS)),
            (Some(received), None) => self.next_warning(received),
            (Some(_), Some(answer)) => {
                let copy = self.papers.copy.as_ref().map(|_| answer.at.plus_ms(COPY_MS));
                let notice = answer.tell.filter(|_| !answer.is_told);
                let papers = (!self.papers.is_empty()).then(|| answer.at.plus_years(PAPERS_YEARS));
                [copy, notice, papers].into_iter().flatten().min()
            }
        };
        at.map(|at| Next { at, kind: Kind::Life })
    }

    fn next_warning(&self, received: Timestamp) -> Option<Timestamp> {
        let third = self.span() / i64::from(WARNINGS);
        (self.warnings < WARNINGS).then(|| received.plus_ms(third * i64::from(self.warnings + 1)))
    }
}

/// Does the next step of a request. Returns its name in the journal.
pub(crate) fn turn(act: &mut Act<'_>, number: u64) -> Result<&'static str, Stop> {
    let old = by_number(act, number)?.ok_or(Stop::Superseded)?;
    let mut new = old.clone();
    let Some(received) = old.received else {
        write(act, number, Some(&old), None)?;
        return Ok("disclosure_lapse");
    };
    let step = match &mut new.answer {
        None => {
            new.warnings += 1;
            let (name, due) = (old.name.clone(), received.plus_ms(old.span()));
            act.tell(Event::Alert(Box::new(Alert::Request { request: number, name, due })));
            "disclosure_warning"
        }
        Some(answer) if answer.tell.is_some_and(|tell| tell <= act.at) && !answer.is_told => {
            answer.is_told = true;
            send(act, number, &mut new, LetterKind::Disclosed { request: number })?;
            "disclosure_tell"
        }
        Some(answer) if new.papers.copy.is_some() && answer.at.plus_ms(COPY_MS) <= act.at => {
            new.papers.copy = None;
            "disclosure_close"
        }
        Some(_) => {
            new.papers = Papers::default();
            "disclosure_forget"
        }
    };
    write(act, number, Some(&old), Some(&new))?;
    Ok(step)
}
