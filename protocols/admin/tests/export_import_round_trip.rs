//! Whatever state a registry is in, another one can take it over completely.

use crate::support::Node;
use escrow::{ObjectRecord, RecordKind};
use operations::{
    migration::{BeginImport, DryRunImport, ExportRegistry, FinishImport, SendImportBatch},
    tld::CreateTld,
};
use registry::{
    Actor, Command, RegistrarId, SvTrid,
    contact::ContactRole,
    domain::{
        DomainAddRem, DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
        NameServers, Period, PeriodUnit, RestoreOp, SecDns, SecDnsUpdate, TransferOp,
    },
    host::HostCreate,
    tld::{ReservationType, ReserveLabel},
    types::{
        authinfo::{AuthProof, NewAuthInfo},
        dnssec::Ds,
    },
};
use serde_json::json;
use test_support::Rng;

const DAY: i64 = 86_400_000;
const SECRET: &str = "aB3$aB3$aB3$aB3$aB3$";

/// A registry with a history that a seed decides.
struct RandomHistory {
    node: Node,
    rng: Rng,
    sent: u64,
}

impl RandomHistory {
    fn run(&mut self, by: Actor, command: Command) {
        self.sent += 1;
        // many commands are refused: that is part of a history
        self.node.backend.run(command, by, SvTrid { node: 9, boot: 9, seq: self.sent }).unwrap();
    }

    fn authinfo() -> NewAuthInfo {
        NewAuthInfo::for_import(&crate::support::KEYS, [1; 16], SECRET).unwrap()
    }

    /// Leaves names in the states that seldom last: deleted, restored without a report, and between two registrars.
    fn end(&mut self) {
        for n in 0..9 {
            let name = format!("n{n}.test");
            let parsed = registry::DomainName::parse(&name).unwrap();
            let Some(domain) = registry::domain::by_name(&self.node.backend.store().view(), &parsed).unwrap()
            else {
                continue;
            };
            let own = Actor::Registrar(domain.sponsor);
            if n % 3 == 0 {
                let proof = domain.authinfo.map_or(AuthProof::Wrong, AuthProof::Matches);
                let op = TransferOp::Request;
                let other = Actor::Registrar(RegistrarId(if domain.sponsor.0 == 2 { 3 } else { 2 }));
                self.run(other, Command::DomainTransfer(DomainTransfer { name, op, period: None, proof }));
            } else {
                self.run(
                    own.clone(),
                    Command::DomainDelete(DomainDelete { name: name.clone(), cltrid: None }),
                );
                let restore = DomainRestore {
                    name,
                    op: RestoreOp::Request,
                    report: None,
                    change: None,
                    overrules_case: None,
                };
                self.run(own, if n % 3 == 1 { Command::DomainRestore(restore) } else { Command::Heartbeat });
            }
        }
    }

    fn random_action(&mut self) {
        let by = Actor::Registrar(RegistrarId(*self.rng.choose(&[2, 2, 2, 3, 4])));
        let name = format!("n{}.test", self.rng.below(9));
        let inside = format!("ns1.n{}.test", self.rng.below(9));
        let years = |number| Some(Period { number, unit: PeriodUnit::Year });
        let command = match self.rng.below(20) {
            0..=3 => {
                let contact = format!("c-{}", self.rng.below(3));
                let hosts = [vec![], vec!["ns.far.example".to_owned()], vec![inside]];
                Command::DomainCreate(Box::new(DomainCreate {
                    name,
                    period: years(1 + u16::try_from(self.rng.below(3)).unwrap()),
                    name_servers: NameServers::Objects(self.rng.choose(&hosts).clone()),
                    registrant: Some(contact.clone()),
                    contacts: vec![(ContactRole::Admin, contact.clone()), (ContactRole::Tech, contact)],
                    authinfo: RandomHistory::authinfo(),
                    secdns: SecDns::default(),
                    sponsor: None,
                    options: Default::default(),
                }))
            }
            4 => Command::HostCreate(Box::new(HostCreate {
                name: inside,
                addresses: vec!["192.0.2.1".parse().unwrap()],
                sponsor: None,
            })),
            5 => {
                let expiry = registry::DomainName::parse(&name).ok().and_then(|name| {
                    registry::domain::by_name(&self.node.backend.store().view(), &name)
                        .unwrap()
                        .map(|it| it.expiry)
                });
                let expiry = expiry.map_or_else(String::new, |expiry| expiry.date());
                Command::DomainRenew(DomainRenew { name, from: expiry, period: years(1) })
            }
            6 | 17 => Command::DomainDelete(DomainDelete { name, cltrid: None }),
            7 => Command::DomainRestore(DomainRestore {
                name,
                op: RestoreOp::Request,
                report: None,
                change: None,
                overrules_case: None,
            }),
            8..=9 | 13..=16 => {
                let stored = RandomHistory::authinfo().stored.unwrap();
                let op = [TransferOp::Request, TransferOp::Approve, TransferOp::Reject, TransferOp::Cancel]
                    [self.rng.index(4)];
                Command::DomainTransfer(DomainTransfer {
                    name,
                    op,
                    period: None,
                    proof: AuthProof::Matches(stored),
                })
            }
            10..=11 => {
                let ds = Ds { key_tag: 7, algorithm: 13, digest_type: 2, digest: [0xA5; 32].into() };
                let servers = NameServers::Objects(vec![inside]);
                let add = match self.rng.below(3) {
                    0 => DomainAddRem { statuses: vec!["clientHold".into()], ..DomainAddRem::default() },
                    1 => DomainAddRem { hosts: servers, ..DomainAddRem::default() },
                    _ => DomainAddRem {
                        statuses: vec!["clientRenewProhibited".into()],
                        ..DomainAddRem::default()
                    },
                };
                let mut update = DomainUpdate { name, add, ..DomainUpdate::default() };
                if self.rng.below(2) == 0 {
                    let add = SecDns { ds: vec![ds], ..SecDns::default() };
                    update.secdns = Some(SecDnsUpdate { add, ..SecDnsUpdate::default() });
                }
                Command::DomainUpdate(Box::new(update))
            }
            12 => Command::ReserveLabel(ReserveLabel {
                tld: "test".into(),
                label: format!("m{}", self.rng.below(5)),
                kind: *self.rng.choose(&[ReservationType::Reserved, ReservationType::Blocked]),
                note: "kept".into(),
            }),
            _ => {
                let days = i64::try_from(self.rng.below(12)).unwrap();
                self.node.advance_ms(DAY * days);
                return self.run(Actor::System, Command::Tick { limit: 100 });
            }
        };
        let by = if matches!(command, Command::ReserveLabel(_)) { Actor::operator("test") } else { by };
        self.run(by, command);
    }
}

async fn empty() -> Node {
    let node = Node::start().await;
    node.request::<CreateTld>(
        json!({"name": "test", "open": true, "model": "maximum", "roid_suffix": "TEST"}),
    )
    .await;
    node
}

pub async fn objects(node: &Node) -> Vec<ObjectRecord> {
    let export = ExportRegistry { zones: Vec::new(), contacts: true, reason: "test".into(), deposit: false };
    let mut text = Vec::new();
    node.client
        .stream(&export, |chunk| {
            text.extend_from_slice(chunk);
            Ok(())
        })
        .await
        .unwrap();
    let lines = text.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()).skip(1);
    let mut all: Vec<ObjectRecord> = lines.map(|line| serde_json::from_slice(line).unwrap()).collect();
    all.sort_by_key(|object| (object.kind(), object.name()));
    all
}

/// Brings everything, in an order in which it can come.
async fn import_all(node: &Node, all: &[ObjectRecord]) {
    let tried = node
        .client
        .call(&DryRunImport { zones: Vec::new(), objects: all.to_vec(), import: None, watermark: None })
        .await
        .unwrap();
    assert_eq!(tried.refused, [], "the dry run");
    let begin = BeginImport {
        zones: vec!["test".into()],
        source: "00".repeat(32),
        reason: "test".into(),
        reports_steps: false,
        move_settings: None,
    };
    let import = node.client.call(&begin).await.unwrap().import;
    let is_inside = |object: &ObjectRecord| object.name().ends_with(".test");
    let mut parts = vec![Vec::new(); 3];
    let mut servers = Vec::new();
    let mut origins = std::collections::BTreeMap::new();
    for object in all {
        let object = match object.clone() {
            ObjectRecord::Domain(mut domain) => {
                origins.insert(domain.name.clone(), (&domain.past).into());
                servers.push((domain.name.clone(), std::mem::take(&mut domain.hosts)));
                ObjectRecord::Domain(domain)
            }
            other => other,
        };
        let part = match object.kind() {
            RecordKind::Domain => 1,
            RecordKind::Host if is_inside(&object) => 2,
            _ => 0,
        };
        parts[part].push(object);
    }
    let parts = parts.into_iter().map(|objects| (objects, Vec::new())).chain([(Vec::new(), servers)]);
    for (part, (objects, name_servers)) in (0..).zip(parts) {
        let request = SendImportBatch {
            import,
            part,
            objects,
            name_servers,
            origins: origins.clone(),
            watermark: None,
        };
        let brought = node.client.call(&request).await.unwrap();
        assert_eq!((brought.refused, brought.next), (Vec::new(), part + 1));
    }
    node.client.call(&FinishImport { import, reason: "test".into(), force: false }).await.unwrap();
}

#[tokio::test]
async fn export_and_import_preserve_any_registry() {
    let mut kinds = std::collections::BTreeSet::new();
    for seed in test_support::seeds(6) {
        let node = empty().await;
        node.create_registrars(&["alpha", "beta", "gamma"]).await;
        (0..3).for_each(|n| node.create_contact(&format!("c-{n}")));
        let mut history = RandomHistory { node, rng: Rng::new(seed), sent: 0 };
        let far = HostCreate { name: "ns.far.example".into(), addresses: Vec::new(), sponsor: None };
        history.run(Actor::Registrar(RegistrarId(2)), Command::HostCreate(Box::new(far)));
        (0..400).for_each(|_| history.random_action());
        history.end();
        let before = objects(&history.node).await;

        let other = empty().await;
        other.advance_ms(history.node.now().0 - other.now().0);
        import_all(&other, &before).await;
        let after = objects(&other).await;
        for (one, same) in before.iter().zip(&after) {
            assert!(one == same, "seed {seed}:\n{one:?}\n{same:?}");
            if let ObjectRecord::Domain(domain) = one {
                kinds.extend(domain.rgp.iter().map(|rgp| rgp.status.clone()));
                kinds.extend(domain.past.transfer.iter().map(|transfer| transfer.status.clone()));
            }
        }
        assert_eq!(before.len(), after.len());
        history.node.stop().await;
        other.stop().await;
    }
    for reached in ["addPeriod", "redemptionPeriod", "pendingRestore", "pending", "serverApproved"] {
        test_support::assert_reached(kinds.contains(reached), reached);
    }
}
