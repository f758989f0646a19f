//! The form with every key of a TLD's policy. Each key has the field that suits its value.

use super::editor::{DraftEditor, with_overrides};
use crate::{
    components::{Alert, Field, FieldKind, Page, Severity},
    forms::{self, Email, Lines, Optional, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::tld::policy_keys::{self, GROUPS, value_label, words},
    request_context::{Params, RequestContext},
};
use registry::tld::{KEYS, Policy, PolicyKey, ValueKind};

form! {
    /// The texts of the key `dns`. Its numbers stand before the records.
    struct DnsForm(ctx, policy: &Policy) {
        dns_servers: Lines = "key-dns" => rows(3).values(&policy.dns.servers).hint("key-dns-hint"),
        dns_contact: Email = "key-dns-contact" => values(&policy.dns.contact),
        dns_records: Lines = "key-dns-records" => values(&policy.dns.records).hint("key-dns-records-hint"),
    }
}

/// The numbers of a key that has several: the name of each field, the id of its label, and its value.
fn parts(key: &str, policy: &Policy) -> Vec<(&'static str, &'static str, u32)> {
    let ttl = policy.dns.ttl_s;
    let notice = &policy.notice_days;
    match key {
        "create_years" => vec![
            ("years_least", "key-years-least", policy.create_years.0.into()),
            ("years_most", "key-years-most", policy.create_years.1.into()),
        ],
        "label_length" => vec![
            ("length_least", "key-length-least", policy.label_length.0.into()),
            ("length_most", "key-length-most", policy.label_length.1.into()),
        ],
        "notice_days" => vec![
            ("notice_create", "key-notice-create", notice.create.into()),
            ("notice_renew", "key-notice-renew", notice.renew.into()),
        ],
        "dns" => vec![
            ("ttl_ns", "key-ttl-ns", ttl.ns),
            ("ttl_ds", "key-ttl-ds", ttl.ds),
            ("ttl_glue", "key-ttl-glue", ttl.glue),
            ("ttl_negative", "key-ttl-negative", ttl.negative),
        ],
        _ => Vec::new(),
    }
}

fn fields(ctx: &RequestContext, key: &'static PolicyKey, value: String, policy: &Policy) -> Vec<Field> {
    let number = |(name, id, value): (&'static str, &str, u32)| {
        forms::field::<Text>(ctx, name, id).input("number").value(value).required().build()
    };
    let mut fields: Vec<Field> = parts(key.name, policy).into_iter().map(number).collect();
    if key.name == "dns" {
        let mut all = DnsForm::fields(ctx, policy);
        all.splice(2..2, fields);
        return all;
    }
    if !fields.is_empty() {
        return fields;
    }

    let label = match policy_keys::label(ctx, key) {
        label if key.name.ends_with("_days") => ctx.t_args("key-in-days", &[("label", label.into())]),
        label if key.name.contains("_years") => ctx.t_args("key-in-years", &[("label", label.into())]),
        label => label,
    };
    let options = |words: &[&str], quote: &str| {
        words.iter().map(|word| (format!("{quote}{word}{quote}"), value_label(ctx, key.name, word))).collect()
    };

    let field = forms::field::<Text>(ctx, key.name, "").label(label);
    let (kind, value) = match key.kind {
        ValueKind::Boolean => (FieldKind::Select(options(&["true", "false"], "")), value),
        ValueKind::OneOf(all) => (FieldKind::Select(options(all, "\"")), value),
        ValueKind::SomeOf(all) => {
            // without a checked box, the browser would not send the key at all
            fields.push(Field::hidden(key.name, ""));
            (FieldKind::Choices(options(all, "")), words(&value).join(","))
        }
        ValueKind::Number | ValueKind::Percent => (FieldKind::Input("number"), value),
        ValueKind::List | ValueKind::Word => (FieldKind::Input("text"), words(&value).join(", ")),
        ValueKind::Toml => {
            let rows = u8::try_from(value.lines().count()).unwrap_or(u8::MAX).clamp(1, 16);
            let hint = ctx.t_args("key-toml-hint", &[("key", key.name.into())]);
            return vec![field.value(value).rows(rows).hint_text(hint).build()];
        }
    };

    let hint = ctx.texts.find(&format!("key-{}-hint", key.name.replace('_', "-")), &[]).unwrap_or_default();
    fields.push(field.value(value).kind(kind).hint_text(hint).build());
    fields
}

/// A word as a TOML value. JSON has the same escapes.
fn to_toml(word: &str) -> String {
    if word.parse::<i64>().is_ok() { word.to_owned() } else { serde_json::Value::from(word).to_string() }
}

fn to_list<'w>(words: impl Iterator<Item = &'w str>) -> String {
    format!("[{}]", words.filter(|word| !word.is_empty()).map(to_toml).collect::<Vec<_>>().join(", "))
}

/// The new value of a key, in TOML. `None`: none of its fields was edited. `form` also has the fields that were not.
fn submitted(edits: &Params, form: &Params, name: &str) -> Option<String> {
    let has_part = |prefix: &str| {
        edits.0.iter().any(|(field, _)| field.starts_with(prefix) && KEYS.iter().all(|key| key.name != field))
    };
    let key = KEYS.iter().find(|key| key.name == name)?;
    let part = |field: &str| to_toml(form.get(field));

    Some(match name {
        "create_years" if has_part("years_") => {
            format!("[{}, {}]", part("years_least"), part("years_most"))
        }
        "label_length" if has_part("length_") => {
            format!("[{}, {}]", part("length_least"), part("length_most"))
        }
        "notice_days" if has_part("notice_") => {
            format!("{{ create = {}, renew = {} }}", part("notice_create"), part("notice_renew"))
        }
        "dns" if has_part("dns_") || has_part("ttl_") => {
            let servers = to_list(form.get("dns_servers").lines().map(str::trim));
            let contact = form.non_empty("dns_contact").map(|text| format!("contact = {}, ", to_toml(&text)));
            let ttl = ["ns", "ds", "glue", "negative"]
                .map(|kind| format!("{kind} = {}", part(&format!("ttl_{kind}"))));
            let contact = contact.unwrap_or_default();
            let ttl = ttl.join(", ");
            let records = to_list(form.get("dns_records").lines().map(str::trim));
            format!("{{ servers = {servers}, {contact}ttl_s = {{ {ttl} }}, records = {records} }}")
        }
        _ if !edits.has(name) => return None,
        "registrars" if matches!(form.get(name), "" | "all") => to_toml("all"),
        _ => match key.kind {
            ValueKind::Number | ValueKind::Percent | ValueKind::Word => part(name),
            ValueKind::SomeOf(_) => to_list(form.all(name)),
            ValueKind::List => to_list(form.get(name).split(',').map(str::trim)),
            ValueKind::Boolean | ValueKind::OneOf(_) | ValueKind::Toml => form.get(name).to_owned(),
        },
    })
}

form! {
    /// A step of a checklist opens the form with only its own key.
    struct OnlyForm {
        only: Optional => label(String::new()).kind(FieldKind::Hidden).or_query(),
    }
}

fn stored_fields(ctx: &RequestContext, base: &DraftEditor) -> Vec<Field> {
    let only = OnlyForm::parse(ctx).ok().and_then(|form| form.only).or_else(|| ctx.query.non_empty("only"));
    let mut keys = KEYS.iter().zip(base.policy.pairs());
    if let Some((key, (_, value))) = keys.find(|(key, _)| only.as_deref() == Some(key.name)) {
        return [fields(ctx, key, value, &base.policy), OnlyForm::fields(ctx)].concat();
    }

    let mut all = Vec::new();
    let mut advanced = Vec::new();
    for (group, _) in GROUPS {
        let mut own = Vec::new();
        for (key, value) in policy_keys::of_group(&base.policy, group) {
            let is_toml = key.kind == ValueKind::Toml && parts(key.name, &base.policy).is_empty();
            let list = if is_toml { &mut advanced } else { &mut own };
            list.extend(fields(ctx, key, value, &base.policy));
        }
        all.extend((!own.is_empty()).then(|| Field::heading(ctx.t(&format!("key-group-{group}")))));
        all.extend(own);
    }

    all.push(Field::heading(ctx.t("key-group-advanced")).hint(ctx.t("key-advanced-hint")));
    all.extend(advanced);
    all
}

fn page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let mut all = forms::edit::fields(ctx, stored_fields(ctx, base));
    all.push(Field::heading(ctx.t("draft-title")));
    base.page(ctx, "rules", "rules-title", all)
}

pub fn form(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(page(ctx, &DraftEditor::from_request(ctx)?))
}

pub async fn save(mut ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    let stored = stored_fields(&ctx, &base);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = page(&ctx, &base);
    if !has_edits && !base.is_renamed() {
        return forms::edit::unchanged(&ctx, page);
    }

    let form = forms::edit::with_stored(&ctx.form, &stored);
    match with_overrides(base.tld.name.as_str(), &base.policy, |key| submitted(&ctx.form, &form, key)) {
        Ok(policy) => base.save(&ctx, &policy, page).await,
        Err(errors) => {
            let alerts = errors.into_iter().rev().map(|error| Alert::new(Severity::Error, error.text(&ctx)));
            Ok(PageResponse::InvalidForm(Box::new(alerts.fold(page, Page::alert))))
        }
    }
}
