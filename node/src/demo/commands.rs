//! Builds the commands that create registrars, users, domains and contacts, for all parts of the demonstration.

use super::Seeder;
use crate::jobs::JobError;
use registry::{
    Command, auth,
    auth::{Role, TOTP_SECRET_LEN, TotpSecret, UserAdd},
    contact::{
        ContactCreate, ContactData, Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType,
        PreparedContact,
    },
    crypto::password_hash,
    domain::{DomainCreate, NameServers, SecDns},
    registrar::{ANYWHERE, PostalAddress, RegistrarCreate, RegistrarProfile},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
    verification::RegistrantKind,
};

/// Sessions of a demonstration registrar on one node. Enough for a load generator.
const SESSIONS_MAX: u32 = 200;

/// A user's name and TOTP secret.
pub type DemoUser = (&'static str, &'static [u8; TOTP_SECRET_LEN]);

/// Creates a registrar with the password `HANDLE-secret`.
pub fn registrar(
    seeder: &Seeder<'_>,
    handle: &str,
    name: String,
    iana_id: Option<u32>,
) -> Result<Command, JobError> {
    let secret = format!("{handle}-secret");
    let password = password_hash::seal(
        seeder.keys(),
        &seeder.repository.name,
        handle,
        random::bytes(),
        random::bytes(),
        &secret,
    )?;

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
        allow_from: ANYWHERE.to_vec(),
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
    let password = auth::seal_password(
        keys,
        repository,
        name,
        random::bytes(),
        random::bytes(),
        &format!("{name}-secret"),
    )?;
    let totp_secret =
        auth::seal_totp_secret(keys, repository, name, random::bytes(), &TotpSecret::new(*totp))?;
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
    let data = PreparedContact::new(seeder.keys(), &seeder.repository, handle, random::bytes(), data)?;
    let mut create = ContactCreate::new(handle.into(), data, empty_authinfo());
    create.sponsor = sponsor.map(Into::into);
    Ok(Command::ContactCreate(Box::new(create)))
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
