//! The sandbox's accreditation checklists, and its one command that needs keys.

use crate::{
    ApiError, Context, Mutation, Query, auth::password_hasher::no_keys, context::scan, operation::Prepared,
    values::DateTime,
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, RuleError, registrar, repository,
    sandbox::{self, ChecklistItem, SandboxOffer},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Shows how far registrars are with the accreditation checklist. Only in a sandbox.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ShowChecklists {
    /// The registrar's clID [default: all registrars]
    #[arg(value_name = "CLID")]
    pub handle: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChecklistView {
    /// The clID.
    pub registrar: String,
    /// How many items are passed.
    pub passed: usize,
    pub complete: bool,
    pub items: Vec<ChecklistItemView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChecklistItemView {
    /// Such as `domain_renew`.
    pub name: String,
    pub description: String,
    /// When the first command passed it. Null while it is open.
    pub passed: Option<DateTime>,
    /// The server transaction ID of that command.
    pub svtrid: Option<String>,
}

impl Query for ShowChecklists {
    async fn run(self, context: &Context) -> Result<Vec<ChecklistView>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let counterparty =
                repository::counterparty(view)?.ok_or(RuleError::Refused(Refusal::NotSandbox))?;
            let mut all = Vec::new();
            for (id, found) in registrar::all(view)? {
                let is_named =
                    self.handle.as_ref().is_none_or(|handle| handle.eq_ignore_ascii_case(&found.handle));
                if is_named && id != counterparty && own.is_none_or(|own| own == id) {
                    all.push(checklist_view(found.handle, &sandbox::checklist(view, id)?));
                }
            }

            match self.handle.filter(|_| all.is_empty()) {
                Some(object) => {
                    Err(RuleError::Refused(Refusal::NotFound { about: CommandField::Object, object }).into())
                }
                None => Ok(all),
            }
        })
        .await
    }
}

fn checklist_view(registrar: String, items: &[ChecklistItem]) -> ChecklistView {
    let passed = items.iter().filter(|item| item.passed.is_some()).count();
    let item_view = |item: &ChecklistItem| ChecklistItemView {
        name: item.name.into(),
        description: item.description.into(),
        passed: item.passed.as_ref().map(|check| DateTime(check.at)),
        svtrid: item.passed.as_ref().map(|check| check.svtrid.to_string()),
    };
    ChecklistView {
        registrar,
        passed,
        complete: passed == items.len(),
        items: items.iter().map(item_view).collect(),
    }
}

/// Makes the counterparty register a name. Only registrars can, so the admin API has no route for it.
#[derive(Clone, Debug)]
pub struct OfferDomain {
    pub name: String,
}

impl Mutation for OfferDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let repository = repository::load(&context.view().await?)?;
        let offer = SandboxOffer::new(&context.services().keys, &repository, self.name, random::bytes());
        Ok(Prepared::new(Command::SandboxOffer(Box::new(offer.map_err(|_| no_keys())?))))
    }
}
