//! Creates, lists, shows, pauses and deletes TLDs.

use crate::{
    ApiError, ContactType, Context, DateTime, Mutation, Open, ParseFieldError, PolicyExample, Prepared,
    Query, Receipt, Workflow, context::scan, migration::import_dry_run::adoption_hint,
};
use clap::Args;
use registry::{
    Command, CommandField, DomainName, Refusal,
    tld::{self, SetupStep, Tld, TldReason, TldStatus},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::str::FromStr;
use storage::View;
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

/// Creates a TLD with the default policy, or an example.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateTld {
    /// The TLD.
    #[serde(deserialize_with = "crate::any_script::a_labels")]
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
    /// Admit no registrar yet: its policy gets `registrars = []`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub closed: bool,
    /// Start from this example. `model` and `contacts_required` replace its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub example: Option<PolicyExample>,
}

impl CreateTld {
    /// The same request for an example, with that example's contacts.
    #[must_use]
    pub fn with_example(self, example: Option<PolicyExample>) -> CreateTld {
        let Some(policy) = example.map(|it| it.policy(registry::engine::feature_level::NEWEST)) else {
            return self;
        };
        let contacts_required = policy.contacts.into_iter().map(Into::into).collect();
        CreateTld { model: policy.data.into(), contacts_required, example, ..self }
    }
}

impl Mutation for CreateTld {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let level = registry::engine::feature_level::current(&context.view().await?)?;
        let policy = tld::Policy {
            data: self.model.into(),
            contacts: self.contacts_required.into_iter().map(Into::into).collect(),
            registrars: match self.closed {
                true => tld::AdmittedRegistrars::These(Vec::new()),
                false => tld::AdmittedRegistrars::All,
            },
            ..self.example.map_or_else(|| tld::Policy::for_new_tld(level), |example| example.policy(level))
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

/// Lists all TLDs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListTlds {}

impl Query for ListTlds {
    async fn run(self, context: &Context) -> Result<Vec<TldView>, ApiError> {
        scan(context.view().await?, |view| {
            tld::all(view)?.into_iter().map(|(name, tld)| to_view(view, &name, tld)).collect()
        })
        .await
    }
}

/// Shows a TLD.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
}

impl Query for ShowTld {
    async fn run(self, context: &Context) -> Result<TldView, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, tld) = find_tld(view, &self.name)?;
            to_view(view, &name, tld)
        })
        .await
    }
}

/// A TLD and its policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TldView {
    pub name: String,
    pub model: ContactModel,
    pub contacts_required: Vec<ContactType>,
    pub roid_suffix: String,
    pub created: DateTime,
    /// How many labels are reserved.
    pub reserved: u64,
    /// How many labels are blocked.
    pub blocked: u64,
    /// Absent if the node is of an earlier version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<TldStateView>,
    /// The end of its pause, while it is paused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused_until: Option<DateTime>,
}

/// What state a TLD is in, why, and what comes next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TldStateView {
    /// `closed`, `launch` or `open`.
    pub status: Open<TldStatus>,
    /// Such as `no-registrars`, `import`, `quiet-period`, `landrush` or `general-availability`.
    pub reason: Open<TldReason>,
    /// Whether it has no prices.
    pub is_free: bool,
    /// When the reason next changes by itself.
    pub next_at: Option<DateTime>,
    /// The reason from then on.
    pub next_reason: Option<Open<TldReason>>,
    /// What is left to do, if it waits for staff to open it.
    pub steps_left: Vec<Open<SetupStep>>,
}

impl From<tld::TldState> for TldStateView {
    fn from(state: tld::TldState) -> TldStateView {
        TldStateView {
            status: state.reason.status().into(),
            reason: state.reason.into(),
            is_free: state.is_free,
            next_at: state.next.map(|(at, _)| DateTime(at)),
            next_reason: state.next.map(|(_, reason)| reason.into()),
            steps_left: state.steps_left.into_iter().map(Open::from).collect(),
        }
    }
}

pub(crate) fn find_tld(view: &View, text: &str) -> Result<(DomainName, Tld), ApiError> {
    let parsed = registry::view::parse_name(&registry::view::pasted_name(text));
    let name = parsed.map_err(|error| Refusal::NameSyntax {
        about: CommandField::Object,
        name: text.into(),
        fault: error,
    })?;
    let tld = tld::by_name(view, &name)?
        .ok_or_else(|| Refusal::NotFound { about: CommandField::Object, object: name.to_string() })?;
    Ok((name, tld))
}

fn to_view(view: &View, name: &DomainName, tld: Tld) -> Result<TldView, ApiError> {
    let mut reserved = 0;
    let mut blocked = 0;
    for item in tld::label_entries(view, tld.id, String::new())? {
        match item?.1.kind {
            Some(tld::ReservationType::Reserved | tld::ReservationType::Token) => reserved += 1,
            Some(tld::ReservationType::Blocked) => blocked += 1,
            None => {}
        }
    }
    let now = registry::view::state_time(view);
    let state = tld.state(view, now)?;
    Ok(TldView {
        paused_until: tld.paused_until(now).map(DateTime),
        name: name.to_string(),
        model: tld.policy.data.into(),
        contacts_required: tld.policy.contacts.into_iter().map(Into::into).collect(),
        roid_suffix: tld.roid_suffix,
        created: DateTime(tld.created),
        reserved,
        blocked,
        state: Some(state.into()),
    })
}

/// Deletes a TLD that has no domains and no ledger entries.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
    /// Kept in the journal
    #[arg(long)]
    pub reason: String,
}

impl Mutation for DeleteTld {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = tld::TldDelete { name: self.name };
        Ok(Prepared::with_reason(Command::TldDelete(delete), self.reason))
    }
}

/// Moves a TLD's harmful deadlines before a time to that time, or extends such a pause.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PauseTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
    /// The end of the pause, at most 30 days from now
    #[arg(long, value_name = "TIME")]
    pub until: DateTime,
    /// Kept in the journal
    #[arg(long)]
    pub reason: String,
}

impl Mutation for PauseTld {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let pause = tld::TldPause { name: self.name, until: self.until.0 };
        Ok(Prepared::with_reason(Command::TldPause(pause), self.reason))
    }
}
