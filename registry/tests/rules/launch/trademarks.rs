//! Signed marks and claims notices (RFC 9361 sections 5.2.2 and 5.3.2), and what is reported about them.

use super::*;
use crate::{idn_variants::set_tables, refusals::domain_lifecycle::delete};
use registry::{
    HOUR_MS, MINUTE_MS, Refusal,
    clearinghouse::LordnProof,
    crypto::document,
    domain::DomainDecide,
    launch::{MarkError, NoticeError},
};

fn sunrise() -> [String; 1] {
    [row("sunrise", "start-date-sunrise", 0, 30)]
}

fn claims() -> [String; 1] {
    [row("claims", "claims", 0, 90)]
}

fn proofs(fixture: &Fixture) -> Vec<LordnProof> {
    reported(fixture).into_iter().map(|line| line.proof).collect()
}

pub fn mark_refusals() -> Vec<Case> {
    let fixture = launched(&sunrise(), "");
    let case = |spoil: fn(&mut SignedMark), fault| {
        let mut spoiled = mark(1);
        spoil(&mut spoiled);
        (
            fixture.refused(&ALPHA, register(LISTED, with_mark(spoiled))),
            Refusal::MarkInvalid { name: name(LISTED), fault },
        )
    };
    vec![
        case(|it| it.certificate.ca = [0; 32], MarkError::UntrustedCa),
        case(|it| it.certificate.not_before = day(1), MarkError::CertificateNotYetValid(day(1))),
        case(|it| it.certificate.not_after = day(-1), MarkError::CertificateExpired(day(-1))),
        case(|it| it.certificate.serial = vec![9], MarkError::CertificateRevoked),
        case(|it| it.not_before = day(1), MarkError::NotYetValid(day(1))),
        case(|it| it.not_after = day(-1), MarkError::Expired(day(-1))),
        case(|it| it.id = "9-9".into(), MarkError::Revoked),
        case(|it| it.labels.truncate(1), MarkError::LabelMismatch),
        (
            fixture.refused(&ALPHA, register(LISTED, in_phase("sunrise"))),
            Refusal::MarkRequired { name: name(LISTED) },
        ),
        (
            fixture.refused(&GAMMA, register(LISTED, with_mark(mark(1)))),
            Refusal::IanaIdRequired { registrar: "gamma".into() },
        ),
    ]
}

pub fn notice_refusals() -> Vec<Case> {
    let fixture = launched(&claims(), "");
    let refused = |spoil: fn(&mut ClaimsNotice)| {
        let mut spoiled = notice();
        spoil(&mut spoiled);
        fixture.refused(&ALPHA, register(LISTED, with_notice(spoiled)))
    };
    let invalid = |fault| Refusal::NoticeInvalid { name: name(LISTED), fault };
    let required = Refusal::NoticeRequired { name: name(LISTED), key: KEY.into() };
    let mut cases = vec![
        (fixture.refused(&ALPHA, create(domain(&name(LISTED)))), required.clone()),
        (fixture.refused(&operator(), create(for_alpha(LISTED))), required),
        (refused(|it| it.id.truncate(26)), Refusal::NoticeSyntax),
        (refused(|it| it.id.replace_range(7..9, "é")), Refusal::NoticeSyntax),
        (refused(|it| it.id.replace_range(8..9, "+")), Refusal::NoticeSyntax),
        (refused(|it| it.id = ClaimsNotice::id_for(LISTED, day(1), 0)), Refusal::NoticeSyntax),
        (refused(|it| it.id = ClaimsNotice::id_for(LISTED, day(1), 1 << 63)), Refusal::NoticeSyntax),
        (refused(|it| it.id = ClaimsNotice::id_for("other", day(1), 1)), invalid(NoticeError::Checksum)),
        (refused(|it| it.not_after = day(2)), invalid(NoticeError::Checksum)),
        (refused(|it| it.validator = Some("other".into())), invalid(NoticeError::UnknownValidator)),
        (refused(|it| it.accepted = START.plus_ms(MINUTE_MS + 1)), invalid(NoticeError::AcceptedInFuture)),
        (refused(|it| it.accepted = day(-396)), invalid(NoticeError::AcceptedTooEarly { hours: 8760 })),
        (
            fixture.refused(&GAMMA, register(LISTED, with_notice(notice()))),
            Refusal::IanaIdRequired { registrar: "gamma".into() },
        ),
    ];

    fixture.operate(set_phases(
        &fixture,
        &claims().map(|it| it.replace('}', ", acceptance_hours = 48 }")),
        "",
    ));
    cases.push((refused(|it| it.accepted = day(-3)), invalid(NoticeError::AcceptedTooEarly { hours: 48 })));
    fixture.set(day(1).plus_ms(1));
    cases.push((refused(|_| {}), invalid(NoticeError::Expired(day(1)))));
    cases
}

/// The first is the example of RFC 9361 section 6.5.
#[test]
fn notice_ids_match_known_ones() {
    let at = |text| Timestamp::parse(text).unwrap();
    assert_eq!(
        ClaimsNotice::id_for("example-one", at("2010-08-16T09:00:00Z"), u64::MAX >> 1),
        "370d0b7c9223372036854775807"
    );
    assert_eq!(
        ClaimsNotice::id_for(LISTED, at("2023-01-02T00:00:00.843Z"), 1),
        "89e219b20000000000000000001"
    );
}

#[test]
fn a_mark_is_reported_shown_to_its_sponsor_and_erased_with_the_domain() {
    let fixture = launched(&sunrise(), "");
    fixture.done(&ALPHA, register(LISTED, with_mark(mark(1))));
    assert_eq!(fixture.refused(&BETA, register(LISTED, with_mark(mark(2)))).reason(), "exists");

    go_to(&fixture, 1);
    let info =
        |by: &Actor, sent: &str| launch::registration_info(&fixture.view(), by, &name(LISTED), &phase(sent));
    assert_eq!(info(&ALPHA, "sunrise").unwrap().mark, Some(mark(1).document));
    assert_eq!(
        [refusal_of(info(&BETA, "sunrise")).code(), refusal_of(info(&ALPHA, "open")).code()],
        [2201, 2306]
    );

    fixture.done(&ALPHA, delete(&name(LISTED)));
    assert_eq!(document::by_id(&fixture.view(), 1).unwrap(), None);
    assert_eq!(proofs(&fixture), [LordnProof::SignedMark { smd_id: "1-1".into() }]);
}

#[test]
fn a_notice_is_reported_whoever_registers() {
    for (by, request) in [(ALPHA, domain(&name(LISTED))), (operator(), for_alpha(LISTED))] {
        let fixture = launched(&claims(), "");
        let accepted = START.plus_ms(MINUTE_MS);
        let sent = ClaimsNotice {
            id: notice().id.to_uppercase(),
            validator: Some("tmch".into()),
            accepted,
            ..notice()
        };
        fixture.done(&by, launch_create(request, with_notice(sent)));
        // A needless notice is ignored, and needs no IANA id.
        fixture.done(&GAMMA, register("shop", with_notice(notice())));
        assert_eq!(proofs(&fixture), [LordnProof::Notice { id: notice().id, accepted: START }]);
        assert_eq!(Some(reported(&fixture)[0].registrar), ALPHA.registrar());
    }
}

#[test]
fn a_label_needs_no_notice_on_its_first_day_or_after_claims() {
    let fixture = launched(&claims(), "");
    load_list(&fixture, TmchList::Dnl, "new", START.plus_ms(-23 * HOUR_MS));
    fixture.done(&ALPHA, create(domain("new.example")));
    load_list(&fixture, TmchList::Dnl, "old", day(-1));
    assert_eq!(fixture.refused(&ALPHA, create(domain("old.example"))).code(), 2003);

    let keys = || {
        [
            launch::claim_key(&fixture.view(), "OLD.example", None).unwrap(),
            launch::trademark_key(&fixture.view(), "old.example").unwrap(),
        ]
    };
    assert_eq!(keys(), [Some(KEY.to_owned()), Some(KEY.to_owned())]);
    go_to(&fixture, 90);
    assert_eq!(keys(), [None, Some(KEY.to_owned())]);
    fixture.done(&ALPHA, create(domain("old.example")));
    assert_eq!(proofs(&fixture), [LordnProof::RecentDnlInsertion]);
}

#[test]
fn without_its_list_a_phase_takes_no_create() {
    for (rows, launch) in [(claims(), LaunchCreate::default()), (sunrise(), with_mark(mark(1)))] {
        let fixture = Fixture::new();
        fixture.operate(set_phases(&fixture, &rows, ""));
        assert!(matches!(fixture.refused(&ALPHA, register(LISTED, launch)), Refusal::TmchListMissing { .. }));
    }
}

#[test]
fn a_pending_create_is_reported_when_it_is_approved() {
    let fixture = launched(&claims(), "pending_create_days = 10");
    fixture.done(&ALPHA, register(LISTED, with_notice(notice())));
    go_to(&fixture, 3);
    assert!(reported(&fixture).is_empty());
    fixture.operate(Command::DomainDecide(DomainDecide { name: name(LISTED), approve: true, id: None }));
    assert_eq!(
        Vec::from_iter(reported(&fixture).iter().map(|it| (it.applied, it.registered))),
        [(Some(START), day(3))]
    );
}

#[test]
fn a_variant_of_a_listed_label_needs_its_notice() {
    let fixture = launched(&claims(), "");
    let key = |label: &str| launch::claim_key(&fixture.view(), &name(label), None).unwrap();
    set_tables(&fixture, "example", &["de"], |_| {});
    load_list(&fixture, TmchList::Dnl, "xn--caf-dma", day(-9));
    assert_eq!(key("cafe"), None);
    set_tables(&fixture, "example", &["de", "fr"], |_| {});
    assert_eq!(key("cafe").as_deref(), Some(KEY));

    // The A-labels are café and straße.
    for (listed, variant) in [("xn--caf-dma", "cafè"), ("xn--strae-oqa", "strasse"), ("masse", "maße")] {
        load_list(&fixture, TmchList::Dnl, listed, day(-9));
        assert_eq!([key(variant), key("grün")], [Some(KEY.to_owned()), None]);
        assert_eq!(
            fixture.refused(&ALPHA, create(domain(&name(variant)))),
            Refusal::NoticeRequired { name: name(variant), key: KEY.into() }
        );
        assert_eq!(
            fixture.refused(&ALPHA, register(variant, with_notice(notice()))),
            Refusal::NoticeInvalid { name: name(variant), fault: NoticeError::Checksum }
        );

        let accepted = ClaimsNotice { id: ClaimsNotice::id_for(listed, day(1), 1), ..notice() };
        fixture.done(&ALPHA, register(variant, with_notice(accepted)));
    }
    assert!(reported(&fixture).is_empty(), "the Clearinghouse doesn't know these labels");
    assert_eq!(key("cafe"), None);
}

#[test]
fn a_listed_label_needs_its_own_notice() {
    const CREME: &str = "xn--crme-6oa";
    assert_eq!(name("crème"), name(CREME));
    let fixture = launched(&claims(), "");
    set_tables(&fixture, "example", &["fr"], |_| {});
    load_list(&fixture, TmchList::Dnl, &format!("creme {CREME}"), day(-9));

    for (label, other) in [("creme", CREME), (CREME, "creme")] {
        assert_eq!(
            fixture.refused(&ALPHA, register(label, notice_for(&fixture, other))),
            Refusal::NoticeInvalid { name: name(label), fault: NoticeError::Checksum }
        );
    }
    fixture.done(&ALPHA, register("creme", notice_for(&fixture, "creme")));
    // The list at the time of the registration counts.
    load_list(&fixture, TmchList::Dnl, "other", day(-9));
    assert_eq!(Vec::from_iter(reported(&fixture).iter().map(|it| it.domain.as_str())), ["creme.example"]);
}

#[test]
fn a_variant_is_not_reported_however_it_is_registered() {
    let rows = [row("landrush", "landrush", 0, 10), row("claims", "claims", 0, 90)];
    let fixture = launched(&rows, "");
    set_tables(&fixture, "example", &["fr"], |_| {});
    load_list(&fixture, TmchList::Dnl, "cafe", day(-9));
    // Without a report, gamma needs no IANA id.
    let id = submit(&fixture, &GAMMA, register("café", notice_for(&fixture, "cafe")));
    go_to(&fixture, 10);
    assert_eq!(status(&fixture, id), ApplicationStatus::Allocated);

    load_list(&fixture, TmchList::Dnl, "creme", fixture.now());
    fixture.done(&ALPHA, create(domain(&name("crème"))));
    assert!(reported(&fixture).is_empty());
}
