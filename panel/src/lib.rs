//! The control panel: the registry and its registrars in a browser.
//!
//! [`server`] finds out who sent a request, and [`routes`] which permission its page needs. Each page is a file in `pages`.
//! `part` and `templates/` define how it looks. Every change goes through [`plan`], or [`batch`] for many names.
//!
//! Pages work without scripts. All texts are in `lang/`. The rules of the registry are in `registry`, not here.

mod ask;
mod asset;
mod batch;
mod door;
mod expiries;
mod export;
mod guard;
mod guesses;
mod layout;
mod pages;
mod part;
mod particulars;
mod pasted;
mod plan;
mod problem;
mod refuse;
mod reply;
pub mod routes;
mod sealed;
pub mod server;
mod service;
mod site;
mod text;
mod tries;

pub use server::{app, serve};
pub use site::{Cluster, Election, Health, Later, Member, Memory, Site, State};
