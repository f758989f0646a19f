//! Fills an empty repository with the demonstration data of `dev`: two TLDs, three registrars, and a domain with
//! contacts and name servers. If it was interrupted, it continues where it stopped.

use super::{JobError, Jobs};
use crate::random::random;
use job::JobSpec;
use registry::{
    Actor, Backend, Command, DomainName, Freshness, Outcome, Refusal, Unavailable, auth,
    auth::{Role, TOTP_SECRET_LEN, TotpSecret, UserAdd},
    contact::{
        ContactCreate, ContactData, ContactRole, Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType,
        PreparedContact,
    },
    crypto::{
        password,
        seal::{Keys, Sealed},
    },
    domain,
    domain::{DomainCreate, NameServers, SecDns},
    host::HostCreate,
    registrar::{PostalAddress, RegistrarCreate, RegistrarProfile},
    tld::{DataModel, LegalBasis, NotifyWhen, Policy, RequesterKind, TldCreate},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
    verification::{Claim, RegistrantKind},
};
use std::time::Duration;

/// The demonstration registrars with their IANA IDs, which are reserved for tests.
pub const REGISTRARS: [(&str, u32); 3] = [("alpha", 9995), ("beta", 9996), ("gamma", 9997)];
/// The demonstration users with their TOTP secrets. Two work for the registry, because some changes need four-eyes
/// approval. The third owns a registrar.
pub const USERS: [(&str, &[u8; TOTP_SECRET_LEN]); 3] = [
    ("staff", b"namingo-dev-staff-01"),
    ("colleague", b"namingo-dev-colle-01"),
    ("alpha", b"namingo-dev-alpha-01"),
];
/// The demonstration domain.
pub const DOMAIN: &str = "example.test";

/// Sessions of a demonstration registrar on one node. Enough for a load generator.
const SESSIONS_MAX: u32 = 200;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

impl Jobs {
    /// Creates the data. Works only on the leader, and ends when the data is complete.
    pub async fn seed_demo_data(self) {
        let cluster = self.cluster.clone();
        let can_fill =
            move || cluster.is_leader() && registry::tld::repository::load(&cluster.store().view()).is_ok();
        let spec = JobSpec {
            every: POLL_INTERVAL,
            retry: POLL_INTERVAL,
            retry_max: Duration::from_secs(1),
            ..JobSpec::DEFAULT
        };
        let mut job = self.job_registry.register("demo-data", spec).only_while(can_fill);
        loop {
            tokio::select! {
                biased;
                () = self.wait_for_demo_data() => return,
                _ = job.wait() => {}
            }
            job.run(self.fill(self.key_ring.keys())).await;
        }
    }

    /// Waits until this node can read the data.
    pub async fn wait_for_demo_data(&self) {
        while !self.has_demo_data().await {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn has_demo_data(&self) -> bool {
        let Ok(view) = self.cluster.view(Freshness::Local).await else { return false };
        DomainName::parse(DOMAIN).is_ok_and(|name| matches!(domain::by_name(&view, &name), Ok(Some(_))))
    }

    async fn fill(&self, keys: &Keys) -> Result<(), JobError> {
        let view = self.cluster.view(Freshness::Linearizable).await?;
        let all = registry::tld::repository::load(&view).map_err(|_| JobError::NoRepository)?;
        let repository = all.name.clone();
        let level = registry::engine::feature_level::current(&view)?;
        drop(view);

        let mut steps = tlds(Policy::for_new_tld(level));
        for (handle, iana_id) in REGISTRARS {
            let secret = format!("{handle}-secret");
            let password = password::seal(keys, &repository, handle, (random(), random()), &secret)?;
            steps.push(registrar(handle, iana_id, password));
        }
        for (name, bytes) in USERS {
            let (fresh, password) = ((random(), random()), format!("{name}-secret"));
            let password = auth::seal_password(keys, &repository, name, fresh, &password)?;
            let secret = TotpSecret::new(*bytes);
            let codes = auth::seal_totp_secret(keys, &repository, name, random(), &secret);
            steps.push(user(name, password, codes?));
        }
        steps.push(domain("demo-dns.example", None, &[]));
        for n in 1..=2 {
            steps.push(host(n));
        }
        for (handle, name) in
            [("demo-holder", "Robin Holder"), ("demo-admin", "Ada Admin"), ("demo-tech", "Toni Tech")]
        {
            let data = contact_data(name);
            let data = PreparedContact::new(keys, &all, handle, random(), &data)?;
            let mut create = ContactCreate::new(handle.into(), data, empty_authinfo());
            create.sponsor = Some("alpha".into());
            steps.push(Command::ContactCreate(Box::new(create)));
        }
        steps.push(domain(DOMAIN, Some("demo-holder"), &["ns1.demo-dns.example", "ns2.demo-dns.example"]));
        for step in steps {
            self.submit_idempotent(step).await?;
        }
        Ok(())
    }

    async fn submit_idempotent(&self, command: Command) -> Result<(), JobError> {
        let what = command.object();
        let error = match self.submit(command, Actor::System).await {
            Ok(Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. } | Refusal::UserInvalid { .. })) => {
                return Ok(());
            }
            Ok(Outcome::Refused(refusal)) => JobError::Refused(Box::new(refusal)),
            Ok(other) => other.into(),
            Err(Unavailable::Unknown { svtrid }) => JobError::UnknownOutcome(svtrid),
            Err(other) => other.into(),
        };
        Err(error.context(what))
    }
}

fn tlds(defaults: Policy) -> Vec<Command> {
    let tld = |name: &str, roid_suffix: &str, policy| {
        Command::TldCreate(Box::new(TldCreate { name: name.into(), roid_suffix: roid_suffix.into(), policy }))
    };
    let contacts = [ContactRole::Admin, ContactRole::Tech].into();
    let basis = |who, basis: &str, fields: &[Claim], users, tell| LegalBasis {
        who,
        ground: basis.into(),
        fields: fields.iter().copied().collect(),
        people: users,
        tell,
    };
    let disclosure = vec![
        basis(RequesterKind::Authority, "crime", &Claim::ALL, 1, NotifyWhen::Later),
        basis(RequesterKind::Anyone, "rights", &[Claim::Name, Claim::Address], 2, NotifyWhen::After),
    ];
    vec![
        tld("test", "TEST", Policy { data: DataModel::Maximum, contacts, disclosure, ..defaults.clone() }),
        tld("example", "EXAMPLE", defaults),
    ]
}

fn registrar(handle: &str, iana_id: u32, password: Sealed) -> Command {
    let profile = RegistrarProfile {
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
    Command::RegistrarCreate(Box::new(RegistrarCreate {
        handle: handle.into(),
        profile,
        password,
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_MAX,
    }))
}

/// Creates an administrator of the registry, or the owner of the registrar with that name.
fn user(name: &str, password: Sealed, code_secret: Sealed) -> Command {
    let registrar = REGISTRARS.iter().map(|(handle, _)| *handle).find(|handle| *handle == name);
    Command::UserAdd(Box::new(UserAdd {
        name: name.into(),
        role: if registrar.is_some() { Role::Owner } else { Role::Administrator },
        registrar: registrar.map(Into::into),
        until: None,
        certificate: None,
        language: "en".into(),
        password: Some(password),
        totp_secret: Some(code_secret),
    }))
}

fn domain(name: &str, registrant: Option<&str>, name_servers: &[&str]) -> Command {
    let contacts = match registrant {
        Some(_) => vec![(ContactRole::Admin, "demo-admin".into()), (ContactRole::Tech, "demo-tech".into())],
        None => Vec::new(),
    };
    Command::DomainCreate(Box::new(DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::Objects(name_servers.iter().map(|n| (*n).to_owned()).collect()),
        registrant: registrant.map(Into::into),
        contacts,
        authinfo: empty_authinfo(),
        secdns: SecDns::default(),
        sponsor: Some("alpha".into()),
    }))
}

fn host(n: u8) -> Command {
    let addresses = vec![[192, 0, 2, n].into(), [0x2001, 0xdb8, 0, 0, 0, 0, 0, u16::from(n)].into()];
    let sponsor = Some("alpha".into());
    Command::HostCreate(Box::new(HostCreate { name: format!("ns{n}.demo-dns.example"), addresses, sponsor }))
}

fn contact_data(name: &str) -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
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
        disclose: Some(Disclose { show: true, items: vec![DiscloseItem::Org(PostalInfoType::Int)] }),
        kind: RegistrantKind::default(),
    }
}

fn empty_authinfo() -> NewAuthInfo {
    NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None }
}
