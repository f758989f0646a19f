//! Everything that staff and registrars do in an open case.

use super::{
    CaseAudience, CaseOutcome, CaseState, CaseStep, DomainCase, MeasureKind, MeasureOrder, invalid, load,
    measures, not_found, notices, write,
};
use crate::{
    Timestamp,
    crypto::document::Document,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// How many answers one registrar can give in a case.
const ANSWERS_MAX: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainCaseAct {
    pub number: u64,
    pub action: CaseAction,
    /// With [`super::Evidence`]. Registrars see that of a measure on their domains, and their own answers.
    pub note: Option<Document>,
    /// Who gets a mail about a measure, its lifting or the outcome.
    #[serde(with = "storage::Since::<4>")]
    pub notify: CaseAudience,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseAction {
    /// Only the note.
    Note,
    AddDomains {
        names: Vec<String>,
    },
    Measure(MeasureOrder),
    /// Undoes one measure. No names: for all domains that have it.
    Lift {
        kind: MeasureKind,
        names: Vec<String>,
    },
    /// A new deadline: for the registrars if the case is referred, otherwise for staff.
    Deadline {
        due: Timestamp,
    },
    /// A registrar answers with the note.
    Answer,
    /// Undoes all measures that can be undone.
    Close {
        outcome: CaseOutcome,
    },
}

impl Rule for DomainCaseAct {
    fn object(&self) -> String {
        format!("case {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let number = self.number;
        let old = load(ctx, number)?;
        self.validate(ctx, &old)?;

        let note = self.note.as_ref().map(|document| document.store(ctx)).transpose()?;
        let recipients = self.notify.recipients(ctx, number, &old, &self.action)?;
        let mut new = old.clone();
        match &self.action {
            CaseAction::Note => new.log(ctx, CaseStep::Note, note, Vec::new()),
            CaseAction::AddDomains { names } => {
                let domains = new.add_domains(ctx, names)?;
                if domains > 0 && new.due.is_none() {
                    new.return_to_staff(ctx, old.state);
                }
                new.log(ctx, CaseStep::DomainsAdded { domains }, note, Vec::new());
            }
            CaseAction::Measure(order) => order.carry_out(ctx, number, &mut new, note)?,
            CaseAction::Lift { kind, names } => {
                measures::lift(ctx, number, &mut new, *kind, names, note)?;
            }
            CaseAction::Deadline { due } => {
                let is_referred = new.state == CaseState::Referred;
                if is_referred && *due <= ctx.at {
                    return Err(invalid("the registrars' deadline must be in the future"));
                }
                new.set_deadline(ctx, *due);
                let to = if is_referred { new.awaited.clone() } else { Vec::new() };
                new.log(ctx, CaseStep::Deadline { due: *due }, note, to);
            }
            CaseAction::Answer => answer(ctx, &mut new, note)?,
            CaseAction::Close { outcome } => {
                measures::lift_all(ctx, number, &mut new)?;
                (new.state, new.due, new.alert) = (CaseState::Closed, None, None);
                new.awaited.clear();
                new.log(ctx, CaseStep::Closed { outcome: *outcome }, note, old.registrars());
                notices::closed(ctx, number, &new);
            }
        }

        recipients.notify(ctx, &mut new)?;
        write(ctx, number, Some(&old), &new)?;
        Ok(Reply::Ok)
    }
}

impl DomainCaseAct {
    fn validate(&self, ctx: &RuleContext<'_>, case: &DomainCase) -> Result<(), RuleError> {
        match ctx.by.registrar() {
            Some(id) if !case.registrars().contains(&id) => return Err(not_found(self.number).into()),
            Some(_) if self.action != CaseAction::Answer => return Err(Refusal::NotOperator.into()),
            _ => {}
        }
        case.ensure_open(self.number)?;
        if self.note.is_none() && matches!(self.action, CaseAction::Note | CaseAction::Answer) {
            return Err(invalid("the text is missing"));
        }
        if !matches!(self.action, CaseAction::Close { .. } | CaseAction::Lift { .. }) {
            case.ensure_room_in_history()?;
        }
        Ok(())
    }
}

/// The case returns to staff with the last answer that it waited for, and with any answer after a measure.
fn answer(ctx: &RuleContext<'_>, case: &mut DomainCase, note: Option<u64>) -> Result<(), RuleError> {
    let id = ctx.by.registrar().ok_or_else(|| invalid("only registrars answer: add a note instead"))?;
    let own = case.history.iter().filter(|it| it.step == CaseStep::Answer && it.by.registrar() == Some(id));
    if own.count() >= ANSWERS_MAX {
        return Err(invalid(format!("a registrar can answer {ANSWERS_MAX} times in a case")));
    }
    case.awaited.retain(|other| *other != id);
    match case.state {
        CaseState::Referred if !case.awaited.is_empty() => {}
        // a deadline of staff stays: no registrar can put it off
        _ if case.state != CaseState::Referred && case.due.is_some() => case.state = CaseState::Answered,
        _ => case.return_to_staff(ctx, CaseState::Answered),
    }
    case.log(ctx, CaseStep::Answer, note, vec![id]);
    Ok(())
}
