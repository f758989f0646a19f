//! What every `dev` registry has: two TLDs, three registrars, three users, and a domain with contacts and name servers.
//! If it was interrupted, it continues where it stopped.

use super::{
    Seeder,
    commands::{DemoUser, contact, contact_data, domain, registrar, user},
};
use crate::{dev_mode::PARTITION_PREFIX, jobs::JobError};
use registry::{
    Command,
    contact::ContactRole,
    host::HostCreate,
    repository::{RepositorySettings, SettingsSet},
    tld::{DataModel, LegalBasis, NotifyWhen, Policy, RequesterKind, TldCreate},
    verification::Claim,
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
    let is_sandbox = registry::repository::is_sandbox(&seeder.view())?;
    let mut defaults = Policy::for_new_tld();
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
    let settings = RepositorySettings { registrar_api: true, ..seeder.repository.settings.clone() };
    commands.push(Command::SettingsSet(Box::new(SettingsSet { settings })));
    for command in commands {
        seeder.submit_idempotent(command).await?;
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
    seeder.submit_idempotent(command).await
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

fn host(domain: &str, n: u8) -> Command {
    let addresses = vec![[192, 0, 2, n].into(), [0x2001, 0xdb8, 0, 0, 0, 0, 0, u16::from(n)].into()];
    let sponsor = Some("alpha".into());
    Command::HostCreate(Box::new(HostCreate { name: format!("ns{n}.{domain}"), addresses, sponsor }))
}
