//! The XML schemas of RFC 8909 and RFC 9022 with the EPP types that they use, as one table, and a validator for it.
//! A test compares its verdicts with those of libxml2 on the RFCs' own files.

use crate::{deposit::xml_element::Element, source_report::sanitize};
use std::{collections::HashMap, sync::LazyLock};

/// Name, the namespace of the children, attributes, and content.
///
/// An attribute is `name:type`, with `!` after the name if it is required. The content is a simple type, or a sequence
/// of `name:type`. After the name, `?` means at most once, `*` any number of times, `+` at least once; a number after
/// those is the maximum. `|` separates alternatives. The type `=a/b` is one of these words.
#[rustfmt::skip]
const TYPES: &[(&str, &str, &str, &str)] = &[
    ("rde:deposit", "", "type!:=FULL/INCR/DIFF id!:depositId prevId:depositId resend:u16", "empty"),
    ("rde:watermark", "", "", "dateTime"),
    ("rde:rdeMenu", "rde", "", "version:=1.0 objURI+:uri"),
    ("rdeHeader:header", "rdeHeader", "",
        "tld:label|registrar:positive|ppsp:text|reseller:text count+:count contentTag?:text"),
    ("count", "", "uri!:uri rcdn:label registrarId:positive", "i64"),
    ("rdeDomain:domain", "rdeDomain", "",
        "name:label roid:roid uName?:label idnTableId?:idnId originalName?:label status+11:domainStatus \
         rgpStatus*:rgpStatus registrant?:clID contact*:domainContact ns?:ns clID:clID crRr?:rr crDate?:dateTime \
         exDate?:dateTime upRr?:rr upDate?:dateTime secDNS?:secDNS trDate?:dateTime trnData?:domainTransfer"),
    ("domainStatus", "",
        "lang:language s!:=clientDeleteProhibited/clientHold/clientRenewProhibited/clientTransferProhibited/\
         clientUpdateProhibited/inactive/ok/pendingCreate/pendingDelete/pendingRenew/pendingTransfer/pendingUpdate/\
         serverDeleteProhibited/serverHold/serverRenewProhibited/serverTransferProhibited/serverUpdateProhibited",
        "text"),
    ("rgpStatus", "",
        "lang:language s!:=addPeriod/autoRenewPeriod/renewPeriod/transferPeriod/pendingDelete/pendingRestore/\
         redemptionPeriod",
        "text"),
    ("domainContact", "", "type:=admin/billing/tech", "clID"),
    ("ns", "domain", "", "hostObj+:label|hostAttr+:hostAttr"),
    ("hostAttr", "domain", "", "hostName:label hostAddr*:ip"),
    ("ip", "", "ip:=v4/v6", "address"),
    ("rr", "", "client:clID", "clID"),
    ("secDNS", "secDNS", "", "maxSigLife?:positive dsData+:dsData|keyData+:keyData"),
    ("dsData", "secDNS", "", "keyTag:u16 alg:u8 digestType:u8 digest:hex keyData?:keyData"),
    ("keyData", "secDNS", "", "flags:u16 protocol:u8 alg:u8 pubKey:base64"),
    ("domainTransfer", "rdeDomain", "",
        "trStatus:trStatus reRr:rr reDate:dateTime acRr:rr acDate:dateTime exDate?:dateTime"),
    ("trStatus", "", "", "=clientApproved/clientCancelled/clientRejected/pending/serverApproved/serverCancelled"),
    ("rdeHost:host", "rdeHost", "",
        "name:label roid:roid status+7:hostStatus addr*:ip clID:clID crRr?:rr crDate?:dateTime upRr?:rr \
         upDate?:dateTime trDate?:dateTime"),
    ("hostStatus", "",
        "lang:language s!:=clientDeleteProhibited/clientUpdateProhibited/linked/ok/pendingCreate/pendingDelete/\
         pendingTransfer/pendingUpdate/serverDeleteProhibited/serverUpdateProhibited",
        "text"),
    ("rdeContact:contact", "rdeContact", "",
        "id:clID roid:roid status+7:contactStatus postalInfo+2:postalInfo voice?:phone fax?:phone email:token \
         clID:clID crRr?:rr crDate?:dateTime upRr?:rr upDate?:dateTime trDate?:dateTime trnData?:contactTransfer \
         disclose?:disclose"),
    ("contactStatus", "",
        "lang:language s!:=clientDeleteProhibited/clientTransferProhibited/clientUpdateProhibited/linked/ok/\
         pendingCreate/pendingDelete/pendingTransfer/pendingUpdate/serverDeleteProhibited/serverTransferProhibited/\
         serverUpdateProhibited",
        "text"),
    ("postalInfo", "contact", "type!:=loc/int", "name:line org?:optionalLine addr:contactAddress"),
    ("contactAddress", "contact", "", "street*3:optionalLine city:line sp?:optionalLine pc?:pc cc:cc"),
    ("phone", "", "x:text", "e164"),
    ("contactTransfer", "rdeContact", "", "trStatus:trStatus reRr:rr reDate:dateTime acRr:rr acDate:dateTime"),
    ("disclose", "contact", "flag!:boolean", "name*2:intLoc org*2:intLoc addr*2:intLoc voice?:any fax?:any email?:any"),
    ("intLoc", "", "type!:=loc/int", "empty"),
    ("boolean", "", "", "=true/false/1/0"),
    ("rdeRegistrar:registrar", "rdeRegistrar", "",
        "id:clID name:line gurid?:positive status?:=ok/readonly/terminated postalInfo*2:registrarPostal voice?:phone \
         fax?:phone email?:token url?:uri whoisInfo?:whoisInfo crDate?:dateTime upDate?:dateTime"),
    ("registrarPostal", "rdeRegistrar", "type!:=loc/int", "addr:registrarAddress"),
    ("registrarAddress", "rdeRegistrar", "", "street*3:optionalLine city:line sp?:optionalLine pc?:pc cc:cc"),
    ("whoisInfo", "rdeRegistrar", "", "name?:label url?:uri"),
    ("rdeIDN:idnTableRef", "rdeIDN", "id!:idnId", "url:uri urlPolicy:uri"),
    ("rdeNNDN:NNDN", "rdeNNDN", "",
        "aName:label uName?:label idnTableId?:idnId originalName?:label nameState:nameState crDate?:dateTime"),
    ("nameState", "", "mirroringNS:boolean", "=withheld/blocked/mirrored"),
    ("rdePolicy:policy", "", "scope!:text element!:uri", "empty"),
    ("rdeEppParams:eppParams", "rdeEppParams", "",
        "version+:=1.0 lang+:language objURI+:uri svcExtension?:extensions dcp:dcp"),
    ("extensions", "epp", "", "extURI+:uri"),
    ("dcp", "epp", "", "access:access statement+:statement expiry?:expiry"),
    ("access", "epp", "", "all:any|none:any|null:any|other:any|personal:any|personalAndOther:any"),
    ("statement", "epp", "", "purpose:purpose recipient:recipient retention:retention"),
    ("purpose", "epp", "", "admin?:any contact?:any other?:any prov?:any"),
    ("recipient", "epp", "", "other?:any ours*:ours public?:any same?:any unrelated?:any"),
    ("ours", "epp", "", "recDesc?:label"),
    ("retention", "epp", "", "business:any|indefinite:any|legal:any|none:any|stated:any"),
    ("expiry", "epp", "", "absolute:dateTime|relative:token"),
    ("csv:contents", "rdeCsv", "", "csv+:csv"),
    ("csv", "rdeCsv", "name!:token sep:text", "fields:any files:files"),
    ("files", "rdeCsv", "", "file+:file"),
    ("file", "", "compression:text encoding:text cksum:text cksumAlg:text", "token"),
];

struct ComplexType {
    namespace: &'static str,
    attributes: Vec<Particle>,
    /// Empty for simple content.
    sequence: Vec<Vec<Particle>>,
    content: &'static str,
}

struct Particle {
    name: &'static str,
    min: usize,
    max: usize,
    kind: &'static str,
}

static SCHEMA: LazyLock<HashMap<&str, ComplexType>> = LazyLock::new(|| {
    let particle = |text: &'static str| {
        let (head, kind) = text.split_once(':').unwrap_or((text, ""));
        let (name, count) = head.split_at(head.find(['?', '*', '+', '!']).unwrap_or(head.len()));
        let min = usize::from(!count.starts_with(['?', '*']));
        let max = count.strip_prefix(['*', '+']).map_or(1, |max| max.parse().unwrap_or(usize::MAX));
        Particle { name, min, max, kind }
    };
    let attribute = |text: &'static str| Particle { min: usize::from(text.contains("!:")), ..particle(text) };
    let complex = |&(name, namespace, attributes, content): &(
        &'static str,
        &'static str,
        &'static str,
        &'static str,
    )| {
        let steps = content.split_whitespace().filter(|_| !namespace.is_empty());
        let sequence = steps.map(|step| step.split('|').map(particle).collect()).collect();
        let attributes = attributes.split_whitespace().map(attribute).collect();
        (name, ComplexType { namespace, attributes, sequence, content })
    };
    TYPES.iter().map(complex).collect()
});

/// What is invalid. No variant holds a value, which could be personal data.
#[derive(Debug, thiserror::Error)]
pub(super) enum SchemaError {
    #[error("<{0}> is no object of RFC 9022")]
    Unknown(String),
    #[error("<{child}> is not allowed at this place in <{parent}>")]
    Unexpected { parent: String, child: String },
    #[error("<{parent}> needs <{child}> at this place")]
    Missing { parent: String, child: &'static str },
    #[error("the text of <{0}> is not valid")]
    Text(String),
    #[error("the attribute {attribute} of <{element}> is missing, unknown or not valid")]
    Attribute { element: String, attribute: String },
}

/// Validates an element that the schemas declare globally.
pub(super) fn validate(element: &Element) -> Result<(), SchemaError> {
    let namespace = if element.namespace.starts_with("csv") { "csv" } else { &element.namespace };
    let name = format!("{namespace}:{}", element.name);
    if !SCHEMA.contains_key(name.as_str()) {
        return Err(SchemaError::Unknown(sanitize(&element.name)));
    }
    validate_as(element, &name)
}

fn validate_as(element: &Element, kind: &str) -> Result<(), SchemaError> {
    if kind == "any" {
        return Ok(());
    }

    let own = || sanitize(&element.name);
    let complex = SCHEMA.get(kind);
    let declared = complex.map_or(&[][..], |complex| &complex.attributes);
    let is_declared =
        |name: &str, value: &str| declared.iter().any(|it| it.name == name && is_valid(value, it.kind));
    let wrong = element.attributes.iter().find(|(name, value, _)| !is_declared(name, value));
    let absent = declared.iter().find(|it| it.min > 0 && element.raw_attribute(it.name).is_none());
    if let Some(attribute) = wrong.map(|(name, ..)| name.as_str()).or(absent.map(|it| it.name)) {
        return Err(SchemaError::Attribute { element: own(), attribute: sanitize(attribute) });
    }

    let mut children = element.children.iter().peekable();
    let parent = complex.filter(|complex| !complex.sequence.is_empty());
    if !is_valid(&element.content, if parent.is_some() { "empty" } else { kind }) {
        return Err(SchemaError::Text(own()));
    }

    if let Some(ComplexType { namespace, sequence, .. }) = parent {
        for alternatives in sequence {
            let fits =
                |child: &Element, it: &Particle| child.name == it.name && child.namespace == *namespace;
            let chosen = alternatives.iter().find(|it| children.peek().is_some_and(|child| fits(child, it)));

            // If no alternative fits, the first stands in, so that a missing required child is still reported.
            let particle = chosen.unwrap_or(&alternatives[0]);
            let mut count = 0;
            while count < particle.max
                && let Some(child) = children.next_if(|child| fits(child, particle))
            {
                validate_as(child, particle.kind)?;
                count += 1;
            }
            if count < particle.min {
                return Err(SchemaError::Missing { parent: own(), child: particle.name });
            }
        }
    }

    children
        .next()
        .map_or(Ok(()), |child| Err(SchemaError::Unexpected { parent: own(), child: sanitize(&child.name) }))
}

/// Whether a text is of a simple type.
fn is_valid(raw: &str, kind: &str) -> bool {
    let text = raw.trim_ascii();
    // the length after white space is collapsed
    let length = || {
        text.split_ascii_whitespace().map(|word| word.chars().count() + 1).sum::<usize>().saturating_sub(1)
    };
    let has = |text: &str, max: usize, test: fn(char) -> bool| {
        (1..=max).contains(&text.chars().count()) && text.chars().all(test)
    };
    // XML Schema's \w: everything but punctuation, separators and control characters
    let is_word: fn(char) -> bool = |c| c.is_alphanumeric() || "$+<=>^`|~".contains(c);

    if raw.contains(|c: char| c < ' ' && !c.is_ascii_whitespace()) {
        return false;
    }
    match kind {
        "text" => true,
        "uri" => is_uri(text),
        "empty" => text.is_empty(),
        "token" => !text.is_empty(),
        "label" => (1..=255).contains(&length()),
        "clID" => (3..=16).contains(&length()),
        "idnId" => (1..=64).contains(&length()),
        "address" => (3..=45).contains(&length()),
        "pc" => length() <= 16,
        "cc" => length() == 2,

        // Postal lines are a `normalizedString`, whose spaces count towards the length.
        "line" => (1..=255).contains(&raw.chars().count()),
        "optionalLine" => raw.chars().count() <= 255,
        "u8" => text.parse::<u8>().is_ok(),
        "u16" => text.parse::<u16>().is_ok(),
        "i64" => text.parse::<i64>().is_ok(),
        "positive" => text.parse::<u128>().is_ok_and(|number| number > 0),
        "hex" => text.len().is_multiple_of(2) && text.bytes().all(|b| b.is_ascii_hexdigit()),
        "base64" => is_base64(text),
        "dateTime" => is_date_time(text),
        "depositId" => has(text, 13, is_word),
        "language" => text.split('-').enumerate().all(|(place, part)| {
            has(part, 8, |c| c.is_ascii_alphanumeric())
                && (place > 0 || !part.contains(|c: char| c.is_ascii_digit()))
        }),

        // The ROID pattern of RFC 5730 allows underscores only before the hyphen.
        "roid" => text
            .rsplit_once('-')
            .is_some_and(|(own, suffix)| has(&own.replace('_', "0"), 80, is_word) && has(suffix, 8, is_word)),
        "e164" => {
            let parts =
                text.strip_prefix('+').and_then(|number| number.split_once('.')).filter(|_| text.len() <= 17);
            let is_digit: fn(char) -> bool = |c| c.is_ascii_digit();
            text.is_empty()
                || parts.is_some_and(|(code, number)| has(code, 3, is_digit) && has(number, 14, is_digit))
        }
        _ => match kind.strip_prefix('=') {
            Some(words) => words.split('/').any(|word| word == text),
            None => SCHEMA.get(kind).is_some_and(|complex| is_valid(raw, complex.content)),
        },
    }
}

/// `anyURI` escapes what it can, so only a bad scheme, a bad escape or a second fragment is an error.
fn is_uri(text: &str) -> bool {
    let is_scheme = |scheme: &str| {
        scheme.starts_with(|c: char| c.is_ascii_alphabetic())
            && scheme.bytes().all(|b| b.is_ascii_alphanumeric() || b"+-.".contains(&b))
    };
    let is_escape =
        |rest: &str| rest.get(..2).is_some_and(|digits| digits.bytes().all(|b| b.is_ascii_hexdigit()));
    let first = text.split(['/', '?', '#']).next().unwrap_or_default();
    first.split_once(':').is_none_or(|(scheme, _)| is_scheme(scheme))
        && text.split('%').skip(1).all(is_escape)
        && text.matches('#').count() <= 1
}

fn is_base64(text: &str) -> bool {
    let packed: String = text.split_ascii_whitespace().collect();
    let data = packed.trim_end_matches('=');
    let is_digit = |b: u8| b.is_ascii_alphanumeric() || b == b'+' || b == b'/';
    !data.is_empty()
        && packed.len().is_multiple_of(4)
        && packed.len() - data.len() <= 2
        && data.bytes().all(is_digit)
}

/// `2026-01-31T12:00:00`, perhaps with a fraction and a zone. The calendar library accepts more forms.
fn is_date_time(text: &str) -> bool {
    let Some((civil, rest)) = text.split_at_checked(19) else { return false };
    let has_form = |text: &str, form: &str| {
        let fits =
            |(byte, wanted): (u8, u8)| if wanted == b'0' { byte.is_ascii_digit() } else { byte == wanted };
        text.len() == form.len() && text.bytes().zip(form.bytes()).all(fits)
    };
    let digits = rest.strip_prefix('.').filter(|digits| digits.starts_with(|c: char| c.is_ascii_digit()));
    let zone = digits.map_or(rest, |digits| digits.trim_start_matches(|c: char| c.is_ascii_digit()));
    has_form(civil, "0000-00-00T00:00:00")
        && ["", "Z", "+00:00", "-00:00"].iter().any(|form| has_form(zone, form))
        && civil.parse::<jiff::civil::DateTime>().is_ok()
}
