//! Posts manual entries to the ledger.

use super::{invoices::original_number, parse_amount::parse_amount};
use crate::{
    ApiError, Context, Mutation, Workflow,
    api_error::ApiErrorKind,
    context::scan,
    dry_run::repeated_entries::ensure_no_duplicate,
    operation::{MutationReply, Prepared, SubmittedCommand},
};
use registry::{
    Actor, Command, Outcome, Timestamp, billing,
    engine::{apply, event::EventKey},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

/// Posts a manual entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PostEntry {
    /// The clID of the registrar.
    pub registrar: String,
    /// The amount, such as `50.00 EUR`. A negative one debits the registrar.
    pub amount: String,
    /// The charge to refund in part, or the manual entry to reverse: `charge` or `entry` in a statement.
    #[serde(default)]
    pub of: Option<String>,
    /// The invoice to credit, instead of `of`. The credit note has its tax rates and its exchange rate. Without
    /// either, a credit is for the unpaid invoices, oldest first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invoice: Option<String>,
    /// Why this is done. The journal keeps it, and statements show it.
    pub reason: String,
    /// Post it even if it looks like a duplicate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
}

impl Mutation for PostEntry {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let of = self.of.as_deref().map(parse_entry_key).transpose()?;
        let invoice = match &self.invoice {
            Some(_) if of.is_some() => {
                return Err(ApiError::bad_request("invoice", "name an invoice or an entry, not both"));
            }
            Some(number) => Some(original_number(&context.view().await?, number)?),
            None => None,
        };
        let entry = billing::ManualEntry {
            registrar: self.registrar,
            money: parse_amount(&self.amount)?,
            corrects: of,
            invoice,
        };

        let command = Command::ManualEntry(entry);
        if !self.force {
            ensure_no_duplicate(&context.view().await?, &command)?;
        }
        Ok(Prepared::with_optional_reason(command, self.reason))
    }
}

/// Posts many manual entries at once, or none of them. Their total decides whether they need approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PostEntries {
    /// The entries to post.
    pub entries: Vec<NewEntry>,
    /// Why this is done. The journal keeps it, and statements show it.
    pub reason: String,
    /// Post them even if one looks like a duplicate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
}

impl PostEntries {
    fn parse(&self) -> Result<Vec<billing::ManualEntry>, ApiError> {
        let read = |entry: &NewEntry| {
            let of = entry.of.as_deref().map(parse_entry_key).transpose()?;
            Ok::<_, ApiError>(billing::ManualEntry {
                registrar: entry.registrar.clone(),
                money: parse_amount(&entry.amount)?,
                corrects: of,
                invoice: None,
            })
        };
        (1..)
            .zip(&self.entries)
            .map(|(n, entry)| read(entry).map_err(|refusal| in_entry(n, refusal)))
            .collect()
    }
}

impl Mutation for PostEntries {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let command = Command::ManualEntryBatch(billing::ManualEntryBatch { entries: self.parse()? });
        if !self.force {
            ensure_no_duplicate(&context.view().await?, &command)?;
        }
        Ok(Prepared::with_optional_reason(command, self.reason))
    }
}

impl Workflow for PostEntries {
    async fn execute(self, context: &Context) -> Result<EntryPosted, ApiError> {
        let entries = self.parse()?;
        let prepared = self.prepare(context).await?;
        let by = prepared.issuer(context.actor())?;

        match context.submit_or_store(prepared).await {
            Ok(submitted) => EntryPosted::build(submitted, context).await,
            Err(refusal) if refusal.kind == ApiErrorKind::Refused => {
                scan(context.view().await?, move |view| {
                    Err(locate_refused_entry(view, &by, entries, refusal)?)
                })
                .await
            }
            Err(other) => Err(other),
        }
    }
}

/// A manual entry in a registrar's account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewEntry {
    /// The clID of the registrar.
    pub registrar: String,
    /// The amount, such as `50.00 EUR`. A negative one debits the registrar.
    pub amount: String,
    /// The charge to refund in part, or the manual entry to reverse: `charge` or `entry` in a statement.
    #[serde(default)]
    pub of: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EntryPosted {
    pub svtrid: String,
    /// The number of the approval that the entry waits for.
    pub waits: Option<u64>,
    /// Nothing was stored, because an equal request waits for approval already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for EntryPosted {
    const REPORTS_APPROVAL: bool = true;

    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<EntryPosted, ApiError> {
        Ok(EntryPosted {
            svtrid: submitted.svtrid.to_string(),
            waits: submitted.approval(),
            unchanged: submitted.unchanged,
        })
    }
}

fn in_entry(number: usize, error: ApiError) -> ApiError {
    ApiError { entry: Some(number), ..error }
}

/// Names the first entry that would be refused in the same way by itself, if there is one.
fn locate_refused_entry(
    view: &View,
    by: &Actor,
    entries: Vec<billing::ManualEntry>,
    error: ApiError,
) -> Result<ApiError, StorageError> {
    let now = Timestamp(view.header().state_time);
    for (number, entry) in (1..=billing::MANUAL_ENTRIES_MAX).zip(entries) {
        if let (Outcome::Refused(refusal), _) = apply::dry_run(view, by, &Command::ManualEntry(entry), now)?
            && error.refusal.as_deref() == Some(&refusal)
        {
            return Ok(in_entry(number, error));
        }
    }
    Ok(error)
}

pub(super) fn parse_entry_key(text: &str) -> Result<EventKey, ApiError> {
    EventKey::parse(text)
        .ok_or_else(|| ApiError::bad_request("entry", format!("{text:?} is not a statement entry")))
}
