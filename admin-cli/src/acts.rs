//! The operator's commands for existing domains, each with a reason: `namingo-admin domain hold`, `lock`, `update`,
//! `delete` and so on.

use crate::{
    answer::{Answer, Stop},
    columns::Sheet,
    domain::life,
};
use admin::{
    Client,
    wire::{
        Acted, ContactLink, DomainClass, DomainDelete, DomainMove, DomainRenew, DomainRestore,
        DomainTransfer, DomainUpdate, Ds,
    },
};
use clap::Args;

/// The three statuses of a registry lock.
pub const LOCK: [&str; 3] = ["serverUpdateProhibited", "serverDeleteProhibited", "serverTransferProhibited"];
/// Takes a domain out of the zone.
const HOLD: &str = "serverHold";

#[derive(Debug, Args)]
pub struct Reason {
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP NUMBER"
    #[arg(long = "reason", value_name = "TEXT")]
    pub text: String,
}

/// The reason for a command that has a price.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Charge {
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Charge nothing, for this reason. A large gift needs a second person
    #[arg(long, value_name = "REASON")]
    free: Option<String>,
}

impl Charge {
    /// Whether the command is free, and its reason.
    fn apart(self) -> (bool, String) {
        (self.free.is_some(), self.free.or(self.reason).unwrap_or_default())
    }
}

/// A domain, and why something is done with it.
#[derive(Debug, Args)]
pub struct One {
    /// The domain
    name: String,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
pub struct Update {
    /// The domain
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
    /// A status to set: serverHold, serverRenewProhibited and the like; may be repeated
    #[arg(long, value_name = "STATUS")]
    add: Vec<String>,
    /// A status to remove; may be repeated
    #[arg(long, value_name = "STATUS")]
    remove: Vec<String>,
    /// A name server to add; may be repeated. In a zone without host objects as NAME,ADDRESS,ADDRESS
    #[arg(long, value_name = "HOST")]
    add_ns: Vec<String>,
    /// A name server to remove; may be repeated
    #[arg(long, value_name = "HOST")]
    remove_ns: Vec<String>,
    /// A DS record to add, in quotes: "12345 13 2 49FD…"; may be repeated
    #[arg(long, value_name = "RECORD")]
    add_ds: Vec<Ds>,
    /// A DS record to remove; may be repeated
    #[arg(long, value_name = "RECORD")]
    remove_ds: Vec<Ds>,
    /// The new registrant, by contact handle; "" for none
    #[arg(long, value_name = "HANDLE")]
    registrant: Option<String>,
    /// A contact to add, such as tech=sh8013; may be repeated
    #[arg(long, value_name = "TYPE=HANDLE")]
    add_contact: Vec<ContactLink>,
    /// A contact to remove; may be repeated
    #[arg(long, value_name = "TYPE=HANDLE")]
    remove_contact: Vec<ContactLink>,
}

#[derive(Debug, Args)]
#[group(id = "answer", required = true, args = ["approve", "reject"])]
pub struct Transfer {
    /// The domain
    name: String,
    /// Transfer the domain to the registrar that requested it
    #[arg(long)]
    approve: bool,
    /// Keep the domain at its registrar
    #[arg(long)]
    reject: bool,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
pub struct Renew {
    /// The domain
    name: String,
    /// For how long [default: 1]
    #[arg(long, value_name = "N")]
    years: Option<u16>,
    #[command(flatten)]
    why: Charge,
}

#[derive(Debug, Args)]
pub struct Restore {
    /// The domain
    name: String,
    #[command(flatten)]
    why: Charge,
}

#[derive(Debug, Args)]
pub struct Move {
    /// The domain
    name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    to: String,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
pub struct Class {
    /// The domain
    name: String,
    /// A class of the zone's price list, such as standard
    #[arg(long, value_name = "CLASS")]
    to: String,
    #[command(flatten)]
    why: Reason,
}

impl One {
    pub async fn hold(self, client: &Client) -> Result<Answer, Stop> {
        self.set(client, &[HOLD], &[], "out of the zone").await
    }

    pub async fn unhold(self, client: &Client) -> Result<Answer, Stop> {
        self.set(client, &[], &[HOLD], "no longer held back from the zone").await
    }

    pub async fn lock(self, client: &Client) -> Result<Answer, Stop> {
        self.set(client, &LOCK, &[], "locked").await
    }

    pub async fn unlock(self, client: &Client) -> Result<Answer, Stop> {
        self.set(client, &[], &LOCK, "unlocked").await
    }

    async fn set(self, client: &Client, add: &[&str], remove: &[&str], what: &str) -> Result<Answer, Stop> {
        let [add, remove] = [add, remove].map(|words| words.iter().map(ToString::to_string).collect());
        let update =
            DomainUpdate { name: self.name, add, remove, reason: self.why.text, ..DomainUpdate::default() };
        done(&update.name, what, &client.call(&update).await?)
    }

    pub async fn delete(self, client: &Client) -> Result<Answer, Stop> {
        let delete = DomainDelete { name: self.name, reason: self.why.text };
        done(&delete.name, "deleted", &client.call(&delete).await?)
    }
}

impl Restore {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let (free, reason) = self.why.apart();
        let restore = DomainRestore { name: self.name, free, reason };
        done(&restore.name, "restored", &client.call(&restore).await?)
    }
}

impl Update {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let change = self.change;
        let update = DomainUpdate {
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
        done(&update.name, "changed", &client.call(&update).await?)
    }
}

impl Transfer {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let answer = DomainTransfer { name: self.name, approve: self.approve, reason: self.why.text };
        let what = if answer.approve { "transferred" } else { "not transferred" };
        done(&answer.name, what, &client.call(&answer).await?)
    }
}

impl Renew {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let (free, reason) = self.why.apart();
        let renew = DomainRenew { name: self.name, years: self.years, free, reason };
        done(&renew.name, "renewed", &client.call(&renew).await?)
    }
}

impl Move {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let to_another = DomainMove { name: self.name, to: self.to, reason: self.why.text };
        done(&to_another.name, "moved", &client.call(&to_another).await?)
    }
}

impl Class {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let cheaper = DomainClass { name: self.name, class: self.to, reason: self.why.text };
        done(&cheaper.name, &format!("in the price class {}", cheaper.class), &client.call(&cheaper).await?)
    }
}

/// Reports what was done, and the domain's present state.
fn done(name: &str, what: &str, acted: &Acted) -> Result<Answer, Stop> {
    let head = format!("{name} is {what} (svTRID {})", acted.svtrid);
    let Some(domain) = &acted.domain else {
        return Answer::new(acted, format!("{head}\nThe name is free."));
    };
    Answer::new(acted, format!("{head}\n{}", life(Sheet::default(), domain).text()))
}
