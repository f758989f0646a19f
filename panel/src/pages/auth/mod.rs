//! Users, roles and four-eyes approval, and each user's own account.
//!
//! These pages may not authenticate a request. `crate::auth` does that.

pub mod approval_settings;
pub mod approvals;
pub mod known_credentials;
pub mod my_account;
pub mod my_credentials;
mod outdated_requests;
pub mod request_alerts;
pub mod roles;
pub mod users;
