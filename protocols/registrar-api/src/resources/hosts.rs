//! Hosts (RFC 5732).

use crate::{
    call::Call,
    entity_tag::EntityTag,
    merge_patch::{Difference, Patch, status_difference},
    paging::{Page, SCAN_STEP},
    problem::Problem,
    route::{Answer, Empty, Route, Success},
    values::{Name, Receipt, Time},
};
use registry::{
    Command, DomainName,
    auth::Permission::{DomainRead, DomainWrite},
    host::{HostAddRem, HostCreate, HostDelete, HostUpdate, info::info},
    reports::Counter,
    types::{epp_status::Status, idn::unicode_name, roid},
    view::paged_lists,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{net::IpAddr, sync::Arc};
use storage::View;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/hosts", "list_hosts", list)
            .scope(DomainRead)
            .paged()
            .summary("Lists your hosts by name."),
        Route::post("/hosts", "create_host", create)
            .scope(DomainWrite)
            .verb("host:create")
            .statuses(&[201])
            .summary("Creates a host."),
        Route::get("/hosts/{name}", "get_host", get)
            .scope(DomainRead)
            .verb("host:info")
            .summary("Shows a host."),
        Route::patch("/hosts/{name}", "update_host", update)
            .scope(DomainWrite)
            .verb("host:update")
            .summary("Changes or renames a host."),
        Route::delete("/hosts/{name}", "delete_host", delete)
            .scope(DomainWrite)
            .verb("host:delete")
            .summary("Deletes a host that no domain uses."),
    ]
}

/// A name server.
#[derive(Serialize, JsonSchema)]
struct Host {
    name: String,
    unicode_name: String,
    roid: String,
    /// The statuses of RFC 5732.
    statuses: Vec<String>,
    addresses: Vec<IpAddr>,
    /// The clID of the sponsor.
    registrar: String,
    created_by: String,
    created_at: Time,
    updated_by: Option<String>,
    updated_at: Option<Time>,
}

fn render(view: &View, name: &str) -> Answer<Host> {
    let found = info(view, name)?;
    let body = Host {
        name: found.host.name.to_string(),
        unicode_name: unicode_name(found.host.name.as_str()).into_owned(),
        roid: roid::valid_form(&found.roid).to_string(),
        statuses: found.statuses,
        addresses: found.host.addresses,
        registrar: found.sponsor,
        created_by: found.creator,
        created_at: Time(found.host.created),
        updated_by: found.updater,
        updated_at: found.host.updated.map(Time),
    };
    Success::object(body, found.host.row, found.host.sponsor)
}

pub(super) fn entity_tag(call: &Call, view: &View) -> Result<Option<EntityTag>, Problem> {
    Ok(render(view, &call.object)?.tag)
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// The beginning of the name.
    #[serde(default)]
    prefix: String,
}

async fn list(call: Arc<Call>, filter: Filter) -> Answer<Page<Host>> {
    call.scan_page(
        |view, from: Option<&DomainName>| {
            let page =
                paged_lists::hosts(view, call.indexed_sponsor(view)?, &filter.prefix, from, SCAN_STEP)?;
            Ok(page.items.into_iter().map(|host| (host.name, host.sponsor)).collect())
        },
        |view, name: &DomainName| Ok(Some(render(view, name.as_str())?.body)),
    )
    .await
}

async fn get(call: Arc<Call>, _: Empty) -> Answer<Host> {
    call.count(Counter::HostInfo);
    render(&call.view().await?, &call.object)
}

/// A host to create.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewHost {
    name: Name,
    /// Only a host below one of your domains has addresses.
    #[serde(default)]
    addresses: Vec<IpAddr>,
}

async fn create(call: Arc<Call>, new: NewHost) -> Answer<Host> {
    let create = HostCreate { name: new.name.0, addresses: new.addresses, sponsor: None };
    call.set_object(&create.name);
    call.count(Counter::HostCreate);
    let done = call.create(|_| Ok(Command::HostCreate(Box::new(create.clone())))).await?;
    Ok(render(&done.view, &create.name)?.located_at(&format!("/hosts/{}", create.name)))
}

/// A merge patch (RFC 7396): a member replaces the value, and `null` removes it.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct HostPatch {
    name: Option<Name>,
    addresses: Patch<Vec<IpAddr>>,
    /// Replaces the client statuses. The others stay as they are.
    statuses: Patch<Vec<String>>,
}

impl HostPatch {
    fn command(&self, call: &Call, view: &View) -> Result<Option<Command>, Problem> {
        let old = info(view, &call.object)?;
        let addresses = Difference::new(&old.host.addresses, self.addresses.replacement());
        let settable = [Status::ClientDeleteProhibited, Status::ClientUpdateProhibited];
        let statuses = status_difference(&self.statuses, old.host.statuses, &old.statuses, &settable)?;

        let changes = HostUpdate {
            add: HostAddRem { addresses: addresses.add, statuses: statuses.add },
            rem: HostAddRem { addresses: addresses.rem, statuses: statuses.rem },
            new_name: self.name.as_ref().map(|name| name.0.clone()).filter(|name| *name != call.object),
            ..HostUpdate::default()
        };
        if changes == HostUpdate::default() && old.host.sponsor == call.registrar {
            return Ok(None);
        }
        Ok(Some(Command::HostUpdate(Box::new(HostUpdate { name: call.object.clone(), ..changes }))))
    }
}

async fn update(call: Arc<Call>, patch: HostPatch) -> Answer<Host> {
    call.count(Counter::HostUpdate);
    let done = call.update(|view| patch.command(&call, view)).await?;
    render(&done.view, patch.name.as_ref().map_or(call.object.as_str(), |name| name.0.as_str()))
}

async fn delete(call: Arc<Call>, _: Empty) -> Answer<Receipt> {
    call.count(Counter::HostDelete);
    call.write(|_| Ok(Command::HostDelete(HostDelete { name: call.object.clone() }))).await?;
    Ok(call.receipt())
}
