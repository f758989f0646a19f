//! A data subject's request for access or erasure.

use super::{
    PersonalField,
    find_records::{Findings, Subject},
};
use crate::{
    ApiError, Context, Mutation, Stream, Workflow,
    context::scan,
    operation::{Chunks, Prepared},
    progress_stream::{RowCounter, stream_progress},
    values::DateTime,
};
use clap::Args;
use registry::{Command, EmailAddress, auth::Permission, privacy::data_subject::SubjectAccess};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Shows everything that the registry holds about a person. The journal keeps who asked, why, and the contacts' handles.
#[derive(Args, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[command(group = clap::ArgGroup::new("person").required(true).multiple(true))]
pub struct ShowDataSubject {
    /// The person's e-mail addresses, present and former
    #[arg(value_name = "ADDRESS", group = "person")]
    pub emails: Vec<String>,
    /// A further contact that is the person's, with all its former versions
    #[arg(long = "contact", value_name = "HANDLE", group = "person")]
    pub contacts: Vec<String>,
    /// The reason, kept in the journal for ever. Name a ticket, not the person
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

/// Prints no personal data.
impl std::fmt::Debug for ShowDataSubject {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ShowDataSubject")
    }
}

/// Like `privacy/request`, for a journal that takes longer to read than a request may. Each line is a JSON object. Those
/// with `rows` show the progress, and the last one has `reply` or `error`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StreamDataSubject {
    /// The person, and the reason.
    pub subject: ShowDataSubject,
}

/// Erases a person's unused contacts and former versions. This can't be undone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EraseDataSubject {
    /// The person, and the reason. The sponsors of deleted contacts read the reason.
    pub subject: ShowDataSubject,
}

/// Like `privacy/erase`, for more contacts than a request can read. It answers like `privacy/request-stream`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StreamErasure {
    /// The person, and the reason. The sponsors of deleted contacts read the reason.
    pub subject: ShowDataSubject,
}

/// Something that the registry holds about the person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SubjectRecord {
    /// A stable word, such as `contact`, `former_contact`, `disclosure_request` or `user`.
    pub kind: String,
    /// Its handle, number or name.
    pub id: String,
    /// A stable word for why it can't be erased now; absent if it can.
    pub retention_reason: Option<String>,
    /// When it is erased without a request, if that is known.
    pub retained_until: Option<DateTime>,
    pub fields: Vec<PersonalField>,
}

impl ShowDataSubject {
    async fn find(
        &self,
        context: &Context,
        with_history: bool,
        counter: RowCounter,
    ) -> Result<Findings, ApiError> {
        if self.emails.len() + self.contacts.len() == 0
            || !self.emails.iter().all(|email| EmailAddress::parse(email).is_some())
        {
            let message =
                "enter the data subject's e-mail address, such as ada@example.com, or a contact's handle";
            return Err(ApiError::bad_request("email", message));
        }
        let subject = Subject::new(context.clone(), &self.emails, &self.contacts, with_history, counter);
        let view = context.view().await?;
        context.ensure_permission(&view, Permission::ContactReveal)?;
        scan(view, move |view| subject.find(view)).await
    }

    /// Shows the data only after the journal has recorded the access.
    async fn show(self, context: &Context, counter: RowCounter) -> Result<Vec<SubjectRecord>, ApiError> {
        let Findings { records, handles, .. } = self.find(context, true, counter).await?;
        // The command names only contacts.
        let named: BTreeSet<&String> = handles.values().collect();
        for record in records.iter().filter(|record| !named.contains(&record.id)) {
            context.note_view(format!("{} {}", record.kind, record.id));
        }

        for access in SubjectAccess::naming_each(&Vec::from_iter(handles.into_values())) {
            context
                .submit(Prepared::with_reason(Command::SubjectAccess(access), self.reason.clone()))
                .await?;
        }
        Ok(records)
    }
}

impl Workflow for ShowDataSubject {
    async fn execute(self, context: &Context) -> Result<Vec<SubjectRecord>, ApiError> {
        let (counter, _stop_on_drop) = RowCounter::with_lines();
        self.show(context, counter).await
    }
}

impl Stream for StreamDataSubject {
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let context = context.clone();
        Ok(stream_progress(|counter| async move {
            context.streamed_action(Box::pin(self.subject.show(&context, counter))).await
        }))
    }
}

impl Mutation for EraseDataSubject {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let (counter, _stop_on_drop) = RowCounter::with_lines();
        self.subject.erasure(context, counter).await
    }
}

impl Stream for StreamErasure {
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let context = context.clone();
        Ok(stream_progress(|counter| async move {
            let erase = async {
                let erasure = self.subject.erasure(&context, counter).await?;
                context.submit(erasure).await.map(|submitted| submitted.receipt())
            };
            context.streamed_action(Box::pin(erase)).await
        }))
    }
}

impl ShowDataSubject {
    async fn erasure(self, context: &Context, counter: RowCounter) -> Result<Prepared, ApiError> {
        let mut erase = self.find(context, false, counter).await?.erase;
        if erase.contacts.is_empty() && erase.versions.is_empty() {
            return Err(ApiError::bad_request(
                "nothing_to_erase",
                "none of this data subject's data can be erased now",
            ));
        }
        erase.handles.sort_unstable();
        erase.handles.dedup();
        Ok(Prepared::with_reason(Command::SubjectErase(Box::new(erase)), self.reason))
    }
}
