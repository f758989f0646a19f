//! The fields of a contact's personal data, for the contact's own form and for the form that registers a domain.

use super::identity_number;
use crate::{
    components::{Field, FieldKind, Line},
    forms::{self, Edited, Email, FormError, Lines, Optional, Text, field_errors, form},
    i18n::Texts,
    request_context::RequestContext,
};
use icu_normalizer::DecomposingNormalizerBorrowed;
use operations::values::phone_number;
use registry::{
    audit::history::FieldChange,
    contact::{ContactData, Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType},
    engine::record_with_history::FieldValue,
    types::country_codes::{CODES, is_country},
    verification::RegistrantKind,
};

/// The names of the fields of one postal address.
type AddressFields = [&'static str; 7];

/// The contact's only address, or the internationalized one of two.
const MAIN: AddressFields = ["name", "org", "street", "postal_code", "city", "state", "country"];
const LOC: AddressFields =
    ["loc_name", "loc_org", "loc_street", "loc_postal_code", "loc_city", "loc_state", "loc_country"];
const INT: AddressFields =
    ["int_name", "int_org", "int_street", "int_postal_code", "int_city", "int_state", "int_country"];
/// The fields that every contact needs.
const REQUIRED: [&str; 4] = ["name", "city", "country", "email"];
/// The characters of a generated handle, which are easy to tell apart.
const HANDLE_ALPHABET: &[u8; 32] = b"23456789ABCDEFGHJKLMNPQRSTUVWXYZ";

form! {
    struct EmailAndPhoneForm(ctx, data: Option<&ContactData>) {
        email: Edited<Optional<Email>> => values(data.map(|data| &data.email)),
        voice: Edited<Optional> = "phone" => input("tel")
            .values(data.and_then(|data| Some(&data.voice.as_ref()?.number)))
            .hint("register-phone-hint"),
    }
}

form! {
    /// The phone numbers' parts that few contacts have.
    struct FaxForm(ctx, voice: Option<&Phone>, fax: Option<&Phone>) {
        voice_extension: Edited<Optional> = "phone-extension" => values(voice.and_then(extension)),
        fax: Edited<Optional> = "field-contact-fax" => input("tel").values(fax.map(|fax| &fax.number)),
        fax_extension: Edited<Optional> = "fax-extension" => values(fax.and_then(extension)),
    }
}

form! {
    struct KindForm(ctx, kind: RegistrantKind) {
        registrant_kind: Edited = "contact-kind"
            => value(kind.as_str()).select_words("value-{}", RegistrantKind::ALL).hint("contact-kind-hint"),
    }
}

fn extension(phone: &Phone) -> Option<String> {
    phone.extension.clone()
}

/// A handle that is almost certainly free: it has 50 random bits.
pub fn new_handle() -> String {
    let bytes: [u8; 16] = random::bytes();
    let random = bytes[..10].iter().map(|byte| char::from(HANDLE_ALPHABET[usize::from(byte % 32)]));
    "C-".chars().chain(random).collect()
}

fn preferred_postal(data: &ContactData) -> Option<&PostalInfo> {
    data.postal.iter().find(|postal| postal.kind == PostalInfoType::Int).or_else(|| data.postal.first())
}

/// The localized address of a contact that has two.
fn second_postal(data: &ContactData) -> Option<&PostalInfo> {
    data.postal.iter().find(|postal| postal.kind == PostalInfoType::Loc && data.postal.len() > 1)
}

fn is_only_localized(data: Option<&ContactData>) -> bool {
    data.and_then(preferred_postal).is_some_and(|postal| postal.kind == PostalInfoType::Loc)
}

/// No country, and then each one by its name in the user's language.
pub fn countries() -> FieldKind {
    let texts = Texts::current();
    let option = |code: &str| {
        let name = texts.t(&format!("country-{}", code.to_ascii_lowercase()));
        (code.to_owned(), format!("{name} ({code})"))
    };
    let mut all: Vec<(String, String)> = CODES.into_iter().map(option).chain([Default::default()]).collect();

    // Accents don't count, so that Österreich is under O.
    let nfd = DecomposingNormalizerBorrowed::new_nfd();
    let is_accent = |c: char| ('\u{300}'..='\u{36f}').contains(&c);
    all.sort_by_cached_key(|(_, name)| nfd.normalize(name).replace(is_accent, "").to_lowercase());
    FieldKind::Select(all)
}

fn address_fields(ctx: &RequestContext, names: AddressFields, postal: Option<&PostalInfo>) -> Vec<Field> {
    let [name, org, street, postal_code, city, state, country] = names;
    let field = |name, label: &str, part: fn(&PostalInfo) -> String| {
        forms::field::<Text>(ctx, name, label).values(postal.map(part)).build()
    };
    vec![
        field(name, "full-name", |p| p.name.clone()),
        field(org, "organisation", |p| p.org.clone().unwrap_or_default()),
        field(street, "street", |p| p.street.join("\n")).kind(FieldKind::TextArea(2)),
        field(postal_code, "postal-code", |p| p.postal_code.clone().unwrap_or_default()),
        field(city, "city", |p| p.city.clone()),
        field(state, "state-or-province", |p| p.state.clone().unwrap_or_default()),
        field(country, "country", |p| p.country.clone()).kind(countries()),
    ]
}

/// The fields that most contacts need, with the stored values.
pub fn main_fields(ctx: &RequestContext, data: Option<&ContactData>) -> Vec<Field> {
    let mut fields = address_fields(ctx, MAIN, data.and_then(preferred_postal));
    fields.splice(2..2, EmailAndPhoneForm::fields(ctx, data));
    fields.extend(identity_number::fields(ctx, data.and_then(|data| data.identity.as_ref())));
    fields
}

/// The fields of the contact's own form, with the stored values. `more` comes before the second address.
pub fn all_fields(ctx: &RequestContext, data: Option<&ContactData>, more: Vec<Field>) -> Vec<Field> {
    let mark = |field: Field| if REQUIRED.contains(&field.name) { field.required() } else { field };
    let mut fields: Vec<_> = main_fields(ctx, data).into_iter().map(mark).collect();

    fields.extend(KindForm::fields(ctx, data.map(|data| data.kind).unwrap_or_default()));

    let fax = data.and_then(|data| data.fax.as_ref());
    fields.extend(FaxForm::fields(ctx, data.and_then(|data| data.voice.as_ref()), fax));
    fields.extend(more);

    let (names, title) = if is_only_localized(data) {
        (INT, "contact-ascii-address")
    } else {
        (LOC, "field-contact-local-address")
    };
    fields.push(Field::heading(ctx.t(title)).hint(ctx.t("contact-second-address-hint")));
    fields.extend(address_fields(ctx, names, data.and_then(second_postal)));
    fields
}

/// The contact after the form's edits. Whatever the form lacks stays as it is in `old`.
///
/// # Errors
/// The message for the form.
pub fn parse(ctx: &RequestContext, old: Option<&ContactData>) -> Result<ContactData, Line> {
    use PostalInfoType::{Int, Loc};
    let (kind, second_kind, second_names) =
        if is_only_localized(old) { (Loc, Int, INT) } else { (Int, Loc, LOC) };
    let mut main = parse_address(ctx, MAIN, kind, old.and_then(preferred_postal))?
        .ok_or_else(|| missing(ctx, "name", "full-name"))?;
    let second = parse_address(ctx, second_names, second_kind, old.and_then(second_postal))?;
    let EmailAndPhoneForm { email, voice } = EmailAndPhoneForm::parse(ctx)?;
    let email = email.unwrap_or_else(|| old.map(|old| old.email.clone()));
    let email = email.ok_or_else(|| missing(ctx, "email", "email"))?;

    // EPP allows only ASCII in the internationalized form. What was disclosed of the address stays so in its new form.
    let mut disclose = old.and_then(|old| old.disclose.clone());
    if kind == Int && second.is_none() && !whole_text(&main).is_ascii() {
        main.kind = Loc;
        disclose = disclose.and_then(localize);
    }

    let FaxForm { voice_extension, fax, fax_extension } = FaxForm::parse(ctx)?;
    let old_voice = old.and_then(|old| old.voice.as_ref());
    let old_fax = old.and_then(|old| old.fax.as_ref());
    let voice = parse_phone(ctx, "voice", voice, voice_extension, &main.country, old_voice)?;
    let fax = parse_phone(ctx, "fax", fax, fax_extension, &main.country, old_fax)?;

    let mut postal: Vec<_> = [main].into_iter().chain(second).collect();
    let first_kind = old.and_then(|old| old.postal.first()).map(|first| first.kind);
    postal.sort_by_key(|postal| Some(postal.kind) != first_kind);

    let chosen = KindForm::parse(ctx)?.registrant_kind.and_then(|word| word.parse().ok());
    Ok(ContactData {
        postal,
        voice,
        fax,
        email,
        disclose,
        kind: chosen.or(old.map(|old| old.kind)).unwrap_or_default(),
        identity: identity_number::parse(ctx, old.and_then(|old| old.identity.as_ref()))?,
    })
}

fn localize(disclose: Disclose) -> Option<Disclose> {
    let localized = |mut item| {
        if let DiscloseItem::Name(kind) | DiscloseItem::Org(kind) | DiscloseItem::Address(kind) = &mut item {
            *kind = (*kind == PostalInfoType::Int).then_some(PostalInfoType::Loc)?;
        }
        Some(item)
    };
    let items: Vec<_> = disclose.items.into_iter().filter_map(localized).collect();
    (!items.is_empty()).then_some(Disclose { show: disclose.show, items })
}

fn missing(ctx: &RequestContext, name: &str, label: &str) -> Line {
    field_errors::at(name, ctx.t_args("register-field-missing", &[("field", ctx.t(label).into())]))
}

/// `None`: all its fields are empty.
fn parse_address(
    ctx: &RequestContext,
    names: AddressFields,
    kind: PostalInfoType,
    old: Option<&PostalInfo>,
) -> Result<Option<PostalInfo>, Line> {
    let [name, org, street, postal_code, city, state, country] = names;
    let part = |name: &str, stored: fn(&PostalInfo) -> Option<String>| {
        let edited = forms::read::<Edited<Optional>>(ctx, name, name, None)?;
        Ok::<_, FormError>(edited.unwrap_or_else(|| old.and_then(stored)))
    };
    let lines = forms::read::<Edited<Lines>>(ctx, street, street, None)?;
    let postal = PostalInfo {
        kind,
        name: part(name, |p| Some(p.name.clone()))?.unwrap_or_default(),
        org: part(org, |p| p.org.clone())?,
        street: lines.or_else(|| old.map(|p| p.street.clone())).unwrap_or_default(),
        city: part(city, |p| Some(p.city.clone()))?.unwrap_or_default(),
        state: part(state, |p| p.state.clone())?,
        postal_code: part(postal_code, |p| p.postal_code.clone())?,
        country: part(country, |p| Some(p.country.clone()))?.unwrap_or_default().to_ascii_uppercase(),
    };
    if whole_text(&postal).is_empty() {
        return Ok(None);
    }

    let required = [
        (&postal.name, name, "full-name"),
        (&postal.city, city, "city"),
        (&postal.country, country, "country"),
    ];
    if let Some((_, name, label)) = required.iter().find(|(text, ..)| text.is_empty()) {
        return Err(missing(ctx, name, label));
    }
    // This comes before the phone numbers, which can't be read without their country.
    if !is_country(&postal.country) {
        return Err(field_errors::at(country, ctx.t("country-unknown")));
    }
    Ok(Some(postal))
}

fn parse_phone(
    ctx: &RequestContext,
    name: &str,
    edited_number: Option<Option<String>>,
    edited_extension: Option<Option<String>>,
    country: &str,
    old: Option<&Phone>,
) -> Result<Option<Phone>, Line> {
    let Some(text) = edited_number.unwrap_or_else(|| old.map(|old| old.number.clone())) else {
        if matches!(edited_extension, Some(Some(_))) {
            return Err(field_errors::at(name, ctx.t("input-required")));
        }
        return Ok(None);
    };
    let number = phone_number::normalize(&text, country);
    let number = number.ok_or_else(|| {
        field_errors::at(name, ctx.t_args("register-phone-invalid", &[("text", text.into())]))
    })?;
    Ok(Some(Phone { number, extension: edited_extension.unwrap_or_else(|| old.and_then(extension)) }))
}

fn join<'p>(parts: impl Iterator<Item = &'p String>) -> String {
    parts.map(String::as_str).filter(|part| !part.trim().is_empty()).collect::<Vec<_>>().join(", ")
}

fn address_text(p: &PostalInfo) -> String {
    join(p.street.iter().chain(&p.postal_code).chain([&p.city]).chain(&p.state).chain([&p.country]))
}

fn whole_text(p: &PostalInfo) -> String {
    join([&p.name].into_iter().chain(&p.org).chain([&address_text(p)]))
}

/// Each part of the data as text, with its name in a history.
pub fn texts(data: &ContactData) -> [(&'static str, Option<String>); 8] {
    let postal = preferred_postal(data);
    let phone = |phone: &Phone| match &phone.extension {
        Some(extension) if !extension.is_empty() => format!("{} x{extension}", phone.number),
        _ => phone.number.clone(),
    };
    [
        ("contact name", postal.map(|p| p.name.clone())),
        ("contact organization", postal.and_then(|p| p.org.clone())),
        ("contact address", postal.map(address_text)),
        ("contact local address", second_postal(data).map(whole_text)),
        ("contact email", Some(data.email.clone())),
        ("contact phone", data.voice.as_ref().map(phone)),
        ("contact fax", data.fax.as_ref().map(phone)),
        ("contact identity", data.identity.as_ref().map(identity_number::describe)),
    ]
}

/// The parts that differ.
pub fn changes(old: Option<&ContactData>, new: &ContactData) -> Vec<FieldChange> {
    let before = old.map(texts).unwrap_or_default();
    let all = before.into_iter().zip(texts(new));
    let all = all.map(|((_, before), (field, after))| {
        let [before, after] = [before, after].map(|text| text.map(FieldValue::Text));
        FieldChange { field, before, after }
    });
    all.filter(|change| change.before != change.after).collect()
}
