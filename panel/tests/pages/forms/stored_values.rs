//! A contact with values that an earlier version accepted stays as it is, can be edited, and stops no deposit.

use crate::harness::{Harness, REPOSITORY, confirm, contact_data, domain, empty_authinfo};
use operations::{
    doctor::{DoctorFinding, FindingStatus},
    migration::{DepositScope, DepositServices},
};
use registry::{
    Command, DomainName,
    contact::{self, ContactCreate, ContactData, Phone, PreparedContact},
    repository,
};
use std::{fs, path::Path, process, time::Duration};

fn add_old_contact(harness: &Harness) -> ContactData {
    let mut data = contact_data("old");
    data.postal[0].postal_code = Some("75381 Paris Cedex 08".into());
    data.postal[0].org = Some("o".repeat(300));
    data.postal[0].street = ["a", "b", "c", "d"].map(Into::into).into();
    data.fax = Some(Phone { number: "+999.12345678901234".into(), extension: None });
    let sealed = PreparedContact::new(
        &harness.keys,
        &repository::load(&harness.view()).unwrap(),
        "old",
        [4; 12],
        &data,
    );
    let create = ContactCreate {
        sponsor: Some("alpha".into()),
        ..ContactCreate::new("old".into(), sealed.unwrap(), empty_authinfo())
    };
    harness.operate(Command::ContactCreate(Box::new(create)));
    data
}

async fn finding(harness: &Harness, is_requested: bool) -> DoctorFinding {
    let report = operations::doctor::run_doctor(&harness.services, is_requested).await.unwrap();
    report.findings.into_iter().find(|finding| finding.id == "values").unwrap()
}

#[tokio::test(start_paused = true)]
#[ignore = "slow: run with tests/run --all"]
async fn doctor_names_the_list_until_the_values_are_gone() {
    let harness = Harness::new();
    assert_eq!(finding(&harness, false).await.status, FindingStatus::Ok);
    add_old_contact(&harness);
    tokio::time::advance(Duration::from_hours(25)).await;
    assert!(finding(&harness, false).await.step.unwrap().contains("namingo-admin invalid-values"));

    confirm(&harness, "alpha-owner", &harness.post("alpha-owner", "/contacts/old/delete", &[]).await).await;
    assert_eq!(finding(&harness, false).await.status, FindingStatus::Warning, "the job scans only daily");
    assert_eq!(finding(&harness, true).await.status, FindingStatus::Ok);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn stored_values_beyond_the_limits_are_kept_listed_and_deposited() {
    let harness = Harness::new();
    let mut data = add_old_contact(&harness);

    let refused =
        harness.post("alpha-owner", "/contacts/old/update", &[("postal_code", "75381 Paris Cedex 09")]).await;
    assert!(refused.status == 422 && refused.text.contains("at most 16 characters"), "{}", refused.text);
    confirm(
        &harness,
        "alpha-owner",
        &harness.post("alpha-owner", "/contacts/old/update", &[("city", "Paris")]).await,
    )
    .await;
    data.postal[0].city = "Paris".into();
    let (_, stored) = harness.contact("old");
    assert_eq!(contact::open(&harness.keys, REPOSITORY, "old", &stored.sealed).unwrap(), data);

    let list = operations::integrity::invalid_values(&harness.view(), &harness.keys, REPOSITORY).unwrap();
    assert!(list.total == 4 && list.values.iter().all(|value| value.name == "old"), "{list:?}");

    // A deposit has only the contacts that its TLD uses.
    harness.operate(domain("old.test", "alpha", Some("old".into())));
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("deposit-{}.xml", process::id()));
    let tld = DomainName::parse("test").unwrap();
    let header = operations::migration::deposit_header(
        &harness.view(),
        &tld,
        "1".into(),
        0,
        DepositScope::Full,
        &DepositServices::default(),
    )
    .unwrap();
    operations::migration::write_deposit(
        &harness.view(),
        &header,
        DepositScope::Full,
        &harness.keys,
        REPOSITORY,
        Box::new(fs::File::create(&path).unwrap()),
    )
    .unwrap();
    let deposit = fs::read_to_string(&path).unwrap();
    assert!(
        deposit.contains(">75381 Paris Cede<") && deposit.contains(">c, d<") && !deposit.contains("+999"),
        "{deposit}"
    );
    if let Some(schema) = test_support::escrow_schema() {
        let checked = process::Command::new("xmllint")
            .args(["--noout", "--nonet", "--schema"])
            .arg(schema)
            .arg(&path)
            .output()
            .unwrap();
        assert!(checked.status.success(), "{}", String::from_utf8_lossy(&checked.stderr));
    }
    fs::remove_file(path).unwrap();
}
