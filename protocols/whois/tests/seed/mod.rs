//! A small sample repository, the same in every run. The golden answers show it. The tests of the other query services
//! use it too.
//!
//! The TLD `test` requires contacts, `example` accepts none, and `münchen` is internationalized. Time begins at
//! 2026-11-24T16:59:00Z and advances one minute with each command.

#![allow(dead_code, reason = "each test file uses its part")]

pub mod lifecycle_domains;
pub mod server;

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
};

use registry::{
    Actor, Command, MINUTE_MS, Outcome, Standalone, SvTridGenerator, Timestamp,
    contact::{
        ContactCreate, ContactData, ContactRole, Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType,
        PreparedContact,
    },
    crypto::seal::{Keys, NONCE_BYTES, SECRET_LEN, SealContext},
    domain::{DomainCreate, NameServers, Period, PeriodUnit, SecDns},
    engine::feature_level::{LevelRaise, NEWEST},
    host::HostCreate,
    registrar::{PostalAddress, RegistrarCreate, RegistrarProfile},
    repository::{self, RepositoryCreate},
    tld::{DataModel, DnssecInterface, HostModel, Policy, ReservationType, ReserveLabel, TldCreate},
    types::{
        authinfo::{NewAuthInfo, SALT_LEN},
        dnssec::{DnsKey, Ds},
    },
    verification::RegistrantKind,
};

const REPOSITORY: &str = "main";

/// Creates the sample repository.
pub fn repository() -> Standalone {
    let seed = Seed::new();
    seed.policy();
    seed.contacts();
    seed.domains();
    seed.namesakes();
    seed.backend
}

/// Creates the domain `example.shop`. Its TLD uses host attributes and DNSSEC keys.
pub fn other_forms() -> Standalone {
    let seed = Seed::new();
    seed.policy();
    let hosts = HostModel::Attributes;
    let dnssec = DnssecInterface::Key;
    let policy = Policy { hosts, dnssec, ..Policy::default() };
    let create = TldCreate { name: "shop".into(), roid_suffix: "SHOP".into(), policy };
    seed.run(Command::TldCreate(Box::new(create)));
    let glue = vec!["192.0.2.53".parse().unwrap(), "2001:db8::53".parse().unwrap()];
    let mut domain = minimal("example.shop", "alpha");
    domain.name_servers = NameServers::Attributes(vec![
        ("ns1.example.shop".into(), glue),
        ("ns.provider.net".into(), Vec::new()),
    ]);
    domain.secdns.keys = vec![DnsKey { flags: 257, protocol: 3, algorithm: 15, key: [0xA5; 32].into() }];
    seed.run(Command::DomainCreate(Box::new(domain)));
    seed.backend
}

struct Seed {
    backend: Standalone,
    keys: Keys,
    ids: SvTridGenerator,
}

impl Seed {
    fn new() -> Seed {
        let begin = Timestamp::parse("2026-11-24T16:59:00Z").unwrap().0;
        let now = AtomicI64::new(begin);
        let clock = move || Timestamp(now.fetch_add(MINUTE_MS, Ordering::SeqCst));
        Seed { backend: Standalone::memory(Arc::new(clock)), keys: keys(), ids: SvTridGenerator::new(1, 1) }
    }

    fn run(&self, command: Command) {
        let by = Actor::operator("seed");
        let outcome = self.backend.run(command, by, self.ids.next()).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    fn policy(&self) {
        self.run(Command::LevelRaise(LevelRaise { to: NEWEST }));
        self.run(Command::RepositoryCreate(RepositoryCreate {
            name: REPOSITORY.into(),
            roid_suffix: "NAMINGO".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        }));
        self.tld("test", DataModel::Maximum, "TEST");
        self.tld("example", DataModel::Minimum, "EXAMPLE");
        self.tld("xn--mnchen-3ya", DataModel::Minimum, "MUENCHEN");
        self.registrar(
            "alpha",
            RegistrarProfile {
                name: "Alpha Names Ltd.".into(),
                iana_id: Some(9995),
                url: Some("https://alpha.example/".into()),
                whois_server: Some("whois.alpha.example".into()),
                rdap_url: Some("https://rdap.alpha.example/".into()),
                abuse_email: Some("abuse@alpha.example".into()),
                abuse_phone: Some("+31.201234567".into()),
                address: Some(PostalAddress {
                    street: vec!["2 Registrar Square".into()],
                    city: "Amsterdam".into(),
                    state: None,
                    postal_code: Some("1012 AB".into()),
                    country: "NL".into(),
                }),
                phone: Some("+31.207654321".into()),
                fax: None,
                email: Some("info@alpha.example".into()),
            },
        );
        self.registrar(
            "beta",
            RegistrarProfile { name: "Beta & Söhne".into(), ..RegistrarProfile::default() },
        );
        self.reserve("reserved", ReservationType::Reserved);
        self.reserve("blocked", ReservationType::Blocked);
    }

    fn tld(&self, name: &str, data: DataModel, roid_suffix: &str) {
        let contacts = match data {
            DataModel::Minimum | DataModel::Registrar => [].into(),
            DataModel::Maximum => [ContactRole::Admin, ContactRole::Tech].into(),
        };
        // Names are transferred a year after their authInfo was set.
        let policy = Policy { icann: name == "test", data, contacts, authinfo_days: 0, ..Policy::default() };
        let name = name.into();
        let roid_suffix = roid_suffix.into();
        self.run(Command::TldCreate(Box::new(TldCreate { name, roid_suffix, policy })));
    }

    fn registrar(&self, handle: &str, profile: RegistrarProfile) {
        let context = SealContext { repository: REPOSITORY, kind: "password", handle };
        let password = self.keys.seal(&context, [1; NONCE_BYTES], b"not used here").unwrap();
        let handle = handle.into();
        let certificate = None;
        let allow_from = Vec::new();
        let sessions_max = 100;
        let create = RegistrarCreate { handle, profile, password, certificate, allow_from, sessions_max };
        self.run(Command::RegistrarCreate(Box::new(create)));
    }

    fn reserve(&self, label: &str, kind: ReservationType) {
        let tld = "example".into();
        let label = label.into();
        let note = "a note that is not public".into();
        self.run(Command::ReserveLabel(ReserveLabel { tld, label, kind, note }));
    }

    /// Creates contacts: `jane` discloses nothing, `desk` everything, `firm` its organization and phone numbers.
    fn contacts(&self) {
        let jane = contact_data("Jane Doe", None);
        self.contact("jane", &jane);
        let int = PostalInfoType::Int;
        let all = vec![
            DiscloseItem::Name(int),
            DiscloseItem::Org(int),
            DiscloseItem::Address(int),
            DiscloseItem::Voice,
            DiscloseItem::Email,
        ];
        let mut desk = contact_data("Help Desk", Some("Alpha Names Ltd."));
        desk.disclose = Some(Disclose { show: true, items: all });
        self.contact("desk", &desk);
        let mut firm = contact_data("John Doe", Some("Example B.V."));
        let items = vec![DiscloseItem::Org(int), DiscloseItem::Voice, DiscloseItem::Fax];
        firm.disclose = Some(Disclose { show: true, items });
        self.contact("firm", &firm);
    }

    fn contact(&self, handle: &str, data: &ContactData) {
        let repository = repository::load(&self.backend.store().view()).unwrap();
        let data = PreparedContact::new(&self.keys, &repository, handle, [2; NONCE_BYTES], data).unwrap();
        let mut create = ContactCreate::new(handle.into(), data, self.authinfo());
        create.sponsor = Some("alpha".into());
        self.run(Command::ContactCreate(Box::new(create)));
    }

    fn authinfo(&self) -> NewAuthInfo {
        NewAuthInfo::for_import(&self.keys, [3; SALT_LEN], "").unwrap()
    }

    fn domains(&self) {
        self.host("ns1.provider.net", "alpha", &[]);
        self.host("ns2.provider.net", "alpha", &[]);
        let servers = ["ns1.provider.net", "ns2.provider.net"];
        let ds = Ds { key_tag: 12345, algorithm: 13, digest_type: 2, digest: vec![0xA5; 32].into() };
        let mut thick = self.domain("example.test", "alpha", &servers);
        thick.secdns.ds = vec![ds];
        thick.registrant = Some("jane".into());
        let admin = (ContactRole::Admin, "firm".into());
        thick.contacts = vec![admin, (ContactRole::Tech, "desk".into())];
        self.run(Command::DomainCreate(Box::new(thick)));
        self.host("ns1.example.test", "alpha", &["192.0.2.53", "2001:db8::53"]);
        let mut team = self.domain("team.test", "alpha", &["ns1.example.test"]);
        team.registrant = Some("firm".into());
        let both = [(ContactRole::Tech, "jane".into()), (ContactRole::Tech, "desk".into())];
        team.contacts = vec![(ContactRole::Admin, "jane".into())];
        team.contacts.extend(both);
        self.run(Command::DomainCreate(Box::new(team)));
        let thin = self.domain("plain.example", "beta", &[]);
        self.run(Command::DomainCreate(Box::new(thin)));
        let bier = self.domain("bier.xn--mnchen-3ya", "beta", &["ns1.provider.net", "ns1.example.test"]);
        self.run(Command::DomainCreate(Box::new(bier)));
    }

    /// Creates two registrars with the same name. One of them has an RDAP service.
    fn namesakes(&self) {
        let profile =
            |iana_id| RegistrarProfile { name: "Twin Names".into(), iana_id, ..RegistrarProfile::default() };
        self.registrar("twin-1", profile(None));
        let rdap_url = Some("https://rdap.twin.example/".into());
        self.registrar("twin-2", RegistrarProfile { rdap_url, ..profile(Some(1234)) });
    }

    fn host(&self, name: &str, sponsor: &str, addresses: &[&str]) {
        let addresses = addresses.iter().map(|a| a.parse().unwrap()).collect();
        let create = HostCreate { name: name.into(), addresses, sponsor: Some(sponsor.into()) };
        self.run(Command::HostCreate(Box::new(create)));
    }

    fn domain(&self, name: &str, sponsor: &str, servers: &[&str]) -> DomainCreate {
        let name_servers = NameServers::Objects(servers.iter().map(ToString::to_string).collect());
        DomainCreate { name_servers, ..minimal(name, sponsor) }
    }
}

/// Creates a domain for two years without contacts or name servers.
pub fn minimal(name: &str, sponsor: &str) -> DomainCreate {
    DomainCreate {
        name: name.into(),
        period: Some(Period { number: 2, unit: PeriodUnit::Year }),
        name_servers: NameServers::Objects(vec![]),
        registrant: None,
        contacts: vec![],
        authinfo: NewAuthInfo::for_import(&keys(), [3; SALT_LEN], "").unwrap(),
        secdns: SecDns::default(),
        sponsor: Some(sponsor.into()),
        options: Default::default(),
    }
}

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]))
}

fn contact_data(name: &str, org: Option<&str>) -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
            name: name.into(),
            org: org.map(Into::into),
            street: vec!["1 Canal Street".into(), "Third Floor".into()],
            city: "Amsterdam".into(),
            state: Some("Noord-Holland".into()),
            postal_code: Some("1012 AB".into()),
            country: "NL".into(),
        }],
        voice: Some(Phone { number: "+31.207654321".into(), extension: Some("42".into()) }),
        fax: None,
        email: "someone@mail.example".into(),
        disclose: None,
        kind: RegistrantKind::default(),
        identity: None,
    }
}
