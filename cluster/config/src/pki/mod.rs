//! The certificate authority of a cluster, its certificates, mutual TLS, and the sealing keys.

pub(crate) mod certificate_authority;
pub(crate) mod certificate_identity;
pub(crate) mod describe_server_certificate;
pub(crate) mod issue_user_certificate;
pub(crate) mod parse_client_certificate;
pub(crate) mod pem_pair;
pub(crate) mod recovery_key;
pub(crate) mod renew_node_certificate;
pub(crate) mod sealing_key_export;
pub(crate) mod sealing_keys;
pub mod tls;
pub(crate) mod tls_credentials;
