//! `namingo-admin host …`

use crate::{
    output::{
        columns::KeyValues,
        output_and_error::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::{CreateHost, DeleteHost, HostChanged, HostView, ShowHost, UpdateHost};
use registry::view::both_forms;

#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// Show a host: its addresses, its statuses, its registrar.
    #[command(after_long_help = "Example:\n  namingo-admin host show ns1.shop.example")]
    Show(ShowHost),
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
            HostCommand::Show(request) => {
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

fn render_change(name: &str, what: &str, changed: &HostChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})\n", both_forms(name), changed.svtrid);
    CommandOutput::new(changed, head + &changed.host.as_ref().map(render).unwrap_or_default())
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
