//! The ways into the registry. A new one needs a function here and a line in [`WAYS`].

use super::{
    objects::{Kind, Object},
    panel_user::PanelUser,
};
use crate::interfaces::released_routes::call;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    sync::LazyLock,
};
use tests::{
    api_client::ApiClient,
    calendar::date_in_years,
    epp_session::{Session, TestEppResponse},
    test_cluster::TestCluster,
};

/// Accepted, or refused with this message. `None`: the way can't express the object.
pub type Verdict = Option<Result<(), String>>;
type Way = fn(&TestCluster, &[Object]) -> Vec<Verdict>;

pub const WAYS: [(&str, Way); 5] = [
    ("epp", by_epp),
    ("panel", by_panel),
    ("api", by_api),
    ("http", by_registrar_api),
    ("import", by_import),
];

/// Nothing, if the text is empty.
pub fn element(name: &str, text: &str) -> String {
    let escaped = text.replace('&', "&amp;").replace('<', "&lt;");
    let end = name.split(' ').next().unwrap();
    if text.is_empty() { String::new() } else { format!("<{name}>{escaped}</{end}>") }
}

fn frame(object: &Object, command: &str, name: &str, content: &str) -> String {
    let name = element(if object.kind == Kind::Contact { "id" } else { "name" }, name);
    let namespace = format!("urn:ietf:params:xml:ns:{}-1.0", object.noun());
    format!("<{command}><{command} xmlns=\"{namespace}\">{name}{content}</{command}></{command}>")
}

/// Sends a command about a stored object.
pub fn epp(session: &mut Session, object: &Object, command: &str, content: &str) -> TestEppResponse {
    session.command(&frame(object, command, &object.key(), content)).unwrap()
}

fn postal_type(object: &Object) -> &'static str {
    if object.values.iter().all(|(field, text)| field == "email" || text.is_ascii()) { "int" } else { "loc" }
}

fn create_frame(object: &Object) -> Option<String> {
    let one = |name: &str, field: &str| element(name, object.get(field));
    Some(match object.kind {
        Kind::Contact => {
            let street: String = object.get("street").lines().map(|line| element("street", line)).collect();
            let address = [
                street,
                one("city", "city"),
                one("sp", "state"),
                one("pc", "postal_code"),
                one("cc", "country"),
            ]
            .concat();
            let names = one("name", "name") + &one("org", "org");
            let rest = [one("voice", "phone"), one("fax", "fax"), one("email", "email")].concat();
            let postal = format!(
                "<postalInfo type=\"{}\">{names}<addr>{address}</addr></postalInfo>",
                postal_type(object)
            );
            frame(object, "create", &object.id, &format!("{postal}{rest}<authInfo><pw/></authInfo>"))
        }
        Kind::Host => {
            let address =
                |text: &str| element(if text.contains(':') { "addr ip=\"v6\"" } else { "addr" }, text);
            frame(
                object,
                "create",
                object.get("name"),
                &object.get("addresses").split(' ').map(address).collect::<String>(),
            )
        }
        Kind::Domain => {
            let servers: String =
                object.get("name_servers").split(' ').map(|name| element("hostObj", name)).collect();
            let content = [
                if servers.is_empty() { servers } else { format!("<ns>{servers}</ns>") },
                one("registrant", "registrant"),
                element("contact type=\"admin\"", "demo-admin"),
                element("contact type=\"tech\"", "demo-tech"),
                "<authInfo><pw/></authInfo>".into(),
            ];
            let parts =
                ["keyTag", "alg", "digestType", "digest"].into_iter().zip(object.get("ds").split(' '));
            let ds: String = parts.map(|(name, text)| element(name, text)).collect();
            let extension = format!(
                "<extension><create xmlns=\"urn:ietf:params:xml:ns:secDNS-1.1\"><dsData>{ds}</dsData></create></extension>"
            );
            frame(object, "create", object.get("name"), &content.concat())
                + if ds.is_empty() { "" } else { &extension }
        }
        Kind::Registrar => return None,
    })
}

fn by_epp(registry: &TestCluster, objects: &[Object]) -> Vec<Verdict> {
    let mut session = registry.session(1, "alpha");
    let send = |object| {
        let response = session.command(&create_frame(object)?).unwrap();
        // Too many malformed frames end a session.
        if response.code == 2001 {
            session = registry.session(1, "alpha");
        }
        Some(if response.code == 1000 { Ok(()) } else { Err(response.xml) })
    };
    objects.iter().map(send).collect()
}

fn by_panel(registry: &TestCluster, objects: &[Object]) -> Vec<Verdict> {
    let mut alpha = PanelUser::new(registry, "alpha");
    let mut staff = PanelUser::new(registry, "staff");
    let mut send = |object: &Object| -> Result<(), String> {
        let mut fields: Vec<_> =
            object.values.iter().map(|(field, text)| (field.as_str(), text.as_str())).collect();
        fields.extend([("handle", object.id.as_str()), ("voice", object.get("phone"))]);
        match object.kind {
            Kind::Contact | Kind::Host => alpha.complete(&format!("/{}s/new", object.noun()), &fields),
            Kind::Domain => {
                let fields = [
                    ("names", object.get("name")),
                    ("owner", object.get("registrant")),
                    ("servers", object.get("name_servers")),
                ];
                alpha.complete("/domains/new", &fields)?;
                object
                    .values
                    .get("ds")
                    .map_or(Ok(()), |ds| alpha.complete(&object.edit_path(), &[("ds", ds)]))
            }
            // Only the form that edits a registrar has all fields.
            Kind::Registrar => {
                post(
                    registry,
                    "registrar/create",
                    &json!({"handle": object.id, "name": "New", "password": "Kq7.tR2_xW5+zD8"}),
                )
                .unwrap();
                staff.complete(&object.edit_path(), &fields)
            }
        }
    };
    objects.iter().map(|object| Some(send(object))).collect()
}

pub fn post(registry: &TestCluster, route: &str, body: &Value) -> Result<String, String> {
    let (status, reply) = call(registry, "POST", &format!("/v1/{route}"), &body.to_string());
    assert!(status < 500, "{route} {body}: {reply}");
    if status == 200 { Ok(reply) } else { Err(reply) }
}

fn by_api(registry: &TestCluster, objects: &[Object]) -> Vec<Verdict> {
    let send = |object: &Object| {
        let words = |field: &str| object.get(field).split_whitespace().collect::<Vec<_>>();
        let street: Vec<_> = object.get("street").lines().collect();
        let mut body = json!(object.values).as_object().unwrap().clone();
        let more = match object.kind {
            Kind::Contact => {
                json!({"handle": object.id, "registrar": "alpha", "street": street, "reason": "test"})
            }
            Kind::Host => json!({"sponsor": "alpha", "addresses": words("addresses"), "reason": "test"}),
            Kind::Domain => {
                let contacts =
                    ["admin", "tech"].map(|role| json!({"role": role, "handle": format!("demo-{role}")}));
                json!({"sponsor": "alpha", "name_servers": words("name_servers"), "ds": ds_records(object), "contacts": contacts})
            }
            Kind::Registrar => {
                let parts = ["street", "city", "state", "postal_code", "country"]
                    .map(|field| (field, body.remove(field)));
                let mut address = json!(BTreeMap::from(parts));
                address["street"] = json!(street);
                json!({"handle": object.id, "address": address, "password": "Kq7.tR2_xW5+zD8"})
            }
        };
        body.extend(more.as_object().unwrap().clone());
        Some(post(registry, &format!("{}/create", object.noun()), &body.into()).map(drop))
    };
    objects.iter().map(send).collect()
}

fn ds_records(object: &Object) -> Vec<Value> {
    let ds: Vec<_> = object.get("ds").split_whitespace().collect();
    let number = |at: usize| ds[at].parse::<u64>().unwrap();
    let record = |digest| json!({"key_tag": number(0), "algorithm": number(1), "digest_type": number(2), "digest": digest});
    ds.get(3).map(record).into_iter().collect()
}

fn by_registrar_api(registry: &TestCluster, objects: &[Object]) -> Vec<Verdict> {
    let client = ApiClient::new(registry, 1, "alpha");
    let send = |object: &Object| {
        let words = |field: &str| object.get(field).split_whitespace().collect::<Vec<_>>();
        let street: Vec<_> = object.get("street").lines().collect();
        let mut body = json!(object.values).as_object().unwrap().clone();
        body.remove("ds");
        let more = match object.kind {
            Kind::Contact => json!({"id": object.id, "street": street, "organization": body.remove("org")}),
            Kind::Host => json!({"addresses": words("addresses")}),
            Kind::Domain => json!({
                "name_servers": words("name_servers"),
                "dnssec": {"ds": ds_records(object)},
                "contacts": {"admin": ["demo-admin"], "tech": ["demo-tech"]},
            }),
            Kind::Registrar => return None,
        };
        body.extend(more.as_object().unwrap().clone());

        let response = client.send(&format!("POST /{}s", object.noun()), &body.into());
        assert!(response.status < 500, "{object:?}: {response:?}");
        Some(if response.status == 201 { Ok(()) } else { Err(response.body.to_string()) })
    };
    objects.iter().map(send).collect()
}

static EXPIRY: LazyLock<String> = LazyLock::new(|| date_in_years(8));

/// `None`: there is no column for a fourth line of the street.
fn import_row(object: &Object) -> Option<BTreeMap<String, &str>> {
    let constant: &[(&str, &str)] = match object.kind {
        Kind::Contact | Kind::Host => &[("registrar", "alpha")],
        Kind::Domain => &[
            ("registrar", "alpha"),
            ("admin", "demo-admin"),
            ("tech", "demo-tech"),
            ("expiry", EXPIRY.as_str()),
        ],
        Kind::Registrar => &[],
    };
    let mut row: BTreeMap<_, _> = constant.iter().map(|(column, text)| (column.to_string(), *text)).collect();
    if matches!(object.kind, Kind::Contact | Kind::Registrar) {
        row.insert("id".into(), &object.id);
    }

    for (field, text) in &object.values {
        let column = match (object.kind, field.as_str()) {
            (Kind::Contact, "phone") => "voice".into(),
            (Kind::Contact, part) if !["fax", "email"].contains(&part) => {
                format!("{}_{part}", postal_type(object))
            }
            _ => field.clone(),
        };
        if field == "street" {
            row.extend(text.lines().zip(1..).map(|(line, number)| (format!("{column}{number}"), line)));
        } else {
            row.insert(column, text);
        }
    }
    (object.get("street").lines().count() <= 3).then_some(row)
}

fn by_import(registry: &TestCluster, objects: &[Object]) -> Vec<Verdict> {
    let folder = registry.data_dir.join("import");
    fs::create_dir(&folder).unwrap();
    for same in objects.chunk_by(|one, other| one.kind == other.kind) {
        let rows: Vec<_> = same.iter().filter_map(import_row).collect();
        let columns: BTreeSet<_> = rows.iter().flat_map(BTreeMap::keys).collect();
        let mut file = csv::Writer::from_path(folder.join(format!("{}s.csv", same[0].noun()))).unwrap();
        file.write_record(&columns).unwrap();
        for row in &rows {
            file.write_record(columns.iter().map(|column| row.get(*column).copied().unwrap_or_default()))
                .unwrap();
        }
    }

    let options = "--tld test --skip-refused --add-registrars --reason test".split(' ');
    let notes = registry.data_dir.join("import-notes.txt");
    let files = [folder.to_str().unwrap(), "--notes", notes.to_str().unwrap()];
    let words = Vec::from_iter(["import", "run"].into_iter().chain(files).chain(options));
    let (_, report) = registry.try_admin(1, &words);
    println!("{report}");
    assert!(report.contains("they become A-labels"));
    crate::escrow::run(registry, 1, "import finish 1 --force --reason test", &[]);

    let notes = fs::read_to_string(notes).unwrap();
    let verdict = |object: &Object| {
        import_row(object)?;

        // An import refuses an invalid part by leaving it out.
        let subject = format!(" {} {}: ", object.noun(), object.key());
        let is_loss = |line: &&str| line.contains("it is left out") || line.contains(": loses a ");
        if let Some(line) = notes.lines().filter(is_loss).find(|line| line.contains(&subject)) {
            return Some(Err(line.to_owned()));
        }

        let request = match object.kind {
            Kind::Contact => json!({"handle": object.id, "reason": "test"}),
            Kind::Registrar => json!({"handle": object.id}),
            Kind::Host | Kind::Domain => json!({"name": object.key().trim_end_matches('.')}),
        };
        Some(post(registry, &format!("{}/show", object.noun()), &request).map(drop))
    };
    objects.iter().map(verdict).collect()
}
