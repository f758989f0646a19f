//! Suspends a user, and lifts that.

use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    auth::{UserResume, UserSuspend},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Ends a user's sessions, and refuses their credentials and API tokens until the suspension is lifted. It never waits for approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SuspendUser {
    /// The user's name
    pub name: String,
    /// The reason, kept in the journal. A user's registrar can read it
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for SuspendUser {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_optional_reason(Command::UserSuspend(UserSuspend { name: self.name }), self.reason))
    }
}

/// Lifts a user's suspension. That needs approval if somebody else has ordered it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResumeUser {
    /// The user's name
    pub name: String,
    /// The reason, kept in the journal. A user's registrar can read it
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for ResumeUser {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_optional_reason(Command::UserResume(UserResume { name: self.name }), self.reason))
    }
}
