//! The inbox of staff and registrars.

mod figures;
mod readiness;
mod tasks;
