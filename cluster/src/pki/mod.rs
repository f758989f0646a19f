//! The certificate authority of a cluster, its certificates, mutual TLS, and the sealing keys.

pub(crate) mod authority;
pub(crate) mod client_certificate;
pub(crate) mod credentials;
pub(crate) mod identity;
pub(crate) mod key_export;
pub(crate) mod pem;
pub(crate) mod renew_certificate;
pub(crate) mod sealing_keys;
pub mod tls;
pub(crate) mod user_certificate;
