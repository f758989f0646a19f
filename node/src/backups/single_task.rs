//! Work that outlives a caller who stops waiting. Only one such task exists, however often callers try again.

use std::sync::Arc;
use tokio::{
    sync::Mutex,
    time::{Instant, timeout_at},
};

#[derive(Default)]
pub(super) struct SingleTask(Arc<Mutex<()>>);

impl SingleTask {
    /// `None` if the earlier task or this one outlasts the deadline. In the first case, `work` never begins.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        deadline: Instant,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        let turn = timeout_at(deadline, self.0.clone().lock_owned()).await.ok()?;
        let task = tokio::spawn(async move {
            let _turn = turn;
            work.await
        });
        timeout_at(deadline, task).await.ok()?.ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::{runtime::Handle, time::sleep};

    #[tokio::test(start_paused = true)]
    async fn work_that_stalls_leaves_one_task() {
        let single = SingleTask::default();
        let soon = || Instant::now() + Duration::from_secs(8);
        let hour = Duration::from_secs(3600);
        for _ in 0..100 {
            assert_eq!(single.run(soon(), sleep(hour)).await, None);
        }
        assert_eq!(Handle::current().metrics().num_alive_tasks(), 1);

        sleep(hour).await;
        assert_eq!(single.run(soon(), async { 7 }).await, Some(7));
    }
}
