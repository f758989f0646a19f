//! Users, their credentials, and four-eyes approval.

pub mod api_tokens;
pub mod declared_guards;
pub mod four_eyes_approval;
mod last_sign_in;
pub mod leavers;
mod lone_administrator;
mod overrides;
pub mod programs;
pub mod sign_in;
mod staff_access;
pub mod users;
