//! The data model of a TLD in requests and replies.

use crate::api_error::ParseFieldError;
use registry::tld;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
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
    impl FromStr: ParseFieldError = |_| ParseFieldError::ContactModel;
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
