//! Login, and protection against forged requests and guessing. Also the security headers of responses.

pub(crate) mod csrf;
pub(crate) mod demo_login_link;
pub(crate) mod invalid_link_throttle;
pub(crate) mod login;
pub(crate) mod login_throttle;
pub(crate) mod new_credentials;
pub(crate) mod passkey;
pub(crate) mod second_factor;
pub(crate) mod security_events;
pub(crate) mod security_headers;
pub(crate) mod user_link;
