//! Lists, approves and rejects creates in TLDs with `pending_create_days`.

use crate::{
    ApiError, Context, Mutation, Query, context::scan, dry_run::Effect, operation::Prepared, values::DateTime,
};
use clap::Args;
use registry::{
    Command, DomainId, DomainName, Refusal, contact,
    domain::{self, Domain, DomainDecide},
    registrar, tld,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// How many pending creates are listed.
pub const PENDING_CREATES_LISTED_MAX: usize = 1000;

/// Lists the domains that wait for approval, earliest deadline first; at most 1000.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListPendingCreates {
    /// Only those of this TLD
    #[arg(long, value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PendingCreateView {
    pub name: String,
    /// The clID.
    pub registrar: String,
    /// The contact handle.
    pub registrant: Option<String>,
    pub years: u8,
    /// The reserved price, such as `12.00 EUR`.
    pub price: Option<String>,
    pub requested: DateTime,
    /// It is rejected then, unless staff have approved it.
    pub deadline: DateTime,
    /// Tells it from another create of the same name.
    pub roid: String,
}

impl Query for ListPendingCreates {
    async fn run(self, context: &Context) -> Result<Vec<PendingCreateView>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let tld = self.tld.map(|tld| crate::tld::show::find_tld(view, &tld)).transpose()?;

            let mut listed = Vec::new();
            for item in domain::pending_creates(view) {
                let (_, name) = item?;
                if listed.len() < PENDING_CREATES_LISTED_MAX
                    && tld.as_ref().is_none_or(|(tld, _)| name.is_child_of(tld))
                    && let Some(found) = domain::find_effective(view, &name)?
                    && own.is_none_or(|own| own == found.sponsor)
                    && let Some(pending) = found.pending_create()
                {
                    listed.push(PendingCreateView {
                        name: name.to_string(),
                        registrar: registrar::handle_of(view, found.sponsor)?,
                        registrant: found.registrant.map(|id| contact::handle_of(view, id)).transpose()?,
                        years: pending.years,
                        price: pending.quote.as_ref().map(|quote| quote.money.to_string()),
                        requested: DateTime(found.created),
                        deadline: DateTime(pending.until),
                        roid: roid_of(view, &name, &found)?,
                    });
                }
            }

            Ok(listed)
        })
        .await
    }
}

/// Approves a pending create. The term begins now, and the registrar is charged the reserved price.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveCreate {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
    /// The ROID that `domain pending` showed. Nothing is decided if the registrar has applied again since
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "ROID")]
    pub roid: Option<String>,
}

impl Mutation for ApproveCreate {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let decide = decision(&context.view().await?, self.name, self.roid.as_deref(), true)?;
        Ok(Prepared::with_optional_reason(Command::DomainDecide(decide), self.reason))
    }
}

/// Rejects a pending create. The name is free again, and the registrar pays nothing.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectCreate {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    /// The ROID that `domain pending` showed. Nothing is decided if the registrar has applied again since
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "ROID")]
    pub roid: Option<String>,
}

impl Mutation for RejectCreate {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let decide = decision(&context.view().await?, self.name, self.roid.as_deref(), false)?;
        Ok(Prepared::with_reason(Command::DomainDecide(decide), self.reason))
    }
}

fn roid_of(view: &View, name: &DomainName, domain: &Domain) -> Result<String, ApiError> {
    let tld = tld::for_domain(view, name)?;
    Ok(domain::roid(domain, &tld))
}

fn find_pending(view: &View, name: &str) -> Result<Option<(DomainName, Domain)>, ApiError> {
    let Ok(name) = DomainName::parse(name) else { return Ok(None) };
    let found = domain::by_name(view, &name)?.filter(|it| it.stage.is_pending_create());
    Ok(found.map(|found| (name, found)))
}

/// A decision about the create that waits now. If none does, the rule says why.
fn decision(
    view: &View,
    name: String,
    reviewed_roid: Option<&str>,
    approve: bool,
) -> Result<DomainDecide, ApiError> {
    // Without a pending create, the decision must not reach one that arrives before it.
    let mut id = DomainId::NONE;
    if let Some((parsed, found)) = find_pending(view, &name)? {
        let roid = roid_of(view, &parsed, &found)?;
        if reviewed_roid.is_some_and(|reviewed| !reviewed.eq_ignore_ascii_case(&roid)) {
            return Err(Refusal::PendingCreateReplaced { name }.into());
        }
        id = found.id;
    }
    Ok(DomainDecide { name, approve, id: Some(id) })
}

/// Whose create a decision is about.
pub(crate) fn applicant(view: &View, decision: &DomainDecide) -> Result<Vec<Effect>, ApiError> {
    let Some((name, found)) = find_pending(view, &decision.name)? else { return Ok(Vec::new()) };
    Ok(vec![Effect::DecideCreate {
        roid: roid_of(view, &name, &found)?,
        registrar: registrar::handle_of(view, found.sponsor)?,
        registrant: found.registrant.map(|id| contact::handle_of(view, id)).transpose()?,
    }])
}
