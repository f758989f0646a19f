//! `namingo-admin contact …`

use crate::{
    commands::domain::actions::{LOCK, ReasonArg},
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{ContactView, DeleteContact, PostalInfoView, Receipt, RevealContact, UpdateContact};

#[derive(Debug, Subcommand)]
pub enum ContactCommand {
    /// Read a contact: personal data. The journal keeps who read it, and why.
    ///
    /// Ask a voter or a standby: an edge has no keys.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact show sh8013 --reason \"request of the police, 33/27\"")]
    Show {
        /// The handle
        handle: String,
        /// The reason, kept in the journal. The registrar is not notified
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Lock a contact: its registrar can't change, delete or transfer it.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact lock sh8013 --reason \"case 1207\"")]
    Lock(ContactArgs),
    /// Remove the lock of a contact.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact unlock sh8013 --reason \"case 1207 is closed\"")]
    Unlock(ContactArgs),
    /// Set or remove server statuses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact update sh8013 --add serverDeleteProhibited --reason \"case 1207\"")]
    Update(UpdateArgs),
    /// Delete a contact that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact delete sh8013 --reason \"requested by the data subject, ticket 916\"")]
    Delete(ContactArgs),
}

/// A contact, and the reason for the action.
#[derive(Debug, Args)]
pub struct ContactArgs {
    /// The handle
    handle: String,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
#[group(id = "change", required = true, multiple = true, args = ["add", "remove"])]
pub struct UpdateArgs {
    /// The handle
    handle: String,
    /// A status to set: serverUpdateProhibited, serverDeleteProhibited or serverTransferProhibited
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove
    #[arg(long, value_name = "STATUS")]
    remove: Vec<String>,
    #[command(flatten)]
    why: ReasonArg,
}

impl ContactCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let (client, lock) = (target.client()?, || LOCK.map(str::to_owned).to_vec());
        match self {
            ContactCommand::Show { handle, reason } => {
                let reply = client.call(&RevealContact { handle, reason }).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            ContactCommand::Lock(ContactArgs { handle, why }) => {
                update(&client, UpdateArgs { handle, why, add: lock(), remove: Vec::new() }, "locked").await
            }
            ContactCommand::Unlock(ContactArgs { handle, why }) => {
                update(&client, UpdateArgs { handle, why, add: Vec::new(), remove: lock() }, "unlocked").await
            }
            ContactCommand::Update(change) => update(&client, change, "changed").await,
            ContactCommand::Delete(ContactArgs { handle, why }) => {
                let delete = DeleteContact { handle, reason: why.text };
                render_change(&delete.handle, "deleted", &client.call(&delete).await?)
            }
        }
    }
}

async fn update(client: &Client, change: UpdateArgs, what: &str) -> Result<CommandOutput, CliError> {
    let UpdateArgs { handle, add, remove, why: reason } = change;
    let update = UpdateContact { handle, add, remove, reason: reason.text };
    render_change(&update.handle, what, &client.call(&update).await?)
}

fn render_change(handle: &str, what: &str, receipt: &Receipt) -> Result<CommandOutput, CliError> {
    CommandOutput::new(receipt, format!("contact {handle} is {what} (svTRID {})", receipt.svtrid))
}

fn render(contact: &ContactView) -> String {
    let by = |who: &str| format!(" by {who}");
    let updated = |at| format!("{at}{}", contact.updater.as_deref().map(by).unwrap_or_default());
    let fields = KeyValues::default()
        .with("contact", &contact.handle)
        .with("registrar", &contact.sponsor)
        .with_each("status", &contact.statuses);
    contact
        .postal
        .iter()
        .fold(fields, with_postal_info)
        .with_optional("phone", contact.voice.as_ref())
        .with_optional("fax", contact.fax.as_ref())
        .with("e-mail", &contact.email)
        .with("created", &format!("{}{}", contact.created, by(&contact.creator)))
        .with_optional("updated", contact.updated.map(updated))
        .with("ROID", &contact.roid)
        .text()
}

fn with_postal_info(fields: KeyValues, postal: &PostalInfoView) -> KeyValues {
    let place =
        [postal.postal_code.as_deref(), Some(&postal.city), postal.state.as_deref(), Some(&postal.country)];
    let place = place.into_iter().flatten().collect::<Vec<_>>().join(", ");
    fields
        .with("name", &postal.name)
        .with_optional("organization", postal.org.as_ref())
        .with_each("address", postal.street.iter().chain([&place]))
}
