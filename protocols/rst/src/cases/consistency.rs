//! epp-15 and epp-17: consistency between objects, and between the addresses of the service. Also the rows about
//! statuses, which three cases share.

use crate::{
    csv_test_data::TestDataTable,
    detect_tld_settings::servers,
    harness::{Harness, TestRegistrar, expect_values},
    input_parameters::RstHostModel,
    report::{Failure, TestResult},
};
use epp_client::command_xml::{elements, object};
use std::collections::BTreeSet;

/// Statuses that the server sets itself.
const COMPUTED: [&str; 3] = ["ok", "linked", "inactive"];

/// Runs the rows that add and remove statuses. Checks after each that `<info>` returns exactly the statuses that are
/// set.
pub fn statuses(
    harness: &mut Harness<'_>,
    test_table: &TestDataTable,
    client: TestRegistrar,
    kind: &str,
    name: &str,
    error: &str,
) {
    let key = elements(if kind == "contact" { "id" } else { "name" }, [name]);
    let mut set: BTreeSet<String> = BTreeSet::new();

    harness.rows(
        test_table,
        &[],
        |_| None,
        |harness, cells| {
            let action = cells.get("action");
            let status = cells.get("status");
            let content = format!("{key}<{action}><status s=\"{status}\"/></{action}>");
            if harness.run_row_command(client, cells, &object("update", kind, &content))?.is_some() {
                if action == "add" {
                    set.insert(status.to_owned())
                } else {
                    set.remove(status)
                };
            }

            let info = harness.info(client, kind, name)?.root;
            let mut found = info.attributes("status", "s");
            found.retain(|status| !COMPUTED.contains(status));
            found.sort_unstable();
            expect_values(error, "statuses", &found, &set.iter().map(String::as_str).collect::<Vec<_>>())
        },
    );
}

pub fn integrity(harness: &mut Harness<'_>) -> TestResult {
    let client = harness.thick().unwrap_or(TestRegistrar::One);
    let contact = harness.settings().contacts[client as usize].clone();
    let hosts = harness.settings().hosts;
    let name = harness.name();
    let mut domain = harness.domain(client, &name);
    let host = format!("ns1.epp-15.rst.{}.icann", harness.rng.letters(18).to_ascii_lowercase());
    if hosts == RstHostModel::Objects {
        harness.host(client, &host)?;
        domain.servers = format!("<ns>{}</ns>", servers(hosts, &[(&host, Vec::new())]));
    }
    harness.accepted(client, "EPP_UNEXPECTED_COMMAND_FAILURE", &domain.create())?;

    match contact {
        None => harness.skip("delete of a linked contact", "this registry has no contacts"),
        Some(contact) => {
            harness.row("delete of a linked contact", |harness| {
                let error = "EPP_INTEGRITY_SERVER_ACCEPTS_DELETE_FOR_LINKED_CONTACT_OBJECT";
                harness.refused(client, error, &object("delete", "contact", &elements("id", [&*contact])))
            });
        }
    }

    if hosts == RstHostModel::Attributes {
        harness.skip("delete of a linked host", "this registry has no host objects");
        return Ok(());
    }
    harness.row("delete of a linked host", |harness| {
        let error = "EPP_INTEGRITY_SERVER_ACCEPTS_DELETE_FOR_LINKED_HOST_OBJECT";
        harness.refused(client, error, &object("delete", "host", &elements("name", [&*host])))
    });
    Ok(())
}

pub fn consistency(harness: &mut Harness<'_>) -> TestResult {
    if harness.addresses() < 2 {
        harness.skip("the same info at every address", "the service has one address");
        return Ok(());
    }

    let name = harness.register(TestRegistrar::One)?;
    let info = object("info", "domain", &elements("name", [&*name]));
    let mut first = None;

    for at in 0..harness.addresses() {
        harness.row(&format!("info at address {}", at + 1), |harness| {
            let response = harness.send_to(TestRegistrar::One, at, &info)?;
            let data = response.root.first("infData").cloned();
            let expected = first.get_or_insert_with(|| data.clone());
            let error = "EPP_SERVICE_PORT_NOT_CONSISTENT";
            if data.is_none() {
                return Err(Failure::new(
                    error,
                    "1000 with <infData>",
                    format!("{} {}", response.code, response.message),
                ));
            }
            if data != *expected {
                return Err(Failure::new(error, "the <infData> of the first address", "another one"));
            }
            Ok(())
        });
    }
    Ok(())
}
