//! Slows down sources that open too many invalid links. Holders with a valid link are not affected.

use std::{
    collections::HashMap,
    net::IpAddr,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::time::Instant;

/// So many wrong links from one source cost nothing in one window.
const FREE: u32 = 10;
/// How many sources are remembered at most.
const REMEMBERED: usize = 10_000;

/// Counts wrong links, or other costly requests, by IPv4 address and IPv6 /64.
#[derive(Debug, Default)]
pub struct Guesses<const WINDOW_S: u64 = 60> {
    sources: Mutex<HashMap<IpAddr, (u32, Instant)>>,
}

impl<const WINDOW_S: u64> Guesses<WINDOW_S> {
    const WINDOW: Duration = Duration::from_secs(WINDOW_S);

    fn lock(&self) -> MutexGuard<'_, HashMap<IpAddr, (u32, Instant)>> {
        self.sources.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether this source has to wait before another link of it is looked at.
    pub fn must_wait(&self, peer: IpAddr) -> bool {
        let sources = self.lock();
        sources
            .get(&net::block_of(peer))
            .is_some_and(|(wrong, begun)| *wrong >= FREE && begun.elapsed() < Self::WINDOW)
    }

    /// The seconds until the limit of this source ends; at least 1.
    pub fn wait_s(&self, peer: IpAddr) -> u64 {
        let elapsed_s =
            self.lock().get(&net::block_of(peer)).map_or(WINDOW_S, |(_, begun)| begun.elapsed().as_secs());
        WINDOW_S.saturating_sub(elapsed_s).max(1)
    }

    pub fn wrong(&self, peer: IpAddr) {
        self.admit(peer);
    }

    /// Counts a request, and says whether it is within the limit. That is one step, so parallel requests can't pass.
    pub fn admit(&self, peer: IpAddr) -> bool {
        let mut sources = self.lock();
        if sources.len() >= REMEMBERED {
            sources.retain(|_, (_, begun)| begun.elapsed() < Self::WINDOW);
        }
        let source = net::block_of(peer);
        if sources.len() < REMEMBERED || sources.contains_key(&source) {
            let (wrong, begun) = sources.entry(source).or_insert((0, Instant::now()));
            if begun.elapsed() >= Self::WINDOW {
                (*wrong, *begun) = (0, Instant::now());
            }
            *wrong = wrong.saturating_add(1);
            return *wrong <= FREE;
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::advance;

    #[tokio::test(start_paused = true)]
    async fn ten_wrong_links_cost_a_minute_and_nobody_else_waits() {
        let guesses: Guesses = Guesses::default();
        let [eve, neighbour, bob] =
            ["2001:db8::1", "2001:db8::2", "2001:db8:0:1::1"].map(|ip| ip.parse().unwrap());
        for _ in 0..10 {
            assert!(!guesses.must_wait(eve));
            guesses.wrong(eve);
        }
        assert!(guesses.must_wait(eve) && guesses.must_wait(neighbour) && !guesses.must_wait(bob));
        advance(Duration::from_secs(60)).await;
        assert!(!guesses.must_wait(eve));
        guesses.wrong(eve);
        assert!(!guesses.must_wait(eve));
    }
}
