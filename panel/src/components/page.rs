//! A page, and its blocks from top to bottom.

use super::{Banner, Card, Form, Icon, Inline, Line, MoreMenu, Severity, Shape};
use crate::i18n::Texts;
use askama::Template;

/// A link that looks like a button.
#[derive(Clone, Debug, Template)]
#[template(
    ext = "html",
    source = r#"<a class="btn{% if !class.is_empty() %} {{ class }}{% endif %}" href="{{ href }}"{% if prints %} data-print{% endif %}>{% if !icon.is_empty() %}{{ Icon(icon) }}{% endif %}{{ text }}</a>"#
)]
pub struct Button {
    pub href: String,
    pub text: String,
    pub(super) icon: &'static str,
    class: &'static str,
    prints: bool,
}

impl Button {
    pub fn new(href: impl Into<String>, text: String) -> Button {
        Button { href: href.into(), text, icon: "", class: "", prints: false }
    }

    /// Downloads a CSV file.
    pub fn export(href: impl Into<String>) -> Button {
        Button::new(href, Texts::current().t("export")).icon("down")
    }

    /// Prints the page. It is hidden without scripts, because only they can print.
    pub fn print(text: String) -> Button {
        Button { prints: true, icon: "print", ..Button::new("#main", text) }
    }

    #[must_use]
    pub fn icon(self, icon: &'static str) -> Button {
        Button { icon, ..self }
    }

    /// The main button of a page, which is filled.
    #[must_use]
    pub fn primary(self) -> Button {
        Button { class: "go", ..self }
    }

    /// For actions that stop something.
    #[must_use]
    pub fn destructive(self) -> Button {
        Button { class: "stop", ..self }
    }

    pub(super) fn is_destructive(&self) -> bool {
        self.class == "stop"
    }
}

/// A message at the top of a page.
#[derive(Clone, Debug, Template)]
#[template(
    ext = "html",
    source = r#"<div class="note {{ severity.class() }}"{% if severity == Severity::Error %} role="alert"{% endif %}>{{ shape }}<div>{{ line }}</div></div>"#
)]
pub struct Alert {
    pub severity: Severity,
    pub shape: Shape,
    pub line: Line,
}

impl Alert {
    pub fn new(severity: Severity, line: impl Into<Line>) -> Alert {
        let shape = match severity {
            Severity::Ok => Shape::Dot,
            Severity::Warn => Shape::Triangle,
            Severity::Error => Shape::Square,
            Severity::Neutral | Severity::Idle | Severity::Info => Shape::Ring,
        };
        Alert { severity, shape, line: line.into() }
    }
}

/// A large number with its label.
#[derive(Clone, Debug)]
pub struct Stat {
    pub label: String,
    pub value: String,
    /// In small letters after the value.
    pub unit: String,
    pub text: String,
    /// The page with the details; may be empty.
    pub href: String,
    /// Names the figure for programs that read the page; may be empty.
    pub key: &'static str,
}

impl Stat {
    pub fn new(label: String, value: impl Into<String>, text: String) -> Stat {
        Stat { label, value: value.into(), unit: String::new(), text, href: String::new(), key: "" }
    }

    #[must_use]
    pub fn link(self, href: impl Into<String>) -> Stat {
        Stat { href: href.into(), ..self }
    }
}

#[derive(Clone, Debug)]
pub struct Tab {
    pub href: String,
    pub text: String,
    pub is_current: bool,
}

#[derive(Clone, Debug, Template)]
#[template(path = "block.html")]
pub enum Block {
    Alert(Alert),
    Stats(Vec<Stat>),
    /// Figures above charts, each of which has a title and a hint.
    Overview {
        title: String,
        link: Line,
        stats: Box<Block>,
        charts: Vec<(String, String, super::Chart)>,
    },
    Card(Card),
    List(Box<super::List>),
    /// The letterhead of a printed document: sender and subject. Screens don't show it.
    Letterhead(Vec<String>, Vec<String>),
    /// Side by side on wide screens, as `aside`, `even` or `split`.
    Columns(&'static str, Vec<Block>, Vec<Block>),
    /// The steps of a change, and the current one.
    Steps {
        label: String,
        steps: Vec<String>,
        current: usize,
    },
    /// The form that confirms a change.
    ConfirmBar(Form),
    /// The main form of a page.
    Form(Form),
    Flow(super::Flow),
    /// A small form on a page without a menu, such as the login form, and the text below it.
    StandaloneForm {
        form: Form,
        footer: Line,
    },
    /// The text at the end of a page without a menu.
    Footer(Line),
    /// A small form behind a summary that opens.
    CollapsedForm {
        summary: String,
        form: Form,
    },
    Passkey(super::PasskeyForm),
    /// A page of the manual, as HTML that is escaped already.
    Article(String),
    /// Blocks that scripts refresh, together with the page's subtitle. `url` has a page with both; empty means this one.
    Live {
        blocks: Vec<Block>,
        every_s: u8,
        url: &'static str,
    },
}

impl Block {
    /// Blocks that scripts refresh every few seconds.
    pub fn live(blocks: Vec<Block>) -> Block {
        Block::Live { blocks, every_s: 5, url: "" }
    }
}

impl From<Card> for Block {
    fn from(card: Card) -> Block {
        Block::Card(card)
    }
}

impl From<super::List> for Block {
    fn from(list: super::List) -> Block {
        Block::List(Box::new(list))
    }
}

impl From<Alert> for Block {
    fn from(alert: Alert) -> Block {
        Block::Alert(alert)
    }
}

/// A page without its frame.
#[derive(Clone, Debug, Default)]
pub struct Page {
    pub title: String,
    /// Its entry in the menu.
    pub menu_key: &'static str,
    /// Links to the pages above it.
    pub breadcrumbs: Vec<(String, String)>,
    pub heading: Line,
    pub subtitle: Vec<Line>,
    /// An object's status, beside the heading.
    pub status: Line,
    pub buttons: Vec<Button>,
    pub more: MoreMenu,
    pub banner: Option<Banner>,
    /// The tabs, with a name for all of them.
    pub tabs: (String, Vec<Tab>),
    pub blocks: Vec<Block>,
    /// Whether a public page uses the full width, instead of a small box.
    pub is_wide: bool,
}

impl Page {
    pub fn new(menu_key: &'static str, title: String) -> Page {
        Page { heading: Inline::Text(title.clone()).into(), title, menu_key, ..Page::default() }
    }

    #[must_use]
    pub fn heading(self, heading: impl Into<Line>) -> Page {
        Page { heading: heading.into(), ..self }
    }

    #[must_use]
    pub fn status(self, status: impl Into<Line>) -> Page {
        Page { status: status.into(), ..self }
    }

    /// Adds an action to the More menu.
    #[must_use]
    pub fn more(mut self, button: impl Into<Option<Button>>) -> Page {
        if let Some(button) = button.into() {
            self.more.push(button);
        }
        self
    }

    /// A page has at most one banner, so add the most urgent one first.
    #[must_use]
    pub fn banner(mut self, banner: impl Into<Option<Banner>>) -> Page {
        self.banner = self.banner.or(banner.into());
        self
    }

    #[must_use]
    pub fn breadcrumb(mut self, href: impl Into<String>, text: impl Into<String>) -> Page {
        self.breadcrumbs.push((href.into(), text.into()));
        self
    }

    #[must_use]
    pub fn subtitle(mut self, line: impl Into<Line>) -> Page {
        self.subtitle.push(line.into());
        self
    }

    #[must_use]
    pub fn button(mut self, button: impl Into<Option<Button>>) -> Page {
        self.buttons.extend(button.into());
        self
    }

    /// Gives a public page the full width.
    #[must_use]
    pub fn wide(self) -> Page {
        Page { is_wide: true, ..self }
    }

    /// Puts an alert above all blocks.
    #[must_use]
    pub fn alert(mut self, alert: impl Into<Option<Alert>>) -> Page {
        if let Some(alert) = alert.into() {
            self.blocks.insert(0, alert.into());
        }
        self
    }

    #[must_use]
    pub fn block(mut self, block: impl Into<Block>) -> Page {
        self.blocks.push(block.into());
        self
    }
}
