//! Tests the operator's API on existing TLDs and domains.

mod billing;
mod domain;
mod lifecycle;
mod objects;
mod policy;
