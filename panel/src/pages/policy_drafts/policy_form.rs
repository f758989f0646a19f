//! The form with every key of a TLD's policy.

use super::merge_and_save::{DraftEditor, with_overrides};
use crate::{
    components::{Alert, Button, Field, FieldKind, Form, Page, Severity},
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use registry::tld::KEYS;

fn page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let field = |(key, default): (&'static str, String)| {
        let remark = KEYS.iter().find(|known| known.name == key).map_or("", |known| known.remark);
        // lists have one line for each row
        let rows = default.lines().count() + 1;
        let is_long = rows > 2 || matches!(key, "price" | "promotion" | "phases" | "early_access" | "dns");
        let value = if ctx.form.has(key) { ctx.form.get(key).to_owned() } else { default };
        let field = Field::new(key, key.to_owned(), value).hint(remark.trim().to_owned());
        match is_long {
            true => field.kind(FieldKind::TextArea(u8::try_from(rows).unwrap_or(u8::MAX).clamp(3, 16))),
            false => field,
        }
    };
    let mut fields: Vec<Field> = base.policy.pairs().into_iter().map(field).collect();
    fields.extend(base.fields(ctx));
    let tld_path = super::tlds::path(&base.tld_name);
    let form = Form {
        action: format!("{tld_path}/rules"),
        fields,
        button: ctx.t("see-changes"),
        hint: ctx.t("rules-hint"),
        back: Some(Button::new(tld_path.clone(), ctx.t("back"))),
        ..Form::default()
    };
    Page::new("zones", ctx.t_args("rules-title", &[("zone", base.tld_name.to_string().into())]))
        .breadcrumb("/zones", ctx.t("menu-zones"))
        .breadcrumb(tld_path, format!(".{}", base.tld_name))
        .block(preview::form_card(form))
}

pub async fn form(ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    Ok(page(&ctx, &base).into())
}

pub async fn save(ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    let mut page = page(&ctx, &base);
    let submitted = |key: &str| Some(ctx.form.get(key).to_owned()).filter(|_| ctx.form.has(key));
    match with_overrides(base.tld_name.as_str(), &base.policy, submitted) {
        Ok(policy) => base.save(&ctx, &policy, page).await,
        Err(errors) => {
            for message in errors.into_iter().rev() {
                page.blocks.insert(0, Alert::new(Severity::Error, message).into());
            }
            Ok(PageResponse::InvalidForm(Box::new(page)))
        }
    }
}
