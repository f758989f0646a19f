//! Allocates, rejects and withdraws applications.

use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    billing::Money,
    launch::{ApplicationDecide, ApplicationDelete, ApplicationRef, Decision},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Registers the domain of an application, and rejects the other applications for the name and its variants.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AllocateApplication {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The ID of the application that gets it
    pub id: u64,
    /// The price of an auction, such as "1500.00 EUR". A delete doesn't refund it [default: the reserved price]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "AMOUNT")]
    pub price: Option<String>,
    /// The reason, kept in the journal and sent to all applicants' registrars
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl AllocateApplication {
    pub(super) fn money(&self) -> Result<Option<Money>, ApiError> {
        let parsed =
            self.price.as_deref().map(|text| super::auction::parse_auction_price(text, "")).transpose();
        parsed.map_err(|error| ApiError::bad_request("price", error.to_string()))
    }

    pub(super) fn to_command(&self) -> Result<Command, ApiError> {
        let decision = Decision::Allocate { price: self.money()? };
        Ok(Command::ApplicationDecide(ApplicationDecide { name: self.name.clone(), id: self.id, decision }))
    }
}

impl Mutation for AllocateApplication {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_optional_reason(self.to_command()?, self.reason))
    }
}

/// Rejects one application. Its registrar pays nothing.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectApplication {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The ID of the application
    pub id: u64,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for RejectApplication {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let decide = ApplicationDecide { name: self.name, id: self.id, decision: Decision::Reject };
        Ok(Prepared::with_reason(Command::ApplicationDecide(decide), self.reason))
    }
}

/// A registrar's user withdraws its application in the control panel.
#[derive(Clone, Debug)]
pub struct WithdrawApplication {
    pub name: String,
    pub id: u64,
}

impl Mutation for WithdrawApplication {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let application = ApplicationRef { id: self.id.to_string(), phase: None };
        Ok(Prepared::new(Command::ApplicationDelete(ApplicationDelete { name: self.name, application })))
    }
}
