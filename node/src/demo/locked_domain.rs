//! A domain with a registry lock.

use super::{Seeder, sealed_document::seal};
use crate::jobs::JobError;
use registry::{
    Actor, Command, DomainName, Staff,
    crypto::document::Person,
    domain::Domain,
    engine::tables::DOMAIN,
    registry_lock::{self, LockAction, NewLockChange, RegistryLockAct},
};
use storage::Read;

pub async fn fill(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let by = Actor::Operator { who: Staff::User("colleague".into()), reason: "".into() };
    let main = registry::registrar::by_handle(&seeder.view(), super::MAIN_REGISTRAR)?.map(|(id, _)| id);
    let is_plain = |(name, found): &(DomainName, Domain)| {
        name.as_str().ends_with(".demo")
            && !name.label().starts_with("xn--")
            && found.delegation().is_some()
            && found.statuses.is_empty()
            && found.transfer.is_none()
            && Some(found.sponsor) == main
    };
    let last = seeder.view().range_rev(&DOMAIN, ..).map_while(Result::ok).find(is_plain);
    let Some((name, _)) = last else { return Ok(()) };
    let act = |action| Command::RegistryLockAct(Box::new(RegistryLockAct { name: name.to_string(), action }));
    let person =
        Person { name: "Ada Keyholder".into(), email: "ada@security.example".into(), language: "en".into() };
    let contact = seal(seeder, &person)?;
    let id = contact.id;
    seeder.execute(act(LockAction::Request(NewLockChange::Lock(vec![contact]))), by).await?;
    let request = registry_lock::by_name(&seeder.view(), &name)?
        .and_then(|lock| lock.request)
        .map_or(0, |request| request.number);
    seeder.execute(act(LockAction::Respond { request, contact: id, confirms: true }), Actor::System).await?;
    Ok(())
}
