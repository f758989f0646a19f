//! The operator's commands for existing domains. Each has a reason, which the journal keeps and the sponsor reads in a
//! message.

use super::{
    ContactLink, DomainView, DsRecord, NameStateView,
    input::{contact_links, fee_terms, parse_dnssec, parse_name_servers},
    show::domain_view,
};
use crate::{
    ApiError, Context, Mutation,
    api_error::ApiErrorKind,
    auth::password_hasher::no_keys,
    operation::{MutationReply, Prepared, SubmittedCommand},
};
use clap::Args;
use registry::{
    Command, CommandField,
    auth::Permission,
    domain::{self, DomainAddRem, Period, PeriodUnit, RestoreOp, SecDnsUpdate, TransferOp, info},
    types::{authinfo::AuthProof, epp_status::Status},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Changes a domain: its server statuses, and anything that its sponsor could change.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct UpdateDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Statuses to set: serverHold, serverRenewProhibited and the like
    #[arg(long, value_name = "STATUS", group = "change")]
    pub add: Vec<String>,
    /// Statuses to remove
    #[arg(long, value_name = "STATUS", group = "change")]
    pub remove: Vec<String>,
    /// The measure whose statuses are in `add` or `remove`. Only the same measure lifts them. Without it, they are those
    /// of the measure `update`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub measure: Option<crate::domain::StatusPreset>,
    /// Name servers to add. In a TLD without host objects as NAME,ADDRESS,ADDRESS
    #[arg(long = "add-ns", value_name = "HOST", group = "change")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub add_name_servers: Vec<String>,
    /// Name servers to remove
    #[arg(long = "remove-ns", value_name = "HOST", group = "change")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub remove_name_servers: Vec<String>,
    /// DS records to add; on the command line in quotes: "12345 13 2 49FD…"
    #[arg(long, value_name = "RECORD", group = "change")]
    pub add_ds: Vec<DsRecord>,
    /// DS records to remove
    #[arg(long, value_name = "RECORD", group = "change")]
    pub remove_ds: Vec<DsRecord>,
    /// DNSKEY records to add, in a TLD with dnssec = "key"; on the command line in quotes: "257 3 13 mdss…"
    #[arg(long = "add-key", value_name = "RECORD", group = "change")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub add_keys: Vec<String>,
    /// DNSKEY records to remove
    #[arg(long = "remove-key", value_name = "RECORD", group = "change")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remove_keys: Vec<String>,
    /// Remove all DS and DNSKEY records, before any are added
    #[arg(long, group = "change")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub remove_dnssec: bool,
    /// The new registrant, by contact handle; "" for none
    #[arg(long, value_name = "HANDLE", group = "change")]
    pub registrant: Option<String>,
    /// Contacts to add; on the command line as tech=sh8013
    #[arg(long = "add-contact", value_name = "TYPE=HANDLE", group = "change")]
    pub add_contacts: Vec<ContactLink>,
    /// Contacts to remove
    #[arg(long = "remove-contact", value_name = "TYPE=HANDLE", group = "change")]
    pub remove_contacts: Vec<ContactLink>,
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP
    /// NUMBER"
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for UpdateDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let reason = self.reason.clone();
        // the rule asks for this permission only if nothing else changes
        if self.add.iter().chain(&self.remove).any(|word| Status::parse(word) == Some(Status::ServerHold)) {
            context.ensure_permission(&view, Permission::DomainHold)?;
        }
        let measure = super::staff_measure(context.actor(), self.measure, &self.add, &self.remove)?;
        let update = domain::DomainUpdate { measure, ..update_command(&view, self)? };
        Ok(Prepared::with_reason(Command::DomainUpdate(Box::new(update)), reason))
    }
}

/// Deletes a domain as its sponsor would, but ignores the clients' prohibitions.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP
    /// NUMBER"
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for DeleteDomain {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = domain::DomainDelete { name: self.name, cltrid: None };
        Ok(Prepared::with_reason(Command::DomainDelete(delete), self.reason))
    }
}

/// Renews a domain. Its sponsor pays.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RenewDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// For how many years [default: 1]
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub years: Option<u16>,
    /// Waives the fee: the sponsor pays nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(skip)]
    pub free: bool,
    /// Why this is done. The journal keeps it, and the sponsor reads it in a poll message.
    #[arg(skip)]
    pub reason: String,
}

impl Mutation for RenewDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let (_, found, _) = info::find(&context.view().await?, context.actor(), &self.name)?;
        Ok(self.prepare_from(found.expiry.date()))
    }
}

impl RenewDomain {
    /// Renews only if the domain still expires on this date, as `2027-03-01`. So a form that is sent twice renews once.
    pub fn prepare_from(self, expiry_date: String) -> Prepared {
        let period = self.years.map(|number| Period { number, unit: PeriodUnit::Year });
        let renew = domain::DomainRenew { name: self.name, from: expiry_date, period };
        Prepared::with_reason(Command::DomainRenew(renew).with_terms(fee_terms(self.free)), self.reason)
    }
}

/// Restores a deleted domain at once, until its purge. The reason also serves as the restore report.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RestoreDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Waives the fee: the sponsor pays nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(skip)]
    pub free: bool,
    /// The number of the case that deleted the domain, if one did. Its measure is lifted
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CASE")]
    pub overrule_case: Option<u64>,
    /// Why this is done. The journal keeps it, and the sponsor reads it in a poll message.
    #[arg(skip)]
    pub reason: String,
}

impl Mutation for RestoreDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let report = self.reason.clone();
        self.prepare_with_report(context, &report)
    }
}

impl RestoreDomain {
    /// Restores with a report that is separate from the reason. It is sealed, because it may contain personal data.
    pub fn prepare_with_report(self, context: &Context, report: &str) -> Result<Prepared, ApiError> {
        let services = context.services();
        let name = CommandField::Object.parse_name(&self.name)?;
        let report =
            domain::seal_report(&services.keys, &services.repository, name.as_str(), random::bytes(), report)
                .map_err(|_| no_keys())?;
        let restore = domain::DomainRestore {
            name: self.name,
            op: RestoreOp::Report,
            report: Some(report),
            change: None,
            overrules_case: self.overrule_case,
        };
        Ok(Prepared::with_reason(
            Command::DomainRestore(restore).with_terms(fee_terms(self.free)),
            self.reason,
        ))
    }
}

/// Approves or rejects a pending transfer instead of the sponsor.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DecideTransfer {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Transfer the domain to the registrar that requested it. Otherwise the transfer is rejected
    #[arg(long)]
    pub approve: bool,
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP
    /// NUMBER"
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for DecideTransfer {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let op = if self.approve { TransferOp::Approve } else { TransferOp::Reject };
        Ok(Prepared::with_reason(transfer_command(self.name, op, AuthProof::Missing), self.reason))
    }
}

pub(super) fn transfer_command(name: String, op: TransferOp, proof: AuthProof) -> Command {
    Command::DomainTransfer(domain::DomainTransfer { name, op, period: None, proof })
}

/// Moves a domain to another registrar, in any state. This adds no year and costs nothing.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long, value_name = "CLID")]
    pub to: String,
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP
    /// NUMBER"
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for MoveDomain {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let command = domain::DomainMove { name: self.name, to: self.to };
        Ok(Prepared::with_reason(Command::DomainMove(command), self.reason))
    }
}

/// Moves a domain to a price class that costs its sponsor no more than the present one.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetPriceClass {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// A class of the TLD's price list, such as standard
    #[arg(long = "to", value_name = "CLASS")]
    pub class: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for SetPriceClass {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let command = domain::DomainSetClass { name: self.name, class: self.class };
        Ok(Prepared::with_reason(Command::DomainSetClass(command), self.reason))
    }
}

/// The command was executed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainChanged {
    pub svtrid: String,
    /// The domain's new state; `None`: the name is free.
    pub domain: Option<DomainView>,
    /// The state of a name that is free, while the zone still has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purged: Option<NameStateView>,
    /// What it has charged or refunded, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub charges: Vec<String>,
    /// What would have stopped a registrar.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for DomainChanged {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<DomainChanged, ApiError> {
        let view = context.view().await?;
        let name = submitted.command.object();
        let domain = match domain_view(&view, context.actor(), &name) {
            Err(error) if error.kind == ApiErrorKind::Refused => None,
            found => Some(found?),
        };
        let purged = if domain.is_none() { NameStateView::of_purged(&view, &name)? } else { None };
        let SubmittedCommand { svtrid, charges, warnings, unchanged, .. } = submitted;
        Ok(DomainChanged { svtrid: svtrid.to_string(), domain, purged, charges, warnings, unchanged })
    }
}

fn update_command(view: &View, request: UpdateDomain) -> Result<domain::DomainUpdate, ApiError> {
    let name = request.name;
    let add_rem = |statuses, hosts, contacts| {
        let hosts = parse_name_servers(view, &name, hosts)?;
        Ok::<_, ApiError>(DomainAddRem { hosts, contacts: contact_links(contacts), statuses })
    };
    let secdns = SecDnsUpdate {
        add: parse_dnssec(&name, &request.add_ds, &request.add_keys)?,
        rem: parse_dnssec(&name, &request.remove_ds, &request.remove_keys)?,
        rem_all: request.remove_dnssec,
        ..SecDnsUpdate::default()
    };
    Ok(domain::DomainUpdate {
        add: add_rem(request.add, request.add_name_servers, request.add_contacts)?,
        rem: add_rem(request.remove, request.remove_name_servers, request.remove_contacts)?,
        registrant: request.registrant,
        authinfo: None,
        secdns: Some(secdns).filter(|secdns| *secdns != SecDnsUpdate::default()),
        name,
        ..domain::DomainUpdate::default()
    })
}
