//! Logs who leads and which members do not answer. It writes a line only when something changes.

use super::Jobs;
use crate::clock;
use job::Spec;
use panel::Election;
use raft::Status;
use std::{
    collections::BTreeSet,
    convert::Infallible,
    time::{Duration, Instant},
};
use tokio::sync::watch;

/// An election takes longer than the pause.
const SPEC: Spec = Spec { every: Duration::from_millis(100), ..Spec::DEFAULT };
/// After a start, members have this long to answer before they are reported as silent.
const SETTLED: Duration = Duration::from_secs(5);
/// How many elections are remembered.
const ELECTIONS_MAX: usize = 10;

/// The last elections that this node saw, newest first.
pub type Elections = watch::Sender<Vec<Election>>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Known {
    leader: Option<u64>,
    term: u64,
    silent: BTreeSet<u64>,
}

/// A change to log.
#[derive(Debug, PartialEq, Eq)]
enum News {
    Leads { leader: u64, term: u64 },
    NobodyLeads { before: u64, term: u64 },
    Silent(u64),
    Answers(u64),
}

impl Jobs {
    /// Runs until the task is dropped. Also tells the metrics whether this node leads.
    pub async fn report_peers(self) {
        let mut job = self.frame.register("peers", SPEC);
        let (mut known, started) = (Known::default(), Instant::now());
        loop {
            let work = async {
                let status = self.cluster.status();
                let (own, now) = (status.id, Known::of(status, started.elapsed() >= SETTLED));
                self.metrics.leads(now.leader == Some(own));
                for news in now.since(&known) {
                    news.tell(own);
                    if let News::Leads { leader, term } = news {
                        self.elections
                            .send_modify(|all| remember(all, Election { at: clock::now(), leader, term }));
                    }
                }
                known = now;
                Ok::<(), Infallible>(())
            };
            job.run(work).await;
            job.wait().await;
        }
    }
}

fn remember(all: &mut Vec<Election>, election: Election) {
    // a leader that was out of reach for a while was not elected again
    if all.first().is_none_or(|last| (last.leader, last.term) != (election.leader, election.term)) {
        all.insert(0, election);
        all.truncate(ELECTIONS_MAX);
    }
}

impl Known {
    fn of(status: Status, settled: bool) -> Known {
        let silent = if settled { status.silent } else { BTreeSet::new() };
        Known { leader: status.leader, term: status.term, silent }
    }

    fn since(&self, before: &Known) -> Vec<News> {
        let mut news: Vec<News> = self.silent.difference(&before.silent).copied().map(News::Silent).collect();
        news.extend(before.silent.difference(&self.silent).copied().map(News::Answers));
        let term = self.term;
        match (before.leader, self.leader) {
            (_, Some(leader)) if (before.leader, before.term) != (self.leader, term) => {
                news.push(News::Leads { leader, term });
            }
            (Some(before), None) => news.push(News::NobodyLeads { before, term }),
            _ => {}
        }
        news
    }
}

impl News {
    fn tell(&self, own: u64) {
        match self {
            News::Leads { leader, term } if *leader == own => {
                tracing::info!(leader, term, "this node leads: a majority of the voters elected it");
            }
            News::Leads { leader, term } => {
                tracing::info!(leader, term, "node {leader} leads: this node hears from it as the leader");
            }
            News::NobodyLeads { before, term } => {
                tracing::warn!(before, term, "nobody leads: the voters elect a leader");
            }
            News::Silent(node) => tracing::warn!(node, "node {node} is silent: it has not answered for 2 s"),
            News::Answers(node) => tracing::info!(node, "node {node} answers again"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(leader: Option<u64>, term: u64, silent: &[u64]) -> Known {
        Known { leader, term, silent: silent.iter().copied().collect() }
    }

    #[test]
    fn each_change_is_told_once() {
        let story = [
            (known(None, 0, &[]), vec![]),
            (known(Some(1), 3, &[]), vec![News::Leads { leader: 1, term: 3 }]),
            (known(Some(1), 3, &[]), vec![]),
            (known(Some(1), 3, &[1]), vec![News::Silent(1)]),
            (known(None, 4, &[1]), vec![News::NobodyLeads { before: 1, term: 4 }]),
            (known(None, 5, &[1]), vec![]),
            (known(Some(2), 5, &[1]), vec![News::Leads { leader: 2, term: 5 }]),
            (known(Some(2), 5, &[]), vec![News::Answers(1)]),
            // Elected again between two checks.
            (known(Some(2), 6, &[]), vec![News::Leads { leader: 2, term: 6 }]),
        ];
        let mut before = Known::default();
        for (now, news) in story {
            assert_eq!(now.since(&before), news, "{before:?} -> {now:?}");
            before = now;
        }
    }
}
