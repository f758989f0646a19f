//! Every way into the registry has the same rules, and whatever they accept can be sent and edited.

mod arguments;
mod edit_forms;
pub mod objects;
mod panel_user;
mod ways;

use crate::escrow::{run, valid_xml};
use objects::{Kind, Object};
use std::fs;
use tests::{
    epp_transcript::schema_validation::{Document, mismatches},
    test_cluster::TestCluster,
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_way_in_accepts_the_same_objects_and_forms_keep_them() {
    let registry = TestCluster::start(1, 0);
    let seed = test_support::seed();
    let mut findings = Vec::new();
    let mut stored = Vec::new();
    for (way, send) in ways::WAYS {
        let objects = objects::generate(way, seed);
        let verdicts = send(&registry, &objects);
        println!(
            "{way}: {} sent, {} accepted",
            verdicts.iter().flatten().count(),
            verdicts.iter().flatten().flatten().count()
        );
        for (object, verdict) in objects.into_iter().zip(verdicts) {
            let Some(verdict) = verdict else { continue };
            if verdict.is_ok() != object.is_accepted {
                println!("{object:?}: {verdict:?}");
                findings.push(format!("{} got another verdict, see above", object.id));
            }
            stored.extend(verdict.is_ok().then_some(object));
        }
    }

    findings.extend(invalid_responses(&registry, &stored));
    check_deposit(&registry, &stored);
    assert!(run(&registry, 1, "invalid-values", &[]).starts_with("no stored value"));
    findings.extend(edit_forms::check(&registry, &stored));
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

fn invalid_responses(registry: &TestCluster, stored: &[Object]) -> Vec<String> {
    let mut session = registry.session(1, "alpha");
    let info = |object: &Object| {
        let response = ways::epp(&mut session, object, "info", "");
        assert_eq!(response.code, 1000, "{}", response.xml);
        Document { origin: object.id.clone(), bytes: response.xml.into_bytes(), valid: true }
    };
    let documents: Vec<_> = stored.iter().filter(|object| object.kind != Kind::Registrar).map(info).collect();
    mismatches(&documents).unwrap_or_default()
}

fn check_deposit(registry: &TestCluster, stored: &[Object]) {
    // The deposit has only the contacts that its TLD uses.
    let mut session = registry.session(1, "alpha");
    let mut send = |verb: &str, id: &str, content: &str| {
        let name = format!("<name>uses-{id}.test</name>");
        let command = format!("<{verb} xmlns=\"urn:ietf:params:xml:ns:domain-1.0\">{name}{content}</{verb}>");
        let response = session.command(&format!("<{verb}>{command}</{verb}>")).unwrap();
        assert!(response.code < 2000, "{}", response.xml);
    };
    let contacts = || stored.iter().filter(|object| object.kind == Kind::Contact).map(|object| &object.id);
    for id in contacts() {
        let roles = ["admin", "tech"].map(|role| format!("<contact type=\"{role}\">{id}</contact>")).concat();
        send("create", id, &format!("<registrant>{id}</registrant>{roles}<authInfo><pw/></authInfo>"));
    }

    let folder = registry.data_dir.join("deposit");
    run(registry, 1, "export --format deposit --tld test --reason test", &[folder.to_str().unwrap()]);
    contacts().for_each(|id| send("delete", id, ""));
    let mut files = fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let deposit =
        valid_xml(&files.find(|path| path.extension().is_some_and(|ending| ending == "xml")).unwrap());
    for object in stored {
        assert!(deposit.contains(&format!(">{}<", object.key())), "the deposit lacks {object:?}");
    }
    assert!(deposit.contains("holder@xn--mnchen-3ya.example") && !deposit.contains("@münchen"));
}
