//! `namingo-admin host …`

use crate::{
    commands::domain::actions::ReasonArg,
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use operations::{CreateHost, DeleteHost, HostChanged, HostView, ShowHost, UpdateHost};
use std::net::IpAddr;

#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// Show a host: its addresses, its statuses, its registrar.
    #[command(after_long_help = "Example:\n  namingo-admin host show ns1.shop.example")]
    Show {
        /// The host
        name: String,
    },
    /// Create a host for a registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host create ns1.nic.example --registrar alpha --address 192.0.2.1 2001:db8::1 \\\n      \
        --reason \"a name of the registry\"")]
    Create(CreateArgs),
    /// Change a host: the registry's statuses, addresses, its name.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin host update ns1.shop.example --add serverUpdateProhibited --reason \"case 1207\"\n  \
        namingo-admin host update ns1.shop.example --remove-address 192.0.2.1 --add-address 192.0.2.7 \\\n      \
        --reason \"ticket 914\"")]
    Update(UpdateArgs),
    /// Delete a host that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host delete ns1.shop.example --reason \"ticket 915\"")]
    Delete {
        /// The host
        name: String,
        #[command(flatten)]
        why: ReasonArg,
    },
}

#[derive(Debug, Args)]
pub struct CreateArgs {
    /// The host
    name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    registrar: String,
    /// Its addresses, if it is in a TLD of this registry
    #[arg(long, value_name = "ADDRESS", num_args = 1..)]
    address: Vec<IpAddr>,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// The host
    name: String,
    #[command(flatten)]
    change: ChangeArgs,
    #[command(flatten)]
    why: ReasonArg,
}

/// At least one of them must be given.
#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
struct ChangeArgs {
    /// A status to set: serverUpdateProhibited or serverDeleteProhibited
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove
    #[arg(long, value_name = "STATUS")]
    remove: Vec<String>,
    /// An address to add; several may follow
    #[arg(long, value_name = "ADDRESS", num_args = 1..)]
    add_address: Vec<IpAddr>,
    /// An address to remove; several may follow
    #[arg(long, value_name = "ADDRESS", num_args = 1..)]
    remove_address: Vec<IpAddr>,
    /// Its new name; all domains that use it follow
    #[arg(long, value_name = "NAME")]
    rename: Option<String>,
}

impl HostCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            HostCommand::Show { name } => {
                let reply = client.call(&ShowHost { name }).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            HostCommand::Create(CreateArgs { name, registrar, address, why: reason }) => {
                let create = CreateHost { name, sponsor: registrar, addresses: address, reason: reason.text };
                render_change(&create.name, "created", &client.call(&create).await?)
            }
            HostCommand::Update(UpdateArgs { name, change, why: reason }) => {
                let update = UpdateHost {
                    name,
                    add: change.add,
                    remove: change.remove,
                    add_addresses: change.add_address,
                    remove_addresses: change.remove_address,
                    new_name: change.rename,
                    reason: reason.text,
                };
                render_change(&update.name, "changed", &client.call(&update).await?)
            }
            HostCommand::Delete { name, why: reason } => {
                let delete = DeleteHost { name, reason: reason.text };
                render_change(&delete.name, "deleted", &client.call(&delete).await?)
            }
        }
    }
}

fn render_change(name: &str, what: &str, changed: &HostChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{name} is {what} (svTRID {})\n", changed.svtrid);
    CommandOutput::new(changed, head + &changed.host.as_ref().map(render).unwrap_or_default())
}

fn render(host: &HostView) -> String {
    let by = |who: &str| format!(" by {who}");
    let updated = |at| format!("{at}{}", host.updater.as_deref().map(by).unwrap_or_default());
    KeyValues::default()
        .with("host", &host.name)
        .with("registrar", &host.sponsor)
        .with_each("address", &host.addresses)
        .with_each("status", &host.statuses)
        .with_optional("superordinate", host.below.as_ref())
        .with("created", &format!("{}{}", host.created, by(&host.creator)))
        .with_optional("updated", host.updated.map(updated))
        .with("ROID", &host.roid)
        .text()
}
