//! What data subjects can see and have erased.

mod personal_data;
pub mod registrant_page;
