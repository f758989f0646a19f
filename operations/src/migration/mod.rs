//! Imports and exports whole registries. `importer` converts the objects of a file for the registry, with personal data
//! sealed; `exporter` does the reverse.

pub(crate) mod dry_run;
mod export;
mod exporter;
mod import;
mod import_notes;
mod importer;

pub use dry_run::*;
pub use export::*;
pub use import::*;
