//! `Display` texts that rules copy into the journal, and so into the digest. If one changed, nodes of two releases
//! would reach different states. To reword one, keep the old text at the place that stores it.

use registry::{
    DisclosureId, DomainName, Refusal, RegistrarId, Timestamp, TldId,
    duties::{ApiEndpoint, DeliveryId, DeliveryKind, Endpoint, SftpEndpoint},
    engine::scheduler::TaskTarget,
    restriction::{Cause, StaffMeasure},
    types::{dnssec::DsError, pattern::Pattern, time::Month},
    zone::{RecordError, ZoneCheckFailure},
};
use std::fmt::Display;

fn assert_texts(cases: &[(impl Display, &str)]) {
    for (value, stored) in cases {
        assert_eq!(value.to_string(), *stored);
    }
}

fn name() -> DomainName {
    DomainName::parse("a.test").unwrap()
}

#[test]
fn record_errors_keep_their_text() {
    let short_digest = DsError::DigestLength { digest: [0; 2].into(), expected: 32 };
    assert_texts(&[
        (
            RecordError::Form,
            "write it as NAME [TTL] [IN] TYPE DATA, with at most 4096 printable ASCII characters",
        ),
        (RecordError::Quote, "a quotation mark or an escape is not closed"),
        (RecordError::Name("x".into()), "x is not a valid name"),
        (RecordError::Outside("x".into()), "x is outside the zone"),
        (
            RecordError::DotMissing("x".into()),
            "x is relative to the zone; end it with a dot if it is the whole name",
        ),
        (RecordError::Ttl, "the TTL is a number of seconds, at most 604800"),
        (
            RecordError::Type("x".into()),
            "the type x is not one of A, AAAA, CAA, CNAME, DS, MX, SRV, SSHFP, TLSA and TXT",
        ),
        (RecordError::Data("x"), "the data of a record of this type looks like x"),
        (RecordError::LongString, "a string has at most 255 bytes; split it into several"),
        (RecordError::DigestLength(32), "a digest of this type has 32 bytes"),
        (RecordError::LargeSet, "a name has at most 50 records of one type, with 16384 bytes"),
        (RecordError::Repeated, "it is listed twice"),
        (RecordError::Cname, "a CNAME record must be the only record of its name"),
        (RecordError::TtlDiffers, "records of one name and type need the same TTL"),
        (
            RecordError::NameServer("x".into()),
            "x is a name server of the zone; put its addresses in dns.servers",
        ),
        (RecordError::Delegated(name()), "a.test is delegated, so resolvers would never see the record"),
        (RecordError::DsMisplaced, "a DS record belongs at the name of a TLD directly inside this one"),
        (RecordError::Wildcard, "a wildcard directly below the zone would make unregistered names resolve"),
        (RecordError::Ds(short_digest), "the digest has 2 octets, its type wants 32"),
        (RecordError::Ds(DsError::Algorithm { number: 1 }), "algorithm 1 can't sign a zone or is deprecated"),
        (RecordError::Ds(DsError::DigestType { number: 9 }), "digest type 9 is unassigned or deprecated"),
    ]);
}

/// All but the first come from `regex-lite`, so an update of that crate can change them. Only level 3 stores them.
#[test]
fn pattern_errors_keep_their_text() {
    let error = |text: &str| Pattern::from(text.to_owned()).error().unwrap().clone();
    assert_texts(&[
        (error(""), "it needs 1 to 1000 characters, and no control characters"),
        (error("(a"), "found open group without closing ')'"),
        (error("a)"), "found closing ')' without matching '('"),
        (error("(?=a)"), "look-around is not supported"),
        (error("(a{500}){500}"), "compiled regex exceeded size limit"),
    ]);
}

#[test]
fn zone_failures_that_refuse_an_approval_keep_their_text() {
    assert_texts(&[
        (ZoneCheckFailure::NoServers, "the policy's key dns names no name servers for the zone"),
        (
            ZoneCheckFailure::NoAddress { server: name() },
            "the zone's own server a.test has no address, neither in the policy's key dns nor as a host",
        ),
        (
            ZoneCheckFailure::NoNameServers { name: name() },
            "a.test would have DS records and no name servers",
        ),
        (
            ZoneCheckFailure::NoGlue { name: name(), server: name() },
            "a.test would have the server a.test without an address",
        ),
    ]);
}

#[test]
fn causes_of_a_status_keep_their_text() {
    assert_texts(&[
        (Cause::Staff, "staff"),
        (Cause::Measure(StaffMeasure::Update), "staff update"),
        (Cause::Measure(StaffMeasure::Lock), "staff lock"),
        (Cause::Measure(StaffMeasure::Hold), "staff hold"),
        (Cause::Verification, "verification"),
        (Cause::Expiry, "expiry"),
        (Cause::TransferPolicy, "transfer policy"),
        (Cause::Case(7), "case 7"),
        (Cause::RegistryLock, "registry lock"),
    ]);
}

#[test]
fn task_targets_keep_their_text() {
    let month = Month::of(Timestamp::parse("2027-03-01T00:00:00Z").unwrap());
    assert_texts(&[
        (
            TaskTarget::AddGrace(RegistrarId(1), TldId(2), month),
            "new names of registrar 1 in zone 2, 2027-03",
        ),
        (TaskTarget::Case("c-1".into(), name()), "c-1 in a.test"),
        (TaskTarget::Tld(name()), "holders in a.test"),
        (TaskTarget::Revocation(RegistrarId(1)), "proofs of registrar 1"),
        (TaskTarget::Disclosure(DisclosureId(3)), "request 3"),
        (TaskTarget::IdnIndex(TldId(2)), "IDN tables of TLD 2"),
        (TaskTarget::DomainCase(4), "case 4"),
        (TaskTarget::ListChange(5), "list change 5"),
        (TaskTarget::Maintenance(5), "maintenance 5"),
        (TaskTarget::DataRepair, "data"),
    ]);
}

#[test]
fn deliveries_and_their_endpoints_keep_their_text() {
    let period = Timestamp::parse("2027-03-01T00:00:00Z").unwrap();
    let delivery = DeliveryId { tld: name(), kind: DeliveryKind::Brda, period };
    assert_eq!(delivery.to_string(), "brda of a.test for 2027-03-01");

    let sftp = SftpEndpoint {
        host: "a.test".into(),
        port: 22,
        user: "nic".into(),
        directory: "in".into(),
        ..SftpEndpoint::default()
    };
    let api = ApiEndpoint { url: "https://a.test".into(), user: "nic".into() };
    assert_texts(&[
        (Endpoint::Sftp(sftp.into()), "nic@a.test port 22, directory in"),
        (Endpoint::Api(api), "https://a.test as nic"),
    ]);
}

#[test]
fn stored_reason_is_reworded_for_display() {
    let reason = "was proposed anew meanwhile; rotate again".into();
    let refusal = Refusal::KeyEpochInvalid { epoch: 2, reason };
    assert_eq!(refusal.to_string(), "key epoch 2 was replaced by a newer proposal; rotate again");

    let refusal = Refusal::CaseInvalid { reason: "a.test has no holder".into() };
    assert_eq!(refusal.to_string(), "a.test has no registrant");
}
