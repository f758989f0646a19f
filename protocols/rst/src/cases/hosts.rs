//! epp-11 to epp-13 and epp-24: creates, updates and deletes host objects, and checks that other registrars have no
//! access.

use crate::{
    cases::{consistency::statuses, contacts::expect_deleted},
    csv_test_data::TestDataTable,
    harness::{Expected, Harness, TestRegistrar, expect_values},
    input_parameters::RstHostModel,
    report::{Failure, TestResult},
};
use epp_client::command_xml::{elements, object};
use std::net::IpAddr;

const PROPERTIES: &str = "EPP_HOST_CREATE_INFO_RESPONSE_MISSING_OBJECT_PROPERTIES";

impl Harness<'_> {
    /// Whether the registry has host objects. If not, the case is skipped.
    pub fn host_case(&mut self) -> bool {
        let has_objects = self.settings().hosts == RstHostModel::Objects;
        if !has_objects {
            self.skip("all", "this registry has no host objects");
        }
        has_objects
    }

    /// Registers the parent domain of a host, unless it exists.
    pub fn parent(&mut self, client: TestRegistrar, host: &str) -> TestResult {
        let zone = format!(".{}", self.tld.name);
        let label = host.strip_suffix(&zone).and_then(|rest| rest.rsplit('.').next());
        let Some(label) = label else { return Ok(()) };
        let create = self.domain(client, &format!("{label}{zone}")).create();
        let codes = Expected::Codes(&[1000, 1001, 2302]);
        self.send(client, &create).and_then(|response| {
            let received = format!("{} {}", response.code, response.message);
            let is_there = codes.accepts(response.code);
            if is_there {
                Ok(())
            } else {
                Err(Failure::new("EPP_UNEXPECTED_COMMAND_FAILURE", codes.to_string(), received))
            }
        })
    }

    /// Creates a new domain and a host with an address below it.
    pub fn internal_host(&mut self, client: TestRegistrar) -> Result<String, Failure> {
        let name = format!("ns1.{}", self.register(client)?);
        let content = elements("name", [&*name]) + &address("v4", "208.77.190.201");
        self.accepted(client, "EPP_UNEXPECTED_COMMAND_FAILURE", &object("create", "host", &content))?;
        Ok(name)
    }
}

/// Writes `<host:addr>`, or nothing if the row has no address.
pub fn address(version: &str, text: &str) -> String {
    if version.is_empty() { String::new() } else { format!("<addr ip=\"{version}\">{text}</addr>") }
}

fn parsed(addresses: &[&str]) -> Vec<Option<IpAddr>> {
    let mut all: Vec<_> = addresses.iter().map(|text| text.parse().ok()).collect();
    all.sort();
    all
}

pub fn create(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }

    let zone = harness.tld.name.clone();
    let test_table = TestDataTable::parse(include_str!("../../data/epp-11-data.csv"));
    harness.rows(
        &test_table,
        &[("$TLD", &zone)],
        |_| None,
        |harness, cells| {
            let name = cells.get("name");
            let version = cells.get("ip");
            if cells.get("createParentFirst") == "true" {
                harness.parent(TestRegistrar::One, name)?;
            }
            let create = elements("name", [name]) + &address(version, cells.get("addr"));
            if harness
                .run_row_command(TestRegistrar::One, cells, &object("create", "host", &create))?
                .is_none()
            {
                return Ok(());
            }

            let info = harness.info(TestRegistrar::One, "host", name)?.root;
            expect_values(
                PROPERTIES,
                "name",
                &[&info.text("name").unwrap_or_default().to_lowercase()],
                &[&name.to_lowercase()],
            )?;
            let sent: Vec<&str> =
                Some(cells.get("addr")).filter(|text| !text.is_empty()).into_iter().collect();

            // Parsed addresses are compared, because an IPv6 address has several spellings.
            if parsed(&info.texts("addr")) != parsed(&sent) {
                expect_values(PROPERTIES, "addresses", &info.texts("addr"), &sent)?;
            }
            expect_values(PROPERTIES, "clID", &info.texts("clID"), &[harness.clid(TestRegistrar::One)])
        },
    );
    Ok(())
}

pub fn access(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }
    let name = format!("ns1.epp-12.rst.{}.icann", harness.rng.letters(18));
    harness.host(TestRegistrar::One, &name)?;
    harness.row("update by the other registrar", |harness| {
        let content = elements("name", [&*name]) + "<add><status s=\"clientUpdateProhibited\"/></add>";
        let update = object("update", "host", &content);
        harness
            .expect(TestRegistrar::Two, Expected::Codes(&[2201]), "EPP_HOST_UPDATE_AUTHZ_ERROR", &update)
            .map(drop)
    });
    Ok(())
}

pub fn update(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }

    let host = harness.internal_host(TestRegistrar::One)?;
    let error = "EPP_HOST_UPDATE_INFO_RESPONSE_MISSING_OBJECT_PROPERTIES";
    let test_table = TestDataTable::parse(include_str!("../../data/epp-13-status-data.csv"));
    statuses(harness, &test_table, TestRegistrar::One, "host", &host, error);

    let test_table = TestDataTable::parse(include_str!("../../data/epp-13-addr-data.csv"));
    harness.rows(
        &test_table,
        &[],
        |_| None,
        |harness, cells| {
            let action = cells.get("action");
            let sent = cells.get("addr");
            let change = address(cells.get("ip"), sent);
            let content = format!("{}<{action}>{change}</{action}>", elements("name", [&*host]));
            if harness
                .run_row_command(TestRegistrar::One, cells, &object("update", "host", &content))?
                .is_some()
            {
                let info = harness.info(TestRegistrar::One, "host", &host)?.root;
                let found = info.texts("addr");
                if !parsed(&found).contains(&sent.parse().ok()) {
                    expect_values(error, "addresses", &found, &[sent])?;
                }
            }
            Ok(())
        },
    );
    Ok(())
}

pub fn delete(harness: &mut Harness<'_>) -> TestResult {
    if !harness.host_case() {
        return Ok(());
    }
    let host = elements("name", [&*harness.internal_host(TestRegistrar::One)?]);
    harness.row("delete, then info", |harness| {
        let delete = object("delete", "host", &host);
        let deleted =
            harness.accepted(TestRegistrar::One, "EPP_HOST_DELETE_RESPONSE_NOT_1000_OR_1001", &delete)?;
        let error = "EPP_HOST_DELETE_INFO_RESPONSE_OBJECT_STILL_EXISTS";
        expect_deleted(harness, TestRegistrar::One, deleted.code, error, &object("info", "host", &host))
    });
    Ok(())
}
