//! Cards: boxes with a title and sections.

use super::{Button, Chart, Form, Line, Severity, Shape, Table};
use askama::Template;
use std::borrow::Cow;

#[derive(Clone, Debug, Default, Template)]
#[template(path = "card.html")]
pub struct Card {
    /// Unique on the page, for links and labels.
    id: Cow<'static, str>,
    title: String,
    hint: String,
    /// Text at the end of the title's line.
    header_end: Line,
    pub(super) sections: Vec<Section>,
    footer: Vec<Line>,
    is_plain: bool,
}

impl Card {
    pub fn new(id: impl Into<Cow<'static, str>>, title: String) -> Card {
        Card { id: id.into(), title, ..Card::default() }
    }

    /// A card without a title, because the page's heading is enough.
    pub fn untitled() -> Card {
        Card::default()
    }

    #[must_use]
    pub fn title(self, title: String) -> Card {
        Card { title, ..self }
    }

    /// Without a frame, for supporting details.
    #[must_use]
    pub fn plain(self) -> Card {
        Card { is_plain: true, ..self }
    }

    pub fn hint(self, hint: String) -> Card {
        Card { hint, ..self }
    }

    #[must_use]
    pub fn header_end(self, end: impl Into<Line>) -> Card {
        Card { header_end: end.into(), ..self }
    }

    #[must_use]
    pub fn section(mut self, section: impl Into<Section>) -> Card {
        self.sections.push(section.into());
        self
    }

    #[must_use]
    pub fn footer(mut self, line: impl Into<Line>) -> Card {
        self.footer.push(line.into());
        self
    }

    #[must_use]
    pub fn optional_footer(mut self, line: Option<Line>) -> Card {
        self.footer.extend(line);
        self
    }
}

/// A label with its value.
#[derive(Clone, Debug)]
pub struct Property {
    label: String,
    line: Line,
    /// Whether a line separates it from the property above.
    starts_group: bool,
}

impl Property {
    pub fn new(label: String, line: impl Into<Line>) -> Property {
        Property { label, line: line.into(), starts_group: false }
    }

    #[must_use]
    pub fn starts_group(self) -> Property {
        Property { starts_group: true, ..self }
    }
}

/// A row of the inbox.
#[derive(Clone, Debug)]
pub struct TodoItem {
    /// Names its kind for programs that read the page.
    pub key: &'static str,
    pub severity: Severity,
    pub icon: super::Icon,
    pub href: String,
    pub title: Line,
    pub details: String,
    pub time_left: Line,
    pub deadline: String,
    pub action: Button,
}

#[derive(Clone, Debug)]
pub struct CheckItem {
    pub severity: Severity,
    pub shape: Shape,
    pub title: Line,
    pub text: Line,
}

/// A stage of a domain's lifecycle.
#[derive(Clone, Debug)]
pub struct Stage {
    /// `past`, `here`, `risk` or `next`.
    pub class: &'static str,
    pub title: String,
    pub time: String,
    pub text: String,
}

#[derive(Clone, Debug, Template)]
#[template(path = "section.html")]
pub enum Section {
    Table(Table),
    /// A table behind a summary that opens.
    Folded(String, Table),
    Properties(Vec<Property>),
    /// Properties with amounts that add up.
    Totals(Vec<Property>),
    /// Long labels with short values.
    Settings(Vec<(String, Line)>),
    Definitions(Vec<(String, String)>),
    Todo(Vec<TodoItem>),
    Checks(Vec<CheckItem>),
    Paragraphs(Vec<Line>),
    /// The most important sentence, in large letters.
    Lead(Line),
    Instructions {
        title: String,
        steps: Vec<Line>,
    },
    Lifecycle(Vec<Stage>),
    Timeline(Vec<super::TimelineItem>),
    Chart(Chart),
    Form(Form),
    /// Preformatted text, such as an EPP frame.
    Preformatted {
        id: &'static str,
        title: String,
        text: String,
        hint: String,
    },
    Buttons(Vec<Button>),
}

macro_rules! into_section {
    ($($type:ident),*) => { $(impl From<$type> for Section {
        fn from(part: $type) -> Section {
            Section::$type(part)
        }
    })* };
}

into_section!(Table, Chart, Form);

impl From<Line> for Section {
    fn from(line: Line) -> Section {
        Section::Paragraphs(vec![line])
    }
}
