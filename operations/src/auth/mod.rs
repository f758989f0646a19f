//! Users, roles, API tokens and four-eyes approval.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod api_token;
mod approval;
mod approval_settings;
pub mod command_title;
pub(crate) mod guarded_stream;
mod invitation;
mod known_credentials;
pub(crate) mod password_hasher;
mod role;
mod user;
mod user_removal;
mod user_suspension;

pub use api_token::*;
pub use approval::*;
pub use approval_settings::*;
pub use invitation::*;
pub use known_credentials::*;
pub use role::*;
pub use user::*;
pub use user_removal::*;
pub use user_suspension::*;
