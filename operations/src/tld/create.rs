//! Creates a TLD.

use super::{ContactModel, PolicyExample};
use crate::{
    ApiError, Context, Mutation, Workflow,
    context::scan,
    domain::ContactType,
    migration::import_dry_run::adoption_hint,
    operation::{Prepared, Receipt},
};
use registry::{
    Command, Refusal,
    tld::{self, AdmittedRegistrars},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Creates a TLD with the default policy, or an example.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateTld {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Whether its domains have contacts.
    pub model: ContactModel,
    /// Contact types that every domain needs besides the registrant.
    #[serde(default)]
    pub contacts_required: Vec<ContactType>,
    /// The suffix of its domains' ROIDs.
    pub roid_suffix: String,
    /// Create it although hosts lie below it, and open an import that adopts them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub adopt_hosts: bool,
    /// Admit all registrars at once. Otherwise it is closed until `tld/open`.
    // It is always sent, so that a node of 0.9.0 refuses the request instead of opening the TLD.
    #[serde(default)]
    pub open: bool,
    /// Start from this example. `model` and `contacts_required` replace its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub example: Option<PolicyExample>,
}

impl CreateTld {
    /// The same request for an example, with that example's contacts.
    #[must_use]
    pub fn with_example(self, example: Option<PolicyExample>) -> CreateTld {
        let Some(policy) = example.map(PolicyExample::policy) else {
            return self;
        };
        let contacts_required = policy.contacts.into_iter().map(Into::into).collect();
        CreateTld { model: policy.data.into(), contacts_required, example, ..self }
    }
}

impl Mutation for CreateTld {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let policy = tld::Policy {
            data: self.model.into(),
            contacts: self.contacts_required.into_iter().map(Into::into).collect(),
            registrars: if self.open { AdmittedRegistrars::All } else { AdmittedRegistrars::NOBODY },
            ..self.example.map_or_else(tld::Policy::for_new_tld, PolicyExample::policy)
        };
        let create = tld::TldCreate { name: self.name, roid_suffix: self.roid_suffix, policy };
        if !self.adopt_hosts {
            return Ok(Prepared::new(Command::TldCreate(Box::new(create))));
        }
        let tlds = vec![create.name.clone()];
        let new_tld = Some(Box::new(create));
        let begin = registry::import::ImportBegin { tlds, source: [0; 32], new_tld, progress: None };
        Ok(Prepared::with_reason(Command::ImportBegin(begin), "a new TLD adopts the hosts below it".into()))
    }
}

impl Workflow for CreateTld {
    async fn execute(self, context: &Context) -> Result<Receipt, ApiError> {
        let name = self.name.clone();
        match context.submit(self.prepare(context).await?).await {
            Err(mut error) if matches!(error.refusal.as_deref(), Some(Refusal::TldOverlaps { .. })) => {
                error.message += &scan(context.view().await?, move |view| adoption_hint(view, &name)).await?;
                Err(error)
            }
            result => Ok(result?.receipt()),
        }
    }
}
