//! `namingo-admin host …`

use crate::{
    acts::Reason,
    answer::{Answer, Stop},
    columns::Sheet,
    target::Target,
};
use admin::wire::{HostActed, HostCreate, HostDelete, HostShow, HostUpdate, HostView};
use clap::{Args, Subcommand};
use std::net::IpAddr;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// A host: its addresses, its statuses, its registrar.
    #[command(after_long_help = "Example:\n  namingo-admin host show ns1.shop.example")]
    Show {
        /// The host
        name: String,
    },
    /// Create a host for a registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host create ns1.nic.example --registrar alpha --address 192.0.2.1 2001:db8::1 \\\n      \
        --reason \"a name of the registry\"")]
    Create(Create),
    /// Change a host: the registry's statuses, addresses, its name.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin host update ns1.shop.example --add serverUpdateProhibited --reason \"case 1207\"\n  \
        namingo-admin host update ns1.shop.example --remove-address 192.0.2.1 --add-address 192.0.2.7 \\\n      \
        --reason \"ticket 914\"")]
    Update(Update),
    /// Delete a host that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin host delete ns1.shop.example --reason \"ticket 915\"")]
    Delete {
        /// The host
        name: String,
        #[command(flatten)]
        why: Reason,
    },
}

#[derive(Debug, Args)]
pub struct Create {
    /// The host
    name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    registrar: String,
    /// Its addresses, if it lies in a zone served here
    #[arg(long, value_name = "ADDRESS", num_args = 1..)]
    address: Vec<IpAddr>,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
pub struct Update {
    /// The host
    name: String,
    #[command(flatten)]
    change: Change,
    #[command(flatten)]
    why: Reason,
}

/// At least one of them must be given.
#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
struct Change {
    /// A status to set: serverUpdateProhibited or serverDeleteProhibited; may be repeated
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove; may be repeated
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

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Show { name } => {
                let reply = client.call(&HostShow { name }).await?;
                Answer::new(&reply, text(&reply))
            }
            Command::Create(Create { name, registrar, address, why }) => {
                let create = HostCreate { name, sponsor: registrar, addresses: address, reason: why.text };
                done(&create.name, "created", &client.call(&create).await?)
            }
            Command::Update(Update { name, change, why }) => {
                let update = HostUpdate {
                    name,
                    add: change.add,
                    remove: change.remove,
                    add_addresses: change.add_address,
                    remove_addresses: change.remove_address,
                    new_name: change.rename,
                    reason: why.text,
                };
                done(&update.name, "changed", &client.call(&update).await?)
            }
            Command::Delete { name, why } => {
                let delete = HostDelete { name, reason: why.text };
                done(&delete.name, "deleted", &client.call(&delete).await?)
            }
        }
    }
}

fn done(name: &str, what: &str, acted: &HostActed) -> Result<Answer, Stop> {
    let head = format!("{name} is {what} (svTRID {})\n", acted.svtrid);
    Answer::new(acted, head + &acted.host.as_ref().map(text).unwrap_or_default())
}

fn text(host: &HostView) -> String {
    let by = |who: &str| format!(" by {who}");
    let updated = |at| format!("{at}{}", host.updater.as_deref().map(by).unwrap_or_default());
    Sheet::default()
        .with("host", &host.name)
        .with("registrar", &host.sponsor)
        .with_each("address", &host.addresses)
        .with_each("status", &host.statuses)
        .with_optional("lies below", host.below.as_ref())
        .with("created", &format!("{}{}", host.created, by(&host.creator)))
        .with_optional("updated", host.updated.map(updated))
        .with("ROID", &host.roid)
        .text()
}
