//! What a TLD's policy says about DS automation and the name servers of its domains.

use super::{PolicyValue, ValueKind, quoted};
use crate::tld::HOSTS_MAX;
use serde::{Deserialize, Serialize};
use words::words;

words! {
    /// What the CDS and CDNSKEY records of domains may do. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum CdsPolicy {
        #[default]
        Off = "off",
        /// Change or remove DS records (RFC 7344, RFC 8078).
        Update = "update",
        /// Also add the first ones (RFC 9615).
        Bootstrap = "bootstrap",
    }
}

words! {
    /// Where the DS records of a TLD inside another one come from. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum ParentDs {
        /// From `dns.records` of the outer TLD.
        #[default]
        Manual = "manual",
        Cds = "cds",
    }
}

/// A number of name servers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ServerCount(pub u8);

impl PolicyValue for CdsPolicy {
    const FORM: &'static str = "be \"off\", \"update\" or \"bootstrap\"";
    const KIND: ValueKind = ValueKind::OneOf(&["off", "update", "bootstrap"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for ParentDs {
    const FORM: &'static str = "be \"manual\" or \"cds\"";
    const KIND: ValueKind = ValueKind::OneOf(&["manual", "cds"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for ServerCount {
    const FORM: &'static str = "be a number of name servers, 0 to 13";
    const KIND: ValueKind = ValueKind::Number;

    fn text(&self) -> String {
        self.0.to_string()
    }

    fn is_valid(&self) -> bool {
        u16::from(self.0) <= HOSTS_MAX
    }
}
