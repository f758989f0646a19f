//! Builds the EPP commands of the scenarios.

use crate::scenarios_over_epp::scenario_parser::Step;

const DOMAIN: &str = "urn:ietf:params:xml:ns:domain-1.0";
const CONTACT: &str = "urn:ietf:params:xml:ns:contact-1.0";
const HOST: &str = "urn:ietf:params:xml:ns:host-1.0";
const RGP: &str = "urn:ietf:params:xml:ns:rgp-1.0";
/// The default name servers of a name.
pub const EXTERNAL_HOSTS: [&str; 2] = ["ns1.dns.icann", "ns2.dns.icann"];

fn domain(command: &str, inner: &str) -> String {
    format!("<{command}><domain:{command} xmlns:domain=\"{DOMAIN}\">{inner}</domain:{command}></{command}>")
}

fn host(command: &str, inner: &str) -> String {
    format!("<{command}><host:{command} xmlns:host=\"{HOST}\">{inner}</host:{command}></{command}>")
}

fn contact(command: &str, inner: &str) -> String {
    format!(
        "<{command}><contact:{command} xmlns:contact=\"{CONTACT}\">{inner}</contact:{command}></{command}>"
    )
}

fn registrant(handle: Option<&str>) -> String {
    handle.map(|handle| format!("<domain:registrant>{handle}</domain:registrant>")).unwrap_or_default()
}

fn named(name: &str) -> String {
    format!("<domain:name>{name}</domain:name>")
}

fn period(years: Option<u16>) -> String {
    years.map(|years| format!("<domain:period unit=\"y\">{years}</domain:period>")).unwrap_or_default()
}

fn secret(text: &str) -> String {
    format!("<domain:authInfo><domain:pw>{text}</domain:pw></domain:authInfo>")
}

fn servers(hosts: &[String]) -> String {
    let all: String = hosts.iter().map(|host| format!("<domain:hostObj>{host}</domain:hostObj>")).collect();
    if all.is_empty() { all } else { format!("<domain:ns>{all}</domain:ns>") }
}

pub fn info(name: &str) -> String {
    domain("info", &named(name))
}

pub fn info_with(name: &str, authinfo: &str) -> String {
    domain("info", &(named(name) + &secret(authinfo)))
}

pub fn check(name: &str) -> String {
    domain("check", &named(name))
}

pub fn create(name: &str, step: &Step, hosts: &[String], contact: Option<&str>, authinfo: &str) -> String {
    let years = Some(step.number("years").unwrap_or(1));
    domain(
        "create",
        &[named(name), period(years), servers(hosts), registrant(contact), secret(authinfo)].concat(),
    )
}

pub fn renew(name: &str, from: &str, step: &Step) -> String {
    let from = format!("<domain:curExpDate>{from}</domain:curExpDate>");
    domain("renew", &[named(name), from, period(step.number("years"))].concat())
}

pub fn delete(name: &str) -> String {
    domain("delete", &named(name))
}

/// `hosts` are the name servers to add and those to remove.
pub fn update(
    name: &str,
    step: &Step,
    hosts: [Vec<String>; 2],
    contact: Option<&str>,
    authinfo: Option<&str>,
) -> String {
    let statuses = |key: &str| -> String {
        let words = step.list(key).unwrap_or_default();
        words.iter().map(|word| format!("<domain:status s=\"{word}\"/>")).collect()
    };
    let part = |element: &str, inner: String| match inner.as_str() {
        "" => inner,
        _ => format!("<domain:{element}>{inner}</domain:{element}>"),
    };
    let [add, rem] = hosts.map(|hosts| servers(&hosts));
    let parts = [
        part("add", add + &statuses("add")),
        part("rem", rem + &statuses("rem")),
        part("chg", registrant(contact) + &authinfo.map(secret).unwrap_or_default()),
    ];
    domain("update", &(named(name) + &parts.concat()))
}

/// Restores a domain: an update without changes, with an extension (RFC 3915 section 4.2.5).
pub fn restore(name: &str, step: &Step) -> String {
    let other = if step.is("changes") {
        "<domain:add><domain:status s=\"clientHold\"/></domain:add>"
    } else {
        "<domain:chg/>"
    };
    let restore = if step.is("report") {
        let report = "<rgp:preData>as it was</rgp:preData><rgp:postData>as it is</rgp:postData>\
            <rgp:delTime>2027-07-10T22:00:00Z</rgp:delTime><rgp:resTime>2027-07-20T22:00:00Z</rgp:resTime>\
            <rgp:resReason>Registrant error</rgp:resReason><rgp:statement>Not to take the name over.</rgp:statement>\
            <rgp:statement>All of this is true.</rgp:statement>";
        format!("<rgp:restore op=\"report\"><rgp:report>{report}</rgp:report></rgp:restore>")
    } else {
        "<rgp:restore op=\"request\"/>".to_owned()
    };
    let extension = format!("<extension><rgp:update xmlns:rgp=\"{RGP}\">{restore}</rgp:update></extension>");
    domain("update", &(named(name) + other)) + &extension
}

pub fn transfer(name: &str, step: &Step, authinfo: Option<&str>) -> String {
    let inner =
        [named(name), period(step.number("years")), authinfo.map(secret).unwrap_or_default()].concat();
    let op = format!("<transfer op=\"{}\">", step.text("op").unwrap_or_default());
    domain("transfer", &inner).replacen("<transfer>", &op, 1)
}

pub fn host_info(name: &str) -> String {
    host("info", &format!("<host:name>{name}</host:name>"))
}

/// Creates a host. It has an address only if it is inside one of our TLDs.
pub fn host_create(name: &str, is_inside: bool) -> String {
    let address = if is_inside { "<host:addr ip=\"v4\">208.77.190.196</host:addr>" } else { "" };
    host("create", &format!("<host:name>{name}</host:name>{address}"))
}

pub fn host_delete(name: &str) -> String {
    host("delete", &format!("<host:name>{name}</host:name>"))
}

pub fn host_rename(name: &str, to: &str) -> String {
    let new = format!("<host:chg><host:name>{to}</host:name></host:chg>");
    host("update", &format!("<host:name>{name}</host:name>{new}"))
}

pub fn contact_info(id: &str) -> String {
    contact("info", &format!("<contact:id>{id}</contact:id>"))
}

pub fn contact_create(id: &str) -> String {
    let postal = "<contact:postalInfo type=\"int\"><contact:name>Jane Doe</contact:name><contact:addr>\
        <contact:city>Riga</contact:city><contact:cc>LV</contact:cc></contact:addr></contact:postalInfo>";
    let rest =
        "<contact:email>jane@example.com</contact:email><contact:authInfo><contact:pw/></contact:authInfo>";
    contact("create", &format!("<contact:id>{id}</contact:id>{postal}{rest}"))
}

/// Changes a contact's email address.
pub fn contact_update(id: &str) -> String {
    let new = "<contact:chg><contact:email>new@example.com</contact:email></contact:chg>";
    contact("update", &format!("<contact:id>{id}</contact:id>{new}"))
}

pub fn contact_delete(id: &str) -> String {
    contact("delete", &format!("<contact:id>{id}</contact:id>"))
}
