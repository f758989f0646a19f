//! epp-18 to epp-21: renews, transfers and deletes domains.

use crate::{
    cases::{contacts::expect_deleted, domain_create::is_later},
    detect_tld_settings::SECURE_AUTHINFO,
    harness::{Expected, Harness, TestRegistrar, expect_values},
    input_parameters::RstHostModel,
    report::{Failure, TestResult},
};
use epp_client::{
    XmlElement,
    command_xml::{elements, object, transfer as op},
};
use std::{
    thread::sleep,
    time::{Duration, Instant},
};

/// How long a server may take to show a transfer, and the interval between queries.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_secs(2);

pub fn renew(harness: &mut Harness<'_>) -> TestResult {
    let domain = harness.register(TestRegistrar::One)?;
    let before = harness.info(TestRegistrar::One, "domain", &domain)?.root;
    let expiry = before.text("exDate").unwrap_or_default().to_owned();
    let day = expiry.get(..10).unwrap_or_default().to_owned();
    let renew = |day: &str, unit: &str, period: &str| {
        let content = format!("<curExpDate>{day}</curExpDate><period unit=\"{unit}\">{period}</period>");
        object("renew", "domain", &(elements("name", [&*domain]) + &content))
    };

    let invalid = "EPP_RENEW_SERVER_ACCEPTS_INVALID_PERIOD";
    let refused = [
        (
            "a wrong expiry date",
            "EPP_RENEW_SERVER_ACCEPTS_INVALID_CURRENT_EXPIRY_DATE",
            renew("2001-01-01", "y", "1"),
        ),
        ("more than ten years ahead", invalid, renew(&day, "y", "10")),
        ("no year", invalid, renew(&day, "y", "0")),
        ("an invalid unit", invalid, renew(&day, "x", "1")),
    ];
    for (what, error, frame) in refused {
        harness.row(what, |harness| harness.refused(TestRegistrar::One, error, &frame));
    }

    harness.row("two years", |harness| {
        harness.accepted(TestRegistrar::One, "EPP_UNEXPECTED_COMMAND_FAILURE", &renew(&day, "y", "2"))?;
        let info = harness.info(TestRegistrar::One, "domain", &domain)?.root;
        let found = info.text("exDate").unwrap_or_default();
        if !is_later(&expiry, found, 2) {
            let expected = format!("exDate: 2 years after {expiry}");
            return Err(Failure::new("EPP_RENEW_INFO_RESPONSE_UNEXPECTED_EXPIRY_DATE", expected, found));
        }
        has(&info, "rgpStatus", "renewPeriod", "EPP_RENEW_INFO_RESPONSE_MISSING_OR_INVALID_RGP_STATUS")
    });
    Ok(())
}

fn has(info: &XmlElement, element: &str, status: &str, error: &str) -> TestResult {
    let found = info.attributes(element, "s");
    if found.contains(&status) { Ok(()) } else { expect_values(error, element, &found, &[status]) }
}

pub fn transfer(harness: &mut Harness<'_>) -> TestResult {
    request_transfer(harness, "approve")
}

pub fn reject(harness: &mut Harness<'_>) -> TestResult {
    request_transfer(harness, "reject")
}

/// The second registrar requests a transfer of the first one's domain, and the first one answers with `answer`.
fn request_transfer(harness: &mut Harness<'_>, decision: &str) -> TestResult {
    let losing = TestRegistrar::One;
    let gaining = TestRegistrar::Two;
    let domain = harness.register(losing)?;
    let name = elements("name", [&*domain]);
    let before = harness.info(losing, "domain", &domain)?.root;
    let expiry = before.text("exDate").unwrap_or_default().to_owned();

    let secret = harness.rng.letters(32);
    let authinfo = |pw: &str| format!("<authInfo>{}</authInfo>", elements("pw", [pw]));
    let set = |pw: &str| object("update", "domain", &format!("{name}<chg>{}</chg>", authinfo(pw)));
    if harness.offers(SECURE_AUTHINFO) {
        harness.row("a weak authInfo", |harness| {
            harness.refused(losing, "EPP_TRANSFER_SERVER_ACCEPTS_INSECURE_AUTHINFO", &set("2fooBAR"))
        });
    } else {
        harness.skip("a weak authInfo", "the greeting does not announce RFC 9154");
    }
    harness.row("a strong authInfo", |harness| {
        harness.accepted(losing, "EPP_TRANSFER_SERVER_REJECTS_SECURE_AUTHINFO", &set(&secret)).map(drop)
    });

    let request = |years: u8, pw: &str| {
        op("request", "domain", &format!("{name}<period unit=\"y\">{years}</period>{}", authinfo(pw)))
    };
    harness.row("a request with a wrong authInfo", |harness| {
        let wrong = harness.rng.letters(32);
        harness.refused(gaining, "EPP_TRANSFER_SERVER_ACCEPTS_INCORRECT_AUTHINFO", &request(1, &wrong))
    });
    harness.row("a request past ten years", |harness| {
        harness.refused(gaining, "EPP_TRANSFER_SERVER_ACCEPTS_INVALID_PERIOD", &request(10, &secret))
    });

    // This follows the wrong requests, because a pending transfer would get them refused for another reason.
    harness.row("a correct request", |harness| {
        harness.accepted(gaining, "EPP_DOMAIN_TRANSFER_REQUEST_FAILED", &request(1, &secret))?;
        eventually(|| {
            let info = harness.info(losing, "domain", &domain)?.root;
            has(
                &info,
                "status",
                "pendingTransfer",
                "EPP_TRANSFER_INFO_RESPONSE_MISSING_OR_INVALID_STATUS_CODE",
            )
        })
    });

    harness.row(decision, |harness| {
        harness.accepted(losing, "EPP_UNEXPECTED_COMMAND_FAILURE", &op(decision, "domain", &name))?;
        if decision == "approve" {
            return eventually(|| is_transferred(harness, gaining, &domain, &expiry));
        }

        let info = harness.info(losing, "domain", &domain)?.root;
        let error = "EPP_TRANSFER_SERVER_PROCESSED_REJECTED_TRANSFER";
        expect_values(error, "clID", &info.texts("clID"), &[harness.clid(losing)])?;
        let mut statuses = info.attributes("status", "s");
        statuses.retain(|status| *status == "pendingTransfer");
        expect_values("EPP_TRANSFER_INFO_RESPONSE_MISSING_OR_INVALID_STATUS_CODE", "status", &statuses, &[])
    });

    if decision == "approve" && harness.offers(SECURE_AUTHINFO) {
        harness.row("the old authInfo no longer works", |harness| {
            let info = object("info", "domain", &(name.clone() + &authinfo(&secret)));
            let error = "EPP_TRANSFER_INFO_RESPONSE_AUTHINFO_NOT_RESET";
            harness.refused(losing, error, &info)
        });
    }
    Ok(())
}

fn is_transferred(
    harness: &mut Harness<'_>,
    gaining: TestRegistrar,
    domain: &str,
    expiry: &str,
) -> TestResult {
    let info = harness.info(gaining, "domain", domain)?.root;
    expect_values("EPP_TRANSFER_NOT_PROCESSED", "clID", &info.texts("clID"), &[harness.clid(gaining)])?;
    let found = info.text("exDate").unwrap_or_default();
    if !is_later(expiry, found, 1) {
        let expected = format!("exDate: 1 year after {expiry}");
        return Err(Failure::new("EPP_TRANSFER_INFO_RESPONSE_UNEXPECTED_EXPIRY_DATE", expected, found));
    }
    has(&info, "rgpStatus", "transferPeriod", "EPP_TRANSFER_INFO_RESPONSE_MISSING_OR_INVALID_RGP_STATUS")
}

/// Repeats a check until it passes, for at most as long as ICANN allows.
fn eventually(mut check: impl FnMut() -> TestResult) -> TestResult {
    let began = Instant::now();
    loop {
        match check() {
            Err(_) if began.elapsed() < TRANSFER_TIMEOUT => sleep(POLL_INTERVAL),
            result => return result,
        }
    }
}

pub fn delete(harness: &mut Harness<'_>) -> TestResult {
    let domain = harness.register(TestRegistrar::One)?;
    let name = elements("name", [&*domain]);

    let below = format!("ns1.{domain}");
    let has_hosts = harness.settings().hosts == RstHostModel::Objects;
    if has_hosts {
        let create = elements("name", [&*below]) + "<addr ip=\"v4\">208.77.190.202</addr>";
        harness.accepted(
            TestRegistrar::One,
            "EPP_UNEXPECTED_COMMAND_FAILURE",
            &object("create", "host", &create),
        )?;

        // The host goes first, because a subordinate host blocks the delete (RFC 5731 section 3.2.2).
        let remove = object("delete", "host", &elements("name", [&*below]));
        harness.row("the host below it", |harness| {
            harness.accepted(TestRegistrar::One, "EPP_HOST_DELETE_RESPONSE_NOT_1000_OR_1001", &remove)?;
            let info = object("info", "host", &elements("name", [&*below]));
            let error = "EPP_HOST_DELETE_INFO_RESPONSE_OBJECT_STILL_EXISTS";
            harness.expect(TestRegistrar::One, Expected::Codes(&[2303]), error, &info).map(drop)
        });
    }

    harness.row("delete, then info", |harness| {
        let delete = object("delete", "domain", &name);
        let deleted = harness.accepted(TestRegistrar::One, "EPP_UNEXPECTED_COMMAND_FAILURE", &delete)?;
        if deleted.code != 1001 {
            let error = "EPP_DOMAIN_DELETE_INFO_RESPONSE_OBJECT_STILL_EXISTS";
            return expect_deleted(
                harness,
                TestRegistrar::One,
                deleted.code,
                error,
                &object("info", "domain", &name),
            );
        }

        let response = harness.send(TestRegistrar::One, &object("info", "domain", &name))?;

        // The pending delete may have completed already.
        if response.code == 2303 {
            return Ok(());
        }
        has(
            &response.root,
            "status",
            "pendingDelete",
            "EPP_DOMAIN_DELETE_INFO_RESPONSE_OBJECT_NOT_PENDING_DELETE",
        )
    });
    Ok(())
}
