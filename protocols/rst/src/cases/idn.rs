//! idn-01 and idn-02: the labels that each IDN table allows, their variants, and TLDs without ASCII names.
//!
//! The labels are fixed, so each is deleted again. A second run needs a TLD in which that frees the name.

use crate::{
    detect_tld_settings::{TestDomain, contacts},
    harness::{Harness, TestRegistrar},
    idn_labels::AllocatableLabel,
    report::TestResult,
};
use epp_client::command_xml::{elements, escape, object};

const IDN: &str = "urn:ietf:params:xml:ns:idn-1.0";
/// What the operator's extension has in place of the tag.
const PLACEHOLDER: &str = "<!-- tag -->";

pub fn labels(harness: &mut Harness<'_>) -> TestResult {
    let inputs = harness.inputs;
    if inputs.idn.tables.is_empty() {
        harness.skip("labels", "no IDN table was declared");
    }
    for table in &inputs.idn.tables {
        let tag = table.tag.as_str();
        for label in &table.unallocatable {
            harness.row(&format!("{tag}: {label} is refused"), |harness| {
                let create = create(harness, TestRegistrar::One, tag, label);
                harness.refused(TestRegistrar::One, "IDN_SERVER_ACCEPTS_INVALID_LABEL", &create)
            });
        }
        for allocatable in &table.allocatable {
            if is_for_sale(harness, &allocatable.label) {
                with_variants(harness, tag, allocatable)?;
            }
        }
    }
    Ok(())
}

fn is_for_sale(harness: &Harness<'_>, label: &str) -> bool {
    label.starts_with("xn--") || !harness.is_idn_only()
}

fn with_variants(harness: &mut Harness<'_>, tag: &str, allocatable: &AllocatableLabel) -> TestResult {
    let label = &allocatable.label;
    let is_registered = harness.row(&format!("{tag}: {label} is accepted"), |harness| {
        let create = create(harness, TestRegistrar::One, tag, label);
        harness.accepted(TestRegistrar::One, "IDN_SERVER_REJECTS_VALID_LABEL", &create).map(drop)
    });
    if !is_registered {
        return Ok(());
    }

    for (variant, is_allocatable) in &allocatable.variants {
        if *is_allocatable && harness.inputs.idn.allocates_variants && is_for_sale(harness, variant) {
            harness.row(&format!("{tag}: {variant} is only for the owner of {label}"), |harness| {
                only_for_owner(harness, tag, variant)
            });
            continue;
        }
        harness.row(&format!("{tag}: {variant} is blocked by {label}"), |harness| {
            [TestRegistrar::Two, TestRegistrar::One].into_iter().try_for_each(|client| {
                let create = create(harness, client, tag, variant);
                harness.refused(client, "IDN_VARIANT_LABEL_NOT_BLOCKED", &create)
            })
        });
    }

    delete(harness, label)
}

fn only_for_owner(harness: &mut Harness<'_>, tag: &str, variant: &str) -> TestResult {
    let one = TestRegistrar::One;
    let two = TestRegistrar::Two;
    let by_other = create(harness, two, tag, variant);
    harness.refused(two, "IDN_VARIANT_SERVER_ACCEPTS_VARIANT_CREATE_FROM_INCORRECT_REGISTRAR", &by_other)?;
    let mut error = "IDN_VARIANT_SERVER_REJECTS_VARIANT_CREATE_FROM_SAME_REGISTRAR";
    if let Some(own) = harness.settings().contacts[0].clone() {
        let stranger = harness.contact(one)?;
        let contacts = contacts(&stranger, &harness.settings().contact_types, &own);
        let create =
            TestDomain { contacts, ..domain(harness, one, variant) }.create() + &extension(harness, tag);
        harness.refused(
            one,
            "IDN_VARIANT_SERVER_ACCEPTS_VARIANT_CREATE_WITH_INCORRECT_REGISTRANT",
            &create,
        )?;
        error = "IDN_VARIANT_SERVER_REJECTS_VARIANT_CREATE_WITH_SAME_REGISTRANT";
    }
    let by_owner = create(harness, one, tag, variant);
    harness.accepted(one, error, &by_owner)?;
    delete(harness, variant)
}

pub fn ascii(harness: &mut Harness<'_>) -> TestResult {
    let what = "an ASCII name is refused";
    if !harness.is_idn_only() {
        harness.skip(what, "the TLD was not declared IDN-only");
        return Ok(());
    }
    harness.row(what, |harness| {
        let name = harness.name();
        let create = harness.domain(TestRegistrar::One, &name).create();
        harness.refused(TestRegistrar::One, "IDN_IDNONLY_TLD_ACCEPTS_ASCII_DOMAIN", &create)
    });
    Ok(())
}

fn domain(harness: &mut Harness<'_>, client: TestRegistrar, label: &str) -> TestDomain {
    let name = format!("{label}.{}", harness.tld.name);
    harness.domain(client, &name)
}

fn create(harness: &mut Harness<'_>, client: TestRegistrar, tag: &str, label: &str) -> String {
    domain(harness, client, label).create() + &extension(harness, tag)
}

fn delete(harness: &mut Harness<'_>, label: &str) -> TestResult {
    let name = format!("{label}.{}", harness.tld.name);
    harness.send(TestRegistrar::One, &object("delete", "domain", &elements("name", [&*name]))).map(drop)
}

/// The `<extension>` that names a table: the operator's, or idn-1.0 if the server offers it.
pub fn extension(harness: &Harness<'_>, tag: &str) -> String {
    match &harness.inputs.idn.extension {
        Some(template) => template.replace(PLACEHOLDER, &escape(tag)),
        None if harness.offers(IDN) => {
            format!("<extension><data xmlns=\"{IDN}\">{}</data></extension>", elements("table", [tag]))
        }
        None => String::new(),
    }
}
