//! The settings for verification, mail, disclosure and retention that hold in all TLDs.

use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    operation::Prepared,
    registrar::{WriteBudgetView, requested_budget},
};
use clap::Args;
use registry::{
    Command,
    registrar::WriteBudget,
    repository::{self, RepositorySettings},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Shows the settings for verification, disclosure and retention that apply to all TLDs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowSettings {}

impl Query for ShowSettings {
    async fn run(self, context: &Context) -> Result<SettingsView, ApiError> {
        Ok(settings_view(&repository::load(&context.view().await?)?.settings))
    }
}

/// Changes the settings for verification, disclosure and retention that apply to all TLDs. Absent fields stay as they are.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateSettings {
    /// How many hours a new e-mail address waits for its confirmation; 0: it counts at once
    #[arg(long, value_name = "HOURS")]
    pub email_change_hours: Option<u16>,
    /// How many mails one address gets in a day
    #[arg(long, value_name = "N")]
    pub mails_a_day: Option<u8>,
    /// How many days a disclosure is hidden from the registrant, if an authority asks for secrecy
    #[arg(long = "secrecy-days", value_name = "DAYS")]
    pub quiet_days: Option<u16>,
    /// How many open disclosure requests one requester can have
    #[arg(long, value_name = "N")]
    pub open_requests: Option<u16>,
    /// Domains of throwaway mailboxes; they replace the present list
    #[arg(long, value_name = "DOMAIN", num_args = 1..)]
    pub mail_domains: Option<Vec<String>>,
    /// After how many days an unused contact is deleted; 0: never
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub unused_contact_days: Option<u16>,
    /// After how many days an unused host is deleted; 0: never
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub unused_host_days: Option<u16>,
    /// How many days a contact's former data is kept; 0: none is kept, and what was kept is erased
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub former_contact_days: Option<u16>,
    /// Whether registrars can use the HTTP API
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub registrar_api: Option<bool>,
    /// The default write budget of a registrar; 0: no limit
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub max_writes_per_second: Option<u32>,
    /// How many of its writes pass at once after a quiet time; by default those of 25 seconds
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub write_burst: Option<u32>,
    /// How long an EPP write may wait for any registrar's budget: 0 to 120, which is the default
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub max_wait_seconds: Option<u32>,
}

impl Workflow for UpdateSettings {
    async fn execute(self, context: &Context) -> Result<SettingsView, ApiError> {
        let view = context.view().await?;
        let settings = self.settings(&view)?;
        let reply = settings_view(&settings);
        let prepared = replace_settings(&view, settings)?;
        drop(view);

        let unchanged = context.submit(prepared).await?.unchanged;
        Ok(SettingsView { unchanged, ..reply })
    }
}

impl Mutation for UpdateSettings {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        replace_settings(&view, self.settings(&view)?)
    }
}

fn replace_settings(view: &View, settings: RepositorySettings) -> Result<Prepared, ApiError> {
    Prepared::based_on(view, Command::SettingsSet(Box::new(repository::SettingsSet { settings })))
}

impl UpdateSettings {
    fn settings(self, view: &View) -> Result<RepositorySettings, ApiError> {
        let old = repository::load(view)?.settings;
        let domains =
            self.mail_domains.map(|all| all.iter().map(|one| one.to_ascii_lowercase().into()).collect());
        Ok(RepositorySettings {
            email_change_hours: self.email_change_hours.unwrap_or(old.email_change_hours),
            mails_a_day: self.mails_a_day.unwrap_or(old.mails_a_day),
            quiet_days: self.quiet_days.unwrap_or(old.quiet_days),
            open_requests: self.open_requests.unwrap_or(old.open_requests),
            mail_domains: domains.unwrap_or(old.mail_domains),
            registrar_api: self.registrar_api.unwrap_or(old.registrar_api),
            write_budget: requested_budget(self.max_writes_per_second, self.write_burst)?
                .unwrap_or(old.write_budget),
            // The default is not stored.
            epp_wait_max_s: self
                .max_wait_seconds
                .or(old.epp_wait_max_s)
                .filter(|it| *it != WriteBudget::WAIT_MAX_S),
            retention: registry::repository::RetentionSettings {
                unused_contact_days: self.unused_contact_days.unwrap_or(old.retention.unused_contact_days),
                unused_host_days: self.unused_host_days.unwrap_or(old.retention.unused_host_days),
                former_contact_days: self.former_contact_days.unwrap_or(old.retention.former_contact_days),
            },
        })
    }
}

/// The settings that hold for the registrants of all TLDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SettingsView {
    /// How long a new e-mail address waits for its confirmation. 0: it counts at once.
    pub email_change_hours: u16,
    /// How many mails one address gets in a day.
    pub mails_a_day: u8,
    /// How long a registrant may not learn of a disclosure, if an authority asked for silence.
    pub quiet_days: u16,
    /// How many requests for disclosure one user without an account can have under way.
    pub open_requests: u16,
    /// Domains of throwaway mailboxes.
    pub mail_domains: Vec<String>,
    /// After how many days an unused contact is deleted; 0: never.
    #[serde(default)]
    pub unused_contact_days: u16,
    /// After how many days an unused host is deleted; 0: never.
    #[serde(default)]
    pub unused_host_days: u16,
    /// How many days a contact's former data is kept; 0: none is kept, and what was kept is erased.
    #[serde(default)]
    pub former_contact_days: u16,
    /// Whether registrars can use the HTTP API.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub registrar_api: bool,
    /// The write budget of each registrar that has none of its own. Absent: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_budget: Option<WriteBudgetView>,
    /// How long an EPP write may wait for any registrar's budget. Absent: 120.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_wait_seconds: Option<u32>,
    /// In the reply to a change: nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

fn settings_view(settings: &RepositorySettings) -> SettingsView {
    SettingsView {
        email_change_hours: settings.email_change_hours,
        mails_a_day: settings.mails_a_day,
        quiet_days: settings.quiet_days,
        unused_contact_days: settings.retention.unused_contact_days,
        unused_host_days: settings.retention.unused_host_days,
        former_contact_days: settings.retention.former_contact_days,
        registrar_api: settings.registrar_api,
        write_budget: settings.write_budget.is_limited().then(|| settings.write_budget.into()),
        max_wait_seconds: settings.epp_wait_max_s,
        open_requests: settings.open_requests,
        mail_domains: settings.mail_domains.iter().map(ToString::to_string).collect(),
        unchanged: false,
    }
}
