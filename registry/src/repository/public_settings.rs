//! What the public sees of every node, and whether drills may disturb it. Edges have these settings too.
//!
//! Below feature level 10 nothing is stored, and each node follows its own `cluster.toml`.

use crate::{
    Command, Feature, HttpUrl, Refusal, Reply, RuleError,
    engine::{
        command::record_version::RecordVersion,
        rule::{Rule, RuleContext},
        tables::PUBLIC_SETTINGS,
    },
};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, net::Ipv6Addr, sync::Arc};
use storage::{Read, Record, StorageError};

/// In characters. Every WHOIS response ends with the terms.
pub const TERMS_MAX: usize = 4000;
const URL_MAX: usize = 255;
pub const RATE_MAX: u32 = 1_000_000_000;

const DEFAULT_TERMS: &str = "The data in this registry is provided for information only. It may not be used \
    to send unsolicited messages, nor for automated processes that query this service in bulk.";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicSettings {
    /// The terms of use in WHOIS and RDAP. `None`: the default ones.
    pub terms: Option<String>,
    /// The address of the full terms.
    pub terms_url: Option<String>,
    /// These networks may send any number of queries. By default, only loopback may.
    pub unlimited: Vec<IpNet>,
    pub whois: QueryRate,
    pub das: QueryRate,
    pub rdap: QueryRate,
    /// Whether DAS answers one digit and closes the connection, as that of PHP Namingo.
    pub das_single_digit: bool,
    /// Whether `namingo-admin drill` may cause faults.
    pub drills: bool,
}

impl Record for PublicSettings {}

/// Queries per minute at each node. 0 means no limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryRate {
    /// From one IPv4 address or IPv6 /64.
    pub per_source: u32,
    /// From one IPv4 /24 or IPv6 /56.
    pub per_network: u32,
}

impl Default for PublicSettings {
    fn default() -> PublicSettings {
        let rate = |per_source| QueryRate { per_source, per_network: 10 * per_source };
        PublicSettings {
            terms: None,
            terms_url: None,
            unlimited: vec![
                IpNet::new_assert([127, 0, 0, 0].into(), 8),
                IpNet::new_assert(Ipv6Addr::LOCALHOST.into(), 128),
            ],
            whois: rate(120),
            das: rate(60_000),
            rdap: rate(600),
            das_single_digit: false,
            drills: false,
        }
    }
}

impl PublicSettings {
    /// The operator's terms, or the default ones.
    pub fn terms_text(&self) -> &str {
        self.terms.as_deref().unwrap_or(DEFAULT_TERMS)
    }

    /// The six rates, with their names in the admin API.
    pub fn rates_by_name(&self) -> [(&'static str, u32); 6] {
        [
            ("whois_rate", self.whois.per_source),
            ("whois_network_rate", self.whois.per_network),
            ("das_rate", self.das.per_source),
            ("das_network_rate", self.das.per_network),
            ("rdap_rate", self.rdap.per_source),
            ("rdap_network_rate", self.rdap.per_network),
        ]
    }

    /// # Errors
    /// The first value that the servers can't use.
    pub fn validate(&self) -> Result<(), SettingError> {
        self.terms.as_deref().map_or(Ok(()), validate_terms)?;
        self.terms_url.as_deref().map_or(Ok(()), validate_url)?;
        match self.rates_by_name().into_iter().find(|(_, rate)| *rate > RATE_MAX) {
            Some((key, _)) => Err(SettingError::RateTooHigh(key)),
            None => Ok(()),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingError {
    #[error("terms has no text; enter some, or leave it out for the default terms")]
    TermsBlank,
    #[error(
        "terms has {0} characters, and the limit is {TERMS_MAX}; shorten it, and link to the full text with terms_url"
    )]
    TermsTooLong(usize),
    #[error("terms has the control character {character:?} in line {line}; remove it, or use a space")]
    TermsUnprintable { character: char, line: usize },
    #[error(
        "terms_url is not an HTTP or HTTPS URL with a valid host; use one such as https://registry.example/terms"
    )]
    UrlSyntax,
    #[error(
        "terms_url has a space, a quote, an angle bracket or a character outside ASCII; percent-encode it, as in %20"
    )]
    UrlNotPlain,
    #[error("terms_url has {0} characters, and the limit is {URL_MAX}; use a shorter URL")]
    UrlTooLong(usize),
    #[error("{0} is above the limit of {RATE_MAX}; use a lower rate, or 0 for no limit")]
    RateTooHigh(&'static str),
}

impl SettingError {
    /// The setting's name in the admin API.
    pub fn key(&self) -> &'static str {
        match self {
            SettingError::TermsBlank
            | SettingError::TermsTooLong(_)
            | SettingError::TermsUnprintable { .. } => "terms",
            SettingError::UrlSyntax | SettingError::UrlNotPlain | SettingError::UrlTooLong(_) => "terms_url",
            SettingError::RateTooHigh(key) => key,
        }
    }
}

/// The stored form of a list, in which equal sets are equal.
pub fn sorted_networks(networks: impl IntoIterator<Item = IpNet>) -> Vec<IpNet> {
    BTreeSet::from_iter(networks).into_iter().collect()
}

pub fn is_valid_terms(text: &str) -> bool {
    validate_terms(text).is_ok()
}

pub fn is_valid_url(url: &str) -> bool {
    validate_url(url).is_ok()
}

fn validate_terms(text: &str) -> Result<(), SettingError> {
    if text.trim().is_empty() {
        return Err(SettingError::TermsBlank);
    }
    let length = text.chars().count();
    if length > TERMS_MAX {
        return Err(SettingError::TermsTooLong(length));
    }
    for (line, part) in (1..).zip(text.split('\n')) {
        if let Some(character) = part.chars().find(|c| c.is_control()) {
            return Err(SettingError::TermsUnprintable { character, line });
        }
    }
    Ok(())
}

fn validate_url(text: &str) -> Result<(), SettingError> {
    let url = HttpUrl::parse(text).ok_or(SettingError::UrlSyntax)?;
    if !url.is_plain() {
        return Err(SettingError::UrlNotPlain);
    }
    if text.len() > URL_MAX {
        return Err(SettingError::UrlTooLong(text.len()));
    }
    Ok(())
}

/// `None` until the leader has adopted the values of its file.
pub fn load(state: &impl Read) -> Result<Option<PublicSettings>, StorageError> {
    state.get(&PUBLIC_SETTINGS, &0)
}

/// Like [`load`], but cheap enough for each query. The `Arc` stays the same until the settings change.
pub fn cached(state: &impl Read) -> Result<Arc<Option<PublicSettings>>, StorageError> {
    state.cached(PUBLIC_SETTINGS.meta(), load)
}

/// The command that stores a file's values, unless somebody else is faster. `None` if there is nothing to adopt.
pub fn adoption(state: &impl Read, settings: PublicSettings) -> Result<Option<Command>, StorageError> {
    if !Feature::PublicSettings.is_on(state)? || load(state)?.is_some() {
        return Ok(None);
    }
    let command = Command::PublicSettingsSet(Box::new(PublicSettingsSet { settings }));
    let version = RecordVersion::for_log(state, &command)?;
    Ok(Some(command.if_unchanged(version)))
}

/// Replaces the settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicSettingsSet {
    pub settings: PublicSettings,
}

impl Rule for PublicSettingsSet {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        self.settings.validate().map_err(|error| Refusal::RepositoryInvalid {
            field: error.key().into(),
            reason: error.to_string(),
        })?;
        match ctx.get(&PUBLIC_SETTINGS, &0)? {
            Some(old) => ctx.replace(&PUBLIC_SETTINGS, &0, &old, &self.settings)?,
            None => ctx.insert(&PUBLIC_SETTINGS, &0, &self.settings)?,
        }
        Ok(Reply::Ok)
    }
}
