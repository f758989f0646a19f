//! Refusals and failures: result code, reason, and the element at fault.

use registry::{Outcome, Refusal, Reply, RuleError, Unavailable, crypto::seal::SealError};
use tracing::error;

use crate::{
    response::{ResponsePart, error_value::CommandSubject, result_code::ResultCode},
    xml::{ErrorValue, Ns, SyntaxError},
};

#[derive(Debug)]
pub struct EppError {
    pub code: ResultCode,
    /// The element at fault, for `<value>`.
    pub value: Option<Box<ErrorValue>>,
    /// One sentence that says what was wrong. It follows the standard text of the code.
    pub reason: String,
    /// The registry's name for the refusal. `None` if the command did not reach a rule, or if something failed.
    pub refusal: Option<&'static str>,
    /// Data for extensions that the client announced.
    pub extensions: Vec<ResponsePart>,
}

impl EppError {
    pub fn new(code: ResultCode, reason: impl Into<String>) -> EppError {
        EppError { code, value: None, reason: reason.into(), refusal: None, extensions: Vec::new() }
    }

    /// Converts a refusal of the registry.
    pub fn refused(refusal: &Refusal) -> EppError {
        let error = EppError::new(ResultCode::from_number(refusal.code()), refusal.to_string());
        EppError { refusal: Some(refusal.reason()), ..error }
    }

    #[must_use]
    pub fn with_value(mut self, value: ErrorValue) -> EppError {
        self.value = Some(Box::new(value));
        self
    }
}

impl From<SyntaxError> for EppError {
    fn from(syntax: SyntaxError) -> EppError {
        let error = EppError::new(ResultCode::from_stage(syntax.stage), syntax.reason);
        EppError { value: syntax.value.map(Box::new), ..error }
    }
}

/// An error inside a command, before its element for `<value>` is known.
#[derive(Debug)]
pub(crate) enum CommandError {
    /// The registry refused, or its state is damaged.
    Rule(RuleError),
    /// The command was refused here, before it reached the registry.
    Epp(EppError),
}

impl CommandError {
    /// The error of a check that one of its names causes. The command's own subject is only its first name.
    pub fn of_checked_name(error: RuleError, ns: Ns, name: &str) -> CommandError {
        let RuleError::Refused(refusal) = &error else { return CommandError::Rule(error) };
        let mut found = refused(refusal, &CommandSubject::new(ns, name));
        // These don't name it themselves, and many clients show only the reason.
        if matches!(
            refusal,
            Refusal::PhaseMismatch { .. } | Refusal::PhaseClosed { .. } | Refusal::PhaseUnknown { .. }
        ) {
            found.reason = format!("{name}: {}", found.reason);
        }
        CommandError::Epp(found)
    }

    pub fn into_epp_error(self, subject: &CommandSubject) -> EppError {
        match self {
            CommandError::Rule(RuleError::Refused(refusal)) => refused(&refusal, subject),
            CommandError::Rule(error) => from_rule_error(error),
            CommandError::Epp(error) => error,
        }
    }
}

impl From<RuleError> for CommandError {
    fn from(error: RuleError) -> CommandError {
        CommandError::Rule(error)
    }
}

impl From<Refusal> for CommandError {
    fn from(refusal: Refusal) -> CommandError {
        CommandError::Rule(refusal.into())
    }
}

impl From<EppError> for CommandError {
    fn from(error: EppError) -> CommandError {
        CommandError::Epp(error)
    }
}

impl From<SealError> for CommandError {
    fn from(error: SealError) -> CommandError {
        from_seal_error(&error).into()
    }
}

/// Converts the outcome of a write.
pub(crate) fn from_outcome(
    outcome: Result<Outcome, Unavailable>,
    subject: &CommandSubject,
) -> Result<Reply, EppError> {
    let retry = |reason| Err(EppError::new(ResultCode::Failed, reason));
    match outcome {
        Ok(Outcome::Done(reply)) => Ok(reply),
        Ok(Outcome::Refused(refusal)) => Err(refused(&refusal, subject)),
        Ok(Outcome::Internal) => {
            retry("an internal error; nothing was changed and the operator was notified")
        }
        Ok(Outcome::Expired) => retry("not carried out in time; nothing was changed, send it again"),
        Ok(Outcome::Superseded) => retry("the object changed meanwhile; nothing was done, send it again"),
        Err(cause) => Err(unavailable(&cause)),
    }
}

fn refused(refusal: &Refusal, subject: &CommandSubject) -> EppError {
    EppError::refused(refusal).with_value(subject.error_value(refusal))
}

/// Converts the error of a read.
pub(crate) fn from_rule_error(error: RuleError) -> EppError {
    match error {
        RuleError::Refused(refusal) => EppError::refused(&refusal),
        RuleError::Superseded | RuleError::Overdue(_) => {
            EppError::new(ResultCode::Failed, "the object changed meanwhile; send it again")
        }
        RuleError::Storage(error) => {
            error!(%error, "a read failed");
            EppError::new(ResultCode::Failed, "this node's storage failed; use another node")
        }
    }
}

/// Converts errors such as a missing leader, an unknown outcome, or a failing node. Only an unknown outcome ends the
/// session. Otherwise the client could take a later response for the missing one.
pub(crate) fn unavailable(cause: &Unavailable) -> EppError {
    match cause {
        Unavailable::NoLeader
        | Unavailable::Busy
        | Unavailable::OverBudget { .. }
        | Unavailable::RestoreHold
        | Unavailable::DiskFull => EppError::new(ResultCode::Failed, cause.to_string()),
        Unavailable::ClockDiffers { .. } => {
            EppError::new(ResultCode::Failed, "no writes at this node; use another")
        }
        Unavailable::ClockHeld => {
            EppError::new(ResultCode::Failed, "no writes at the moment; try again later")
        }
        Unavailable::Unknown { .. } => EppError::new(ResultCode::FailedEnding, cause.to_string()),
        Unavailable::Storage(reason) => {
            error!(%reason, "this node's storage failed");
            EppError::new(ResultCode::Failed, "this node's storage failed; use another node")
        }
    }
}

/// Reports missing or wrong keys. Only the operator can fix that.
pub(crate) fn from_seal_error(error: &SealError) -> EppError {
    error!(%error, "sealed data can't be handled");
    EppError::new(ResultCode::Failed, "this node can't handle sealed data; use another node")
}
