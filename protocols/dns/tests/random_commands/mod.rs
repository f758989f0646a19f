//! Three nodes in memory that apply the same log, with a registrar that sends random commands.

use registry::{
    Actor, Command, HostId, Outcome, RegistrarId, Standalone, SvTridGenerator, Timestamp,
    crypto::{password_hash, seal::Keys},
    domain::{DomainAddRem, DomainCreate, DomainDelete, DomainUpdate, NameServers, SecDns},
    engine::{
        feature_level::{LevelRaise, NEWEST},
        tables::{DOMAIN, HOST},
    },
    host::{HostAddRem, HostCreate, HostDelete, HostUpdate},
    import::{ImportBegin, ImportEnd},
    registrar::{RegistrarCreate, RegistrarProfile},
    repository::RepositoryCreate,
    tld::{DnsPolicy, Percent, Policy, TldCreate, ZoneNameServer},
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        dnssec::Ds,
    },
    zone::{self, ProviderRemove, ProviderSet, ZoneDecide, ZoneDecision, ZoneFollower, ZonePublish},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
};
use storage::{Read, View};
use test_support::Rng;

pub const PROVIDER: &str = "quay";
pub const SECRET: [u8; zone::TSIG_SECRET_LEN] = [9; zone::TSIG_SECRET_LEN];
const TTL: u32 = 3600;

pub struct Registrar {
    /// The first one leads.
    pub nodes: [Standalone; 3],
    clock: Arc<AtomicI64>,
    trids: SvTridGenerator,
    follower: ZoneFollower,
    rng: Rng,
    by: Actor,
}

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; 64])]))
}

impl Registrar {
    pub fn new(seed: u64) -> Registrar {
        Registrar::with_shrink_max(seed, Percent(100))
    }

    /// With a zone that withholds the removals of `d40.example` to `d54.example`.
    pub fn with_withheld_removals(seed: u64) -> Registrar {
        let mut new = Registrar::with_shrink_max(seed, Percent(1));
        let host = "ns9.elsewhere.invalid";
        new.run(Command::HostCreate(Box::new(HostCreate {
            name: host.into(),
            addresses: Vec::new(),
            sponsor: None,
        })));
        for n in 40..55 {
            let name_servers = NameServers::Objects(vec![host.to_owned()]);
            let create = DomainCreate { name_servers, ..new.create(format!("d{n}.example"), host) };
            new.run(Command::DomainCreate(Box::new(create)));
        }
        new.publish();
        for n in 40..55 {
            new.run(Command::DomainDelete(DomainDelete { name: format!("d{n}.example"), cltrid: None }));
        }
        new.publish();
        new
    }

    /// With `d50.example` to `d54.example`, which have one name server and no DS record.
    pub fn with_unsigned_delegations() -> Registrar {
        let mut new = Registrar::new(0);
        // So the delegations are the last changes of the zone.
        new.publish();
        let host = "ns9.elsewhere.invalid";
        let create = HostCreate { name: host.into(), addresses: Vec::new(), sponsor: None };
        new.run(Command::HostCreate(Box::new(create)));
        for n in 50..55 {
            let name_servers = NameServers::Objects(vec![host.to_owned()]);
            let random = new.create(format!("d{n}.example"), host);
            let create = DomainCreate { name_servers, secdns: SecDns::default(), ..random };
            new.run(Command::DomainCreate(Box::new(create)));
        }
        new.publish();
        new
    }

    pub fn approve_removals(&self) {
        let approve = ZoneDecide { zone: "example".into(), decision: ZoneDecision::Approve };
        assert!(matches!(self.replicate(Command::ZoneDecide(approve), Actor::System), Outcome::Done(_)));
    }

    fn with_shrink_max(seed: u64, dns_shrink_max: Percent) -> Registrar {
        let clock = Arc::new(AtomicI64::new(1_800_000_000_000));
        let nodes = [(); 3].map(|()| {
            let read = clock.clone();
            Standalone::memory(Arc::new(move || Timestamp(read.load(Ordering::Relaxed))))
        });
        let trids = SvTridGenerator::new(1, 0xb007);
        let follower = ZoneFollower::default();
        let mut new = Registrar { nodes, clock, trids, follower, rng: Rng::new(seed), by: Actor::System };
        new.bootstrap(dns_shrink_max);
        new.by = Actor::Registrar(RegistrarId(2));
        new
    }

    fn bootstrap(&mut self, dns_shrink_max: Percent) {
        let found = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        };
        let servers = ["a.nic.example 192.0.2.53", "ns.elsewhere.invalid"];
        let servers =
            servers.iter().map(|server| ZoneNameServer::try_from((*server).to_owned()).unwrap()).collect();
        let policy = Policy {
            dns: DnsPolicy { servers, ..DnsPolicy::default() },
            dns_shrink_max,
            ..Policy::default()
        };
        let password =
            password_hash::seal(&keys(), "main", "alpha", [1; 16], [1; 12], "alpha-secret").unwrap();
        let registrar = RegistrarCreate {
            handle: "alpha".into(),
            profile: RegistrarProfile { name: "Alpha".into(), ..RegistrarProfile::default() },
            password,
            certificate: None,
            allow_from: Vec::new(),
            sessions_max: 1,
        };
        let secret = zone::seal_secret(&keys(), "main", PROVIDER, [3; 12], &SECRET).unwrap();
        let provider = ProviderSet {
            name: PROVIDER.into(),
            secret: Some(secret),
            secondaries: Vec::new(),
            ..ProviderSet::default()
        };
        for command in [
            Command::LevelRaise(LevelRaise { to: NEWEST }),
            Command::RepositoryCreate(found),
            Command::TldCreate(Box::new(TldCreate {
                name: "example".into(),
                roid_suffix: "EX".into(),
                policy,
            })),
            Command::RegistrarCreate(Box::new(registrar)),
            Command::ProviderSet(provider),
        ] {
            assert!(matches!(self.run(command), Outcome::Done(_)));
        }
    }

    pub fn keys(&self) -> Arc<Keys> {
        Arc::new(keys())
    }

    pub fn view(&self) -> View {
        self.nodes[0].store().view()
    }

    fn run(&mut self, command: Command) -> Outcome {
        self.replicate(command, self.by.clone())
    }

    fn replicate(&self, command: Command, by: Actor) -> Outcome {
        let svtrid = self.trids.next();
        for follower in &self.nodes[1..] {
            follower.run(command.clone(), by.clone(), svtrid).unwrap();
        }
        self.nodes[0].run(command, by, svtrid).unwrap()
    }

    /// Lets the next node lead. It remembers nothing of what the old leader published.
    pub fn change_leader(&mut self) {
        self.nodes.rotate_left(1);
        self.follower = ZoneFollower::default();
    }

    pub fn add_secondary(&mut self, at: std::net::SocketAddr) {
        let secondaries =
            vec![zone::Secondary { at, behind_signer: false, public: false, extra_addresses: Vec::new() }];
        let set = ProviderSet { name: PROVIDER.into(), secret: None, secondaries, ..ProviderSet::default() };
        assert!(matches!(self.replicate(Command::ProviderSet(set), Actor::System), Outcome::Done(_)));
    }

    /// Ends an import, and publishes a batch that is not the last.
    pub fn publish_part_of_an_import(&mut self) {
        let zone = registry::DomainName::parse("example").unwrap();
        for command in [
            Command::ImportBegin(ImportBegin {
                tlds: vec![zone.to_string()],
                source: [0; 32],
                new_tld: None,
                progress: None,
            }),
            Command::ImportEnd(ImportEnd { import: 1 }),
            Command::ZonePublish(Box::new(ZonePublish {
                zone,
                names: Vec::new(),
                upto: None,
                blocked: Vec::new(),
                unblocked_upto: None,
            })),
        ] {
            assert!(matches!(self.replicate(command, Actor::System), Outcome::Done(_)));
        }
    }

    pub fn remove_provider(&mut self) {
        self.by = Actor::System;
        self.run(Command::ProviderRemove(ProviderRemove { name: PROVIDER.into() }));
    }

    /// Publishes until there is nothing left to publish.
    pub fn publish(&mut self) {
        loop {
            let step = self.follower.step(&self.view()).unwrap();
            if step.publish.is_empty() && !step.more {
                return;
            }
            for publish in step.publish {
                let outcome = self.replicate(Command::ZonePublish(Box::new(publish)), Actor::System);
                assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
            }
        }
    }

    fn domain(&mut self) -> String {
        format!("d{}.example", self.rng.below(40))
    }

    fn host(&mut self) -> String {
        match self.rng.below(4) {
            0 => format!("ns{}.elsewhere.invalid", self.rng.below(5)),
            _ => format!("ns{}.{}", self.rng.below(2), self.domain()),
        }
    }

    fn addresses(&mut self) -> Vec<IpAddr> {
        let n = u8::try_from(self.rng.below(200)).unwrap();
        let v6: IpAddr = [0x2001, 0xdb8, 0, 0, 0, 0, 0, u16::from(n)].into();
        if n % 3 == 0 { vec![[192, 0, 2, n].into(), v6] } else { vec![[192, 0, 2, n].into()] }
    }

    /// Sends one command. Many are refused.
    pub fn send_random_command(&mut self) {
        let pause = self.rng.below(300).try_into().unwrap();
        self.clock.fetch_add(pause, Ordering::Relaxed);
        let domain = self.domain();
        let host = self.host();
        let hosts = NameServers::Objects(vec![host.clone()]);
        let part = DomainAddRem { hosts, ..DomainAddRem::default() };
        let hold = DomainAddRem { statuses: vec!["clientHold".into()], ..DomainAddRem::default() };
        let update = |add, rem| {
            let name = domain.clone();
            Command::DomainUpdate(Box::new(DomainUpdate { name, add, rem, ..DomainUpdate::default() }))
        };
        let addresses = if host.ends_with("example") { self.addresses() } else { Vec::new() };
        let command = match self.rng.below(16) {
            0..4 => Command::DomainCreate(Box::new(self.create(domain, &host))),
            4 | 5 => Command::HostCreate(Box::new(HostCreate { name: host, addresses, sponsor: None })),
            6..9 => update(part, DomainAddRem::default()),
            9 => update(DomainAddRem::default(), part),
            10 => update(hold, DomainAddRem::default()),
            11 => update(DomainAddRem::default(), hold),
            12 => Command::DomainDelete(DomainDelete { name: domain, cltrid: None }),
            13 => Command::HostDelete(HostDelete { name: host }),
            14 => {
                let add = HostAddRem { addresses, ..HostAddRem::default() };
                Command::HostUpdate(Box::new(HostUpdate { name: host, add, ..HostUpdate::default() }))
            }
            _ => {
                let new_name = Some(format!("ns{}.{domain}", self.rng.below(2)));
                Command::HostUpdate(Box::new(HostUpdate { name: host, new_name, ..HostUpdate::default() }))
            }
        };
        let outcome = self.run(command);
        assert!(!matches!(outcome, Outcome::Internal), "a defect");
    }

    fn create(&mut self, name: String, host: &str) -> DomainCreate {
        let with_host = self.rng.below(2) == 0;
        let digest = [u8::try_from(self.rng.below(250)).unwrap(); 32];
        let ds = Ds { key_tag: 7, algorithm: 13, digest_type: 2, digest: digest.into() };
        DomainCreate {
            name,
            period: None,
            name_servers: NameServers::Objects(if with_host { vec![host.to_owned()] } else { Vec::new() }),
            registrant: None,
            contacts: Vec::new(),
            authinfo: NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None },
            secdns: if with_host { SecDns { ds: vec![ds], ..SecDns::default() } } else { SecDns::default() },
            sponsor: None,
            options: Default::default(),
        }
    }

    /// The expected delegations and glue as lines, derived only from domains and hosts.
    pub fn expected(&self) -> BTreeSet<String> {
        let view = self.view();
        let hosts: BTreeMap<HostId, _> = view.range(&HOST, ..).map(Result::unwrap).collect();
        let mut lines = BTreeSet::new();
        for item in view.range(&DOMAIN, ..) {
            let (name, domain) = item.unwrap();
            if domain.delegation().is_none() {
                continue;
            }
            for host in domain.hosts.iter().map(|id| &hosts[id]) {
                lines.insert(format!("{name}. {TTL} IN NS {}.", host.name));
                if host.name.as_str().ends_with(".example") {
                    lines.extend(host.addresses.iter().map(|address| {
                        let kind = if address.is_ipv4() { "A" } else { "AAAA" };
                        format!("{}. {TTL} IN {kind} {address}", host.name)
                    }));
                }
            }
            lines.extend(domain.ds.iter().map(|ds| {
                format!(
                    "{name}. {TTL} IN DS {} {} {} {}",
                    ds.key_tag,
                    ds.algorithm,
                    ds.digest_type,
                    ds.digest_hex()
                )
            }));
        }
        lines
    }
}
