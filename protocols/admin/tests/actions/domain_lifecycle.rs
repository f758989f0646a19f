//! Leads a domain through its lifecycle in each of the three example TLDs.
//!
//! A step has a date, a command, the state after it, and what the balances gained or lost.

use crate::support::{KEYS, Node};
use operations::{
    billing::{ListAccounts, ReconcileLedger, SetAccount},
    domain::{ListTransfers, ShowDomain},
};
use registry::{
    Actor, Command, Outcome, SvTrid, Timestamp,
    billing::Money,
    contact::ContactRole,
    domain::{
        DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate, NameServers,
        Period, PeriodUnit, RestoreOp, SecDns, TransferOp,
    },
    registrar,
    types::authinfo::{AuthProof, NewAuthInfo},
};
use serde_json::json;

/// A promotion runs from March 2027 on, and the renewal price rises in June. The restore gets no report.
const GTLD: &str = "\
    2027-01-16 create   | alpha 2029-01-16, addPeriod 2027-01-21, alpha -21.50 EUR
    2027-03-01 renew    | alpha 2030-01-16, renewPeriod 2027-03-06, alpha -8.55 EUR
    2027-06-01 renew    | alpha 2031-01-16, renewPeriod 2027-06-06, alpha -9.18 EUR
    2031-01-16 wait     | alpha 2032-01-16, autoRenewPeriod 2031-03-02, alpha -10.20 EUR
    2031-02-01 transfer | alpha 2032-01-16, pendingTransfer, autoRenewPeriod 2031-03-02
    2031-02-06 wait     | beta 2032-01-16, transferPeriod 2031-02-11, alpha 10.20 EUR, beta -10.20 EUR
    2031-03-01 delete   | beta 2032-01-16, pendingDelete, redemptionPeriod 2031-03-31
    2031-03-10 restore  | beta 2032-01-16, pendingDelete, pendingRestore 2031-03-17, beta -60.00 EUR
    2031-03-17 wait     | beta 2032-01-16, pendingDelete, redemptionPeriod 2031-04-16
    2031-04-16 wait     | beta 2032-01-16, pendingDelete, pendingDelete 2031-04-21
    2031-04-21 wait     | free
    2031-05-01 create   | alpha 2033-05-01, addPeriod 2031-05-06, alpha -22.20 EUR
    2031-05-05 delete   | free, alpha 22.20 EUR";

const HOLD: &str = "\
    2032-01-01 create   | alpha 2034-01-01, alpha -25.00 EUR
    2032-02-01 transfer | alpha 2034-01-01, pendingTransfer
    2032-02-06 wait     | alpha 2034-01-01
    2034-01-01 wait     | alpha 2034-01-01, serverHold
    2034-01-30 renew    | alpha 2035-01-01, alpha -10.00 EUR
    2035-01-31 wait     | alpha 2035-01-01, pendingDelete, redemptionPeriod 2035-03-02
    2035-02-10 restore  | alpha 2036-01-01, alpha -40.00 EUR
    2036-03-01 wait     | alpha 2036-01-01, pendingDelete, pendingDelete 2036-03-06
    2036-03-06 wait     | free";

const SWIFT: &str = "\
    2037-01-01 create   | alpha 2039-01-01, alpha -2300 JPY
    2037-02-01 transfer | beta 2039-01-01
    2039-01-01 wait     | beta 2040-01-01, autoRenewPeriod 2039-01-16, beta -1100 JPY
    2039-01-10 delete   | beta 2039-01-01, pendingDelete, redemptionPeriod 2039-02-19, beta 1100 JPY
    2039-01-20 restore  | beta 2040-01-01, beta -5100 JPY
    2039-03-01 delete   | beta 2040-01-01, pendingDelete, redemptionPeriod 2039-04-10
    2039-04-10 wait     | free";

pub async fn run_in_each_tld(node: &Node) {
    for registrar in ["alpha", "beta"] {
        for (currency, limit) in [("EUR", "1000.00"), ("JPY", "100000")] {
            node.request::<SetAccount>(json!({"registrar": registrar, "currency": currency, "limit": limit}))
                .await;
        }
    }
    for (name, steps) in [("shop.gtld", GTLD), ("shop.hold", HOLD), ("shop.swift", SWIFT)] {
        for line in steps.lines() {
            let (step, expected) = line.split_once(" | ").unwrap();
            let (date, command) = step.trim().split_once(' ').unwrap();
            let before = balances(node).await;
            node.advance_ms(Timestamp::parse(date).unwrap().0 - node.now().0);
            run(node, Actor::System, Command::Tick { limit: 100 });
            send(node, name, command).await;
            let mut output = show(node, name).await.map_or_else(|| vec!["free".into()], state);
            for ((_, old), (registrar, new)) in before.into_iter().zip(balances(node).await) {
                if old != new {
                    output.push(format!("{registrar} {}", Money { units: new.units - old.units, ..new }));
                }
            }
            assert_eq!(output.join(", "), expected, "{name}: {step}");

            assert!(node.request::<ListTransfers>(json!({"name": format!("other-{name}")})).await.is_empty());
            for filter in [
                json!({}),
                json!({"name": name}),
                json!({"name": name, "registrar": "beta"}),
                json!({"registrar": "alpha"}),
                json!({"registrar": "beta"}),
            ] {
                let pending = node.request::<ListTransfers>(filter).await;
                let is_listed =
                    pending.iter().any(|it| it.name == name && it.from == "alpha" && it.to == "beta");
                assert_eq!(is_listed, expected.contains("pendingTransfer"), "{name}: {step}");
            }
        }
    }
    assert_eq!(node.request::<ReconcileLedger>(json!({})).await, [""; 0]);
}

pub fn actor(node: &Node, handle: &str) -> Actor {
    Actor::Registrar(registrar::by_handle(&node.backend.store().view(), handle).unwrap().unwrap().0)
}

fn run(node: &Node, by: Actor, command: Command) {
    let svtrid = SvTrid { node: 9, boot: 9, seq: node.backend.store().applied() };
    let outcome = node.backend.run(command, by, svtrid).unwrap();
    assert!(matches!(outcome, Outcome::Done(_)), "{}: {outcome:?}", node.now());
}

/// Alpha creates for two years, beta requests transfers, and the sponsor does the rest.
async fn send(node: &Node, name: &str, command: &str) {
    let domain = show(node, name).await;
    let name = name.to_owned();
    let sponsor = actor(node, domain.as_ref().map_or("alpha", |domain| &domain.sponsor));
    let authinfo = NewAuthInfo::for_import(&KEYS, [1; 16], "aB3$aB3$aB3$aB3$aB3$").unwrap();
    let verb = match command {
        "wait" => return,
        "create" => {
            let registrant = (name == "shop.hold")
                .then(|| "sh8013".to_owned())
                .inspect(|handle| node.create_contact(handle));
            Command::DomainCreate(Box::new(DomainCreate {
                name,
                period: Some(Period { number: 2, unit: PeriodUnit::Year }),
                name_servers: NameServers::Objects(Vec::new()),
                contacts: registrant.iter().map(|handle| (ContactRole::Admin, handle.clone())).collect(),
                registrant,
                authinfo,
                secdns: SecDns::default(),
                sponsor: None,
                options: Default::default(),
            }))
        }
        "renew" => {
            Command::DomainRenew(DomainRenew { name, from: domain.unwrap().expiry.0.date(), period: None })
        }
        "delete" => Command::DomainDelete(DomainDelete { name, cltrid: None }),
        "restore" => Command::DomainRestore(DomainRestore {
            name,
            op: RestoreOp::Request,
            report: None,
            change: None,
            overrules_case: None,
        }),
        "transfer" => {
            let proof = AuthProof::Matches(authinfo.stored.unwrap());
            let update =
                DomainUpdate { name: name.clone(), authinfo: Some(authinfo), ..DomainUpdate::default() };
            run(node, sponsor, Command::DomainUpdate(Box::new(update)));
            let request = DomainTransfer { name, op: TransferOp::Request, period: None, proof };
            return run(node, actor(node, "beta"), Command::DomainTransfer(request));
        }
        other => panic!("{other} is no command"),
    };
    run(node, sponsor, verb);
}

async fn show(node: &Node, name: &str) -> Option<operations::domain::DomainView> {
    let reply = node.client.call(&ShowDomain { name: name.into() }).await;
    reply.inspect_err(|error| assert!(error.to_string().ends_with("(not_found)"), "{error}")).ok()
}

/// Sponsor and expiry, statuses, and periods with their ends.
fn state(domain: operations::domain::DomainView) -> Vec<String> {
    let mut parts = vec![format!("{} {}", domain.sponsor, domain.expiry.0.date())];
    parts.extend(domain.statuses.into_iter().filter(|status| status != "inactive"));
    parts.extend(
        domain.life.periods.iter().map(|period| format!("{} {}", period.status, period.until.0.date())),
    );
    parts
}

async fn balances(node: &Node) -> Vec<(String, Money)> {
    let accounts = node.request::<ListAccounts>(json!({})).await.into_iter();
    accounts.map(|account| (account.registrar, Money::parse(&account.balance).unwrap())).collect()
}
