//! Merges a draft's values into a TLD's policy, and saves what a user changed.

use super::{merge, path};
use crate::{
    components::{Alert, Field, FieldKind, Form, Page, Severity},
    field_changes::field_label,
    forms::{Optional, Text, form, form_key},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::domain::unicode,
    request_context::RequestContext,
    review::preview,
    stored_texts,
};
use operations::{
    Mutation,
    tld::{ApplyDraft, FileDiagnostic, ReplacePolicy, SaveDraft},
};
use registry::{
    DomainName, Outcome, Reply as RegistryReply,
    tld::{self, DraftKey, KEYS, Policy, PolicyDraft, PolicyError},
};

/// Errors that a page lists at a time.
pub const ERRORS_MAX: usize = 8;

/// What is wrong with a draft's values.
pub struct DraftError {
    /// In English, as for a policy file.
    message: String,
    /// `None`: a value can't be read.
    cause: Option<PolicyError>,
}

impl DraftError {
    pub fn text(&self, ctx: &RequestContext) -> String {
        let Some(cause) = &self.cause else { return self.message.clone() };
        stored_texts::policy_error(ctx.texts, &cause.must).unwrap_or_else(|| {
            let id = if cause.key == cause.conflicts_with { "draft-invalid" } else { "draft-contradicts" };
            let args = [
                ("setting", field_label(ctx, cause.key).into()),
                ("other", field_label(ctx, cause.conflicts_with).into()),
            ];
            format!("{} ({})", ctx.t_args(id, &args), self.message)
        })
    }
}

/// A TLD's policy with other values for some keys, or the errors in them.
pub fn with_overrides(
    tld_name: &str,
    policy: &Policy,
    overrides: impl Fn(&str) -> Option<String>,
) -> Result<Policy, Vec<DraftError>> {
    let (policy, errors) = read_overrides(tld_name, policy, overrides);
    if errors.is_empty() { Ok(policy) } else { Err(errors) }
}

/// The policy has the values even if they contradict each other.
fn read_overrides(
    tld_name: &str,
    policy: &Policy,
    overrides: impl Fn(&str) -> Option<String>,
) -> (Policy, Vec<DraftError>) {
    let mut file = format!("zone = \"{tld_name}\"\n");
    for (key, value) in policy.pairs() {
        file.push_str(&format!("{key} = {}\n", overrides(key).unwrap_or(value)));
    }
    let mut read = operations::tld::read_policy(&file);
    read.policy.keep_table_versions(policy);

    let error = |diagnostic: &FileDiagnostic| DraftError {
        message: diagnostic.message.clone(),
        cause: read.cause(diagnostic),
    };
    let errors = read.diagnostics.iter().take(ERRORS_MAX).map(error).collect();
    (read.policy, errors)
}

fn text_of(policy: &Policy, key: &str) -> Option<String> {
    policy.pairs().into_iter().find(|(name, _)| *name == key).map(|(_, value)| value)
}

/// The value in force, if a colleague has given the key another one than the draft does.
pub fn conflicting_value(policy: &Policy, key: &DraftKey) -> Option<String> {
    text_of(policy, &key.key).filter(|theirs| *theirs != key.was && *theirs != key.value)
}

pub fn value_of(keys: &[DraftKey], key: &str) -> Option<String> {
    keys.iter().find(|own| own.key == key).map(|own| own.value.clone())
}

/// The TLD that a draft changes or creates.
pub struct DraftTld {
    pub name: DomainName,
    /// The policy in force, or the defaults of a new TLD.
    pub policy: Policy,
    /// Set if the TLD doesn't exist yet.
    pub roid_suffix: Option<String>,
}

impl DraftTld {
    pub fn find(ctx: &RequestContext, name: &str, keys: &[DraftKey]) -> Result<DraftTld, PageError> {
        let name = DomainName::parse(name).map_err(|_| PageError::NotFound)?;
        if let Some(tld) = tld::by_name(&ctx.view, &name)? {
            return Ok(DraftTld { name, policy: tld.policy, roid_suffix: None });
        }
        let roid_suffix = Some(value_of(keys, DraftKey::ROID_SUFFIX).ok_or(PageError::NotFound)?);
        Ok(DraftTld { name, policy: Policy::for_new_tld(), roid_suffix })
    }

    /// A draft's keys, with what colleagues have since changed in other parts of them. Conflicting keys stay as they are.
    pub fn rebase(&self, keys: &[DraftKey]) -> Vec<DraftKey> {
        let earlier_value = |key: &str| keys.iter().find(|own| own.key == key).map(|own| own.was.clone());
        let rebased = |own: &DraftKey| {
            let in_force = conflicting_value(&self.policy, own)?;
            let (was, _) = read_overrides(self.name.as_str(), &self.policy, earlier_value);
            let merged = merge::key(&own.key, &was, &self.merge_unchecked(keys), &self.policy)?;
            Some(DraftKey { key: own.key.clone(), was: in_force, value: text_of(&merged, &own.key)? })
        };
        keys.iter().map(|own| rebased(own).unwrap_or_else(|| own.clone())).collect()
    }

    fn merge_unchecked(&self, keys: &[DraftKey]) -> Policy {
        read_overrides(self.name.as_str(), &self.policy, |key| value_of(keys, key)).0
    }

    /// The policy with a draft's values.
    pub fn merge(&self, keys: &[DraftKey]) -> Result<Policy, Vec<DraftError>> {
        with_overrides(self.name.as_str(), &self.policy, |key| value_of(keys, key))
    }

    pub fn request(&self, policy: Policy, reason: String) -> ApplyDraft {
        let change = ReplacePolicy { tld: self.name.to_string(), policy, reason };
        ApplyDraft { change, roid_suffix: self.roid_suffix.clone() }
    }
}

form! {
    /// The fields that every form of a draft ends with.
    struct DraftForm(ctx, number: Option<u64>, saved: Option<&PolicyDraft>) {
        title: Text = "draft-reason"
            => or(saved.map_or("", |it| it.title.as_str())).hint("draft-reason-hint").required(),
        draft: Optional => only_if(number.is_some()).hidden(number.unwrap_or_default()),
        /// It comes from the form, so that a draft saved since it was opened is not overwritten.
        version: Text => only_if(saved.is_some()).label(String::new()).kind(FieldKind::Hidden)
            .or(saved.map_or(0, |it| it.version)),
    }
}

/// The draft that a form continues, if any, and the policy with its values.
pub struct DraftEditor {
    pub tld: DraftTld,
    pub draft: Option<(u64, PolicyDraft)>,
    pub policy: Policy,
    sent: DraftForm,
}

impl DraftEditor {
    /// Reads the TLD from the path and the draft's number from `draft`.
    pub fn from_request(ctx: &RequestContext) -> Result<DraftEditor, PageError> {
        let sent = DraftForm::parse(ctx)?;
        let number = sent.draft.clone().or_else(|| ctx.query.non_empty("draft"));
        let draft = match number {
            Some(number) => {
                let number = number.parse().map_err(|_| PageError::NotFound)?;
                Some((number, tld::draft(&ctx.view, number)?))
            }
            None => None,
        };
        let name = ctx.path.get("zone");
        let draft = draft.filter(|(_, draft)| draft.tld.eq_ignore_ascii_case(name));

        let tld = DraftTld::find(ctx, name, draft.as_ref().map_or(&[], |(_, draft)| &draft.keys))?;
        let draft =
            draft.map(|(number, draft)| (number, PolicyDraft { keys: tld.rebase(&draft.keys), ..draft }));

        // A colleague's change can make the draft invalid. The forms keep its values, so that the user can correct them.
        let own = draft.as_ref().map(|(_, draft)| tld.merge_unchecked(&draft.keys));
        let policy = own.unwrap_or_else(|| tld.policy.clone());
        Ok(DraftEditor { tld, draft, policy, sent })
    }

    /// The page to return to: the draft's, or else the TLD's.
    pub fn back(&self) -> String {
        self.draft
            .as_ref()
            .map_or_else(|| crate::pages::tld::path(&self.tld.name), |(number, _)| path(*number))
    }

    pub fn number(&self) -> Option<u64> {
        self.draft.as_ref().map(|(number, _)| *number)
    }

    pub fn is_renamed(&self) -> bool {
        self.draft.as_ref().is_some_and(|(_, draft)| draft.title != self.sent.title)
    }

    /// The form that is sent to the TLD's page `word`.
    pub fn form(&self, ctx: &RequestContext, word: &str, mut fields: Vec<Field>) -> Form {
        let (number, saved) = self.draft.as_ref().map(|(number, draft)| (*number, draft)).unzip();
        fields.extend(DraftForm::fields(ctx, number, saved));
        let action = format!("{}/{word}", crate::pages::tld::path(&self.tld.name));
        Form::new(action, fields, ctx.t("see-changes")).hint(ctx.t("nothing-changes-yet"))
    }

    /// That form, on a page below the TLD's. `title` is the id of a text.
    pub fn page(&self, ctx: &RequestContext, word: &str, title: &str, fields: Vec<Field>) -> Page {
        let tld_path = self.back();
        Page::new("zones", ctx.t_args(title, &[("zone", unicode(&self.tld.name).into())]))
            .breadcrumb("/zones", ctx.t("menu-zones"))
            .breadcrumb(&tld_path, format!(".{}", unicode(&self.tld.name)))
            .form(self.form(ctx, word, fields).back(ctx, tld_path))
    }

    /// Saves the values in which a policy differs from the current one, and redirects to the draft's page.
    pub async fn save(self, ctx: &RequestContext, policy: &Policy, form: Page) -> PageResult {
        let refused = |alert| Ok(PageResponse::InvalidForm(Box::new(form.alert(alert))));
        let earlier: &[DraftKey] = self.draft.as_ref().map_or(&[], |(_, draft)| &draft.keys);
        let mut keys = DraftKey::between(&self.tld.policy, policy);

        // A key keeps the value that the draft first saw, so that a colleague's change shows as a conflict.
        for key in &mut keys {
            if let Some(own) = earlier.iter().find(|own| own.key == key.key) {
                key.was.clone_from(&own.was);
            }
        }
        if self.tld.roid_suffix.is_some() {
            keys.extend(earlier.iter().filter(|own| KEYS.iter().all(|key| key.name != own.key)).cloned());
        }
        if keys.is_empty() {
            return refused(Alert::new(Severity::Warn, ctx.t("draft-same")));
        }

        let version = self.sent.version.parse().ok();
        let based_on = self.draft.as_ref().map(|(number, draft)| (*number, version.unwrap_or(draft.version)));
        let save = SaveDraft { based_on, tld: self.tld.name.to_string(), title: self.sent.title, keys };

        let by = ctx.current_user()?.user.actor("");
        let command = save.prepare(&ctx.operation_context()?).await?.command;
        match form_key::send(ctx, command, by).await?.outcome {
            Outcome::Done(RegistryReply::DraftSaved { number }) => {
                // This node must catch up before the redirect, or the next page might not find the draft.
                ctx.latest_view().await;
                Ok(PageResponse::Redirect(path(number)))
            }
            Outcome::Refused(refusal) => refused(preview::refusal_alert(ctx, &refusal)),
            Outcome::Superseded => refused(Alert::new(Severity::Warn, ctx.t("draft-newer"))),
            Outcome::Done(_) | Outcome::Internal | Outcome::Expired => Err(PageError::Busy),
        }
    }
}
