//! The timeline of a policy is what its rules really do.

use super::*;
use crate::refusals::domain_lifecycle::restore;
use registry::{
    Outcome,
    domain::RestoreOp,
    tld::{AtExpiry, LifeStage, LifeStart},
};
use test_support::Rng;

fn random_policy(rng: &mut Rng) -> Policy {
    let mut days = || if rng.permille(300) { 0 } else { u16::try_from(1 + rng.below(80)).unwrap() };
    let policy = Policy {
        expired_zone_days: days(),
        expired_hold_days: days(),
        redemption_days: days(),
        pending_delete_days: days(),
        ..policy_of("at_expiry = 'hold'\nauto_renew_grace_days = 0\nrestore_report_days = 0")
    };
    if rng.permille(700) && policy.errors().is_empty() {
        return policy;
    }
    Policy { at_expiry: AtExpiry::Renew, expired_zone_days: 0, expired_hold_days: 0, ..policy }
}

#[test]
fn each_stage_begins_on_its_day_and_a_rescue_costs_what_it_says() {
    let mut seen = std::collections::BTreeSet::new();
    for (seed, start) in test_support::seeds(40).flat_map(|seed| LifeStart::ALL.map(|start| (seed, start))) {
        let policy = random_policy(&mut Rng::new(seed));
        let policy = Policy { delete_at_expiry: policy.redemption_days > 0, ..policy };
        let steps = policy.life(start, START);
        let fixture = registry_with(policy);
        fixture.operate(record_payment("alpha", Money::parse("900.00 EUR").unwrap(), "more"));

        // Each stage has a name of its own, which is rescued in it.
        let names = Vec::from_iter((0..steps.len()).map(|n| format!("n{n}.test")));
        names.iter().for_each(|name| register(&fixture, name));
        if start == LifeStart::Cancellation {
            names.iter().for_each(|name| drop(fixture.done(&ALPHA, statuses(name, &CANCELLED, &[]))));
        }
        let zero = if start == LifeStart::Deletion { 10 } else { 365 };
        if start == LifeStart::Deletion {
            run_until(&fixture, day(zero));
            names.iter().for_each(|name| drop(fixture.done(&ALPHA, delete(name))));
        }

        let mut earlier = "active";
        for (step, name) in steps.iter().zip(&names) {
            let before = paid(&fixture, &ALPHA);
            let word = if step.stage == LifeStage::Renewed { "active" } else { step.stage.as_str() };
            if start != LifeStart::Deletion || step.day > 0 {
                assert_changes(&fixture, name, day(zero + step.day), [earlier, word]);
            }
            assert_eq!(stage(&fixture, name), word, "seed {seed}");

            let is_kept = match step.stage {
                LifeStage::Renewed => true,
                LifeStage::Released => false,
                _ => [renewal(&fixture, name), restore(name, RestoreOp::Request)]
                    .into_iter()
                    .any(|rescue| matches!(fixture.run(&ALPHA, rescue), Outcome::Done(_))),
            };
            let cost = is_kept.then(|| paid(&fixture, &ALPHA) - before);
            assert_eq!(cost, step.cost.map(|cost| cost.units), "seed {seed}: {step:?}");
            earlier = word;
            seen.insert(step.stage);
        }
    }
    test_support::assert_reached(seen.len() == LifeStage::ALL.len(), "every stage");
}

#[test]
fn a_restore_more_than_a_year_after_the_expiry_buys_two_years() {
    let policy = policy_of(
        "at_expiry = 'hold'\nauto_renew_grace_days = 0\nexpired_zone_days = 30\nexpired_hold_days = 360",
    );
    let redemption = policy.life(LifeStart::Expiry, START)[2];
    let fixture = registry_with(policy);
    register(&fixture, NAME);
    run_until(&fixture, day(365 + redemption.day));
    fixture.done(&ALPHA, restore(NAME, RestoreOp::Report));
    assert_eq!([redemption.cost.unwrap().units, paid(&fixture, &ALPHA) - 1000], [4000 + 2 * 800; 2]);
}
