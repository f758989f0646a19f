//! epp-23 and epp-25 to epp-27: renames hosts, and creates them below domains of the other registrar.

use crate::{
    csv_test_data::TestDataTable,
    detect_tld_settings::{TestDomain, servers},
    harness::{Expected, Harness, TestRegistrar, expect_values},
    input_parameters::RstHostModel,
    report::TestResult,
};
use epp_client::command_xml::{elements, object};

fn to_name(from: &str, to: &str) -> String {
    let content = format!("{}<chg>{}</chg>", elements("name", [from]), elements("name", [to]));
    object("update", "host", &content)
}

pub fn rename(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }

    let zone = harness.tld.name.clone();
    let reserved = harness.reserved()?;
    let reserved = reserved.first().cloned().unwrap_or_default();
    let mut host = format!("ns0.epp-23.rst.{}.icann", harness.rng.letters(18));
    harness.host(TestRegistrar::One, &host)?;

    let test_table = TestDataTable::parse(include_str!("../../data/epp-23-data.csv"));
    harness.rows(
        &test_table,
        &[("$TLD", &zone), ("$RESERVEDNAME", &reserved)],
        |_| None,
        |harness, cells| {
            let new = cells.get("name");
            if cells.get("createParentFirst") == "true" {
                harness.parent(TestRegistrar::One, new)?;
            }
            if harness.run_row_command(TestRegistrar::One, cells, &to_name(&host, new))?.is_some() {
                // The next row must address the host by its new name.
                new.clone_into(&mut host);
                let info = object("info", "host", &elements("name", [new]));
                harness.accepted(TestRegistrar::One, "EPP_HOST_RENAME_OBJECT_NOT_RENAMED", &info)?;
            }
            Ok(())
        },
    );

    let used = format!("ns1.epp-23.rst.{}.icann", harness.rng.letters(18));
    harness.host(TestRegistrar::One, &used)?;
    let name = harness.name();
    let servers = format!("<ns>{}</ns>", servers(RstHostModel::Objects, &[(&used, Vec::new())]));
    let domain = TestDomain { servers, ..harness.domain(TestRegistrar::Two, &name) };
    harness.accepted(TestRegistrar::Two, "EPP_UNEXPECTED_COMMAND_FAILURE", &domain.create())?;

    harness.row("a host that another registrar's domain uses", |harness| {
        let new = format!("ns2.epp-23.rst.{}.icann", harness.rng.letters(18));
        let error = "EPP_HOST_RENAME_SERVER_INCORRECTLY_ACCEPTS_RENAME";

        // RFC 5732 section 3.2.5 prescribes this code for an external host that another client uses.
        harness.expect(TestRegistrar::One, Expected::Codes(&[2305]), error, &to_name(&used, &new)).map(drop)
    });
    Ok(())
}

/// The second registrar creates a host below a domain of the first one. Returns its name if the server accepted it.
fn create_subordinate(
    harness: &mut Harness<'_>,
    domain: &str,
    address: &str,
) -> Result<Option<String>, crate::report::Failure> {
    let name = format!("ns{}.{domain}", harness.rng.letters(6).to_ascii_lowercase());
    let create = object("create", "host", &(elements("name", [&*name]) + address));
    Ok(harness.send(TestRegistrar::Two, &create)?.is_success().then_some(name))
}

const ADDRESS: &str = "<addr ip=\"v4\">208.77.190.203</addr>";

pub fn subordinate_of_other_registrar(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }

    let domain = harness.register(TestRegistrar::One)?;
    harness.row("with an address", |harness| {
        let content = elements("name", [&*format!("ns1.{domain}")]) + ADDRESS;
        harness.refused(
            TestRegistrar::Two,
            "EPP_UNEXPECTED_HOST_CREATE_SUCCESS",
            &object("create", "host", &content),
        )
    });

    harness.row("without an address", |harness| {
        let Some(name) = create_subordinate(harness, &domain, "")? else { return Ok(()) };
        let info = harness.info(TestRegistrar::One, "host", &name)?.root;
        expect_values(
            "EPP_HOST_CREATE_INCORRECT_CLID",
            "clID",
            &info.texts("clID"),
            &[harness.clid(TestRegistrar::One)],
        )
    });
    Ok(())
}

pub fn wide_glue(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }
    if !harness.inputs.wide_glue {
        harness.skip("all", "this registry's glue policy is narrow");
        return Ok(());
    }
    let domain = harness.register(TestRegistrar::One)?;
    harness.row("a host with an address below another's domain", |harness| {
        let content = elements("name", [&*format!("ns1.{domain}")]) + ADDRESS;
        let error = "EPP_SERVER_ACCEPTS_INTERNAL_HOST_WITH_GLUE";
        harness.refused(TestRegistrar::Two, error, &object("create", "host", &content))
    });
    Ok(())
}

pub fn without_glue(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }
    let domain = harness.register(TestRegistrar::One)?;
    harness.row("delegation to a host without an address", |harness| {
        let Some(name) = create_subordinate(harness, &domain, "")? else { return Ok(()) };
        let servers = servers(RstHostModel::Objects, &[(&name, Vec::new())]);
        let content = format!("{}<add><ns>{servers}</ns></add>", elements("name", [&*domain]));
        let error = "EPP_SERVER_ALLOWS_DELEGATION_TO_GLUELESS_HOST";
        harness.refused(TestRegistrar::One, error, &object("update", "domain", &content))
    });
    Ok(())
}
