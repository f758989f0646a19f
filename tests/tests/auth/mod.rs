//! Keys, certificates and sessions in a cluster.

mod credentials;
mod registrar_access;
mod security_log;
mod user_certificates;
