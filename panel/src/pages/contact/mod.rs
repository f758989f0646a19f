//! Contacts: the list, the public part of each contact, and personal data for users who may see it.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub(crate) mod form;
mod identity_number;
mod link;
pub(crate) mod picker;
pub mod staff_edit;
pub mod transfers;

pub use link::link;

use super::{domain, registrar::sponsor_field, registrar_link, status_switches, verification};
use crate::{
    components::{
        Alert, Banner, Button, Card, Cell, Column, Field, Form, Inline, Line, List, Page, Property, Section,
        Severity, Table,
    },
    csv_export, field_changes,
    forms::{self, Optional, OrShow, Reason, form, typed_input::DETOUR},
    history::History,
    layout::object_page::{self, DeleteForm, ObjectPage},
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm},
    server::percent_encode,
};
use operations::contact::{CreateContact, DeleteContact, ReplaceContactData, RevealContact, find_contacts};
use registry::{
    Command, ContactId, DomainName, ObjectKind,
    auth::Permission,
    contact::{self, Contact, ContactData},
    crypto::seal::Sealed,
    domain::info::Visibility,
    engine::record_with_history::FieldValue,
    registrar,
    types::idn,
    view::{self, paged_lists},
};

const ROWS: usize = 50;
/// Contacts that an export reads at a time.
const EXPORT_STEP: usize = 1000;

form! {
    struct HandleForm {
        handle: Optional => hint("register-handle-hint"),
    }
}

form! {
    /// The domain for which a new contact is meant, as its registrant.
    struct PurposeForm(ctx, name: &DomainName) {
        domain: Optional => hidden(name),
        detour: Optional => hidden(detour(ctx)),
    }
}

form! {
    struct RevealForm {
        reason: Reason => value("").hint("look-reason-hint").with(|field| field.in_form("look")),
    }
}

/// A contact that the user may see.
pub(super) fn find(ctx: &RequestContext) -> Result<(ContactId, Contact), PageError> {
    let found = contact::find_effective(&ctx.view, ctx.path.get("handle"))?;
    let tenant = ctx.tenant()?;
    found.filter(|(_, contact)| tenant.covers(contact.sponsor)).ok_or(PageError::NotFound)
}

/// Whether the user sees personal data without giving a reason: a registrar's users see that of their own customers.
pub fn sees_personal_data(ctx: &RequestContext) -> bool {
    ctx.registrar().is_some() && ctx.has_permission(Permission::ContactWrite)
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

    let query = ListQuery::new("/contacts", &["q"], &ctx.query);
    let mut found = paged_lists::contacts(&ctx.view, ctx.registrar(), &text, from.as_deref(), query.rows())?;
    // An export finds only handles. The journal keeps its filter, which must not be a personal name.
    let can_export = text.is_empty() || !found.items.is_empty();

    // Matches by personal data don't follow the cursor, so they would repeat on later pages.
    let searches_people = from.is_none() && sees_personal_data(&ctx);
    let is_pending = searches_people && crate::pages::search::indexes::are_people_pending(&ctx, &text).await;
    let mut more_people = None;
    if searches_people && !is_pending {
        let (by_data, next) = find_own(&ctx, &text, None, ROWS).await?;
        more_people = next.map(|next| Alert::new(Severity::Info, more_line(&ctx, &text, next)));
        let by_data = by_data.into_iter().map(|(contact, _)| contact);
        let more: Vec<Contact> = by_data.filter(|contact| !found.items.contains(contact)).collect();
        found.items.extend(more);
    }

    let hint = match () {
        () if is_pending => ctx.t("search-people-indexing"),
        () if sees_personal_data(&ctx) => ctx.t("search-contacts-own-hint"),
        () if ctx.is_staff() && ctx.has_permission(Permission::ContactReveal) => {
            format!("{} {}", ctx.t("contacts-filter-hint"), ctx.t("search-contacts-staff-hint"))
        }
        () => ctx.t("contacts-filter-hint"),
    };

    let columns = vec![
        Column::key(ctx.t("handle")).sorted(),
        Column::new(ctx.t(if sees_personal_data(&ctx) { "full-name" } else { "public-part" })),
        Column::new(ctx.t(if sees_personal_data(&ctx) { "email" } else { "registrar" })).secondary(),
        Column::new(ctx.t("created")).tertiary(),
    ];
    let row = |contact: &Contact| {
        let (second, third): (Line, Line) = if sees_personal_data(&ctx) {
            let data = unseal(&ctx, contact)?;
            (display_name(&data).into(), data.email.into())
        } else {
            let sponsor = registrar::handle_of(&ctx.view, contact.sponsor)?;
            (public_summary(contact), registrar_link(&ctx, &sponsor).into())
        };
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(&contact.handle), contact.handle.as_str())),
            second.into(),
            third.into(),
            ctx.texts.date(contact.created).into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let table = Table::new(ctx.t("menu-contacts"), columns).with_rows(rows);
    let rest = found
        .next
        .iter()
        .flat_map(|from| paged_lists::contact_matches(&ctx.view, ctx.registrar(), &text, from));
    let counted = query.counted(found.items, found.next.clone(), rest, ctx.registrar())?;
    let mut list = List::new(&query, &counted, table, ctx.t("contacts-none"));
    list.search("q", ctx.t("contacts-filter"));
    list.note(hint);

    let export = can_export.then(|| Button::export(format!("/contacts?q={}&as=csv", percent_encode(&text))));
    let mut page = Page::new("contacts", ctx.t("menu-contacts")).button(export);
    if crate::routes::can_open(&ctx, "/contacts/new") {
        page = page.button(Button::new("/contacts/new", ctx.t("new-contact")).icon("plus").primary());
    }
    Ok(more_people.into_iter().fold(page.block(list), |page, alert| page.block(alert)).into())
}

/// Says that a search for people has stopped early, and leads on.
pub fn more_line(ctx: &RequestContext, text: &str, next: impl std::fmt::Display) -> Line {
    let to = format!("/search?as=list&q={}&from={next}", percent_encode(text));
    Line::from(ctx.t("search-people-more")).and(Inline::link(to, ctx.t("continue")))
}

type OwnContacts = Vec<(Contact, ContactData)>;

/// The contacts of the user's own registrar with this name or e-mail address, and where the search goes on.
pub async fn find_own(
    ctx: &RequestContext,
    text: &str,
    from: Option<ContactId>,
    max: usize,
) -> Result<(OwnContacts, Option<ContactId>), PageError> {
    if !sees_personal_data(ctx) || text.is_empty() {
        return Ok((Vec::new(), None));
    }
    match find_contacts(&ctx.operation_context()?, ctx.view.clone(), text, ctx.registrar(), from, max).await {
        Ok(found) => {
            for (_, contact, _) in &found.contacts {
                ctx.log.note_view(&contact.handle);
            }
            Ok((found.contacts.into_iter().map(|(_, contact, data)| (contact, data)).collect(), found.next))
        }
        Err(error) if error.kind == operations::api_error::ApiErrorKind::BadRequest => Ok((Vec::new(), None)),
        Err(error) => Err(error.into()),
    }
}

/// `Robin Holder, Example Organization`
pub fn display_name(data: &ContactData) -> String {
    let [(_, name), (_, organization), ..] = form::texts(data);
    name.into_iter().chain(organization).collect::<Vec<_>>().join(", ")
}

/// The name and the organization, as far as they are public. `None`: neither is.
pub fn public_name(contact: &Contact) -> Option<String> {
    let postal = contact.public.preferred()?;
    let of_legal_person = contact.public.legal.as_ref().and_then(|legal| legal.preferred()?.org.as_deref());
    let organization = postal.org.as_deref().or(of_legal_person);
    let mut parts: Vec<&str> = postal.name.as_deref().into_iter().chain(organization).collect();
    parts.dedup();
    if parts.is_empty() { None } else { Some(parts.join(", ")) }
}

/// Adds the data that the user has just typed to a contact's changes in a review. The comparison has no personal data.
///
/// Staff who can approve a colleague's edit see the new values. They see the old ones only after giving a reason.
pub fn add_personal_data(
    ctx: &RequestContext,
    command: &Command,
    object: &mut operations::comparison::RecordDiff,
) -> Result<(), PageError> {
    let (handle, prepared) = match command {
        Command::ContactCreate(create) => (&create.handle, Some(&create.data)),
        Command::ContactUpdate(update) => (&update.handle, update.data.as_ref().map(|new| &new.data)),
        _ => return Ok(()),
    };
    let old = contact::by_handle(&ctx.view, handle)?;
    let sees_old =
        sees_personal_data(ctx) || old.as_ref().is_none_or(|(id, _)| staff_edit::has_proof(ctx, *id));
    let may_see = sees_old || staff_edit::is_allowed(ctx);
    if let Some(prepared) = prepared.filter(|_| may_see && object.name.eq_ignore_ascii_case(handle)) {
        let old = old.map(|(_, contact)| unseal(ctx, &contact)).transpose()?;
        let mut changes = form::changes(old.as_ref(), &open(ctx, handle, &prepared.sealed)?);
        if !sees_old {
            for change in &mut changes {
                change.before = Some(FieldValue::Text(ctx.t("hidden")));
            }
        }
        // If none of these parts differs, the row of the sealed data still says that something changes.
        if !changes.is_empty() {
            object.fields.retain(|field| !matches!(field.name, "data" | "waiting data"));
        }
        object.fields.splice(..0, changes.into_iter().map(Into::into));
    }
    Ok(())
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
pub(super) fn public_summary(contact: &Contact) -> Line {
    let postal = contact.public.preferred();
    let parts = postal.map(|p| [p.name.clone(), p.org.clone(), p.city.clone(), Some(p.country.clone())]);
    let parts: Vec<String> = parts.into_iter().flatten().flatten().collect();
    Inline::Muted(parts.join(", ")).into()
}

pub async fn show(ctx: RequestContext) -> PageResult {
    // as in EPP, a registrar also sees the contacts of its domains, which may be another registrar's after a transfer
    let by = ctx.current_user()?.user.actor("");
    let found = contact::info::find(&ctx.view, &by, ctx.path.get("handle")).map_err(PageError::from);
    if crate::pages::audit::history::is_tab_of_missing(&ctx, &found) {
        return crate::pages::audit::history::of_contact(ctx).await;
    }

    let (id, contact, Visibility::Full) = found? else {
        return Err(PageError::NotFound);
    };
    let data = if sees_personal_data(&ctx) { Some(unseal(&ctx, &contact)?) } else { None };
    Ok(page(&ctx, id, &contact, data.as_ref()).await?.into())
}

/// Reveals personal data to staff. The journal first records who reads it, and why.
pub async fn reveal(ctx: RequestContext) -> PageResult {
    let (id, contact) = find(&ctx)?;
    let reveal = RevealContact { handle: contact.handle.clone(), reason: RevealForm::parse(&ctx)?.reason };
    let data = unseal(&ctx, &contact)?;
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

async fn page(
    ctx: &RequestContext,
    id: ContactId,
    contact: &Contact,
    data: Option<&ContactData>,
) -> Result<Page, PageError> {
    let sponsor = registrar::handle_of(&ctx.view, contact.sponsor)?;
    let is_sponsor = ctx.tenant()?.covers(contact.sponsor);
    let used_by = domains_using(ctx, &contact.handle, 20)?;

    // The list above can't tell this, because it leaves out other registrars' domains.
    let is_linked = view::domains_of_contact(&ctx.view, id).next().is_some();

    let mut properties = vec![
        Property::new(ctx.t("registrar"), registrar_link(ctx, &sponsor)),
        Property::new(ctx.t("created"), ctx.texts.date_time(contact.created)),
        Property::new(ctx.t("public-part"), public_summary(contact)),
    ];
    match data {
        Some(data) => properties.extend(data_properties(ctx, data)),
        None => {
            let organization = contact.public.legal.as_ref().and_then(|legal| legal.preferred()?.org.clone());
            properties.extend(organization.map(|name| Property::new(ctx.t("organisation"), name)));
            properties.push(Property::new(ctx.t("personal-data"), Inline::Muted(ctx.t("hidden"))));
        }
    }
    properties.push(object_page::statuses_property(ctx, &contact.status_names(is_linked)).starts_group());

    let used = used_by.domains.iter().map(|item| domain::link_if_visible(ctx, item.name.as_str()).into());
    let all = used_by.next.is_some().then(|| format!("/domains?q=contact:{}", contact.handle));
    let mut aside = vec![object_page::used_by_card(ctx, used.collect(), all)];
    let details = Card::new("details", ctx.t("details")).section(Section::Properties(properties));

    let to = path(&contact.handle);
    let can_edit = is_sponsor && (sees_personal_data(ctx) || staff_edit::is_allowed(ctx));
    let edit = Button::new(format!("{to}/update"), ctx.t("act-update")).icon("edit").primary();
    let page = Page::new("contacts", contact.handle.clone())
        .breadcrumb("/contacts", ctx.t("menu-contacts"))
        .status(super::usage_status(ctx, is_linked))
        .button(can_edit.then_some(edit));
    let mut object = ObjectPage::new(ctx, page, to);
    if !is_sponsor {
        object.overview(vec![details.into()], aside);
        let banner =
            Banner::new(Severity::Info, ctx.t("banner-foreign-contact"), ctx.t("transfer-foreign-contact"));
        return Ok(object.finish().banner(banner));
    }

    if data.is_none() && ctx.is_staff() && ctx.has_permission(Permission::ContactReveal) {
        let action = format!("{}/look", path(&contact.handle));
        let form = Form::new(action, RevealForm::fields(ctx), ctx.t("look-button"));
        if can_edit {
            object.secondary_form("look", ctx.t("look-button"), String::new(), form);
        } else {
            object.primary_form("look", ctx.t("look-button"), String::new(), form);
        }
    }
    aside.extend(verification::cases::add_to_contact(ctx, &mut object, id, contact)?);
    object.page.banner = transfers::banner(ctx, contact)?.or(object.page.banner.take());
    if preview::would_succeed(ctx, DeleteContact { handle: contact.handle.clone(), reason: String::new() })
        .await
    {
        object.delete_form(ctx.t("act-delete"), ctx.t("contact-delete-hint"));
    }

    object.waiting_requests(ObjectKind::Contact, &contact.handle)?;
    let history = History::load(ctx, ObjectKind::Contact, &contact.handle)?;
    object.overview(vec![details.into(), history.recent(ctx, &object)], aside);
    history.add_tab_with_as_of(ctx, &mut object);
    Ok(object.finish())
}

/// The first domains with this contact, of those that the user may see.
pub(super) fn domains_using(
    ctx: &RequestContext,
    handle: &str,
    max: usize,
) -> Result<view::DomainPage, PageError> {
    let registrar = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
    let filter = view::DomainFilter { contact: Some(handle.to_owned()), registrar, ..Default::default() };
    Ok(view::domains(&ctx.view, &ctx.panel.cache, &filter, None, max)?)
}

/// The whole data of a contact. The security log records it as viewed.
pub(super) fn unseal(ctx: &RequestContext, contact: &Contact) -> Result<ContactData, PageError> {
    ctx.log.note_view(&contact.handle);
    open(ctx, &contact.handle, &contact.sealed)
}

fn open(ctx: &RequestContext, handle: &str, sealed: &Sealed) -> Result<ContactData, PageError> {
    contact::open(&ctx.panel.services.keys, &ctx.panel.repository(&ctx.view)?, handle, sealed)
        .map_err(PageError::internal)
}

pub(super) fn data_properties(ctx: &RequestContext, data: &ContactData) -> Vec<Property> {
    let property = |(field, value): (&str, Option<String>)| {
        Some(Property::new(field_changes::field_label(ctx, field), value?))
    };
    let identity = data.identity.as_ref().map(|identity| identity_number::property(ctx, identity));
    let texts = form::texts(data).into_iter().filter(|(field, _)| *field != "contact identity");
    texts.filter_map(property).chain(identity).collect()
}

fn form_page(ctx: &RequestContext, title: String, action: String, mut fields: Vec<Field>) -> Page {
    // The reason is no stored value, so it stays out of the comparison with those.
    fields.extend(ReasonForm::fields(ctx));
    let form = Form::review(ctx, action, fields).hint(ctx.t("contact-hint"));
    Page::new("contacts", title)
        .breadcrumb("/contacts", ctx.t("menu-contacts"))
        .form(form.back(ctx, "/contacts"))
}

/// The domain whose form has led to that of a new contact, and the clID of its registrar.
fn waiting_domain(ctx: &RequestContext) -> Result<Option<(DomainName, String)>, PageError> {
    let text = PurposeForm::parse(ctx)?.domain.or_else(|| ctx.query.non_empty("domain"));
    let Some(name) = text.and_then(|text| idn::parse_name(&text).ok()) else { return Ok(None) };
    let Some(found) = registry::domain::find_effective(&ctx.view, &name)? else { return Ok(None) };
    if !ctx.tenant()?.covers(found.sponsor) || !ctx.has_permission(Permission::DomainRead) {
        return Ok(None);
    }
    Ok(Some((name, registrar::handle_of(&ctx.view, found.sponsor)?)))
}

/// What was typed into the form of the waiting domain, sealed.
fn detour(ctx: &RequestContext) -> &str {
    if ctx.form.has(DETOUR) { ctx.form.get(DETOUR) } else { ctx.query.get(DETOUR) }
}

/// The form of the waiting domain, as the user left it.
fn domain_form_url(ctx: &RequestContext, name: &DomainName) -> String {
    format!("{}/update?{DETOUR}={}", domain::path(name.as_str()), percent_encode(detour(ctx)))
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (name, sponsor) = waiting_domain(ctx)?.unzip();
    let mut fields = Vec::from_iter(sponsor_field::field(ctx, sponsor)?);
    fields.extend(forms::edit::fields(ctx, form::all_fields(ctx, None, HandleForm::fields(ctx))));
    fields.extend(name.iter().flat_map(|name| PurposeForm::fields(ctx, name)));

    let mut page = form_page(ctx, ctx.t("new-contact"), "/contacts/new".into(), fields);
    Ok(match name {
        Some(name) => {
            for form in page.forms_mut() {
                form.back = Some(Button::new(domain_form_url(ctx, &name), ctx.t("back")));
            }
            page.subtitle(ctx.t_args("contact-for-domain", &[("name", domain::unicode(&name).into())]))
        }
        None => page,
    })
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = new_page(&ctx)?;
    let sponsor = sponsor_field::parse(&ctx).or_show(&page)?;
    let data = form::parse(&ctx, None).or_show(&page)?;
    let handle = HandleForm::parse(&ctx)?.handle.unwrap_or_else(form::new_handle);

    let next = match waiting_domain(&ctx)? {
        Some((name, _)) => {
            format!("{}&owner={}", domain_form_url(&ctx, &name), percent_encode(&handle))
        }
        None => path(&handle),
    };
    let title = ctx.t_args("contact-create-title", &[("name", handle.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("contact-create-button"), next).back("/contacts/new");
    let create = preview::with_reason(&ctx, CreateContact { handle, data, sponsor });
    preview::propose(&ctx, create, dialog, Some(page)).await
}

fn stored_fields(ctx: &RequestContext, contact: &Contact, data: &ContactData) -> Vec<Field> {
    let statuses = status_switches::field(ctx, status_switches::OF_CONTACT, contact.statuses);
    form::all_fields(ctx, Some(data), vec![statuses])
}

pub fn edit_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (id, contact) = find_editable(ctx)?;
    if ctx.is_staff() && !staff_edit::has_proof(ctx, id) {
        return Ok(staff_edit::reason_page(ctx, &contact));
    }

    let mut fields = forms::edit::fields(ctx, stored_fields(ctx, &contact, &unseal(ctx, &contact)?));
    if ctx.is_staff() {
        fields.push(staff_edit::proof_field(ctx));
    }
    let title = ctx.t_args("contact-update-title", &[("name", contact.handle.as_str().into())]);
    Ok(form_page(ctx, title, format!("{}/update", path(&contact.handle)), fields))
}

/// A contact whose personal data the user may edit: as a user of its registrar, or as staff who may read it.
fn find_editable(ctx: &RequestContext) -> Result<(ContactId, Contact), PageError> {
    let (id, contact) = find(ctx)?;
    let may_edit = ctx.registrar() == Some(contact.sponsor) || staff_edit::is_allowed(ctx);
    if may_edit { Ok((id, contact)) } else { Err(PageError::Forbidden) }
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let (id, contact) = find_editable(&ctx)?;
    if ctx.is_staff() && !staff_edit::has_proof(&ctx, id) {
        let alert = Alert::new(Severity::Warn, ctx.t("contact-edit-expired"));
        return Ok(PageResponse::InvalidForm(Box::new(staff_edit::reason_page(&ctx, &contact).alert(alert))));
    }

    let old = unseal(&ctx, &contact)?;
    let stored = stored_fields(&ctx, &contact, &old);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = edit_page(&ctx)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, page);
    }

    let data = form::parse(&ctx, Some(&old)).or_show(&page)?;
    let [add, remove] = status_switches::changes(&ctx, status_switches::OF_CONTACT, contact.statuses);
    let to = path(&contact.handle);
    let dialog =
        Dialog::new(page.title.clone(), ctx.t("act-update-button"), &to).back(format!("{to}/update"));
    let update = ReplaceContactData { contact: Box::new(contact), data, add, remove };
    preview::propose(&ctx, preview::with_reason(&ctx, update), dialog, Some(page)).await
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (_, contact) = find(&ctx)?;
    let title = ctx.t_args("act-delete-title", &[("name", contact.handle.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("act-delete-button"), "/contacts").back(path(&contact.handle));
    let delete = DeleteContact { handle: contact.handle, reason: DeleteForm::parse(&ctx)?.reason };
    preview::propose(&ctx, delete, dialog.destructive(true), None).await
}
