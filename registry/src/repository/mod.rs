//! The repository (RFC 5730): the TLDs that share hosts, contacts and registrars, and the repository's own policy.
//!
//! It also says whether this is a sandbox, and what follows a restore. It may not know the jobs that ask.

pub mod public_settings;
pub mod query_rules;
pub mod restore_hold;
mod retention;
mod sandbox;
pub mod skipped_numbers;

pub(crate) use retention::FORMER_CONTACT_DAYS;
pub use retention::RetentionSettings;
pub use sandbox::{counterparty, is_counterparty, is_sandbox};

use crate::{
    Feature,
    engine::{
        event::Event,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables,
    },
    registrar::WriteBudget,
    types::{domain_name::DomainName, roid, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// Policy of the whole repository.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repository {
    pub name: String,
    /// The suffix of host and contact ROIDs.
    pub roid_suffix: String,
    /// Whether host addresses may be in blocks reserved for documentation (for a test repository).
    pub documentation_addresses: bool,
    /// Whether this is a test registry whose clock stands still until the operator moves it ([`crate::cluster::test_clock`]).
    pub still_clock: bool,
    /// Since when nothing is sent to the outside ([`crate::repository::restore_hold`]).
    pub held_since: Option<Timestamp>,
    pub settings: RepositorySettings,
    /// Whether `namingo-node dev` has made it.
    #[serde(with = "storage::Since::<10>")]
    pub is_dev: bool,
}

impl Record for Repository {}

/// Whether the registry is only for trying things. Its time jumps, and nobody waits for it or for its mail.
pub(crate) fn is_test_registry(db: &impl Read) -> Result<bool, StorageError> {
    // A still clock is enough, because `dev` didn't mark its registries before level 10.
    Ok(db.get(&tables::REPOSITORY, &0)?.is_some_and(|it| it.is_dev || it.still_clock))
}

/// Settings for all TLDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepositorySettings {
    /// How long a new email address waits for its confirmation. 0: it takes effect at once.
    pub email_change_hours: u16,
    /// How many mails one address gets in a day.
    pub mails_a_day: u8,
    /// How long a disclosure is kept from the registrant, if an authority asked for secrecy.
    pub quiet_days: u16,
    /// How many open disclosure requests one requester without an account can have.
    pub open_requests: u16,
    /// Domains of throwaway mailboxes, in lower case.
    pub mail_domains: Vec<Box<str>>,
    #[serde(with = "storage::Since::<3>")]
    pub retention: RetentionSettings,
    /// Whether registrars can use the HTTP API.
    #[serde(with = "storage::Since::<4>")]
    pub registrar_api: bool,
    /// For each registrar that has none of its own.
    #[serde(with = "storage::Since::<7>")]
    pub write_budget: WriteBudget,
    /// How long an EPP write may wait for any registrar's budget. `None`: [`WriteBudget::WAIT_MAX_S`].
    #[serde(with = "storage::Since::<8>")]
    pub epp_wait_max_s: Option<u32>,
}

impl Default for RepositorySettings {
    fn default() -> RepositorySettings {
        RepositorySettings {
            email_change_hours: 48,
            mails_a_day: 2,
            quiet_days: 180,
            open_requests: 5,
            mail_domains: Vec::new(),
            retention: RetentionSettings::default(),
            registrar_api: false,
            write_budget: WriteBudget::default(),
            epp_wait_max_s: None,
        }
    }
}

/// How many domains of throwaway mailboxes there can be. Each new contact is compared with all of them.
const MAIL_DOMAINS_MAX: usize = 10_000;

/// Replaces the repository's settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettingsSet {
    pub settings: RepositorySettings,
}

impl Rule for SettingsSet {
    fn object(&self) -> String {
        "repository".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load(ctx)?;
        let RepositorySettings {
            email_change_hours,
            mails_a_day,
            quiet_days,
            open_requests,
            mail_domains,
            retention,
            registrar_api: _,
            write_budget,
            epp_wait_max_s,
        } = &self.settings;

        retention.validate()?;
        if let Some((field, reason)) = write_budget.invalid_field() {
            return Err(Refusal::RepositoryInvalid { field: field.into(), reason }.into());
        }

        let is_listed = |domain: &str| {
            DomainName::parse(domain).is_ok_and(|name| name.as_str() == domain && !name.is_single_label())
        };
        let wrong = [
            (*email_change_hours > 720, "email_change_hours", "0 to 720"),
            (!(1..=20).contains(mails_a_day), "mails_a_day", "1 to 20"),
            (epp_wait_max_s.is_some_and(|it| it > WriteBudget::WAIT_MAX_S), "max_wait_seconds", "0 to 120"),
            (*quiet_days > 3650, "quiet_days", "0 to 3650"),
            (!(1..=1000).contains(open_requests), "open_requests", "1 to 1000"),
            (mail_domains.len() > MAIL_DOMAINS_MAX, "mail_domains", "10000 at most"),
            (
                !mail_domains.iter().all(|domain| is_listed(domain)),
                "mail_domains",
                "domain names in lower case",
            ),
        ];
        if let Some((_, field, reason)) = wrong.into_iter().find(|(is_wrong, ..)| *is_wrong) {
            return Err(Refusal::RepositoryInvalid { field: field.into(), reason: reason.into() }.into());
        }

        write_settings(ctx, old, self.settings.clone())?;
        Ok(Reply::Ok)
    }
}

pub(crate) fn write_settings(
    ctx: &mut RuleContext<'_>,
    old: Repository,
    settings: RepositorySettings,
) -> Result<(), StorageError> {
    ctx.replace(&tables::REPOSITORY, &0, &old, &Repository { settings, ..old.clone() })?;
    if Feature::SettingsHistory.is_on(ctx)? {
        // so an approval notices that somebody else has changed the settings
        ctx.emit(Event::Settings(Box::new(old.settings)));
    }
    Ok(())
}

/// Creates the repository, before any TLD or registrar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepositoryCreate {
    pub name: String,
    pub roid_suffix: String,
    pub documentation_addresses: bool,
    pub still_clock: bool,
    #[serde(with = "storage::Since::<10>")]
    pub is_dev: bool,
}

/// The repository's policy.
///
/// # Errors
/// [`Refusal::NotFound`] before the repository is created.
pub fn load(db: &impl Read) -> Result<Repository, RuleError> {
    db.get(&tables::REPOSITORY, &0)?.ok_or_else(|| {
        Refusal::NotFound { about: CommandField::Object, object: "the repository".into() }.into()
    })
}

/// Checks a repository's name. It is also used as a directory name.
fn is_name(text: &str) -> bool {
    let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    (1..=63).contains(&text.len()) && text.bytes().all(is_allowed)
}

impl Rule for RepositoryCreate {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if ctx.has(&tables::REPOSITORY, &0)? {
            return Err(Refusal::RepositoryExists.into());
        }

        let invalid = |field: &str, reason: &str| Refusal::RepositoryInvalid {
            field: field.into(),
            reason: reason.into(),
        };
        if !is_name(&self.name) {
            return Err(invalid("name", "1 to 63 lower-case letters, digits and hyphens").into());
        }
        crate::types::value_limits::ensure_roid(ctx, &self.roid_suffix)?;
        if !roid::is_suffix(&self.roid_suffix) {
            return Err(invalid("roid_suffix", "1 to 8 letters, digits and underscores").into());
        }

        let mut settings = RepositorySettings::default();
        if Feature::SafeDefaults.is_on(ctx)? {
            settings.retention.former_contact_days = FORMER_CONTACT_DAYS;
        }

        let repository = Repository {
            name: self.name.clone(),
            roid_suffix: self.roid_suffix.clone(),
            documentation_addresses: self.documentation_addresses,
            still_clock: self.still_clock,
            held_since: None,
            settings,
            is_dev: self.is_dev,
        };
        ctx.insert(&tables::REPOSITORY, &0, &repository)?;
        crate::auth::approval::set_defaults(ctx)?;
        Ok(Reply::Ok)
    }
}
