//! Merges a draft's values into a TLD's policy, and saves what a user changed.

use super::path;
use crate::{
    components::{Alert, Field, FieldKind, Form, Page, Severity},
    forms::{Optional, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use operations::{Mutation, SaveDraft};
use registry::{
    DomainName, Outcome, Reply as RegistryReply,
    tld::{self, DraftKey, Policy, PolicyDraft, Tld},
};

/// Errors that a page lists at a time.
pub const ERRORS_MAX: usize = 8;

/// A TLD's policy with other values for some keys, or the errors in them.
pub fn with_overrides(
    tld_name: &str,
    policy: &Policy,
    overrides: impl Fn(&str) -> Option<String>,
) -> Result<Policy, Vec<String>> {
    let mut file = format!("zone = \"{tld_name}\"\n");
    for (key, value) in policy.pairs() {
        file.push_str(&format!("{key} = {}\n", overrides(key).unwrap_or(value)));
    }
    let mut read = operations::read_policy(&file);
    read.policy.keep_table_versions(policy);
    match read.diagnostics.is_empty() {
        true => Ok(read.policy),
        false => {
            Err(read.diagnostics.into_iter().take(ERRORS_MAX).map(|diagnostic| diagnostic.message).collect())
        }
    }
}

/// The policy as the draft would have it.
pub fn merge(tld: &Tld, draft: &PolicyDraft) -> Result<Policy, Vec<String>> {
    let value = |key: &str| draft.keys.iter().find(|own| own.key == key).map(|own| own.value.clone());
    with_overrides(&draft.tld, &tld.policy, value)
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
    pub tld_name: DomainName,
    pub tld: Tld,
    pub draft: Option<(u64, PolicyDraft)>,
    pub policy: Policy,
    sent: DraftForm,
}

impl DraftEditor {
    /// Reads the TLD from the path and the draft's number from `draft`.
    pub fn from_request(ctx: &RequestContext) -> Result<DraftEditor, PageError> {
        let (tld_name, tld) = super::tlds::find(ctx)?;
        let sent = DraftForm::parse(ctx)?;
        let number = sent.draft.clone().or_else(|| ctx.query.non_empty("draft"));
        let draft = match number {
            Some(number) => {
                let number = number.parse().map_err(|_| PageError::NotFound)?;
                Some((number, tld::draft(&ctx.view, number)?))
            }
            None => None,
        };
        let draft = draft.filter(|(_, draft)| draft.tld == tld_name.as_str());
        let own = draft.as_ref().and_then(|(_, draft)| merge(&tld, draft).ok());
        let policy = own.unwrap_or_else(|| tld.policy.clone());
        Ok(DraftEditor { tld_name, tld, draft, policy, sent })
    }

    pub fn is_renamed(&self) -> bool {
        self.draft.as_ref().is_some_and(|(_, draft)| draft.title != self.sent.title)
    }

    /// The form that is sent to the TLD's page `word`.
    pub fn form(&self, ctx: &RequestContext, word: &str, mut fields: Vec<Field>) -> Form {
        let (number, saved) = self.draft.as_ref().map(|(number, draft)| (*number, draft)).unzip();
        fields.extend(DraftForm::fields(ctx, number, saved));
        let action = format!("{}/{word}", super::tlds::path(&self.tld_name));
        Form::new(action, fields, ctx.t("see-changes")).hint(ctx.t("nothing-changes-yet"))
    }

    /// That form, on a page below the TLD's. `title` is the id of a text.
    pub fn page(&self, ctx: &RequestContext, word: &str, title: &str, fields: Vec<Field>) -> Page {
        let tld_path = super::tlds::path(&self.tld_name);
        Page::new("zones", ctx.t_args(title, &[("zone", self.tld_name.to_string().into())]))
            .breadcrumb("/zones", ctx.t("menu-zones"))
            .breadcrumb(&tld_path, format!(".{}", self.tld_name))
            .form(self.form(ctx, word, fields).back(ctx, tld_path))
    }

    /// Saves the values in which a policy differs from the current one, and redirects to the draft's page.
    pub async fn save(self, ctx: &RequestContext, policy: &Policy, form: Page) -> PageResult {
        let refused = |alert| Ok(PageResponse::InvalidForm(Box::new(form.alert(alert))));
        let now = self.tld.policy.pairs();
        let earlier = |key: &str| self.draft.as_ref()?.1.keys.iter().find(|own| own.key == key).cloned();
        let changed = policy.pairs().into_iter().filter_map(|(key, value)| {
            let (_, current) = now.iter().find(|(name, _)| *name == key)?;

            // A key keeps the value that the draft first saw, so that a colleague's change shows as a conflict.
            let was = earlier(key).map_or_else(|| current.clone(), |own| own.was);
            (value != *current).then(|| DraftKey { key: key.to_owned(), was, value })
        });
        let keys: Vec<DraftKey> = changed.collect();
        if keys.is_empty() {
            return refused(Alert::new(Severity::Warn, ctx.t("draft-same")));
        }

        let version = self.sent.version.parse().ok();
        let based_on = self.draft.as_ref().map(|(number, draft)| (*number, version.unwrap_or(draft.version)));
        let save = SaveDraft { based_on, tld: self.tld_name.to_string(), title: self.sent.title, keys };

        let by = ctx.current_user()?.user.actor("");
        let services = &ctx.panel.services;
        let command = save.prepare(&ctx.operation_context()?).await?.command;
        match services.backend.submit(command, by, services.svtrids.next()).await? {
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
