//! Which columns each file has, and what they mean.

use super::{cells_by_column::Cells, flat_sheet::NAME_SERVERS};
use crate::{
    ContactRecord, DiscloseRecord, DomainRecord, HostAttrRecord, HostRecord, ObjectRecord, PostalRecord,
    RecordError, RecordKind, RegistrarRecord, ReservedRecord, RgpRecord, normalize_keywords,
    source_report::sanitize,
};

/// Each column, and whether a file must have it.
type Column = (&'static str, bool);

const REGISTRARS: &[Column] = &[
    ("id", true),
    ("name", true),
    ("iana_id", false),
    ("status", false),
    ("street1", false),
    ("street2", false),
    ("street3", false),
    ("city", false),
    ("state", false),
    ("postal_code", false),
    ("country", false),
    ("phone", false),
    ("fax", false),
    ("email", false),
    ("url", false),
    ("whois_server", false),
    ("rdap_url", false),
    ("abuse_email", false),
    ("abuse_phone", false),
    ("created", false),
    ("updated", false),
];

const RESERVED: &[Column] =
    &[("name", true), ("state", false), ("price_class", false), ("note", false), ("created", false)];

/// What contacts, hosts and domains have in common.
const META: &[Column] = &[
    ("roid", false),
    ("registrar", true),
    ("creator", false),
    ("created", false),
    ("updater", false),
    ("updated", false),
    ("transferred", false),
    ("statuses", false),
    ("computed_statuses", false),
];

const TRANSFER: &[Column] = &[
    ("transfer_status", false),
    ("transfer_to", false),
    ("transfer_requested", false),
    ("transfer_answer_by", false),
    ("transfer_answer_at", false),
    ("transfer_expiry", false),
];

const CONTACTS: &[Column] = &[
    ("id", true),
    ("int_name", false),
    ("int_org", false),
    ("int_street1", false),
    ("int_street2", false),
    ("int_street3", false),
    ("int_city", false),
    ("int_state", false),
    ("int_postal_code", false),
    ("int_country", false),
    ("loc_name", false),
    ("loc_org", false),
    ("loc_street1", false),
    ("loc_street2", false),
    ("loc_street3", false),
    ("loc_city", false),
    ("loc_state", false),
    ("loc_postal_code", false),
    ("loc_country", false),
    ("voice", false),
    ("voice_extension", false),
    ("fax", false),
    ("fax_extension", false),
    ("email", false),
    ("show", false),
    ("hide", false),
    ("kind", false),
    ("auth_info", false),
    ("identity_type", false),
    ("identity_number", false),
];

const HOSTS: &[Column] = &[("name", true), ("addresses", false)];

const DOMAINS: &[Column] = &[
    ("name", true),
    ("expiry", true),
    ("registrant", false),
    ("admin", false),
    ("tech", false),
    ("billing", false),
    ("name_servers", false),
    ("ds", false),
    ("keys", false),
    ("rgp", false),
    ("price_class", false),
    ("auth_info", false),
];

/// The columns of a file, in the order in which we write them.
pub(super) fn columns(kind: RecordKind) -> Vec<Column> {
    let parts: &[&[Column]] = match kind {
        RecordKind::Registrar => &[REGISTRARS],
        RecordKind::Reserved => &[RESERVED],
        RecordKind::Contact => &[CONTACTS, META, TRANSFER],
        RecordKind::Host => &[HOSTS, META],
        RecordKind::Domain => &[DOMAINS, META, TRANSFER],
    };
    parts.concat()
}

pub(super) fn object(kind: RecordKind, row: &Cells<'_>) -> Result<ObjectRecord, RecordError> {
    Ok(match kind {
        RecordKind::Registrar => ObjectRecord::Registrar(Box::new(RegistrarRecord {
            id: row.required("id")?,
            name: row.text("name").ok_or_else(|| RecordError::EmptyColumn("name".into()))?,
            iana_id: row.number("iana_id")?,
            status: row
                .get("status")
                .map(|text| normalize_keywords::registrar_status(&text, row.at))
                .transpose()?,
            address: row.address(""),
            phone: row.get("phone"),
            fax: row.get("fax"),
            email: row.get("email"),
            url: row.get("url"),
            whois_server: row.get("whois_server"),
            rdap_url: row.get("rdap_url"),
            abuse_email: row.get("abuse_email"),
            abuse_phone: row.get("abuse_phone"),
            created: row.time("created")?,
            updated: row.time("updated")?,
        })),
        RecordKind::Reserved => ObjectRecord::Reserved(reserved(row)?),
        RecordKind::Contact => ObjectRecord::Contact(Box::new(contact(row)?)),
        RecordKind::Host => ObjectRecord::Host(Box::new(HostRecord {
            name: row.required("name")?,
            past: row.meta()?,
            addresses: row.words("addresses"),
        })),
        RecordKind::Domain => ObjectRecord::Domain(Box::new(domain(row)?)),
    })
}

fn reserved(row: &Cells<'_>) -> Result<ReservedRecord, RecordError> {
    let note = row.get("note");
    let class = row.get("price_class");
    let mut state = row.get("state").unwrap_or_default().to_ascii_lowercase();
    match state.as_str() {
        "reserved" | "blocked" | "token" => {}
        "" if class.is_none() => {
            row.at.assumed("a name without a state and a price class is reserved");
            state = "reserved".into();
        }
        "" if !row.has("state") => {
            row.at.assumed("a name with a price class and without a state can be registered at that price");
        }
        "" => {}
        _ => {
            let allowed = "reserved, blocked and token";
            return Err(RecordError::Keyword { text: state, allowed }.context("state"));
        }
    }

    Ok(ReservedRecord {
        name: row.required("name")?,
        state,
        note,
        class,
        created: row.time("created")?,
        idn: None,
    })
}

fn contact(row: &Cells<'_>) -> Result<ContactRecord, RecordError> {
    let postal = |prefix: &str, is_local| {
        // Most files have only one of the two forms.
        if !row.columns.iter().any(|column| column.starts_with(prefix)) {
            return None;
        }
        let name = row.get(&[prefix, "name"].concat());
        let org = row.get(&[prefix, "org"].concat());
        let address = row.address(prefix);
        if name.is_none() && org.is_none() && address.is_none() {
            return None;
        }
        let name = row.text(&[prefix, "name"].concat()).unwrap_or_default();
        Some(PostalRecord { is_local, name, org, address: address.unwrap_or_default() })
    };

    let items =
        |column| row.words(column).iter().map(|item| normalize_keywords::disclosed(item)).collect::<Vec<_>>();
    let show = items("show");
    let hide = items("hide");
    let disclose = match (show.is_empty(), hide.is_empty()) {
        (true, true) => None,
        (false, true) => Some(DiscloseRecord { show: true, items: show }),
        (true, false) => Some(DiscloseRecord { show: false, items: hide }),
        (false, false) => return Err(RecordError::ShowAndHide),
    };

    Ok(ContactRecord {
        id: row.required("id")?,
        past: row.meta()?,
        postal: [postal("int_", false), postal("loc_", true)].into_iter().flatten().collect(),
        voice: row.phone("voice", "voice_extension")?,
        fax: row.phone("fax", "fax_extension")?,
        email: row.get("email").unwrap_or_default(),
        disclose,
        kind: row.get("kind").map(|kind| normalize_keywords::contact_kind(&kind)),
        identity_type: row.get("identity_type").map(|kind| kind.to_ascii_lowercase()),
        identity_number: row.get("identity_number"),
        authinfo: row.get("auth_info"),
    })
}

fn domain(row: &Cells<'_>) -> Result<DomainRecord, RecordError> {
    let mut contacts = Vec::new();
    for role in ["admin", "tech", "billing"] {
        contacts.extend(row.words(role).into_iter().map(|handle| (role.to_owned(), handle)));
    }

    let mut text = row.get("name_servers").unwrap_or_default();
    for server in NAME_SERVERS.iter().filter_map(|(column, _)| row.row.value(column)) {
        text.push(' ');
        text += server;
    }
    let mut attributes = HostAttrRecord::parse_list(&text).map_err(|error| error.context("name_servers"))?;
    // beside a host attribute, a bare name is one without addresses
    let are_attributes = text.contains('=') || attributes.iter().any(|server| !server.addresses.is_empty());
    let hosts = if are_attributes { Vec::new() } else { attributes.drain(..).map(|one| one.name).collect() };

    let mut domain = DomainRecord {
        name: row.required(row.key)?,
        past: row.meta()?,
        expiry: row.time("expiry")?,
        registrant: row.get("registrant"),
        contacts,
        hosts,
        attributes,
        rgp: rgp(row)?,
        class: row.get("price_class"),
        authinfo: row.get("auth_info"),
        ..DomainRecord::default()
    };

    for text in row.items("ds") {
        domain.add_ds(&text).map_err(|error| error.context("ds"))?;
    }
    for text in row.items("keys") {
        domain.add_key(&text).map_err(|error| error.context("keys"))?;
    }
    Ok(domain)
}

/// `addPeriod until 2026-01-31, 2 years | renewPeriod`, or a list of bare statuses.
fn rgp(row: &Cells<'_>) -> Result<Vec<RgpRecord>, RecordError> {
    let text = row.get("rgp").unwrap_or_default();
    let mut periods = Vec::new();
    for item in text.split(['|', ';', '\n']).map(str::trim) {
        if normalize_keywords::items(item).all(normalize_keywords::is_rgp_status) {
            let bare =
                |word| RgpRecord { status: normalize_keywords::rgp_status(word), until: None, years: None };
            periods.extend(normalize_keywords::items(item).map(bare));
            continue;
        }
        let (status, rest) = match item.split_once([' ', ',']) {
            Some(both) if !normalize_keywords::is_rgp_status(item) => both,
            _ => (item, ""),
        };
        let invalid = |error: RecordError| {
            let form = "addPeriod until 2026-01-31, 2 years";
            error.context(RecordError::Syntax { text: sanitize(item), form }).context("rgp")
        };
        periods.push(RgpRecord::parse(status, rest, row.at).map_err(invalid)?);
    }
    Ok(periods)
}
