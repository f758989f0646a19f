//! Internationalized names and the rules for registration, with the real programs and ICANN's tables.

mod reference_labels;
mod registration_rules;
mod tables;

use epp_client::command_xml::object;
use std::{fs, path::PathBuf, process::Command};
use tests::{
    admin_cli::{admin_args, apply_policy},
    epp_session::TestEppResponse,
    epp_transcript::{Document, schema_validation},
    test_cluster::TestCluster,
};

/// Copies ICANN's tables to where the policy files are; `None` if they are missing.
fn copy_tables(registry: &TestCluster) -> Option<PathBuf> {
    let data = test_support::shared("data/idn")?;
    for file in fs::read_dir(data.join("lgr")).unwrap().map(|entry| entry.unwrap().path()) {
        let to = registry.data_dir.join(file.file_name().unwrap());
        fs::write(&to, fs::read(&file).unwrap()).unwrap();
        if to.extension().is_some_and(|extension| extension == "gz") {
            assert!(Command::new("gzip").arg("-d").arg(&to).status().unwrap().success());
        }
    }
    Some(data)
}

/// Creates or changes a TLD with a policy file that has these keys. Returns the plan.
#[track_caller]
fn apply(registry: &TestCluster, tld: &str, keys: &str) -> String {
    let file = registry.data_dir.join("policy.toml");
    fs::write(&file, format!("zone = \"{tld}\"\nroid_suffix = \"IDN\"\nregistrars = \"all\"\n{keys}\n"))
        .unwrap();
    apply_policy(registry, &file)
}

fn ascii(name: &str) -> String {
    registry::types::idn::to_ascii(name).unwrap().into_owned()
}

/// A create of a name in any script. `content` follows the name.
fn create(name: &str, content: &str, table: Option<&str>) -> String {
    let data = table.map(|tag| format!("<extension><data xmlns=\"urn:ietf:params:xml:ns:idn-1.0\"><table>{tag}</table></data></extension>"));
    let content = format!("<name>{}</name>{content}<authInfo><pw/></authInfo>", ascii(name));
    object("create", "domain", &content) + &data.unwrap_or_default()
}

fn delete(name: &str) -> String {
    object("delete", "domain", &format!("<name>{}</name>", ascii(name)))
}

fn assert_valid(responses: &[&TestEppResponse]) {
    let document = |it: &&TestEppResponse| Document {
        origin: it.xml.clone(),
        bytes: it.xml.clone().into(),
        valid: true,
    };
    schema_validation::assert_as_expected(&Vec::from_iter(responses.iter().map(document)));
}
