//! Lets the user pick a domain's contacts instead of typing their IDs. Staff see only IDs.

use crate::{
    components::{Alert, Field, FieldKind, Page, PickerOption, PickerSearch, Severity},
    forms::{Checkbox, Text, form},
    page_error::PageError,
    pages::{self, search::indexes::are_people_pending},
    request_context::RequestContext,
};
use registry::{RegistrarId, auth::Permission, contact, view::paged_lists};

/// How many contacts the picker offers, and how many the fields of the other roles suggest.
const OFFERED_MAX: usize = 5;
const SUGGESTED_MAX: usize = 50;
/// Among how many contacts of all registrars it looks before the user has searched.
const EXAMINED_MAX: usize = 2000;

form! {
    /// The picker shows the search field and its button itself.
    struct SearchForm(ctx, text: &str) {
        find: Text => only_if(false),
        search: Checkbox => only_if(false),
        /// The text of the last search.
        found: Text => hidden(text),
    }
}

/// Whether the form was sent to search. Enter in the search field presses the main button, so new text counts too.
pub fn is_search(ctx: &RequestContext) -> bool {
    SearchForm::parse(ctx).is_ok_and(|sent| sent.search || sent.find != sent.found)
}

/// Turns the registrant's field of a page's form, if it has one, into a picker of a registrar's contacts. `none` is the id of
/// the text for picking none.
pub async fn add(
    ctx: &RequestContext,
    mut page: Page,
    sponsor: Option<RegistrarId>,
    none: &str,
) -> Result<Page, PageError> {
    let is_registrant = |field: &Field| field.is_editable() && matches!(field.name, "owner" | "registrant");
    let form = page.forms_mut().into_iter().find(|form| form.fields.iter().any(is_registrant));
    let Some(form) = form else { return Ok(page) };

    let text = SearchForm::parse(ctx)?.find;
    let is_pending = !ctx.is_staff() && are_people_pending(ctx, &text).await;
    let found = search(ctx, &text, sponsor, !is_pending).await?;
    for field in &mut form.fields {
        if is_registrant(field) {
            field.kind = picker(ctx, &text, &found, &field.value, none)?;
        } else if matches!(field.name, "admin" | "tech" | "billing") {
            *field = field
                .clone()
                .suggestions(found.options.iter().map(|it| (it.value.clone(), it.text.clone())).collect());
        }
    }
    form.fields.extend(SearchForm::fields(ctx, &text));
    Ok(if is_pending {
        page.alert(Alert::new(Severity::Info, ctx.t("search-people-indexing")))
    } else {
        page
    })
}

#[derive(Default)]
struct Matches {
    options: Vec<PickerOption>,
    /// Whether the search stopped before it had seen all contacts.
    is_partial: bool,
}

/// The matches by ID come first, so that a whole ID always finds its contact.
async fn search(
    ctx: &RequestContext,
    text: &str,
    sponsor: Option<RegistrarId>,
    has_index: bool,
) -> Result<Matches, PageError> {
    if !ctx.has_permission(Permission::ContactRead) {
        // Such a user can still enter an ID.
        let options = Vec::from_iter((!text.is_empty()).then(|| by_id(text)));
        return Ok(Matches { options, is_partial: false });
    }

    // The first contacts of any registrar would help nobody.
    if text.is_empty() && sponsor.is_none() {
        return Ok(Matches::default());
    }

    let (by_name, next_by_name) = if has_index {
        pages::contact::find_own(ctx, text, None, SUGGESTED_MAX).await?
    } else {
        (Vec::new(), None)
    };
    let max = if text.is_empty() {
        let first = paged_lists::contact_matches(&ctx.view, sponsor, "", "").take(EXAMINED_MAX);
        first.filter(|is_own| !matches!(is_own, Ok(false))).take(SUGGESTED_MAX).count()
    } else {
        SUGGESTED_MAX
    };
    let by_handle = paged_lists::contacts(&ctx.view, sponsor, text, None, max)?;
    let is_partial = by_handle.next.is_some() || next_by_name.is_some();

    let mut all = by_handle.items;
    for (found, _) in by_name {
        if !all.contains(&found) {
            all.push(found);
        }
    }
    let options = all.iter().map(|found| option(ctx, found)).collect::<Result<_, _>>()?;
    Ok(Matches { options, is_partial })
}

fn picker(
    ctx: &RequestContext,
    text: &str,
    found: &Matches,
    picked: &str,
    none: &str,
) -> Result<FieldKind, PageError> {
    let mut options: Vec<PickerOption> = found.options.iter().take(OFFERED_MAX).cloned().collect();
    if !picked.is_empty() && options.iter().all(|it| it.value != picked) {
        let known = contact::by_handle(&ctx.view, picked)?.map(|(_, it)| option(ctx, &it)).transpose()?;
        options.insert(0, PickerOption { value: picked.into(), ..known.unwrap_or_else(|| by_id(picked)) });
    }

    let hint = match found.options.len() {
        _ if text.is_empty() => String::new(),
        count if found.is_partial || count > OFFERED_MAX => ctx.t("search-people-more"),
        0 => ctx.t("picker-no-match"),
        _ => String::new(),
    };
    options.push(PickerOption { value: String::new(), text: ctx.t(none), hint });
    let label = ctx.t(if ctx.is_staff() { "picker-find-id" } else { "picker-find-contact" });
    let search = Some(PickerSearch { text: text.into(), label, button: ctx.t("picker-search") });
    Ok(FieldKind::Picker { options, search })
}

fn option(ctx: &RequestContext, found: &contact::Contact) -> Result<PickerOption, PageError> {
    if !pages::contact::sees_personal_data(ctx) || ctx.registrar() != Some(found.sponsor) {
        return Ok(by_id(&found.handle));
    }
    let data = pages::contact::unseal(ctx, found)?;
    let hint = format!("{} · {}", found.handle, data.email);
    Ok(PickerOption { value: found.handle.clone(), text: pages::contact::display_name(&data), hint })
}

fn by_id(handle: &str) -> PickerOption {
    PickerOption { value: handle.into(), text: handle.into(), hint: String::new() }
}
