//! Contacts: the list, the public part of each contact, and personal data for users who may see it.

use super::{domains::history_table, identity_number_fields, registrar_link, verification_cases};
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Property,
        Search, Section, Severity, Table,
    },
    csv_export,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::RequestContext,
    server::percent_encode,
};
use operations::{CreateContact, DeleteContact, ReplaceContactData, RevealContact};
use registry::{
    ContactId,
    audit::history::{ObjectKind, history},
    auth::Permission,
    contact::{self, Contact, ContactData, Phone, PostalInfo, PostalInfoType, UpdatedContactData},
    crypto::seal::SealError,
    registrar,
    tld::repository_settings,
    view::{self, paged_lists},
};

const ROWS: usize = 50;
/// Contacts that an export reads at a time.
const EXPORT_STEP: usize = 1000;

/// A contact that the user may see.
fn find(ctx: &RequestContext) -> Result<(ContactId, Contact), PageError> {
    let found = contact::find_effective(&ctx.view, ctx.path.get("handle"))?;
    let tenant = ctx.tenant()?;
    found.filter(|(_, contact)| tenant.covers(contact.sponsor)).ok_or(PageError::NotFound)
}

pub fn path(handle: &str) -> String {
    format!("/contacts/{handle}")
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_owned();
    let from = ctx.query.non_empty("from");
    if ctx.query.get("as") == "csv" {
        return export(ctx, text).await;
    }
    let found = paged_lists::contacts(&ctx.view, ctx.registrar(), &text, from.as_deref(), ROWS)?;
    let search = Search {
        action: "/contacts".into(),
        swap: "handles",
        label: ctx.t("contacts-filter"),
        value: text.clone(),
        hint: ctx.t("contacts-filter-hint").into(),
        button: ctx.t("find"),
    };
    let columns = vec![
        Column::key(ctx.t("handle")).sorted(),
        Column::new(ctx.t("public-part")),
        Column::new(ctx.t("registrar")).secondary(),
        Column::new(ctx.t("created")).tertiary(),
    ];
    let row = |contact: &Contact| {
        let sponsor = registrar::handle_of(&ctx.view, contact.sponsor)?;
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(&contact.handle), contact.handle.as_str())),
            public_summary(contact).into(),
            registrar_link(&ctx, &sponsor).into(),
            ctx.texts.date(contact.created).into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let mut card = Card::untitled().section(search);
    card = match rows.is_empty() {
        true => card.section(Line::from(ctx.t("contacts-none"))),
        false => card.section(Table::new(ctx.t("menu-contacts"), columns).with_rows(rows)),
    };
    if let Some(next) = found.next {
        let to = format!("/contacts?q={}&from={}", percent_encode(&text), percent_encode(&next));
        card = card.footer(Inline::link(to, ctx.t_args("next-from", &[("name", next.into())])));
    }
    let to = format!("/contacts?q={}&as=csv", percent_encode(&text));
    let mut page =
        Page::new("contacts", ctx.t("menu-contacts")).button(Button::new(to, ctx.t("export")).icon("down"));
    if crate::routes::can_open(&ctx, "/contacts/new") {
        page = page.button(Button::new("/contacts/new", ctx.t("new-contact")).icon("plus").primary());
    }
    Ok(page.block(Block::Replaceable("handles", vec![card.into()])).into())
}

/// Sends every contact whose handle begins with the text, with its public part only.
async fn export(ctx: RequestContext, text: String) -> PageResult {
    let filter = text.clone();
    let head = &["handle", "registrar", "organisation", "country", "created"];
    csv_export::stream(ctx, "contacts", &filter, head, move |ctx, rows| {
        let mut from = None;
        loop {
            let found =
                paged_lists::contacts(&ctx.view, ctx.registrar(), &text, from.as_deref(), EXPORT_STEP)?;
            for contact in found.items {
                let sponsor = registrar::handle_of(&ctx.view, contact.sponsor)?;
                let postal = contact.public.preferred();
                let [org, country] = [postal.and_then(|p| p.org.clone()), postal.map(|p| p.country.clone())]
                    .map(Option::unwrap_or_default);
                let row = [contact.handle, sponsor, org, country, contact.created.to_string()];
                if !rows.add(row.map(Into::into).to_vec()) {
                    return Ok(());
                }
            }
            from = found.next;
            if from.is_none() {
                return Ok(());
            }
        }
    })
    .await
}

/// The public part in a line.
fn public_summary(contact: &Contact) -> Line {
    let postal = contact.public.preferred();
    let parts = postal.map(|p| [p.name.clone(), p.org.clone(), p.city.clone(), Some(p.country.clone())]);
    let parts: Vec<String> = parts.into_iter().flatten().flatten().collect();
    Inline::Muted(parts.join(", ")).into()
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (id, contact) = find(&ctx)?;
    // a registrar's users see their own contacts; staff must give a reason first
    let is_own = ctx.registrar().is_some() && ctx.has_permission(Permission::ContactWrite);
    let data = if is_own { Some(unseal(&ctx, &contact)?) } else { None };
    Ok(page(&ctx, id, &contact, data.as_ref()).await?.into())
}

/// Reveals personal data to staff. The journal first records who reads it, and why.
pub async fn reveal(ctx: RequestContext) -> PageResult {
    let (id, contact) = find(&ctx)?;
    let data = unseal(&ctx, &contact)?;
    let reveal = RevealContact { handle: contact.handle.clone(), reason: ctx.form.get("reason").into() };
    Ok(match ctx.execute(reveal).await? {
        Ok(_) => page(&ctx, id, &contact, Some(&data))
            .await?
            .alert(Alert::new(Severity::Info, ctx.t("look-noted")))
            .into(),
        Err(refusal) => {
            let page = page(&ctx, id, &contact, None).await?;
            PageResponse::InvalidForm(Box::new(page.alert(preview::refusal_alert(&ctx, &refusal))))
        }
    })
}

/// The form on which staff give their reason.
fn reveal_form(ctx: &RequestContext, handle: &str) -> Card {
    let reason = Field::new("reason", ctx.t("reason"), "").hint(ctx.t("look-reason-hint"));
    let form = Form {
        action: format!("{}/look", path(handle)),
        fields: vec![reason.in_form("look").required()],
        button: ctx.t("look-button"),
        ..Form::default()
    };
    Card::new("look", ctx.t("personal-data")).section(form)
}

async fn page(
    ctx: &RequestContext,
    id: ContactId,
    contact: &Contact,
    data: Option<&ContactData>,
) -> Result<Page, PageError> {
    let sponsor = registrar::handle_of(&ctx.view, contact.sponsor)?;
    let names: Vec<String> = view::domains_of_contact(&ctx.view, id)
        .take(20)
        .map(|name| Ok(name?.to_string()))
        .collect::<Result<_, PageError>>()?;
    let mut properties = vec![
        Property::new(ctx.t("registrar"), registrar_link(ctx, &sponsor)),
        Property::new(ctx.t("created"), ctx.texts.date_time(contact.created)),
        Property::new(ctx.t("public-part"), public_summary(contact)),
    ];
    match data {
        Some(data) => properties.extend(data_properties(ctx, data)),
        None => properties.push(Property::new(ctx.t("personal-data"), Inline::Muted(ctx.t("hidden")))),
    }
    let statuses = contact.status_names(!names.is_empty());
    properties.push(
        Property::new(
            ctx.t("statuses"),
            Inline::Codes(statuses.iter().map(|word| (*word).to_owned()).collect()),
        )
        .starts_group(),
    );
    let used = match names.is_empty() {
        true => Section::Paragraphs(vec![Inline::Muted(ctx.t("used-nowhere")).into()]),
        false => Section::Paragraphs(
            names
                .iter()
                .map(|name| Inline::object_link(super::domains::path(name), view::unicode_name(name)).into())
                .collect(),
        ),
    };
    let history_page = history(&ctx.view, ObjectKind::Contact, &contact.handle, None, 10)?;
    let mut page =
        Page::new("contacts", contact.handle.clone()).breadcrumb("/contacts", ctx.t("menu-contacts"));
    let delete = DeleteContact { handle: contact.handle.clone(), reason: String::new() };
    if ctx.registrar().is_some() && ctx.has_permission(Permission::ContactWrite) {
        page = page.button(
            Button::new(format!("{}/update", path(&contact.handle)), ctx.t("act-update"))
                .icon("gear")
                .primary(),
        );
    }
    let mut details = Card::new("details", ctx.t("details")).section(Section::Properties(properties));
    if preview::would_succeed(ctx, delete).await {
        let mut fields = Vec::new();
        if ctx.is_staff() {
            fields.push(Field::new("reason", ctx.t("reason"), "").required());
        }
        details = details.section(Section::Form(Form {
            action: format!("{}/delete", path(&contact.handle)),
            fields,
            button: ctx.t("act-delete"),
            destructive: true,
            hint: ctx.t("contact-delete-hint"),
            ..Form::default()
        }));
    }
    let history_page =
        Card::new("history", ctx.t("history")).section(history_table(ctx, &history_page.entries));
    let verified = verification_cases::contact_cards(ctx, id, contact)?.into_iter().map(Block::Card);
    let mut right = vec![Card::new("used", ctx.t("used-by")).section(used).into()];
    if data.is_none() && ctx.is_staff() && ctx.has_permission(Permission::ContactReveal) {
        right.insert(0, reveal_form(ctx, &contact.handle).into());
    }
    right.extend(verified);
    Ok(page.block(Block::Columns("aside", vec![details.into(), history_page.into()], right)))
}

/// The whole data of a contact.
fn unseal(ctx: &RequestContext, contact: &Contact) -> Result<ContactData, PageError> {
    let repository = ctx.panel.repository(&ctx.view)?;
    let opened = contact::open(&ctx.panel.services.keys, &repository, &contact.handle, &contact.sealed);
    opened.map_err(|error| PageError::Internal(error.to_string()))
}

fn data_properties(ctx: &RequestContext, data: &ContactData) -> Vec<Property> {
    let Some(postal) = preferred_postal(data) else { return Vec::new() };
    let lines =
        postal.street.iter().chain([&postal.city]).chain(&postal.postal_code).chain([&postal.country]);
    let address: Vec<&str> = lines.map(String::as_str).filter(|line| !line.is_empty()).collect();
    let mut properties = vec![Property::new(ctx.t("full-name"), postal.name.as_str())];
    properties.extend(postal.org.as_ref().map(|org| Property::new(ctx.t("organisation"), org.as_str())));
    properties.push(Property::new(ctx.t("address"), address.join(", ")));
    properties.push(Property::new(ctx.t("email"), data.email.as_str()));
    properties.extend(data.voice.as_ref().map(|voice| Property::new(ctx.t("phone"), voice.number.as_str())));
    properties.extend(data.identity.as_ref().map(|identity| identity_number_fields::property(ctx, identity)));
    properties
}

fn preferred_postal(data: &ContactData) -> Option<&PostalInfo> {
    data.postal.iter().find(|postal| postal.kind == PostalInfoType::Int).or_else(|| data.postal.first())
}

fn form_fields(ctx: &RequestContext, data: Option<&ContactData>) -> Vec<Field> {
    let postal = data.and_then(preferred_postal);
    let of = |part: fn(&PostalInfo) -> String| postal.map(part).unwrap_or_default();
    let input = |name: &str, default: String| {
        if ctx.form.has(name) { ctx.form.get(name).to_owned() } else { default }
    };
    let field = |name: &'static str, label: &str, default: String| {
        Field::new(name, ctx.t(label), input(name, default))
    };
    let voice = data.and_then(|data| data.voice.as_ref()).map(|voice| voice.number.clone());
    let mut fields = vec![
        field("name", "full-name", of(|p| p.name.clone())).required(),
        field("org", "organisation", of(|p| p.org.clone().unwrap_or_default())),
        field("street", "street", of(|p| p.street.join("\n"))).kind(FieldKind::TextArea(2)),
        field("city", "city", of(|p| p.city.clone())).required(),
        field("state", "state-or-province", of(|p| p.state.clone().unwrap_or_default())),
        field("postal_code", "postal-code", of(|p| p.postal_code.clone().unwrap_or_default())),
        field("country", "country", of(|p| p.country.clone())).hint(ctx.t("country-hint")).required(),
        field("email", "email", data.map(|data| data.email.clone()).unwrap_or_default())
            .kind(FieldKind::Input("email"))
            .required(),
        field("voice", "phone", voice.unwrap_or_default()).hint(ctx.t("phone-hint")),
    ];
    fields.extend(identity_number_fields::fields(ctx, data.and_then(|data| data.identity.as_ref())));
    fields
}

/// The contact as the form has it. Elements that the form lacks stay as they are.
fn parse_form(ctx: &RequestContext, old: Option<ContactData>) -> ContactData {
    let form = &ctx.form;
    let is_ascii =
        form.0.iter().all(|(name, value)| value.is_ascii() || name == "email" || name == "identity_number");
    let postal = PostalInfo {
        kind: if is_ascii { PostalInfoType::Int } else { PostalInfoType::Loc },
        name: form.get("name").into(),
        org: form.non_empty("org"),
        street: form.lines("street").into_iter().take(3).collect(),
        city: form.get("city").into(),
        state: form.non_empty("state"),
        postal_code: form.non_empty("postal_code"),
        country: form.get("country").to_ascii_uppercase(),
    };
    let voice = form.non_empty("voice").map(|number| {
        let extension =
            old.as_ref().and_then(|old| old.voice.as_ref()).and_then(|voice| voice.extension.clone());
        Phone { number, extension }
    });
    let identity = identity_number_fields::parse(ctx, old.as_ref().and_then(|old| old.identity.clone()));
    let (fax, disclose, kind) = old.map_or_else(Default::default, |old| (old.fax, old.disclose, old.kind));
    ContactData {
        postal: vec![postal],
        voice,
        fax,
        email: form.get("email").into(),
        disclose,
        kind,
        identity,
    }
}

fn form_page(ctx: &RequestContext, title: String, action: String, fields: Vec<Field>) -> Page {
    let form = Form {
        action,
        fields,
        button: ctx.t("see-the-plan"),
        hint: ctx.t("contact-hint"),
        back: Some(Button::new("/contacts", ctx.t("back"))),
        ..Form::default()
    };
    Page::new("contacts", title)
        .breadcrumb("/contacts", ctx.t("menu-contacts"))
        .block(preview::form_card(form))
}

fn new_page(ctx: &RequestContext) -> Page {
    let handle = Field::new("handle", ctx.t("handle"), ctx.form.get("handle")).hint(ctx.t("new-handle-hint"));
    let all = [handle.required()].into_iter().chain(form_fields(ctx, None));
    form_page(ctx, ctx.t("new-contact"), "/contacts/new".into(), all.collect())
}

pub async fn new(ctx: RequestContext) -> PageResult {
    Ok(new_page(&ctx).into())
}

fn seal_error(error: SealError) -> PageError {
    PageError::Internal(error.to_string())
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let handle = ctx.form.get("handle");
    let title = ctx.t_args("contact-create-title", &[("name", handle.into())]);
    let dialog = Dialog::new(title, ctx.t("contact-create-button"), path(handle)).back("/contacts/new");
    let create = CreateContact { handle: handle.into(), data: parse_form(&ctx, None), sponsor: None };
    preview::propose(&ctx, create, dialog, Some(new_page(&ctx))).await
}

fn edit_page(ctx: &RequestContext, contact: &Contact) -> Result<Page, PageError> {
    let data = unseal(ctx, contact)?;
    let title = ctx.t_args("contact-update-title", &[("name", contact.handle.as_str().into())]);
    Ok(form_page(ctx, title, format!("{}/update", path(&contact.handle)), form_fields(ctx, Some(&data))))
}

/// Only the registrar's own people may edit personal data.
fn find_sponsored(ctx: &RequestContext) -> Result<Contact, PageError> {
    let (_, contact) = find(ctx)?;
    if ctx.registrar() == Some(contact.sponsor) { Ok(contact) } else { Err(PageError::Forbidden) }
}

pub async fn edit(ctx: RequestContext) -> PageResult {
    Ok(edit_page(&ctx, &find_sponsored(&ctx)?)?.into())
}

pub async fn update(ctx: RequestContext) -> PageResult {
    let contact = find_sponsored(&ctx)?;
    let old = unseal(&ctx, &contact)?;
    let data = parse_form(&ctx, Some(old.clone()));
    let repository = repository_settings::load(&ctx.view)?;
    let random = || ctx.panel.random_bytes();
    let new =
        UpdatedContactData::new(&ctx.panel.services.keys, &repository, &contact, (&old, data), true, random);
    let update = ReplaceContactData { handle: contact.handle.clone(), data: new.map_err(seal_error)? };
    let (title, to) = (
        ctx.t_args("contact-update-title", &[("name", contact.handle.as_str().into())]),
        path(&contact.handle),
    );
    let dialog = Dialog::new(title, ctx.t("act-update-button"), &to).back(format!("{to}/update"));
    preview::propose(&ctx, update, dialog, Some(edit_page(&ctx, &contact)?)).await
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (_, contact) = find(&ctx)?;
    let title = ctx.t_args("act-delete-title", &[("name", contact.handle.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("act-delete-button"), "/contacts").back(path(&contact.handle));
    let delete = DeleteContact { handle: contact.handle, reason: ctx.form.get("reason").into() };
    preview::propose(&ctx, delete, dialog.destructive(true), None).await
}
