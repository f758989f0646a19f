//! The removals that a zone's guard withholds.

use super::parse_zone;
use crate::{
    ApiError, Context, Mutation, Query, context::scan, domain::NameStateView, dry_run::Effect,
    operation::Prepared, tld::show::find_tld,
};
use clap::Args;
use registry::{
    Command, CommandField, DomainName, Refusal,
    domain::name_state,
    registrar,
    zone::{self, PublishedZone, RemovalSource, ZoneDecide, ZoneDecision},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};

/// How many withheld removals one reply has.
pub const WITHHELD_LISTED_MAX: usize = 1000;

/// Lists the names whose removal from a zone waits for a decision, sorted by name, at most 1000.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListWithheldNames {
    /// The zone
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
    /// The last name of the previous reply.
    #[arg(skip)]
    #[serde(default)]
    pub after: Option<String>,
}

impl Query for ListWithheldNames {
    async fn run(self, context: &Context) -> Result<Vec<WithheldNameView>, ApiError> {
        let view = context.view().await?;
        let (origin, _) = find_tld(&view, &self.zone)?;
        let after = self.after.as_deref().map(parse_zone).transpose()?;
        scan(view, move |view| {
            let mut all = Vec::new();
            let Some(zone) = zone::by_name(view, &origin)? else { return Ok(all) };
            for (name, source) in zone::withheld_after(view, &zone, after.as_ref(), WITHHELD_LISTED_MAX)? {
                let (source, registrar) = describe_source(view, source)?;
                let state = NameStateView::from(&name_state(view, &name)?);
                all.push(WithheldNameView { name: name.to_string(), source, registrar, state });
            }
            Ok(all)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WithheldNameView {
    pub name: String,
    /// `staff`, `system` (expiry and verification) or `registrar`.
    pub source: String,
    /// The registrar's clID.
    pub registrar: Option<String>,
    pub state: NameStateView,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WithheldRemovalsView {
    /// `staff`, `system` (expiry and verification) or `registrar`.
    pub source: String,
    /// The registrar's clID.
    pub registrar: Option<String>,
    pub names: u64,
}

/// The word for a source, and a registrar's clID.
fn describe_source(view: &View, source: RemovalSource) -> Result<(String, Option<String>), StorageError> {
    Ok(match source {
        RemovalSource::Staff => ("staff".to_owned(), None),
        RemovalSource::System => ("system".to_owned(), None),
        RemovalSource::Registrar(id) => ("registrar".to_owned(), Some(registrar::handle_of(view, id)?)),
    })
}

pub(super) fn withheld_views(
    view: &View,
    zone: &PublishedZone,
) -> Result<Vec<WithheldRemovalsView>, StorageError> {
    let mut all = Vec::new();
    for (source, names) in zone.withheld() {
        let (source, registrar) = describe_source(view, source)?;
        all.push(WithheldRemovalsView { source, registrar, names });
    }
    Ok(all)
}

pub(super) fn describe_withheld(all: &[WithheldRemovalsView], is_frozen: bool) -> Option<String> {
    let each =
        all.iter().map(|it| format!("{} by {}", it.names, it.registrar.as_ref().unwrap_or(&it.source)));
    let each = Vec::from_iter(each).join(", ");
    // The state `held` hides that.
    let frozen = if is_frozen { "; the zone is also frozen" } else { "" };
    (!all.is_empty()).then(|| format!("removals are withheld, and their names still resolve: {each}{frozen}"))
}

/// Publishes the withheld removals of one source. Those of the others stay withheld.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReleaseRemovals {
    /// The name of the zone.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
    /// A registrar's clID, `staff` or `system`. If a registrar has one of these two words as its clID, write `registrar:`
    /// before that.
    pub source: String,
    /// Why this is done. The journal keeps it.
    #[serde(default)]
    pub reason: String,
}

impl Mutation for ReleaseRemovals {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let source = match self.source.as_str() {
            "staff" => RemovalSource::Staff,
            "system" => RemovalSource::System,
            text => {
                let handle = text.strip_prefix("registrar:").unwrap_or(text);
                let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.into() };
                RemovalSource::Registrar(
                    registrar::by_handle(&context.view().await?, handle)?.ok_or_else(missing)?.0,
                )
            }
        };
        let decide = ZoneDecide { zone: self.zone, decision: ZoneDecision::Release(source) };
        Ok(Prepared::with_optional_reason(Command::ZoneDecide(decide), self.reason))
    }
}

/// What a decision takes out of the zone.
pub(crate) fn released_removals(view: &View, decide: &ZoneDecide) -> Result<Vec<Effect>, StorageError> {
    let Ok(name) = DomainName::parse(&decide.zone) else { return Ok(Vec::new()) };
    let Some(zone) = zone::by_name(view, &name)? else { return Ok(Vec::new()) };
    let effect = |(source, names): (RemovalSource, u64)| {
        let (word, registrar) = describe_source(view, source)?;
        Ok(Effect::ReleaseRemovals { source: registrar.unwrap_or(word), names })
    };
    decide.decision.released(&zone).map(effect).collect()
}
