//! `namingo-admin clock …`

use crate::{
    answer::{Answer, Stop},
    target::Target,
};
use admin::wire::{ClockAccept, ClockAdvance, ClockShow, ClockView, Span};
use clap::Subcommand;
use cluster::hint;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// The registry's time, and whether its clock runs.
    #[command(after_long_help = "Example:\n  namingo-admin clock show")]
    Show,
    /// Move the clock of a test registry forward, and do everything that becomes due.
    ///
    /// Only for a registry that `namingo-node dev --clock` started: its clock stands still in between. All nodes move
    /// together. You can't move it back. A command that is under way meanwhile may expire.
    #[command(
        after_long_help = "Examples:\n  namingo-admin clock advance 45d\n  namingo-admin clock advance 1h30m\n  \
        namingo-admin clock advance 1y"
    )]
    Advance {
        /// How far: y, mo, w, d, h, m and s, for example 1y45d
        #[arg(value_name = "TIME")]
        by: Span,
    },
    /// Accept the clock after it jumped, or after the cluster was down for very long.
    ///
    /// A node whose clock jumped by more than 10 seconds does not lead. A cluster that was down for more than 30 days
    /// accepts no commands. Check the clock, then run this on the affected node. That node informs the leader.
    #[command(
        after_long_help = "Examples:\n  namingo-admin clock accept\n  namingo-admin --node 2 clock accept"
    )]
    Accept,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Show => {
                let reply = client.call(&ClockShow {}).await?;
                Answer::new(&reply, text(&reply))
            }
            Command::Advance { by } => {
                let moved = client.call(&ClockAdvance { by }).await?;
                Answer::new(&moved, text(&moved))
            }
            Command::Accept => {
                let accepted = client.call(&ClockAccept {}).await?;
                Answer::new(&accepted, format!("accepted; the clock now: {}", accepted.clock))
            }
        }
    }
}

fn text(clock: &ClockView) -> String {
    let how = match clock.stands_still {
        true => hint::complete("stands still; `namingo-admin clock advance 1d` moves it by a day"),
        false => "runs".to_owned(),
    };
    format!("{} (the clock {how})", clock.now)
}
