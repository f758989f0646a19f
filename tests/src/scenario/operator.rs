//! The operator's commands in a scenario.

use super::{FOLDER, world::World};
use registry::{
    Timestamp, Verb,
    authinfo::{NewAuthInfo, Strength},
    contact::ContactUpdate,
    domain::{DomainCreate, DomainDelete, DomainMove, DomainUpdate, NameServers, Part, SecDns},
    host::{HostPart, HostUpdate},
    money::{AccountSet, Currency, Money, Pay, TokenCreate, TokenHash, TokenTerms},
    registrar::{
        AccessChange, Certificate, RegistrarResume, RegistrarSuspend, RegistrarUpdate, SESSIONS_DEFAULT,
    },
    tld::{MarkKind, MarkName, NameClass, PolicySet, UnmarkName},
};
use std::{fs, path::Path};

#[path = "../../../registry/tests/rules/written.rs"]
mod written;

/// The statuses of a registry lock.
const LOCK: [&str; 3] = ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];

/// Parses an operator's command.
///
/// # Errors
/// The words are not a command.
pub fn verb(world: &World, words: &[&str]) -> Result<Verb, String> {
    Ok(match words {
        ["reserve", name] => mark(name, MarkKind::Reserved)?,
        ["block", name] => mark(name, MarkKind::Blocked)?,
        ["unreserve", name] => unmark(name, MarkKind::Reserved)?,
        ["unblock", name] => unmark(name, MarkKind::Blocked)?,
        ["accredit", handle] => World::registrar(handle, None, SESSIONS_DEFAULT),
        ["accredit", handle, "with", "certificate", octet] => {
            let octet = octet.parse().map_err(|e| format!("{octet}: {e}"))?;
            World::registrar(handle, Some(octet), SESSIONS_DEFAULT)
        }
        ["suspend", handle] => {
            Verb::RegistrarSuspend(RegistrarSuspend { handle: (*handle).to_owned(), note: String::new() })
        }
        ["resume", handle] => Verb::RegistrarResume(RegistrarResume { handle: (*handle).to_owned() }),
        ["limit", handle, most] => {
            let sessions_max = Some(most.parse().map_err(|e| format!("{most}: {e}"))?);
            let handle = (*handle).to_owned();
            Verb::RegistrarUpdate(Box::new(RegistrarUpdate { handle, sessions_max, ..Default::default() }))
        }
        ["accept", "certificate", octet, "of", handle] => {
            let new = Certificate { fingerprint: fingerprint(octet)?, until: None };
            access(handle, AccessChange { add_certificate: Some(new), ..AccessChange::default() })
        }
        ["accept", "certificate", octet, "of", handle, "until", day] => {
            let until = Some(Timestamp::parse(day).ok_or_else(|| format!("{day} is no day"))?);
            let new = Certificate { fingerprint: fingerprint(octet)?, until };
            access(handle, AccessChange { add_certificate: Some(new), ..AccessChange::default() })
        }
        ["withdraw", "certificate", octet, "of", handle] => {
            let gone = Some(fingerprint(octet)?);
            access(handle, AccessChange { withdraw_certificate: gone, ..AccessChange::default() })
        }
        ["allow", handle, "from", networks @ ..] => {
            let read = |text: &&str| text.parse().map_err(|e| format!("{text}: {e}"));
            let allow_from = networks.iter().map(read).collect::<Result<_, String>>()?;
            access(handle, AccessChange { allow_from, ..AccessChange::default() })
        }
        ["trust", handle] => {
            let (handle, attests) = ((*handle).to_owned(), Some(true));
            Verb::RegistrarUpdate(Box::new(RegistrarUpdate { handle, attests, ..Default::default() }))
        }
        ["tolerate", "statuses", "of", handle] => {
            let (handle, status_tolerance) = ((*handle).to_owned(), Some(true));
            Verb::RegistrarUpdate(Box::new(RegistrarUpdate {
                handle,
                status_tolerance,
                ..Default::default()
            }))
        }
        ["hold", name] => set(name, &["serverHold"]),
        ["lock", name] => set(name, &LOCK),
        ["lock", "host", name] => Verb::HostUpdate(Box::new(HostUpdate {
            name: (*name).to_owned(),
            add: HostPart { statuses: vec![LOCK[2].to_owned()], ..HostPart::default() },
            ..HostUpdate::default()
        })),
        ["lock", "contact", handle] => Verb::ContactUpdate(Box::new(ContactUpdate {
            handle: (*handle).to_owned(),
            add: LOCK.map(str::to_owned).into(),
            ..ContactUpdate::default()
        })),
        ["register", name, "for", handle] => Verb::DomainCreate(Box::new(DomainCreate {
            name: (*name).to_owned(),
            period: None,
            name_servers: NameServers::default(),
            registrant: None,
            contacts: Vec::new(),
            authinfo: NewAuthInfo { strength: Strength::Empty, stored: None },
            secdns: SecDns::default(),
            sponsor: Some((*handle).to_owned()),
        })),
        ["delete", name] => Verb::DomainDelete(DomainDelete { name: (*name).to_owned(), cltrid: None }),
        ["move", name, "to", handle] => {
            Verb::DomainMove(DomainMove { name: (*name).to_owned(), to: (*handle).to_owned() })
        }
        ["policy", zone, settings @ ..] => policy(world, zone, settings)?,
        words => return of_money(world, words),
    })
}

/// The same for prices, accounts and tokens.
fn of_money(world: &World, words: &[&str]) -> Result<Verb, String> {
    Ok(match words {
        ["prices", zone] => prices(world, zone, "EUR")?,
        ["prices", zone, currency] => prices(world, zone, currency)?,
        ["account", handle, currency] => Verb::AccountSet(AccountSet {
            registrar: (*handle).to_owned(),
            currency: Currency::parse(currency).ok_or("a currency is written as EUR")?,
            limit: None,
            warn: None,
        }),
        ["pay", handle, amount, currency, reference] => Verb::Pay(Pay {
            registrar: (*handle).to_owned(),
            money: Money::parse(&format!("{amount} {currency}"))
                .ok_or("an amount is written as 12.00 EUR")?,
            reference: (*reference).to_owned(),
        }),
        ["class", name, class] => {
            let (label, tld) = split(name)?;
            Verb::NameClass(NameClass { tld, label, class: Some((*class).to_owned()) })
        }
        ["token", token, "for", name] => {
            let (label, zone) = split(name)?;
            let terms = TokenTerms { labels: vec![label], ..TokenTerms::default() };
            let hash = TokenHash::of(token);
            Verb::TokenCreate(Box::new(TokenCreate { hash, zone, terms, registrars: Vec::new(), uses: 1 }))
        }
        ["reserve", name, "for", "a", "token"] => mark(name, MarkKind::Token)?,
        other => return Err(format!("the operator does not know how to {}", other.join(" "))),
    })
}

fn fingerprint(octet: &str) -> Result<[u8; 32], String> {
    octet.parse().map(|octet| [octet; 32]).map_err(|e| format!("{octet}: {e}"))
}

fn access(handle: &str, access: AccessChange) -> Verb {
    let handle = handle.to_owned();
    Verb::RegistrarUpdate(Box::new(RegistrarUpdate { handle, access, ..Default::default() }))
}

fn set(name: &str, statuses: &[&str]) -> Verb {
    let statuses = statuses.iter().map(ToString::to_string).collect();
    let add = Part { statuses, ..Part::default() };
    Verb::DomainUpdate(Box::new(DomainUpdate { name: name.to_owned(), add, ..DomainUpdate::default() }))
}

/// Changes keys of a zone's policy, for example `at_expiry=hold expired_hold_days=30`.
fn policy(world: &World, zone: &str, settings: &[&str]) -> Result<Verb, String> {
    let old = world.zone(zone).ok_or_else(|| format!("there is no zone {zone}"))?;
    let mut policy = old.policy;
    for setting in settings {
        let (key, text) = setting.split_once('=').ok_or("a setting is written as key=value")?;
        let value = serde_json::from_str(text).unwrap_or_else(|_| serde_json::Value::from(text));
        if !policy.set(key, value) {
            return Err(format!("a policy has no {key}, or it can't be {text}"));
        }
    }
    let complete = Some(world.applied());
    let set = PolicySet { zone: zone.to_owned(), revision: old.row, policy, complete };
    Ok(Verb::PolicySet(Box::new(set)))
}

/// Adds the prices in `frames/prices.toml` to a zone's policy.
fn prices(world: &World, zone: &str, currency: &str) -> Result<Verb, String> {
    let old = world.zone(zone).ok_or_else(|| format!("there is no zone {zone}"))?;
    let file = Path::new(FOLDER).join("frames/prices.toml");
    let text = fs::read_to_string(&file).map_err(|e| format!("{}: {e}", file.display()))?;
    let keys = text.replace("EUR", currency).parse().map_err(|e| format!("{}: {e}", file.display()))?;
    let policy = written::policy(old.policy, &keys, &|_| None);
    let set = PolicySet { zone: zone.to_owned(), revision: old.row, policy, complete: None };
    Ok(Verb::PolicySet(Box::new(set)))
}

fn mark(name: &str, kind: MarkKind) -> Result<Verb, String> {
    let (label, tld) = split(name)?;
    Ok(Verb::MarkName(MarkName { tld, label, kind, note: String::new() }))
}

fn unmark(name: &str, kind: MarkKind) -> Result<Verb, String> {
    let (label, tld) = split(name)?;
    Ok(Verb::UnmarkName(UnmarkName { tld, label, kind }))
}

fn split(name: &str) -> Result<(String, String), String> {
    let (label, tld) = name.split_once('.').ok_or_else(|| format!("{name} lies in no zone"))?;
    Ok((label.to_owned(), tld.to_owned()))
}
