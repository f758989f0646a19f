//! Registrars buy, renew and delete names while prices change, leaders fail and machines lose power. The ledger must
//! balance at every index of the log, and each state of each node must equal the state that was checked at its index.

use super::{
    FAULT_PHASE, RECOVERY, client_workload, compare,
    deterministic_runtime::{Seeded, Sim},
    injected_bugs::Mutant,
    run_scenario,
    shared_run_state::{NODES, World},
};
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use registry::{
    Actor, Command, DomainName, Outcome, Timestamp,
    billing::{
        AccountSet, Currency, Discount, Money, Price, PriceRow, PriceScope, Promotion, RecordPayment,
        STANDARD,
    },
    domain,
    domain::{DomainDelete, DomainRenew},
    engine::{
        event::{BillableService, Event},
        feature_level,
        feature_level::LevelRaise,
        tables::JOURNAL,
    },
    tld,
    tld::{NoticeDays, Policy, PolicySet, TldCreate},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::{Read, View};

const TLD: &str = "shop";
const REGISTRARS: [&str; 2] = ["alpha", "beta"];

fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

/// One price for everything, and a promotion that is soon used up.
fn policy(cents: i64) -> Policy {
    let price = Some(Price::Year(cents));
    let row = PriceRow {
        currency: euro(),
        class: STANDARD.into(),
        whom: PriceScope::Everybody,
        phase: None,
        from: None,
        until: None,
        create: price.clone(),
        renew: price.clone(),
        transfer: price.clone(),
        restore: price,
    };
    let promotion = Promotion {
        name: format!("offer-{cents}").into(),
        from: Timestamp::parse("2025-12-01").unwrap(),
        until: Timestamp::parse("2026-02-01").unwrap(),
        on: vec![BillableService::Create, BillableService::Renew],
        discount: Discount::Percent(33),
        years: 1,
        classes: vec![STANDARD.into()],
        whom: Vec::new(),
        limit: Some(3),
        limit_each: None,
    };
    let notice_days = NoticeDays { create: 0, renew: 0 };
    Policy {
        currencies: vec![euro()],
        price: vec![row],
        promotion: vec![promotion],
        notice_days,
        ..Policy::default()
    }
}

async fn create_priced_tld(world: &World) {
    let zone = TldCreate { name: TLD.into(), roid_suffix: "SHOP".into(), policy: policy(1000) };
    let account = |handle: &str| {
        Command::AccountSet(AccountSet {
            registrar: handle.into(),
            currency: euro(),
            limit: Some(20_000),
            warn: None,
        })
    };
    let raise = Command::LevelRaise(LevelRaise { to: feature_level::NEWEST });
    for command in REGISTRARS.map(account).into_iter().chain([raise, Command::TldCreate(Box::new(zone))]) {
        let outcome = client_workload::submit(world, 1, Actor::operator("simulation"), command).await;
        assert!(matches!(outcome, Some(Outcome::Done(_))), "{outcome:?}");
    }
}

/// A random command that fits what a node knows. `None`: the node is down, or doesn't know the TLD yet.
fn next_command(world: &World, node: u64) -> Option<(Actor, Command)> {
    let mut inner = world.lock();
    let view = inner.machines[&node].running.as_ref()?.store.view();
    let revision = tld::by_name(&view, &DomainName::parse(TLD).unwrap()).unwrap()?.row;
    let registrars = inner.history.registrars.clone();
    let operator = Actor::operator("simulation");
    let rng = &mut inner.rng;
    let name = format!("n{}.{TLD}", rng.below(30));
    Some(match (rng.below(20), domain::by_name(&view, &DomainName::parse(&name).unwrap()).unwrap()) {
        (0, _) => {
            let policy = policy(rng.between(500, 2000).cast_signed());
            (
                operator,
                Command::PolicySet(Box::new(PolicySet {
                    tld: TLD.into(),
                    revision,
                    policy,
                    checked_at: None,
                })),
            )
        }
        (1..3, _) => {
            // some references come twice
            let reference = format!("bank-{}", rng.below(200));
            let money = Money { units: 2500, currency: euro() };
            (
                operator,
                Command::RecordPayment(RecordPayment {
                    registrar: rng.pick(&REGISTRARS)?.into(),
                    money,
                    reference,
                    day: None,
                }),
            )
        }
        (_, None) => (Actor::Registrar(rng.pick(&registrars)?), client_workload::create(&name)),
        (3..11, Some(domain)) => {
            let renew = DomainRenew { name, from: domain.expiry.date(), period: None };
            (Actor::Registrar(domain.sponsor), Command::DomainRenew(renew))
        }
        (_, Some(domain)) => {
            (Actor::Registrar(domain.sponsor), Command::DomainDelete(DomainDelete { name, cltrid: None }))
        }
    })
}

/// Sends commands through one node until `until`. Returns how many were answered.
async fn send_commands(world: Arc<World>, node: u64, until: Duration) -> u64 {
    let mut answered = 0;
    while world.elapsed() < until {
        Sim::sleep(Duration::from_millis(5)).await;
        if let Some((by, command)) = next_command(&world, node) {
            answered += u64::from(client_workload::submit(&world, node, by, command).await.is_some());
        }
    }
    answered
}

/// Counts the ledger entries by kind.
fn count_entries(view: &View, counts: &mut BTreeMap<String, u64>) {
    for event in view.range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events) {
        let Event::LedgerEntry(entry) = event else { continue };
        let side = match entry.money.units {
            0.. => "credit",
            units if -units < entry.list_price => "discounted",
            _ if entry.list_price != 1000 => "at a new price",
            _ => "at the first price",
        };
        *counts.entry(format!("{} {side}", entry.kind.as_str())).or_default() += 1;
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn ledger_balances_at_every_index_across_leaders() {
    let target_count: u64 = 3000;
    let ends_with_all_kinds = !test_support::is_full_size();
    let kinds =
        ["create discounted", "create credit", "renew at a new price", "renew credit", "payment credit"];
    let first_seed = test_support::seed();
    let mut seed = first_seed;
    let mut commands = 0;
    let mut lives = 0;
    let mut entries = BTreeMap::new();
    while commands < target_count {
        let report = run_scenario(seed, Mutant::None, async |world: &Arc<World>| {
            world.bootstrap().await?;
            create_priced_tld(world).await;
            let until = world.elapsed() + FAULT_PHASE;
            let start = |node| Seeded::spawn(send_commands(world.clone(), node, until));
            let traders: Vec<_> = NODES.repeat(4).into_iter().map(start).collect();
            world.inject_faults(until).await?;
            world.repair(RECOVERY).await?;
            for trader in traders {
                commands += trader.await.map_err(|e| e.to_string())?;
            }
            world.repair(RECOVERY).await?;
            compare(world)?;
            let store = world.lock().invariants.replay(|| 1)?;
            count_entries(&store.view(), &mut entries);
            Ok(())
        });
        lives += report.unwrap_or_else(|failure| panic!("{failure}")).boots;
        seed += 1;
        if ends_with_all_kinds && kinds.iter().all(|kind| entries.contains_key(*kind)) {
            break;
        }
    }
    println!("{commands} commands in {} runs, {lives} lives of nodes: {entries:?}", seed - first_seed);
    for kind in kinds {
        test_support::assert_reached(entries.contains_key(kind), kind);
    }
}
