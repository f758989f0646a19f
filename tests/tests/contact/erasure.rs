//! Retention and erasure on real nodes. The search for erased data knows no tables: it tries every key on whatever looks
//! like a sealed record, at every byte of a full backup. A backup has every row of the state.

use crate::mail::delivery::create;
use config::SealingKeys;
use registry::{
    contact,
    crypto::seal::{Keys, Sealed},
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::TestCluster,
    text::{assert_has, assert_lacks},
};

/// A sealed record begins with its epoch, its nonce and its length.
const HEAD: usize = 1 + 12 + 1;

fn epp(registry: &TestCluster, command: &str, object: &str, inside: &str) {
    let frame = format!(
        "<{command}><{command} xmlns='urn:ietf:params:xml:ns:{object}-1.0'>{inside}</{command}></{command}>"
    );
    let response = registry.session(1, "alpha").command(&frame).unwrap();
    assert!(response.code < 2000, "{}", response.xml);
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(dir).into_iter().flatten().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// Makes a backup. Returns the e-mail address and the epoch of every record in it that a key of the node opens.
fn readable(registry: &TestCluster) -> BTreeSet<(String, u32)> {
    let location = registry.data_dir.join("backup");
    let before = files(&location);
    // a journal row, because no second backup is written of the same log index
    admin(registry, "contact show h-eve --reason test");
    admin(registry, "backup create");
    let is_part = |path: &PathBuf| path.file_name().unwrap().to_string_lossy().starts_with("part-");
    let parts = files(&location).into_iter().filter(|path| is_part(path) && !before.contains(path));
    let mut bytes = Vec::new();
    for path in parts {
        std::io::copy(&mut flate2::read::GzDecoder::new(fs::File::open(path).unwrap()), &mut bytes).unwrap();
    }
    assert!(!bytes.is_empty() && !String::from_utf8_lossy(&bytes).contains("@person.example"));
    let keys = Keys::new(SealingKeys::load_for_node(&registry.data_dir.join("node-1")).unwrap().by_epoch());
    let mut found = BTreeSet::new();
    for at in 0..bytes.len() - HEAD {
        let record = bytes.get(at..at + HEAD + usize::from(bytes[at + HEAD - 1])).unwrap_or_default();
        let Ok(sealed) = storage::codec::decode::<Sealed>(record) else { continue };
        for handle in ["h-ada", "h-bob", "h-eve"] {
            found
                .extend(contact::open(&keys, "main", handle, &sealed).map(|data| (data.email, sealed.epoch)));
        }
    }
    found
}

fn addresses(found: &BTreeSet<(String, u32)>) -> Vec<&str> {
    found.iter().map(|(address, _)| address.trim_end_matches("@person.example")).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_erasure_no_key_opens_the_former_data() {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-01-10T12:00:00Z");
    admin(&registry, &format!("keys export {}", registry.data_dir.join("first.keys").display()));
    assert!(registry.stop());
    registry.configure(
        "[repository]",
        "[backup]\nto = \"backup\"\nevery_h = 8760\nkeep_days = 400\n[repository]",
    );
    registry.restart(1, 0);
    // Otherwise `readable` could meet the first automatic backup, and get no new one.
    admin(&registry, "backup create");
    registry.set_policy("test", &[("contacts", "[]")]);
    admin(&registry, "verification settings --email-change-hours 0");
    admin(&registry, "privacy retention --former-contact-days 30 --unused-host-days 10");
    for name in ["ada", "bob", "eve"] {
        create(&registry, 1, name, &format!("{name}@person.example"));
    }
    epp(&registry, "create", "host", "<name>idle.example.net</name>");
    // a change of a verified address also leaves a mail to the old one in the journal
    admin(&registry, "verification review h-ada --verified email --reason seen");
    admin(&registry, "clock advance 1d");
    for name in ["ada", "bob"] {
        let change = format!("<id>h-{name}</id><chg><email>{name}-new@person.example</email></chg>");
        epp(&registry, "update", "contact", &change);
    }
    epp(&registry, "update", "domain", "<name>ada.test</name><chg><registrant>h-eve</registrant></chg>");

    admin(&registry, "keys rotate");
    admin(&registry, &format!("keys export {}", registry.data_dir.join("second.keys").display()));
    let then = "privacy registrant ada.test --on 2027-01-10 --reason court";
    assert!(admin(&registry, then).contains("ada@person.example"));
    let is_resealed = |address: &str, found: &BTreeSet<(String, u32)>| {
        found.iter().filter(|(own, _)| own == address).map(|(_, epoch)| *epoch).eq([2])
    };
    registry.wait_until("former versions have the new key", || {
        is_resealed("ada@person.example", &readable(&registry))
    });
    assert_eq!(addresses(&readable(&registry)), ["ada-new", "ada", "bob-new", "bob", "eve"]);

    let kinds = |reply: &Value| {
        let word =
            |record: &Value| format!("{} {}", record["kind"], record["retention_reason"]).replace('"', "");
        reply["records"].as_array().unwrap().iter().map(word).collect::<Vec<_>>()
    };
    let report = admin_json(&registry, "privacy request ADA-new@person.example --reason ticket-1");
    assert_eq!(kinds(&report), ["contact null", "former_contact null", "former_domains journal"]);
    let kept = admin_json(&registry, "privacy request eve@person.example --reason ticket-2 --erase");
    assert_eq!((kinds(&kept), &kept["erasure"]), (vec!["contact domain".to_owned()], &Value::Null));
    admin(&registry, "privacy request ada-new@person.example --reason ticket-1 --erase");
    assert_eq!(addresses(&readable(&registry)), ["bob-new", "bob", "eve"]);
    assert!(admin(&registry, then).contains("not kept, or erased"));
    let journal = admin(&registry, "journal --limit 100");
    assert_has(&journal, &["ticket-1", "court"]);
    assert_lacks(&journal, &["person.example"]);

    admin(&registry, "clock advance 31d");
    registry.wait_until("the unused host is deleted", || {
        let (exists, output) = registry.try_admin(1, &["host", "show", "idle.example.net", "--json"]);
        !exists && output.contains(operations::ApiError::NOT_FOUND)
    });
    assert_eq!(addresses(&readable(&registry)), ["bob-new", "eve"]);
    assert!(!registry.log().contains("person.example"));
}

fn log_has(registry: &TestCluster, node: u64, marker: &str) -> bool {
    let all = files(&registry.data_dir.join(format!("node-{node}/main")));
    let mut log = all.iter().filter(|path| path.file_name().unwrap().to_string_lossy().starts_with("log-"));
    // A file may be deleted meanwhile.
    log.any(|path| String::from_utf8_lossy(&fs::read(path).unwrap_or_default()).contains(marker))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn old_entries_leave_the_files_of_the_log_but_on_a_voter_only_once_the_backups_have_them() {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(1, 1, "2027-01-10T12:00:00Z");
    assert!(registry.stop());
    registry.configure("[repository]", "[backup]\nto = \"backup\"\nevery_h = 8760\n[repository]");
    registry.restart(1, 1);
    let create_host =
        |name: &str| epp(&registry, "create", "host", &format!("<name>{name}.example.net</name>"));
    admin(&registry, "backup create");
    create_host("in-a-backup");
    admin(&registry, "backup create");
    create_host("in-no-backup");
    admin(&registry, "clock advance 2d");
    create_host("young");
    for node in [1, 2] {
        registry.wait_until("the node has the entries", || log_has(&registry, node, "young.example.net"));
        assert!(log_has(&registry, node, "in-a-backup"));
    }

    admin(&registry, "clock advance 29d");
    for node in [1, 2] {
        registry.wait_until("the old entry is wiped", || !log_has(&registry, node, "in-a-backup"));
        assert!(log_has(&registry, node, "young.example.net"));
    }
    assert!(log_has(&registry, 1, "in-no-backup") && !log_has(&registry, 2, "in-no-backup"));
}
