//! `namingo-admin host …`

use crate::{
    commands::audit::history::{AsOfArgs, ObjectArgs, show_as_of},
    output::{
        columns::KeyValues,
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::{
    audit::HistoryObjectKind,
    host::{CreateHost, DeleteHost, HostChanged, HostView, ListHosts, ShowHost, UpdateHost},
    values::OBJECTS_LISTED_DEFAULT,
};
use registry::types::idn::both_forms;

#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// List hosts by name, 100 by default.
    #[command(after_long_help = "Example:\n  namingo-admin host list --registrar alpha --prefix ns1.")]
    List(ListArgs<ListHosts>),
    /// Show a host: its addresses, its statuses, its registrar.
    #[command(after_long_help = "Example:\n  namingo-admin host show ns1.shop.example")]
    Show(AsOfArgs<ShowHost>),
    /// Show who changed a host, when and why, with the earlier values.
    #[command(after_long_help = "Example:\n  namingo-admin host history ns1.shop.example")]
    History(ObjectArgs),
    /// Create a host for a registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host create ns1.nic.example --registrar alpha --address 192.0.2.1 2001:db8::1 \\\n      \
        --reason \"a name of the registry\"")]
    Create(CreateHost),
    /// Change a host: the registry's statuses, addresses, its name.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin host update ns1.shop.example --add serverUpdateProhibited --reason \"case 1207\"\n  \
        namingo-admin host update ns1.shop.example --remove-address 192.0.2.1 --add-address 192.0.2.7 \\\n      \
        --reason \"ticket 914\"")]
    Update(UpdateHost),
    /// Delete a host that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host delete ns1.shop.example --reason \"ticket 915\"")]
    Delete(DeleteHost),
}

impl HostCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            HostCommand::List(args) => list(&client, args).await,
            HostCommand::History(args) => args.run(&client, HistoryObjectKind::Host).await,
            HostCommand::Show(AsOfArgs { request, as_of: Some(as_of) }) => {
                show_as_of(&client, HistoryObjectKind::Host, request.name, as_of).await
            }
            HostCommand::Show(AsOfArgs { request, as_of: None }) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            HostCommand::Create(request) => {
                render_change(&request.name, "created", &client.call(&request).await?)
            }
            HostCommand::Update(request) => {
                render_change(&request.name, "changed", &client.call(&request).await?)
            }
            HostCommand::Delete(request) => {
                render_change(&request.name, "deleted", &client.call(&request).await?)
            }
        }
    }
}

async fn list(client: &Client, args: ListArgs<ListHosts>) -> Result<CommandOutput, CliError> {
    let ListArgs { request, options } = args;
    let (hosts, list) = options
        .fetch(OBJECTS_LISTED_DEFAULT, async |from, wanted| {
            let page = client.call(&ListHosts { from, most: Some(wanted), ..request.clone() }).await?;
            Ok((page.hosts, page.next))
        })
        .await?;

    let row = |host: &HostView| {
        let addresses: Vec<String> = host.addresses.iter().map(ToString::to_string).collect();
        [options.name(&host.name), host.sponsor.clone(), addresses.join(" "), host.statuses.join(" ")]
    };
    list.rows(["HOST", "REGISTRAR", "ADDRESSES", "STATUS"], &hosts, row).output(&hosts)
}

fn render_change(name: &str, what: &str, changed: &HostChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})\n", both_forms(name), changed.svtrid);
    let text = head + &changed.host.as_ref().map(render).unwrap_or_default();
    Ok(CommandOutput::new(changed, text)?.or_unchanged(changed.unchanged).with_warnings(&changed.warnings))
}

fn render(host: &HostView) -> String {
    let by = |who: &str| format!(" by {who}");
    let updated = |at| format!("{at}{}", host.updater.as_deref().map(by).unwrap_or_default());
    KeyValues::default()
        .with("host", &both_forms(&host.name))
        .with("registrar", &host.sponsor)
        .with_each("address", &host.addresses)
        .with_each("status", &host.statuses)
        .with_optional("superordinate", host.below.as_deref().map(both_forms))
        .with("created", &format!("{}{}", host.created, by(&host.creator)))
        .with_optional("updated", host.updated.map(updated))
        .with("ROID", &host.roid)
        .text()
}
