//! `namingo-admin alarm …`

use crate::{
    output::{
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::audit::{AlarmView, CloseAlarm, ListAlarms};

const HEADING: [&str; 4] = ["REGISTRAR", "SINCE", "STATE", "CHANGES"];

#[derive(Debug, Subcommand)]
pub enum AlarmCommand {
    /// List the open alarms, and those that were closed in the last three days.
    #[command(after_long_help = "Example:\n  namingo-admin alarm list")]
    List(ListArgs<ListAlarms>),
    /// Show a registrar's alarm.
    #[command(after_long_help = "Example:\n  namingo-admin alarm show alpha")]
    Show {
        /// The registrar, by clID
        registrar: String,
    },
    /// Close an alarm. A later burst raises a new one.
    #[command(
        after_long_help = "Example:\n  namingo-admin alarm close alpha --reason \"a planned move to new servers\""
    )]
    Close(CloseAlarm),
}

impl AlarmCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            AlarmCommand::List(args) => {
                let all = client.call(&args.request).await?;
                args.options.show(all, HEADING, row)
            }
            AlarmCommand::Show { registrar } => {
                ListOptions::only(registrar).show(client.call(&ListAlarms {}).await?, HEADING, row)
            }
            AlarmCommand::Close(request) => {
                let what = format!("the alarm of {} is closed", request.registrar);
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
        }
    }
}

fn row(alarm: &AlarmView) -> [String; 4] {
    let state = match (alarm.closed, alarm.undos.first()) {
        (Some(_), _) => "closed".to_owned(),
        (None, Some(number)) => format!("open, after undo {number}"),
        (None, None) => "open".to_owned(),
    };
    let changes = Vec::from_iter(alarm.changes.iter().map(|(kind, count)| format!("{kind} {count}")));
    [alarm.registrar.clone(), alarm.since.to_string(), state, changes.join(", ")]
}
