//! `namingo-admin contact …`

use crate::{
    commands::{
        audit::history::{AsOfArgs, ObjectArgs, reveal_as_of},
        domain::presets::with_lifting_commands,
    },
    output::{
        columns::{KeyValues, or_dash},
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    audit::HistoryObjectKind,
    contact::{
        AddContact, ContactListItem, ContactView, ContactsFound, DeleteContact, FoundContact, ListContacts,
        PostalInfoView, RevealContact, SearchContacts, UpdateContact,
    },
    domain::StatusPreset,
    values::OBJECTS_LISTED_DEFAULT,
};
use registry::contact::ContactSearch;

#[derive(Debug, Subcommand)]
pub enum ContactCommand {
    /// Create a contact for a registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact create sh8013 --registrar alpha --name Hostmaster --street \"1 Quay\" \\\n      \
        --city Amsterdam --country NL --email hostmaster@example.net --reason \"first domain\"")]
    Create(Box<AddContact>),
    /// List contacts by handle, 100 by default. It has no personal data: `contact show` reads that.
    #[command(after_long_help = "Example:\n  namingo-admin contact list --registrar alpha")]
    List(ListArgs<ListContacts>),
    /// Read a contact: personal data. The journal keeps who read it, and why.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact show sh8013 --reason \"request of the police, 33/27\"")]
    Show(AsOfArgs<RevealContact>),
    /// Find contacts and their domains by name, organization or e-mail address.
    ///
    /// The journal keeps who searched and which contacts were found, but not the text.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact search \"robin holder\" --reason \"ticket 916\"")]
    Search(ListArgs<SearchContacts>),
    /// Show who changed a contact, when and why. Personal data is not shown: only that it changed.
    #[command(after_long_help = "Example:\n  namingo-admin contact history sh8013")]
    History(ObjectArgs),
    /// Lock a contact: its registrar can't change, delete or transfer it.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact lock sh8013 --reason \"case 1207\"")]
    Lock(LockArgs),
    /// Undo `contact lock`. The statuses of `contact update` stay.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact unlock sh8013 --reason \"case 1207 is closed\"")]
    Unlock(LockArgs),
    /// Set or remove server statuses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact update sh8013 --add serverDeleteProhibited --reason \"case 1207\"")]
    Update(UpdateContact),
    /// Delete a contact that no domain uses.
    #[command(after_long_help = "Example:\n  \
        namingo-admin contact delete sh8013 --reason \"requested by the data subject, ticket 916\"")]
    Delete(DeleteContact),
}

#[derive(Debug, Args)]
pub struct LockArgs {
    /// The contact's handle
    handle: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

impl ContactCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ContactCommand::Create(request) => CommandOutput::receipt(
                &client.call(&*request).await?,
                &format!("contact {} is created", request.handle),
            ),
            ContactCommand::Show(AsOfArgs { request, as_of: Some(as_of) }) => {
                reveal_as_of(&client, request, as_of).await
            }
            ContactCommand::Show(AsOfArgs { request, as_of: None }) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            ContactCommand::List(args) => list(&client, args).await,
            ContactCommand::Search(args) => search(&client, &args).await,
            ContactCommand::History(args) => args.run(&client, HistoryObjectKind::Contact).await,
            ContactCommand::Lock(LockArgs { handle, reason }) => {
                update(
                    &client,
                    UpdateContact {
                        handle,
                        reason,
                        measure: Some(StatusPreset::Lock),
                        add: StatusPreset::Lock.statuses(),
                        remove: Vec::new(),
                    },
                    "locked",
                )
                .await
            }
            ContactCommand::Unlock(LockArgs { handle, reason }) => {
                update(
                    &client,
                    UpdateContact {
                        handle,
                        reason,
                        measure: Some(StatusPreset::Lock),
                        add: Vec::new(),
                        remove: StatusPreset::Lock.statuses(),
                    },
                    "unlocked",
                )
                .await
            }
            ContactCommand::Update(request) => update(&client, request, "changed").await,
            ContactCommand::Delete(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("contact {} is deleted", request.handle),
            ),
        }
    }
}

async fn update(client: &Client, request: UpdateContact, what: &str) -> Result<CommandOutput, CliError> {
    let receipt = client
        .call(&request)
        .await
        .map_err(|error| with_lifting_commands(error, "contact", &request.handle))?;
    CommandOutput::receipt(&receipt, &format!("contact {} is {what}", request.handle))
}

async fn list(client: &Client, args: ListArgs<ListContacts>) -> Result<CommandOutput, CliError> {
    let ListArgs { request, options } = args;
    let (contacts, list) = options
        .fetch(OBJECTS_LISTED_DEFAULT, async |from, wanted| {
            let page = client.call(&ListContacts { from, most: Some(wanted), ..request.clone() }).await?;
            Ok((page.contacts, page.next))
        })
        .await?;

    let row = |it: &ContactListItem| {
        [it.handle.clone(), it.sponsor.clone(), it.created.to_string(), or_dash(it.updated)]
    };
    list.rows(["CONTACT", "REGISTRAR", "CREATED", "UPDATED"], &contacts, row).output(&contacts)
}

async fn search(client: &Client, args: &ListArgs<SearchContacts>) -> Result<CommandOutput, CliError> {
    let mut is_incomplete = false;
    let request = async |from, _| {
        let page = client.call(&SearchContacts { from, ..args.request.clone() }).await?;
        is_incomplete |= page.partial && page.next.is_none();
        Ok((page.contacts, page.next))
    };
    let (contacts, list) = args.options.fetch(ContactSearch::FOUND_MAX, request).await?;
    let next = list.next.clone();
    let found = ContactsFound { contacts, partial: is_incomplete || next.is_some(), next };

    let row = |one: &FoundContact| [one.handle.clone(), one.sponsor.clone(), one.domains.join(" ")];
    let block = |one: &FoundContact| {
        let fields = KeyValues::default().with("contact", &one.handle).with("registrar", &one.sponsor);
        fields.with_each("domain", &one.domains).text() + &more_domains(one)
    };

    let mut blocks = found.contacts.iter().map(block).collect::<Vec<_>>().join("\n");
    if found.partial && !blocks.is_empty() {
        blocks.push('\n');
    }
    let list = if found.partial { list } else { list.if_empty("no contact matches") };
    let mut output = list
        .rows(["CONTACT", "REGISTRAR", "DOMAINS"], &found.contacts, row)
        .blocks(blocks)
        .partial(found.partial, "there may be more; add a word to narrow the search")
        .output(&found)?;

    // Rows have no room for this note.
    let notes: String = found.contacts.iter().map(more_domains).collect();
    if !notes.is_empty() && (args.options.format.is_some() || !args.options.columns.is_empty()) {
        output.note = Some(output.note.unwrap_or_default() + &notes);
    }
    Ok(output)
}

/// A line if the contact has more domains than a search returns.
fn more_domains(contact: &FoundContact) -> String {
    if !contact.more_domains {
        return String::new();
    }
    format!("{} has more domains; `domain list --contact` lists them all\n", contact.handle)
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
        .with_optional("identity", contact.identity.as_ref())
        .with("created", &format!("{}{}", contact.created, by(&contact.creator)))
        .with_optional("updated", contact.updated.map(updated))
        .with("ROID", &contact.roid)
        .text()
}

fn with_postal_info(fields: KeyValues, postal: &PostalInfoView) -> KeyValues {
    let locality =
        [postal.postal_code.as_deref(), Some(&postal.city), postal.state.as_deref(), Some(&postal.country)];
    let locality = locality.into_iter().flatten().collect::<Vec<_>>().join(", ");
    fields
        .with("name", &postal.name)
        .with_optional("organization", postal.org.as_ref())
        .with_each("address", postal.street.iter().chain([&locality]))
}
