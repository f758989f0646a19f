//! An operator's choice among histories. It names those that were rejected, so a later fork needs a new choice.

use super::{HistoryPoint, HistorySummary, Survey};
use crate::{BackupCatalog, BackupError, BackupLocation};
use registry::Timestamp;
use serde::{Deserialize, Serialize};

/// Its files are numbered, and the last one counts.
const FOLDER: &str = "history/choices";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Choice {
    /// Unix time in milliseconds.
    pub(crate) at_ms: i64,
    chosen: HistoryPoint,
    /// The ID and the end of each other history. Pruning may delete either one first.
    pub(crate) rejected: Vec<HistoryPoint>,
}

impl Choice {
    /// A damaged file counts as no choice, so the operator is asked again.
    pub(crate) async fn read(location: &BackupLocation) -> Result<Option<Choice>, BackupError> {
        let Some(number) = last_number(location, FOLDER).await? else { return Ok(None) };
        Ok(serde_json::from_slice(&location.get(&file(number)).await?).ok())
    }
}

fn file(number: u32) -> String {
    format!("{FOLDER}/{number}.json")
}

/// The highest number among the files `NUMBER.json` of a folder.
pub(crate) async fn last_number(location: &BackupLocation, folder: &str) -> Result<Option<u32>, BackupError> {
    let names = location.files(folder, None).await?;
    Ok(names.iter().filter_map(|name| name.strip_suffix(".json")?.parse::<u32>().ok()).max())
}

/// Records that the history with the point `wanted` is the registry's. Returns all histories.
///
/// # Errors
/// There is no such history or no other, it has no full backup, or the location can't be used.
pub async fn choose(
    catalog: &BackupCatalog,
    wanted: HistoryPoint,
    now: Timestamp,
) -> Result<Vec<HistorySummary>, BackupError> {
    let location = &catalog.location;
    let mut survey = Survey::run(catalog, 0).await?;
    if survey.histories.len() < 2 {
        return Err(BackupError::Refused(format!("{location} has no fork, so there is nothing to choose")));
    }
    let chosen = survey.select(Some(wanted)).await?;
    if survey.histories[chosen].backups.is_empty() {
        return Err(BackupError::Refused(format!(
            "history {wanted} has no full backup, so it can't be restored; run `backup create` on its node first"
        )));
    }

    let mut rejected = Vec::new();
    for (position, history) in survey.histories.iter().enumerate() {
        if position != chosen {
            rejected.extend([history.id(location).await?, history.end]);
        }
    }
    let choice = Choice { at_ms: now.0, chosen: wanted, rejected };
    let number = last_number(location, FOLDER).await?.unwrap_or(0).saturating_add(1);
    let text = serde_json::to_vec_pretty(&choice).map_err(BackupError::state)?;
    location.put(&file(number), text).await?;

    survey.choice = Some(choice);
    survey.summaries().await
}

impl Survey {
    /// The position of the only history, or of the only one that was not rejected.
    pub(crate) async fn chosen(&self) -> Result<Option<usize>, BackupError> {
        let mut left = Vec::from_iter(0..self.histories.len());
        if left.len() > 1
            && let Some(choice) = &self.choice
        {
            for point in &choice.rejected {
                let rejected = self.containing(*point).await?;
                left.retain(|position| !rejected.contains(position));
            }
        }
        Ok(if let [only] = left[..] { Some(only) } else { None })
    }

    /// The position of the history with the point `wanted`, or else of the chosen one.
    pub(crate) async fn select(&self, wanted: Option<HistoryPoint>) -> Result<usize, BackupError> {
        let location = &self.location;
        let Some(wanted) = wanted else {
            if let Some(chosen) = self.chosen().await? {
                return Ok(chosen);
            }
            let list = self.list().await?;
            return Err(BackupError::Forked(format!(
                "{location} has {} histories, because a machine was copied or rolled back:{list}\nTo restore or \
                 verify one, name it with --history. To make it the registry's, and let pruning go on, run `backup \
                 choose --history ID`",
                self.histories.len()
            )));
        };

        let problem = match self.containing(wanted).await?.as_slice() {
            [position] => return Ok(*position),
            [] => format!("{location} has no history {wanted}"),
            _ => format!("history {wanted} has forked again"),
        };
        let list = self.list().await?;
        Err(BackupError::Refused(format!("{problem}; name one of these:{list}")))
    }
}
