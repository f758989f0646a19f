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

    fn validate(&self) -> Result<(), Refusal> {
        let invalid =
            |field: &str, reason: String| Err(Refusal::RepositoryInvalid { field: field.into(), reason });
        if self.terms.as_deref().is_some_and(|text| !is_valid_terms(text)) {
            return invalid("terms", format!("1 to {TERMS_MAX} printable characters"));
        }
        if self.terms_url.as_deref().is_some_and(|url| !is_valid_url(url)) {
            return invalid("terms_url", "a URL such as https://registry.example/terms".into());
        }
        if let Some((field, _)) = self.rates_by_name().into_iter().find(|(_, rate)| *rate > RATE_MAX) {
            return invalid(field, format!("0 to {RATE_MAX}"));
        }
        Ok(())
    }
}

/// The stored form of a list, in which equal sets are equal.
pub fn sorted_networks(networks: impl IntoIterator<Item = IpNet>) -> Vec<IpNet> {
    BTreeSet::from_iter(networks).into_iter().collect()
}

pub fn is_valid_terms(text: &str) -> bool {
    let is_printable = !text.chars().any(|c| c.is_control() && c != '\n');
    is_printable && !text.trim().is_empty() && text.chars().count() <= TERMS_MAX
}

pub fn is_valid_url(url: &str) -> bool {
    url.len() <= URL_MAX && HttpUrl::parse(url).is_some_and(HttpUrl::is_plain)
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
        self.settings.validate()?;
        match ctx.get(&PUBLIC_SETTINGS, &0)? {
            Some(old) => ctx.replace(&PUBLIC_SETTINGS, &0, &old, &self.settings)?,
            None => ctx.insert(&PUBLIC_SETTINGS, &0, &self.settings)?,
        }
        Ok(Reply::Ok)
    }
}
