//! The sealing keys that a restore needs: how nodes save them in the location, and how an operator's file gets them back.

pub(crate) mod available;
pub(crate) mod saved;
