//! Hosts: showing and changing them as the operator.

use super::{Context, Handle, NodeControl};
use crate::wire::{
    ApiError, ApiErrorKind, CreateHost, DateTime, DeleteHost, HostChanged, HostView, ShowHost, UpdateHost,
};
use registry::{
    Backend, Command,
    host::{self, HostAddRem, info},
};
use storage::View;

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowHost {
    async fn handle(self, context: &Context<B, C>) -> Result<HostView, ApiError> {
        host_view(&context.view().await?, &self.name)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateHost {
    async fn handle(self, context: &Context<B, C>) -> Result<HostChanged, ApiError> {
        let sponsor = Some(self.sponsor);
        let create = host::HostCreate { name: self.name.clone(), addresses: self.addresses, sponsor };
        change_host(context, &self.name, &self.reason, Command::HostCreate(Box::new(create))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateHost {
    async fn handle(self, context: &Context<B, C>) -> Result<HostChanged, ApiError> {
        let update = host::HostUpdate {
            name: self.name.clone(),
            add: HostAddRem { addresses: self.add_addresses, statuses: self.add },
            rem: HostAddRem { addresses: self.remove_addresses, statuses: self.remove },
            new_name: self.new_name.clone(),
        };
        let name = self.new_name.as_ref().unwrap_or(&self.name);
        change_host(context, name, &self.reason, Command::HostUpdate(Box::new(update))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DeleteHost {
    async fn handle(self, context: &Context<B, C>) -> Result<HostChanged, ApiError> {
        let delete = Command::HostDelete(host::HostDelete { name: self.name.clone() });
        change_host(context, &self.name, &self.reason, delete).await
    }
}

/// Executes a command with a reason, and returns the host's new state.
async fn change_host<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    name: &str,
    reason: &str,
    command: Command,
) -> Result<HostChanged, ApiError> {
    let (svtrid, _) = context.write_with_reason(reason, command).await?;
    let host = match host_view(&context.view().await?, name) {
        Ok(host) => Some(host),
        Err(error) if error.kind == ApiErrorKind::Refused => None,
        Err(error) => return Err(error),
    };
    Ok(HostChanged { svtrid: svtrid.to_string(), host })
}

fn host_view(view: &View, name: &str) -> Result<HostView, ApiError> {
    let info::HostInfo { roid, host, statuses, sponsor, creator, updater } = info::info(view, name)?;
    Ok(HostView {
        name: host.name.to_string(),
        roid,
        statuses,
        addresses: host.addresses,
        sponsor,
        below: host.superordinate.map(|domain| domain.to_string()),
        created: DateTime(host.created),
        creator,
        updated: host.updated.map(DateTime),
        updater,
    })
}
