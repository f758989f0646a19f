//! The objects of RFC 9022's XML model.

use super::element::Element;
use crate::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Host, Key, Object, Past, Phone, Postal, Registrar,
    Reserved, Rgp, Time, Transfer,
};

/// Reads the object of an element; `None`: it is no object that a registry keeps.
pub(super) fn object(element: &Element) -> Result<Option<Object>, String> {
    Ok(Some(match (element.space.as_str(), element.name.as_str()) {
        ("rdeDomain", "domain") => Object::Domain(Box::new(domain(element)?)),
        ("rdeHost", "host") => Object::Host(Box::new(host(element)?)),
        ("rdeContact", "contact") => Object::Contact(Box::new(contact(element)?)),
        ("rdeRegistrar", "registrar") => Object::Registrar(Box::new(registrar(element)?)),
        ("rdeNNDN", "NNDN") => Object::Reserved(reserved(element)?),
        _ => return Ok(None),
    }))
}

fn needed(element: &Element, name: &str) -> Result<String, String> {
    element.get(name).ok_or_else(|| format!("the element {name} is missing or empty"))
}

fn time(element: &Element, name: &str) -> Result<Option<Time>, String> {
    let Some(text) = element.get(name) else { return Ok(None) };
    let bad = || format!("{name} {text:?} is not an instant such as 2026-01-31T12:00:00Z");
    Time::parse(&text).map(Some).ok_or_else(bad)
}

fn number<T: std::str::FromStr>(element: &Element, name: &str) -> Result<T, String> {
    let text = needed(element, name)?;
    text.parse().map_err(|_| format!("{name} {text:?} is not a number in the allowed range"))
}

fn past(element: &Element) -> Result<Past, String> {
    let mut past = Past {
        roid: Some(needed(element, "roid")?),
        registrar: needed(element, "clID")?,
        creator: element.get("crRr"),
        created: time(element, "crDate")?,
        updater: element.get("upRr"),
        updated: time(element, "upDate")?,
        transferred: time(element, "trDate")?,
        transfer: element.child("trnData").map(transfer).transpose()?,
        ..Past::default()
    };
    for status in element.all("status") {
        let word = status.attribute("s").ok_or("a status without its attribute s")?;
        past.add_status(word, &status.text().unwrap_or_default());
    }
    Ok(past)
}

fn transfer(element: &Element) -> Result<Transfer, String> {
    let needs = |name: &str| time(element, name)?.ok_or_else(|| format!("trnData has no {name}"));
    Ok(Transfer {
        status: needed(element, "trStatus")?,
        gaining: needed(element, "reRr")?,
        requested: needs("reDate")?,
        acting: needed(element, "acRr")?,
        action: needs("acDate")?,
        expiry: time(element, "exDate")?,
    })
}

fn domain(element: &Element) -> Result<Domain, String> {
    let role = |contact: &Element| {
        let kind = contact.attribute("type").ok_or("a contact without its attribute type")?.to_owned();
        Ok((kind, contact.text().ok_or("a contact without identifier")?))
    };
    let servers = element.child("ns");
    let attribute = |server: &Element| {
        let addresses = server.all("hostAddr").filter_map(Element::text).collect();
        Ok(Attribute { name: needed(server, "hostName")?, addresses })
    };
    let mut found = Domain {
        name: needed(element, "name")?,
        past: past(element)?,
        expiry: time(element, "exDate")?,
        registrant: element.get("registrant"),
        contacts: element.all("contact").map(role).collect::<Result<_, &str>>()?,
        hosts: servers.into_iter().flat_map(|ns| ns.all("hostObj")).filter_map(Element::text).collect(),
        attributes: servers
            .into_iter()
            .flat_map(|ns| ns.all("hostAttr"))
            .map(attribute)
            .collect::<Result<_, String>>()?,
        ..Domain::default()
    };
    if let Some(secdns) = element.child("secDNS") {
        found.ds = secdns.all("dsData").map(ds).collect::<Result<_, _>>()?;
        found.keys = secdns.all("keyData").map(key).collect::<Result<_, _>>()?;
    }
    for status in element.all("rgpStatus") {
        let word = status.attribute("s").ok_or("an rgpStatus without its attribute s")?;
        found.rgp.push(Rgp::parse(word, &status.text().unwrap_or_default()));
    }
    Ok(found)
}

fn ds(element: &Element) -> Result<Ds, String> {
    Ok(Ds {
        key_tag: number(element, "keyTag")?,
        algorithm: number(element, "alg")?,
        digest_type: number(element, "digestType")?,
        digest: needed(element, "digest")?.to_ascii_uppercase(),
    })
}

fn key(element: &Element) -> Result<Key, String> {
    Ok(Key {
        flags: number(element, "flags")?,
        protocol: number(element, "protocol")?,
        algorithm: number(element, "alg")?,
        key: needed(element, "pubKey")?.split_whitespace().collect(),
    })
}

fn host(element: &Element) -> Result<Host, String> {
    let addresses = element.all("addr").filter_map(Element::text).collect();
    Ok(Host { name: needed(element, "name")?, past: past(element)?, addresses })
}

fn address(element: &Element) -> Address {
    Address {
        street: element.all("street").filter_map(Element::text).collect(),
        city: element.get("city").unwrap_or_default(),
        state: element.get("sp"),
        postal_code: element.get("pc"),
        country: element.get("cc").unwrap_or_default(),
    }
}

fn contact(element: &Element) -> Result<Contact, String> {
    let postal = |info: &Element| {
        Ok(Postal {
            is_local: is_local(info)?,
            name: info.get("name").unwrap_or_default(),
            org: info.get("org"),
            address: info.child("addr").map(address).unwrap_or_default(),
        })
    };
    Ok(Contact {
        id: needed(element, "id")?,
        past: past(element)?,
        postal: element.all("postalInfo").map(postal).collect::<Result<_, String>>()?,
        voice: element.child("voice").and_then(phone),
        fax: element.child("fax").and_then(phone),
        email: element.get("email").unwrap_or_default(),
        disclose: element.child("disclose").map(disclose).transpose()?,
        kind: None,
        authinfo: None,
    })
}

fn is_local(element: &Element) -> Result<bool, String> {
    match element.attribute("type") {
        Some("int") => Ok(false),
        Some("loc") => Ok(true),
        _ => Err(format!("{}: its attribute type is neither int nor loc", element.name)),
    }
}

fn phone(element: &Element) -> Option<Phone> {
    let extension = element.attribute("x").filter(|x| !x.is_empty()).map(str::to_owned);
    Some(Phone { number: element.text()?, extension })
}

fn disclose(element: &Element) -> Result<Disclose, String> {
    let show = match element.attribute("flag") {
        Some("1" | "true") => true,
        Some("0" | "false") => false,
        _ => return Err("disclose: its attribute flag is neither 0 nor 1".into()),
    };
    let item = |child: &Element| match child.name.as_str() {
        name @ ("name" | "org" | "addr") => {
            Ok(format!("{name}_{}", if is_local(child)? { "loc" } else { "int" }))
        }
        name => Ok::<_, String>(name.to_owned()),
    };
    Ok(Disclose { show, items: element.children.iter().map(item).collect::<Result<_, _>>()? })
}

fn registrar(element: &Element) -> Result<Registrar, String> {
    let postal = element.all("postalInfo").find(|info| info.attribute("type") == Some("int"));
    let info = postal.or_else(|| element.child("postalInfo")).and_then(|info| info.child("addr"));
    let whois = element.child("whoisInfo");
    Ok(Registrar {
        id: needed(element, "id")?,
        name: needed(element, "name")?,
        iana_id: element.get("gurid").map(|_| number(element, "gurid")).transpose()?,
        status: element.get("status"),
        address: info.map(address),
        phone: element.get("voice"),
        fax: element.get("fax"),
        email: element.get("email"),
        url: element.get("url"),
        whois_server: whois.and_then(|whois| whois.get("name")),
        created: time(element, "crDate")?,
        updated: time(element, "upDate")?,
        ..Registrar::default()
    })
}

fn reserved(element: &Element) -> Result<Reserved, String> {
    Ok(Reserved {
        name: needed(element, "aName")?,
        state: state(&needed(element, "nameState")?)?,
        created: time(element, "crDate")?,
        ..Reserved::default()
    })
}

/// RFC 9022 section 5.6: `withheld` names can be registered by the registry's decision, `blocked` ones never.
pub(super) fn state(name_state: &str) -> Result<String, String> {
    match name_state {
        "withheld" => Ok("reserved".into()),
        "blocked" => Ok("blocked".into()),
        "mirrored" => {
            Err("nameState mirrored: this registry has no names that copy the name servers of others".into())
        }
        other => Err(format!("nameState {other:?} is none of withheld, blocked and mirrored")),
    }
}
