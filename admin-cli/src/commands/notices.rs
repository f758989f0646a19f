//! `namingo-admin maintenance …` and `namingo-admin notice …`

use crate::{
    output::{
        columns::KeyValues,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::notices::{
    Announced, CancelMaintenance, ListMaintenance, ListNotices, MaintenanceView, RegistrarNoticeView,
    ScheduleMaintenance, SendNotice, UpdateMaintenance,
};

#[derive(Debug, Subcommand)]
pub enum MaintenanceCommand {
    /// Announce a maintenance. No service stops because of it.
    ///
    /// Registrars get a poll message now, a day before the start, and at the end. The control panel shows a banner.
    #[command(after_long_help = "Example:\n  \
        namingo-admin maintenance schedule --start 2027-03-06T06:00:00Z --end 2027-03-06T07:00:00Z \\\n      \
        --system EPP --system RDAP=partial --description \"We are moving to a new network.\"")]
    Schedule(Box<ScheduleMaintenance>),
    /// Change a maintenance, or end it early. Registrars get a poll message.
    #[command(
        after_long_help = "Example:\n  namingo-admin maintenance update 4711 --end 2027-03-06T08:00:00Z"
    )]
    Update(Box<UpdateMaintenance>),
    /// Cancel a maintenance. Registrars get a poll message.
    #[command(after_long_help = "Example:\n  namingo-admin maintenance cancel 4711")]
    Cancel(CancelMaintenance),
    /// List coming maintenance, and that of the last 30 days.
    #[command(after_long_help = "Example:\n  namingo-admin maintenance list")]
    List(ListOptions),
    /// Show a maintenance.
    #[command(after_long_help = "Example:\n  namingo-admin maintenance show 4711")]
    Show {
        /// Its number
        id: String,
    },
}

impl MaintenanceCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            MaintenanceCommand::Schedule(request) => {
                announced(&client.call(&*request).await?, "Maintenance", "scheduled")
            }
            MaintenanceCommand::Update(request) => {
                announced(&client.call(&*request).await?, "Maintenance", "updated")
            }
            MaintenanceCommand::Cancel(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("Maintenance {} is cancelled", request.id),
            ),
            MaintenanceCommand::List(options) => list_maintenance(&client, &options).await,
            MaintenanceCommand::Show { id } => list_maintenance(&client, &ListOptions::only(id)).await,
        }
    }
}

#[derive(Debug, Subcommand)]
pub enum NoticeCommand {
    /// Send a text to all registrars or to some, as a poll message. You can't recall it.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin notice send \"Our support is closed on 1 May.\"\n  \
        namingo-admin notice send \"Please renew your certificate.\" --registrar alpha")]
    Send(SendNotice),
    /// List the latest notices.
    #[command(after_long_help = "Example:\n  namingo-admin notice list")]
    List(ListOptions),
    /// Show a notice.
    #[command(after_long_help = "Example:\n  namingo-admin notice show 4712")]
    Show {
        /// Its number
        id: String,
    },
}

impl NoticeCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            NoticeCommand::Send(request) => {
                let what = format!("sent to {}", join_or(&request.registrars, ", ", "all registrars"));
                announced(&client.call(&request).await?, "Notice", &what)
            }
            NoticeCommand::List(options) => list_notices(&client, &options).await,
            NoticeCommand::Show { id } => list_notices(&client, &ListOptions::only(id)).await,
        }
    }
}

async fn list_maintenance(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListMaintenance {}).await?;
    let row = |item: &MaintenanceView| {
        [
            item.id.to_string(),
            item.status.to_string(),
            if item.emergency { "emergency" } else { "planned" }.to_owned(),
            item.start.to_string(),
            item.end.to_string(),
            item.systems.join(", "),
            join_or(&item.tlds, ", ", "all"),
            item.description.clone().unwrap_or_default(),
            item.url.clone().unwrap_or_default(),
        ]
    };
    let heading =
        ["MAINTENANCE", "STATUS", "REASON", "START", "END", "SYSTEMS", "TLDS", "DESCRIPTION", "URL"];
    let list = options.cut(&mut all)?.rows(heading, &all, row);
    let blocks: Vec<_> = all.iter().map(render_maintenance).collect();
    list.blocks(blocks.join("\n")).if_empty("No maintenance is scheduled.").output(&all)
}

async fn list_notices(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListNotices {}).await?;
    let row = |notice: &RegistrarNoticeView| {
        let to = join_or(&notice.registrars, ", ", "all registrars");
        [notice.id.to_string(), notice.sent.to_string(), to, notice.text.clone()]
    };
    let list = options.cut(&mut all)?.rows(["NOTICE", "SENT", "TO", "TEXT"], &all, row);
    let blocks: Vec<_> = all.iter().map(render_notice).collect();
    list.blocks(blocks.join("\n")).if_empty("No notice was sent.").output(&all)
}

fn announced(reply: &Announced, noun: &str, what: &str) -> Result<CommandOutput, CliError> {
    let text = format!("{noun} {} is {what} (svTRID {})", reply.id, reply.svtrid);
    Ok(CommandOutput::new(reply, text)?.or_unchanged(reply.unchanged).with_warnings(&reply.warnings))
}

fn join_or(items: &[String], separator: &str, if_empty: &str) -> String {
    if items.is_empty() { if_empty.to_owned() } else { items.join(separator) }
}

fn render_maintenance(item: &MaintenanceView) -> String {
    KeyValues::default()
        .with("maintenance", &item.id)
        .with("status", &item.status)
        .with("reason", if item.emergency { "emergency" } else { "planned" })
        .with("start", &item.start)
        .with("end", &item.end)
        .with("systems", &item.systems.join(", "))
        .with("TLDs", &join_or(&item.tlds, ", ", "all"))
        .with_each("description", item.description.iter().flat_map(|text| text.lines()))
        .with_optional("URL", item.url.as_ref())
        .text()
}

fn render_notice(notice: &RegistrarNoticeView) -> String {
    KeyValues::default()
        .with("notice", &notice.id)
        .with("sent", &notice.sent)
        .with("to", &join_or(&notice.registrars, ", ", "all registrars"))
        .with_each("text", notice.text.lines())
        .text()
}
