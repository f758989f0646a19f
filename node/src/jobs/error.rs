//! Why a run of a background job failed. The message appears in the log, the job's status and its alert.

use registry::{Outcome, Refusal, RuleError, SvTrid, Unavailable, crypto::seal::SealError};
use std::fmt;
use storage::StorageError;

#[derive(Debug, thiserror::Error)]
pub enum JobError {
    /// Another error, after the command or object that it is about.
    #[error("{context}: {inner}")]
    Context { context: String, inner: Box<JobError> },
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Seal(#[from] SealError),
    #[error(transparent)]
    Plan(#[from] registry::bulk::PlanError),
    #[error(transparent)]
    Files(#[from] config::InitError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    #[error("{0}")]
    Rule(Box<RuleError>),
    #[error("{0}")]
    Refused(Box<Refusal>),
    #[error("{0}")]
    UnexpectedOutcome(Box<Outcome>),
    #[error("{0} may have been carried out")]
    UnknownOutcome(SvTrid),
    #[error("another node leads now")]
    LostLeadership,
    #[error("the repository could not be set up yet")]
    Bootstrap,
    #[error("the repository is not bootstrapped yet")]
    NoRepository,
    #[error("{0} records can't be decrypted; the log names them")]
    Undecryptable(usize),
    #[error(
        "the TLD {0} verifies registrants, but cluster.toml has no [mail] section: they get no mail, and their deadlines \
         don't start; see docs/how-to/mail.md"
    )]
    NoMailServer(String),
    #[error("the leader has not confirmed this node's address {0}; the log says why")]
    AddressUnconfirmed(String),
}

impl JobError {
    /// The error of a command that didn't succeed.
    pub fn of_command(result: Result<Outcome, Unavailable>) -> JobError {
        result.map_or_else(JobError::from, JobError::from)
    }

    pub fn context(self, context: impl fmt::Display) -> JobError {
        JobError::Context { context: context.to_string(), inner: Box::new(self) }
    }
}

impl From<RuleError> for JobError {
    fn from(error: RuleError) -> JobError {
        JobError::Rule(Box::new(error))
    }
}

impl From<Outcome> for JobError {
    fn from(outcome: Outcome) -> JobError {
        JobError::UnexpectedOutcome(Box::new(outcome))
    }
}
