//! Sheets: boxes with a title and content.

use super::{Act, Chart, Form, Line, Shape, Table, Tone};
use askama::Template;
use std::borrow::Cow;

#[derive(Clone, Debug, Default, Template)]
#[template(path = "sheet.html")]
pub struct Sheet {
    /// Unique on the page, for links and labels.
    id: Cow<'static, str>,
    title: String,
    hint: String,
    /// Text at the end of the title's line.
    end: Line,
    parts: Vec<Part>,
    foot: Vec<Line>,
}

impl Sheet {
    pub fn new(id: impl Into<Cow<'static, str>>, title: String) -> Sheet {
        Sheet { id: id.into(), title, ..Sheet::default() }
    }

    /// A sheet without a title, because the page's heading is enough.
    pub fn plain() -> Sheet {
        Sheet::default()
    }

    #[must_use]
    pub fn title(self, title: String) -> Sheet {
        Sheet { title, ..self }
    }

    pub fn hint(self, hint: String) -> Sheet {
        Sheet { hint, ..self }
    }

    #[must_use]
    pub fn end(self, end: impl Into<Line>) -> Sheet {
        Sheet { end: end.into(), ..self }
    }

    #[must_use]
    pub fn part(mut self, part: impl Into<Part>) -> Sheet {
        self.parts.push(part.into());
        self
    }

    #[must_use]
    pub fn foot(mut self, line: impl Into<Line>) -> Sheet {
        self.foot.push(line.into());
        self
    }
}

/// A term with its value.
#[derive(Clone, Debug)]
pub struct Fact {
    term: String,
    line: Line,
    /// Whether a line separates it from the fact above.
    begins: bool,
}

impl Fact {
    pub fn new(term: String, line: impl Into<Line>) -> Fact {
        Fact { term, line: line.into(), begins: false }
    }

    #[must_use]
    pub fn begins(self) -> Fact {
        Fact { begins: true, ..self }
    }
}

/// A task, or an event that will happen.
#[derive(Clone, Debug)]
pub struct Todo {
    pub tone: Tone,
    pub shape: Shape,
    pub title: Line,
    pub text: String,
    pub when: Line,
}

#[derive(Clone, Debug)]
pub struct Check {
    pub tone: Tone,
    pub shape: Shape,
    pub title: Line,
    pub text: Line,
}

/// A stage of a domain's life, drawn as a bar.
#[derive(Clone, Debug)]
pub struct Stage {
    pub title: String,
    pub lines: Vec<String>,
    /// How much of it has passed, in percent; `None`: it lies ahead.
    pub done: Option<u8>,
}

impl Stage {
    fn class(&self) -> &'static str {
        match self.done {
            None => "next",
            Some(100) => "past",
            Some(_) => "here",
        }
    }
}

/// The search field of a list.
#[derive(Clone, Debug)]
pub struct Search {
    pub action: String,
    /// The id of the part that scripts replace while the reader types.
    pub swap: &'static str,
    pub label: String,
    pub value: String,
    pub hint: Line,
    pub button: String,
}

#[derive(Clone, Debug, Template)]
#[template(path = "part.html")]
pub enum Part {
    Table(Table),
    Facts(Vec<Fact>),
    /// Facts with amounts that add up.
    Sums(Vec<Fact>),
    Rules(Vec<(String, String)>),
    Todo(Vec<Todo>),
    Checks(Vec<Check>),
    Words(Vec<Line>),
    /// The most important sentence, in large letters.
    Say(Line),
    How {
        title: String,
        steps: Vec<Line>,
    },
    Life(Vec<Stage>),
    Chart(Chart),
    Form(Form),
    Search(Search),
    /// The text of a program, unchanged.
    Frame {
        id: &'static str,
        title: String,
        text: String,
        hint: String,
    },
    Acts(Vec<Act>),
}

macro_rules! into_part {
    ($($type:ident),*) => { $(impl From<$type> for Part {
        fn from(part: $type) -> Part {
            Part::$type(part)
        }
    })* };
}

into_part!(Table, Chart, Form, Search);

impl From<Line> for Part {
    fn from(line: Line) -> Part {
        Part::Words(vec![line])
    }
}
