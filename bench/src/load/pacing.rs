//! Decides when operations are due. In a closed loop, as soon as a connection is free. In an open loop, at a fixed
//! rate, even if no connection is free. Otherwise the generator would wait together with a stalled server and hide the
//! stall.

use super::latency_recorder::Window;
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};
use tokio::sync::Semaphore;

/// The shortest sleep between two checks of the clock. The kernel can't wake a thread much sooner.
const SLEEP_MIN: Duration = Duration::from_micros(50);

/// Tells all connections when operations are due.
#[derive(Clone)]
pub struct Pacer(Option<Arc<OpenLoop>>);

struct OpenLoop {
    /// One permit for each operation that is due and not started.
    due: Semaphore,
    taken: AtomicU64,
    start: Instant,
    rate: f64,
}

impl Pacer {
    /// As fast as connections become free.
    pub fn closed() -> Pacer {
        Pacer(None)
    }

    /// This many operations per second, from the window's start to its end.
    pub fn open(rate: f64, window: Window) -> Pacer {
        let open = Arc::new(OpenLoop {
            due: Semaphore::new(0),
            taken: AtomicU64::new(0),
            start: window.start,
            rate,
        });
        // uses a thread, because its sleeps are accurate to tens of microseconds; the runtime's are accurate to a
        // millisecond
        let clock = open.clone();
        thread::spawn(move || clock.run(window.end));
        Pacer(Some(open))
    }

    /// Waits until the next operation is due and returns that time; `None` after the end. `free` is when the connection
    /// became free.
    pub async fn next(&self, free: Instant, end: Instant) -> Option<Instant> {
        let Some(open) = &self.0 else { return (free < end).then_some(free) };
        open.due.acquire().await.ok()?.forget();
        let number = open.taken.fetch_add(1, Ordering::Relaxed);
        Some(open.start + Duration::from_secs_f64(number as f64 / open.rate))
    }

    /// Operations that were due before the end but found no connection. 0 for a closed loop.
    pub fn missed(&self, window: Window) -> u64 {
        self.0.as_ref().map_or(0, |open| {
            let due = (window.end - window.start).as_secs_f64() * open.rate;
            (due as u64).saturating_sub(open.taken.load(Ordering::Relaxed))
        })
    }
}

impl OpenLoop {
    fn run(&self, end: Instant) {
        let mut released = 0;
        loop {
            let now = Instant::now();
            if now >= end {
                return self.due.close();
            }
            let due = ((now.saturating_duration_since(self.start)).as_secs_f64() * self.rate) as usize + 1;
            if due > released {
                self.due.add_permits(due - released);
                released = due;
            }
            let next = self.start + Duration::from_secs_f64(released as f64 / self.rate);
            thread::sleep(next.min(end).saturating_duration_since(now).max(SLEEP_MIN));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn window(ms: u64) -> Window {
        let start = Instant::now();
        Window { start, measure: start, end: start + Duration::from_millis(ms) }
    }

    #[tokio::test]
    async fn operations_are_due_at_their_rate_however_late_they_are_taken() {
        let w = window(60_000);
        let pace = Pacer::open(1000.0, w);
        let mut due = Vec::new();
        // one connection that is slower than the rate
        while due.len() < 20 {
            due.push(pace.next(Instant::now(), w.end).await.unwrap());
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        assert!(due.windows(2).all(|pair| pair[1] - pair[0] == Duration::from_millis(1)), "{due:?}");
        assert_eq!((due[0], pace.missed(w)), (w.start, 60_000 - 20));
    }

    #[tokio::test]
    async fn a_closed_loop_is_due_at_once_until_the_end() {
        let w = window(1000);
        let pace = Pacer::closed();
        assert_eq!(pace.next(w.start, w.end).await, Some(w.start));
        assert_eq!(pace.next(w.end, w.end).await, None);
        assert_eq!(pace.missed(w), 0);
    }
}
