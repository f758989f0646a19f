//! Shows an error at the field that it is about. Handlers put errors in an alert, which stays if no field fits.

use super::typed_input::submitted_form;
use crate::{
    components::{Block, Field, FieldKind, Inline, Line, Page},
    request_context::RequestContext,
};
use registry::{Refusal, contact::ContactDataError, types::value_limits::ValueField};

#[derive(Clone, Debug)]
pub struct FieldError {
    pub text: String,
    /// The names that the field has in different forms.
    names: Vec<String>,
    /// Otherwise it is the field in which this word was typed.
    word: Option<String>,
}

/// An error about the field with this name.
pub fn at(name: &str, text: String) -> Line {
    Inline::FieldError(FieldError { text, names: vec![name.to_owned()], word: None }).into()
}

/// An error about the field that caused a refusal.
pub fn of_refusal(refusal: &Refusal, text: String) -> Line {
    let names: &[&str] = match (refusal, refusal.reason()) {
        (Refusal::ValueInvalid { field, .. }, _) => &[value_field(*field)],
        // The form that accredits a registrar also has the company's name.
        (Refusal::UserInvalid { field, .. }, _) if field == "name" => &["user", "name"],
        (
            Refusal::RegistrarInvalid { field, .. }
            | Refusal::UserInvalid { field, .. }
            | Refusal::TldInvalid { field, .. }
            | Refusal::MoneyInvalid { field, .. }
            | Refusal::RepositoryInvalid { field, .. }
            | Refusal::RequesterInvalid { field, .. },
            _,
        ) => &[field.as_str()],
        (Refusal::AnnouncementInvalid { error }, _) => crate::pages::notices::describe_error(*error).1,
        (Refusal::NoticeRequired { .. } | Refusal::NoticeSyntax | Refusal::NoticeInvalid { .. }, _) => {
            &["notice_id"]
        }
        (Refusal::ArrivalOutOfRange { .. }, _) => &["arrived"],
        (Refusal::SecrecyUnavailable, _) => &["quiet"],
        (Refusal::AuctionPrice { .. }, _) => &["price"],
        (Refusal::ReasonMissing, _) => &["reason"],
        (Refusal::ApiTokenName { .. }, _) => &["name"],
        (Refusal::WebhookUrlLength { .. }, _) => &["url"],
        (Refusal::AlreadySponsor { .. }, _) => &["to"],
        (Refusal::ContactInvalid { fault: ContactDataError::IdentitySyntax }, _) => &["identity_number"],
        (
            Refusal::MailboxLimit { .. } | Refusal::ContactInvalid { fault: ContactDataError::EmailSyntax },
            _,
        ) => &["email"],
        (Refusal::AttachmentSize | Refusal::TooManyAttachments, _) => &["file"],
        (Refusal::VatIdInvalid { .. }, _) => &["vat_id"],
        (Refusal::RefundTooLarge { .. }, _) => &["amount"],
        (
            Refusal::RegistrantCountry { .. }
            | Refusal::IdentityMissing { .. }
            | Refusal::IdentityInvalid { .. },
            _,
        ) => &["owner"],
        (_, word) if word.starts_with("authinfo") => &["code"],
        (_, word) if word.ends_with("_hosts") => &["servers", "ns"],
        (_, word) if word.starts_with("period") => &["years"],
        _ => &[],
    };
    let word = match refusal {
        Refusal::NotFound { object: word, .. }
        | Refusal::NameSyntax { name: word, .. }
        | Refusal::Exists { object: word, .. } => Some(word.to_string()),
        _ => refusal.element().map(|(_, text)| text),
    };
    Inline::FieldError(FieldError { text, names: names.iter().map(ToString::to_string).collect(), word })
        .into()
}

fn value_field(field: ValueField) -> &'static str {
    match field {
        ValueField::Name => "name",
        ValueField::Organization => "org",
        ValueField::Street => "street",
        ValueField::City => "city",
        ValueField::State => "state",
        ValueField::PostalCode => "postal_code",
        ValueField::Phone => "voice",
        ValueField::PhoneExtension => "voice_extension",
        ValueField::Fax => "fax",
        ValueField::FaxExtension => "fax_extension",
        ValueField::IdentityNumber => "identity_number",
        ValueField::Url => "url",
        ValueField::IanaId => "iana",
        _ => "",
    }
}

impl FieldError {
    /// The place of its field among `fields`.
    pub fn position(&self, fields: &[Field]) -> Option<usize> {
        let can_show = |field: &Field| field.is_editable() && !matches!(field.kind, FieldKind::Checkbox);
        let has_word = |field: &Field| {
            let is_typed =
                |word: &String| field.value.split_whitespace().any(|typed| typed.eq_ignore_ascii_case(word));
            field.name != "reason" && self.word.as_ref().is_some_and(is_typed)
        };
        let place_of = |name: &String| fields.iter().position(|field| can_show(field) && field.name == name);
        let named = self.names.iter().find_map(place_of);
        named.or_else(|| fields.iter().position(|field| can_show(field) && has_word(field)))
    }
}

/// The page's first error about a field, and the place of its alert.
pub fn find(page: &Page) -> Option<(usize, FieldError)> {
    page.blocks.iter().enumerate().find_map(|(place, block)| match block {
        Block::Alert(alert) => Some((place, alert.line.field_error()?.clone())),
        _ => None,
    })
}

/// Moves the error of a refused form to its field, which gets the focus. A field can't show a link, so an error with one
/// stays an alert.
pub fn place(ctx: &RequestContext, page: &mut Page) {
    if let Some((alert, error)) = find(page)
        && matches!(&page.blocks[alert], Block::Alert(it) if it.line.is_only_field_error())
        && let Some(form) = submitted_form(page, &ctx.url, &ctx.form)
        && let Some(position) = error.position(&form.fields)
    {
        form.fields[position].error = error.text;
        page.blocks.remove(alert);
    }

    let mut fields = page.forms_mut().into_iter().flat_map(|form| &mut form.fields);
    if let Some(first) = fields.find(|field| !field.error.is_empty()) {
        first.has_focus = true;
    }
}
