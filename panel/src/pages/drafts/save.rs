//! Puts a draft's values into a zone's policy, and saves what somebody changed.

use super::path;
use crate::{
    ask::Ask,
    part::{Field, Note, Page, Tone},
    plan,
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    DomainName, Outcome, Reply as RegistryReply, Verb,
    tld::{self, Draft, DraftKey, DraftSave, Policy, Tld},
};

/// Mistakes that a page lists at a time.
pub const MISTAKES: usize = 8;

/// A zone's policy with other values for some keys, or the mistakes in them.
pub fn read(
    zone: &str,
    policy: &Policy,
    other: impl Fn(&str) -> Option<String>,
) -> Result<Policy, Vec<String>> {
    let mut file = format!("zone = \"{zone}\"\n");
    for (key, value) in policy.pairs() {
        file.push_str(&format!("{key} = {}\n", other(key).unwrap_or(value)));
    }
    let read = admin::read_policy(&file);
    match read.mistakes.is_empty() {
        true => Ok(read.policy),
        false => Err(read.mistakes.into_iter().take(MISTAKES).map(|mistake| mistake.message).collect()),
    }
}

/// The policy as the draft would have it.
pub fn merged(tld: &Tld, draft: &Draft) -> Result<Policy, Vec<String>> {
    let value = |key: &str| draft.keys.iter().find(|own| own.key == key).map(|own| own.value.clone());
    read(&draft.zone, &tld.policy, value)
}

/// The draft that a form continues, if any, and the policy with its values.
pub struct Base {
    pub zone: DomainName,
    pub tld: Tld,
    pub draft: Option<(u64, Draft)>,
    pub policy: Policy,
}

impl Base {
    /// Reads the zone from the path and the draft's number from `draft`.
    pub fn of(ask: &Ask) -> Result<Base, Problem> {
        let (zone, tld) = super::zones::find(ask)?;
        let number = ask.form.filled("draft").or_else(|| ask.query.filled("draft"));
        let draft = match number {
            Some(number) => {
                let number = number.parse().map_err(|_| Problem::Missing)?;
                Some((number, tld::draft(&ask.view, number)?))
            }
            None => None,
        };
        let draft = draft.filter(|(_, draft)| draft.zone == zone.as_str());
        let own = draft.as_ref().and_then(|(_, draft)| merged(&tld, draft).ok());
        let policy = own.unwrap_or_else(|| tld.policy.clone());
        Ok(Base { zone, tld, draft, policy })
    }

    /// The fields that every form of a draft ends with.
    pub fn fields(&self, ask: &Ask) -> Vec<Field> {
        let known = self.draft.as_ref().map(|(_, draft)| draft.title.clone()).unwrap_or_default();
        let title = ask.form.filled("title").unwrap_or(known);
        let mut fields = vec![
            Field::new("title", ask.say("draft-reason"), title).hint(ask.say("draft-reason-hint")).required(),
        ];
        if let Some((number, draft)) = &self.draft {
            fields.push(Field::hidden("draft", number.to_string()));
            let version = ask.form.filled("version").unwrap_or_else(|| draft.version.to_string());
            fields.push(Field::hidden("version", version));
        }
        fields
    }

    /// Saves the values in which a policy differs from the present one, and leads to the draft's page.
    pub async fn save(self, ask: &Ask, policy: &Policy, mut form: Page) -> Answer {
        let now = self.tld.policy.pairs();
        let earlier = |key: &str| self.draft.as_ref()?.1.keys.iter().find(|own| own.key == key).cloned();
        let changed = policy.pairs().into_iter().filter_map(|(key, value)| {
            let (_, current) = now.iter().find(|(name, _)| *name == key)?;
            let was = earlier(key).map_or_else(|| current.clone(), |own| own.was);
            (value != *current).then(|| DraftKey { key: key.to_owned(), was, value })
        });
        let keys: Vec<DraftKey> = changed.collect();
        if keys.is_empty() {
            form.blocks.insert(0, Note::new(Tone::Warn, ask.say("draft-same")).into());
            return Ok(Reply::Mend(Box::new(form)));
        }
        let version = ask.form.get("version").parse().ok();
        let of = self.draft.as_ref().map(|(number, draft)| (*number, version.unwrap_or(draft.version)));
        let save = DraftSave { of, zone: self.zone.to_string(), title: ask.form.get("title").into(), keys };
        let by = ask.who()?.person.actor("");
        match ask.site.state.submit(Verb::DraftSave(Box::new(save)), by, ask.site.svtrids.next()).await? {
            Outcome::Done(RegistryReply::DraftSaved { number }) => {
                ask.freshest().await;
                Ok(Reply::To(path(number)))
            }
            Outcome::Refused(refusal) => {
                form.blocks.insert(0, plan::refused(ask, &refusal).into());
                Ok(Reply::Mend(Box::new(form)))
            }
            Outcome::Superseded => {
                form.blocks.insert(0, Note::new(Tone::Warn, ask.say("draft-newer")).into());
                Ok(Reply::Mend(Box::new(form)))
            }
            Outcome::Done(_) | Outcome::Internal | Outcome::Expired => Err(Problem::Busy),
        }
    }
}
