//! Messages for refusals: what was wrong, and what to do. They come from `lang/`, or else from the refusal itself.

use crate::{
    i18n::{Arg, Texts, group_digits},
    request_context::RequestContext,
    stored_texts,
};
use registry::{
    CommandField, Refusal, Unavailable,
    billing::Money,
    idn::TableError,
    launch::NoticeError,
    types::{
        idn::unicode_name,
        value_limits::{ValueField, ValueLimit},
    },
};
use serde_json::Value;

/// Says what was wrong.
pub fn refusal_message(texts: Texts, refusal: &Refusal) -> String {
    if let Refusal::ValueInvalid { field, limit } = refusal {
        return limit_message(texts, *field, *limit);
    }
    if let Refusal::SandboxInvalid { fault } = refusal {
        return crate::pages::sandbox::error_message(texts, fault)
            .unwrap_or_else(|| english_sentence(refusal));
    }
    if let Refusal::AnnouncementInvalid { error } = refusal {
        return texts.t(crate::pages::notices::describe_error(*error).0);
    }
    if let Refusal::TldInvalid { reason, .. } = refusal
        && let Some(text) =
            reason.strip_prefix("must ").and_then(|must| stored_texts::policy_error(texts, must))
    {
        return text;
    }
    if let Refusal::ObjectCovered { name, .. } = refusal {
        return texts.t_args("object-covered", &[("name", unicode_name(name).into_owned().into())]);
    }
    let id = format!("refusal-{}", refusal.reason().replace('_', "-"));
    let fields = serde_json::to_value(refusal).unwrap_or_default();
    let fields = fields.as_object().and_then(|variant| variant.values().next()?.as_object());
    let plain = VARIABLES.iter().filter_map(|name| match fields?.get(*name)? {
        Value::String(text) if ["name", "variant"].contains(name) => Some((*name, unicode_name(text).into())),
        Value::String(text) => Some((*name, text.clone())),
        Value::Number(number) => Some((*name, number.to_string())),
        _ => None,
    });
    let args: Vec<Arg<'_>> =
        plain.chain(formatted_fields(texts, refusal)).map(|(name, text)| (name, text.into())).collect();
    let text = texts.find(&id, &args).filter(|text| !text.contains("{$"));
    text.unwrap_or_else(|| english_sentence(refusal))
}

/// Names the field by its label in the forms.
fn limit_message(texts: Texts, field: ValueField, limit: ValueLimit) -> String {
    let label = match field {
        ValueField::Name => "full-name",
        ValueField::Organization => "organisation",
        ValueField::Street => "street",
        ValueField::City => "city",
        ValueField::State => "state-or-province",
        ValueField::PostalCode => "postal-code",
        ValueField::Phone => "phone",
        ValueField::PhoneExtension => "phone-extension",
        ValueField::Fax => "field-contact-fax",
        ValueField::FaxExtension => "fax-extension",
        ValueField::AbusePhone => "abuse-phone",
        ValueField::IdentityNumber => "identity-number",
        ValueField::Url => "website",
        ValueField::RdapUrl => "rdap-url",
        ValueField::IanaId => "iana-id",
        ValueField::Roid => "tld-roid-suffix",
    };
    let mut args: Vec<Arg<'_>> = vec![("field", texts.t(label).into())];
    let id = match limit {
        ValueLimit::Length { max } => {
            args.push(("max", max.to_string().into()));
            "value-too-long"
        }
        ValueLimit::Lines => "register-street-too-long",
        ValueLimit::Character => "value-character",
        ValueLimit::Url => "value-url",
        ValueLimit::Zero => "value-zero",
        ValueLimit::Suffix => "value-suffix",
    };
    texts.t_args(id, &args)
}

fn english_sentence(refusal: &Refusal) -> String {
    let element = refusal.element().map(|(_, text)| text).unwrap_or_default();
    let mut text = refusal.to_string();
    // What a user has typed stays as it is, even if it looks like a command.
    if !operations::values::command_hint::has_command(&element) {
        text = operations::values::command_hint::complete(&text);
    }
    // a handle such as `alpha` keeps its case
    let begins_with_object = text.split([' ', ':']).next().is_some_and(|word| word == element);
    if begins_with_object { with_full_stop(&text) } else { to_sentence(&text) }
}

/// The fields of refusals that their texts can use as they are.
const VARIABLES: &[&str] = &[
    "address",
    "case",
    "countries",
    "country",
    "currencies",
    "domain",
    "domains",
    "handle",
    "host",
    "key_tag",
    "label",
    "max",
    "min",
    "month",
    "name",
    "number",
    "object",
    "pattern",
    "permission",
    "phase",
    "registrant",
    "registrar",
    "role",
    "status",
    "table",
    "variant",
];

/// Amounts, times and characters, in the user's language.
fn formatted_fields(texts: Texts, refusal: &Refusal) -> Vec<(&'static str, String)> {
    let money = |amount: &Money| group_digits(&amount.to_string());
    match refusal {
        Refusal::InsufficientFunds { available, total, .. } => {
            vec![("available", money(available)), ("total", money(total))]
        }
        Refusal::PriceNotice { what, was, is, first, .. } => {
            vec![
                ("price", stored_texts::price_label(texts, what)),
                ("was", money(was)),
                ("is", money(is)),
                ("first", texts.date_time(*first)),
            ]
        }
        // the names of a table's rules have no translation
        Refusal::NotInIdnTable { fault: TableError::NotListed(c), .. } => {
            vec![("character", format!("{c} (U+{:04X})", u32::from(*c)))]
        }
        Refusal::AuctionPrice { reserved: Some(reserved), .. } => vec![("amount", money(reserved))],
        Refusal::NoticeInvalid { fault, .. } => {
            let id = match fault {
                NoticeError::UnknownValidator | NoticeError::Checksum => "claims-fault-checksum",
                NoticeError::Expired(_) => "claims-fault-expired",
                NoticeError::AcceptedInFuture => "claims-fault-future",
                NoticeError::AcceptedTooEarly { .. } => "claims-fault-old",
            };
            vec![("fault", texts.t(id))]
        }
        Refusal::PauseEnd { after, latest } => {
            vec![("after", texts.date_time(*after)), ("latest", texts.date_time(*latest))]
        }
        Refusal::RefundTooLarge { left } => vec![("left", money(left))],
        Refusal::PhaseClosed { opens, .. } => vec![("opens", texts.date_time(*opens))],
        Refusal::ObjectionPeriodOpen { until }
        | Refusal::MailboxLimit { until }
        | Refusal::PhaseRunning { until, .. } => {
            vec![("until", texts.date_time(*until))]
        }
        _ => Vec::new(),
    }
}

/// Says what was wrong with the user's own request, and what they can do about it.
pub fn message_with_advice(ctx: &RequestContext, refusal: &Refusal) -> String {
    let advice = match refusal {
        // The advice is for an object that a domain refers to. That of a transfer, say, can't be created.
        Refusal::NotFound { about: CommandField::Object, .. } => None,
        Refusal::NotSponsor { about: CommandField::Registrant | CommandField::Contact, .. } => {
            Some(ctx.t("advice-foreign-contact"))
        }
        _ => advice(ctx, refusal.reason()),
    };
    Vec::from_iter([refusal_message(ctx.texts, refusal)].into_iter().chain(advice)).join(" ")
}

/// Says what to do about a refusal with this reason. Staff and registrars have their own texts where their remedies
/// differ. `None`: the sentence is enough.
pub fn advice(ctx: &RequestContext, reason: &str) -> Option<String> {
    let word = reason.replace('_', "-");
    let own =
        if ctx.is_staff() { format!("advice-staff-{word}") } else { format!("advice-registrar-{word}") };
    ctx.texts.find(&own, &[]).or_else(|| ctx.texts.find(&format!("advice-{word}"), &[]))
}

pub fn unavailable_message(texts: Texts, error: &Unavailable) -> String {
    let id = match error {
        Unavailable::NoLeader => "unavailable-no-leader",
        Unavailable::Unknown { .. } => "unavailable-unknown",
        Unavailable::Busy => "unavailable-busy",
        Unavailable::OverBudget { .. } => "unavailable-over-budget",
        Unavailable::ClockDiffers { .. } | Unavailable::ClockHeld => "unavailable-clock",
        Unavailable::RestoreHold => "unavailable-restore-hold",
        Unavailable::DiskFull | Unavailable::Storage(_) => "unavailable-node",
    };
    texts.t(id)
}

/// Adds a capital letter and a full stop.
pub fn to_sentence(text: &str) -> String {
    with_full_stop(&capitalize(text))
}

/// Capitalizes the first word, unless it is an identifier such as `www.example.test` or `clientHold`.
pub fn capitalize(text: &str) -> String {
    let word = text.split(' ').next().unwrap_or_default().trim_end_matches([':', ',', '.']);
    let mut characters = text.chars();
    match characters.next() {
        Some(first) if word == "e-mail" || word.chars().all(char::is_lowercase) => {
            format!("{}{}", first.to_uppercase(), characters.as_str())
        }
        _ => text.to_owned(),
    }
}

fn with_full_stop(text: &str) -> String {
    format!("{text}{}", if text.ends_with(['.', '?', '!']) { "" } else { "." })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::CATALOG;

    #[test]
    fn names_keep_their_case() {
        assert_eq!(to_sentence("the name is taken"), "The name is taken.");
        for text in
            ["xn--orp-ooa.kelp: no IDNs here.", "www.bakery.kelp does not exist.", "clientHold is set."]
        {
            assert_eq!(to_sentence(text), text);
        }
    }

    #[test]
    fn refusal_is_translated_with_its_fields() {
        let refusal = Refusal::StatusProhibits { name: "www.test".into(), status: "clientHold".into() };
        let german = Texts::from_accept_language("de");
        assert_eq!(
            refusal_message(german, &refusal),
            "www.test hat den Status clientHold, der das verhindert."
        );
    }

    #[test]
    fn only_registrars_are_sent_to_the_registry() {
        for line in CATALOG.source("en").lines().filter(|line| line.starts_with("advice-")) {
            assert!(line.starts_with("advice-registrar-") || !line.contains("the registry"), "{line}");
        }

        // Staff read each refusal in the audit log, whoever got it.
        for line in CATALOG.source("en").lines().filter(|line| line.starts_with("refusal-")) {
            let mut sentences = line.split(". ").filter(|it| it.contains("the registry"));
            assert!(!sentences.any(|it| it.starts_with("Ask") || it.starts_with("Contact")), "{line}");
        }
    }

    #[test]
    fn every_text_belongs_to_a_refusal() {
        for line in CATALOG.source("en").lines() {
            if let Some((word, _)) = line.strip_prefix("refusal-").and_then(|rest| rest.split_once(" =")) {
                assert!(Refusal::REASONS.contains(&word.replace('-', "_").as_str()), "{word}");
            }
        }
    }
}
