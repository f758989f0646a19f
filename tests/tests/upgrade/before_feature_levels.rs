//! Starts this version on the data that commit 19076b0 left, and compares it with what that commit's programs answered.
//! `tests/kept/pre-levels/write.py` shows what the data contains.

use super::released_data::{assert_contains, lock, tar};
use registry::Timestamp;
use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    path::Path,
    process::{Command, Stdio},
    time::{SystemTime, UNIX_EPOCH},
};
use tests::{
    admin_cli::{admin, admin_json},
    epp_session::Session,
    test_cluster::{PortRange, THIS_RELEASE, TestCluster, program, whois},
};

const DOMAIN: &str = "xmlns:domain='urn:ietf:params:xml:ns:domain-1.0'";
const CONTACT: &str = "xmlns:contact='urn:ietf:params:xml:ns:contact-1.0'";

/// Unpacks `single` or `cluster`.
pub fn unpack(name: &str, dir: &Path) {
    tar(&["xzf"], &Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("kept/pre-levels/{name}.tar.gz")), dir);
}

/// Moves the addresses in an unpacked `cluster.toml` to ports that are free.
pub fn use_ports(dir: &Path, ports: &PortRange) {
    let text = fs::read_to_string(dir.join("cluster.toml")).unwrap();
    let moved = text.split("127.0.0.1:").enumerate().map(|(n, part)| match n {
        0 => part.to_owned(),
        _ => {
            let (port, rest) = part.split_at(part.find(|c: char| !c.is_ascii_digit()).unwrap());
            format!("{}{rest}", ports.at(7000 + port.parse::<u16>().unwrap() % 1000).port())
        }
    });
    fs::write(dir.join("cluster.toml"), moved.collect::<Vec<_>>().join("127.0.0.1:")).unwrap();
}

pub fn answers(dir: &Path) -> Value {
    serde_json::from_str(&fs::read_to_string(dir.join("answers.json")).unwrap()).unwrap()
}

/// An old answer with the expiries of today: the registry goes on renewing its domains.
fn renewed(answers: &Value, response: &str) -> String {
    let now =
        Timestamp(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis().try_into().unwrap());
    let expiries =
        answers["admin"].as_object().unwrap().values().filter_map(|shown| shown["expiry"].as_str());
    expiries.fold(response.to_owned(), |response, old| {
        let mut expiry = Timestamp::parse(old).unwrap();
        while expiry <= now {
            expiry = expiry.plus_years(1);
        }
        response.replace(old, &expiry.to_string())
    })
}

/// The text of an answer from the start of one mark to the next.
fn between<'a>(xml: &'a str, from: &str, to: &str) -> Option<&'a str> {
    let rest = &xml[xml.find(from)?..];
    Some(&rest[..rest[from.len()..].find(to)? + from.len()])
}

fn assert_same_objects(registry: &TestCluster, answers: &Value) {
    for (query, old) in answers["admin"].as_object().unwrap() {
        let old = serde_json::from_str(&renewed(answers, &old.to_string())).unwrap();
        assert_contains(&admin_json(registry, query), &old, query);
    }
    let mut sessions = ["alpha", "beta"].map(|registrar| registry.session(1, registrar));
    let mut codes = Vec::new();
    for exchange in answers["epp"].as_array().unwrap() {
        let [registrar, command, old] = [0, 1, 2].map(|n| exchange[n].as_str().unwrap());
        let new = sessions[usize::from(registrar == "beta")].command(command).unwrap();
        let old = renewed(answers, old);
        for (from, to) in
            [("<result ", ">"), ("<resData>", "</resData>"), ("<secDNS:infData", "</secDNS:infData>")]
        {
            assert_eq!(between(&new.xml, from, to), between(&old, from, to), "{registrar}: {command}");
        }
        codes.push(new.code);
    }
    assert!(codes.contains(&1000) && codes.contains(&2202), "right and wrong authInfo is tried: {codes:?}");
}

fn assert_same_journal(registry: &TestCluster, answers: &Value) {
    let old = answers["journal"]["rows"].as_array().unwrap();
    let new = admin_json(
        registry,
        &format!("journal --limit 1000 --cursor {}", old[0]["index"].as_u64().unwrap() + 1),
    );
    let new = new["rows"].as_array().unwrap();
    assert_eq!(new.len(), old.len());
    assert!(old.iter().any(|row| row["outcome"] == "exists"), "the journal has refusals");
    for (new, old) in new.iter().zip(old) {
        let mut rest = old.clone();
        let changes = rest.as_object_mut().unwrap().remove("changes").unwrap();
        assert_contains(new, &rest, "journal");
        // Today's journal has other names for some fields, and other words for secrets, keys and no value.
        let kept = new["changes"].as_array().unwrap();
        for change in changes.as_array().unwrap() {
            let value = change["old"].as_str().unwrap();
            let is_reworded = ["(sealed)", "no", "none", "of epoch 1"].contains(&value);
            let has_value = |new: &Value| {
                is_reworded || new["old"].as_str().unwrap().to_lowercase().contains(&value.to_lowercase())
            };
            assert!(kept.iter().any(has_value), "{change} is not in {new}");
        }
    }
}

fn assert_same_messages(registry: &TestCluster, answers: &Value) {
    for (registrar, messages) in answers["poll"].as_object().unwrap() {
        let mut session = registry.session(1, registrar);
        for old in messages.as_array().unwrap().iter().map(|old| old.as_str().unwrap()) {
            let new = session.command("<poll op='req'/>").unwrap().xml;
            for (from, to) in [(" id=\"", "\""), ("<qDate>", "</qDate>"), ("<resData>", "</resData>")] {
                assert_eq!(between(&new, from, to), between(old, from, to), "{new}\n{old}");
            }
            let id = between(old, " id=\"", "\"").unwrap().trim_start_matches(" id=\"");
            assert_eq!(session.command(&format!("<poll op='ack' msgID='{id}'/>")).unwrap().code, 1000);
        }
    }
}

fn assert_same_logins(registry: &TestCluster) {
    let at = registry.at(1, 7700);
    let [certificate, key] =
        ["delta.crt", "delta.key"].map(|name| fs::read(registry.data_dir.join(name)).unwrap());
    Session::try_open_with(at, &certificate, &key).unwrap().login("delta", "delta-secret");
    // without the pinned certificate, suspended, and with a wrong password
    for (registrar, password) in
        [("delta", "delta-secret"), ("gamma", "gamma-secret"), ("alpha", "beta-secret")]
    {
        let response = Session::open(at).try_login(registrar, password).unwrap();
        assert!(matches!(response.code, 2200 | 2501), "{registrar}: {}", response.xml);
    }
    registry.admin_remote(1, &registry.data_dir.join("admin"), &["tld", "list"]);
}

fn assert_as_before(registry: &TestCluster) {
    let answers = answers(&registry.data_dir);
    assert_same_objects(registry, &answers);
    assert_same_journal(registry, &answers);
    assert_same_messages(registry, &answers);
    assert_same_logins(registry);
    crate::disk::data_repair::assert_sound(registry);
}

/// Uses what came after 19076b0 on the migrated objects.
fn use_later_features(registry: &TestCluster) {
    let history = admin(registry, "history domain yearly.example");
    assert!(history.contains("domain_create") && history.matches("auto_renew").count() >= 2, "{history}");
    let history = admin(registry, "history registrar alpha");
    assert!(history.contains("Registrar Alpha (demonstration) -> Alpha BV"), "{history}");
    admin(registry, "cluster upgrade --yes");
    let [mut alpha, mut beta] = [(2, "alpha"), (3, "beta")].map(|(node, who)| registry.session(node, who));
    let code = |session: &mut Session, command: &str| session.command(command).unwrap().code;
    let change = "<contact:chg><contact:email>new@keep.example</contact:email></contact:chg>";
    let update = format!(
        "<update><contact:update {CONTACT}><contact:id>early</contact:id>{change}</contact:update></update>"
    );
    assert_eq!(code(&mut alpha, &update), 1000);
    // A domain uses it, and hosts are below the domain.
    let delete = format!(
        "<delete><contact:delete {CONTACT}><contact:id>keeper</contact:id></contact:delete></delete>"
    );
    assert_eq!(code(&mut alpha, &delete), 2305);
    let name = "<domain:name>full.test</domain:name>";
    assert_eq!(
        code(&mut alpha, &format!("<delete><domain:delete {DOMAIN}>{name}</domain:delete></delete>")),
        2305
    );
    let name = "<domain:name>wanted-0.example</domain:name>";
    let secret = "<domain:authInfo><domain:pw>4sT-9kq.Xw2!vLm7Rz_0Bc</domain:pw></domain:authInfo>";
    let transfer = |op, secret| {
        format!("<transfer op='{op}'><domain:transfer {DOMAIN}>{name}{secret}</domain:transfer></transfer>")
    };
    assert_eq!(code(&mut alpha, &transfer("request", secret)), 1001);
    assert_eq!(code(&mut beta, &transfer("approve", "")), 1000);
    assert_eq!(admin_json(registry, "domain show wanted-0.example")["sponsor"], "alpha");
    admin(registry, "keys rotate");
    assert_eq!(beta.create("new.example").unwrap().code, 1000);
    let [old, new] = ["last.example", "new.example"].map(|name| {
        let shown = admin_json(registry, &format!("domain show {name}"));
        shown["roid"].as_str().unwrap().trim_matches(|c: char| !c.is_ascii_digit()).parse::<u64>().unwrap()
    });
    assert!(new > old, "object numbers go on: {old}, {new}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn members_stopped_at_different_indexes_converge() {
    let _lock = lock();
    let mut registry = TestCluster::start_with_data(3, 1, |dir| unpack("cluster", dir));
    assert_as_before(&registry);
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 4, "{output}");
    // The edge had stopped long before this name was registered.
    assert!(whois(registry.at(4, 7043), "last.example").unwrap().contains("Registrar Beta"));
    use_later_features(&registry);
    assert!(registry.stop());
    registry.restart(3, 1);
    assert!(!registry.log().contains("migration"), "{}", registry.log());
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 4, "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_killed_node_keeps_what_was_only_in_its_log() {
    let _lock = lock();
    // `run` migrates with the old cluster.toml, and is killed as soon as the files are in place.
    let registry = TestCluster::start_with_data(1, 0, |dir| {
        unpack("single", dir);
        let ports = PortRange::take();
        use_ports(dir, &ports);
        let mut run = Command::new(program(THIS_RELEASE));
        run.args(["run", "--id", "1", "--config"]).arg(dir.join("cluster.toml")).env_remove("RUST_LOG");
        let mut node = run.stderr(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(node.stderr.take().unwrap()).lines().map(Result::unwrap);
        assert!(lines.any(|line| line.contains("put the new state.redb in place")), "the node ended");
        node.kill().unwrap();
        node.wait().unwrap();
    });
    assert_as_before(&registry);
    assert_eq!(admin_json(&registry, "domain show last.example")["sponsor"], "beta");
}
