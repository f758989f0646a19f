//! Compares the published zones with the old zone files. This finds what the old registry's export has left out.

use super::{
    start::parse_zone,
    steps::Move,
    zone_file::{ZoneContent, ZoneRecord},
};
use crate::output::result::{CliError, CommandOutput};
use domain::base::iana::Rtype;
use operations::zone::ExportZone;
use registry::import::ImportStep;
use serde::Serialize;
use std::{collections::HashSet, path::Path};

/// How many differences of each kind are printed.
const PRINTED_MAX: usize = 20;

/// Each difference is a record, with `-` if only the old zones have it, and `+` if only the new ones do.
#[derive(Default, Serialize)]
struct ZoneComparison {
    equal: usize,
    intended: Vec<String>,
    mismatches: Vec<String>,
    /// How many of the mismatches are new addresses of hosts that serve only other domains than their own.
    wide_glue: usize,
}

impl Move<'_> {
    pub async fn compare_zone(&self) -> Result<CommandOutput, CliError> {
        let old = self.required_old_zones(ImportStep::CompareZone)?;
        let mut new = ZoneContent::default();
        for zone in self.published_zones().await? {
            let mut text = Vec::new();
            let collect = |chunk: &[u8]| {
                text.extend_from_slice(chunk);
                Ok(())
            };
            self.client.stream(&ExportZone { zone: zone.zone.clone() }, collect).await?;
            new.add_text(&parse_zone(&zone.zone)?, &format!("the export of {}", zone.zone), &text)?;
        }

        let found = compare(&old, &new);
        let mut text = format!(
            "{} records are equal. TTLs, SOA records, keys and signatures are not compared.\n",
            found.equal
        );
        text += &list(
            "The zones' own name servers, and glue that no delegation needs",
            &found.intended,
            self.args.notes.as_deref(),
        )?;
        text += &list("Mismatches", &found.mismatches, self.args.list.as_deref())?;
        text += &advice(&found);
        Ok(CommandOutput::new(&found, config::command_hint::complete(&text))?
            .with_success(found.mismatches.is_empty()))
    }
}

fn advice(found: &ZoneComparison) -> String {
    let mut text = String::new();
    if found.wide_glue > 0 {
        text += &format!(
            "\nMismatches that are wide glue: {}. This registry also publishes the addresses of hosts that serve only other\n\
             domains than their own, and the old zone did not. That is harmless if the addresses are current.\n",
            found.wide_glue
        );
    }
    if found.mismatches.len() > found.wide_glue {
        text += "\nRecords that belong to no domain, and the DS records of a second level, go into dns.records of the policy.\n";
    }
    if !found.mismatches.is_empty() {
        text += "To accept the differences: namingo-admin move skip compare-zone --reason TEXT\n";
    }
    text
}

/// Returns the first lines, and writes all to the file.
fn list(title: &str, lines: &[String], file: Option<&Path>) -> Result<String, CliError> {
    if let Some(path) = file {
        let all: String = lines.iter().flat_map(|line| [line.as_str(), "\n"]).collect();
        durable::write(path, all).map_err(|error| CliError::Usage(format!("{}: {error}", path.display())))?;
    }
    if lines.is_empty() {
        return Ok(String::new());
    }
    let mut text = format!("\n{title} (- old, + new): {}\n", lines.len());
    text.extend(lines.iter().take(PRINTED_MAX).map(|line| format!("  {line}\n")));
    if lines.len() > PRINTED_MAX {
        text += "  and more; --list and --notes write all\n";
    }
    Ok(text)
}

fn compare(old: &ZoneContent, new: &ZoneContent) -> ZoneComparison {
    let is_apex = |content: &ZoneContent, name: &str| content.apexes.keys().any(|zone| zone.as_str() == name);
    let mut own_servers = HashSet::new();
    let mut domains = HashSet::new();
    let mut domain_servers = HashSet::new();
    let mut in_domain_servers = HashSet::new();
    for record in old.records.iter().chain(&new.records).filter(|record| record.rtype == Rtype::NS) {
        let server = record.data.trim_end_matches('.');
        if is_apex(new, &record.owner) {
            own_servers.insert(server);
        } else {
            domains.insert(record.owner.as_str());
            domain_servers.insert(server);
            if server
                .strip_suffix(record.owner.as_str())
                .is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
            {
                in_domain_servers.insert(server);
            }
        }
    }

    let is_intended = |record: &ZoneRecord| {
        let owner = record.owner.as_str();
        let mut suffixes = std::iter::successors(Some(owner), |name| Some(name.split_once('.')?.1));
        match record.rtype {
            Rtype::NS => is_apex(new, owner),
            // a second level that becomes a zone of its own
            Rtype::DS => is_apex(new, owner) && !is_apex(old, owner) && new.records.contains(record),
            Rtype::A | Rtype::AAAA => {
                !domain_servers.contains(owner)
                    && (own_servers.contains(owner) || suffixes.any(|name| domains.contains(name)))
            }
            _ => false,
        }
    };

    let is_address = |record: &ZoneRecord| matches!(record.rtype, Rtype::A | Rtype::AAAA);
    let had_glue: HashSet<&str> =
        old.records.iter().filter(|it| is_address(it)).map(|it| it.owner.as_str()).collect();
    let is_wide_glue = |record: &ZoneRecord| {
        let host = record.owner.as_str();
        is_address(record)
            && domain_servers.contains(host)
            && !in_domain_servers.contains(host)
            && !had_glue.contains(host)
    };

    let mut found =
        ZoneComparison { equal: old.records.intersection(&new.records).count(), ..ZoneComparison::default() };
    for record in old.records.symmetric_difference(&new.records) {
        let sign = if old.records.contains(record) { '-' } else { '+' };
        let lines = if is_intended(record) { &mut found.intended } else { &mut found.mismatches };
        lines.push(format!("{sign} {record}"));
        found.wide_glue += usize::from(is_wide_glue(record));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn zone(addresses: &[(&str, &str)]) -> ZoneContent {
        let record = |(owner, data): &(&str, &str), rtype| ZoneRecord {
            owner: (*owner).into(),
            rtype,
            data: (*data).into(),
        };
        let mut zone = ZoneContent::default();
        zone.records
            .extend([("a.xx", "own.a.xx."), ("b.xx", "other.a.xx.")].map(|it| record(&it, Rtype::NS)));
        zone.records.extend(addresses.iter().map(|it| record(it, Rtype::A)));
        zone
    }

    #[test]
    fn only_new_glue_for_other_domains_is_explained_as_wide() {
        let own = ("own.a.xx", "192.0.2.1");
        let other = ("other.a.xx", "192.0.2.2");
        let new = zone(&[own, other]);

        let text = advice(&compare(&zone(&[own]), &new));
        assert!(text.contains("wide glue: 1.") && !text.contains("dns.records"), "{text}");
        for old in [zone(&[other]), zone(&[own, ("other.a.xx", "192.0.2.3")])] {
            let text = advice(&compare(&old, &new));
            assert!(!text.contains("wide glue") && text.contains("move skip"), "{text}");
        }
    }
}
