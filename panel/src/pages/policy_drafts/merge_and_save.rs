//! Merges a draft's values into a TLD's policy, and saves what a user changed.

use super::path;
use crate::{
    components::{Alert, Field, Page, Severity},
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

/// The draft that a form continues, if any, and the policy with its values.
pub struct DraftEditor {
    pub tld_name: DomainName,
    pub tld: Tld,
    pub draft: Option<(u64, PolicyDraft)>,
    pub policy: Policy,
}

impl DraftEditor {
    /// Reads the TLD from the path and the draft's number from `draft`.
    pub fn from_request(ctx: &RequestContext) -> Result<DraftEditor, PageError> {
        let (tld_name, tld) = super::tlds::find(ctx)?;
        let number = ctx.form.non_empty("draft").or_else(|| ctx.query.non_empty("draft"));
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
        Ok(DraftEditor { tld_name, tld, draft, policy })
    }

    /// The fields that every form of a draft ends with.
    pub fn fields(&self, ctx: &RequestContext) -> Vec<Field> {
        let known = self.draft.as_ref().map(|(_, draft)| draft.title.clone()).unwrap_or_default();
        let title = ctx.form.non_empty("title").unwrap_or(known);
        let mut fields = vec![
            Field::new("title", ctx.t("draft-reason"), title).hint(ctx.t("draft-reason-hint")).required(),
        ];
        if let Some((number, draft)) = &self.draft {
            fields.push(Field::hidden("draft", number.to_string()));
            let version = ctx.form.non_empty("version").unwrap_or_else(|| draft.version.to_string());
            fields.push(Field::hidden("version", version));
        }
        fields
    }

    /// Saves the values in which a policy differs from the current one, and redirects to the draft's page.
    pub async fn save(self, ctx: &RequestContext, policy: &Policy, mut form: Page) -> PageResult {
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
            form.blocks.insert(0, Alert::new(Severity::Warn, ctx.t("draft-same")).into());
            return Ok(PageResponse::InvalidForm(Box::new(form)));
        }

        // The version comes from the form, so that a draft saved since it was opened is not overwritten.
        let version = ctx.form.get("version").parse().ok();
        let of = self.draft.as_ref().map(|(number, draft)| (*number, version.unwrap_or(draft.version)));
        let save = SaveDraft {
            based_on: of,
            tld: self.tld_name.to_string(),
            title: ctx.form.get("title").into(),
            keys,
        };

        let by = ctx.current_user()?.user.actor("");
        let services = &ctx.panel.services;
        let command = save.prepare(&ctx.operation_context()?).await?.command;
        match services.backend.submit(command, by, services.svtrids.next()).await? {
            Outcome::Done(RegistryReply::DraftSaved { number }) => {
                // This node must catch up before the redirect, or the next page might not find the draft.
                ctx.latest_view().await;
                Ok(PageResponse::Redirect(path(number)))
            }
            Outcome::Refused(refusal) => {
                form.blocks.insert(0, preview::refusal_alert(ctx, &refusal).into());
                Ok(PageResponse::InvalidForm(Box::new(form)))
            }
            Outcome::Superseded => {
                form.blocks.insert(0, Alert::new(Severity::Warn, ctx.t("draft-newer")).into());
                Ok(PageResponse::InvalidForm(Box::new(form)))
            }
            Outcome::Done(_) | Outcome::Internal | Outcome::Expired => Err(PageError::Busy),
        }
    }
}
