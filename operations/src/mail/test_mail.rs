//! Sends a test mail.

use crate::{ApiError, Context, Workflow, api_error::ApiErrorKind};
use clap::Args;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Sends a test mail from the node that answers.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendTestMail {
    /// The address that gets it
    #[arg(value_name = "ADDRESS")]
    pub to: String,
}

impl Workflow for SendTestMail {
    async fn execute(self, context: &Context) -> Result<TestMailSent, ApiError> {
        let control = &context.services().control;
        let none = "this node has no section [mail] in its cluster.toml";
        let server =
            control.mail_server().ok_or_else(|| ApiError::new(ApiErrorKind::Refused, "no_mail", none))?;
        control
            .test_mail(self.to)
            .await
            .map_err(|error| ApiError::new(ApiErrorKind::Refused, "mail_refused", error.to_string()))?;
        Ok(TestMailSent { server })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TestMailSent {
    /// The server that took it.
    pub server: String,
}
