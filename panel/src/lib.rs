//! The control panel: the registry and its registrars in a browser.
//!
//! [`server`] authenticates a request, and [`routes`] says which permission its page needs. Each page is a file in `pages`.
//! `components` and `templates/` define how it looks. Every change goes through `preview`, or `bulk_preview` for many domains.
//!
//! Pages work without scripts. All texts are in `lang/`. A form fills a request of the crate `operations`, which
//! builds the command. The rules of the registry are in `registry`.

mod asset;
mod auth;
mod bulk_preview;
mod components;
mod context;
mod csv_export;
mod effects;
mod error;
mod error_text;
mod expiry_counts;
mod i18n;
mod layout;
mod name_list;
mod pages;
mod preview;
mod request;
mod response;
pub mod routes;
mod sealed_field;
pub mod server;
mod verification_callback;

pub use auth::login_link::login_link;
pub use context::{PanelContext, PanelMemory};
pub use server::{app, serve};
