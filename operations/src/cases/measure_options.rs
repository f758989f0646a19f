//! What a measure needs besides its name, and what it means for the zones.

use super::parse_word;
use crate::{
    ApiError,
    domain::{DsRecord, parse_dnssec, parse_ds_records},
};
use clap::Args;
use registry::{
    Command, DomainName, Timestamp,
    cases::{self, CaseAction, Measure, MeasureKind, MeasureOrder},
    domain,
    types::idn,
    zone,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

/// How long a registrar has for its answer, unless staff say otherwise.
pub const REFERRAL_HOURS: u16 = 48;

/// The details of a measure.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct MeasureOptions {
    /// For refer: the time that registrars have for their answer [default: 48]
    #[arg(long, value_name = "N")]
    pub hours: Option<u16>,
    /// For redirect: the name servers that replace those of the domains
    #[arg(long = "ns", value_name = "HOST")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name_servers: Vec<String>,
    /// For redirect: the DS records that replace those of the domain; on the command line in quotes: "12345 13 2 49FD…"
    #[arg(long, value_name = "RECORD")]
    pub ds: Vec<DsRecord>,
    /// For transfer: the new registrar, by clID
    #[arg(long, value_name = "CLID")]
    pub to: Option<String>,
    /// For transfer: the new registrant, a contact of the registrar that then has the domains
    #[arg(long, value_name = "HANDLE")]
    pub registrant: Option<String>,
    /// If a zone's shrink check would stop the removals: approve them now, or wait for `zone approve`. Until
    /// then the names still resolve
    #[arg(long, value_name = "CHOICE", value_parser = ["approve", "wait"])]
    pub shrink: Option<String>,
}

impl MeasureOptions {
    /// The order for a measure. Options of other measures are refused.
    pub(super) fn order(&self, word: &str, names: Vec<String>) -> Result<MeasureOrder, ApiError> {
        let kind = parse_word("measure", word, &MeasureKind::ALL)?;
        let given = [
            ("hours", self.hours.is_some(), MeasureKind::Refer),
            ("name_servers", !self.name_servers.is_empty(), MeasureKind::Redirect),
            ("ds", !self.ds.is_empty(), MeasureKind::Redirect),
            ("to", self.to.is_some(), MeasureKind::Transfer),
            ("registrant", self.registrant.is_some(), MeasureKind::Transfer),
        ];
        if let Some((field, _, of)) = given.into_iter().find(|(_, is_given, of)| *is_given && *of != kind) {
            return Err(ApiError::bad_request(field, format!("{field} is only for the measure {of}")));
        }

        let measure = match kind {
            MeasureKind::Refer => Measure::Refer { hours: self.hours.unwrap_or(REFERRAL_HOURS) },
            MeasureKind::Hold => Measure::Hold,
            MeasureKind::Lock => Measure::Lock,
            MeasureKind::Redirect => {
                Measure::Redirect { servers: self.name_servers.clone(), ds: parse_ds_records(&self.ds)?.ds }
            }
            MeasureKind::Transfer => {
                Measure::Transfer { registrar: self.to.clone(), registrant: self.registrant.clone() }
            }
            MeasureKind::Delete => Measure::Delete,
        };

        let choice = self
            .shrink
            .as_deref()
            .map(|word| parse_word("shrink", word, &["approve", "wait"]))
            .transpose()?;
        Ok(MeasureOrder { measure, names, approves_shrink: choice == Some("approve") })
    }

    /// Refuses a DS record that was made for another domain than one that would get it.
    pub(super) fn check_ds_owners(&self, view: &View, command: &Command) -> Result<(), ApiError> {
        let mut names = measure_of(view, command)?.into_iter().flat_map(|(_, names)| names);
        names.try_for_each(|name| parse_dnssec(name.as_str(), &self.ds, &[]).map(drop))
    }

    /// Refuses a command that would stop the publication of a zone, unless the user has chosen what to do. An approval
    /// that no zone needs is dropped.
    pub(super) fn check_shrink(
        &self,
        view: &View,
        command: &mut Command,
        at: Timestamp,
    ) -> Result<(), ApiError> {
        let stops = shrink_stops(view, command, at)?;

        let order = match command {
            Command::DomainCaseOpen(open) => open.measure.as_mut(),
            Command::DomainCaseAct(act) => match &mut act.action {
                CaseAction::Measure(order) => Some(order),
                _ => None,
            },
            _ => None,
        };
        if let Some(order) = order {
            order.approves_shrink &= !stops.is_empty();
        }

        let Some(ShrinkStop { zone, removed, allowed }) = stops.first().filter(|_| self.shrink.is_none())
        else {
            return Ok(());
        };
        let message = format!(
            "this takes {removed} domains out of the zone {zone}, whose shrink check allows {allowed} now; nothing was \
             done. Add `--shrink approve`, or `--shrink wait` to leave them in it until `zone approve`"
        );
        Err(ApiError::bad_request("shrink", message))
    }
}

/// A zone whose shrink check would stop the removals of a measure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShrinkStop {
    pub zone: DomainName,
    pub removed: u64,
    pub allowed: u64,
}

/// The measure of a command, with the domains that it is for.
pub fn measure_of(
    view: &View,
    command: &Command,
) -> Result<Option<(MeasureOrder, BTreeSet<DomainName>)>, StorageError> {
    let parse = |names: &[String]| names.iter().filter_map(|name| idn::parse_name(name).ok()).collect();
    Ok(match command {
        Command::DomainCaseOpen(open) => open.measure.clone().map(|order| (order, parse(&open.names))),
        Command::DomainCaseAct(act) => match &act.action {
            CaseAction::Measure(order) if order.names.is_empty() => {
                let all = cases::by_number(view, act.number)?.into_iter().flat_map(|case| case.domains);
                Some((order.clone(), all.map(|it| it.name).collect()))
            }
            CaseAction::Measure(order) => Some((order.clone(), parse(&order.names))),
            _ => None,
        },
        _ => None,
    })
}

/// The zones whose shrink check would stop what a command does.
pub fn shrink_stops(view: &View, command: &Command, at: Timestamp) -> Result<Vec<ShrinkStop>, StorageError> {
    let removes = |order: &MeasureOrder| matches!(order.measure, Measure::Hold | Measure::Delete);
    let Some((_, names)) = measure_of(view, command)?.filter(|(order, _)| removes(order)) else {
        return Ok(Vec::new());
    };
    let mut removals: BTreeMap<DomainName, u64> = BTreeMap::new();
    for name in names {
        let is_delegated = domain::by_name(view, &name)?.is_some_and(|found| found.delegation().is_some());
        if let Some(zone) = name.parent().filter(|_| is_delegated) {
            *removals.entry(zone).or_default() += 1;
        }
    }
    let mut stops = Vec::new();
    for (name, removed) in removals {
        if let Some(allowed) = zone::removals_left(view, &name, at)?.filter(|allowed| removed > *allowed) {
            stops.push(ShrinkStop { zone: name, removed, allowed });
        }
    }
    Ok(stops)
}
