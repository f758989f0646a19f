//! epp-04, epp-05 and epp-06: `<check>` with malformed, registered and free names and identifiers.

use crate::{
    harness::{Harness, TestRegistrar},
    input_parameters::RstHostModel,
    report::{Failure, TestResult},
};
use epp_client::command_xml::{elements, object};

/// Result codes that are allowed for malformed names instead of `avail="0"`.
const SYNTAX: [u16; 3] = [2001, 2004, 2005];

/// A kind of object, its key element, and ICANN's errors for wrong responses about malformed, registered and free ones.
struct CheckedObject {
    object: &'static str,
    key: &'static str,
    errors: [&'static str; 3],
}

const DOMAIN: CheckedObject = CheckedObject {
    object: "domain",
    key: "name",
    errors: [
        "EPP_DOMAIN_CHECK_INVALID_DOMAIN_INCORRECT_AVAIL",
        "EPP_DOMAIN_CHECK_REGISTERED_DOMAIN_INCORRECT_AVAIL",
        "EPP_DOMAIN_CHECK_VALID_DOMAIN_INCORRECT_AVAIL",
    ],
};
const HOST: CheckedObject = CheckedObject {
    object: "host",
    key: "name",
    errors: [
        "EPP_HOST_CHECK_INVALID_HOST_INCORRECT_AVAIL",
        "EPP_HOST_CHECK_REGISTERED_HOST_INCORRECT_AVAIL",
        "EPP_HOST_CHECK_VALID_HOST_INCORRECT_AVAIL",
    ],
};
const CONTACT: CheckedObject = CheckedObject {
    object: "contact",
    key: "id",
    errors: [
        "EPP_CONTACT_CHECK_INVALID_CONTACT_ID_INCORRECT_AVAIL",
        "EPP_CONTACT_CHECK_REGISTERED_CONTACT_ID_INCORRECT_AVAIL",
        "EPP_CONTACT_CHECK_VALID_CONTACT_ID_INCORRECT_AVAIL",
    ],
};

/// Checks each name with its own command, because one malformed name may cause the whole command to be refused.
fn check(
    harness: &mut Harness<'_>,
    kind: &CheckedObject,
    malformed: &[String],
    registered: &[String],
    free: &[String],
) {
    let all = [("malformed", malformed), ("registered", registered), ("free", free)];
    for ((what, names), error) in all.into_iter().zip(kind.errors) {
        for name in names {
            let short: String = name.chars().take(40).collect();
            harness.row(&format!("{what} \"{short}\""), |harness| {
                let check = object("check", kind.object, &elements(kind.key, [name.as_str()]));
                let response = harness.send(TestRegistrar::One, &check)?;
                if what == "malformed" && SYNTAX.contains(&response.code) {
                    return Ok(());
                }

                let expected = if what == "free" { ["1", "true"] } else { ["0", "false"] };
                let found = response.root.attributes(kind.key, "avail");
                if response.is_success() && found.len() == 1 && expected.contains(&found[0]) {
                    return Ok(());
                }

                let received = format!("{} {}, avail {found:?}", response.code, response.message);
                Err(Failure::new(error, format!("avail={}", expected[0]), received))
            });
        }
    }
}

/// Returns names whose first label is not valid.
fn malformed(rest: &str) -> Vec<String> {
    let labels = ["-rst", "rst-", "r_st", "r st", "!", "", "rst..rst"].map(str::to_owned);
    let long = "r".repeat(64);
    labels.into_iter().chain([long]).map(|label| format!("{label}.{rest}")).collect()
}

pub fn domains(harness: &mut Harness<'_>) -> TestResult {
    let zone = harness.tld.name.clone();
    let mut registered = harness.reserved()?;
    registered.extend(registered.first().map(|name| name.to_uppercase()));
    let mut bad = malformed(&zone);
    bad.extend([format!("xx--rst.{zone}"), format!("xn--{}.{zone}", "0".repeat(59)), String::new()]);
    let free = [harness.name(), format!("Rst-{}.{zone}", harness.rng.letters(18))];
    check(harness, &DOMAIN, &bad, &registered, &free);
    Ok(())
}

pub fn hosts(harness: &mut Harness<'_>) -> TestResult {
    if harness.settings().hosts == RstHostModel::Attributes {
        harness.skip("all", "this registry has no host objects");
        return Ok(());
    }
    let mut registered = harness.inputs.registered_hosts.clone();
    if registered.is_empty() {
        let name = format!("ns1.epp-05.rst.{}.icann", harness.rng.letters(18).to_ascii_lowercase());
        harness.host(TestRegistrar::Two, &name)?;
        registered.push(name);
    }
    let free = [format!("ns2.epp-05.rst.{}.icann", harness.rng.letters(18))];
    check(harness, &HOST, &malformed("epp-05.rst.icann"), &registered, &free);
    Ok(())
}

pub fn contacts(harness: &mut Harness<'_>) -> TestResult {
    let Some(client) = harness.thick() else {
        harness.skip("all", "this registry has no contacts");
        return Ok(());
    };
    let mut registered = harness.inputs.registered_contacts.clone();
    if registered.is_empty() {
        registered = vec![harness.contact(client)?];
    }
    let bad = ["", "r", "rs", "a2345678901234567"].map(str::to_owned);
    let free = [harness.rng.letters(12)];
    check(harness, &CONTACT, &bad, &registered, &free);
    Ok(())
}
