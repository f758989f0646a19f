//! Tests that an import ends only when it is complete, and that no zone is served with a part of its names.

use crate::{
    fixture::*,
    import::objects::{batch, domain_of, end, imported_domain},
    refusals::Case,
    zone::publication::{self, publish, served},
};
use registry::{
    Actor, Command, DomainName, Refusal,
    import::{
        self, ImportBegin, ImportBlocker, ImportMark, ImportProgress, ImportStep, ImportedDomain, StepResult,
    },
    tld::DataModel,
    zone::{self, BATCH_MAX, PublishedZone, ZoneFollower, ZoneTransferKind},
};
use storage::View;

pub fn begin_tracked(tlds: &[&str], is_move: bool) -> Command {
    let progress = ImportProgress { move_settings: is_move.then(String::new), steps: Vec::new() };
    let tlds = tlds.iter().map(ToString::to_string).collect();
    Command::ImportBegin(ImportBegin {
        tlds,
        source: [7; 32],
        new_tld: None,
        progress: Some(Box::new(progress)),
    })
}

pub fn pass(import: u64, step: ImportStep) -> Command {
    Command::ImportMark(ImportMark { import, step, result: StepResult::Passed })
}

fn mark(step: ImportStep, result: StepResult) -> Command {
    Command::ImportMark(ImportMark { import: 1, step, result })
}

/// The next command that a plain import needs to end.
pub fn towards_end(view: &View, number: u64) -> Command {
    let import = import::by_number(view, number).unwrap();
    let next =
        ImportStep::ALL.into_iter().find(|step| import.is_interrupted() && import.step(*step).is_none());
    next.map_or_else(|| end(number), |step| pass(number, step))
}

fn blocked(blocker: ImportBlocker) -> Refusal {
    Refusal::ImportBlocked { import: 1, blocker }
}

/// Imports more delegations than one command publishes.
fn fill(fixture: &Fixture, tld: &str) {
    let item = |n| {
        domain_of(ImportedDomain {
            name_servers: name_servers(&["ns.x.invalid"]),
            ..imported_domain(&format!("m{n}.{tld}"))
        })
    };
    fixture.operate(batch(0, (0..=BATCH_MAX).map(item).collect()));
}

fn zone_of(fixture: &Fixture, name: &str) -> Option<PublishedZone> {
    zone::by_name(&fixture.view(), &DomainName::parse(name).unwrap()).unwrap()
}

/// The state of a zone after each command that publishes.
fn versions(fixture: &Fixture, name: &str) -> Vec<PublishedZone> {
    let mut follower = ZoneFollower::default();
    let mut seen = Vec::new();
    loop {
        let step = follower.step(&fixture.view()).unwrap();
        if step.publish.is_empty() && !step.more {
            return seen;
        }
        for command in step.publish {
            fixture.done(&Actor::System, Command::ZonePublish(Box::new(command.clone())));
            follower.confirm(&fixture.view(), &command).unwrap();
            seen.extend(zone_of(fixture, name));
        }
    }
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    fixture.operate(begin_tracked(&["example", "test"], false));
    fixture.operate(pass(1, ImportStep::DryRun));
    fixture.operate(batch(0, Vec::new()));
    let skip = |reason: &str| mark(ImportStep::Import, StepResult::Skipped(reason.into()));
    let cases = [
        (end(1), blocked(ImportBlocker::Interrupted)),
        (skip("enough"), blocked(ImportBlocker::Interrupted)),
        (skip(" "), Refusal::ReasonMissing),
        (pass(1, ImportStep::Compare), blocked(ImportBlocker::StepMissing(ImportStep::Import))),
        (begin_tracked(&["example"], false), blocked(ImportBlocker::NotReplaceable)),
    ];
    cases.into_iter().map(|(command, expected)| (fixture.refused(&operator(), command), expected)).collect()
}

#[test]
fn a_move_opens_only_after_all_steps() {
    let fixture = Fixture::new();
    fixture.operate(begin_tracked(&["example"], true));
    assert_eq!(
        fixture.refused(&operator(), begin_tracked(&["example"], false)),
        blocked(ImportBlocker::NotReplaceable)
    );
    for step in ImportStep::ALL {
        assert_eq!(fixture.refused(&operator(), end(1)), blocked(ImportBlocker::StepMissing(step)));
        fixture.operate(pass(1, step));
        assert!(matches!(
            fixture.refused(&ALPHA, create(domain("a.example"))),
            Refusal::ImportInProgress { .. }
        ));
    }

    fixture.operate(mark(ImportStep::Keys, StepResult::Failed));
    for step in [ImportStep::Keys, ImportStep::CheckServers] {
        assert_eq!(fixture.refused(&operator(), end(1)), blocked(ImportBlocker::StepMissing(step)));
        fixture.operate(mark(step, StepResult::Skipped("unsigned".into())));
    }
    fixture.operate(end(1));
    fixture.done(&ALPHA, create(domain("a.example")));
}

#[test]
fn a_published_zone_gets_an_import_under_one_serial() {
    for is_move in [false, true] {
        let (fixture, mut follower) = publication::start(0);
        let before = zone_of(&fixture, "example").unwrap();
        fixture.operate(begin_tracked(&["example"], is_move));
        fill(&fixture, "example");
        fixture.operate(pass(1, ImportStep::DryRun));
        fixture.operate(pass(1, ImportStep::Import));
        publish(&fixture, &mut follower);
        assert_eq!(zone_of(&fixture, "example").unwrap(), before);

        fixture.operate(if is_move { pass(1, ImportStep::Compare) } else { end(1) });
        let seen = versions(&fixture, "example");
        let summary = Vec::from_iter(
            seen.iter().map(|zone| (zone.delegations, zone.is_partial, zone.serial == before.serial)),
        );
        assert_eq!(summary, [(500, true, true), (501, false, false)]);
        assert_eq!(
            seen[1].transfer_kind(&fixture.view(), before.serial.unwrap()).unwrap(),
            ZoneTransferKind::Full
        );
    }
}

#[test]
fn a_new_zone_waits_for_the_zone_inside_it() {
    let (fixture, _) = publication::start(0);
    for (name, suffix) in [("xx", "XX"), ("com.xx", "COMXX")] {
        fixture.operate(create_tld(served(new_tld(name, DataModel::Minimum, &[], suffix))));
    }
    fixture.operate(begin_tracked(&["xx", "com.xx"], true));
    fill(&fixture, "com.xx");
    for step in [ImportStep::DryRun, ImportStep::Import, ImportStep::Compare] {
        assert_eq!(versions(&fixture, "xx"), []);
        fixture.operate(pass(1, step));
    }
    assert_eq!(versions(&fixture, "xx")[0].delegations, 1);
}
