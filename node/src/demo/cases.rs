//! Cases in every state, and a registry lock.

use super::{Seeder, fake_names};
use crate::{jobs::JobError, random::random};
use registry::{
    Actor, Command, DomainName, Reply, Staff,
    cases::{
        CaseAction, CaseOutcome, Category, DomainCaseAct, DomainCaseOpen, Evidence, Measure, MeasureOrder,
    },
    crypto::document::{Document, Person},
    domain::Domain,
    engine::tables::DOMAIN,
    registry_lock::{self, LockAction, NewLockChange, RegistryLockAct},
};
use storage::Read;

/// The number of a risky domain of the history, the category, the report, and the measure.
const CASES: [(usize, Category, &str, Option<Measure>); 6] = [
    (1, Category::Spam, "Mails from this domain advertise a lottery.", Some(Measure::Refer { hours: 48 })),
    (13, Category::Malware, "The download installs a keylogger.", Some(Measure::Hold)),
    (17, Category::Phishing, "A copy of our login page.", Some(Measure::Refer { hours: 48 })),
    (5, Category::Urs, "Notice of complaint from the provider.", Some(Measure::Lock)),
    (9, Category::Phishing, "A text message sent me here, and the page asks for my card number.", None),
    (21, Category::Phishing, "The page imitates a parcel service.", Some(Measure::Refer { hours: 48 })),
];

pub(super) fn seal(seeder: &Seeder<'_>, value: &impl serde::Serialize) -> Result<Document, JobError> {
    Ok(Document::seal(
        seeder.keys().for_repository(&seeder.repository.name),
        u64::from_be_bytes(random()),
        random(),
        value,
    )?)
}

pub async fn fill(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let colleague = Actor::Operator { who: Staff::User("colleague".into()), reason: "".into() };
    for (domain, category, text, measure) in CASES {
        let name = format!("{}.town", fake_names::risky_label(domain));
        let urls = Vec::from_iter(category.is_abuse().then(|| format!("https://www.{name}/account/verify")));
        let by = if measure.is_some() { colleague.clone() } else { Actor::System };
        let open = DomainCaseOpen {
            category,
            names: vec![name],
            reference: if category == Category::Urs { "DEMO-1042".into() } else { String::new() },
            received: None,
            due: None,
            evidence: Some(seal(seeder, &Evidence { text: text.into(), urls })?),
            reporter: None,
            notify: Default::default(),
            measure: measure.map(|measure| MeasureOrder {
                measure,
                names: Vec::new(),
                approves_shrink: false,
            }),
        };
        let reply = seeder.execute(Command::DomainCaseOpen(Box::new(open)), by).await?;

        if let (Reply::CaseOpened { number }, Category::Spam) = (reply, category) {
            let close = DomainCaseAct {
                number,
                action: CaseAction::Close { outcome: CaseOutcome::Unfounded },
                note: None,
                notify: Default::default(),
            };
            seeder.execute(Command::DomainCaseAct(Box::new(close)), colleague.clone()).await?;
        }
    }

    lock(seeder, colleague).await
}

async fn lock(seeder: &Seeder<'_>, by: Actor) -> Result<(), JobError> {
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
