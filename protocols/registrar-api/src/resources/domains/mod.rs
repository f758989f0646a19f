//! Domains (RFC 5731).

mod create;
mod delegation;
mod lifecycle;
mod list;
mod show;
mod update;

use crate::{call::Call, entity_tag::EntityTag, problem::Problem, route::Route};
use registry::{
    auth::Permission::{DomainRead, DomainWrite},
    domain::info::HostsFilter,
};
use storage::View;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/domains", "create_domain", create::create)
            .scope(DomainWrite)
            .verb("domain:create")
            .statuses(&[201, 202])
            .summary("Registers a domain."),
        Route::get("/domains", "list_domains", list::list)
            .scope(DomainRead)
            .paged()
            .summary("Lists your domains by name."),
        Route::get("/domains/{name}", "get_domain", show::get)
            .scope(DomainRead)
            .verb("domain:info")
            .auth_info()
            .summary("Shows a domain."),
        Route::patch("/domains/{name}", "update_domain", update::update)
            .scope(DomainWrite)
            .verb("domain:update")
            .summary("Changes a domain."),
        Route::delete("/domains/{name}", "delete_domain", lifecycle::delete)
            .scope(DomainWrite)
            .verb("domain:delete")
            .statuses(&[200, 202])
            .summary("Deletes a domain."),
        Route::post("/domains/{name}/renew", "renew_domain", lifecycle::renew)
            .scope(DomainWrite)
            .verb("domain:renew")
            .summary("Renews a domain."),
        Route::post("/domains/{name}/restore", "restore_domain", lifecycle::restore)
            .scope(DomainWrite)
            .verb("domain:restore")
            .summary("Restores a deleted domain, or sends the report of a restore."),
        Route::get("/domains/{name}/history", "list_domain_history", list::history)
            .scope(DomainRead)
            .paged()
            .summary("Lists a domain's changes since you became its sponsor, newest first."),
    ]
}

pub(super) fn entity_tag(call: &Call, view: &View) -> Result<Option<EntityTag>, Problem> {
    Ok(show::render(call, view, &call.object, HostsFilter::All)?.tag)
}
