//! Signing in, permissions and four-eyes approval.

mod approvals;
mod authorization;
mod leavers;
pub mod login;
mod outdated_requests;
mod own_account;
pub mod two_users;
