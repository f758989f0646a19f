//! Forms and their fields, with hints and errors.

use super::{Block, Button, Icon, Page, Section, Shape};
use crate::request_context::RequestContext;
use askama::Template;

#[derive(Clone, Debug)]
pub enum FieldKind {
    /// The `type` of an input element.
    Input(&'static str),
    /// A text area with this many rows.
    TextArea(u8),
    /// The value and text of each option.
    Select(Vec<(String, String)>),
    Checkbox,
    /// A checkbox for each value and text. The field's value lists the checked ones, separated by commas.
    Choices(Vec<(String, String)>),
    /// One of a few objects, as radio buttons. `search` finds others.
    Picker {
        options: Vec<PickerOption>,
        search: Option<PickerSearch>,
    },
    /// The title of the fields that follow.
    Heading,
    /// A second button of the form. The browser doesn't validate the fields for it.
    Submit,
    /// Sent with the form, but not visible.
    Hidden,
}

#[derive(Clone, Debug)]
pub struct PickerOption {
    pub value: String,
    pub text: String,
    pub hint: String,
}

/// It is sent as the field `find`, and its button as `search`.
#[derive(Clone, Debug)]
pub struct PickerSearch {
    pub text: String,
    pub label: String,
    pub button: String,
}

#[derive(Clone, Debug, Template)]
#[template(path = "field.html")]
pub struct Field {
    pub name: &'static str,
    pub label: String,
    pub kind: FieldKind,
    pub value: String,
    /// Its lines are a set, so another order is no edit.
    pub is_set: bool,
    hint: String,
    pub error: String,
    /// Tells the browser what to fill in, as `username`.
    autocomplete: &'static str,
    required: bool,
    /// Whether the cursor is in it when the page opens.
    pub has_focus: bool,
    /// The id of its form, if another form of the page has a field with this name.
    form: &'static str,
    /// Values that the browser offers while the user types, each with a description.
    suggestions: Vec<(String, String)>,
    /// The choice elsewhere in the form that the style sheet shows it for; empty: always.
    action: &'static str,
    /// The page that has the form with the stored values of another option; empty: the options select no values.
    reload_url: String,
}

impl Field {
    /// The name of the field with a list of authInfo codes. Neither a page nor the browser may show it again.
    pub const SECRET_LIST: &str = "codes";

    /// The names of the fields whose text a browser must not remember.
    const SECRETS: [&str; 4] = [Field::SECRET_LIST, "code", "recovery", "identity_number"];

    /// The name of the buttons that send a form in order to show another page of it.
    pub const PAGE: &str = "to-page";

    pub fn new(name: &'static str, label: String, value: impl Into<String>) -> Field {
        Field {
            name,
            label,
            kind: FieldKind::Input("text"),
            value: value.into(),
            is_set: false,
            hint: String::new(),
            error: String::new(),
            autocomplete: "",
            required: false,
            has_focus: false,
            form: "",
            suggestions: Vec::new(),
            action: "",
            reload_url: String::new(),
        }
    }

    pub fn hidden(name: &'static str, value: impl Into<String>) -> Field {
        Field::new(name, String::new(), value).kind(FieldKind::Hidden)
    }

    pub fn heading(title: String) -> Field {
        Field::new("", title, "").kind(FieldKind::Heading)
    }

    #[must_use]
    pub fn suggestions(self, suggestions: Vec<(String, String)>) -> Field {
        Field { suggestions, ..self }
    }

    #[must_use]
    pub fn only_for(self, action: &'static str) -> Field {
        Field { action, ..self }
    }

    /// For a list that selects what its form edits. The form needs an id, and `url` gets the choice as a parameter.
    #[must_use]
    pub fn reloads(self, url: String) -> Field {
        Field { reload_url: url, ..self }
    }

    #[must_use]
    pub fn kind(self, kind: FieldKind) -> Field {
        Field { kind, ..self }
    }

    #[must_use]
    pub fn hint(self, hint: String) -> Field {
        Field { hint, ..self }
    }

    #[must_use]
    pub fn autocomplete(self, autocomplete: &'static str) -> Field {
        Field { autocomplete, ..self }
    }

    #[must_use]
    pub fn set_of_lines(self, rows: u8) -> Field {
        Field { kind: FieldKind::TextArea(rows), is_set: true, ..self }
    }

    #[must_use]
    pub fn required(self) -> Field {
        Field { required: true, ..self }
    }

    #[must_use]
    pub fn in_form(self, form: &'static str) -> Field {
        Field { form, ..self }
    }

    /// Whether a field that was sent with this name has a password or another secret.
    pub fn is_secret_name(name: &str) -> bool {
        Field::SECRETS.contains(&name) || matches!(name, "password" | "repeat" | "current")
    }

    /// An id that is unique on the page.
    fn id(&self) -> String {
        format!("{}{}", self.form, self.name)
    }

    /// Whether the user sees it and can change its value.
    pub fn is_editable(&self) -> bool {
        !matches!(self.kind, FieldKind::Heading | FieldKind::Submit | FieldKind::Hidden)
    }

    /// Browsers keep what was typed for their Back button, unless this is `off`.
    fn autocomplete_value(&self) -> Option<&'static str> {
        if !self.autocomplete.is_empty() {
            return Some(self.autocomplete);
        }
        let is_secret =
            matches!(self.kind, FieldKind::Input("password")) || Field::SECRETS.contains(&self.name);
        if is_secret { Some("off") } else { None }
    }

    fn is_code(&self) -> bool {
        self.autocomplete == "one-time-code"
    }

    fn is_wide(&self) -> bool {
        matches!(self.kind, FieldKind::TextArea(_))
    }

    fn is_checked(&self, value: &str) -> bool {
        self.value.split(',').any(|checked| checked == value)
    }

    fn is_selected(&self, value: &str) -> bool {
        self.value == value
    }
}

/// A form with its fields and its button.
#[derive(Clone, Debug, Default, Template)]
#[template(path = "form.html")]
pub struct Form {
    /// An id, so that fields elsewhere on the page can belong to it.
    pub id: &'static str,
    pub action: String,
    /// Whether it is sent with GET, because it changes nothing.
    pub uses_get: bool,
    pub fields: Vec<Field>,
    /// The names and values of an earlier form that this one sends again, as hidden fields.
    pub carried: Vec<(String, String)>,
    pub button: String,
    /// Whether it stops something.
    pub destructive: bool,
    /// Whether it is the main form of the page. Its button is filled.
    pub is_primary: bool,
    /// The text beside the button.
    pub hint: String,
    pub back: Option<Button>,
    /// Whether it confirms a change. Then it is a bar at the end of the page.
    pub is_confirmation: bool,
    /// Makes `back` send the form there, so that what was typed is kept.
    pub back_submits: bool,
}

impl Form {
    pub fn new(action: impl Into<String>, fields: Vec<Field>, button: String) -> Form {
        Form { action: action.into(), fields, button, ..Form::default() }
    }

    /// A form whose button says that a review follows.
    pub fn review(ctx: &RequestContext, action: impl Into<String>, fields: Vec<Field>) -> Form {
        Form::new(action, fields, ctx.t("see-the-plan"))
    }

    /// Adds a Back button.
    #[must_use]
    pub fn back(self, ctx: &RequestContext, href: impl Into<String>) -> Form {
        Form { back: Some(Button::new(href, ctx.t("back"))), ..self }
    }

    #[must_use]
    pub fn hint(self, hint: String) -> Form {
        Form { hint, ..self }
    }

    #[must_use]
    pub fn destructive(self, destructive: bool) -> Form {
        Form { destructive, ..self }
    }

    /// Enter presses a form's first button, which must not be that of a picker's search or of another page.
    fn needs_default_button(&self) -> bool {
        self.fields
            .iter()
            .any(|field| matches!(field.kind, FieldKind::Picker { .. }) || field.name == Field::PAGE)
    }

    fn has_file(&self) -> bool {
        self.fields.iter().any(|field| {
            matches!(field.kind, FieldKind::Input("file")) || field.name == crate::forms::file_upload::RESENT
        })
    }
}

/// A form of several steps, with a summary beside it.
#[derive(Clone, Debug, Template)]
#[template(path = "flow.html")]
pub struct Flow {
    /// Names the list of steps for screen readers.
    pub label: String,
    /// The URL and the title of each step. The form is sent there to return to a completed one.
    pub steps: Vec<(String, String)>,
    pub current: usize,
    /// The id of the form among `blocks`.
    pub form: &'static str,
    pub blocks: Vec<Block>,
    pub summary_title: String,
    pub summary: Vec<super::Stat>,
}

impl Page {
    /// Adds the main form.
    #[must_use]
    pub fn form(self, form: Form) -> Page {
        self.block(Block::Form(Form { is_primary: true, ..form }))
    }

    /// The forms among its blocks, from top to bottom.
    pub fn forms_mut(&mut self) -> Vec<&mut Form> {
        forms_in(&mut self.blocks)
    }
}

fn forms_in(blocks: &mut [Block]) -> Vec<&mut Form> {
    let mut all = Vec::new();
    for block in blocks {
        match block {
            Block::Form(form) | Block::ConfirmBar(form) | Block::StandaloneForm { form, .. } => {
                all.push(form);
            }
            Block::Card(card) => all.extend(card.sections.iter_mut().filter_map(|section| match section {
                Section::Form(form) => Some(form),
                _ => None,
            })),
            Block::Columns(_, left, right) => all.extend(forms_in(left).into_iter().chain(forms_in(right))),
            Block::Flow(flow) => all.extend(forms_in(&mut flow.blocks)),
            _ => {}
        }
    }
    all
}
