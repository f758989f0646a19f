//! epp-16: updates a domain's statuses, name servers, DNSSEC data and registrant.

use crate::{
    cases::{
        consistency::statuses,
        domain_create::{dnssec, expect_dnssec, other_interface},
    },
    csv_test_data::{Cells, TestDataTable},
    detect_tld_settings::{NAME_SERVERS, NameServer, secdns, servers},
    harness::{Expected, Harness, TestRegistrar, expect_values},
    input_parameters::RstHostModel,
    report::TestResult,
};
use epp_client::command_xml::{elements, object};

pub fn update(harness: &mut Harness<'_>) -> TestResult {
    let client = harness.thick().unwrap_or(TestRegistrar::One);
    let domain = harness.register(client)?;
    let test_table = TestDataTable::parse(include_str!("../../data/epp-16-status-data.csv"));
    let error = "EPP_DOMAIN_UPDATE_INFO_RESPONSE_UNEXPECTED_STATUS_CODE";
    statuses(harness, &test_table, client, "domain", &domain, error);
    name_servers(harness, client, &domain);
    other_form(harness, client, &domain);
    data(harness, client, &domain);
    registrant(harness, client, &domain)?;
    harness.row("update by the other registrar", |harness| {
        let hold = change(&domain, "<add><status s=\"clientHold\"/></add>");
        harness
            .expect(client.other(), Expected::Codes(&[2201]), "EPP_UNEXPECTED_COMMAND_SUCCESS", &hold)
            .map(drop)
    });
    Ok(())
}

fn change(domain: &str, content: &str) -> String {
    object("update", "domain", &(elements("name", [domain]) + content))
}

fn name_servers(harness: &mut Harness<'_>, client: TestRegistrar, domain: &str) {
    let hosts = harness.settings().hosts;
    let (other, element, error) = match hosts {
        RstHostModel::Objects => {
            ("attributes", "hostObj", "EPP_DOMAIN_UPDATE_INFO_RESPONSE_MISSING_HOST_OBJECT")
        }
        RstHostModel::Attributes => {
            ("objects", "hostName", "EPP_DOMAIN_UPDATE_INFO_RESPONSE_MISSING_HOST_ATTRIBUTE")
        }
    };
    let skip = |cells: &Cells| {
        (cells.get("hostModel") == other).then(|| format!("this registry has no host {other}"))
    };

    let test_table = TestDataTable::parse(include_str!("../../data/epp-16-ns-data.csv"));

    // All rows change the same domain, so the expected set carries over from row to row.
    let mut set: Vec<String> = NAME_SERVERS.map(str::to_owned).into();
    harness.rows(&test_table, &[("$DOMAIN", domain)], skip, |harness, cells| {
        let action = cells.get("action");
        let host = cells.get("hostname");
        if cells.get("createIfNeeded") == "true" {
            harness.host(client, host)?;
        }
        let content = format!("<{action}><ns>{}</ns></{action}>", servers(hosts, &[server(cells)]));
        if harness.run_row_command(client, cells, &change(domain, &content))?.is_none() {
            return Ok(());
        }

        let host = host.to_ascii_lowercase();
        if action == "add" {
            set.push(host);
        } else {
            set.retain(|known| *known != host);
        }
        set.sort();

        let info = harness.info(client, "domain", domain)?.root;
        let mut found: Vec<String> = info.texts(element).into_iter().map(str::to_ascii_lowercase).collect();
        found.sort();
        expect_values(error, element, &[&found.join(", ")], &[&set.join(", ")])
    });
}

/// Returns the name server of a row. If the row has a type but no address, it is sent like that.
fn server(cells: &Cells) -> NameServer<'_> {
    let address = (cells.get("ipType"), cells.get("ip"));
    (cells.get("hostname"), Some(address).filter(|(version, _)| !version.is_empty()).into_iter().collect())
}

fn other_form(harness: &mut Harness<'_>, client: TestRegistrar, domain: &str) {
    let (other, error) = match harness.settings().hosts {
        RstHostModel::Objects => {
            (RstHostModel::Attributes, "EPP_DOMAIN_UPDATE_SERVER_INCORRECTLY_ACCEPTS_HOST_ATTRIBUTES")
        }
        RstHostModel::Attributes => {
            (RstHostModel::Objects, "EPP_DOMAIN_UPDATE_SERVER_INCORRECTLY_ACCEPTS_HOST_OBJECTS")
        }
    };
    harness.row("a name server in the other form", |harness| {
        let name = format!("ns1.{}.icann", harness.rng.letters(18));
        let content = format!("<add><ns>{}</ns></add>", servers(other, &[(&name, Vec::new())]));
        harness.refused(client, error, &change(domain, &content))
    });
}

fn data(harness: &mut Harness<'_>, client: TestRegistrar, domain: &str) {
    let interface = harness.settings().dnssec;
    let test_table = TestDataTable::parse(include_str!("../../data/epp-16-dnssec-data.csv"));
    harness.rows(
        &test_table,
        &[],
        |cells| other_interface(interface, cells),
        |harness, cells| {
            let action = cells.get("action");
            let content = format!("<{action}>{}</{action}>", dnssec(interface, cells));
            let update = change(domain, "") + &secdns("update", &content);
            if harness.run_row_command(client, cells, &update)?.is_none() {
                return Ok(());
            }

            let info = harness.info(client, "domain", domain)?.root;
            if action == "add" {
                return expect_dnssec(
                    "EPP_DOMAIN_UPDATE_INFO_RESPONSE_MISSING_DNSSEC_DATA",
                    interface,
                    &info,
                    cells,
                );
            }
            let left = info.texts("keyTag");
            expect_values("EPP_DOMAIN_UPDATE_INFO_RESPONSE_UNEXPECTED_DNSSEC_DATA", "keyTag", &left, &[])
        },
    );
}

fn registrant(harness: &mut Harness<'_>, client: TestRegistrar, domain: &str) -> TestResult {
    if harness.thick().is_none() {
        harness.skip("another registrant", "this registry has no contacts");
        return Ok(());
    }

    let new = harness.contact(client)?;
    let with = |id: &str| change(domain, &format!("<chg>{}</chg>", elements("registrant", [id])));
    harness.row("another registrant", |harness| {
        harness.accepted(client, "EPP_UNEXPECTED_COMMAND_FAILURE", &with(&new))?;
        let info = harness.info(client, "domain", domain)?.root;
        expect_values(
            "EPP_DOMAIN_UPDATE_INFO_RESPONSE_MISSING_REGISTRANT",
            "registrant",
            &info.texts("registrant"),
            &[&new],
        )
    });

    harness.row("a registrant that does not exist", |harness| {
        let unknown = harness.rng.letters(16);
        harness.refused(
            client,
            "EPP_DOMAIN_UPDATE_SERVER_ACCEPTS_NON_EXISTENT_CONTACT_OBJECT",
            &with(&unknown),
        )
    });
    Ok(())
}
