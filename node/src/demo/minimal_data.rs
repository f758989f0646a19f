//! What every `dev` registry has: two TLDs, three registrars, three users, and a domain with contacts and name servers.
//! If it was interrupted, it continues where it stopped.

use super::Seeder;
use crate::{dev_mode::PARTITION_PREFIX, jobs::JobError, random::random};
use registry::{
    Actor, Command, Outcome, Refusal, Unavailable, auth,
    auth::{Role, TOTP_SECRET_LEN, TotpSecret, UserAdd},
    contact::{
        ContactCreate, ContactData, ContactRole, Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType,
        PreparedContact,
    },
    crypto::password_hash,
    domain::{DomainCreate, NameServers, SecDns},
    engine::feature_level,
    host::HostCreate,
    registrar::{PostalAddress, RegistrarCreate, RegistrarProfile},
    tld::repository_settings::{RepositorySettings, SettingsSet},
    tld::{DataModel, LegalBasis, NotifyWhen, Policy, RequesterKind, TldCreate},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
    verification::{Claim, RegistrantKind},
};

/// The demonstration registrars with their IANA IDs, which are reserved for tests.
pub const REGISTRARS: [(&str, u32); 3] = [("alpha", 9995), ("beta", 9996), ("gamma", 9997)];
/// The demonstration users with their TOTP secrets. Two work for the registry, because some changes need four-eyes
/// approval. The third owns a registrar.
pub const USERS: [DemoUser; 3] = [
    ("staff", b"namingo-dev-staff-01"),
    ("colleague", b"namingo-dev-colle-01"),
    ("alpha", b"namingo-dev-alpha-01"),
];

/// Sessions of a demonstration registrar on one node. Enough for a load generator.
const SESSIONS_MAX: u32 = 200;

/// A user's name and TOTP secret.
pub type DemoUser = (&'static str, &'static [u8; TOTP_SECRET_LEN]);

/// What a further partition appends to the names of its TLDs: its number.
fn tld_suffix(repository: &str) -> &str {
    repository.strip_prefix(PARTITION_PREFIX).unwrap_or_default()
}

/// The TLD that needs contacts, and the one that doesn't.
pub fn tld_names(repository: &str) -> [String; 2] {
    ["test", "example"].map(|name| format!("{name}{}", tld_suffix(repository)))
}

/// The demonstration domain.
pub fn domain_name(repository: &str) -> String {
    format!("example.test{}", tld_suffix(repository))
}

/// The domain of its name servers.
fn dns_domain(seeder: &Seeder<'_>) -> String {
    format!("demo-dns.example{}", tld_suffix(&seeder.repository.name))
}

/// Creates everything except the domain of [`domain_name`].
pub async fn create_base(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let is_sandbox = registry::sandbox::is_sandbox(&seeder.view())?;
    let mut defaults = Policy::for_new_tld(feature_level::current(&seeder.view())?);
    if is_sandbox {
        defaults = super::sandbox::policy(seeder, defaults).await?;
    }
    let mut commands = tlds(&seeder.repository.name, defaults);
    for (handle, iana_id) in REGISTRARS {
        let name = format!("Registrar {} (demonstration)", handle[..1].to_uppercase() + &handle[1..]);
        commands.push(registrar(seeder, handle, name, Some(iana_id))?);
        if is_sandbox {
            commands.extend(super::sandbox::funds(handle));
        }
    }
    for (name, secret) in USERS {
        let registrar = REGISTRARS.iter().map(|(handle, _)| *handle).find(|handle| *handle == name);
        commands.push(user(seeder, name, secret, registrar)?);
    }
    let dns = dns_domain(seeder);
    commands.extend([domain(dns.clone(), Vec::new(), None, Some("alpha")), host(&dns, 1), host(&dns, 2)]);
    for (handle, name) in
        [("demo-holder", "Robin Holder"), ("demo-admin", "Ada Admin"), ("demo-tech", "Toni Tech")]
    {
        commands.push(contact(seeder, handle, &contact_data(name, "info@holder.example"), Some("alpha"))?);
    }
    if feature_level::current(&seeder.view())? >= feature_level::NEWEST {
        let settings = RepositorySettings { registrar_api: true, ..seeder.repository.settings.clone() };
        commands.push(Command::SettingsSet(Box::new(SettingsSet { settings })));
    }
    for command in commands {
        submit_idempotent(seeder, command).await?;
    }
    Ok(())
}

pub async fn create_domain(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let hosts = [1, 2].map(|n| format!("ns{n}.{}", dns_domain(seeder))).into();
    let mut command = domain(domain_name(&seeder.repository.name), hosts, Some("demo-holder"), Some("alpha"));
    if let Command::DomainCreate(create) = &mut command {
        create.contacts =
            vec![(ContactRole::Admin, "demo-admin".into()), (ContactRole::Tech, "demo-tech".into())];
    }
    submit_idempotent(seeder, command).await
}

pub(super) async fn submit_idempotent(seeder: &Seeder<'_>, command: Command) -> Result<(), JobError> {
    let object = command.object();
    let error = match seeder.jobs.submit(command, Actor::System).await {
        Ok(Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. } | Refusal::UserInvalid { .. })) => {
            return Ok(());
        }
        Ok(Outcome::Refused(refusal)) => JobError::Refused(Box::new(refusal)),
        Ok(other) => other.into(),
        Err(Unavailable::Unknown { svtrid }) => JobError::UnknownOutcome(svtrid),
        Err(other) => other.into(),
    };
    Err(error.context(object))
}

fn tlds(repository: &str, defaults: Policy) -> Vec<Command> {
    let tld = |name: String, policy| {
        Command::TldCreate(Box::new(TldCreate { roid_suffix: name.to_uppercase(), name, policy }))
    };
    let [test, example] = tld_names(repository);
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
        tld(test, Policy { data: DataModel::Maximum, contacts, disclosure, ..defaults.clone() }),
        tld(example, defaults),
    ]
}

/// Creates a registrar with the password `HANDLE-secret`.
pub fn registrar(
    seeder: &Seeder<'_>,
    handle: &str,
    name: String,
    iana_id: Option<u32>,
) -> Result<Command, JobError> {
    let secret = format!("{handle}-secret");
    let password =
        password_hash::seal(seeder.keys(), &seeder.repository.name, handle, random(), random(), &secret)?;

    let profile = RegistrarProfile {
        name,
        iana_id,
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

    Ok(Command::RegistrarCreate(Box::new(RegistrarCreate {
        handle: handle.into(),
        profile,
        password,
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_MAX,
    })))
}

/// Creates an administrator of the registry, or the owner of a registrar, with the password `NAME-secret`.
pub fn user(
    seeder: &Seeder<'_>,
    name: &str,
    totp: &[u8; TOTP_SECRET_LEN],
    registrar: Option<&str>,
) -> Result<Command, JobError> {
    let keys = seeder.keys();
    let repository = &seeder.repository.name;
    let password =
        auth::seal_password(keys, repository, name, random(), random(), &format!("{name}-secret"))?;
    let totp_secret = auth::seal_totp_secret(keys, repository, name, random(), &TotpSecret::new(*totp))?;
    Ok(Command::UserAdd(Box::new(UserAdd {
        name: name.into(),
        role: if registrar.is_some() { Role::Owner } else { Role::Administrator },
        registrar: registrar.map(Into::into),
        until: None,
        certificate: None,
        language: auth::sign_in::BROWSER_LANGUAGE.into(),
        password: Some(password),
        totp_secret: Some(totp_secret),
        is_program: false,
    })))
}

/// `sponsor` is `None` if a registrar submits the command itself.
pub fn domain(name: String, hosts: Vec<String>, registrant: Option<&str>, sponsor: Option<&str>) -> Command {
    Command::DomainCreate(Box::new(DomainCreate {
        name,
        period: None,
        name_servers: NameServers::Objects(hosts),
        registrant: registrant.map(Into::into),
        contacts: Vec::new(),
        authinfo: empty_authinfo(),
        secdns: SecDns::default(),
        sponsor: sponsor.map(Into::into),
        options: Default::default(),
    }))
}

pub fn contact(
    seeder: &Seeder<'_>,
    handle: &str,
    data: &ContactData,
    sponsor: Option<&str>,
) -> Result<Command, JobError> {
    let data = PreparedContact::new(seeder.keys(), &seeder.repository, handle, random(), data)?;
    let mut create = ContactCreate::new(handle.into(), data, empty_authinfo());
    create.sponsor = sponsor.map(Into::into);
    Ok(Command::ContactCreate(Box::new(create)))
}

fn host(domain: &str, n: u8) -> Command {
    let addresses = vec![[192, 0, 2, n].into(), [0x2001, 0xdb8, 0, 0, 0, 0, 0, u16::from(n)].into()];
    let sponsor = Some("alpha".into());
    Command::HostCreate(Box::new(HostCreate { name: format!("ns{n}.{domain}"), addresses, sponsor }))
}

pub fn contact_data(name: &str, email: &str) -> ContactData {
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
        email: email.into(),
        disclose: Some(Disclose { show: true, items: vec![DiscloseItem::Org(PostalInfoType::Int)] }),
        kind: RegistrantKind::default(),
        identity: None,
    }
}

fn empty_authinfo() -> NewAuthInfo {
    NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None }
}
