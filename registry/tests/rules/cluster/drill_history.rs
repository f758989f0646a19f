//! Tests the records of failover drills: only one runs at a time, and the last results are kept.

use crate::{
    auth::users::locked,
    fixture::{Fixture, operator},
    refusals::Case,
};
use registry::{
    Command, Refusal, Timestamp,
    cluster::drill_results::{self, Drill, DrillRecord, DrillVerdict},
};

fn record(began: i64, drill: Drill) -> Command {
    Command::DrillRecord(Box::new(DrillRecord { began: Timestamp(began), drill }))
}

fn running(observer: u64) -> Drill {
    Drill { watched_by: observer, is_running: true, ..Drill::default() }
}

fn stored(fixture: &Fixture, began: i64) -> Drill {
    drill_results::find(&fixture.view(), Timestamp(began)).unwrap().unwrap()
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    fixture.operate(record(10, running(1)));
    // Its own observer may store it again.
    fixture.operate(record(10, running(1)));

    let others = [record(11, running(3)), record(10, running(3)), record(11, running(1))];
    others.map(|other| (fixture.refused(&operator(), other), Refusal::DrillRunning { node: 1 })).into()
}

#[test]
fn a_second_drill_is_refused_from_level_10_on() {
    for (answer, expected) in refusals() {
        assert_eq!(answer, expected);
    }

    let fixture = Fixture::at_level(9);
    fixture.operate(record(10, running(1)));
    fixture.operate(record(11, running(3)));
    assert_eq!(drill_results::running(&fixture.view()).unwrap().len(), 2);
}

#[test]
fn a_late_record_neither_starts_a_drill_again_nor_hides_its_result() {
    let fixture = Fixture::new();
    let not_run = Drill { watched_by: 1, was_not_run: true, ..Drill::default() };
    let mut announced = running(1);
    announced.details.affected = vec![2];

    fixture.operate(record(10, announced));
    fixture.operate(record(10, not_run.clone()));
    fixture.operate(record(10, running(1)));
    let ended = stored(&fixture, 10);
    assert_eq!((ended.verdict(), ended.details.affected), (Some(DrillVerdict::NotRun), vec![2]));

    // An observer that was only paused has found a lost write.
    fixture.operate(record(10, Drill { watched_by: 1, ..Drill::default() }));
    fixture.operate(record(10, not_run));
    assert_eq!(stored(&fixture, 10).verdict(), Some(DrillVerdict::Failed));
}

#[test]
fn the_last_hundred_drills_are_kept() {
    let fixture = locked();
    for began in 0..105 {
        let keep = |is_running| {
            let drill = Drill { is_running, ..Drill::default() };
            Command::DrillRecord(Box::new(DrillRecord { began: registry::Timestamp(began), drill }))
        };
        fixture.operate(keep(true));
        fixture.operate(keep(false));
    }
    let all = drill_results::newest(&fixture.view(), 1000).unwrap();
    assert_eq!((all.len(), all[0].0.0, all[99].0.0), (100, 104, 5));
    assert!(all.iter().all(|(_, drill)| !drill.is_running));
}

#[test]
fn the_details_of_a_drill_need_level_9() {
    let details = drill_results::DrillDetails { lost_writes: Some(0), ..Default::default() };
    assert_eq!(storage::codec::level_of(&Drill::default()), 1);
    assert_eq!(storage::codec::level_of(&Drill { details, ..Drill::default() }), 9);
}
