//! Fetches and verifies the lists of the Trademark Clearinghouse. After a failure the stored list stays in force.

use super::{DeliveryError, SPEC};
use crate::jobs::{JobError, Jobs};
use ::delivery::tmdb::{Login, Tmdb};
use job::{JobProgress, JobSpec};
use operations::clearinghouse::TmchListFile;
use registry::{
    Command, DomainName, HOUR_MS, MINUTE_MS, Timestamp,
    clearinghouse::{ListStep, TmchList, TmchListLoad, is_needed, list_state, trust},
    duties::{self, Channel, DeliveryStep, Destination, Endpoint},
    view::state_time,
};
use std::time::Duration;
use storage::{StorageError, View};
use tmch::lists::LIST_BYTES_MAX;

const JOB: &str = "tmch-lists";
/// New lists appear every 12 hours.
const REFRESH_MS: i64 = 3 * HOUR_MS;
/// At 00:00 and 12:00 UTC a list can be missing, because it is being replaced.
const OFFSET_MS: i64 = 15 * MINUTE_MS;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(240);
const SIGNATURE_BYTES_MAX: usize = 64 << 10;
/// Any TLD's account can fetch the lists for all. This many are tried.
const ACCOUNTS_MAX: usize = 3;

enum Source {
    Public { url: String },
    Account { tld: DomainName },
}

/// A list that is due.
struct Refresh {
    sources: Vec<Source>,
    /// Whether a launch depends on it. After a launch, the Clearinghouse may withdraw access to its list.
    is_needed: bool,
}

fn due_refresh(view: &View, list: TmchList) -> Result<Option<Refresh>, StorageError> {
    let now = state_time(view);
    let state = list_state(view, list)?;
    let is_needed = is_needed(view, list, now)?;
    let period = |at: Timestamp| (at.0 - OFFSET_MS).div_euclid(REFRESH_MS);
    let is_due = is_needed && state.error.is_some() || state.tried.is_none_or(|at| period(at) < period(now));
    if !is_due {
        return Ok(None);
    }

    let sources: Vec<Source> = if list == TmchList::Crl {
        trust(view)?.crl_url.into_iter().map(|url| Source::Public { url }).collect()
    } else {
        // The accounts of old launches may be closed.
        let mut accounts = duties::destinations(view)?;
        accounts.retain(|(_, channel, _)| *channel == Channel::Tmdb);
        accounts.sort_by_key(|(.., account)| std::cmp::Reverse(account.since));
        accounts.into_iter().take(ACCOUNTS_MAX).map(|(tld, ..)| Source::Account { tld }).collect()
    };
    Ok((!sources.is_empty()).then_some(Refresh { sources, is_needed }))
}

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn refresh_tmch_lists(self) {
        let mut job = self.outgoing_job(JOB, JobSpec { retry: Duration::from_secs(30), ..SPEC });
        let progress = job.progress();
        loop {
            job.wait().await;
            let refresh_all = async {
                let mut result = Ok(());
                for list in TmchList::ALL {
                    result = result.and(self.refresh_list(list, &progress).await);
                }
                result
            };
            job.run(Box::pin(refresh_all)).await;
        }
    }

    pub(super) fn tmdb_client(&self, job: &str) -> Result<Tmdb, DeliveryError> {
        // an error means that the process has a provider already
        drop(net::tls::provider().install_default());
        Ok(Tmdb::new(self.job_registry.scale(job, REQUEST_TIMEOUT))?)
    }

    async fn refresh_list(&self, list: TmchList, progress: &JobProgress) -> Result<(), DeliveryError> {
        let refresh = due_refresh(&self.cluster.store().view(), list)?;
        let Some(refresh) = refresh else { return Ok(()) };
        let mut first_error = None;
        for source in &refresh.sources {
            progress.report();
            match self.load_list(list, source, progress).await {
                Ok(()) => return Ok(()),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        let Some(cause) = first_error else { return Ok(()) };

        let revision = list_state(&self.cluster.store().view(), list)?.revision;
        let step = ListStep::Fail { error: DeliveryStep::kept_text(&cause.to_string()) };
        self.submit_step(Command::TmchListLoad(Box::new(TmchListLoad { list, revision, step }))).await?;
        if refresh.is_needed {
            Err(DeliveryError::Of { id: list.to_string(), cause: Box::new(cause) })
        } else {
            Ok(())
        }
    }

    async fn load_list(
        &self,
        list: TmchList,
        source: &Source,
        progress: &JobProgress,
    ) -> Result<(), DeliveryError> {
        let client = self.tmdb_client(JOB)?;
        let file = match source {
            Source::Public { url } => TmchListFile {
                list,
                content: client.download(url, None, LIST_BYTES_MAX).await?,
                signature: None,
            },
            Source::Account { tld } => {
                let Some((Destination { endpoint: Endpoint::Api(api), .. }, credentials)) =
                    self.destination(tld, Channel::Tmdb)?
                else {
                    return Ok(());
                };
                let login = Login { user: &api.user, password: credentials.password.expose() };
                let url = format!("{0}/{1}/{1}-latest", api.url, list.as_str());
                let signature =
                    client.download(&format!("{url}.sig"), Some(&login), SIGNATURE_BYTES_MAX).await?;
                let content = client.download(&format!("{url}.csv"), Some(&login), LIST_BYTES_MAX).await?;
                TmchListFile { list, content, signature: Some(signature) }
            }
        };

        progress.report();
        let view = self.cluster.store().view();
        let commands = tokio::task::spawn_blocking(move || file.verified_commands(&view))
            .await
            .map_err(JobError::from)??;
        for command in commands {
            self.submit_step(command).await?;
            progress.report();
        }
        Ok(())
    }
}
