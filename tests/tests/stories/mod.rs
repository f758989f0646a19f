//! Plays every story in `tests/scenarios/lifecycle/scenarios.toml` over real EPP, against a registry whose clock stands
//! still. Each story has its own zone and policy. All stories are played together, sorted by time. So one registry is
//! enough, and its clock only moves forward. The stories about holders are in [`verification`].

mod facts;
mod frames;
mod verification;
mod world;

use crate::{
    kit, player,
    story::{self, Step},
};
use std::collections::BTreeMap;
use world::World;

#[test]
fn every_story_is_true_over_epp() {
    let stories = story::all();
    let mut steps: Vec<(usize, &Step, Option<&Step>)> = Vec::new();
    for (n, story) in stories.iter().enumerate() {
        let next = story.steps.iter().skip(1).map(Some).chain([None]);
        steps.extend(story.steps.iter().zip(next).map(|(step, next)| (n, step, next)));
    }
    // The sort is stable, so the steps of a story keep their order.
    steps.sort_by_key(|(_, step, _)| step.at);
    let mut world = World::start(steps[0].1.at.plus_ms(-86_400_000), &stories);
    let mut failed = BTreeMap::new();
    for (n, step, next) in steps {
        let id = stories[n].id.as_str();
        if failed.contains_key(id) {
            continue;
        }
        world.move_to(step.at);
        if step.is("down") {
            // When the clock moves, the leader catches up with everything that is due. The result is the same as
            // without a downtime.
            world.miss("a downtime");
        }
        if let Err(why) = world.play(n, step, next) {
            failed.insert(id, format!("{} {step}: {why}", step.at));
        }
    }
    println!("{} stories played; {}", stories.len(), world.unseen());
    let failures: Vec<String> = failed.iter().map(|(id, why)| format!("{id}: {why}")).collect();
    assert!(failures.is_empty(), "{} of them failed:\n{}", failures.len(), failures.join("\n"));
}
