//! ICANN's monthly reports.

pub mod monthly;
mod monthly_simulation;
