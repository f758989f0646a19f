//! `namingo-admin registry-lock …`: locks that the registrant's lock contacts control.

use crate::{
    output::{
        columns::KeyValues,
        list::{ListOptions, page_by_key},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::registry_lock::{
    CancelLockRequest, EndRegistryLock, LOCKS_LISTED_MAX, ListRegistryLocks, LockRequestView,
    OverrideLockRequest, RegistryLockView, RelockDomain, RemoveRegistryLock, ReplaceLockContacts,
    RequestRegistryLock, RequestUnlock, ShowRegistryLock,
};
use registry::types::idn::both_forms;

#[derive(Debug, Subcommand)]
pub enum RegistryLockCommand {
    /// List the registry locks and the requests for them.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock list")]
    List(ListOptions),
    /// Show the lock of a domain, with its contacts.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock show bank.example")]
    Show(ShowRegistryLock),
    /// Request a lock for the domain's registrar. It begins when every lock contact has confirmed it.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registry-lock request bank.example --contact \"Ada Lovelace <ada@bank.example>\"")]
    Request(RequestRegistryLock),
    /// Request that a domain is unlocked for a while. A lock contact must confirm it.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock unlock bank.example --minutes 30")]
    Unlock(RequestUnlock),
    /// Lock a domain again before its time is over.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock relock bank.example")]
    Relock(RelockDomain),
    /// Request new lock contacts. One of the present ones must confirm it.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registry-lock set-contacts bank.example --contact \"Grace Hopper <grace@bank.example>\"")]
    SetContacts(ReplaceLockContacts),
    /// Request the end of a lock. A lock contact must confirm it.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock remove bank.example")]
    Remove(RemoveRegistryLock),
    /// Withdraw the request that waits.
    #[command(after_long_help = "Example:\n  namingo-admin registry-lock cancel bank.example")]
    Cancel(CancelLockRequest),
    /// Confirm another user's request in place of lock contacts who can't. It needs four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registry-lock override bank.example --reason \"signed letter of the board, ticket 931\"")]
    Override(OverrideLockRequest),
    /// End a lock without asking its contacts, as after a hijack. It needs four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registry-lock end shop.example --reason \"locked by a thief, ticket 932\"")]
    End(EndRegistryLock),
}

impl RegistryLockCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        const WAITS: &str = "the request waits for the lock contacts, who get a mail";
        let client = target.client()?;
        let (receipt, name, what) = match self {
            RegistryLockCommand::List(args) => return list(&client, args).await,
            RegistryLockCommand::Show(request) => {
                let reply = client.call(&request).await?;
                return CommandOutput::new(&reply, render_lock(&reply));
            }
            RegistryLockCommand::Request(it) => {
                let mut receipt = client.call(&it).await?;
                // The request is made, so a failure to read it back must not look like its failure.
                let lock = client.call(&ShowRegistryLock { name: it.name.clone() }).await;
                for other in lock.map(|lock| lock.depends_on).unwrap_or_default() {
                    receipt.warnings.push(format!(
                        "whoever controls {other} can answer for {}, despite the lock",
                        it.name
                    ));
                }
                (receipt, it.name, WAITS)
            }
            RegistryLockCommand::Unlock(it) => (client.call(&it).await?, it.name, WAITS),
            RegistryLockCommand::SetContacts(it) => (client.call(&it).await?, it.name, WAITS),
            RegistryLockCommand::Remove(it) => (client.call(&it).await?, it.name, WAITS),
            RegistryLockCommand::Relock(it) => (client.call(&it).await?, it.name, "locked again"),
            RegistryLockCommand::Cancel(it) => (client.call(&it).await?, it.name, "the request is withdrawn"),
            RegistryLockCommand::End(it) => (client.call(&it).await?, it.name, "the lock has ended"),
            RegistryLockCommand::Override(it) => {
                (client.call(&it).await?, it.name, "the request is confirmed")
            }
        };
        CommandOutput::receipt(&receipt, &format!("{name}: {what}"))
    }
}

fn state(lock: &RegistryLockView) -> String {
    lock.unlocked_until.map_or_else(|| lock.state.to_string(), |until| format!("unlocked until {until}"))
}

fn render_request(request: &LockRequestView) -> String {
    let minutes = request.minutes.map(|minutes| format!(" for {minutes} minutes")).unwrap_or_default();
    format!(
        "{}{minutes}, until {}; confirmations missing: {}",
        request.change, request.until, request.missing
    )
}

async fn list(client: &Client, options: ListOptions) -> Result<CommandOutput, CliError> {
    let (locks, list) = options
        .fetch(LOCKS_LISTED_MAX, async |after, wanted| {
            let locks = client.call(&ListRegistryLocks { after }).await?;
            Ok(page_by_key(locks, wanted, LOCKS_LISTED_MAX, |lock| lock.name.clone()))
        })
        .await?;

    list.rows(["DOMAIN", "REGISTRAR", "STATE", "REQUEST"], &locks, |lock| row(lock, &options))
        .if_empty("there are no registry locks")
        .output(&locks)
}

fn row(lock: &RegistryLockView, options: &ListOptions) -> [String; 4] {
    let request = lock.request.as_ref().map_or_else(|| "-".into(), render_request);
    [options.name(&lock.name), lock.registrar.clone(), state(lock), request]
}

fn render_lock(lock: &RegistryLockView) -> String {
    KeyValues::default()
        .with("domain", &both_forms(&lock.name))
        .with("registrar", &lock.registrar)
        .with("state", &state(lock))
        .with_optional("since", lock.since)
        .with_optional("renews", lock.renews)
        .with_each("contact", &lock.contacts)
        .with_each("depends on", &lock.depends_on)
        .with_optional("request", lock.request.as_ref().map(render_request))
        .with_optional("requested by", lock.request.as_ref().and_then(|request| request.by.as_ref()))
        .with_each("new contact", lock.request.iter().flat_map(|request| &request.contacts))
        .text()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_state_that_only_a_newer_node_knows_is_printed_as_it_came() {
        let reply =
            json!({ "name": "bank.example", "registrar": "alpha", "state": "Sealed_2", "contacts": [] });
        let lock: RegistryLockView = serde_json::from_value(reply).unwrap();

        assert!(render_lock(&lock).contains(" Sealed_2"));
        assert_eq!(json!(lock)["state"], "Sealed_2");
        assert_eq!(row(&lock, &ListOptions::default())[2], "Sealed_2");
    }
}
