//! A form that the browser completes with a passkey (WebAuthn). It stays hidden without scripts.

use super::Form;
use askama::Template;

#[derive(Clone, Debug, Template)]
#[template(
    ext = "html",
    source = r#"{% if let Some(text) = unsupported %}<p data-no-passkeys>{{ text }}</p>{% endif %}<form class="factor" action="{{ form.action }}" method="post" data-passkey="{{ method }}" data-options="{{ options }}" hidden>{% for field in form.fields %}{{ field }}{% endfor %}{{ crate::forms::repeats::id_field() }}<input type="hidden" name="passkey" value=""><p class="err" role="alert" data-error="{{ error }}"></p><button class="btn{% if form.is_primary %} go{% endif %}" type="submit">{{ form.button }}</button></form>"#
)]
pub struct PasskeyForm {
    pub form: Form,
    /// The method of `navigator.credentials`: `create` or `get`.
    pub method: &'static str,
    /// Its options as JSON.
    pub options: String,
    /// Shown if the browser gives no passkey.
    pub error: String,
    /// Shown instead of the form if the browser can't use passkeys.
    pub unsupported: Option<String>,
}
