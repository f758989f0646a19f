//! The objects of RFC 9022's XML model.

use super::{KEY_BESIDE_DS, UNREADABLE_DNSSEC, xml_element::Element};
use crate::{
    AddressRecord, ContactRecord, DiscloseRecord, DomainRecord, DsDataRecord, HostAttrRecord, HostRecord,
    KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordError, RecordKind, RecordMeta, RecordTime,
    RegistrarRecord, ReservedRecord, RgpRecord, TransferRecord, normalize_keywords,
    source_report::ObjectDiagnostics,
};

/// Reads the object of an element. An error begins with the object's name.
pub(super) fn object(
    kind: RecordKind,
    element: &Element,
    at: ObjectDiagnostics<'_>,
) -> Result<ObjectRecord, RecordError> {
    let (key, object) = match kind {
        RecordKind::Domain => ("name", domain(element, at).map(Box::new).map(ObjectRecord::Domain)),
        RecordKind::Host => ("name", host(element, at).map(Box::new).map(ObjectRecord::Host)),
        RecordKind::Contact => ("id", contact(element, at).map(Box::new).map(ObjectRecord::Contact)),
        RecordKind::Registrar => ("id", registrar(element, at).map(Box::new).map(ObjectRecord::Registrar)),
        RecordKind::Reserved => ("aName", reserved(element, at).map(ObjectRecord::Reserved)),
    };
    let checked = object.and_then(|object| element.check_repeats().map(|()| object));
    checked.map_err(|error| error.in_object(element.get(key).as_deref()))
}

fn required(element: &Element, name: &str) -> Result<String, RecordError> {
    element.get(name).ok_or_else(|| RecordError::MissingElement(name.into()))
}

fn line(element: &Element, name: &str) -> Option<String> {
    element.child(name)?.line()
}

fn time(element: &Element, name: &str, at: ObjectDiagnostics<'_>) -> Result<Option<RecordTime>, RecordError> {
    element
        .get(name)
        .map(|text| RecordTime::from_deposit(&text, at).map_err(|error| error.context(name)))
        .transpose()
}

fn number<T: std::str::FromStr>(element: &Element, name: &str) -> Result<T, RecordError> {
    let text = required(element, name)?;
    text.parse().map_err(|_| RecordError::Number { label: name.into(), text })
}

fn meta(element: &Element, at: ObjectDiagnostics<'_>) -> Result<RecordMeta, RecordError> {
    let mut meta = RecordMeta {
        roid: Some(required(element, "roid")?),
        registrar: required(element, "clID")?,
        creator: element.get("crRr"),
        created: time(element, "crDate", at)?,
        updater: element.get("upRr"),
        updated: time(element, "upDate", at)?,
        transferred: time(element, "trDate", at)?,
        transfer: element.child("trnData").map(|data| transfer(data, at)).transpose()?,
        ..RecordMeta::default()
    };
    for status in element.all("status") {
        let word = status
            .attribute("s")
            .ok_or(RecordError::MissingAttribute { element: "a status", attribute: "s" })?;
        meta.add_described(word, &status.text().unwrap_or_default(), at);
    }
    Ok(meta)
}

fn transfer(element: &Element, at: ObjectDiagnostics<'_>) -> Result<TransferRecord, RecordError> {
    let needs = |name| time(element, name, at)?.ok_or(RecordError::MissingTransferElement(name));
    Ok(TransferRecord {
        status: normalize_keywords::transfer_status(&required(element, "trStatus")?),
        gaining: required(element, "reRr")?,
        requested: needs("reDate")?,
        acting: required(element, "acRr")?,
        action: needs("acDate")?,
        expiry: time(element, "exDate", at)?,
    })
}

fn domain(element: &Element, at: ObjectDiagnostics<'_>) -> Result<DomainRecord, RecordError> {
    let role = |contact: &Element| {
        let kind = normalize_keywords::role(
            contact
                .attribute("type")
                .ok_or(RecordError::MissingAttribute { element: "a contact", attribute: "type" })?,
        );
        Ok((kind, contact.text().ok_or(RecordError::ContactWithoutId)?))
    };
    let servers = element.child("ns");
    let attribute = |server: &Element| {
        let addresses = server.all("hostAddr").filter_map(Element::text).collect();
        Ok(HostAttrRecord { name: required(server, "hostName")?, addresses })
    };

    let mut found = DomainRecord {
        name: required(element, "name")?,
        past: meta(element, at)?,
        expiry: time(element, "exDate", at)?,
        registrant: element.get("registrant"),
        idn: element.get("idnTableId").map(crate::IdnRecord::of_table),
        contacts: element.all("contact").map(role).collect::<Result<_, RecordError>>()?,
        hosts: servers.into_iter().flat_map(|ns| ns.all("hostObj")).filter_map(Element::text).collect(),
        attributes: servers
            .into_iter()
            .flat_map(|ns| ns.all("hostAttr"))
            .map(attribute)
            .collect::<Result<_, RecordError>>()?,
        ..DomainRecord::default()
    };

    if let Some(secdns) = element.child("secDNS") {
        add_dnssec(&mut found, secdns, at);
    }
    for status in element.all("rgpStatus") {
        let word = status
            .attribute("s")
            .ok_or(RecordError::MissingAttribute { element: "an rgpStatus", attribute: "s" })?;
        found.rgp.push(RgpRecord::from_deposit(word, &status.text().unwrap_or_default(), at)?);
    }

    found.unify_name_servers(at);
    Ok(found)
}

fn add_dnssec(domain: &mut DomainRecord, secdns: &Element, at: ObjectDiagnostics<'_>) {
    let mut leave_out = |data: &Element, error: RecordError| {
        data.ignore(UNREADABLE_DNSSEC, at);
        domain.unreadable_dnssec.push(error.to_string());
    };
    for data in secdns.all("dsData") {
        match ds(data, at) {
            Ok(record) => domain.ds.push(record),
            Err(error) => leave_out(data, error),
        }
    }
    for data in secdns.all("keyData") {
        match key(data) {
            Ok(record) => domain.keys.push(record),
            Err(error) => leave_out(data, error),
        }
    }
}

fn ds(element: &Element, at: ObjectDiagnostics<'_>) -> Result<DsDataRecord, RecordError> {
    if let Some(key) = element.child("keyData") {
        key.ignore(KEY_BESIDE_DS, at);
    }
    Ok(DsDataRecord {
        key_tag: number(element, "keyTag")?,
        algorithm: number(element, "alg")?,
        digest_type: number(element, "digestType")?,
        digest: required(element, "digest")?.to_ascii_uppercase(),
    })
}

fn key(element: &Element) -> Result<KeyDataRecord, RecordError> {
    Ok(KeyDataRecord {
        flags: number(element, "flags")?,
        protocol: number(element, "protocol")?,
        algorithm: number(element, "alg")?,
        key: required(element, "pubKey")?.split_whitespace().collect(),
    })
}

fn host(element: &Element, at: ObjectDiagnostics<'_>) -> Result<HostRecord, RecordError> {
    let addresses = element.all("addr").filter_map(Element::text).collect();
    Ok(HostRecord { name: required(element, "name")?, past: meta(element, at)?, addresses })
}

fn address(element: &Element) -> AddressRecord {
    AddressRecord {
        street: element.all("street").filter_map(Element::line).collect(),
        city: line(element, "city").unwrap_or_default(),
        state: line(element, "sp"),
        postal_code: element.get("pc"),
        country: element.get("cc").unwrap_or_default(),
    }
}

fn contact(element: &Element, at: ObjectDiagnostics<'_>) -> Result<ContactRecord, RecordError> {
    let postal = |info: &Element| {
        Ok(PostalRecord {
            is_local: is_local(info)?,
            name: line(info, "name").unwrap_or_default(),
            org: line(info, "org"),
            address: info.child("addr").map(address).unwrap_or_default(),
        })
    };
    Ok(ContactRecord {
        id: required(element, "id")?,
        past: meta(element, at)?,
        postal: element.all("postalInfo").map(postal).collect::<Result<_, RecordError>>()?,
        voice: element.child("voice").and_then(phone),
        fax: element.child("fax").and_then(phone),
        email: element.get("email").unwrap_or_default(),
        disclose: element.child("disclose").map(disclose).transpose()?,
        kind: None,
        identity_type: None,
        identity_number: None,
        authinfo: None,
    })
}

fn is_local(element: &Element) -> Result<bool, RecordError> {
    normalize_keywords::is_local(element.attribute("type").unwrap_or_default())
        .map_err(|error| error.context(&element.name))
}

/// An extension without a number stays unread, and is reported.
fn phone(element: &Element) -> Option<PhoneRecord> {
    let number = element.text()?;
    Some(PhoneRecord {
        number,
        extension: element.attribute("x").filter(|x| !x.is_empty()).map(str::to_owned),
    })
}

fn disclose(element: &Element) -> Result<DiscloseRecord, RecordError> {
    let flag = element.attribute("flag").unwrap_or_default();
    let show = normalize_keywords::boolean(flag).map_err(|error| error.context("the flag of disclose"))?;
    let item = |child: &Element| match child.mark_read().name.as_str() {
        name @ ("name" | "org" | "addr") => {
            Ok(format!("{name}_{}", if is_local(child)? { "loc" } else { "int" }))
        }
        name => Ok::<_, RecordError>(name.to_owned()),
    };
    let items = element.children.iter().filter(|child| !child.is_foreign).map(item);
    Ok(DiscloseRecord { show, items: items.collect::<Result<_, _>>()? })
}

fn registrar(element: &Element, at: ObjectDiagnostics<'_>) -> Result<RegistrarRecord, RecordError> {
    let mut postal: Vec<_> = element.all("postalInfo").map(|info| (info.attribute("type"), info)).collect();
    postal.sort_by_key(|(form, _)| *form != Some("int"));
    for (_, other) in postal.iter().skip(1) {
        other.ignore("the second address of a registrar", at);
    }
    let info = postal.first().and_then(|(_, info)| info.child("addr"));

    let number_of = |name| {
        let PhoneRecord { number, extension } = element.child(name).and_then(phone)?;
        if extension.is_some() {
            at.ignored("the extensions of registrars' phone numbers");
        }
        Some(number)
    };

    let whois = element.child("whoisInfo");
    Ok(RegistrarRecord {
        id: required(element, "id")?,
        name: line(element, "name").ok_or_else(|| RecordError::MissingElement("name".into()))?,
        iana_id: element.get("gurid").map(|_| number(element, "gurid")).transpose()?,
        status: element
            .get("status")
            .map(|text| normalize_keywords::registrar_status(&text, at))
            .transpose()?,
        address: info.map(address),
        phone: number_of("voice"),
        fax: number_of("fax"),
        email: element.get("email"),
        url: element.get("url"),
        whois_server: whois.and_then(|whois| whois.get("name")),
        created: time(element, "crDate", at)?,
        updated: time(element, "upDate", at)?,
        ..RegistrarRecord::default()
    })
}

fn reserved(element: &Element, at: ObjectDiagnostics<'_>) -> Result<ReservedRecord, RecordError> {
    Ok(ReservedRecord {
        name: required(element, "aName")?,
        state: normalize_keywords::name_state(&required(element, "nameState")?)?,
        created: time(element, "crDate", at)?,
        ..ReservedRecord::default()
    })
}
