//! Runs the scenarios in `tests/scenarios/lifecycle/scenarios.toml` over real EPP, against a registry with a frozen
//! clock. Each scenario has its own TLD and policy. All run together, sorted by time. So one registry is enough, and its
//! clock only moves forward. The scenarios about registrants are in [`verification`].

mod expectations;
mod frames;
mod runner;
mod verification;

use crate::{
    fixture,
    scenario_parser::{self, Step},
    scenario_runner,
};
use runner::Runner;
use std::collections::BTreeMap;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn lifecycle_scenarios_pass_over_epp() {
    // CI takes every third. It runs all of them against the rules.
    let scenarios: Vec<_> = scenario_parser::all().into_iter().step_by(test_support::by_size(3, 1)).collect();
    let mut steps: Vec<(usize, &Step, Option<&Step>)> = Vec::new();
    for (n, scenario) in scenarios.iter().enumerate() {
        let next = scenario.steps.iter().skip(1).map(Some).chain([None]);
        steps.extend(scenario.steps.iter().zip(next).map(|(step, next)| (n, step, next)));
    }
    // The sort is stable, so the steps of a scenario keep their order.
    steps.sort_by_key(|(_, step, _)| step.at);
    let mut runner = Runner::start(steps[0].1.at.plus_ms(-86_400_000), &scenarios);
    let mut failed = BTreeMap::new();
    for (n, step, next) in steps {
        let id = scenarios[n].id.as_str();
        if failed.contains_key(id) {
            continue;
        }
        runner.move_to(step.at);
        if step.is("down") {
            // When the clock moves, the leader catches up with everything that is due. The result is the same as
            // without a downtime.
            runner.miss("a downtime");
        }
        if let Err(reason) = runner.play(n, step, next) {
            failed.insert(id, format!("{} {step}: {reason}", step.at));
        }
    }
    println!("{} stories played; {}", scenarios.len(), runner.unseen());
    let failures: Vec<String> = failed.iter().map(|(id, reason)| format!("{id}: {reason}")).collect();
    assert!(failures.is_empty(), "{} of them failed:\n{}", failures.len(), failures.join("\n"));
}
