//! The state of each zone, and of the providers' servers.

use super::{
    signing_view::{SigningView, signing_view},
    withheld_removals::{WithheldRemovalsView, describe_withheld, withheld_views},
};
use crate::{ApiError, Context, Query, context::scan, values::DateTime};
use registry::{
    DomainName,
    zone::{self, ProblemKind, PublicationHold, PublishedZone, SigningProblem, SigningStatus},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};
use words::words;

/// Shows whether each zone is published, and which serials the providers' servers have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListZones {}

impl Query for ListZones {
    async fn run(self, context: &Context) -> Result<Vec<ZoneView>, ApiError> {
        let control = &context.services().control;
        let mut secondaries = control.secondaries();
        let mut signed = control.signed_zones();

        // Serials and signatures are checked at different times. If only the second check missed a server, it is
        // repeated, and then its result holds for both.
        if secondaries.iter().any(|server| unnoticed_silence(server, &signed).is_some()) {
            signed = control.check_signed_zones().await;
        }
        for server in &mut secondaries {
            if let Some(problem) = unnoticed_silence(server, &signed) {
                server.error = Some(problem.to_string());
            }
        }

        let has_resolver = control.has_resolver();
        scan(context.view().await?, move |view| {
            let zones = zone::all(view)?.into_iter();
            Ok(zones
                .map(|(name, zone)| to_view(view, &name, zone, &secondaries, &signed, has_resolver))
                .collect::<Result<_, _>>()?)
        })
        .await
    }
}

/// The finding that a server is silent, although it has answered the last query for its serial.
fn unnoticed_silence<'s>(server: &SecondaryView, signed: &'s [SigningStatus]) -> Option<&'s SigningProblem> {
    let is_silence = |problem: &&SigningProblem| {
        matches!(problem.kind, ProblemKind::SignerDown | ProblemKind::ServerDown)
            && problem.subject == server.address
    };
    let status = signed.iter().find(|status| status.zone.as_str() == server.zone)?;
    status.problems.iter().find(is_silence).filter(|_| server.serial.is_some() && server.error.is_none())
}

/// Checks the signed zones at their servers now, and then answers like `zone/status`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckZones {}

impl Query for CheckZones {
    async fn run(self, context: &Context) -> Result<Vec<ZoneView>, ApiError> {
        context.services().control.check_signed_zones().await;
        Query::run(ListZones {}, context).await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ZoneView {
    pub zone: String,
    pub state: ZoneState,
    /// The serial of the zone in service.
    pub serial: Option<u32>,
    /// When this serial was published.
    pub published: Option<DateTime>,
    pub delegations: u64,
    /// Why the zone is not being published.
    pub concern: Option<String>,
    /// Whether an operator may approve this.
    pub approvable: bool,
    pub secondaries: Vec<SecondaryView>,
    /// Absent if nobody signs the zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dnssec: Option<SigningView>,
    /// The open import of its TLD.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub import: Option<u64>,
    /// Whether the zone keeps its serial until it has all names of an import.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rebuilding: bool,
    /// The removals that wait for `zone approve`, by source. They stop no other change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldRemovalsView>,
}

words! {
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum ZoneState {
        /// The zone follows the registry.
        Published = "published",
        /// The zone stays as it is until somebody unfreezes it.
        Frozen = "frozen",
        /// A check stopped the zone, whose last good version stays in service, or withholds some removals.
        Held = "held",
        /// The zone was never in service.
        Unpublished = "unpublished",
    }
}

/// A provider's server, as the answering node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SecondaryView {
    #[serde(skip)]
    pub zone: String,
    pub provider: String,
    pub address: String,
    /// The server's first address, if `address` is an extra one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_address_of: Option<String>,
    pub behind_signer: bool,
    /// Whether it serves a signed zone, whose serials are the signer's.
    #[serde(default)]
    pub signed: bool,
    /// The serial in its last response.
    pub serial: Option<u32>,
    /// For how many seconds it has not had the newest version; `None`: it has it.
    pub behind_s: Option<u64>,
    pub error: Option<String>,
    /// Whether the last sample has left open if its records are right.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchecked: bool,
}

fn to_view(
    view: &View,
    name: &DomainName,
    zone: Option<PublishedZone>,
    secondaries: &[SecondaryView],
    signed: &[SigningStatus],
    has_resolver: bool,
) -> Result<ZoneView, StorageError> {
    let text = name.to_string();
    let secondaries = secondaries.iter().filter(|secondary| secondary.zone == text).cloned().collect();

    let stopped_by = zone
        .as_ref()
        .and_then(|zone| zone.held.as_ref())
        .map(|PublicationHold { failure: concern, .. }| concern.clone());
    let is_open = zone.as_ref().is_some_and(|zone| zone.serial.is_some());
    let concern = if is_open || stopped_by.is_some() {
        stopped_by.clone()
    } else {
        zone::missing_prerequisite(view, name)?
    };

    let withheld = zone.as_ref().map(|zone| withheld_views(view, zone)).transpose()?.unwrap_or_default();
    let is_frozen = zone.as_ref().is_some_and(|zone| zone.frozen);
    let concerns = concern.iter().map(ToString::to_string).chain(describe_withheld(&withheld, is_frozen));

    Ok(ZoneView {
        state: match &zone {
            Some(zone) if zone.is_held() => ZoneState::Held,
            Some(zone) if zone.frozen => ZoneState::Frozen,
            Some(zone) if zone.serial.is_some() => ZoneState::Published,
            _ => ZoneState::Unpublished,
        },
        zone: text,
        import: registry::tld::by_name(view, name)?.and_then(|tld| tld.import),
        rebuilding: zone.as_ref().is_some_and(|zone| zone.is_next_at_once),
        serial: zone.as_ref().and_then(|zone| zone.serial),
        published: zone.as_ref().filter(|_| is_open).map(|zone| DateTime(zone.at)),
        delegations: zone.map_or(0, |zone| zone.delegations),
        approvable: stopped_by.map_or(!withheld.is_empty(), |concern| concern.is_approvable()),
        concern: concerns.reduce(|first, second| format!("{first}; {second}")),
        withheld,
        secondaries,
        dnssec: signed
            .iter()
            .find(|status| status.zone == *name)
            .and_then(|status| signing_view(status, has_resolver)),
    })
}
