//! The operator's commands for existing domains. Each needs a reason.

use super::{
    Context, Handle, NodeControl,
    domain::{contact_links, domain_view, fee_terms, parse_ds_records, parse_name_servers},
    password::{no_keys, random},
};
use crate::wire::{
    ApiError, ApiErrorKind, DecideTransfer, DeleteDomain, DomainChanged, MoveDomain, RenewDomain,
    RestoreDomain, SetPriceClass, UpdateDomain,
};
use registry::{
    Backend, Command, CommandField,
    crypto::seal,
    domain,
    domain::{DomainAddRem, Period, PeriodUnit, RestoreOp, SecDnsUpdate, TransferOp, info},
    types::authinfo::AuthProof,
};
use storage::View;

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let (name, reason) = (self.name.clone(), self.reason.clone());
        let update = update_command(&context.view().await?, self)?;
        change_domain(context, &name, &reason, Command::DomainUpdate(Box::new(update))).await
    }
}

fn update_command(view: &View, request: UpdateDomain) -> Result<domain::DomainUpdate, ApiError> {
    let name = request.name;
    let part = |statuses, hosts, contacts| {
        let hosts = parse_name_servers(view, &name, hosts)?;
        Ok::<_, ApiError>(DomainAddRem { hosts, contacts: contact_links(contacts), statuses })
    };
    let secdns = SecDnsUpdate {
        add: parse_ds_records(&request.add_ds)?,
        rem: parse_ds_records(&request.remove_ds)?,
        ..SecDnsUpdate::default()
    };
    Ok(domain::DomainUpdate {
        add: part(request.add, request.add_name_servers, request.add_contacts)?,
        rem: part(request.remove, request.remove_name_servers, request.remove_contacts)?,
        registrant: request.registrant,
        authinfo: None,
        secdns: Some(secdns).filter(|secdns| *secdns != SecDnsUpdate::default()),
        name,
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DeleteDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let delete = domain::DomainDelete { name: self.name.clone(), cltrid: None };
        change_domain(context, &self.name, &self.reason, Command::DomainDelete(delete)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RenewDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let (_, found, _) = info::find(&context.view().await?, &context.actor, &self.name)?;
        let period = self.years.map(|number| Period { number, unit: PeriodUnit::Year });
        let renew = domain::DomainRenew { name: self.name.clone(), from: found.expiry.date(), period };
        change_domain(
            context,
            &self.name,
            &self.reason,
            Command::DomainRenew(renew).with_terms(fee_terms(self.free)),
        )
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RestoreDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let (site, name) = (context.services(), CommandField::Object.parse_name(&self.name)?);
        let about =
            seal::SealContext { repository: &site.repository, kind: "restore_report", handle: name.as_str() };
        let report = site.keys.seal(&about, random()?, self.reason.as_bytes()).map_err(|_| no_keys())?;
        let restore = domain::DomainRestore {
            name: self.name.clone(),
            op: RestoreOp::Report,
            report: Some(report),
            change: None,
        };
        change_domain(
            context,
            &self.name,
            &self.reason,
            Command::DomainRestore(restore).with_terms(fee_terms(self.free)),
        )
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DecideTransfer {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let op = if self.approve { TransferOp::Approve } else { TransferOp::Reject };
        let command =
            domain::DomainTransfer { name: self.name.clone(), op, period: None, proof: AuthProof::Missing };
        change_domain(context, &self.name, &self.reason, Command::DomainTransfer(command)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for MoveDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let command = domain::DomainMove { name: self.name.clone(), to: self.to };
        change_domain(context, &self.name, &self.reason, Command::DomainMove(command)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetPriceClass {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainChanged, ApiError> {
        let command = domain::DomainSetClass { name: self.name.clone(), class: self.class };
        change_domain(context, &self.name, &self.reason, Command::DomainSetClass(command)).await
    }
}

/// Executes a command with a reason, and returns the domain's new state.
async fn change_domain<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    name: &str,
    reason: &str,
    command: Command,
) -> Result<DomainChanged, ApiError> {
    let (svtrid, _) = context.write_with_reason(reason, command).await?;
    let domain = match domain_view(&context.view().await?, &context.actor, name) {
        Ok(domain) => Some(domain),
        Err(error) if error.kind == ApiErrorKind::Refused => None,
        Err(error) => return Err(error),
    };
    Ok(DomainChanged { svtrid: svtrid.to_string(), domain })
}
