//! Typed forms. One declaration gives a form's fields, its parser and its errors.
//!
//! ```text
//! form! {
//!     struct CreditForm(ctx, currencies: Options) {
//!         amount: Amount => hint("credit-amount-hint").required(),
//!         currency: Text => select(currencies).or_query(),
//!         until: Optional<Date> = "credit-until" else "credit-until-invalid",
//!         reason: Reason => hint("reason-hint"),
//!     }
//! }
//!
//! // The page. Its fields show what was typed.
//! page.form(Form::review(ctx, action, CreditForm::fields(ctx, currencies)).back(ctx, account))
//!
//! // The handler. An error shows the page again, with the message at its field.
//! let CreditForm { amount, until, reason, .. } = CreditForm::parse(&ctx).or_show(&page)?;
//! ```
//!
//! A field is `name as "name-in-html": Type = "label" else "error" => calls`. Only the name and the type are needed.
//! - The [`FieldType`] chooses the widget, the parser, the error, and the plain type that the struct has.
//! - The label and the error are ids of texts. The default label is the name.
//! - The calls are methods of [`FieldBuilder`]. They can use the parameters, and change only what is shown.
//!
//! A form that edits an object shows the stored values, passes its fields through [`edit`], and reads them as
//! [`Edited`]. A field whose name is known only at run time uses [`field`] and [`read`].

mod builder;
mod conflict;
pub(crate) mod edit;
mod error;
pub(crate) mod field_errors;
pub(crate) mod file_upload;
pub(crate) mod form_key;
pub(crate) mod pasted_names;
pub(crate) mod repeats;
pub(crate) mod resend;
pub(crate) mod sealed_field;
pub(crate) mod typed_input;
mod types;

pub use builder::{FieldBuilder, Options};
pub use error::{FormError, OrShow};
pub use types::*;

use crate::request_context::RequestContext;

/// Starts a field that shows what was typed. `label` is the id of a text.
pub fn field<'c, T: FieldType>(
    ctx: &'c RequestContext,
    name: &'static str,
    label: &'c str,
) -> FieldBuilder<'c> {
    T::widget(FieldBuilder::new(ctx, name, label))
}

/// Parses one field of the request's form. `error` is the id of a text that replaces the type's own.
///
/// # Errors
/// The field doesn't have a value of this type.
pub fn read<T: FieldType>(
    ctx: &RequestContext,
    name: &str,
    label: &str,
    error: Option<&str>,
) -> Result<T::Value, FormError> {
    T::parse(&ctx.form, name).map_err(|own| FormError::new(ctx.texts, name, label, error.unwrap_or(own.0)))
}

/// Declares a struct with the functions `fields` and `parse`. See the [module](self).
macro_rules! form {
    (@first $first:expr $(, $rest:expr)*) => { $first };
    ($(#[$meta:meta])* $vis:vis struct $form:ident { $($fields:tt)* }) => {
        $crate::forms::form! { $(#[$meta])* $vis struct $form(ctx) { $($fields)* } }
    };
    (
        $(#[$meta:meta])*
        $vis:vis struct $form:ident($ctx:ident $(, $parameter:ident: $parameter_type:ty)*) {$(
            $(#[$field_meta:meta])*
            $field:ident $(as $name:literal)?: $type:ty
            $(= $label:literal $(else $error:literal)?)?
            $(=> $($method:ident($($argument:expr),*)).+)?,
        )+}
    ) => {
        // Shared code reads some fields by name, such as a reason or a currency.
        #[allow(dead_code)]
        $(#[$meta])*
        $vis struct $form {
            $($(#[$field_meta])* $vis $field: <$type as $crate::forms::FieldType>::Value,)+
        }

        #[allow(dead_code)]
        impl $form {
            $vis fn fields(
                $ctx: &$crate::request_context::RequestContext
                $(, $parameter: $parameter_type)*
            ) -> Vec<$crate::components::Field> {
                let mut all = Vec::new();
                $($crate::forms::field::<$type>(
                    $ctx,
                    $crate::forms::form!(@first $($name,)? stringify!($field)),
                    $crate::forms::form!(@first $($label,)? stringify!($field)),
                )$($(.$method($($argument),*))+)?.add_to(&mut all);)+
                all
            }

            /// The error is that of the first invalid field.
            $vis fn parse(
                ctx: &$crate::request_context::RequestContext,
            ) -> Result<Self, $crate::forms::FormError> {
                Ok(Self {$(
                    $field: $crate::forms::read::<$type>(
                        ctx,
                        $crate::forms::form!(@first $($name,)? stringify!($field)),
                        $crate::forms::form!(@first $($label,)? stringify!($field)),
                        $crate::forms::form!(@first $($(Some($error),)?)? None),
                    )?,
                )+})
            }
        }
    };
}

pub(crate) use form;
