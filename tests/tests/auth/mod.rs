//! Keys, certificates and sessions in a cluster.

mod credentials;
mod registrar_access;
mod user_certificates;
