//! The form that creates a TLD. It starts as a draft, with the default policy or an example.

use super::policy_keys::value_label;
use crate::{
    components::{Form, Page},
    forms::{Choices, Optional, Reason, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview,
};
use operations::{
    Mutation,
    domain::ContactType,
    tld::{ContactModel, CreateTld, PolicyExample, SaveDraft},
};
use registry::{
    Command, Reply,
    contact::ContactRole,
    tld::{DRAFT_TITLE_MAX, DraftKey, Policy},
};

const MODELS: [ContactModel; 3] = [ContactModel::Maximum, ContactModel::Minimum, ContactModel::Registrar];
const ROLES: [ContactRole; 3] = [ContactRole::Admin, ContactRole::Tech, ContactRole::Billing];
/// The longest suffix of a ROID.
const SUFFIX_MAX: usize = 8;
/// Names the example in the draft of a new TLD.
pub const EXAMPLE_KEY: &str = "example";

form! {
    struct TldForm(ctx) {
        name: Text = "zone" => hint("tld-name-hint").required(),
        roid_suffix: Optional = "tld-roid-suffix" => hint("tld-roid-suffix-hint"),
        example: Text = "tld-example" => hint("tld-example-hint").select(examples(ctx)),
        data: Text = "key-data" => select(MODELS.map(|model| option(ctx, "data", &model.to_string()))),
        contacts: Choices = "key-contacts" => select(ROLES.map(|role| option(ctx, "contacts", &role.to_string()))),
        reason: Reason => hint("reason-audit-hint"),
    }
}

fn examples(ctx: &RequestContext) -> Vec<(String, String)> {
    let all =
        PolicyExample::ALL.map(|example| (example.to_string(), ctx.t(&format!("tld-example-{example}"))));
    [(String::new(), ctx.t("tld-example-none"))].into_iter().chain(all).collect()
}

fn option(ctx: &RequestContext, key: &str, word: &str) -> (String, String) {
    (word.to_owned(), value_label(ctx, key, word))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::new("/new-tld", TldForm::fields(ctx), ctx.t("continue")).hint(ctx.t("tld-create-hint"));
    let page = Page::new("zones", ctx.t("tld-create")).breadcrumb("/zones", ctx.t("menu-zones"));
    Ok(page.form(form.back(ctx, "/zones")))
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let input = TldForm::parse(&ctx)?;
    let typed = input.name.trim_matches('.');
    let name = registry::types::idn::parse_name(typed)
        .map_err(|_| page.error_at("name", ctx.t("tld-name-invalid")))?;

    let last_label = name.as_str().rsplit('.').next().unwrap_or_default();
    let suffix: String = last_label.chars().filter(char::is_ascii_alphanumeric).take(SUFFIX_MAX).collect();
    let is_required = |role: &ContactRole| input.contacts.contains(&role.to_string());
    let chosen = CreateTld {
        name: name.to_string(),
        model: input.data.parse().unwrap_or(ContactModel::Maximum),
        contacts_required: ROLES.into_iter().filter(is_required).map(ContactType::from).collect(),
        roid_suffix: input.roid_suffix.unwrap_or_else(|| suffix.to_ascii_uppercase()),
        adopt_hosts: false,
        open: false,
        example: None,
    };
    let request = chosen.clone().with_example(PolicyExample::parse(&input.example));

    // An example replaces only what the user has left as the form showed it.
    let loses_model = chosen.model != MODELS[0] && chosen.model != request.model;
    if loses_model || chosen.contacts_required.iter().any(|role| !request.contacts_required.contains(role)) {
        return Err(page.error_at("example", ctx.t("tld-example-has-contacts")));
    }
    save_draft(&ctx, request, input.reason, page).await
}

async fn save_draft(ctx: &RequestContext, request: CreateTld, title: String, form: Page) -> PageResult {
    // The reason becomes the draft's title, but the form has no field of that name.
    if title.is_empty() {
        return Err(form.error_at("reason", ctx.t("input-required")));
    }
    if title.chars().count() > DRAFT_TITLE_MAX {
        let message = ctx.t_args("input-too-long", &[("max", DRAFT_TITLE_MAX.into())]);
        return Err(form.error_at("reason", message));
    }

    let example = request.example;
    let command = request.prepare(&ctx.operation_context()?).await?.command;
    match preview::check(ctx, &command) {
        Err(PageError::Refused(refusal)) => return preview::refused(ctx, form, &refusal),
        other => other?,
    }
    let Command::TldCreate(create) = command else { return Err(PageError::NotFound) };

    let key = |key: &str, value: String| DraftKey { key: key.to_owned(), was: String::new(), value };
    let mut keys = DraftKey::between(&Policy::for_new_tld(), &create.policy);
    keys.push(key(DraftKey::ROID_SUFFIX, create.roid_suffix));
    keys.extend(example.map(|example| key(EXAMPLE_KEY, example.to_string())));

    match ctx.execute(SaveDraft { based_on: None, tld: create.name, title, keys }).await? {
        Ok(Reply::DraftSaved { number }) => {
            // This node must catch up before the redirect, or the next page might not find the draft.
            ctx.latest_view().await;
            Ok(PageResponse::Redirect(format!("/drafts/{number}")))
        }
        Ok(_) => Err(PageError::Busy),
        Err(refusal) => preview::refused(ctx, form, &refusal),
    }
}
