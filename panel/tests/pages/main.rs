//! Requests the panel's pages as a browser does: who may see what, what a change needs, and that it happens once.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod approvals;
mod authinfo;
mod authorization;
mod billing;
mod branding_and_languages;
mod bulk_drafts_and_exports;
mod bulk_transfers;
mod case_files;
mod cases;
mod certificate_upload;
mod contact_reveal_and_cluster;
mod delegations;
mod developers;
mod disclosure_requests;
mod duties;
mod email_confirmation_links;
mod fair_share;
mod frame;
mod harness;
mod inbox;
mod launch;
mod lists;
mod login;
mod long_reserved_lists;
mod monthly_reports;
mod new_tld;
mod notices;
mod object_pages;
mod own_account;
mod payments;
mod personal_data;
mod preview_and_confirm;
mod readiness;
mod registrant_page;
mod registration_rules;
mod review_amounts;
mod search;
mod staff_credentials;
mod stored_values;
mod translations;
mod two_users;
mod typed_input;
mod untouched_fields;
mod working_day;
