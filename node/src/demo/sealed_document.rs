//! Seals the evidence, people and secrets of the demonstration.

use super::Seeder;
use crate::jobs::JobError;
use registry::crypto::document::Document;

pub(super) fn seal(seeder: &Seeder<'_>, value: &impl serde::Serialize) -> Result<Document, JobError> {
    Ok(Document::seal(
        seeder.keys().for_repository(&seeder.repository.name),
        random::u64(),
        random::bytes(),
        value,
    )?)
}
