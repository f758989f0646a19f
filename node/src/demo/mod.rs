//! The demonstration data of `dev`, made by ordinary commands.
//!
//! `minimal_data` is what every `dev` registry has. A new one without `--minimal` first gets `year_of_history`, with
//! its own `setup`, and then `pending_work` for staff. `example.test` is registered last, so all nodes know
//! by it that the data is complete.

mod bank_statements;
mod cases;
mod commands;
mod expected_findings;
mod fake_names;
mod incident;
mod locked_domain;
mod minimal_data;
mod pending_work;
mod query_counts;
mod refused_logins;
mod restricted_tlds;
mod sandbox;
mod sealed_document;
mod setup;
mod year_of_history;

pub use expected_findings::expected_findings;
pub use minimal_data::{REGISTRARS, USERS, domain_name, tld_names};
pub use setup::{MAIN_REGISTRAR, MAIN_USER, ZONE_TRANSFER_KEY};

use crate::{
    jobs::{JobError, Jobs},
    registry_clock,
};
use command_log::CommandLog;
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Backend, Command, DomainName, Freshness, ObjectKind, Outcome, Refusal, Reply, Unavailable,
    audit::history,
    auth::Tenant,
    crypto::{keys, seal::Keys},
    public,
    repository::{self, Repository},
};
use std::{
    fs,
    ops::Bound,
    path::{Path, PathBuf},
    time::Duration,
};
use storage::{Read, StorageError, View};

/// This file is in the data directory from its creation until the history is complete.
pub const INCOMPLETE_MARKER: &str = "history-incomplete";

/// The TLDs that a registry with a history has too.
pub const HISTORY_TLDS: [&str; 4] = ["demo", "town", "stadt", "gov.stadt"];

const POLL_INTERVAL: Duration = Duration::from_millis(50);
const SPEC: JobSpec = JobSpec {
    every: POLL_INTERVAL,
    retry: POLL_INTERVAL,
    retry_max: Duration::from_secs(1),
    ..JobSpec::DEFAULT
};

/// Creates the data. Works only on the leader, and ends when the data is complete.
pub async fn seed(jobs: Jobs, command_log: Option<CommandLog>, data_dir: PathBuf, has_incident: bool) {
    let cluster = jobs.cluster.clone();
    // A command that is under way when the clock skips a day expires, so the bootstrap must be over.
    let can_seed = move || {
        let view = cluster.store().view();
        let has_key = !registry_clock::is_in_past() || matches!(keys::current(&view), Ok(Some(_)));
        cluster.is_leader() && has_key && repository::load(&view).is_ok()
    };
    let mut job = jobs.job_registry.register("demo-data", SPEC).only_while(can_seed);
    let progress = job.progress();
    loop {
        tokio::select! {
            biased;
            () = wait_until_seeded(&jobs) => return registry_clock::return_to_present(),
            _ = job.wait() => {}
        }
        job.run(Box::pin(fill(&jobs, command_log.as_ref(), &data_dir, has_incident, &progress))).await;
    }
}

/// Waits until this node can read the data.
pub async fn wait_until_seeded(jobs: &Jobs) {
    let has_domain = |view: View| {
        let Ok(repository) = repository::load(&view) else { return false };
        let name = domain_name(&repository.name);
        let Ok(parsed) = DomainName::parse(&name) else { return false };
        let first = public::domain_names(&view, Bound::Included(parsed.clone())).next();
        if matches!(first, Some(Ok(found)) if found == parsed) {
            return true;
        }
        // A purged domain has only its history, and one from before histories were kept has none.
        !view.is_public()
            && history::history(&view, Tenant::Registry, ObjectKind::Domain, &name, None, 1).is_ok()
    };
    while !jobs.cluster.view(Freshness::Local).await.is_ok_and(has_domain) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// After an interruption, the history stays as far as it came, and the minimal data is completed.
async fn fill(
    jobs: &Jobs,
    command_log: Option<&CommandLog>,
    data_dir: &Path,
    has_incident: bool,
    progress: &JobProgress,
) -> Result<(), JobError> {
    let view = jobs.cluster.view(Freshness::Linearizable).await?;
    let repository = repository::load(&view).map_err(|_| JobError::NoRepository)?;
    let has_history = registry_clock::is_in_past() && registry::tld::all(&view)?.is_empty();
    drop(view);

    let seeder = Seeder { jobs, repository };
    let result =
        if has_history { year_of_history::play(&seeder, command_log, progress).await } else { Ok(()) };
    registry_clock::return_to_present();
    result?;

    minimal_data::create_base(&seeder).await?;
    if has_history {
        pending_work::fill(&seeder).await?;
        restricted_tlds::fill(&seeder).await?;
        cases::fill(&seeder).await?;
        locked_domain::fill(&seeder).await?;
        if has_incident {
            incident::stage(&seeder).await?;
        }
        jobs.count_journal(Some(progress)).await?;
        let marker = data_dir.join(INCOMPLETE_MARKER);
        fs::remove_file(&marker).and_then(|()| durable::sync_name(&marker)).map_err(StorageError::Io)?;
    }

    minimal_data::create_domain(&seeder).await
}

/// What the parts of the demonstration need to build and submit their commands.
struct Seeder<'j> {
    jobs: &'j Jobs,
    repository: Repository,
}

impl Seeder<'_> {
    fn keys(&self) -> &Keys {
        self.jobs.key_ring.keys()
    }

    fn view(&self) -> View {
        self.jobs.cluster.store().view()
    }

    /// Submits a command that must succeed.
    async fn execute(&self, command: Command, actor: Actor) -> Result<Reply, JobError> {
        let subject = format!("{} {}", command.name(), command.object());
        match self.jobs.submit(command, actor).await? {
            Outcome::Done(reply) => Ok(reply),
            Outcome::Refused(refusal) => Err(JobError::Refused(Box::new(refusal)).context(subject)),
            other => Err(JobError::from(other).context(subject)),
        }
    }

    async fn execute_all(&self, commands: Vec<Command>) -> Result<(), JobError> {
        for command in commands {
            self.execute(command, Actor::System).await?;
        }
        Ok(())
    }

    /// Submits a command that an interrupted run may have executed already.
    async fn submit_idempotent(&self, command: Command) -> Result<(), JobError> {
        let object = command.object();
        let error = match self.jobs.submit(command, Actor::System).await {
            Ok(Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. } | Refusal::UserInvalid { .. })) => {
                return Ok(());
            }
            Ok(Outcome::Refused(refusal)) => JobError::Refused(Box::new(refusal)),
            Ok(other) => other.into(),
            Err(Unavailable::Unknown { svtrid }) => JobError::UnknownOutcome(svtrid),
            Err(other) => other.into(),
        };
        Err(error.context(object))
    }
}
