//! `namingo-admin contact …`

use crate::{
    acts::{LOCK, Reason},
    answer::{Answer, Stop},
    columns::Sheet,
    target::Target,
};
use admin::{
    Client,
    wire::{ContactDelete, ContactShow, ContactUpdate, ContactView, Postal, Written},
};
use clap::{Args, Subcommand};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Read a contact: personal data. The journal keeps who read it, and why.
    ///
    /// Ask a voter or a standby: an edge has no keys.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact show sh8013 --reason \"request of the police, 33/27\"")]
    Show {
        /// The handle
        handle: String,
        /// Why: kept in the journal. The registrar is not told
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Lock a contact: its registrar can't change, delete or transfer it.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact lock sh8013 --reason \"case 1207\"")]
    Lock(One),
    /// Remove the lock of a contact.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact unlock sh8013 --reason \"case 1207 is closed\"")]
    Unlock(One),
    /// Set or remove server statuses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact update sh8013 --add serverDeleteProhibited --reason \"case 1207\"")]
    Update(Update),
    /// Delete a contact that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact delete sh8013 --reason \"asked for by the person, ticket 916\"")]
    Delete(One),
}

/// A contact, and why something is done with it.
#[derive(Debug, Args)]
pub struct One {
    /// The handle
    handle: String,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
#[group(id = "change", required = true, multiple = true, args = ["add", "remove"])]
pub struct Update {
    /// The handle
    handle: String,
    /// A status to set: serverUpdateProhibited, serverDeleteProhibited or serverTransferProhibited; may be repeated
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove; may be repeated
    #[arg(long, value_name = "STATUS")]
    remove: Vec<String>,
    #[command(flatten)]
    why: Reason,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let (client, lock) = (target.client()?, || LOCK.map(str::to_owned).to_vec());
        match self {
            Command::Show { handle, reason } => {
                let reply = client.call(&ContactShow { handle, reason }).await?;
                Answer::new(&reply, text(&reply))
            }
            Command::Lock(One { handle, why }) => {
                update(&client, Update { handle, why, add: lock(), remove: Vec::new() }, "locked").await
            }
            Command::Unlock(One { handle, why }) => {
                update(&client, Update { handle, why, add: Vec::new(), remove: lock() }, "unlocked").await
            }
            Command::Update(change) => update(&client, change, "changed").await,
            Command::Delete(One { handle, why }) => {
                let delete = ContactDelete { handle, reason: why.text };
                done(&delete.handle, "deleted", &client.call(&delete).await?)
            }
        }
    }
}

async fn update(client: &Client, change: Update, what: &str) -> Result<Answer, Stop> {
    let Update { handle, add, remove, why } = change;
    let update = ContactUpdate { handle, add, remove, reason: why.text };
    done(&update.handle, what, &client.call(&update).await?)
}

fn done(handle: &str, what: &str, written: &Written) -> Result<Answer, Stop> {
    Answer::new(written, format!("contact {handle} is {what} (svTRID {})", written.svtrid))
}

fn text(contact: &ContactView) -> String {
    let by = |who: &str| format!(" by {who}");
    let updated = |at| format!("{at}{}", contact.updater.as_deref().map(by).unwrap_or_default());
    let sheet = Sheet::default()
        .with("contact", &contact.handle)
        .with("registrar", &contact.sponsor)
        .with_each("status", &contact.statuses);
    contact
        .postal
        .iter()
        .fold(sheet, postal)
        .with_optional("phone", contact.voice.as_ref())
        .with_optional("fax", contact.fax.as_ref())
        .with("e-mail", &contact.email)
        .with("created", &format!("{}{}", contact.created, by(&contact.creator)))
        .with_optional("updated", contact.updated.map(updated))
        .with("ROID", &contact.roid)
        .text()
}

fn postal(sheet: Sheet, postal: &Postal) -> Sheet {
    let place =
        [postal.postal_code.as_deref(), Some(&postal.city), postal.state.as_deref(), Some(&postal.country)];
    let place = place.into_iter().flatten().collect::<Vec<_>>().join(", ");
    sheet
        .with("name", &postal.name)
        .with_optional("organization", postal.org.as_ref())
        .with_each("address", postal.street.iter().chain([&place]))
}
