//! Takes over the serials, and checks that the new name servers can replace the old ones.

use super::{start::parse_zone, steps::Move, zone_file::ZoneContent};
use crate::{
    commands::zone,
    output::{
        Progress,
        result::{CliError, CommandOutput},
    },
};
use operations::zone::{CheckZones, DecideZone, ListZones, PublicationDecision, ZoneState, ZoneView};
use registry::{DomainName, import::ImportStep, zone::soa_serial::is_later};
use serde_json::json;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// The old signer goes on counting during the move. A serial such as 2027030701 rises by this much in a year.
const SERIAL_MARGIN: u32 = 1_000_000;
const POLL_EVERY: Duration = Duration::from_secs(1);
const NO_RESOLVER: &str =
    "Set `resolver` in [dns_checks] of cluster.toml, restart the node, and run this again.";

impl Move<'_> {
    fn deadline(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.args.wait_s.into())
    }

    /// Waits until the zones of the move have all its names.
    pub async fn published_zones(&self) -> Result<Vec<ZoneView>, CliError> {
        let deadline = self.deadline();
        let mut progress = Progress::default();
        loop {
            let mut zones = self.client.call(&ListZones {}).await?;
            zones.retain(|zone| self.import.zones.contains(&zone.zone));
            let Some(waiting) =
                zones.iter().find(|zone| zone.state != ZoneState::Published || zone.rebuilding)
            else {
                return Ok(zones);
            };

            if waiting.concern.is_some() || waiting.state == ZoneState::Frozen || Instant::now() >= deadline {
                let reason = waiting.concern.as_deref().unwrap_or("it is frozen, or still being built");
                return Err(CliError::Failed(format!(
                    "the zone {} is not ready: {reason}; see `namingo-admin zone status`",
                    waiting.zone
                )));
            }
            progress.show(&format!("building {}: {} delegations", waiting.zone, waiting.delegations));
            sleep(POLL_EVERY).await;
        }
    }

    pub async fn raise_serials(&self) -> Result<CommandOutput, CliError> {
        let old = self.required_old_zones(ImportStep::Serial)?;
        let mut text = String::new();
        let mut floors = BTreeMap::new();
        for zone in self.published_zones().await? {
            let Some(serial) = old.apexes.get(&parse_zone(&zone.zone)?).and_then(|apex| apex.serial) else {
                continue;
            };
            let floor = serial.wrapping_add(SERIAL_MARGIN);
            if zone.serial.is_some_and(|ours| is_later(floor, ours)) {
                let decision = PublicationDecision::After(floor);
                self.client
                    .call(&DecideZone {
                        zone: zone.zone.clone(),
                        decision,
                        reason: self.settings.reason.clone(),
                    })
                    .await?;
            }
            text += &format!(
                "{}: the old serial is {serial}, and the registry's is at least {floor}.\n",
                zone.zone
            );
            floors.insert(zone.zone, floor);
        }
        CommandOutput::new(&floors, text)
    }

    pub async fn check_servers(&self) -> Result<CommandOutput, CliError> {
        let old = self.settings.old_zones()?;
        self.published_zones().await?;

        let deadline = self.deadline();
        let mut progress = Progress::default();
        let problems = loop {
            let mut zones = self.client.call(&CheckZones {}).await?;
            zones.retain(|zone| self.import.zones.contains(&zone.zone));

            let mut problems = Vec::new();
            for zone in &zones {
                let name = parse_zone(&zone.zone)?;
                let old_serial = old
                    .apexes
                    .get(&name)
                    .and_then(|apex| apex.serial)
                    .filter(|_| !self.is_skipped(ImportStep::Serial));
                let found = [transfer_problems(zone, old_serial), key_problems(zone, &name, &old)].concat();
                problems.extend(found.iter().flat_map(|problem| problem.lines()).map(|line| {
                    if line.starts_with(' ') { line.to_owned() } else { format!("{name}: {line}") }
                }));
            }

            // Waiting can't help.
            if zones.iter().any(|zone| zone.dnssec.as_ref().is_some_and(|signing| signing.needs_resolver)) {
                problems.push(NO_RESOLVER.to_owned());
                break problems;
            }
            match problems.first() {
                Some(first) if Instant::now() < deadline => progress.show(&format!("waiting: {first}")),
                _ => break problems,
            }
            sleep(POLL_EVERY).await;
        };

        let text = match problems.is_empty() {
            true => "All name servers have the zones, and can replace the old ones.".to_owned(),
            false => format!("{}\nThe name servers can't replace the old ones yet.", problems.join("\n")),
        };
        Ok(CommandOutput::new(&json!({ "problems": problems }), text)?.with_success(problems.is_empty()))
    }
}

fn transfer_problems(zone: &ZoneView, old_serial: Option<u32>) -> Vec<String> {
    let mut problems = Vec::new();
    if zone.secondaries.is_empty() {
        problems
            .push("no name server takes the zone: see `namingo-admin zone provider add --help`".to_owned());
    }
    for server in &zone.secondaries {
        let address = &server.address;
        match (&server.error, server.serial.zip(old_serial)) {
            (Some(error), _) => problems.push(format!("{address}: {error}")),
            (None, Some((serial, old))) if !is_later(serial, old) => {
                problems.push(format!("{address} has the serial {serial}, which is not above the old {old}"));
                problems.extend(
                    zone::servers::signer_step(zone, old.wrapping_add(SERIAL_MARGIN))
                        .filter(|_| !server.behind_signer),
                );
            }
            _ if server.behind_s.is_some() => problems.push(format!("{address} lacks the newest version")),
            _ if server.unchecked => {
                problems.push(format!(
                    "the records of {address} could not be compared yet; see `namingo-admin zone status`"
                ));
            }
            _ => {}
        }
    }
    problems
}

/// A resolver may have the keys from one side and signatures from the other, so each side must publish the key with
/// which the other signs (RFC 6781 section 4.3.5.1). With the old keys taken over, that is so by itself.
fn key_problems(zone: &ZoneView, name: &DomainName, old: &ZoneContent) -> Vec<String> {
    let apex = old.apexes.get(name);
    let outer = name.parent().and_then(|parent| old.apexes.get(&parent));
    let was_signed = apex.or(outer).is_some_and(|apex| !apex.keys.is_empty());
    let Some(signing) = &zone.dnssec else {
        return Vec::from_iter(
            was_signed.then(|| "the old zone is signed, and the new one is not".to_owned()),
        );
    };

    // The parent may still have the old operator's DS record. It needs a first one only for names that were signed
    // as part of the zone above.
    let is_harmless =
        |kind: &str| kind == "ds_stray" || (kind == "ds_missing" && (apex.is_some() || !was_signed));
    let mut problems = Vec::from_iter(
        signing
            .problems
            .iter()
            .filter(|problem| !is_harmless(&problem.kind))
            .map(|problem| problem.message.clone()),
    );

    let is_validated = signing.parent_ds.as_ref().is_some_and(|ds| !ds.is_empty());
    let Some(apex) = apex.filter(|_| is_validated && !signing.keys.is_empty()) else { return problems };
    for key in apex.keys.iter().filter(|key| apex.zone_signers.contains(&key.tag())) {
        if signing.keys.iter().all(|new| new.ds != key.ds(name).to_string()) {
            problems.push(format!("the new zone lacks the key {}, which signs the old one", key.tag()));
        }
    }
    let old_keys = Vec::from_iter(apex.keys.iter().map(|key| key.ds(name).to_string()));
    if !signing.keys.iter().any(|new| new.signs_zone && old_keys.contains(&new.ds)) {
        problems.push("the old zone file lacks the key that signs the new zone".to_owned());
    }
    problems
}
