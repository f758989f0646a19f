//! The operator's commands for existing domains, each with a reason: `namingo-admin domain hold`, `lock`, `update`,
//! `delete` and so on.

use crate::{
    commands::domain::with_lifecycle,
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::Args;
use operations::{
    ContactLink, DecideTransfer, DeleteDomain, DomainChanged, DsRecord, MoveDomain, RenewDomain,
    RestoreDomain, SetPriceClass, UpdateDomain,
};

/// The three statuses of a registry lock.
pub const LOCK: [&str; 3] = ["serverUpdateProhibited", "serverDeleteProhibited", "serverTransferProhibited"];
/// Takes a domain out of the zone.
const HOLD: &str = "serverHold";

#[derive(Debug, Args)]
pub struct ReasonArg {
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP NUMBER"
    #[arg(long = "reason", value_name = "TEXT")]
    pub text: String,
}

/// The reason for a command that has a price.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct ChargeArgs {
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Waive the fee, for this reason. A large waiver needs four-eyes approval
    #[arg(long = "waive-fee", alias = "free", value_name = "REASON")]
    free: Option<String>,
}

impl ChargeArgs {
    /// Whether the command is free, and its reason.
    fn into_parts(self) -> (bool, String) {
        (self.free.is_some(), self.free.or(self.reason).unwrap_or_default())
    }
}

/// A domain, and the reason for the action.
#[derive(Debug, Args)]
pub struct DomainArgs {
    /// The domain
    name: String,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// The domain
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
    /// A status to set: serverHold, serverRenewProhibited and the like
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove
    #[arg(long, value_name = "STATUS")]
    remove: Vec<String>,
    /// A name server to add. In a TLD without host objects as NAME,ADDRESS,ADDRESS
    #[arg(long, value_name = "HOST")]
    add_ns: Vec<String>,
    /// A name server to remove
    #[arg(long, value_name = "HOST")]
    remove_ns: Vec<String>,
    /// A DS record to add, in quotes: "12345 13 2 49FD…"
    #[arg(long, value_name = "RECORD")]
    add_ds: Vec<DsRecord>,
    /// A DS record to remove
    #[arg(long, value_name = "RECORD")]
    remove_ds: Vec<DsRecord>,
    /// The new registrant, by contact handle; "" for none
    #[arg(long, value_name = "HANDLE")]
    registrant: Option<String>,
    /// A contact to add, such as tech=sh8013
    #[arg(long, value_name = "TYPE=HANDLE")]
    add_contact: Vec<ContactLink>,
    /// A contact to remove
    #[arg(long, value_name = "TYPE=HANDLE")]
    remove_contact: Vec<ContactLink>,
}

#[derive(Debug, Args)]
#[group(id = "answer", required = true, args = ["approve", "reject"])]
pub struct TransferArgs {
    /// The domain
    name: String,
    /// Transfer the domain to the registrar that requested it
    #[arg(long)]
    approve: bool,
    /// Keep the domain at its registrar
    #[arg(long)]
    reject: bool,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
pub struct RenewArgs {
    /// The domain
    name: String,
    /// For how long [default: 1]
    #[arg(long, value_name = "N")]
    years: Option<u16>,
    #[command(flatten)]
    why: ChargeArgs,
}

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// The domain
    name: String,
    #[command(flatten)]
    why: ChargeArgs,
}

#[derive(Debug, Args)]
pub struct MoveArgs {
    /// The domain
    name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    to: String,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
pub struct SetClassArgs {
    /// The domain
    name: String,
    /// A class of the TLD's price list, such as standard
    #[arg(long, value_name = "CLASS")]
    to: String,
    #[command(flatten)]
    why: ReasonArg,
}

impl DomainArgs {
    pub async fn hold(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.set_statuses(client, &[HOLD], &[], "out of the zone").await
    }

    pub async fn unhold(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.set_statuses(client, &[], &[HOLD], "no longer held back from the zone").await
    }

    pub async fn lock(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.set_statuses(client, &LOCK, &[], "locked").await
    }

    pub async fn unlock(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.set_statuses(client, &[], &LOCK, "unlocked").await
    }

    async fn set_statuses(
        self,
        client: &Client,
        add: &[&str],
        remove: &[&str],
        what: &str,
    ) -> Result<CommandOutput, CliError> {
        let [add, remove] = [add, remove].map(|words| words.iter().map(ToString::to_string).collect());
        let update =
            UpdateDomain { name: self.name, add, remove, reason: self.why.text, ..UpdateDomain::default() };
        render_change(&update.name, what, &client.call(&update).await?)
    }

    pub async fn delete(self, client: &Client) -> Result<CommandOutput, CliError> {
        let delete = DeleteDomain { name: self.name, reason: self.why.text };
        render_change(&delete.name, "deleted", &client.call(&delete).await?)
    }
}

impl RestoreArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let (free, reason) = self.why.into_parts();
        let restore = RestoreDomain { name: self.name, free, reason };
        render_change(&restore.name, "restored", &client.call(&restore).await?)
    }
}

impl UpdateArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let change = self.change;
        let update = UpdateDomain {
            name: self.name,
            add: change.add,
            remove: change.remove,
            add_name_servers: change.add_ns,
            remove_name_servers: change.remove_ns,
            add_ds: change.add_ds,
            remove_ds: change.remove_ds,
            registrant: change.registrant,
            add_contacts: change.add_contact,
            remove_contacts: change.remove_contact,
            reason: self.why.text,
        };
        render_change(&update.name, "changed", &client.call(&update).await?)
    }
}

impl TransferArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let answer = DecideTransfer { name: self.name, approve: self.approve, reason: self.why.text };
        let what = if answer.approve { "transferred" } else { "not transferred" };
        render_change(&answer.name, what, &client.call(&answer).await?)
    }
}

impl RenewArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let (free, reason) = self.why.into_parts();
        let renew = RenewDomain { name: self.name, years: self.years, free, reason };
        render_change(&renew.name, "renewed", &client.call(&renew).await?)
    }
}

impl MoveArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let request = MoveDomain { name: self.name, to: self.to, reason: self.why.text };
        render_change(&request.name, "moved", &client.call(&request).await?)
    }
}

impl SetClassArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let request = SetPriceClass { name: self.name, class: self.to, reason: self.why.text };
        render_change(
            &request.name,
            &format!("in the price class {}", request.class),
            &client.call(&request).await?,
        )
    }
}

/// Reports what was done, and the domain's present state.
fn render_change(name: &str, what: &str, changed: &DomainChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{name} is {what} (svTRID {})", changed.svtrid);
    let Some(domain) = &changed.domain else {
        return CommandOutput::new(changed, format!("{head}\nThe name is free."));
    };
    CommandOutput::new(changed, format!("{head}\n{}", with_lifecycle(KeyValues::default(), domain).text()))
}
