//! The form that creates a TLD. It starts closed, with the default policy.

use super::policy_keys::value_label;
use crate::{
    components::{Form, Page},
    forms::{Choices, Optional, Reason, Text, form},
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog, with_reason},
    request_context::RequestContext,
};
use operations::{ContactModel, ContactType, CreateTld};
use registry::contact::ContactRole;

const MODELS: [ContactModel; 3] = [ContactModel::Maximum, ContactModel::Minimum, ContactModel::Registrar];
const ROLES: [ContactRole; 3] = [ContactRole::Admin, ContactRole::Tech, ContactRole::Billing];
/// The longest suffix of a ROID.
const SUFFIX_MAX: usize = 8;

form! {
    struct TldForm(ctx) {
        name: Text = "zone" => hint("tld-name-hint").required(),
        roid_suffix: Optional = "tld-roid-suffix" => hint("tld-roid-suffix-hint"),
        data: Text = "key-data" => select(MODELS.map(|model| option(ctx, "data", &model.to_string()))),
        contacts: Choices = "key-contacts" => select(ROLES.map(|role| option(ctx, "contacts", &role.to_string()))),
        reason: Reason,
    }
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
    let name =
        registry::view::parse_name(typed).map_err(|_| page.error_at("name", ctx.t("tld-name-invalid")))?;

    let last_label = name.as_str().rsplit('.').next().unwrap_or_default();
    let suffix: String = last_label.chars().filter(char::is_ascii_alphanumeric).take(SUFFIX_MAX).collect();
    let is_required = |role: &ContactRole| input.contacts.contains(&role.to_string());
    let request = CreateTld {
        name: name.to_string(),
        model: input.data.parse().unwrap_or(ContactModel::Maximum),
        contacts_required: ROLES.into_iter().filter(is_required).map(ContactType::from).collect(),
        roid_suffix: input.roid_suffix.unwrap_or_else(|| suffix.to_ascii_uppercase()),
        adopt_hosts: false,
        closed: true,
    };
    let title = ctx.t_args("tld-create-title", &[("name", typed.into())]);
    let dialog = Dialog::new(title, ctx.t("tld-create"), super::path(&name)).back("/new-tld");
    preview::propose(&ctx, with_reason(&ctx, request), dialog, Some(page)).await
}
