//! Registrars buy, renew and delete names while prices change, leaders fall and machines lose power. The books must balance
//! at every index of the log, and each state of each node must equal the state that was checked at its index.
//!
//! `NAMINGO_BOOKS=100000` runs that many commands, over as many seeds as it takes.

use super::{
    RECOVERY, TORMENT, client, compare,
    mutant::Mutant,
    number,
    runtime::{Seeded, Sim},
    stage,
    world::{NODES, World},
};
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use registry::{
    Actor, DomainName, Outcome, Timestamp, Verb,
    domain::{self, DomainDelete, DomainRenew},
    event::{Event, Service},
    level::{self, LevelRaise},
    money::{AccountSet, Currency, Discount, Money, Pay, Price, PriceRow, Promotion, STANDARD, Whom},
    tables::JOURNAL,
    tld::{self, NoticeDays, Policy, PolicySet, TldCreate},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::{Read, View};

const ZONE: &str = "shop";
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
        whom: Whom::Everybody,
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
        on: vec![Service::Create, Service::Renew],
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

async fn open_shop(world: &World) {
    let zone = TldCreate { name: ZONE.into(), roid_suffix: "SHOP".into(), policy: policy(1000) };
    let account = |handle: &str| {
        Verb::AccountSet(AccountSet {
            registrar: handle.into(),
            currency: euro(),
            limit: Some(20_000),
            warn: None,
        })
    };
    let raise = Verb::LevelRaise(LevelRaise { to: level::NEWEST });
    for verb in REGISTRARS.map(account).into_iter().chain([raise, Verb::TldCreate(Box::new(zone))]) {
        let outcome = client::submit(world, 1, Actor::operator("simulation"), verb).await;
        assert!(matches!(outcome, Some(Outcome::Done(_))), "{outcome:?}");
    }
}

/// A random command that fits what a node knows. `None`: the node is down, or doesn't know the zone yet.
fn next_command(world: &World, node: u64) -> Option<(Actor, Verb)> {
    let mut inner = world.lock();
    let view = inner.machines[&node].running.as_ref()?.store.view();
    let revision = tld::by_name(&view, &DomainName::parse(ZONE).unwrap()).unwrap()?.row;
    let (registrars, operator) = (inner.history.registrars.clone(), Actor::operator("simulation"));
    let rng = &mut inner.rng;
    let name = format!("n{}.{ZONE}", rng.below(30));
    Some(match (rng.below(20), domain::by_name(&view, &DomainName::parse(&name).unwrap()).unwrap()) {
        (0, _) => {
            let policy = policy(rng.between(500, 2000).cast_signed());
            (
                operator,
                Verb::PolicySet(Box::new(PolicySet { zone: ZONE.into(), revision, policy, complete: None })),
            )
        }
        (1..3, _) => {
            // some references come twice
            let reference = format!("bank-{}", rng.below(200));
            let money = Money { units: 2500, currency: euro() };
            (operator, Verb::Pay(Pay { registrar: rng.pick(&REGISTRARS)?.into(), money, reference }))
        }
        (_, None) => (Actor::Registrar(rng.pick(&registrars)?), client::create(&name)),
        (3..11, Some(domain)) => {
            let renew = DomainRenew { name, from: domain.expiry.date(), period: None };
            (Actor::Registrar(domain.sponsor), Verb::DomainRenew(renew))
        }
        (_, Some(domain)) => {
            (Actor::Registrar(domain.sponsor), Verb::DomainDelete(DomainDelete { name, cltrid: None }))
        }
    })
}

/// Sends commands through one node until `until`. Returns how many were answered.
async fn trade(world: Arc<World>, node: u64, until: Duration) -> u64 {
    let mut answered = 0;
    while world.elapsed() < until {
        Sim::sleep(Duration::from_millis(5)).await;
        if let Some((by, verb)) = next_command(&world, node) {
            answered += u64::from(client::submit(&world, node, by, verb).await.is_some());
        }
    }
    answered
}

/// Counts the entries in the books by kind.
fn count_entries(view: &View, counts: &mut BTreeMap<String, u64>) {
    for event in view.range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events) {
        let Event::Entry(entry) = event else { continue };
        let side = match entry.money.units {
            0.. => "credit",
            units if -units < entry.list => "discounted",
            _ if entry.list != 1000 => "at a new price",
            _ => "at the first price",
        };
        *counts.entry(format!("{} {side}", entry.kind.word())).or_default() += 1;
    }
}

#[test]
fn the_books_balance_at_every_index_whoever_leads() {
    let wanted = number("NAMINGO_BOOKS").unwrap_or(3000);
    let (mut seed, mut commands, mut lives, mut entries) = (0, 0, 0, BTreeMap::new());
    while commands < wanted {
        let report = stage(seed, Mutant::None, async |world: &Arc<World>| {
            world.found().await?;
            open_shop(world).await;
            let until = world.elapsed() + TORMENT;
            let start = |node| Seeded::spawn(trade(world.clone(), node, until));
            let traders: Vec<_> = NODES.repeat(4).into_iter().map(start).collect();
            world.torment(until).await?;
            world.mend(RECOVERY).await?;
            for trader in traders {
                commands += trader.await.map_err(|e| e.to_string())?;
            }
            world.mend(RECOVERY).await?;
            compare(world)?;
            let store = world.lock().truth.replay(|| 1)?;
            count_entries(&store.view(), &mut entries);
            Ok(())
        });
        lives += report.unwrap_or_else(|failure| panic!("{failure}")).lives;
        seed += 1;
    }
    println!("{commands} commands in {seed} runs, {lives} lives of nodes: {entries:?}");
    for kind in
        ["create discounted", "create credit", "renew at a new price", "renew credit", "payment credit"]
    {
        assert!(entries.contains_key(kind), "no {kind} among {entries:?}");
    }
}
