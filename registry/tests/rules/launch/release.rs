//! Claims for names that were withheld during the claims period.

use super::*;
use crate::{auth::four_eyes_approval::label_batch, idn_variants::set_tables};
use registry::{
    Refusal,
    tld::{
        self, ListStage, ListUpload, NewPolicy, PolicyApply,
        ReservationType::{Blocked, Reserved},
    },
};
use storage::Read;

const ICANN: &str = "icann = true";

fn claims() -> [String; 1] {
    [row("claims", "claims", 0, 90)]
}

/// Whether alpha's create of a label lacks a notice. The claims check must agree.
#[track_caller]
fn needs_notice(fixture: &Fixture, label: &str) -> bool {
    fixture.heartbeat();
    let command = create(domain(&name(label)));
    let refusal =
        registry::engine::apply::early_refusal(&fixture.view(), &ALPHA, &command, fixture.now()).unwrap();
    let key = launch::claim_key(&fixture.view(), &name(label), None).unwrap();
    assert_eq!(refusal, key.map(|key| Refusal::NoticeRequired { name: name(label), key }));
    refusal.is_some()
}

/// Checks the 90 days from day 100 on.
#[track_caller]
fn assert_released(fixture: &Fixture, label: &str) {
    assert!(needs_notice(fixture, label), "{label}, at once");
    go_to(fixture, 189);
    assert!(needs_notice(fixture, label) && !needs_notice(fixture, "open"), "{label}, on the last day");
    go_to(fixture, 190);
    assert!(!needs_notice(fixture, label), "{label}, after 90 days");
}

fn with_list(keys: &str) -> Fixture {
    let fixture = launched(&claims(), &format!("{ICANN}\n{keys}"));
    load_list(&fixture, TmchList::Dnl, "famous open cafe", day(-9));
    fixture
}

fn apply_lists(fixture: &Fixture, labels: Vec<(String, tld::ListEntry)>, staged: Option<u64>) -> Command {
    let Command::PolicySet(set) = set_phases(fixture, &claims(), "") else { unreachable!() };
    Command::PolicyApply(Box::new(PolicyApply { policy: NewPolicy::Set(set), labels, staged }))
}

#[test]
fn a_name_that_the_lists_release_gets_its_90_days() {
    for way in ["command", "batch", "plan", "long plan"] {
        let fixture = with_list("");
        fixture.operate(reserve_label("famous", Blocked));
        go_to(&fixture, 100);

        let labels = vec![("famous".to_owned(), tld::ListEntry::default())];
        let release = match way {
            "command" => release_label("famous", Blocked),
            "batch" => label_batch(&["famous"], None),
            "plan" => apply_lists(&fixture, labels, None),
            _ => {
                let basis = fixture.view().header().index;
                let upload = ListUpload { tld: "example".into(), basis, digest: [1; 32], labels: 1 };
                fixture.operate(Command::ListStage(Box::new(ListStage { upload, offset: 0, labels })));
                let (number, _) = tld::list_change(&fixture.view(), "example").unwrap().unwrap();
                apply_lists(&fixture, Vec::new(), Some(number))
            }
        };
        fixture.operate(release);
        assert_released(&fixture, "famous");
    }
}

#[test]
fn a_name_that_the_policy_releases_gets_its_90_days() {
    let pattern = "{ match = 'fam.*', status = 'reserved' }";
    for (before, after) in [
        (format!("patterns = [{pattern}]"), "patterns = []".to_owned()),
        (format!("patterns = [{pattern}]"), format!("patterns = [{{ match = 'famous' }}, {pattern}]")),
        ("label_length = [1, 4]".into(), "label_length = [1, 63]".into()),
        (
            "dns = { servers = ['ns.nic.invalid'], records = ['www.famous TXT x'] }".into(),
            "dns = { servers = ['ns.nic.invalid'] }".into(),
        ),
    ] {
        let fixture = with_list(&before);
        go_to(&fixture, 100);
        fixture.operate(set_phases(&fixture, &claims(), &after));
        assert_released(&fixture, "famous");
    }
}

#[test]
fn a_released_variant_gets_its_90_days_in_a_policy_without_phases() {
    let fixture = with_list("");
    set_tables(&fixture, "example", &["fr"], |_| {});
    fixture.operate(reserve_label("xn--caf-dma", Reserved));
    go_to(&fixture, 100);
    fixture.operate(set_phases(&fixture, &[], ""));
    fixture.operate(release_label("xn--caf-dma", Reserved));
    assert_released(&fixture, "cafe");
}

#[test]
fn a_released_name_is_checked_registered_and_reported_as_in_claims() {
    let fixture = with_list("");
    let duties = || clearinghouse::duties(&fixture.view(), fixture.now()).unwrap();
    let check = || launch::claim_key(&fixture.view(), &name("open"), Some(&phase("claims")));
    for label in ["famous", "cafe"] {
        fixture.operate(reserve_label(label, Reserved));
    }
    go_to(&fixture, 100);
    assert!(duties().is_empty() && check().is_err());

    fixture.operate(release_label("famous", Reserved));
    assert_eq!(check().unwrap(), None);
    let open: Vec<_> =
        duties().iter().map(|it| (it.kind.as_str(), it.status.as_str(), it.is_at_risk)).collect();
    assert_eq!(open, [("dnl", "outdated", true), ("claims-lordn", "missing", true)]);
    fixture.done(&ALPHA, register("famous", notice_for(&fixture, "famous")));

    // Staff release a reserved name by registering it.
    assert_eq!(fixture.refused(&operator(), create(for_alpha("cafe"))).reason(), "notice_required");
    fixture.operate(launch_create(for_alpha("cafe"), notice_for(&fixture, "cafe")));
    assert_eq!(reported(&fixture).len(), 2);
}

#[test]
fn a_release_gets_no_claims_without_the_contract_or_before_its_level() {
    for (level, keys) in [(feature_level::NEWEST, ""), (4, ICANN)] {
        let fixture = launched_at(level, &claims(), keys);
        fixture.operate(reserve_label(LISTED, Reserved));
        go_to(&fixture, 100);
        fixture.operate(release_label(LISTED, Reserved));
        assert!(!needs_notice(&fixture, LISTED), "level {level}");
    }
}

#[test]
fn a_name_that_the_dns_key_of_another_tld_releases_gets_its_90_days() {
    for is_deleted in [false, true] {
        let fixture = with_list("");
        let set_records = |records: &[&str]| {
            let records = records.iter().map(ToString::to_string).collect();
            let dns = tld::DnsPolicy { records, ..crate::zone::publication::dns("test") };
            fixture.operate(set_policy(
                &fixture,
                "test",
                tld::Policy { dns, ..fixture.stored_tld("test").policy },
            ));
        };
        set_records(&["@ MX 10 mx.famous.example."]);
        go_to(&fixture, 100);

        if is_deleted {
            fixture.operate(Command::TldDelete(tld::TldDelete { name: "test".into() }));
        } else {
            set_records(&[]);
        }
        assert_released(&fixture, "famous");
    }
}
