//! Takes the report that a mail has bounced.

use crate::{ApiError, Context, Workflow};
use registry::mail::outbox;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Reports a hard bounce of a mail that the registry sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportBounce {
    /// Its `Message-ID`.
    pub message_id: String,
    /// The reason as a status code of RFC 3463, such as `5.1.1`.
    pub status: String,
}

impl Workflow for ReportBounce {
    async fn execute(self, context: &Context) -> Result<BounceReported, ApiError> {
        let ignored = |reason: String| Ok(BounceReported { contact: None, ignored: Some(reason) });
        if !outbox::is_no_mailbox(&self.status) {
            return ignored(format!("{} does not mean that there is no such mailbox", self.status));
        }
        let view = context.view().await?;
        let Some(item) = outbox::by_message_id(&view, &self.message_id)? else {
            return ignored("this registry sent no such mail".into());
        };
        let Some(command) = outbox::bounced(&view, &context.services().keys, &item)? else {
            return ignored(
                "the mail went to no present address of a registrant, or below a name that is out of the zone"
                    .into(),
            );
        };
        drop(view);
        let contact = command.object();
        context.write(command).await?;
        Ok(BounceReported { contact: Some(contact), ignored: None })
    }
}

/// What was done about a bounce.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BounceReported {
    /// The registrant, if its address no longer counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// Why nothing was done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ignored: Option<String>,
}
