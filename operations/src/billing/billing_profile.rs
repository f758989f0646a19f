//! Sets a registrar's VAT number and price group.

use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{Command, registrar};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Sets a registrar's price group and VAT number. An empty text clears a field.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetBillingProfile {
    /// The registrar, by clID
    pub registrar: String,
    /// Its VAT number, with the country prefix; "" removes it
    #[serde(default)]
    #[arg(long, value_name = "NUMBER")]
    pub vat_id: Option<String>,
    /// Its price group; "" removes it
    #[serde(default)]
    #[arg(long, value_name = "NAME")]
    pub group: Option<String>,
}

impl Mutation for SetBillingProfile {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let edit = |text: Option<String>| text.map(|text| Some(text).filter(|text| !text.is_empty()));
        let vat_id = edit(self.vat_id.as_deref().map(normalize_vat_id));
        let group = edit(self.group);
        let set = registrar::RegistrarSetBilling { handle: self.registrar, vat_id, group };
        Ok(Prepared::new(Command::RegistrarSetBilling(set)))
    }
}

/// Letterheads print a VAT number in groups, such as `NL 0012.34.567 B01`.
pub(super) fn normalize_vat_id(text: &str) -> String {
    text.replace(char::is_whitespace, "").to_ascii_uppercase()
}
