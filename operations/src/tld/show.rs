//! Lists and shows TLDs.

use super::ContactModel;
use crate::{
    ApiError, Context, Query,
    context::scan,
    domain::ContactType,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    CommandField, DomainName, Refusal,
    tld::{self, SetupStep, Tld, TldReason, TldStatus},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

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
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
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
    pub state: TldStateView,
    /// The clIDs of the registrars that it admits, if it admits only some.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub only_registrars: Vec<String>,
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
    let parsed = registry::types::idn::parse_name(&registry::types::idn::pasted_name(text));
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
    let only_registrars = match &tld.policy.registrars {
        tld::AdmittedRegistrars::All => Vec::new(),
        tld::AdmittedRegistrars::These(handles) => handles.iter().map(ToString::to_string).collect(),
    };
    Ok(TldView {
        only_registrars,
        paused_until: tld.paused_until(now).map(DateTime),
        name: name.to_string(),
        model: tld.policy.data.into(),
        contacts_required: tld.policy.contacts.into_iter().map(Into::into).collect(),
        roid_suffix: tld.roid_suffix,
        created: DateTime(tld.created),
        reserved,
        blocked,
        state: state.into(),
    })
}
