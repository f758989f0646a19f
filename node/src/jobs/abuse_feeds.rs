//! Reads the abuse feeds of `cluster.toml`, and opens cases for the domains that they list. Each feed is a job of its
//! own, so a broken or silent one raises only its alert. Nothing of a feed is used unless it was read to its end.

use super::{JobError, Jobs};
use config::{ClusterFile, FeedConfig};
use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Response, StatusCode};
use job::{JobProgress, JobSpec};
use operations::cases::{FeedContentError, FeedMatches, FeedScanner};
use registry::{
    Actor, Command, Outcome,
    cases::{self, CaseQueue, Category, Evidence, FEED_BATCH_MAX, FeedReport},
    crypto::document::Document,
    repository,
};
use std::{path::PathBuf, time::Duration};
use storage::StorageError;
use tokio::task::JoinSet;

/// The limits of one download. The job's deadline ends one that stalls.
const BYTES_MAX: usize = 1 << 30;
const DOWNLOAD_TIMEOUT: Duration = Duration::from_mins(30);
const RETRY: Duration = Duration::from_mins(1);
/// With more cases than this waiting for staff, feeds open no more.
const WAITING_MAX: usize = 10_000;

#[derive(Debug, thiserror::Error)]
enum FeedError {
    #[error("the feed can't be read: {0}")]
    Http(String),
    #[error("the feed answered with the HTTP status {0}; redirects are not followed")]
    Status(u16),
    #[error("the feed is larger than 1 GiB")]
    TooLarge,
    #[error("{}: it must be readable, and have one line such as `Auth-Key: secret`", .0.display())]
    HeaderFile(PathBuf),
    #[error("more than {WAITING_MAX} cases wait for staff; feeds are read again when there are fewer")]
    QueueFull,
    #[error(transparent)]
    Content(#[from] FeedContentError),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Job(#[from] JobError),
}

impl From<HttpError> for FeedError {
    fn from(error: HttpError) -> FeedError {
        match error {
            HttpError::TooLarge(_) => FeedError::TooLarge,
            // the URL may have a key in it
            other => FeedError::Http(other.without_url().with_causes()),
        }
    }
}

impl Jobs {
    pub(super) fn start_feeds(&self, tasks: &mut JoinSet<()>, file: &ClusterFile) {
        for (name, config) in &file.feeds {
            let header_file = config.header_file.as_ref().map(|path| file.resolve(path));
            tasks.spawn(self.clone().follow_feed(name.clone(), FeedConfig { header_file, ..config.clone() }));
        }
    }

    /// Runs until the task is dropped.
    async fn follow_feed(self, name: String, config: FeedConfig) {
        let every = Duration::from_mins(config.every_minutes.into());
        let job_name = format!("feed-{name}");
        let spec = JobSpec {
            every: self.job_registry.scale(&job_name, every),
            retry: RETRY,
            retry_max: every,
            grace: every.max(RETRY * 10),
            ..JobSpec::DEFAULT
        };
        let mut job = self.outgoing_job(&job_name, spec);
        let progress = job.progress();
        // a leader that changes more often than the feed is read would otherwise never read it
        while !crate::consensus::may_act_externally(&self.cluster) {
            tokio::time::sleep(super::POLL_INTERVAL).await;
        }
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            if job.run(self.read_feed(&name, &config, &progress)).await == Some(true) {
                job.next_in(RETRY);
            }
        }
    }

    /// Returns whether the feed has more new domains.
    async fn read_feed(
        &self,
        name: &str,
        config: &FeedConfig,
        progress: &JobProgress,
    ) -> Result<bool, FeedError> {
        if cases::queued(&self.cluster.store().view(), CaseQueue::Staff).nth(WAITING_MAX).is_some() {
            return Err(FeedError::QueueFull);
        }

        let mut response = request(config).await?;
        if response.status() != StatusCode::OK {
            return Err(FeedError::Status(response.status().as_u16()));
        }

        let mut scanner = FeedScanner::new(name);
        while let Some(chunk) = response.chunk().await? {
            // Each chunk gets its own view, so that a slow download doesn't pin an old state.
            let view = self.cluster.store().view();
            let scan = tokio::task::spawn_blocking(move || scanner.push(&view, &chunk).map(|()| scanner));
            scanner = scan.await.map_err(JobError::from)??;
            progress.report();
        }

        let matches = scanner.finish(&self.cluster.store().view())??;
        tracing::info!(
            feed = name,
            lines = matches.lines,
            new = matches.domains.len(),
            "an abuse feed was read"
        );
        if matches.unreadable > 0 {
            tracing::warn!(
                feed = name,
                lines = matches.unreadable,
                "skipped lines of an abuse feed that have no name"
            );
        }

        let category = Category::parse_any_case(&config.category).unwrap_or(Category::Other);
        self.report_matches(name, category, &matches, progress).await?;
        Ok(matches.has_more)
    }

    async fn report_matches(
        &self,
        feed: &str,
        category: Category,
        matches: &FeedMatches,
        progress: &JobProgress,
    ) -> Result<(), JobError> {
        let domains: Vec<_> = matches.domains.iter().collect();
        for batch in domains.chunks(FEED_BATCH_MAX) {
            let repository = repository::load(&self.cluster.store().view())?.name;
            let mut listed = Vec::new();
            for (name, urls) in batch {
                let evidence = Evidence { text: format!("{feed}: {category}"), urls: (*urls).clone() };
                let id = random::u64();
                let nonce = random::bytes();
                listed.push((
                    (*name).clone(),
                    Document::seal(self.key_ring.keys().for_repository(&repository), id, nonce, &evidence)?,
                ));
            }

            let report = FeedReport { feed: feed.to_owned(), category, listed };
            match self.submit(Command::FeedReport(Box::new(report)), Actor::System).await? {
                Outcome::Done(_) => progress.report(),
                other => return Err(other.into()),
            }
        }
        Ok(())
    }
}

async fn request(config: &FeedConfig) -> Result<Response, FeedError> {
    let tls = crate::trusted_authorities::client_config(None).await;
    let client = Client::new(ClientOptions {
        deadline: DOWNLOAD_TIMEOUT,
        addresses: Addresses::Any,
        tls: Some(tls.map_err(|error| FeedError::Http(error.to_string()))?),
        user_agent: Some("namingo"),
    })?;

    let mut request = client.request(Method::GET, &config.url);
    if let Some(file) = &config.header_file {
        let line =
            mail::smtp::reread_password(file).await.map_err(|_| FeedError::HeaderFile(file.clone()))?;
        let (name, value) = line.split_once(':').ok_or_else(|| FeedError::HeaderFile(file.clone()))?;
        request = request.header(name.trim(), value.trim());
    }
    Ok(request.send(BYTES_MAX).await?)
}
