//! The pages, one file for each kind of object. Users see only what belongs to their registrar.

pub mod account_statement;
pub mod accreditation;
pub mod activity;
pub mod applications;
pub mod approval_settings;
pub mod approvals;
mod background_jobs;
pub mod billing;
pub mod bulk_actions;
pub mod cases;
pub mod clearinghouse;
pub mod cluster_status;
mod contact_form;
mod contact_picker;
pub mod contact_transfers;
pub mod contacts;
pub mod delegations;
pub mod developers;
pub mod disclosure_json_api;
pub mod disclosure_log_for_registrants;
pub mod disclosure_queue;
pub mod disclosure_request_form;
pub mod dns_zones;
pub mod doctor;
pub mod domains;
pub mod drills;
pub mod duties;
pub mod email_confirmation;
pub mod epp_log;
mod fleet;
pub mod hosts;
mod identity_number_fields;
pub mod invoice_list;
pub mod invoices;
pub mod journal;
pub mod lock_confirmation;
pub mod mass_changes;
pub mod monthly_reports;
pub mod my_account;
pub mod my_credentials;
pub mod notices;
mod outdated_requests;
pub mod past_state;
pub mod pending_creates;
pub mod policy_drafts;
pub mod poll_messages;
mod poll_sentences;
pub mod prices;
pub mod privacy;
pub mod promotions;
pub mod public_data_policy;
pub mod registrant_message;
pub mod registrant_page;
pub mod registrar_activity;
pub mod registrar_credentials;
pub mod registrar_edit_forms;
pub mod registrar_epp_access;
pub mod registrar_freeze;
pub mod registrars;
pub mod registry_lock;
pub mod requester_accounts;
pub mod reserved_names;
pub mod roles;
pub mod sandbox;
pub mod search;
pub mod search_hits;
mod search_people;
mod status_switches;
pub mod tlds;
pub mod transfers;
pub mod usage;
pub mod users;
pub mod verification_cases;
pub mod withheld_removals;

use crate::{
    components::{Inline, Severity, Shape},
    request_context::RequestContext,
};

/// A registrar by its name, with a link for those who may open its page.
fn registrar_link(ctx: &RequestContext, handle: &str) -> Inline {
    let own = ctx.registrar().and_then(|id| registry::registrar::handle_of(&ctx.view, id).ok());
    let may_open = ctx.has_permission(registry::auth::Permission::RegistrarRead);
    if may_open && (ctx.is_staff() || own.as_deref() == Some(handle)) {
        Inline::link(format!("/registrars/{handle}"), registrars::name_of(ctx, handle))
    } else {
        Inline::Text(registrars::name_of(ctx, handle))
    }
}

/// Whether a domain uses a contact or a host.
fn usage_status(ctx: &RequestContext, is_linked: bool) -> Inline {
    match is_linked {
        true => Inline::ok(ctx.t("object-in-use")),
        false => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("object-unused")),
    }
}
