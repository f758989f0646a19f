//! A TLD with internationalized names and variants, and one below it in which staff approve each name.

use super::{MAIN_REGISTRAR, Seeder, commands, setup::name_servers};
use crate::jobs::JobError;
use registry::{
    Actor, Command,
    contact::{
        ContactCreate, ContactData, IdentityCheck, IdentityKind, IdentityNumber, PostalInfo, PostalInfoType,
        PreparedContact,
    },
    idn::{IdnSource, IdnTableAdd, IdnTableRef},
    registrar,
    tld::TldCreate,
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        idn,
    },
    verification::RegistrantKind,
};

pub(super) const TABLE: (&str, &str) = ("de.xml", include_str!("de.xml"));
const POLICIES: [(&str, &str); 2] =
    [("stadt", include_str!("stadt.toml")), ("gov.stadt", include_str!("gov.toml"))];
/// The second is a variant of the first.
const NAMES: [&str; 4] = ["straße.stadt", "strasse.stadt", "bäckerei.stadt", "fußball.stadt"];
const PENDING: [&str; 2] = ["library.gov.stadt", "waterworks.gov.stadt"];
const REGISTRANT: &str = "city-hall";

pub async fn fill(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let (file, source) = TABLE;
    let Ok(table) = lgr::compile(file, source) else { return Ok(()) };
    let add = IdnTableAdd { file: file.into(), source: IdnSource(source.into()), table };
    let mut commands = vec![Command::IdnTableAdd(Box::new(add))];
    commands.extend(POLICIES.map(|(name, text)| {
        let mut policy = operations::tld::read_policy(text).policy;
        policy.idn.fill(IdnTableRef::new(file, source));
        Command::TldCreate(Box::new(TldCreate { name: name.into(), roid_suffix: "STADT".into(), policy }))
    }));
    seeder.execute_all(commands).await?;
    let Some((id, _)) = registrar::by_handle(&seeder.view(), MAIN_REGISTRAR)? else { return Ok(()) };
    seeder.execute(registrant(seeder)?, Actor::Registrar(id)).await?;
    let names =
        NAMES.map(|name| (name, None)).into_iter().chain(PENDING.map(|name| (name, Some(REGISTRANT))));
    for (name, registrant) in names {
        let name = idn::to_ascii(name).unwrap_or_default().into_owned();
        let mut create = commands::domain(name, name_servers(MAIN_REGISTRAR), registrant, None);
        // without the check, the create fails and says so
        let _ = IdentityCheck::attach(&seeder.view(), seeder.keys(), &mut create);
        seeder.execute(create, Actor::Registrar(id)).await?;
    }
    Ok(())
}

fn registrant(seeder: &Seeder<'_>) -> Result<Command, JobError> {
    let postal = PostalInfo {
        kind: PostalInfoType::Int,
        name: "Office of the Clerk".into(),
        org: Some("City of Exampleton".into()),
        street: vec!["1 Market Square".into()],
        city: "Exampleton".into(),
        state: None,
        postal_code: Some("00000".into()),
        country: "DE".into(),
    };
    let data = ContactData {
        postal: vec![postal],
        voice: None,
        fax: None,
        email: "clerk@exampleton.example".into(),
        disclose: None,
        kind: RegistrantKind::Legal,
        identity: Some(IdentityNumber { kind: IdentityKind::Business, number: "12345678".into() }),
    };
    let data = PreparedContact::new(seeder.keys(), &seeder.repository, REGISTRANT, random::bytes(), &data)?;
    let unset = NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None };
    Ok(Command::ContactCreate(Box::new(ContactCreate::new(REGISTRANT.into(), data, unset))))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_files_have_no_errors() {
        lgr::compile(super::TABLE.0, super::TABLE.1).unwrap();
        for (name, text) in super::POLICIES {
            assert_eq!(operations::tld::read_policy(text).diagnostics, [], "{name}");
        }
    }
}
