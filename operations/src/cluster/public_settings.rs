//! The terms, the query rates and the other settings that every node follows.

use crate::{ApiError, Context, Mutation, Query, operation::Prepared, values::network::parse_networks};
use clap::Args;
use ipnet::IpNet;
use registry::{
    Command,
    registrar::canonical_network,
    repository::public_settings::{self, PublicSettings, PublicSettingsSet, QueryRate},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Each connection is compared with all of them.
const UNLIMITED_MAX: usize = 1000;

/// Shows the terms, the query rates and the other settings that every node follows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowPublicSettings {}

impl Query for ShowPublicSettings {
    async fn run(self, context: &Context) -> Result<PublicSettingsView, ApiError> {
        let stored = public_settings::load(&context.view().await?)?;
        let is_stored = stored.is_some();
        let settings = stored.unwrap_or_else(|| context.services().control.file_settings());
        Ok(PublicSettingsView {
            terms: settings.terms_text().to_owned(),
            terms_url: settings.terms_url,
            unlimited: settings.unlimited.iter().map(ToString::to_string).collect(),
            whois_rate: settings.whois.per_source,
            whois_network_rate: settings.whois.per_network,
            das_rate: settings.das.per_source,
            das_network_rate: settings.das.per_network,
            rdap_rate: settings.rdap.per_source,
            rdap_network_rate: settings.rdap.per_network,
            das_single_digit: settings.das_single_digit,
            drills: settings.drills,
            is_stored,
        })
    }
}

/// The settings that every node follows. A rate counts the queries of a minute at one node, and 0 means no limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PublicSettingsView {
    /// The terms of use in WHOIS and RDAP.
    pub terms: String,
    /// The page with the full terms.
    pub terms_url: Option<String>,
    /// The networks that may send any number of queries.
    pub unlimited: Vec<String>,
    /// From one IPv4 address or IPv6 /64, as are the rates of DAS and RDAP.
    pub whois_rate: u32,
    /// From one IPv4 /24 or IPv6 /56, as are the network rates of DAS and RDAP.
    pub whois_network_rate: u32,
    pub das_rate: u32,
    pub das_network_rate: u32,
    pub rdap_rate: u32,
    pub rdap_network_rate: u32,
    /// Whether DAS answers one digit and closes the connection.
    pub das_single_digit: bool,
    /// Whether drills are allowed.
    pub drills: bool,
    /// `false` below feature level 10, where each node follows its own `cluster.toml`. These are the answering node's.
    pub is_stored: bool,
}

/// Changes the terms, the query rates or the other settings that every node follows. Absent fields stay as they are.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct UpdatePublicSettings {
    /// The terms of use in WHOIS and RDAP, at most 4000 characters; empty: the default ones
    #[arg(long, value_name = "TEXT")]
    pub terms: Option<String>,
    /// The page with the full terms; empty: none
    #[arg(long, value_name = "URL")]
    pub terms_url: Option<String>,
    /// The networks that may send any number of queries; they replace the present list
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    pub unlimited: Option<Vec<String>>,
    /// WHOIS queries a minute from one IPv4 address or IPv6 /64; 0: no limit
    #[arg(long, value_name = "N")]
    pub whois_rate: Option<u32>,
    /// WHOIS queries a minute from one IPv4 /24 or IPv6 /56; 0: no limit
    #[arg(long, value_name = "N")]
    pub whois_network_rate: Option<u32>,
    /// DAS queries a minute from one IPv4 address or IPv6 /64; 0: no limit
    #[arg(long, value_name = "N")]
    pub das_rate: Option<u32>,
    /// DAS queries a minute from one IPv4 /24 or IPv6 /56; 0: no limit
    #[arg(long, value_name = "N")]
    pub das_network_rate: Option<u32>,
    /// RDAP queries a minute from one IPv4 address or IPv6 /64; 0: no limit
    #[arg(long, value_name = "N")]
    pub rdap_rate: Option<u32>,
    /// RDAP queries a minute from one IPv4 /24 or IPv6 /56; 0: no limit
    #[arg(long, value_name = "N")]
    pub rdap_network_rate: Option<u32>,
    /// Whether DAS answers one digit and closes the connection, as that of PHP Namingo
    #[arg(long, value_name = "true|false")]
    pub das_single_digit: Option<bool>,
    /// Whether drills may cause faults
    #[arg(long, value_name = "true|false")]
    pub drills: Option<bool>,
}

impl Mutation for UpdatePublicSettings {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let old = public_settings::load(&view)?.unwrap_or_else(|| context.services().control.file_settings());

        // The text of `settings show` must stay the default if it is sent back.
        let mut terms = self.terms.map_or(old.terms, |text| non_empty(&text.replace("\r\n", "\n")));
        terms.take_if(|text| text.as_str() == PublicSettings::default().terms_text());

        let settings = PublicSettings {
            terms,
            terms_url: self.terms_url.map_or(old.terms_url, |url| non_empty(&url)),
            unlimited: self.unlimited.as_deref().map(networks).transpose()?.unwrap_or(old.unlimited),
            whois: rate(old.whois, self.whois_rate, self.whois_network_rate),
            das: rate(old.das, self.das_rate, self.das_network_rate),
            rdap: rate(old.rdap, self.rdap_rate, self.rdap_network_rate),
            das_single_digit: self.das_single_digit.unwrap_or(old.das_single_digit),
            drills: self.drills.unwrap_or(old.drills),
        };
        settings.validate().map_err(|error| ApiError::bad_request(error.key(), error.to_string()))?;
        Prepared::based_on(&view, Command::PublicSettingsSet(Box::new(PublicSettingsSet { settings })))
    }
}

fn non_empty(text: &str) -> Option<String> {
    let text = text.trim();
    (!text.is_empty()).then(|| text.to_owned())
}

fn rate(old: QueryRate, per_source: Option<u32>, per_network: Option<u32>) -> QueryRate {
    QueryRate {
        per_source: per_source.unwrap_or(old.per_source),
        per_network: per_network.unwrap_or(old.per_network),
    }
}

fn networks(texts: &[String]) -> Result<Vec<IpNet>, ApiError> {
    if texts.len() > UNLIMITED_MAX {
        let message = format!("at most {UNLIMITED_MAX} networks can be unlimited");
        return Err(ApiError::bad_request("network", message));
    }
    Ok(public_settings::sorted_networks(parse_networks(texts)?.iter().map(canonical_network)))
}
