//! The components of pages. A page's file says which components it has; `templates/` defines how each looks.

mod card;
pub mod chart;
mod form;
mod inline;
mod list;
mod object;
mod page;
mod passkey_form;
mod qr_code;
mod table;

pub use card::{Card, CheckItem, Property, Section, Stage, TodoItem};
pub use chart::Chart;
pub use form::{Field, FieldKind, Flow, Form, PickerOption, PickerSearch};
pub use inline::{Icon, Inline, Line, Severity, Shape};
pub use list::{List, ListAction};
pub use object::{Banner, Change, MoreMenu, TimelineItem};
pub use page::{Alert, Block, Button, Page, Stat, Tab};
pub use passkey_form::PasskeyForm;
pub use qr_code::QrCode;
pub use table::{Cell, Column, Row, Table};

/// Marks these types as HTML that is escaped already.
macro_rules! html_safe {
    ($($type:ty),*) => { $(impl askama::filters::HtmlSafe for $type {})* };
}

html_safe!(Banner, List, MoreMenu, TimelineItem);
html_safe!(Flow, PasskeyForm, QrCode);
html_safe!(Inline, Icon, Line, Block, Button, Alert, Section, Card, Table, Chart, Form, Field, Shape);
