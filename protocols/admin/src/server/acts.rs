//! The operator's commands for existing domains. Each needs a reason.

use super::{
    Context, Control, Handle,
    domain::{links, name_servers, records, terms, view_of},
    password::{keyless, random},
};
use crate::wire::{
    Acted, DomainClass, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
    Failure, Kind,
};
use registry::{
    About, Backend, Verb,
    authinfo::AuthProof,
    domain::{self, Part, Period, RestoreOp, SecDnsUpdate, TransferOp, Unit, info},
    seal,
};
use storage::View;

impl<B: Backend, C: Control> Handle<B, C> for DomainUpdate {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let (name, reason) = (self.name.clone(), self.reason.clone());
        let update = update(&context.view().await?, self)?;
        act(context, &name, &reason, Verb::DomainUpdate(Box::new(update))).await
    }
}

fn update(view: &View, asked: DomainUpdate) -> Result<domain::DomainUpdate, Failure> {
    let name = asked.name;
    let part = |statuses, hosts, contacts| {
        let hosts = name_servers(view, &name, hosts)?;
        Ok::<_, Failure>(Part { hosts, contacts: links(contacts), statuses })
    };
    let secdns = SecDnsUpdate {
        add: records(&asked.add_ds)?,
        rem: records(&asked.remove_ds)?,
        ..SecDnsUpdate::default()
    };
    Ok(domain::DomainUpdate {
        add: part(asked.add, asked.add_name_servers, asked.add_contacts)?,
        rem: part(asked.remove, asked.remove_name_servers, asked.remove_contacts)?,
        registrant: asked.registrant,
        authinfo: None,
        secdns: Some(secdns).filter(|secdns| *secdns != SecDnsUpdate::default()),
        name,
    })
}

impl<B: Backend, C: Control> Handle<B, C> for DomainDelete {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let delete = domain::DomainDelete { name: self.name.clone(), cltrid: None };
        act(context, &self.name, &self.reason, Verb::DomainDelete(delete)).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DomainRenew {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let (_, found, _) = info::find(&context.view().await?, &context.by, &self.name)?;
        let period = self.years.map(|number| Period { number, unit: Unit::Year });
        let renew = domain::DomainRenew { name: self.name.clone(), from: found.expiry.date(), period };
        act(context, &self.name, &self.reason, Verb::DomainRenew(renew).with_terms(terms(self.free))).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DomainRestore {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let (site, name) = (context.site(), About::Object.name(&self.name)?);
        let about =
            seal::Context { repository: &site.repository, kind: "restore_report", handle: name.as_str() };
        let report = site.keys.seal(&about, random()?, self.reason.as_bytes()).map_err(|_| keyless())?;
        let restore = domain::DomainRestore {
            name: self.name.clone(),
            op: RestoreOp::Report,
            report: Some(report),
            change: None,
        };
        act(context, &self.name, &self.reason, Verb::DomainRestore(restore).with_terms(terms(self.free)))
            .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DomainTransfer {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let op = if self.approve { TransferOp::Approve } else { TransferOp::Reject };
        let answer =
            domain::DomainTransfer { name: self.name.clone(), op, period: None, proof: AuthProof::Missing };
        act(context, &self.name, &self.reason, Verb::DomainTransfer(answer)).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DomainMove {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let to_another = domain::DomainMove { name: self.name.clone(), to: self.to };
        act(context, &self.name, &self.reason, Verb::DomainMove(to_another)).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for DomainClass {
    async fn handle(self, context: &Context<B, C>) -> Result<Acted, Failure> {
        let cheaper = domain::DomainClass { name: self.name.clone(), class: self.class };
        act(context, &self.name, &self.reason, Verb::DomainClass(cheaper)).await
    }
}

/// Carries out a command with a reason, and returns the domain's new state.
async fn act<B: Backend, C: Control>(
    context: &Context<B, C>,
    name: &str,
    reason: &str,
    verb: Verb,
) -> Result<Acted, Failure> {
    let (svtrid, _) = context.act(reason, verb).await?;
    let domain = match view_of(&context.view().await?, &context.by, name) {
        Ok(domain) => Some(domain),
        Err(failure) if failure.kind == Kind::Refused => None,
        Err(failure) => return Err(failure),
    };
    Ok(Acted { svtrid: svtrid.to_string(), domain })
}
