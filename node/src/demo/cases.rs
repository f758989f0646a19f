//! Cases in every state.

use super::{Seeder, fake_names, sealed_document::seal};
use crate::jobs::JobError;
use registry::{
    Actor, Command, Reply, Staff,
    cases::{
        CaseAction, CaseOutcome, Category, DomainCaseAct, DomainCaseOpen, Evidence, Measure, MeasureOrder,
    },
};

/// The number of a risky domain of the history, the category, the report, and the measure.
const CASES: [(usize, Category, &str, Option<Measure>); 6] = [
    (1, Category::Spam, "Mails from this domain advertise a lottery.", Some(Measure::Refer { hours: 48 })),
    (13, Category::Malware, "The download installs a keylogger.", Some(Measure::Hold)),
    (17, Category::Phishing, "A copy of our login page.", Some(Measure::Refer { hours: 48 })),
    (5, Category::Urs, "Notice of complaint from the provider.", Some(Measure::Lock)),
    (9, Category::Phishing, "A text message sent me here, and the page asks for my card number.", None),
    (21, Category::Phishing, "The page imitates a parcel service.", Some(Measure::Refer { hours: 48 })),
];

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

    Ok(())
}
