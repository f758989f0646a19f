//! `namingo-admin domain …`

mod change_report;
mod charge;
pub(crate) mod list;
mod pending_creates;
pub(crate) mod presets;
pub(crate) mod transfer;

use crate::{
    commands::audit::history::{AsOfArgs, ObjectArgs, show_as_of},
    output::{
        columns::{KeyValues, columns, or_dash},
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use change_report::render_change;
use charge::ChargeArgs;
use clap::{ArgGroup, Args, Subcommand};
use operations::{
    audit::HistoryObjectKind,
    domain::{
        ApproveCreate, CheckDomains, ContactLink, ContactType, CreateDomain, DecideTransfer, DeleteDomain,
        DeletePreview, DomainAvailability, DomainView, ExemptDomainView, ListExpiryExemptions,
        ListPendingCreates, MoveDomain, RefundView, RejectCreate, RenewDomain, RestoreDomain,
        SetExpiryExemption, SetPriceClass, ShowDomain, StatusPreset, UpdateDomain,
    },
};
use presets::{DomainArgs, update};
use registry::{host::Dependents, types::idn::both_forms};

#[derive(Debug, Subcommand)]
pub enum DomainCommand {
    /// Register a domain for a registrar, even if the name is reserved.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain create nic.example --registrar alpha --years 10\n  \
        namingo-admin domain create shop.test --registrar alpha --registrant sh8013 --admin sh8013 \\\n      \
        --tech sh8014 --ns ns1.example.net --ns ns2.example.net")]
    Create(Box<CreateDomainArgs>),
    /// Show everything about a domain: its state, and what happens next.
    #[command(after_long_help = "Example:\n  namingo-admin domain show example.test")]
    Show(AsOfArgs<ShowDomain>),
    /// Check whether names can be registered.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain check shop.example bank.example\n  \
        namingo-admin domain check nic.example --registrar alpha")]
    Check(CheckDomains),
    /// List domains by name: all, or those that match the filters.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain list --registrar alpha --expires-before 2027-04-01\n  \
        namingo-admin domain list --expiring 14d\n  \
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
    /// Show who changed a domain, when and why, with the earlier values.
    #[command(after_long_help = "Example:\n  namingo-admin domain history shop.example")]
    History(ObjectArgs),
    /// Take a domain out of the zone. It stays registered.
    ///
    /// The zone follows a moment later. The line `DNS` of the reply and of `domain show` says whether it has.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain hold bad.example --reason \"phishing, case 1207\"")]
    Hold(DomainArgs),
    /// Undo `domain hold`. A hold of `domain update`, a case, verification or expiry stays.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain unhold bad.example --reason \"case 1207 is closed\"")]
    Unhold(DomainArgs),
    /// Lock a domain: its registrar can renew it, and nothing else.
    ///
    /// The lock sets serverUpdateProhibited, serverDeleteProhibited and serverTransferProhibited. It cancels a transfer
    /// that waits for an answer, and suspends DS automation.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain lock bank.example --reason \"requested by its registrant\"")]
    Lock(DomainArgs),
    /// Undo `domain lock`. The statuses of `domain update`, a case or a registry lock stay.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain unlock bank.example --reason \"new name servers, ticket 912\"")]
    Unlock(DomainArgs),
    /// Change a domain: the registry's statuses, name servers, DS records, contacts.
    ///
    /// Client statuses don't stop you. A server status does: remove it first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain update bad.example --add serverRenewProhibited --reason \"court order 12/27\"\n  \
        namingo-admin domain update bad.example --remove-ns ns1.bad.example --add-ns ns.sinkhole.example \\\n      \
        --reason \"URS 4711: suspended\"")]
    Update(Box<UpdateDomain>),
    /// Delete a domain, as its registrar would.
    ///
    /// In the add grace period the name is free at once. Later it can be restored for some time; `domain show` says how
    /// long. Client statuses don't stop you. A server status does: remove it first.
    ///
    /// Its registrar can restore it. For a court order or abuse, take the measure `delete` in a case instead.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain delete shop.example --reason \"alpha asked for it, ticket 880\"")]
    Delete(DeleteDomain),
    /// Renew a domain; its registrar is charged.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain renew nic.example --years 2 --reason \"a name of the registry\"")]
    Renew {
        #[command(flatten)]
        request: RenewDomain,
        #[command(flatten)]
        charge: ChargeArgs,
    },
    /// Restore a deleted domain at once. Its registrar is charged.
    ///
    /// Works until the purge, so also after the redemption period. No report is needed.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain restore shop.example --reason \"deleted by mistake, ticket 881\"")]
    Restore {
        #[command(flatten)]
        request: RestoreDomain,
        #[command(flatten)]
        charge: ChargeArgs,
    },
    /// List the domains that wait for approval, in TLDs with pending_create_days.
    #[command(after_long_help = "Example:\n  namingo-admin domain pending --tld gov.example")]
    Pending(ListArgs<ListPendingCreates>),
    /// Approve a pending create. The term begins now, and the registrar is charged.
    #[command(after_long_help = "Example:\n  namingo-admin domain approve tax.gov.example")]
    Approve(ApproveCreate),
    /// Reject a pending create. The name is free again, and the registrar pays nothing.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain reject tax.gov.example --reason \"not a public body\"")]
    Reject(RejectCreate),
    /// Approve or reject a pending transfer for the registrar.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain transfer shop.example --approve --reason \"alpha does not answer, ticket 913\"")]
    #[command(group = ArgGroup::new("decision").required(true).args(["approve", "reject"]))]
    Transfer {
        #[command(flatten)]
        request: DecideTransfer,
        /// Keep the domain at its registrar
        #[arg(long)]
        reject: bool,
    },
    /// Move a domain to another registrar, free of charge and without renewing it.
    ///
    /// The expiry stays. The authInfo is unset, subordinate hosts go with it, and a pending transfer is cancelled.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain move shop.example --to beta --reason \"alpha lost its accreditation\"")]
    Move(MoveDomain),
    /// Move a domain to a cheaper price class.
    ///
    /// No renewal, transfer or restore may cost its registrar more than before, so you can't undo this. It needs
    /// four-eyes approval. Nothing is refunded. The premium list stays as it is, and counts again once the name is
    /// free.
    #[command(after_long_help = "Example:\n  \
        namingo-admin domain set-class shop.example --to standard --reason \"listed as premium by mistake\"")]
    SetClass(SetPriceClass),
    /// Exempt a domain from expiry, or end that.
    ///
    /// At each expiry the domain gets another year, and its registrar pays nothing. This needs four-eyes approval. It
    /// doesn't prevent a delete or a transfer: `domain lock` does.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin domain exempt nic.example --reason \"a name of the registry\"\n  \
        namingo-admin domain exempt old.example --remove --reason \"no longer in use\"")]
    Exempt(SetExpiryExemption),
    /// List the domains that are exempt from expiry.
    #[command(after_long_help = "Example:\n  namingo-admin domain exemptions")]
    Exemptions(ListOptions),
}

#[derive(Debug, Args)]
pub struct CreateDomainArgs {
    #[command(flatten)]
    request: CreateDomain,
    /// Administrative contacts
    #[arg(long, value_name = "HANDLE")]
    admin: Vec<String>,
    /// Billing contacts
    #[arg(long, value_name = "HANDLE")]
    billing: Vec<String>,
    /// Technical contacts
    #[arg(long, value_name = "HANDLE")]
    tech: Vec<String>,
    /// Waive the fee, for this reason. A waiver needs four-eyes approval
    #[arg(long, value_name = "REASON", conflicts_with = "reason")]
    waive_fee: Option<String>,
}

impl DomainCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            DomainCommand::Create(create) => create.run(&client).await,
            DomainCommand::Show(AsOfArgs { request, as_of: Some(as_of) }) => {
                show_as_of(&client, HistoryObjectKind::Domain, request.name, as_of).await
            }
            DomainCommand::Show(AsOfArgs { request, as_of: None }) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            DomainCommand::Check(request) => check(&client, &request).await,
            DomainCommand::List(list) => list.run(&client).await,
            DomainCommand::Search(search) => search.run(&client).await,
            DomainCommand::Count(count) => count.run(&client).await,
            DomainCommand::History(args) => args.run(&client, HistoryObjectKind::Domain).await,
            DomainCommand::Hold(args) => update(&client, args.impose(StatusPreset::Hold), "on hold").await,
            DomainCommand::Unhold(args) => {
                update(&client, args.lift(StatusPreset::Hold), "no longer held back from the zone").await
            }
            DomainCommand::Lock(args) => update(&client, args.impose(StatusPreset::Lock), "locked").await,
            DomainCommand::Unlock(args) => update(&client, args.lift(StatusPreset::Lock), "unlocked").await,
            DomainCommand::Update(request) => update(&client, *request, "changed").await,
            DomainCommand::Delete(request) => {
                render_change(&request.name, "deleted", &client.call(&request).await?)
            }
            DomainCommand::Renew { mut request, charge } => {
                (request.free, request.reason) = charge.into_parts();
                render_change(&request.name, "renewed", &client.call(&request).await?)
            }
            DomainCommand::Restore { mut request, charge } => {
                (request.free, request.reason) = charge.into_parts();
                render_change(&request.name, "restored", &client.call(&request).await?)
            }
            DomainCommand::Transfer { request, .. } => {
                let what = if request.approve { "transferred" } else { "not transferred" };
                render_change(&request.name, what, &client.call(&request).await?)
            }
            DomainCommand::Pending(args) => pending_creates::list(&client, &args).await,
            DomainCommand::Approve(request) => {
                render_change(&request.name, "approved", &client.call(&request).await?)
            }
            DomainCommand::Reject(request) => {
                render_change(&request.name, "rejected", &client.call(&request).await?)
            }
            DomainCommand::Move(request) => {
                render_change(&request.name, "moved", &client.call(&request).await?)
            }
            DomainCommand::Exempt(request) => {
                let what = if request.remove { "no longer exempt from expiry" } else { "exempt from expiry" };
                render_change(&request.name, what, &client.call(&request).await?)
            }
            DomainCommand::Exemptions(options) => list_exemptions(&client, &options).await,
            DomainCommand::SetClass(request) => {
                let what = format!("in the price class {}", request.class);
                render_change(&request.name, &what, &client.call(&request).await?)
            }
        }
    }
}

async fn check(client: &Client, request: &CheckDomains) -> Result<CommandOutput, CliError> {
    let all = client.call(request).await?;
    let row = |it: &DomainAvailability| {
        let answer = if it.available { "yes" } else { "no" };
        [both_forms(&it.name).into_owned(), answer.to_owned(), or_dash(it.reason.as_ref())]
    };
    if all.iter().all(|it| it.price.is_none()) {
        return CommandOutput::new(
            &all,
            columns(["NAME", "AVAILABLE", "REASON"], &Vec::from_iter(all.iter().map(row))),
        );
    }

    let priced_row = |it: &DomainAvailability| {
        let [name, answer, reason] = row(it);
        let funds = if it.lacks_funds { " (not enough funds)" } else { "" };
        [name, answer, reason, or_dash(it.price.as_ref()) + funds]
    };
    let rows = Vec::from_iter(all.iter().map(priced_row));
    CommandOutput::new(&all, columns(["NAME", "AVAILABLE", "REASON", "PRICE"], &rows))
}

async fn list_exemptions(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListExpiryExemptions {}).await?;
    let row = |it: &ExemptDomainView| [options.name(&it.name), it.registrar.clone(), it.expiry.to_string()];
    let list = options.cut(&mut all)?.rows(["NAME", "REGISTRAR", "RENEWS"], &all, row);
    list.if_empty("No domain is exempt from expiry.").output(&all)
}

impl CreateDomainArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let mut request = self.request;
        for (role, handles) in [
            (ContactType::Admin, self.admin),
            (ContactType::Billing, self.billing),
            (ContactType::Tech, self.tech),
        ] {
            request.contacts.extend(handles.into_iter().map(|handle| ContactLink { role, handle }));
        }
        if let Some(reason) = self.waive_fee {
            (request.free, request.reason) = (true, reason);
        }
        let created = client.call(&request).await?;
        let warning = created.warning.as_ref().map(|text| format!("\nWarning: {text}")).unwrap_or_default();
        let state = match (created.application, created.pending_until) {
            (Some(id), _) => format!("is applied for: application {id} is decided after the phase ends"),
            (None, Some(deadline)) => format!("waits for approval until {deadline}"),
            (None, None) => format!("is registered for {} until {}", request.sponsor, created.expiry),
        };
        let text = format!("{} {state} (svTRID {}){warning}", both_forms(&created.name), created.svtrid);
        let output = CommandOutput::new(&created, text)?.or_unchanged(created.unchanged);
        Ok(output.with_lines(&created.charges).with_warnings(&created.warnings))
    }
}

fn render(d: &DomainView) -> String {
    with_lifecycle(KeyValues::default().with("domain", &both_forms(&d.name)), d)
        .with_optional("IDN table", d.idn_table.as_ref())
        .with_each("variant", d.variants.iter().map(|name| both_forms(name)))
        .with_optional("label is", d.mark)
        .with_optional("registrant", d.registrant.as_ref())
        .with_each("contact", d.contacts.iter().map(|link| format!("{} {}", link.role, link.handle)))
        .with_each("name server", &d.name_servers)
        .with_each("subordinate", &d.subordinate_hosts)
        .with_optional(
            "dependent domains",
            d.dependents.map(|domains| Dependents { domains, is_partial: d.dependents_partial }),
        )
        .with_each("DS", &d.ds)
        .with("authInfo", authinfo_state(d))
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
    let lifecycle = &d.life;
    let is_deleted = d.statuses.iter().any(|status| status == "pendingDelete");
    let transfer = lifecycle.transfer.as_ref().map(|transfer| {
        format!(
            "{} requested it on {}; {} can answer until {}",
            transfer.to, transfer.requested, d.sponsor, transfer.until
        )
    });
    fields
        .with("registrar", &d.sponsor)
        .with("expires", &d.expiry)
        .with("state", &d.state.describe_conditions())
        .with("DNS", &d.state.describe_dns())
        .with_each("status", &d.statuses)
        .with_each("cause", d.causes.iter().map(|it| format!("{}: {}", it.status, render_cause(it))))
        .with_each(
            "period",
            lifecycle.periods.iter().map(|period| format!("{} until {}", period.status, period.until)),
        )
        .with_optional("transfer", transfer)
        .with_optional("unverified", lifecycle.verification.as_ref())
        .with_optional("next", lifecycle.next.as_ref().map(|next| format!("{}: {}", next.at, next.what)))
        .with_optional("if deleted", (!is_deleted).then(|| render_delete_preview(&lifecycle.delete_now)))
}

fn render_cause(cause: &operations::domain::StatusCause) -> String {
    if let Some(measure) = &cause.measure {
        return format!("{} {measure}", cause.cause);
    }
    cause.case.map_or_else(|| cause.cause.as_str().replace('_', " "), |number| format!("case {number}"))
}

fn render_delete_preview(delete: &DeletePreview) -> String {
    if let Some(reason) = &delete.refused {
        return format!("refused: {reason}");
    }
    let then = if delete.frees && delete.delays_registrars_delete {
        "the name is free at once, or after 30 days if its registrar deletes it"
    } else if delete.frees {
        "the name is free at once"
    } else if delete.skips_redemption {
        "its registrar can't restore it"
    } else {
        "it can be restored for a time"
    };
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

fn authinfo_state(domain: &DomainView) -> &'static str {
    match (domain.authinfo_set, domain.authinfo_expired) {
        (false, _) => "unset",
        (true, false) => "set",
        (true, true) => "expired",
    }
}
