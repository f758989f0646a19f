//! Bulk jobs: an undo, a restore of many domains, or one change to a whole portfolio.

mod progress;
mod review;

pub use progress::*;
pub use review::*;

use crate::{
    ApiError, Context, Mutation,
    audit::SelectChanges,
    operation::{MutationReply, Prepared, SubmittedCommand, with_valid_reason},
};
use clap::Args;
use registry::{
    Command, CommandField, DomainName, Refusal, RegistrarId, Reply,
    bulk::{BulkCancel, BulkStart, BulkWork, Portfolio},
    contact, registrar, tld,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, View};

/// How many domains a portfolio can name, and how many groups and names an undo can leave out.
const LISTED_MAX: usize = 5000;

/// What a bulk job does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum BulkWorkSpec {
    /// Undoes changes. A registrar must select one of its bulk actions.
    Undo {
        changes: SelectChanges,
        /// The keys of the review's groups that stay as they are.
        #[serde(default)]
        excluded_groups: Vec<String>,
        /// The domains, hosts and contacts that stay as they are.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        excluded_names: Vec<String>,
    },
    /// Restores deleted domains.
    Restore { portfolio: PortfolioSpec },
    /// Adds, removes or swaps one name server. An external host that is missing is created.
    NameServer { portfolio: PortfolioSpec, remove: Option<String>, add: Option<String> },
    /// Replaces one contact, as the registrant and in every role.
    Contact { portfolio: PortfolioSpec, old: String, new: String },
}

/// The domains that meet all criteria. It needs a registrar or names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PortfolioSpec {
    /// The clID of the sponsor.
    pub registrar: Option<String>,
    /// Only the domains of this TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: Option<String>,
    /// Only these domains, at most 5,000.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub names: Vec<String>,
}

fn not_found(object: &str) -> ApiError {
    Refusal::NotFound { about: CommandField::Object, object: object.into() }.into()
}

fn parse_name(about: CommandField, text: &str) -> Result<DomainName, Refusal> {
    about.parse_name(&registry::types::idn::pasted_name(text))
}

impl PortfolioSpec {
    fn resolve(&self, view: &View, own: Option<RegistrarId>) -> Result<Portfolio, ApiError> {
        let registrar = match &self.registrar {
            Some(handle) => Some(registrar::by_handle(view, handle)?.ok_or_else(|| not_found(handle))?.0),
            None => own,
        };
        if registrar.is_none() && self.names.is_empty() {
            return Err(ApiError::bad_request("portfolio", "name a registrar, or the domains"));
        }
        if self.names.len() > LISTED_MAX {
            let message = format!("name at most {LISTED_MAX} domains, or none for all of a registrar's");
            return Err(ApiError::bad_request("names", message));
        }

        let parse = |text: &String| parse_name(CommandField::Object, text);
        let tld = self.tld.as_ref().map(parse).transpose()?;
        if let Some(name) = &tld
            && tld::by_name(view, name)?.is_none()
        {
            return Err(not_found(name.as_str()));
        }
        Ok(Portfolio { registrar, tld, names: self.names.iter().map(parse).collect::<Result<_, _>>()? })
    }
}

impl BulkWorkSpec {
    /// `own` is the registrar whose user asks.
    fn resolve(&self, view: &View, own: Option<RegistrarId>) -> Result<BulkWork, ApiError> {
        Ok(match self {
            BulkWorkSpec::Undo { changes, excluded_groups, .. } => {
                if *changes == SelectChanges::default() {
                    let message = "select the changes, for example by their registrar and time";
                    return Err(ApiError::bad_request("changes", message));
                }
                let mut selection = changes.resolve(view)?;
                selection.registrar = selection.registrar.or(own);
                BulkWork::Undo { selection, excluded: parse_group_keys(excluded_groups)? }
            }
            BulkWorkSpec::Restore { portfolio } => {
                BulkWork::Restore { portfolio: portfolio.resolve(view, own)? }
            }
            BulkWorkSpec::NameServer { portfolio, remove, add } => {
                let parse = |text: &String| parse_name(CommandField::NameServer, text);
                let remove = remove.as_ref().map(parse).transpose()?;
                let add = add.as_ref().map(parse).transpose()?;
                if remove == add {
                    let message = "name a server to add, one to remove, or two different ones to swap";
                    return Err(ApiError::bad_request("add", message));
                }
                BulkWork::NameServer { portfolio: portfolio.resolve(view, own)?, remove, add }
            }
            BulkWorkSpec::Contact { portfolio, old, new } => {
                let find = |handle: &str| contact::by_handle(view, handle)?.ok_or_else(|| not_found(handle));
                let old = find(old)?.1.handle;
                let new = find(new)?.1.handle;
                if old == new {
                    return Err(ApiError::bad_request("new", "name another contact than the old one"));
                }
                BulkWork::Contact { portfolio: portfolio.resolve(view, own)?, old, new }
            }
        })
    }

    /// The order for a job, checked as far as its user's side goes.
    fn order(
        &self,
        context: &Context,
        view: &View,
        reviewed: u64,
        waives_fees: bool,
    ) -> Result<BulkStart, ApiError> {
        if reviewed > view.header().index {
            return Err(ApiError::bad_request("reviewed", "this position is in the future; review again"));
        }
        let own = context.actor().registrar();
        let mut order = BulkStart::new(self.resolve(view, own)?, reviewed).with_newest_planning(view)?;
        order.waives_fees = waives_fees;
        if let BulkWorkSpec::Undo { excluded_names, .. } = self {
            order.excluded_names = parse_excluded_names(excluded_names)?;
        }
        own.map_or(Ok(()), |own| order.ensure_own(own))?;
        Ok(order)
    }
}

fn parse_excluded_names(names: &[String]) -> Result<Vec<String>, ApiError> {
    if names.len() > LISTED_MAX {
        let message = format!("leave out at most {LISTED_MAX} names; narrow the selection instead");
        return Err(ApiError::bad_request("excluded_names", message));
    }
    // A handle can end with a dot.
    let stored = |text: &String| match registry::types::idn::pasted_name(text) {
        name if name.contains('.') => name.to_ascii_lowercase(),
        _ => text.to_ascii_lowercase(),
    };
    Ok(names.iter().map(stored).collect())
}

fn parse_group_keys(keys: &[String]) -> Result<Vec<u64>, ApiError> {
    let invalid = |message: String| ApiError::bad_request("excluded_groups", message);
    if keys.len() > LISTED_MAX {
        return Err(invalid(format!("leave out at most {LISTED_MAX} groups; narrow the selection instead")));
    }
    let parse = |key: &String| {
        let number = u64::from_str_radix(key, 16).ok().filter(|_| key.len() == 16);
        number.ok_or_else(|| invalid(format!("{key:?} is not the key of a group; the review lists them")))
    };
    keys.iter().map(parse).collect()
}

/// Starts a bulk job. Staff need four-eyes approval, once for the whole job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StartBulkJob {
    /// What the job does.
    pub work: BulkWorkSpec,
    /// Restores cost nothing. Only for staff.
    #[serde(default)]
    pub waive_fees: bool,
    /// From the review. Later changes can only shrink the plan.
    pub reviewed: u64,
    /// For the journal, the poll messages and the reports of restores. Staff must give one.
    #[serde(default)]
    pub reason: String,
}

impl Mutation for StartBulkJob {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        // The review may have been made on a newer state than the session's.
        let view = context.latest_view().await?;
        let order = self.work.order(context, &view, self.reviewed, self.waive_fees)?;
        if let BulkWork::Undo { excluded, .. } = &order.work
            && !(excluded.is_empty() && order.excluded_names.is_empty())
        {
            review::ensure_exclusions_exist(context, view, order.clone()).await?;
        }

        with_valid_reason(context.actor(), &self.reason)?;
        let command = Command::BulkStart(Box::new(BulkStart { reason: self.reason.trim().into(), ..order }));
        Ok(match context.actor().is_operator() {
            true => Prepared::with_reason(command, self.reason),
            false => Prepared::new(command),
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkJobStarted {
    pub svtrid: String,
    /// The number of the job, and of its bulk action in the journal.
    pub number: u64,
}

impl MutationReply for BulkJobStarted {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<BulkJobStarted, ApiError> {
        let Reply::BulkStarted { number } = submitted.reply else { return Err(submitted.unexpected()) };
        Ok(BulkJobStarted { svtrid: submitted.svtrid.to_string(), number })
    }
}

/// Cancels a bulk job. What it has changed stays changed. A job runs field by field, so a domain that it has restored may
/// still have a thief's name servers.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CancelBulkJob {
    /// The job's number
    pub number: u64,
    /// Kept in the journal
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for CancelBulkJob {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_optional_reason(Command::BulkCancel(BulkCancel { job: self.number }), self.reason))
    }
}
