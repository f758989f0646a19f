//! `namingo-admin domain …`

pub(crate) mod actions;
pub(crate) mod list;

use crate::{
    input::password::secret,
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use operations::{
    ContactLink, ContactType, CreateDomain, DeletePreview, DomainView, DsRecord, RefundView, Secret,
    ShowDomain,
};

#[derive(Debug, Subcommand)]
pub enum DomainCommand {
    /// Register a domain for a registrar, even if the name is reserved.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain create nic.example --registrar alpha --years 10\n  \
        namingo-admin domain create shop.test --registrar alpha --registrant sh8013 --admin sh8013 \\\n      \
        --tech sh8014 --ns ns1.example.net --ns ns2.example.net")]
    Create(Box<CreateArgs>),
    /// Show everything about a domain: its state, and what happens next.
    #[command(after_long_help = "Example:\n  namingo-admin domain show example.test")]
    Show {
        /// The domain
        name: String,
    },
    /// List domains by name: all, or those that match the filters.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain list --registrar alpha --expires-before 2027-04-01\n  \
        namingo-admin domain list --tld example --status serverHold")]
    List(list::ListArgs),
    /// Find domains by a part of their names.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain search bank --tld example\n  \
        namingo-admin domain search 'shop*'")]
    Search(list::SearchArgs),
    /// Count domains: all, or those that match the filters.
    #[command(after_long_help = "Example:\n  namingo-admin domain count --registrar alpha")]
    Count(list::CountArgs),
    /// Take a domain out of the zone. It stays registered.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain hold bad.example --reason \"phishing, case 1207\"")]
    Hold(actions::DomainArgs),
    /// Put a domain back into the zone.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain unhold bad.example --reason \"case 1207 is closed\"")]
    Unhold(actions::DomainArgs),
    /// Lock a domain: its registrar can renew it, and nothing else.
    ///
    /// The lock sets serverUpdateProhibited, serverDeleteProhibited and serverTransferProhibited. It cancels a transfer
    /// that waits for an answer.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain lock bank.example --reason \"requested by its registrant\"")]
    Lock(actions::DomainArgs),
    /// Remove the lock of a domain.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain unlock bank.example --reason \"new name servers, ticket 912\"")]
    Unlock(actions::DomainArgs),
    /// Change a domain: the registry's statuses, name servers, DS records, contacts.
    ///
    /// Client statuses don't stop you. A server status does: remove it first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain update bad.example --add serverRenewProhibited --reason \"court order 12/27\"\n  \
        namingo-admin domain update bad.example --remove-ns ns1.bad.example --add-ns ns.sinkhole.example \\\n      \
        --reason \"URS 4711: suspended\"")]
    Update(Box<actions::UpdateArgs>),
    /// Delete a domain, as its registrar would.
    ///
    /// In the add grace period the name is free at once. Later it can be restored for some time; `domain show` says how long.
    /// Client statuses don't stop you. A server status does: remove it first.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain delete bad.example --reason \"court order 12/27\"")]
    Delete(actions::DomainArgs),
    /// Renew a domain; its registrar is charged.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain renew nic.example --years 2 --reason \"a name of the registry\"")]
    Renew(actions::RenewArgs),
    /// Restore a deleted domain at once. Its registrar is charged.
    ///
    /// Works until the end of the redemption period. No report is needed.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain restore shop.example --reason \"deleted by mistake, ticket 881\"")]
    Restore(actions::RestoreArgs),
    /// Approve or reject a pending transfer for the registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain transfer shop.example --approve --reason \"alpha does not answer, ticket 913\"")]
    Transfer(actions::TransferArgs),
    /// Move a domain to another registrar, free of charge and without renewing it.
    ///
    /// The expiry stays. The authInfo is unset, subordinate hosts go with it, and a pending transfer is cancelled.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain move shop.example --to beta --reason \"alpha lost its accreditation\"")]
    Move(actions::MoveArgs),
    /// Move a domain to a cheaper price class.
    ///
    /// No renewal, transfer or restore may cost its registrar more than before, so you can't undo this. It needs
    /// four-eyes approval. Nothing is refunded. The premium list stays as it is, and counts again once the name is free.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain set-class shop.example --to standard --reason \"listed as premium by mistake\"")]
    #[command(alias = "class")]
    SetClass(actions::SetClassArgs),
}

#[derive(Debug, Args)]
pub struct CreateArgs {
    /// The domain
    name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    registrar: String,
    /// How long, 1 to 10 [default: 1]
    #[arg(long, value_name = "N")]
    years: Option<u16>,
    /// The registrant, by contact handle
    #[arg(long, value_name = "HANDLE")]
    registrant: Option<String>,
    /// An administrative contact
    #[arg(long, value_name = "HANDLE")]
    admin: Vec<String>,
    /// A billing contact
    #[arg(long, value_name = "HANDLE")]
    billing: Vec<String>,
    /// A technical contact
    #[arg(long, value_name = "HANDLE")]
    tech: Vec<String>,
    /// A name server. In a TLD without host objects as NAME,ADDRESS,ADDRESS
    #[arg(long, value_name = "HOST")]
    ns: Vec<String>,
    /// A DS record as in a zone file, in quotes: "12345 13 2 49FD…"
    #[arg(long, value_name = "RECORD")]
    ds: Vec<DsRecord>,
    /// The authorization information [default: unset, so that it can't be transferred]
    #[arg(long, value_name = "TEXT", value_parser = secret)]
    authinfo: Option<Secret>,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
    /// Waive the fee, for this reason. A large waiver needs four-eyes approval
    #[arg(long = "waive-fee", alias = "free", value_name = "REASON", conflicts_with = "reason")]
    free: Option<String>,
}

impl DomainCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            DomainCommand::Create(create) => {
                let sponsor = create.registrar.clone();
                let created = client.call(&create.into_request()).await?;
                let warning =
                    created.warning.as_ref().map(|text| format!("\nWarning: {text}")).unwrap_or_default();
                let text = format!(
                    "{} is registered for {sponsor} until {} (svTRID {}){warning}",
                    created.name, created.expiry, created.svtrid
                );
                CommandOutput::new(&created, text)
            }
            DomainCommand::Show { name } => {
                let reply = client.call(&ShowDomain { name }).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            DomainCommand::List(list) => list.run(&client).await,
            DomainCommand::Search(search) => search.run(&client).await,
            DomainCommand::Count(count) => count.run(&client).await,
            DomainCommand::Update(update) => update.run(&client).await,
            DomainCommand::Hold(one) => one.hold(&client).await,
            DomainCommand::Unhold(one) => one.unhold(&client).await,
            DomainCommand::Lock(one) => one.lock(&client).await,
            DomainCommand::Unlock(one) => one.unlock(&client).await,
            DomainCommand::Delete(one) => one.delete(&client).await,
            DomainCommand::Renew(renew) => renew.run(&client).await,
            DomainCommand::Restore(restore) => restore.run(&client).await,
            DomainCommand::Transfer(transfer) => transfer.run(&client).await,
            DomainCommand::SetClass(class) => class.run(&client).await,
            DomainCommand::Move(args) => args.run(&client).await,
        }
    }
}

impl CreateArgs {
    fn into_request(self) -> CreateDomain {
        let by_role = [
            (ContactType::Admin, self.admin),
            (ContactType::Billing, self.billing),
            (ContactType::Tech, self.tech),
        ];
        let contacts = by_role
            .into_iter()
            .flat_map(|(role, handles)| handles.into_iter().map(move |handle| ContactLink { role, handle }));
        CreateDomain {
            name: self.name,
            sponsor: self.registrar,
            years: self.years,
            registrant: self.registrant,
            contacts: contacts.collect(),
            name_servers: self.ns,
            ds: self.ds,
            authinfo: self.authinfo,
            free: self.free.is_some(),
            reason: self.free.unwrap_or(self.reason),
        }
    }
}

fn render(d: &DomainView) -> String {
    with_lifecycle(KeyValues::default().with("domain", &d.name), d)
        .with_optional("label is", d.mark)
        .with_optional("registrant", d.registrant.as_ref())
        .with_each("contact", d.contacts.iter().map(|link| format!("{} {}", link.role, link.handle)))
        .with_each("name server", &d.name_servers)
        .with_each("subordinate", &d.subordinate_hosts)
        .with_each("DS", &d.ds)
        .with("authInfo", if d.authinfo_set { "set" } else { "unset" })
        .with("created", &render_time_and_actor(d.created, d.creator.as_deref()))
        .with_optional(
            "updated",
            d.updated.map(|updated| render_time_and_actor(updated, d.updater.as_deref())),
        )
        .with("ROID", &d.roid)
        .text()
}

/// The domain's present state, and its next deadlines.
pub fn with_lifecycle(fields: KeyValues, d: &DomainView) -> KeyValues {
    let (lifecycle, is_deleted) = (&d.life, d.statuses.iter().any(|status| status == "pendingDelete"));
    let transfer = lifecycle.transfer.as_ref().map(|transfer| {
        format!(
            "{} requested it on {}; {} can answer until {}",
            transfer.to, transfer.requested, d.sponsor, transfer.until
        )
    });
    fields
        .with("registrar", &d.sponsor)
        .with("expires", &d.expiry)
        .with_each("status", &d.statuses)
        .with_each(
            "period",
            lifecycle.periods.iter().map(|period| format!("{} until {}", period.status, period.until)),
        )
        .with_optional("transfer", transfer)
        .with_optional("unverified", lifecycle.verification.as_ref())
        .with_optional("next", lifecycle.next.as_ref().map(|next| format!("{}: {}", next.at, next.what)))
        .with_optional("if deleted", (!is_deleted).then(|| render_delete_preview(&lifecycle.delete_now)))
}

fn render_delete_preview(delete: &DeletePreview) -> String {
    if let Some(reason) = &delete.refused {
        return format!("refused: {reason}");
    }
    let then = if delete.frees { "the name is free at once" } else { "it can be restored for a time" };
    let years = |refund: &RefundView| match refund.years {
        1 => format!("{} of 1 year", refund.what),
        years => format!("{} of {years} years", refund.what),
    };
    match delete.refunds.iter().map(years).collect::<Vec<_>>() {
        none if none.is_empty() => format!("{then}; nothing is refunded"),
        refunds => format!("{then}; refunded: {}", refunds.join(", ")),
    }
}

fn render_time_and_actor(instant: impl std::fmt::Display, by: Option<&str>) -> String {
    match by {
        Some(by) => format!("{instant} by {by}"),
        None => instant.to_string(),
    }
}
