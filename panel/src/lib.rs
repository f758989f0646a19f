//! The control panel: the registry and its registrars in a browser.
//!
//! [`server`] authenticates a request, and [`routes`] says which permission its page needs. `pages` has a folder for each subject.
//! `layout`, `components` and `templates/` define how a page looks. Most changes go through `review`, which shows them
//! before they are made. Public forms, and small changes such as a user's own settings, are made at once.
//!
//! Pages work without scripts. All texts are in `lang/`. A form, declared with `forms`, fills a request of the
//! crate `operations`, which builds the command. The rules of the registry are in `registry`.

mod asset;
mod auth;
mod components;
mod csv_export;
mod field_changes;
mod forms;
mod history;
pub mod i18n;
mod inbox;
mod layout;
mod list_query;
mod mail_delay;
mod page_error;
mod page_response;
mod pages;
mod refusal_messages;
mod request_context;
mod review;
pub mod routes;
mod row_limit;
pub mod server;
mod shared_context;
mod stored_texts;
mod weekly_expiry_counts;

pub use auth::demo_login_link::login_link;
pub use inbox::daily_mail::{DailyMailError, send_daily_mails};
pub use pages::help::{Manual, install_manual};
pub use server::{app, serve};
pub use shared_context::{PanelContext, PanelMemory};
