//! The frame around background jobs, so that none can hang or fail unseen.
//!
//! Each run has a deadline. An error, a panic and a missed deadline are failures: they are logged, and the next run comes
//! after a growing pause. The [`Frame`] knows the [`Status`] of all jobs, and exports it as metrics.
//!
//! ```text
//! let spec = Spec { every: Duration::from_secs(5), ..Spec::DEFAULT };
//! let mut job = frame.register("upload", spec).only_while(move || cluster.is_leader());
//! let mut cursor = None;
//! loop {
//!     if job.wait().await.was_interrupted {
//!         cursor = None;
//!     }
//!     job.run(upload(&mut cursor)).await;
//! }
//! ```

mod frame;
mod metrics;
mod run;
mod status;

pub use frame::{Frame, Speedup};
pub use run::{Job, Progress, Spec, Start};
pub use status::{LastError, Status};
