//! Whatever state a registry is in, another one can take it over completely.

use crate::support::Node;
use admin::wire::{Export, ImportBegin, ImportEnd, ImportPart, ImportTry, TldCreate};
use escrow::{Kind, Object};
use registry::{
    Actor, SvTrid, Verb,
    authinfo::{AuthProof, NewAuthInfo},
    contact::ContactRole,
    dnssec::Ds,
    domain::{
        DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate, NameServers,
        Part, Period, RestoreOp, SecDns, SecDnsUpdate, TransferOp, Unit,
    },
    host::HostCreate,
    tld::{MarkKind, MarkName},
};
use serde_json::json;

const DAY: i64 = 86_400_000;
const SECRET: &str = "aB3$aB3$aB3$aB3$aB3$";

/// A registry with a history that a seed decides.
struct History {
    node: Node,
    chance: u64,
    sent: u64,
}

impl History {
    /// A number below `end`.
    fn below(&mut self, end: u64) -> u64 {
        // splitmix64
        self.chance = self.chance.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut z = self.chance;
        z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (z ^ (z >> 31)) % end
    }

    fn run(&mut self, by: Actor, verb: Verb) {
        self.sent += 1;
        // many commands are refused: that is part of a history
        self.node.solo.run(verb, by, SvTrid { node: 9, boot: 9, seq: self.sent }).unwrap();
    }

    fn authinfo() -> NewAuthInfo {
        NewAuthInfo::make(&crate::support::KEYS, [1; 16], SECRET).unwrap()
    }

    /// Leaves names in the states that seldom last: deleted, restored without a report, and between two registrars.
    fn end(&mut self) {
        for n in 0..9 {
            let name = format!("n{n}.test");
            let parsed = registry::DomainName::parse(&name).unwrap();
            let Some(domain) = registry::domain::by_name(&self.node.solo.store().view(), &parsed).unwrap()
            else {
                continue;
            };
            let own = Actor::Registrar(domain.sponsor);
            if n % 3 == 0 {
                let proof = domain.authinfo.map_or(AuthProof::Wrong, AuthProof::Matches);
                let (op, other) =
                    (TransferOp::Request, Actor::Registrar(if domain.sponsor == 2 { 3 } else { 2 }));
                self.run(other, Verb::DomainTransfer(DomainTransfer { name, op, period: None, proof }));
            } else {
                self.run(own.clone(), Verb::DomainDelete(DomainDelete { name: name.clone(), cltrid: None }));
                let restore = DomainRestore { name, op: RestoreOp::Request, report: None, change: None };
                self.run(own, if n % 3 == 1 { Verb::DomainRestore(restore) } else { Verb::Beat });
            }
        }
    }

    fn act(&mut self) {
        let by = Actor::Registrar([2, 2, 2, 3, 4][usize::try_from(self.below(5)).unwrap()]);
        let name = format!("n{}.test", self.below(9));
        let inside = format!("ns1.n{}.test", self.below(9));
        let years = |number| Some(Period { number, unit: Unit::Year });
        let verb = match self.below(20) {
            0..=3 => {
                let contact = format!("c-{}", self.below(3));
                let hosts = [vec![], vec!["ns.far.example".to_owned()], vec![inside]];
                Verb::DomainCreate(Box::new(DomainCreate {
                    name,
                    period: years(1 + u16::try_from(self.below(3)).unwrap()),
                    name_servers: NameServers::Objects(
                        hosts[usize::try_from(self.below(3)).unwrap()].clone(),
                    ),
                    registrant: Some(contact.clone()),
                    contacts: vec![(ContactRole::Admin, contact.clone()), (ContactRole::Tech, contact)],
                    authinfo: History::authinfo(),
                    secdns: SecDns::default(),
                    sponsor: None,
                }))
            }
            4 => Verb::HostCreate(Box::new(HostCreate {
                name: inside,
                addresses: vec!["192.0.2.1".parse().unwrap()],
                sponsor: None,
            })),
            5 => {
                let expiry = registry::DomainName::parse(&name).ok().and_then(|name| {
                    registry::domain::by_name(&self.node.solo.store().view(), &name)
                        .unwrap()
                        .map(|it| it.expiry)
                });
                let expiry = expiry.map_or_else(String::new, |expiry| expiry.date());
                Verb::DomainRenew(DomainRenew { name, from: expiry, period: years(1) })
            }
            6 | 17 => Verb::DomainDelete(DomainDelete { name, cltrid: None }),
            7 => Verb::DomainRestore(DomainRestore {
                name,
                op: RestoreOp::Request,
                report: None,
                change: None,
            }),
            8..=9 | 13..=16 => {
                let stored = History::authinfo().stored.unwrap();
                let op = [TransferOp::Request, TransferOp::Approve, TransferOp::Reject, TransferOp::Cancel]
                    [usize::try_from(self.below(4)).unwrap()];
                Verb::DomainTransfer(DomainTransfer {
                    name,
                    op,
                    period: None,
                    proof: AuthProof::Matches(stored),
                })
            }
            10..=11 => {
                let ds = Ds { key_tag: 7, algorithm: 13, digest_type: 2, digest: [0xA5; 32].into() };
                let servers = NameServers::Objects(vec![inside]);
                let add = match self.below(3) {
                    0 => Part { statuses: vec!["clientHold".into()], ..Part::default() },
                    1 => Part { hosts: servers, ..Part::default() },
                    _ => Part { statuses: vec!["clientRenewProhibited".into()], ..Part::default() },
                };
                let mut update = DomainUpdate { name, add, ..DomainUpdate::default() };
                if self.below(2) == 0 {
                    let add = SecDns { ds: vec![ds], ..SecDns::default() };
                    update.secdns = Some(SecDnsUpdate { add, ..SecDnsUpdate::default() });
                }
                Verb::DomainUpdate(Box::new(update))
            }
            12 => Verb::MarkName(MarkName {
                tld: "test".into(),
                label: format!("m{}", self.below(5)),
                kind: if self.below(2) == 0 { MarkKind::Reserved } else { MarkKind::Blocked },
                note: "kept".into(),
            }),
            _ => {
                let days = i64::try_from(self.below(12)).unwrap();
                self.node.advance_ms(DAY * days);
                return self.run(Actor::System, Verb::Tick { limit: 100 });
            }
        };
        let by = if matches!(verb, Verb::MarkName(_)) { Actor::operator("test") } else { by };
        self.run(by, verb);
    }
}

async fn empty() -> Node {
    let node = Node::start().await;
    node.ask::<TldCreate>(json!({"name": "test", "model": "maximum", "roid_suffix": "TEST"})).await;
    node
}

async fn objects(node: &Node) -> Vec<Object> {
    let export = Export { zones: Vec::new(), contacts: true, reason: "test".into() };
    let mut text = Vec::new();
    node.client
        .stream(&export, |piece| {
            text.extend_from_slice(piece);
            Ok(())
        })
        .await
        .unwrap();
    let lines = text.split(|octet| *octet == b'\n').filter(|line| !line.is_empty()).skip(1);
    let mut all: Vec<Object> = lines.map(|line| serde_json::from_slice(line).unwrap()).collect();
    all.sort_by_key(|object| (object.kind(), object.name()));
    all
}

/// Brings everything, in an order in which it can come.
async fn bring(node: &Node, all: &[Object]) {
    let tried = node
        .client
        .call(&ImportTry { zones: Vec::new(), objects: all.to_vec(), import: None, watermark: None })
        .await
        .unwrap();
    assert_eq!(tried.refused, [], "the dry run");
    let begin = ImportBegin { zones: vec!["test".into()], source: "00".repeat(32), reason: "test".into() };
    let import = node.client.call(&begin).await.unwrap().import;
    let is_inside = |object: &Object| object.name().ends_with(".test");
    let (mut parts, mut servers) = (vec![Vec::new(); 3], Vec::new());
    let mut origins = std::collections::BTreeMap::new();
    for object in all {
        let object = match object.clone() {
            Object::Domain(mut domain) => {
                origins.insert(domain.name.clone(), (&domain.past).into());
                servers.push((domain.name.clone(), std::mem::take(&mut domain.hosts)));
                Object::Domain(domain)
            }
            other => other,
        };
        let part = match object.kind() {
            Kind::Domain => 1,
            Kind::Host if is_inside(&object) => 2,
            _ => 0,
        };
        parts[part].push(object);
    }
    let parts = parts.into_iter().map(|objects| (objects, Vec::new())).chain([(Vec::new(), servers)]);
    for (part, (objects, name_servers)) in (0..).zip(parts) {
        let request =
            ImportPart { import, part, objects, name_servers, origins: origins.clone(), watermark: None };
        let brought = node.client.call(&request).await.unwrap();
        assert_eq!((brought.refused, brought.next), (Vec::new(), part + 1));
    }
    node.client.call(&ImportEnd { import, reason: "test".into() }).await.unwrap();
}

#[tokio::test]
async fn any_registry_is_the_same_after_a_move() {
    let mut kinds = std::collections::BTreeSet::new();
    for seed in 0..6 {
        let node = empty().await;
        node.accredit(&["alpha", "beta", "gamma"]).await;
        (0..3).for_each(|n| node.create_contact(&format!("c-{n}")));
        let mut history = History { node, chance: seed, sent: 0 };
        let far = HostCreate { name: "ns.far.example".into(), addresses: Vec::new(), sponsor: None };
        history.run(Actor::Registrar(2), Verb::HostCreate(Box::new(far)));
        (0..400).for_each(|_| history.act());
        history.end();
        let before = objects(&history.node).await;

        let other = empty().await;
        other.advance_ms(history.node.now().0 - other.now().0);
        bring(&other, &before).await;
        let after = objects(&other).await;
        for (one, same) in before.iter().zip(&after) {
            assert!(one == same, "seed {seed}:\n{one:?}\n{same:?}");
            if let Object::Domain(domain) = one {
                kinds.extend(domain.rgp.iter().map(|rgp| rgp.status.clone()));
                kinds.extend(domain.past.transfer.iter().map(|transfer| transfer.status.clone()));
            }
        }
        assert_eq!(before.len(), after.len());
        history.node.stop().await;
        other.stop().await;
    }
    for reached in ["addPeriod", "redemptionPeriod", "pendingRestore", "pending", "serverApproved"] {
        assert!(kinds.contains(reached), "no history reached {reached}: {kinds:?}");
    }
}
