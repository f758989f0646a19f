//! Tests how many results of failover drills are kept.

use crate::auth::users::locked;
use registry::{
    Command,
    cluster::drill_results::{self, Drill, DrillRecord},
};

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
