//! Lets the user pick a domain's contacts instead of typing their IDs. Staff see what is public of each, and a domain
//! that uses it.

use crate::{
    components::{Alert, Field, FieldKind, Page, PickerOption, PickerSearch, Severity},
    forms::{Checkbox, Text, form},
    page_error::PageError,
    pages::{
        self,
        search::indexes::{are_people_pending, may_search_people},
    },
    request_context::RequestContext,
};
use operations::{Workflow, api_error::ApiErrorKind, contact::SearchContacts};
use registry::{
    RegistrarId,
    auth::Permission,
    contact::{self, Contact},
    view::{self, paged_lists},
};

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
    // The journal records each search by staff, so showing a form again doesn't repeat it.
    let searches_people = !ctx.is_staff() || (may_search_people(ctx) && is_search(ctx));
    let is_pending = searches_people && are_people_pending(ctx, &text).await;
    let found = search(ctx, &text, sponsor, searches_people && !is_pending).await?;
    for field in &mut form.fields {
        if is_registrant(field) {
            // The form of a new contact leads back here with its ID.
            if let Some(handle) = ctx.query.non_empty("owner")
                && !ctx.form.has(field.name)
            {
                *field = field.clone().hint(ctx.t("picker-not-saved"));
                field.value = handle;
            }
            field.kind = picker(ctx, &text, &found, &field.value, none)?;
        } else if matches!(field.name, "admin" | "tech" | "billing") {
            *field = field.clone().suggestions(found.options.iter().map(suggestion).collect());
            let names = public_names(ctx, &field.value)?;
            if !names.is_empty() {
                *field = field.clone().hint(names);
            }
        }
    }
    form.fields.extend(SearchForm::fields(ctx, &text));
    Ok(if is_pending {
        page.alert(Alert::new(Severity::Info, ctx.t("search-people-indexing")))
    } else {
        page
    })
}

/// An ID, and what tells it from the others.
fn suggestion(option: &PickerOption) -> (String, String) {
    let text = if option.text == option.value { &option.hint } else { &option.text };
    (option.value.clone(), text.clone())
}

/// Tells staff who the contacts in a field of IDs are, as far as that is public.
fn public_names(ctx: &RequestContext, handles: &str) -> Result<String, PageError> {
    if !ctx.is_staff() || !ctx.has_permission(Permission::ContactRead) {
        return Ok(String::new());
    }
    let mut names = Vec::new();
    for handle in handles.split_whitespace().take(SUGGESTED_MAX) {
        let found = contact::by_handle(&ctx.view, handle)?;
        if let Some(name) = found.and_then(|(_, found)| pages::contact::public_name(&found)) {
            names.push(format!("{handle}: {name}"));
        }
    }
    Ok(names.join(" · "))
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
    searches_people: bool,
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

    let (by_name, has_more_by_name) =
        if searches_people { find_people(ctx, text, sponsor).await? } else { (Vec::new(), false) };
    let max = if text.is_empty() {
        let first = paged_lists::contact_matches(&ctx.view, sponsor, "", "").take(EXAMINED_MAX);
        first.filter(|is_own| !matches!(is_own, Ok(false))).take(SUGGESTED_MAX).count()
    } else {
        SUGGESTED_MAX
    };
    let by_handle = paged_lists::contacts(&ctx.view, sponsor, text, None, max)?;
    let is_partial = by_handle.next.is_some() || has_more_by_name;

    let mut all = by_handle.items;
    for found in by_name {
        if !all.contains(&found) {
            all.push(found);
        }
    }
    let options = all.iter().map(|found| option(ctx, found)).collect::<Result<_, _>>()?;
    Ok(Matches { options, is_partial })
}

/// The contacts with a name or an e-mail address, and whether there may be more.
async fn find_people(
    ctx: &RequestContext,
    text: &str,
    sponsor: Option<RegistrarId>,
) -> Result<(Vec<Contact>, bool), PageError> {
    if !ctx.is_staff() {
        let (own, next) = pages::contact::find_own(ctx, text, None, SUGGESTED_MAX).await?;
        return Ok((own.into_iter().map(|(found, _)| found).collect(), next.is_some()));
    }

    let search = SearchContacts { text: text.to_owned(), reason: String::new(), from: None };
    let result = match search.execute(&ctx.operation_context()?).await {
        Ok(result) => result,
        // The text has no word.
        Err(error) if error.kind == ApiErrorKind::BadRequest => return Ok((Vec::new(), false)),
        // Without a leader the journal can't record the search, but that by ID still works.
        Err(error) if matches!(error.kind, ApiErrorKind::Unavailable | ApiErrorKind::Unknown) => {
            return Ok((Vec::new(), true));
        }
        Err(error) => return Err(error.into()),
    };
    let mut all = Vec::new();
    for one in result.contacts {
        if let Some((_, found)) = contact::by_handle(&ctx.view, &one.handle)?
            && sponsor.is_none_or(|sponsor| sponsor == found.sponsor)
        {
            all.push(found);
        }
    }
    Ok((all, result.partial))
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
    let label = ctx.t(if may_search_people(ctx) { "picker-find-contact" } else { "picker-find-id" });
    let search = Some(PickerSearch { text: text.into(), label, button: ctx.t("picker-search") });
    Ok(FieldKind::Picker { options, search })
}

fn option(ctx: &RequestContext, found: &Contact) -> Result<PickerOption, PageError> {
    if ctx.is_staff() && ctx.has_permission(Permission::ContactRead) {
        return public_option(ctx, found);
    }
    if !pages::contact::sees_personal_data(ctx) || ctx.registrar() != Some(found.sponsor) {
        return Ok(by_id(&found.handle));
    }
    let data = pages::contact::unseal(ctx, found)?;
    let hint = format!("{} · {}", found.handle, data.email);
    Ok(PickerOption { value: found.handle.clone(), text: pages::contact::display_name(&data), hint })
}

/// Little is public of an individual. Its domain, or the day of its creation, still tells it from the others.
fn public_option(ctx: &RequestContext, found: &Contact) -> Result<PickerOption, PageError> {
    let id = contact::by_handle(&ctx.view, &found.handle)?.map(|(id, _)| id);
    let domain = id.and_then(|id| view::domains_of_contact(&ctx.view, id).next()).transpose()?;
    let usage = match domain {
        Some(name) => ctx.t_args("picker-used-by", &[("name", pages::domain::unicode(&name).into())]),
        None => ctx.t_args("picker-unused", &[("date", ctx.texts.date(found.created).into())]),
    };

    let name = pages::contact::public_name(found);
    let mut details = Vec::new();
    if name.is_some() {
        details.push(found.handle.clone());
    }
    details.extend(found.public.preferred().map(|postal| postal.country.clone()));
    details.push(usage);
    let text = name.unwrap_or_else(|| found.handle.clone());
    Ok(PickerOption { value: found.handle.clone(), text, hint: details.join(" · ") })
}

fn by_id(handle: &str) -> PickerOption {
    PickerOption { value: handle.into(), text: handle.into(), hint: String::new() }
}
