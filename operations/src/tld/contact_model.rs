//! The data model of a TLD in requests and replies.

use crate::ParseFieldError;
use registry::tld;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::str::FromStr;
use words::words;

words! {
    /// Whether domains of a TLD have contacts.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum ContactModel {
        Minimum = "minimum",
        Maximum = "maximum",
        /// Each registrar chooses.
        Registrar = "registrar",
    }
}

impl From<tld::DataModel> for ContactModel {
    fn from(model: tld::DataModel) -> ContactModel {
        match model {
            tld::DataModel::Minimum => ContactModel::Minimum,
            tld::DataModel::Maximum => ContactModel::Maximum,
            tld::DataModel::Registrar => ContactModel::Registrar,
        }
    }
}

impl From<ContactModel> for tld::DataModel {
    fn from(model: ContactModel) -> tld::DataModel {
        match model {
            ContactModel::Minimum => tld::DataModel::Minimum,
            ContactModel::Maximum => tld::DataModel::Maximum,
            ContactModel::Registrar => tld::DataModel::Registrar,
        }
    }
}

impl FromStr for ContactModel {
    type Err = ParseFieldError;

    fn from_str(s: &str) -> Result<ContactModel, Self::Err> {
        ContactModel::parse(s).ok_or(ParseFieldError::ContactModel)
    }
}
