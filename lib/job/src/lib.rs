//! Supervises background jobs, so that none can hang or fail unseen.
//!
//! Each run has a deadline. An error, a panic and a missed deadline are failures: they are logged, and the next run comes
//! after a growing pause. The [`JobRegistry`] knows the [`JobStatus`] of all jobs, and exports it as metrics.
//!
//! ```text
//! let spec = JobSpec { every: Duration::from_secs(5), ..JobSpec::DEFAULT };
//! let mut job = jobs.register("upload", spec).only_while(move || cluster.is_leader());
//! let mut cursor = None;
//! loop {
//!     if job.wait().await.was_interrupted {
//!         cursor = None;
//!     }
//!     job.run(upload(&mut cursor)).await;
//! }
//! ```

mod job_registry;
mod job_runner;
mod metrics;
mod status;

pub use job_registry::{JobRegistry, ParseSpeedupError, Speedup};
pub use job_runner::{Job, JobProgress, JobSpec, RunStart};
pub use status::{JobStatus, LastError};
