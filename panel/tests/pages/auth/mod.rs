//! Signing in, permissions and four-eyes approval.

mod approval_feedback;
mod approvals;
mod authorization;
mod joint_approvals;
mod leavers;
pub mod login;
mod outdated_requests;
mod own_account;
mod security_events;
pub mod two_users;
