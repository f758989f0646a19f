//! The registry as relational tables. The node streams their rows, and `namingo-admin report sqlite` writes the file.
//!
//! This part may not know SQLite, which only the CLI links.

mod rows;
mod scope;
mod tables;

pub use tables::{REPORT_TABLES, ReportColumn, ReportTable, report_layout, report_tables};

use crate::{
    ApiError, Context, Stream,
    auth::password_hasher::no_keys,
    migration::JsonLines,
    operation::{Chunks, Prepared},
};
use registry::{Command, audit::record_list_export::ListExport, auth::Permission};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::sync::mpsc;

/// How many chunks can wait for the client.
const BUFFERED_CHUNKS: usize = 8;

/// Streams the rows of the SQLite report from one state of the registry. The reply has one JSON value on each line: the
/// layout, then rows and progress, then the end or an error. The journal records the request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StreamReportRows {
    /// Whether to include the ledger and invoices. This needs the permission `account.read`.
    #[serde(default)]
    pub billing: bool,
    /// Whether to include personal data and free text. This needs the permission `contact.reveal`, and a reason.
    #[serde(default)]
    pub personal_data: bool,
    /// Why this is done. The journal keeps it.
    #[serde(default)]
    pub reason: String,
    /// Whether the ledger has the columns `charge`, `period_start` and `period_end`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub periods: bool,
    /// Only these TLDs, without balances, payments, tax and invoices. An empty list means the whole registry.
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        deserialize_with = "crate::values::any_script::a_labels"
    )]
    pub tlds: Vec<String>,
    /// Whether the report has the table `tax`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub tax: bool,
}

/// One line of the reply to [`StreamReportRows`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportLine<'t> {
    /// The [`report_layout`] of the node.
    Layout(Vec<String>),
    /// A table's name, and a value for each of its columns.
    Row(&'t str, Vec<Value>),
    /// The date down to which the journal has been read.
    Journal(String),
    /// The TLDs inside the requested ones that the report leaves out. Only a request with `tlds` gets it.
    OmittedTlds(Vec<String>),
    End,
    Error(ApiError),
}

impl Stream for StreamReportRows {
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let view = context.view().await?;
        context.actor().ensure_operator()?;
        let mut filter = Vec::new();
        if self.billing {
            context.ensure_permission(&view, Permission::AccountRead).map_err(|error| ApiError {
                message: format!("{}. Without it, leave out the billing data", error.message),
                ..error
            })?;
            filter.push("with billing data".to_owned());
        }
        if self.personal_data {
            context.ensure_permission(&view, Permission::ContactReveal)?;
            context.services().keys.current().map_err(|_| no_keys())?;
            if self.reason.trim().is_empty() {
                return Err(ApiError::bad_request("reason", "personal data needs a reason, for the journal"));
            }
            filter.push("with personal data".to_owned());
        }
        let scope = scope::Scope::new(&view, &self.tlds)?;
        if scope.is_limited() {
            filter.push(format!("only {}", self.tlds.join(" ")));
        }
        drop(view);

        // The journal records the export before any data is sent.
        let record = Command::ListExport(ListExport { list: "sqlite".into(), filter: filter.join(", ") });
        context.submit(Prepared::with_optional_reason(record, self.reason.clone())).await?;

        // The channel is bounded so that a slow client can't make the rows pile up in memory.
        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let view = context.view().await?;
        let context = context.clone();
        net::blocking_stream(move |_| {
            let mut out = JsonLines::new(&chunks);
            let sent = rows::send_all(&view, context.services(), &self, scope, &mut out);
            let last = sent.map_or_else(ReportLine::Error, |()| ReportLine::End);
            // nobody is left to tell if this fails
            let _ = out.line(&last).and_then(|()| out.flush());
        });
        Ok(text)
    }
}
