//! The operator's commands in a scenario.

use super::{FOLDER, registry_fixture::ScenarioRegistry};
use registry::{
    Command, Timestamp,
    billing::{AccountSet, Currency, Money, RecordPayment, TokenCreate, TokenHash, TokenTerms},
    contact::ContactUpdate,
    domain::{DomainAddRem, DomainCreate, DomainDelete, DomainMove, DomainUpdate, NameServers, SecDns},
    host::{HostAddRem, HostUpdate},
    notices::{MaintenanceCancel, MaintenancePlan, MaintenanceSet, NoticeSend},
    registrar::{
        AcceptedCertificate, AccessChange, RegistrarResume, RegistrarSuspend, RegistrarUpdate,
        SESSIONS_DEFAULT,
    },
    tld::{PolicySet, ReservationType, ReserveLabel, SetPremiumClass, UnreserveLabel},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
};
use std::{fs, path::Path};

#[path = "../../../registry/tests/rules/policy_from_toml.rs"]
mod policy_from_toml;

/// The statuses of a registry lock.
const LOCK: [&str; 3] = ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];

/// Parses an operator's command.
///
/// # Errors
/// The words are not a command.
pub fn command(world: &ScenarioRegistry, words: &[&str]) -> Result<Command, String> {
    Ok(match words {
        ["reserve", name] => reserve(name, ReservationType::Reserved)?,
        ["block", name] => reserve(name, ReservationType::Blocked)?,
        ["unreserve", name] => unreserve(name, ReservationType::Reserved)?,
        ["unblock", name] => unreserve(name, ReservationType::Blocked)?,
        ["accredit", handle] => ScenarioRegistry::registrar(handle, None, SESSIONS_DEFAULT),
        ["accredit", handle, "with", "certificate", byte] => {
            let byte = byte.parse().map_err(|e| format!("{byte}: {e}"))?;
            ScenarioRegistry::registrar(handle, Some(byte), SESSIONS_DEFAULT)
        }
        ["suspend", handle] => {
            Command::RegistrarSuspend(RegistrarSuspend { handle: (*handle).to_owned(), note: String::new() })
        }
        ["resume", handle] => Command::RegistrarResume(RegistrarResume { handle: (*handle).to_owned() }),
        ["limit", handle, max] => {
            let sessions_max = Some(max.parse().map_err(|e| format!("{max}: {e}"))?);
            let handle = (*handle).to_owned();
            Command::RegistrarUpdate(Box::new(RegistrarUpdate { handle, sessions_max, ..Default::default() }))
        }
        ["accept", "certificate", byte, "of", handle] => {
            let new = AcceptedCertificate { fingerprint: fingerprint(byte)?, until: None };
            access(handle, AccessChange { add_certificate: Some(new), ..AccessChange::default() })
        }
        ["accept", "certificate", byte, "of", handle, "until", day] => {
            let until = Some(Timestamp::parse(day).ok_or_else(|| format!("{day} is no day"))?);
            let new = AcceptedCertificate { fingerprint: fingerprint(byte)?, until };
            access(handle, AccessChange { add_certificate: Some(new), ..AccessChange::default() })
        }
        ["withdraw", "certificate", byte, "of", handle] => {
            let gone = Some(fingerprint(byte)?);
            access(handle, AccessChange { withdraw_certificate: gone, ..AccessChange::default() })
        }
        ["allow", handle, "from", networks @ ..] => {
            let read = |text: &&str| text.parse().map_err(|e| format!("{text}: {e}"));
            let allow_from = networks.iter().map(read).collect::<Result<_, String>>()?;
            access(handle, AccessChange { allow_from, ..AccessChange::default() })
        }
        ["trust", handle] => {
            let handle = (*handle).to_owned();
            let attests = Some(true);
            Command::RegistrarUpdate(Box::new(RegistrarUpdate { handle, attests, ..Default::default() }))
        }
        ["tolerate", "statuses", "of", handle] => {
            let handle = (*handle).to_owned();
            let status_tolerance = Some(true);
            Command::RegistrarUpdate(Box::new(RegistrarUpdate {
                handle,
                status_tolerance,
                ..Default::default()
            }))
        }
        ["hold", name] => set_statuses(name, &["serverHold"]),
        ["lock", name] => set_statuses(name, &LOCK),
        ["lock", "host", name] => Command::HostUpdate(Box::new(HostUpdate {
            name: (*name).to_owned(),
            add: HostAddRem { statuses: vec![LOCK[2].to_owned()], ..HostAddRem::default() },
            ..HostUpdate::default()
        })),
        ["lock", "contact", handle] => Command::ContactUpdate(Box::new(ContactUpdate {
            handle: (*handle).to_owned(),
            add: LOCK.map(str::to_owned).into(),
            ..ContactUpdate::default()
        })),
        ["register", name, "for", handle] => Command::DomainCreate(Box::new(DomainCreate {
            name: (*name).to_owned(),
            period: None,
            name_servers: NameServers::default(),
            registrant: None,
            contacts: Vec::new(),
            authinfo: NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None },
            secdns: SecDns::default(),
            sponsor: Some((*handle).to_owned()),
            options: Default::default(),
        })),
        ["delete", name] => Command::DomainDelete(DomainDelete { name: (*name).to_owned(), cltrid: None }),
        ["move", name, "to", handle] => {
            Command::DomainMove(DomainMove { name: (*name).to_owned(), to: (*handle).to_owned() })
        }
        ["policy", zone, settings @ ..] => policy(world, zone, settings)?,
        ["announce", words @ ..] => announcement(words)?,
        words => return billing_command(world, words),
    })
}

/// The same for maintenance and notices.
fn announcement(words: &[&str]) -> Result<Command, String> {
    let number = |text: &str| text.parse::<u64>().map_err(|e| format!("{text}: {e}"));
    let time = |text: &str| Timestamp::parse(text).ok_or_else(|| format!("{text} is no time"));
    let set = |id, plan| Command::MaintenanceSet(Box::new(MaintenanceSet { id, plan }));
    Ok(match words {
        ["maintenance", start, end] => set(None, MaintenancePlan::new(time(start)?, time(end)?)),
        ["change", id, start, end, tld, url, description @ ..] => {
            let plan = MaintenancePlan {
                tlds: [registry::DomainName::parse(tld).map_err(|e| e.to_string())?].into(),
                url: Some((*url).to_owned()),
                description: Some(description.join(" ")),
                ..MaintenancePlan::new(time(start)?, time(end)?)
            };
            set(Some(number(id)?), plan)
        }
        ["cancellation", id] => Command::MaintenanceCancel(MaintenanceCancel { id: number(id)? }),
        text => Command::NoticeSend(NoticeSend { text: text.join(" "), registrars: Vec::new() }),
    })
}

/// The same for prices, accounts and tokens.
fn billing_command(world: &ScenarioRegistry, words: &[&str]) -> Result<Command, String> {
    Ok(match words {
        ["prices", zone] => policy_file(world, zone, "prices.toml", "EUR")?,
        ["phases", zone] => policy_file(world, zone, "launch.toml", "EUR")?,
        ["prices", zone, currency] => policy_file(world, zone, "prices.toml", currency)?,
        ["account", handle, currency] => Command::AccountSet(AccountSet {
            registrar: (*handle).to_owned(),
            currency: Currency::parse(currency).ok_or("a currency is written as EUR")?,
            limit: None,
            warn: None,
        }),
        ["pay", handle, amount, currency, reference] => Command::RecordPayment(RecordPayment {
            registrar: (*handle).to_owned(),
            money: Money::parse(&format!("{amount} {currency}"))
                .ok_or("an amount is written as 12.00 EUR")?,
            reference: (*reference).to_owned(),
            day: None,
        }),
        ["class", name, class] => {
            let (label, tld) = split(name)?;
            Command::SetPremiumClass(SetPremiumClass { tld, label, class: Some((*class).to_owned()) })
        }
        ["token", token, "for", name] => {
            let (label, zone) = split(name)?;
            let terms = TokenTerms { labels: vec![label], ..TokenTerms::default() };
            let hash = TokenHash::new(token);
            Command::TokenCreate(Box::new(TokenCreate {
                hash,
                tld: zone,
                terms,
                registrars: Vec::new(),
                uses: 1,
            }))
        }
        ["reserve", name, "for", "a", "token"] => reserve(name, ReservationType::Token)?,
        other => return Err(format!("the operator does not know how to {}", other.join(" "))),
    })
}

fn fingerprint(byte: &str) -> Result<[u8; 32], String> {
    byte.parse().map(|byte| [byte; 32]).map_err(|e| format!("{byte}: {e}"))
}

fn access(handle: &str, access: AccessChange) -> Command {
    let handle = handle.to_owned();
    Command::RegistrarUpdate(Box::new(RegistrarUpdate { handle, access, ..Default::default() }))
}

fn set_statuses(name: &str, statuses: &[&str]) -> Command {
    let statuses = statuses.iter().map(ToString::to_string).collect();
    let add = DomainAddRem { statuses, ..DomainAddRem::default() };
    Command::DomainUpdate(Box::new(DomainUpdate { name: name.to_owned(), add, ..DomainUpdate::default() }))
}

/// Changes keys of a TLD's policy, for example `at_expiry=hold expired_hold_days=30`.
fn policy(world: &ScenarioRegistry, zone: &str, settings: &[&str]) -> Result<Command, String> {
    let old = world.tld(zone).ok_or_else(|| format!("there is no zone {zone}"))?;
    let mut policy = old.policy;
    for setting in settings {
        let (key, text) = setting.split_once('=').ok_or("a setting is written as key=value")?;
        let value = serde_json::from_str(text).unwrap_or_else(|_| serde_json::Value::from(text));
        if !policy.set(key, value) {
            return Err(format!("a policy has no {key}, or it can't be {text}"));
        }
    }
    let complete = Some(world.applied());
    let set = PolicySet { tld: zone.to_owned(), revision: old.row, policy, checked_at: complete };
    Ok(Command::PolicySet(Box::new(set)))
}

/// Adds the keys of a file in `frames` to a TLD's policy.
fn policy_file(world: &ScenarioRegistry, zone: &str, file: &str, currency: &str) -> Result<Command, String> {
    let old = world.tld(zone).ok_or_else(|| format!("there is no zone {zone}"))?;
    let file = Path::new(FOLDER).join("frames").join(file);
    let text = fs::read_to_string(&file).map_err(|e| format!("{}: {e}", file.display()))?;
    let keys = text.replace("EUR", currency).parse().map_err(|e| format!("{}: {e}", file.display()))?;
    let policy = policy_from_toml::policy(old.policy, &keys, &|_| None);
    let set = PolicySet { tld: zone.to_owned(), revision: old.row, policy, checked_at: None };
    Ok(Command::PolicySet(Box::new(set)))
}

fn reserve(name: &str, kind: ReservationType) -> Result<Command, String> {
    let (label, tld) = split(name)?;
    Ok(Command::ReserveLabel(ReserveLabel { tld, label, kind, note: String::new() }))
}

fn unreserve(name: &str, kind: ReservationType) -> Result<Command, String> {
    let (label, tld) = split(name)?;
    Ok(Command::UnreserveLabel(UnreserveLabel { tld, label, kind }))
}

fn split(name: &str) -> Result<(String, String), String> {
    let (label, tld) = name.split_once('.').ok_or_else(|| format!("{name} lies in no zone"))?;
    Ok((label.to_owned(), tld.to_owned()))
}
