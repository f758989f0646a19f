//! Waits for a connection until its deadline or until the node stops.
//!
//! An open connection moves its deadline after every answer. To make that cheap, only the stored deadline changes. The
//! timer stays as it is and checks the deadline when it fires. For the same reason a connection registers for the
//! shutdown only once. Otherwise each query would take several locks that all connections share.

use std::{
    future::{Future, poll_fn},
    pin::{Pin, pin},
    task::{Context, Poll, Waker},
    time::Duration,
};

use tokio::time::{Instant, Sleep, sleep};

use crate::shutdown::Shutdown;

/// Why the wait ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interrupted {
    /// The node is stopping.
    Shutdown,
    /// The deadline has passed.
    TimedOut,
}

/// The deadline of one connection, and its registration for the shutdown.
pub struct ConnectionDeadline {
    shutdown: Shutdown,
    /// The shutdown was requested before this connection began.
    was_stopping: bool,
    shutdown_signal: Pin<Box<dyn Future<Output = ()> + Send>>,
    /// The task that the shutdown will wake.
    shutdown_waker: Option<Waker>,
    timer: Pin<Box<Sleep>>,
    deadline: Instant,
}

impl ConnectionDeadline {
    /// Sets the deadline to `time` from now.
    pub fn new(shutdown: Shutdown, time: Duration) -> ConnectionDeadline {
        let timer = Box::pin(sleep(time));
        let mut signal = shutdown.clone();
        let shutdown_signal = Box::pin(async move { signal.requested().await });
        let was_stopping = shutdown.is_requested();
        let deadline = timer.deadline();
        ConnectionDeadline { shutdown, was_stopping, shutdown_signal, shutdown_waker: None, timer, deadline }
    }

    /// Moves the deadline to `time` from now.
    pub fn reset(&mut self, time: Duration) {
        self.reset_to(Instant::now() + time);
    }

    /// Moves the deadline without reading the clock.
    pub fn reset_to(&mut self, deadline: Instant) {
        self.deadline = deadline;
        if self.deadline < self.timer.deadline() {
            self.timer.as_mut().reset(self.deadline);
        }
    }

    /// Waits for `work` until the deadline.
    ///
    /// # Errors
    /// [`Interrupted::TimedOut`].
    pub async fn with_timeout<F: Future>(&mut self, work: F) -> Result<F::Output, Interrupted> {
        let mut work = pin!(work);
        poll_fn(|cx| match work.as_mut().poll(cx) {
            Poll::Ready(done) => Poll::Ready(Ok(done)),
            Poll::Pending => self.poll_deadline(cx).map(Err),
        })
        .await
    }

    /// Waits for `work` until the deadline or a shutdown. If the shutdown was already requested, `work` does not start.
    ///
    /// # Errors
    /// [`Interrupted`], with the reason.
    pub async fn with_timeout_or_shutdown<F: Future>(&mut self, work: F) -> Result<F::Output, Interrupted> {
        if self.is_stopping() {
            return Err(Interrupted::Shutdown);
        }
        let mut work = pin!(work);
        poll_fn(|cx| match work.as_mut().poll(cx) {
            Poll::Ready(done) => Poll::Ready(Ok(done)),
            Poll::Pending => self.poll_interruption(cx).map(Err),
        })
        .await
    }

    fn is_stopping(&self) -> bool {
        self.was_stopping || self.shutdown.has_changed()
    }

    fn poll_interruption(&mut self, cx: &mut Context<'_>) -> Poll<Interrupted> {
        match self.poll_shutdown(cx) {
            Poll::Ready(()) => Poll::Ready(Interrupted::Shutdown),
            Poll::Pending => self.poll_deadline(cx),
        }
    }

    fn poll_shutdown(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if self.is_stopping() {
            return Poll::Ready(());
        }

        // The signal wakes this task already. Polling it again would take a lock that connections share.
        if self.shutdown_waker.as_ref().is_some_and(|waker| waker.will_wake(cx.waker())) {
            return Poll::Pending;
        }
        self.shutdown_waker = Some(cx.waker().clone());
        self.shutdown_signal.as_mut().poll(cx)
    }

    fn poll_deadline(&mut self, cx: &mut Context<'_>) -> Poll<Interrupted> {
        loop {
            std::task::ready!(self.timer.as_mut().poll(cx));
            if self.deadline <= self.timer.deadline() {
                return Poll::Ready(Interrupted::TimedOut);
            }

            // The deadline has moved since the timer was set.
            self.timer.as_mut().reset(self.deadline);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shutdown::shutdown;
    use std::future::{pending, ready};
    use tokio::time::{advance, timeout};

    const TIME: Duration = Duration::from_secs(10);

    #[tokio::test(start_paused = true)]
    async fn the_deadline_moves_both_ways() {
        let (_trigger, shutdown) = shutdown();
        let started = Instant::now();
        let mut deadline = ConnectionDeadline::new(shutdown, TIME);
        for _ in 0..5 {
            advance(TIME - Duration::from_secs(1)).await;
            assert_eq!(deadline.with_timeout_or_shutdown(ready(7)).await, Ok(7));
            deadline.reset(TIME);
        }
        assert_eq!(deadline.with_timeout_or_shutdown(pending::<()>()).await, Err(Interrupted::TimedOut));
        assert_eq!(started.elapsed().as_secs(), 5 * 9 + 10);
        deadline.reset(TIME);
        deadline.reset(Duration::from_secs(2));
        assert_eq!(deadline.with_timeout(pending::<()>()).await, Err(Interrupted::TimedOut));
        assert_eq!(started.elapsed().as_secs(), 5 * 9 + 12);
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_interrupts_during_and_before_the_wait() {
        let (trigger, shutdown) = shutdown();
        let mut deadline = ConnectionDeadline::new(shutdown.clone(), TIME);
        let deadline = tokio::spawn(async move {
            // Poll twice before the shutdown, to check that the first registration still works.
            for _ in 0..2 {
                drop(
                    timeout(Duration::from_secs(1), deadline.with_timeout_or_shutdown(pending::<()>())).await,
                );
            }
            let over = deadline.with_timeout_or_shutdown(pending::<()>()).await;
            (over, deadline.with_timeout(ready(7)).await, deadline.with_timeout_or_shutdown(ready(7)).await)
        });
        tokio::time::sleep(Duration::from_secs(3)).await;
        trigger.request();
        let ended = deadline.await.unwrap();
        assert_eq!(ended, (Err(Interrupted::Shutdown), Ok(7), Err(Interrupted::Shutdown)));
        assert_eq!(
            ConnectionDeadline::new(shutdown, TIME).with_timeout_or_shutdown(ready(7)).await,
            Err(Interrupted::Shutdown)
        );
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_wakes_another_task() {
        let (trigger, shutdown) = shutdown();
        let mut deadline = ConnectionDeadline::new(shutdown, TIME);
        drop(timeout(Duration::from_secs(1), deadline.with_timeout_or_shutdown(pending::<()>())).await);
        let elsewhere = tokio::spawn(async move { deadline.with_timeout_or_shutdown(pending::<()>()).await });
        tokio::time::sleep(Duration::from_secs(1)).await;
        trigger.request();
        assert_eq!(elsewhere.await.unwrap(), Err(Interrupted::Shutdown));
    }
}
