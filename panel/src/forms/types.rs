//! The types of fields. They have no values: a form's struct holds the plain [`FieldType::Value`].

use super::FieldBuilder;
use crate::{components::FieldKind, forms::file_upload, i18n::Texts, request_context::Params};
use decoding::Encoding;
use registry::{
    Timestamp,
    billing::{Currency, Money},
};
use std::{marker::PhantomData, str::FromStr};

/// The id of the text that says what is wrong with a field.
#[derive(Debug, PartialEq, Eq)]
pub struct Invalid(pub &'static str);

pub type Parsed<T> = Result<T, Invalid>;

/// Chooses a field's widget, parser and error.
pub trait FieldType {
    type Value;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        field
    }

    fn parse(form: &Params, name: &str) -> Parsed<Self::Value>;
}

/// Declares field types, each with its value, its widget and its parser.
macro_rules! field_types {
    ($(
        $(#[$doc:meta])*
        $type:ident -> $value:ty { |$field:ident| $widget:expr, |$form:ident, $name:ident| $parse:expr $(,)? }
    )+) => {$(
        $(#[$doc])*
        pub enum $type {}

        impl FieldType for $type {
            type Value = $value;

            fn widget($field: FieldBuilder<'_>) -> FieldBuilder<'_> {
                $widget
            }

            fn parse($form: &Params, $name: &str) -> Parsed<$value> {
                $parse
            }
        }
    )+};
}

field_types! {
    /// Any text, without the spaces around it.
    Text -> String { |field| field, |form, name| Ok(form.get(name).into()) }

    /// A text that the browser and the parser require.
    Filled -> String {
        |field| field.required(),
        |form, name| form.non_empty(name).ok_or(Invalid("input-required")),
    }

    /// The reason for a change. The registry refuses a missing one.
    Reason -> String { |field| field.required(), |form, name| Text::parse(form, name) }

    /// A [`Reason`] that only staff are asked for.
    StaffReason -> String {
        |field| {
            let is_staff = field.ctx.is_staff();
            field.required().only_if(is_staff)
        },
        |form, name| Text::parse(form, name),
    }

    /// An email address. The registry checks it.
    Email -> String { |field| field.input("email"), |form, name| Text::parse(form, name) }

    /// A password exactly as it was typed. It is never shown again.
    Password -> String { |field| field.input("password").value(""), |form, name| Ok(form.raw(name).into()) }

    /// A domain, host or TLD in its stored form. What is no name stays as it is.
    Name -> String { |field| field, |form, name| Ok(form.domain_name(name)) }

    /// Words, separated by spaces, commas, semicolons or new lines.
    Words -> Vec<String> { |field| field, |form, name| Ok(form.words(name)) }

    /// The lines of a text area, without empty ones.
    Lines -> Vec<String> { |field| field.rows(2), |form, name| Ok(form.lines(name)) }

    Checkbox -> bool { |field| field.kind(FieldKind::Checkbox), |form, name| Ok(form.has(name)) }

    /// The checked ones of several boxes with one name.
    Choices -> Vec<String> {
        |field| {
            let checked = Vec::from_iter(field.ctx.form.all(field.field.name));
            field.kind(FieldKind::Choices(Vec::new())).values(checked)
        },
        |form, name| Ok(form.all(name).map(str::to_owned).collect()),
    }

    /// A day. The parser also takes a time.
    Date -> Timestamp {
        |field| field.input("date"),
        |form, name| Texts::current().parse_time(form.get(name)).ok_or(Invalid("date-unreadable")),
    }

    /// A currency's code, in either case.
    CurrencyCode -> Currency {
        |field| field,
        |form, name| Currency::parse(&form.get(name).to_uppercase()).ok_or(Invalid("amount-unreadable")),
    }

    /// An amount in the currency of the form's field `currency`.
    Amount -> Money {
        |field| field,
        |form, name| {
            let currency = CurrencyCode::parse(form, "currency")?;
            Ok(Money { units: form.amount(name, currency).ok_or(Invalid("amount-unreadable"))?, currency })
        },
    }

    /// The content of an uploaded file. `None`: no file was chosen, or it is empty.
    File -> Option<Vec<u8>> {
        |field| field.input("file").value(""),
        |form, name| Ok(file_upload::content(form, name)),
    }

    /// The encoding of an uploaded text file.
    EncodingName -> Encoding {
        |field| field,
        |form, name| form.get(name).parse().map_err(|_| Invalid("file-encoding-unknown")),
    }
}

/// A whole number.
pub struct Number<N>(PhantomData<N>);

impl<N: FromStr> FieldType for Number<N> {
    type Value = N;

    fn parse(form: &Params, name: &str) -> Parsed<N> {
        form.get(name).parse().map_err(|_| Invalid("number-unreadable"))
    }
}

/// `None`: the field is empty, or was not sent.
pub struct Optional<T = Text>(PhantomData<T>);

impl<T: FieldType> FieldType for Optional<T> {
    type Value = Option<T::Value>;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        T::widget(field)
    }

    fn parse(form: &Params, name: &str) -> Parsed<Self::Value> {
        (!form.get(name).is_empty()).then(|| T::parse(form, name)).transpose()
    }
}

/// `None`: the field was not sent, so its value stays. An empty field clears it. See [`crate::forms::edit`].
pub struct Edited<T = Text>(PhantomData<T>);

impl<T: FieldType> FieldType for Edited<T> {
    type Value = Option<T::Value>;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        T::widget(field)
    }

    fn parse(form: &Params, name: &str) -> Parsed<Self::Value> {
        form.has(name).then(|| T::parse(form, name)).transpose()
    }
}

/// A date and a time in UTC.
pub enum Time {}

impl FieldType for Time {
    type Value = operations::values::DateTime;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        field.input("datetime-local").required()
    }

    fn parse(form: &Params, name: &str) -> Parsed<operations::values::DateTime> {
        let at = Texts::current().parse_time(form.get(name));
        at.map(operations::values::DateTime).ok_or(Invalid("maintenance-time-invalid"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sent(fields: &[(&str, &str)]) -> Params {
        Params(fields.iter().map(|&(name, value)| (name.into(), value.into())).collect())
    }

    #[test]
    fn an_edit_tells_an_absent_field_from_an_empty_one() {
        let form = sent(&[("empty", " "), ("number", "7"), ("word", "seven")]);
        let edited = |name| Edited::<Optional<Number<u8>>>::parse(&form, name);
        assert_eq!(edited("absent"), Ok(None));
        assert_eq!(edited("empty"), Ok(Some(None)));
        assert_eq!(edited("number"), Ok(Some(Some(7))));
        assert_eq!(edited("word"), Err(Invalid("number-unreadable")));
        assert_eq!(Filled::parse(&form, "empty"), Err(Invalid("input-required")));
    }

    #[test]
    fn only_a_password_keeps_its_spaces() {
        let form = sent(&[("a", " x "), ("a", "y")]);
        assert_eq!(Password::parse(&form, "a").unwrap(), " x ");
        assert_eq!(Text::parse(&form, "a").unwrap(), "x");
        assert_eq!(Choices::parse(&form, "a").unwrap(), ["x", "y"]);
    }

    #[test]
    fn an_amount_has_the_decimals_of_its_currency() {
        let units = |currency| {
            Amount::parse(&sent(&[("a", "12"), ("currency", currency)]), "a").map(|money| money.units)
        };
        assert_eq!(units("eur"), Ok(1200));
        assert_eq!(units("JPY"), Ok(12));
        assert_eq!(units(""), Err(Invalid("amount-unreadable")));
    }
}
