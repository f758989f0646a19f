//! How a declared field is shown.

use crate::{
    components::{Field, FieldKind},
    request_context::RequestContext,
};
use std::fmt::Display;

/// The value and the text of each option.
pub type Options = Vec<(String, String)>;

/// A field that is being built. It starts as a text input with what the request's form has.
#[must_use]
pub struct FieldBuilder<'c> {
    pub(super) ctx: &'c RequestContext,
    pub(super) field: Field,
    /// `None`: the field has its label already, or needs none.
    label_id: Option<&'c str>,
    heading: Option<String>,
    is_shown: bool,
}

impl<'c> FieldBuilder<'c> {
    pub(super) fn new(ctx: &'c RequestContext, name: &'static str, label_id: &'c str) -> Self {
        let field = Field::new(name, String::new(), ctx.form.get(name));
        FieldBuilder { ctx, field, label_id: Some(label_id), heading: None, is_shown: true }
    }

    /// Applies any method of [`Field`].
    pub fn with(self, change: impl FnOnce(Field) -> Field) -> Self {
        FieldBuilder { field: change(self.field), ..self }
    }

    /// A label that is no fixed text.
    pub fn label(mut self, text: String) -> Self {
        self.field.label = text;
        FieldBuilder { label_id: None, ..self }
    }

    pub fn hint(self, id: &str) -> Self {
        let text = self.ctx.t(id);
        self.hint_text(text)
    }

    pub fn hint_text(self, text: String) -> Self {
        self.with(|field| field.hint(text))
    }

    /// Only the browser checks this. [`super::Filled`] makes the parser check it too.
    pub fn required(self) -> Self {
        self.with(Field::required)
    }

    pub fn autocomplete(self, autocomplete: &'static str) -> Self {
        self.with(|field| field.autocomplete(autocomplete))
    }

    pub fn kind(self, kind: FieldKind) -> Self {
        self.with(|field| field.kind(kind))
    }

    /// Sets the `type` of the input element.
    pub fn input(self, kind: &'static str) -> Self {
        self.kind(FieldKind::Input(kind))
    }

    pub fn rows(self, rows: u8) -> Self {
        self.kind(FieldKind::TextArea(rows))
    }

    /// See [`Field::is_set`].
    pub fn set_of_lines(self, rows: u8) -> Self {
        self.with(|field| field.set_of_lines(rows))
    }

    /// The style sheet shows the field only while this action is chosen.
    pub fn only_for(self, action: &'static str) -> Self {
        self.with(|field| field.only_for(action))
    }

    /// Offers options: as checkboxes for [`super::Choices`], or else as a list.
    pub fn select(self, options: impl IntoIterator<Item = (String, String)>) -> Self {
        let options = Options::from_iter(options);
        match self.field.kind {
            FieldKind::Choices(_) => self.kind(FieldKind::Choices(options)),
            _ => self.kind(FieldKind::Select(options)),
        }
    }

    /// Offers words. `pattern` gives the ids of their texts, as `mark-{}`.
    pub fn select_words(self, pattern: &str, words: impl IntoIterator<Item: Display>) -> Self {
        let texts = self.ctx.texts;
        let words = words.into_iter().map(|word| word.to_string());
        self.select(words.map(|word| (word.clone(), texts.t(&pattern.replace("{}", &word)))))
    }

    /// Sends a value without showing it.
    pub fn hidden(self, value: impl Display) -> Self {
        self.label(String::new()).kind(FieldKind::Hidden).value(value)
    }

    /// Shows this value, whatever was typed.
    pub fn value(mut self, value: impl Display) -> Self {
        self.field.value = value.to_string();
        self
    }

    /// Like [`Self::value`], for an optional value or a list. Set the widget first, because it chooses the separator.
    pub fn values(self, values: impl IntoIterator<Item: Display>) -> Self {
        let separator = match self.field.kind {
            FieldKind::Choices(_) => ",",
            FieldKind::TextArea(_) => "\n",
            _ => " ",
        };
        let values: Vec<String> = values.into_iter().map(|value| value.to_string()).collect();
        self.value(values.join(separator))
    }

    /// Shows this value if the form was not sent with the field.
    pub fn initial(self, value: impl Display) -> Self {
        if self.ctx.form.has(self.field.name) { self } else { self.value(value) }
    }

    /// Shows the query's parameter of the same name if the form was not sent with the field.
    pub fn initial_query(self) -> Self {
        let linked = self.ctx.query.get(self.field.name);
        self.initial(linked)
    }

    /// Shows this value in place of an empty one.
    pub fn or(self, value: impl Display) -> Self {
        if self.field.value.is_empty() { self.value(value) } else { self }
    }

    /// Shows the query's parameter of the same name in place of an empty value.
    pub fn or_query(self) -> Self {
        let linked = self.ctx.query.get(self.field.name);
        self.or(linked)
    }

    /// Leaves the field out otherwise. The parser then reads it as not sent.
    pub fn only_if(self, condition: bool) -> Self {
        FieldBuilder { is_shown: self.is_shown && condition, ..self }
    }

    /// Puts a heading above the field.
    pub fn heading(self, id: &str) -> Self {
        let text = self.ctx.t(id);
        self.heading_text(text)
    }

    pub fn heading_text(self, text: String) -> Self {
        FieldBuilder { heading: Some(text), ..self }
    }

    /// The field alone, without its heading and its condition.
    pub fn build(mut self) -> Field {
        if let Some(id) = self.label_id {
            self.field.label = self.ctx.t(id);
        }
        self.field
    }

    pub fn add_to(mut self, fields: &mut Vec<Field>) {
        if self.is_shown {
            fields.extend(self.heading.take().map(Field::heading));
            fields.push(self.build());
        }
    }
}
