//! The error of a field, and how a handler shows it.

use crate::{
    components::{Alert, Line, Page, Severity},
    forms::field_errors,
    i18n::Texts,
    page_error::PageError,
};

/// What is wrong with a field.
#[derive(Debug)]
pub struct FormError {
    name: String,
    text: String,
}

impl FormError {
    /// `label` and `id` are ids of texts. The error's text may name the label as `$field`.
    pub(super) fn new(texts: Texts, name: &str, label: &str, id: &str) -> FormError {
        let label = texts.find(label, &[]).unwrap_or_default();
        FormError { name: name.into(), text: texts.t_args(id, &[("field", label.into())]) }
    }
}

impl From<FormError> for Line {
    fn from(error: FormError) -> Line {
        field_errors::at(&error.name, error.text)
    }
}

/// For a handler that has no form to show again.
impl From<FormError> for PageError {
    fn from(error: FormError) -> PageError {
        PageError::Invalid(error.text)
    }
}

/// Lets `?` answer with a form, as it was typed, and its error.
pub trait OrShow<T> {
    /// # Errors
    /// [`PageError::InvalidForm`] with the error on `page`.
    fn or_show(self, page: &Page) -> Result<T, PageError>;
}

impl<T, E: Into<Line>> OrShow<T> for Result<T, E> {
    fn or_show(self, page: &Page) -> Result<T, PageError> {
        self.map_err(|error| page.with_error(error.into()))
    }
}

impl Page {
    /// The answer that shows this page again, with an error at a field.
    pub fn error_at(&self, name: &str, text: String) -> PageError {
        self.with_error(field_errors::at(name, text))
    }

    /// Like [`Self::error_at`], but never as an alert. It also works on public pages, whose URL is not known.
    pub fn error_in_field(&self, name: &str, text: &str) -> PageError {
        let mut page = self.clone();
        let fields = page.forms_mut().into_iter().flat_map(|form| &mut form.fields);
        fields.filter(|field| field.name == name).for_each(|field| field.error = text.into());
        PageError::InvalidForm(Box::new(page))
    }

    fn with_error(&self, message: Line) -> PageError {
        PageError::InvalidForm(Box::new(self.clone().alert(Alert::new(Severity::Error, message))))
    }
}
