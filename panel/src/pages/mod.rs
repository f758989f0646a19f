//! The pages, one file for each kind of object. People see only what belongs to their registrar.

pub mod access;
pub mod account;
pub mod approvals;
pub mod cluster;
pub mod contacts;
pub mod desk;
pub mod disclosure;
pub mod domains;
pub mod drafts;
pub mod drills;
pub mod epp;
pub mod holder;
pub mod holder_log;
pub mod hosts;
pub mod invoices;
mod jobs;
pub mod journal;
pub mod me;
pub mod messages;
pub mod overview;
pub mod people;
pub mod policy;
pub mod prices;
pub mod profile;
pub mod registrars;
pub mod request_api;
pub mod requesters;
pub mod reserved;
pub mod roles;
pub mod search;
pub mod transfers;
pub mod verification;
pub mod zones;

use crate::{ask::Ask, part::Bit};

/// A registrar by its clID, with a link for those who may open its page.
fn registrar_link(ask: &Ask, handle: &str) -> Bit {
    let own = ask.registrar().and_then(|id| registry::registrar::handle_of(&ask.view, id).ok());
    if ask.is_staff() || own.as_deref() == Some(handle) {
        Bit::link(format!("/registrars/{handle}"), handle)
    } else {
        Bit::Text(handle.to_owned())
    }
}
