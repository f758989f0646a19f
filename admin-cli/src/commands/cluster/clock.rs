//! `namingo-admin clock …`

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use clap::Subcommand;
use config::command_hint;
use operations::cluster::{AcceptClock, AdvanceClock, ClockView, ShowClock};

#[derive(Debug, Subcommand)]
pub enum ClockCommand {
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
    Advance(AdvanceClock),
    /// Accept the clock after it jumped, or after the cluster was down for very long.
    ///
    /// A node whose clock jumped by more than 10 seconds does not lead until the jump is accepted. That is automatic if
    /// a majority with a steady clock among it agrees, or for up to 5 minutes forward in an hour if all voters agree. A
    /// cluster that was down for more than 30 days accepts no commands, and a single voter none after 4 days. Check the
    /// clock, then run this on the affected node. That node informs the leader.
    #[command(
        after_long_help = "Examples:\n  namingo-admin clock accept\n  namingo-admin --node 2 clock accept"
    )]
    Accept,
}

impl ClockCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ClockCommand::Show => {
                let reply = client.call(&ShowClock {}).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            ClockCommand::Advance(request) => {
                let moved = client.call(&request).await?;
                CommandOutput::new(&moved, render(&moved))
            }
            ClockCommand::Accept => {
                let accepted = client.call(&AcceptClock {}).await?;
                CommandOutput::new(&accepted, format!("accepted; the clock now: {}", accepted.clock))
            }
        }
    }
}

fn render(clock: &ClockView) -> String {
    let how = match clock.stands_still {
        true => command_hint::complete("stands still; `namingo-admin clock advance 1d` moves it by a day"),
        false => "runs".to_owned(),
    };
    format!("{} (the clock {how})", clock.now)
}
