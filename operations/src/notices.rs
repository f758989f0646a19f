//! Announces maintenance, and sends notices to registrars.

use crate::{
    ApiError, Context, Mutation, Query,
    operation::{MutationReply, Prepared, SubmittedCommand},
    tld::show::find_tld,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, CommandField, DomainName, Refusal, Reply,
    notices::{
        self, AffectedSystem, Impact, Maintenance, MaintenanceCancel, MaintenancePlan, MaintenanceSet,
        MaintenanceStatus, NoticeSend,
    },
    registrar,
    types::url,
    view::state_time,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::View;

/// Announces a maintenance to registrars (RFC 9167). No service stops because of it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScheduleMaintenance {
    /// When it begins; in UTC, unless the time has an offset
    #[arg(long, value_name = "TIME")]
    pub start: DateTime,
    /// When it ends
    #[arg(long, value_name = "TIME")]
    pub end: DateTime,
    /// An affected system, such as EPP or RDAP=partial. The impact is full (the default), partial or none
    #[arg(long = "system", value_name = "NAME[=IMPACT]", required = true)]
    pub systems: Vec<String>,
    /// Only this TLD is affected, and only its registrars are notified
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    #[arg(long = "tld", value_name = "TLD")]
    pub tlds: Vec<String>,
    /// It was not planned
    #[serde(default)]
    #[arg(long)]
    pub emergency: bool,
    /// What happens, and what registrars should do
    #[arg(long, value_name = "TEXT")]
    pub description: Option<String>,
    /// A page with details
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
}

impl Mutation for ScheduleMaintenance {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let plan = MaintenancePlan {
            start: self.start.0,
            end: self.end.0,
            systems: parse_systems(&self.systems)?,
            is_emergency: self.emergency,
            description: self.description.as_deref().and_then(normalize_text),
            url: self.url.as_deref().and_then(normalize_url),
            tlds: find_tlds(&view, &self.tlds)?,
        };
        Ok(Prepared::new(Command::MaintenanceSet(Box::new(MaintenanceSet { id: None, plan }))))
    }
}

/// Changes a maintenance that has not ended. What is left out stays as it is.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateMaintenance {
    /// Its ID, from `maintenance list`
    pub id: u64,
    /// When it begins; in UTC, unless the time has an offset
    #[arg(long, value_name = "TIME")]
    pub start: Option<DateTime>,
    /// When it ends. A time in the past ends it now
    #[arg(long, value_name = "TIME")]
    pub end: Option<DateTime>,
    /// Replace the affected systems
    #[arg(long = "system", value_name = "NAME[=IMPACT]")]
    pub systems: Option<Vec<String>>,
    /// Replace the affected TLDs; "" stands for the whole registry
    #[arg(long = "tld", value_name = "TLD")]
    pub tlds: Option<Vec<String>>,
    /// Whether it was not planned
    #[arg(long, value_name = "BOOL")]
    pub emergency: Option<bool>,
    /// What happens, and what registrars should do; "" removes it
    #[arg(long, value_name = "TEXT")]
    pub description: Option<String>,
    /// A page with details; "" removes it
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
}

impl Mutation for UpdateMaintenance {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let id = self.id;
        let found = notices::maintenance_for(&view, None)?.into_iter().find(|item| item.id == id);
        let missing =
            || Refusal::NotFound { about: CommandField::Object, object: format!("maintenance {id}") };
        let old = found.ok_or_else(missing)?.plan;

        let plan = MaintenancePlan {
            start: self.start.map_or(old.start, |start| start.0),
            end: self.end.map_or(old.end, |end| end.0),
            systems: self.systems.as_deref().map_or(Ok(old.systems), parse_systems)?,
            is_emergency: self.emergency.unwrap_or(old.is_emergency),
            description: self.description.as_deref().map_or(old.description, normalize_text),
            url: self.url.as_deref().map_or(old.url, normalize_url),
            tlds: self.tlds.map_or(Ok(old.tlds), |names| find_tlds(&view, &names))?,
        };
        Prepared::based_on(&view, Command::MaintenanceSet(Box::new(MaintenanceSet { id: Some(id), plan })))
    }
}

/// Reads `EPP`, `RDAP=partial`, and lists of them with commas.
fn parse_systems(texts: &[String]) -> Result<Vec<AffectedSystem>, ApiError> {
    let mut systems = Vec::new();
    for text in texts.iter().flat_map(|text| text.split(',')) {
        let (name, word) = text.split_once('=').unwrap_or((text, "full"));
        let Some(impact) = Impact::ALL.into_iter().find(|it| it.as_str().eq_ignore_ascii_case(word.trim()))
        else {
            let message = format!("the impact in {text:?} must be full, partial or none");
            return Err(ApiError::bad_request("systems", message));
        };
        systems.push(AffectedSystem { name: name.trim().to_owned(), impact });
    }
    Ok(systems)
}

fn find_tlds(view: &View, names: &[String]) -> Result<BTreeSet<DomainName>, ApiError> {
    names.iter().filter(|name| !name.is_empty()).map(|name| Ok(find_tld(view, name)?.0)).collect()
}

/// Browsers and pasted text bring other line ends, and tabs. `None`: it is empty.
fn normalize_text(text: &str) -> Option<String> {
    Some(text.trim().replace("\r\n", "\n").replace('\t', " ")).filter(|text| !text.is_empty())
}

/// What is no URL stays as it is, so that the rule refuses it.
fn normalize_url(text: &str) -> Option<String> {
    normalize_text(text).map(|text| url::valid_form(&text).unwrap_or(text))
}

/// Cancels a maintenance that has not ended.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CancelMaintenance {
    /// Its ID, from `maintenance list`
    pub id: u64,
}

impl Mutation for CancelMaintenance {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::MaintenanceCancel(MaintenanceCancel { id: self.id })))
    }
}

/// Lists coming maintenance, and that of the last 30 days, by start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListMaintenance {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MaintenanceView {
    pub id: u64,
    /// `scheduled`, `ongoing` or `ended`.
    pub status: Open<MaintenanceStatus>,
    pub start: DateTime,
    pub end: DateTime,
    /// Each as `NAME=IMPACT`.
    pub systems: Vec<String>,
    /// Empty: the whole registry.
    pub tlds: Vec<String>,
    pub emergency: bool,
    pub description: Option<String>,
    pub url: Option<String>,
}

impl Query for ListMaintenance {
    async fn run(self, context: &Context) -> Result<Vec<MaintenanceView>, ApiError> {
        let view = context.view().await?;
        let to_view = |Maintenance { id, plan, .. }| MaintenanceView {
            id,
            status: plan.status(state_time(&view)).into(),
            start: DateTime(plan.start),
            end: DateTime(plan.end),
            systems: plan.systems.iter().map(|it| format!("{}={}", it.name, it.impact.as_str())).collect(),
            tlds: plan.tlds.iter().map(ToString::to_string).collect(),
            emergency: plan.is_emergency,
            description: plan.description,
            url: plan.url,
        };
        Ok(notices::maintenance_for(&view, context.actor().registrar())?.into_iter().map(to_view).collect())
    }
}

/// Sends a text to registrars as a poll message. It can't be recalled.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendNotice {
    /// The text, without personal data: the journal keeps it for ever
    pub text: String,
    /// Send it only to this registrar, instead of all
    #[serde(default)]
    #[arg(long = "registrar", value_name = "CLID")]
    pub registrars: Vec<String>,
}

impl Mutation for SendNotice {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let text = normalize_text(&self.text).unwrap_or_default();
        Ok(Prepared::new(Command::NoticeSend(NoticeSend { text, registrars: self.registrars })))
    }
}

/// Lists the last 200 notices, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListNotices {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RegistrarNoticeView {
    pub id: u64,
    pub sent: DateTime,
    pub text: String,
    /// The clIDs; empty: all registrars. A registrar sees only its own.
    pub registrars: Vec<String>,
}

impl Query for ListNotices {
    async fn run(self, context: &Context) -> Result<Vec<RegistrarNoticeView>, ApiError> {
        let view = context.view().await?;
        let own = context.actor().registrar();
        let mut listed = Vec::new();
        for (id, notice) in notices::sent(&view, own)? {
            let visible = notice.registrars.into_iter().filter(|id| own.is_none_or(|own| own == *id));
            let registrars = visible.map(|id| registrar::handle_of(&view, id)).collect::<Result<_, _>>()?;
            listed.push(RegistrarNoticeView {
                id,
                sent: DateTime(notice.sent),
                text: notice.text,
                registrars,
            });
        }
        Ok(listed)
    }
}

/// The registrars were notified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Announced {
    pub svtrid: String,
    /// The ID of the maintenance or of the notice.
    pub id: u64,
    /// What it leaves out, such as the TLDs inside the one that it names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for Announced {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<Announced, ApiError> {
        let Reply::Announced { id } = submitted.reply else { return Err(submitted.unexpected()) };
        Ok(Announced {
            svtrid: submitted.svtrid.to_string(),
            id,
            warnings: submitted.warnings,
            unchanged: submitted.unchanged,
        })
    }
}
