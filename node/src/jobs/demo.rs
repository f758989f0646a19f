//! Fills an empty repository with the demonstration data of `dev`: two zones, three registrars, and a domain with
//! contacts and name servers. If it was interrupted, it continues where it stopped.

use super::Jobs;
use crate::random::random;
use job::Spec;
use registry::{
    Actor, Backend, DomainName, Freshness, Outcome, Refusal, Unavailable, Verb,
    authinfo::{NewAuthInfo, Strength},
    contact::{ContactCreate, ContactData, ContactRole, Disclose, Item, Phone, Postal, PostalKind, Prepared},
    domain::{self, DomainCreate, NameServers, SecDns},
    host::HostCreate,
    password,
    person::{self, CODE_SECRET, CodeSecret, PersonAdd, Role},
    registrar::{PostalAddress, Profile, RegistrarCreate},
    seal::{Keys, SealFault, Sealed},
    tld::{DataModel, Ground, Policy, Tell, TldCreate, Who},
    verification::{Claim, HolderKind},
};
use std::time::Duration;

/// The demonstration registrars with their IANA IDs, which are reserved for tests.
pub const REGISTRARS: [(&str, u32); 3] = [("alpha", 9995), ("beta", 9996), ("gamma", 9997)];
/// The demonstration users with the secrets for their one-time codes. Two work for the registry, because some changes
/// need two people. The third owns a registrar.
pub const PEOPLE: [(&str, &[u8; CODE_SECRET]); 3] = [
    ("staff", b"namingo-dev-staff-01"),
    ("colleague", b"namingo-dev-colle-01"),
    ("alpha", b"namingo-dev-alpha-01"),
];
/// The demonstration domain.
pub const DOMAIN: &str = "example.test";

/// Sessions of a demonstration registrar on one node. Enough for a load generator.
const SESSIONS_MAX: u32 = 200;

const LOOK: Duration = Duration::from_millis(50);

impl Jobs {
    /// Creates the data. Works only on the leader, and ends when the data is complete.
    pub async fn demonstrate(self) {
        let cluster = self.cluster.clone();
        let can_fill =
            move || cluster.is_leader() && registry::repository::load(&cluster.store().view()).is_ok();
        let spec = Spec { every: LOOK, retry: LOOK, retry_max: Duration::from_secs(1), ..Spec::DEFAULT };
        let mut job = self.frame.register("demo-data", spec).only_while(can_fill);
        loop {
            tokio::select! {
                biased;
                () = self.demonstrated() => return,
                _ = job.wait() => {}
            }
            job.run(self.fill(self.ring.keys())).await;
        }
    }

    /// Waits until this node can read the data.
    pub async fn demonstrated(&self) {
        while !self.is_demonstrated().await {
            tokio::time::sleep(LOOK).await;
        }
    }

    async fn is_demonstrated(&self) -> bool {
        let Ok(view) = self.cluster.view(Freshness::Local).await else { return false };
        DomainName::parse(DOMAIN).is_ok_and(|name| matches!(domain::by_name(&view, &name), Ok(Some(_))))
    }

    async fn fill(&self, keys: &Keys) -> Result<(), String> {
        let view = self.cluster.view(Freshness::Linearizable).await.map_err(|e| e.to_string())?;
        let all = registry::repository::load(&view).map_err(|_| "the repository is not founded yet")?;
        let repository = all.name.clone();
        let level = registry::level::of(&view).map_err(|fault| fault.to_string())?;
        drop(view);
        let sealed = |e: SealFault| e.to_string();
        let mut steps = zones(Policy::for_new_tld(level));
        for (handle, iana_id) in REGISTRARS {
            let secret = format!("{handle}-secret");
            let password =
                password::seal(keys, &repository, handle, (random(), random()), &secret).map_err(sealed)?;
            steps.push(registrar(handle, iana_id, password));
        }
        for (name, octets) in PEOPLE {
            let (fresh, password) = ((random(), random()), format!("{name}-secret"));
            let password =
                person::seal_password(keys, &repository, name, fresh, &password).map_err(sealed)?;
            let secret = CodeSecret::new(*octets);
            let codes = person::seal_code_secret(keys, &repository, name, random(), &secret);
            steps.push(user(name, password, codes.map_err(sealed)?));
        }
        steps.push(domain("demo-dns.example", None, &[]));
        for n in 1..=2 {
            steps.push(host(n));
        }
        for (handle, name) in
            [("demo-holder", "Robin Holder"), ("demo-admin", "Ada Admin"), ("demo-tech", "Toni Tech")]
        {
            let data = person(name);
            let data = Prepared::new(keys, &all, handle, random(), &data).map_err(sealed)?;
            let mut create = ContactCreate::new(handle.into(), data, unset());
            create.sponsor = Some("alpha".into());
            steps.push(Verb::ContactCreate(Box::new(create)));
        }
        steps.push(domain(DOMAIN, Some("demo-holder"), &["ns1.demo-dns.example", "ns2.demo-dns.example"]));
        for step in steps {
            self.once(step).await?;
        }
        Ok(())
    }

    async fn once(&self, verb: Verb) -> Result<(), String> {
        let what = verb.object();
        match self.submit(verb, Actor::System).await {
            Ok(
                Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. } | Refusal::PersonInvalid { .. }),
            ) => Ok(()),
            Ok(Outcome::Refused(no)) => Err(format!("{what}: {no}")),
            Ok(other) => Err(format!("{what}: {other:?}")),
            Err(Unavailable::Unknown { svtrid }) => {
                Err(format!("{what}: {svtrid} may have been carried out"))
            }
            Err(why) => Err(format!("{what}: {why}")),
        }
    }
}

fn zones(defaults: Policy) -> Vec<Verb> {
    let zone = |name: &str, roid_suffix: &str, policy| {
        Verb::TldCreate(Box::new(TldCreate { name: name.into(), roid_suffix: roid_suffix.into(), policy }))
    };
    let contacts = [ContactRole::Admin, ContactRole::Tech].into();
    let ground = |who, ground: &str, fields: &[Claim], people, tell| Ground {
        who,
        ground: ground.into(),
        fields: fields.iter().copied().collect(),
        people,
        tell,
    };
    let disclosure = vec![
        ground(Who::Authority, "crime", &Claim::ALL, 1, Tell::Later),
        ground(Who::Anyone, "rights", &[Claim::Name, Claim::Address], 2, Tell::After),
    ];
    vec![
        zone("test", "TEST", Policy { data: DataModel::Maximum, contacts, disclosure, ..defaults.clone() }),
        zone("example", "EXAMPLE", defaults),
    ]
}

fn registrar(handle: &str, iana_id: u32, password: Sealed) -> Verb {
    let profile = Profile {
        name: format!("Registrar {} (demonstration)", handle[..1].to_uppercase() + &handle[1..]),
        iana_id: Some(iana_id),
        url: Some(format!("https://{handle}.example/")),
        whois_server: Some(format!("whois.{handle}.example")),
        rdap_url: Some(format!("https://rdap.{handle}.example/")),
        abuse_email: Some(format!("abuse@{handle}.example")),
        abuse_phone: Some("+1.2025550100".into()),
        address: Some(PostalAddress {
            street: vec!["2 Registrar Square".into()],
            city: "Exampleton".into(),
            state: None,
            postal_code: Some("00000".into()),
            country: "NL".into(),
        }),
        phone: Some("+1.2025550101".into()),
        fax: None,
        email: Some(format!("info@{handle}.example")),
    };
    Verb::RegistrarCreate(Box::new(RegistrarCreate {
        handle: handle.into(),
        profile,
        password,
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_MAX,
    }))
}

/// Creates an administrator of the registry, or the owner of the registrar with that name.
fn user(name: &str, password: Sealed, code_secret: Sealed) -> Verb {
    let registrar = REGISTRARS.iter().map(|(handle, _)| *handle).find(|handle| *handle == name);
    Verb::PersonAdd(Box::new(PersonAdd {
        name: name.into(),
        role: if registrar.is_some() { Role::Owner } else { Role::Administrator },
        registrar: registrar.map(Into::into),
        until: None,
        certificate: None,
        language: "en".into(),
        password: Some(password),
        code_secret: Some(code_secret),
    }))
}

fn domain(name: &str, registrant: Option<&str>, name_servers: &[&str]) -> Verb {
    let contacts = match registrant {
        Some(_) => vec![(ContactRole::Admin, "demo-admin".into()), (ContactRole::Tech, "demo-tech".into())],
        None => Vec::new(),
    };
    Verb::DomainCreate(Box::new(DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::Objects(name_servers.iter().map(|n| (*n).to_owned()).collect()),
        registrant: registrant.map(Into::into),
        contacts,
        authinfo: unset(),
        secdns: SecDns::default(),
        sponsor: Some("alpha".into()),
    }))
}

fn host(n: u8) -> Verb {
    let addresses = vec![[192, 0, 2, n].into(), [0x2001, 0xdb8, 0, 0, 0, 0, 0, u16::from(n)].into()];
    let sponsor = Some("alpha".into());
    Verb::HostCreate(Box::new(HostCreate { name: format!("ns{n}.demo-dns.example"), addresses, sponsor }))
}

fn person(name: &str) -> ContactData {
    ContactData {
        postal: vec![Postal {
            kind: PostalKind::Int,
            name: name.into(),
            org: Some("Example Organization".into()),
            street: vec!["1 Example Street".into()],
            city: "Exampleton".into(),
            state: Some("EX".into()),
            postal_code: Some("00000".into()),
            country: "NL".into(),
        }],
        voice: Some(Phone { number: "+31.201234567".into(), extension: None }),
        fax: None,
        email: "info@holder.example".into(),
        disclose: Some(Disclose { show: true, items: vec![Item::Org(PostalKind::Int)] }),
        kind: HolderKind::default(),
    }
}

fn unset() -> NewAuthInfo {
    NewAuthInfo { strength: Strength::Empty, stored: None }
}
