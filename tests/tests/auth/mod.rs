//! Keys, certificates and sessions in a cluster.

mod credentials;
mod registrar_access;
mod revocations;
mod security_log;
mod user_certificates;
mod visibility;
