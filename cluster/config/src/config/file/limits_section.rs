//! Reads the section `[limits]` and checks its ranges. Writes only what differs from the defaults.

use super::{ConfigError, parse::Section, write::key};
use crate::{EppLimits, LimitsConfig, ServiceLimits};
use registry::repository::public_settings::RATE_MAX;
use std::{
    fmt::{self, Formatter},
    ops::RangeInclusive,
};

const LIMITS: &[&str] = &["writes", "proposals", "epp", "whois", "das", "rdap"];
const SERVICE: &[&str] = &[
    "connections",
    "connections_per_source",
    "idle_s",
    "answer_s",
    "queries_per_minute",
    "queries_per_minute_of_network",
];
const EPP: &[&str] =
    &["connections", "connections_per_source", "idle_s", "answer_s", "login_s", "frames_mib"];

/// A connection between nodes carries 1,024 requests at a time. This leaves room for requests other than writes.
const WRITES: RangeInclusive<u32> = 1..=1000;
const PROPOSALS: RangeInclusive<u32> = 1..=100_000;
const CONNECTIONS: RangeInclusive<u32> = 1..=1_000_000;
const QUERIES: RangeInclusive<u32> = 0..=RATE_MAX;
const SECONDS: RangeInclusive<u32> = 1..=86_400;
/// There must be room for at least one frame.
const FRAMES_MIB: RangeInclusive<u32> = 4..=65_536;

pub(super) fn read(root: &Section<'_>) -> Result<LimitsConfig, ConfigError> {
    let default = LimitsConfig::default();
    let Some(section) = root.optional_section("limits", LIMITS)? else { return Ok(default) };
    let writes = section.integer_in("writes", &WRITES)?.unwrap_or(default.writes);
    let proposals = section.integer_in("proposals", &PROPOSALS)?.unwrap_or(default.proposals.max(writes));
    if proposals < writes {
        let reason = format!("must be at least {writes}, the number of writes for one node");
        return Err(section.error("proposals", reason));
    }
    let of = |name: &str, default: ServiceLimits| match section.optional_section(name, SERVICE)? {
        Some(found) => service(&found, default),
        None => Ok(default),
    };
    Ok(LimitsConfig {
        writes,
        proposals,
        epp: epp(&section, default.epp)?,
        whois: of("whois", default.whois)?,
        das: of("das", default.das)?,
        rdap: of("rdap", default.rdap)?,
    })
}

fn epp(section: &Section<'_>, default: EppLimits) -> Result<EppLimits, ConfigError> {
    let Some(found) = section.optional_section("epp", EPP)? else { return Ok(default) };
    Ok(EppLimits {
        service: service(&found, default.service)?,
        login_s: found.integer_in("login_s", &SECONDS)?.unwrap_or(default.login_s),
        frames_mib: found.integer_in("frames_mib", &FRAMES_MIB)?.unwrap_or(default.frames_mib),
    })
}

fn service(section: &Section<'_>, default: ServiceLimits) -> Result<ServiceLimits, ConfigError> {
    let connections = section.integer_in("connections", &CONNECTIONS)?.unwrap_or(default.connections);
    let configured = section.integer_in("connections_per_source", &CONNECTIONS)?;
    if configured.is_some_and(|configured| configured > connections) {
        let reason = format!("must not be more than connections ({connections})");
        return Err(section.error("connections_per_source", reason));
    }
    Ok(ServiceLimits {
        connections,
        connections_per_source: configured.unwrap_or(default.connections_per_source.min(connections)),
        idle_s: section.integer_in("idle_s", &SECONDS)?.unwrap_or(default.idle_s),
        answer_s: section.integer_in("answer_s", &SECONDS)?.unwrap_or(default.answer_s),
        queries_per_minute: section
            .integer_in("queries_per_minute", &QUERIES)?
            .unwrap_or(default.queries_per_minute),
        queries_per_minute_of_network: section
            .integer_in("queries_per_minute_of_network", &QUERIES)?
            .unwrap_or(default.queries_per_minute_of_network),
    })
}

pub(super) fn write(f: &mut Formatter<'_>, limits: &LimitsConfig) -> fmt::Result {
    let default = LimitsConfig::default();
    let keys = [
        ("writes", limits.writes, default.writes, "registrars' writes in progress at a node"),
        (
            "proposals",
            limits.proposals,
            default.proposals,
            "writes in progress at the leader, from all nodes",
        ),
    ];
    table(f, "limits", &keys)?;

    let of_epp = |e: EppLimits| [e.login_s, e.frames_mib];
    let [[login_s, frames_mib], [old_login_s, old_frames_mib]] = [of_epp(limits.epp), of_epp(default.epp)];
    let more = [
        ("login_s", login_s, old_login_s, "from the greeting to the login"),
        ("frames_mib", frames_mib, old_frames_mib, "memory for frames of more than 16 KiB"),
    ];
    let epp = service_keys(limits.epp.service, default.epp.service);
    table(f, "limits.epp", &[epp.as_slice(), &more].concat())?;

    for (name, configured, default) in [
        ("limits.whois", limits.whois, default.whois),
        ("limits.das", limits.das, default.das),
        ("limits.rdap", limits.rdap, default.rdap),
    ] {
        table(f, name, &service_keys(configured, default))?;
    }
    Ok(())
}

/// A key, its value, its default, and its description.
type KeyLine = (&'static str, u32, u32, &'static str);

fn service_keys(configured: ServiceLimits, default: ServiceLimits) -> [KeyLine; 6] {
    // This default depends on the number of connections.
    let per_source = default.connections_per_source.min(configured.connections);
    [
        ("connections", configured.connections, default.connections, "at a time"),
        (
            "connections_per_source",
            configured.connections_per_source,
            per_source,
            "from one IPv4 address or IPv6 /64",
        ),
        ("idle_s", configured.idle_s, default.idle_s, "without a command or query"),
        ("answer_s", configured.answer_s, default.answer_s, "for a client to read an answer"),
        ("queries_per_minute", configured.queries_per_minute, default.queries_per_minute, "from one source"),
        (
            "queries_per_minute_of_network",
            configured.queries_per_minute_of_network,
            default.queries_per_minute_of_network,
            "from an IPv4 /24 or IPv6 /56",
        ),
    ]
}

fn table(f: &mut Formatter<'_>, name: &str, lines: &[KeyLine]) -> fmt::Result {
    let mut differing = lines.iter().filter(|(_, configured, default, _)| configured != default).peekable();
    if differing.peek().is_some() {
        write!(f, "\n[{name}]\n")?;
    }
    differing.try_for_each(|(name, configured, _, comment)| key(f, name, &configured.to_string(), comment))
}
