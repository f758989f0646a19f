//! `namingo-admin jobs …`

use crate::{
    answer::{Answer, Stop},
    target::Target,
};
use admin::wire::{JobsDiscard, JobsQuery, JobsResume};
use clap::Subcommand;
use cluster::hint;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show whether zone publishing is on hold after a restore.
    #[command(after_long_help = "Example:\n  namingo-admin jobs status")]
    Status,
    /// Resume publishing zones. Run this only on the live registry.
    #[command(after_long_help = "Example:\n  namingo-admin jobs resume")]
    Resume,
    /// Drop the waiting changes: zones stay as last published until you thaw them.
    #[command(after_long_help = "Example:\n  namingo-admin jobs discard")]
    Discard,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Status => {
                let status = client.call(&JobsQuery {}).await?;
                let text = match status.held_since {
                    Some(since) => format!(
                        "held since the restore ({since}): nothing goes out to the world. `namingo-admin jobs resume` \
                         releases it"
                    ),
                    None => "nothing is held".to_owned(),
                };
                Answer::new(&status, hint::complete(&text))
            }
            Command::Discard => {
                let done = client.call(&JobsDiscard {}).await?;
                let text = match done.frozen.as_slice() {
                    [] => "nothing waited; from now on everything goes out".to_owned(),
                    frozen => {
                        let thaw = |zone| format!("\n  namingo-admin zone thaw {}", hint::quote(zone));
                        let commands: String = frozen.iter().map(thaw).collect();
                        let zones = frozen.join(", ");
                        format!("frozen as published last: {zones}. To publish changes again:{commands}")
                    }
                };
                Answer::new(&done, hint::complete(&text))
            }
            Command::Resume => {
                let done = client.call(&JobsResume {}).await?;
                Answer::new(&done, format!("released (svTRID {})", done.svtrid))
            }
        }
    }
}
