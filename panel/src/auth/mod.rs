//! Login, and protection against forged requests and guessing.

pub(crate) mod csrf;
pub(crate) mod link_throttle;
pub(crate) mod login;
pub(crate) mod login_link;
pub(crate) mod login_throttle;
